//! The properties of a load balancer: what it must not do, whichever server it chooses, and that it keeps serving.

use super::balancer::Balancer;
use super::{Balancing, LoadBalancer, Node, THE_BALANCER};
use common::goodput::{Capacity, Load, idle};
use kernel::ids::RecordId;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, LoadBalancer>;

properties! {
    pub const PROPERTIES: [Property<LoadBalancer>];

    /// Health checks: a server that has missed two health checks gets no requests
    "dead-left-alone" from "Bourke 2001, chapter 3": always(dead_left_alone)
        .subject("no request has arrived while a server was missing its checks", |_, audit, cluster, id| {
            choice(cluster, id).is_some() && audit.servers.iter().any(ServerAudit::is_dead)
        });

    /// Weighted round robin: no server gets more than its weight's share, rounded up
    "shares-by-weight" from "nginx: smooth weighted round-robin": always(shares_by_weight)
        .only_if("only with balancing=weighted", |it| it.balancing == Balancing::Weighted)
        .subject(NO_CHOICE, has_chosen);

    /// Slow start: a readmitted server gets one request at a time while a warm one is available
    "newcomers-spared" from "HAProxy documentation: slowstart": always(newcomers_spared)
        .only_if("only with balancing=least or two-choices", |it| {
            matches!(it.balancing, Balancing::Least | Balancing::TwoChoices)
        })
        .subject("no readmitted server has had a request", |_, audit, cluster, id| {
            newcomer(audit, cluster, id).is_some()
        });

    /// Bounded load: no request takes a server further above the average than the bound
    "loads-bounded" from "Mirrokni et al. 2018": always(loads_bounded)
        .only_if("only with balancing=hashing", |it| it.balancing == Balancing::Hashing)
        .subject(NO_CHOICE, has_chosen);

    /// A server that works again is readmitted
    "back-again" from "Bourke 2001, chapter 3": each(left_out, awaited, |_| secs(1), readmitted_within)
        .subject("no server has been readmitted", |_, audit, _, id| {
            id == THE_BALANCER && audit.servers.iter().any(|it| it.readmitted.is_some())
        })
        .assumes(|it, network| network.outlasts("check", it.check, 1))
        .despite(|_, _, cluster| cluster.is_healthy(THE_BALANCER));

    /// Requests are served while enough servers work
    "requests-served" from "Bourke 2001, chapter 1": each(next_response, response_awaited, |it: &LoadBalancer| idle(it.every), served_within)
        .only_if("only if clients keep sending requests", |it| it.every > Duration::ZERO)
        .subject("no request has been served", |_, _, cluster, id| served(cluster, id) > 0)
        .assumes(can_serve)
        .despite(|it, _, cluster| {
            cluster.ids().skip(1 + usize::from(it.servers)).all(|id| cluster.are_connected(THE_BALANCER, id))
        });
}

const NO_CHOICE: &str = "the balancer has had no choice between servers";

/// What the checks remember of the balancer since it started.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    servers: Vec<ServerAudit>,
}

/// What the checks remember of a server.
#[derive(Clone, Debug, Default, Hash)]
struct ServerAudit {
    /// How many health checks were sent since it last passed one, and the event of the first.
    unanswered: (u8, Option<RecordId>),
    is_ejected: bool,
    /// The event in which it was last readmitted, and when its slow start ends on the balancer's clock.
    readmitted: Option<(RecordId, Time)>,
    /// How many requests it has had since any server was ejected, readmitted or given a weight.
    given: u32,
}

impl ServerAudit {
    /// Whether it has missed two checks. The latest may still be under way.
    fn is_dead(&self) -> bool {
        self.unanswered.0 > 2
    }
}

impl Audit {
    pub(super) fn observe(&mut self, it: &LoadBalancer, cluster: &Cluster, id: NodeId) {
        if id != THE_BALANCER {
            return;
        }
        let Some(Balancer { backends, last_event, .. }) = balancer(cluster) else {
            return self.servers.clear();
        };
        self.servers.resize(backends.len(), ServerAudit::default());
        let mut has_changed = last_event.0.reweighted;
        for (server, backend) in self.servers.iter_mut().zip(backends) {
            if last_event.0.checked && !server.is_dead() {
                let (checks, first) = server.unanswered;
                server.unanswered = (checks + 1, first.or(Some(cluster.record)));
            }
            if server.is_ejected && backend.alive {
                server.readmitted = Some((cluster.record, cluster.monotonic(id) + it.warm_up));
            }
            has_changed |= server.is_ejected == backend.alive;
            server.is_ejected = !backend.alive;
        }
        if has_changed {
            self.servers.iter_mut().for_each(|server| server.given = 0);
        }
        if let Some(server) = last_event.0.passed {
            self.servers[usize::from(server)].unanswered = (0, None);
        }
        if let Some(server) = last_event.0.chosen {
            self.servers[usize::from(server)].given += 1;
        }
    }
}

pub(super) fn balancer<'a>(cluster: &'a Cluster) -> Option<&'a Balancer> {
    match cluster.node(THE_BALANCER)? {
        Node::Balancer(balancer) => Some(balancer),
        Node::Server(_) | Node::Client(_) => None,
    }
}

/// The balancer, and the index of the server that it has chosen in this event.
fn choice<'a>(cluster: &'a Cluster, id: NodeId) -> Option<(&'a Balancer, usize)> {
    let balancer = balancer(cluster).filter(|_| id == THE_BALANCER)?;
    Some((balancer, balancer.last_event.0.chosen?.into()))
}

/// Whether the balancer has chosen among several servers, and has done so before.
fn has_chosen(_: &LoadBalancer, audit: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    let admitted = || audit.servers.iter().filter(|it| !it.is_ejected);
    choice(cluster, id).is_some()
        && admitted().count() > 1
        && admitted().map(|it| it.given).sum::<u32>() > 1
}

/// The server with this index.
fn node(server: usize) -> NodeId {
    NodeId(1 + server as u16)
}

/// Whether a server works, and the balancer can reach it.
fn works(cluster: &Cluster, id: NodeId) -> bool {
    matches!(cluster.node(id), Some(Node::Server(server)) if !server.failing)
        && cluster.are_connected(THE_BALANCER, id)
}

fn dead_left_alone(_: &LoadBalancer, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((_, server)) = choice(cluster, id).filter(|(_, it)| audit.servers[*it].is_dead())
    else {
        return Ok(());
    };
    let [name, dead] = [id, node(server)].map(|it| cluster.name(it));
    let reason = format!("{name} sends a request to {dead}, which has missed two health checks");
    cluster.violation_since(reason, audit.servers[server].unanswered.1)
}

fn shares_by_weight(
    it: &LoadBalancer,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some((_, chosen)) = choice(cluster, id) else { return Ok(()) };
    let weight = |server| it.weight(cluster.options(), cluster.disk(id), server);
    let (mut weights, mut requests) = (0, 0);
    for (server, watched) in (0..).zip(&audit.servers).filter(|(_, it)| !it.is_ejected) {
        weights += weight(server);
        requests += i64::from(watched.given);
    }
    let given = i64::from(audit.servers[chosen].given);
    let most = (requests * weight(chosen as u16) + weights - 1) / weights.max(1);
    cluster.violation_if((given > most).then_some(node(chosen)), |server| {
        format!(
            "{} got {given} of {requests} requests, but its share is {most}",
            cluster.name(server)
        )
    })
}

/// The server that has got a request in its slow start while a warm one was available, with its open requests
/// and the event of its readmission.
fn newcomer(audit: &Audit, cluster: &Cluster, id: NodeId) -> Option<(NodeId, u32, RecordId)> {
    let (Balancer { backends, .. }, chosen) = choice(cluster, id)?;
    let (since, _) =
        audit.servers[chosen].readmitted.filter(|(_, warm)| cluster.monotonic(id) < *warm)?;
    let mut others = backends.iter().enumerate().filter(|(server, _)| *server != chosen);
    others.any(|(_, it)| it.alive && !it.fresh).then_some((
        node(chosen),
        backends[chosen].open,
        since,
    ))
}

fn newcomers_spared(_: &LoadBalancer, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((server, open @ 2.., since)) = newcomer(audit, cluster, id) else { return Ok(()) };
    let reason = format!(
        "{} has just been readmitted, and already has {open} open requests",
        cluster.name(server)
    );
    cluster.violation_since(reason, Some(since))
}

fn loads_bounded(it: &LoadBalancer, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((Balancer { backends, .. }, chosen)) = choice(cluster, id) else { return Ok(()) };
    let alive = || backends.iter().filter(|it| it.alive);
    let all: u64 = alive().map(|it| u64::from(it.open)).sum();
    let (one, open) = (u64::from(Ppm::ONE.0), u64::from(backends[chosen].open));
    let most = (all * (one + u64::from(it.excess.0))).div_ceil(one * alive().count().max(1) as u64);
    cluster.violation_if((open > most).then_some(node(chosen)), |server| {
        format!("{} has {open} of {all} open requests; its bound is {most}", cluster.name(server))
    })
}

/// The ejected servers that work, each with its last readmission.
fn left_out(
    _: &LoadBalancer,
    audit: &Audit,
    cluster: &Cluster,
) -> Vec<(NodeId, Option<(RecordId, Time)>)> {
    let ejected = audit.servers.iter().enumerate().filter(|(_, it)| it.is_ejected);
    collect(
        ejected
            .map(|(server, it)| (node(server), it.readmitted))
            .filter(|(id, _)| works(cluster, *id)),
    )
}

fn awaited<T>(_: &LoadBalancer, cluster: &Cluster, (server, _): (NodeId, T)) -> String {
    format!("{} is healthy, but gets no requests", cluster.name(server))
}

fn readmitted_within(it: &LoadBalancer, cluster: &Cluster) -> Duration {
    it.check * (1 + cluster.network().attempts(2))
}

/// The number of served requests, while it should grow. One server is enough if overload cannot make it useless.
fn next_response(it: &LoadBalancer, _: &Audit, cluster: &Cluster) -> Option<u32> {
    let needed = if is_queue_short(it, cluster.network()) { 1 } else { it.servers.into() };
    let working = (0..it.servers.into()).filter(|server| works(cluster, node(*server))).count();
    (working >= needed).then(|| cluster.ids().map(|id| served(cluster, id)).sum())
}

fn response_awaited(_: &LoadBalancer, cluster: &Cluster, _: u32) -> String {
    format!("clients wait for {} to serve a request", cluster.name(THE_BALANCER))
}

fn served(cluster: &Cluster, id: NodeId) -> u32 {
    match cluster.node(id) {
        Some(Node::Client(client)) => client.served,
        Some(Node::Balancer(_) | Node::Server(_)) | None => 0,
    }
}

/// The longest service time of the slowest warm server.
fn service(it: &LoadBalancer) -> Duration {
    it.service.1 * if it.slow > 0 { it.factor.into() } else { 1 }
}

/// How many service times the last request of a full queue takes.
fn rounds(it: &LoadBalancer) -> u64 {
    1 + u64::from(it.queue.div_ceil(it.workers))
}

/// Whether a server works through its full queue within the timeout.
fn is_queue_short(it: &LoadBalancer, network: Network) -> bool {
    network.round_trip() + service(it) * rounds(it) < it.timeout
}

fn capacity(it: &LoadBalancer, network: Network) -> Capacity {
    let load = Load::of(it.clients, it.every).over(network).over(network);
    Capacity { workers: it.workers.saturating_mul(it.servers), service: service(it), load }
}

fn can_serve(it: &LoadBalancer, network: Network) -> Result<(), String> {
    network.outlasts("check", it.check, 1)?;
    longer("timeout", it.timeout, "a request may take", network.round_trip() + service(it))?;
    if is_queue_short(it, network) { Ok(()) } else { capacity(it, network).suffices("workers") }
}

/// Time for cold servers and their queues, for health checks, and for requests that are lost.
fn served_within(it: &LoadBalancer, cluster: &Cluster) -> Duration {
    let network = cluster.network();
    let is_cold = |id| matches!(cluster.node(id), Some(Node::Server(server)) if server.cold);
    let warm_up = if cluster.ids().any(is_cold) { it.warm_up } else { Duration::ZERO };
    let backlog = match is_queue_short(it, network) {
        true => it.timeout,
        false => capacity(it, network).drain(u64::from(it.queue) * u64::from(it.servers)),
    };
    let attempts = (it.check + it.every) * (1 + network.attempts(6));
    warm_up + it.service.1 * it.factor.into() + backlog + attempts
}
