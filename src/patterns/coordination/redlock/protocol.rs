//! Redlock: a client holds the lock if it has set its key at a majority of several independent Redis masters.
//!
//! After the Redis documentation, *Distributed Locks with Redis*, section *The Redlock Algorithm*; M. Kleppmann, *How
//! to do distributed locking* (2016), who shows how it gives two clients the lock; and S. Sanfilippo's answer, *Is
//! Redlock safe?* (2016).
//!
//! # How it works
//!
//! The **masters** do not know each other. A **client** asks all of them at once to set the same key to its token, with
//! a time to live (TTL), unless the key exists. It holds the lock if a majority has agreed and time is left: the
//! **validity time** is the TTL, minus the time since it asked, minus a margin for clock drift. It works for at most
//! that long, and then deletes its key everywhere. If it fails, it deletes its key too, and retries after a delay.
//!
//! # What it rests on
//!
//! Masters keep a key for its whole TTL. So their clocks do not jump, no two clocks drift apart by more than the
//! margin, and a master that has lost its key in a crash responds to nobody until that would have expired. There are no
//! fencing tokens, so nothing stops a client that was paused. `doc.md` says where this differs from its sources.

use super::{CLIENT, Clock, Context, Input, MASTER, Metric, Redlock};
use crate::shared::lock::Attempt;
use common::lease::{self, Lease};
use common::quorum::{NodeSet, majority};
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

/// The key in the ledger, which only records outcomes, of a client's attempts to get the lock and its work under it.
const WORK: u32 = 0;

// A token is an `Attempt`: the client, and a number that it uses only once.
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

/// What a running node keeps in memory.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A master and its key, if that is set. A key without a token stands for one that a crash may have erased.
    Master(Option<Lease<Option<Attempt>>>),
    /// A client.
    Client(Stage),
}

type Key = Lease<Option<Attempt>>;

/// What a client is doing. Its times are those of its own monotonic clock.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Stage {
    /// It has nothing to do.
    Idle,
    /// When it asked the masters, which of them have agreed, and which have refused.
    Acquiring(Time, NodeSet, NodeSet),
    /// It waits before it tries again.
    Delayed,
    /// The end of its validity time, and the masters that have agreed.
    Holder(Time, NodeSet),
}

/// What survives a crash: how often a master has started, or the number of a client's last attempt. Keys do not.
pub(super) type Disk = u32;

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let params = cx.params();
        if cx.role() == CLIENT {
            // Its work may have to wait for the turns of all other clients.
            ledger::allow(cx, (params.work + params.retry.1) * params.clients.into());
            cx.set_staggered(Timer::Want, cx.params().every);
            return Node::Client(Stage::Idle);
        }

        // A client may still count on the key that this master has lost. Without the safeguard, the master can
        // complete the majority of a second client.
        let has_restarted = *cx.disk > 0;
        *cx.disk += 1;
        let mut key = (has_restarted && params.delayed_restart).then(|| new_key(None, cx));
        check_expiry(&mut key, cx);
        Node::Master(key)
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            // The master has restarted, and stays silent for one TTL.
            Node::Master(Some(Lease { holder: None, .. })) => {}
            Node::Master(key) => on_request(key, from, message, cx),
            Node::Client(stage) => stage.on_response(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Master(key), _) => check_expiry(key, cx),
            (Node::Client(stage), Timer::Want) => {
                cx.set_timer(Timer::Want, cx.params().every);
                // A client that is still busy skips this work.
                if let Stage::Idle = stage {
                    cx.workload("lock");
                    stage.acquire(cx);
                }
            }
            (Node::Client(stage @ Stage::Delayed), Timer::Retry) => stage.acquire(cx),
            (Node::Client(stage @ Stage::Acquiring(..)), Timer::Answers) => stage.back_off(cx),
            (Node::Client(stage), Timer::Work) => stage.release(cx),
            // The other timers are cancelled when their stage ends.
            (Node::Client(_), _) => {}
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        if let (Node::Client(stage @ Stage::Idle), Input::Lock) = (self, input) {
            stage.acquire(cx);
        }
    }
}

/// A master handles the request of a client.
fn on_request(key: &mut Option<Key>, client: NodeId, request: Message, cx: &mut Context) {
    check_expiry(key, cx);
    match request {
        Message::Set(token) if key.is_none() => {
            *key = Some(new_key(Some(token), cx));
            cx.send(client, Message::Agreed(token));
        }
        Message::Set(token) => cx.send(client, Message::Refused(token)),
        // The key may belong to another attempt by now. A deletion is not acknowledged: if it is lost, the key expires.
        Message::Delete(token) => _ = key.take_if(|key| key.holder == Some(token)),
        // These messages are for clients.
        Message::Agreed(_) | Message::Refused(_) => {}
    }
    check_expiry(key, cx);
}

fn new_key(token: Option<Attempt>, cx: &Context) -> Key {
    Lease::new(token, master_time(cx), Some(cx.params().ttl))
}

/// Forgets a key that has expired, and sets the timer for the end of one that has not.
fn check_expiry(key: &mut Option<Key>, cx: &mut Context) {
    lease::watch(key, master_time(cx), Timer::Expiry, cx);
}

/// Redis expires keys by the wall clock, so a jump of that clock can end a key early.
fn master_time(cx: &Context) -> Time {
    match cx.params().clock {
        Clock::Wall => cx.now(),
        Clock::Monotonic => cx.monotonic(),
    }
}

// The client.
impl Stage {
    /// Asks all masters for the lock, with a new token.
    fn acquire(&mut self, cx: &mut Context) {
        ledger::open(cx, WORK, Class::Request);
        *cx.disk += 1;
        *self = Stage::Acquiring(cx.monotonic(), NodeSet::default(), NodeSet::default());
        broadcast(Message::Set(current_token(cx)), cx);
        cx.set_timer(Timer::Answers, cx.params().answer_timeout);
    }

    fn on_response(&mut self, master: NodeId, response: Message, cx: &mut Context) {
        let params = cx.params();
        let current = current_token(cx);
        match (&mut *self, response) {
            (Stage::Acquiring(asked, agreed, _), Message::Agreed(token)) if token == current => {
                agreed.insert(master);
                if agreed.len() >= params.quorum() {
                    let (asked, agreed) = (*asked, *agreed);
                    self.hold(asked, agreed, cx);
                }
            }
            (Stage::Acquiring(_, _, refused), Message::Refused(token)) if token == current => {
                refused.insert(master);
                // The remaining masters are too few for a quorum.
                if refused.len() > params.masters - params.quorum() {
                    self.back_off(cx);
                }
            }
            (Stage::Holder(_, agreed), Message::Agreed(token)) if token == current => {
                agreed.insert(master)
            }
            // The response is late, or the message is for masters.
            _ => {}
        }
    }

    /// A quorum has agreed, and the client works for as long as the lock is valid.
    fn hold(&mut self, asked: Time, agreed: NodeSet, cx: &mut Context) {
        let params = cx.params();
        // No key was set before the client asked. Without the safeguard, a delay or a pause since then goes unnoticed.
        let now = cx.monotonic();
        let start = if params.validity { asked } else { now };
        let until = start + params.ttl - params.margin();
        if until <= now {
            cx.note("gives up: the responses came too late");
            return self.back_off(cx);
        }

        *self = Stage::Holder(until, agreed);
        cx.measure(Metric::Holders, 1);
        cx.cancel_timer(Timer::Answers);
        cx.set_timer(Timer::Work, params.work.min(until.since(now)));
    }

    /// The work is done, or the validity time is over.
    fn release(&mut self, cx: &mut Context) {
        if matches!(*self, Stage::Holder(until, _) if until <= cx.monotonic()) {
            cx.note("stops: its validity time is over");
            ledger::close(cx, WORK, Outcome::Failed);
        } else {
            ledger::close(cx, WORK, Outcome::Succeeded);
        }
        *self = Stage::Idle;
        cx.measure(Metric::Holders, 0);
        broadcast(Message::Delete(current_token(cx)), cx);
    }

    /// The attempt has failed. Even a master that has not responded may have set the key, so all get the deletion.
    fn back_off(&mut self, cx: &mut Context) {
        *self = Stage::Delayed;
        broadcast(Message::Delete(current_token(cx)), cx);
        cx.cancel_timer(Timer::Answers);

        // The delay is random, or clients that have split the masters among them would do so again.
        let (shortest, longest) = cx.params().retry;
        let delay = cx.rng().between(shortest, longest);
        cx.set_timer(Timer::Retry, delay);
    }
}

fn current_token(cx: &Context) -> Attempt {
    Attempt { client: cx.me(), number: *cx.disk }
}

fn broadcast(message: Message, cx: &mut Context) {
    cx.nodes(MASTER).for_each(|master| cx.send(master, message));
}

impl Redlock {
    /// How many masters have to agree. Any two majorities share a master; without the safeguard, one master is enough.
    pub(super) fn quorum(&self) -> u16 {
        if self.majority { majority(self.masters) } else { 1 }
    }

    /// How much of the TTL a client leaves unused: a share for drift, and 2 ms for the precision of expiry in Redis.
    pub(super) fn margin(&self) -> Duration {
        Duration(self.ttl.0 * u64::from(self.drift.0) / u64::from(Ppm::ONE.0)) + ms(2)
    }
}
