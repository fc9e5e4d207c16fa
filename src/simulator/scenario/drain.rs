//! The final results of a run: decides what is still open at its end.
//!
//! A run of 25 s says nothing about `joined => mailed within 5min` while a request has joined and is not mailed. So a
//! copy of the run is drained: its loads stop, and it goes on until each such obligation is met or overdue. Faults that
//! the scenario does not repair last. What a limit keeps it from deciding stays pending.
//!
//! A liveness property of a pattern holds at the cursor while all its work is young. At the end, a copy has to show that
//! this work finishes.
//!
//! The run itself, with its records, digest and metrics, stays as it is.

use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use kernel::verdicts::{CheckFailure, Violation};
use pattern::language::Language;
use run::Sim;
use run::assessment::{Assessment, PropertyResult, ignore_obligations_after};
use run::frame::PropertyStatus;
use run::requirements::is_required;

use crate::{Scenario, limits};

/// The longest time for which a copy runs on.
const LONGEST: Duration = Duration::secs(3_600);

/// How a copy runs on.
struct Effort {
    /// The shortest time between two looks at it. Later ones are a quarter of the time since the end apart.
    step: Duration,
    /// The records that it may take, or as many as the run itself if that has more.
    records: u32,
}

/// For deadlines, and for what the scenario promises.
const THOROUGH: Effort = Effort { step: Duration::millis(100), records: 2_000_000 };
/// For work in flight, which most trials of a search end with.
const BRIEF: Effort = Effort { step: Duration::millis(20), records: 100_000 };

/// The result of each property of a run that ends at its cursor. Besides the [`obligations`], this decides a pending
/// liveness property that the scenario promises or requires, and the recovery of a design whose faults have ended. That
/// takes requests, so the loads go on for it.
pub fn results(scenario: &Scenario, sim: &dyn Sim) -> Vec<Assessment> {
    let mut results = obligations(scenario, sim);
    for (index, result) in results.iter_mut().enumerate() {
        let is_due = || {
            is_required(&scenario.setup, result.property.id)
                || states(scenario, index)
                || must_recover(scenario, sim)
        };
        if result.result != PropertyResult::Pending || !is_due() {
            continue;
        }
        let mut work = OpenWork::of(sim, index);
        if work.is_done() {
            continue;
        }

        run_on(sim, actions(scenario, sim).collect(), THOROUGH, &mut |copy| {
            work.follow(copy);
            let later = copy.assess().swap_remove(index);
            if is_behind_fault(&later) {
                return true;
            }
            let is_decided = later.result.is_broken() || work.is_done() && later.deadline.is_none();
            if is_decided {
                *result = found_later(later, format!("found by running on from {}", sim.now()));
            }
            is_decided
        });
    }
    results
}

/// The result of each property of a run that ends at its cursor, with its open obligations decided. A liveness property
/// holds only if its work in flight finishes.
pub fn obligations(scenario: &Scenario, sim: &dyn Sim) -> Vec<Assessment> {
    let mut results = sim.assess();
    confirm_work(scenario, sim, &mut results);
    decide_deadlines(scenario, sim, &mut results);
    results
}

fn decide_deadlines(scenario: &Scenario, sim: &dyn Sim, results: &mut [Assessment]) {
    let is_open = |result: &Assessment| result.obligation.is_some();
    if !results.iter().any(is_open) {
        return;
    }

    let end = sim.now();
    let actions = with_loads_stopped(scenario, actions(scenario, sim).collect(), end);
    let manner = if scenario.pattern.language().is_some() { " without new requests" } else { "" };
    run_on(sim, actions, THOROUGH, &mut |copy| {
        for (result, mut later) in results.iter_mut().zip(copy.assess()) {
            // Scheduled jobs may never leave a moment without an obligation.
            ignore_obligations_after(&mut later, end);
            if is_open(result) && !is_open(&later) {
                *result = found_later(later, format!("found by running on from {end}{manner}"));
            }
        }
        !results.iter().any(is_open)
    });
}

/// What a liveness property waited for at the end of a run, and has been waiting for ever since.
struct OpenWork {
    property: usize,
    keys: Vec<u64>,
}

impl OpenWork {
    fn of(sim: &dyn Sim, property: usize) -> OpenWork {
        OpenWork { property, keys: sim.outstanding(property) }
    }

    fn follow(&mut self, copy: &dyn Sim) {
        let mut outstanding = copy.outstanding(self.property);
        by_key(&mut outstanding, |key| *key);
        self.keys.retain(|key| outstanding.binary_search(key).is_ok());
    }

    fn is_done(&self) -> bool {
        self.keys.is_empty()
    }
}

/// Takes the tick from each liveness property whose work in flight does not finish. It is then pending, as it would be
/// in a slightly longer run.
fn confirm_work(scenario: &Scenario, sim: &dyn Sim, results: &mut [Assessment]) {
    let holding =
        (0..results.len()).filter(|index| results[*index].result == PropertyResult::Holds);
    let mut open: Vec<OpenWork> =
        holding.map(|index| OpenWork::of(sim, index)).filter(|work| !work.is_done()).collect();
    if open.is_empty() {
        return;
    }

    run_on(sim, actions(scenario, sim).collect(), BRIEF, &mut |copy| {
        open.iter_mut().for_each(|work| work.follow(copy));
        open.retain(|work| !work.is_done());
        if open.is_empty() {
            return true;
        }

        let later = copy.assess();
        open.retain(|work| {
            let later = &later[work.property];
            let hangs = later.result.is_broken() || is_behind_fault(later);
            if let Some(awaited) = later.violation.as_ref().filter(|_| hangs) {
                let message = format!("running on to {} shows: {}", copy.now(), awaited.message);
                make_pending(&mut results[work.property], message, awaited.nodes.clone());
            }
            !hangs
        });
        open.is_empty()
    });
    for work in open {
        let message = "work that is in flight at the end was not seen to finish";
        make_pending(&mut results[work.property], message.into(), Vec::new());
    }
}

/// Whether a liveness property waits behind a fault, so that it cannot get stuck.
fn is_behind_fault(result: &Assessment) -> bool {
    result.result == PropertyResult::Pending && result.deadline.is_none()
}

fn make_pending(result: &mut Assessment, why: String, nodes: Vec<NodeId>) {
    result.result = PropertyResult::Pending;
    result.property.status = PropertyStatus::Pending(why.clone());
    result.violation = Some(Violation::new(CheckFailure { why, blame: Vec::new() }, nodes));
}

/// The scenario whose own run shows what draining finds at a time. That is the same one, unless it ends earlier.
pub fn spelled_out(scenario: &Scenario, at: Time) -> Scenario {
    let mut longer = scenario.clone();
    if at > scenario.until {
        longer.setup.actions.retain(|timed| timed.at <= scenario.until);
        longer.setup.actions = with_loads_stopped(scenario, longer.setup.actions, scenario.until);
        longer.until = at.min(limits::UNTIL);
    }
    longer
}

/// Whether the design of a scenario has a statement that promises the property with this index.
pub fn states(scenario: &Scenario, property: usize) -> bool {
    ask(scenario, |language, lines| language.states(lines, property)).unwrap_or_default()
}

/// Whether a run has to recover even without a promise: it is that of a design, and no fault lasts.
pub fn must_recover(scenario: &Scenario, sim: &dyn Sim) -> bool {
    scenario.pattern.language().is_some() && run::faults::have_ended(sim)
}

fn ask<T>(scenario: &Scenario, question: impl FnOnce(&dyn Language, &[&str]) -> T) -> Option<T> {
    let language = scenario.pattern.language?;
    let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
    // Without statements, a pattern has its default ones.
    let statements = (scenario.pattern.read)(&lines).ok()?;
    Some(question(language, &statements.iter().map(String::as_str).collect::<Vec<_>>()))
}

/// The actions of a run that take effect. If it is ended early, the repairs that its scenario plans still come.
fn actions<'a>(scenario: &Scenario, sim: &'a dyn Sim) -> impl Iterator<Item = Timed> + use<'a> {
    let last = scenario.until.max(sim.now());
    sim.actions().iter().filter(move |timed| timed.at <= last).cloned()
}

fn with_loads_stopped(scenario: &Scenario, mut actions: Vec<Timed>, at: Time) -> Vec<Timed> {
    let recipient = |action: &Action| match action {
        Action::Input(node, _) => Some(*node),
        _ => None,
    };

    for stop in ask(scenario, |language, lines| language.stop_loads(lines)).unwrap_or_default() {
        actions.retain(|timed| timed.at <= at || recipient(&timed.action) != recipient(&stop));
        actions.push(Timed { at, action: stop });
    }
    by_key(&mut actions, |timed| timed.at.0);
    actions
}

/// Continues a copy of a run with these actions, until `is_decided` accepts it or it reaches a limit.
fn run_on(
    sim: &dyn Sim,
    actions: Vec<Timed>,
    effort: Effort,
    is_decided: &mut dyn FnMut(&dyn Sim) -> bool,
) {
    let last_time = sim.now() + LONGEST;
    let last_record = sim.position().saturating_add(sim.position().max(effort.records));

    let mut copy = sim.fork();
    let mut goes_on = copy.set_actions(actions).is_ok();
    while goes_on && copy.now() < last_time {
        let step = Duration(copy.now().since(sim.now()).0 / 4).max(effort.step);
        let records = last_record.saturating_sub(copy.position());
        let has_arrived =
            copy.seek_bounded((copy.now() + step).min(last_time), records) == Ok(true);
        goes_on = !is_decided(copy.as_ref()) && has_arrived;
    }
}

fn found_later(mut result: Assessment, how: String) -> Assessment {
    if result.result.is_broken() {
        result.reason = Some(match result.reason {
            Some(excuse) => format!("{excuse}; {how}"),
            None => how,
        });
    }
    result
}
