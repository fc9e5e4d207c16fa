//! The properties of a load balancer: what it must not do, whichever server it chooses, and that it keeps serving.
//!
//! The balancer *ejects* a server that misses a health check, and *readmits* it when it passes one. The nodes are the
//! balancer, the servers, and then the clients. After each event, `Audit::observe` notes what the balancer has done.
//! The safety checks follow it, and last come the waits, assumptions and time bounds of the liveness properties.

use super::protocol::{Balancer, THE_BALANCER, server_id};
use super::{Balancing, Cluster, LoadBalancer as Params, Node, Server};
use common::goodput::{Capacity, Load, idle};
use pattern::prelude::*;

properties! {
    pub const PROPERTIES: [Property<Params>];

    /// Health checks: a server that has missed two health checks gets no requests
    "dead-left-alone" from "Bourke 2001, chapter 3": always(dead_left_alone)
        .exercised_when(|_, audit, cluster, id| {
            choice(cluster, id).is_some() && audit.servers.iter().any(ServerAudit::is_dead)
        })
        .until_then("no request has arrived while a server was missing its checks");

    /// Weighted round robin: no server gets more than its weight's share, rounded up
    "shares-by-weight" from "nginx: smooth weighted round-robin": always(shares_by_weight)
        .only_if("only with balancing=weighted", |params| params.balancing == Balancing::Weighted)
        .exercised_when(has_chosen).until_then(NO_CHOICE);

    /// Slow start: a readmitted server gets one request at a time while a warm one is available
    "newcomers-spared" from "HAProxy documentation: slowstart": always(newcomers_spared)
        .only_if("only with balancing=least or two-choices", |params| {
            matches!(params.balancing, Balancing::Least | Balancing::TwoChoices)
        })
        .exercised_when(|_, audit, cluster, id| {
            newcomer(audit, cluster, id).is_some()
        })
        .until_then("no readmitted server has had a request");

    /// Bounded load: no request takes a server further above the average than the bound
    "loads-bounded" from "Mirrokni et al. 2018": always(loads_bounded)
        .only_if("only with balancing=hashing", |params| params.balancing == Balancing::Hashing)
        .exercised_when(has_chosen).until_then(NO_CHOICE);

    /// A server that works again is readmitted
    "back-again" from "Bourke 2001, chapter 3":
        each(outstanding: ejected, sentence: readmission_awaited, within: |_| secs(1), backlog: readmitted_within)
        .exercised_when(|_, audit, _, id| {
            id == THE_BALANCER && audit.servers.iter().any(|server| server.readmitted.is_some())
        })
        .until_then("no server has been readmitted")
        .assumes(|params, network| network.outlasts("check", params.check, 1))
        .also_under_faults_if(|_, _, cluster| cluster.is_healthy(THE_BALANCER));

    /// Requests are served while enough servers work
    "requests-served" from "Bourke 2001, chapter 1":
        each(
            outstanding: next_response,
            sentence: response_awaited,
            within: |params: &Params| idle(params.every),
            backlog: served_within,
        )
        .only_if("only if clients keep sending requests", |params| params.every > Duration::ZERO)
        .exercised_when(|_, _, cluster, id| served(cluster, id) > 0).until_then("no request has been served")
        .assumes(can_serve)
        .also_under_faults_if(|params, _, cluster| {
            let mut clients = cluster.ids().skip(1 + usize::from(params.servers));
            clients.all(|id| cluster.are_connected(THE_BALANCER, id))
        });
}

const NO_CHOICE: &str = "the balancer has had no choice between servers";

/// What the checks remember of the balancer since it started.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    servers: Vec<ServerAudit>,
}

#[derive(Clone, Debug, Default, Hash)]
struct ServerAudit {
    /// How many health checks were sent since the server last passed one, and the event of the first.
    unanswered: u8,
    first_unanswered: Option<RecordId>,
    is_ejected: bool,
    readmitted: Option<Readmission>,
    /// How many requests it has had since any server was ejected, readmitted or given a weight.
    given: u32,
}

/// The event in which a server was last readmitted, and when its slow start ends on the balancer's clock.
type Readmission = (RecordId, Time);

impl ServerAudit {
    /// Whether it has missed two checks. The latest may still be under way.
    fn is_dead(&self) -> bool {
        self.unanswered > 2
    }
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Params, cluster: &Cluster, id: NodeId) {
        if id != THE_BALANCER {
            return;
        }
        let Some(balancer) = balancer(cluster) else { return self.servers.clear() };
        let event = balancer.last_event.0;
        self.servers.resize(balancer.backends.len(), ServerAudit::default());

        let mut shares_have_changed = event.has_set_weight;
        for (server, backend) in self.servers.iter_mut().zip(&balancer.backends) {
            if event.has_sent_checks && !server.is_dead() {
                server.unanswered += 1;
                server.first_unanswered.get_or_insert(cluster.record);
            }
            let is_ejected = !backend.is_admitted;
            if server.is_ejected && !is_ejected {
                server.readmitted = Some((cluster.record, cluster.monotonic(id) + params.warm_up));
            }
            shares_have_changed |= server.is_ejected != is_ejected;
            server.is_ejected = is_ejected;
        }
        if shares_have_changed {
            self.servers.iter_mut().for_each(|server| server.given = 0);
        }
        if let Some(index) = event.passed.map(usize::from) {
            self.servers[index].unanswered = 0;
            self.servers[index].first_unanswered = None;
        }
        if let Some(index) = event.chosen.map(usize::from) {
            self.servers[index].given += 1;
        }
    }
}

pub(super) fn balancer<'a>(cluster: &'a Cluster) -> Option<&'a Balancer> {
    let Node::Balancer(balancer) = cluster.node(THE_BALANCER)? else { return None };
    Some(balancer)
}

pub(super) fn server<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Server> {
    let Node::Server(server) = cluster.node(id)? else { return None };
    Some(server)
}

/// The balancer, and the index of the server that it has chosen in this event.
fn choice<'a>(cluster: &'a Cluster, id: NodeId) -> Option<(&'a Balancer, usize)> {
    let Node::Balancer(balancer) = cluster.node(id)? else { return None };
    Some((balancer, balancer.last_event.0.chosen?.into()))
}

/// Whether the balancer has chosen among several servers, and has done so before.
fn has_chosen(_: &Params, audit: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    let admitted = || audit.servers.iter().filter(|server| !server.is_ejected);
    choice(cluster, id).is_some()
        && admitted().count() > 1
        && admitted().map(|server| server.given).sum::<u32>() > 1
}

/// Whether a server works, and the balancer can reach it.
fn works(cluster: &Cluster, id: NodeId) -> bool {
    server(cluster, id).is_some_and(|server| !server.is_failing)
        && cluster.are_connected(THE_BALANCER, id)
}

fn dead_left_alone(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((_, chosen)) = choice(cluster, id) else { return Ok(()) };
    if !audit.servers[chosen].is_dead() {
        return Ok(());
    }
    let [name, dead] = [id, server_id(chosen)].map(|id| cluster.name(id));
    let reason = format!("{name} sends a request to {dead}, which has missed two health checks");
    cluster.violation_since(reason, audit.servers[chosen].first_unanswered)
}

fn shares_by_weight(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((_, chosen)) = choice(cluster, id) else { return Ok(()) };
    let weight = |index| params.weight_of(cluster.disk(id), index as u16);
    let admitted = || audit.servers.iter().enumerate().filter(|(_, server)| !server.is_ejected);
    let weights: i64 = admitted().map(|(index, _)| weight(index)).sum();
    let requests: i64 = admitted().map(|(_, server)| i64::from(server.given)).sum();

    let given = i64::from(audit.servers[chosen].given);
    // The server's part of the requests, in proportion to its weight and rounded up.
    let share = (requests * weight(chosen) + weights - 1) / weights.max(1);
    cluster.violation_if((given > share).then_some(server_id(chosen)), |id| {
        format!("{} got {given} of {requests} requests, but its share is {share}", cluster.name(id))
    })
}

/// A server in its slow start.
struct Newcomer {
    server: NodeId,
    open: u32,
    readmission: RecordId,
}

/// The server that has just got a request, if it is in its slow start and a warm one was available.
fn newcomer(audit: &Audit, cluster: &Cluster, id: NodeId) -> Option<Newcomer> {
    let (Balancer { backends, .. }, chosen) = choice(cluster, id)?;
    let (readmission, warm_at) = audit.servers[chosen].readmitted?;
    let is_warm = |index: usize| backends[index].is_admitted && !backends[index].in_slow_start;
    let has_warm_other = || (0..backends.len()).any(|index| index != chosen && is_warm(index));
    let is_newcomer = cluster.monotonic(id) < warm_at && has_warm_other();
    let server = server_id(chosen);
    is_newcomer.then_some(Newcomer { server, open: backends[chosen].open, readmission })
}

fn newcomers_spared(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let overloaded = newcomer(audit, cluster, id).filter(|newcomer| newcomer.open > 1);
    let Some(Newcomer { server, open, readmission }) = overloaded else { return Ok(()) };
    let name = cluster.name(server);
    let reason = format!("{name} has just been readmitted, and already has {open} open requests");
    cluster.violation_since(reason, Some(readmission))
}

fn loads_bounded(params: &Params, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    const ONE: u64 = Ppm::ONE.0 as u64;
    let Some((Balancer { backends, .. }, chosen)) = choice(cluster, id) else { return Ok(()) };
    let admitted = || backends.iter().filter(|backend| backend.is_admitted);
    let all: u64 = admitted().map(|backend| u64::from(backend.open)).sum();
    let servers = admitted().count().max(1) as u64;

    let open = u64::from(backends[chosen].open);
    // The average number of open requests plus the allowed excess, rounded up. `excess` is in millionths.
    let bound = (all * (ONE + u64::from(params.excess.0))).div_ceil(ONE * servers);
    cluster.violation_if((open > bound).then_some(server_id(chosen)), |server| {
        format!("{} has {open} of {all} open requests; its bound is {bound}", cluster.name(server))
    })
}

/// The ejected servers that work. Each comes with its last readmission, so that another ejection is a new wait.
fn ejected(_: &Params, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, Option<Readmission>)> {
    let servers = (0..).map(server_id).zip(&audit.servers);
    let left_out = servers.filter(|(id, server)| server.is_ejected && works(cluster, *id));
    collect(left_out.map(|(id, server)| (id, server.readmitted)))
}

fn readmission_awaited<T>(_: &Params, cluster: &Cluster, (server, _): (NodeId, T)) -> String {
    format!("{} is healthy, but gets no requests", cluster.name(server))
}

fn readmitted_within(params: &Params, cluster: &Cluster) -> Duration {
    params.check * (1 + cluster.network().attempts(2))
}

/// The number of served requests, while enough servers work. Each new number ends the wait for the previous one. One
/// server is enough if overload cannot make it useless.
fn next_response(params: &Params, _: &Audit, cluster: &Cluster) -> Option<u32> {
    let needed = if is_queue_short(params, cluster.network()) { 1 } else { params.servers.into() };
    let working = cluster.ids().filter(|id| works(cluster, *id)).count();
    (working >= needed).then(|| cluster.ids().map(|id| served(cluster, id)).sum())
}

fn response_awaited(_: &Params, cluster: &Cluster, _: u32) -> String {
    format!("clients wait for {} to serve a request", cluster.name(THE_BALANCER))
}

fn served(cluster: &Cluster, id: NodeId) -> u32 {
    let Some(Node::Client(client)) = cluster.node(id) else { return 0 };
    client.served
}

/// The longest service time of the slowest warm server.
fn longest_service(params: &Params) -> Duration {
    params.service.1 * if params.slow > 0 { params.factor.into() } else { 1 }
}

/// Whether a server works through its full queue within the timeout.
fn is_queue_short(params: &Params, network: Network) -> bool {
    let rounds = 1 + u64::from(params.queue.div_ceil(params.workers));
    network.round_trip() + longest_service(params) * rounds < params.timeout
}

/// All workers together. A request may be duplicated on both of its links.
fn capacity(params: &Params, network: Network) -> Capacity {
    let load = Load::of(params.clients, params.every).over(network).over(network);
    Capacity {
        workers: params.workers.saturating_mul(params.servers),
        service: longest_service(params),
        load,
    }
}

fn can_serve(params: &Params, network: Network) -> Result<(), String> {
    network.outlasts("check", params.check, 1)?;
    longer(
        "timeout",
        params.timeout,
        "a request may take",
        network.round_trip() + longest_service(params),
    )?;
    if is_queue_short(params, network) {
        Ok(())
    } else {
        capacity(params, network).suffices("workers")
    }
}

/// Time for cold servers and their queues, for health checks, and for requests that are lost.
fn served_within(params: &Params, cluster: &Cluster) -> Duration {
    let network = cluster.network();
    let is_cold = |id| server(cluster, id).is_some_and(|server| server.is_cold);
    let warm_up = if cluster.ids().any(is_cold) { params.warm_up } else { Duration::ZERO };
    let backlog = match is_queue_short(params, network) {
        true => params.timeout,
        false => {
            capacity(params, network).drain(u64::from(params.queue) * u64::from(params.servers))
        }
    };
    // A health check has two messages, and a request has four.
    let attempts = (params.check + params.every) * (1 + network.attempts(6));
    warm_up + params.service.1 * params.factor.into() + backlog + attempts
}
