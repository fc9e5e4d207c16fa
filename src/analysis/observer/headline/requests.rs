//! What a headline says about the users' requests.

use kernel::ids::NodeId;
use kernel::prose::{self, agree, count, number};
use kernel::time::{Duration, Time};
use pattern::labels::Labels;
use pattern::ledger::{Class, Ledger, OVERDUE_MIN, Slot};
use run::Sim;
use run::faults::{self, Episode, Target};

use super::{Cause, Clause, Kind, Tone};
use crate::service::Backlog;
use crate::{Gap, Service};

/// Amid failures or waits, short gaps between successes occur by chance.
const OUTAGE_MIN_AMID_HARM: Duration = Duration::secs(1);
/// Work that stood still for less than this may only have waited for a poll or a retry.
const STALL_MIN: Duration = Duration::secs(2);
/// Fewer late requests than this are not counted, since each client has one after any outage.
const MANY_MIN: u64 = 10;
/// A mean of fewer latencies is chance.
const MEAN_SAMPLES_MIN: u32 = 3;
/// Nobody notices a smaller rise in latency.
const SLOWDOWN_MIN: Duration = Duration::millis(20);

/// All that went wrong with requests. The last clause about an unserved request names the obstacle.
pub(super) fn troubles(
    service: &Service,
    ledger: &Ledger,
    obstacle: Option<&str>,
    sim: &dyn Sim,
) -> Vec<Clause> {
    let failures = failures(service);
    let shortest =
        if failures.is_some() || service.overdue > 0 { OUTAGE_MIN_AMID_HARM } else { OVERDUE_MIN };
    // If nothing has failed, an outage that lasts consists of the requests that wait, which say it better. But in a
    // closed loop their number is only that of the clients.
    let is_waiting = |gap: &Gap| {
        gap.is_ongoing && service.overdue > 0 && failures.is_none() && !ledger.is_closed_loop()
    };
    let gap = service.outage().filter(|gap| gap.duration >= shortest.0 && !is_waiting(gap));
    let is_unserved = service.overdue > 0 || gap.is_some_and(|gap| gap.is_ongoing);

    let mut clauses = Vec::from_iter(failures);
    clauses.extend(gap.map(|gap| outage(gap, service, sim.now())));
    clauses
        .extend(waiting(service).or_else(|| late_success(service, gap).filter(|_| !is_unserved)));
    if let Some(last) = clauses.last_mut().filter(|_| is_unserved) {
        last.detail.extend(obstacle.map(|obstacle| format!(", since {obstacle}")));
        last.cause = if obstacle.is_some() { Cause::Given } else { Cause::Wanted };
    }

    clauses.extend(service.largest_backlog().map(|backlog| lagging(backlog, sim)));
    clauses
}

fn lagging(backlog: &Backlog, sim: &dyn Sim) -> Clause {
    let clause = Clause::new(Kind::Backlog, Tone::Warning, backlog.to_string()).about(backlog.size);
    let clause = Clause { cause: Cause::Wanted, ..clause };
    let Some((replica, writes)) = backlog.furthest_replica else { return clause };
    let replica = sim.names().of(replica);
    clause.titled(format!("replication to {replica} lags by {}", count(writes, "write")))
}

/// The longest time in which all servers that make the requests of a closed loop were down. The ledger has no request
/// of that time, although nothing could be served.
pub(super) fn silence(sim: &dyn Sim, ledger: &Ledger, labels: &Labels) -> Option<Clause> {
    let is_server = |node: NodeId| sim.info().roles[usize::from(sim.roles()[node.index()])].fails;
    let askers: Vec<NodeId> = ledger.clients().collect();
    if !ledger.is_closed_loop() || !askers.iter().all(|node| is_server(*node)) {
        return None;
    }

    // Another node may take over, and then it is the one that asks.
    let is_asker = |node: NodeId| {
        askers.iter().any(|asker| sim.roles()[asker.index()] == sim.roles()[node.index()])
    };
    let sources: Vec<NodeId> = sim.names().ids().filter(|node| is_asker(*node)).collect();
    let mut downtimes = faults::of(sim);
    downtimes.retain(|episode| episode.kind == faults::Kind::Down);
    let end = |episode: &Episode| episode.until.unwrap_or(sim.now());
    let first_restart = |from: Time| {
        let ends = sources.iter().map(|node| {
            let own = downtimes.iter().filter(|episode| episode.target == Target::Node(*node));
            own.filter(|episode| episode.from <= from).map(end).max().unwrap_or(from)
        });
        ends.min().unwrap_or(from)
    };
    let stretches = downtimes
        .iter()
        .map(|episode| (first_restart(episode.from).since(episode.from), episode.from));
    let (length, from) = stretches.max().filter(|(length, _)| *length >= OUTAGE_MIN_AMID_HARM)?;

    let names: Vec<&str> = sources.iter().map(|node| labels.of(*node)).collect();
    let is_ongoing = from + length == sim.now();
    let verb = if is_ongoing {
        agree(names.len(), "is", "are")
    } else {
        agree(names.len(), "was", "were")
    };
    let lead =
        format!("nothing was served for {} from {}", prose::duration(length), prose::time(from));
    let served = if is_ongoing { "has been served" } else { "was served" };
    let title = format!("nothing {served} for {}", prose::duration(length));
    let tone = if is_ongoing { Tone::Harm } else { Tone::Warning };
    Some(Clause {
        detail: format!(", since {} {verb} down", prose::list_at_most(&names, 3)),
        cause: if is_ongoing { Cause::Given } else { Cause::Unrelated },
        ..Clause::new(Kind::Outage, tone, lead).titled(title)
    })
}

/// The longest time for which accepted work stood still under a fault, although it has moved again since. Single
/// events can have waited far longer, for a redelivery, so the title prefers the `slowest` of them if that is known.
pub(super) fn past_stall(
    sim: &dyn Sim,
    ledger: &Ledger,
    labels: &Labels,
    slowest: Duration,
) -> Option<Clause> {
    let stalls = ledger.backlogs().iter().filter_map(|backlog| {
        let (from, to) = backlog.longest_stall;
        let length = Some(to.since(from)).filter(|length| *length >= STALL_MIN)?;
        let middle = from + Duration(length.0 / 2);
        Some((length, backlog.noun, faults::in_force_at(sim, middle)?))
    });
    let (length, noun, faults) = stalls.max()?;

    let lead = format!("{} waited for {}", prose::plural(noun), prose::duration(length));
    let title = match slowest >= length {
        true => format!("events took up to {} to be processed", prose::duration(slowest)),
        false => format!("{} piled up for {}", prose::plural(noun), prose::duration(length)),
    };
    let detail = format!(" while {}", labels.substitute(&faults));
    Some(Clause { detail, ..Clause::new(Kind::Backlog, Tone::Warning, lead).titled(title) })
}

/// The longest time without a success, if that was under a fault and far longer than any other. It is no outage only because
/// the pattern allows its requests to wait.
pub(super) fn pause(sim: &dyn Sim, ledger: &Ledger) -> Option<Duration> {
    let gaps = ledger.gaps(Class::Request);
    let gap = gaps.longest?;
    let middle = gap.from + Duration(gap.length().0 / 2);
    let is_under_fault = faults::of(sim).iter().any(|episode| episode.lasts_at(middle));
    let is_unusual = gap.length() >= OUTAGE_MIN_AMID_HARM.max(gaps.others.max() * 2);
    (is_under_fault && is_unusual).then(|| gap.length())
}

pub(super) struct Slowdown {
    /// The mean latency before the first fault, and under the faults.
    pub means: [Duration; 2],
    /// Whether at least a quarter of the requests under the faults fell into slow intervals.
    pub is_widespread: bool,
}

/// The rise of the mean latency under the faults, if it is a third or more.
pub(super) fn slowdown(sim: &dyn Sim, ledger: &Ledger) -> Option<Slowdown> {
    let episodes = faults::of(sim);
    let first_fault = episodes.first()?.from;
    let series = ledger.series();
    let mean = |is_counted: &dyn Fn(Time) -> bool| {
        let slots = series.slots().filter(|(at, _)| is_counted(*at));
        let sum = slots.fold(Slot::default(), |sum, (_, slot)| sum.plus(slot));
        (sum.served >= MEAN_SAMPLES_MIN).then(|| Duration(sum.latency.0 / u64::from(sum.served)))
    };

    let before = mean(&|at| at + series.width() <= first_fault)?;
    let is_under_fault = |at: Time| episodes.iter().any(|episode| episode.lasts_at(at));
    let during = mean(&is_under_fault)?;
    let is_slower =
        |latency: Duration| latency.0 * 3 >= before.0 * 4 && latency > before + SLOWDOWN_MIN;

    let (mut served, mut slowed) = (0, 0);
    for (_, slot) in series.slots().filter(|(at, slot)| is_under_fault(*at) && slot.served > 0) {
        served += slot.served;
        if is_slower(Duration(slot.latency.0 / u64::from(slot.served))) {
            slowed += slot.served;
        }
    }
    is_slower(during)
        .then_some(Slowdown { means: [before, during], is_widespread: slowed * 4 >= served })
}

/// Whether a request has been served that was wanted after all faults in force had begun.
pub(super) fn are_served_under_faults(sim: &dyn Sim, ledger: &Ledger) -> bool {
    let lasting = faults::of(sim).into_iter().filter(|episode| episode.until.is_none());
    let latest = lasting.map(|episode| episode.from).max();
    latest
        .is_some_and(|from| ledger.series().slots().any(|(at, slot)| at >= from && slot.served > 0))
}

/// `7 of 80 requests failed and 3 were rejected`. The title counts those two together.
fn failures(service: &Service) -> Option<Clause> {
    let Service { requests, failed, rejected, degraded, .. } = *service;
    let in_words = |outcomes: &[(u64, &str)]| {
        let mut occurred = outcomes.iter().filter(|(size, _)| *size > 0);
        let (size, verb) = occurred.next()?;
        let mut parts = vec![format!("{} of {} {verb}", number(*size), count(requests, "request"))];
        parts.extend(occurred.map(|(size, verb)| format!("{} {verb}", number(*size))));
        Some(prose::list(&parts))
    };
    let rejections = (rejected, agree(rejected, "was rejected", "were rejected"));
    let fallbacks = (degraded, "got a fallback");
    let lead = in_words(&[(failed, "failed"), rejections, fallbacks])?;
    let title = match failed > 0 && rejected > 0 {
        true => in_words(&[(failed + rejected, "failed or were rejected"), fallbacks])?,
        false => lead.clone(),
    };

    let tone = if failed + rejected > service.served() { Tone::Harm } else { Tone::Warning };
    Some(Clause::new(Kind::Failures, tone, lead).titled(title).about(failed + rejected + degraded))
}

fn outage(gap: Gap, service: &Service, now: Time) -> Clause {
    let noun = gap.noun();
    let from = Time(gap.from);
    if gap.is_ongoing {
        let lead = format!("no {noun} has succeeded for {}", prose::duration(now.since(from)));
        return Clause::new(Kind::Outage, Tone::Harm, lead);
    }
    let length = prose::duration(Duration(gap.duration));
    let lead = format!("no {noun} succeeded for {length} from {}", prose::time(from));
    // A request that is declined or gets a fallback ends the gap too.
    let verb = if service.served() > service.succeeded { "was served" } else { "succeeded" };
    Clause::new(Kind::Outage, Tone::Warning, lead).titled(format!("no {noun} {verb} for {length}"))
}

fn waiting(service: &Service) -> Option<Clause> {
    let noun = match service.overdue_class {
        Some(Class::Read) => "read",
        Some(Class::Write) => "write",
        Some(Class::Request) | None => "request",
    };
    let wait = prose::duration(Duration(service.longest_open_wait));
    let lead = match service.overdue {
        0 => return None,
        1 => format!("1 {noun} has waited for {wait}"),
        several => format!("{} have waited for up to {wait}", count(several, noun)),
    };
    Some(Clause::new(Kind::Waiting, Tone::Warning, lead).about(service.overdue))
}

/// Long waits that have ended, unless they are few and an outage accounts for them.
fn late_success(service: &Service, outage: Option<Gap>) -> Option<Clause> {
    // Beside more failures, their number would only lengthen the sentence.
    let are_many = service.late >= MANY_MIN.max(service.failed + service.rejected);
    let is_told = outage.is_some_and(|gap| gap.duration * 2 > service.longest_wait);
    if service.late == 0 || is_told && !are_many {
        return None;
    }

    let wait = prose::duration(Duration(service.longest_wait));
    let served = if service.degraded > 0 { "fallback or success" } else { "success" };
    let mut clause =
        Clause::new(Kind::Waiting, Tone::Warning, format!("the slowest {served} took {wait}"));
    clause = clause.titled(format!("no request failed, but the slowest took {wait}"));
    if are_many {
        let allowance = prose::duration(service.allowance);
        clause.detail =
            format!(", and about {} took longer than {allowance}", number(service.late));
    }
    Some(clause)
}

/// The clause of a run whose requests have no [`troubles`], if it has any requests.
pub(super) fn progress(service: &Service) -> Option<Clause> {
    let Service { succeeded, declined, waiting, .. } = *service;
    let were = agree(declined, "was", "were");
    let lead = match (succeeded, declined) {
        (0, 0) => {
            let lead = format!("{} in flight", count(waiting, "request"));
            return (waiting > 0)
                .then(|| Clause::new(Kind::Undecided, Tone::Neutral, lead).about(waiting));
        }
        (_, 0) => format!("{} succeeded", count(succeeded, "request")),
        (0, _) => format!("{} {were} declined", count(declined, "request")),
        _ => format!(
            "{} succeeded and {} {were} declined",
            count(succeeded, "request"),
            number(declined)
        ),
    };
    Some(Clause::new(Kind::Well, Tone::Good, lead).about(service.served()))
}
