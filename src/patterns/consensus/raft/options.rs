//! The parameters, timers and faults of the servers' disks, which `protocol/extensions/storage.rs` implements.
//! `Raft` is a released type and cannot gain fields or variants, so `Extensible` adds them from outside.

use std::convert::Infallible;

use super::protocol::extensions::storage;
use super::{Context, Disk, Node, Raft, SERVER};
use common::disk::parse_stall;
use kernel::action::Action;
use pattern::declare::TimerKind;
use pattern::prelude::*;

/// The pattern with its options, as the catalogue lists it.
#[doc(hidden)]
pub type WithOptions = Extended<Raft>;

params! {
    /// The parameters of the servers' disks.
    pub struct Options {
        /// How long an fsync of the log takes. Until it returns, a crash loses the new entries; with 0ms,
        /// the disk is infinitely fast and has no faults.
        fsync: Duration = Duration::ZERO, "Duration of an fsync", in Duration::ZERO..=secs(10);
        /// How often the log is synced in the background, if acknowledgements do not wait for an fsync.
        sync_every: Duration = secs(120), "Background sync interval", in ms(10)..=secs(600);
    }
    safeguards {
        /// Servers acknowledge entries that are only in their page caches, and a power failure loses
        /// committed entries.
        syncs_first = "fsync-before-ack", "fsync before the acknowledgement",
            breaks "leader-completeness";
    }
}

timers! {
    pub enum DiskTimer {
        /// The fsync of the log returns.
        Fsync = "fsync";
        /// The log is due to be synced in the background.
        Background = "background sync";
        /// The disk works again.
        Stall = "stall";
    }
}

inputs! {
    pub enum DiskFault {
        /// Stalls the disk: no fsync returns for this long. Needs fsync above 0ms.
        Stall(Duration) = "stall 500ms", for SERVER;
        /// Flips a bit in the oldest entry on disk, so that the next restart truncates the log there. Needs
        /// fsync above 0ms.
        Flip = "flip", for SERVER;
    }
}

impl Extensible for Raft {
    type Options = Options;
    type AddedMsg = Infallible;
    type AddedTimer = DiskTimer;
    type AddedInput = DiskFault;

    const INFO_WITH: &'static Info = &super::INFO;
    const ADDED_TIMERS: &'static [TimerKind] = DiskTimer::ALL;
    const ADDED_INPUTS: &'static [InputSpec] = DiskFault::ALL;

    fn on_added_timer(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        timer: DiskTimer,
        cx: &mut Cx<Raft>,
    ) {
        if let Node::Server(server) = node {
            server.on_disk_timer(timer, &mut Context::new(self, disk, cx));
        }
    }

    fn on_added_input(&self, _: &mut Node, disk: &mut Disk, fault: &DiskFault, cx: &mut Cx<Raft>) {
        storage::inject(*fault, &mut Context::new(self, disk, cx));
    }

    fn added_input_kind(&self, _: NodeId, fault: &DiskFault) -> InputKind {
        match fault {
            DiskFault::Stall(length) => InputKind::lasting_fault("stalled").ending_after(*length),
            DiskFault::Flip => InputKind::MOMENTARY_FAULT,
        }
    }

    fn parse_added_input(
        &self,
        options: &Options,
        text: &str,
    ) -> Option<Result<DiskFault, String>> {
        let fault = match text {
            "flip" => Ok(DiskFault::Flip),
            _ => parse_stall(text)?.map(DiskFault::Stall),
        };
        Some(match options.fsync {
            Duration::ZERO => Err(format!("“{text}” needs a simulated disk: set fsync above 0ms")),
            _ => fault,
        })
    }

    fn excludes_with(&self, _: &Options, fault: &Action) -> Option<String> {
        match fault {
            Action::Input(_, text) if text == "flip" => Some(
                "Raft assumes that a disk keeps what it has synced, and a bit has flipped".into(),
            ),
            _ => self.excludes(fault),
        }
    }
}
