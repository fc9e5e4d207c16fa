//! Pairs each invocation with the next completion of its process, to form operations.
//!
//! This is independent of the format and of what operations mean. Positions are the indexes of
//! events, from 0, as in Knossos. A malformed history is rejected, because a checker would blame
//! the store for it: a completion must match its invocation, and a process has one open operation
//! at a time. There are two exceptions. As in Elle, the completion of a transaction needs no
//! invocation. As in Knossos, any other `info` without an invocation is only a remark.

use std::collections::BTreeMap;

use crate::history::{NEVER, Operation, Value};

/// An imported history.
#[derive(Clone, Debug, PartialEq)]
pub struct History {
    /// The operations, in the order of their invocations.
    pub operations: Vec<Operation>,
    /// The line number of each operation's invocation.
    pub lines: Vec<usize>,
    /// The initial value of objects, by the convention of the format.
    pub initial: Value,
}

/// The process id of events without a process. Higher ids stand for processes that have a name
/// instead of a number.
pub const UNNUMBERED: u64 = 1 << 63;

/// An event of a client.
#[derive(Debug)]
pub struct Event {
    /// Its line number.
    pub line: usize,
    /// Its process.
    pub process: u64,
    /// Its type.
    pub kind: Kind,
    /// The operation's name; empty if there is none.
    pub f: String,
    /// The object that it accesses; nil if there is only one.
    pub key: Value,
    /// The argument of an invocation, or the result of a completion.
    pub value: Value,
}

/// The type of an event: Jepsen's `:type`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The operation begins.
    Invoke,
    /// It took effect.
    Ok,
    /// It did not take effect.
    Fail,
    /// Its outcome is unknown.
    Info,
}

impl Kind {
    /// Parses Jepsen's name for a type.
    pub fn of(name: &str) -> Option<Kind> {
        Some(match name {
            "invoke" => Kind::Invoke,
            "ok" => Kind::Ok,
            "fail" => Kind::Fail,
            "info" => Kind::Info,
            _ => return None,
        })
    }
}

/// An operation as the history records it, before its name and values are interpreted.
#[derive(Clone, Debug, PartialEq)]
pub struct Recorded {
    /// The process that invoked it.
    pub process: u64,
    /// The line of the invocation.
    pub line: usize,
    /// The line of the completion, or of the invocation if there is no completion.
    pub answered: usize,
    /// Its name: Jepsen's `:f`.
    pub f: String,
    /// The object that it accesses; nil if there is only one.
    pub key: Value,
    /// The value of the invocation.
    pub asked: Value,
    /// Its completion.
    pub told: Completion,
    /// The position of its invocation; [`NEVER`] for a transaction without one.
    pub invoked: u32,
    /// The position of its completion; [`NEVER`] if its outcome is unknown.
    pub returned: u32,
}

/// How an operation completed.
#[derive(Clone, Debug, PartialEq)]
pub enum Completion {
    /// It took effect, with this value.
    Ok(Value),
    /// It did not take effect. The value is that of the `fail` event.
    Fail(Value),
    /// Its outcome is unknown.
    Unknown,
}

/// Builds operations from events, one event at a time.
#[derive(Default)]
pub struct Pairing {
    recorded: Vec<Recorded>,
    /// The index of each process's open operation.
    open: BTreeMap<u64, usize>,
    events: u32,
}

impl Pairing {
    /// Counts an event that does not belong to a client.
    pub fn skip(&mut self) {
        self.events += 1;
    }

    /// Adds the next event.
    pub fn event(&mut self, event: Event) -> Result<(), String> {
        let at = self.events;
        self.events += 1;
        let (line, process) = (event.line, event.process);
        let awaited = self.open.remove(&process).map(|index| &mut self.recorded[index]);
        match (event.kind, awaited) {
            (Kind::Invoke, None) => {
                self.open.insert(process, self.recorded.len());
                self.recorded.push(Recorded::begun(event, at));
            }
            (Kind::Invoke, Some(Recorded { line: before, .. })) if process >= UNNUMBERED => {
                return Err(format!(
                    "line {line} is invoked before line {before} completes, so they need different \
                     values of :process"
                ));
            }
            (Kind::Invoke, Some(Recorded { line: before, .. })) => {
                return Err(format!(
                    "line {line}: process {process} invokes an operation before the one on \
                     line {before} completes"
                ));
            }
            (kind, None) if is_transaction(&event.value) => {
                let mut recorded = Recorded::begun(event, NEVER);
                (recorded.told, recorded.returned) = match kind {
                    Kind::Ok => (Completion::Ok(recorded.asked.clone()), at),
                    Kind::Fail => (Completion::Fail(Value::Nil), at),
                    Kind::Info | Kind::Invoke => (Completion::Unknown, NEVER),
                };
                self.recorded.push(recorded);
            }
            (Kind::Info, None) => {}
            (_, None) => return Err(without_invocation(line, process)),
            (kind, Some(recorded)) => recorded.answer(kind, event, at)?,
        }
        Ok(())
    }

    /// Returns the operations, after the last event.
    pub fn end(self) -> Result<Vec<Recorded>, String> {
        if self.events == 0 { Err("there is no event in it".into()) } else { Ok(self.recorded) }
    }
}

impl History {
    /// Gives each recorded operation its meaning in a format. Fails if one has no invocation, because
    /// linearizability needs it.
    pub(super) fn interpret(
        recorded: Vec<Recorded>,
        meaning: impl Fn(Recorded) -> Result<Operation, String>,
    ) -> Result<History, String> {
        if let Some(lone) = recorded.iter().find(|operation| operation.invoked == NEVER) {
            return Err(without_invocation(lone.line, lone.process));
        }

        let lines = recorded.iter().map(|operation| operation.line).collect();
        let interpret = |operation: Recorded| {
            let line = operation.line;
            meaning(operation).map_err(|reason| format!("line {line}: {reason}"))
        };
        let operations = recorded.into_iter().map(interpret).collect::<Result<_, _>>()?;
        Ok(History { operations, lines, initial: Value::Nil })
    }
}

fn without_invocation(line: usize, process: u64) -> String {
    match process {
        UNNUMBERED.. => format!("line {line} completes an operation that was not invoked"),
        _ => format!("line {line} completes an operation that process {process} did not invoke"),
    }
}

/// Whether a value is a list of reads and writes, like `[[:r :x 1] [:w :y 2]]`.
pub(super) fn is_transaction(value: &Value) -> bool {
    let is_access = |it| access(it).is_some();
    matches!(value, Value::List(steps) if !steps.is_empty() && steps.iter().all(is_access))
}

/// The name and the key of a step of a transaction.
fn access(value: &Value) -> Option<(&str, &Value)> {
    let Value::List(parts) = value else { return None };
    let [Value::Text(name), key, _] = parts.as_slice() else { return None };
    matches!(&**name, "r" | "read" | "w" | "write" | "append").then_some((name, key))
}

impl Recorded {
    fn begun(event: Event, invoked: u32) -> Recorded {
        let Event { line, process, f, key, value: asked, .. } = event;
        let (told, returned) = (Completion::Unknown, NEVER);
        Recorded { process, line, answered: line, f, key, asked, told, invoked, returned }
    }

    fn answer(&mut self, kind: Kind, event: Event, at: u32) -> Result<(), String> {
        let Event { line, f, key, value, .. } = event;
        let asked = self.line;
        if f != self.f {
            return Err(format!(
                "line {line} completes “{f}”, but line {asked} invoked “{}”",
                self.f
            ));
        }
        self.told = match kind {
            Kind::Ok => {
                if key != self.key {
                    let own = &self.key;
                    return Err(format!(
                        "line {line} completes key {key}, but line {asked} invoked key {own}"
                    ));
                }
                if !self.allows(&value) {
                    let (own, f) = (&self.asked, if f.is_empty() { "txn" } else { &f });
                    return Err(format!(
                        "line {line} completes “{f} {value}”, but line {asked} invoked “{f} {own}”"
                    ));
                }
                Completion::Ok(value)
            }
            Kind::Fail => Completion::Fail(value),
            Kind::Info | Kind::Invoke => return Ok(()),
        };
        (self.returned, self.answered) = (at, line);
        Ok(())
    }

    /// Whether the value of a completion matches that of the invocation.
    fn allows(&self, told: &Value) -> bool {
        // Some tests invoke a read with `[key nil]`, and record its result without the key.
        let open = matches!(&self.asked, Value::List(asked) if asked.last() == Some(&Value::Nil));
        match self.f.as_str() {
            _ if is_transaction(&self.asked) => fits(&self.asked, told),
            "read" | "get" | "dequeue" => !open || pair(told).is_none() || fits(&self.asked, told),
            // A completion need not repeat the value.
            _ => *told == Value::Nil || fits(&self.asked, told),
        }
    }
}

/// The elements of a list of two.
pub(super) fn pair(value: &Value) -> Option<(&Value, &Value)> {
    let Value::List(values) = value else { return None };
    let [first, second] = values.as_slice() else { return None };
    Some((first, second))
}

/// Whether two values are equal wherever the first one is specified.
fn fits(asked: &Value, told: &Value) -> bool {
    match (asked, told) {
        (Value::Nil, _) => true,
        // Some clients invoke a read with a placeholder for its result.
        _ if matches!(access(asked), Some(("r" | "read", _))) => access(asked) == access(told),
        (Value::List(asked), Value::List(told)) => {
            asked.len() == told.len() && asked.iter().zip(told).all(|(a, b)| fits(a, b))
        }
        (asked, told) => asked == told,
    }
}
