//! Why a promise broke: the chain of causes from the fault to the violation.

use kernel::time::Time;

/// The causes of a broken promise, in order. The last step is the violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain {
    /// The index of the property that is broken.
    pub property: usize,
    /// At most six steps.
    pub steps: Vec<Step>,
    /// The cause as a clause that can follow “because”.
    pub cause: String,
}

/// A step of a chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// When it began.
    pub at: Time,
    /// The index of the block at which it happened.
    pub block: usize,
    /// The index of the edge that it is about, if any.
    pub edge: Option<usize>,
    /// What happened, with its figure, in one sentence.
    pub text: String,
    /// A second sentence with what made it possible; it may be empty.
    pub detail: String,
}
