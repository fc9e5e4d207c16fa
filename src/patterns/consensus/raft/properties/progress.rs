//! The liveness properties: a leader is elected (5.2, 5.6), and every command gets a response (8).
//!
//! Each has three parts: how long it may take, what is still missing, and a sentence that says why.
//! `availability.rs` has the conditions under which they are promised.

use super::{Audit, Cluster, running_servers};
use crate::raft::leader::{BATCH, Leader};
use crate::raft::log::{Index, Term};
use crate::raft::machine::{Command, Op};
use crate::raft::quorum::Config;
use crate::raft::server::{Role, Server};
use crate::raft::{Node, Raft};
use common::quorum::NodeSet;
use kernel::order::by_key;
use kernel::prose;
use pattern::prelude::*;

/// How many elections it may take to find a leader, because votes can be split several times in a row.
const ELECTIONS: u64 = 10;

pub fn election_time(params: &Raft) -> Duration {
    let (_, longest) = params.election_timeout;
    longest * ELECTIONS
}

/// `Some` while no leader has a quorum of followers, with the highest term of a running member if there is one.
pub fn leaderless(params: &Raft, audit: &Audit, cluster: &Cluster) -> Option<Option<Term>> {
    let has_quorum = |acting: ActingLeader| {
        acting.server.config.commits(params, &acting.leader.ranking, followers(cluster, acting.id))
    };
    if acting_leaders(cluster).any(has_quorum) {
        return None;
    }

    // Only members count: a server that was removed without knowing it may have reached any term.
    let members = audit.committed_config(params).voters();
    let running = running_servers(cluster).filter(|(id, _)| members.contains(*id));
    Some(running.map(|(id, _)| cluster.disk(id).term).max())
}

/// The servers that are in a leader's term and exchange messages with it, including the leader.
fn followers(cluster: &Cluster, leader: NodeId) -> NodeSet {
    let follows = |&id: &NodeId| {
        let is_paused = cluster.is_paused(id) || cluster.is_paused(leader);
        let is_cut = cluster.is_cut(id, leader) || cluster.is_cut(leader, id);
        cluster.disk(id).term == cluster.disk(leader).term && !is_paused && !is_cut
    };
    running_servers(cluster).map(|(id, _)| id).filter(follows).collect()
}

/// Says why the latest term has no leader with a quorum.
pub fn leader_awaited(params: &Raft, cluster: &Cluster, term: Option<Term>) -> String {
    let Some(term) = term else { return "no member is up".into() };
    let obstacle = |(id, server): (NodeId, &Server)| match server.role {
        Role::Candidate(..) if server.config.is_joint() => Some(format!(
            "{} needs the votes of both the old and the new members for term {term}",
            cluster.name(id)
        )),
        Role::Candidate(votes, _) => Some(format!(
            "{} has {} of the {} votes it needs for term {term}",
            cluster.name(id),
            votes.len(),
            server.config.votes_in_words(params)
        )),
        Role::Leader(_) => Some(format!(
            "{} believes it is the leader of term {term}, but is not in touch with a quorum",
            cluster.name(id)
        )),
        Role::Follower(_) | Role::PreCandidate(_) => None,
    };
    let mut in_term = running_servers(cluster).filter(|(id, _)| cluster.disk(*id).term == term);
    let found = in_term.find_map(obstacle);
    found.unwrap_or_else(|| format!("there is no candidate; the latest term is {term}"))
}

/// Time for an election, and for a client to finish its pass through the servers and make another one.
pub fn response_time(params: &Raft) -> Duration {
    election_time(params) + params.request_timeout * (2 * u64::from(params.nodes))
}

/// Extra time for the shortest log to catch up with the longest, at one batch per round trip, and for the disks.
pub fn catch_up(params: &Raft, cluster: &Cluster) -> Duration {
    let logs = || params.servers().map(|id| &cluster.disk(id).log);
    let lengths = || logs().map(|log| log.last_index());
    let lag = lengths().max().unwrap_or(0) - lengths().min().unwrap_or(0);
    let batches = lag / BATCH as u64;

    // A batch may wait for the running fsync and then for its own. Three more such waits are allowed as a margin.
    let disk_time = params.fsync * 2 * (batches + 3);
    let stall = logs().filter_map(|log| log.stall()).max().unwrap_or_default();
    cluster.network().round_trip() * batches + disk_time + stall
}

/// The commands that running nodes wait for, each with the node that waits.
pub fn unanswered(_: &Raft, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Command)> {
    let mut commands = Vec::new();
    for id in cluster.ids() {
        match cluster.node(id) {
            Some(Node::Client(client)) => {
                commands.extend(client.requests.waiting().map(|waiting| (id, waiting.command)));
            }
            Some(Node::Server(server)) => {
                commands.extend(server.proposals.iter().map(|(_, open)| (id, open.command)));
            }
            None => {}
        }
    }
    commands
}

/// Says how far an unanswered command has come.
pub fn answer_awaited(
    params: &Raft,
    cluster: &Cluster,
    (client, command): (NodeId, Command),
) -> String {
    let op = command.op;
    // The leader of the highest term comes first.
    let mut leaders = collect(acting_leaders(cluster));
    by_key(&mut leaders, |acting| u64::MAX - cluster.disk(acting.id).term);

    for acting in &leaders {
        let log = &cluster.disk(acting.id).log;
        if let Some(offset) = log.entries().rposition(|entry| entry.command == command) {
            let index = log.base().index + offset as Index + 1;
            return acting.replication_awaited(params, cluster, op, index);
        }
    }

    let has_read = |leader: &Leader| leader.reads.iter().any(|read| read.command == command);
    if let Some(reader) = leaders.iter().find(|acting| has_read(acting.leader)) {
        let name = cluster.name(reader.id);
        format!("{name} cannot confirm that it is still the leader, and cannot serve {op}")
    } else if let Some(latest) = leaders.first() {
        format!("{op} of {} has not reached {}", cluster.name(client), cluster.name(latest.id))
    } else {
        format!("{op} of {} waits for a leader", cluster.name(client))
    }
}

/// A server that believes it is the leader.
struct ActingLeader<'a> {
    id: NodeId,
    server: &'a Server,
    leader: &'a Leader,
}

fn acting_leaders<'a>(cluster: &'a Cluster) -> impl Iterator<Item = ActingLeader<'a>> {
    running_servers(cluster)
        .filter_map(|(id, server)| Some(ActingLeader { id, server, leader: server.as_leader()? }))
}

impl ActingLeader<'_> {
    /// Says how far the entry at an index of this leader's log has come.
    fn replication_awaited(
        &self,
        params: &Raft,
        cluster: &Cluster,
        op: Op,
        index: Index,
    ) -> String {
        let config = self.server.config;
        let has_acknowledged = |id: &NodeId| self.leader.progress[id.index()].matched >= index;
        let holders: NodeSet = config.voters().iter().filter(has_acknowledged).collect();
        let count = holders.len();
        let name = cluster.name(self.id);

        if !config.commits(params, &self.leader.ranking, holders) {
            let silent =
                collect(config.voters().without(holders).iter().map(|id| cluster.name(id)));
            let missing = if silent.is_empty() { "nobody".into() } else { prose::list(&silent) };
            let needed = acknowledgements_needed(params, config);
            format!("{op} has {count} of the {needed} that {name} needs; none from {missing}")
        } else if index > self.server.commit {
            format!("{op} is on {count} servers, but of an earlier term than {name} leads")
        } else {
            format!("{name} has committed {op}, and the response has not arrived")
        }
    }
}

/// For example `3 acknowledgements`.
fn acknowledgements_needed(params: &Raft, config: Config) -> String {
    let [old, new] = [config.members, config.next].map(|group| params.quorum_size(group.len()));
    let tolerated = params.failure_threshold(config.members.len());
    if config.is_joint() {
        format!("{old} acknowledgements of the old members and {new} of the new")
    } else if tolerated > 0 {
        format!("at least {} acknowledgements, of more than half of the weight", tolerated + 1)
    } else {
        format!("{old} acknowledgements")
    }
}
