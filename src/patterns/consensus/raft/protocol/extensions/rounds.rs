//! The stamp that a leader puts on AppendEntries, and that the follower echoes in its response.
//!
//! It tells the leader how recent a response is. Reads need that to confirm the leadership (`reads.rs`), and tuned
//! timeouts to measure round trips and losses (`tuning.rs`).

use crate::raft::protocol::leader::{Leader, Progress};
use crate::raft::protocol::message::Extension;
use crate::raft::{Context, Reads};
use pattern::prelude::*;

/// The stamp of one AppendEntries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Round {
    /// The leader's latest round. Each read that needs a confirmation begins a new one.
    pub(crate) number: u64,
    /// When the message was sent, by the leader's monotonic clock.
    pub(super) sent: Time,
    /// The message's number among those to this follower. Gaps reveal losses.
    pub(super) serial: u64,
    /// In a request, the last round-trip time. In a response, the heartbeat interval that the follower asks for.
    /// Zero if unknown.
    pub(super) rtt_or_interval: Duration,
    pub(super) heartbeat_interval: Duration,
}

impl Leader {
    /// The stamp for the next message to a follower, if an extension needs one.
    pub(crate) fn stamp(&mut self, follower: NodeId, cx: &Context) -> Extension<Round> {
        if cx.params().reads == Reads::Log && !cx.params().tunes() {
            return Extension(None);
        }
        let progress = &mut self.progress[follower.index()];
        let round = Round {
            number: self.round,
            sent: cx.monotonic(),
            serial: progress.serial,
            rtt_or_interval: progress.rtt,
            heartbeat_interval: self.heartbeat_interval,
        };
        progress.serial += 1;
        Extension(Some(Box::new(round)))
    }
}

impl Progress {
    /// Records the stamp that a follower has echoed.
    pub(crate) fn record_round(&mut self, round: Extension<Round>, cx: &Context) {
        let Some(round) = round.0 else { return };
        self.round = self.round.max(round.number);
        self.acked_send_time = self.acked_send_time.max(round.sent);
        if cx.params().tunes() {
            self.rtt = cx.monotonic().since(round.sent);
            self.wanted_interval = round.rtt_or_interval;
        }
    }
}
