//! The parts of two liveness properties: every blocked thread is released, and each kind of request is served while
//! the services that it needs are healthy.
//!
//! For each property there is a function that lists what is outstanding, and one that describes it in a report. The
//! second half of the file follows a request from hop to hop, to compute what `requests-served` assumes and how long it
//! may wait. A `kind` of request is an index into [`Blocking::WANTED`].

use super::*;
use common::goodput::{Capacity, Load};

/// The number of services, which come before the users.
pub(super) fn services<P: Blocking>(params: &P) -> u16 {
    // The topology has the number of nodes of each role, and the last role is the users.
    params.topology().iter().rev().skip(1).sum()
}

/// The requests that have a thread, with their services.
pub(crate) fn busy_threads<P: Blocking>(
    params: &P,
    _: &P::Audit,
    cluster: &Cluster<P>,
) -> Vec<(NodeId, u32)> {
    let running = |id| Service::of(cluster, id).into_iter().flat_map(Service::running);
    let ids = (0..services(params)).map(NodeId);
    collect(ids.flat_map(|id| running(id).map(move |job| (id, job.id))))
}

/// The sentence about a thread that has not been released.
pub(crate) fn awaited<P: Blocking>(
    _: &P,
    cluster: &Cluster<P>,
    (id, request): (NodeId, u32),
) -> String {
    format!("a thread of {} is blocked by request {request}", cluster.name(id))
}

/// Whether the timers of all running services expire on time.
pub(crate) fn timers_work<P: Blocking>(params: &P, _: &P::Audit, cluster: &Cluster<P>) -> bool {
    (0..services(params)).map(NodeId).all(|id| cluster.node(id).is_none() || cluster.is_healthy(id))
}

/// The services that a kind of request passes.
pub(super) fn path<P: Blocking>(params: &P, first: NodeId, kind: u8) -> Vec<NodeId> {
    collect(std::iter::successors(Some(first), |id| params.terms(*id, kind).next))
}

/// The users who send a kind of request. The kinds are dealt out to the users in turn.
fn users<P: Blocking>(params: &P, kind: u8) -> impl Iterator<Item = NodeId> + use<P> {
    let first = services(params) + u16::from(kind);
    (first..params.topology().iter().sum()).step_by(P::WANTED.len()).map(NodeId)
}

/// The kinds of request that some user sends.
fn kinds_in_use<P: Blocking>(params: &P) -> impl Iterator<Item = u8> {
    (0..P::WANTED.len() as u8).filter(|kind| users(params, *kind).next().is_some())
}

/// Whether users make requests by themselves.
pub(crate) fn has_workload<P: Blocking>(params: &P) -> bool {
    let (interval, _) = params.users();
    interval > Duration::ZERO
}

/// How many requests of a user have succeeded.
pub(crate) fn served<P: Blocking>(cluster: &Cluster<P>, id: NodeId) -> u32 {
    let Some(Node::User(user)) = cluster.node(id) else { return 0 };
    user.served
}

/// The kinds of request whose services all work, each with how often it has been served. Each new count ends the wait
/// for the previous one.
pub(crate) fn next_responses<P: Blocking>(
    params: &P,
    _: &P::Audit,
    cluster: &Cluster<P>,
) -> Vec<(u8, u32)> {
    let works = |id, kind| {
        Service::of(cluster, id).is_some_and(|service| !service.is_slow)
            && params.terms(id, kind).next.is_none_or(|next| cluster.are_connected(id, next))
    };
    let is_available = |kind: &u8| path(params, FIRST, *kind).iter().all(|id| works(*id, *kind));
    let count = |kind| users(params, kind).map(|id| served(cluster, id)).sum();
    collect(kinds_in_use(params).filter(is_available).map(|kind| (kind, count(kind))))
}

pub(crate) fn response_awaited<P: Blocking>(
    _: &P,
    cluster: &Cluster<P>,
    (kind, _): (u8, u32),
) -> String {
    let kind = P::WANTED[usize::from(kind)];
    format!("users wait for {} to serve the next {kind} request", cluster.name(FIRST))
}

/// Whether all users are connected with the service that they ask.
pub(crate) fn users_connected<P: Blocking>(params: &P, _: &P::Audit, cluster: &Cluster<P>) -> bool {
    cluster.ids().skip(services(params).into()).all(|id| cluster.are_connected(id, FIRST))
}

/// A service on the path of a request.
struct Hop {
    service: NodeId,
    policy: RequestPolicy,
    threads: Capacity,
    queue: u16,
}

fn hops<P: Blocking>(params: &P, kind: u8, network: Network) -> Vec<Hop> {
    let (interval, _) = params.users();
    let mut load = Load::of(users(params, kind).count() as u16, interval);
    let longest_work = |id| params.terms(id, kind).work.1;
    collect(path(params, FIRST, kind).into_iter().map(|service| {
        // A thread is held for its own work, and for the calls to all services behind it.
        let behind = path(params, service, kind).into_iter().skip(1);
        let call_times = behind.map(|callee| network.round_trip() + longest_work(callee));
        let held = call_times.fold(longest_work(service), |sum, call| sum + call);
        let policy = params.terms(service, kind);
        let (_, workers, queue) = params.pools(service)[policy.pool];
        // Each link may duplicate requests.
        load = load.over(network);
        Hop { service, policy, threads: Capacity { workers, service: held, load }, queue }
    }))
}

/// Assumes that healthy services respond within all timeouts, and that their threads keep up with the load.
pub(crate) fn can_serve<P: Blocking>(params: &P, network: Network) -> Result<(), String> {
    let (_, patience) = params.users();
    let all_hops = kinds_in_use(params).flat_map(|kind| hops(params, kind, network));
    for Hop { service, policy, threads, .. } in all_hops {
        if !policy.deadline
            && let Some(timeout) = policy.timeout
        {
            longer("timeout", timeout, "a request may take", threads.service)?;
        }
        let latency = threads.service + network.round_trip();
        if service == FIRST && latency >= patience {
            return Err(format!(
                "users time out after {patience}, and a request may take {latency}"
            ));
        }
        threads.suffices(&format!("threads of {}", params.name(service)))?;
    }
    Ok(())
}

/// Time for full queues, for each circuit to close, and for requests that are lost and block their threads.
pub(crate) fn served_within<P: Blocking>(params: &P, cluster: &Cluster<P>) -> Duration {
    let network = cluster.network();
    let (interval, patience) = params.users();
    let within = |kind| {
        let hops = hops(params, kind, network);
        let mut backlog = Duration::ZERO;
        let mut longest_attempt = patience;
        // Each hop has a request and a response that may be lost, and an open circuit costs one more attempt.
        let mut attempts = 1 + network.attempts(2 * hops.len() as u16);
        for Hop { policy, threads, queue, .. } in hops {
            let reset = policy.breaker.map(|(config, _)| config.reset);
            let attempt = policy.timeout.unwrap_or(patience) + reset.unwrap_or_default();
            backlog = backlog + threads.drain(queue.into());
            longest_attempt = longest_attempt.max(attempt);
            attempts += u64::from(reset.is_some());
        }
        backlog + (interval + longest_attempt) * attempts
    };
    kinds_in_use(params).map(within).max().unwrap_or_default()
}
