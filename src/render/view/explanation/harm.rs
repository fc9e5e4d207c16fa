//! The events that only the ledger knows of: what became of the users' requests, and work that piles up.

use std::ops::Range;

use super::{Event, Kind, Place};
use kernel::host::Status;
use kernel::prose;
use kernel::time::{Duration, Time};
use pattern::ledger::{Class, Failures, Ledger};
use run::Sim;

/// Work that has stood still for this long is not only waiting for a poll.
const STALL: Duration = Duration::secs(1);

/// With their default timeouts, the patterns replace a leader within this time.
const ELECTION_MAX: Duration = Duration::secs(3);

/// The harm after the first fault of a pattern's list, unless the list has it already.
pub(super) fn unsaid(sim: &dyn Sim, ledger: &Ledger, events: &[Event]) -> Vec<Event> {
    let Some(fault) = events.iter().find(|event| event.kind == Kind::Fault) else {
        return Vec::new();
    };
    let repaired = last_repair(events).unwrap_or(Time::NEVER);
    let harm = match ledger.failures() {
        Some(failures) => first_failure(ledger, failures, events),
        None => long_wait(sim, ledger, fault.at..repaired),
    };
    match harm.filter(|harm| fault.at <= harm.at && harm.at < repaired) {
        Some(harm) => vec![harm],
        None if ledger.failures().is_none() => stalled_work(sim, ledger, fault),
        None => Vec::new(),
    }
}

/// Whether no request has been served for longer than an election takes.
pub(super) fn is_unserved(sim: &dyn Sim, ledger: &Ledger) -> bool {
    let since = ledger.gaps(Class::Request).unserved_since();
    since.is_some_and(|since| sim.now().since(since) > ELECTION_MAX)
}

/// The end of the last fault, unless another has begun since.
fn last_repair(events: &[Event]) -> Option<Time> {
    let last = events.iter().rfind(|event| event.is_injected())?;
    (last.kind == Kind::Repair).then_some(last.at)
}

fn first_failure(ledger: &Ledger, failures: Failures, events: &[Event]) -> Option<Event> {
    let is_of_client = |event: &Event| match &event.place {
        Place::Nodes(nodes) => ledger.clients().any(|client| nodes.contains(&client)),
        _ => false,
    };
    let is_said = events
        .iter()
        .any(|event| !event.is_injected() && (event.at == failures.first || is_of_client(event)));
    // A rejection and a fallback are responses, for which the pattern has sentences.
    let outcomes = ledger.outcomes();
    if is_said || outcomes.rejected + outcomes.degraded > 0 {
        return None;
    }
    let wait = prose::duration(failures.first.since(failures.first_wanted));
    let sentence = format!("a request fails after {wait}");
    Some(Event { at: failures.first, kind: Kind::Failure, sentence, place: Place::Nowhere })
}

/// The moment after a fault at which requests that have not failed are overdue: all of a class, or else a single one.
fn long_wait(sim: &dyn Sim, ledger: &Ledger, fault: Range<Time>) -> Option<Event> {
    let struck = fault.start;
    let overdue_after = ledger.overdue_after();
    let hanging = ledger.waiting().min_by_key(|request| request.since).and_then(|oldest| {
        let at = oldest.since.max(struck) + overdue_after;
        let sentence = format!("a request of {} hangs", sim.names().of(oldest.client));
        let place = Place::Nodes(vec![oldest.client]);
        (at < sim.now()).then_some(Event { at, kind: Kind::Failure, sentence, place })
    });

    let classes = [(Class::Request, "requests"), (Class::Write, "writes"), (Class::Read, "reads")];
    let outages = classes.into_iter().filter_map(|(class, noun)| {
        let gap = ledger.gaps(class).up_to(sim.now()).longest?;
        let at = gap.from.max(struck) + overdue_after;
        // A request that hangs keeps gaps open between the successes of other clients.
        let is_between_successes =
            hanging.as_ref().is_some_and(|hanging| hanging.at < gap.from || gap.to < sim.now());
        let is_outage = at < gap.to && !is_between_successes;
        // The repair tells the end of an outage that has lasted until then.
        let sentence = match gap.to < sim.now().min(fault.end) {
            true => format!("{noun} stall for {}, and then succeed", prose::duration(gap.length())),
            false => format!("{noun} wait, and none succeeds"),
        };
        let event = Event { at, kind: Kind::Failure, sentence, place: Place::Nowhere };
        is_outage.then_some((gap.length(), event))
    });
    // The gap of one class is always at least that of all requests, so it has to be far longer to say more.
    let outage = outages.reduce(|first, next| if next.0 > first.0 * 2 { next } else { first });
    outage.map(|(_, event)| event).or(hanging)
}

/// What requests do after all that the list tells of a fault, if none has failed or is overdue.
pub(super) fn unharmed(sim: &dyn Sim, ledger: &Ledger, events: &[Event]) -> Option<Event> {
    let struck = events.iter().find(|event| event.kind == Kind::Fault)?.at;
    let told = events.iter().rfind(|event| event.kind != Kind::Repair)?.at;
    if ledger.failures().is_some() || long_wait(sim, ledger, struck..Time::NEVER).is_some() {
        return None;
    }

    let Some((at, _)) = ledger.series().slots().find(|(at, slot)| *at > told && slot.served > 0)
    else {
        // A struck node that makes the requests itself leaves none waiting.
        let at = told + STALL;
        let is_silent =
            ledger.outcomes().succeeded > 0 && ledger.is_closed_loop() && at < sim.now();
        let sentence = "no new request begins".into();
        let event = Event { at, kind: Kind::Failure, sentence, place: Place::Nowhere };
        let is_asker_struck = ledger.clients().all(|client| sim.node(client).status != Status::Up);
        return (is_silent && is_asker_struck).then_some(event);
    };
    let sentence = "requests still succeed".into();
    let event = Event { at, kind: Kind::Protocol, sentence, place: Place::Nowhere };
    last_repair(events).is_none_or(|repaired| at < repaired).then_some(event)
}

/// The work that has piled up since a fault, which users do not notice, and when it moved again.
pub(super) fn stalled_work(sim: &dyn Sim, ledger: &Ledger, fault: &Event) -> Vec<Event> {
    let stalls = ledger.backlogs().iter().flat_map(|backlog| {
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
