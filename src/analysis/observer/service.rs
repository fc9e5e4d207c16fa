//! What became of the users' requests: the ledger at the cursor, with what is unusual in it.

use std::fmt;

use kernel::ids::NodeId;
use kernel::prose;
use kernel::time::{Duration, Time};
use pattern::ledger::{Class, Ledger, OVERDUE_MIN, Outcomes, Waiting};
use pattern::statistics::{Histogram, outcomes_of_loads};
use run::Sim;
use serde::Serialize;

use crate::outage::{self, Gap};

/// Without a fault, a wait is overdue only after this long. That outlasts the first elections and the lock queues of
/// the patterns' defaults.
const UNPROVOKED_MIN: Duration = Duration::secs(5);
/// Under a lasting fault, a backlog that has not shrunk for this long is stalled. Relays and consumers poll more often.
const STALLED_AFTER: Duration = Duration::secs(1);

/// Requests queue if the oldest has waited this many times as long as the fastest took.
const QUEUEING_FACTOR: u64 = 4;

/// The requests of a run. Each has one of five outcomes, or is waiting. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Service {
    pub requests: u64,
    pub succeeded: u64,
    pub declined: u64,
    pub degraded: u64,
    pub rejected: u64,
    pub failed: u64,
    pub waiting: u64,
    /// How many waiting requests are not merely in flight.
    pub overdue: u64,
    /// The longest latency of a request that was served.
    pub longest_wait: u64,
    /// The age of the oldest request that still waits.
    pub longest_open_wait: u64,
    /// The longest time without a success.
    pub longest_gap: Option<Gap>,
    pub(crate) backlogs: Vec<Backlog>,
    /// The class of the overdue requests, if they share one.
    #[serde(skip)]
    pub(crate) overdue_class: Option<Class>,
    /// About how many served requests took longer than the allowance, after which a request is overdue.
    #[serde(skip)]
    pub(crate) late: u64,
}

/// A backlog that keeps growing, is far behind, or that a fault has stalled.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct Backlog {
    pub noun: &'static str,
    pub size: u64,
    growing: bool,
    /// The time since it last shrank.
    stalled_for: u64,
    /// Of replication: the replica that lacks the most writes, and how many.
    #[serde(skip)]
    pub furthest_replica: Option<(NodeId, u64)>,
    /// Whether handlers have reported it, unlike the backlog of waiting requests.
    #[serde(skip)]
    pub is_of_accepted_work: bool,
}

impl Service {
    pub(crate) fn of(sim: &dyn Sim, ledger: &Ledger) -> Service {
        let now = sim.now();
        let episodes = run::faults::of(sim);
        let first_fault = episodes.iter().map(|episode| episode.from).min();
        let has_lasting_fault = episodes.iter().any(|episode| episode.until.is_none());

        let allowance = match first_fault {
            Some(_) => ledger.overdue_after(),
            None => ledger.overdue_after().max(UNPROVOKED_MIN),
        };
        let age = |request: &Waiting| now.since(request.since);
        let longest_open_wait = ledger.waiting().map(age).max().unwrap_or_default();

        // Once one request hangs, high latencies in the past no longer excuse the others.
        let limit = if longest_open_wait > allowance { OVERDUE_MIN } else { allowance };
        let overdue = || ledger.waiting().filter(|request| age(request) > limit);
        let is_shared = |class: &Class| overdue().all(|request| request.class == *class);

        // A design judges each load by its own latencies, and its success rates count the same requests.
        let overdue_count = match sim.language() {
            Some(_) => outcomes_of_loads(&sim.statistics()).overdue,
            None => overdue().count() as u64 + ledger.forgotten(),
        };

        // Slow requests also pile up at the start of a run, but then none waits much longer than the fastest took.
        let fastest = ledger.latency().quantile(0);
        let is_queueing = fastest.is_some_and(|fastest| {
            longest_open_wait > (fastest * QUEUEING_FACTOR).max(ledger.allowed_latency())
        });
        let requests = Some(ledger.request_backlog())
            .filter(|backlog| is_queueing && overdue_count == 0 && backlog.is_growing(now));
        let accepted = ledger.backlogs().iter().map(|backlog| (backlog, true));
        let backlogs = requests.map(|backlog| (backlog, false)).into_iter().chain(accepted);

        // A later fault does not make the wait for the first election an alarm.
        let late_after = match ledger.last_slow_success() < first_fault {
            true => allowance.max(UNPROVOKED_MIN),
            false => allowance,
        };

        let Outcomes { requests, succeeded, declined, degraded, rejected, failed } =
            ledger.outcomes();
        Service {
            requests,
            succeeded,
            declined,
            degraded,
            rejected,
            failed,
            waiting: ledger.outcomes().waiting(),
            overdue: overdue_count,
            longest_wait: ledger.latency().max().0,
            longest_open_wait: longest_open_wait.0,
            longest_gap: outage::longest(ledger, first_fault, now),
            backlogs: backlogs
                .filter_map(|(backlog, is_accepted)| {
                    Backlog::if_unusual(backlog, is_accepted, has_lasting_fault, now)
                })
                .collect(),
            overdue_class: overdue().next().map(|request| request.class).filter(is_shared),
            late: slower_than(ledger.latency(), late_after),
        }
    }

    /// How many requests got a usable response.
    pub fn served(&self) -> u64 {
        self.succeeded + self.declined + self.degraded
    }

    pub(crate) fn largest_backlog(&self) -> Option<&Backlog> {
        self.backlogs.iter().max_by_key(|backlog| backlog.size)
    }

    pub(crate) fn outage(&self) -> Option<Gap> {
        self.longest_gap.filter(|gap| gap.is_outage)
    }
}

/// How many requests took longer than a limit, as exactly as their histogram knows.
pub(crate) fn slower_than(latencies: &Histogram, limit: Duration) -> u64 {
    let none = Histogram::default();
    latencies.since(&none).filter(|(latency, _)| *latency > limit).map(|(_, count)| count).sum()
}

impl Backlog {
    fn if_unusual(
        backlog: &pattern::ledger::Backlog,
        is_of_accepted_work: bool,
        has_lasting_fault: bool,
        now: Time,
    ) -> Option<Backlog> {
        let growing = backlog.is_growing(now);
        let stalled_for = now.since(backlog.progressed_at);
        let is_stalled = has_lasting_fault && backlog.size > 0 && stalled_for > STALLED_AFTER;
        let is_behind =
            backlog.lag(now) > if has_lasting_fault { STALLED_AFTER * 2 } else { UNPROVOKED_MIN };
        (growing || is_stalled || is_behind).then_some(Backlog {
            noun: backlog.noun,
            size: backlog.size,
            growing,
            stalled_for: stalled_for.0,
            furthest_replica: backlog.furthest_replica(),
            is_of_accepted_work,
        })
    }
}

impl fmt::Display for Backlog {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "a backlog of {} ", prose::count(self.size, self.noun))?;
        match self.growing {
            true => write!(f, "keeps growing"),
            false if self.stalled_for <= STALLED_AFTER.0 => write!(f, "remains"),
            false => {
                write!(f, "has not shrunk for {}", prose::duration(Duration(self.stalled_for)))
            }
        }
    }
}
