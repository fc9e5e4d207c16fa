//! The evidence's delays, rates, windows and lists, in the forms of [`kernel::prose`].

use kernel::dist::Latency;
use kernel::prose;
use language::quantity::Delay;

use crate::why::evidence::{Tally, Window};

/// The most terms in a list.
const LISTED: usize = 4;

/// A delay: like a duration if it is fixed, and otherwise as a design writes it.
pub(super) fn delay(delay: Delay) -> String {
    match delay {
        Delay::Latency(Latency::Fixed(fixed)) => prose::duration(fixed),
        _ => delay.to_string(),
    }
}

/// The rate of a tally: `1.7/s`, `80/s`.
pub(super) fn rate(tally: Tally) -> String {
    prose::rate(match tally.tenths_per_second() {
        // Rare events must not read as none.
        0 => prose::rounded(
            (tally.count as u64 * 1_000_000_000).div_ceil(tally.window.length().0.max(1)),
            1,
        ),
        tenths @ 1..100 => tenths * 100,
        tenths => (tenths + 5) / 10 * 1_000,
    })
}

pub(super) fn during(window: Window) -> String {
    prose::interval(window.from, window.to)
}

pub(super) fn list(items: &[impl AsRef<str>]) -> String {
    prose::list_at_most(items, LISTED)
}
