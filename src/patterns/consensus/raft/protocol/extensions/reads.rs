//! Reads that bypass the log (dissertation 6.4).
//!
//! A leader can serve a read from its own state machine, but only if it has not been deposed without knowing it.
//! With **ReadIndex** it records its commit index, has a majority acknowledge a new round of heartbeats, and
//! responds once it has applied that index. With a **lease** (6.4.1) it saves the round trip: a follower that
//! acknowledges a message elects nobody else for the minimum election timeout, and until then the leader is safe.

use crate::raft::protocol::leader::NOT_LEADER;
use crate::raft::protocol::log::Index;
use crate::raft::protocol::machine::{Command, Op};
use crate::raft::protocol::message::Reply;
use crate::raft::protocol::server::{Role, Server, respond_to_client};
use crate::raft::{Context, Raft};
use kernel::history::Outcome;
use pattern::prelude::*;

pub use crate::raft::Reads;

/// A read that waits at the leader.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Read {
    pub(crate) command: Command,
    /// Who gets the response; the leader itself for one of its proposals.
    from: NodeId,
    /// The read index: the leader must have applied this much.
    index: Index,
    /// A majority must have acknowledged this round of heartbeats, or a later one.
    round: u64,
}

impl Server {
    pub(crate) fn read(&mut self, from: NodeId, command: Command, cx: &mut Context) {
        // Without the safeguard `confirms_reads`, a deposed leader returns stale values here.
        if !cx.params().confirms_reads || self.has_lease(cx) {
            return self.serve_read(from, &command, cx);
        }

        // A retry of a read that is already waiting needs no second round.
        let Role::Leader(leader) = &mut self.role else { return cx.bug(NOT_LEADER) };
        if leader.reads.iter().any(|read| read.from == from && read.command == command) {
            return;
        }

        // A new leader's commit index may lag until its no-op is committed, so the read waits for that too.
        let index = self.commit.max(leader.no_op_index);

        // Only acknowledgements of a new round prove that this server still led after the read arrived.
        leader.round += 1;
        leader.reads.push(Read { command, from, index, round: leader.round });
        for peer in self.peers(cx.me()) {
            self.send_append(peer, 0, cx);
        }

        // The leader may be a quorum by itself.
        self.serve_confirmed_reads(cx);
    }

    /// Serves the reads whose round a quorum has acknowledged, and whose index is applied.
    pub(crate) fn serve_confirmed_reads(&mut self, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return };
        if leader.reads.is_empty() {
            return;
        }

        let acked_round = |id: NodeId| {
            if id == cx.me() { leader.round } else { leader.progress[id.index()].round }
        };
        let confirmed = self.config.reached(cx.params(), &leader.ranking, &acked_round);
        let is_ready = |read: &mut Read| read.round <= confirmed && read.index <= self.applied;
        for Read { from, command, .. } in collect(leader.reads.extract_if(.., is_ready)) {
            self.serve_read(from, &command, cx);
        }
    }

    fn serve_read(&mut self, from: NodeId, command: &Command, cx: &mut Context) {
        let Op::Get(key) = command.op else { return cx.bug("the command is not a read") };
        let answer = self.machine.get(key);
        if from == cx.me() {
            self.complete_proposal(command.session.number, Outcome::Done(answer), cx);
        } else {
            respond_to_client(from, command, Reply::Done(answer), cx);
        }
    }

    /// Whether this server knows what is committed, and that no other can have been elected yet.
    fn has_lease(&self, cx: &Context) -> bool {
        let params = cx.params();
        let Some(leader) = self.as_leader() else { return false };
        let knows_commit = self.applied >= leader.no_op_index;
        if params.reads != Reads::Lease || leader.has_handed_over || !knows_commit {
            return false;
        }

        // The lease counts from when the acknowledged messages were sent: no follower's promise began earlier.
        let now = cx.monotonic().0;
        let acked_send_time = |id: NodeId| {
            if id == cx.me() { now } else { leader.progress[id.index()].acked_send_time.0 }
        };
        let start = self.config.reached(params, &leader.ranking, &acked_send_time);
        start > 0 && now < start + params.lease().0
    }
}

impl Raft {
    /// Whether an operation is served without a log entry.
    pub(crate) fn bypasses_log(&self, op: Op) -> bool {
        matches!(op, Op::Get(_)) && (self.reads != Reads::Log || !self.confirms_reads)
    }

    /// The length of a lease on the leader's clock: the minimum election timeout. The safeguard `drift_margin`
    /// shortens it, so that it ends in time even if that clock is slow and the followers' clocks are fast.
    fn lease(&self) -> Duration {
        let (promised, _) = self.election_timeout;
        if !self.drift_margin {
            return promised;
        }
        let one = u64::from(Ppm::ONE.0);
        let drift = u64::from(self.max_drift.0);
        Duration(promised.0 * one.saturating_sub(drift) / (one + drift))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_ends_before_the_fastest_clock_has_shown_its_promise() {
        let timeout = (Duration::secs(2), Duration::secs(3));
        let params = Raft { max_drift: percent(20), election_timeout: timeout, ..Raft::default() };
        // On a clock that is 20% slow the lease lasts 1.667 s, in which one that is 20% fast shows 2 s.
        assert_eq!(params.lease(), Duration(1_333_333));
        assert_eq!(Raft { drift_margin: false, ..params }.lease(), Duration::secs(2));
    }
}
