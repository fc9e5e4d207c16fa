//! The list of a design. Its run discards the records, so the events come from its faults and its metrics.

use std::rc::Rc;

use super::harm::stalled_work;
use super::impact::Impact;
use super::{EVENTS_MAX, Event, Explanation, Kind, Place, faults, finished, ordered};
use crate::architecture::scene::Step;
use crate::narration::Narrator;
use crate::steps::{FAILING_BELOW, RunStep, StepKind, of_samples};
use crate::timeline::metrics::{loads, success_rate};
use kernel::time::Time;
use pattern::architecture::Architecture;
use pattern::ledger;
use run::Sim;
use run::faults::{Episode, Target};
use run::monitor::Sample;
use scenario::Scenario;

pub(super) fn explain(scenario: &Scenario, design: &Architecture, sim: &dyn Sim) -> Explanation {
    let episodes = run::faults::of(sim);
    let mut events = faults::events(sim, &Narrator::of(scenario, sim.names()), &episodes);
    for event in &mut events {
        let is_meant = |episode: &&Episode| match event.kind {
            Kind::Fault => episode.from == event.at,
            _ => episode.until == Some(event.at),
        };
        let block =
            episodes.iter().find(is_meant).and_then(|episode| struck_block(design, sim, episode));
        event.place = Place::Block(block.unwrap_or(0), None);
    }

    // Calls that were failing before the first fault are not its consequence.
    let began = events.first().map_or(Time::ZERO, |event| event.at);
    let samples = &sim.samples()[..sim.samples().partition_point(|sample| sample.to <= sim.now())];
    let (before, since) = samples.split_at(samples.partition_point(|sample| sample.to <= began));
    let known = before.last().and_then(|sample| failing_calls(design, sample));
    let failing = since.iter().find_map(|sample| {
        let (edge, sentence) = failing_calls(design, sample)?;
        let place = Place::Block(design.edges[edge].from, Some(edge));
        let is_new = known.as_ref().is_none_or(|(other, _)| *other != edge);
        is_new.then_some(Event { at: sample.to, kind: Kind::Failure, sentence, place })
    });
    // The first calls that fail need not be those that hurt most, if there is a second fault.
    let worst = Impact::worst(design, sim, &episodes, sim.now()).and_then(|impact| {
        let place = Place::Block(design.edges[impact.edge].from, Some(impact.edge));
        let struck = impact.faults.last()?.from;
        let (is_news, at) = match &failing {
            _ if impact.fails_for_lack_of_majority() => (true, struck),
            Some(first) if first.place == place => (impact.is_absorbed(), first.at),
            Some(first) => (impact.fails_requests() && first.at < struck, struck),
            None => (true, struck),
        };
        is_news.then(|| Event { at, kind: Kind::Protocol, sentence: impact.event(design), place })
    });
    events.extend(failing.into_iter().chain(worst));

    let mut outcomes = of_samples(design, sim, scenario.until);
    outcomes.retain(|step| step.at <= sim.now());
    let users = Place::Block(loads(design).first().copied().unwrap_or(0), None);
    let event_of = |step: &RunStep| {
        let (kind, sentence) = match step.kind {
            StepKind::Repair => (Kind::Repair, "the success rate recovers".into()),
            _ => (Kind::Failure, fall(design, samples, step.at)),
        };
        Event { at: step.at, kind, sentence, place: users.clone() }
    };
    // Without the recovery before it, a second outage would seem to be the first one.
    let ending = match &outcomes[..] {
        [.., recovery, relapse] if recovery.kind == StepKind::Repair => vec![recovery, relapse],
        [.., last] if last.kind == StepKind::Repair => vec![last],
        _ => Vec::new(),
    };
    // Of too many events, the first fall says least, since the headline has the failures too.
    let taken = events.iter().filter(|event| event.kind != Kind::Repair).count();
    let has_room = taken + ending.len().max(1) < EVENTS_MAX;
    let first_fall = outcomes.iter().find(|step| step.kind == StepKind::Failure);
    events.extend(first_fall.filter(|_| has_room).into_iter().chain(ending).map(event_of));
    if outcomes.is_empty()
        && let Some(fault) = events.first().filter(|event| event.kind == Kind::Fault)
    {
        events.extend(stalled_work(sim, ledger::of(&sim.testimony()), &fault.clone()));
    }
    Explanation { events: finished(sim, ordered(sim, events)), bystanders: Vec::new() }
}

/// The chart also counts overdue requests against the success rate, although they may yet succeed.
fn fall(design: &Architecture, samples: &[Rc<Sample>], at: Time) -> String {
    let sample = samples.iter().find(|sample| sample.to == at);
    let window = |load: &usize| sample?.parts.get(*load);
    match loads(design).iter().filter_map(window).any(|window| window.failures() > 0) {
        true => format!("the success rate falls below {FAILING_BELOW}%"),
        false => "requests pile up without a response".into(),
    }
}

/// The numbers of a design's list, for its diagram.
pub fn steps(explanation: &Explanation) -> Vec<Step> {
    let step = |event: &Event| match event.place {
        Place::Block(block, edge) => Some(Step { at: event.at, block, edge }),
        _ => None,
    };
    explanation.events.iter().filter_map(step).collect()
}

/// The block that a fault has struck: for a partition, the first one of its smallest side.
pub fn struck_block(design: &Architecture, sim: &dyn Sim, fault: &Episode) -> Option<usize> {
    let node = match fault.target {
        Target::Node(node) | Target::Link(_, node) => node,
        Target::Network => *fault.cut_off(sim).first()?,
    };
    design.block_of(node)
}

/// An edge whose calls fail in a sample, and a clause about it. A failure spreads to the callers, so this is one whose
/// callee has no failing calls of its own.
pub(crate) fn failing_calls(design: &Architecture, sample: &Sample) -> Option<(usize, String)> {
    let window = |edge: usize| sample.parts.get(design.part_of_edge(edge));
    let fails = |edge: &usize| {
        window(*edge).and_then(success_rate).is_some_and(|rate| rate < FAILING_BELOW)
    };
    let failing: Vec<usize> = (0..design.edges.len()).filter(fails).collect();
    let is_last = |edge: &&usize| {
        failing.iter().all(|other| design.edges[*other].from != design.edges[**edge].to)
    };
    let edge = *failing.iter().find(is_last).or(failing.first())?;

    let [from, to] =
        [design.edges[edge].from, design.edges[edge].to].map(|block| &design.blocks[block].label);
    let outcome = if window(edge)?.failures() > 0 { "fail" } else { "get no response" };
    Some((edge, format!("calls from {from} to {to} {outcome}")))
}
