//! Time series of the metrics of a run, scraped at fixed times as a monitoring system does it. They need no records.
//!
//! Metrics are sampled every 100 ms at first. The interval doubles after 40 s, 80 s, 160 s and so on, and earlier in a
//! design with more than 150 blocks and edges. A sample has the percentiles of a load within 1 %. For other parts it
//! has a digest of a few dozen latencies, in which p99 lies between p98.8 and p99.2.

use std::rc::Rc;

use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::statistics::{self, Counter, Gauges, Statistics};

/// The interval between two scrapes at the start of a run.
const INTERVAL: Duration = Duration::millis(100);
/// The interval doubles whenever the time has more than so many intervals, so that an hour has 1,700 samples.
const INTERVALS: u64 = 400;
/// With many parts there are fewer intervals, down to the first number, so that all have the second number of windows.
const BUDGET: (u64, u64) = (64, 60_000);

/// What all parts of a system did between two scrapes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Sample {
    /// The time of the earlier scrape.
    pub from: Time,
    /// That of the later one, after all its events and actions.
    pub to: Time,
    /// The parts, in the order of [`crate::Sim::statistics`].
    pub parts: Vec<Window>,
}

/// What a load, a block or an edge did in some time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Window {
    /// How long that was.
    pub span: Duration,
    /// The requests or calls that began.
    pub requests: u32,
    /// For an edge: the attempts of its calls, with retries and hedged requests.
    pub attempts: u32,
    /// Those that succeeded.
    pub successes: u32,
    /// Those that failed, by reason.
    pub errors: Vec<(&'static str, u32)>,
    /// For a cache: the hits, and all lookups.
    pub hits: (u32, u32),
    /// The microseconds for which workers or connections were busy, and for which they were available.
    pub utilisation: (u64, u64),
    /// The levels at its end.
    pub gauges: Gauges,
    /// The latencies of those that ended, in microseconds, each with how often it occurred.
    latencies: Vec<(u32, u32)>,
    /// The totals at its end, if it is a part of a sample.
    counters: Box<[Counter]>,
    overdue: Overdue,
}

/// The overdue requests at the end of a window.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Overdue {
    count: u32,
    /// How many more they are than at its start.
    growth: i32,
    median_wait: Duration,
}

/// How many overdue requests count beside those that ended in a window. While more become overdue, those are the
/// requests that the window has left behind. Older ones have counted before, and count again only if nothing ends.
pub fn overdue(window: &Window) -> u32 {
    let Overdue { count, growth, .. } = window.overdue;
    match window.ended() {
        0 => count,
        ended if growth > 0 => count.min(window.requests.saturating_sub(ended)),
        _ => 0,
    }
}

/// [`Window::quantile`] with the [`overdue`] requests, each at their median wait.
pub fn quantile(window: &Window, thousandths: u64) -> Option<Duration> {
    let wait = u32::try_from(window.overdue.median_wait.0).unwrap_or(u32::MAX);
    let latencies = [&window.latencies[..], &[(wait, overdue(window))]].concat();
    Window { latencies, ..Window::default() }.quantile(thousandths)
}

/// The counters of a part at the end of a sample.
pub fn counters(sample: &Sample, part: usize) -> &[Counter] {
    match sample.parts.get(part) {
        Some(window) => &window.counters,
        None => &[],
    }
}

/// The metrics at the last scrape.
#[derive(Debug, Default)]
pub(crate) struct Scrape {
    pub(crate) at: Time,
    totals: Vec<Statistics>,
}

impl Scrape {
    /// The time of the next one.
    pub(crate) fn next(&self) -> Time {
        let intervals = (BUDGET.1 / self.totals.len().max(1) as u64).clamp(BUDGET.0, INTERVALS);
        let doublings = (self.at.0 / INTERVAL.0 / intervals).checked_ilog2().map_or(0, |it| it + 1);
        self.at + Duration(INTERVAL.0 << doublings)
    }

    /// The next one, which has found these metrics.
    pub(crate) fn then(&self, totals: Vec<Statistics>) -> Scrape {
        Scrape { at: self.next(), totals }
    }

    /// What has happened since an earlier one.
    pub(crate) fn since(&self, earlier: &Scrape) -> Sample {
        let (span, nothing) = (self.at.since(earlier.at), Statistics::default());
        let window = |(index, now)| {
            Window::between(earlier.totals.get(index).unwrap_or(&nothing), now, span)
        };
        Sample {
            from: earlier.at,
            to: self.at,
            parts: self.totals.iter().enumerate().map(window).collect(),
        }
    }
}

/// Merges ascending latencies into a few dozen, as a t-digest does: each group has at most a third as many as are slower
/// than it, and is represented by its median.
fn summarize(mut rest: &[(u32, u32)]) -> Vec<(u32, u32)> {
    let (mut groups, mut slower) = (Vec::new(), 0);
    while let Some(slowest) = rest.last() {
        let (mut start, mut count) = (rest.len() - 1, slowest.1);
        while start > 0 && count + rest[start - 1].1 <= slower / 3 {
            start -= 1;
            count += rest[start].1;
        }
        let mut seen = 0;
        let median = rest[start..].iter().find(|it| {
            seen += it.1;
            seen > count / 2
        });
        groups.push((median.unwrap_or(slowest).0, count));
        (rest, slower) = (&rest[..start], slower + count);
    }
    groups
}

impl Window {
    /// What a part did in the samples that end after `from`, and not after `to`.
    pub fn of(samples: &[Rc<Sample>], part: usize, from: Time, to: Time) -> Window {
        let range =
            samples.partition_point(|it| it.to <= from)..samples.partition_point(|it| it.to <= to);
        let mut sum = Window::default();
        let windows =
            samples.get(range).unwrap_or_default().iter().filter_map(|it| it.parts.get(part));
        windows.for_each(|it| sum.append(it));
        sum
    }

    /// The difference of two totals. A wiped disk loses its counters, so they can fall.
    fn between(before: &Statistics, now: &Statistics, span: Duration) -> Window {
        let more = |now: u64, before: u64| now.saturating_sub(before) as u32;
        let pair = |now: Option<(u64, u64)>, before: Option<(u64, u64)>| {
            let (now, before) = (now.unwrap_or_default(), before.unwrap_or_default());
            (now.0.saturating_sub(before.0), now.1.saturating_sub(before.1))
        };
        let errors = now.errors.iter().map(|(reason, count)| {
            let known = before.errors.iter().find(|it| it.0 == *reason);
            (*reason, more(*count, known.map_or(0, |it| it.1)))
        });
        let latencies = now.latency.since(&before.latency);
        let latencies =
            latencies.map(|(it, count)| (it.0.min(u32::MAX.into()) as u32, count as u32));
        let mut latencies: Vec<(u32, u32)> = latencies.collect();
        if now.kind != "load" {
            latencies = summarize(&latencies);
        }
        latencies.shrink_to_fit();
        let hits = pair(now.hits, before.hits);
        let waits = statistics::overdue(now);
        Window {
            span,
            requests: more(now.requests, before.requests),
            attempts: more(now.attempts.unwrap_or(0), before.attempts.unwrap_or(0)),
            successes: more(now.successes, before.successes),
            errors: errors.filter(|it| it.1 > 0).collect(),
            hits: (hits.0 as u32, hits.1 as u32),
            utilisation: pair(now.utilisation, before.utilisation),
            gauges: now.gauges(),
            latencies,
            counters: statistics::counters(now).into(),
            overdue: Overdue {
                count: waits.count() as u32,
                growth: waits.count() as i32 - statistics::overdue(before).count() as i32,
                median_wait: waits.quantile(500).unwrap_or_default(),
            },
        }
    }

    /// Adds the window that follows it.
    pub fn append(&mut self, later: &Window) {
        self.count(later);
        (self.span, self.gauges) = (self.span + later.span, later.gauges);
        self.overdue =
            Overdue { growth: self.overdue.growth + later.overdue.growth, ..later.overdue };
    }

    /// Adds what another part did in the same time.
    pub fn merge(&mut self, other: &Window) {
        self.count(other);
        (self.span, self.gauges) = (self.span.max(other.span), self.gauges.merge(other.gauges));
        self.overdue = Overdue {
            count: self.overdue.count + other.overdue.count,
            growth: self.overdue.growth + other.overdue.growth,
            median_wait: self.overdue.median_wait.max(other.overdue.median_wait),
        };
    }

    fn count(&mut self, other: &Window) {
        self.requests += other.requests;
        self.attempts += other.attempts;
        self.successes += other.successes;
        for (reason, count) in &other.errors {
            match self.errors.iter_mut().find(|it| it.0 == *reason) {
                Some((_, sum)) => *sum += count,
                None => self.errors.push((reason, *count)),
            }
        }
        self.hits = (self.hits.0 + other.hits.0, self.hits.1 + other.hits.1);
        self.utilisation =
            (self.utilisation.0 + other.utilisation.0, self.utilisation.1 + other.utilisation.1);
        self.latencies.extend(&other.latencies);
    }

    /// The requests or calls that failed.
    pub fn failures(&self) -> u32 {
        self.errors.iter().map(|it| it.1).sum()
    }

    /// The requests or calls that ended.
    pub fn ended(&self) -> u32 {
        self.successes + self.failures()
    }

    /// The attempts that repeated a call.
    pub fn retries(&self) -> u32 {
        self.attempts.saturating_sub(self.requests)
    }

    /// The latency that so many thousandths of those that ended do not exceed, if any did. It is within 1 % for a load.
    /// For other parts, the number of slower ones is within a sixth.
    pub fn quantile(&self, thousandths: u64) -> Option<Duration> {
        let mut latencies = self.latencies.clone();
        by_key(&mut latencies, |it| it.0.into());
        let count: u64 = latencies.iter().map(|it| u64::from(it.1)).sum();
        let (rank, mut seen) = ((count * thousandths).div_ceil(1_000).max(1), 0);
        let reaches = |it: &&(u32, u32)| {
            seen += u64::from(it.1);
            seen >= rank
        };
        latencies.iter().find(reaches).map(|it| Duration(it.0.into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_summary_is_short_and_keeps_the_tail() {
        let all: Vec<(u32, u32)> = (1..=10_000).map(|it| (it, 1)).collect();
        let window = Window { latencies: summarize(&all), ..Window::default() };
        assert!(window.latencies.len() < 40, "{}", window.latencies.len());
        for thousandths in [500, 900, 990, 999, 1_000] {
            let (exact, found) = (thousandths * 10, window.quantile(thousandths).unwrap().0);
            assert!(found.abs_diff(exact) <= (10_000 - exact).div_ceil(6), "{found} for {exact}");
        }
    }
}
