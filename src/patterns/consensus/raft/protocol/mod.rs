//! Raft: servers elect a leader, which replicates a log of commands to their state machines.
//!
//! After D. Ongaro and J. Ousterhout, *In Search of an Understandable Consensus Algorithm* (2014). Numbers such
//! as (5.4.1) are its sections. "Dissertation" is Ongaro's *Consensus: Bridging Theory and Practice* (2014).
//!
//! # How it works
//!
//! **Terms** (5.1). Time is divided into numbered terms, each with at most one leader. Servers exchange their
//! terms in their messages: one that sees a higher term adopts it and becomes a follower, and a request from a
//! lower term is rejected.
//!
//! **Elections** (5.2). A follower that hears from no leader for a random election timeout becomes a candidate:
//! it increments its term, votes for itself, and sends RequestVote to the others. A server votes once per term,
//! and only for a candidate whose log is at least as up to date as its own (5.4.1). With a majority of the
//! votes the candidate becomes the leader, and sends heartbeats to prevent further elections.
//!
//! **Replication** (5.3). The leader appends each command to its log, and sends it to the followers with
//! AppendEntries. That message names the index and term of the preceding entry. A follower without that entry
//! rejects it; the leader backs up until the logs match, and the follower overwrites whatever conflicts.
//!
//! **Commitment** (5.4.2). An entry of the leader's own term is committed once a majority has stored it, and so
//! are all entries before it. Followers learn the commit index from the next AppendEntries. Every server applies
//! the committed entries to its state machine in order, and the leader then responds to the client.
//!
//! **Clients** (8). A client sends a command to the server that it believes is the leader, follows redirects,
//! and retries with the same serial number. The state machine remembers each client's last serial number, so
//! it applies a command only once.
//!
//! **Crashes.** The term, the vote and the log are on the [`Disk`] before a server responds. Everything else is
//! lost in a crash: the server restarts as a follower, learns the commit index, and applies its log again.
//!
//! # What it rests on
//!
//! Any two majorities share a server. So a term has at most one leader, and some voter in every election has
//! each committed entry and denies its vote to a candidate without it. Messages may be lost, duplicated, delayed
//! or reordered, but a disk must keep what it has stored. Only progress depends on timing (5.6).
//!
//! Each safeguard is a parameter that is on by default, and can be switched off to see what breaks:
//!
//! | safeguard | rule | without it |
//! |---|---|---|
//! | `majority` | a quorum is more than half of the servers | both sides of a partition elect a leader |
//! | `durable_vote` | term and vote survive a crash | a restarted server votes twice in a term |
//! | `up_to_date_check` | no vote for a log that is behind | a new leader overwrites committed entries |
//! | `log_matching` | a follower checks the preceding entry | logs diverge unnoticed |
//! | `current_term_commit` | no counting of an earlier term's replicas | a committed entry is lost (Figure 8) |
//!
//! # Where to find Figure 2
//!
//! | in Figure 2 | here |
//! |---|---|
//! | State | [`Disk`] below; `Server` in `server.rs`; `Progress` in `leader.rs` |
//! | Arguments and results of the RPCs | `message.rs` |
//! | RequestVote, receiver implementation | `election.rs` |
//! | AppendEntries, receiver implementation | `follower.rs` |
//! | Rules for all servers | `server.rs`, which also dispatches every event: start there |
//! | Rules for followers and candidates | `election.rs`; `follower.rs` when a leader is heard |
//! | Rules for leaders | `leader.rs` |
//!
//! These rules use `log.rs`, `quorum.rs` and the state machine in `machine.rs`. Commands come from `client.rs`,
//! or are submitted directly to a server (`proposal.rs`).
//!
//! # Extensions
//!
//! The core works without the files in `extensions/`. Each is off until a parameter or an input asks for it.
//!
//! | file | switched on by | what it adds | its safeguard prevents |
//! |---|---|---|---|
//! | `pre_vote.rs` | `pre_vote` | a server first asks whether it could win | `asks_first`: needless elections |
//! | `check_quorum.rs` | `check_quorum` | a leader without a quorum steps down | |
//! | `reads.rs` | `reads` | reads by ReadIndex or under a lease | `confirms_reads`, `drift_margin`: stale reads |
//! | `snapshot.rs` | `snapshot_every` | log compaction | |
//! | `reconfiguration.rs` | input `reconfigure` | membership changes | `joint_consensus`: disjoint majorities |
//! | `transfer.rs` | input `transfer` | the leader hands over to a follower | |
//! | `storage.rs` | `fsync` | slow disks that can fail | `syncs_first`: commits that a power failure loses |
//! | `tuning.rs` | `dynatune` | election timeouts follow the network | |
//! | `weights.rs` | `cabinet` | fast servers count for more in a commit | |
//!
//! `doc.md` says where all this differs from its sources.

pub mod client;
mod election;
pub mod extensions;
mod follower;
pub mod leader;
pub mod log;
pub mod machine;
pub mod message;
pub mod proposal;
pub mod quorum;
pub mod server;

use super::{Context, Input, SERVER};
use client::Client;
use extensions::snapshot::Snapshot;
use log::{Log, Term};
use message::Message;
use pattern::prelude::*;
use server::Server;

// `ring` shows a timer as a dial at its node.
timers! {
    pub enum Timer {
        /// A follower or candidate has heard from no leader, and starts an election.
        Election = "election timeout", ring;
        /// The leader's next heartbeat is due.
        Heartbeat = "heartbeat";
        /// The command with this number has had no response.
        Request(u32) = "request timeout";
        /// A client's next generated command is due.
        Workload = "next command";
        /// With PreVote or a lease: the leader has been silent for so long that another may be elected.
        Silence = "minimum election timeout";
        /// With CheckQuorum: the leader must have heard from a majority by now.
        Quorum = "check of the quorum";
        /// In a leadership transfer: the successor must have taken over by now.
        Transfer = "transfer";
        /// The fsync of the log returns.
        Fsync = "fsync";
        /// The log is due to be synced in the background.
        BackgroundSync = "background sync";
        /// The disk works again.
        Stall = "stall";
    }
}

/// A node's volatile state, which a crash erases.
#[derive(Clone, Debug, Hash)]
pub enum Node {
    /// A follower, candidate or leader.
    Server(Server),
    /// A client, which has no part in the consensus.
    Client(Client),
}

/// A node's persistent state. A client only uses `serial`.
#[derive(Clone, Debug, Default, Hash)]
pub struct Disk {
    /// `currentTerm`: the latest term that the server has seen.
    pub term: Term,
    /// `votedFor`: the candidate that got its vote in that term.
    pub vote: Option<NodeId>,
    /// `log[]`: the commands, each with the term in which a leader received it.
    pub log: Log,
    /// The snapshot that has replaced the beginning of the log.
    pub snapshot: Option<Box<Snapshot>>,
    /// The number of the last command that this node has issued. If a number were reused after a crash, the new
    /// command would be taken for a retry.
    pub serial: u32,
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
        match self {
            Node::Server(server) => server.on_timer(timer, cx),
            Node::Client(client) => client.on_timer(timer, cx),
        }
    }

    pub(super) fn on_input(&mut self, input: &Input, cx: &mut Context) {
        match self {
            Node::Server(server) => server.on_input(*input, cx),
            Node::Client(client) => client.on_input(*input, cx),
        }
    }
}
