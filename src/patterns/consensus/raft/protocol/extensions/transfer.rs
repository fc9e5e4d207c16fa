//! Leadership transfer (dissertation 3.10). The leader stops accepting commands, brings its successor up to date,
//! and sends it TimeoutNow. The successor starts an election immediately, so nobody waits for a timeout.

use crate::raft::protocol::leader::BATCH;
use crate::raft::protocol::message::Message;
use crate::raft::protocol::server::{Role, Server};
use crate::raft::{Context, Timer};
use pattern::prelude::*;

impl Server {
    pub(crate) fn transfer_leadership(&mut self, successor: NodeId, cx: &mut Context) {
        let name = cx.params().name(successor);
        let Role::Leader(leader) = &mut self.role else {
            return cx.note("is not the leader, so it has nothing to transfer");
        };
        if successor == cx.me() || !self.config.voters().contains(successor) {
            return cx.note(format_args!("cannot hand over to {name}"));
        }

        cx.note(format_args!("hands over to {name}, and accepts no more commands"));
        leader.transferee = Some(successor);
        // The followers may vote for the successor whatever they have promised, so the lease is void.
        leader.has_handed_over = true;

        let (_, longest) = cx.params().election_timeout;
        cx.set_timer(Timer::Transfer, longest);
        self.advance_transfer(cx);
    }

    /// Sends TimeoutNow once the successor has the whole log, so that no voter has a more up-to-date one.
    pub(crate) fn advance_transfer(&mut self, cx: &mut Context) {
        let Some(leader) = self.as_leader() else { return };
        let Some(successor) = leader.transferee else { return };
        if leader.progress[successor.index()].matched == cx.disk.log.last_index() {
            cx.send(successor, Message::TimeoutNow { term: cx.disk.term });
            self.step_down_if_removed(cx);
        } else {
            self.send_append(successor, BATCH, cx);
        }
    }

    /// The successor starts its election. It skips the pre-vote, which would fail while the leader is alive.
    pub(crate) fn on_timeout_now(&mut self, cx: &mut Context) {
        let follows = matches!(self.role, Role::Follower(_) | Role::PreCandidate(_));
        if follows && self.is_promotable(cx.me()) {
            self.become_candidate(true, cx);
        }
    }

    /// The successor was not elected within an election timeout, so the leader accepts commands again.
    pub(crate) fn abort_transfer(&mut self, cx: &mut Context) {
        if let Role::Leader(leader) = &mut self.role
            && let Some(successor) = leader.transferee.take()
        {
            let name = cx.params().name(successor);
            cx.note(format_args!("remains the leader: {name} has not taken over"));
            self.step_down_if_removed(cx);
        }
    }
}
