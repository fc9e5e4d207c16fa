//! Commands that are given to a server itself, as by a client on the same machine: the leader
//! puts them into its log, any other server passes them on once to the leader it knows. They are
//! never retried, so that a story can tell exactly which entries there are.

use super::log::Index;
use super::machine::{Command, Op, Session};
use super::message::{Message, Reply};
use super::server::Server;
use super::{Context, Timer};
use kernel::history::Outcome;
use kernel::ids::OpId;
use pattern::ledger;

/// A command that was given to this server and waits for its answer.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Proposal {
    pub(super) command: Command,
    pub(super) op: OpId,
    /// Where it is in this server's log; none if it is not.
    index: Option<Index>,
}

impl Server {
    /// A command is given to this server.
    pub(super) fn propose(&mut self, ctx: &mut Context, op: Op) {
        let Some(call) = op.call() else {
            return ctx.cx.bug("the command is not a read or a write");
        };
        ctx.disk.serial += 1;
        let (me, number) = (ctx.cx.me(), ctx.disk.serial);
        let command = Command { session: Session { client: me, number }, serial: 1, op };
        let id = ctx.cx.invoke(call);
        let hands_over = self.leading().is_some_and(|leader| leader.transferee.is_some());
        let Some(leader) = self.leader(me).filter(|_| !hands_over) else {
            let reason = if hands_over { "hands over its leadership" } else { "knows no leader" };
            ctx.cx.note(format_args!("{reason}: {op} rejected"));
            ledger::close_operation(ctx.cx, id, ledger::Outcome::Rejected);
            return ctx.cx.complete(id, Outcome::Failed);
        };
        let logged = leader == me && !ctx.rules.bypasses_log(op);
        let index = logged.then(|| ctx.disk.log.last_index() + 1);
        self.proposals.insert(number, Proposal { command, op: id, index });
        if logged {
            self.replicate(ctx, command);
        } else if leader == me {
            self.read(ctx, me, command);
        } else {
            ctx.cx.send(leader, Message::ClientRequest(command));
            ctx.cx.set_timer(Timer::Request(number), ctx.rules.request_timeout);
        }
    }

    /// This server has lost its leadership. Its uncommitted entries may be committed, overwritten or left
    /// pending, so each proposal gets a request timeout.
    pub(super) fn on_deposed(&mut self, ctx: &mut Context) {
        for (session, _) in self.proposals.iter() {
            ctx.cx.set_timer(Timer::Request(*session), ctx.rules.request_timeout);
        }
    }

    /// A leader has overwritten this log from an index on. Another server may still hold the
    /// entry and become leader with it, so that its fate is unknown for good.
    pub(super) fn on_overwritten(&mut self, ctx: &mut Context, from: Index) {
        let lost = |it: &Proposal| it.index.is_some_and(|index| index >= from);
        while let Some(&(session, _)) = self.proposals.iter().find(|(_, it)| lost(it)) {
            self.complete_proposal(ctx, session, Outcome::Unknown);
        }
    }

    /// The leader answers a command that was passed on to it. If the leader has changed, a copy of the
    /// request may still reach it when it leads again.
    pub(super) fn on_reply(&mut self, ctx: &mut Context, session: Session, reply: Reply) {
        let outcome = match reply {
            Reply::Done(answer) => Outcome::Done(answer),
            Reply::NotLeader(_) => Outcome::Unknown,
        };
        self.complete_proposal(ctx, session.number, outcome);
    }

    /// A command that was passed on was not answered in time.
    pub(super) fn give_up(&mut self, ctx: &mut Context, session: u32) {
        if let Some(proposal) = self.proposals.get(&session) {
            let op = proposal.command.op;
            ctx.cx.note(format_args!("no response to {op}: its outcome is unknown"));
        }
        self.complete_proposal(ctx, session, Outcome::Unknown);
    }

    /// Completes the operation of a proposal, at most once.
    pub(super) fn complete_proposal(&mut self, ctx: &mut Context, session: u32, outcome: Outcome) {
        let Some(proposal) = self.proposals.remove(&session) else { return };
        ctx.cx.cancel_timer(Timer::Request(session));
        ctx.cx.complete(proposal.op, outcome);
    }
}
