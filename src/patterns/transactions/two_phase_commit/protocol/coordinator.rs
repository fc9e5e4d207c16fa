//! The coordinator of two-phase commit: it collects the participants' votes, decides, and announces the decision.
//!
//! In phase 1 it sends Prepare. If all participants vote Yes, it forces a commit record to its log, which commits the
//! transaction. In phase 2 it resends Commit until all have acknowledged it, and then forgets the transaction.
//!
//! After a No or a timeout it aborts. It logs no aborts, because a transaction that it does not know counts as aborted
//! (*presumed abort*). So a crash aborts all transactions that are still in phase 1.

use super::message::{Message, Work};
use super::sets::Members;
use super::wal::Record;
use super::{Decision, Timer};
use crate::two_phase_commit::properties::Step;
use crate::two_phase_commit::{Context, Metric};
use common::spans::SpanContext;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

// The state diagram: each state has its tone, and its place in hundredths. Handlers use each transaction's `Phase`.
states! {
    pub enum State {
        Idle: Quiet at (15, 60);
        /// Waits for votes.
        Collecting: Trying at (50, 25);
        /// Waits for acknowledgements.
        Committing: Leading at (85, 60);
    }
    moves {
        Idle -> Collecting: "begin";
        Collecting -> Committing: "all vote Yes";
        Collecting -> Idle: "No vote or timeout";
        Committing -> Idle: "all acknowledged";
        Committing -> Collecting: "begin another";
    }
}

/// The volatile state of a coordinator; its commits are also in its log.
#[derive(Clone, Debug, Default, Hash)]
pub struct Coordinator {
    /// The transactions that are undecided, or committed but not acknowledged by all.
    pub(crate) open: VecMap<Tid, Transaction>,
    /// The tail of the log that is not on disk yet.
    pub(crate) unforced: Vec<Record>,
    /// What the latest event did, for the checks.
    pub(super) steps: Unhashed<Vec<Step>>,
}

#[derive(Clone, Debug, Hash)]
pub(crate) struct Transaction {
    /// The participants that store its rows.
    pub(crate) members: Members,
    pub(crate) phase: Phase,
    /// For tracing: the spans of the whole transaction, and of its current phase.
    root: SpanContext,
    span: SpanContext,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Phase {
    /// Phase 1: the coordinator waits for votes, and a client for the outcome of its request.
    Collecting { yes: Members, client: NodeId, request: u32 },
    /// The votes have timed out without the safeguard `aborts_on_error`, so there will be no decision.
    Abandoned,
    /// Phase 2 of a commit: the coordinator waits for acknowledgements.
    Committing { acked: Members },
}

impl Coordinator {
    /// Recovers from the log. A commit record without an end record means that a participant may still be in doubt.
    pub(super) fn boot(cx: &mut Context) -> Coordinator {
        // Without this safeguard, the request numbers are lost as if they had only been in memory.
        if !cx.params().keep_requests {
            cx.disk.latest_requests = VecMap::default();
        }

        let mut coordinator = Coordinator::default();
        for record in &cx.disk.log {
            match *record {
                Record::Commit(tid, members, root) => {
                    let phase = Phase::Committing { acked: Members::default() };
                    let span = SpanContext::default();
                    coordinator.open.insert(tid, Transaction { members, phase, root, span });
                }
                Record::End(tid) => _ = coordinator.open.remove(&tid),
                // Only participants write these.
                Record::Prepared(..) | Record::Committed(_) | Record::Aborted(_) => {}
            }
        }

        // Single acknowledgements are not logged, so every participant gets the commit again.
        for tid in collect(coordinator.open.iter().map(|(tid, _)| *tid)) {
            cx.note(format_args!("recovers: {tid} is committed, tells everybody again"));
            if let Some(transaction) = coordinator.open.get_mut(&tid) {
                transaction.span = transaction.root.open(cx, "commit, recovered");
            }
            coordinator.send_commit(tid, cx);
        }
        coordinator
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Begin { request, op, rows, value } => {
                let members = rows.members(cx.params());
                let work = Work { op, rows, value, members, root: SpanContext::default() };
                self.on_begin(from, request, work, cx);
            }
            Message::Vote(tid, is_yes) => self.on_vote(from, tid, is_yes, cx),
            Message::Ack(tid) => self.on_ack(from, tid, cx),
            Message::DecisionRequest(tid) => self.on_decision_request(from, tid, cx),
            // These messages are for other roles.
            Message::Outcome(..)
            | Message::Prepare(..)
            | Message::Decision(..)
            | Message::Undecided(_) => {}
        }
    }

    /// Phase 1: sends each participant its part of the work, and asks for its vote.
    fn on_begin(&mut self, client: NodeId, request: u32, work: Work, cx: &mut Context) {
        let params = cx.params();

        // A client numbers its requests in order, so this one is a duplicate, or the client has given up on it.
        let latest = cx.disk.latest_requests.get_or_insert_with(client, || 0);
        if request <= *latest {
            return;
        }
        *latest = request;

        // The counter is on disk, or a restarted coordinator would reuse an id that participants still know.
        let tid = Tid::of(cx.index(), params.coordinators, cx.disk.serial);
        cx.disk.serial += 1;

        let members = work.members;
        self.steps.0.push(Step::Began(tid, members, (client, request)));
        let root = SpanContext::begin(cx, tid.0, format_args!("{tid} writes {}", work.rows));
        let span = root.open(cx, "collect votes");

        for index in members.iter() {
            let part = Work { rows: work.rows.at(params, index), root, ..work };
            cx.send(params.participant(index), Message::Prepare(tid, part));
        }
        cx.set_timer(Timer::Vote(tid), params.vote_timeout);
        let phase = Phase::Collecting { yes: Members::default(), client, request };
        self.open.insert(tid, Transaction { members, phase, root, span });
    }

    fn on_vote(&mut self, from: NodeId, tid: Tid, is_yes: bool, cx: &mut Context) {
        let params = cx.params();
        let Some(voter) = params.participant_index(from) else {
            return cx.bug("the sender is not a participant");
        };
        let Some(transaction) = self.open.get_mut(&tid) else {
            // Presumed abort. A late Yes voter waits for the decision, while a No voter has aborted already.
            if is_yes {
                cx.send(from, Message::Decision(tid, Decision::Abort));
            }
            return;
        };
        // After phase 1 a vote changes nothing. If the voter has missed Commit, the timer resends it.
        let Phase::Collecting { yes, .. } = &mut transaction.phase else { return };

        // Each participant has its own part of the transaction, so a No is a veto. Without the safeguard `unanimity`,
        // a majority decides as if this were consensus, and the part of a No voter is lost.
        let voters = transaction.members.count();
        let needed = if params.unanimity { voters } else { voters / 2 + 1 };
        if is_yes {
            yes.insert(voter);
            if yes.count() >= needed {
                self.commit(tid, cx);
            }
        } else if params.unanimity {
            cx.note(format_args!("{tid}: {} votes No", params.name(from)));
            self.abort(tid, Members::of(voter), cx);
        }
    }

    /// Decides to commit, and begins phase 2.
    fn commit(&mut self, tid: Tid, cx: &mut Context) {
        let Some(transaction) = self.open.get_mut(&tid) else {
            return cx.bug("the transaction is not open");
        };
        cx.cancel_timer(Timer::Vote(tid));

        // This is the commit point. If the record were not on disk before the first Commit is sent, a restarted
        // coordinator would presume an abort, and tell that to the other participants.
        self.unforced.push(Record::Commit(tid, transaction.members, transaction.root));
        if cx.params().force_decision {
            cx.disk.force(&mut self.unforced);
        }

        cx.note(format_args!("commits {tid}"));
        self.steps.0.push(Step::Decided(tid, Decision::Commit));
        cx.measure(Metric::Committed, 1);
        transaction.span.close(cx, Tone::Good);
        transaction.span = transaction.root.open(cx, "commit");

        // The decision is final, so the client need not wait for the acknowledgements.
        transaction.send_outcome(Decision::Commit, cx);
        transaction.phase = Phase::Committing { acked: Members::default() };
        self.send_commit(tid, cx);
    }

    /// Sends Commit to the participants that have not acknowledged it. The timer calls this again until all have.
    pub(super) fn send_commit(&mut self, tid: Tid, cx: &mut Context) {
        let Some(transaction) = self.open.get(&tid) else {
            return cx.bug("the transaction is not open");
        };
        let Phase::Committing { acked } = transaction.phase else {
            return cx.bug("the transaction is not committed");
        };
        send_decision(transaction.members.without(acked), tid, Decision::Commit, cx);
        cx.set_timer(Timer::Ack(tid), cx.params().decision_timeout);
    }

    fn on_ack(&mut self, from: NodeId, tid: Tid, cx: &mut Context) {
        let Some(index) = cx.params().participant_index(from) else {
            return cx.bug("the sender is not a participant");
        };
        // A duplicate can arrive after the transaction has ended.
        let Some(transaction) = self.open.get_mut(&tid) else { return };
        let Phase::Committing { acked } = &mut transaction.phase else { return };
        acked.insert(index);
        if !transaction.members.without(*acked).is_empty() {
            return;
        }

        cx.cancel_timer(Timer::Ack(tid));
        transaction.close_spans(Tone::Good, cx);

        // No participant will ask again, so the coordinator may forget the transaction. The end record is not forced:
        // if a crash loses it, recovery only repeats the commit.
        self.unforced.push(Record::End(tid));
        self.open.remove(&tid);
    }

    /// Decides to abort, and forgets the transaction. The participants in `aborted` have voted No, and need no message.
    fn abort(&mut self, tid: Tid, aborted: Members, cx: &mut Context) {
        let Some(transaction) = self.open.remove(&tid) else {
            return cx.bug("the transaction is not open");
        };
        cx.cancel_timer(Timer::Vote(tid));

        self.steps.0.push(Step::Decided(tid, Decision::Abort));
        cx.measure(Metric::Aborted, 1);
        transaction.close_spans(Tone::Bad, cx);

        // Abort is neither logged nor resent. A participant that misses it asks, and gets the same answer.
        send_decision(transaction.members.without(aborted), tid, Decision::Abort, cx);
        transaction.send_outcome(Decision::Abort, cx);
    }

    /// A vote is missing. It is safe to abort, because no participant can have committed yet.
    pub(super) fn on_vote_timeout(&mut self, tid: Tid, cx: &mut Context) {
        cx.note(format_args!("{tid}: votes are missing"));
        self.steps.0.push(Step::GaveUp(tid));
        match self.open.get_mut(&tid) {
            // Without the safeguard, the timeout is an unhandled error, and the Yes voters keep their locks.
            Some(transaction) if !cx.params().aborts_on_error => {
                cx.note(format_args!("{tid}: sends neither Commit nor Abort"));
                transaction.span.close(cx, Tone::Bad);
                transaction.phase = Phase::Abandoned;
            }
            _ => self.abort(tid, Members::default(), cx),
        }
    }

    /// A participant that is in doubt asks for the decision.
    fn on_decision_request(&self, from: NodeId, tid: Tid, cx: &mut Context) {
        let response = match self.open.get(&tid).map(|transaction| transaction.phase) {
            Some(Phase::Collecting { .. } | Phase::Abandoned) => Message::Undecided(tid),
            Some(Phase::Committing { .. }) => Message::Decision(tid, Decision::Commit),
            // Presumed abort. If the transaction has committed and ended instead, the request is stale: its sender has
            // acknowledged the commit since, and ignores this response.
            None => Message::Decision(tid, Decision::Abort),
        };
        cx.send(from, response);
    }

    pub(crate) fn undecided(&self) -> impl Iterator<Item = Tid> {
        self.open
            .iter()
            .filter(|(_, transaction)| !matches!(transaction.phase, Phase::Committing { .. }))
            .map(|(tid, _)| *tid)
    }
}

impl Transaction {
    /// Responds to the client. Only phase 1 knows the client, so this must come before the phase changes.
    fn send_outcome(&self, decision: Decision, cx: &mut Context) {
        if let Phase::Collecting { client, request, .. } = self.phase {
            cx.send(client, Message::Outcome(request, decision));
        }
    }

    fn close_spans(&self, tone: Tone, cx: &mut Context) {
        self.span.close(cx, tone);
        self.root.close(cx, tone);
    }
}

fn send_decision(recipients: Members, tid: Tid, decision: Decision, cx: &mut Context) {
    for index in recipients.iter() {
        cx.send(cx.params().participant(index), Message::Decision(tid, decision));
    }
}
