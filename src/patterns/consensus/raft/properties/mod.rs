//! What Raft guarantees: the five safety properties of the paper's Figure 3, linearizability, two liveness
//! properties, and the promise of PreVote.
//!
//! A safety check runs after an event, and compares the server that has handled it with what the `Audit` remembers
//! of the others. Logs are compared by the fingerprints of their prefixes ([`super::log::Log::chain`]), so a check
//! is cheap unless a log has changed.

mod availability;
mod completeness;
mod leaders;
mod log_matching;
mod progress;
mod state_machine;
mod undisturbed;

use std::hash::Hash;

use super::log::Index;
use super::machine::Op;
use super::message::Kind;
use super::quorum::Config;
use super::server::{Role, Server};
use super::{Cluster, Disk, MAX_SERVERS, Node, Raft, Switch, view};
use check::online::registers;
use common::unhashed::Unhashed;
use kernel::digest::Digest;
use pattern::prelude::*;

type PerServer<T> = [T; MAX_SERVERS];

// `always` is a safety property; `eventually` and `each` are liveness properties. `Scope` explains the clauses after a dot.
properties! {
    pub const ALL: [Property<Raft>];

    /// Election Safety: at most one leader per term
    "election-safety" from "Ongaro and Ousterhout 2014, 5.2: Election Safety":
        always(leaders::election_safety)
        .exercised_when(leads).until_then("no leader has been elected");

    /// Leader Append-Only: a leader only appends to its log
    "leader-append-only" from "Ongaro and Ousterhout 2014, 5.3: Leader Append-Only":
        always(leaders::append_only)
        .exercised_when(leaders::leads_with_entries).until_then("no leader has had an entry");

    /// Log Matching: logs that share an entry share all earlier ones
    "log-matching" from "Ongaro and Ousterhout 2014, 5.3: Log Matching":
        always(log_matching::check)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::EntriesMatched))
        .until_then("no entry has been replicated");

    /// Leader Completeness: later leaders have all committed entries
    "leader-completeness" from "Ongaro and Ousterhout 2014, 5.4: Leader Completeness":
        always(completeness::check)
        .exercised_when(completeness::leads_after_a_commit)
        .until_then("no commit was followed by a leader of a later term")
        .lost_if(completeness::check_last_copy);

    /// State Machine Safety: all servers apply the same commands
    "state-machine-safety" from "Ongaro and Ousterhout 2014, 5.4.3: State Machine Safety":
        always(state_machine::check)
        .exercised_when(state_machine::applies_after_another).until_then("no two servers have applied an entry");

    /// Client operations are linearizable
    "linearizable" from "Ongaro 2014, 6.3 and 6.4; Herlihy and Wing 1990": history(registers);

    /// A leader is elected
    "leader-elected" from "Ongaro and Ousterhout 2014, 5.2 and 5.6":
        eventually(unmet: progress::leaderless, sentence: progress::leader_awaited, within: progress::election_time)
        .exercised_when(leads).until_then("no leader has been elected")
        .assumes(availability::timing)
        .also_under_faults_if(availability::can_elect)
        .limitation_if(availability::why_no_leader);

    /// Every command gets a response
    "commands-answered" from "Ongaro and Ousterhout 2014, 5.5 and 8":
        each(
            outstanding: progress::unanswered,
            sentence: progress::answer_awaited,
            within: progress::response_time,
            backlog: progress::catch_up,
        )
        .assumes(availability::response_timing)
        .also_under_faults_if(availability::can_respond)
        .limitation_if(availability::why_no_response);

    /// PreVote: no election while a majority hears the leader
    "undisturbed" from "Ongaro 2014, 9.6": always(undisturbed::check)
        .only_if("only with pre_vote=on", |params| params.pre_vote == Switch::On)
        .exercised_when(undisturbed::is_exercised)
        .until_then("no server has asked for pre-votes while a majority heard the leader");
}

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    leaders: leaders::Memory,
    log_matching: log_matching::Memory,
    completeness: completeness::Memory,
    state_machine: state_machine::Memory,
    undisturbed: undisturbed::Memory,
    /// The highest index that any server has applied. Unlike the memory of a check, it is updated after a violation.
    pub(super) highest_applied: Unhashed<Index>,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Raft, cluster: &Cluster, id: NodeId) {
        if let Some(server) = server(cluster, id) {
            self.highest_applied.0 = self.highest_applied.0.max(server.applied);
        }
    }

    /// The last committed configuration. Any later one may still be overwritten.
    fn committed_config(&self, params: &Raft) -> Config {
        self.completeness.config.unwrap_or_else(|| params.first_config())
    }
}

/// The server and the event at which something was first seen. A violation points back to it.
#[derive(Clone, Copy, Debug, Hash)]
struct Origin {
    node: NodeId,
    record: RecordId,
}

/// A digest of all that the safety checks read of a node. They are skipped after an event that leaves it unchanged.
pub(super) fn fingerprint(node: &Node, disk: &Disk) -> Digest {
    let mut digest = Digest::EMPTY;
    if let Node::Server(server) = node {
        // One word holds the followed leader (from bit 8), the role (from bit 1) and `leader_seen` (bit 0).
        let followed = match server.role {
            Role::Follower(Some(leader)) => u32::from(leader.0) + 1,
            _ => 0,
        };
        let state = view::server_state(server) as u32;
        let role = followed << 8 | state << 1 | u32::from(server.leader_seen);
        (disk.term, disk.log.last_chain(), server.commit, server.applied, role).hash(&mut digest);
    }
    digest
}

impl Raft {
    /// All servers, running or not.
    pub(super) fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes).map(NodeId)
    }
}

/// The server with this number; none if that node is a client, or down.
pub(super) fn server<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Server> {
    let Node::Server(server) = cluster.node(id)? else { return None };
    Some(server)
}

fn running_servers<'a>(cluster: &'a Cluster) -> impl Iterator<Item = (NodeId, &'a Server)> {
    cluster.ids().filter_map(|id| Some((id, server(cluster, id)?)))
}

fn is_leader(cluster: &Cluster, id: NodeId) -> bool {
    server(cluster, id).is_some_and(Server::leads)
}

fn leads(_: &Raft, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    is_leader(cluster, id)
}

/// The last index that a server has, or will have when it restarts.
pub(super) fn last_kept(cluster: &Cluster, id: NodeId) -> Index {
    let log = &cluster.disk(id).log;
    if cluster.node(id).is_some() { log.last_index() } else { log.recoverable() }
}

/// An operation in a sentence: `x=1`, `a read of x`.
fn in_words(op: Op) -> String {
    match op {
        Op::Put(..) => op.to_string(),
        Op::Get(key) => format!("a read of {key}"),
        Op::Blank => "a no-op".into(),
        Op::Reconfigure(_) => "a membership change".into(),
    }
}
