//! Histories with unique writes, also called *differentiated* histories: no value is written twice
//! to the same key. Each value that a read returns then identifies its write, so guarantees that
//! are weaker than linearizability can be checked without a search.
//!
//! A read of a register observes one write, which stands for all that it overwrote. A read of a
//! list or a set observes every write that has reached it. The guarantees themselves are in
//! [`super::session`].

use std::collections::BTreeMap;

use super::history::{Access, Call, Operation, Outcome, Value};

/// A history with unique writes, and its reads-from relation.
#[derive(Debug)]
pub struct UniqueWrites<'a> {
    /// The operations, in the order of their invocations.
    pub operations: &'a [Operation],
    /// The writes that took effect or may have.
    pub writes: Vec<Write<'a>>,
    /// What each operation read; empty if it is not a read or its outcome is unknown.
    pub shown: Vec<Vec<Observation<'a>>>,
    /// The writes of each operation.
    pub written: Vec<Vec<WriteId>>,
}

/// The index of a write in a history.
pub type WriteId = usize;

/// A write to a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Write<'a> {
    /// The index of its operation.
    pub operation: usize,
    /// The key.
    pub key: &'a Value,
}

/// What an operation read from one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Observation<'a> {
    /// The key.
    pub key: &'a Value,
    /// The writes whose values it saw; empty if it saw the initial value.
    pub writes: Vec<WriteId>,
    /// Whether it read a collection, which shows every write, instead of only the last value.
    pub whole: bool,
}

impl<'a> UniqueWrites<'a> {
    /// Computes the reads-from relation. Fails if a value is written twice to a key.
    pub fn of(operations: &'a [Operation]) -> Result<UniqueWrites<'a>, String> {
        let mut ids: BTreeMap<(&Value, &Value), WriteId> = BTreeMap::new();
        let mut history = UniqueWrites {
            operations,
            writes: Vec::new(),
            shown: vec![Vec::new(); operations.len()],
            written: vec![Vec::new(); operations.len()],
        };
        for (index, operation) in operations.iter().enumerate() {
            for (key, value) in values_written(operation) {
                let id = history.writes.len();
                if ids.insert((key, value), id).is_some() {
                    return Err(format!("{value} is written twice to {key}"));
                }
                history.writes.push(Write { operation: index, key });
                history.written[index].push(id);
            }
        }
        for (index, operation) in operations.iter().enumerate() {
            for (key, seen) in values_read(operation) {
                let (values, whole) = match seen {
                    Value::Nil => (&[][..], false),
                    Value::List(values) => (values.as_slice(), true),
                    one => (std::slice::from_ref(one), false),
                };
                let known = values.iter().filter_map(|it| ids.get(&(key, it)).copied());
                let writes: Vec<WriteId> = known.collect();
                history.shown[index].push(Observation { key, writes, whole });
            }
        }
        Ok(history)
    }

    /// Whether a read misses a write: for a register, it returns an older value; for a list, the
    /// write is not in it.
    pub fn lacks(
        &self,
        shown: &Observation,
        write: WriteId,
        older: impl Fn(WriteId, WriteId) -> bool,
    ) -> bool {
        if shown.key != self.writes[write].key || shown.writes.contains(&write) {
            return false;
        }
        match shown.writes.as_slice() {
            [] => true,
            _ if shown.whole => true,
            [seen, ..] => older(*seen, write),
        }
    }

    /// Whether a write completed before another was invoked. If a single node orders all writes, as
    /// a primary does, it is then the older one.
    pub fn answered_before(&self, write: WriteId, other: WriteId) -> bool {
        let operation = |id: WriteId| &self.operations[self.writes[id].operation];
        operation(write).returned < operation(other).invoked
    }

    /// Whether a write was acknowledged to its client.
    pub fn is_acknowledged(&self, write: WriteId) -> bool {
        matches!(self.operations[self.writes[write].operation].outcome, Outcome::Done(_))
    }
}

/// The keys and values that an operation writes; none if it failed or was rejected.
fn values_written(operation: &Operation) -> Vec<(&Value, &Value)> {
    if matches!(operation.outcome, Outcome::Failed | Outcome::Refused) {
        return Vec::new();
    }
    match &operation.call {
        Call::Write(value)
        | Call::CompareAndSet(_, value)
        | Call::Append(value)
        | Call::Enqueue(value)
        | Call::Add(value) => vec![(&operation.key, value)],
        Call::Transaction(accesses) => accesses
            .iter()
            .filter_map(|access| match access {
                Access::Write(key, value) => Some((key, value)),
                Access::Read(_) => None,
            })
            .collect(),
        Call::Read | Call::Acquire | Call::Release | Call::Dequeue => Vec::new(),
    }
}

/// The keys that an operation read, with what it saw.
fn values_read(operation: &Operation) -> Vec<(&Value, &Value)> {
    let Outcome::Done(seen) = &operation.outcome else { return Vec::new() };
    match (&operation.call, seen) {
        (Call::Read, seen) => vec![(&operation.key, seen)],
        (Call::Transaction(accesses), Value::List(seen)) => {
            let pairs = accesses.iter().zip(seen);
            pairs
                .filter_map(|(access, seen)| match access {
                    Access::Read(key) => Some((key, seen)),
                    Access::Write(..) => None,
                })
                .collect()
        }
        // The other operations do not read, or remove what they read.
        _ => Vec::new(),
    }
}
