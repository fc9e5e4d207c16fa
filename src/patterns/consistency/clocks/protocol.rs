//! Clocks and timestamps: six ways to decide which write to a replicated register is the last.
//!
//! After L. Lamport, *Time, Clocks, and the Ordering of Events in a Distributed System* (1978); F. Mattern, *Virtual
//! Time and Global States of Distributed Systems* (1989); S. Kulkarni et al., *Logical Physical Clocks* (2014); J.
//! Corbett et al., *Spanner* (2012), section 4.1.2; and Twitter's Snowflake.
//!
//! # How it works
//!
//! Every node has a replica of one register, and accepts writes. It stamps a write with all its clocks, stores and
//! acknowledges it, and resends its highest write to the other nodes until they have it. A replica keeps the write with
//! the highest timestamp (*last writer wins*), by the one clock that the parameter `clock` chooses:
//!
//! - The **wall clock** guarantees nothing: with clock skew, a later write can lose to an earlier one.
//! - A **Lamport clock** counts events, and jumps past every timestamp that it receives, so that a write beats all that
//!   its node has seen. A **hybrid logical clock** does the same, but stays close to the wall clock.
//! - A **vector clock** has a counter for each node, and detects concurrent writes. Replicas keep them as *siblings*.
//! - **TrueTime** assumes that each wall clock is within ε (`uncertainty`) of the true time. A write is stamped with
//!   the upper bound, and stays invisible until that has certainly passed (*commit wait*). So a write that begins after
//!   another was acknowledged gets a higher timestamp, even if no message connects them.
//! - A **Snowflake id** consists of the wall-clock time, the node and a sequence number. To keep ids unique, a node
//!   rejects writes while its clock is behind its last id.
//!
//! All state is on disk. `doc.md` says where this differs from its sources.

use std::cmp::Ordering;

use super::{Clock, Context, Input, Metric, testimony};
use crate::shared::versions::VersionVector;
use common::queue::Queue;
use common::quorum::NodeSet;
use common::truetime::Interval;
use common::unhashed::Unhashed;
use kernel::history::{Call, Key, Outcome};
use kernel::ids::OpId;
use pattern::ledger::{self, REPLICA_UPDATE, replica_lane};
use pattern::prelude::*;

/// The name of the register in the history of operations.
pub(super) const REGISTER: Key = Key(b'x');

/// How long a node waits for an acknowledgement.
pub(super) const RESEND: Duration = secs(1);

/// A hybrid logical clock (Kulkarni et al. 2014).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Hybrid {
    /// The highest wall-clock time that the node has read or heard of.
    pub(super) time: Time,
    /// Orders the events that have the same time.
    pub(super) counter: u32,
}

/// The logical clocks of a node, and their values at one of its events.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Logical {
    pub(super) lamport: u32,
    pub(super) vector: VersionVector,
    pub(super) hybrid: Hybrid,
}

impl Logical {
    /// The receive rule: catches up with the timestamps of a message. A tick follows.
    fn merge(&mut self, other: &Logical) {
        self.lamport = self.lamport.max(other.lamport);
        self.vector.merge(&other.vector);
        self.hybrid = self.hybrid.max(other.hybrid);
    }

    /// Counts an event of a node whose wall clock shows this time.
    fn tick(&mut self, node: NodeId, wall: Time) {
        self.lamport += 1;
        self.vector.increment(node);

        // The hybrid clock follows the wall clock if that is ahead, and counts otherwise.
        let next = Hybrid { counter: self.hybrid.counter + 1, ..self.hybrid };
        self.hybrid = next.max(Hybrid { time: wall, counter: 0 });
    }
}

/// A Snowflake id. Its fields are in the order of its bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Snowflake {
    /// The wall-clock time, rounded down to a tick.
    pub(super) time: Time,
    pub(super) node: NodeId,
    /// Counts the ids of the node within that tick.
    pub(super) sequence: u16,
}

impl Snowflake {
    /// The sequence has 12 bits.
    const SEQUENCE_MAX: u16 = 4_095;
}

/// A write to the register, with its timestamp by every clock.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Write {
    pub(super) node: NodeId,
    /// Its number among the writes of its node, from 1.
    pub(super) number: u32,
    /// What its user wrote. Only the history of operations needs it.
    pub(super) value: Unhashed<u32>,
    pub(super) wall: Time,
    pub(super) logical: Logical,
    /// Its commit timestamp by TrueTime.
    pub(super) commit: Time,
    /// Its id, if writes are ordered by those.
    pub(super) id: Option<Snowflake>,
}

impl Clock {
    /// The order of two writes by this clock; `None` if it finds them concurrent. Node ids break ties.
    pub(super) fn order(self, a: &Write, b: &Write) -> Option<Ordering> {
        let order = match self {
            Clock::Wall => a.wall.cmp(&b.wall),
            Clock::Lamport => a.logical.lamport.cmp(&b.logical.lamport),
            Clock::Vector => a.logical.vector.partial_cmp(&b.logical.vector)?,
            Clock::Hybrid => a.logical.hybrid.cmp(&b.logical.hybrid),
            Clock::TrueTime => a.commit.cmp(&b.commit),
            Clock::Snowflake => a.id.cmp(&b.id),
        };
        Some(order.then((a.node, a.number).cmp(&(b.node, b.number))))
    }

    /// Whether the first write is the second, or replaces it.
    pub(super) fn covers(self, a: &Write, b: &Write) -> bool {
        self.order(a, b).is_some_and(Ordering::is_ge)
    }
}

messages! {
    /// A message between replicas.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A node sends its write with the timestamps to the others, and repeats it until they acknowledge it.
        Replicate(Write) = "Replicate", Dart, Leading;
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

/// A node has only its state in memory, which follows from its disk.
pub(super) type Node = State;

/// What survives a crash, which is everything.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(super) clocks: Logical,
    pub(super) last_id: Option<Snowflake>,
    /// The last write that the node has stamped, and the last that it has acknowledged to its user.
    pub(super) stamped: Option<Write>,
    pub(super) acknowledged: Option<Write>,
    /// The writes in commit wait, the oldest first, and their operations in the history.
    pub(super) waiting: Vec<Write>,
    operations: Unhashed<Queue<OpId>>,
    /// How many writes its user has requested, which gives each a unique value.
    requests: Unhashed<u32>,
    /// The writes that no other has replaced, ordered by node. There are several only with vector clocks.
    pub(super) register: Vec<Write>,
    outbox: Option<Outbox>,
}

/// The node's own write with the highest timestamp. Its lower writes would lose anyway, so they are not resent.
#[derive(Clone, Debug, Hash)]
struct Outbox {
    write: Write,
    /// The replicas that have received it, including this one.
    reached: NodeSet,
}

impl Disk {
    /// Whether the register has this write, or one that replaces it.
    pub(super) fn covers(&self, clock: Clock, write: &Write) -> bool {
        self.register.iter().any(|stored| clock.covers(stored, write))
    }

    fn state(&self) -> State {
        if self.waiting.is_empty() { State::Ready } else { State::Waiting }
    }
}

pub(super) fn boot(cx: &mut Context) -> Node {
    // Without this safeguard the last id is lost, and a clock that was set back repeats ids unnoticed.
    if !cx.params().saves_id {
        cx.disk.last_id = None;
    }
    // Writes in commit wait are on disk, so they go on after a crash, as does replication.
    ledger::survive_crashes(cx);
    cx.set_staggered(Timer::Write, cx.params().every);
    replicate(cx);
    commit(cx);
    cx.disk.state()
}

pub(super) fn on_input(state: &mut Node, _: &Input, cx: &mut Context) {
    begin_write(cx);
    *state = cx.disk.state();
}

pub(super) fn on_timer(state: &mut Node, timer: Timer, cx: &mut Context) {
    match timer {
        Timer::Write => {
            cx.set_timer(Timer::Write, cx.params().every);
            begin_write(cx);
            cx.workload("write");
        }
        Timer::CommitWait => commit(cx),
        Timer::Resend => replicate(cx),
    }
    *state = cx.disk.state();
}

pub(super) fn on_message(_: &mut Node, from: NodeId, message: Message, cx: &mut Context) {
    let me = cx.me();
    match message {
        Message::Replicate(write) => {
            // Without the receive rule, this node's next write could be ordered before the one that it has just seen.
            if cx.params().merges {
                cx.disk.clocks.merge(&write.logical);
            }
            let wall = cx.now();
            cx.disk.clocks.tick(me, wall);
            store(&write, cx);
            cx.send(from, Message::Ack(write.number));
        }
        Message::Ack(number) => {
            let Some(outbox) = &mut cx.disk.outbox else { return };
            // The acknowledgement of an earlier write says nothing about this one.
            if outbox.write.number != number {
                return;
            }
            outbox.reached.insert(from);
            let reached = outbox.reached.len();
            ledger::processed(cx, REPLICA_UPDATE, replica_lane(me, from), number.into());
            if reached == cx.params().nodes {
                cx.cancel_timer(Timer::Resend);
            }
        }
    }
}

/// Stamps a new write with every clock, and commits it unless it has to wait.
fn begin_write(cx: &mut Context) {
    let params = cx.params();
    let node = cx.me();
    let wall = cx.now();
    cx.disk.requests.0 += 1;
    let value = Unhashed(cx.disk.requests.0 * 10 + u32::from(node.0));
    let operation = cx.invoke(Call::Write(REGISTER, value.0));

    let id = match next_id(wall, cx) {
        Ok(id) => id,
        Err(reason) => {
            cx.note(format_args!("rejects a write: {reason}"));
            cx.complete(operation, Outcome::Failed);
            return cx.measure(Metric::Rejected, 1);
        }
    };
    cx.disk.clocks.tick(node, wall);
    let last = cx.disk.stamped.as_ref();
    let number = last.map_or(1, |last| last.number + 1);
    // TrueTime's timestamp is the latest that the true time can be, and rises even if the clock was set back.
    let after_last = last.map_or(Time::ZERO, |last| last.commit + Duration::micros(1));
    let latest = Interval::around(wall, params.uncertainty).latest.max(after_last);
    let logical = cx.disk.clocks.clone();
    let write = Write { node, number, value, wall, logical, commit: latest, id };

    cx.note(format_args!("stamps {write} with {}", params.stamp(&write)));
    cx.disk.stamped = Some(write.clone());
    cx.disk.waiting.push(write);
    cx.disk.operations.0.push(operation);
    commit(cx);
}

/// Issues a Snowflake id if those order the writes. The error says why there is none at this time.
fn next_id(wall: Time, cx: &mut Context) -> Result<Option<Snowflake>, &'static str> {
    let params = cx.params();
    if params.clock != Clock::Snowflake {
        return Ok(None);
    }
    let time = Time(wall.0 - wall.0 % params.tick.0);
    let sequence = match &mut cx.disk.last_id {
        // The ids of an earlier tick may have been issued already.
        Some(last) if time < last.time && params.checks_clock => {
            // Without this safeguard, the ids of the last tick are issued again when the clock returns to it.
            if !params.keeps_sequence {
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
    cx.disk.last_id = Some(Snowflake { time, node: cx.me(), sequence });
    Ok(cx.disk.last_id)
}

/// Stores, replicates and acknowledges the writes that need not wait any longer.
fn commit(cx: &mut Context) {
    let params = cx.params();
    while let Some(timestamp) = cx.disk.waiting.first().map(|write| write.commit) {
        // Commit wait. Without it, a node with a slower clock could give a later write a lower timestamp.
        if params.clock == Clock::TrueTime && params.waits {
            let now = Interval::around(cx.now(), params.uncertainty);
            if let Some(remaining) = now.until_after(timestamp) {
                return cx.set_timer(Timer::CommitWait, remaining);
            }
        }

        let write = cx.disk.waiting.remove(0);
        let is_kept = store(&write, cx);
        cx.measure(if is_kept { Metric::Kept } else { Metric::Discarded }, 1);
        if cx.disk.outbox.as_ref().is_none_or(|old| params.clock.covers(&write, &old.write)) {
            cx.disk.outbox = Some(Outbox { write: write.clone(), reached: NodeSet::of(cx.me()) });
            replicate(cx);
        }

        // The user gets an acknowledgement even if the write has lost.
        cx.disk.acknowledged = Some(write);
        if let Some(operation) = cx.disk.operations.0.pop() {
            cx.complete(operation, Outcome::Done(None));
            read_back(cx);
        }
    }
}

/// Last writer wins: a write replaces those with lower timestamps. Returns whether the register has changed.
fn store(write: &Write, cx: &mut Context) -> bool {
    let clock = cx.params().clock;
    let Context { disk, cx, .. } = cx;
    testimony::witness_store(clock, &disk.register, write, cx);
    if disk.covers(clock, write) {
        return false;
    }
    disk.register.retain(|stored| !clock.covers(write, stored));
    let index = disk.register.partition_point(|sibling| sibling.node < write.node);
    disk.register.insert(index, write.clone());
    true
}

/// Sends the node's highest write to the replicas that have not acknowledged it.
fn replicate(cx: &mut Context) {
    let Context { disk, cx, .. } = cx;
    let Some(Outbox { write, reached }) = &disk.outbox else { return };
    let me = cx.me();
    for peer in cx.peers().filter(|peer| !reached.contains(*peer)) {
        ledger::accepted(cx, REPLICA_UPDATE, replica_lane(me, peer), write.number.into());
        cx.send(peer, Message::Replicate(write.clone()));
        cx.set_timer(Timer::Resend, RESEND);
    }
}

/// After each write, its user reads the register at the same node, so that the history shows a lost write.
fn read_back(cx: &mut Context) {
    let outcome = match cx.disk.register.as_slice() {
        [only] => Outcome::Done(Some(only.value.0)),
        siblings => Outcome::Listed(collect(siblings.iter().map(|write| write.value.0))),
    };
    let operation = ledger::internal(cx, Call::Read(REGISTER));
    cx.complete(operation, outcome);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_hybrid_clock_counts_until_its_wall_clock_has_caught_up() {
        let (mut fast, mut slow) = (Logical::default(), Logical::default());
        fast.tick(NodeId(0), Time(10));
        slow.merge(&fast);
        let after = [1, 2, 10, 11, 5].map(|wall| {
            slow.tick(NodeId(1), Time(wall));
            (slow.hybrid.time.0, slow.hybrid.counter)
        });
        assert_eq!(after, [(10, 1), (10, 2), (10, 3), (11, 0), (11, 1)]);
        assert_eq!((slow.lamport, slow.vector_text(3).as_str()), (6, "[1,5,0]"));
    }
}
