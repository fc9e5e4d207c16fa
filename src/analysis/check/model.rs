//! Models: the sequential specifications of the objects that clients use.
//!
//! A model decides whether an operation can take effect in a state with the outcome that its client
//! saw, and computes the next state. It does not depend on processes or time.

use std::fmt::Debug;

use super::history::{Access, Call, Operation, Outcome, Value};

/// The sequential specification of an object.
pub trait Model {
    /// The state of the object.
    type State: Clone + Default + Ord + Debug;

    /// The initial state.
    fn initial(&self) -> Self::State {
        Self::State::default()
    }

    /// The state after an operation takes effect; `None` if the operation cannot have its outcome
    /// in this state. An operation with an unknown outcome is assumed to succeed: the checker
    /// itself covers the case that it had no effect.
    fn step(&self, state: &Self::State, operation: &Operation) -> Option<Self::State>;

    /// A hint for searches, which affects their speed but not their result. Returns 2 if an
    /// operation is the next step from a state to the value that a read saw, 1 if it is that step
    /// after other operations that the read lacks, and 0 otherwise. `due` says whether the
    /// operation returned before the read was invoked.
    fn leads(&self, _: &Self::State, _operation: &Operation, _read: &Operation, _due: bool) -> u8 {
        0
    }

    /// Formats a state for messages.
    fn words(&self, state: &Self::State) -> String;

    /// The collection that this model behaves exactly like, if any. [`crate::linearizability`] checks their
    /// histories with algorithms of their own, which do not call the model.
    fn collection(&self) -> Option<Collection> {
        None
    }
}

/// The models whose histories can be checked without keeping a state for each step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Collection {
    /// As [`Queue`].
    Queue,
    /// As [`Set`].
    Set,
}

/// A register: read, write, compare-and-set, and append for texts and lists.
#[derive(Clone, Debug, Default)]
pub struct Register {
    /// Its initial value.
    pub initial: Value,
}

impl Model for Register {
    type State = Value;

    fn initial(&self) -> Value {
        self.initial.clone()
    }

    fn step(&self, state: &Value, operation: &Operation) -> Option<Value> {
        match (&operation.call, &operation.outcome) {
            (Call::Read, Outcome::Done(seen)) => (state == seen).then(|| state.clone()),
            (Call::Write(value), Outcome::Done(_) | Outcome::Unknown) => Some(value.clone()),
            (Call::CompareAndSet(old, new), Outcome::Done(_) | Outcome::Unknown) => {
                (state == old).then(|| new.clone())
            }
            (Call::CompareAndSet(old, _), Outcome::Refused) => {
                (state != old).then(|| state.clone())
            }
            (Call::Append(value), Outcome::Done(_) | Outcome::Unknown) => {
                Some(appended(state, value))
            }
            // Not an operation of a register.
            _ => None,
        }
    }

    /// A value that was built by appends shows their order. If a read does not extend the current
    /// state, it came after a write, and the appends that it lacks came before that write.
    fn leads(&self, state: &Value, operation: &Operation, read: &Operation, due: bool) -> u8 {
        let Outcome::Done(seen) = &read.outcome else { return 0 };
        let (before, seen) = match (state, seen) {
            (Value::Text(before), Value::Text(seen)) => (&**before, seen),
            (Value::Nil, Value::Text(seen)) => ("", seen),
            (Value::List(before), Value::List(seen)) => {
                let next = seen.get(before.len()).filter(|_| seen.starts_with(before));
                let leads = matches!(&operation.call, Call::Append(it) if Some(it) == next);
                return 2 * u8::from(leads);
            }
            _ => return 0,
        };
        let (Call::Append(Value::Text(next)) | Call::Write(Value::Text(next))) = &operation.call
        else {
            return 0;
        };
        let rest = seen.strip_prefix(before);
        let overwritten = before.is_empty() || rest.is_none();
        match &operation.call {
            Call::Write(_) if seen.starts_with(&**next) => 1,
            Call::Append(_) if rest.is_some_and(|rest| rest.starts_with(&**next)) => 2,
            _ => 2 * u8::from(overwritten && due && !seen.contains(&**next)),
        }
    }

    fn words(&self, state: &Value) -> String {
        state.to_string()
    }
}

/// Appends a value to another. A value that is neither a string nor a list becomes a list.
fn appended(state: &Value, value: &Value) -> Value {
    match (state, value) {
        (Value::Nil, Value::Text(_)) => value.clone(),
        (Value::Text(before), Value::Text(more)) => Value::Text([&**before, more].concat().into()),
        (Value::List(before), _) => Value::List(before.iter().chain([value]).cloned().collect()),
        (Value::Nil, _) => Value::List(vec![value.clone()]),
        (before, _) => Value::List(vec![before.clone(), value.clone()]),
    }
}

/// A mutual exclusion lock. It does not track its owner, so any process can release it; clients
/// have to ensure that only the owner does.
#[derive(Clone, Copy, Debug, Default)]
pub struct Mutex;

impl Model for Mutex {
    /// Whether it is held.
    type State = bool;

    fn step(&self, held: &bool, operation: &Operation) -> Option<bool> {
        match (&operation.call, &operation.outcome) {
            (Call::Acquire, Outcome::Done(_) | Outcome::Unknown) => (!held).then_some(true),
            (Call::Release, Outcome::Done(_) | Outcome::Unknown) => held.then_some(false),
            (Call::Acquire, Outcome::Refused) => held.then_some(true),
            (Call::Release, Outcome::Refused) => (!held).then_some(false),
            // Not an operation of a lock.
            _ => None,
        }
    }

    fn words(&self, held: &bool) -> String {
        if *held { "held".into() } else { "free".into() }
    }
}

/// A queue: first in, first out.
#[derive(Clone, Copy, Debug, Default)]
pub struct Queue;

impl Model for Queue {
    /// The elements, beginning with the head.
    type State = Vec<Value>;

    fn step(&self, state: &Vec<Value>, operation: &Operation) -> Option<Vec<Value>> {
        let (head, rest) = (state.first(), state.get(1..).unwrap_or_default());
        match (&operation.call, &operation.outcome) {
            (Call::Enqueue(value), Outcome::Done(_) | Outcome::Unknown) => {
                Some(state.iter().chain([value]).cloned().collect())
            }
            (Call::Dequeue, Outcome::Done(seen)) => (head == Some(seen)).then(|| rest.to_vec()),
            (Call::Dequeue, Outcome::Unknown) => head.map(|_| rest.to_vec()),
            (Call::Dequeue, Outcome::Refused) => head.is_none().then(Vec::new),
            // Not an operation of a queue.
            _ => None,
        }
    }

    fn words(&self, state: &Vec<Value>) -> String {
        Value::List(state.clone()).to_string()
    }

    fn collection(&self) -> Option<Collection> {
        Some(Collection::Queue)
    }
}

/// A set that only grows.
#[derive(Clone, Copy, Debug, Default)]
pub struct Set;

impl Model for Set {
    /// In ascending order.
    type State = Vec<Value>;

    fn step(&self, state: &Vec<Value>, operation: &Operation) -> Option<Vec<Value>> {
        match (&operation.call, &operation.outcome) {
            (Call::Add(value), Outcome::Done(_) | Outcome::Unknown) => {
                let mut state = state.clone();
                if let Err(index) = state.binary_search(value) {
                    state.insert(index, value.clone());
                }
                Some(state)
            }
            (Call::Read, Outcome::Done(Value::List(seen))) => {
                let mut seen = seen.clone();
                seen.sort();
                seen.dedup();
                (*state == seen).then_some(seen)
            }
            // A read of nil saw the empty set.
            (Call::Read, Outcome::Done(Value::Nil)) => state.is_empty().then(Vec::new),
            // Not an operation of a set.
            _ => None,
        }
    }

    fn words(&self, state: &Vec<Value>) -> String {
        Value::List(state.clone()).to_string()
    }

    fn collection(&self) -> Option<Collection> {
        Some(Collection::Set)
    }
}

/// Several registers that transactions read and write atomically.
#[derive(Clone, Debug, Default)]
pub struct Registers {
    /// The initial value of each register.
    pub initial: Value,
}

impl Model for Registers {
    /// The registers that were written, with their values, sorted by key.
    type State = Vec<(Value, Value)>;

    fn step(&self, state: &Self::State, operation: &Operation) -> Option<Self::State> {
        let Call::Transaction(accesses) = &operation.call else { return None };
        let seen = match &operation.outcome {
            Outcome::Done(Value::List(seen)) => Some(seen),
            Outcome::Unknown => None,
            Outcome::Done(_) | Outcome::Refused | Outcome::Failed => return None,
        };
        let mut state = state.clone();
        for (at, access) in accesses.iter().enumerate() {
            match access {
                Access::Read(key) => {
                    let index = state.binary_search_by(|(it, _)| it.cmp(key));
                    let value = index.map_or(&self.initial, |index| &state[index].1);
                    if seen.is_some_and(|seen| seen.get(at) != Some(value)) {
                        return None;
                    }
                }
                Access::Write(key, value) => match state.binary_search_by(|(it, _)| it.cmp(key)) {
                    Ok(index) => state[index].1 = value.clone(),
                    Err(index) => state.insert(index, (key.clone(), value.clone())),
                },
            }
        }
        Some(state)
    }

    fn words(&self, state: &Self::State) -> String {
        let words: Vec<_> = state.iter().map(|(key, value)| format!("{key}={value}")).collect();
        words.join(", ")
    }
}
