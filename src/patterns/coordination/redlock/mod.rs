//! Redlock: a lock that a client holds if it has set its key at most of several independent masters
//! of Redis.
//!
//! After the Redis documentation, *Distributed Locks with Redis*, section *The Redlock Algorithm*;
//! M. Kleppmann, *How to do distributed locking* (2016), who shows how it gives two clients the lock; and
//! S. Sanfilippo's answer, *Is Redlock safe?* (2016).
//!
//! # How it works
//!
//! The **masters** do not know each other. A **client** asks all of them at once to set the same key to its
//! token, unless the key exists, with a time to live. It holds the lock if a majority has agreed and time
//! is left: the **validity time** is the time to live, minus the time since it asked, minus a margin for
//! clocks. Otherwise it deletes its key everywhere, and tries again after a random delay.
//!
//! # What it rests on
//!
//! Masters keep a key for its whole time to live. So their clocks do not jump, no two clocks drift apart by
//! more than the margin, and a master that has lost its keys in a crash answers nobody until all of them would
//! have expired.
//!
//! `doc.md` says where this differs from its sources.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;

use crate::shared::lock::Attempt;
use common::client::Workload;
use common::lease::{self, Lease};
use common::quorum::{NodeSet, first, is_reached_by, majority};
use kernel::action::{Action, Timed};
use pattern::clients::{Evidence, Testimony, obstacle};
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;
use properties::{Audit, PROPERTIES};

params! {
    /// The parameters.
    pub struct Redlock {
        /// How many independent masters keep the key.
        masters: u16 = 5, "Masters", in 1..=9;
        /// How many clients want the lock.
        clients: u16 = 2, "Clients", in 1..=5;
        /// How long a master keeps a key that is not deleted.
        ttl: Duration = secs(2), "Time to live (TTL)", in ms(10)..=secs(600);
        /// How far clocks may drift apart, as a share of the TTL.
        drift: Ppm = percent(1), "Clock drift factor";
        /// The clock by which a master expires its key.
        clock: Clock = Clock::Wall, "Clock for expiry";
        /// How long a client waits for responses before it abandons an attempt.
        answer_timeout: Duration = ms(100), "Response timeout", in ms(1)..=secs(60);
        /// How long a client waits after a failed attempt. It is random, so that clients do not collide again.
        retry: (Duration, Duration) = (ms(50), ms(250)), "Retry delay", in ms(1)..=secs(60);
        /// How long a client works once it has the lock.
        work: Duration = ms(600), "Work", in ms(1)..=secs(60);
        /// How often each client has work to do; with 0ms, only on request.
        every: Duration = secs(2), "Work interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// The first master that agrees is enough, and another client finds another one.
        majority = "majority", "Majority", breaks "one-holder";
        /// A client that counts the TTL from the responses instead of its request keeps working after
        /// its keys have expired.
        validity = "validity-time", "Validity time", breaks "one-holder";
        /// A master that restarts without its keys and responds immediately can vote for a second client.
        delayed_restart = "delayed-restart", "Delayed restart", breaks "one-holder";
    }
}

choices! {
    /// A clock of a master.
    pub enum Clock {
        /// The time of day, as in Redis. It can be set.
        Wall = "wall";
        /// The time since the machine was started. Nobody can set it.
        Monotonic = "monotonic";
    }
}

messages! {
    /// A message between a client and a master, with the client's token.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A client asks every master to set the key, unless it is set already.
        Set(Attempt) = "SET NX PX", Wedge, Trying;
        /// The master has set the key to the client's token.
        Agreed(Attempt) = "OK", Diamond, Good;
        /// The key has the token of another client.
        Refused(Attempt) = "nil", BarredRing, Bad;
        /// A client that has finished or failed asks every master to delete the key if it has its token.
        Delete(Attempt) = "DEL if mine", Wedge, Quiet;
    }
}

timers! {
    pub enum Timer {
        /// The key of a master expires.
        Expiry = "time to live", ring;
        /// Too few masters have responded in time.
        Answers = "answer timeout";
        /// The client tries again.
        Retry = "retry";
        /// The client has finished its work, or its lock is not valid any more.
        Work = "work", ring;
        /// The client has something to do.
        Want = "next work";
    }
}

states! {
    /// The state of a master.
    pub enum Keeping {
        /// The key does not exist.
        Free: Quiet at (20, 70);
        /// The key has the token of a client.
        Locked: Leading at (80, 70);
        /// Has lost its keys in a crash, and stays silent until they would have expired.
        Waiting: Bad at (50, 15);
    }
    moves {
        Free -> Locked: "SET NX";
        Locked -> Free: "deleted or expired";
        Waiting -> Free: "time to live";
    }
}

states! {
    /// The state of a client.
    pub enum Working {
        Idle: Quiet at (12, 50);
        /// Has asked all masters.
        Acquiring: Trying at (50, 14);
        /// Waits before it tries again.
        Delayed: Quiet at (50, 86);
        /// Believes it holds the lock.
        Holder: Leading at (88, 50);
    }
    moves {
        Idle -> Acquiring: "work";
        Acquiring -> Holder: "majority"; Acquiring -> Delayed: "no majority";
        Delayed -> Acquiring: "random delay";
        Holder -> Idle: "done or expired";
    }
}

metrics! { enum Metric { Holders = "holders"; } }

roles! {
    MASTER = Role {
        name: "master",
        prefix: "r",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Keeping::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: Working::DIAGRAM, fails: true, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Lets an idle client get the lock and work.
        Lock = "lock", for CLIENT;
    }
}

/// The key in the ledger of a client's request: all its attempts to get the lock, and the work under it.
const WORK: u32 = 0;

const INFO: Info = Info {
    id: "redlock",
    name: "Redlock",
    family: "Leader election and coordination",
    summary: "A client holds the lock if a majority of several independent Redis masters has its key.",
    question: "Can a clock give two clients the lock?",
    terms: "Redis, distributed lock, Kleppmann, antirez, Redisson, clock jump, GC pause, process pause, NTP, monotonic clock, quorum",
    doc: pattern::doc!("doc.md"),
    trial: "pattern redlock masters=3 ttl=300ms answer_timeout=250ms work=240ms every=400ms",
    workload: "every=0ms",
    miniature: "pattern redlock masters=3 every=0ms\nat 1s input c0 lock\nat 1s input c1 lock",
    roles: ROLES,
    leading: &[(CLIENT, Working::Holder as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Does the lock keep the clients apart? There should never be two holders.
        "Clients that believe they hold the lock": Lines, every ms(100) => {
            "holders", Leading, level Metric::Holders;
        }
    },
    arrangement: Arrangement::Tiers,
    ..Info::EMPTY
};

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A master: whose token the key has, and until when. After a crash it is nobody's at first.
    Master(Option<Lease<Option<Attempt>>>),
    /// A client.
    Client(Stage),
}

/// What a client is doing. Its times are those of its own clock.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Stage {
    /// It has nothing to do.
    Idle,
    /// It has asked all masters at this time; who has agreed, and who has refused.
    Acquiring(Time, NodeSet, NodeSet),
    /// It waits before it tries again.
    Delayed,
    /// It believes it holds the lock until this time; who has agreed.
    Holder(Time, NodeSet),
}

common::entry!(Redlock);

impl Pattern for Redlock {
    const INFO: &'static Info = &INFO;
    const PARAMS: &'static [ParamSpec<Redlock>] = Redlock::PARAMS;
    const SAFEGUARDS: &'static [Safeguard<Redlock>] = Redlock::SAFEGUARDS;
    const PROPERTIES: &'static [Property<Redlock>] = PROPERTIES;
    const SCOPES: &'static [Scope<Redlock>] = Redlock::SCOPES;
    const INPUTS: &'static [InputSpec] = Input::ALL;
    const FIGURE: Option<Illustration<Redlock>> = Illustration::by::<figure::Keys>();

    type Node = Node;
    /// How often a master has started, or the number of a client's last attempt. Keys are not on disk.
    type Disk = u32;
    type Msg = Message;
    type Timer = Timer;
    type Input = Input;
    type Audit = Audit;

    fn excludes(&self, fault: &Action) -> Option<String> {
        properties::wrong_clock(self, fault)
    }

    fn excludes_after(&self, earlier: &[Timed], fault: &Action) -> Option<String> {
        properties::drifting_apart(self, earlier, fault)
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.masters, self.clients]
    }

    fn boot(&self, disk: &mut u32, cx: &mut Cx<Redlock>) -> Node {
        if cx.role() == CLIENT {
            // It may have to wait for the turns of all the others.
            ledger::allow(cx, (self.work + self.retry.1) * self.clients.into());
            self.workload().start(cx);
            return Node::Client(Stage::Idle);
        }
        let waits = *disk > 0 && self.delayed_restart;
        let mut key = waits.then(|| Lease::new(None, self.time(cx), Some(self.ttl)));
        *disk += 1;
        self.watch(&mut key, cx);
        Node::Master(key)
    }

    fn on_message(
        &self,
        node: &mut Node,
        disk: &mut u32,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Redlock>,
    ) {
        match node {
            // It has lost its keys, and is not available yet.
            Node::Master(Some(Lease { holder: None, .. })) => {}
            Node::Master(key) => {
                self.watch(key, cx);
                match message {
                    Message::Set(attempt) if key.is_none() => {
                        *key = Some(Lease::new(Some(attempt), self.time(cx), Some(self.ttl)));
                        cx.send(from, Message::Agreed(attempt));
                    }
                    Message::Set(attempt) => cx.send(from, Message::Refused(attempt)),
                    Message::Delete(attempt) => {
                        key.take_if(|key| key.holder == Some(attempt));
                    }
                    // These messages are for clients.
                    Message::Agreed(_) | Message::Refused(_) => {}
                }
                self.watch(key, cx);
            }
            Node::Client(stage) => self.on_answer(stage, *disk, from, message, cx),
        }
    }

    fn on_timer(&self, node: &mut Node, disk: &mut u32, timer: Timer, cx: &mut Cx<Redlock>) {
        match (node, timer) {
            (Node::Master(key), _) => self.watch(key, cx),
            (Node::Client(stage), Timer::Want) => {
                self.workload().due(cx);
                if matches!(stage, Stage::Idle) {
                    cx.workload("lock");
                    self.acquire(stage, disk, cx);
                }
            }
            (Node::Client(stage @ Stage::Delayed), Timer::Retry) => self.acquire(stage, disk, cx),
            (Node::Client(stage @ Stage::Acquiring(..)), Timer::Answers) => {
                self.fail(stage, *disk, cx);
            }
            (Node::Client(stage), Timer::Work) => {
                if let Stage::Holder(until, _) = *stage
                    && until <= cx.monotonic()
                {
                    cx.note("stops: its validity time is over");
                    ledger::close(cx, WORK, Outcome::Failed);
                } else {
                    ledger::close(cx, WORK, Outcome::Succeeded);
                }
                *stage = Stage::Idle;
                cx.measure(Metric::Holders, 0);
                self.delete(*disk, cx);
            }
            // These timers are cancelled when their stage ends.
            (Node::Client(_), _) => {}
        }
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }

    fn on_input(&self, node: &mut Node, disk: &mut u32, input: &Input, cx: &mut Cx<Redlock>) {
        if let (Node::Client(stage @ Stage::Idle), Input::Lock) = (node, input) {
            self.acquire(stage, disk, cx);
        }
    }

    fn state(&self, node: &Node) -> u8 {
        match node {
            Node::Master(None) => Keeping::Free as u8,
            Node::Master(Some(Lease { holder: Some(_), .. })) => Keeping::Locked as u8,
            Node::Master(Some(Lease { holder: None, .. })) => Keeping::Waiting as u8,
            Node::Client(Stage::Idle) => Working::Idle as u8,
            Node::Client(Stage::Acquiring(..)) => Working::Acquiring as u8,
            Node::Client(Stage::Delayed) => Working::Delayed as u8,
            Node::Client(Stage::Holder(..)) => Working::Holder as u8,
        }
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; MASTER in Keeping {
            Waiting: self.delayed_restart;
        })
    }

    fn observe(&self, audit: &mut Audit, cluster: &Cluster<Redlock>, id: NodeId) {
        audit.observe(cluster, id);
    }

    fn testify(&self, evidence: &Evidence<Redlock>, testimony: &mut Testimony) {
        let cluster = evidence.cluster;
        let may_finish = |client| {
            cluster.is_paused(client)
                || matches!(properties::stage(cluster, client), Some(Stage::Holder(..)))
                || is_reached_by(cluster, client, first(self.masters), self.quorum())
        };
        if self.majority && !cluster.ids().skip(self.masters.into()).any(may_finish) {
            obstacle(testimony, "no client reaches a majority");
        }
    }

    fn view(&self, node: &Node, disk: &u32) -> NodeView {
        let mut view = NodeView::default();
        match node {
            Node::Master(Some(Lease { holder: Some(attempt), until })) => {
                let client = self.name(attempt.client);
                common::fact!(view, "held by {client}");
                view.field("key", attempt.text(self));
                view.field("expires at", until);
            }
            Node::Master(Some(Lease { holder: None, until })) => view.field("waits until", until),
            Node::Master(None) => view.field("key", "none"),
            Node::Client(stage) => {
                view.field("attempts", disk);
                if let Stage::Acquiring(_, agreed, _) | Stage::Holder(_, agreed) = stage {
                    let (some, all) = (agreed.len(), self.masters);
                    let meaning = format_args!("{some} of {all} masters have agreed");
                    view.badge(format_args!("{some} of {all} locks"), meaning);
                    view.field("masters that agreed", some);
                }
                if let Stage::Holder(until, _) = stage {
                    view.field("valid until", until);
                }
            }
        }
        common::facts::or(view, "no lock")
    }

    fn describe(&self, message: &Message) -> MessageView {
        let (Message::Set(attempt)
        | Message::Agreed(attempt)
        | Message::Refused(attempt)
        | Message::Delete(attempt)) = message;
        MessageView::labelled(attempt.text(self))
    }
}

impl Redlock {
    fn workload(&self) -> Workload<Timer> {
        Workload { timer: Timer::Want, every: self.every }
    }

    /// How many masters have to agree.
    fn quorum(&self) -> u16 {
        if self.majority { majority(self.masters) } else { 1 }
    }

    /// How much of the time to live a client leaves unused. Redis expires keys to the millisecond.
    fn margin(&self) -> Duration {
        Duration(self.ttl.0 * u64::from(self.drift.0) / u64::from(Ppm::ONE.0)) + ms(2)
    }

    /// Master: the time by which its key expires.
    fn time(&self, cx: &Cx<Redlock>) -> Time {
        match self.clock {
            Clock::Wall => cx.now(),
            Clock::Monotonic => cx.monotonic(),
        }
    }

    /// Master: forgets a key that has expired, or waits until it does.
    fn watch(&self, key: &mut Option<Lease<Option<Attempt>>>, cx: &mut Cx<Redlock>) {
        lease::watch(key, self.time(cx), Timer::Expiry, cx);
    }

    /// Client: asks all masters for the lock.
    fn acquire(&self, stage: &mut Stage, attempts: &mut u32, cx: &mut Cx<Redlock>) {
        ledger::open(cx, WORK, Class::Request);
        *attempts += 1;
        *stage = Stage::Acquiring(cx.monotonic(), NodeSet::default(), NodeSet::default());
        broadcast(Message::Set(Attempt { client: cx.me(), number: *attempts }), cx);
        cx.set_timer(Timer::Answers, self.answer_timeout);
    }

    /// Client: a master has agreed or refused.
    fn on_answer(
        &self,
        stage: &mut Stage,
        attempts: u32,
        from: NodeId,
        message: Message,
        cx: &mut Cx<Redlock>,
    ) {
        let needed = self.quorum();
        match (&mut *stage, message) {
            (Stage::Acquiring(since, agreed, _), Message::Agreed(it)) if it.number == attempts => {
                agreed.insert(from);
                if agreed.len() >= needed {
                    let (since, agreed) = (*since, *agreed);
                    self.hold(stage, since, agreed, attempts, cx);
                }
            }
            (Stage::Acquiring(_, _, refused), Message::Refused(it)) if it.number == attempts => {
                refused.insert(from);
                if refused.len() > self.masters - needed {
                    self.fail(stage, attempts, cx);
                }
            }
            (Stage::Holder(_, agreed), Message::Agreed(it)) if it.number == attempts => {
                agreed.insert(from);
            }
            // A late answer, or a message for masters.
            _ => {}
        }
    }

    /// Client: enough masters have agreed. It may have been paused since it asked them.
    fn hold(
        &self,
        stage: &mut Stage,
        since: Time,
        agreed: NodeSet,
        attempts: u32,
        cx: &mut Cx<Redlock>,
    ) {
        let now = cx.monotonic();
        let until = if self.validity { since } else { now } + self.ttl - self.margin();
        if until <= now {
            cx.note("gives up: the responses came too late");
            return self.fail(stage, attempts, cx);
        }
        *stage = Stage::Holder(until, agreed);
        cx.measure(Metric::Holders, 1);
        cx.cancel_timer(Timer::Answers);
        cx.set_timer(Timer::Work, self.work.min(until.since(now)));
    }

    /// Client: deletes what it has set, and tries again later.
    fn fail(&self, stage: &mut Stage, attempts: u32, cx: &mut Cx<Redlock>) {
        *stage = Stage::Delayed;
        self.delete(attempts, cx);
        cx.cancel_timer(Timer::Answers);
        let delay = cx.rng().between(self.retry.0, self.retry.1);
        cx.set_timer(Timer::Retry, delay);
    }

    /// Client: deletes its key at all masters, also at those that it has not heard from.
    fn delete(&self, attempts: u32, cx: &mut Cx<Redlock>) {
        broadcast(Message::Delete(Attempt { client: cx.me(), number: attempts }), cx);
    }
}

/// Sends a message to all masters.
fn broadcast(message: Message, cx: &mut Cx<Redlock>) {
    cx.nodes(MASTER).for_each(|master| cx.send(master, message));
}
