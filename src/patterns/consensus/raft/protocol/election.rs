//! Leader election (5.2, 5.4.1): Figure 2's rules for candidates, and the receiver of RequestVote.

use super::log::{Position, Term};
use super::message::{Extension, Message};
use super::server::{Role, Server};
use crate::raft::{Context, Reads, Timer};
use common::quorum::NodeSet;
use common::voting::{Candidacy, Voter};
use pattern::prelude::*;

impl Server {
    /// The timeout is random, so that one server usually times out first and the vote is not split (5.2).
    pub(super) fn restart_election_timeout(&self, cx: &mut Context) {
        let (shortest, longest) = self.tuning.election_timeout(cx.params());
        let timeout = cx.rng().between(shortest, longest);
        cx.set_timer(Timer::Election, timeout);
    }

    /// Figure 2, followers and candidates: when the election timeout elapses, start an election. Only the last
    /// branch is reached without extensions.
    pub(super) fn campaign(&mut self, cx: &mut Context) {
        if !self.is_promotable(cx.me()) {
            // A non-member cannot be elected. It forgets the silent leader, and stops sending clients there.
            self.role = Role::Follower(None);
        } else if cx.params().reads == Reads::Lease && self.leader_seen {
            // The leader may still be serving reads under its lease.
            cx.note("has promised the leader to wait");
            self.restart_election_timeout(cx);
        } else if cx.params().uses_pre_vote() {
            self.become_pre_candidate(cx);
        } else {
            self.become_candidate(false, cx);
        }
    }

    /// Figure 2, candidates: increment `currentTerm`, vote for self, reset the election timer, and send
    /// RequestVote to all other servers. `by_transfer` says that the leader has asked for this election.
    pub(super) fn become_candidate(&mut self, by_transfer: bool, cx: &mut Context) {
        let me = cx.me();
        let term = cx.disk.term + 1;
        let votes = NodeSet::of(me);
        cx.disk.term = term;
        cx.disk.vote = Some(me);
        self.role = Role::Candidate(votes, by_transfer);

        // If the vote is split, this timeout starts the next election.
        self.restart_election_timeout(cx);

        cx.note(format_args!("starts an election for term {term}"));
        let last = cx.disk.log.last();
        for peer in self.peers(me) {
            let by_transfer = Extension(by_transfer.then(|| Box::new(true)));
            cx.send(peer, Message::RequestVote { term, last, by_transfer });
        }

        // A sole voter has nobody to wait for.
        if self.config.voters() == votes {
            self.become_leader(votes, cx);
        }
    }

    /// Figure 2, RequestVote. A higher term of the candidate has already been adopted.
    pub(super) fn on_request_vote(
        &mut self,
        candidate: NodeId,
        term: Term,
        last: Position,
        cx: &mut Context,
    ) {
        // Step 1: deny if the candidate's term is lower than `currentTerm` (5.1).
        // Step 2: grant if `votedFor` is nobody or this candidate (5.2), and the candidate's log is at least as
        // up to date: its last term is higher, or it is the same and the log is at least as long (5.4.1).
        let granted = voter(cx).grants_vote(candidacy(candidate, term, last));
        if granted {
            // The vote is on disk before the response leaves, so a restart cannot lead to a second one.
            cx.disk.vote = Some(candidate);
            // The candidate gets time to win before this server competes with it.
            self.restart_election_timeout(cx);
        }
        cx.send(candidate, Message::RequestVoteResponse { term: cx.disk.term, granted });
    }

    /// Figure 2, candidates: with the votes of a majority, become the leader.
    pub(super) fn on_vote(&mut self, voter: NodeId, granted: bool, cx: &mut Context) {
        // A server that is no longer a candidate has already won or lost.
        let Role::Candidate(votes, _) = &mut self.role else { return };
        if granted {
            votes.insert(voter);
        }

        // Counting after a denial only matters if the candidate alone is a quorum.
        let votes = *votes;
        if self.config.elects(cx.params(), votes) {
            self.become_leader(votes, cx);
        }
    }
}

/// This server as a voter. Without the safeguard `up_to_date_check` it votes as if its log were empty, so a
/// candidate that lacks committed entries can win.
pub(super) fn voter(cx: &Context) -> Voter {
    let last = cx.disk.log.last();
    let end = if cx.params().up_to_date_check { (last.term, last.index) } else { (0, 0) };
    Voter { term: cx.disk.term, vote: cx.disk.vote, end }
}

pub(super) fn candidacy(candidate: NodeId, term: Term, last: Position) -> Candidacy {
    Candidacy { candidate, term, end: (last.term, last.index) }
}
