//! For how long the known limitations that can end have lasted. They are sampled at the polls of liveness properties, because
//! the check that ends one reads all nodes.

use kernel::time::{Duration, Time};
use kernel::vec_map::VecMap;

/// With rarer polls, an end would not be known to within half a second.
const INTERVAL_MAX: Duration = Duration::secs(1);

/// By the index of the property.
#[derive(Clone, Default)]
pub(crate) struct LimitationTimes(VecMap<usize, Lasted>);

#[derive(Clone, Copy)]
struct Lasted {
    total: Duration,
    polled_at: Time,
    is_over: bool,
}

impl LimitationTimes {
    /// Takes a sample of a limitation that was first reached at some time.
    pub fn sample(&mut self, property: usize, reached: Time, now: Time, is_over: bool) {
        let first = || Lasted { total: Duration::ZERO, polled_at: reached, is_over: false };
        let lasted = self.0.get_or_insert_with(property, first);
        let interval = now.since(lasted.polled_at);
        // After a gap it stays unknown, because the last sample only gets older.
        if interval <= INTERVAL_MAX {
            // A change between two samples is taken to lie in their middle.
            let halves = u64::from(!lasted.is_over) + u64::from(!is_over);
            let added = Duration(interval.0 * halves / 2);
            *lasted = Lasted { total: lasted.total + added, polled_at: now, is_over };
        }
    }

    /// Its duration so far, if it has been sampled throughout.
    pub fn of(&self, property: usize, now: Time) -> Option<Duration> {
        let lasted = self.0.get(&property)?;
        (now.since(lasted.polled_at) <= INTERVAL_MAX).then_some(lasted.total)
    }
}
