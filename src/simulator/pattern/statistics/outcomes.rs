//! Success rates and percentiles that count the requests that still wait.
//!
//! Leaving those out makes a system that hangs look perfect, and counting them all makes a healthy one look harmed by
//! the few in flight. So only *overdue* requests count: as unsuccessful, and with their wait so far as their latency.
//! A request is overdue if neither the declared work nor the responses so far explain its wait.
//!
//! If 100 requests have succeeded in 12 ms, 150 have waited for seconds and 6 have just begun, 40% have succeeded.

use kernel::time::Duration;

use super::{Histogram, Statistics};
use crate::telemetry::Reason;

/// A single request is overdue after this multiple of the slowest response.
const STRAGGLER_FACTOR: u64 = 2;
/// Requests pile up if this many times more of them wait than on average. A load that ramps up from zero doubles them.
const PILE_FACTOR: u64 = 3;
/// Chance adds up to this many standard deviations.
const DEVIATIONS: u64 = 4;
/// A pile is also more than one in this many of all requests, since a busy queue is long now and then.
const PILE_PARTS: u64 = 100;

/// What became of the requests of a part, apart from those that are merely in flight.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcomes {
    pub succeeded: u64,
    /// Those that were refused for business reasons.
    pub declined: u64,
    pub failed: u64,
    pub overdue: u64,
    /// The latencies of all of them. That of an overdue request is a lower bound.
    pub latency: Histogram,
}

impl Outcomes {
    pub fn ended(&self) -> u64 {
        self.succeeded + self.declined + self.failed
    }

    /// The denominator of a success rate.
    pub fn total(&self) -> u64 {
        self.ended() + self.overdue
    }
}

/// The source of every success rate and percentile of a part.
pub fn outcomes(part: &Statistics) -> Outcomes {
    let declined = errors(part, Reason::is_final);
    let failed = part.errors.iter().map(|(_, count)| count).sum::<u64>() - declined;
    let mut latency = part.latency.clone();
    latency.merge(&part.overdue);
    Outcomes { succeeded: part.successes, declined, failed, overdue: part.overdue.count(), latency }
}

/// The [`outcomes`] of all loads together.
pub fn outcomes_of_loads(parts: &[Statistics]) -> Outcomes {
    let mut sum = Statistics::default();
    parts.iter().filter(|part| part.kind == "load").for_each(|load| sum.merge(load));
    outcomes(&sum)
}

/// How long the overdue requests of a part have waited.
pub fn overdue(part: &Statistics) -> &Histogram {
    &part.overdue
}

/// Decides which requests are overdue, once the part has all that have ended. `allowance` is how long the declared work
/// can take, and `waits` has at least the longer waits.
pub fn count_overdue(part: &mut Statistics, waits: &[Duration], allowance: Duration) {
    if waits.is_empty() {
        return;
    }
    let responses = responses(part);
    let usual = median(&responses).max(allowance);

    // By Little's law, this many requests have waited longer than usual at an average moment.
    let excess = responses.iter().map(|(latency, count)| latency.0.saturating_sub(usual.0) * count);
    let expected = excess.sum::<u64>().div_ceil(part.time.0.max(1));
    let explained = PILE_FACTOR * expected + DEVIATIONS * expected.isqrt();
    let slow = waits.iter().filter(|wait| **wait > usual).count() as u64;
    let is_pile = slow > explained.max(part.requests / PILE_PARTS);

    let slowest = responses.last().map_or(Duration::ZERO, |(latency, _)| *latency);
    let limit = if is_pile { usual } else { usual.max(slowest * STRAGGLER_FACTOR) };
    waits.iter().filter(|wait| **wait > limit).for_each(|wait| part.overdue.record(*wait));
}

/// The ascending latencies of the requests that did not time out, each with its count. The metrics do not say which
/// requests those are, so the slowest are taken for the timeouts.
fn responses(part: &Statistics) -> Vec<(Duration, u64)> {
    let mut left = part.latency.count().saturating_sub(errors(part, Reason::is_timeout));
    let take = |(latency, count): (Duration, u64)| {
        let taken = count.min(left);
        left -= taken;
        (taken > 0).then_some((latency, taken))
    };
    part.latency.since(&Histogram::default()).map_while(take).collect()
}

fn median(latencies: &[(Duration, u64)]) -> Duration {
    let mut missing = latencies.iter().map(|(_, count)| count).sum::<u64>().div_ceil(2);
    let middle = latencies.iter().find(|(_, count)| {
        missing = missing.saturating_sub(*count);
        missing == 0
    });
    middle.map_or(Duration::ZERO, |(latency, _)| *latency)
}

fn errors(part: &Statistics, counts: fn(Reason) -> bool) -> u64 {
    let is_counted =
        |word: &str| Reason::ALL.iter().any(|reason| counts(*reason) && reason.word() == word);
    part.errors.iter().filter(|(word, _)| is_counted(word)).map(|(_, count)| count).sum()
}
