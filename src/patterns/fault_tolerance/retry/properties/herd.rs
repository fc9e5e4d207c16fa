//! Tells a thundering herd from retries that coincide by chance.
//!
//! Calls that fail within a short time are a cohort, and their waits are sorted into bins that are at most a 32nd
//! of the wait wide. With any kind of jitter a wait falls into a given bin with a chance of at most 1/32; without,
//! all waits before the same attempt share one. A herd is a bin with eight waits plus an eighth of the cohort. By
//! the binomial distribution, jitter fills such a bin in fewer than one in ten million cohorts, whatever their
//! size; and ten equal waits always do.

use super::*;

/// Each doubling of the wait is divided into 2⁵ = 32 bins.
const BIN_BITS: u32 = 5;

/// The calls that have failed together most recently.
#[derive(Clone, Debug, Default, Hash)]
pub(super) struct Cohort {
    /// The time and the event of the first failure.
    first: Option<(Time, RecordId)>,
    size: u32,
    /// The number of waits in each bin, by the shortest wait of the bin.
    bins: VecMap<u64, u32>,
}

impl Cohort {
    /// Adds the wait after a failure, and starts a new cohort if this one is older than `length`. Returns the size of
    /// the herd, if the wait is in one.
    fn add(&mut self, now: Time, event: RecordId, length: Duration, wait: Duration) -> Option<u32> {
        if self.first.is_none_or(|(began, _)| now.since(began) > length) {
            *self = Cohort { first: Some((now, event)), ..Cohort::default() };
        }
        // A bin is a 32nd of the highest power of two in the wait, and at least a microsecond.
        let width = 1 << wait.0.max(1).ilog2().saturating_sub(BIN_BITS);
        let together = self.bins.get_or_insert_with(wait.0 - wait.0 % width, || 0);
        *together += 1;
        self.size += 1;
        is_herd(*together, self.size).then_some(*together)
    }

    /// Whether the cohort would be a herd if all its waits were equal.
    pub(super) fn is_large(&self) -> bool {
        is_herd(self.size, self.size)
    }
}

/// Whether a bin has eight waits plus an eighth of the cohort.
fn is_herd(together: u32, cohort: u32) -> bool {
    together >= 8 + cohort.div_ceil(8)
}

/// How much back-offs have to differ to count as apart after a Retry-After: about a thousandth of it. It is a power of
/// two, like the width of a bin.
fn grain(retry_after: Duration) -> Duration {
    Duration(1 << (retry_after.0 / 1_000).max(1).ilog2())
}

/// Fails if a retry that a client has just decided on joins a herd.
pub(super) fn check(params: &Retry, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let retry_after = retry_after(cluster, id);
    let grain = grain(retry_after);
    // Failures within a tenth of the base delay count as simultaneous.
    let length = Duration(params.base.0 / 10).max(grain);
    for (decision, backoff) in backoffs(cluster, id) {
        // Additive jitter does not grow with the wait, but bins do. So its random part is binned as if it had been
        // added to a wait that is no longer than the base.
        let jitter = match params.added_jitter() {
            Duration::ZERO => backoff.0,
            spread => {
                let fixed = params.backoff().exponential(params.doublings(decision.failed.nth));
                backoff.0.saturating_sub(fixed.0) + params.base.0.saturating_sub(spread.0)
            }
        };
        let jitter = Duration(jitter - jitter % grain.0);
        if let Some(herd) = audit.cohort.add(cluster.now, cluster.record, length, jitter) {
            let name = cluster.name(id);
            let others = herd - 1;
            let wait = backoff + retry_after;
            let reason = format!(
                "{name} retries together with {others} other calls: all failed within {length}, and wait for \
                 about {wait}"
            );
            return cluster.violation_since(reason, audit.cohort.first.map(|(_, event)| event));
        }
    }
    Ok(())
}

/// Assumes that all waits are random.
pub(super) fn has_jitter(params: &Retry, _: Network) -> Result<(), String> {
    let Retry { strategy, base, cap, max_attempts, .. } = *params;
    // Decorrelated jitter may triple the wait with each retry.
    let longest = base * 3u64.saturating_pow(u32::from(max_attempts) - 1);
    let first = base.min(cap);
    let retry_after = params.retry_after;
    match strategy {
        // Equal jitter has half of the back-off, which has to cover 32 bins.
        _ if retry_after > Duration::ZERO && first < grain(retry_after) * 64 => Err(format!(
            "a back-off of {first} is too short to spread the retries after retry_after={retry_after}"
        )),
        Strategy::Additive => match params.spread {
            spread if spread < base => Err(format!("spread={spread} is shorter than base={base}")),
            _ => Ok(()),
        },
        Strategy::Decorrelated if longest > cap => {
            Err(format!("decorrelated jitter cuts all longer waits to the same cap={cap}"))
        }
        Strategy::Full | Strategy::Equal | Strategy::Decorrelated => Ok(()),
        Strategy::None | Strategy::Immediate | Strategy::Fixed | Strategy::Exponential => {
            Err(format!("strategy={} has no jitter", strategy.word()))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use common::backoff::Backoff;
    use kernel::ids::Seed;
    use kernel::rng::{Purpose, Rng};

    /// Counts the cohorts with a herd, for a given number of cohorts and of different attempts among their calls.
    fn herds(strategy: Strategy, cohorts: u64, size: u16, attempts: u16) -> usize {
        let mut rng = Rng::stream(Seed(1), Purpose::Faults);
        let has_herd = |_: &u64| {
            let base = rng.between(Duration::millis(1), Duration::secs(2));
            let backoff = Backoff { strategy, base, cap: Backoff::UNCAPPED };
            let mut cohort = Cohort::default();
            let mut waits = (0..size).map(|call| backoff.wait(1 + call % attempts, base, &mut rng));
            waits.any(|wait| cohort.add(Time::ZERO, RecordId::NONE, base, wait).is_some())
        };
        (0..cohorts).filter(has_herd).count()
    }

    #[test]
    fn jitter_makes_no_herd_of_any_size() {
        for strategy in [Strategy::Full, Strategy::Equal, Strategy::Decorrelated] {
            for size in [10, 30, 100, 1_000, 10_000] {
                let cohorts = 200_000 / u64::from(size);
                assert_eq!(herds(strategy, cohorts, size, 1), 0, "{strategy:?} {size}");
            }
        }
    }

    #[test]
    fn without_jitter_ten_calls_are_a_herd_and_so_are_more_at_different_attempts() {
        for (size, attempts, expected) in [(9, 1, 0), (10, 1, 20), (1_000, 1, 20), (40, 3, 20)] {
            assert_eq!(herds(Strategy::Exponential, 20, size, attempts), expected, "{size}");
        }
    }
}
