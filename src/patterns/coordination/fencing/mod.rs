//! Fencing: a lock service gives a growing token with each lease, and the storage rejects a write
//! whose token is older than the newest that it has seen.
//!
//! After M. Kleppmann, *How to do distributed locking* (2016), section *Making the lock safe with
//! fencing*, and M. Burrows, *The Chubby lock service for loosely-coupled distributed systems* (OSDI
//! 2006), section 2.4, where the token is the lock generation number of a sequencer.
//!
//! # How it works
//!
//! A worker asks the **lock service** for the lock. The service queues those who ask, gives the lock to
//! one at a time, for the length of a **lease**, and with each grant a **fencing token**: one more than
//! with the grant before. The worker sends the token with every write. The **storage** remembers the
//! newest token that it has seen, and rejects writes with an older one.
//!
//! The service can end a lease, but it cannot make a paused worker stop, nor call back a write that
//! is on its way. A worker does not look at its clock here: if it did, any time could still pass
//! between the look and the arrival of the write.
//!
//! # What it rests on
//!
//! The service keeps the token on disk before it gives it away. The storage takes part: it has to
//! keep the newest token with the data and compare it in the same step as it writes.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;

use crate::shared::lock::{Attempt, Fence as Token, Fenced};
use common::client::Workload;
use common::lease::{self, Lease};
use common::queue::Queue;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::ledger::{self, Class};
use pattern::prelude::*;
use properties::{Audit, PROPERTIES};

params! {
    /// The parameters.
    pub struct Fencing {
        /// How many workers want the lock.
        workers: u16 = 3, "Workers", in 1..=8;
        /// How long the lock service keeps the lock for a worker that does not release it.
        lease: Duration = secs(1), "Lease", in ms(10)..=secs(60);
        /// How many writes a worker makes while it holds the lock.
        writes: u16 = 2, "Writes", in 1..=20;
        /// How long a worker works before each write.
        work: Duration = ms(200), "Work", in ms(1)..=secs(60);
        /// How long a worker waits for a response before it retries.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How often each worker has an update to make; with 0ms, only on request.
        every: Duration = secs(2), "Update interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A storage that does not compare tokens accepts the late write of a worker whose lease has
        /// expired, and overwrites the next holder's data.
        token_check = "token-check", "Token check", breaks "tokens-never-fall";
    }
}

messages! {
    /// A message between a worker and the lock service, or a worker and the storage.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A worker asks the lock service for the lock, and retries until it gets it.
        Acquire(Attempt) = "Acquire", Wedge, Trying;
        /// The lock service gives the lock to a worker, for the length of a lease, with a token.
        Granted(Attempt, Token) = "Granted", Diamond, Good;
        /// A worker that has finished gives the lock back to the lock service.
        Release(Token) = "Release", Wedge, Quiet;
        /// A worker that believes it holds the lock writes to the storage, with its token and the
        /// number of the write, and retries until it gets a response.
        Write(Token, u16) = "Write", Dart, Leading;
        /// The storage has accepted the write.
        Accepted(Token, u16) = "Accepted", Ring, Good;
        /// The storage has seen a newer token, and rejects the write.
        Rejected(Token, u16) = "Rejected", BarredRing, Bad;
    }
}

timers! {
    pub enum Timer {
        /// The lease of the holder is over.
        Lease = "lease", ring;
        /// A request has timed out.
        Request = "request timeout";
        /// The next write is prepared.
        Work = "work", ring;
        /// The worker has an update to make.
        Update = "next update";
    }
}

states! {
    /// What the lock service is doing.
    pub enum Locking {
        /// The lock is free.
        Free: Quiet at (20, 50);
        /// It was granted, and neither released nor has its lease expired.
        Held: Leading at (80, 50);
    }
    moves {
        Free -> Held: "acquire";
        Held -> Free: "released or expired";
    }
}

states! { enum Storing { Up: Quiet at (50, 50); } moves {} }

states! {
    /// What a worker is doing.
    pub enum Working {
        Idle: Quiet at (12, 50);
        /// Has asked for the lock.
        Acquiring: Trying at (50, 14);
        /// Believes it holds the lock, and prepares a write.
        Holding: Leading at (88, 50);
        /// Believes it holds the lock, and waits for the storage's response.
        Writing: Leading at (50, 86);
    }
    moves {
        Idle -> Acquiring: "update";
        Acquiring -> Holding: "granted";
        Holding -> Writing: "write";
        Writing -> Holding: "accepted"; Writing -> Idle: "done or rejected";
    }
}

metrics! {
    enum Metric {
        /// One for each worker that believes it holds the lock.
        Holders = "holders";
    }
}

roles! {
    SERVICE = Role {
        name: "lock service",
        prefix: "l",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Locking::DIAGRAM,
        ..Role::NODE
    };
    STORAGE = Role {
        name: "storage",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Storing::DIAGRAM,
        ..Role::NODE
    };
    WORKER = Role { name: "worker", prefix: "w", diagram: Working::DIAGRAM, ..Role::NODE };
}

/// There is one lock service, and it comes first.
const THE_SERVICE: NodeId = NodeId(0);
/// There is one storage.
const THE_STORAGE: NodeId = NodeId(1);

inputs! {
    pub enum Input {
        /// Lets an idle worker get the lock and write.
        Update = "update", for WORKER;
    }
}

const INFO: Info = Info {
    id: "fencing",
    name: "Fencing tokens",
    family: "Leader election and coordination",
    summary: "A lock service numbers its grants, so the storage can reject the late write of a worker \
              that has lost the lock without knowing it.",
    question: "Can a zombie overwrite newer data?",
    terms: "stale lock holder, GC pause, process pause, what happens to my lock when the process pauses, distributed lock, split brain, ZooKeeper, etcd, epoch, generation, late write",
    doc: pattern::doc!("doc.md"),
    trial: "pattern fencing lease=400ms work=100ms every=700ms",
    workload: "every=0ms",
    miniature: "pattern fencing workers=2 writes=1 every=0ms\n\
                at 1s input w0 update\nat 1s input w1 update",
    roles: ROLES,
    leading: &[(WORKER, Working::Holding as u8), (WORKER, Working::Writing as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Do leases keep the workers apart? More than one holder is what the tokens are for.
        "Workers that believe they hold the lock": Lines, every ms(100) => {
            "holders", Leading, level Metric::Holders;
        }
        /// How many writes come too late? The storage rejects them.
        "Writes per 500 ms": Bars, every ms(500) => {
            "accepted", Good, sent Kind::Accepted;
            "rejected", Bad, sent Kind::Rejected;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(WORKER, SERVICE), (WORKER, STORAGE)],
    ..Info::EMPTY
};

/// What a running node keeps in memory: lost in a crash.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// The lock service: the attempts that wait for the lock, the next first.
    Service(Queue<Attempt>, Locking),
    /// The storage: all that it knows is on its disk.
    Storage,
    /// A worker, and how far it is.
    Worker(Stage),
}

/// How far a worker is.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Stage {
    /// It has nothing to write.
    Idle,
    /// It has asked for the lock.
    Acquiring(Unhashed<OpId>),
    /// It believes it holds the lock, and prepares the write of this number.
    Holding(Token, u16),
    /// It has sent the write of this number.
    Writing(Token, u16),
}

/// What survives a crash: of each role its own part. A write is durable when the handler returns.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// Lock service: the lock as it was granted last, unless it is free.
    lock: Option<Lease<Attempt>>,
    /// Lock service: the token granted last.
    granted: Token,
    /// Storage: the newest token, and the accepted writes, each with its number.
    storage: Fenced<u16>,
    /// Worker: the number of its last attempt.
    attempts: u32,
}

common::entry!(Fencing);

impl Pattern for Fencing {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Fencing>] = Fencing::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Fencing>] = Fencing::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Fencing>] = PROPERTIES;
    const SCOPES: &'static [Scope<Fencing>] = Fencing::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Fencing>> = Illustration::by::<figure::Leases>();

    type Node = Node;
    type Disk = Disk;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn topology(&self) -> Vec<u16> {
        vec![1, 1, self.workers]
    }

    fn boot(&self, disk: &mut Disk, cx: &mut Cx<Fencing>) -> Node {
        match cx.role() {
            SERVICE => {
                let (mut queue, mut state) = (Queue::default(), Locking::Held);
                self.serve(&mut queue, &mut state, disk, cx);
                Node::Service(queue, state)
            }
            STORAGE => Node::Storage,
            // A worker that crashed has forgotten that it held the lock.
            _ => {
                // It may have to wait for the turns of all the others.
                ledger::allow(cx, self.work * u64::from(self.writes * (self.workers + 1)));
                self.workload().start(cx);
                Node::Worker(Stage::Idle)
            }
        }
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut Disk,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Fencing>,
    ) {
        match (node, message) {
            (Node::Service(queue, state), Message::Acquire(attempt)) => {
                if disk.lock.is_some_and(|lock| lock.holder == attempt && !lock.is_over(cx.now())) {
                    // The grant may have been lost.
                    cx.send(from, Message::Granted(attempt, disk.granted));
                } else if !queue.contains(&attempt) {
                    queue.retain(|other| other.client != attempt.client);
                    queue.push(attempt);
                }
                self.serve(queue, state, disk, cx);
            }
            (Node::Service(queue, state), Message::Release(token)) => {
                // Otherwise the release is late: the lease has expired, and another worker may hold
                // the lock.
                if token == disk.granted {
                    disk.lock = None;
                }
                self.serve(queue, state, disk, cx);
            }
            (Node::Storage, Message::Write(token, number)) => {
                cx.send(from, self.write(&mut disk.storage, token, number));
            }
            (Node::Worker(stage), message) => self.on_answer(stage, disk, message, cx),
            // These messages are for other roles.
            (Node::Service(..) | Node::Storage, _) => {}
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut Disk, timer: Timer, cx: &mut Cx<Fencing>) {
        match (node, timer) {
            (Node::Service(queue, state), Timer::Lease) => self.serve(queue, state, disk, cx),
            (Node::Worker(stage), Timer::Update) => {
                self.workload().due(cx);
                if self.acquire(stage, disk, cx) {
                    cx.workload("update");
                }
            }
            (Node::Worker(stage), Timer::Work) => {
                if let Stage::Holding(token, number) = *stage {
                    *stage = Stage::Writing(token, number);
                    self.request(*stage, disk, cx);
                }
            }
            (Node::Worker(stage), Timer::Request) => self.request(*stage, disk, cx),
            (Node::Service(..) | Node::Storage | Node::Worker(_), _) => {
                cx.bug("a timer of another role expired")
            }
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn on_input(&self, node: &mut Node, disk: &mut Disk, input: &Input, cx: &mut Cx<Fencing>) {
        if let (Node::Worker(stage), Input::Update) = (node, input) {
            self.acquire(stage, disk, cx);
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Service(_, state) => *state as u8,
            Node::Storage => Storing::Up as u8,
            Node::Worker(Stage::Idle) => Working::Idle as u8,
            Node::Worker(Stage::Acquiring(_)) => Working::Acquiring as u8,
            Node::Worker(Stage::Holding(..)) => Working::Holding as u8,
            Node::Worker(Stage::Writing(..)) => Working::Writing as u8,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; WORKER in Working {
            Writing -> Holding: self.writes > 1;
        })
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<Fencing>, id: NodeId) {
        audit.observe(self, cluster, id);
    }

    fn testify(&self, evidence: &Evidence<Fencing>, testimony: &mut Testimony) {
        // The count of writes can prove a loss, but cannot rule one out: a stale write is counted too.
        let stored = evidence.cluster.disk(THE_STORAGE).storage.count / u32::from(self.writes);
        if ledger::of(testimony).outcomes().succeeded > stored.into() {
            testimony.count("update", Rule::LostIncrements(stored), &[]);
        }
    }

    fn view(&self, node: &Node, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Service(queue, _) => {
                self.view_lock(disk, &mut view);
                view.list("waiting", queue.iter().map(|it| self.name(it.client)));
            }
            Node::Storage => view_storage(&disk.storage, &mut view),
            Node::Worker(stage) => {
                if let Stage::Holding(token, number) | Stage::Writing(token, number) = stage {
                    let meaning = format!("believes it holds the lock, with token {token}");
                    view.badge(format_args!("token {token}"), meaning);
                    view.field("fencing token", token);
                    view.field("write", format_args!("{number} of {}", self.writes));
                }
                view.field("attempts", disk.attempts);
            }
        }
        common::facts::or(view, "no token")
    }

    /// A disk does not know its role, so the part that was used is shown.
    fn view_disk(&self, disk: &Disk) -> NodeView {
        let mut view = NodeView::default();
        if disk.granted > 0 {
            self.view_lock(disk, &mut view);
        } else if disk.attempts > 0 {
            view.field("attempts", disk.attempts);
        } else {
            view_storage(&disk.storage, &mut view);
        }
        view
    }

    fn describe(&self, message: &Message) -> MessageView {
        let (Message::Granted(_, token)
        | Message::Release(token)
        | Message::Write(token, _)
        | Message::Accepted(token, _)
        | Message::Rejected(token, _)) = *message
        else {
            return MessageView::default();
        };
        let mut view = MessageView::labelled(format_args!("#{token}"));
        view.field("fencing token", token);
        if let Message::Write(_, n) | Message::Accepted(_, n) | Message::Rejected(_, n) = message {
            view.field("write", n);
        }
        view
    }
}

impl Fencing {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Update, every: self.every }
    }

    /// Lock service: frees a lock whose lease is over, and grants a free one to the next in line.
    fn serve(
        &self,
        queue: &mut Queue<Attempt>,
        state: &mut Locking,
        disk: &mut Disk,
        cx: &mut Cx<Fencing>,
    ) {
        if disk.lock.take_if(|lock| lock.is_over(cx.now())).is_some() {
            cx.note("the lease expires");
        }
        if disk.lock.is_none()
            && let Some(next) = queue.pop()
        {
            disk.granted += 1;
            disk.lock = Some(Lease::new(next, cx.now(), Some(self.lease)));
            cx.send(next.client, Message::Granted(next, disk.granted));
        }
        *state = if disk.lock.is_some() { Locking::Held } else { Locking::Free };
        lease::watch(&mut disk.lock, cx.now(), Timer::Lease, cx);
    }

    /// Storage: takes a write, unless its token is older than the newest seen; answers.
    fn write(&self, storage: &mut Fenced<u16>, token: Token, number: u16) -> Message {
        if !storage.admit(token, self.token_check) {
            return Message::Rejected(token, number);
        }
        // What the same holder repeats is answered again and not written again.
        let repeated = storage.latest.last().is_some_and(|(t, n)| *t == token && *n >= number);
        if !repeated {
            storage.store(token, number);
        }
        Message::Accepted(token, number)
    }

    /// Worker: asks for the lock, unless it is busy; false if it is.
    fn acquire(&self, stage: &mut Stage, disk: &mut Disk, cx: &mut Cx<Fencing>) -> bool {
        if !matches!(stage, Stage::Idle) {
            return false;
        }
        disk.attempts += 1;
        // The lock is only the first step: the update ends with its last write.
        ledger::open(cx, disk.attempts, Class::Request);
        *stage = Stage::Acquiring(Unhashed(ledger::internal(cx, Call::Acquire(Key(b'l')))));
        self.request(*stage, disk, cx);
        true
    }

    /// Worker: sends the request of its stage, for the first time or again.
    fn request(&self, stage: Stage, disk: &Disk, cx: &mut Cx<Fencing>) {
        match stage {
            Stage::Acquiring(_) => {
                let attempt = Attempt { client: cx.me(), number: disk.attempts };
                cx.send(THE_SERVICE, Message::Acquire(attempt));
            }
            Stage::Writing(token, number) => cx.send(THE_STORAGE, Message::Write(token, number)),
            Stage::Idle | Stage::Holding(..) => return,
        }
        cx.set_timer(Timer::Request, self.request_timeout);
    }

    /// Worker: the lock service or the storage answers.
    fn on_answer(&self, stage: &mut Stage, disk: &Disk, message: Message, cx: &mut Cx<Fencing>) {
        match (*stage, message) {
            (Stage::Acquiring(Unhashed(op)), Message::Granted(attempt, token))
                if attempt.number == disk.attempts =>
            {
                cx.complete(op, Outcome::Done(Some(token)));
                cx.measure(Metric::Holders, 1);
                self.prepare(stage, token, 1, cx);
            }
            (Stage::Writing(token, number), Message::Accepted(t, n))
                if (t, n) == (token, number) =>
            {
                if number < self.writes {
                    self.prepare(stage, token, number + 1, cx);
                } else {
                    cx.send(THE_SERVICE, Message::Release(token));
                    ledger::close(cx, disk.attempts, ledger::Outcome::Succeeded);
                    stop(stage, cx);
                }
            }
            (Stage::Writing(token, number), Message::Rejected(t, n))
                if (t, n) == (token, number) =>
            {
                cx.note("is fenced off: a later holder has written");
                ledger::close(cx, disk.attempts, ledger::Outcome::Failed);
                stop(stage, cx);
            }
            // A late or duplicated answer.
            _ => {}
        }
    }

    fn prepare(&self, stage: &mut Stage, token: Token, number: u16, cx: &mut Cx<Fencing>) {
        *stage = Stage::Holding(token, number);
        cx.cancel_timer(Timer::Request);
        cx.set_timer(Timer::Work, self.work);
    }

    fn view_lock(&self, disk: &Disk, view: &mut NodeView) {
        let holder = disk.lock.map_or("nobody".into(), |lock| self.name(lock.holder.client));
        common::fact!(view, if disk.lock.is_some(), "held by {holder}");
        common::fact!(view, if disk.granted > 0, "gave token {}", disk.granted);
        view.field("holder", holder);
        view.field("token granted last", disk.granted);
        if let Some(lock) = disk.lock {
            view.field("lease until", lock.until);
        }
    }
}

fn stop(stage: &mut Stage, cx: &mut Cx<Fencing>) {
    *stage = Stage::Idle;
    cx.cancel_timer(Timer::Request);
    cx.measure(Metric::Holders, 0);
}

fn view_storage(storage: &Fenced<u16>, view: &mut NodeView) {
    let newest = storage.newest;
    if let Some((token, _)) = storage.latest.last().filter(|(token, _)| *token < newest) {
        common::fact!(view, "token {token} after {newest}");
    }
    common::fact!(view, if newest > 0 && view.badges.is_empty(), "saw token {newest}");
    view.field("newest token seen", newest);
    view.field("writes accepted", storage.count);
}
