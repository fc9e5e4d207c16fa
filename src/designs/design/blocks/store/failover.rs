//! How a backup replaces a silent primary, in a new term.
//!
//! It first needs the agreement of the arbiter, or of a majority that has lost the primary too. Like Raft's pre-vote,
//! asking changes no term, so a backup that is cut off disturbs nobody. With `mode=majority` a binding vote follows,
//! which it only gets from replicas that do not have more: as in Viewstamped Replication, the last term in which a
//! replica was up to date counts first.
//!
//! An asynchronous primary with `storage=memory` that restarts before it was replaced leads again, without its data,
//! and the backups copy that. It needs a new term for its new log, so it asks for pre-votes too: otherwise that term
//! could depose a successor that it has not heard of.

use common::quorum::{NodeSet, majority};
use kernel::ids::NodeId;
use kernel::time::Duration;

use super::Handler;
use super::arbiter::Standby;
use super::replication::{Replication, Role};
use crate::blocks::terms;
use crate::model::{Election, Mode, Promote, Storage, Store};
use crate::runtime::calls::Calls;
use crate::runtime::failure::Reason;
use crate::runtime::message::Message;
use crate::runtime::meter::Meter;
use crate::runtime::timers::Timer;

/// How often a restarted primary asks whether it has been replaced.
const RESUME: Duration = Duration::secs(1);

/// The support that a backup has, as indexes of replicas.
#[derive(Clone, Debug, Default, Hash)]
pub struct Candidacy {
    /// While it asks: those that have lost the primary too.
    pub pre_votes: Option<NodeSet>,
    /// The votes for its own term.
    votes: NodeSet,
}

/// After which silence a voter agrees that the primary has failed. It may have got a heartbeat or two more than the
/// candidate.
pub fn suspicion(store: &Store) -> Duration {
    Duration(store.failover.0 / terms::HEARTBEATS * (terms::HEARTBEATS - 2))
}

impl Handler<'_, '_, '_> {
    pub(super) fn wait_for_primary(&mut self) {
        let Store { failover, replicas, election_time, .. } = *self.declared;
        let patience = terms::patience(failover, *self.term, self.replica(), replicas);
        self.cx.set_timer(Timer::Takeover, patience + election_time);
    }

    /// Takes in a higher term. An old primary loses its connections, and with them all that is not acknowledged.
    pub(super) fn adopt(&mut self, term: u32) {
        let was_resuming = self.resumes_empty(self.cx.me());
        *self.term = term;
        if was_resuming {
            // Its short timer must not pass for the silence of its successor.
            self.wait_for_primary();
        }
        if !std::mem::take(&mut self.it.role).is_primary() {
            return;
        }
        (self.it.unacknowledged, self.it.publishing) = Default::default();
        let sessions: Vec<_> = self.it.sessions.iter().map(|(handle, _)| handle).collect();
        sessions.into_iter().for_each(|handle| self.fail(handle, Reason::Reset));
        let transactions: Vec<_> = self.it.transactions.keys().copied().collect();
        transactions.into_iter().for_each(|id| self.roll_back(id));
        (self.it.locks, self.it.committing, self.it.certifier, self.it.ended) = Default::default();
        self.it.heard = self.cx.now;
        self.it.calls = Calls::new(self.cx);
        self.cx.meters.edges.iter_mut().for_each(Meter::abandon);
        self.cx.meters.lag.set(0, self.cx.now);
        self.cx.cancel_timer(Timer::Replicate);
        self.cx.cancel_timer(Timer::Stream);
        self.wait_for_primary();
    }

    /// Whether this backup may be promoted automatically.
    fn is_eligible(&self) -> bool {
        let region = |node| self.cx.model.placement.region(node);
        let primary = self.node(terms::leader(self.data.term, self.declared.replicas));
        match self.declared.promote {
            Promote::Any => true,
            Promote::Region => region(primary) == region(self.cx.me()),
            Promote::Manual => false,
        }
    }

    /// Whether a node that has lost its data is the primary all the same.
    pub(super) fn resumes_empty(&self, node: NodeId) -> bool {
        self.declared.storage == Storage::Memory
            && self.declared.mode == Mode::Async
            && node == self.node(terms::leader(*self.term, self.declared.replicas))
    }

    pub(super) fn ask_to_resume(&mut self) {
        self.request_pre_votes();
        self.cx.set_timer(Timer::Takeover, RESUME);
    }

    /// The primary has been silent for too long.
    pub(super) fn on_silence(&mut self) {
        if self.resumes_empty(self.cx.me()) {
            return self.ask_to_resume();
        }
        if !self.is_eligible() {
            return;
        }
        match self.declared.election {
            Election::Unilateral => return self.promote(),
            Election::Arbiter if self.declared.arbiter.is_some() => self.claim(),
            Election::Arbiter | Election::Majority => self.request_pre_votes(),
        }
        self.wait_for_primary();
    }

    fn request_pre_votes(&mut self) {
        let Role::Backup(_, candidacy) = &mut self.it.role else { return };
        candidacy.pre_votes = Some(NodeSet::default());
        let request = Replication::RequestPreVote { term: *self.term, has: self.data.progress() };
        self.peers().for_each(|peer| self.send(peer, request.clone()));
    }

    /// Agrees if the primary is silent here too. A backup that has more than the candidate asks for itself instead.
    pub(super) fn on_pre_vote_request(&mut self, from: NodeId, has: (u32, u64)) {
        if self.resumes_empty(from) {
            return self.send(from, Replication::PreVote(*self.term));
        }
        if self.it.role.is_primary() || self.cx.now.since(self.it.heard) < suspicion(self.declared)
        {
            return;
        }
        let own = self.data.progress();
        if own > has && self.is_eligible() {
            return self.on_silence();
        }

        // Of two that ask at the same time, only one goes on.
        let Role::Backup(_, candidacy) = &mut self.it.role else { return };
        if own < has || from < self.cx.me() {
            candidacy.pre_votes = None;
        }
        self.send(from, Replication::PreVote(*self.term));
    }

    pub(super) fn on_pre_vote(&mut self, from: NodeId) {
        let voter = self.replica_of(from);
        let Role::Backup(_, Candidacy { pre_votes: Some(pre_votes), .. }) = &mut self.it.role
        else {
            return;
        };
        pre_votes.insert(voter);
        if pre_votes.len() + 1 >= majority(self.declared.replicas) {
            self.promote();
        }
    }

    /// Takes over, or asks for the votes for that.
    pub(super) fn promote(&mut self) {
        if self.it.role.is_primary() {
            return;
        }
        self.adopt(terms::next(*self.term, self.replica(), self.declared.replicas));
        if self.declared.mode != Mode::Majority {
            return self.take_over(Standby::Awaited(self.data.last.index()));
        }
        let request = Replication::RequestVote { term: *self.term, has: self.data.progress() };
        self.peers().for_each(|peer| self.send(peer, request.clone()));
        self.wait_for_primary();
    }

    pub(super) fn take_over(&mut self, others: Standby) {
        self.cx.kernel.note(format_args!("becomes the primary of term {}", self.term));
        self.cx.tell_callers(&Message::Promoted(*self.term));
        self.lead(others);
    }

    pub(super) fn on_vote(&mut self, from: NodeId) {
        let voter = self.replica_of(from);
        let Role::Backup(_, candidacy) = &mut self.it.role else { return };
        candidacy.votes.insert(voter);
        if candidacy.votes.len() + 1 >= majority(self.declared.replicas) {
            self.take_over(Standby::Awaited(self.data.last.index()));
        }
    }

    fn replica_of(&self, node: NodeId) -> NodeId {
        NodeId(self.cx.block.index_of(node) % self.declared.replicas)
    }
}
