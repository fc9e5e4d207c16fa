//! CheckQuorum and leader stickiness, two rules that belong together.
//!
//! A follower that hears from its leader ignores candidates, so that they cannot depose a working leader
//! (dissertation 4.2.3). That alone would also protect a leader that reaches too few followers to commit
//! anything, so a leader that does not hear from a quorum steps down (dissertation 6.2).

use crate::raft::protocol::leader::NOT_LEADER;
use crate::raft::protocol::message::{Extension, Message};
use crate::raft::protocol::server::{Role, Server};
use crate::raft::{Context, Raft, Reads, Switch, Timer};
use common::quorum::NodeSet;

/// The leader checks its quorum once per minimum election timeout.
pub(crate) fn schedule(cx: &mut Context) {
    let (shortest, _) = cx.params().election_timeout;
    cx.set_timer(Timer::Quorum, shortest);
}

impl Server {
    /// Steps down unless a quorum has responded since the last check.
    pub(crate) fn check_quorum(&mut self, cx: &mut Context) {
        let Role::Leader(leader) = &mut self.role else { return cx.bug(NOT_LEADER) };
        let me = NodeSet::of(cx.me());
        let heard = std::mem::replace(&mut leader.heard, me);
        if self.config.commits(cx.params(), &leader.ranking, heard) {
            return schedule(cx);
        }

        let others = cx.params().names_or(heard.without(me), "nobody");
        cx.note(format_args!("steps down: has heard from {others} for an election timeout"));
        self.step_down(cx);
    }

    /// Whether this is a RequestVote that the server ignores, whatever its term, because it has a live leader.
    /// In a leadership transfer that leader wants the election, so the request is never ignored.
    pub(crate) fn ignores_vote_request(&self, message: &Message, cx: &Context) -> bool {
        matches!(message, Message::RequestVote { by_transfer: Extension(None), .. })
            && self.in_lease(cx.params())
            && self.has_live_leader()
    }

    /// Whether the server sticks to a live leader. Lease reads rely on that too (dissertation 6.4.1), and so does a
    /// cluster whose members have changed, because removed servers keep starting elections (end of section 6).
    pub(crate) fn in_lease(&self, params: &Raft) -> bool {
        params.check_quorum == Switch::On || params.reads == Reads::Lease || self.config_index > 0
    }

    /// Counts the leader as alive for the minimum election timeout.
    pub(crate) fn mark_leader_seen(&mut self, cx: &mut Context) {
        let (shortest, _) = self.tuning.election_timeout(cx.params());
        self.leader_seen = true;
        cx.set_timer(Timer::Silence, shortest);
    }

    pub(super) fn has_live_leader(&self) -> bool {
        self.leader_seen || self.leads()
    }
}
