//! PreVote (dissertation 9.6): a server only starts an election once a majority says that it could win.
//!
//! Without it, a server that is cut off keeps raising its term, and deposes a healthy leader when it rejoins.
//! A pre-vote changes no term and no vote, so a failed one disturbs nobody.

use crate::raft::protocol::election::{candidacy, voter};
use crate::raft::protocol::log::{Position, Term};
use crate::raft::protocol::message::Message;
use crate::raft::protocol::server::{Role, Server};
use crate::raft::{Context, Raft, Switch};
use common::quorum::NodeSet;
use pattern::prelude::*;

impl Raft {
    /// Without the safeguard `asks_first`, servers skip the pre-vote although it is configured.
    pub(crate) fn uses_pre_vote(&self) -> bool {
        self.pre_vote == Switch::On && self.asks_first
    }
}

impl Server {
    /// Asks the other servers whether they would vote for this one in the next term.
    pub(crate) fn become_pre_candidate(&mut self, cx: &mut Context) {
        self.role = Role::PreCandidate(NodeSet::default());
        self.restart_election_timeout(cx);

        let term = cx.disk.term + 1;
        let last = cx.disk.log.last();
        cx.note(format_args!("asks whether it could win term {term}"));
        for peer in self.peers(cx.me()) {
            cx.send(peer, Message::PreVote { term, last });
        }

        // It grants its own pre-vote, which is enough for a sole voter.
        self.on_pre_vote_response(cx.me(), term, true, cx);
    }

    /// Grants a pre-vote if this server would grant the vote, and has not heard from a leader recently.
    pub(crate) fn on_pre_vote(&self, from: NodeId, asked: Term, last: Position, cx: &mut Context) {
        let candidacy = candidacy(from, asked, last);
        let granted = voter(cx).grants_pre_vote(candidacy, self.has_live_leader());
        cx.send(from, Message::PreVoteResponse { term: cx.disk.term, asked, granted });
    }

    /// Starts the real election once a majority has granted its pre-vote.
    pub(crate) fn on_pre_vote_response(
        &mut self,
        voter: NodeId,
        asked: Term,
        granted: bool,
        cx: &mut Context,
    ) {
        // In any other role, the server has started the election already or has given up.
        let Role::PreCandidate(votes) = &mut self.role else { return };

        // A pre-vote for another term is left over from an earlier attempt.
        if granted && asked == cx.disk.term + 1 {
            votes.insert(voter);
            if self.config.elects(cx.params(), *votes) {
                self.become_candidate(false, cx);
            }
        }
    }
}
