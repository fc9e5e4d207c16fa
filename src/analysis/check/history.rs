//! Client histories: the operations that processes invoked on objects, with their outcomes and the
//! order of their invocations and returns.
//!
//! A history is independent of its source and of the object's model. Positions increase with time:
//! they are the indexes of events in a file, or of records in a run.

use std::fmt;
use std::rc::Rc;

use kernel::history as simulated;
use kernel::order::by_key;

/// A value that clients write and read.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Value {
    /// No value: what a key that was never written contains.
    #[default]
    Nil,
    /// A number.
    Number(i64),
    /// A string, a keyword, or any other value that is only compared.
    Text(Rc<str>),
    /// A list, or a set in ascending order.
    List(Vec<Value>),
    /// A map, sorted by key.
    Map(Vec<(Value, Value)>),
}

/// The request of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Call {
    /// Reads a register, a list or a set.
    Read,
    /// Overwrites the value.
    Write(Value),
    /// Writes the second value if the current one equals the first.
    CompareAndSet(Value, Value),
    /// Appends a string to a string, or an element to a list.
    Append(Value),
    /// Acquires the lock.
    Acquire,
    /// Releases the lock.
    Release,
    /// Adds a value at the tail of the queue.
    Enqueue(Value),
    /// Removes and returns the head of the queue.
    Dequeue,
    /// Adds a value to the set.
    Add(Value),
    /// Accesses several registers atomically, in this order.
    Transaction(Vec<Access>),
}

/// A step of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Access {
    /// Reads the register with this key.
    Read(Value),
    /// Writes a register: the key, then the value.
    Write(Value, Value),
}

/// The outcome of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It took effect and returned this value: nil if it has no result, and for a transaction a
    /// list with the result of each access.
    Done(Value),
    /// It was rejected because of the object's state: the value did not match, the lock was held,
    /// or the queue was empty.
    Refused,
    /// It did not take effect, and says nothing about the object.
    Failed,
    /// It may have taken effect at any time after its invocation, or never.
    Unknown,
}

/// The return position of an operation that never returned.
pub const NEVER: u32 = u32::MAX;

/// An operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The process that invoked it.
    pub process: u64,
    /// The object that it accesses; nil if there is only one.
    pub key: Value,
    /// The request.
    pub call: Call,
    /// The outcome.
    pub outcome: Outcome,
    /// The position of its invocation.
    pub invoked: u32,
    /// The position of its return; [`NEVER`] if its outcome is unknown.
    pub returned: u32,
}

impl Operation {
    /// Whether it constrains the result of a check. Failed operations and reads with an unknown
    /// outcome do not.
    pub fn matters(&self) -> bool {
        match self.outcome {
            Outcome::Done(_) | Outcome::Refused => true,
            Outcome::Failed => false,
            Outcome::Unknown => !self.is_read_only(),
        }
    }

    /// Whether it leaves the object unchanged, whenever it takes effect.
    pub fn is_read_only(&self) -> bool {
        match (&self.call, &self.outcome) {
            (Call::Read, _) | (_, Outcome::Refused) => true,
            (Call::Transaction(accesses), _) => {
                accesses.iter().all(|access| matches!(access, Access::Read(_)))
            }
            _ => false,
        }
    }

    /// Whether both have the same effect on any object, so that only their times differ.
    pub fn is_equivalent_to(&self, other: &Operation) -> bool {
        self.call == other.call && (self.outcome == other.outcome || self.is_blind())
    }

    /// Whether it replaces the object's whole state.
    pub(super) fn overwrites(&self) -> bool {
        matches!(self.call, Call::Write(_)) && self.outcome != Outcome::Refused
    }

    /// Whether its effect, if it has one, does not depend on its response.
    pub(super) fn is_blind(&self) -> bool {
        matches!(self.call, Call::Write(_) | Call::Append(_) | Call::Enqueue(_) | Call::Add(_))
    }
}

/// The invocation or the return of an operation.
#[derive(Clone, Copy)]
pub(crate) struct Event {
    pub position: u32,
    pub returns: bool,
    pub operation: usize,
}

/// The events of the operations that constrain the result, in order. At the same position,
/// invocations come first.
pub(crate) fn events(operations: &[&Operation]) -> Vec<Event> {
    let mut events = Vec::with_capacity(2 * operations.len());
    for (operation, it) in operations.iter().enumerate().filter(|(_, it)| it.matters()) {
        events.push(Event { position: it.invoked, returns: false, operation });
        if it.returned != NEVER {
            events.push(Event { position: it.returned, returns: true, operation });
        }
    }
    by_key(&mut events, |it| u64::from(it.position) << 1 | u64::from(it.returns));
    events
}

/// Converts the history of a run. Positions are record ids, and operations keep their indexes.
pub fn of_run(history: &[simulated::Operation]) -> Vec<Operation> {
    let key = |it: &simulated::Operation| Value::Text(it.call.key().to_string().into());
    history.iter().map(|it| Operation { key: key(it), ..it.into() }).collect()
}

/// Converts an operation of a run, without its key.
impl From<&simulated::Operation> for Operation {
    fn from(operation: &simulated::Operation) -> Operation {
        let (returned, outcome) = match &operation.answer {
            None | Some((_, simulated::Outcome::Unknown)) => (NEVER, Outcome::Unknown),
            Some((record, outcome)) => (record.0, outcome_of(&operation.call, outcome)),
        };
        Operation {
            process: u64::from(operation.client.0),
            key: Value::Nil,
            call: call(&operation.call),
            outcome,
            invoked: operation.invoked.0,
            returned,
        }
    }
}

fn call(call: &simulated::Call) -> Call {
    use simulated::Call as RunCall;
    match *call {
        RunCall::Read(_) => Call::Read,
        RunCall::Write(_, value) => Call::Write(value.into()),
        RunCall::CompareAndSet(_, old, new) => Call::CompareAndSet(old.into(), new.into()),
        RunCall::Append(_, value) => Call::Append(value.into()),
        RunCall::Acquire(_) => Call::Acquire,
        RunCall::Release(_) => Call::Release,
        RunCall::Enqueue(_, value) => Call::Enqueue(value.into()),
        RunCall::Dequeue(_) => Call::Dequeue,
        RunCall::Add(_, value) => Call::Add(value.into()),
    }
}

fn outcome_of(call: &simulated::Call, outcome: &simulated::Outcome) -> Outcome {
    use simulated::{Call as RunCall, Outcome as RunOutcome};
    match (outcome, call) {
        (RunOutcome::Done(Some(value)), _) => Outcome::Done((*value).into()),
        // A dequeue without a value found the queue empty.
        (RunOutcome::Done(None), RunCall::Dequeue(_)) => Outcome::Refused,
        (RunOutcome::Done(None), _) => Outcome::Done(Value::Nil),
        (RunOutcome::Listed(values), _) => Outcome::Done(Value::list(values.iter().copied())),
        (RunOutcome::Refused, _) => Outcome::Refused,
        (RunOutcome::Failed, _) => Outcome::Failed,
        (RunOutcome::Unknown, _) => Outcome::Unknown,
    }
}

impl Value {
    /// A list of values.
    pub fn list(values: impl IntoIterator<Item = impl Into<Value>>) -> Value {
        Value::List(values.into_iter().map(Into::into).collect())
    }
}

impl From<u32> for Value {
    fn from(number: u32) -> Value {
        Value::Number(number.into())
    }
}

impl From<i64> for Value {
    fn from(number: i64) -> Value {
        Value::Number(number)
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Value {
        Value::Text(text.into())
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nil => f.write_str("nil"),
            Value::Number(number) => write!(f, "{number}"),
            Value::Text(text) => {
                // Printed on one line, and quoted if it could be read as several words.
                let text = text.replace(char::is_control, " ");
                let quoted = text.is_empty() || text.contains(char::is_whitespace);
                if quoted { write!(f, "“{text}”") } else { f.write_str(&text) }
            }
            Value::List(values) => {
                f.write_str("[")?;
                for (at, value) in values.iter().enumerate() {
                    write!(f, "{}{value}", if at > 0 { " " } else { "" })?;
                }
                f.write_str("]")
            }
            Value::Map(entries) => {
                f.write_str("{")?;
                for (at, (key, value)) in entries.iter().enumerate() {
                    write!(f, "{}{key} {value}", if at > 0 { ", " } else { "" })?;
                }
                f.write_str("}")
            }
        }
    }
}

/// Formats the request: `write 2`.
impl fmt::Display for Call {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Call::Read => f.write_str("read"),
            Call::Write(value) => write!(f, "write {value}"),
            Call::CompareAndSet(old, new) => write!(f, "compare-and-set {old} to {new}"),
            Call::Append(value) => write!(f, "append {value}"),
            Call::Acquire => f.write_str("acquire"),
            Call::Release => f.write_str("release"),
            Call::Enqueue(value) => write!(f, "enqueue {value}"),
            Call::Dequeue => f.write_str("dequeue"),
            Call::Add(value) => write!(f, "add {value}"),
            Call::Transaction(_) => f.write_str("transaction"),
        }
    }
}

/// Formats the request, with its result if it has one: `read 0`, `write 2`.
impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.call {
            Call::Transaction(accesses) => return self.transaction(accesses, f),
            call => write!(f, "{call}")?,
        }
        match (&self.call, &self.outcome) {
            (Call::Read | Call::Dequeue, Outcome::Done(seen)) => write!(f, " {seen}"),
            (_, Outcome::Done(_)) => Ok(()),
            (Call::Dequeue, Outcome::Refused) => f.write_str(" (queue empty)"),
            (_, Outcome::Refused) => f.write_str(" (refused)"),
            (_, Outcome::Failed) => f.write_str(" (failed)"),
            (_, Outcome::Unknown) => f.write_str(" (outcome unknown)"),
        }
    }
}

impl Operation {
    fn transaction(&self, accesses: &[Access], f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let seen = match &self.outcome {
            Outcome::Done(Value::List(seen)) => seen.as_slice(),
            Outcome::Done(_) | Outcome::Refused | Outcome::Failed | Outcome::Unknown => &[],
        };
        f.write_str("transaction [")?;
        for (at, access) in accesses.iter().enumerate() {
            let gap = if at > 0 { ", " } else { "" };
            match (access, seen.get(at)) {
                (Access::Read(key), Some(value)) => write!(f, "{gap}read {key}={value}")?,
                (Access::Read(key), None) => write!(f, "{gap}read {key}")?,
                (Access::Write(key, value), _) => write!(f, "{gap}write {key}={value}")?,
            }
        }
        f.write_str("]")
    }
}
