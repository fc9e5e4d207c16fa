//! Histories with unique writes, also called *differentiated* histories: no value is written twice
//! to the same key. Each value that a read returns then identifies its write, so guarantees that
//! are weaker than linearizability can be checked without a search.
//!
//! A read of a register observes one write, which stands for all that it overwrote. A read of a
//! list observes every write that has reached it. The guarantees themselves are in
//! [`super::session`].

use std::collections::BTreeMap;

use super::history::{Call, Operation, Outcome, Value};

/// A history with unique writes, and its reads-from relation. A write is known by the index of its operation.
#[derive(Debug)]
pub struct UniqueWrites<'a> {
    /// The operations, in the order of their invocations.
    pub(crate) operations: &'a [Operation],
    /// For each operation, the writes whose values it read; empty if it saw the initial value, or read nothing.
    pub(crate) shown: Vec<Vec<usize>>,
}

impl<'a> UniqueWrites<'a> {
    /// Fails if a value is written twice to the same key.
    pub fn of(operations: &'a [Operation]) -> Result<UniqueWrites<'a>, String> {
        let mut writes: BTreeMap<(&Value, &Value), usize> = BTreeMap::new();
        for (index, operation) in operations.iter().enumerate() {
            if let Some(value) = value_written(operation)
                && writes.insert((&operation.key, value), index).is_some()
            {
                return Err(format!("{value} is written twice to {}", operation.key));
            }
        }

        let shown = operations.iter().map(|read| {
            let values = match value_read(read) {
                None | Some(Value::Nil) => &[][..],
                Some(Value::List(values)) => values.as_slice(),
                Some(one) => std::slice::from_ref(one),
            };
            values.iter().filter_map(|value| writes.get(&(&read.key, value)).copied()).collect()
        });
        Ok(UniqueWrites { operations, shown: shown.collect() })
    }

    /// Whether a read misses a write. `older` says whether the first of two writes precedes the second.
    pub(crate) fn lacks(
        &self,
        read: usize,
        write: usize,
        older: impl Fn(usize, usize) -> bool,
    ) -> bool {
        let Some(seen) = value_read(&self.operations[read]) else { return false };
        let shown = &self.shown[read];
        self.operations[read].key == self.operations[write].key
            && !shown.contains(&write)
            && (matches!(seen, Value::List(_)) || shown.iter().all(|last| older(*last, write)))
    }

    /// Whether a write returned before another one was invoked.
    pub fn answered_before(&self, write: usize, other: usize) -> bool {
        self.operations[write].returned < self.operations[other].invoked
    }

    /// Whether an operation is a write that its client knows to have taken effect.
    pub(crate) fn is_acknowledged(&self, write: usize) -> bool {
        let operation = &self.operations[write];
        value_written(operation).is_some() && matches!(operation.outcome, Outcome::Done(_))
    }
}

/// The value that an operation wrote, or may have.
fn value_written(operation: &Operation) -> Option<&Value> {
    let (Call::Write(value) | Call::Append(value)) = &operation.call else { return None };
    matches!(operation.outcome, Outcome::Done(_) | Outcome::Unknown).then_some(value)
}

fn value_read(operation: &Operation) -> Option<&Value> {
    let Outcome::Done(seen) = &operation.outcome else { return None };
    (operation.call == Call::Read).then_some(seen)
}
