//! The three letters of the theorem, as properties. Partition tolerance is not a choice: partitions happen.

use super::protocol::Serial;
use super::protocol::client::{Client, NO_MAJORITY};
use super::{Cap, Cluster, Kind, Mode, Node, Version};
use check::online::registers;
use common::quorum::majority;
use pattern::prelude::*;

const ONLY_CP: &str = "only with mode=cp";
const ONLY_AP: &str = "only with mode=ap";
const NO_OBSERVATION: &str = "no read or compare-and-set has returned";
const NO_SUCCESS: &str = "no request has succeeded";

/// The index of "converges" in the list below.
pub(super) const CONVERGES: usize = 1;

properties! {
    pub const PROPERTIES: [Property<Cap>];

    /// Consistency (linearizability): clients see the register as if there were one copy
    "linearizable" from "Gilbert and Lynch 2002, section 2.1; Herlihy and Wing 1990": history(registers)
        .only_if(ONLY_CP, |params| params.mode == Mode::Cp)
        .exercised_when(has_observed).until_then(NO_OBSERVATION);

    /// Convergence: every write, or a newer one, reaches all nodes
    "converges" from "Vogels 2009": each(outstanding: lacking, sentence: awaited_copy, within: gossip_time);

    /// Availability: a running node never rejects a request
    "available" from "Gilbert and Lynch 2002, section 2.2": always(available)
        .only_if(ONLY_CP, |params| params.mode == Mode::Cp)
        .exercised_when(|_, _, cluster, _| {
            cluster.received(Kind::Response) || cluster.received(Kind::Mismatch)
        })
        .until_then("no client has had a response"),
        limitation "a node must not respond until a majority has confirmed the result, and gives up after its timeout";

    /// A client whose node reaches a majority keeps getting its requests served
    "majority-serves" from "Attiya, Bar-Noy and Dolev 1995":
        each(outstanding: unserved, sentence: awaited_service, within: request_time, backlog: backlog)
        .only_if(ONLY_CP, |params| params.mode == Mode::Cp)
        .exercised_when(has_succeeded).until_then(NO_SUCCESS)
        .also_under_faults_if(|params, _, cluster| cluster.ids().any(|id| can_be_served(params, cluster, id)))
        .assumes(|params, network| network.outlasts("timeout", params.timeout, 2));

    /// Availability: a client that reaches its node keeps getting its requests served, even in a partition
    "always-serves" from "Gilbert and Lynch 2002, section 2.2":
        each(outstanding: unserved, sentence: awaited_service, within: request_time, backlog: backlog)
        .only_if(ONLY_AP, |params| params.mode == Mode::Ap)
        .exercised_when(has_succeeded).until_then(NO_SUCCESS)
        .also_under_faults_if(|params, _, cluster| cluster.ids().any(|id| can_be_served(params, cluster, id)))
        .assumes(|params, network| network.outlasts("timeout", params.timeout, 1));

    /// Consistency (linearizability), which AP gives up: clients see the register as if there were one copy
    "ap-linearizable" from "Gilbert and Lynch 2002, theorem 1": history(registers)
        .only_if(ONLY_AP, |params| params.mode == Mode::Ap)
        .exercised_when(has_observed).until_then(NO_OBSERVATION),
        limitation "AP chooses availability: a node responds from its own copy, which may be stale";
}

/// What the checks remember: the versions that some node lacks, and the newest one, oldest first.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit(Vec<Version>);

impl Audit {
    /// After an event at a node: remembers its copy if that is the newest so far, and forgets those that all have.
    pub(super) fn observe(&mut self, params: &Cap, cluster: &Cluster, id: NodeId) {
        let Some(copy) = cluster.disk(id).copy else { return };
        if Some(&copy) <= self.0.last() {
            return;
        }
        let oldest = params.replicas().map(|id| cluster.disk(id).copy).min().flatten();
        self.0.retain(|version| Some(*version) > oldest);
        self.0.push(copy);
    }
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    Some(client)
}

fn has_observed(_: &Cap, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    client(cluster, id).is_some_and(|client| client.has_observed.0)
}

fn has_succeeded(_: &Cap, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    client(cluster, id).is_some_and(|client| client.has_succeeded.0)
}

/// Each node with each version that is newer than its copy.
fn lacking(params: &Cap, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, Version)> {
    let pairs = params.replicas().flat_map(|id| audit.0.iter().map(move |version| (id, *version)));
    collect(pairs.filter(|(id, version)| cluster.disk(*id).copy < Some(*version)))
}

fn awaited_copy(_: &Cap, cluster: &Cluster, (id, version): (NodeId, Version)) -> String {
    format!("{} lacks x={}", cluster.name(id), version.value)
}

fn gossip_time(params: &Cap) -> Duration {
    params.gossip_every * 3 + secs(1)
}

/// After a client's event: its node has not rejected its request.
fn available(params: &Cap, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if client(cluster, id).is_none_or(|client| client.failure != Some(NO_MAJORITY)) {
        return Ok(());
    }
    let [node, client] = [params.node_of(id), id].map(|id| cluster.name(id));
    cluster.violation(format!(
        "{node} rejects a request from {client}: no majority confirmed it in time"
    ))
}

/// Whether this is a client that is connected with its node, and with mode=cp that node with a majority.
fn can_be_served(params: &Cap, cluster: &Cluster, id: NodeId) -> bool {
    let node = params.node_of(id);
    let reached = || params.replicas().filter(|other| cluster.are_connected(node, *other)).count();
    let has_enough = || params.mode == Mode::Ap || reached() >= majority(params.nodes).into();
    let is_client = id.0 >= params.nodes;
    is_client && cluster.are_connected(id, node) && has_enough()
}

/// The clients that go on asking, each with its first request since one succeeded.
fn unserved(params: &Cap, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Serial)> {
    collect(cluster.ids().filter_map(|id| {
        let client = client(cluster, id)?;
        let serial = client.unserved_since?;
        let is_asking = client.is_waiting() || params.every > Duration::ZERO;
        (is_asking && can_be_served(params, cluster, id)).then_some((id, serial))
    }))
}

fn awaited_service(params: &Cap, cluster: &Cluster, (id, _): (NodeId, Serial)) -> String {
    let [client, node] = [id, params.node_of(id)].map(|id| cluster.name(id));
    format!("{client} waits for a request to succeed at {node}")
}

/// A request that a fault has hit times out, and the next one succeeds.
fn request_time(params: &Cap) -> Duration {
    (params.timeout * 3 + params.every) * 2 + secs(1)
}

/// Extra time for requests that fail: nothing is retransmitted, so a lost message can cost a request, and a node
/// first works off the requests that have piled up during a fault.
fn backlog(params: &Cap, cluster: &Cluster) -> Duration {
    let queued = params.replicas().map(|id| match cluster.node(id) {
        Some(Node::Replica(replica)) => replica.requests.queue().len(),
        _ => 0,
    });
    let failures = cluster.network().retries(6) + queued.max().unwrap_or_default() as u64;
    (params.timeout * 3 + params.every) * failures
}
