//! Reads that bypass the log (dissertation 6.4): the leader responds from its own state once it knows that it
//! is still the leader. It confirms that with a majority (read index), or relies on their promise not to elect
//! another leader for a while (lease).

use super::log::Index;
use super::machine::{Command, Op};
use super::message::Reply;
use super::server::{Role, Server, reply};
use super::{Context, Raft};
use kernel::history::Outcome;
use pattern::prelude::*;

choices! {
    /// How reads are answered.
    pub enum Reads {
        /// Through the log, like writes.
        Log = "log";
        /// The leader asks a majority whether it still leads (dissertation 6.4).
        ReadIndex = "read-index";
        /// The leader relies on a majority's promise to elect nobody else (dissertation 6.4.1).
        Lease = "lease";
    }
}

/// A read that waits for its answer.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Read {
    /// The command.
    pub(super) command: Command,
    /// Who asked; the leader itself if it was asked directly.
    from: NodeId,
    /// The read index: the state has to be at least that far.
    index: Index,
    /// A majority has to have answered this round of messages, or a later one.
    round: u64,
}

impl Raft {
    /// Whether a command is answered without going through the log.
    pub(super) fn bypasses_log(&self, op: Op) -> bool {
        matches!(op, Op::Get(_)) && (self.reads != Reads::Log || !self.confirms_reads)
    }

    /// The length of a lease on the leader's clock, from the time when it sent a message that a majority has
    /// acknowledged: the minimum election timeout, shortened by the worst clock drift.
    fn lease(&self) -> Duration {
        let (promised, drift) = (self.election_timeout.0.0, u64::from(self.max_drift.0));
        if !self.drift_margin {
            return Duration(promised);
        }
        let one = u64::from(Ppm::ONE.0);
        Duration(promised * one.saturating_sub(drift) / (one + drift))
    }
}

impl Server {
    /// The leader is asked for a value.
    pub(super) fn read(&mut self, ctx: &mut Context, from: NodeId, command: Command) {
        if !ctx.rules.confirms_reads || self.has_lease(ctx) {
            return self.answer_read(ctx, from, &command);
        }
        let Role::Leader(leader) = &mut self.role else {
            return ctx.cx.bug("it is not the leader");
        };
        if leader.reads.iter().any(|it| (it.from, it.command) == (from, command)) {
            // A retry of one that waits already.
            return;
        }
        // A response to a new round was sent after the read began. A new leader also has to commit an entry of
        // its own before it knows what is committed.
        leader.round += 1;
        let index = self.commit.max(leader.first_index);
        leader.reads.push(Read { command, from, index, round: leader.round });
        for peer in self.peers(ctx.cx.me()) {
            self.send_append(ctx, peer, 0);
        }
        self.answer_reads(ctx);
    }

    /// Responds to the reads whose round is confirmed and whose index is applied.
    pub(super) fn answer_reads(&mut self, ctx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return };
        if leader.reads.is_empty() {
            return;
        }
        let me = ctx.cx.me();
        let heard = |node: NodeId| {
            if node == me { leader.round } else { leader.progress[node.index()].round }
        };
        let confirmed = self.config.reached(ctx.rules, &leader.ranking, &heard);
        let ready = |it: &Read| it.round <= confirmed && it.index <= self.applied;
        let answered = collect(leader.reads.extract_if(.., |it| ready(it)));
        for Read { from, command, .. } in answered {
            self.answer_read(ctx, from, &command);
        }
    }

    fn answer_read(&mut self, ctx: &mut Context, from: NodeId, command: &Command) {
        let Op::Get(key) = command.op else { return ctx.cx.bug("the command is not a read") };
        let answer = self.machine.get(key);
        if from == ctx.cx.me() {
            self.complete_proposal(ctx, command.session.number, Outcome::Done(answer));
        } else {
            reply(ctx, from, command, Reply::Done(answer));
        }
    }

    /// Whether a majority has promised not to elect anybody else before now, and this server knows
    /// what is committed.
    fn has_lease(&self, ctx: &Context) -> bool {
        let Role::Leader(leader) = &self.role else { return false };
        if ctx.rules.reads != Reads::Lease
            || leader.has_handed_over
            || self.applied < leader.first_index
        {
            return false;
        }
        let (me, now) = (ctx.cx.me(), ctx.cx.monotonic());
        let acked_send_time = |node: NodeId| {
            if node == me { now.0 } else { leader.progress[node.index()].acked_send_time.0 }
        };
        let since = self.config.reached(ctx.rules, &leader.ranking, &acked_send_time);
        since > 0 && now.0 < since + ctx.rules.lease().0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lease_ends_before_the_fastest_clock_has_shown_its_promise() {
        let timeout = (Duration::secs(2), Duration::secs(3));
        let rules = Raft { max_drift: percent(20), election_timeout: timeout, ..Raft::default() };
        // By a clock that is a fifth slow it takes 1.667 s, in which one that is a fifth fast shows
        // two.
        assert_eq!(rules.lease(), Duration(1_333_333));
        assert_eq!(Raft { drift_margin: false, ..rules }.lease(), Duration::secs(2));
    }
}
