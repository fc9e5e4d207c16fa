//! Linearizability checkers for queues and sets that avoid quadratic time and memory.
//!
//! The general search keeps a state for every step, and the state of a collection is as large as
//! the history. [`set`] and [`queue`] need no search: they build a linearization greedily. A queue
//! with repeated values does need one, and uses the states of [`shared_queue`].

pub mod queue;
pub mod set;
pub mod shared_queue;

use crate::history::{NEVER, Operation};
use kernel::order::by_key;

/// The invocation or the return of an operation.
#[derive(Clone, Copy)]
struct Event {
    position: u32,
    returns: bool,
    operation: usize,
}

/// The events of the operations that constrain the result, in order. At the same position,
/// invocations come first.
fn events(operations: &[&Operation]) -> Vec<Event> {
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

/// A prefix of a linearization.
struct Prefix {
    order: Vec<usize>,
    taken: Vec<bool>,
}

impl Prefix {
    fn new(operations: usize) -> Prefix {
        Prefix { order: Vec::new(), taken: vec![false; operations] }
    }

    fn take(&mut self, operation: usize) {
        self.order.push(operation);
        self.taken[operation] = true;
    }
}
