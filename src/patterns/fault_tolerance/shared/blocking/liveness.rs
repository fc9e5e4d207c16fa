//! The liveness properties of these services: every thread comes back, and users get what they want.

use super::{Blocking, FIRST, Node, RequestPolicy, Service};
use common::goodput::{Capacity, Load};
use common::pool::Pool;
use pattern::prelude::*;

/// The services, which come before the users.
fn services<P: Blocking>(rules: &P) -> u16 {
    rules.topology().iter().rev().skip(1).sum()
}

/// The requests that have a thread, with their services.
pub(crate) fn busy_threads<P: Blocking>(
    rules: &P,
    _: &P::Audit,
    cluster: &Cluster<P>,
) -> Vec<(NodeId, u32)> {
    let pools = |id| Service::of(cluster, id).into_iter().flat_map(|it| &it.pools);
    let busy = |id| pools(id).flat_map(Pool::busy).map(move |(_, job)| (id, job.id));
    collect((0..services(rules)).map(NodeId).flat_map(busy))
}

/// What is awaited, as a sentence.
pub fn awaited<P: Blocking>(_: &P, cluster: &Cluster<P>, (id, request): (NodeId, u32)) -> String {
    format!("a thread of {} is blocked by request {request}", cluster.name(id))
}

/// Whether the timers of all running services expire on time.
pub(crate) fn timers_work<P: Blocking>(rules: &P, _: &P::Audit, cluster: &Cluster<P>) -> bool {
    (0..services(rules)).map(NodeId).all(|id| cluster.node(id).is_none() || cluster.is_healthy(id))
}

/// The services that a request for something passes.
fn path<P: Blocking>(rules: &P, wanted: u8) -> Vec<(NodeId, RequestPolicy)> {
    let step = |id| (id, rules.terms(id, wanted));
    collect(std::iter::successors(Some(step(FIRST)), |(_, terms)| terms.next.map(step)))
}

/// The users who want something.
fn users<P: Blocking>(rules: &P, wanted: u8) -> impl Iterator<Item = NodeId> + use<P> {
    let first = services(rules) + u16::from(wanted);
    (first..rules.topology().iter().sum()).step_by(P::WANTED.len()).map(NodeId)
}

/// The kinds of request that some user sends.
fn all_wanted<P: Blocking>(rules: &P) -> impl Iterator<Item = u8> {
    (0..P::WANTED.len() as u8).filter(|wanted| users(rules, *wanted).next().is_some())
}

/// Whether users make requests by themselves.
pub(crate) fn has_workload<P: Blocking>(rules: &P) -> bool {
    rules.users().0 > Duration::ZERO
}

/// How many requests of a user have succeeded.
pub(crate) fn served<P: Blocking>(cluster: &Cluster<P>, id: NodeId) -> u32 {
    match cluster.node(id) {
        Some(Node::User(user)) => user.served,
        Some(Node::Service(_)) | None => 0,
    }
}

/// What should be served because all that it needs works, each with how often it has been served.
pub(crate) fn next_responses<P: Blocking>(
    rules: &P,
    _: &P::Audit,
    cluster: &Cluster<P>,
) -> Vec<(u8, u32)> {
    let works = |(id, terms): &(NodeId, RequestPolicy)| {
        Service::of(cluster, *id).is_some_and(|it| !it.slow)
            && terms.next.is_none_or(|next| cluster.are_connected(*id, next))
    };
    let available = all_wanted(rules).filter(|wanted| path(rules, *wanted).iter().all(works));
    collect(
        available.map(|wanted| (wanted, users(rules, wanted).map(|id| served(cluster, id)).sum())),
    )
}

pub(crate) fn response_awaited<P: Blocking>(
    _: &P,
    cluster: &Cluster<P>,
    (wanted, _): (u8, u32),
) -> String {
    format!(
        "users wait for {} to serve the next {} request",
        cluster.name(FIRST),
        P::WANTED[usize::from(wanted)]
    )
}

/// Whether all users are connected with the service that they ask.
pub(crate) fn users_connected<P: Blocking>(rules: &P, _: &P::Audit, cluster: &Cluster<P>) -> bool {
    cluster.ids().skip(services(rules).into()).all(|id| cluster.are_connected(id, FIRST))
}

/// A service on the path of a request, whose threads also wait for the services behind it.
struct Hop {
    service: NodeId,
    terms: RequestPolicy,
    threads: Capacity,
    queue: u16,
}

fn hops<P: Blocking>(rules: &P, wanted: u8, network: Network) -> Vec<Hop> {
    let path = path(rules, wanted);
    let mut load = Load::of(users(rules, wanted).count() as u16, rules.users().0);
    let hop = |(index, (service, terms)): (usize, &(NodeId, RequestPolicy))| {
        let later = path[index + 1..].iter();
        let time = later.fold(terms.work.1, |sum, (_, it)| sum + network.round_trip() + it.work.1);
        let (_, workers, queue) = rules.pools(*service)[terms.pool];
        load = load.over(network);
        Hop {
            service: *service,
            terms: *terms,
            threads: Capacity { workers, service: time, load },
            queue,
        }
    };
    collect(path.iter().enumerate().map(hop))
}

/// Assumes that healthy services respond within all timeouts, and that their threads keep up with the load.
pub(crate) fn can_serve<P: Blocking>(rules: &P, network: Network) -> Result<(), String> {
    for Hop { service, terms, threads, .. } in
        all_wanted(rules).flat_map(|it| hops(rules, it, network))
    {
        if let Some(timeout) = terms.timeout.filter(|_| !terms.deadline) {
            longer("timeout", timeout, "a request may take", threads.service)?;
        }
        let (latency, timeout) = (threads.service + network.round_trip(), rules.users().1);
        if service == FIRST && latency >= timeout {
            return Err(format!(
                "users time out after {timeout}, and a request may take {latency}"
            ));
        }
        threads.suffices(&format!("threads of {}", rules.name(service)))?;
    }
    Ok(())
}

/// Time for full queues, for each circuit to close, and for requests that are lost and block their threads.
pub(crate) fn served_within<P: Blocking>(rules: &P, cluster: &Cluster<P>) -> Duration {
    let (network, (every, patience)) = (cluster.network(), rules.users());
    let within = |wanted| {
        let hops = hops(rules, wanted, network);
        let (mut drain, mut attempt) = (Duration::ZERO, patience);
        let mut attempts = 1 + network.attempts(2 * hops.len() as u16);
        for Hop { terms, threads, queue, .. } in hops {
            let reset = terms.breaker.map(|(config, _)| config.reset);
            drain = drain + threads.drain(queue.into());
            attempt = attempt.max(terms.timeout.unwrap_or(patience) + reset.unwrap_or_default());
            attempts += u64::from(reset.is_some());
        }
        drain + (every + attempt) * attempts
    };
    all_wanted(rules).map(within).max().unwrap_or_default()
}
