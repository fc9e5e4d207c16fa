//! Tells the observer, which counts the harm to clients, how to find lost and duplicated appends and stale reads, and
//! why clients wait. Each `count` names a harm, the rule that finds it, and the properties that deny it.

use super::protocol::controller::{Move, Step};
use super::protocol::group::{Holding, execute, first_holdings};
use super::protocol::{Command, Contents, Reply};
use super::{Cluster, Group, Message, Node, RaftKvShards, Shard, THE_CONTROLLER, key};
use common::quorum::{is_connected, majority};
use pattern::clients::{Evidence, Item, Rule, Testimony};
use pattern::prelude::*;

pub(super) fn give(
    params: &RaftKvShards,
    evidence: &Evidence<RaftKvShards>,
    testimony: &mut Testimony,
) {
    // No property denies a loss: linearizability notices one only at the next read.
    testimony.count("append", Rule::LostItems(Some(surviving_appends(params, evidence))), &[]);
    testimony
        .count("append", Rule::DuplicatedInReads, &["linearizable"])
        .verb("duplicated in a read");
    testimony.count("read", Rule::StaleLists, &["linearizable"]);

    if all_wait_for_a_majority(params, evidence.cluster) {
        testimony.obstacle = Some("no majority of the shard's group is connected");
    }
}

/// The appends that the groups have or may still get. An acknowledged append that is not among them is lost.
fn surviving_appends(params: &RaftKvShards, evidence: &Evidence<RaftKvShards>) -> Vec<Item> {
    let cluster = evidence.cluster;
    let mut appends = Vec::new();
    let mut add = |shard: Shard, contents: &Contents| {
        appends.extend(contents.list.iter().map(|value| (key(shard), *value)));
    };

    for id in (0..params.groups).flat_map(|group| decisive_servers(params, cluster, group)) {
        for (shard, holding) in (0..).zip(holdings_after_log(params, cluster, id)) {
            holding.contents.iter().for_each(|contents| add(shard, contents));
        }
    }
    // A moving shard may exist only at the controller, or in a message to or from it.
    if let Some(Node::Controller(controller)) = cluster.node(THE_CONTROLLER) {
        for Move { shard, step } in &controller.moves {
            if let Step::Install(contents) = step {
                add(*shard, contents);
            }
        }
    }
    for message in &evidence.in_flight {
        if let Message::Reply(Reply::Frozen(_, shard, contents))
        | Message::Request((_, Command::Install(_, shard, contents))) = message
        {
            add(*shard, contents);
        }
    }
    appends
}

/// The servers whose log can prevail in a group: the leader of its latest term, or all if it has no such leader.
fn decisive_servers(params: &RaftKvShards, cluster: &Cluster, group: Group) -> Vec<NodeId> {
    let servers = params.members(group);
    let term = |id: NodeId| cluster.disk(id).log.term;
    let latest = servers.iter().map(term).max();
    let leads = |id: &NodeId| {
        matches!(cluster.node(*id), Some(Node::Server(server)) if server.replica.leads())
            && Some(term(*id)) == latest
    };
    let leaders = collect(servers.iter().filter(leads));
    if leaders.is_empty() { collect(servers.iter()) } else { leaders }
}

/// What a server would have after executing its whole log, also while it is down.
fn holdings_after_log(params: &RaftKvShards, cluster: &Cluster, id: NodeId) -> Vec<Holding> {
    let (mut shards, applied) = match cluster.node(id) {
        Some(Node::Server(server)) => (server.shards.clone(), server.replica.applied),
        _ => (first_holdings(params, params.group_of(id)), 0),
    };
    let log = &cluster.disk(id).log;
    for (caller, command) in (applied + 1..=log.length()).filter_map(|index| log.command(index)) {
        execute(params, &mut shards, *caller, command.clone());
    }
    shards
}

/// Whether some clients wait, and each for a group that cannot commit.
fn all_wait_for_a_majority(params: &RaftKvShards, cluster: &Cluster) -> bool {
    let awaited = collect(cluster.ids().filter_map(|id| match cluster.node(id)? {
        Node::Client(client) => client.awaited_group(),
        Node::Controller(_) | Node::Server(_) => None,
    }));
    !awaited.is_empty() && !awaited.iter().any(|group| has_quorum(params, cluster, *group))
}

pub(super) fn has_quorum(params: &RaftKvShards, cluster: &Cluster, group: Group) -> bool {
    is_connected(cluster, params.members(group), |reached| {
        reached.len() >= majority(params.servers)
    })
}
