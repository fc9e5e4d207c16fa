//! The events of faults and repairs, and how several of them share a place in the list.

use super::sentences::listed;
use super::{EVENTS_MAX, Event, Kind, Place};
use crate::narration::Narrator;
use kernel::action::{Action, Timed};
use kernel::ids::NodeId;
use kernel::prose;
use kernel::time::{Duration, Time};
use pattern::ledger::{Class, Ledger};
use run::Sim;
use run::faults::{self, Episode, Target};

/// Only the latest faults and repairs are told. Joined in pairs, this many leave room for the thread.
const TOLD_MAX: usize = 6;

/// A recovery within this time is told with “then”, and a later one with its delay.
const PROMPT: Duration = Duration::millis(500);

/// An event for each time at which faults begin or end. Actions without an effect have none.
pub(super) fn events(sim: &dyn Sim, narrator: &Narrator, episodes: &[Episode]) -> Vec<Event> {
    let model = sim.fault_model();
    let done = &sim.actions()[..sim.actions().partition_point(|timed| timed.at <= sim.now())];
    // A paused user who drags several nodes makes partitions that never take effect.
    let is_fleeting = |episode: &Episode| {
        episode.until == Some(episode.from) && episode.kind != faults::Kind::Momentary
    };
    let (fleeting, episodes): (Vec<Episode>, Vec<Episode>) =
        episodes.iter().partition(|episode| is_fleeting(episode));
    let event = |actions: &[Timed]| {
        let at = actions[0].at;
        let begun: Vec<&Episode> = episodes.iter().filter(|episode| episode.from == at).collect();
        let ended: Vec<&Episode> =
            episodes.iter().filter(|episode| episode.until == Some(at)).collect();
        let (kind, changed) =
            if begun.is_empty() { (Kind::Repair, ended) } else { (Kind::Fault, begun) };
        let first = changed.first()?;

        let node_of = |episode: &&Episode| match episode.target {
            Target::Node(node) => Some(node),
            Target::Link(..) | Target::Network => None,
        };
        let nodes: Vec<NodeId> = changed.iter().filter_map(node_of).collect();
        let sentence = match first.kind {
            // The state that an input causes says more than the word of the input.
            faults::Kind::Condition(state)
                if changed.iter().all(|other| other.kind == first.kind)
                    && sim.language().is_none() =>
            {
                let when = if kind == Kind::Fault { "now" } else { "no longer" };
                format!(
                    "{} {} {when} {state}",
                    listed(sim, &nodes),
                    prose::agree(nodes.len(), "is", "are")
                )
            }
            _ => {
                let mut injected = actions.to_vec();
                injected.retain(|timed| {
                    let begins = |episode: &Episode| sim.actions()[episode.action] == *timed;
                    !faults::is_request(&timed.action, &model)
                        && (!fleeting.iter().any(begins) || episodes.iter().any(begins))
                });
                injected.dedup_by(|later, earlier| absorb(&mut earlier.action, &later.action));
                prose::list_at_most(&narrator.clauses(&injected), 3)
            }
        };
        let place = match (first.target, first.until) {
            _ if !nodes.is_empty() => Place::Nodes(nodes),
            (Target::Network, None) => Place::Partition,
            _ => Place::Nowhere,
        };
        (!sentence.is_empty()).then_some(Event { at, kind, sentence, place })
    };

    let instants = done.chunk_by(|a, b| a.at == b.at).rev();
    let mut events: Vec<Event> = instants.filter_map(event).take(TOLD_MAX).collect();
    events.reverse();
    events
}

/// Adds the nodes of an action to an earlier one that does the same, so that they share a verb.
fn absorb(earlier: &mut Action, later: &Action) -> bool {
    match (earlier, later) {
        (Action::Crash(nodes), Action::Crash(more))
        | (Action::Restart(nodes), Action::Restart(more))
        | (Action::Pause(nodes), Action::Pause(more))
        | (Action::Resume(nodes), Action::Resume(more)) => nodes.extend(more),
        _ => return false,
    }
    true
}

/// Whether all that is done at a time is to drop messages.
pub(super) fn is_drop(sim: &dyn Sim, at: Time) -> bool {
    let mut due = sim.actions().iter().filter(|timed| timed.at == at);
    due.all(|timed| matches!(timed.action, Action::Drop(_)))
}

/// Ends the final repair with the end of the outage, or else with a turning point after it. A repair that shares the
/// sentence of an earlier event is long enough.
pub(super) fn add_recovery(
    events: &mut [Event],
    repaired: Time,
    sim: &dyn Sim,
    ledger: &Ledger,
    turning_point: Option<Event>,
) {
    let is_final = |event: &&mut Event| event.kind == Kind::Repair && event.at == repaired;
    let Some(repair) = events.iter_mut().find(is_final) else { return };
    // A request that is declined or gets a fallback ends an outage too.
    let outcomes = ledger.outcomes();
    let verb = if outcomes.served() > outcomes.succeeded { "are served" } else { "succeed" };
    let served = outage_end(ledger, repaired).map(|at| Event {
        at,
        kind: Kind::Protocol,
        sentence: format!("requests {verb} again"),
        place: Place::Nowhere,
    });
    if let Some(recovery) = served.or(turning_point) {
        append(repair, &recovery, sim);
    }
}

/// When requests were served again, if they went unserved until a repair, and the latest one has been served.
fn outage_end(ledger: &Ledger, repaired: Time) -> Option<Time> {
    let (last_at, last) =
        ledger.series().slots().filter(|(_, slot)| slot.served + slot.failed > 0).last()?;
    let outages = Class::ALL.iter().filter_map(|class| ledger.gaps(*class).longest).filter(|gap| {
        let is_harm = gap.has_failure || gap.length() > ledger.overdue_after();
        is_harm && gap.from < repaired && repaired <= gap.to + Duration(gap.length().0 / 4)
    });
    let end = outages.map(|gap| gap.to.max(repaired)).max()?;
    (last_at >= repaired && last.failed == 0).then_some(end)
}

/// While there are too many ordered events, joins neighbouring faults and repairs in pairs.
pub(super) fn join_neighbours(events: &mut Vec<Event>, sim: &dyn Sim) {
    let mut index = 0;
    while events.len() > EVENTS_MAX && index + 1 < events.len() {
        if events[index..index + 2].iter().all(Event::is_injected) {
            let later = events.remove(index + 1);
            append(&mut events[index], &later, sim);
            if later.kind == Kind::Fault {
                events[index].kind = Kind::Fault;
            }
        }
        index += 1;
    }
}

/// Continues the sentence of an event with a later one: `n0 crashes, and restarts 2 s later`.
fn append(event: &mut Event, later: &Event, sim: &dyn Sim) {
    let common_subject = match &event.place {
        Place::Nodes(nodes) if nodes.len() == 1 && later.place == event.place => {
            Some(format!("{} ", sim.names().of(nodes[0])))
        }
        _ => None,
    };
    let predicate = common_subject.and_then(|subject| later.sentence.strip_prefix(&subject));

    let pause = later.at.since(event.at);
    event.sentence += &match predicate {
        _ if pause < PROMPT && !later.is_injected() => {
            format!(", and then {}", predicate.unwrap_or(&later.sentence))
        }
        Some(predicate) => format!(", and {predicate} {} later", prose::duration(pause)),
        None => format!(", and {} later {}", prose::duration(pause), later.sentence),
    };
}
