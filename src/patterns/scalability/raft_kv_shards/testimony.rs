//! For the observer: the appends that the groups hold or may still get, and why clients wait.

use super::group::{Command, Contents, Reply, holdings_after_log};
use super::{Group, Message, Node, RaftKvShards, Shard, THE_CONTROLLER, key};
use common::quorum::{NodeSet, is_connected, majority};
use pattern::clients::{Evidence, Item, Rule, Testimony, obstacle};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, RaftKvShards>;

pub(super) fn give(
    rules: &RaftKvShards,
    evidence: &Evidence<RaftKvShards>,
    testimony: &mut Testimony,
) {
    // No property denies a loss: linearizability notices one only at the next read.
    testimony.count("append", Rule::LostItems(Some(held(rules, evidence))), &[]);
    testimony
        .count("append", Rule::DuplicatedInReads, &["linearizable"])
        .verb("duplicated in a read");
    testimony.count("read", Rule::StaleLists, &["linearizable"]);

    if all_wait_for_a_majority(rules, evidence.cluster) {
        obstacle(testimony, "no majority of the shard's group is connected");
    }
}

/// The appends in the groups, and in shards that are on their way.
fn held(rules: &RaftKvShards, evidence: &Evidence<RaftKvShards>) -> Vec<Item> {
    let cluster = evidence.cluster;
    let mut held = Vec::new();
    let mut add = |shard: Shard, contents: &Contents| {
        held.extend(contents.list.iter().map(|value| (key(shard), *value)));
    };

    for id in (0..rules.groups).flat_map(|group| authorities(rules, cluster, group)) {
        for (shard, holding) in (0..).zip(holdings_after_log(rules, cluster, id)) {
            holding.contents.iter().for_each(|contents| add(shard, contents));
        }
    }
    if let Some(Node::Controller(controller)) = cluster.node(THE_CONTROLLER) {
        controller.installing().for_each(|(shard, contents)| add(shard, contents));
    }
    for message in &evidence.in_flight {
        if let Message::Reply(Reply::Frozen(_, shard, contents))
        | Message::Request((_, Command::Install(_, shard, contents))) = message
        {
            add(*shard, contents);
        }
    }
    held
}

/// The servers whose log can prevail in a group: the leader of its latest term, or else any.
fn authorities(rules: &RaftKvShards, cluster: &Cluster, group: Group) -> Vec<NodeId> {
    let servers = servers(rules, group);
    let term = |id: NodeId| cluster.disk(id).log.term;
    let latest = servers.iter().map(term).max();
    let leads = |id: &NodeId| {
        matches!(cluster.node(*id), Some(Node::Server(server)) if server.replica.leads())
            && Some(term(*id)) == latest
    };
    let leaders = collect(servers.iter().filter(leads));
    if leaders.is_empty() { collect(servers.iter()) } else { leaders }
}

/// Whether some clients wait, and each for a group that cannot commit.
fn all_wait_for_a_majority(rules: &RaftKvShards, cluster: &Cluster) -> bool {
    let awaited = collect(cluster.ids().filter_map(|id| match cluster.node(id)? {
        Node::Client(client) => client.awaited_group(),
        Node::Controller(_) | Node::Server(_) => None,
    }));
    let can_commit = |group: &Group| {
        is_connected(cluster, servers(rules, *group), |members| {
            members.len() >= majority(rules.servers)
        })
    };
    !awaited.is_empty() && !awaited.iter().any(can_commit)
}

pub(super) fn servers(rules: &RaftKvShards, group: Group) -> NodeSet {
    (0..rules.servers).map(|index| rules.server(group, index)).collect()
}
