//! Which harms of two runs differ by more than chance, and whether that holds under other seeds.

use kernel::order::by_key;
use observer::harms::{Gravity, Harms, Metric};

use super::SEEDS;

/// A race need not be lost every time, so a majority of the seeds suffices, if none says the opposite.
const AGREEING_MIN: usize = SEEDS / 2 + 1;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Difference {
    pub metric: Metric,
    pub gravity: Gravity,
    pub is_worse: bool,
    /// Whether the change removes the harm altogether.
    pub is_gone: bool,
}

/// How the second run differs from the first, the gravest first.
pub(super) fn between(own: &Harms, changed: &Harms) -> Vec<Difference> {
    let mut all = Vec::new();
    for reading in &changed.readings {
        let metric = reading.metric;
        let before = match (own.get(metric), metric) {
            (Some(before), _) => before.value,
            // What has happened only in the changed run is news, even if the other could not have shown it.
            (None, Metric::Harmed(_) | Metric::Property(_) | Metric::RivalLeaders) => 0,
            (None, _) => continue,
        };
        let is_worse = reading.value > before;
        // Nothing fails and nothing is slow in a run that does less.
        let is_idle = metric.is_of_requests() && !is_worse && changed.served < own.served;
        if exceeds_chance(metric, before, reading.value) && !is_idle {
            let is_gone = reading.value == 0;
            // What one pattern guarantees can be a known limitation of its rival.
            let gravity = own.get(metric).filter(|_| !is_worse).unwrap_or(reading).gravity;
            all.push(Difference { metric, gravity, is_worse, is_gone });
        }
    }
    by_key(&mut all, |difference| difference.gravity as u64);
    all
}

/// The differences under the first seed that the others confirm.
pub(super) fn lasting(own: &[Harms], changed: &[Harms]) -> Vec<Difference> {
    let seeds: Vec<_> = own.iter().zip(changed).map(|(own, other)| between(own, other)).collect();
    let confirmed = |first: &Difference| {
        let alike = || seeds.iter().flatten().filter(|other| other.metric == first.metric);
        let is_zero = |harms: &Harms| harms.get(first.metric).is_none_or(|found| found.value == 0);
        let is_gone = first.is_gone && changed.iter().all(is_zero);
        // A harm that returns under another seed was only missed.
        let is_missed = first.is_gone && !is_gone && first.gravity <= Gravity::Limitation;
        let holds = alike().count() >= AGREEING_MIN
            && alike().all(|other| other.is_worse == first.is_worse)
            && !is_missed;
        holds.then_some(Difference { is_gone, ..*first })
    };
    seeds.first().into_iter().flatten().filter_map(confirmed).collect()
}

fn exceeds_chance(metric: Metric, one: u64, other: u64) -> bool {
    // The least difference, and the part of the greater value that it has to be.
    let (least, parts) = match metric {
        Metric::Property(_) | Metric::FalsePositives => (1, 3),
        Metric::Harmed(_) | Metric::HalfDone if one.min(other) == 0 => (1, 1),
        // The phase of the traffic alone decides about one request.
        Metric::Harmed(_)
        | Metric::HalfDone
        | Metric::Unserved
        | Metric::Fallbacks
        | Metric::Backlog => (2, 3),
        // It also moves the end of an outage by up to the time between two requests.
        Metric::RivalLeaders | Metric::Outage | Metric::Leaderless | Metric::SlowestRequest => {
            (400_000, 3)
        }
        Metric::Latency => (2_000, 6),
        Metric::Messages => (2, 4),
    };
    let distance = one.abs_diff(other);
    distance >= least && distance * parts >= one.max(other)
}
