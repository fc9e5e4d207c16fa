//! The state of a search. Workers first try seeds until the lowest one with a violation is known.
//! Then one worker shrinks that counter-example.
//!
//! This module decides what each worker does next and takes in its answers. Workers are only
//! numbers here, and nothing uses a browser.

use crate::search::seed_queue::{SLICE, SeedQueue};
use crate::workers::messages::{CounterExample, Request, Response};
use crate::workers::pool::JobState;
use search::coverage::Coverage;
use std::ops::Range;

/// A search.
#[derive(Clone, Debug)]
pub struct SearchState {
    /// The text of the searched scenario.
    text: String,
    /// The id of the property to violate; `None` for any.
    pub(super) property: Option<String>,
    seed_queue: SeedQueue,
    /// Whether the user has chosen the length of runs, so that long timeouts do not extend it.
    pub is_length_fixed: bool,
    /// What the schedules have covered so far.
    pub coverage: Coverage,
    phase: SearchPhase,
    /// What shrinking has made of the counter-example so far.
    shrunk: Option<CounterExample>,
}

/// The stage of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchPhase {
    /// Seeds are being tried.
    Trying,
    /// A seed has caused a violation, and its scenario is being shrunk.
    Shrinking {
        /// The worker that does it; `None` while none is assigned.
        worker: Option<u32>,
        /// The number of smaller scenarios that were tried.
        attempts: u64,
        /// The maximum number of them; 0 while it is unknown.
        limit: u64,
    },
    /// No seed has caused a violation.
    Clear,
    /// The counter-example is as small as it gets.
    Broken,
    /// The search has failed, for this reason.
    Failed(String),
}

impl SearchState {
    /// Starts a search of a scenario for a violation of a property, or of any, with the faults of
    /// these seeds.
    pub fn new(text: String, property: Option<String>, seeds: Range<u64>) -> SearchState {
        let seed_queue = SeedQueue::new(seeds, SLICE);
        SearchState {
            text,
            property,
            seed_queue,
            is_length_fixed: false,
            coverage: Coverage::default(),
            phase: SearchPhase::Trying,
            shrunk: None,
        }
    }

    /// The distribution of the seeds.
    pub fn seed_queue(&self) -> &SeedQueue {
        &self.seed_queue
    }

    /// The current stage.
    pub fn phase(&self) -> &SearchPhase {
        &self.phase
    }

    /// Whether there is still work to do.
    pub fn is_running(&self) -> bool {
        matches!(self.phase, SearchPhase::Trying | SearchPhase::Shrinking { .. })
    }

    /// The smallest counter-example so far.
    pub fn smallest(&self) -> Option<&CounterExample> {
        self.shrunk.as_ref().or(self.seed_queue.found())
    }
}

impl JobState for SearchState {
    fn ask(&mut self, of: u32) -> Option<Request> {
        match &mut self.phase {
            SearchPhase::Trying => {
                let seeds = self.seed_queue.give(of)?;
                let (property, text) = (self.property.clone(), self.text.clone());
                Some(Request::Try { seeds, property, is_length_fixed: self.is_length_fixed, text })
            }
            SearchPhase::Shrinking { worker: worker @ None, .. } => {
                *worker = Some(of);
                self.smallest().cloned().map(Request::Shrink)
            }
            // Shrinking takes only one worker.
            SearchPhase::Shrinking { .. }
            | SearchPhase::Clear
            | SearchPhase::Broken
            | SearchPhase::Failed(_) => None,
        }
    }

    fn receive(&mut self, worker: u32, response: Response) -> bool {
        match response {
            Response::Tried { count, simulated, coverage, found } => {
                self.coverage.merge(*coverage);
                let idle = self.seed_queue.take(worker, count, simulated, found);
                if self.phase == SearchPhase::Trying && self.seed_queue.is_over() {
                    self.phase = match self.seed_queue.found() {
                        None => SearchPhase::Clear,
                        Some(_) => SearchPhase::Shrinking { worker: None, attempts: 0, limit: 0 },
                    };
                }
                idle
            }
            Response::Smaller { attempts, limit, done, smallest } => {
                self.shrunk = Some(smallest);
                self.phase = match done {
                    true => SearchPhase::Broken,
                    false => SearchPhase::Shrinking { worker: Some(worker), attempts, limit },
                };
                done
            }
            Response::Refused(sentence) => {
                self.phase = SearchPhase::Failed(sentence);
                true
            }
            // The worker is ready, or answers another request.
            _ => true,
        }
    }

    fn lose(&mut self, worker: u32, how: &str) {
        let during = match (&self.phase, self.seed_queue.held_by(worker)) {
            (SearchPhase::Shrinking { worker: Some(of), .. }, _) if *of == worker => {
                "while shrinking the scenario".to_string()
            }
            (_, Some(slice)) if slice.end - slice.start == 1 => format!("at seed {}", slice.start),
            (_, Some(slice)) => format!("between seeds {} and {}", slice.start, slice.end - 1),
            // It was idle, so nothing is lost.
            (_, None) => return,
        };
        self.phase = SearchPhase::Failed(format!("The search stopped: a worker {how} {during}."));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workers::task::Task;
    use crate::workers::testing::finish;

    const UNSAFE: &str = "faultline 1\npattern raft\nwithout majority\nseed 0\nuntil 4s\n";

    /// Runs a search with `pool` workers that take turns.
    fn search(text: &str, seeds: Range<u64>, pool: u32) -> SearchState {
        let mut state = SearchState::new(text.into(), None, seeds);
        finish(&mut state, pool);
        assert!(!state.is_running());
        state
    }

    #[test]
    fn the_result_does_not_depend_on_the_number_of_workers() {
        let alone = search(UNSAFE, 0..200, 1);
        let found = alone.seed_queue().found().expect("a property breaks").clone();
        assert!(!found.reason.is_empty() && found.text.contains("without majority"), "{found:?}");
        for pool in [2, 5] {
            let together = search(UNSAFE, 0..200, pool);
            assert_eq!(together.seed_queue().found(), Some(&found), "{pool} workers");
            assert_eq!(together.smallest(), alone.smallest(), "{pool} workers");
        }
    }

    #[test]
    fn without_a_violation_all_seeds_are_tried() {
        let text = "faultline 1\npattern raft\nseed 0\nuntil 2s\n";
        let state = search(text, 100..120, 2);
        assert_eq!(state.phase(), &SearchPhase::Clear);
        assert_eq!(state.seed_queue().tried(), 20);
    }

    #[test]
    fn excused_violations_are_counted_by_any_number_of_workers() {
        let text = "faultline 1\npattern replication mode=async\n";
        let state = search(text, 0..70, 3);
        assert_eq!(state.phase(), &SearchPhase::Clear);
        assert!(state.coverage.has_excused() && state.coverage.clients.has_harm());
        assert_eq!(state.coverage, search(text, 0..70, 1).coverage);
    }

    #[test]
    fn an_invalid_scenario_stops_the_search_with_an_error() {
        let mut state = SearchState::new("faultline 1\n".into(), None, 0..10);
        let request = state.ask(0).expect("there are seeds");
        let sentence = Task::begin(request).err().expect("there is no pattern");
        assert!(state.receive(0, Response::Refused(sentence)));
        assert!(matches!(state.phase(), SearchPhase::Failed(_)));
        assert_eq!(state.ask(0), None);
    }

    #[test]
    fn losing_a_busy_worker_stops_the_search() {
        let mut state = SearchState::new(UNSAFE.into(), None, 0..1_000);
        state.ask(3);
        state.lose(4, "has stopped");
        assert!(state.is_running(), "worker 4 was idle");
        state.lose(3, "did not respond for 5 seconds");
        let sentence = "The search stopped: a worker did not respond for 5 seconds between seeds 0 \
                        and 31.";
        assert_eq!(
            (state.phase(), state.smallest()),
            (&SearchPhase::Failed(sentence.into()), None)
        );
    }
}
