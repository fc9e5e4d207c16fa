//! Two-phase commit: a transaction that writes rows at several nodes commits at all of them or at none.
//!
//! After J. Gray, *Notes on Data Base Operating Systems* (1978); P. Bernstein, V. Hadzilacos and
//! N. Goodman, *Concurrency Control and Recovery in Database Systems* (1987), section 7.4; and, for
//! presumed abort, C. Mohan, B. Lindsay and R. Obermarck, *Transaction Management in the R\*
//! Distributed Database Management System* (1986).
//!
//! # How it works
//!
//! A **client** sends a transaction to its **coordinator**, which runs it at the **participants** that store its rows.
//! Coordinators and participants have write-ahead logs. To *force* a record is to write it to disk before going on.
//!
//! ```text
//! client         coordinator          each participant
//!   |---- Begin ----->|                      |
//!   |                 |------ Prepare ------>| locks its rows, forces a prepared record    phase 1
//!   |                 |<----- Vote: Yes -----|
//!   |      forces a commit record            | is in doubt
//!   |<--- Outcome ----|-- Decision: Commit ->| writes, unlocks, forces a commit record     phase 2
//!   |                 |<-------- Ack --------|
//!   |      forgets the transaction           |
//! ```
//!
//! A participant that has voted Yes is **in doubt**: it must be able to commit and to abort, even after a crash, and
//! may do neither on its own. The transaction is committed as soon as the coordinator's commit record is on disk. The
//! coordinator then resends Commit until every participant has acknowledged it.
//!
//! A participant votes No if it cannot commit, or does not get its locks in time. One No, or a vote timeout,
//! aborts the transaction. The coordinator sends Abort once, logs nothing, and forgets the transaction. That is safe
//! under **presumed abort**: a coordinator that is asked about a transaction that it does not know answers Abort.
//!
//! **Termination.** A participant that stays in doubt sends DecisionRequest to the coordinator and, if that gets no
//! response, to the other participants too. A node that knows the decision sends it. A participant that has not voted
//! aborts, and sends Abort. Any other node answers Undecided. If the coordinator is down and all participants are in
//! doubt, they wait with their rows locked until it is back: two-phase commit is **blocking**.
//!
//! **Recovery.** A restarted node replays its log. A coordinator resends each commit that may lack an acknowledgement;
//! what it had not decided is presumed aborted. A participant locks the rows of its in-doubt transactions again.
//!
//! # What it rests on
//!
//! Nodes may crash, and messages may be lost, delayed or duplicated, but a disk must keep what was forced. Each of
//! these safeguards can be switched off, to show why it is needed:
//!
//! | safeguard | rule | without it |
//! |---|---|---|
//! | `force_vote` | force the prepared record before voting Yes | a participant loses writes that the others commit |
//! | `force_decision` | force the commit record before sending Commit | after a restart, a commit is presumed aborted |
//! | `force_ack` | force the commit record before sending Ack | a restarted participant asks again, and is told Abort |
//! | `unanimity` | commit only if all vote Yes | a majority overrules a participant that cannot commit |
//! | `patience` | never decide alone while in doubt | a participant times out and aborts while the others commit |
//! | `inquiry` | ask for the decision while in doubt | a lost Abort leaves rows locked forever |
//! | `keep_requests` | keep the clients' request numbers on disk | a duplicate request runs again after a restart |
//! | `aborts_on_error` | abort when the votes time out | no decision is sent, and rows stay locked |
//!
//! # Files
//!
//! This file passes each event to the node's role: [`coordinator`], [`participant`] or [`client`]. They share the
//! [`message`]s, the log records in [`wal`], and the [`sets`] of rows and of participants. `doc.md` says where the
//! protocol differs from its sources.

pub mod client;
pub mod coordinator;
pub mod message;
pub mod participant;
pub mod sets;
pub mod wal;

use super::properties::Step;
use super::{COORDINATOR, Context, Input, PARTICIPANT};
use client::Client;
use common::transaction::Tid;
use coordinator::Coordinator;
use kernel::vec_map::VecMap;
use message::Message;
use participant::Participant;
use pattern::prelude::*;
use wal::Record;

/// How a transaction ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Decision {
    Commit,
    Abort,
}

// A `Tid` is the id of a transaction. `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        /// A coordinator has not received all votes.
        Vote(Tid) = "vote timeout", ring;
        /// A participant is in doubt.
        Decision(Tid) = "decision timeout", ring;
        /// A participant's transaction waits for a row.
        Lock(Tid) = "lock timeout";
        /// A coordinator has not received all acknowledgements.
        Ack(Tid) = "acknowledgement timeout";
        /// A client has had no response to the request with this number.
        Request(u32) = "request timeout";
        /// A client's next automatic transaction is due.
        Workload = "next transaction";
    }
}

/// The state of a running node, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    Coordinator(Coordinator),
    Participant(Participant),
    Client(Client),
}

/// What survives a crash.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// The write-ahead log, up to the last record that was forced.
    pub(super) log: Vec<Record>,
    /// How many transactions a coordinator has begun, or a client has requested, so that no number is used twice.
    pub(super) serial: u32,
    /// At a coordinator: the number of each client's latest request, by which it recognises duplicates.
    pub(super) latest_requests: VecMap<NodeId, u32>,
}

impl Node {
    pub(super) fn boot(cx: &mut Context) -> Node {
        let mut node = match cx.role() {
            COORDINATOR => Node::Coordinator(Coordinator::boot(cx)),
            PARTICIPANT => Node::Participant(Participant::boot(cx)),
            _ => Node::Client(Client::boot(cx)),
        };
        node.steps_mut().push(Step::Booted);
        node
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        self.steps_mut().clear();
        match self {
            Node::Coordinator(coordinator) => coordinator.on_message(from, message, cx),
            Node::Participant(participant) => participant.on_message(from, message, cx),
            Node::Client(client) => client.on_message(message, cx),
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        use Node::{Client, Coordinator, Participant};

        self.steps_mut().clear();
        match (self, timer) {
            (Coordinator(coordinator), Timer::Vote(tid)) => coordinator.on_vote_timeout(tid, cx),
            (Coordinator(coordinator), Timer::Ack(tid)) => coordinator.send_commit(tid, cx),
            (Participant(participant), Timer::Lock(tid)) => participant.on_lock_timeout(tid, cx),
            (Participant(participant), Timer::Decision(tid)) => {
                participant.on_decision_timeout(tid, cx)
            }
            (Client(client), Timer::Request(request)) => client.on_timeout(request, cx),
            (Client(client), Timer::Workload) => client.on_workload(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        self.steps_mut().clear();
        match (self, *input) {
            (Node::Client(client), Input::Begin(rows)) => client.enqueue(rows, cx),
            (Node::Participant(participant), Input::Refuse) => participant.refuses = true,
            (_, Input::Begin(_)) => cx.note("begins no transactions: clients do"),
            (_, Input::Refuse) => cx.note("has no vote"),
        }
    }

    /// What the node did in its latest event. The checks and the figure read this; the protocol does not.
    pub(super) fn steps(&self) -> &[Step] {
        match self {
            Node::Coordinator(coordinator) => &coordinator.steps.0,
            Node::Participant(participant) => &participant.steps.0,
            Node::Client(client) => &client.steps.0,
        }
    }

    fn steps_mut(&mut self) -> &mut Vec<Step> {
        match self {
            Node::Coordinator(coordinator) => &mut coordinator.steps.0,
            Node::Participant(participant) => &mut participant.steps.0,
            Node::Client(client) => &mut client.steps.0,
        }
    }
}
