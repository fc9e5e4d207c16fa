//! The state of a node, and what all its parts use.

use std::collections::VecDeque;

use crate::Design;
use crate::blueprint::{Block, Blueprint, Target};
use crate::calls::{Call, Caller, Leader, Origin};
use crate::delay::{Delay, Rate};
use crate::promises::recovery::Outcomes;
use crate::replicas::{Log, Peers};
use kernel::action::Ppm;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use kernel::vec_map::VecMap;
use pattern::Cx;
use pattern::declare::Tone;
use pattern::macros::{choices, states};
use pattern::view::NodeView;
use pattern::widget::{PoolView, QueueView, Row, TableView};
use patterns::common::limiter::token_bucket::TokenBucket;
use patterns::common::row_locks::RowLocks;
use patterns::common::unhashed::Unhashed;
use patterns::common::window::Window;

states! {
    /// How a block that is called is doing.
    pub enum ServerState {
        /// Few requests wait.
        Steady: Quiet at (12, 50);
        /// More requests wait than all workers can handle at once.
        Behind: Trying at (50, 20);
        /// No more requests can wait.
        Refusing: Bad at (88, 50);
    }
    moves {
        Steady -> Behind: "queue grows"; Behind -> Steady: "queue is empty";
        Behind -> Refusing: "queue is full"; Refusing -> Behind: "room again";
        Steady -> Refusing: "no room"; Refusing -> Steady: "idle again";
    }
}

states! {
    /// How the requests of a load are answered.
    pub enum LoadState {
        /// More than half of the last requests were answered.
        Served: Good at (20, 50);
        /// Half of the last requests failed, or more.
        Failing: Bad at (80, 50);
    }
    moves { Served -> Failing: "half fail"; Failing -> Served: "most are answered"; }
}

choices! {
    /// Why a call failed.
    pub enum Failure {
        /// No worker was free, and no more requests could wait.
        Refused = "queue full";
        /// The called block failed.
        Error = "failed";
        /// No answer came in time.
        Timeout = "timeout";
        /// The circuit breaker let no call through.
        Open = "circuit open";
        /// The row was there already.
        Duplicate = "written already";
        /// The key is not in the cache.
        Miss = "not cached";
        /// A newer leader has written to the store.
        Replaced = "old leader";
    }
}

/// A running node.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The index of its state.
    pub state: u8,
    /// The requests that it handles or that wait, by number.
    pub tasks: VecMap<u32, Task>,
    /// The waiting requests.
    pub queue: VecDeque<u32>,
    /// How many workers it has; any number if it is 0.
    pub workers: u16,
    /// How many workers are busy.
    pub busy: u16,
    /// Its calls that are not answered, by number.
    pub calls: VecMap<u32, Call>,
    /// What it remembers of the blocks that it calls, by edge.
    pub callers: VecMap<u8, Caller>,
    /// The amounts of its facts.
    pub sums: Vec<i64>,
    /// How many requests it recognised as repeated.
    pub repeated: u32,
    /// If it is a cache: how many keys it found, and how many it was asked for.
    pub hits: (u32, u32),
    /// Until when it is slow, because it was restarted.
    pub cold: Time,
    /// When the queue was empty for the last time.
    pub drained: Time,
    /// If it is a replica: what it knows of the others.
    pub peers: Peers,
    /// How many requests it accepts.
    pub limit: Option<Rate>,
    /// The tokens of this limit.
    pub tokens: Option<TokenBucket>,
    /// If it is a cache: when each key expires.
    pub entries: VecMap<u16, Time>,
    /// If it is a cache: the missing keys that a caller is about to fill, and how long others wait.
    pub leases: VecMap<u16, Time>,
    /// If it is a store: the rows that transactions have locked, and who waits for them.
    pub locks: RowLocks<Transaction, u16>,
    /// The number of waiting requests in the last report, and whether the next report is due soon.
    pub reported: (u32, bool),
    /// The number of the next task or call.
    pub next: u32,
    /// If it is a load: how many requests it has sent.
    pub sent: u32,
    /// If it is a load: how often it sends requests.
    pub rate: Rate,
    /// The mean time between them in nanoseconds.
    pub interval: u64,
    /// When its next request is due, in nanoseconds.
    pub due: u64,
    /// If it is a load: how many requests were answered, and how many failed.
    pub answered: (u32, u32),
    /// The results of its last requests.
    pub results: Window,
    /// Other times of work and errors than declared, from an input.
    pub latency: Option<Delay>,
    /// The share of requests that fail after they were handled.
    pub errors: Ppm,
    /// When the last traced request began.
    pub traced: Option<Time>,
    /// What the last event did, for the promises.
    pub last_event: Unhashed<LastEvent>,
    /// If it is a load: how its requests have ended, for the property of recovery.
    pub(crate) outcomes: Unhashed<Outcomes>,
    /// What it has done so far.
    pub totals: Unhashed<Totals>,
}

/// A transaction at a store: who has begun it, and for which request.
pub type Transaction = (NodeId, u32);

/// A request that a node handles.
#[derive(Clone, Debug, Hash)]
pub struct Task {
    /// Who sent it, with the number of the call and of the attempt.
    pub from: (NodeId, u32, u8),
    /// The operation that it asks for.
    pub target: Target,
    /// The request of the load on whose behalf it is made.
    pub origin: Origin,
    /// When it arrived.
    pub since: Time,
    /// Whether a worker is busy with it.
    pub worker: bool,
    /// The next step.
    pub step: u8,
    /// The steps that were begun, as bits.
    pub begun: u16,
    /// How many calls of the current step are not answered.
    pub open: u8,
    /// What these calls are for, if the step uses a cache.
    pub phase: Phase,
    /// Why it failed, if it did.
    pub failure: Option<Failure>,
    /// Whether its steps are being undone.
    pub undoing: bool,
}

/// How far a call with a cache is, or a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// The step uses no cache, or is done with it.
    Plain,
    /// The cache is asked.
    Asking,
    /// The cache has no answer, so the called block is asked.
    Calling,
    /// The answer is stored in the cache.
    Filling,
    /// The request waits for a row that others have locked.
    Locking,
    /// The request was answered, and has a row locked.
    Holding,
}

/// What an event did.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LastEvent {
    /// Facts, each with its request and its amount.
    pub facts: Vec<(u8, u32, i32)>,
    /// Requests of a load that ended: how long they took, and whether they were answered.
    pub answers: Vec<(Duration, bool)>,
    /// Requests for which a replicated store has written or read, and whether it had their write.
    pub rows: Vec<(u32, bool)>,
    /// The leaders on whose behalf a store has written.
    pub leaders: Vec<Leader>,
    /// What requests have done with stores and caches.
    pub(crate) accesses: Vec<(u32, Access)>,
}

/// What a request has done with a store or a cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    /// This store has responded to its read.
    Read,
    /// This store has confirmed its write.
    Write,
    /// A cache had nothing for it, so it makes the call.
    Miss,
    /// It stores the result of that call.
    Fill(CacheEntry),
    /// It got such a result instead of making the call.
    Hit(CacheEntry),
}

/// The result of a call for one key, in a cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct CacheEntry {
    /// The index of the cache.
    pub cache: u8,
    /// The indexes of the called block and of its operation.
    pub call: (u8, u8),
    pub key: u16,
}

/// Sums since the start of a node. By Little's law, `held` is the sum of the times that all requests
/// have spent in the node so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// The time of the last change.
    pub at: Time,
    /// Requests that were finished.
    pub finished: u64,
    /// The time that these have spent in the node, in microseconds.
    pub spent: u64,
    /// How long they have waited for a worker, and how many have waited.
    pub waited: (u64, u64),
    /// Requests in the node, summed over the time in microseconds.
    pub held: u64,
    /// Busy workers, summed over the time.
    pub worked: u64,
    /// Requests that were refused.
    pub refused: u64,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// How often the node has booted.
    pub boots: u32,
    /// The requests that have written a row, if there can be one for each.
    pub rows: VecMap<u32, ()>,
    /// If there are replicas: what this one has.
    pub log: Log,
    /// If it is a store: the newest leader of each service that has written.
    pub leaders: VecMap<u8, u32>,
    /// How many writes of older ones it has refused.
    pub fenced: u32,
    /// If it is a load: how many requests it has sent, so that those after a crash have new numbers.
    pub(crate) sent: u32,
    /// The idempotency keys of the calls that have succeeded.
    pub(crate) done: VecMap<(u32, u32), ()>,
    /// Events that are not delivered yet, by number: to whom, and on whose behalf.
    pub events: VecMap<u32, (Target, Origin)>,
    /// The number of the next event.
    pub posted: u32,
    /// The events that were given up after their last attempt.
    pub dead: u32,
}

/// A node while it handles an event. The behaviour of all blocks is in its methods.
pub(crate) struct Handler<'a, 'w> {
    pub design: &'a Blueprint,
    pub block: &'a Block,
    pub node: &'a mut Node,
    pub disk: &'a mut Disk,
    /// The time on the node's monotonic clock.
    pub now: Time,
    pub cx: &'a mut Cx<'w, Design>,
}

impl Node {
    /// A node that has done nothing yet.
    pub fn new(block: &Block, now: Time) -> Node {
        let (rate, errors) = (block.rate(), block.errors());
        Node {
            state: 0,
            tasks: VecMap::default(),
            queue: VecDeque::new(),
            workers: block.workers,
            busy: 0,
            calls: VecMap::default(),
            callers: VecMap::default(),
            sums: Vec::new(),
            repeated: 0,
            hits: (0, 0),
            cold: now,
            drained: now,
            peers: Peers::default(),
            limit: block.limit,
            tokens: None,
            entries: VecMap::default(),
            leases: VecMap::default(),
            locks: RowLocks::default(),
            reported: (0, false),
            next: 0,
            sent: 0,
            rate,
            interval: rate.interval(),
            due: now.0 * 1_000,
            answered: (0, 0),
            results: Window::new(20),
            latency: None,
            errors,
            traced: None,
            last_event: Unhashed::default(),
            outcomes: Unhashed::default(),
            totals: Unhashed(Totals { at: now, ..Totals::default() }),
        }
    }

    /// Changes how often a load sends requests from now on.
    pub fn set_rate(&mut self, rate: Rate, now: Time) {
        (self.rate, self.interval, self.due) = (rate, rate.interval(), now.0 * 1_000);
    }

    /// A number for a task or a call.
    pub fn next_id(&mut self) -> u32 {
        self.next += 1;
        self.next
    }

    /// What the page shows of it.
    pub fn view(&self, disk: &Disk, facts: &[String]) -> NodeView {
        let workers = self.workers;
        let mut view = NodeView::default();
        let Totals { finished, spent, worked, refused, at, .. } = self.totals.0;
        if workers > 0 {
            view.widget(PoolView {
                name: "workers",
                size: workers.into(),
                busy: self.busy.into(),
                cells: Vec::new(),
                waiting: self.queue.len() as u32,
            });
            let passed = at.0.max(1) * u64::from(workers);
            view.field("workers", format_args!("{} of {workers} busy", self.busy));
            view.field("waiting", self.queue.len());
            view.field("workers busy so far", format_args!("{} %", worked * 100 / passed));
            view.field("refused", refused);
        }
        if disk.posted > 0 {
            view.widget(QueueView::new("events", [], disk.events.len()));
            view.field("events to deliver", disk.events.len());
            view.field("events given up", disk.dead);
        }
        let writes = disk.log.rows.len();
        if writes > 0 {
            view.field("writes", writes);
        }
        if let Some(term) = self.peers.leads {
            view.badge(
                format_args!("lead {term}"),
                "it takes all requests, until a newer leader does",
            );
        } else if !self.peers.matched.is_empty() {
            view.badge("primary", "it takes all writes");
        } else if writes > 0 {
            view.badge(format_args!("#{writes}"), "writes that it has");
        }
        if disk.dead > 0 {
            view.badge(format_args!("{} dead", disk.dead), "events that were given up");
        }
        if let Some(newest) = disk.leaders.iter().map(|(_, term)| term).max() {
            view.field("newest leader that has written", newest);
        }
        if disk.fenced > 0 {
            view.badge(format_args!("✗{}", disk.fenced), "writes of old leaders that it refused");
        }
        let locked = self.locks.held().count();
        if locked > 0 {
            view.field("rows locked", locked);
            view.field("waiting for a row", self.locks.waiting().count());
        }
        if self.repeated > 0 {
            view.badge(format_args!("{}×", self.repeated), "repeated requests that it recognised");
            view.field("repeated requests recognised", self.repeated);
        }
        if let (hits, asked) = self.hits
            && asked > 0
        {
            view.badge(format_args!("{} %", hits * 100 / asked), "requests that found their key");
            view.field("keys found", format_args!("{hits} of {asked}"));
        }
        if self.rate > Rate(0) {
            view.badge(self.rate, format_args!("{} requests", self.rate));
        }
        if self.errors > Ppm(0) {
            view.field("errors", self.errors);
        }
        if let Some(latency) = self.latency {
            view.badge(latency, format_args!("work takes {latency}"));
        }
        if let (answered, failed) = self.answered
            && answered + failed > 0
        {
            view.field("answered", answered);
            view.field("failed", failed);
        }
        let sums = || self.sums.iter().zip(facts).filter(|(sum, _)| **sum != 0);
        view.list("facts", sums().map(|(sum, fact)| format!("{fact} {sum}")));
        if sums().next().is_some() {
            let row = |(sum, fact): (&i64, &String)| Row::new(&[fact, sum], Tone::Quiet);
            let rows: Vec<Row> = sums().map(row).collect();
            let length = rows.len() as u32;
            view.widget(TableView { name: "facts", columns: &["fact", "sum"], rows, length });
        }
        view.field("requests in the node", self.tasks.len());
        view.field("requests finished", finished);
        if let Some(mean) = spent.checked_div(finished) {
            view.field("mean time of a request", Duration(mean));
        }
        view
    }

    /// Adds up what was going on since the last change.
    pub fn tally(&mut self, now: Time) -> &mut Totals {
        let totals = &mut self.totals.0;
        let passed = now.since(totals.at).0;
        totals.held += passed * self.tasks.len() as u64;
        totals.worked += passed * u64::from(self.busy);
        totals.at = now;
        totals
    }
}
