//! Linearizability of a queue in which no value is enqueued twice, in one pass over the history.
//!
//! Dequeues take effect as early as possible and enqueues as late as possible, so the queue is never
//! longer than in any other linearization. When an enqueue returns, the pending enqueues whose values
//! must leave before its own go first. A value that no dequeue returned can only leave by a dequeue of
//! unknown outcome; these are assigned in the order of their invocations.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, VecDeque};

use super::Prefix;
use crate::history::{Call, Event, NEVER, Operation, Outcome, Value, events};
use crate::linearizability::Counterexample;

/// The operations on one value.
struct Element {
    enqueue: usize,
    /// The dequeues that returned it, in the order of their returns. At most one can be valid.
    dequeues: Vec<usize>,
    /// The first invocation among them.
    leaves: u32,
}

impl Element {
    fn add_dequeue(&mut self, dequeue: usize, operations: &[&Operation]) {
        self.dequeues.push(dequeue);
        self.leaves = self.leaves.min(operations[dequeue].invoked);
    }
}

struct Queue<'a> {
    operations: &'a [&'a Operation],
    elements: Vec<Element>,
    /// The position of the current event.
    now: u32,
    prefix: Prefix,
    contents: VecDeque<usize>,
    /// The elements whose enqueue was invoked, by the return of their dequeue.
    pending: BinaryHeap<Reverse<(u32, usize)>>,
    /// The pending dequeues that found the queue empty.
    empty: Vec<usize>,
    /// The dequeues of unknown outcome that have no element yet.
    unknown: VecDeque<usize>,
}

/// Checks the history of one queue; `None` if a value is enqueued twice, or if an operation has an
/// outcome and no return.
pub fn check(operations: &[&Operation]) -> Option<Result<(), Counterexample>> {
    let events = events(operations);
    let mut elements = Vec::new();
    let mut element_of: Vec<Option<usize>> = vec![None; operations.len()];
    let mut by_value: BTreeMap<&Value, usize> = BTreeMap::new();
    let mut unknown = VecDeque::new();
    for &Event { operation, .. } in events.iter().filter(|it| !it.returns) {
        match (&operations[operation].call, &operations[operation].outcome) {
            (_, outcome)
                if (*outcome == Outcome::Unknown) != (operations[operation].returned == NEVER) =>
            {
                return None;
            }
            (Call::Enqueue(value), Outcome::Done(_) | Outcome::Unknown) => {
                if by_value.insert(value, elements.len()).is_some() {
                    return None;
                }
                element_of[operation] = Some(elements.len());
                elements.push(Element { enqueue: operation, dequeues: Vec::new(), leaves: NEVER });
            }
            (Call::Dequeue, Outcome::Unknown) => unknown.push_back(operation),
            _ => {}
        }
    }
    for &Event { operation, .. } in events.iter().filter(|it| it.returns) {
        if let Operation { call: Call::Dequeue, outcome: Outcome::Done(value), .. } =
            operations[operation]
            && let Some(&element) = by_value.get(value)
        {
            element_of[operation] = Some(element);
            elements[element].add_dequeue(operation, operations);
        }
    }
    let prefix = Prefix::new(operations.len());
    let (now, contents, pending, empty) = Default::default();
    let mut queue = Queue { operations, elements, now, prefix, contents, pending, empty, unknown };
    for event in events {
        queue.pass(event, element_of[event.operation]);
        if event.returns && !queue.prefix.taken[event.operation] {
            let (prefix, culprit) = (queue.prefix.order, event.operation);
            return Some(Err(Counterexample { prefix, culprit }));
        }
    }
    Some(Ok(()))
}

impl Queue<'_> {
    /// Linearizes the operations that an event allows or forces. `element` is what its operation
    /// enqueues or dequeues.
    fn pass(&mut self, event: Event, element: Option<usize>) {
        self.now = event.position;
        let operation = self.operations[event.operation];
        match (&operation.call, element, event.returns) {
            _ if self.prefix.taken[event.operation] => {}
            (Call::Enqueue(_), Some(element), false) => {
                if let Some(first) = self.elements[element].dequeues.first() {
                    self.pending.push(Reverse((self.operations[*first].returned, element)));
                }
            }
            (Call::Enqueue(_), Some(element), true) => self.enqueue_in_order(element),
            (Call::Dequeue, Some(element), true) => {
                let invoked = self.operations[self.elements[element].enqueue].invoked;
                if self.contents.is_empty() && invoked <= self.now {
                    self.enqueue(element);
                }
            }
            (Call::Dequeue, None, false) if operation.outcome == Outcome::Refused => {
                self.empty.push(event.operation);
            }
            _ => {}
        }
        while let Some(dequeue) = self.dequeue_of_head() {
            self.contents.pop_front();
            self.prefix.take(dequeue);
        }
        if self.contents.is_empty() {
            self.empty.drain(..).for_each(|it| self.prefix.take(it));
        }
    }

    /// The invoked dequeue that can take the head of the queue.
    fn dequeue_of_head(&self) -> Option<usize> {
        let head =
            Some(&self.elements[*self.contents.front()?]).filter(|it| it.leaves <= self.now)?;
        head.dequeues.iter().copied().find(|it| self.operations[*it].invoked <= self.now)
    }

    /// Enqueues an element, after those that must leave before it can.
    fn enqueue_in_order(&mut self, element: usize) {
        if self.elements[element].dequeues.is_empty()
            && let Some(dequeue) = self.unknown.pop_front()
        {
            self.elements[element].add_dequeue(dequeue, self.operations);
        }
        let leaves = self.elements[element].leaves;
        while let Some(&Reverse((deadline, earlier))) = self.pending.peek()
            && deadline < leaves
        {
            self.pending.pop();
            self.enqueue(earlier);
        }
        self.enqueue(element);
    }

    /// Enqueues an element, unless it was enqueued already.
    fn enqueue(&mut self, element: usize) {
        let enqueue = self.elements[element].enqueue;
        if !self.prefix.taken[enqueue] {
            self.prefix.take(enqueue);
            self.contents.push_back(element);
        }
    }
}
