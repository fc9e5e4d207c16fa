//! The history of clients: their operations and answers, which consistency checkers examine.
//!
//! An operation without an answer stays [`Outcome::Unknown`], because it may have taken effect.

use std::borrow::Cow;

use crate::ids::{NodeId, OpId, RecordId};
use crate::verdicts::CheckFailure;

/// A key of a simulated store: a lower-case letter, which is enough for stories and small enough
/// for pictures.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(pub u8);

impl std::fmt::Display for Key {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", char::from(self.0))
    }
}

/// A request of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Call {
    /// Reads the value of a key.
    Read(Key),
    /// Writes a value.
    Write(Key, u32),
    /// Replaces the first value by the second one, if the key has the first one.
    CompareAndSet(Key, u32, u32),
    /// Appends a value to a list.
    Append(Key, u32),
    /// Acquires a lock.
    Acquire(Key),
    /// Releases a lock.
    Release(Key),
    /// Adds a value to the end of a queue.
    Enqueue(Key, u32),
    /// Removes and returns the value at the head of a queue.
    Dequeue(Key),
    /// Adds a value to a set.
    Add(Key, u32),
}

impl Call {
    /// The key that it uses.
    pub fn key(&self) -> Key {
        match *self {
            Call::Read(key)
            | Call::Write(key, _)
            | Call::CompareAndSet(key, _, _)
            | Call::Append(key, _)
            | Call::Acquire(key)
            | Call::Release(key)
            | Call::Enqueue(key, _)
            | Call::Dequeue(key)
            | Call::Add(key, _) => key,
        }
    }
}

/// The result of an operation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Outcome {
    /// It took effect; a read returns the value, `None` if there is none.
    Done(Option<u32>),
    /// It did not and will not take effect.
    Failed,
    /// It is unknown whether it took effect, or still will.
    Unknown,
    /// It was rejected, which also gives information: the value was different, the lock was held,
    /// or the queue was empty.
    Refused,
    /// A read took effect and returned these values: a list in its order, or a set.
    Listed(Vec<u32>),
}

/// A request of the automatic workload, which a node makes by itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkloadRequest {
    /// The node.
    pub node: NodeId,
    /// The record of the event in which it was made.
    pub record: RecordId,
    /// The input that makes the same request.
    pub input: Cow<'static, str>,
}

/// One operation of the history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The node that sent the request.
    pub client: NodeId,
    /// The request.
    pub call: Call,
    /// The record of its beginning.
    pub invoked: RecordId,
    /// The record of the answer, and the answer; `None` while there is none.
    pub answer: Option<(RecordId, Outcome)>,
}

/// Checks a history while it grows. The checker is part of the world, so going back in time also
/// restores its memory. It should remember only what it needs.
pub trait HistoryChecker {
    /// Takes in the beginning of an operation.
    fn invoke(&mut self, id: OpId, operation: &Operation);

    /// Takes in the answer to an operation. The error has the reason and the records to blame, if
    /// no correct system could have given this answer after all earlier ones.
    fn complete(&mut self, id: OpId, operation: &Operation) -> Result<(), CheckFailure>;

    /// Why it has left a part of the history unchecked, if it has. Its property is then pending.
    fn undecided(&self) -> Option<String> {
        None
    }

    /// A copy with the same memory.
    fn another(&self) -> Box<dyn HistoryChecker>;
}

/// The memory is not printed, because formatting it would add unused code to the page.
impl std::fmt::Debug for dyn HistoryChecker {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Judge")
    }
}

impl Clone for Box<dyn HistoryChecker> {
    fn clone(&self) -> Box<dyn HistoryChecker> {
        self.another()
    }
}
