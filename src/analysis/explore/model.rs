//! What can be explored: states, and the steps between them.

use std::hash::Hash;

/// A system that moves from state to state in steps.
pub trait Model: Sync {
    /// A state. States with equal hashes are the same, so the hash should leave out what does not
    /// influence the future.
    type State: Hash + Send + Sync;
    /// A step between two states, as it appears in a counter-example.
    type Step;

    /// The initial states.
    fn initial(&self) -> Vec<Self::State>;

    /// Calls `each` with every possible step and the resulting state. The order must always be the
    /// same, because paths are stored as indexes into it.
    fn successors(&self, state: &Self::State, each: impl FnMut(Self::Step, Self::State));

    /// The property that a state violates, if any.
    fn broken(&self, state: &Self::State) -> Option<&'static str>;
}
