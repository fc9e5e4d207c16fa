//! Partition assignment is declared apart, because the released types cannot gain fields or variants. This file has
//! its parameters, and passes its messages and its timer to the protocol.

use std::convert::Infallible;

use super::protocol::{self, Added, AddedKind, AddedTimer};
use super::{Context, DbLockElection, Disk, Node, view};
use pattern::declare::{MessageKind, TimerKind};
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<DbLockElection>;

params! {
    /// The parameters of partition assignment.
    pub struct Options {
        /// How many workers the leader assigns partitions to; with 0, it only runs the job.
        workers: u16 = 0, "Workers", in 0..=6;
        /// How many partitions the workers share.
        partitions: u16 = 6, "Partitions", in 1..=12;
    }
    safeguards {
        /// Workers that ignore the term of an assignment follow a replaced leader as well as the current one.
        checks_term = "assignment-term", "Term check at workers", breaks "assignments-fenced";
    }
}

impl Extensible for DbLockElection {
    type Options = Options;
    type AddedMsg = Added;
    type AddedTimer = AddedTimer;
    type AddedInput = Infallible;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_MESSAGES: &'static [MessageKind] = AddedKind::ALL;
    const ADDED_TIMERS: &'static [TimerKind] = AddedTimer::ALL;

    fn topology_with(&self, options: &Options) -> Vec<u16> {
        vec![1, self.instances, options.workers]
    }

    fn on_added_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Added,
        cx: &mut Cx<Self>,
    ) {
        if let Node::Instance(instance) = node {
            instance.duty.on_message(from, message, &mut Context::new(self, disk, cx));
        }
    }

    fn on_added_timer(&self, _: &mut Node, disk: &mut Disk, _: AddedTimer, cx: &mut Cx<Self>) {
        protocol::send_heartbeat(&mut Context::new(self, disk, cx));
    }

    fn describe_added(&self, message: &Added) -> MessageView {
        view::assignment(message)
    }
}
