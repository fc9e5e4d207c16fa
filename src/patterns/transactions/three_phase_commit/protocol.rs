//! Three-phase commit: nobody commits until all know that all have voted Yes, so the participants can finish a
//! transaction after the coordinator has crashed.
//!
//! After D. Skeen, *Nonblocking Commit Protocols* (SIGMOD 1981), and P. Bernstein, V. Hadzilacos and N.
//! Goodman, *Concurrency Control and Recovery in Database Systems* (1987), section 7.5.
//!
//! # How it works
//!
//! The coordinator and the participants are **processes** that run the same code, and any of them can lead. In phase 1
//! the coordinator sends CanCommit. A process that votes Yes is **uncertain**; a No or a missing vote aborts. In phase
//! 2 the coordinator sends PreCommit, which makes a process **committable**, and collects acknowledgements. In phase 3
//! it sends DoCommit. So nobody commits while another running process is uncertain.
//!
//! **Termination.** A process that hears nothing for a while leads a new **round**, and asks all others for their
//! states. If one has decided, it adopts that decision. If one is committable, it continues with PreCommit. If all are
//! uncertain, nobody can have committed, and it aborts. Processes that do not respond are presumed to have crashed.
//!
//! **Recovery.** Only Yes votes and decisions are on disk. A restarted process cannot know what the others have decided
//! without it. It asks until one tells it, or until all processes are recovering, and then leads the termination.
//!
//! # What it rests on
//!
//! A running process must respond in time. In a network partition each side presumes that the other has crashed, and
//! one can commit while the other aborts. Three safeguards can be switched off: phase 2 (`pre_commit`), the
//! termination protocol (`termination`), and the request of a recovering process (`inquiry`).
//!
//! `doc.md` says where this differs from its sources.

use super::testimony::TRANSACTIONS;
use super::{Context, Input, Metric, THE_COORDINATOR};
use common::quorum::{self, NodeSet};
use common::transaction::Tid;
use common::unhashed::Unhashed;
use kernel::history::{Call, Outcome};
use kernel::ids::OpId;
use kernel::vec_map::VecMap;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

/// `ledger` measures the outcome and latency of requests. This is its key for the coordinator's one open transaction.
const TRANSACTION: u32 = 0;

/// The number of a round. The coordinator leads round 0. Of n processes, only process i can lead the rounds k·n + i.
pub type Round = u32;

// A `Tid` is the id of a transaction, and an `OpId` its operation in the history.
messages! {
    /// A message between processes.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// The coordinator asks the participants for their votes.
        CanCommit(Tid, Unhashed<OpId>), Wedge, Trying;
        /// A participant can commit, and will not abort on its own.
        Yes(Tid), Ring, Good;
        /// A participant cannot commit, and has aborted.
        No(Tid), BarredRing, Bad;
        /// The leader of this round announces that all have voted Yes.
        PreCommit(Tid, Round), Dart, Leading;
        /// The process knows that all have voted Yes.
        Ack(Tid, Round), Ring, Quiet;
        /// The transaction is committed.
        DoCommit(Tid), Diamond, Good;
        /// The transaction is aborted.
        DoAbort(Tid), Diamond, Bad;
        /// Termination protocol: after a timeout, a process leads a new round and asks the others for their states.
        StateRequest(Tid, Round), Wedge, Leading;
        /// Whether the process is committable.
        StateResponse(Tid, Round, bool), Ring, Trying;
        /// A recovering or blocked process asks for the decision.
        DecisionRequest(Tid), Wedge, Quiet;
        /// The process does not know the decision either, and says whether it is recovering too.
        Undecided(Tid, bool), BarredRing, Trying;
    }
}

impl Message {
    pub(super) fn tid(self) -> Tid {
        match self {
            Message::CanCommit(tid, _)
            | Message::Yes(tid)
            | Message::No(tid)
            | Message::PreCommit(tid, _)
            | Message::Ack(tid, _)
            | Message::DoCommit(tid)
            | Message::DoAbort(tid)
            | Message::StateRequest(tid, _)
            | Message::StateResponse(tid, ..)
            | Message::DecisionRequest(tid)
            | Message::Undecided(tid, _) => tid,
        }
    }

    fn decision(tid: Tid, commit: bool) -> Message {
        if commit { Message::DoCommit(tid) } else { Message::DoAbort(tid) }
    }
}

timers! {
    pub enum Timer {
        /// The leader of a round has not received all responses.
        Answer = "answer timeout", ring;
        /// The process has voted Yes and has heard nothing from the leader since.
        Silence = "silence", ring;
        /// The next transaction is due.
        Workload = "next transaction";
    }
}

states! {
    /// What a process knows of its transaction.
    pub enum State {
        /// It has none, or has decided.
        Idle: Quiet at (12, 50);
        /// Has voted Yes.
        Uncertain: Trying at (50, 14);
        /// Knows that all have voted Yes.
        Committable: Leading at (88, 50);
        /// Was down, and does not know how the transaction has ended.
        Recovering: Bad at (50, 86);
    }
    moves {
        Idle -> Uncertain: "yes";
        Uncertain -> Committable: "pre-commit"; Uncertain -> Idle: "abort";
        Committable -> Idle: "decision";
        Recovering -> Idle: "decision"; Recovering -> Uncertain: "all were down";
    }
}

/// The volatile state of a process, which takes part in one transaction at a time.
#[derive(Clone, Debug, Default, Hash)]
pub struct Process {
    pub(super) open: Option<Transaction>,
    /// The request for which it collects responses, as a leader or while it recovers.
    pub(super) poll: Option<Poll>,
    /// Whether an input has told it to vote No the next time.
    votes_no: bool,
    /// For the checks: the transaction that its latest event has decided, and the processes presumed to have crashed.
    pub(super) decided: Unhashed<Option<(Tid, NodeSet)>>,
}

/// A transaction on which the process has voted Yes, and knows no decision.
#[derive(Clone, Debug, Hash)]
pub(super) struct Transaction {
    pub(super) tid: Tid,
    op: Unhashed<OpId>,
    /// Whether the process knows that all have voted Yes.
    committable: bool,
    /// The highest round that the process has joined.
    pub(super) round: Round,
    /// Whether the process has crashed since its vote.
    pub(super) recovering: bool,
}

#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Poll {
    awaited: Awaited,
    /// The processes that have responded, and the one that asks.
    pub(super) responded: NodeSet,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Awaited {
    Votes,
    States,
    Acks,
    Decision,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the coordinator: how many transactions it has begun.
    begun: u32,
    /// The transaction on which the process has voted Yes, until it knows the decision.
    open: Option<(Tid, Unhashed<OpId>)>,
    /// True for a commit, false for an abort.
    pub(super) decisions: VecMap<Tid, bool>,
}

impl Disk {
    pub(super) fn undecided(&self) -> Option<Tid> {
        self.open.map(|(tid, _)| tid)
    }
}

impl Process {
    pub(super) fn boot(cx: &mut Context) -> Process {
        let params = cx.params();
        let is_coordinator = cx.me() == THE_COORDINATOR;
        if is_coordinator {
            cx.set_staggered(Timer::Workload, params.every);
        }

        // An open transaction is resumed, so the ledger counts it as failed only if the disk was wiped.
        ledger::survive_crashes(cx);
        let mut process = Process::default();
        let Some((tid, op)) = cx.disk.open else {
            ledger::close(cx, TRANSACTION, ledger::Outcome::Failed);
            return process;
        };

        process.open =
            Some(Transaction { tid, op, committable: false, round: 0, recovering: true });
        if is_coordinator && !params.termination {
            // Without the termination protocol only the coordinator decides, so nobody has committed.
            process.abort(cx);
        } else if params.inquiry {
            // Nobody resends a decision. Without this request, the process can stay undecided forever.
            process.poll(Awaited::Decision, cx);
        }
        process
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        self.decided = Unhashed(None);
        match input {
            Input::Begin if self.open.is_none() => self.begin(cx),
            Input::Begin => cx.note("has another transaction"),
            Input::Refuse => self.votes_no = true,
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        self.decided = Unhashed(None);
        match timer {
            Timer::Answer => self.conclude_poll(cx),
            Timer::Silence => self.on_leader_timeout(cx),
            Timer::Workload => {
                cx.set_timer(Timer::Workload, cx.params().every);
                if self.open.is_none() {
                    cx.workload("begin");
                    self.begin(cx);
                }
            }
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        use Message::*;

        self.decided = Unhashed(None);
        let tid = message.tid();

        // A decision is final. A process that still leads or asks has missed it.
        if let Some(&commit) = cx.disk.decisions.get(&tid) {
            if matches!(message, PreCommit(..) | StateRequest(..) | DecisionRequest(_)) {
                cx.send(from, Message::decision(tid, commit));
            }
            return;
        }

        match (message, self.open.as_mut().filter(|open| open.tid == tid)) {
            (DoCommit(_), _) => self.learn(tid, true, cx),
            (DoAbort(_), _) => self.learn(tid, false, cx),
            (CanCommit(_, op), None) => self.on_can_commit(from, tid, op, cx),
            // This process has not voted Yes, so nobody can have committed. It aborts, and will never vote Yes.
            (_, None) => {
                self.learn(tid, false, cx);
                cx.send(from, DoAbort(tid));
            }
            // A leader of an earlier round is ignored, or it could change a state that was reported to a later one.
            (PreCommit(_, round), Some(open)) if round >= open.round => {
                open.round = round;
                // A recovering process acknowledges, but does not become committable.
                open.committable = !open.recovering;
                cx.send(from, Ack(tid, round));
                self.follow(cx);
            }
            (StateRequest(_, round), Some(open)) if round > open.round => {
                open.round = round;
                cx.send(from, StateResponse(tid, round, open.committable));
                self.follow(cx);
            }
            (DecisionRequest(_), Some(open)) => cx.send(from, Undecided(tid, open.recovering)),
            (_, Some(_)) => self.on_response(from, message, cx),
        }
    }

    /// Phase 1: the coordinator votes Yes itself, and asks the participants.
    fn begin(&mut self, cx: &mut Context) {
        cx.disk.begun += 1;
        let tid = Tid(cx.disk.begun);
        ledger::open(cx, TRANSACTION, Class::Write);
        let op = Unhashed(ledger::internal(cx, Call::Add(TRANSACTIONS, tid.0)));
        self.vote_yes(tid, op, cx);
        self.poll(Awaited::Votes, cx);
    }

    /// A participant votes No while it has another transaction. It then knows the decision, because a No is a veto.
    fn on_can_commit(&mut self, from: NodeId, tid: Tid, op: Unhashed<OpId>, cx: &mut Context) {
        if std::mem::take(&mut self.votes_no) || self.open.is_some() {
            self.learn(tid, false, cx);
            cx.send(from, Message::No(tid));
        } else {
            self.vote_yes(tid, op, cx);
            cx.send(from, Message::Yes(tid));
            await_leader(cx);
        }
    }

    /// The vote goes to disk, because from now on the others may commit, even while this process is down.
    fn vote_yes(&mut self, tid: Tid, op: Unhashed<OpId>, cx: &mut Context) {
        cx.disk.open = Some((tid, op));
        self.open = Some(Transaction { tid, op, committable: false, round: 0, recovering: false });
        cx.measure(Metric::Undecided, 1);
    }

    /// Sends a request to all other processes, and waits until all have responded or the timeout expires.
    fn poll(&mut self, awaited: Awaited, cx: &mut Context) {
        let Some(Transaction { tid, op, round, .. }) = self.open else {
            return cx.bug("no transaction is open");
        };
        let request = match awaited {
            Awaited::Votes => Message::CanCommit(tid, op),
            Awaited::Acks => Message::PreCommit(tid, round),
            Awaited::States => Message::StateRequest(tid, round),
            Awaited::Decision => Message::DecisionRequest(tid),
        };
        self.poll = Some(Poll { awaited, responded: NodeSet::of(cx.me()) });
        broadcast(request, cx);
        cx.cancel_timer(Timer::Silence);
        cx.set_timer(Timer::Answer, cx.params().timeout);
    }

    fn on_response(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        let (Some(open), Some(poll)) = (&mut self.open, &mut self.poll) else { return };
        match (poll.awaited, message) {
            (Awaited::Votes, Message::No(_)) => return self.abort(cx),
            (Awaited::Votes, Message::Yes(_)) => {}
            (Awaited::Acks, Message::Ack(_, round)) if round == open.round => {}
            (Awaited::States, Message::StateResponse(_, round, committable))
                if round == open.round =>
            {
                open.committable |= committable;
            }
            // Only recovering processes count: one that has stayed up will reach the decision by itself.
            (Awaited::Decision, Message::Undecided(_, recovering)) if recovering => {}
            // The other messages are late or duplicates.
            _ => return,
        }
        poll.responded.insert(from);
        if poll.responded.len() == cx.params().processes() {
            self.conclude_poll(cx);
        }
    }

    /// Continues with the responses that have arrived. The other processes are presumed to have crashed.
    fn conclude_poll(&mut self, cx: &mut Context) {
        let (Some(open), Some(poll)) = (&mut self.open, self.poll) else {
            return cx.bug("it leads no transaction");
        };
        let missing = quorum::first(cx.params().processes()).without(poll.responded);
        match poll.awaited {
            Awaited::Votes if missing.is_empty() => self.pre_commit(cx),
            Awaited::Votes => self.abort(cx),
            // Phase 3. All have voted Yes, so a crashed process can commit when it recovers.
            Awaited::Acks => self.decide(true, missing, cx),
            // A crashed process may have committed, so the others must do the same.
            Awaited::States if open.committable => self.pre_commit(cx),
            // Nobody commits while a running process is uncertain, so it is safe to abort.
            Awaited::States => self.decide(false, missing, cx),
            // All processes were down, and none has decided.
            Awaited::Decision if missing.is_empty() => {
                open.recovering = false;
                self.start_termination(cx);
            }
            // A missing process may know the decision, or still reach one.
            Awaited::Decision => self.poll(Awaited::Decision, cx),
        }
    }

    /// Phase 2: the leader knows that all have voted Yes, and tells the others before anybody commits.
    fn pre_commit(&mut self, cx: &mut Context) {
        // Without the safeguard, a leader can commit and crash while all others are uncertain, and they abort.
        if !cx.params().pre_commit {
            return self.decide(true, NodeSet::default(), cx);
        }
        if let Some(open) = &mut self.open {
            open.committable = true;
        }
        self.poll(Awaited::Acks, cx);
    }

    /// An abort that is safe whether or not the other processes are running.
    fn abort(&mut self, cx: &mut Context) {
        self.decide(false, NodeSet::default(), cx);
    }

    /// Decides for all, and announces that once. A process that misses the message times out, and asks.
    fn decide(&mut self, commit: bool, presumed_crashed: NodeSet, cx: &mut Context) {
        let Some(Transaction { tid, .. }) = self.open else {
            return cx.bug("no transaction is open");
        };
        broadcast(Message::decision(tid, commit), cx);
        self.learn(tid, commit, cx);
        self.decided = Unhashed(Some((tid, presumed_crashed)));
    }

    /// Writes a decision to disk, and ends the transaction if it is the open one.
    fn learn(&mut self, tid: Tid, commit: bool, cx: &mut Context) {
        cx.disk.decisions.insert(tid, commit);
        self.decided = Unhashed(Some((tid, NodeSet::default())));

        let Some(open) = self.open.take_if(|open| open.tid == tid) else { return };
        cx.disk.open = None;
        self.poll = None;
        cx.cancel_timer(Timer::Answer);
        cx.cancel_timer(Timer::Silence);
        cx.measure(Metric::Undecided, 0);
        if cx.me() == THE_COORDINATOR {
            report_outcome(open.op.0, commit, cx);
        }
    }

    /// Another process leads, so this one stops leading. A recovering process keeps asking for the decision.
    fn follow(&mut self, cx: &mut Context) {
        if self.state() != State::Recovering {
            self.poll = None;
            cx.cancel_timer(Timer::Answer);
            await_leader(cx);
        }
    }

    fn on_leader_timeout(&mut self, cx: &mut Context) {
        let Some(open) = &self.open else { return cx.bug("no transaction is open") };
        if cx.params().termination {
            self.start_termination(cx);
        } else {
            // Without the safeguard, the process blocks until the coordinator responds, as in two-phase commit.
            cx.send(THE_COORDINATOR, Message::DecisionRequest(open.tid));
            await_leader(cx);
        }
    }

    /// Takes over without an election, in a higher round that no other process can lead.
    fn start_termination(&mut self, cx: &mut Context) {
        let processes = Round::from(cx.params().processes());
        if let Some(open) = &mut self.open {
            open.round = (open.round / processes + 1) * processes + Round::from(cx.me().0);
        }
        self.poll(Awaited::States, cx);
    }

    pub(super) fn state(&self) -> State {
        match &self.open {
            None => State::Idle,
            Some(open) if open.recovering => State::Recovering,
            Some(open) if open.committable => State::Committable,
            Some(_) => State::Uncertain,
        }
    }
}

/// The timeout grows with the node's id, so that two processes seldom take over at the same time.
fn await_leader(cx: &mut Context) {
    cx.set_timer(Timer::Silence, cx.params().timeout * (2 + u64::from(cx.me().0)));
}

fn broadcast(message: Message, cx: &mut Context) {
    for other in quorum::first(cx.params().processes()).without(NodeSet::of(cx.me())).iter() {
        cx.send(other, message);
    }
}

/// Bookkeeping for the ledger, the history and the chart.
fn report_outcome(op: OpId, commit: bool, cx: &mut Context) {
    let outcome = if commit { Outcome::Done(None) } else { Outcome::Failed };
    ledger::close(cx, TRANSACTION, (&outcome).into());
    cx.complete(op, outcome);
    cx.measure(if commit { Metric::Committed } else { Metric::Aborted }, 1);
}
