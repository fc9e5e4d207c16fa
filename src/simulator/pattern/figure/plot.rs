//! A measured share against a quantity that is not the time of the run, such as the age of a write.

use super::{Chip, Hue};

/// A curve of shares, from 0 to 100 %, over intervals of equal width.
#[derive(Clone, Debug, PartialEq)]
pub struct Plot {
    /// What the horizontal axis measures.
    pub axis: String,
    /// The labels of the intervals' edges: one more than there are intervals.
    pub edges: Vec<String>,
    /// For each interval, how many of its samples count, and how many it has.
    pub shares: Vec<(u32, u32)>,
    /// The colour of the curve.
    pub hue: Hue,
    /// What follows from it.
    pub result: Option<Chip>,
}
