//! Linearizability: all operations have an order that one object explains, and each stands in it
//! between its invocation and its return (Herlihy and Wing 1990).
//!
//! A history of many objects is linearizable if the history of each is, so they are judged one by
//! one (Horn and Kroening 2015), and the first that is not decides. The searches take turns with
//! more and more steps, because the one object that is hard may stand before one that is easy.
//! Sets, and queues of different values, need no search and take no steps.
//!
//! Knows neither where a history comes from nor what a process is called.

use std::collections::BTreeMap;

use super::collections::shared_queue::SharedQueue;
use super::collections::{queue, set};
use super::history::{Operation, Value};
use super::model::{Collection, Model};
use super::search::{LinearizationSearch, SearchStatus};

/// What is said of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckResult {
    /// It is linearizable.
    Linearizable,
    /// It is not, and this shows it.
    NotLinearizable(Counterexample),
    /// The steps allowed were not enough to tell.
    GaveUp(SearchProgress),
}

/// How far the searches have come.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SearchProgress {
    /// Steps taken.
    pub steps: u64,
    /// Objects that there are.
    pub objects: usize,
    /// Those whose history was found linearizable.
    pub decided: usize,
    /// In the histories of the others: operations that have returned.
    pub returned: usize,
    /// Those of them that some order was found for, from the beginning on.
    pub ordered: usize,
}

/// The history of one object that has no linearization, in numbers of its operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// The longest beginning of a linearization: it takes everything that had returned before the
    /// culprit did.
    pub prefix: Vec<usize>,
    /// The first operation that cannot be placed.
    pub culprit: usize,
}

/// The first turn's steps of each search.
const FIRST_TURN: u64 = 4_096;

/// No turn is longer, so that progress can be told about every second.
const LONGEST_TURN: u64 = 1 << 18;

/// Judges a history, whose operations stand in the order of their invocations, in at most so many
/// steps.
pub fn check_history<M: Model + Clone>(
    model: &M,
    history: &[Operation],
    steps: u64,
) -> CheckResult {
    watch_history(model, history, steps, &mut |_| {})
}

/// The same, telling from time to time how far it has come.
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
            Some(Err(Counterexample { prefix, culprit })) => {
                let prefix = prefix.into_iter().map(|own| indexes[own]).collect();
                let culprit = indexes[culprit];
                return CheckResult::NotLinearizable(Counterexample { prefix, culprit });
            }
            None => undecided.push((operations, indexes)),
        }
    }
    search(&SharedQueue, undecided, count, steps, watch)
}

/// Searches for a linearization of each undecided object, of so many `objects` in all.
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
                SearchStatus::Impossible => {
                    return CheckResult::NotLinearizable(counterexample(&search, &indexes));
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

/// The operations of one object, and their numbers in the whole history.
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

fn counterexample<M: Model>(search: &LinearizationSearch<M>, indexes: &[usize]) -> Counterexample {
    let index = |own: u32| indexes[own as usize];
    let prefix = search.order().into_iter().map(index).collect();
    Counterexample { prefix, culprit: search.culprit().map_or(0, index) }
}

impl Counterexample {
    /// The last operation of the prefix that may have changed the object.
    pub fn last_change(&self, history: &[Operation]) -> Option<usize> {
        self.prefix.iter().rev().copied().find(|index| !history[*index].is_read_only())
    }
}
