//! Fencing: a lock service gives a growing token with each lease, and the storage rejects a write whose token is older
//! than the newest that it has seen.
//!
//! After M. Kleppmann, *How to do distributed locking* (2016), section *Making the lock safe with fencing*, and
//! M. Burrows, *The Chubby lock service for loosely-coupled distributed systems* (OSDI 2006), section 2.4, where the
//! token is the lock generation number of a sequencer.
//!
//! # How it works
//!
//! A **worker** asks the **lock service** for the lock. The service queues those who ask, and grants the lock to one at
//! a time, for the length of a lease. Each grant has a **fencing token**, one higher than the last. The worker makes
//! the writes of its update one by one, each with the token, and releases the lock. The **storage** remembers the
//! newest token that it has seen, and rejects writes with an older one; the worker then gives up its update.
//!
//! The service can end a lease, but it cannot make a paused worker stop, nor call back a write that is on its way.
//! A worker does not look at its clock here: if it did, any time could still pass before the write arrives.
//!
//! # What it rests on
//!
//! The service has a token on disk before it gives it away. The storage has to keep the newest token with the data,
//! and compare it in the same step as it writes. `doc.md` says where this differs from its sources.

use super::{Context, Input, Metric, SERVICE, STORAGE, THE_SERVICE, THE_STORAGE};
use crate::shared::lock::{Attempt, Fence as Token, Fenced};
use common::lease::{self, Lease};
use common::queue::Queue;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, Class};
use pattern::prelude::*;

// An `Attempt` is a worker and the number of its update, by which late responses are recognised.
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

states! { pub(super) enum Storing { Up: Quiet at (50, 50); } moves {} }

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

/// How far a worker is with its update.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Stage {
    /// It has nothing to write.
    Idle,
    /// It has asked for the lock. The id is that of the request in the run's history.
    Acquiring(Unhashed<OpId>),
    /// It believes it holds the lock, and prepares the write of this number.
    Holding(Token, u16),
    /// It has sent the write of this number.
    Writing(Token, u16),
}

/// What survives a crash. Each role uses its own fields.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// At the lock service: the current lease, so that a restart does not free the lock early.
    pub(super) lock: Option<Lease<Attempt>>,
    /// At the lock service: the last token that it granted.
    pub(super) granted: Token,
    /// At the storage: the newest token, and the latest accepted writes, each with its token and number.
    pub(super) storage: Fenced<u16>,
    /// At a worker: the number of its last attempt.
    pub(super) attempts: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let params = cx.params();
        match cx.role() {
            // The queue is lost in a crash, but the workers repeat their requests.
            SERVICE => {
                let mut queue = Queue::default();
                let state = serve(&mut queue, cx);
                Node::Service(queue, state)
            }
            STORAGE => Node::Storage,
            // A worker that crashed has forgotten that it held the lock.
            _ => {
                // The ledger, which records the outcomes of updates, allows for a wait behind all other workers.
                ledger::allow(cx, params.work * u64::from(params.writes * (params.workers + 1)));
                cx.set_staggered(Timer::Update, cx.params().every);
                Node::Worker(Stage::Idle)
            }
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (self, message) {
            (Node::Service(queue, state), Message::Acquire(attempt)) => {
                on_acquire(queue, from, attempt, cx);
                *state = serve(queue, cx);
            }
            (Node::Service(queue, state), Message::Release(token)) => {
                // A release with an older token is late, and must not free the lock of the next holder.
                if token == cx.disk.granted {
                    cx.disk.lock = None;
                }
                *state = serve(queue, cx);
            }
            (Node::Storage, Message::Write(token, number)) => on_write(from, token, number, cx),
            (Node::Worker(stage), response) => stage.on_response(response, cx),
            // These messages are for other roles.
            (Node::Service(..) | Node::Storage, _) => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Service(queue, state), Timer::Lease) => *state = serve(queue, cx),
            (Node::Worker(stage), Timer::Update) => {
                cx.set_timer(Timer::Update, cx.params().every);
                // A worker that is still busy skips this update.
                if let Stage::Idle = stage {
                    stage.acquire(cx);
                    cx.workload("update");
                }
            }
            (Node::Worker(stage), Timer::Work) => stage.write(cx),
            (Node::Worker(stage), Timer::Request) => stage.send_request(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let (Node::Worker(stage @ Stage::Idle), Input::Update) = (self, input) {
            stage.acquire(cx);
        }
    }
}

/// The lock service queues a request. A worker has one place in the queue, however often it asks.
fn on_acquire(queue: &mut Queue<Attempt>, from: NodeId, attempt: Attempt, cx: &mut Context) {
    if cx.disk.lock.is_some_and(|lock| lock.holder == attempt && !lock.is_over(cx.now())) {
        // The holder asks again, so its grant may have been lost.
        cx.send(from, Message::Granted(attempt, cx.disk.granted));
    } else if !queue.contains(&attempt) {
        queue.retain(|other| other.client != attempt.client);
        queue.push(attempt);
    }
}

/// The lock service frees the lock if its lease is over, and grants a free lock to the next in line.
fn serve(queue: &mut Queue<Attempt>, cx: &mut Context) -> Locking {
    let now = cx.now();
    if cx.disk.lock.take_if(|lock| lock.is_over(now)).is_some() {
        cx.note("the lease expires");
    }
    if cx.disk.lock.is_none()
        && let Some(next) = queue.pop()
    {
        cx.disk.granted += 1;
        cx.disk.lock = Some(Lease::new(next, now, Some(cx.params().lease)));
        cx.send(next.client, Message::Granted(next, cx.disk.granted));
    }

    // The timer is set for the end of the lease, or cancelled if there is none.
    let Context { disk, cx, .. } = cx;
    lease::watch(&mut disk.lock, now, Timer::Lease, cx);
    if disk.lock.is_some() { Locking::Held } else { Locking::Free }
}

/// The storage accepts a write, unless it has seen a newer token.
fn on_write(from: NodeId, token: Token, number: u16, cx: &mut Context) {
    // Without the safeguard, every token is admitted, and a former holder overwrites the data of its successor.
    let checks = cx.params().token_check;
    let storage = &mut cx.disk.storage;
    if !storage.admit(token, checks) {
        return cx.send(from, Message::Rejected(token, number));
    }

    // A repeated write is acknowledged again, but not stored again.
    let last = storage.latest.last();
    if !last.is_some_and(|&(last_token, last_number)| last_token == token && last_number >= number)
    {
        storage.store(token, number);
    }
    cx.send(from, Message::Accepted(token, number));
}

// The worker.
impl Stage {
    fn acquire(&mut self, cx: &mut Context) {
        cx.disk.attempts += 1;
        let attempt = cx.disk.attempts;
        // For the ledger, the lock is only the first step: the update ends with its last write.
        ledger::open(cx, attempt, Class::Request);
        *self = Stage::Acquiring(Unhashed(ledger::internal(cx, Call::Acquire(Key(b'l')))));
        self.send_request(cx);
    }

    /// Sends the request of this stage. The timer calls this again until there is a response.
    fn send_request(self, cx: &mut Context) {
        match self {
            Stage::Acquiring(_) => {
                let attempt = Attempt { client: cx.me(), number: cx.disk.attempts };
                cx.send(THE_SERVICE, Message::Acquire(attempt));
            }
            Stage::Writing(token, number) => cx.send(THE_STORAGE, Message::Write(token, number)),
            Stage::Idle | Stage::Holding(..) => return,
        }
        cx.set_timer(Timer::Request, cx.params().request_timeout);
    }

    fn on_response(&mut self, response: Message, cx: &mut Context) {
        let current = cx.disk.attempts;
        match (*self, response) {
            (Stage::Acquiring(op), Message::Granted(attempt, token))
                if attempt.number == current =>
            {
                cx.complete(op.0, Outcome::Done(Some(token)));
                cx.measure(Metric::Holders, 1);
                self.prepare(token, 1, cx);
            }
            (_, Message::Accepted(token, number)) if self.is_writing(token, number) => {
                if number < cx.params().writes {
                    self.prepare(token, number + 1, cx);
                } else {
                    // Release is sent only once: if it is lost, the lease expires.
                    cx.send(THE_SERVICE, Message::Release(token));
                    self.finish(ledger::Outcome::Succeeded, cx);
                }
            }
            (_, Message::Rejected(token, number)) if self.is_writing(token, number) => {
                cx.note("is fenced off: a later holder has written");
                self.finish(ledger::Outcome::Failed, cx);
            }
            // The response is late, or a duplicate.
            _ => {}
        }
    }

    fn is_writing(self, token: Token, number: u16) -> bool {
        matches!(self, Stage::Writing(own, sent) if own == token && sent == number)
    }

    /// Works on the write with this number. The lease may expire meanwhile, and the worker does not notice.
    fn prepare(&mut self, token: Token, number: u16, cx: &mut Context) {
        *self = Stage::Holding(token, number);
        cx.cancel_timer(Timer::Request);
        cx.set_timer(Timer::Work, cx.params().work);
    }

    fn write(&mut self, cx: &mut Context) {
        if let Stage::Holding(token, number) = *self {
            *self = Stage::Writing(token, number);
            self.send_request(cx);
        }
    }

    fn finish(&mut self, outcome: ledger::Outcome, cx: &mut Context) {
        let attempt = cx.disk.attempts;
        ledger::close(cx, attempt, outcome);
        *self = Stage::Idle;
        cx.cancel_timer(Timer::Request);
        cx.measure(Metric::Holders, 0);
    }
}
