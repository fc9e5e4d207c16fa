//! Three-phase commit, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Message, State, Timer};

use pattern::prelude::*;
use properties::Audit;
use protocol::Process as Node;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, ThreePhaseCommit>;
type Cluster<'a> = pattern::declare::Cluster<'a, ThreePhaseCommit>;

params! {
    /// The parameters.
    pub struct ThreePhaseCommit {
        /// Number of participants.
        participants: u16 = 3, "Participants", in 2..=6;
        /// How long a process waits for responses before it presumes that the others have crashed.
        timeout: Duration = ms(100), "Response timeout", in ms(5)..=secs(60);
        /// How often the coordinator begins a transaction automatically; 0ms turns this off.
        every: Duration = secs(1), "A transaction every", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A coordinator that commits as soon as it has all votes can crash before the others know, and they abort.
        pre_commit = "pre-commit", "PreCommit before the first commit", breaks "agreement";
        /// Participants that can only wait for the coordinator keep their rows locked until it is back.
        termination = "termination", "Termination protocol", breaks "non-blocking";
        /// A process that was down when the others decided never learns the decision, and keeps its rows locked.
        inquiry = "inquiry", "Recovering processes ask for the decision", breaks "decided";
    }
}

metrics! {
    enum Metric {
        Undecided = "undecided";
        Committed = "committed";
        Aborted = "aborted";
    }
}

roles! {
    COORDINATOR = Role {
        name: "coordinator",
        prefix: "k",
        outline: Outline::Hexagon,
        diagram: State::DIAGRAM,
        ..Role::NODE
    };
    PARTICIPANT = Role {
        name: "participant",
        prefix: "p",
        tier: 1,
        diagram: State::DIAGRAM,
        ..Role::NODE
    };
}

/// There is one coordinator, the first node.
const THE_COORDINATOR: NodeId = NodeId(0);

inputs! {
    pub enum Input {
        /// Begins a transaction, unless one is in progress.
        Begin = "begin", for COORDINATOR;
        /// Makes the participant vote No on the next transaction.
        Refuse = "refuse", for PARTICIPANT;
    }
}

const INFO: Info = Info {
    id: "three-phase-commit",
    name: "Three-phase commit",
    family: "Distributed transactions",
    summary: "An extra phase lets participants finish a transaction without the coordinator, unless the network is partitioned.",
    question: "Can we finish without the coordinator?",
    terms: "3PC, non-blocking, atomic commit, pre-commit, termination protocol, Skeen, distributed transaction, coordinator failure, CanCommit, DoCommit, network partition",
    doc: pattern::doc!("doc.md"),
    trial: "pattern three-phase-commit timeout=50ms every=200ms",
    workload: "every=0ms",
    miniature: "pattern three-phase-commit participants=2 every=0ms\nat 1s input k0 begin",
    arrangement: Arrangement::Tiers,
    links: &[(COORDINATOR, PARTICIPANT), (PARTICIPANT, PARTICIPANT)],
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How long do processes wait for a decision? Their rows are locked for that long.
        "Undecided processes": Lines, every ms(50) => {
            "undecided", Trying, level Metric::Undecided;
        }
        /// How do transactions end? Each is counted when the coordinator learns its outcome.
        "Transactions per second": Bars, every secs(1) => {
            "committed", Good, count Metric::Committed;
            "aborted", Bad, count Metric::Aborted;
        }
    },
    ..Info::EMPTY
};

common::entry!(ThreePhaseCommit);

impl Pattern for ThreePhaseCommit {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Phases,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.participants]
    }

    fn input_kind(&self, _: NodeId, input: &Input) -> InputKind {
        match input {
            Input::Begin => InputKind::REQUEST,
            Input::Refuse => InputKind::MOMENTARY_FAULT,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; COORDINATOR | PARTICIPANT in State {
            Committable: self.pre_commit;
            Recovering -> Uncertain: self.inquiry;
        })
    }
}

impl ThreePhaseCommit {
    /// The number of processes, including the coordinator.
    fn processes(&self) -> u16 {
        1 + self.participants
    }
}
