//! What the faults have cost a run in which no request failed.

use kernel::time::{Duration, Time};
use pattern::ledger::{Class, Slot};

use super::Evidence;
use super::outcomes::OUTAGE_MIN;

/// A mean of fewer latencies is chance.
const MEAN_SAMPLES_MIN: u32 = 3;
/// Nobody notices a smaller rise in latency.
const SLOWDOWN_MIN: Duration = Duration::millis(20);

#[derive(Clone, Copy)]
pub(crate) enum Price {
    /// No request succeeded for this long. It is no outage only because the pattern allows its requests to wait.
    Pause(Duration),
    /// The mean latency before the first fault, and under the faults.
    Slower([Duration; 2]),
    /// A few requests were slow, such as those of a failover. A mean would spread their waits over all.
    Tail,
}

impl Price {
    pub(super) fn of(run: &Evidence) -> Option<Price> {
        run.pause().or_else(|| run.slowdown())
    }
}

impl Evidence<'_> {
    fn is_under_fault(&self, at: Time) -> bool {
        self.episodes.iter().any(|episode| episode.lasts_at(at))
    }

    /// The longest time without a success, if that was under a fault and far longer than any other.
    fn pause(&self) -> Option<Price> {
        let gaps = self.ledger.gaps(Class::Request);
        let gap = gaps.longest?;
        let is_unusual = gap.length() >= OUTAGE_MIN.max(gaps.others.max() * 2);
        (is_unusual && self.is_under_fault(gap.from + Duration(gap.length().0 / 2)))
            .then(|| Price::Pause(gap.length()))
    }

    /// The rise of the mean latency under the faults, if it is a third or more.
    fn slowdown(&self) -> Option<Price> {
        let first_fault = self.episodes.first()?.from;
        let series = self.ledger.series();
        let mean = |is_counted: &dyn Fn(Time) -> bool| {
            let slots = series.slots().filter(|(at, _)| is_counted(*at));
            let sum = slots.fold(Slot::default(), |sum, (_, slot)| sum.plus(slot));
            (sum.served >= MEAN_SAMPLES_MIN)
                .then(|| Duration(sum.latency.0 / u64::from(sum.served)))
        };
        let before = mean(&|at| at + series.width() <= first_fault)?;
        let during = mean(&|at| self.is_under_fault(at))?;
        let is_slower =
            |latency: Duration| latency.0 * 3 >= before.0 * 4 && latency > before + SLOWDOWN_MIN;

        let (mut served, mut slowed) = (0, 0);
        for (_, slot) in
            series.slots().filter(|(at, slot)| self.is_under_fault(*at) && slot.served > 0)
        {
            served += slot.served;
            if is_slower(Duration(slot.latency.0 / u64::from(slot.served))) {
                slowed += slot.served;
            }
        }
        let is_widespread = slowed * 4 >= served;
        is_slower(during).then_some(if is_widespread {
            Price::Slower([before, during])
        } else {
            Price::Tail
        })
    }
}
