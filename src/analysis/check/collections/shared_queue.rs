//! The model of a queue whose states share their elements, so that a step takes constant memory.
//!
//! All values that were ever enqueued form a linked list from the last one backward, and a state is
//! the end of that list with a length. Skew-binary jump pointers (Myers 1983) find the head of the
//! queue in logarithmic time.

use std::cmp::Ordering;
use std::fmt;
use std::rc::Rc;

use crate::history::{Call, Operation, Outcome, Value};
use crate::model::Model;

/// Behaves as [`crate::model::Queue`].
#[derive(Clone, Copy)]
pub struct SharedQueue;

/// The last `length` values of a list.
#[derive(Clone, Default)]
pub struct Contents {
    last: Option<Rc<Node>>,
    length: usize,
}

struct Node {
    value: Value,
    /// The number of nodes before it.
    depth: usize,
    previous: Option<Rc<Node>>,
    jump: Option<Rc<Node>>,
}

/// Frees a long list without recursion.
impl Drop for Node {
    fn drop(&mut self) {
        self.jump = None;
        let mut next = self.previous.take();
        while let Some(mut node) = next.and_then(Rc::into_inner) {
            next = node.previous.take();
        }
    }
}

impl Contents {
    fn push(&self, value: Value) -> Contents {
        let previous = self.last.clone();
        let far = previous.as_ref().and_then(|last| {
            let near = last.jump.as_ref()?;
            near.jump.clone().filter(|far| last.depth - near.depth == near.depth - far.depth)
        });
        let depth = previous.as_ref().map_or(0, |last| last.depth + 1);
        let node = Node { value, depth, jump: far.or_else(|| previous.clone()), previous };
        Contents { last: Some(Rc::new(node)), length: self.length + 1 }
    }

    fn head(&self) -> Option<&Value> {
        let mut node = self.last.as_ref().filter(|_| self.length > 0)?;
        let depth = node.depth + 1 - self.length;
        while node.depth > depth {
            node = node.jump.as_ref().filter(|it| it.depth >= depth).or(node.previous.as_ref())?;
        }
        Some(&node.value)
    }

    fn backward(&self) -> impl Iterator<Item = &Node> {
        std::iter::successors(self.last.as_deref(), |it| it.previous.as_deref()).take(self.length)
    }
}

impl Ord for Contents {
    fn cmp(&self, other: &Contents) -> Ordering {
        self.length.cmp(&other.length).then_with(|| {
            let pairs = self.backward().zip(other.backward());
            let unshared = pairs.take_while(|(a, b)| !std::ptr::eq(*a, *b));
            let mut orders = unshared.map(|(a, b)| a.value.cmp(&b.value));
            orders.find(|it| it.is_ne()).unwrap_or(Ordering::Equal)
        })
    }
}

impl PartialOrd for Contents {
    fn partial_cmp(&self, other: &Contents) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Contents {
    fn eq(&self, other: &Contents) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Contents {}

impl fmt::Debug for Contents {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut values: Vec<Value> = self.backward().map(|it| it.value.clone()).collect();
        values.reverse();
        write!(f, "{}", Value::List(values))
    }
}

impl Model for SharedQueue {
    type State = Contents;

    fn step(&self, state: &Contents, operation: &Operation) -> Option<Contents> {
        let rest = || Contents { last: state.last.clone(), length: state.length - 1 };
        match (&operation.call, &operation.outcome) {
            (Call::Enqueue(value), Outcome::Done(_) | Outcome::Unknown) => {
                Some(state.push(value.clone()))
            }
            (Call::Dequeue, Outcome::Done(seen)) => (state.head() == Some(seen)).then(rest),
            (Call::Dequeue, Outcome::Unknown) => (state.length > 0).then(rest),
            (Call::Dequeue, Outcome::Refused) => (state.length == 0).then(Contents::default),
            // Not an operation of a queue.
            _ => None,
        }
    }

    fn words(&self, state: &Contents) -> String {
        format!("{state:?}")
    }
}
