//! Two-phase commit: a transaction that changes rows in several places happens in all of them or
//! in none.
//!
//! After J. Gray, *Notes on Data Base Operating Systems* (1978); P. Bernstein, V. Hadzilacos and
//! N. Goodman, *Concurrency Control and Recovery in Database Systems* (1987), chapter 7, cited as
//! (7.4); and, for presumed abort, C. Mohan, B. Lindsay and R. Obermarck, *Transaction Management
//! in the R\* Distributed Database Management System* (1986).
//!
//! # How it works
//!
//! A **client** sends a transaction to its [`coordinator`]. In the first phase the coordinator
//! asks every [`participant`] that holds one of its rows to prepare. A participant locks the rows,
//! forces a prepared record to its write-ahead log ([`wal`]), and votes Yes; from then on it is
//! *in doubt*: it must be able to commit, and must be able to abort, and may do neither by itself.
//! In the second phase the coordinator decides. If all voted Yes it forces a commit record, which
//! is the moment at which the transaction is committed, and tells everybody until everybody has
//! acknowledged it. Otherwise it aborts, and forgets.
//!
//! **Presumed abort**: aborts are neither logged by the coordinator nor acknowledged. Who asks for
//! a transaction that the coordinator does not know gets the answer that it was aborted.
//!
//! **Termination**: a participant that is in doubt for too long asks the coordinator, and if that
//! does not answer the other participants. One that has decided says how; one that has not voted
//! aborts, and says so. If all are in doubt, all wait with their rows locked: the protocol is
//! blocking.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
pub mod client;
pub mod coordinator;
mod figure;
pub mod message;
pub mod participant;
pub mod properties;
pub mod sets;
pub mod wal;

pub use crate::compat::two_phase_commit::*;
use client::Client;
use coordinator::Coordinator;
use message::{Kind, Message};
use participant::Participant;
use properties::Step;
use sets::{Members, Rows};
use wal::Record;

use crate::common::client::Workload;
use crate::common::transaction::Tid;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

params! {
    /// The parameters of two-phase commit.
    pub struct TwoPhaseCommit {
        /// How many participants hold rows; a transaction writes to one row of each.
        participants: u16 = 3, "Participants", in 2..=sets::MAX_PARTICIPANTS;
        /// How many coordinators there are; each client has one of them.
        coordinators: u16 = 2, "Coordinators", in 1..=3;
        /// How many clients begin transactions, each one at a time.
        clients: u16 = 2, "Clients", in 1..=6;
        /// How many rows each participant holds; with fewer, transactions meet more often.
        rows: u16 = 2, "Rows", in 1..=sets::MAX_ROWS;
        /// How long a coordinator waits for votes before it aborts.
        vote_timeout: Duration = ms(300), "Vote timeout", in ms(5)..=secs(60);
        /// How long a transaction waits for a row before its participant votes No.
        lock_timeout: Duration = ms(200), "Lock timeout", in ms(5)..=secs(60);
        /// How long a participant is in doubt before it asks, and a coordinator lacks
        /// acknowledgements before it repeats a commit.
        decision_timeout: Duration = ms(250), "Decision timeout", in ms(5)..=secs(60);
        /// How often each client begins a transaction of its own; with 0ms, only those that it is
        /// given.
        request_every: Duration = ms(400), "A transaction every", in Duration::ZERO..=secs(60);
        /// How likely a participant is to vote No for a reason of its own.
        no_votes: Ppm = percent(0), "No votes";
    }
    safeguards {
        /// A participant that crashes after its Yes has forgotten it, and cannot commit what the
        /// others commit.
        force_vote = "force-vote", "Prepared record forced before the vote", breaks "ac1-agreement";
        /// A coordinator that crashes after the first commit is sent knows nothing of it, and tells
        /// the others that it was aborted.
        force_decision = "force-decision", "Commit record forced before the decision is sent",
            breaks "ac1-agreement";
        /// A participant that crashes after its acknowledgement is in doubt again, asks, and is told
        /// that it was aborted by a coordinator that was allowed to forget.
        force_ack = "force-ack", "Commit record forced before the acknowledgement",
            breaks "ac4-stability";
        /// A majority is enough for consensus, where all do the same; here one that cannot commit is
        /// overruled.
        unanimity = "unanimity", "All have to vote Yes", breaks "ac2-commit-validity";
        /// A participant that aborts when it has waited long enough, a heuristic decision, does so
        /// while the others commit.
        patience = "patience", "No decision by itself after a Yes", breaks "ac3-abort-validity";
        /// Aborts are sent once. A participant that misses one and does not ask keeps its rows
        /// locked for ever.
        inquiry = "inquiry", "Participants in doubt ask", breaks "decided";
        /// A coordinator that forgets in a crash which requests it has taken up begins a second
        /// transaction when a copy of one comes late.
        keep_requests = "keep-requests", "Requests on disk", breaks "begun-once";
    }
}

timers! {
    pub enum Timer {
        /// A coordinator lacks votes.
        Vote(Tid) = "vote timeout", ring;
        /// A participant is in doubt.
        Decision(Tid) = "decision timeout", ring;
        /// A participant's transaction waits for a row.
        Lock(Tid) = "lock timeout";
        /// A coordinator lacks acknowledgements.
        Ack(Tid) = "acknowledgement timeout";
        /// A client has had no answer to its request with this number.
        Request(u32) = "request timeout";
        /// A client's next transaction of its own is due.
        Workload = "next transaction";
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
        room: Room::row(5),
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
        /// Lets the participant vote No the next time it is asked.
        Refuse = "refuse", for PARTICIPANT;
    }
}

const INFO: Info = Info {
    id: "two-phase-commit",
    name: "Two-phase commit",
    family: "Distributed transactions",
    summary: "A transaction in several places happens in all of them or in none; if its coordinator fails at the wrong time, all participants wait.",
    question: "What if the coordinator dies halfway?",
    terms: "2PC, XA, atomic commit, distributed transaction, in doubt, prepared, blocking, deadlock",
    doc: pattern::doc!("doc.md"),
    trial: "pattern two-phase-commit no_votes=10% request_every=150ms",
    // A copy of a request has to be on its way for longer than a crash takes.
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
        /// Who is held up: while participants are blocked, rows stay locked and others queue.
        "Rows locked, and transactions that wait for them": Lines, every ms(100) => {
            "rows locked", Trying, level Metric::Locked;
            "waiting", Bad, level Metric::Waiting;
        }
        /// How long a row was locked: two message delays when all goes well, as long as the
        /// coordinator is away when not.
        "Lock-hold time in ms, when locks are released": Lines, every ms(250) => {
            "median", Quiet, quantile Metric::Held, 500;
            "longest", Bad, quantile Metric::Held, 1_000;
        }
        /// What gets through, and what is given up because rows or votes did not come in time.
        "Transactions decided per 250 ms": Bars, every ms(250) => {
            "committed", Good, count Metric::Committed;
            "aborted", Bad, count Metric::Aborted;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(CLIENT, COORDINATOR), (COORDINATOR, PARTICIPANT), (PARTICIPANT, PARTICIPANT)],
    ..Info::EMPTY
};

/// How a transaction ends: it takes place everywhere or nowhere.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[allow(missing_docs)]
pub enum Decision {
    Commit,
    Abort,
}

impl Decision {
    /// The decision as a verb: `commit`.
    fn verb(self) -> &'static str {
        match self {
            Decision::Commit => "commit",
            Decision::Abort => "abort",
        }
    }

    fn tone(self) -> Tone {
        match self {
            Decision::Commit => Tone::Good,
            Decision::Abort => Tone::Bad,
        }
    }
}

/// The volatile state of a running machine.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    role: RoleState,
}

impl Node {
    /// What its last event did, for the checks.
    fn steps(&self) -> &[Step] {
        match &self.role {
            RoleState::Coordinator(it) => &it.steps.0,
            RoleState::Participant(it) => &it.steps.0,
            RoleState::Client(it) => &it.steps.0,
        }
    }

    fn steps_mut(&mut self) -> &mut Vec<Step> {
        match &mut self.role {
            RoleState::Coordinator(it) => &mut it.steps.0,
            RoleState::Participant(it) => &mut it.steps.0,
            RoleState::Client(it) => &mut it.steps.0,
        }
    }

    /// The tail of its log that is not on disk yet.
    fn unforced(&self) -> &[Record] {
        match &self.role {
            RoleState::Coordinator(it) => &it.unforced,
            RoleState::Participant(it) => &it.unforced,
            RoleState::Client(_) => &[],
        }
    }
}

/// The role of a machine, with its state.
#[derive(Clone, Debug, Hash)]
enum RoleState {
    Coordinator(Coordinator),
    Participant(Participant),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The write-ahead log, up to the last record that was forced.
    log: Vec<Record>,
    /// How many transactions a coordinator has begun, or a client has asked for.
    serial: u32,
    /// A coordinator's: for each client the latest request that it has taken up.
    served: VecMap<NodeId, u32>,
}

type Context<'a, 'w> = crate::common::context::Context<'a, 'w, TwoPhaseCommit>;

impl TwoPhaseCommit {
    /// The participant with an index.
    fn participant(&self, index: u8) -> NodeId {
        NodeId(self.coordinators + u16::from(index))
    }

    /// The index of a participant; `None` for other nodes.
    fn participant_index(&self, node: NodeId) -> Option<u8> {
        let index = node.0.checked_sub(self.coordinators)?;
        (index < self.participants).then_some(index as u8)
    }

    /// The coordinator that gave a transaction its number.
    fn coordinator(&self, tid: Tid) -> NodeId {
        NodeId(tid.coordinator(self.coordinators))
    }

    /// Participants in a list: `p0 p2`.
    fn names(&self, members: Members) -> String {
        join(members.iter().map(|index| self.name(self.participant(index))), " ")
    }

    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Workload, every: self.request_every }
    }
}

impl Pattern for TwoPhaseCommit {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<TwoPhaseCommit>] = TwoPhaseCommit::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<TwoPhaseCommit>] = TwoPhaseCommit::SAFEGUARDS;
    const PROPERTIES: &'static [Property<TwoPhaseCommit>] = properties::ALL;
    const SCOPES: &'static [Scope<TwoPhaseCommit>] = TwoPhaseCommit::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<TwoPhaseCommit>> = Illustration::by::<figure::Votes>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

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

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<TwoPhaseCommit>) -> Node {
        let ctx = &mut Context::new(self, disk, cx);
        let role = match ctx.cx.role() {
            COORDINATOR => RoleState::Coordinator(Coordinator::boot(ctx)),
            PARTICIPANT => RoleState::Participant(Participant::boot(ctx)),
            _ => RoleState::Client(Client::boot(ctx)),
        };
        let mut node = Node { role };
        node.steps_mut().push(Step::Booted);
        node
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<TwoPhaseCommit>,
    ) {
        node.steps_mut().clear();
        let ctx = &mut Context::new(self, disk, cx);
        match &mut node.role {
            RoleState::Coordinator(it) => it.on_message(ctx, from, message),
            RoleState::Participant(it) => it.on_message(ctx, from, message),
            RoleState::Client(it) => it.on_message(ctx, message),
        }
    }

    fn on_timer(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        timer: Timer,
        cx: &mut Cx<TwoPhaseCommit>,
    ) {
        node.steps_mut().clear();
        let ctx = &mut Context::new(self, disk, cx);
        match (&mut node.role, timer) {
            (RoleState::Coordinator(it), Timer::Vote(tid)) => it.give_up(ctx, tid),
            (RoleState::Coordinator(it), Timer::Ack(tid)) => it.send_commit(ctx, tid),
            (RoleState::Participant(it), Timer::Lock(tid)) => it.give_up(ctx, tid),
            (RoleState::Participant(it), Timer::Decision(tid)) => it.inquire(ctx, tid),
            (RoleState::Client(it), Timer::Request(serial)) => it.give_up(ctx, serial),
            (RoleState::Client(it), Timer::Workload) => it.on_workload(ctx),
            (RoleState::Coordinator(_) | RoleState::Participant(_) | RoleState::Client(_), _) => {
                ctx.cx.bug("a timer of another role expired")
            }
        }
    }

    fn on_input(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        input: &Input,
        cx: &mut Cx<TwoPhaseCommit>,
    ) {
        node.steps_mut().clear();
        let ctx = &mut Context::new(self, disk, cx);
        match (&mut node.role, *input) {
            (RoleState::Client(it), Input::Begin(rows)) => it.ask(ctx, rows),
            (RoleState::Participant(it), Input::Refuse) => it.refuses = true,
            (RoleState::Coordinator(_) | RoleState::Participant(_), Input::Begin(_)) => {
                ctx.cx.note("begins no transactions: clients do");
            }
            (RoleState::Coordinator(_) | RoleState::Client(_), Input::Refuse) => {
                ctx.cx.note("has no vote");
            }
        }
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<TwoPhaseCommit>, id: NodeId) {
        audit.observe(self, cluster, id);
    }

    fn state(&self, node: &Node) -> u8 {
        match &node.role {
            RoleState::Coordinator(it) => it.state() as u8,
            RoleState::Participant(it) => it.state() as u8,
            RoleState::Client(it) => it.state() as u8,
        }
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match &node.role {
            RoleState::Coordinator(it) => {
                wal::show(&disk.log, &it.unforced, &mut view);
                wal::draw(&disk.log, &it.unforced, &mut view);
                it.show(self, &mut view);
            }
            RoleState::Participant(it) => {
                wal::show(&disk.log, &it.unforced, &mut view);
                it.show(self, &mut view);
            }
            RoleState::Client(it) => it.show(disk, &mut view),
        }
        view
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        wal::show(&disk.log, &[], &mut view);
        // Only coordinators have room for their log.
        if matches!(disk.log.first(), Some(Record::Commit(..))) {
            wal::draw(&disk.log, &[], &mut view);
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        message.describe(self)
    }
}
