//! Checks linearizability: the operations have a total order that the model allows, in which each
//! takes effect between its invocation and its return (Herlihy and Wing 1990).
//!
//! A history of several objects is linearizable if the history of each object is, so they are
//! checked separately (Horn and Kroening 2015), until one fails. Their searches take turns with a
//! growing budget of steps, so that a hard object does not hide an easy counterexample in another.
//! Sets, and queues of distinct values, need no search and use no steps.

use std::collections::BTreeMap;

use super::collections::shared_queue::SharedQueue;
use super::collections::{queue, set};
use super::history::{Operation, Value};
use super::model::{Collection, Model};
use super::search::{LinearizationSearch, SearchStatus};

/// The result of a linearizability check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckResult {
    /// It is linearizable.
    Linearizable,
    /// It is not linearizable.
    NotLinearizable(Counterexample),
    /// The step limit was reached before the check was decided.
    GaveUp(SearchProgress),
}

/// The progress of the searches.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SearchProgress {
    /// The number of steps taken.
    pub steps: u64,
    /// The number of objects.
    pub objects: usize,
    /// The number of objects whose history was found to be linearizable.
    pub decided: usize,
    /// The number of completed operations on the other objects.
    pub returned: usize,
    /// How many of these are in the longest linearizable prefixes found so far.
    pub ordered: usize,
}

/// Shows that the history of one object is not linearizable. Operations are given by their indexes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// The longest linearizable prefix. It contains every operation that returned before the
    /// culprit did.
    pub prefix: Vec<usize>,
    /// The first operation that cannot be linearized.
    pub culprit: usize,
}

/// The number of steps in the first turn of each search.
const FIRST_TURN: u64 = 4_096;

/// The maximum number of steps in a turn, so that progress is reported about once a second.
const LONGEST_TURN: u64 = 1 << 18;

/// Checks a history in at most `steps` steps. Its operations must be in the order of their
/// invocations.
pub fn check_history<M: Model + Clone>(
    model: &M,
    history: &[Operation],
    steps: u64,
) -> CheckResult {
    watch_history(model, history, steps, &mut |_| {})
}

/// Like [`check_history`], and periodically reports its progress to `watch`.
pub fn watch_history<M: Model + Clone>(
    model: &M,
    history: &[Operation],
    steps: u64,
    watch: &mut dyn FnMut(&SearchProgress),
) -> CheckResult {
    let all = objects(history);
    let count = all.len();
    let Some(collection) = model.collection() else {
        return search(model, all, count, steps, watch);
    };
    let mut undecided = Vec::new();
    for (operations, indexes) in all {
        let result = match collection {
            Collection::Queue => queue::check(&operations),
            Collection::Set => Some(set::check(&operations)),
        };
        match result {
            Some(Ok(())) => {}
            Some(Err(found)) => return CheckResult::NotLinearizable(found.in_history(&indexes)),
            None => undecided.push((operations, indexes)),
        }
    }
    search(&SharedQueue, undecided, count, steps, watch)
}

/// Searches for a linearization of each undecided object. `objects` is the total number of objects.
fn search<M: Model + Clone>(
    model: &M,
    undecided: Vec<Object>,
    objects: usize,
    steps: u64,
    watch: &mut dyn FnMut(&SearchProgress),
) -> CheckResult {
    let begin =
        |(operations, indexes)| (LinearizationSearch::new(model.clone(), operations), indexes);
    let mut searches: Vec<(_, Vec<usize>)> = undecided.into_iter().map(begin).collect();
    let (mut left, mut turn) = (steps, FIRST_TURN);
    while !searches.is_empty() {
        let mut open = Vec::new();
        for (mut search, indexes) in searches {
            let mut allowed = turn.min(left);
            left -= allowed;
            match search.advance(&mut allowed) {
                SearchStatus::Found => {}
                SearchStatus::Impossible(found) => {
                    return CheckResult::NotLinearizable(found.in_history(&indexes));
                }
                SearchStatus::Open => open.push((search, indexes)),
            }
            left += allowed;
        }
        if !open.is_empty() {
            let mut progress = SearchProgress {
                steps: steps - left,
                objects,
                decided: objects - open.len(),
                ..SearchProgress::default()
            };
            for (search, _) in &open {
                let (ordered, returned) = search.reached();
                progress.ordered += ordered;
                progress.returned += returned;
            }
            if left == 0 {
                return CheckResult::GaveUp(progress);
            }
            watch(&progress);
        }
        searches = open;
        turn = turn.saturating_mul(2).min(LONGEST_TURN);
    }
    CheckResult::Linearizable
}

/// The operations on one object, and their indexes in the whole history.
type Object<'a> = (Vec<&'a Operation>, Vec<usize>);

fn objects(history: &[Operation]) -> Vec<Object<'_>> {
    let mut objects: BTreeMap<&Value, Object> = BTreeMap::new();
    for (index, operation) in history.iter().enumerate() {
        let (operations, indexes) = objects.entry(&operation.key).or_default();
        operations.push(operation);
        indexes.push(index);
    }
    objects.into_values().collect()
}

impl Counterexample {
    /// Replaces the indexes among the operations of one object by those in the whole history.
    fn in_history(self, indexes: &[usize]) -> Counterexample {
        let prefix = self.prefix.into_iter().map(|own| indexes[own]).collect();
        Counterexample { prefix, culprit: indexes[self.culprit] }
    }

    /// The last operation of the prefix that may have changed the object.
    pub fn last_change(&self, history: &[Operation]) -> Option<usize> {
        self.prefix.iter().rev().copied().find(|index| !history[*index].is_read_only())
    }
}
