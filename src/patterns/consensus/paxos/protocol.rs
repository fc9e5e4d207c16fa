//! Paxos: proposers agree on one value, although each wants another one.
//!
//! After L. Lamport, *Paxos Made Simple* (ACM SIGACT News, 2001), section 2.
//!
//! # How it works
//!
//! A **proposer** asks the **acceptors** to accept a proposal: a value with a **ballot**, a number that no other
//! proposal has. A value is **chosen** when a majority of the acceptors has accepted the same proposal.
//!
//! 1. The proposer sends Prepare with a new ballot. Each acceptor promises to accept no lower ballot, and reports the
//!    proposal that it accepted last.
//! 2. When a majority has promised, the proposer sends Accept with a value: that of the reported proposal with the
//!    highest ballot, or its own if none was reported. An acceptor accepts it unless it has promised a higher ballot.
//!
//! The proposers are also the paper's learners: the one whose proposal a majority has accepted informs the others.
//! A proposer that is rejected, or times out, waits for a random time and tries a higher ballot.
//!
//! # What it rests on
//!
//! Any two majorities have a common acceptor. So once a value is chosen, every higher ballot finds it in phase 1 and
//! proposes it again. For that, acceptors keep their promises and accepted proposals on disk, and proposers their last
//! ballot. Messages may be lost, delayed or duplicated. `doc.md` says where this differs from its source.

use super::{ACCEPTOR, Context, Input, Metric};
use common::ballot::{self, Ballot};
use common::quorum::{NodeSet, majority};
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

/// What proposers want to be chosen: `A`, `B`, and so on.
pub(super) type Value = char;

/// For statistics, all ballots of a proposer are one request, which has this key in the ledger.
const PROPOSAL: u32 = 0;

/// A value with its ballot, which the paper calls the proposal number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub(super) ballot: Ballot,
    pub(super) value: Value,
}

messages! {
    /// A message between a proposer and an acceptor, or two proposers.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// Phase 1: a proposer asks all acceptors to accept nothing with a lower ballot.
        Prepare(Ballot) = "Prepare", Wedge, Trying;
        /// An acceptor promises that, and reports the proposal that it accepted last.
        Promise(Ballot, Option<Proposal>) = "Promise", Ring, Trying;
        /// Phase 2: a proposer with the promises of a majority asks all acceptors to accept a value.
        Accept(Proposal) = "Accept", Dart, Leading;
        /// An acceptor has accepted the proposal.
        Accepted(Ballot) = "Accepted", Ring, Good;
        /// An acceptor rejects the request, and reports the higher ballot that it has promised.
        Refused(Ballot, Ballot) = "Refused", BarredRing, Bad;
        /// A proposer whose proposal was accepted by a majority informs the other proposers.
        Chosen(Value) = "Chosen", Diamond, Good;
    }
}

timers! {
    pub enum Timer {
        /// A majority has not answered in time.
        Answers = "answer timeout", ring;
        /// The proposer begins, or tries again.
        Propose = "next proposal";
    }
}

states! {
    /// The state of a proposer.
    pub enum Proposing {
        /// Has not begun, or waits before it tries again.
        Waiting: Quiet at (12, 50);
        /// Phase 1: waits for the promises of a majority.
        Preparing: Trying at (50, 14);
        /// Phase 2: waits until a majority has accepted its proposal.
        Proposing: Leading at (50, 86);
        /// Knows which value is chosen.
        Informed = "Learned": Good at (88, 50);
    }
    moves {
        Waiting -> Preparing: "new ballot"; Waiting -> Informed: "notified";
        Preparing -> Proposing: "promises"; Preparing -> Waiting: "rejected";
        Preparing -> Informed: "notified";
        Proposing -> Informed: "accepted"; Proposing -> Waiting: "rejected";
        Informed -> Preparing: "learn";
    }
}

states! {
    /// The state of an acceptor.
    pub enum Accepting {
        Free: Quiet at (15, 50);
        /// Has promised to accept nothing with a lower ballot.
        Promised: Trying at (50, 14);
        /// Has accepted the proposal with the highest number that it knows.
        Accepted: Good at (85, 50);
    }
    moves {
        Free -> Promised: "Prepare"; Free -> Accepted: "Accept";
        Promised -> Accepted: "Accept"; Accepted -> Promised: "Prepare";
    }
}

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A proposer.
    Proposer(Proposer),
    /// An acceptor, whose promise and proposal are on its disk.
    Acceptor(Accepting),
}

/// A proposer. Its current ballot is on its disk.
#[derive(Clone, Debug, Hash)]
pub struct Proposer {
    pub(super) state: Proposing,
    /// Its own value, until acceptors report another; in the end the chosen one.
    pub(super) value: Value,
    /// The acceptors that have responded in this phase.
    responses: NodeSet,
    /// The accepted proposal with the highest ballot that the promises have reported.
    reported: Option<Proposal>,
    /// Whether it has learned the chosen value before. A later ballot only confirms that.
    has_learned: bool,
}

/// What survives a crash. A handler's changes are durable before its messages are sent.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Proposer: the highest ballot that it has used or was rejected for. Acceptor: the highest that it has promised.
    pub(super) ballot: Ballot,
    /// Acceptor: the proposal that it has accepted last.
    pub(super) accepted: Option<Proposal>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        if cx.role() == ACCEPTOR {
            // Without this safeguard a crash erases the promise, so the acceptor may accept a lower ballot after all.
            if !cx.params().durable_promise {
                cx.disk.ballot = cx.disk.accepted.map_or(0, |accepted| accepted.ballot);
            }
            return Node::Acceptor(acceptor_state(cx.disk));
        }

        // Proposers start one after the other, `stagger` apart.
        cx.set_timer(Timer::Propose, cx.params().stagger * cx.index().into());
        Node::Proposer(Proposer {
            state: Proposing::Waiting,
            value: own_value(cx.me()),
            responses: NodeSet::default(),
            reported: None,
            has_learned: false,
        })
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Proposer(proposer) => proposer.on_message(from, message, cx),
            Node::Acceptor(state) => {
                match message {
                    Message::Prepare(ballot) => on_prepare(from, ballot, cx),
                    Message::Accept(proposal) => on_accept(from, proposal, cx),
                    _ => {}
                }
                *state = acceptor_state(cx.disk);
            }
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Proposer(proposer), Timer::Propose) => proposer.prepare(cx),
            (Node::Proposer(proposer), Timer::Answers) => proposer.back_off(cx),
            (Node::Acceptor(_), _) => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        let Node::Proposer(proposer) = self else { return };
        // A learner finds out which value is chosen by running another ballot (section 2.3).
        if *input == Input::Learn && proposer.state == Proposing::Informed {
            proposer.state = Proposing::Waiting;
        }
        proposer.prepare(cx);
    }
}

impl Proposer {
    fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        use self::Proposing::{Preparing, Proposing, Waiting};

        let current = cx.disk.ballot;
        match (message, self.state) {
            (Message::Promise(ballot, accepted), Preparing) if ballot == current => {
                self.on_promise(from, accepted, cx);
            }
            (Message::Accepted(ballot), Proposing) if ballot == current => {
                self.on_accepted(from, cx)
            }
            (Message::Refused(ballot, promised), Preparing | Proposing) if ballot == current => {
                // The next ballot must beat the one that the acceptor has promised.
                cx.disk.ballot = promised;
                self.back_off(cx);
            }
            (Message::Chosen(value), Waiting | Preparing | Proposing) => self.learn(value, cx),
            // The response is to an earlier ballot, or its phase is over.
            _ => {}
        }
    }

    /// Phase 1a: asks the acceptors for promises.
    fn prepare(&mut self, cx: &mut Context) {
        if self.state != Proposing::Waiting {
            return;
        }
        ledger::open(cx, PROPOSAL, Class::Request);

        // No ballot may have two values. So each proposer has its own numbers, and remembers the last one in a crash.
        cx.disk.ballot = ballot::next(cx.disk.ballot, cx.index(), cx.params().proposers);
        self.reported = None;
        self.begin_phase(Proposing::Preparing, Message::Prepare(cx.disk.ballot), cx);
    }

    /// Phase 2a: proposes a value, once a majority has promised.
    fn on_promise(&mut self, acceptor: NodeId, accepted: Option<Proposal>, cx: &mut Context) {
        let ballot_of = |proposal: Proposal| proposal.ballot;
        if accepted.map(ballot_of) > self.reported.map(ballot_of) {
            self.reported = accepted;
        }
        self.responses.insert(acceptor);
        if !self.has_quorum(cx) {
            return;
        }

        // If a lower ballot has chosen a value, or still can, it is that of the highest reported proposal. A proposer
        // that does not adopt it can get a second value chosen.
        self.value = match self.reported {
            Some(reported) if cx.params().adopts => reported.value,
            _ => own_value(cx.me()),
        };
        let proposal = Proposal { ballot: cx.disk.ballot, value: self.value };
        self.begin_phase(Proposing::Proposing, Message::Accept(proposal), cx);
    }

    /// The value is chosen once a majority has accepted it.
    fn on_accepted(&mut self, acceptor: NodeId, cx: &mut Context) {
        self.responses.insert(acceptor);
        if self.has_quorum(cx) {
            // This is sent only once. A proposer that misses it learns the value from a ballot of its own.
            for proposer in cx.peers() {
                cx.send(proposer, Message::Chosen(self.value));
            }
            self.learn(self.value, cx);
        }
    }

    fn learn(&mut self, value: Value, cx: &mut Context) {
        let has_lost = !self.has_learned && value != own_value(cx.me());
        ledger::close(cx, PROPOSAL, if has_lost { Outcome::Declined } else { Outcome::Succeeded });

        self.state = Proposing::Informed;
        self.value = value;
        self.has_learned = true;
        cx.cancel_timer(Timer::Answers);
        cx.cancel_timer(Timer::Propose);
        cx.measure(Metric::Informed, 1);
    }

    /// Abandons the ballot, and waits for a random time so that another proposer can finish. Without the safeguard,
    /// two proposers can pre-empt each other forever (section 2.4).
    fn back_off(&mut self, cx: &mut Context) {
        self.state = Proposing::Waiting;
        let longest = if cx.params().backs_off { cx.params().back_off } else { Duration::ZERO };
        let wait = cx.rng().between(Duration::ZERO, longest);
        cx.cancel_timer(Timer::Answers);
        cx.set_timer(Timer::Propose, wait);
    }

    fn begin_phase(&mut self, phase: Proposing, message: Message, cx: &mut Context) {
        self.state = phase;
        self.responses = NodeSet::default();
        for acceptor in cx.nodes(ACCEPTOR) {
            cx.send(acceptor, message);
        }
        cx.cancel_timer(Timer::Propose);
        cx.set_timer(Timer::Answers, cx.params().answer_timeout);
    }

    /// Without the safeguard one acceptor is enough, so the quorums of two ballots need not overlap.
    fn has_quorum(&self, cx: &Context) -> bool {
        let quorum = if cx.params().majorities { majority(cx.params().acceptors) } else { 1 };
        self.responses.len() >= quorum
    }
}

/// Phase 1b: an acceptor promises to accept no lower ballot, and reports what it has accepted.
fn on_prepare(proposer: NodeId, ballot: Ballot, cx: &mut Context) {
    let promised = cx.disk.ballot;
    if ballot < promised {
        return cx.send(proposer, Message::Refused(ballot, promised));
    }
    cx.disk.ballot = ballot;

    // Without this safeguard, the acceptor reports its value with the ballot that it last promised. A stale value can
    // then outrank the chosen one.
    let mut accepted = cx.disk.accepted;
    if !cx.params().tells_accepted {
        accepted = accepted.map(|proposal| Proposal { ballot: promised, ..proposal });
    }
    cx.send(proposer, Message::Promise(ballot, accepted));
}

/// Phase 2b: an acceptor accepts a proposal, unless it has promised a higher ballot.
fn on_accept(proposer: NodeId, proposal: Proposal, cx: &mut Context) {
    if proposal.ballot < cx.disk.ballot {
        return cx.send(proposer, Message::Refused(proposal.ballot, cx.disk.ballot));
    }

    // The acceptor may have missed this ballot's Prepare, so accepting counts as a promise too.
    cx.disk.ballot = proposal.ballot;
    cx.disk.accepted = Some(proposal);
    cx.send(proposer, Message::Accepted(proposal.ballot));
}

/// An acceptor's state is only for display: its handlers decide by the disk.
fn acceptor_state(disk: &Disk) -> Accepting {
    match disk.accepted {
        Some(proposal) if proposal.ballot == disk.ballot => Accepting::Accepted,
        _ if disk.ballot > 0 => Accepting::Promised,
        _ => Accepting::Free,
    }
}

/// The value that a proposer wants.
pub(super) fn own_value(proposer: NodeId) -> Value {
    char::from(b'A' + proposer.0 as u8)
}
