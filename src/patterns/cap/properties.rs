//! The three letters of the theorem, as properties. Partition tolerance is no choice: partitions happen.

use super::client::{Client, NO_MAJORITY};
use super::{Cap, Kind, Node, Serial, Version};
use crate::common::quorum::majority;
use check::online::registers;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Cap>;

properties! {
    pub const PROPERTIES: [Property<Cap>];

    /// Consistency (linearizability): clients see the register as if there were one copy
    "linearizable" from "Gilbert and Lynch 2002, section 2.1; Herlihy and Wing 1990": history(registers)
        .subject("no read or compare-and-set has returned", |_, _, cluster, id| {
            client(cluster, id).is_some_and(|it| it.has_observed.0)
        });

    /// Convergence: every write, or a newer one, reaches all nodes
    "converges" from "Vogels 2009": each(lacking, awaited_copy, gossip_time);

    /// Availability: a running node never rejects a request
    "available" from "Gilbert and Lynch 2002, section 2.2": always(available)
        .subject("no client has had a response", |_, _, cluster, _| {
            cluster.received(Kind::Response) || cluster.received(Kind::Mismatch)
        }),
        limitation "a node must not respond until a majority has confirmed the result, and gives up after its timeout";

    /// A client whose node reaches a majority keeps getting its requests served
    "majority-serves" from "Attiya, Bar-Noy and Dolev 1995": each(unserved, awaited_service, request_time, backlog)
        .subject("no request has succeeded", |_, _, cluster, id| {
            client(cluster, id).is_some_and(|it| it.has_succeeded.0)
        })
        .despite(|it, _, cluster| cluster.ids().any(|id| reaches_majority(it, cluster, id)))
        .assumes(|it, network| network.outlasts("timeout", it.timeout, 2));
}

/// What the checks remember: the versions that some node lacks, and the newest one.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit(Vec<Version>);

impl Audit {
    pub(super) fn observe(&mut self, it: &Cap, cluster: &Cluster, id: NodeId) {
        let Some(copy) = cluster.disk(id).copy.filter(|copy| Some(copy) > self.0.last()) else {
            return;
        };
        let oldest = nodes(it).map(|id| cluster.disk(id).copy).min().flatten();
        self.0.retain(|it| Some(*it) > oldest);
        self.0.push(copy);
    }
}

fn nodes(it: &Cap) -> impl Iterator<Item = NodeId> {
    (0..it.nodes).map(NodeId)
}

fn client<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Client> {
    match cluster.node(id)? {
        Node::Client(client) => Some(client),
        Node::Replica(_) => None,
    }
}

/// Each node with each version that is newer than its copy.
fn lacking(it: &Cap, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, Version)> {
    let all = nodes(it).flat_map(|id| audit.0.iter().map(move |version| (id, *version)));
    collect(all.filter(|(id, version)| cluster.disk(*id).copy < Some(*version)))
}

fn awaited_copy(_: &Cap, cluster: &Cluster, (id, version): (NodeId, Version)) -> String {
    format!("{} lacks x={}", cluster.name(id), version.value)
}

fn gossip_time(it: &Cap) -> Duration {
    it.gossip_every * 3 + secs(1)
}

/// After a client's event: its node has not rejected its request.
fn available(it: &Cap, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let refused =
        client(cluster, id).and_then(|it| it.refused).filter(|reason| *reason == NO_MAJORITY);
    cluster.violation_if(refused, |_| {
        let (node, client) = (cluster.name(it.node_of(id)), cluster.name(id));
        format!("{node} rejects the request of {client}: no majority has confirmed it in time")
    })
}

/// Whether this is a client that is connected with its node, and that node with a majority.
fn reaches_majority(it: &Cap, cluster: &Cluster, id: NodeId) -> bool {
    let node = it.node_of(id);
    let reached = || nodes(it).filter(|other| cluster.are_connected(node, *other)).count();
    id.0 >= it.nodes && cluster.are_connected(id, node) && reached() >= majority(it.nodes).into()
}

/// The clients that go on asking, each with its first request since one succeeded.
fn unserved(it: &Cap, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Serial)> {
    collect(cluster.ids().filter_map(|id| {
        let client = client(cluster, id)
            .filter(|client| client.is_waiting() || it.every > Duration::ZERO)?;
        client
            .unserved_since
            .filter(|_| reaches_majority(it, cluster, id))
            .map(|serial| (id, serial))
    }))
}

fn awaited_service(it: &Cap, cluster: &Cluster, (id, _): (NodeId, Serial)) -> String {
    let (client, node) = (cluster.name(id), cluster.name(it.node_of(id)));
    format!("{client} waits for a request to succeed at {node}")
}

/// A request that a fault has hit times out, and the next one succeeds.
fn request_time(it: &Cap) -> Duration {
    (it.timeout * 3 + it.every) * 2 + secs(1)
}

/// Nothing is sent again, so a lost message can cost a request. And a node first works off the requests that
/// have piled up during a fault.
fn backlog(it: &Cap, cluster: &Cluster) -> Duration {
    let queued = nodes(it).map(|id| match cluster.node(id) {
        Some(Node::Replica(replica)) => replica.requests.queue().len(),
        _ => 0,
    });
    let failures = cluster.network().retries(6) + queued.max().unwrap_or_default() as u64;
    (it.timeout * 3 + it.every) * failures
}
