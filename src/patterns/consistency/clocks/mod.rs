//! Clocks and timestamps: wall, Lamport, vector and hybrid logical clocks and TrueTime stamp the same writes.
//!
//! Every node has a replica of one register and accepts writes. It stamps each with all its clocks (`stamps`), and
//! sends it to the others until they acknowledge it. A replica keeps the write with the highest timestamp by the
//! clock that the scenario chooses; with vector clocks it keeps all concurrent writes.
//!
//! With TrueTime a write stays invisible until its timestamp has certainly passed: the *commit wait* of Corbett et
//! al. 2012, section 4.1.2. With Snowflake ids a node rejects writes while its clock is behind its last id.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod stamps;
mod testimony;

use common::client::Workload;
use common::queue::Queue;
use common::quorum::NodeSet;
use common::truetime::{Interval, beyond_uncertainty};
use common::unhashed::Unhashed;
use kernel::action::Action;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::clients::{Evidence, Testimony};
use pattern::ledger;
use pattern::prelude::*;
use stamps::{Logical, Snowflake, Write};

params! {
    /// The parameters.
    pub struct Clocks {
        /// How many nodes have a replica of the register.
        nodes: u16 = 3, "Nodes", in 2..=5;
        /// The clock whose timestamps decide which write wins.
        clock: Clock = Clock::Hybrid, "Writes are ordered by";
        /// How far a clock may be from the true time, as TrueTime assumes. In Spanner it is a few milliseconds.
        uncertainty: Duration = ms(100), "TrueTime uncertainty (ε)", in ms(1)..=secs(5);
        /// The unit of the time in a Snowflake id.
        tick: Duration = ms(1), "Snowflake tick", in ms(1)..=secs(1);
        /// How often each node writes; with 0ms, only on request.
        every: Duration = secs(2), "Write interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A logical clock that ignores the timestamps it receives can order an effect before its cause.
        merges = "receive-rule", "Receive rule", breaks "causality";
        /// If a write is acknowledged before its TrueTime timestamp has passed, a later one can get an earlier
        /// timestamp.
        waits = "commit-wait", "Commit wait", breaks "external-consistency";
        /// A Snowflake generator that follows its clock backwards issues the same ids again.
        checks_clock = "clock-check", "Backward clock check", breaks "unique-ids";
        /// A generator that forgets its last id in a restart cannot tell that its clock was set back.
        saves_id = "saved-id", "Last id on disk", breaks "unique-ids";
        /// A generator that resets its sequence when it rejects a request repeats the ids of its last tick.
        keeps_sequence = "sequence-kept", "Sequence kept on rejection", breaks "unique-ids";
    }
}

choices! {
    /// A source of timestamps.
    pub enum Clock {
        /// The time of day on the node that accepts the write.
        Wall = "wall";
        /// A counter that jumps past every timestamp that the node receives.
        Lamport = "lamport";
        /// A counter for each node, which detects concurrent writes.
        Vector = "vector";
        /// A hybrid logical clock: the highest wall-clock time that the node has seen, and a counter.
        Hybrid = "hybrid";
        /// The upper end of an interval that contains the true time, with commit wait.
        TrueTime = "truetime";
        /// An id made of the wall-clock time, the node's number and a sequence number.
        Snowflake = "snowflake";
    }
}

/// A write on its way to another replica.
#[derive(Clone, Debug, Hash)]
pub struct Stamped(Write);

messages! {
    /// A message between replicas.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A node sends its write with the timestamps to the others, and repeats it until they acknowledge it.
        Replicate(Stamped) = "Replicate", Dart, Leading;
        /// A replica has received the write with this number, whether or not it kept it.
        Ack(u32) = "Ack", Ring, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// The next write is due.
        Write = "next write";
        /// The timestamp of the oldest waiting write has passed.
        CommitWait = "commit wait", ring;
        /// A replica has not acknowledged the last write.
        Resend = "resend";
    }
}

states! {
    /// The state of a node.
    pub enum State {
        Ready: Quiet at (20, 50);
        /// Holds a write back until its timestamp has certainly passed.
        Waiting: Trying at (80, 50);
    }
    moves {
        Ready -> Waiting: "write";
        Waiting -> Ready: "timestamp passed";
    }
}

metrics! {
    enum Metric {
        Kept = "writes kept";
        Discarded = "writes discarded";
        Rejected = "writes rejected";
    }
}

roles! { NODE = Role { diagram: State::DIAGRAM, ..Role::NODE }; }

inputs! {
    pub enum Input {
        /// A user of this node writes a new value to the register.
        Write = "write", for NODE;
    }
}

/// What the history calls the register.
const REGISTER: Key = Key(b'x');

/// How long a node waits for an acknowledgement.
const RESEND: Duration = secs(1);

/// Ticks are long, so that a clock that was set back comes to one that has an id.
const SNOWFLAKE_TRIAL: &str = "pattern clocks nodes=2 clock=snowflake tick=500ms every=200ms";

const INFO: Info = Info {
    id: "clocks",
    name: "Clocks and timestamps",
    family: "Consistency and replication",
    summary: "Wall, Lamport, vector and hybrid logical clocks and TrueTime stamp the same writes, and disagree \
              about their order.",
    question: "Can a later write lose to an earlier one?",
    terms: "clock skew, NTP, last writer wins, last write wins, LWW, Lamport timestamp, vector clock, HLC, \
            happens before, TrueTime, Spanner, commit wait, external consistency, CockroachDB, Snowflake id, \
            duplicate id",
    doc: pattern::doc!("doc.md"),
    trial: "pattern clocks every=300ms",
    trials: &[
        (
            "commit-wait",
            "pattern clocks clock=truetime every=300ms\nat 0s clock n0 offset=+90ms\n\
             at 0s clock n1 offset=-90ms",
        ),
        ("clock-check", SNOWFLAKE_TRIAL),
        ("saved-id", SNOWFLAKE_TRIAL),
        ("sequence-kept", SNOWFLAKE_TRIAL),
    ],
    workload: "every=0ms",
    miniature: "pattern clocks nodes=2 every=0ms\nat 1s input n0 write\nat 1s input n1 write",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// What happens to writes? A discarded one was acknowledged, but its own node had a higher timestamp already.
        "Writes per 500 ms": Bars, every ms(500) => {
            "kept", Good, count Metric::Kept;
            "discarded", Bad, count Metric::Discarded;
            "rejected", Trying, count Metric::Rejected;
        }
    },
    ..Info::EMPTY
};

/// What survives a crash, which is everything.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    clocks: Logical,
    last_id: Option<Snowflake>,
    /// The last write that the node has stamped, and the last that it has acknowledged to its user.
    stamped: Option<Write>,
    acknowledged: Option<Write>,
    /// The writes in commit wait, the oldest first.
    waiting: Vec<Write>,
    /// Their operations in the history.
    operations: Unhashed<Queue<OpId>>,
    /// How many writes its user has asked for, which gives each a value of its own.
    requests: Unhashed<u32>,
    /// The writes that no other has replaced. There are several only with vector clocks.
    register: Vec<Write>,
    /// The node's own write with the highest timestamp, and the replicas that have received it.
    outbox: Option<(Write, NodeSet)>,
}

impl Disk {
    /// Whether the register has this write, or one that replaces it.
    fn covers(&self, clock: Clock, write: &Write) -> bool {
        self.register.iter().any(|it| clock.covers(it, write))
    }

    /// Last writer wins. Returns whether the register has changed.
    fn store(&mut self, clock: Clock, write: &Write, cx: &mut Cx<Clocks>) -> bool {
        testimony::witness_store(clock, cx, &self.register, write);
        let wins = !self.covers(clock, write);
        if wins {
            self.register.retain(|it| !clock.covers(write, it));
            let index = self.register.partition_point(|it| it.node < write.node);
            self.register.insert(index, write.clone());
        }
        wins
    }

    /// The value of the register.
    fn value(&self) -> String {
        match self.register.is_empty() {
            true => "empty".into(),
            false => join(self.register.iter().map(Write::to_string), " "),
        }
    }

    fn state(&self) -> State {
        if self.waiting.is_empty() { State::Ready } else { State::Waiting }
    }
}

common::entry!(Clocks);

impl Pattern for Clocks {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Clocks>] = Clocks::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Clocks>] = Clocks::SAFEGUARDS;
    const UNUSED: &'static [Unused] = &[
        Unused::unless("clock", &["snowflake"]).params(&["tick"]).safeguards(&[
            "clock-check",
            "saved-id",
            "sequence-kept",
        ]),
        Unused::unless("clock", &["truetime"]).safeguards(&["commit-wait"]),
    ];
    const PROPERTIES: &'static [Property<Clocks>] = properties::PROPERTIES;
    const SCOPES: &'static [Scope<Clocks>] = Clocks::SCOPES;
    const CHECKS_MESSAGES: bool = true;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Clocks>> = Illustration::by::<figure::Timestamps>();

    type Node = State;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = properties::Audit;

    fn excludes(&self, fault: &Action) -> Option<String> {
        beyond_uncertainty(self.uncertainty, fault).filter(|_| self.clock == Clock::TrueTime)
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Clocks>) -> State {
        // Writes in their commit wait are on the disk.
        ledger::survive_crashes(cx);
        if !self.saves_id {
            disk.last_id = None;
        }
        self.workload().start(cx);
        replicate(disk, cx);
        self.commit(disk, cx);
        disk.state()
    }

    fn on_message(
        &self,
        _: &mut State,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Clocks>,
    ) {
        match message {
            Message::Replicate(Stamped(write)) => {
                if self.merges {
                    disk.clocks.merge(&write.logical);
                }
                disk.clocks.tick(cx.me(), cx.now());
                disk.store(self.clock, &write, cx);
                cx.send(from, Message::Ack(write.number));
            }
            Message::Ack(number) => {
                // Otherwise it is for an earlier write.
                if let Some((_, reached)) = disk.outbox.as_mut().filter(|it| it.0.number == number)
                {
                    reached.insert(from);
                    ledger::processed(
                        cx,
                        ledger::REPLICA_UPDATE,
                        ledger::replica_lane(cx.me(), from),
                        number.into(),
                    );
                    if reached.len() == self.nodes {
                        cx.cancel_timer(Timer::Resend);
                    }
                }
            }
        }
    }

    fn on_timer(&self, state: &mut State, disk: &mut Disk, timer: Timer, cx: &mut Cx<Clocks>) {
        match timer {
            Timer::Write => {
                self.workload().due(cx);
                self.write(disk, cx);
                cx.workload("write");
            }
            Timer::CommitWait => self.commit(disk, cx),
            Timer::Resend => replicate(disk, cx),
        }
        *state = disk.state();
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn on_input(&self, state: &mut State, disk: &mut Disk, _: &Input, cx: &mut Cx<Clocks>) {
        self.write(disk, cx);
        *state = disk.state();
    }

    fn state(&self, state: &State) -> u8 {
        *state as u8
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; NODE in State {
            Waiting: self.clock == Clock::TrueTime && self.waits;
        })
    }

    fn observe(&self, audit: &mut Self::Audit, cluster: &Cluster<Clocks>, id: NodeId) {
        audit.order.observe(self.clock, cluster, id, cluster.message());
        audit.remember_acknowledged(cluster, id);
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        testimony::give(self, evidence, testimony);
    }

    fn view(&self, _: &State, disk: &Disk) -> NodeView {
        self.view_disk(disk)
    }

    fn view_disk(&self, disk: &Disk) -> NodeView {
        let (mut view, value) = (NodeView::default(), disk.value());
        match disk.register.len() {
            0 => common::fact!(view, "no value"),
            1 | 2 => common::fact!(view, "has {value}"),
            many => common::fact!(view, "{many} siblings"),
        }
        view.field("register", value);
        view.field("Lamport clock", disk.clocks.lamport);
        view.field("vector clock", disk.clocks.vector_text(self.nodes));
        view.field("hybrid clock", disk.clocks.hybrid);
        if let Some(write) = &disk.stamped {
            common::fact!(view, "wrote {write}");
            view.field("last write", format_args!("{write} at {}", self.stamp(write)));
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        let Message::Replicate(Stamped(write)) = message else { return MessageView::default() };
        let mut view = MessageView::labelled(write);
        view.field("timestamp", self.stamp(write));
        view
    }
}

impl Clocks {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Write, every: self.every }
    }

    /// The timestamp that decides about a write.
    fn stamp(&self, write: &Write) -> String {
        self.clock.stamp(write, self.nodes)
    }

    /// Stamps a new write with every clock.
    fn write(&self, disk: &mut Disk, cx: &mut Cx<Clocks>) {
        let (node, wall) = (cx.me(), cx.now());
        disk.requests.0 += 1;
        let value = Unhashed(disk.requests.0 * 10 + u32::from(node.0));
        let operation = cx.invoke(Call::Write(REGISTER, value.0));

        let id = (self.clock == Clock::Snowflake).then(|| self.next_id(disk, node, wall));
        let id = match id.transpose() {
            Ok(id) => id,
            Err(reason) => {
                cx.note(format_args!("rejects a write: {reason}"));
                cx.complete(operation, Outcome::Failed);
                return cx.measure(Metric::Rejected, 1);
            }
        };
        disk.clocks.tick(node, wall);
        let (number, after_last) = (disk.stamped.as_ref())
            .map_or((1, Time::ZERO), |it| (it.number + 1, it.commit + Duration::micros(1)));
        let commit = Interval::around(wall, self.uncertainty).latest.max(after_last);
        let write = Write { node, number, value, wall, logical: disk.clocks.clone(), commit, id };
        cx.note(format_args!("stamps {write} with {}", self.stamp(&write)));
        disk.stamped = Some(write.clone());
        disk.waiting.push(write);
        disk.operations.0.push(operation);
        self.commit(disk, cx);
    }

    /// The next Snowflake id, or why there is none now.
    fn next_id(&self, disk: &mut Disk, node: NodeId, now: Time) -> Result<Snowflake, &'static str> {
        let time = Time(now.0 - now.0 % self.tick.0);
        let sequence = match &mut disk.last_id {
            Some(last) if time < last.time && self.checks_clock => {
                if !self.keeps_sequence {
                    last.sequence = 0;
                }
                return Err("the clock moved backwards");
            }
            Some(last) if time == last.time => last.sequence + 1,
            Some(_) | None => 0,
        };
        if sequence > Snowflake::SEQUENCE_MAX {
            return Err("the ids of this tick are used up");
        }
        Ok(*disk.last_id.insert(Snowflake { time, node, sequence }))
    }

    /// Stores, acknowledges and replicates the writes that need not wait any longer.
    fn commit(&self, disk: &mut Disk, cx: &mut Cx<Clocks>) {
        while let Some(write) = disk.waiting.first() {
            if self.clock == Clock::TrueTime && self.waits {
                let now = Interval::around(cx.now(), self.uncertainty);
                if let Some(left) = now.until_after(write.commit) {
                    return cx.set_timer(Timer::CommitWait, left);
                }
            }
            let write = disk.waiting.remove(0);
            let is_kept = disk.store(self.clock, &write, cx);
            cx.measure(if is_kept { Metric::Kept } else { Metric::Discarded }, 1);
            if disk.outbox.as_ref().is_none_or(|it| self.clock.covers(&write, &it.0)) {
                disk.outbox = Some((write.clone(), NodeSet::of(cx.me())));
                replicate(disk, cx);
            }
            disk.acknowledged = Some(write);
            if let Some(operation) = disk.operations.0.pop() {
                cx.complete(operation, Outcome::Done(None));
                read_back(disk, cx);
            }
        }
    }
}

/// After each write, its user reads the register at the same node.
fn read_back(disk: &Disk, cx: &mut Cx<Clocks>) {
    let outcome = match disk.register.as_slice() {
        [only] => Outcome::Done(Some(only.value.0)),
        siblings => Outcome::Listed(collect(siblings.iter().map(|write| write.value.0))),
    };
    let operation = ledger::internal(cx, Call::Read(REGISTER));
    cx.complete(operation, outcome);
}

/// Sends the node's highest write to the replicas that have not acknowledged it.
fn replicate(disk: &Disk, cx: &mut Cx<Clocks>) {
    let Some((write, reached)) = &disk.outbox else { return };
    for peer in cx.peers().filter(|it| !reached.contains(*it)) {
        ledger::accepted(
            cx,
            ledger::REPLICA_UPDATE,
            ledger::replica_lane(cx.me(), peer),
            write.number.into(),
        );
        cx.send(peer, Message::Replicate(Stamped(write.clone())));
        cx.set_timer(Timer::Resend, RESEND);
    }
}
