//! The steps that the records do not have: what became of requests, and the harm.

use super::{RunStep, StepKind};
use crate::stage::verdict::{Severity, verdicts_of};
use crate::timeline::metrics::{Quantity, loads};
use kernel::time::{Duration, Time};
use pattern::architecture::Architecture;
use pattern::ledger::{self, Class};
use run::Sim;
use run::assessment::Assessment;
use run::monitor::{self, Sample, Window};

/// Below this success rate in per cent, failures are more than background noise.
const FAILING_BELOW: f64 = 90.0;

/// Failures with shorter breaks between them are one incident.
const CALM: Duration = Duration::secs(2);
/// The least calm at the end of a run: the usual window of the chart of the success rate.
const CALM_AT_END: Duration = Duration::millis(500);

/// What ledgers and verdicts have said so far.
#[derive(Default)]
pub struct Outcomes {
    pub(super) requests: Vec<RunStep>,
    /// The first harm to each property, with the property's index.
    pub harms: Vec<(usize, RunStep)>,
}

impl Outcomes {
    /// Replaces the outcomes of requests by those up to the run's cursor.
    pub fn read_ledger(&mut self, sim: &dyn Sim) {
        self.requests = of_ledger(sim);
    }

    pub fn add_harms(&mut self, assessments: &[Assessment], sim: &dyn Sim) {
        for found in verdicts_of(assessments, sim.labels()) {
            if self.harms.iter().all(|(index, _)| *index != found.index) {
                // At the time of its step, a limitation is not over.
                let severity = found.severity.max(Severity::Limitation);
                let term = match severity {
                    Severity::Beyond => found.term(),
                    // The step is at the start of the wait, when the property is not stuck yet.
                    Severity::Stuck => "deadline will be missed",
                    _ => severity.name(),
                };
                let step = RunStep::harm(found.at, severity, term, &found.why);
                self.harms.push((found.index, step));
            }
        }
    }
}

/// The end of each request that was entered, and the longest outage.
fn of_ledger(sim: &dyn Sim) -> Vec<RunStep> {
    let testimony = sim.testimony();
    let ledger = ledger::of(&testimony);
    let mut steps = Vec::new();
    for input in ledger.inputs() {
        let (kind, words) = match input.outcomes {
            ledger::Outcomes { failed: 1.., requests: 1, .. } => {
                (StepKind::Failure, "request fails")
            }
            ledger::Outcomes { rejected: 1.., requests: 1, .. } => {
                (StepKind::Failure, "request rejected")
            }
            ledger::Outcomes { requests: 1, .. } => (StepKind::Response, "response arrives"),
            _ => (StepKind::Response, "last request ends"),
        };
        steps.extend(input.ended.map(|ended| RunStep::new(ended.at, kind, words)));
    }

    let longest = ledger.gaps(Class::Request).up_to(sim.now()).longest;
    if let Some(gap) = longest.filter(|gap| gap.length() > ledger.overdue_after()) {
        let overdue = gap.from + ledger.overdue_after();
        steps.push(RunStep::new(overdue, StepKind::Failure, "no request is served"));
    }
    steps
}

/// When the requests to a design begin to fail, and when they recover, in a run that lasts until `end`.
pub fn of_samples(design: &Architecture, sim: &dyn Sim, end: Time) -> Vec<RunStep> {
    let mut steps = Vec::new();
    let mut loads =
        Vec::from_iter(loads(design).into_iter().map(|part| Load { part, ..Load::default() }));
    let mut is_failing = false;
    let mut well_since: Option<Time> = None;
    let mut longest_break = Duration(0);
    for sample in sim.samples() {
        let fails = loads.iter_mut().filter_map(|load| load.fails_in(sample)).max();
        if fails == Some(true) {
            if let Some(since) = well_since.take() {
                longest_break = longest_break.max(sample.to.since(since));
            }
            if !std::mem::replace(&mut is_failing, true) {
                steps.push(RunStep::new(sample.to, StepKind::Failure, "success rate falls"));
            }
        } else if is_failing && fails.is_some() {
            well_since.get_or_insert(sample.to);
        }

        // The end of a run can cut the calm short. It then has to stand out from the breaks within the incident.
        let Some(since) = well_since else { continue };
        let calm = sample.to.since(since);
        let is_last = sample.to <= end && end.since(sample.to) < sample.to.since(sample.from);
        let ends_well = is_last
            && calm >= CALM_AT_END.max(longest_break * 2)
            && loads.iter().all(|load| !load.is_failing);
        if ends_well || calm >= CALM && fails.is_some() {
            is_failing = false;
            well_since = None;
            longest_break = Duration(0);
            steps.push(RunStep::new(since, StepKind::Repair, "success rate recovers"));
        }
    }
    steps
}

/// A load as of the last sample.
#[derive(Default)]
struct Load {
    part: usize,
    overdue: u32,
    is_failing: bool,
}

impl Load {
    /// Whether it is failing in the next sample; `None` if that has no evidence. A request counts against it only once, or
    /// else those that an outage has left hanging would prolong the outage until they time out.
    fn fails_in(&mut self, sample: &Sample) -> Option<bool> {
        let window = sample.parts.get(self.part)?;
        let counted = std::mem::replace(&mut self.overdue, all_overdue(window));
        let rate = Quantity::SuccessRate.of(window)?;
        if window.failures() + self.overdue > counted {
            self.is_failing = rate < FAILING_BELOW;
        } else if window.successes > 0 {
            self.is_failing = false;
        } else if !self.is_failing {
            return None;
        }
        Some(self.is_failing)
    }
}

/// The overdue requests at the end of a window. The monitor counts them all only if no request has ended.
fn all_overdue(window: &Window) -> u32 {
    let mut idle = window.clone();
    idle.successes = 0;
    idle.errors.clear();
    monitor::overdue(&idle)
}
