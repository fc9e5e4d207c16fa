//! What is to happen sooner or later while a majority of servers can talk to each other: a leader
//! is elected (5.2, 5.6) and every command is answered (8). Until then these say what is missing.

use super::super::leader::{BATCH, Leader};
use super::super::log::{Index, Term};
use super::super::machine::Command;
use super::super::quorum::Config;
use super::super::server::Role;
use super::super::{Disk, Node, Raft};
use super::{Audit, Cluster, Server, leader, servers};
use common::quorum::NodeSet;
use kernel::order::by_key;
use kernel::prose;
use pattern::prelude::*;

/// Time for several elections, because votes may be split one time after the other.
pub fn election_time(rules: &Raft) -> Duration {
    rules.election_timeout.1 * 10
}

/// Time for an election, and for a client to finish its round of the servers and make another one.
pub fn response_time(rules: &Raft) -> Duration {
    election_time(rules) + rules.request_timeout * (2 * u64::from(rules.nodes))
}

/// Time for the shortest log to catch up with the longest, with a batch in each round trip, and for the disks.
/// A batch may wait for the running fsync and for its own.
pub fn catch_up(rules: &Raft, cluster: &Cluster) -> Duration {
    let lengths = || (0..rules.nodes).map(|id| cluster.disk(NodeId(id)).log.last_index());
    let lag = lengths().max().unwrap_or(0) - lengths().min().unwrap_or(0);
    let stall = (0..rules.nodes).filter_map(|id| cluster.disk(NodeId(id)).log.stall()).max();
    let (batches, fsyncs) = (lag / BATCH as u64, cluster.options().fsync * 2);
    cluster.network().round_trip() * batches + fsyncs * (batches + 3) + stall.unwrap_or_default()
}

/// If no leader has a quorum of followers: the highest term of a running member, if there is one.
pub fn leaderless(rules: &Raft, audit: &Audit, cluster: &Cluster) -> Option<Option<Term>> {
    let is_followed = |id| {
        leader(cluster, id).is_some_and(|(leader, server, _)| {
            server.config.commits(rules, &leader.ranking, followers(cluster, id))
        })
    };
    if cluster.ids().any(is_followed) {
        return None;
    }
    // One that has left the cluster without knowing it may have gone on to any term.
    let members = audit.members(rules).voters();
    Some(servers(cluster).filter(|(id, ..)| members.contains(*id)).map(|(.., it)| it.term).max())
}

/// The servers that are in the term of a leader, and exchange messages with it; it is one of them.
fn followers(cluster: &Cluster, leader: NodeId) -> NodeSet {
    let term = cluster.disk(leader).term;
    let is_linked = |id| {
        let is_paused = cluster.is_paused(id) || cluster.is_paused(leader);
        !is_paused && !cluster.is_cut(id, leader) && !cluster.is_cut(leader, id)
    };
    servers(cluster)
        .filter(|(id, _, disk)| disk.term == term && is_linked(*id))
        .map(|it| it.0)
        .collect()
}

/// What is missing for a leader.
pub fn leader_awaited(rules: &Raft, cluster: &Cluster, term: Option<Term>) -> String {
    let Some(term) = term else { return "no member is up".into() };
    let contender = |(id, server, _): (NodeId, &Server, &Disk)| match server.role {
        Role::Candidate(..) if server.config.is_joint() => Some(format!(
            "{} needs the votes of both the old and the new members for term {term}",
            cluster.name(id)
        )),
        Role::Candidate(votes, _) => {
            let (name, needed) = (cluster.name(id), server.config.votes_in_words(rules));
            Some(format!(
                "{name} has {} of the {needed} votes it needs for term {term}",
                votes.len()
            ))
        }
        Role::Leader(_) => Some(format!(
            "{} believes it is the leader of term {term}, but is not in touch with a quorum",
            cluster.name(id)
        )),
        Role::Follower(_) | Role::PreCandidate(_) => None,
    };
    let found = servers(cluster).filter(|(.., disk)| disk.term == term).find_map(contender);
    found.unwrap_or_else(|| format!("there is no candidate; the latest term is {term}"))
}

/// The commands that running nodes wait for, and who waits for each.
pub fn unanswered(_: &Raft, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Command)> {
    let mut waiting = Vec::new();
    for id in cluster.ids() {
        match cluster.node(id) {
            Some(Node::Client(it)) => {
                waiting.extend(it.requests.waiting().map(|it| (id, it.command)))
            }
            Some(Node::Server(it)) => {
                waiting.extend(it.proposals.iter().map(|it| (id, it.1.command)))
            }
            None => {}
        }
    }
    waiting
}

/// How far a command has come that a node waits for.
pub fn answer_awaited(
    rules: &Raft,
    cluster: &Cluster,
    (client, command): (NodeId, Command),
) -> String {
    let op = command.op;
    // The leader of the highest term first.
    let leaders = cluster.ids().filter_map(|id| Some((id, leader(cluster, id)?)));
    let mut leaders = collect(leaders);
    by_key(&mut leaders, |(_, (.., disk))| u64::MAX - disk.term);
    let held = leaders.iter().find_map(|(id, (leader, server, disk))| {
        let at = disk.log.entries().rposition(|it| it.command == command)?;
        Some((*id, leader, server, disk.log.base().index + at as Index + 1))
    });
    let Some((id, leader, server, index)) = held else {
        let reads = |leader: &Leader| leader.reads.iter().any(|read| read.command == command);
        let reader = leaders.iter().find(|(_, (leader, ..))| reads(leader));
        return match (reader, leaders.first()) {
            (Some((id, _)), _) => {
                let name = cluster.name(*id);
                format!("{name} cannot confirm that it is still the leader, and cannot serve {op}")
            }
            (None, Some((id, _))) => {
                format!("{op} of {} has not reached {}", cluster.name(client), cluster.name(*id))
            }
            (None, None) => format!("{op} of {} waits for a leader", cluster.name(client)),
        };
    };
    // The servers of which the leader knows that they store it, of those who have a say.
    let (config, known) = (server.config, (0..).map(NodeId).zip(&leader.progress));
    let stored = known.filter(|(_, it)| it.matched >= index).map(|(id, _)| id);
    let stored = stored.collect::<NodeSet>().and(config.voters());
    let (name, count) = (cluster.name(id), stored.len());
    if !config.commits(rules, &leader.ranking, stored) {
        let missing = list(config.voters().without(stored).iter().map(|id| cluster.name(id)));
        let needed = acknowledgements(rules, config);
        format!("{op} has {count} of the {needed} that {name} needs; none from {missing}")
    } else if index > server.commit {
        format!("{op} is on {count} servers, but of an earlier term than {name} leads")
    } else {
        format!("{name} has committed {op}, and the response has not arrived")
    }
}

/// How many a leader needs: `3 acknowledgements`.
fn acknowledgements(rules: &Raft, config: Config) -> String {
    let [old, new] = [config.members, config.next].map(|half| rules.majority_of(half.len()));
    match rules.failure_threshold(config.members.len()) {
        _ if config.is_joint() => {
            format!("{old} acknowledgements of the old members and {new} of the new")
        }
        0 => format!("{old} acknowledgements"),
        spare => {
            format!("at least {} acknowledgements, of more than half of the weight", spare + 1)
        }
    }
}

/// Names in a sentence: `n2, n3 and n4`.
fn list<'a>(names: impl Iterator<Item = &'a str>) -> String {
    let names = collect(names);
    if names.is_empty() { "nobody".into() } else { prose::list(&names) }
}
