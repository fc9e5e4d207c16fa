//! Elections: pre-votes (dissertation 9.6), candidates, and votes (5.2, 5.4.1).

use super::log::{Position, Term};
use super::message::{Extension, Message};
use super::reads::Reads;
use super::server::{Role, Server};
use super::{Context, Raft, Switch};
use common::quorum::NodeSet;
use common::voting::{Candidacy, Voter};
use pattern::prelude::*;

impl Server {
    /// The election timeout has expired: starts a pre-vote if that is enabled, and an election otherwise.
    pub(super) fn campaign(&mut self, ctx: &mut Context) {
        let me = ctx.cx.me();
        if !self.is_promotable(me) {
            // It cannot be elected. It forgets the silent leader, so that it no longer redirects clients
            // there.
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

    /// Starts an election in the next term. `by_transfer` says that the leader has asked for it.
    pub(super) fn become_candidate(&mut self, ctx: &mut Context, by_transfer: bool) {
        let me = ctx.cx.me();
        ctx.disk.term += 1;
        ctx.disk.vote = Some(me);
        let votes = NodeSet::of(me);
        self.role = Role::Candidate(votes, by_transfer);
        self.restart_election_timeout(ctx);
        let (term, last) = (ctx.disk.term, ctx.disk.log.last());
        ctx.cx.note(format_args!("starts an election for term {term}"));
        for peer in self.peers(me) {
            let by_transfer = Extension(by_transfer.then(|| Box::new(true)));
            ctx.cx.send(peer, Message::RequestVote { term, last, by_transfer });
        }
        // A single voter wins without any messages.
        if self.config.voters() == votes {
            self.become_leader(ctx, votes);
        }
    }

    /// Handles a pre-vote request. Granting it changes no state.
    pub(super) fn on_pre_vote(&self, ctx: &mut Context, from: NodeId, asked: Term, last: Position) {
        let term = ctx.disk.term;
        let candidacy = candidacy(from, asked, last);
        let granted = voter(ctx).grants_pre_vote(candidacy, self.has_live_leader());
        ctx.cx.send(from, Message::PreVoteResponse { term, asked, granted });
    }

    /// Counts a pre-vote, beginning with this server's own.
    pub(super) fn on_pre_vote_response(&mut self, ctx: &mut Context, from: NodeId, granted: bool) {
        // Otherwise it is a candidate already, or has heard from a leader.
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

    /// Counts a vote. A rejection also triggers the quorum check, which only matters if the candidate alone is
    /// a quorum.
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

    /// Whether this server ignores a vote request, even of a higher term, because it has heard from its leader
    /// within the minimum election timeout (dissertation 4.2.3 and 6.4.1). Requests of a leadership transfer
    /// are never ignored.
    pub(super) fn ignores_vote_request(&self, ctx: &Context, message: &Message) -> bool {
        let by_itself =
            matches!(message, Message::RequestVote { by_transfer: Extension(None), .. });
        by_itself && self.in_lease(ctx.rules) && self.has_live_leader()
    }

    /// Whether it honours the leader's lease by ignoring candidates. After a membership change it always does,
    /// because removed servers would keep starting elections (end of section 6).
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
