//! Split brain: a cluster that is cut in two, and what a quorum is for.
//!
//! After D. K. Gifford, *Weighted Voting for Replicated Data* (SOSP 1979), and S. B. Davidson, H. Garcia-Molina and
//! D. Skeen, *Consistency in Partitioned Networks* (ACM Computing Surveys 1985).
//!
//! # How it works
//!
//! Every node sends heartbeats to all others. A node that hears from no lower-numbered one becomes the **primary**; one
//! that hears from too few for a write stalls. The primary writes one register under ever higher version numbers: it
//! asks all others to store a version, and a node stores only the first value that it gets for each. A write is
//! committed when a **quorum** has stored it, and heartbeats spread the latest committed write.
//!
//! # What it rests on
//!
//! A quorum is a majority, and nodes keep what they have stored on disk. Any two majorities share a node, so no version
//! is committed with two values, however wrong nodes are about who is the primary. The pattern has only this one
//! lesson; Raft shows how a real system avoids the problem.

use super::{Context, Input, Metric, NODE, SplitBrain};
use common::quorum::{NodeSet, majority};
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

/// The last decimal digit of a value is the number of the node that wrote it, so all values differ.
pub(super) const VALUE_STEP: u32 = 10;

/// A version of the register, and its value.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Write {
    /// The version, from 1; 0 is before all writes.
    pub(super) version: u32,
    pub(super) value: u32,
}

messages! {
    /// What goes from node to node.
    #[derive(Clone, Copy, Debug, Hash)]
    pub enum Message as Kind {
        /// A node's heartbeat, with the latest write that it knows is committed.
        Beat(Write) = "Beat", Dot, Quiet;
        /// A primary asks another node to store a version of the register.
        Store(Write) = "Store", Dart, Leading;
        /// The node has stored the version, and will store no other value under it.
        Stored(Write) = "Stored", Ring, Good;
        /// The node has stored this version, or a later one, from another primary.
        Refused(Write) = "Refused", BarredRing, Bad;
    }
}

timers! {
    pub enum Timer {
        /// The next heartbeat is due.
        Beat = "beat";
        /// A primary has something to write.
        Write = "next write", ring;
    }
}

states! {
    /// The role that a node believes it has.
    pub(super) enum State {
        /// Another node writes.
        Standby: Quiet at (20, 70);
        /// It writes.
        Primary: Leading at (80, 70);
        /// It reaches too few nodes for a write.
        Stalled: Bad at (50, 15);
    }
    moves {
        Standby -> Primary: "lowest reachable";
        Primary -> Standby: "hears a lower node";
        Standby -> Stalled: "no quorum";
        Stalled -> Standby: "quorum";
        Primary -> Stalled: "no quorum";
        Stalled -> Primary: "quorum, and lowest";
    }
}

/// A running node.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    pub(super) state: State,
    /// How many nodes it has heard from within the timeout, including itself.
    pub(super) reachable: u16,
    /// When it last heard from each node, by its own clock; `None` after the timeout.
    pub(super) last_heard: Vec<Option<Time>>,
    pub(super) pending: Option<Pending>,
}

/// The write that a node is trying to commit, and the nodes that have stored it.
#[derive(Clone, Copy, Debug, Hash)]
pub(super) struct Pending {
    pub(super) write: Write,
    pub(super) votes: NodeSet,
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The latest write that the node has stored. It stores no other write with this version or an earlier one.
    pub(super) stored: Write,
    /// The latest write that it knows to be committed.
    pub(super) committed: Write,
    /// How many values it has written itself.
    written: u32,
}

impl Node {
    /// A node that starts assumes that the others are running, or each would make itself the primary.
    pub(super) fn boot(cx: &mut Context) -> Node {
        let params = cx.params();
        let last_heard = vec![Some(cx.monotonic()); params.nodes.into()];
        cx.set_staggered(Timer::Beat, params.beat);
        cx.set_every(Timer::Write, params.every);
        Node { state: State::Standby, reachable: params.nodes, last_heard, pending: None }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.last_heard[from.index()] = Some(cx.monotonic());
        match message {
            Message::Beat(committed) => learn(committed, cx),
            Message::Store(write) => on_store(from, write, cx),
            Message::Stored(write) => self.on_stored(from, write, cx),
            Message::Refused(other) => self.on_refused(other, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        let params = cx.params();
        match timer {
            Timer::Beat => {
                cx.set_timer(Timer::Beat, params.beat);
                // The node retries a write forever, but the ledger records that its user does not wait that long.
                ledger::time_out(cx, params.timeout + ledger::PATIENCE);
                self.choose_role(cx);
                send_heartbeat(cx);
                self.replicate(cx);
            }
            Timer::Write => {
                cx.set_every(Timer::Write, params.every);
                if self.try_write(cx) {
                    cx.workload("write");
                }
            }
        }
    }

    pub(super) fn on_input(&mut self, Input::Write: &Input, cx: &mut Context) {
        self.try_write(cx);
    }

    /// There is no election: each node decides alone, from which others it has heard lately.
    fn choose_role(&mut self, cx: &mut Context) {
        let me = cx.me().index();
        let now = cx.monotonic();
        for heard in &mut self.last_heard {
            heard.take_if(|at| now.since(*at) >= cx.params().timeout);
        }
        self.last_heard[me] = Some(now);
        self.reachable = self.last_heard.iter().flatten().count() as u16;

        let state = if self.reachable < self.quorum(cx.params()) {
            State::Stalled
        } else if self.last_heard[..me].iter().all(Option::is_none) {
            State::Primary
        } else {
            State::Standby
        };
        if state != self.state {
            cx.measure(Metric::Primaries, u32::from(state == State::Primary));
            self.state = state;
        }
    }

    /// How many nodes must store a write. Without the safeguard, both sides of a partition have enough, and commit.
    fn quorum(&self, params: &SplitBrain) -> u16 {
        if params.quorum { majority(params.nodes) } else { self.reachable }
    }

    /// Begins a write if the node is the primary and has none in progress. Returns whether it did.
    fn try_write(&mut self, cx: &mut Context) -> bool {
        if self.state != State::Primary || self.pending.is_some() {
            return false;
        }
        cx.disk.written += 1;
        let version = cx.disk.stored.version.max(cx.disk.committed.version) + 1;
        let value = VALUE_STEP * cx.disk.written + u32::from(cx.index());
        ledger::open(cx, value, Class::Write);

        // The primary casts the first vote itself.
        cx.disk.stored = Write { version, value };
        self.pending = Some(Pending { write: cx.disk.stored, votes: NodeSet::of(cx.me()) });
        self.replicate(cx);
        true
    }

    /// Sends the pending write to all that have not stored it, unless enough have. Each heartbeat repeats this.
    fn replicate(&mut self, cx: &mut Context) {
        self.try_commit(cx);
        let Some(Pending { write, votes }) = self.pending else { return };
        for id in cx.nodes(NODE).filter(|id| !votes.contains(*id)) {
            cx.send(id, Message::Store(write));
        }
    }

    fn on_stored(&mut self, from: NodeId, write: Write, cx: &mut Context) {
        // Without the safeguard, a late vote for an earlier write counts for this one.
        if let Some(pending) = &mut self.pending
            && (pending.write == write || !cx.params().own_votes)
        {
            pending.votes.insert(from);
            self.try_commit(cx);
        }
    }

    fn try_commit(&mut self, cx: &mut Context) {
        let quorum = self.quorum(cx.params());
        let complete = self.pending.take_if(|pending| pending.votes.len() >= quorum);
        let Some(Pending { write, votes }) = complete else { return };
        cx.note(format_args!("commits {write} with {} nodes", votes.len()));
        cx.disk.committed = write;
        ledger::close(cx, write.value, Outcome::Succeeded);
        cx.measure(Metric::Committed, write.version);
        send_heartbeat(cx);
    }

    /// A node has stored another write instead. One refusal is enough to give up, and to skip that version.
    fn on_refused(&mut self, other: Write, cx: &mut Context) {
        if let Some(lost) = self.pending.take_if(|pending| pending.write.version <= other.version) {
            ledger::close(cx, lost.write.value, Outcome::Failed);
            cx.note(format_args!("gives up: another primary has written {other}"));
        }
        cx.disk.stored.version = cx.disk.stored.version.max(other.version);
    }
}

/// A node votes for a write by storing it. It repeats that vote if asked again, because its response may be lost.
fn on_store(primary: NodeId, write: Write, cx: &mut Context) {
    if write.version > cx.disk.stored.version || write == cx.disk.stored {
        cx.disk.stored = write;
        cx.send(primary, Message::Stored(write));
    } else {
        cx.send(primary, Message::Refused(cx.disk.stored));
    }
}

/// A node that has missed writes catches up from a heartbeat.
fn learn(committed: Write, cx: &mut Context) {
    if committed > cx.disk.committed {
        cx.disk.committed = committed;
        cx.measure(Metric::Committed, committed.version);
    }
    cx.disk.stored = cx.disk.stored.max(cx.disk.committed);
}

fn send_heartbeat(cx: &mut Context) {
    for peer in cx.peers() {
        cx.send(peer, Message::Beat(cx.disk.committed));
    }
}
