//! Runs a scenario under many seeds, in workers, to show in its charts where most runs are.

pub mod command;
pub mod update;

use crate::search::seed_queue::SeedQueue;
use crate::workers::messages::{Request, Response};
use crate::workers::pool::{JobState, WorkerPool};
use kernel::time::Time;
use run::entry::Setup;
use scenario::Scenario;
use std::rc::Rc;
use view::charts::bands::{Bands, ChartedSeed};

/// The number of runs.
pub const RUNS: u64 = 100;

/// The number of seeds that a worker gets at once.
pub const SLICE: u64 = 5;

/// The charts of many runs, as far as they are known.
#[derive(Clone)]
pub struct ChartRuns {
    /// The scenario. Its own seed does not matter.
    scenario: Rc<Scenario>,
    seeds: SeedQueue,
    /// The finished runs. They are not kept once the bands are known.
    finished: Vec<Rc<ChartedSeed>>,
    /// The bands in which most runs lie, once all runs are finished.
    pub bands: Option<Rc<Bands>>,
    /// Why the runs were stopped.
    pub failure: Option<String>,
    /// The workers; `None` when they are not needed any more.
    pub pool: Option<WorkerPool>,
}

impl ChartRuns {
    /// Begins to run a scenario.
    pub fn new(scenario: &Rc<Scenario>) -> ChartRuns {
        ChartRuns {
            scenario: Rc::clone(scenario),
            seeds: SeedQueue::new(0..RUNS, SLICE),
            finished: Vec::new(),
            bands: None,
            failure: None,
            pool: None,
        }
    }

    /// Whether they are runs of a scenario, perhaps with another seed.
    pub fn are_of(&self, scenario: &Scenario) -> bool {
        let (own, seed) = (&self.scenario, self.scenario.setup.seed);
        own.pattern.info.id == scenario.pattern.info.id
            && own.setup == Setup { seed, ..scenario.setup.clone() }
    }

    /// How many runs are finished.
    pub fn finished(&self) -> u64 {
        self.seeds.tried()
    }

    /// Whether there are runs to wait for.
    pub fn is_running(&self) -> bool {
        self.bands.is_none() && self.failure.is_none()
    }
}

impl JobState for ChartRuns {
    fn ask(&mut self, worker: u32) -> Option<Request> {
        if !self.is_running() {
            return None;
        }
        let seeds = self.seeds.give(worker)?;
        Some(Request::Charts { seeds, text: self.scenario.to_text() })
    }

    fn receive(&mut self, worker: u32, response: Response) -> bool {
        let runs = match response {
            Response::Charted { runs } => runs,
            Response::Refused(sentence) => {
                self.failure = Some(sentence);
                return true;
            }
            // These answer other requests.
            _ => return true,
        };
        let idle = self.seeds.take(worker, runs.len() as u64, Time::ZERO, None);
        self.finished.extend(runs.into_iter().map(Rc::new));
        if self.seeds.is_over() {
            let finished = std::mem::take(&mut self.finished);
            let runs = finished.iter().map(|run| &**run);
            self.bands = Some(Rc::new(Bands::of(self.scenario.info(), self.scenario.until, runs)));
        }
        idle
    }

    fn lose(&mut self, worker: u32, how: &str) {
        if self.seeds.held_by(worker).is_some() {
            self.failure = Some(format!("A worker {how}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;
    use crate::workers::task::Task;
    use crate::workers::testing::finish;
    use kernel::ids::Seed;

    const LATE: &str =
        "faultline 1\npattern retry\nseed 1\nat 1s crash s0\nat 1.5s restart s0\nuntil 3s\n";

    fn scenario() -> Rc<Scenario> {
        Rc::new(parse(LATE))
    }

    /// The bands that so many workers find, which take turns.
    fn bands(workers: u32) -> Rc<Bands> {
        let mut runs = ChartRuns::new(&scenario());
        finish(&mut runs, workers);
        assert_eq!((runs.finished(), runs.failure), (RUNS, None));
        runs.bands.expect("they are known")
    }

    #[test]
    fn the_bands_do_not_depend_on_the_number_of_workers() {
        let alone = bands(1);
        assert_eq!((alone.runs, alone.charts.len()), (100, scenario().info().charts.len()));
        assert!(alone.charts.iter().all(|chart| chart.furthest().is_some()), "runs differ");
        for workers in [2, 7] {
            assert_eq!(bands(workers), alone, "{workers} workers");
        }
    }

    #[test]
    fn a_run_that_takes_several_portions_skips_no_seed() {
        let text = LATE.replace("until 3s", "until 120s");
        let mut task = Task::begin(Request::Charts { seeds: 4..7, text }).expect("it can be run");
        let (mut seeds, mut portions) = (Vec::new(), 0);
        while !task.is_done() {
            let Response::Charted { runs } = task.work(&|| true) else { panic!("it is refused") };
            seeds.extend(runs.iter().map(|run| run.seed));
            portions += 1;
        }
        assert_eq!(seeds, [4, 5, 6]);
        assert!(portions > 3, "{portions} portions");
    }

    #[test]
    fn another_seed_is_the_same_scenario_and_another_action_is_not() {
        let runs = ChartRuns::new(&scenario());
        let mut other = Scenario::clone(&scenario());
        other.setup.seed = Seed(99);
        other.title = "Another title".into();
        assert!(runs.are_of(&other));
        other.setup.actions.pop();
        assert!(!runs.are_of(&other));
    }

    #[test]
    fn only_a_worker_that_has_seeds_is_missed() {
        let mut runs = ChartRuns::new(&scenario());
        runs.ask(0);
        runs.lose(1, "has stopped");
        assert!(runs.is_running());
        runs.lose(0, "has stopped");
        assert!(!runs.is_running() && runs.ask(2).is_none());
    }
}
