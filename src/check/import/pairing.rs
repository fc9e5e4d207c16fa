//! Operations from events: each invocation and what its process was told next.
//!
//! Knows no format, and not what operations mean. Positions are the numbers of the events, from 0
//! on, as Knossos counts them. A judge would take a history that contradicts itself for a mistake
//! of the store, so such a history is refused: an answer must be to what was asked, and a process
//! asks one thing at a time. There are two exceptions. As in Elle, the completion of a transaction
//! needs no invocation. As in Knossos, any other `info` without an invocation is only a remark.

use std::collections::BTreeMap;

use crate::history::{NEVER, Operation, Value};

pub use crate::compat::pairing::*;

/// What was read.
#[derive(Clone, Debug, PartialEq)]
pub struct History {
    /// The operations, in the order of their invocations.
    pub operations: Vec<Operation>,
    /// The line of each one's invocation.
    pub lines: Vec<usize>,
    /// What the objects are in the beginning, where the format's users take that for granted.
    pub initial: Value,
}

/// The process of events that name none. Higher numbers stand for processes that have a name instead
/// of a number.
pub const UNNUMBERED: u64 = 1 << 63;

/// An event of a client.
#[derive(Debug)]
pub struct Event {
    /// Where it stands.
    pub line: usize,
    /// Whose it is.
    pub process: u64,
    /// What it says of an operation.
    pub kind: Kind,
    /// The operation's name; empty if there is none.
    pub f: String,
    /// Which of many objects it is about; nil if there is only one.
    pub key: Value,
    /// What was asked, or what came of it.
    pub value: Value,
}

/// What an event says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The operation begins.
    Invoke,
    /// It took effect.
    Ok,
    /// It did not.
    Fail,
    /// Nobody knows.
    Info,
}

impl Kind {
    /// By the name that Jepsen has for it.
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

/// An operation as its client noted it down.
#[derive(Clone, Debug, PartialEq)]
pub struct Recorded {
    /// Who asked.
    pub process: u64,
    /// The line of the invocation.
    pub line: usize,
    /// The line of the answer; that of the invocation if there is none.
    pub answered: usize,
    /// What for.
    pub f: String,
    /// Of which object; nil if there is only one.
    pub key: Value,
    /// With which value.
    pub asked: Value,
    /// What came of it.
    pub told: Completion,
    /// The number of the event that began it; [`NEVER`] for a transaction without an invocation.
    pub invoked: u32,
    /// The number of the event that ended it; [`NEVER`] if nobody knows what came of it.
    pub returned: u32,
}

/// What a client was told.
#[derive(Clone, Debug, PartialEq)]
pub enum Completion {
    /// That it took effect, with this value.
    Ok(Value),
    /// That it did not, and this value.
    Fail(Value),
    /// Nothing for certain.
    Unknown,
}

/// The events up to one of them.
#[derive(Default)]
pub struct Pairing {
    recorded: Vec<Recorded>,
    /// Which operation each process waits for.
    open: BTreeMap<u64, usize>,
    events: u32,
}

impl Pairing {
    /// Counts an event that is of no client.
    pub fn skip(&mut self) {
        self.events += 1;
    }

    /// Takes in the next event.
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
                    "line {line}: process {process} asks again before it is told what came of \
                     line {before}"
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

    /// All events have been taken in.
    pub fn end(self) -> Result<Vec<Recorded>, String> {
        if self.events == 0 { Err("there is no event in it".into()) } else { Ok(self.recorded) }
    }
}

/// The line of each operation's invocation, which linearizability cannot do without.
pub(super) fn invocation_lines(recorded: &[Recorded]) -> Result<Vec<usize>, String> {
    let line = |it: &Recorded| match it.invoked {
        NEVER => Err(without_invocation(it.line, it.process)),
        _ => Ok(it.line),
    };
    recorded.iter().map(line).collect()
}

fn without_invocation(line: usize, process: u64) -> String {
    match process {
        UNNUMBERED.. => format!("line {line} completes an operation that was not invoked"),
        _ => format!("line {line} answers process {process}, which has not asked"),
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
                "line {line} answers “{f}”, but line {asked} asked for “{}”",
                self.f
            ));
        }
        self.told = match kind {
            Kind::Ok => {
                if key != self.key {
                    let own = &self.key;
                    return Err(format!(
                        "line {line} answers of key {key}, but line {asked} asked for {own}"
                    ));
                }
                if !self.allows(&value) {
                    let (own, f) = (&self.asked, if f.is_empty() { "txn" } else { &f });
                    return Err(format!(
                        "line {line} answers “{f} {value}”, but line {asked} asked for “{f} {own}”"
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

    /// Whether this can be the answer: what was asked with a value has that value.
    fn allows(&self, told: &Value) -> bool {
        // Some tests ask for `[key nil]` and note down what they read without its key.
        let open = matches!(&self.asked, Value::List(asked) if asked.last() == Some(&Value::Nil));
        match self.f.as_str() {
            _ if is_transaction(&self.asked) => fits(&self.asked, told),
            "read" | "get" | "dequeue" => !open || !is_pair(told) || fits(&self.asked, told),
            // A completion need not repeat the value.
            _ => *told == Value::Nil || fits(&self.asked, told),
        }
    }
}

fn is_pair(value: &Value) -> bool {
    matches!(value, Value::List(values) if values.len() == 2)
}

/// Whether both are the same where the first says anything.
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
