//! Reruns a scenario with other seeds, in workers, to answer two questions: when was a violation decided, and
//! which loads and faults does a design survive?

pub mod command;
pub mod update;

use crate::workers::messages::{Request, Response};
use crate::workers::pool::{JobState, WorkerPool};
use kernel::time::Time;
use pattern::editor::Change;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::Scenario;
use search::recovery::Recoveries;
use search::reruns::{RerunAnalysis, ViolationRate, steepest_rise};
use std::rc::Rc;

/// The number of times from which the run is forked with other seeds.
const MOMENTS: u32 = 16;
/// The number of forks at each of those times.
const FUTURES: u64 = 24;
/// How often each cell of a map is run.
const RUNS: u64 = 5;
/// The loads and the lengths of faults in a map, in per cent of those of the scenario.
pub const LOADS: [u32; 5] = [25, 50, 100, 150, 200];
/// The lengths of faults.
pub const FAULTS: [u32; 4] = [25, 50, 100, 200];

/// The question that reruns answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// When a violation was decided.
    When,
    /// Which loads and faults a design survives.
    Map,
}

/// The answer to a question, as far as it is known.
#[derive(Clone)]
pub struct Reruns {
    /// The question.
    pub question: Question,
    /// The scenario that it is about.
    pub scenario: Rc<Scenario>,
    /// What is run: a moment, or a cell of the map, row by row.
    pub cells: Vec<RerunCell>,
    /// The number of columns of the map.
    pub columns: usize,
    /// The workers; `None` when all is known.
    pub pool: Option<WorkerPool>,
}

/// Several runs of one scenario.
#[derive(Clone)]
pub struct RerunCell {
    /// The moment from which they differ.
    pub at: Time,
    /// The scenario.
    pub scenario: Rc<Scenario>,
    request: Request,
    state: CellState,
}

#[derive(Clone, Debug, PartialEq)]
enum CellState {
    Waiting,
    Asked(u32),
    Known(Recoveries),
    Failed(String),
}

/// The violated property that a frame shows, and since when.
pub fn violated(properties: &[PropertyFrame]) -> Option<(&PropertyFrame, Time)> {
    let violations = properties.iter().filter_map(|it| match &it.status {
        PropertyStatus::Violated(breach) => Some((it, breach.at)),
        _ => None,
    });
    violations.min_by_key(|it| it.1)
}

impl Reruns {
    /// Asks when a violation that occurs at `at` became inevitable.
    pub fn when(scenario: &Rc<Scenario>, property: &str, at: Time) -> Reruns {
        let text = scenario.to_text();
        let cell = |moment| RerunCell {
            at: moment,
            scenario: Rc::clone(scenario),
            request: Request::Futures {
                at: moment,
                seeds: 0..FUTURES,
                property: property.into(),
                text: text.clone(),
            },
            state: CellState::Waiting,
        };
        let cells =
            RerunAnalysis::moments([Time::ZERO, at], MOMENTS).into_iter().map(cell).collect();
        Reruns::new(Question::When, scenario, cells, 1)
    }

    /// Asks which loads and faults a design survives.
    pub fn map(scenario: &Rc<Scenario>) -> Result<Reruns, String> {
        let has_length = scenario.setup.actions.len() > 1;
        let faults = if has_length { &FAULTS[..] } else { &[100] };
        let mut cells = Vec::new();
        for load in LOADS {
            for fault in faults {
                let mut varied = stretched(scenario, *fault);
                varied.change_design(&Change::Load(load))?;
                let request = Request::Recover { seeds: 0..RUNS, text: varied.to_text() };
                let scenario = Rc::new(varied);
                cells.push(RerunCell {
                    at: Time::ZERO,
                    scenario,
                    request,
                    state: CellState::Waiting,
                });
            }
        }
        Ok(Reruns::new(Question::Map, scenario, cells, faults.len()))
    }

    fn new(
        question: Question,
        scenario: &Rc<Scenario>,
        cells: Vec<RerunCell>,
        columns: usize,
    ) -> Reruns {
        Reruns { question, scenario: Rc::clone(scenario), cells, columns, pool: None }
    }

    /// Whether a scenario has the run that the question was asked about, or that of one of its cells.
    pub fn is_about(&self, open: &Scenario) -> bool {
        let mut scenarios = self.cells.iter().map(|cell| &cell.scenario).chain([&self.scenario]);
        std::ptr::eq(self.scenario.pattern, open.pattern)
            && scenarios.any(|scenario| scenario.setup == open.setup)
    }

    /// How many cells are not known yet.
    pub fn left(&self) -> usize {
        let open = |it: &&RerunCell| matches!(it.state, CellState::Waiting | CellState::Asked(_));
        self.cells.iter().filter(open).count()
    }

    /// The two successive moments between which the violation was decided, if all moments are known.
    pub fn decided(&self) -> Option<[Time; 2]> {
        let share = |cell: &RerunCell| {
            let runs = cell.runs()?;
            Some(ViolationRate {
                at: cell.at,
                futures: runs.seeds,
                broken: runs.seeds - runs.unharmed,
            })
        };
        let shares: Option<Vec<ViolationRate>> = self.cells.iter().map(share).collect();
        steepest_rise(&shares?).map(|shares| shares.map(|it| it.at))
    }

    /// The first reason why something could not be run.
    pub fn failure(&self) -> Option<&str> {
        self.cells.iter().find_map(|cell| match &cell.state {
            CellState::Failed(sentence) => Some(sentence.as_str()),
            CellState::Waiting | CellState::Asked(_) | CellState::Known(_) => None,
        })
    }
}

impl RerunCell {
    /// The results of its runs, once all are finished.
    pub fn runs(&self) -> Option<Recoveries> {
        match self.state {
            CellState::Known(runs) => Some(runs),
            CellState::Waiting | CellState::Asked(_) | CellState::Failed(_) => None,
        }
    }
}

/// The same scenario with longer or shorter faults: everything after the first action comes later or earlier. Notes
/// would be at the wrong times.
fn stretched(scenario: &Scenario, percent: u32) -> Scenario {
    let mut changed = scenario.alone();
    changed.notes.clear();
    let first = scenario.setup.actions.first().map_or(Time::ZERO, |timed| timed.at);
    for timed in &mut changed.setup.actions {
        let later = timed.at.since(first).0 * u64::from(percent) / 100;
        timed.at = Time(first.0 + later);
    }
    let last = changed.setup.actions.last().map_or(Time::ZERO, |timed| timed.at);
    changed.until = changed.until.max(last);
    changed
}

impl JobState for Reruns {
    fn ask(&mut self, worker: u32) -> Option<Request> {
        let cell = self.cells.iter_mut().find(|it| it.state == CellState::Waiting)?;
        cell.state = CellState::Asked(worker);
        Some(cell.request.clone())
    }

    fn receive(&mut self, worker: u32, response: Response) -> bool {
        let own = self.cells.iter_mut().find(|cell| cell.state == CellState::Asked(worker));
        let Some(cell) = own else { return true };
        cell.state = match response {
            Response::Working => return false,
            Response::Reran(runs) => CellState::Known(runs),
            Response::Refused(sentence) => CellState::Failed(sentence),
            // These answer other requests.
            _ => return true,
        };
        true
    }

    fn lose(&mut self, worker: u32, how: &str) {
        self.receive(worker, Response::Refused(format!("A worker {how}")));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::parse;
    use crate::workers::testing::finish;

    const STORM: &str = "faultline 1\npattern design\nload users open 70/s\n  do server.ask\nservice server workers=1\n  on \
        ask: work 10ms\nedge users>server timeout=500ms retry=3 backoff=fixed(1ms)\npromise users answered within 1s for \
        99%\nseed 1\nat 4s pause server\nat 5s resume server\nuntil 9s\n";

    /// Does what the workers do.
    fn work(reruns: &mut Reruns) {
        finish(reruns, 1);
        assert_eq!((reruns.left(), reruns.failure()), (0, None));
    }

    fn scenario() -> Rc<Scenario> {
        Rc::new(parse(STORM))
    }

    #[test]
    fn the_moment_that_decides_a_violation_is_found() {
        let scenario = scenario();
        let mut sim = scenario.start().expect("it starts");
        sim.seek(scenario.until).expect("it ends");
        let properties = sim.frame().properties;
        let (property, at) = violated(&properties).expect("users wait for too long");
        let mut reruns = Reruns::when(&scenario, property.id, at);
        work(&mut reruns);
        assert!(reruns.cells.iter().all(|cell| cell.runs().is_some_and(|it| it.seeds == FUTURES)));
    }

    #[test]
    fn a_low_load_survives_what_a_high_one_does_not() {
        let mut reruns = Reruns::map(&scenario()).expect("a design");
        assert_eq!(reruns.cells.len(), LOADS.len() * FAULTS.len());
        work(&mut reruns);
        let runs = |cell: usize| reruns.cells[cell].runs().expect("it is known");
        assert_eq!(runs(0).recovered, RUNS, "a quarter of the load");
        assert_eq!(runs(reruns.cells.len() - 1).recovered, 0, "twice the load");
    }
}
