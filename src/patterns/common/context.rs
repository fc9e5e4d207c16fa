//! The handler context: everything that a handler needs besides its node, as one argument.
//!
//! A role with its own part of the disk names that part: `Context<RedisLock, server::Disk>`.

use pattern::{Cx, Pattern};

/// The context of a handler: the pattern's parameters, the node's disk, and its interface to the simulator.
pub struct Context<'a, 'w, P: Pattern, D = <P as Pattern>::Disk> {
    /// The pattern, with its parameters and safeguards.
    pub rules: &'a P,
    /// The node's disk.
    pub disk: &'a mut D,
    /// The node's clock, random numbers, messages and timers.
    pub cx: &'a mut Cx<'w, P>,
}

impl<'a, 'w, P: Pattern, D> Context<'a, 'w, P, D> {
    /// Bundles the arguments of a handler.
    pub fn new(rules: &'a P, disk: &'a mut D, cx: &'a mut Cx<'w, P>) -> Context<'a, 'w, P, D> {
        Context { rules, disk, cx }
    }
}
