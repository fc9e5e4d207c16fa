//! Linearizability checkers for queues and sets that avoid quadratic time and memory.
//!
//! The general search keeps a state for every step, and the state of a collection is as large as
//! the history. [`set`] and [`queue`] need no search: they build a linearization greedily. A queue
//! with repeated values does need one, and uses the states of [`shared_queue`].

pub mod queue;
pub mod set;
pub mod shared_queue;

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
