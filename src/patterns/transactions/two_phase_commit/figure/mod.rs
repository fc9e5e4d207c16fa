//! The figure of two-phase commit: one transaction, from the votes to each participant's outcome and locks.
//!
//! ```text
//! Phase 1     [p0 voted Yes]   [p1 voted Yes]   [p2 voted Yes]
//! Decision    [k0 commit: commit record on disk              ]
//! Phase 2     [p0 committed]   [p1 in doubt ]   [p2 blocked  ]
//! ```
//!
//! Nodes forget transactions, so this file remembers what has happened to the recent ones. [`drawing`] turns one of
//! them into boxes and arrows, and [`caption`] explains it in words.

mod caption;
mod drawing;

use super::message::Message;
use super::participant::Job;
use super::properties::{Step, lock_holder, participant, undecided_at_coordinator};
use super::sets::Members;
use super::{Cluster, Decision, TwoPhaseCommit};
use common::steps::{Recent, stalled};
use common::transaction::Tid;
use pattern::figure::{self, Figure, Illustrator};
use pattern::prelude::*;

/// An event that a node has just handled. A [`Step`] is something that it did in response.
type Handled<'a> = figure::Step<'a, TwoPhaseCommit>;

#[derive(Clone, Default)]
pub(super) struct Votes {
    transactions: Recent<Tid, Past>,
}

/// What has happened to a transaction so far.
#[derive(Clone, Default)]
struct Past {
    members: Members,
    /// The client and its request number; `None` in the empty figure before the first transaction.
    request: Option<(NodeId, u32)>,
    /// An earlier transaction for the same request.
    duplicate_of: Option<Tid>,
    voted_yes: Members,
    voted_no: Members,
    /// The participants whose vote has reached the coordinator.
    votes_received: Members,
    committed: Members,
    aborted: Members,
    /// The participants that have learned the decision from another participant.
    told_by_peer: Members,
    /// The coordinator's decision.
    decision: Option<Decision>,
    /// Whether the coordinator has restarted since the transaction began.
    has_restarted: bool,
    /// Whether the coordinator has stopped waiting for votes.
    has_given_up: bool,
}

impl Illustrator<TwoPhaseCommit> for Votes {
    fn observe(&mut self, params: &TwoPhaseCommit, cluster: &Cluster, handled: &Handled) {
        let is_open = |tid, past: &Past| Transaction { params, cluster, tid, past }.is_open();
        self.transactions.note_ends(cluster.now, &is_open);

        // Without an event, the node's steps are old ones.
        if handled.event.is_none() {
            return;
        }
        let Some(node) = cluster.node(handled.node) else { return };

        if let Some((from, Message::Vote(tid, _))) = handled.received()
            && let Some(voter) = params.participant_index(from)
            && let Some(past) = self.transactions.get_mut(*tid)
        {
            past.votes_received.insert(voter);
        }
        for step in node.steps() {
            match params.participant_index(handled.node) {
                Some(index) => {
                    self.observe_participant(index, *step, is_from_peer(params, handled))
                }
                None => self.observe_coordinator(params, handled.node, *step, cluster.now),
            }
        }
    }

    fn figure(&self, params: &TwoPhaseCommit, cluster: &Cluster) -> Figure {
        // If the shown transaction is over, the caption says why a client cannot begin another.
        let connections = (0..params.clients)
            .map(|index| (params.client(index), params.coordinator_of_client(index)));
        let stalled = stalled(cluster, connections);

        let draw = |tid, past: &Past| Transaction { params, cluster, tid, past }.draw();
        self.transactions.show("Votes and decision on", Tid(1), cluster.subject(), stalled, &draw)
    }
}

impl Votes {
    fn observe_coordinator(&mut self, params: &TwoPhaseCommit, id: NodeId, step: Step, now: Time) {
        match step {
            Step::Booted => {
                for (tid, past) in self.transactions.iter_mut() {
                    past.has_restarted |= params.coordinator(tid) == id;
                }
            }
            Step::Began(tid, members, request) => {
                let request = Some(request);
                let same = self.transactions.iter_mut().find(|(_, past)| past.request == request);
                let duplicate_of = same.map(|(earlier, _)| earlier);
                let past = Past { members, request, duplicate_of, ..Past::default() };
                self.transactions.begin(tid, past, now);
            }
            Step::GaveUp(tid) => self.transactions.update(tid, &|past| past.has_given_up = true),
            Step::Decided(tid, decision) => {
                self.transactions.update(tid, &|past| past.decision = Some(decision));
            }
            Step::Voted(..) => {}
        }
    }

    fn observe_participant(&mut self, index: u8, step: Step, is_from_peer: bool) {
        let (Step::Voted(tid, _) | Step::Decided(tid, _)) = step else { return };
        let Some(past) = self.transactions.get_mut(tid) else { return };
        match step {
            Step::Voted(_, true) => past.voted_yes.insert(index),
            Step::Voted(_, false) => past.voted_no.insert(index),
            Step::Decided(_, Decision::Commit) => past.committed.insert(index),
            Step::Decided(_, Decision::Abort) => past.aborted.insert(index),
            _ => {}
        }
        if is_from_peer && matches!(step, Step::Decided(..)) {
            past.told_by_peer.insert(index);
        }
    }
}

/// Whether the event is a decision that a participant has passed on.
fn is_from_peer(params: &TwoPhaseCommit, handled: &Handled) -> bool {
    let Some((from, Message::Decision(..))) = handled.received() else { return false };
    params.participant_index(from).is_some()
}

/// A transaction as the figure sees it: its past, and the present state of the nodes. An `index` is a participant's.
struct Transaction<'a> {
    params: &'a TwoPhaseCommit,
    cluster: &'a Cluster<'a>,
    tid: Tid,
    past: &'a Past,
}

impl Transaction<'_> {
    fn has_begun(&self) -> bool {
        self.past.request.is_some()
    }

    /// Whether a node has yet to decide. A Yes voter counts even while it is down.
    fn is_open(&self) -> bool {
        self.is_collecting()
            || self.past.voted_yes.iter().any(|index| !self.has_decided(index))
            || self.past.members.iter().any(|index| self.job(index).is_some())
    }

    fn coordinator(&self) -> NodeId {
        self.params.coordinator(self.tid)
    }

    /// Whether the coordinator is running, and has the transaction without a decision.
    fn is_collecting(&self) -> bool {
        undecided_at_coordinator(self.cluster, self.coordinator()).any(|tid| tid == self.tid)
    }

    fn has_decided(&self, index: u8) -> bool {
        self.past.committed.has(index) || self.past.aborted.has(index)
    }

    fn is_down(&self, index: u8) -> bool {
        self.cluster.node(self.params.participant(index)).is_none()
    }

    /// The transaction's state at a participant that is running and has not decided it.
    fn job(&self, index: u8) -> Option<&Job> {
        participant(self.cluster, self.params.participant(index))?.open.get(&self.tid)
    }

    /// If `waiter` waits for a lock at a participant: the transaction that holds it.
    fn blocker(&self, waiter: Tid, index: u8) -> Option<Tid> {
        let id = self.params.participant(index);
        let job = participant(self.cluster, id)?.open.get(&waiter)?;
        if job.in_doubt() { None } else { lock_holder(self.cluster, id, job.work.rows) }
    }
}
