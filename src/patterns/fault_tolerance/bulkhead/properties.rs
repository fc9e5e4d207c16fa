//! What a bulkhead guarantees: pools and queues keep their limits, no work is done in vain, and requests for a healthy
//! dependency are served.

use super::Bulkhead;
use super::protocol::dependency;
use crate::shared::blocking::liveness::*;
use crate::shared::blocking::{FIRST, Service, Timer};
use common::goodput::idle;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Bulkhead>;

/// The checks remember nothing.
pub(super) type Audit = ();

properties! {
    pub(super) const PROPERTIES: [Property<Bulkhead>];

    /// Isolation: no dependency occupies more than its share of the threads
    "compartments-kept" from "Nygard 2018, chapter 5: Bulkheads": always(compartments_kept)
        .exercised_when(|params, _, cluster, id| {
            let Some(shop) = shop(cluster, id) else { return false };
            (0..).zip(params.threads()).any(|(kind, share)| shop.busy_with(kind) >= share.into())
        })
        .until_then("no dependency has occupied all its threads");

    /// Bounded queue: no more requests wait than the queue has room for
    "queue-bounded" from "Goetz 2006, section 8.3.2": always(queue_bounded)
        .exercised_when(|_, _, cluster, id| {
            shop(cluster, id).is_some_and(|shop| shop.last_event.0.rejected.is_some())
        })
        .until_then("no request has found its queue full");

    /// Cancellation: no thread starts on a request that has timed out
    "nothing-in-vain" from "Goetz 2006, section 6.3.7": always(nothing_in_vain)
        .only_if("only if requests can wait in a queue", |params| params.queue_size() > 0 || !params.bounded_queue)
        .exercised_when(|_, _, cluster, id| {
            shop(cluster, id).is_some() && cluster.expired(Timer::Timeout(0))
        })
        .until_then("no request has timed out at the shop");

    /// Requests for a healthy dependency are served, whatever the other dependencies do
    "requests-served" from "Nygard 2018, chapter 5: Bulkheads":
        each(
            outstanding: next_responses,
            sentence: response_awaited,
            within: |params: &Bulkhead| idle(params.every),
            backlog: served_within,
        )
        .only_if("only with its own workload", has_workload)
        .exercised_when(|_, _, cluster, id| served(cluster, id) > 0).until_then("no request has been served")
        .assumes(can_serve)
        .also_under_faults_if(users_connected);
}

/// The shop, which is the service with the bulkheads, if the current event has happened there.
fn shop<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Service> {
    if id == FIRST { Service::of(cluster, id) } else { None }
}

fn compartments_kept(params: &Bulkhead, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(shop) = shop(cluster, id) else { return Ok(()) };
    // Each kind of request calls its own dependency, and has its own share of the threads.
    let mut shares = (0..).zip(params.threads());
    let exceeded = shares.find(|&(kind, share)| shop.busy_with(kind) > share.into());
    cluster.violation_if(exceeded, |(kind, share)| {
        let busy = shop.busy_with(kind);
        let [name, dependency] = [id, dependency(kind)].map(|id| cluster.name(id));
        format!("{busy} threads of {name} are busy with {dependency}, whose share is {share}")
    })
}

fn queue_bounded(params: &Bulkhead, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(shop) = shop(cluster, id) else { return Ok(()) };
    let limit = params.queue_size();
    let longest = shop.pools.iter().map(|pool| pool.waiting().len()).max();
    cluster.violation_if(longest.filter(|waiting| *waiting > limit.into()), |waiting| {
        format!("{waiting} requests are queued at {}; the limit is {limit}", cluster.name(id))
    })
}

fn nothing_in_vain(_: &Bulkhead, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(shop(cluster, id).filter(|shop| shop.last_event.0.in_vain), |_| {
        format!("a thread of {} starts on a request that has timed out", cluster.name(id))
    })
}
