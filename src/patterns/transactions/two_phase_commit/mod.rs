//! Two-phase commit, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
pub mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Decision, Disk, Node, Timer};
pub use protocol::{client, coordinator, message, participant, sets, wal};

use common::transaction::Tid;
use message::{Kind, Message};
use pattern::prelude::*;
use properties::Audit;
use sets::Rows;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, TwoPhaseCommit>;
type Cluster<'a> = pattern::declare::Cluster<'a, TwoPhaseCommit>;

params! {
    /// The parameters of two-phase commit.
    pub struct TwoPhaseCommit {
        /// Number of participants; each automatic transaction writes one row at each of them.
        participants: u16 = 3, "Participants", in 2..=sets::MAX_PARTICIPANTS;
        /// Number of coordinators; each client uses one of them.
        coordinators: u16 = 2, "Coordinators", in 1..=3;
        /// Number of clients; each runs one transaction at a time.
        clients: u16 = 2, "Clients", in 1..=6;
        /// Rows per participant; fewer rows mean more lock conflicts.
        rows: u16 = 2, "Rows", in 1..=sets::MAX_ROWS;
        /// How long a coordinator waits for votes before it aborts.
        vote_timeout: Duration = ms(300), "Vote timeout", in ms(5)..=secs(300);
        /// How long a transaction waits for a row lock before its participant votes No.
        lock_timeout: Duration = ms(200), "Lock timeout", in ms(5)..=secs(60);
        /// How long an in-doubt participant waits before it asks for the decision, and a coordinator before it
        /// resends an unacknowledged commit.
        decision_timeout: Duration = ms(250), "Decision timeout", in ms(5)..=secs(300);
        /// How often each client begins a transaction automatically; 0ms turns this off.
        request_every: Duration = ms(400), "A transaction every", in Duration::ZERO..=secs(60);
        /// The probability that a participant votes No for a reason of its own.
        no_votes: Ppm = percent(0), "No votes";
    }
    // Switches that are on by default: the field, its key, its label, and the property that breaks without it.
    safeguards {
        /// A participant that crashes after voting Yes forgets its vote, and cannot commit with the others.
        force_vote = "force-vote", "Prepared record forced before the vote", breaks "ac1-agreement";
        /// A coordinator that crashes after sending the first Commit forgets its decision, and reports an abort to
        /// the other participants.
        force_decision = "force-decision", "Commit record forced before the decision is sent",
            breaks "ac1-agreement";
        /// A participant that crashes after acknowledging is in doubt again. The coordinator has forgotten the
        /// transaction, and presumes an abort.
        force_ack = "force-ack", "Commit record forced before the acknowledgement",
            breaks "ac4-stability";
        /// A majority is enough for consensus, but here it overrules a participant that cannot commit.
        unanimity = "unanimity", "Unanimous vote", breaks "ac2-commit-validity";
        /// A participant that aborts on a timeout, which is a heuristic decision, can do so while the others
        /// commit.
        patience = "patience", "No heuristic decisions", breaks "ac3-abort-validity";
        /// Abort is sent only once. A participant that misses it and never asks holds its locks forever.
        inquiry = "inquiry", "In-doubt participants ask for the decision", breaks "decided";
        /// A coordinator that forgets its requests in a crash begins a second transaction when a duplicate arrives.
        keep_requests = "keep-requests", "Request ids on disk", breaks "begun-once";
        /// A coordinator that only reports the error when a vote times out sends neither Commit nor Abort, so the
        /// participants that voted Yes hold their locks forever.
        aborts_on_error = "abort-on-error", "Abort after an error in phase 1", breaks "decided";
    }
}

metrics! {
    pub enum Metric {
        Locked = "rows locked";
        Waiting = "transactions waiting for locks";
        /// How long a transaction had locked its rows.
        Held = "lock-hold time", "ms";
        Committed = "committed";
        Aborted = "aborted";
    }
}

roles! {
    COORDINATOR = Role {
        name: "coordinator",
        prefix: "k",
        tier: 1,
        room: Room::row(4),
        diagram: coordinator::State::DIAGRAM,
        ..Role::NODE
    };
    PARTICIPANT = Role {
        name: "participant",
        prefix: "p",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: participant::State::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Begins a transaction that writes these rows; a, b, c are the first rows of p0, p1, p2.
        Begin(Rows) = "begin a b", for CLIENT;
        /// Makes the participant vote No on the next transaction.
        Refuse = "refuse", for PARTICIPANT;
    }
}

const INFO: Info = Info {
    id: "two-phase-commit",
    name: "Two-phase commit",
    family: "Distributed transactions",
    summary: "A transaction commits at every participant or at none, but they all block if the coordinator fails after the vote.",
    question: "What if the coordinator dies halfway?",
    terms: "2PC, XA, atomic commit, distributed transaction, in-doubt transaction, prepared transaction, blocking, deadlock, coordinator crashed, locks held, stuck transaction, heuristic decision, presumed abort, write-ahead log, JTA, MSDTC",
    doc: pattern::doc!("doc.md"),
    trial: "pattern two-phase-commit no_votes=10% request_every=150ms",
    // A duplicate request must stay in flight while its coordinator crashes and restarts.
    trials: &[(
        "keep-requests",
        "pattern two-phase-commit request_every=150ms\nnetwork latency=10..400ms duplication=50%",
    )],
    workload: "request_every=0ms",
    miniature: "\
pattern two-phase-commit participants=2 coordinators=1 clients=1 rows=1 request_every=0ms
at 1s input c0 begin a b",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// While participants are blocked, rows stay locked and other transactions queue.
        "Locked rows and waiting transactions": Lines, every ms(100) => {
            "rows locked", Trying, level Metric::Locked;
            "waiting", Bad, level Metric::Waiting;
        }
        /// How long a row was locked: normally two message delays, but as long as the outage if the coordinator
        /// fails.
        "Lock hold time, in ms": Lines, every ms(250) => {
            "median", Quiet, quantile Metric::Held, 500;
            "longest", Bad, quantile Metric::Held, 1_000;
        }
        /// How many transactions commit, and how many abort because of a No or a timeout.
        "Transactions decided per 250 ms": Bars, every ms(250) => {
            "committed", Good, count Metric::Committed;
            "aborted", Bad, count Metric::Aborted;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, COORDINATOR), (COORDINATOR, PARTICIPANT), (PARTICIPANT, PARTICIPANT)],
    ..Info::EMPTY
};

common::entry!(TwoPhaseCommit);

impl Pattern for TwoPhaseCommit {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Votes,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.coordinators, self.participants, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match text.split_once(' ') {
            None if text == "refuse" => Ok(Input::Refuse),
            Some(("begin", rows)) => Rows::parse(rows, self).map(Input::Begin),
            Some(_) | None => Err(Input::unknown(text)),
        }
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Begin(_) => InputKind::REQUEST,
            Input::Refuse => InputKind::MOMENTARY_FAULT,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; PARTICIPANT in participant::State {
            Blocked: self.patience;
        })
    }
}

/// Nodes are numbered in the order of the topology. An index counts only the nodes of one role.
impl TwoPhaseCommit {
    fn participant(&self, index: u8) -> NodeId {
        NodeId(self.coordinators + u16::from(index))
    }

    /// `None` if the node is not a participant.
    fn participant_index(&self, node: NodeId) -> Option<u8> {
        let index = node.0.checked_sub(self.coordinators)?;
        (index < self.participants).then_some(index as u8)
    }

    fn client(&self, index: u16) -> NodeId {
        NodeId(self.coordinators + self.participants + index)
    }

    /// The coordinator that began a transaction.
    fn coordinator(&self, tid: Tid) -> NodeId {
        NodeId(tid.coordinator(self.coordinators))
    }

    /// The coordinator to which a client sends all its requests.
    fn coordinator_of_client(&self, index: u16) -> NodeId {
        NodeId(index % self.coordinators)
    }
}

impl Rows {
    /// Reads `a b c`; the error lists the existing rows.
    pub fn parse(text: &str, params: &TwoPhaseCommit) -> Result<Rows, String> {
        let count = params.participants * params.rows;
        let mut rows = Rows::default();
        for word in text.split(' ') {
            let Some(row) = (0..count).map(Rows::nth).find(|row| row.to_string() == word) else {
                let last = Rows::nth(count - 1);
                return Err(format!("“{word}” is not a row: there are a to {last}"));
            };
            rows = rows.with(row);
        }
        Ok(rows)
    }
}
