//! Linearizability of a set that only grows, in one pass over the history.
//!
//! An add can take effect as soon as every remaining read contains its element, and a read as soon
//! as the set has the size that it saw. Linearizing either immediately never excludes a solution.
//! If the history is not linearizable, bisection finds the first return at which it fails.

use std::collections::BTreeMap;

use super::Prefix;
use crate::history::{Call, Event, Operation, Outcome, Value, events};
use crate::linearizability::Counterexample;

/// An operation, with its elements replaced by indexes.
enum Step {
    Add(usize),
    /// The distinct elements that it saw.
    Read(Vec<usize>),
    /// An operation or an outcome that a set does not have.
    Impossible,
}

/// Checks the history of one set.
pub fn check(operations: &[&Operation]) -> Result<(), Counterexample> {
    let mut ids: BTreeMap<&Value, usize> = BTreeMap::new();
    let mut id = |element| {
        let next = ids.len();
        *ids.entry(element).or_insert(next)
    };
    let steps = operations.iter().map(|it| match (&it.call, &it.outcome) {
        (Call::Add(element), Outcome::Done(_) | Outcome::Unknown) => Step::Add(id(element)),
        (Call::Read, Outcome::Done(Value::Nil)) => Step::Read(Vec::new()),
        (Call::Read, Outcome::Done(Value::List(seen))) => {
            let mut seen: Vec<usize> = seen.iter().map(&mut id).collect();
            seen.sort_unstable();
            seen.dedup();
            Step::Read(seen)
        }
        _ => Step::Impossible,
    });
    let steps: Vec<Step> = steps.collect();
    let events = events(operations);
    let up_to = |count: usize| linearize(&steps, ids.len(), &events[..count]);
    let Err(stuck) = up_to(events.len()) else { return Ok(()) };
    // The first `good` events have a linearization, and the first `bad` ones have none.
    let (mut good, mut bad) = (stuck, events.len());
    while bad - good > 1 {
        let middle = good.midpoint(bad);
        *(if up_to(middle).is_ok() { &mut good } else { &mut bad }) = middle;
    }
    Err(Counterexample { prefix: up_to(good).unwrap_or_default(), culprit: events[good].operation })
}

/// A linearization of the operations that return in these events. The error is the number of events
/// that were processed before it failed.
fn linearize(steps: &[Step], elements: usize, events: &[Event]) -> Result<Vec<usize>, usize> {
    // The number of remaining reads, and for each element the number of reads that contain it.
    let (mut reads, mut contained) = (0, vec![0; elements]);
    let mut returns = vec![false; steps.len()];
    for event in events.iter().filter(|it| it.returns) {
        returns[event.operation] = true;
        if let Step::Read(seen) = &steps[event.operation] {
            reads += 1;
            seen.iter().for_each(|it| contained[*it] += 1);
        }
    }
    let mut prefix = Prefix::new(steps.len());
    let (mut present, mut size) = (vec![false; elements], 0);
    // Pending adds by the number of reads that contain their element, and pending reads by size.
    let mut adds: Vec<Vec<(usize, usize)>> = vec![Vec::new(); reads + 1];
    let mut waiting: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (passed, event) in events.iter().enumerate() {
        let operation = event.operation;
        match &steps[operation] {
            _ if event.returns && !prefix.taken[operation] => return Err(passed),
            _ if event.returns => {}
            Step::Add(element) if present[*element] => prefix.take(operation),
            Step::Add(element) => adds[contained[*element]].push((operation, *element)),
            Step::Read(seen) if returns[operation] => {
                waiting.entry(seen.len()).or_default().push(operation);
            }
            Step::Read(_) | Step::Impossible => {}
        }
        loop {
            if let Some((add, element)) = adds[reads].pop() {
                size += usize::from(!std::mem::replace(&mut present[element], true));
                prefix.take(add);
            } else if let Some(read) = waiting.get_mut(&size).and_then(Vec::pop) {
                reads -= 1;
                prefix.take(read);
            } else {
                break;
            }
        }
    }
    Ok(prefix.order)
}
