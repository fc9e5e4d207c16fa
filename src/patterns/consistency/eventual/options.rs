//! The further parameter of eventual consistency: writing and publishing as two steps.

use std::convert::Infallible;

use super::{Disk, Eventual, Node};
use crate::shared::gossip::OperationId;
use pattern::prelude::*;

params! {
    /// The further parameters.
    pub struct Options {
        /// How long after storing a write a replica sends it to the others. If it crashes in between, it never does.
        publish_delay: Duration = Duration::ZERO, "Publish delay", in Duration::ZERO..=secs(1);
    }
    safeguards {}
}

timers! {
    pub enum Pending {
        /// The replica's write with this number is due to be sent to the others.
        Publish(u32) = "publish", ring;
    }
}

impl Extensible for Eventual {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = Pending;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_TIMERS: &'static [pattern::declare::TimerKind] = Pending::ALL;

    fn on_added_timer(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        timer: Pending,
        cx: &mut Cx<Eventual>,
    ) {
        let Pending::Publish(number) = timer;
        node.unpublished.0 -= 1;
        let id = OperationId { node: cx.me(), number };
        if let Some(operation) = disk.operations.all().iter().rfind(|it| it.id == id) {
            super::publish(operation, cx);
        }
    }
}
