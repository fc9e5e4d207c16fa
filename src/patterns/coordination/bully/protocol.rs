//! Bully: the running node with the highest number leads.
//!
//! After H. Garcia-Molina, *Elections in a Distributed Computing System* (IEEE Transactions on
//! Computers, 1982), sections 3 and 4.
//!
//! # How it works
//!
//! A node that hears nothing from its leader for a while starts an **election**: it sends ELECTION to every node with a
//! higher number. Each of them answers, which tells the lower node to wait, and starts its own election. A node without
//! an answer has no running node above it: it leads, and informs all lower nodes with COORDINATOR. A node that waits for
//! a new leader, but hears of none, starts another election.
//!
//! A node that comes back starts an election immediately. If its number is the highest it takes over from a leader
//! that did nothing wrong, which gave the algorithm its name.
//!
//! # What it rests on
//!
//! The paper assumes that messages are not lost and arrive within a known time, and that a node
//! that does not answer within it has failed (section 2). A majority is not needed:
//! where the network is cut, each part finds its own highest node, and they all lead.
//!
//! `doc.md` says where this differs from its sources.

use super::{Context, Input, Metric};
use pattern::prelude::*;

// Each message has its name, and its glyph and tone in the picture.
messages! {
    /// A message between nodes. It has no content except its kind.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub enum Message as Kind {
        /// A candidate asks every higher-numbered node whether it is alive.
        Election = "ELECTION", Wedge, Trying;
        /// A higher node tells the candidate to wait, and takes over the election.
        Answer = "ANSWER", BarredRing, Bad;
        /// A node that got no answer leads from now on, and informs every lower node.
        Coordinator = "COORDINATOR", Diamond, Leading;
        /// A leader tells every lower node that it is still there.
        Heartbeat = "Heartbeat", Dot, Quiet;
    }
}

// `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        Leader = "leader timeout", ring;
        Answer = "answer timeout", ring;
        Coordinator = "coordinator timeout", ring;
        Heartbeat = "heartbeat";
    }
}

// Each state has its tone, and its place in the state diagram in hundredths.
states! {
    pub(super) enum State {
        /// Follows a leader, or waits to hear from one.
        Follower: Quiet at (12, 60);
        /// Has asked all higher nodes whether they run.
        Candidate: Trying at (50, 14);
        /// Was answered, and waits for a new leader.
        Waiting: Quiet at (50, 62);
        Leader: Leading at (88, 60);
    }
    moves {
        Follower -> Candidate: "no heartbeat";
        Candidate -> Waiting: "answer"; Candidate -> Leader: "no answer"; Candidate -> Follower: "higher leader";
        Waiting -> Follower: "COORDINATOR"; Waiting -> Candidate: "timeout";
        Leader -> Follower: "steps down"; Leader -> Candidate: "ELECTION";
    }
}

/// A running node. It knows the numbers of all nodes, but only hears about their state from
/// messages.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    pub(super) state: State,
    /// The leader that it follows, if it knows one.
    pub(super) leader: Option<NodeId>,
    /// The number of its messages about elections since it started.
    pub(super) sent: u32,
}

/// What survives a crash: whether the node has run before.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    returning: bool,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let mut node = Node { state: State::Follower, leader: None, sent: 0 };
        cx.set_timer(Timer::Leader, cx.params().leader_timeout);

        // At the first start, all nodes wait for the highest one to announce itself. A restarted
        // node may outrank the current leader, so it does not wait.
        let has_restarted = std::mem::replace(&mut cx.disk.returning, true);
        if has_restarted || is_highest(cx) {
            node.start_election(cx);
        }
        node
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match message {
            Message::Election => self.on_election(from, cx),
            Message::Answer => self.on_answer(cx),
            Message::Coordinator | Message::Heartbeat => self.on_leader(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Leader => {
                cx.note("suspects that its leader has failed");
                self.start_election(cx);
            }
            // No higher node has answered, so all of them count as failed.
            Timer::Answer => self.become_leader(cx),
            // The node that answered has failed before it could take over.
            Timer::Coordinator => self.start_election(cx),
            Timer::Heartbeat => send_heartbeat(cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match input {
            Input::Stand => self.start_election(cx),
        }
    }

    /// A lower node wants to lead. This node tells it to wait, and takes over the election.
    fn on_election(&mut self, candidate: NodeId, cx: &mut Context) {
        self.send_counted(candidate, Message::Answer, cx);

        // A candidate or a waiting node has asked the higher nodes already.
        if matches!(self.state, State::Follower | State::Leader) {
            self.start_election(cx);
        }
    }

    /// A higher node is running, so this one must not lead.
    fn on_answer(&mut self, cx: &mut Context) {
        match self.state {
            State::Candidate => {
                self.state = State::Waiting;
                cx.cancel_timer(Timer::Answer);
                cx.set_timer(Timer::Coordinator, cx.params().coordinator_timeout);
            }
            // The answer came after the timeout, so this node has taken over wrongly.
            State::Leader if cx.params().yields => self.start_election(cx),
            // A second answer, or one to an earlier election.
            State::Follower | State::Waiting | State::Leader => {}
        }
    }

    /// A higher node says that it leads.
    fn on_leader(&mut self, leader: NodeId, message: Message, cx: &mut Context) {
        let ignores = match self.state {
            // Without the safeguard, the two leaders of a partition remain after it heals.
            State::Leader => !cx.params().yields,
            // The sender is below the leader that this node follows, whose heartbeats will make it step down.
            State::Follower => message == Message::Heartbeat && Some(leader) < self.leader,
            State::Candidate | State::Waiting => false,
        };
        if ignores {
            return;
        }

        self.enter(State::Follower, cx);
        self.leader = Some(leader);
        cx.set_timer(Timer::Leader, cx.params().leader_timeout);
    }

    /// Asks all higher nodes whether they are running.
    pub(super) fn start_election(&mut self, cx: &mut Context) {
        self.enter(State::Candidate, cx);
        let me = cx.me();
        for higher in cx.peers().filter(|peer| *peer > me) {
            self.send_counted(higher, Message::Election, cx);
        }

        // The highest node has nobody to wait for.
        if is_highest(cx) {
            self.become_leader(cx);
        } else {
            cx.set_timer(Timer::Answer, cx.params().answer_timeout);
        }
    }

    /// Announces itself to the lower nodes. It needs no vote from them.
    fn become_leader(&mut self, cx: &mut Context) {
        self.enter(State::Leader, cx);
        let me = cx.me();
        for lower in cx.peers().filter(|peer| *peer < me) {
            self.send_counted(lower, Message::Coordinator, cx);
        }
        send_heartbeat(cx);
    }

    /// Enters a state. The timers and the leader belonged to the previous one.
    fn enter(&mut self, state: State, cx: &mut Context) {
        for timer in [Timer::Leader, Timer::Answer, Timer::Coordinator, Timer::Heartbeat] {
            cx.cancel_timer(timer);
        }
        match (self.state, state) {
            (_, State::Leader) => cx.measure(Metric::Leaders, 1),
            (State::Leader, _) => cx.measure(Metric::Leaders, 0),
            _ => {}
        }
        self.state = state;
        self.leader = None;
    }

    fn send_counted(&mut self, to: NodeId, message: Message, cx: &mut Context) {
        self.sent += 1;
        cx.send(to, message);
    }
}

fn is_highest(cx: &Context) -> bool {
    cx.me() == NodeId(cx.params().nodes - 1)
}

/// Keeps the lower nodes from starting an election.
fn send_heartbeat(cx: &mut Context) {
    let me = cx.me();
    for lower in cx.peers().filter(|peer| *peer < me) {
        cx.send(lower, Message::Heartbeat);
    }
    cx.set_timer(Timer::Heartbeat, cx.params().heartbeat);
}
