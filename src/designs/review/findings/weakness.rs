//! A finding that comes from no broken promise: from the design's settings, from damage to its data, or from the search for its capacity.

use language::decisions::FindingId;

use super::{Basis, Harm};

/// It has no cell in the table, so it has no run to open or repair, and by default does not fail a review.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Weakness {
    /// The rule that has found it, as JSON names it: `pools-exceed-limit`.
    pub rule: &'static str,
    /// One for each of its places.
    pub ids: Vec<FindingId>,
    pub harm: Harm,
    /// Whether it rests on guesses.
    pub basis: Basis,
    /// What is wrong; without a full stop.
    pub title: String,
    /// Whole sentences: the figures, then what follows from them or what to change.
    pub sentences: Vec<String>,
    /// Where imported files state its settings: `k8s/api.yaml:12`.
    pub sources: Vec<String>,
    /// The indices of the blocks that it is about, the most important first.
    pub blocks: Vec<usize>,
}
