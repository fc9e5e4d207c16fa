//! A lease: the right to hold something until a time on the clock of the node that grants it.
//!
//! The clock of the holder may be behind, so it can believe that it still holds an expired lease.

use kernel::time::{Duration, Time};
use pattern::{Cx, Pattern};

/// The holder of something, and the end of its right.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Lease<H> {
    /// Who holds it.
    pub holder: H,
    /// The time at which it expires; [`Time::NEVER`] if it does not.
    pub until: Time,
}

impl<H> Lease<H> {
    /// A lease that begins now. Without a length it does not expire.
    pub fn new(holder: H, now: Time, length: Option<Duration>) -> Lease<H> {
        Lease { holder, until: length.map_or(Time::NEVER, |length| now + length) }
    }

    /// Whether it has expired.
    pub fn is_over(&self, now: Time) -> bool {
        self.until <= now
    }

    /// Whether it will expire sooner or later.
    pub fn expires(&self) -> bool {
        self.until < Time::NEVER
    }

    /// How long until it expires; none if it does not expire, or has.
    pub fn left(&self, now: Time) -> Option<Duration> {
        (self.expires() && !self.is_over(now)).then(|| self.until.since(now))
    }

    /// By how much it will outlast a lease of its length that begins now, because the clock was set back.
    pub fn overhang(&self, now: Time, length: Duration) -> Duration {
        self.left(now + length).unwrap_or(Duration::ZERO)
    }
}

/// Ends a lease that is over, and says whether it was; otherwise sets a timer for its end. The timer comes
/// too early if the clock was set back: call this then too.
pub fn watch<H, P: Pattern>(
    lease: &mut Option<Lease<H>>,
    now: Time,
    timer: P::Timer,
    cx: &mut Cx<P>,
) -> bool {
    let over = lease.take_if(|lease| lease.is_over(now)).is_some();
    match lease.as_ref().and_then(|lease| lease.left(now)) {
        Some(left) => cx.set_timer(timer, left),
        None => cx.cancel_timer(timer),
    }
    over
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_is_over_at_the_end_of_its_length_and_not_before() {
        let lease = Lease::new('a', Time(10), Some(Duration(5)));
        assert_eq!((lease.left(Time(10)), lease.is_over(Time(14))), (Some(Duration(5)), false));
        assert_eq!((lease.left(Time(15)), lease.is_over(Time(15))), (None, true));
    }

    #[test]
    fn a_lease_without_a_length_does_not_expire() {
        let lease = Lease::new('a', Time(10), None);
        assert!(!lease.expires() && !lease.is_over(Time(u64::MAX - 1)));
        assert_eq!(lease.left(Time(10)), None);
    }
}
