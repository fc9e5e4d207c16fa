//! TrueTime: a clock that returns an interval which contains the true time (Corbett et al. 2012, section 3).
//!
//! Here the interval is the node's clock plus and minus a fixed uncertainty ε.

use kernel::action::Action;
use pattern::figure::Chip;
use pattern::figure::timeline::{Entry, LaneId, Shape};
use pattern::prelude::*;

/// What `TT.now()` returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Interval {
    /// The lower bound.
    pub earliest: Time,
    /// The upper bound.
    pub latest: Time,
}

impl Interval {
    /// The interval around the reading of a clock.
    pub fn around(clock: Time, uncertainty: Duration) -> Interval {
        let earliest = Time(clock.0.saturating_sub(uncertainty.0));
        Interval { earliest, latest: clock + uncertainty }
    }

    /// How long until a time has certainly passed; none if it has, which is `TT.after`.
    pub fn until_after(self, time: Time) -> Option<Duration> {
        (self.earliest <= time).then(|| time.since(self.earliest) + Duration::micros(1))
    }

    /// The interval as a bar on the axis of true time.
    pub fn bar(self, lane: LaneId, chip: Chip) -> Entry {
        Entry { shape: Shape::Bar(lane), from: self.earliest, to: self.latest, chip }
    }
}

/// A time without its microseconds, for texts.
pub fn in_millis(time: Time) -> Time {
    Time(time.0 - time.0 % 1_000)
}

/// The lane for the intervals of a node.
pub fn interval_lane(node: NodeId) -> LaneId {
    LaneId(node, 1)
}

/// For [`Pattern::excludes`]: why a fault can take the true time out of a node's interval, if it can.
pub fn beyond_uncertainty(uncertainty: Duration, fault: &Action) -> Option<String> {
    let Action::Clock(_, change) = fault else { return None };
    if change.drift.is_some_and(|drift| drift.0 != 0) {
        return Some(format!(
            "a drifting clock is soon off by more than uncertainty={uncertainty}"
        ));
    }
    let offset = Duration(change.offset?.0.unsigned_abs());
    (offset > uncertainty)
        .then(|| format!("a clock offset of {offset} is above uncertainty={uncertainty}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_time_has_passed_only_when_the_whole_interval_is_after_it() {
        let now = Interval::around(Time(100), Duration(7));
        let waits = [92, 93, 107].map(|time| now.until_after(Time(time)));
        assert_eq!(waits, [None, Some(Duration(1)), Some(Duration(15))]);
    }
}
