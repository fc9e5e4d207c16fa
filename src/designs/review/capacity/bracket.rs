//! Finds the level at which a test begins to fail: steps that double until one crosses it, and then bisection.

use super::load::{Level, Workload};

/// The highest level that has passed, and the lowest above it that has failed.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Bracket {
    pub holds: Option<Level>,
    pub breaks: Option<Level>,
}

/// The result of a test.
pub(super) enum Tested {
    /// It has passed, and may have a guess of the limit.
    Holds(Option<Level>),
    Breaks,
    /// The budget does not allow it.
    Skipped,
}

/// Where a search looks, and how closely.
#[derive(Clone, Copy)]
pub(super) struct Range {
    pub lowest: Level,
    pub highest: Level,
    /// In percent.
    pub first_step: u64,
    /// The width of the bracket at which the search ends, in percent.
    pub precision: u64,
}

impl Bracket {
    /// Its geometric middle, or its only end.
    pub fn middle(self) -> Option<Level> {
        let both = self.holds.zip(self.breaks);
        let middle = both.map(|(low, high)| (u128::from(low.0) * u128::from(high.0)).isqrt());
        middle.map(|middle| Level(middle as u64)).or(self.holds).or(self.breaks)
    }
}

/// Searches from a level on. `None` means that a test has no result yet.
pub(super) fn narrow(
    workload: &Workload,
    range: Range,
    start: Level,
    test: &mut dyn FnMut(Level) -> Option<Tested>,
) -> Option<Bracket> {
    let (mut bracket, mut level, mut step) = (Bracket::default(), start, range.first_step);
    loop {
        let mut guess = None;
        match test(level)? {
            Tested::Holds(limit) => (bracket.holds, guess) = (Some(level), limit),
            Tested::Breaks => bracket.breaks = Some(level),
            Tested::Skipped => return Some(bracket),
        }

        let wanted = match (bracket.holds, bracket.breaks) {
            (Some(low), Some(high)) if high <= low.percent(100 + range.precision) => None,
            (Some(_), Some(_)) => bracket.middle(),
            (Some(low), None) => {
                let stepped = low.percent(100 + step);
                // A guess that is taken replaces the steps so far.
                let guess = guess.filter(|guess| *guess > stepped);
                step = if guess.is_some() { range.first_step / 2 } else { step };
                Some(guess.unwrap_or(stepped).min(range.highest))
            }
            (None, _) => Some(level.times(100, 100 + step).max(range.lowest)),
        };
        step *= 2;

        let next = wanted.map(|wanted| match bracket.holds {
            Some(low) => workload.round(wanted).max(workload.above(low)),
            None => workload.round(wanted),
        });
        let is_new = |next: &Level| {
            let is_below = bracket.breaks.map_or(*next <= range.highest, |high| *next < high);
            is_below && bracket.holds.is_none_or(|low| *next > low)
        };
        match next.filter(is_new) {
            Some(next) => level = next,
            None => return Some(bracket),
        }
    }
}
