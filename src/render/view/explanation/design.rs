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
use pattern::telemetry::Reason;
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
    let impact = Impact::worst(design, sim, &episodes, sim.now());
    let worst = impact.as_ref().and_then(|impact| {
        let place = Place::Block(design.edges[impact.edge].from, Some(impact.edge));
        let struck = impact.faults.last()?.from;
        let (is_news, at) = match &failing {
            _ if impact.fails_for_lack_of_majority() => (true, struck),
            Some(first) if first.place == place => (impact.is_handled(), first.at),
            Some(first) => (impact.fails_requests() && first.at < struck, struck),
            None => (true, struck),
        };
        is_news.then(|| Event { at, kind: Kind::Protocol, sentence: impact.event(design), place })
    });
    events.extend(failing.into_iter().chain(worst));

    let mut outcomes = of_samples(design, sim, scenario.until);
    outcomes.retain(|step| step.at <= sim.now());
    let loads = loads(design);
    let users = Place::Block(loads.first().copied().unwrap_or(0), None);
    let event_of = |step: &RunStep| {
        // The chart also counts overdue requests against the success rate, although they may yet succeed.
        let has_failure = |sample: &Rc<Sample>| has_failed_requests(&loads, sample);
        let mut past = samples.iter().rev().skip_while(|sample| sample.to > step.at);
        let (kind, sentence) = match step.kind {
            StepKind::Repair if past.any(has_failure) => {
                (Kind::Repair, "the success rate recovers".into())
            }
            StepKind::Repair => (Kind::Repair, "new requests are no longer delayed".into()),
            _ if past.next().is_some_and(has_failure) => {
                (Kind::Failure, format!("the success rate falls below {FAILING_BELOW}%"))
            }
            _ => (Kind::Failure, "requests are delayed".into()),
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
    let was_full = before.last().is_some_and(|sample| overflow(design, sample).is_some());
    if events.len() < EVENTS_MAX && !was_full {
        events.extend(since.iter().find_map(|sample| overflow(design, sample)));
    }
    if outcomes.is_empty()
        && let Some(fault) = events.first().filter(|event| event.kind == Kind::Fault)
    {
        let mut stall = stalled_work(sim, ledger::of(&sim.testimony()), fault);
        let is_told = impact.is_some_and(|impact| impact.queues_events(design));
        stall.retain(|event| event.kind == Kind::Repair || !is_told);
        events.extend(stall);
    }
    Explanation { events: finished(sim, ordered(sim, events)), bystanders: Vec::new() }
}

fn has_failed_requests(loads: &[usize], sample: &Sample) -> bool {
    let window = |load: &usize| sample.parts.get(*load);
    loads.iter().filter_map(window).any(|window| window.failures() > 0)
}

/// The block that rejects requests in a sample for lack of room. Its callers pass the error on, so it is the last of them.
fn overflow(design: &Architecture, sample: &Sample) -> Option<Event> {
    let is_full = |(reason, _): &(&str, u32)| *reason == Reason::QueueFull.word();
    let is_rejected = |edge: usize| {
        let window = sample.parts.get(design.part_of_edge(edge));
        window.is_some_and(|window| window.errors.iter().any(is_full))
    };
    let block = design.edges[last_edge(design, is_rejected)?].to;
    let sentence =
        format!("{} rejects requests, because its queue is full", design.blocks[block].label);
    Some(Event { at: sample.to, kind: Kind::Failure, sentence, place: Place::Block(block, None) })
}

/// Of the edges with some trouble, one whose callee has no such edge of its own, or else the first.
fn last_edge(design: &Architecture, has_trouble: impl Fn(usize) -> bool) -> Option<usize> {
    let troubled: Vec<usize> = (0..design.edges.len()).filter(|edge| has_trouble(*edge)).collect();
    let is_last = |edge: &&usize| {
        troubled.iter().all(|other| design.edges[*other].from != design.edges[**edge].to)
    };
    troubled.iter().find(is_last).or(troubled.first()).copied()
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
    let fails = |edge| window(edge).and_then(success_rate).is_some_and(|rate| rate < FAILING_BELOW);
    let edge = last_edge(design, fails)?;

    let [from, to] =
        [design.edges[edge].from, design.edges[edge].to].map(|block| &design.blocks[block].label);
    let outcome = if window(edge)?.failures() > 0 { "fail" } else { "get no response" };
    Some((edge, format!("calls from {from} to {to} {outcome}")))
}
