//! What the statements of a design declare, as plain data: blocks, the calls between them, and promises.

use std::fmt;

use crate::delay::{Delay, Rate};
use crate::language::defaults;
use kernel::action::Ppm;
use kernel::dist::Latency;
use kernel::rng::Rng;
use kernel::time::Duration;
pub use pattern::editor::AnswerTimes;
use patterns::common::backoff::Backoff;

/// A whole design.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Blueprint {
    /// The blocks, in the order of their declaration. Each is a role of the run.
    pub blocks: Vec<Block>,
    /// The pairs of blocks of which the first calls the second.
    pub edges: Vec<Edge>,
    /// The names of the facts.
    pub facts: Vec<String>,
    /// What the design promises.
    pub promises: Vec<Promise>,
    /// How long after the last action requests have to be answered again.
    pub recovery: Duration,
}

/// A part of the design, with one node or several that are alike.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// The name that the user gave to it.
    pub name: String,
    /// What it is.
    pub kind: BlockKind,
    /// The number of its nodes.
    pub replicas: u16,
    /// How many requests a node handles at the same time; any number if it is 0.
    pub workers: u16,
    /// How many requests can wait for a worker of a node.
    pub queue: u16,
    /// Which waiting request is next.
    pub order: Order,
    /// Whether a worker is free for other requests while a call is not answered.
    pub asynchronous: bool,
    /// How many requests a node accepts.
    pub limit: Option<Rate>,
    /// By how much each request in a node slows down its work, as garbage collection does.
    pub slowdown: Ppm,
    /// For how long a node is slow after a restart.
    pub warmup: Duration,
    /// If only one of its nodes takes requests: after which silence the next one takes over.
    pub leader: Option<Duration>,
    /// If it is a store: whether it refuses writes of an old leader.
    pub fencing: bool,
    /// If it is a load: the keys of its requests.
    pub keys: Keys,
    /// If it is a load: how important its requests are.
    pub priority: Priority,
    /// If it is a store: how its replicas get what is written.
    pub mode: Mode,
    /// How often the primary sends that to the other replicas.
    pub lag: Duration,
    /// If it is a service: how long it takes to answer in production. The run does not depend on it.
    pub measured: Option<AnswerTimes>,
    /// Its operations.
    pub operations: Vec<Operation>,
}

/// What a block is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BlockKind {
    /// Where requests come from.
    Load(Arrivals),
    /// A service with operations that the user defines.
    Service,
    /// A third-party dependency: only its latency and its error rate are known.
    External(Delay, Ppm),
    /// A database: how long a read and a write take, and whether it has a unique constraint, so that a
    /// request can write only once.
    Store(Delay, Delay, bool),
    /// A cache in front of other blocks.
    Cache {
        /// How long a look-up takes.
        latency: Delay,
        /// How long a key stays.
        lifetime: Delay,
        /// How many keys there can be.
        size: u16,
        /// Whether only one caller fills a missing key, while the others wait.
        single_flight: bool,
        /// By how much, on average, some callers renew a key before it expires.
        early: Duration,
        /// Whether the lifetime of a key begins again when it is found.
        sliding: bool,
    },
    /// A broker, which delivers each event to all who subscribe, until they acknowledge it. How long it needs
    /// to store one.
    Broker(Delay),
}

/// The keys of requests, which decide what a cache has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Keys {
    /// This many keys, uniformly distributed.
    Uniform(u16),
    /// This many keys with a Zipf distribution: the n-th is 1/n as frequent as the first.
    Zipf(u16),
}

impl Keys {
    /// Draws a key. One key needs no random number.
    pub fn draw(self, rng: &mut Rng) -> u16 {
        match self {
            Keys::Uniform(1) => 0,
            Keys::Uniform(keys) => rng.below(keys.into()) as u16,
            Keys::Zipf(keys) => {
                let weight = |key: u16| 1_000_000_000 / (u64::from(key) + 1);
                let mut left = rng.below((0..keys).map(weight).sum());
                let drawn = (0..keys).find(|key| match left.checked_sub(weight(*key)) {
                    Some(rest) => {
                        left = rest;
                        false
                    }
                    None => true,
                });
                drawn.unwrap_or(0)
            }
        }
    }
}

impl fmt::Display for Keys {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Keys::Uniform(keys) => write!(f, "{keys}"),
            Keys::Zipf(keys) => write!(f, "zipf({keys})"),
        }
    }
}

/// When requests arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrivals {
    /// Independently of the answers, at random times with this rate.
    Open(Rate),
    /// Independently of the answers, at regular intervals.
    Every(Duration),
    /// A closed loop: this many users, each of whom waits for the response and then for a think time.
    Closed(u16, Delay),
}

pattern::macros::choices! {
    /// Which of several waiting requests is next.
    pub enum Order {
        /// The one that has waited longest.
        Fifo = "fifo";
        /// The one that came last.
        Lifo = "lifo";
        /// The first one, or the last one while the queue is never empty; and those that have waited for
        /// too long are refused.
        Adaptive = "adaptive";
        /// The first one of high priority. Those of low priority are also refused first.
        Priority = "priority";
    }
}

pattern::macros::choices! {
    /// How important the requests of a load are.
    pub enum Priority {
        /// As important as any.
        High = "high";
        /// They can be refused if there are too many requests.
        Low = "low";
    }
}

pattern::macros::choices! {
    /// How the replicas of a store get what is written.
    pub enum Mode {
        /// The primary answers a write at once, and sends it to the others later.
        Async = "async";
        /// The primary answers a write when the others have it.
        Sync = "sync";
        /// There is no primary: for each read and write, a majority is asked.
        Quorum = "quorum";
    }
}

/// Something that a block can be asked to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Its name.
    pub name: String,
    /// What it does, in order.
    pub steps: Vec<Step>,
}

/// The operation of a store that reads a row.
pub(crate) const READ: u8 = 0;
/// The operation of a store that writes a row, and ends the transaction that has locked it.
pub const WRITE: u8 = 1;
/// The one that begins a transaction.
pub const LOCK: u8 = 2;
/// The one that rolls a transaction back.
pub const UNLOCK: u8 = 3;

/// A step of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// What happens.
    pub act: Act,
    /// For a call: the cache that is asked first, and filled afterwards.
    pub cache: Option<(Target, Target)>,
    /// What undoes it, if a later step fails.
    pub undo: Option<Target>,
    /// The share of requests for which it happens.
    pub share: Ppm,
    /// Whether a request that is repeated is treated alike.
    pub steady: bool,
}

/// What happens in a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Act {
    /// The worker is busy for some time.
    Work(Delay),
    /// Other blocks are called at the same time. The step ends when all have answered.
    Call(Vec<Target>),
    /// A fact about the request becomes true, with an amount.
    Fact(u8, i32),
    /// The request is written to the disk; with a unique constraint this fails the second time.
    Insert,
    /// A replicated store writes the request, or looks for what it has written.
    Replicate(bool),
    /// A write on behalf of a leader is refused if a newer leader has written, in a store with fencing.
    Fence,
    /// A transaction begins, and waits until it has locked the row of the request's key.
    Lock,
    /// The transaction stays open, with its row and its worker, while the caller does something else.
    Hold,
    /// The transaction of the request ends, if it has one.
    Unlock,
    /// Events are sent, and kept on the disk until they are acknowledged.
    Post(Vec<Target>),
    /// A cache looks for the request's key.
    Lookup,
    /// A cache stores the request's key.
    Fill,
    /// The operation fails.
    Fail,
}

/// An operation of a block, and the edge that leads there.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Target {
    /// The index of the block.
    pub block: u8,
    /// The index of the operation.
    pub operation: u8,
    /// The index of the edge.
    pub edge: u8,
}

/// A pair of blocks, and how the first one calls the second.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Edge {
    /// The index of the calling block.
    pub from: u8,
    /// The index of the called block.
    pub to: u8,
    /// How it is called.
    pub policy: Policy,
}

/// How a block calls another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Policy {
    /// How long the caller waits for an answer.
    pub timeout: Duration,
    /// How often a failed call is tried again.
    pub retries: u8,
    /// How long the caller waits before that.
    pub backoff: Backoff,
    /// Retries as a share of the calls; any number if there is none.
    pub budget: Option<Ppm>,
    /// When the caller stops calling.
    pub breaker: Option<Trip>,
    /// After which time the caller asks a second node as well.
    pub hedge: Option<Duration>,
    /// Which node is called.
    pub balance: Balance,
    /// How often the caller checks whether the nodes answer. Those that do not are not called.
    pub check: Option<Duration>,
    /// For how long a node that was down gets fewer calls than the others.
    pub slow_start: Option<Duration>,
    /// How many requests the caller makes for each that is accepted, before it holds some back.
    pub throttle: Option<u8>,
    /// Whether the called block recognises a repeated request, and gives the same answer.
    pub idempotent: bool,
}

/// The failure rate and the window of calls at which a circuit breaker opens, and how long it stays open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Trip {
    /// The share of failures.
    pub failures: Ppm,
    /// The number of calls.
    pub calls: u16,
    /// How long it stays open.
    pub reset: Duration,
}

pattern::macros::choices! {
    /// Which node of a block is called.
    pub enum Balance {
        /// Each in turn.
        RoundRobin = "round-robin";
        /// Any.
        Random = "random";
        /// The one with the fewest open calls of this caller.
        Least = "least";
        /// The better one of two random nodes.
        TwoChoices = "two-choices";
    }
}

/// What a design promises about its facts and answers. Facts are about a request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Promise {
    /// A fact is true at most once.
    Once(u8),
    /// After the first fact, the second becomes true within some time.
    Leads(u8, u8, Duration),
    /// The amounts of two facts are equal, or become so within some time.
    Equal(u8, u8, Duration),
    /// Two facts are never both true.
    Never(u8, u8),
    /// A share of a load's requests is answered within some time.
    Answered(u8, Duration, Ppm),
    /// Each request finds in a store what it has written there.
    OwnWrites(u8),
    /// After the write of a leader, a store takes none of an older one.
    NoOldLeader(u8),
}

impl Step {
    /// Whether the step happens for a request.
    pub fn applies(&self, request: u32, rng: &mut Rng) -> bool {
        match self.share {
            Ppm::ONE => true,
            // Multiplying by the golden ratio distributes successive numbers evenly.
            share if self.steady => {
                let index = u64::from(request.wrapping_add(1).wrapping_mul(2_654_435_769));
                (index * 1_000_000) >> 32 < u64::from(share.0)
            }
            share => rng.chance(share),
        }
    }
}

impl Blueprint {
    /// The steps of an operation.
    pub fn steps(&self, target: Target) -> &[Step] {
        let block = &self.blocks[usize::from(target.block)];
        &block.operations[usize::from(target.operation)].steps
    }

    /// Whether a request comes from a load of low priority. Loads number their requests in turn.
    pub fn is_minor(&self, request: u32) -> bool {
        let loads = || self.blocks.iter().filter(|block| block.is_load());
        let load = loads().nth(request as usize % loads().count().max(1));
        load.is_some_and(|load| load.priority == Priority::Low)
    }

    /// A promise as a sentence.
    pub fn sentence(&self, promise: &Promise) -> String {
        let fact = |fact: &u8| &self.facts[usize::from(*fact)];
        match promise {
            Promise::Once(it) => format!("A request is {} at most once", fact(it)),
            Promise::Leads(a, b, within) => {
                format!("A request that is {} is {} within {within}", fact(a), fact(b))
            }
            Promise::Equal(a, b, within) => {
                format!("For each request, {} and {} are equal within {within}", fact(a), fact(b))
            }
            Promise::Never(a, b) => format!("No request is both {} and {}", fact(a), fact(b)),
            Promise::Answered(load, within, share) => {
                let load = &self.blocks[usize::from(*load)].name;
                format!("Of the requests from {load}, {share} are answered within {within}")
            }
            Promise::OwnWrites(store) => {
                format!(
                    "Each request reads its own writes from {}",
                    self.blocks[usize::from(*store)].name
                )
            }
            Promise::NoOldLeader(store) => {
                let store = &self.blocks[usize::from(*store)].name;
                format!("No old leader overwrites what a newer one has written to {store}")
            }
        }
    }
}

impl BlockKind {
    /// A cache whose keys stay for a minute.
    pub const CACHE: BlockKind = BlockKind::Cache {
        latency: defaults::READ,
        lifetime: Delay::Latency(Latency::Fixed(Duration::secs(60))),
        size: defaults::KEYS,
        single_flight: false,
        early: Duration::ZERO,
        sliding: false,
    };
}

impl Block {
    /// A block without operations, whose settings are the defaults.
    pub fn new(name: String, kind: BlockKind) -> Block {
        Block {
            name,
            workers: defaults::workers(&kind),
            kind,
            replicas: 1,
            queue: defaults::QUEUE,
            order: Order::Fifo,
            asynchronous: false,
            limit: None,
            slowdown: Ppm(0),
            warmup: Duration::ZERO,
            leader: None,
            fencing: false,
            keys: Keys::Uniform(1),
            priority: Priority::High,
            mode: Mode::Async,
            lag: defaults::LAG,
            measured: None,
            operations: Vec::new(),
        }
    }

    /// Whether requests come from it.
    pub fn is_load(&self) -> bool {
        matches!(self.kind, BlockKind::Load(_))
    }

    /// The rate of an open load; zero for other blocks.
    pub(crate) fn rate(&self) -> Rate {
        if let BlockKind::Load(Arrivals::Open(rate)) = self.kind { rate } else { Rate(0) }
    }

    /// The share of requests that fail after they were handled.
    pub(crate) fn errors(&self) -> Ppm {
        if let BlockKind::External(_, errors) = self.kind { errors } else { Ppm(0) }
    }

    /// Whether one of its nodes leads: the primary of a store, or the leader of a service.
    pub fn has_primary(&self) -> bool {
        let is_copied = matches!(self.kind, BlockKind::Store(..)) && self.mode != Mode::Quorum;
        self.replicas > 1 && (is_copied || self.leader.is_some())
    }

    /// Whether only that node takes requests for an operation: a primary takes the writes, a leader everything.
    pub fn is_led(&self, operation: u8) -> bool {
        self.has_primary() && (operation == WRITE || self.leader.is_some())
    }

    /// How often that node shows that it works. The next one takes over after five times as long.
    pub fn pulse(&self) -> Duration {
        self.leader.map_or(self.lag, |silence| Duration(silence.0 / 5))
    }
}

impl Policy {
    /// A call that is made once, and has half a minute.
    pub const PLAIN: Policy = Policy {
        timeout: Duration::secs(30),
        retries: 0,
        backoff: Policy::BACKOFF,
        budget: None,
        breaker: None,
        hedge: None,
        balance: Balance::RoundRobin,
        check: None,
        slow_start: None,
        throttle: None,
        idempotent: false,
    };
    /// The back-off if none is declared.
    pub const BACKOFF: Backoff = Backoff {
        strategy: patterns::common::backoff::Strategy::Full,
        base: Duration::millis(50),
        cap: Duration::secs(1),
    };
}
