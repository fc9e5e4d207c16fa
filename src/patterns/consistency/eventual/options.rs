//! The further parameter of eventual consistency: writing and publishing as two steps.

use std::convert::Infallible;

use super::protocol::Pending;
use super::{Context, Disk, Eventual, Node};
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Eventual>;

params! {
    /// The further parameters.
    pub struct Options {
        /// How long after storing a write a replica sends it to the others. If it crashes in between, it never does.
        publish_delay: Duration = Duration::ZERO, "Publish delay", in Duration::ZERO..=secs(1);
    }
    safeguards {}
}

impl Extensible for Eventual {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Pending;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_TIMERS: &'static [pattern::declare::TimerKind] = Pending::ALL;

    fn on_added_timer(&self, node: &mut Node, disk: &mut Disk, timer: Pending, cx: &mut Cx<Self>) {
        node.on_publish(timer, &mut Context::new(self, disk, cx));
    }
}
