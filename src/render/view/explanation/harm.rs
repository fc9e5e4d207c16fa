//! The events that only the ledger knows of: a request that fails, and work that piles up.

use super::{Event, Kind, Place};
use kernel::prose;
use kernel::time::Duration;
use pattern::ledger;
use run::Sim;

/// Work that has stood still for this long is not only waiting for a poll.
const STALL: Duration = Duration::secs(1);

/// The harm after the first fault of a pattern's list, unless the list has it already.
pub(super) fn unsaid(sim: &dyn Sim, events: &[Event]) -> Vec<Event> {
    let Some(fault) = events.iter().find(|event| event.kind == Kind::Fault) else {
        return Vec::new();
    };
    let testimony = sim.testimony();
    let ledger = ledger::of(&testimony);
    let Some(failures) = ledger.failures() else { return stalled_work(sim, fault) };

    let is_of_client = |event: &Event| matches!(&event.place, Place::Nodes(nodes) if ledger.clients().any(|id| nodes.contains(&id)));
    let is_said = events
        .iter()
        .any(|event| !event.is_injected() && (event.at == failures.first || is_of_client(event)));
    // A rejection and a fallback are responses, for which the pattern has sentences.
    let outcomes = ledger.outcomes();
    let repaired = events.iter().rfind(|event| event.kind == Kind::Repair);
    let is_during =
        fault.at <= failures.first && repaired.is_none_or(|end| failures.first < end.at);
    if is_said || !is_during || outcomes.rejected + outcomes.degraded > 0 {
        return Vec::new();
    }
    let wait = prose::duration(failures.first.since(failures.first_wanted));
    let sentence = format!("a request fails after {wait}");
    vec![Event { at: failures.first, kind: Kind::Failure, sentence, place: Place::Nowhere }]
}

/// The work that has piled up since a fault, which users do not notice, and when it moved again.
pub(super) fn stalled_work(sim: &dyn Sim, fault: &Event) -> Vec<Event> {
    let testimony = sim.testimony();
    let stalls = ledger::of(&testimony).backlogs().iter().flat_map(|backlog| {
        let (from, to) = backlog.longest_stall;
        let ongoing = (backlog.size > 0).then_some((backlog.progressed_at, None));
        let both = ongoing.into_iter().chain([(from, Some(to))]);
        both.map(|(from, to)| (from.max(fault.at) + STALL, to, backlog.noun))
    });
    let mut stalls = stalls.filter(|(noticed, to, _)| *noticed < to.unwrap_or(sim.now()));
    let Some((noticed, resumed, noun)) = stalls.next() else { return Vec::new() };

    let event = |at, kind, sentence| Event { at, kind, sentence, place: fault.place.clone() };
    let piled = event(noticed, Kind::Failure, format!("{} pile up", prose::plural(noun)));
    let resumed = resumed.map(|at| event(at, Kind::Repair, "the backlog begins to shrink".into()));
    [piled].into_iter().chain(resumed).collect()
}
