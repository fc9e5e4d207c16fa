//! Eventual consistency: replicas accept writes without coordination, and agree later.
//!
//! After W. Vogels, *Eventually Consistent* (Communications of the ACM, 2009), and D. Terry et al.,
//! *Managing Update Conflicts in Bayou, a Weakly Connected Replicated Storage System* (SOSP 1995).
//!
//! # How it works
//!
//! Each replica has a post with a like count and a title. It stores a user's write on disk, responds, and only then
//! sends the write to the others, as an **operation** with a unique id. The order of operations does not matter:
//!
//! * A like adds one to the count. Replicas recognise a duplicate by its id, and count it once.
//! * A title has a timestamp from its replica's wall clock, and the **last writer wins**. The other title is lost.
//!
//! So replicas with the same operations show the same post. An operation is sent only once, and can be lost. Therefore
//! each replica regularly sends its version vector, which counts its operations by origin, to another one, and gets
//! those that it lacks (**anti-entropy**). Until then it is stale.
//!
//! `doc.md` says where this differs from its sources.

use super::{Context, Input, Metric};
use crate::shared::gossip::{self, Operation, OperationId, Operations, State};
use crate::shared::lag;
use crate::shared::versions::VersionVector;
use common::unhashed::Unhashed;
use pattern::prelude::*;

/// What a user has done.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Liked the post.
    Like,
    /// Changed the title, at this time on the replica's clock.
    Title(char, Time),
}

messages! {
    /// A message between replicas.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A replica sends a change of its users to all others, after it has responded to the user.
        Change(Operation<Change>), Dart, Leading;
        /// A replica confirms a change, and says which ones it has.
        Applied(VersionVector), Ring, Good;
        /// A replica asks another one for changes, and says which ones it has.
        Ask(VersionVector), Dot, Quiet;
        /// A replica responds with the changes that the other one lacks.
        Missed(Vec<Operation<Change>>), Diamond, Good;
    }
}

timers! {
    pub enum Timer {
        /// It is time to ask another replica for what was lost.
        Gossip = "next gossip";
        /// A user likes the post, or changes its title.
        Workload = "next write";
        /// The replica's write with this number is due to be sent to the others.
        Publish(u32) = "publish", ring;
    }
}

/// What a running replica keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// How many of its changes each other replica is known to have. Only `state` depends on this.
    others: gossip::Shared,
    /// Selects the next partner for anti-entropy, in round-robin order.
    round: u16,
    pub(super) state: State,
    /// For the checks: how many of its changes wait for `publish_delay`.
    pub(super) unpublished: Unhashed<u32>,
}

/// What survives a crash: all operations, and the post that results from them.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    pub(super) operations: Operations<Change>,
    pub(super) likes: u32,
    pub(super) title: Option<Title>,
}

/// The greater title wins. The id breaks ties, so that all replicas choose the same one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Title {
    pub(super) at: Time,
    pub(super) id: OperationId,
    pub(super) letter: char,
}

impl Title {
    /// `None` for a like.
    pub(super) fn of(operation: &Operation<Change>) -> Option<Title> {
        let Change::Title(letter, at) = operation.what else { return None };
        Some(Title { at, id: operation.id, letter })
    }
}

impl Disk {
    fn apply(&mut self, operation: &Operation<Change>) {
        match operation.what {
            Change::Like => self.likes += 1,
            Change::Title(..) => self.title = self.title.max(Title::of(operation)),
        }
    }
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        cx.set_staggered(Timer::Gossip, cx.params().gossip_every);
        cx.set_staggered(Timer::Workload, cx.params().write_every);
        let others = gossip::Shared::default();
        let mut node = Node { others, round: 0, state: State::Shared, unpublished: Unhashed(0) };
        node.report(cx);
        node
    }

    /// A user's write succeeds as soon as this replica has stored it.
    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        let change = match *input {
            Input::Like => Change::Like,
            Input::Title(letter) => Change::Title(letter, cx.now()),
        };
        let Context { disk, cx: effects, .. } = cx;
        let operation = disk.operations.execute(effects.me(), change);
        disk.apply(&operation);
        lag::accept_write(effects, disk.operations.vector());

        match cx.params().publish_delay {
            Duration::ZERO => publish(operation, cx),
            // If the replica crashes before this timer expires, only anti-entropy can spread the write.
            delay => {
                self.unpublished.0 += 1;
                cx.set_timer(Timer::Publish(operation.id.number), delay);
            }
        }
        self.report(cx);
    }

    fn on_publish(&mut self, number: u32, cx: &mut Context) {
        self.unpublished.0 -= 1;
        let id = OperationId { node: cx.me(), number };
        if let Some(operation) = cx.disk.operations.all().iter().rfind(|own| own.id == id) {
            publish(operation.clone(), cx);
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Change(operation) => on_operations(from, &[operation], cx),
            Message::Missed(operations) => on_operations(from, &operations, cx),
            Message::Applied(theirs) => self.others.hear(from, theirs.get(cx.me())),
            Message::Ask(theirs) => {
                self.others.hear(from, theirs.get(cx.me()));
                let missing = cx.disk.operations.missing(&theirs);
                if !missing.is_empty() {
                    cx.send(from, Message::Missed(missing));
                }
            }
        }
        self.report(cx);
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Gossip => {
                cx.set_timer(Timer::Gossip, cx.params().gossip_every);
                // Without the safeguard `anti_entropy`, a replica that has missed an operation stays stale forever.
                if let Some(partner) = gossip::partner(&mut self.round, cx)
                    && cx.params().anti_entropy
                {
                    cx.send(partner, Message::Ask(cx.disk.operations.vector().clone()));
                }
            }
            Timer::Workload => {
                cx.set_timer(Timer::Workload, cx.params().write_every);
                let letter = char::from(b'A' + cx.rng().below(26) as u8);
                let input = if cx.rng().below(4) == 0 { Input::Title(letter) } else { Input::Like };
                cx.workload(input.to_string());
                self.on_input(&input, cx);
            }
            Timer::Publish(number) => self.on_publish(number, cx),
        }
    }

    /// Updates the state and the metrics. The protocol does not depend on them.
    fn report(&mut self, cx: &mut Context) {
        let Context { disk, cx, .. } = cx;
        self.state = self.others.state(disk.operations.vector().get(cx.me()), cx);
        cx.measure(Metric::Ahead, (self.state == State::Ahead).into());
        lag::report_applied(cx, disk.operations.vector());
    }
}

fn publish(operation: Operation<Change>, cx: &mut Context) {
    for peer in cx.peers() {
        cx.send(peer, Message::Change(operation.clone()));
    }
}

fn on_operations(from: NodeId, operations: &[Operation<Change>], cx: &mut Context) {
    for operation in operations {
        // An operation can arrive both directly and by anti-entropy. Without `deduplicates`, such a like counts twice.
        let is_new = cx.disk.operations.add(operation.clone());
        if is_new || !cx.params().deduplicates {
            cx.disk.apply(operation);
        }
    }
    cx.send(from, Message::Applied(cx.disk.operations.vector().clone()));
}
