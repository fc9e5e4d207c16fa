//! What a lease guarantees: no two are valid at once by their holders' clocks, and a failed holder blocks nobody for
//! long. A paused client can still believe it holds a lease that has ended.

use super::{Client, Cluster, Holding, Lease, Node, THE_SERVER};
use crate::shared::lock::{Holders, serves_those_it_hears};
use common::truetime::Interval;
use pattern::prelude::*;

/// The checks only remember who believes it holds the lease.
pub(super) fn observe(holders: &mut Holders, _: &Lease, cluster: &Cluster, id: NodeId) {
    holders.update(cluster, id, held_until(cluster, id).is_some());
}

properties! {
    pub(super) const PROPERTIES: [Property<Lease>];

    /// Mutual exclusion: no lease begins before the previous one has expired by its holder's clock
    "leases-disjoint" from "Gray and Cheriton 1989, on fault tolerance": always(leases_disjoint)
        .only_if("only with several clients", |params| params.clients > 1)
        .exercised_when(is_held).until_then("no client has held the lease");

    /// A client gets the lease, even if the last holder has failed
    "lease-granted" from "Gray and Cheriton 1989, on fault tolerance":
        eventually(
            unmet: vacant,
            sentence: describe_vacancy,
            within: granted_within,
            backlog: |params: &Lease, _| params.longest_gap() * 2,
        )
        .exercised_when(is_held).until_then("no client has held the lease")
        .assumes(outlasts_its_grant)
        .also_under_faults_if(|params, _, cluster| serves_those_it_hears(cluster, THE_SERVER, 1 + params.clients));

    /// At most one client believes it holds the lease
    "one-holder" from "Gray and Cheriton 1989, on fault tolerance": always(one_holder)
        .only_if("only with several clients", |params| params.clients > 1)
        .exercised_when(is_held).until_then("no client has held the lease"),
        limitation "a client is not told when the server grants its lease to another, so the resource has \
                    to reject late writes with fencing tokens",
        until one_holder;
}

/// The end of the lease that a client believes it holds, by its own clock.
pub(super) fn held_until(cluster: &Cluster, id: NodeId) -> Option<Time> {
    match cluster.node(id)? {
        Node::Client(Client { state: Holding::Holder, until, .. }) => Some(*until),
        _ => None,
    }
}

/// What a node would know of the time if it read its clock now: the earliest and the latest that it can be.
pub(super) fn now_at(params: &Lease, cluster: &Cluster, id: NodeId) -> Interval {
    params.interval(cluster.monotonic(id), || cluster.clock(id))
}

/// Whether a client would find its lease valid if it read its clock now.
fn is_valid(params: &Lease, cluster: &Cluster, id: NodeId) -> bool {
    held_until(cluster, id).is_some_and(|until| until > now_at(params, cluster, id).latest)
}

fn is_held(_: &Lease, holders: &Holders, _: &Cluster, _: NodeId) -> bool {
    !holders.is_empty()
}

fn leases_disjoint(
    params: &Lease,
    holders: &mut Holders,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let what = "hold a lease that is valid by their own clocks";
    holders.at_most_one_of(cluster, id, &|id| is_valid(params, cluster, id), what)
}

fn one_holder(_: &Lease, holders: &mut Holders, cluster: &Cluster, id: NodeId) -> Verdict {
    holders.at_most_one(cluster, id, "believe they hold the lease")
}

/// `Some` while no client has a valid lease.
fn vacant(params: &Lease, _: &Holders, cluster: &Cluster) -> Option<()> {
    (!cluster.ids().any(|id| is_valid(params, cluster, id))).then_some(())
}

fn describe_vacancy(_: &Lease, cluster: &Cluster, (): ()) -> String {
    format!("no client has a valid lease from {}", cluster.name(THE_SERVER))
}

/// The last holder waits for a TTL, in which its lease expires at the server. A grant that is lost costs
/// another. Clients that have just started ask one after the other.
fn granted_within(params: &Lease) -> Duration {
    params.ttl * 2 + params.request_every * (u64::from(params.clients) + 1) + secs(1)
}

/// Assumes that a lease is still usable when its grant arrives.
fn outlasts_its_grant(params: &Lease, network: Network) -> Result<(), String> {
    if params.has_truetime() {
        return network.outlasts("ttl", params.ttl, 1);
    }
    let term = params.usable_term();
    let round_trip = network.round_trip();
    if term > round_trip {
        return Ok(());
    }
    Err(format!(
        "ttl={} leaves {term} after the margin for drift, which is not longer than a round trip ({round_trip})",
        params.ttl
    ))
}
