//! The search for a linearization of one object's history.
//!
//! This is the backtracking search of Wing and Gong (1993): the candidates for the next operation
//! are those that were invoked before the first remaining return. Lowe (2017) adds a cache of
//! visited configurations. Three pruning rules are added here. They do not change the result,
//! because every linearization can be rearranged to follow them:
//!
//! * A read-only operation that fits the current state is taken immediately.
//! * Of several equivalent operations, the one that returned first is taken first.
//! * An operation with an unknown outcome is taken only if it changes what the next operation does.
//!   Otherwise it can as well take effect later.
//!
//! If reads show the order in which values were appended, that order is tried first.
//!
//! A search can be suspended after any number of steps, and resumed.
//!
//! [`super::linearizability`] splits a history into objects, and reports the result.

use std::collections::BTreeSet;

use super::history::{Call, Event, NEVER, Operation, events};
use super::linearizability::Counterexample;
use super::model::Model;
use kernel::order::by_key;

/// The number of invocations and returns that are scanned for a read that shows what comes next.
const READS_AHEAD: usize = 256;

/// The status of a search.
pub enum SearchStatus {
    /// The current path is a linearization.
    Found,
    /// There is no linearization.
    Impossible(Counterexample),
    /// The steps are used up, and the search can be resumed.
    Open,
}

/// A resumable search.
pub struct LinearizationSearch<'a, M: Model> {
    model: M,
    operations: Vec<&'a Operation>,
    entries: Entries,
    /// The operations that were taken, in order.
    path: Vec<Choice<M>>,
    current: Configuration<M::State>,
    /// The visited configurations, each with its frontier. Each is a dead end or on the current path.
    tried: BTreeSet<(u32, Configuration<M::State>)>,
    deepest: Deepest,
}

/// With the frontier (the first remaining return), everything that determines how a search can continue.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Configuration<S> {
    /// The taken operations that return after the frontier, in ascending order.
    ahead: Vec<u32>,
    state: S,
    /// The state before the last taken operation, if that operation's outcome is unknown.
    before_unknown: Option<S>,
}

/// A step of the path, with the data for undoing it.
struct Choice<M: Model> {
    taken: u32,
    /// The frontier at this step. The candidates were invoked before it.
    frontier: u32,
    /// The remaining alternatives to this step, the next one last.
    others: Vec<u32>,
    before: Configuration<M::State>,
}

/// The dead end that got furthest.
#[derive(Default)]
struct Deepest {
    frontier: u32,
    path: Vec<u32>,
    /// The length of its common prefix with the current path.
    shared: usize,
}

impl<'a, M: Model> LinearizationSearch<'a, M> {
    /// Creates a search. The operations of the object must be in the order of their invocations.
    pub fn new(model: M, operations: Vec<&'a Operation>) -> LinearizationSearch<'a, M> {
        let state = model.initial();
        LinearizationSearch {
            model,
            entries: Entries::of(&operations),
            operations,
            path: Vec::new(),
            current: Configuration { ahead: Vec::new(), state, before_unknown: None },
            tried: BTreeSet::new(),
            deepest: Deepest::default(),
        }
    }

    /// Continues for at most `steps` steps, and subtracts those that it takes.
    pub fn advance(&mut self, steps: &mut u64) -> SearchStatus {
        while let Some(frontier) = self.entries.frontier() {
            if *steps == 0 {
                return SearchStatus::Open;
            }
            *steps -= 1;
            let candidates = self.candidates();
            if !self.choose(frontier, candidates) {
                return SearchStatus::Impossible(self.counterexample());
            }
        }
        SearchStatus::Found
    }

    /// The number of completed operations in the longest linearizable prefix, and their total
    /// number.
    pub fn reached(&self) -> (usize, usize) {
        let frontier = self.entries.frontier().unwrap_or(NEVER).max(self.deepest.frontier);
        let returned = || self.operations.iter().filter(|it| it.matters() && it.returned != NEVER);
        (returned().filter(|it| it.returned < frontier).count(), returned().count())
    }

    /// The dead end that got furthest, after a failed search.
    fn counterexample(&self) -> Counterexample {
        let Deepest { frontier, path, .. } = &self.deepest;
        let culprit = self.operations.iter().position(|operation| operation.returned == *frontier);
        Counterexample {
            prefix: path.iter().map(|id| *id as usize).collect(),
            culprit: culprit.expect("a frontier is the return of an operation"),
        }
    }

    /// The operations that can be taken next, the best one last.
    fn candidates(&self) -> Vec<u32> {
        let mut candidates: Vec<u32> = Vec::new();
        for id in self.entries.before_frontier() {
            let operation = self.operation(id);
            if operation.is_read_only() && self.after(id).is_some() {
                return vec![id];
            }
            let twin = |it: &u32| self.operation(*it).is_equivalent_to(operation);
            match candidates.iter().position(twin) {
                Some(at) if self.operation(candidates[at]).returned <= operation.returned => {}
                Some(at) => candidates[at] = id,
                None => candidates.push(id),
            }
        }
        // Operations that return early are the most likely to fit, and those with an unknown
        // outcome are rarely needed.
        by_key(&mut candidates, |it| u64::from(NEVER - self.operation(*it).returned));
        if let Some(index) = self.leading(&candidates) {
            let first = candidates.remove(index);
            candidates.push(first);
        }
        candidates
    }

    /// The index of the candidate that leads to the value of an upcoming read, if there is one.
    fn leading(&self, candidates: &[u32]) -> Option<usize> {
        let leads = |index: usize, read: &Operation| {
            let operation = self.operation(candidates[index]);
            self.model.leads(
                &self.current.state,
                operation,
                read,
                operation.returned < read.invoked,
            )
        };
        let next = self.entries.left().take(READS_AHEAD).filter(|entry| !entry.returns);
        let reads = next.map(|entry| self.operation(entry.operation));
        let mut later = None;
        for read in reads.filter(|it| it.call == Call::Read) {
            let index = (0..candidates.len()).max_by_key(|index| leads(*index, read))?;
            match leads(index, read) {
                0 => {}
                1 => later = later.or(Some(index)),
                // Later reads show what precedes a write only if they have seen that write.
                _ if later.is_none_or(|later| leads(later, read) == 1) => return Some(index),
                _ => {}
            }
        }
        later
    }

    /// Takes the first candidate that leads to a new configuration, or backtracks if there is none.
    /// Returns false if no choice is left to undo.
    fn choose(&mut self, mut frontier: u32, mut candidates: Vec<u32>) -> bool {
        loop {
            while let Some(id) = candidates.pop() {
                if let Some(state) = self.after(id)
                    && self.take(id, frontier, state, &mut candidates)
                {
                    return true;
                }
            }
            self.deepest.record(frontier, &self.path);
            let Some(choice) = self.undo() else { return false };
            (frontier, candidates) = (choice.frontier, choice.others);
        }
    }

    /// The state if an operation is taken now. `None` if it does not fit, or if it would lead to
    /// the same state without the preceding operation of unknown outcome.
    fn after(&self, id: u32) -> Option<M::State> {
        let operation = self.operation(id);
        let Configuration { state, before_unknown, .. } = &self.current;
        let state = self.model.step(state, operation)?;
        let without = before_unknown.as_ref().and_then(|it| self.model.step(it, operation));
        (without.as_ref() != Some(&state)).then_some(state)
    }

    /// Takes an operation, unless the resulting configuration was visited before.
    fn take(&mut self, id: u32, frontier: u32, state: M::State, others: &mut Vec<u32>) -> bool {
        let operation = self.operation(id);
        let (observes, unknown) = (operation.is_read_only(), operation.returned == NEVER);
        self.entries.remove(id);
        let next = self.entries.frontier().unwrap_or(NEVER);
        let mut ahead = self.current.ahead.clone();
        if let Err(index) = ahead.binary_search(&id) {
            ahead.insert(index, id);
        }
        ahead.retain(|it| self.operation(*it).returned > next);
        let before_unknown = unknown.then(|| self.current.state.clone());
        // A read-only operation has no alternatives, so its configuration need not be cached.
        let configuration = (next, Configuration { ahead, state, before_unknown });
        if !observes && self.tried.contains(&configuration) {
            self.entries.restore(id);
            return false;
        }
        if !observes {
            self.tried.insert(configuration.clone());
        }
        let before = std::mem::replace(&mut self.current, configuration.1);
        self.path.push(Choice { taken: id, frontier, others: std::mem::take(others), before });
        true
    }

    /// Undoes the last step, and returns it.
    fn undo(&mut self) -> Option<Choice<M>> {
        let mut choice = self.path.pop()?;
        self.entries.restore(choice.taken);
        std::mem::swap(&mut self.current, &mut choice.before);
        self.deepest.shared = self.deepest.shared.min(self.path.len());
        Some(choice)
    }

    fn operation(&self, id: u32) -> &'a Operation {
        self.operations[id as usize]
    }
}

impl Deepest {
    /// Records a dead end if it got further than all before.
    fn record<M: Model>(&mut self, frontier: u32, path: &[Choice<M>]) {
        if frontier <= self.frontier {
            return;
        }
        self.frontier = frontier;
        self.path.truncate(self.shared);
        self.path.extend(path[self.shared..].iter().map(|choice| choice.taken));
        self.shared = path.len();
    }
}

/// The invocations and returns of the remaining operations, in order. It is a doubly linked list,
/// so that an operation is removed and restored in constant time.
struct Entries {
    all: Vec<Entry>,
    /// The indexes of each operation's invocation and return.
    indexes: Vec<(u32, u32)>,
}

struct Entry {
    operation: u32,
    position: u32,
    returns: bool,
    before: u32,
    after: u32,
}

/// The index of an entry that does not exist.
const NO_ENTRY: u32 = u32::MAX;

impl Entries {
    fn of(operations: &[&Operation]) -> Entries {
        // The first entry is a sentinel, and is never removed.
        let head = Entry { operation: 0, position: 0, returns: false, before: 0, after: NO_ENTRY };
        let mut entries =
            Entries { all: vec![head], indexes: vec![(NO_ENTRY, NO_ENTRY); operations.len()] };
        for Event { position, returns, operation } in events(operations) {
            let index = entries.all.len() as u32;
            let indexes = &mut entries.indexes[operation];
            *(if returns { &mut indexes.1 } else { &mut indexes.0 }) = index;
            entries.all[index as usize - 1].after = index;
            let operation = operation as u32;
            let entry = Entry { operation, position, returns, before: index - 1, after: NO_ENTRY };
            entries.all.push(entry);
        }
        entries
    }

    fn left(&self) -> impl Iterator<Item = &Entry> {
        let next = |entry: &Entry| self.all.get(entry.after as usize);
        std::iter::successors(next(&self.all[0]), move |entry| next(entry))
    }

    /// The position of the first remaining return; `None` if all completed operations are taken.
    fn frontier(&self) -> Option<u32> {
        self.left().find(|entry| entry.returns).map(|entry| entry.position)
    }

    /// The operations that were invoked before the first remaining return.
    fn before_frontier(&self) -> impl Iterator<Item = u32> {
        self.left().take_while(|entry| !entry.returns).map(|entry| entry.operation)
    }

    fn remove(&mut self, operation: u32) {
        let (invocation, end) = self.indexes[operation as usize];
        self.unlink(invocation);
        self.unlink(end);
    }

    /// Restores the operation that was removed last.
    fn restore(&mut self, operation: u32) {
        let (invocation, end) = self.indexes[operation as usize];
        self.link(end);
        self.link(invocation);
    }

    fn unlink(&mut self, index: u32) {
        let Some(&Entry { before, after, .. }) = self.all.get(index as usize) else { return };
        self.all[before as usize].after = after;
        if let Some(after) = self.all.get_mut(after as usize) {
            after.before = before;
        }
    }

    fn link(&mut self, index: u32) {
        let Some(&Entry { before, after, .. }) = self.all.get(index as usize) else { return };
        self.all[before as usize].after = index;
        if let Some(after) = self.all.get_mut(after as usize) {
            after.before = index;
        }
    }
}
