//! Explores a model breadth first, visiting each state once.
//!
//! A level is expanded in batches. The threads share a batch: each computes the successors of its
//! part, and skips those that were visited in earlier batches. This needs no lock, because nothing
//! is written meanwhile. Then one thread goes through the rest in order and adds the new states. So
//! the order of discovery, all counts and the counter-example do not depend on the number of
//! threads.

use super::fingerprint::fingerprint;
use super::model::Model;
use super::predecessors::Predecessors;
use super::visited::VisitedStates;
use run::exploration::{Bounds, ExplorationEnd, Progress};

/// The result of an exploration.
pub struct Explored<M: Model> {
    /// Its progress at the end.
    pub progress: Progress,
    /// Why it ended.
    pub ending: StopReason<M>,
}

/// Why an exploration ended.
pub type StopReason<M> = ExplorationEnd<ErrorTrace<M>>;

/// A shortest path to a state that violates a property.
pub struct ErrorTrace<M: Model> {
    /// The property.
    pub property: &'static str,
    /// The steps, in order.
    pub steps: Vec<M::Step>,
    /// The last state.
    pub state: M::State,
}

/// Explores a model. `watch` gets the progress after each level.
pub fn explore<M: Model>(
    model: &M,
    bounds: Bounds,
    mut watch: impl FnMut(Progress),
) -> Explored<M> {
    let mut search = BreadthFirstSearch::begin(model);
    let mut next = search.initial();
    let ending = loop {
        let level = match next {
            Ok(level) => level,
            Err(reason) => break reason,
        };
        watch(search.progress);
        if search.progress.waiting == 0 {
            break StopReason::Exhausted;
        }
        if search.progress.depth > bounds.steps {
            break StopReason::StepLimit;
        }
        next = search.expand(level, bounds);
    };
    Explored { progress: search.progress, ending }
}

/// An exploration in progress.
struct BreadthFirstSearch<'m, M: Model> {
    model: &'m M,
    visited: VisitedStates,
    predecessors: Predecessors,
    progress: Progress,
    /// Whether the states of the next level will be expanded, and so have to be kept.
    keeps: bool,
}

/// A successor that was not visited in earlier batches.
struct Candidate<S> {
    fingerprint: u64,
    /// Its index among the successors of its predecessor.
    choice: u16,
    state: S,
}

/// The result of one thread for its part of a batch.
struct Expansion<S> {
    /// For each expanded state: the number of successors, and the number of candidates among them.
    counts: Vec<(u16, u16)>,
    candidates: Vec<Candidate<S>>,
}

/// The number of states that a thread expands at a time: enough to be worth a thread, and few
/// enough that their successors stay in the processor's cache.
const BATCH: usize = 256;
const BATCH_WITH_THREADS: usize = 8_192;

impl<'m, M: Model> BreadthFirstSearch<'m, M> {
    fn begin(model: &'m M) -> BreadthFirstSearch<'m, M> {
        BreadthFirstSearch {
            model,
            visited: VisitedStates::empty(),
            predecessors: Predecessors::default(),
            progress: Progress::default(),
            keeps: true,
        }
    }

    fn initial(&mut self) -> Result<Vec<M::State>, StopReason<M>> {
        let mut level = Vec::new();
        for (choice, state) in (0..).zip(self.model.initial()) {
            self.progress.generated += 1;
            if self.visited.insert(fingerprint(&state)) {
                self.predecessors.begin(choice);
                self.admit(state, &mut level)?;
            }
        }
        self.progress.depth = 1;
        self.progress.waiting = level.len() as u64;
        Ok(level)
    }

    /// Computes the next level.
    fn expand(
        &mut self,
        level: Vec<M::State>,
        bounds: Bounds,
    ) -> Result<Vec<M::State>, StopReason<M>> {
        let mut next = Vec::new();
        let (mut id, first) = (self.predecessors.len() - level.len(), self.progress.distinct);
        // The states of the last level are checked but not expanded, so they are not kept.
        self.keeps = self.progress.depth < bounds.steps;
        let threads = bounds.threads.max(1);
        let batch = if threads == 1 { BATCH } else { BATCH_WITH_THREADS * threads };
        for states in level.chunks(batch) {
            for part in self.batch(states, threads) {
                id = self.add_new(part, id, bounds, &mut next)?;
            }
        }
        self.progress.waiting = self.progress.distinct - first;
        if self.progress.waiting > 0 {
            self.progress.depth += 1;
        }
        Ok(next)
    }

    /// The successors of some states, in consecutive parts.
    fn batch(&self, states: &[M::State], threads: usize) -> Vec<Expansion<M::State>> {
        if threads == 1 || states.len() <= BATCH {
            return vec![successors(self.model, &self.visited, states)];
        }
        let (model, visited) = (self.model, &self.visited);
        std::thread::scope(|scope| {
            let share = states.len().div_ceil(threads);
            let workers: Vec<_> = states
                .chunks(share)
                .map(|states| scope.spawn(move || successors(model, visited, states)))
                .collect();
            let parts = workers.into_iter().map(|it| it.join());
            parts
                .map(|part| part.unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
                .collect()
        })
    }

    /// Adds the successors that are new. `first` is the id of the first expanded state; returns the
    /// id after the last one.
    fn add_new(
        &mut self,
        part: Expansion<M::State>,
        first: usize,
        bounds: Bounds,
        next: &mut Vec<M::State>,
    ) -> Result<usize, StopReason<M>> {
        let mut candidates = part.candidates.into_iter();
        let mut id = first;
        for (successors, count) in part.counts {
            for Candidate { fingerprint, choice, state } in candidates.by_ref().take(count.into()) {
                if self.visited.insert(fingerprint) {
                    self.predecessors.add(id as u32, choice);
                    if let Err(found) = self.admit(state, next) {
                        self.progress.generated += u64::from(choice) + 1;
                        self.progress.depth += 1;
                        return Err(found);
                    }
                }
            }
            self.progress.generated += u64::from(successors);
            id += 1;
            // Not after each batch, whose size depends on the number of threads.
            if self.progress.distinct > bounds.states {
                return Err(StopReason::StateLimit);
            }
        }
        Ok(id)
    }

    /// Adds a new state to its level, unless it violates a property.
    fn admit(&mut self, state: M::State, level: &mut Vec<M::State>) -> Result<(), StopReason<M>> {
        self.progress.distinct += 1;
        self.progress.bytes = self.visited.bytes() + self.predecessors.bytes();
        if let Some(property) = self.model.broken(&state) {
            let (steps, state) = self.predecessors.path_to(self.model, self.predecessors.len() - 1);
            return Err(StopReason::Violated(ErrorTrace { property, steps, state }));
        }
        if self.keeps {
            level.push(state);
        }
        Ok(())
    }
}

/// The successors of some states, without those that were visited.
fn successors<M: Model>(
    model: &M,
    visited: &VisitedStates,
    states: &[M::State],
) -> Expansion<M::State> {
    let mut part = Expansion { counts: Vec::with_capacity(states.len()), candidates: Vec::new() };
    for state in states {
        let before = part.candidates.len();
        let mut count: u16 = 0;
        model.successors(state, |_, state| {
            let fingerprint = fingerprint(&state);
            if !visited.contains(fingerprint) {
                part.candidates.push(Candidate { fingerprint, choice: count, state });
            }
            count = count.checked_add(1).expect("no state has 65,536 successors");
        });
        part.counts.push((count, (part.candidates.len() - before) as u16));
    }
    part
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Two jugs of five and three litres: measuring four litres takes six steps.
    struct Jugs;

    impl Model for Jugs {
        type State = (u8, u8);
        type Step = &'static str;

        fn initial(&self) -> Vec<(u8, u8)> {
            vec![(0, 0)]
        }

        fn successors(
            &self,
            &(five, three): &(u8, u8),
            mut each: impl FnMut(&'static str, (u8, u8)),
        ) {
            each("fill the five", (5, three));
            each("fill the three", (five, 3));
            each("empty the five", (0, three));
            each("empty the three", (five, 0));
            let poured = five.min(3 - three);
            each("five into three", (five - poured, three + poured));
            let poured = three.min(5 - five);
            each("three into five", (five + poured, three - poured));
        }

        fn broken(&self, &(five, _): &(u8, u8)) -> Option<&'static str> {
            (five == 4).then_some("never four litres")
        }
    }

    #[test]
    fn the_found_path_is_a_shortest_one() {
        let explored = explore(&Jugs, Bounds::default(), |_| {});
        let StopReason::Violated(found) = explored.ending else {
            panic!("four litres can be measured")
        };
        assert_eq!(found.property, "never four litres");
        assert_eq!(
            found.steps,
            [
                "fill the five",
                "five into three",
                "empty the three",
                "five into three",
                "fill the five",
                "five into three"
            ]
        );
        assert_eq!((found.state, explored.progress.depth), ((4, 3), 7));
    }

    #[test]
    fn bounds_end_it_and_say_so() {
        let steps = explore(&Jugs, Bounds { steps: 5, ..Bounds::default() }, |_| {});
        assert!(matches!(steps.ending, StopReason::StepLimit), "{:?}", steps.progress);
        let states = explore(&Jugs, Bounds { states: 3, ..Bounds::default() }, |_| {});
        assert!(matches!(states.ending, StopReason::StateLimit), "{:?}", states.progress);
    }
}
