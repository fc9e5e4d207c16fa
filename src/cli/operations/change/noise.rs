//! Tells what a change did from what the choice of seeds did.
//!
//! A rare violation can appear in one version by chance. So if only one version breaks a promise, the other runs under
//! further seeds: enough to expect ten violations at the same rate, up to 100 runs. The promise *held* if it broke in
//! none of them, and was undecided in at most a tenth. If both versions break it, the rates have to differ by three
//! standard errors; if they look far apart, each version gets 20 runs to show that.
//!
//! Success rate and p99 are means over the seeds, for each load, with and without the scenario's faults. A move is
//! *within noise* unless it exceeds three standard errors of the differences between paired runs, and for p99 also 2 %,
//! the resolution of the histograms. With fewer than five seeds, the comment says that it cannot tell.

use serde::Serialize;

/// How many standard errors a difference has to exceed.
const SIGMAS: f64 = 3.0;
/// How many violations a version would be expected to have in its further runs, if it broke as often as the other.
const EXPECTED_VIOLATIONS: u64 = 10;
/// The most runs that this takes.
const RUNS_MAX: u64 = 100;
/// The runs in which a difference of a half between two rates exceeds the noise.
const RUNS_FOR_RATES: u64 = 20;
/// The fewest seeds from which noise is estimated.
pub const SEEDS_MIN: usize = 5;

/// In how many runs a promise broke.
#[derive(Clone, Copy, Default, Serialize)]
pub struct Tally {
    /// The runs that broke it.
    pub broken: u64,
    /// The runs that ended before it was decided, as when an error budget is exceeded by too little to tell.
    pub undecided: u64,
    /// All runs.
    pub runs: u64,
}

/// How a promise fares after a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Trend {
    /// It held, and breaks now.
    #[serde(rename = "newly broken")]
    Broke,
    /// It breaks more often than noise explains.
    #[serde(rename = "breaks more often")]
    Worse,
    /// It held, and now too many runs end before it is decided.
    #[serde(rename = "undecided")]
    Undecided,
    /// It broke, and holds now.
    #[serde(rename = "fixed")]
    Fixed,
    /// It breaks less often than noise explains.
    #[serde(rename = "breaks less often")]
    Better,
    /// Any difference is within noise.
    #[serde(rename = "same")]
    Same,
}

impl Tally {
    /// From whether it was broken, and whether it was undecided, in each run.
    pub(super) fn of(runs: impl Iterator<Item = (bool, bool)>) -> Tally {
        runs.fold(Tally::default(), |sum, (is_broken, is_undecided)| Tally {
            broken: sum.broken + u64::from(is_broken),
            undecided: sum.undecided + u64::from(is_undecided && !is_broken),
            runs: sum.runs + 1,
        })
    }

    /// Whether it never broke, and was undecided in at most a tenth of the runs.
    pub(super) fn holds(self) -> bool {
        self.broken == 0 && 10 * self.undecided <= self.runs
    }

    /// Whether it broke in at most a quarter of the runs.
    pub(super) fn is_rare(self) -> bool {
        4 * self.broken <= self.runs
    }

    /// How many runs it takes to say that this version differs from the other.
    pub(super) fn runs_needed(self, other: Tally) -> u64 {
        let gap = (self.broken * other.runs).abs_diff(other.broken * self.runs);
        match (self.broken, other.broken) {
            (0, 1..) => (EXPECTED_VIOLATIONS * other.runs).div_ceil(other.broken).min(RUNS_MAX),
            (1.., 1..) if 2 * gap >= self.runs * other.runs => RUNS_FOR_RATES,
            _ => 0,
        }
    }
}

impl Trend {
    /// A version without violations must have had its [`Tally::runs_needed`].
    pub(super) fn of(before: Tally, after: Tally) -> Trend {
        let share = |it: Tally| it.broken as f64 / it.runs as f64;
        let both = (before.broken + after.broken) as f64 / (before.runs + after.runs) as f64;
        let weight = 1.0 / before.runs as f64 + 1.0 / after.runs as f64;
        let noise = SIGMAS * (both * (1.0 - both) * weight).sqrt();
        match (before.broken, after.broken) {
            (0, 0) if before.holds() && !after.holds() => Trend::Undecided,
            (0, 0) => Trend::Same,
            _ if before.holds() => Trend::Broke,
            _ if after.holds() => Trend::Fixed,
            _ if share(after) - share(before) > noise => Trend::Worse,
            _ if share(before) - share(after) > noise => Trend::Better,
            _ => Trend::Same,
        }
    }
}

/// A metric of both versions, as the mean over the same seeds.
#[derive(Clone, Copy, Serialize)]
pub struct Shift {
    /// The mean of the earlier version.
    pub before: f64,
    /// The mean of the later version.
    pub after: f64,
    /// The largest difference that counts as noise; `None` if there are too few seeds to tell.
    pub noise: Option<f64>,
    /// Whether the difference exceeds the noise.
    pub moved: bool,
}

impl Shift {
    /// From the values before and after under each seed. A difference of up to `resolution` times the earlier value
    /// is always noise.
    pub(super) fn of(pairs: &[(f64, f64)], resolution: f64) -> Option<Shift> {
        let count = (!pairs.is_empty()).then_some(pairs.len() as f64)?;
        let before = pairs.iter().map(|it| it.0).sum::<f64>() / count;
        let after = pairs.iter().map(|it| it.1).sum::<f64>() / count;
        let squares: f64 = pairs.iter().map(|it| (it.1 - it.0 - (after - before)).powi(2)).sum();
        let noise = (pairs.len() >= SEEDS_MIN)
            .then(|| (SIGMAS * (squares / (count - 1.0) / count).sqrt()).max(resolution * before));
        let moved = noise.is_some_and(|it| (after - before).abs() > it);
        Some(Shift { before, after, noise, moved })
    }
}
