//! Tries each fault at each step of the healthy requests, and finds those that damage data.
//!
//! A trial is one request with one fault: the loads stop once that request is sent, so a trial takes milliseconds at any
//! rate. It finds no harm that needs a second request or a second fault.

use std::sync::Arc;

use kernel::action::{Action, Timed};
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::input::Input;
use language::model::{Arrivals, Kind, Load};
use language::step_fault::{Mishap, Step, StepFault};
use observer::story::Affected;
use pattern::figure::sequence::Offer;
use pattern::statistics::{DamageClass, Statistics, Victim};
use run::Sim;
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::Follower;
use crate::faults::workload;
use crate::{Trial, Work};

/// A trial goes on for this long after all seems to have ended, for what is still on its way.
const SETTLING: Duration = Duration::secs(4);
/// What is not decided by then, or within so many records, is not marked.
const LONGEST: (Duration, u32) = (Duration::secs(130), 150_000);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Danger {
    /// The [`Offer::action`] of its fault.
    pub action: String,
    /// `charged, but not written to Orders`.
    pub harm: String,
    /// Whether it breaks a promise or loses data.
    pub is_grave: bool,
}

/// A trial whose fault has damaged data.
struct Damage<'a> {
    offer: &'a Offer,
    /// The gravest.
    victim: Victim,
    /// When the request was sent.
    start: Time,
    run: &'a dyn Sim,
}

/// The dangers of a design, the gravest first.
pub fn of(scenario: &Scenario) -> Result<Vec<Danger>, String> {
    let design = workload(scenario);
    let mut found = Vec::new();
    try_steps(&design, &|_| true, &mut |Damage { offer, victim, start, run }| {
        let affected = Some(Affected::Victims(vec![victim]));
        let followed =
            Follower::new(&design, run, affected, start, run.now()).map(Follower::finish);
        let harm = followed.and_then(|followed| followed.sequences().pop()?.fate);
        let is_grave = victim.property.is_some() || matches!(victim.damage, DamageClass::Lost(_));
        found.extend(
            harm.map(|harm| (rank(&victim), Danger { action: offer.action(), harm, is_grave })),
        );
    })?;
    by_key(&mut found, |(rank, _)| *rank);
    Ok(found.into_iter().map(|(_, danger)| danger).collect())
}

/// The steps after which a crash breaks a promise about data, each with the name of its block. A review aims at them.
pub(crate) fn fatal_steps(design: &Scenario) -> Result<Vec<(String, Step)>, String> {
    let crash = |offer: &Offer| match language::input_of(design.pattern, &offer.input) {
        Some(Input::Step(StepFault { mishap: Mishap::Crash, step })) => Some(step),
        _ => None,
    };
    let mut steps = Vec::new();
    try_steps(design, &|offer| crash(offer).is_some(), &mut |Damage { offer, victim, .. }| {
        steps.extend(victim.property.and(crash(offer)).map(|step| (offer.block.clone(), step)));
    })?;
    Ok(steps)
}

fn try_steps(
    design: &Scenario,
    is_wanted: &dyn Fn(&Offer) -> bool,
    report: &mut dyn FnMut(Damage),
) -> Result<(), String> {
    let mut sim = design.start()?;
    let Some(healthy) = Follower::healthy(design, &*sim, Time::NEVER) else { return Ok(()) };
    let healthy = healthy.finish();

    let mut tried = Vec::new();
    for (root, sequence) in healthy.best().into_iter().zip(healthy.sequences()) {
        let start = root.start;
        sim.seek(start - Duration(1))?;
        let unprovoked = victims(&*trial(design, &*sim, start, Vec::new())?);
        let is_provoked = |victim: &Victim| {
            unprovoked
                .iter()
                .all(|other| (other.damage, other.property) != (victim.damage, victim.property))
        };

        for offer in sequence.rows.into_iter().flat_map(|row| row.faults) {
            if tried.contains(&offer) || !is_wanted(&offer) {
                continue;
            }
            let mut blocks = healthy.system.model.blocks.iter();
            let nodes = blocks
                .find(|block| block.name == offer.block)
                .into_iter()
                .flat_map(|block| block.ids());
            let inputs = nodes.map(|node| Action::Input(node, offer.input.clone())).collect();
            let run = trial(design, &*sim, start, inputs)?;
            if let Some(victim) = victims(&*run).into_iter().filter(is_provoked).min_by_key(rank) {
                report(Damage { offer: &offer, victim, start, run: &*run });
            }
            tried.push(offer);
        }
    }
    Ok(())
}

/// Lost data comes first, and then a broken promise.
fn rank(victim: &Victim) -> u64 {
    match (victim.damage, victim.property) {
        (DamageClass::Lost(_), _) => 0,
        (_, Some(_)) => 1,
        (DamageClass::HalfDone, None) => 2,
        _ => 3,
    }
}

fn victims(sim: &dyn Sim) -> Vec<Victim> {
    sim.statistics().into_iter().flat_map(|part| part.victims).collect()
}

/// Goes on from just before a request begins, with some faults, until all that follows from it has ended.
fn trial(
    design: &Scenario,
    before: &dyn Sim,
    start: Time,
    faults: Vec<Action>,
) -> Result<Box<dyn Sim>, String> {
    let lines = crate::restate::lines(design);
    let stops = before.language().map_or(Vec::new(), |language| language.stop_loads(&lines));
    let mut actions =
        Vec::from_iter(design.setup.actions.iter().filter(|timed| timed.at <= start).cloned());
    actions.splice(..0, faults.into_iter().map(|action| Timed { at: start, action }));
    actions.extend(stops.into_iter().map(|action| Timed { at: start + Duration(1), action }));
    by_key(&mut actions, |timed| timed.at.0);

    // A job may still set the request right.
    let model = language::model_of(design.pattern, &design.setup).ok_or("This is no design")?;
    let periods = model.blocks.iter().filter_map(|block| match &block.kind {
        Kind::Load(Load { arrivals: Arrivals::Every(period), is_job: true, .. }) => Some(*period),
        _ => None,
    });
    let settling = SETTLING + periods.max().unwrap_or_default() * 2;

    let mut sim = before.fork();
    sim.set_actions(actions)?;
    let (mut busy_at, last_record) = (start, sim.position().saturating_add(LONGEST.1));
    while sim.now() < (busy_at + settling).min(start + LONGEST.0) && sim.position() < last_record {
        sim.seek(sim.now() + Duration::secs(1))?;
        let is_owing = sim.assess().iter().any(|result| result.obligation.is_some());
        if is_owing || sim.statistics().iter().any(is_busy) {
            busy_at = sim.now();
        }
    }
    Ok(sim)
}

/// Whether a load waits for a response, or a broker for an acknowledgement.
fn is_busy(part: &Statistics) -> bool {
    part.kind == "load" && part.requests > part.latency.count()
        || part.nodes.iter().any(|node| node.gauges.lag > 0)
}

/// The search as a single trial, for a worker.
pub struct Search {
    pub design: Arc<Scenario>,
    is_begun: bool,
    pub found: Option<Vec<Danger>>,
}

impl Search {
    pub fn new(scenario: &Scenario) -> Search {
        Search { design: Arc::new(workload(scenario)), is_begun: false, found: None }
    }
}

impl Work for Search {
    type Order = ();
    type Outcome = Vec<Danger>;
    type Error = String;

    fn next(&mut self) -> Option<Trial<()>> {
        let is_begun = std::mem::replace(&mut self.is_begun, true);
        (!is_begun).then(|| Trial { id: 0, order: (), scenario: Arc::clone(&self.design) })
    }

    fn perform((): &(), scenario: &Scenario) -> Result<Vec<Danger>, String> {
        of(scenario)
    }

    fn accept(&mut self, _: usize, found: Vec<Danger>) -> Result<(), String> {
        self.found = Some(found);
        Ok(())
    }

    fn is_done(&self) -> bool {
        self.found.is_some()
    }
}
