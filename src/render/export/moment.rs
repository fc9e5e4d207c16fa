//! The telling moment of a run: the time that a still shows unless the user names one.
//!
//! At the end of a run its faults are usually repaired, and everything looks healthy. So the moment is:
//!
//! | if the story's property is | the moment |
//! |---|---|
//! | a violated promise about a share of requests | the worst one between the violation and the next fault or repair |
//! | any other violation | that of the violation |
//! | a stuck property | the end, at which it still waits |
//! | none, in a design with faults | the worst one after the first fault |
//! | none otherwise | that of the last note if it follows all faults, or else the end |

use std::ops::Range;

use super::objectives::missed_objectives;
use kernel::action::Action;
use kernel::time::{Duration, Time};
use language::input::Input;
use language::model::Objective;
use pattern::architecture::Architecture;
use run::Sim;
use run::faults::is_request;
use run::monitor::{Sample, Window};
use scenario::{Scenario, captions};
use view::timeline::metrics::{RESPONSES, loads};

/// The time over which the cards of a diagram take their rates.
const TRAILING: Duration = Duration::secs(1);

/// How badly a design does at a moment. Earlier fields matter more.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Strain {
    /// The share of requests that fail, in tenths, so that noise decides nothing.
    failing: u32,
    /// Whether the p99 latency is above the promised one.
    is_late: bool,
    /// Whether the last action, which is usually the repair, is still to come.
    is_before_repair: bool,
    /// The requests and events that wait anywhere.
    backlog: u32,
}

/// The telling moment of the run up to the cursor; `None` if that is the cursor. A design's run must be monitored.
pub(crate) fn telling(scenario: &Scenario, sim: &dyn Sim) -> Option<Time> {
    let Some(property) = observer::story::gravest_property(sim, &sim.assess()) else {
        let outage = scenario.architecture().zip(fault_times(sim).next());
        return match outage {
            Some((architecture, began)) => worst(&architecture, sim, began..Time::NEVER, None),
            None => conclusion(scenario, sim),
        };
    };
    of_property(scenario, sim, property)
}

/// The telling moment for one broken property; `None` if that is the cursor.
pub(crate) fn of_property(scenario: &Scenario, sim: &dyn Sim, property: usize) -> Option<Time> {
    let assessments = sim.assess();
    let violated_at = assessments[property].broken_at()?;
    if assessments[property].is_stuck() {
        return None;
    }

    let missed = missed_objectives(scenario, &assessments);
    let peak = missed.iter().find(|(index, _)| *index == property).and_then(|(_, objective)| {
        let next_change = fault_times(sim).find(|at| *at > violated_at).unwrap_or(Time::NEVER);
        worst(&scenario.architecture()?, sim, violated_at..next_change, Some(objective))
    });
    peak.or(Some(violated_at))
}

/// If the loads stop before a promise about a share of requests breaks, it breaks as old requests time out in an idle
/// system. The telling part is then earlier: this is the period from the worst moment to that stop.
pub(crate) fn before_draining(
    scenario: &Scenario,
    sim: &dyn Sim,
    property: usize,
) -> Option<Range<Time>> {
    let last = sim.actions().last()?;
    let Action::Input(_, text) = &last.action else { return None };
    let assessments = sim.assess();
    let is_stop = matches!(language::input_of(scenario.pattern, text), Some(Input::Stop));
    if !is_stop || assessments[property].broken_at()? < last.at {
        return None;
    }

    let mut missed = missed_objectives(scenario, &assessments).into_iter();
    let (_, objective) = missed.find(|(index, _)| *index == property)?;
    let repaired = fault_times(sim).filter(|at| *at < last.at).last();
    let repaired = repaired.filter(|at| Some(*at) > fault_times(sim).next());
    let period = Time::ZERO..repaired.unwrap_or(last.at);
    Some(worst(&scenario.architecture()?, sim, period, Some(&objective))?..last.at)
}

/// The time of the last note, unless that only introduces the run or precedes a fault.
fn conclusion(scenario: &Scenario, sim: &dyn Sim) -> Option<Time> {
    let last_fault = fault_times(sim).last().unwrap_or(Time::ZERO);
    let last_note = captions::current_notes(scenario).last()?.at;
    (last_fault < last_note && last_note < sim.now()).then_some(last_note)
}

/// The times of the faults and repairs up to the cursor. In a design, these include deployments and changes of load.
pub(crate) fn fault_times(sim: &dyn Sim) -> impl Iterator<Item = Time> {
    let model = sim.fault_model();
    let actions = sim.actions().iter().take_while(|timed| timed.at <= sim.now());
    let faults = actions.filter(move |timed| !is_request(&timed.action, &model));
    faults.map(|timed| timed.at)
}

/// The time of the greatest strain in a period: on the load of a missed objective, or else on all loads.
fn worst(
    architecture: &Architecture,
    sim: &dyn Sim,
    period: Range<Time>,
    missed: Option<&Objective>,
) -> Option<Time> {
    let loads = missed.map_or(loads(architecture), |objective| vec![objective.load.into()]);
    let deadline = missed.and_then(|objective| objective.within);
    let last_action = fault_times(sim).last().unwrap_or(Time::ZERO);

    let strain = |sample: &Sample| {
        let mut recent = Window::default();
        for load in &loads {
            recent.merge(&Window::of(sim.samples(), *load, sample.to - TRAILING, sample.to));
        }
        let failures = recent.errors.iter().filter(|(reason, _)| !RESPONSES.contains(reason));
        let tenths = 10 * failures.map(|(_, requests)| requests).sum::<u32>();
        let ended = recent.ended().max(1);
        let levels = sample.parts.iter().map(|part| part.gauges);
        Strain {
            // Under a broken promise, a single failure is no noise.
            failing: if missed.is_some() { tenths.div_ceil(ended) } else { tenths / ended },
            is_late: deadline.is_some() && recent.quantile(990) > deadline,
            is_before_repair: sample.to < last_action,
            backlog: levels.map(|level| level.queue + level.lag + level.in_flight).sum(),
        }
    };

    let samples = sim.samples().iter().take_while(|sample| sample.to <= sim.now());
    let candidates = samples.filter(|sample| period.contains(&sample.to));
    candidates.max_by_key(|sample| strain(sample)).map(|sample| sample.to)
}
