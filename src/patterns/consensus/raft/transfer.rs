//! Leadership transfer (dissertation 3.10): a leader brings a follower up to date and asks it to start an
//! election immediately.

use super::leader::BATCH;
use super::message::Message;
use super::server::{Role, Server};
use super::{Context, Timer};
use pattern::prelude::*;

impl Server {
    /// Starts a leadership transfer.
    pub(super) fn transfer_leadership(&mut self, ctx: &mut Context, to: NodeId) {
        let name = ctx.rules.name(to);
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.note("is not the leader, so it has nothing to transfer");
        };
        if to == ctx.cx.me() || !self.config.voters().contains(to) {
            return ctx.cx.note(format_args!("cannot hand over to {name}"));
        }
        ctx.cx.note(format_args!("hands over to {name}, and accepts no more commands"));
        leader.transferee = Some(to);
        // Its followers are free to vote for the successor whatever they have promised.
        leader.has_handed_over = true;
        ctx.cx.set_timer(Timer::Transfer, ctx.rules.election_timeout.1);
        self.advance_transfer(ctx);
    }

    /// Sends the transferee TimeoutNow if its log is complete, and the missing entries otherwise.
    pub(super) fn advance_transfer(&mut self, ctx: &mut Context) {
        let Some(leader) = self.leading() else { return };
        let Some(to) = leader.transferee else { return };
        if leader.progress[to.index()].matched == ctx.disk.log.last_index() {
            ctx.cx.send(to, Message::TimeoutNow { term: ctx.disk.term });
            self.step_down_if_removed(ctx);
        } else {
            self.send_append(ctx, to, BATCH);
        }
    }

    /// The transferee was not elected within an election timeout, so the leader accepts commands again.
    pub(super) fn abort_transfer(&mut self, ctx: &mut Context) {
        if let Role::Leader(leader) = &mut self.role
            && let Some(to) = leader.transferee.take()
        {
            let name = ctx.rules.name(to);
            ctx.cx.note(format_args!("remains the leader: {name} has not taken over"));
            self.step_down_if_removed(ctx);
        }
    }

    /// Starts an election at the leader's request. It skips the pre-vote, which would fail while the leader is
    /// alive.
    pub(super) fn on_timeout_now(&mut self, ctx: &mut Context) {
        let follows = !matches!(self.role, Role::Leader(_) | Role::Candidate(..));
        if follows && self.is_promotable(ctx.cx.me()) {
            self.become_candidate(ctx, true);
        }
    }
}
