//! Proposals: commands that a scenario submits directly to a server, like a client on the same machine.
//!
//! A leader appends the command to its log, and any other server forwards it to the leader that it knows.
//! A proposal is never retried, so that a story controls exactly which entries there are.

use super::log::Index;
use super::machine::{Command, Op, Session};
use super::message::{Message, Reply};
use super::server::Server;
use crate::raft::{Context, Timer};
use kernel::history::Outcome;
use kernel::ids::OpId;
use pattern::ledger;

/// A command that was submitted to this server, and waits for its response.
#[derive(Clone, Copy, Debug, Hash)]
pub struct Proposal {
    pub(crate) command: Command,
    /// Its operation in the history that is checked for linearizability.
    op_id: OpId,
    /// Its index, if this server has appended it as the leader.
    index: Option<Index>,
}

impl Server {
    pub(super) fn propose(&mut self, op: Op, cx: &mut Context) {
        let Some(call) = op.call() else { return cx.bug("the command is not a read or a write") };
        let me = cx.me();

        // Each proposal has a session of its own, so that several can be in flight.
        cx.disk.serial += 1;
        let number = cx.disk.serial;
        let command = Command { session: Session { client: me, number }, serial: 1, op };
        let op_id = cx.invoke(call);

        if self.as_leader().is_some_and(|leader| leader.transferee.is_some()) {
            return reject(op, op_id, "hands over its leadership", cx);
        }
        let Some(leader) = self.known_leader(me) else {
            return reject(op, op_id, "knows no leader", cx);
        };

        let is_logged_here = leader == me && !cx.params().bypasses_log(op);
        let index = is_logged_here.then(|| cx.disk.log.last_index() + 1);
        self.proposals.insert(number, Proposal { command, op_id, index });
        if is_logged_here {
            self.replicate(command, cx);
        } else if leader == me {
            self.read(me, command, cx);
        } else {
            cx.send(leader, Message::ClientRequest(command));
            cx.set_timer(Timer::Request(number), cx.params().request_timeout);
        }
    }

    /// Handles the response to a forwarded proposal.
    pub(super) fn on_reply(&mut self, session: Session, reply: Reply, cx: &mut Context) {
        let outcome = match reply {
            Reply::Done(answer) => Outcome::Done(answer),
            // This is no definite failure: a duplicate of the request may reach that server when it leads again.
            Reply::NotLeader(_) => Outcome::Unknown,
        };
        self.complete_proposal(session.number, outcome, cx);
    }

    /// Gives each proposal a timeout. A deposed leader cannot tell whether its entries will ever be committed.
    pub(super) fn time_out_proposals(&self, cx: &mut Context) {
        for (session, _) in self.proposals.iter() {
            cx.set_timer(Timer::Request(*session), cx.params().request_timeout);
        }
    }

    pub(super) fn on_proposal_timeout(&mut self, session: u32, cx: &mut Context) {
        if let Some(Proposal { command, .. }) = self.proposals.get(&session) {
            cx.note(format_args!("no response to {}: its outcome is unknown", command.op));
        }
        self.complete_proposal(session, Outcome::Unknown, cx);
    }

    /// Ends the proposals whose entries a leader has overwritten. Their outcome is unknown, because another
    /// server may still hold such an entry, be elected, and commit it.
    pub(super) fn abandon_proposals_from(&mut self, first: Index, cx: &mut Context) {
        let is_lost = |proposal: &Proposal| proposal.index.is_some_and(|index| index >= first);
        while let Some(&(session, _)) = self.proposals.iter().find(|(_, open)| is_lost(open)) {
            self.complete_proposal(session, Outcome::Unknown, cx);
        }
    }

    /// Records the outcome of a proposal, unless it already has one.
    pub(super) fn complete_proposal(&mut self, session: u32, outcome: Outcome, cx: &mut Context) {
        let Some(proposal) = self.proposals.remove(&session) else { return };
        cx.cancel_timer(Timer::Request(session));
        cx.complete(proposal.op_id, outcome);
    }
}

/// Fails a proposal that has reached no log, and so will never take effect.
fn reject(op: Op, op_id: OpId, reason: &str, cx: &mut Context) {
    cx.note(format_args!("{reason}: {op} rejected"));
    ledger::close_operation(cx, op_id, ledger::Outcome::Rejected);
    cx.complete(op_id, Outcome::Failed);
}
