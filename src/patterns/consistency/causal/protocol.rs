//! Causal delivery: no replica shows a reply before what its author had read.
//!
//! After K. Birman, A. Schiper and P. Stephenson, *Lightweight Causal and Atomic Group Multicast* (ACM
//! Transactions on Computer Systems, 1991), section 5.1.
//!
//! # How it works
//!
//! Each replica accepts comments from its users, shows them immediately, and broadcasts them. A comment carries the
//! replica's **vector clock**, which counts how many comments of each replica it had shown until then. These are the
//! comment's causes: all that its author may have read.
//!
//! A replica shows (*delivers*) another replica's comment only when it has shown all its causes. Until then it
//! **holds** the comment in a buffer, so a reply that overtakes its parent waits for it. Concurrent comments may appear
//! in a different order at each replica.
//!
//! Shown comments are on disk, but a crash empties the buffer, and messages can be lost. So each replica regularly asks
//! another one for the comments that it lacks (*anti-entropy*).
//!
//! `doc.md` says where this differs from its sources.

use super::{Context, Input, Metric};
use crate::shared::gossip::{self, Operation, OperationId, Operations};
use crate::shared::lag;
use crate::shared::versions::VersionVector;
use common::unhashed::Unhashed;
use pattern::prelude::*;

/// A comment: its `id` is the replica where it was written and its number there, and `what` is its content.
pub(super) type Comment = Operation<Written>;

/// What a user has written.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Written {
    /// The comment that it replies to.
    pub(super) parent: Option<OperationId>,
    /// The replica's vector clock before this comment. It includes that replica's own earlier comments.
    pub(super) read: VersionVector,
}

messages! {
    /// A message between replicas.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// A replica sends a new comment of its users to all others.
        Comment(Comment), Dart, Leading;
        /// A replica asks another one for comments, and says which ones it has.
        Ask(VersionVector), Dot, Quiet;
        /// A replica responds with the comments that the other one lacks.
        Missed(Vec<Comment>), Diamond, Good;
    }
}

impl Message {
    pub(super) fn comments(&self) -> &[Comment] {
        match self {
            Message::Comment(comment) => std::slice::from_ref(comment),
            Message::Missed(comments) => comments,
            Message::Ask(_) => &[],
        }
    }
}

timers! {
    pub enum Timer {
        /// It is time to ask another replica for what was lost.
        Gossip = "next gossip";
        /// A user writes.
        Workload = "next comment";
    }
}

states! {
    /// What a replica shows.
    pub enum State {
        /// Everything that it has received.
        Complete = "In order": Good at (15, 60);
        /// A comment waits for another one that its author had read.
        Holding = "Buffering": Trying at (50, 15);
        /// A comment is shown without one that its author had read.
        Unordered = "Out of order": Bad at (85, 60);
    }
    moves {
        Complete -> Holding: "arrived early"; Holding -> Complete: "parent arrived";
        Complete -> Unordered: "not checked"; Unordered -> Complete: "parent arrived";
    }
}

/// What a running replica keeps in memory.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The buffer: comments that have arrived before one of their causes.
    pub(super) held: Vec<Comment>,
    /// The causes of all shown comments. Only `state` depends on this.
    causes: Unhashed<VersionVector>,
    /// Selects the next partner for anti-entropy, in round-robin order.
    round: u16,
    pub(super) state: State,
}

/// What survives a crash: the shown comments in their order, and the vector clock that counts them.
pub(super) type Disk = Operations<Written>;

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        cx.set_staggered(Timer::Gossip, cx.params().gossip_every);
        cx.set_staggered(Timer::Workload, cx.params().comment_every);

        let causes = Unhashed::default();
        let mut node = Node { held: Vec::new(), causes, round: 0, state: State::Complete };
        for comment in cx.disk.all() {
            node.causes.0.merge(&comment.what.read);
        }
        node.report(cx);
        node
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        write(*input == Input::Reply, cx);
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Comment(_) | Message::Missed(_) => self.on_comments(message.comments(), cx),
            Message::Ask(their_clock) => {
                let missing = cx.disk.missing(&their_clock);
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
                if let Some(partner) = gossip::partner(&mut self.round, cx) {
                    cx.send(partner, Message::Ask(cx.disk.vector().clone()));
                }
            }
            Timer::Workload => {
                cx.set_timer(Timer::Workload, cx.params().comment_every);
                // Two of three comments are replies.
                let is_reply = !cx.disk.all().is_empty() && cx.rng().below(3) > 0;
                cx.workload(if is_reply { "reply" } else { "comment" });
                write(is_reply, cx);
            }
        }
    }

    /// Buffers the comments that have arrived, and shows all that are deliverable.
    fn on_comments(&mut self, arrived: &[Comment], cx: &mut Context) {
        self.held.extend_from_slice(arrived);
        // The older comments in the buffer can only become deliverable after one of the new ones.
        if !arrived.iter().any(|comment| is_deliverable(comment, cx)) {
            return;
        }
        while let Some(next) = self.held.iter().position(|comment| is_deliverable(comment, cx)) {
            let comment = self.held.remove(next);
            self.causes.0.merge(&comment.what.read);
            // This advances the vector clock, unless the comment is a duplicate.
            cx.disk.add(comment);
        }
        self.held.retain(|comment| !cx.disk.has(comment.id));
    }

    /// Updates the state and the metrics. The protocol does not depend on them.
    fn report(&mut self, cx: &mut Context) {
        self.state = match self.held.len() {
            0 if cx.disk.vector().covers(&self.causes.0) => State::Complete,
            0 => State::Unordered,
            _ => State::Holding,
        };
        cx.measure(Metric::Held, self.held.len() as u32);
        let Context { disk, cx, .. } = cx;
        lag::report_applied(cx, disk.vector());
    }
}

/// The delivery rule: all causes are shown. Without the safeguard `checks`, a reply can appear before its parent.
fn is_deliverable(comment: &Comment, cx: &Context) -> bool {
    !cx.params().checks || cx.disk.vector().covers(&comment.what.read)
}

/// A user writes a comment, or replies to the latest one. All its causes are shown here, so it need not wait.
fn write(is_reply: bool, cx: &mut Context) {
    let Context { disk: shown, cx, .. } = cx;
    let parent = if is_reply { shown.all().last().map(|latest| latest.id) } else { None };
    let written = Written { parent, read: shown.vector().clone() };
    let comment = shown.execute(cx.me(), written);
    lag::accept_write(cx, shown.vector());
    for peer in cx.peers() {
        cx.send(peer, Message::Comment(comment.clone()));
    }
}
