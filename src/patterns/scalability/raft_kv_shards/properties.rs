//! What the sharded store guarantees: the groups together behave like one list for each key, each shard has at most one
//! owner, and moves and requests complete.
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test. A group's *witness* is the
//! server that was first to serve the group's current shards.

use super::{Cluster, Disk, Group, Kind, Node, RaftKvShards, Shard, THE_CONTROLLER, key};
use check::online::registers;
use common::checked::Committed;
use common::replicated::{can_elect, failover, limitation};
use kernel::history::Call;
use kernel::ids::OpId;
use pattern::prelude::*;

properties! {
    pub const PROPERTIES: [Property<RaftKvShards>];

    /// Client operations are linearizable, key by key
    "linearizable" from "MIT 6.5840, Lab 5": history(registers);

    /// No two groups serve the same shard
    "one-owner" from "MIT 6.5840, Lab 5": always(one_owner)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Installed)).until_then("no shard has moved");

    /// Every shard arrives at its new owner
    "moves-end" from "MIT 6.5840, Lab 5": each(outstanding: unfinished_moves, sentence: move_awaited, within: deadline)
        .exercised_when(|_, _, cluster, id| cluster.disk(id).config.number > 1).until_then("no shard has moved")
        .assumes(can_elect_leaders)
        .also_under_faults_if(is_available)
        .limitation_if(why_no_move);

    /// Every request gets a response
    "answered" from "MIT 6.5840, Lab 5": each(outstanding: open_requests, sentence: response_awaited, within: deadline)
        .assumes(can_elect_leaders)
        .also_under_faults_if(is_available)
        .limitation_if(why_no_response);
}

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// For each group: the shards that it serves, according to the server that has applied the most entries.
    serves: [Committed<Vec<Shard>>; 3],
    /// For each group: the server that was first to serve exactly those shards.
    witnesses: [Option<NodeId>; 3],
}

impl Audit {
    /// After an event at a server: if it is ahead of its group, its shards become the group's.
    pub(super) fn observe(&mut self, params: &RaftKvShards, cluster: &Cluster, id: NodeId) {
        let Some(Node::Server(server)) = cluster.node(id) else { return };
        let group = usize::from(params.group_of(id));
        let is_served = |shard: &Shard| server.shards[usize::from(*shard)].serves;
        let served = || (0..params.shards).filter(is_served).collect();
        if self.serves[group].learn(server.replica.applied, cluster.record, served).is_some() {
            self.witnesses[group] = Some(id);
        }
    }
}

/// Only a group's witness is checked, because a lagging server may still show a shard that its group has frozen.
fn one_owner(_: &RaftKvShards, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(group) = audit.witnesses.iter().position(|witness| *witness == Some(id)) else {
        return Ok(());
    };
    let own = &audit.serves[group].state;
    for (other, witness) in audit.serves.iter().zip(audit.witnesses) {
        if let Some(witness) = witness
            && witness != id
            && let Some(shard) = own.iter().find(|shard| other.state.contains(shard))
        {
            let (name, rival, key) = (cluster.name(id), cluster.name(witness), key(*shard));
            let reason = format!("shard {key} has two owners: the groups of {name} and {rival}");
            return cluster.violation_since(reason, other.since);
        }
    }
    Ok(())
}

/// The shards that have to move, or that their owner does not serve, each with the number of the next configuration.
fn unfinished_moves(_: &RaftKvShards, audit: &Audit, cluster: &Cluster) -> Vec<(Shard, u32)> {
    let Disk { config, next, wanted, .. } = cluster.disk(THE_CONTROLLER);
    let has_arrived = |shard: Shard, owner: Group| {
        let (index, group) = (usize::from(shard), usize::from(owner));
        // Without a witness nothing is known of the group, so it gets the benefit of the doubt.
        let is_served =
            audit.witnesses[group].is_none() || audit.serves[group].state.contains(&shard);
        next[index] == owner && wanted[index] == owner && is_served
    };
    let missing = (0..).zip(&config.owners).filter(|(shard, owner)| !has_arrived(*shard, **owner));
    missing.map(|(shard, _)| (shard, config.number + 1)).collect()
}

fn move_awaited(_: &RaftKvShards, cluster: &Cluster, (shard, next): (Shard, u32)) -> String {
    let disk = cluster.disk(THE_CONTROLLER);
    if disk.next == disk.config.owners && disk.wanted == disk.next {
        return format!("the group that owns {} does not serve it", key(shard));
    }
    let controller = cluster.name(THE_CONTROLLER);
    format!("{} is on its way: {controller} has not finished configuration {next}", key(shard))
}

#[derive(Hash)]
struct OpenRequest {
    client: NodeId,
    op: OpId,
    call: Call,
}

fn open_requests(_: &RaftKvShards, _: &Audit, cluster: &Cluster) -> Vec<OpenRequest> {
    collect(cluster.ids().filter_map(|id| {
        let Node::Client(client) = cluster.node(id)? else { return None };
        let (operation, op) = *client.requests.waiting()?;
        Some(OpenRequest { client: id, op, call: operation.call() })
    }))
}

fn response_awaited(_: &RaftKvShards, cluster: &Cluster, request: OpenRequest) -> String {
    format!("{} waits for the response to {}", cluster.name(request.client), request.call)
}

fn can_elect_leaders(params: &RaftKvShards, network: Network) -> Result<(), String> {
    can_elect(params.servers, "heartbeat", params.heartbeat, network)
}

/// Whether the running clients are connected with the controller, and all of them with a majority of each group.
fn is_available(params: &RaftKvShards, _: &Audit, cluster: &Cluster) -> bool {
    let is_client = |id: &NodeId| matches!(cluster.node(*id), Some(Node::Client(_)));
    let callers = collect(cluster.ids().filter(is_client).chain([THE_CONTROLLER]));
    let members = |group| collect(params.members(group).iter());
    !cluster.has_gray_failure()
        && callers.iter().all(|id| cluster.are_connected(*id, THE_CONTROLLER))
        && (0..params.groups).all(|group| cluster.majority_reaches(&members(group), &callers))
}

/// Raft's limitation under partial connectivity, if it explains every group that keeps a move from finishing.
fn why_no_move(params: &RaftKvShards, _: &Audit, cluster: &Cluster) -> Option<&'static str> {
    let disk = cluster.disk(THE_CONTROLLER);
    let old_and_new_owners = disk
        .moving_shards()
        .flat_map(|shard| [disk.config.owner(shard), disk.next[usize::from(shard)]]);
    let blocking_groups = old_and_new_owners
        .map(|group| params.members(group))
        .filter(|members| !cluster.majority_reaches(&collect(members.iter()), &[THE_CONTROLLER]));
    let reasons = blocking_groups.map(|members| limitation(cluster, members, &[THE_CONTROLLER]));
    reasons.reduce(Option::and)?
}

/// The same limitation, if it applies to the group that the oldest request waits for.
fn why_no_response(
    params: &RaftKvShards,
    audit: &Audit,
    cluster: &Cluster,
) -> Option<&'static str> {
    let requests = open_requests(params, audit, cluster);
    let oldest = requests.iter().min_by_key(|request| request.op.0)?;
    let Node::Client(client) = cluster.node(oldest.client)? else { return None };
    limitation(cluster, params.members(client.awaited_group()?), &[oldest.client])
}

/// Time for a failover. Then each of the three steps of a move, and a request that waits for them, may have
/// to try all servers of a group.
fn deadline(params: &RaftKvShards) -> Duration {
    failover(params.heartbeat) + params.request_timeout * (4 * u64::from(params.servers)) + secs(1)
}
