//! Multi-Paxos: servers agree on a log of commands, and execute them in order on a key-value store.
//!
//! After L. Lamport, *Paxos Made Simple* (ACM SIGACT News, 2001), section 3, and R. van Renesse and D. Altinbuken,
//! *Paxos Made Moderately Complex* (ACM Computing Surveys, 2015). `doc.md` says where this differs from them.
//!
//! # How it works
//!
//! Paxos decides one command for each **slot** of the log. Every [`server`] is a proposer, an acceptor and a learner.
//!
//! **Phase 1** does not depend on the command, so it runs once for all slots. A server that hears no leader sends
//! Prepare with a higher **ballot**. The others promise to reject lower ballots, and report what they have accepted.
//! With the promises of a majority, it leads. In each slot it proposes the reported command with the highest ballot
//! again, because that may be decided. It fills gaps with **no-ops**, because a gap blocks all later commands.
//!
//! **Phase 2** takes one round trip for each command. The leader sends Accept, and the command is decided once a
//! majority has accepted it. The leader executes it, responds to the client, and tells the others by its heartbeats
//! how many slots are decided. A leader that learns of a higher ballot steps down.
//!
//! A [`client`] resends a command with the same serial number until it gets a response, and servers execute it once.
//!
//! # What it rests on
//!
//! Any two majorities share a server, so phase 1 finds every decided command, provided that servers keep their promises
//! and their logs on [`Disk`]. Progress also needs a stable leader. Four safeguards can be switched off. Without
//! `adopts` (propose reported commands again), `durable_promise` or `majorities` (wait for a majority in phase 2), a
//! slot can be decided twice. Without `fills_gaps`, execution stops at the first gap.

pub mod client;
pub mod server;

use super::{Context, Input, SERVER};
use common::ballot::Ballot;
use kernel::history::{Call, Key};
use pattern::prelude::*;
use {client::Client, server::Server};

/// A position in the log, counted from 0 here, and from 1 in texts.
pub type Slot = u32;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Command {
    pub(super) client: NodeId,
    /// Its number among the client's commands, from 1. A retry has the same number.
    pub(super) serial: u32,
    /// A read or a write; `None` is a no-op.
    pub(super) call: Option<Call>,
}

/// The result of a command: the value that a read has found, if any.
type Answer = Option<u32>;

/// A command, with the ballot of the leader that proposed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub(super) ballot: Ballot,
    pub(super) command: Command,
}

// Each message has its glyph and tone in the picture.
messages! {
    /// A message between servers, or between a client and a server.
    #[derive(Clone, Debug, Hash)]
    pub enum Message as Kind {
        /// Phase 1: a server that hears no leader asks the others to accept nothing with a lower
        /// ballot, in any slot.
        Prepare { ballot: Ballot, first: Slot }, Wedge, Trying;
        /// A server promises that, and reports what it has accepted from the candidate's first undecided
        /// slot on.
        Promise { ballot: Ballot, accepted: Vec<Option<Proposal>> }, Ring, Trying;
        /// Phase 2: the leader asks the others to accept a command for a slot.
        Accept { ballot: Ballot, slot: Slot, command: Command }, Dart, Leading;
        /// A server has accepted the command for this slot.
        Accepted { ballot: Ballot, slot: Slot }, Ring, Leading;
        /// A server has promised a higher ballot to another one.
        Refused(Ballot), BarredRing, Bad;
        /// The leader keeps the others from timing out, and reports how many slots are decided.
        Heartbeat { ballot: Ballot, decided: Slot }, Dot, Leading;
        /// A server lacks decided commands from this slot on, and asks the leader for them.
        Missing(Slot), Dot, Bad;
        /// A client sends a command. Only the leader handles it.
        Request(Command), Square, Quiet;
        /// The leader has executed the command with this number, and responds to its client.
        Response(u32, Answer), HollowSquare, Good;
    }
}

timers! {
    pub enum Timer {
        /// A server has heard from no leader, or has not received a majority of promises.
        Leader = "leader timeout", ring;
        Heartbeat = "heartbeat";
        /// A client has had no response to its command.
        Request = "request timeout";
        /// A client's next automatic command is due.
        Workload = "next command";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Server(Server),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The highest ballot that a server has seen. It rejects all lower ones.
    pub(super) promised: Ballot,
    /// The latest proposal that it has accepted for each slot; `None` is a gap.
    pub(super) log: Vec<Option<Proposal>>,
    /// How many slots it knows to be decided, and has executed. They never change again.
    pub(super) decided: Slot,
    /// At a client: the serial number of its last command, so that none is used twice.
    serial: u32,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        match cx.role() {
            SERVER => Node::Server(Server::boot(cx)),
            _ => Node::Client(Client::boot(cx)),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match self {
            Node::Server(server) => server.on_message(from, message, cx),
            Node::Client(client) => client.on_message(from, message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match (self, timer) {
            (Node::Server(server), Timer::Heartbeat) => server.send_heartbeat(cx),
            (Node::Server(server), _) => server.prepare(cx),
            (Node::Client(client), Timer::Workload) => client.on_workload(cx),
            (Node::Client(client), _) => client.on_timeout(cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        let Node::Client(client) = self else { return };
        match *input {
            Input::Put(key, value) => client.enqueue(Call::Write(key, value), cx),
            Input::Get(key) => client.enqueue(Call::Read(key), cx),
        }
    }
}
