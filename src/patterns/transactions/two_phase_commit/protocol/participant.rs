//! A participant of two-phase commit: it locks rows, votes, and carries out the coordinator's decision.
//!
//! Until it votes Yes, it may abort a transaction on its own. A Yes is a promise to commit if it is told to, so it
//! first locks the rows and forces a prepared record to its log. From then on it is *in doubt*, and holds the locks
//! until it learns the decision.
//!
//! If the decision is overdue, it runs the *cooperative termination protocol*: it asks the coordinator, and then its
//! peers. If no node that it can reach knows the decision, it is blocked, and keeps asking.

use super::message::{Message, Work};
use super::sets::{Members, Rows};
use super::wal::Record;
use super::{Decision, Timer};
use crate::two_phase_commit::properties::Step;
use crate::two_phase_commit::{Context, Metric, TwoPhaseCommit};
use common::row_locks::{RowLocks, Rows as _};
use common::spans::SpanContext;
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

// The state diagram: each state has its tone, and its place in hundredths. Handlers use each transaction's `Stage`.
states! {
    pub enum State {
        Idle: Quiet at (15, 60);
        /// In doubt.
        Prepared: Trying at (50, 25);
        /// In doubt, and no reachable node knows the decision.
        Blocked: Bad at (85, 60);
    }
    moves {
        Idle -> Prepared: "votes Yes";
        Prepared -> Idle: "decision";
        Prepared -> Blocked: "nobody knows";
        Blocked -> Idle: "decision";
        Blocked -> Prepared: "coordinator is back";
    }
}

/// The volatile state of a participant. After a crash it rebuilds its rows, locks and outcomes from its log.
#[derive(Clone, Debug, Default, Hash)]
pub struct Participant {
    /// Its index among the participants.
    pub(crate) index: u8,
    /// The committed value of each of its rows.
    pub(crate) values: Vec<u32>,
    /// The transactions that are not decided here.
    pub(crate) open: VecMap<Tid, Job>,
    /// The transactions that are decided here, with which it answers duplicates and its peers.
    pub(crate) outcomes: VecMap<Tid, Decision>,
    /// A transaction gets all its rows at once, in the order of arrival.
    locks: RowLocks<Tid, Rows>,
    /// Whether the user has told it to vote No on the next transaction.
    pub(crate) refuses: bool,
    /// The last reported values of the metrics `Locked` and `Waiting`.
    reported: [u32; 2],
    /// The tail of the log that is not on disk yet.
    pub(crate) unforced: Vec<Record>,
    /// What the latest event did, for the checks.
    pub(super) steps: Unhashed<Vec<Step>>,
}

/// No metric has this value, so the first report after a boot replaces the one from before the crash.
const UNREPORTED: u32 = u32::MAX;

/// A transaction that is not decided at this participant.
#[derive(Clone, Debug, Hash)]
pub struct Job {
    pub(crate) work: Work,
    pub(crate) stage: Stage,
    /// When it began to wait for its locks, or to be in doubt, by the participant's own clock.
    pub(crate) since: Time,
    /// The span of that wait, for tracing.
    span: SpanContext,
}

/// The stage of a transaction at a participant. It is in doubt in all but the first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// The transaction waits for its locks. The participant has not voted, and may still abort.
    Waiting,
    /// The participant holds the locks, and has voted Yes.
    Prepared,
    /// The decision is overdue, and the participant has asked the coordinator.
    Inquiring,
    /// The coordinator has not responded, so the participant has asked its peers. These peers are in doubt too.
    Asking(Members),
    /// No reachable node knows the decision. These peers are in doubt too.
    Blocked(Members),
}

impl Job {
    fn new(work: Work, stage: Stage, since: Time) -> Job {
        Job { work, stage, since, span: SpanContext::default() }
    }

    pub(crate) fn in_doubt(&self) -> bool {
        self.stage != Stage::Waiting
    }

    pub(crate) fn is_blocked(&self) -> bool {
        matches!(self.stage, Stage::Blocked(_))
    }
}

impl Participant {
    /// Recovers from the log.
    pub(super) fn boot(cx: &mut Context) -> Participant {
        let mut participant = Participant {
            index: cx.index() as u8,
            values: vec![0; usize::from(cx.params().rows)],
            reported: [UNREPORTED; 2],
            ..Participant::default()
        };
        for record in &cx.disk.log {
            participant.replay(*record, cx);
        }

        // A transaction that is prepared but not decided may still commit, so it gets its locks back before any other
        // can ask for them.
        for (tid, job) in participant.open.clone() {
            cx.note(format_args!("recovers: in doubt about {tid}, locks {}", job.work.rows));
            cx.set_timer(Timer::Decision(tid), cx.params().decision_timeout);
            participant.locks.ask(tid, job.work.rows);
            let span = job.work.root.open(cx, "in doubt, recovered");
            participant.open.insert(tid, Job { span, ..job });
        }
        participant.measure_locks(cx);
        participant
    }

    fn replay(&mut self, record: Record, cx: &Context) {
        match record {
            Record::Prepared(tid, work) => {
                self.open.insert(tid, Job::new(work, Stage::Prepared, cx.now()));
            }
            Record::Committed(tid) => {
                if let Some(job) = self.open.remove(&tid) {
                    self.write(job.work, cx.params());
                }
                self.outcomes.insert(tid, Decision::Commit);
            }
            Record::Aborted(tid) => {
                self.open.remove(&tid);
                self.outcomes.insert(tid, Decision::Abort);
            }
            // Only coordinators write these.
            Record::Commit(..) | Record::End(_) => {}
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Prepare(tid, work) => self.on_prepare(tid, work, cx),
            Message::Decision(tid, Decision::Commit) => self.on_commit(tid, cx),
            Message::Decision(tid, Decision::Abort) => self.on_abort(tid, cx),
            Message::DecisionRequest(tid) => self.on_decision_request(from, tid, cx),
            Message::Undecided(tid) => self.on_undecided(from, tid, cx),
            // These messages are for other roles.
            Message::Begin { .. } | Message::Outcome(..) | Message::Vote(..) | Message::Ack(_) => {}
        }
    }

    // Phase 1: voting.

    fn on_prepare(&mut self, tid: Tid, work: Work, cx: &mut Context) {
        let params = cx.params();
        match self.outcomes.get(&tid) {
            // The participant has voted No before, or Abort has overtaken Prepare.
            Some(Decision::Abort) => {
                return cx.send(params.coordinator(tid), Message::Vote(tid, false));
            }
            // The message is a duplicate.
            Some(Decision::Commit) => return,
            None if self.open.get(&tid).is_some() => return,
            None => {}
        }

        // Chance and the user's input stand for a database's own reasons to fail, such as a violated constraint.
        let fails = cx.rng().chance(params.no_votes);
        if std::mem::take(&mut self.refuses) || fails {
            cx.note(format_args!("cannot commit {tid}"));
            return self.vote_no(tid, cx);
        }

        self.open.insert(tid, Job::new(work, Stage::Waiting, cx.now()));
        self.locks.ask(tid, work.rows);
        self.prepare_lock_holders(cx);

        // If the rows are taken, the wait needs a timeout: no single participant can see a deadlock among several.
        if let Some(job) = self.open.get_mut(&tid)
            && job.stage == Stage::Waiting
        {
            job.span = work.root.open(cx, "wait for locks");
            cx.set_timer(Timer::Lock(tid), params.lock_timeout);
        }
        self.measure_locks(cx);
    }

    /// Votes Yes on each waiting transaction that has got its locks.
    fn prepare_lock_holders(&mut self, cx: &mut Context) {
        for (tid, _) in collect(self.locks.held()) {
            if self.open.get(&tid).is_some_and(|job| job.stage == Stage::Waiting) {
                self.vote_yes(tid, cx);
            }
        }
    }

    fn vote_yes(&mut self, tid: Tid, cx: &mut Context) {
        let params = cx.params();
        let Some(job) = self.open.get_mut(&tid) else {
            return cx.bug("the transaction is not open");
        };
        cx.cancel_timer(Timer::Lock(tid));

        // The record must be on disk before the vote is sent. Otherwise a crash loses writes that others commit.
        self.unforced.push(Record::Prepared(tid, job.work));
        if params.force_vote {
            cx.disk.force(&mut self.unforced);
        }
        job.stage = Stage::Prepared;
        job.since = cx.now();

        job.span.close(cx, Tone::Good);
        job.span = job.work.root.open(cx, "in doubt");
        self.steps.0.push(Step::Voted(tid, true));

        cx.send(params.coordinator(tid), Message::Vote(tid, true));
        cx.set_timer(Timer::Decision(tid), params.decision_timeout);
    }

    /// A No is a veto, so the participant aborts without waiting for the decision.
    fn vote_no(&mut self, tid: Tid, cx: &mut Context) {
        self.steps.0.push(Step::Voted(tid, false));
        self.decide(tid, Decision::Abort, cx);

        // The abort record is forced, so that a late or duplicate Prepare does not get a Yes after a crash.
        cx.disk.force(&mut self.unforced);
        cx.send(cx.params().coordinator(tid), Message::Vote(tid, false));
    }

    pub(super) fn on_lock_timeout(&mut self, tid: Tid, cx: &mut Context) {
        cx.note(format_args!("{tid} has waited too long for its rows"));
        self.vote_no(tid, cx);
    }

    // Phase 2: the decision, from the coordinator or from a peer.

    fn on_commit(&mut self, tid: Tid, cx: &mut Context) {
        match self.open.get(&tid) {
            // The transaction is decided here already, but the coordinator resends Commit until it has an Ack.
            _ if self.outcomes.get(&tid).is_some() => {}
            Some(job) if job.in_doubt() => {
                self.decide(tid, Decision::Commit, cx);
                // The Ack lets the coordinator forget the transaction. If a crash then lost the commit record, this
                // participant would be in doubt again, and the coordinator would presume an abort.
                if cx.params().force_ack {
                    cx.disk.force(&mut self.unforced);
                }
            }
            // A majority has committed while this participant waits for its locks. The coordinator will resend Commit.
            Some(_) => return,
            // A safeguard is off or the disk was lost, so the participant does not have the writes.
            None => {
                cx.note(format_args!("knows nothing of {tid}: its writes are lost"));
                self.decide(tid, Decision::Abort, cx);
            }
        }
        cx.send(cx.params().coordinator(tid), Message::Ack(tid));
    }

    /// An abort is neither forced nor acknowledged: if a crash loses the record, the participant asks, and is told
    /// Abort again. It is recorded even for an unknown transaction, whose Prepare may still arrive.
    fn on_abort(&mut self, tid: Tid, cx: &mut Context) {
        // A decision is final. After a commit, Abort is the presumption of a coordinator that has forgotten the transaction.
        if self.outcomes.get(&tid).is_none() {
            self.decide(tid, Decision::Abort, cx);
        }
    }

    /// Logs the decision without forcing it, carries it out, and passes the locks on.
    fn decide(&mut self, tid: Tid, decision: Decision, cx: &mut Context) {
        self.steps.0.push(Step::Decided(tid, decision));
        self.outcomes.insert(tid, decision);
        self.unforced.push(match decision {
            Decision::Commit => Record::Committed(tid),
            Decision::Abort => Record::Aborted(tid),
        });
        cx.cancel_timer(Timer::Lock(tid));
        cx.cancel_timer(Timer::Decision(tid));

        if let Some(job) = self.open.remove(&tid) {
            report_end(&job, decision, cx);
            // Rows change only on a commit, so an abort has nothing to undo.
            if decision == Decision::Commit {
                self.write(job.work, cx.params());
            }
        }

        self.locks.release(tid);
        self.prepare_lock_holders(cx);
        self.measure_locks(cx);
    }

    fn write(&mut self, work: Work, params: &TwoPhaseCommit) {
        for (slot, value) in (0..).zip(&mut self.values) {
            if Rows::one(params, self.index, slot).meets(work.rows) {
                *value = work.value;
            }
        }
    }

    // The termination protocol.

    /// The participant is in doubt, and the decision is overdue.
    pub(super) fn on_decision_timeout(&mut self, tid: Tid, cx: &mut Context) {
        let params = cx.params();
        let Some(job) = self.open.get_mut(&tid) else {
            return cx.bug("the transaction is not open");
        };

        // Without the safeguard `patience`, the participant guesses. That frees its rows, but the others may commit.
        if !params.patience {
            cx.note(format_args!("is tired of waiting and aborts {tid}: a heuristic decision"));
            self.decide(tid, Decision::Abort, cx);
            return cx.disk.force(&mut self.unforced);
        }

        job.stage = match job.stage {
            Stage::Waiting | Stage::Prepared => Stage::Inquiring,
            Stage::Inquiring => Stage::Asking(Members::default()),
            Stage::Asking(peers) | Stage::Blocked(peers) => Stage::Blocked(peers),
        };
        cx.set_timer(Timer::Decision(tid), params.decision_timeout);

        // Abort is sent only once, so without the safeguard `inquiry` a participant that has missed it waits forever.
        if !params.inquiry {
            return;
        }
        cx.send(params.coordinator(tid), Message::DecisionRequest(tid));

        // A peer that has not voted aborts when it is asked, so peers are asked only once the coordinator is silent.
        if job.stage != Stage::Inquiring {
            for peer in job.work.members.without(Members::of(self.index)).iter() {
                cx.send(params.participant(peer), Message::DecisionRequest(tid));
            }
        }
    }

    /// A peer that is in doubt asks for the decision.
    fn on_decision_request(&mut self, from: NodeId, tid: Tid, cx: &mut Context) {
        let response = match (self.outcomes.get(&tid), self.open.get(&tid)) {
            (Some(decision), _) => Message::Decision(tid, *decision),
            (None, Some(job)) if job.in_doubt() => Message::Undecided(tid),
            // The transaction cannot commit without this participant's vote, so a No settles it and frees the peer.
            (None, _) => {
                cx.note(format_args!("has not voted on {tid}, and aborts it"));
                self.vote_no(tid, cx);
                Message::Decision(tid, Decision::Abort)
            }
        };
        cx.send(from, response);
    }

    /// The coordinator or a peer does not know the decision either.
    fn on_undecided(&mut self, from: NodeId, tid: Tid, cx: &mut Context) {
        // The decision may have arrived meanwhile.
        let Some(job) = self.open.get_mut(&tid) else { return };
        if let Some(peer) = cx.params().participant_index(from) {
            if let Stage::Asking(peers) | Stage::Blocked(peers) = &mut job.stage {
                peers.insert(peer);
            }
        } else if job.in_doubt() {
            // The coordinator is reachable and has yet to decide, so the participant is not blocked.
            job.stage = Stage::Prepared;
        }
    }

    // Metrics and tracing, which do not affect the protocol.

    /// Reports the numbers of locked rows and of waiting transactions, if they have changed.
    fn measure_locks(&mut self, cx: &mut Context) {
        let locked = self.locks.held().map(|(_, rows)| rows.count()).sum();
        let waiting = self.locks.waiting().count() as u32;
        let levels = [(Metric::Locked, locked), (Metric::Waiting, waiting)];
        for ((metric, level), reported) in levels.into_iter().zip(&mut self.reported) {
            if *reported != level {
                *reported = level;
                cx.measure(metric, level);
            }
        }
    }
}

/// Closes the span of a decided transaction, and reports how long it held its locks.
fn report_end(job: &Job, decision: Decision, cx: &mut Context) {
    job.span.close(cx, if decision == Decision::Commit { Tone::Good } else { Tone::Bad });
    if job.in_doubt() {
        let held_ms = cx.now().since(job.since).0 / ms(1).0;
        cx.measure(Metric::Held, u32::try_from(held_ms).unwrap_or(u32::MAX));
    }
}
