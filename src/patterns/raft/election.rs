//! Elections: asking whether one could be won, standing for it, voting, and counting (5.2, 5.4.1;
//! the pre-vote of the dissertation's 9.6).

use super::log::{Position, Term};
use super::message::{Extension, Message};
use super::reads::Reads;
use super::server::{Role, Server};
use super::{Context, Raft, Switch};
use crate::common::quorum::NodeSet;
use crate::common::voting::{Candidacy, Voter};
use pattern::prelude::*;

impl Server {
    /// The election timeout has expired: asks whether it could win, where that is the rule, and
    /// stands for election otherwise.
    pub(super) fn campaign(&mut self, ctx: &mut Context) {
        let me = ctx.cx.me();
        if !self.is_promotable(me) {
            // It goes on waiting, and sends nobody to a leader that it does not hear.
            self.role = Role::Follower(None);
            return;
        }
        if ctx.rules.reads == Reads::Lease && self.leader_seen {
            ctx.cx.note("has promised the leader to wait");
            return self.restart_election_timeout(ctx);
        }
        if ctx.rules.pre_vote == Switch::Off || !ctx.rules.asks_first {
            return self.become_candidate(ctx, false);
        }
        self.role = Role::PreCandidate(NodeSet::default());
        self.restart_election_timeout(ctx);
        let (term, last) = (ctx.disk.term + 1, ctx.disk.log.last());
        ctx.cx.note(format_args!("asks whether it could win term {term}"));
        for peer in self.peers(me) {
            ctx.cx.send(peer, Message::PreVote { term, last });
        }
        self.on_pre_vote_response(ctx, me, true);
    }

    /// Stands for election in the next term; by transfer, if the leader has asked it to.
    pub(super) fn become_candidate(&mut self, ctx: &mut Context, by_transfer: bool) {
        let me = ctx.cx.me();
        ctx.disk.term += 1;
        ctx.disk.vote = Some(me);
        let votes = NodeSet::of(me);
        self.role = Role::Candidate(votes, by_transfer);
        self.restart_election_timeout(ctx);
        let (term, last) = (ctx.disk.term, ctx.disk.log.last());
        ctx.cx.note(format_args!("stands for term {term}"));
        for peer in self.peers(me) {
            let by_transfer = Extension(by_transfer.then(|| Box::new(true)));
            ctx.cx.send(peer, Message::RequestVote { term, last, by_transfer });
        }
        // A server that is alone has nobody to hear from.
        if self.config.voters() == votes {
            self.become_leader(ctx, votes);
        }
    }

    /// A server asks whether this one would vote for it. To say so promises nothing.
    pub(super) fn on_pre_vote(&self, ctx: &mut Context, from: NodeId, asked: Term, last: Position) {
        let term = ctx.disk.term;
        let candidacy = candidacy(from, asked, last);
        let granted = voter(ctx).grants_pre_vote(candidacy, self.has_live_leader());
        ctx.cx.send(from, Message::PreVoteResponse { term, asked, granted });
    }

    /// A server, at first this one itself, says whether it would vote for this one in the next term.
    pub(super) fn on_pre_vote_response(&mut self, ctx: &mut Context, from: NodeId, granted: bool) {
        // Otherwise it stands already, or has heard from a leader.
        let Role::PreCandidate(votes) = &mut self.role else { return };
        if granted {
            votes.insert(from);
            if self.config.elects(ctx.rules, *votes) {
                self.become_candidate(ctx, false);
            }
        }
    }

    /// A candidate asks for this server's vote. This server has adopted its term, if that is higher.
    pub(super) fn on_request_vote(
        &mut self,
        ctx: &mut Context,
        candidate: NodeId,
        asked: Term,
        last: Position,
    ) {
        let term = ctx.disk.term;
        let granted = voter(ctx).grants_vote(candidacy(candidate, asked, last));
        if granted {
            ctx.disk.vote = Some(candidate);
            self.restart_election_timeout(ctx);
        }
        ctx.cx.send(candidate, Message::RequestVoteResponse { term, granted });
    }

    /// A vote comes in. A refusal is counted too, which changes nothing as long as a quorum is
    /// more than the candidate alone.
    pub(super) fn on_vote(&mut self, ctx: &mut Context, from: NodeId, granted: bool) {
        // Otherwise it has won, or lost, already.
        let Role::Candidate(votes, _) = &mut self.role else { return };
        if granted {
            votes.insert(from);
        }
        let votes = *votes;
        if self.config.elects(ctx.rules, votes) {
            self.become_leader(ctx, votes);
        }
    }

    /// Whether this server disregards a candidate, higher term and all: it has promised its leader
    /// a minimum election timeout's time (dissertation 4.2.3 and 6.4.1). Only a candidate whom the
    /// leader itself has asked to take over is heard.
    pub(super) fn ignores_vote_request(&self, ctx: &Context, message: &Message) -> bool {
        let by_itself =
            matches!(message, Message::RequestVote { by_transfer: Extension(None), .. });
        by_itself && self.in_lease(ctx.rules) && self.has_live_leader()
    }

    /// Whether it disregards candidates while it hears a leader. Where members change it does: those
    /// who have left and do not know it stand again and again (end of section 6).
    pub(super) fn in_lease(&self, rules: &Raft) -> bool {
        rules.check_quorum == Switch::On || rules.reads == Reads::Lease || self.config_index > 0
    }

    /// Whether it has heard from the leader within the minimum election timeout, or leads.
    fn has_live_leader(&self) -> bool {
        self.leader_seen || self.leads()
    }
}

/// This server as a voter. Without the up-to-date check it votes as if its log were empty.
fn voter(ctx: &Context) -> Voter {
    let Position { term, index } = ctx.disk.log.last();
    let end = if ctx.rules.up_to_date_check { (term, index) } else { (0, 0) };
    Voter { term: ctx.disk.term, vote: ctx.disk.vote, end }
}

fn candidacy(candidate: NodeId, term: Term, last: Position) -> Candidacy {
    Candidacy { candidate, term, end: (last.term, last.index) }
}
