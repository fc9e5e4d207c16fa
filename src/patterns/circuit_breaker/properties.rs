//! The properties of a circuit breaker: an open circuit lets no call pass, a half-open one lets a
//! few pass, and results from before a change of state do not count after it. Every call and every
//! outage ends.

use super::caller::Caller;
use super::dependency::Health;
use super::{CircuitBreaker, Node, THE_CALLER, THE_DEPENDENCY};
use crate::common::breaker::{OpenPeriod, State};
use crate::common::goodput::{Capacity, Load, idle};
use crate::common::unhashed::Unhashed;
use kernel::ids::RecordId;
use pattern::odds::{self, both};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, CircuitBreaker>;

properties! {
    pub const ALL: [Property<CircuitBreaker>];

    /// Fail fast: an open circuit lets no call through until the reset timeout
    "open-lets-nothing-pass" from "Nygard 2018, chapter 5: Circuit Breaker":
        always(open_lets_nothing_pass)
        .subject("the circuit has not opened", |_, audit, _, _| audit.state == Some(State::Open));

    /// Probe limit: a half-open circuit lets only its probes through
    "probes-limited" from "Nygard 2018, chapter 5: Circuit Breaker": always(probes_limited)
        .subject("no half-open circuit has used up its probes", |it, audit, _, _| {
            audit.probes() >= it.probes.into()
        });

    /// A result counts only in the generation of its call
    "generations-apart" from "gobreaker: generations": always(generations_apart)
        .subject("no call has outlived its generation", |_, audit, _, _| audit.event.0.stale.is_some());

    /// Every call to the dependency ends
    "calls-end" from "Nygard 2018, chapter 5: Timeouts":
        each(open_calls, call_awaited, |it: &CircuitBreaker| it.timeout + secs(1))
        .despite(|_, _, cluster| cluster.is_healthy(THE_CALLER));

    /// The circuit closes again when the dependency is healthy
    "closes-again" from "Nygard 2018, chapter 5: Circuit Breaker":
        eventually(open_circuit, closing_awaited, |_| Duration::ZERO, closes_within)
        .only_if(WITH_ORDERS, has_orders)
        .subject("the circuit has not closed after an outage", |_, audit, _, _| audit.event.0.has_closed)
        .assumes(probes_succeed);

    /// Orders are served while the dependency is healthy
    "orders-served" from "Nygard 2018, chapter 5: Circuit Breaker":
        each(next_order, order_awaited, |it: &CircuitBreaker| idle(it.every), served_within)
        .only_if(WITH_ORDERS, has_orders)
        .subject("no order has been served", |_, _, cluster, id| orders_served(cluster, id) > 0)
        .assumes(orders_succeed);
}

const WITH_ORDERS: &str = "only if users keep placing orders";

fn has_orders(it: &CircuitBreaker) -> bool {
    it.every > Duration::ZERO && it.orders > Ppm(0)
}

/// What the checks remember of the caller. They tell generations apart by the states that they have seen.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The state of the circuit; `None` while the caller is down.
    state: Option<State>,
    open: OpenPeriod,
    /// The event that began this state, and the number of the last call before.
    entered: (Option<RecordId>, u32),
    /// The number of the last call.
    calls: u32,
    /// How many results the breaker has counted in this state.
    results: u32,
    event: Unhashed<Event>,
}

/// What the caller did in the current event.
#[derive(Clone, Copy, Debug, Default)]
struct Event {
    has_called: bool,
    has_closed: bool,
    /// A call of an earlier generation that has ended, and whether that has affected the breaker.
    stale: Option<(u32, bool)>,
}

impl Audit {
    pub(super) fn observe(&mut self, it: &CircuitBreaker, cluster: &Cluster, id: NodeId) {
        self.event = Unhashed::default();
        if id != THE_CALLER {
            return;
        }
        let calls = cluster.disk(id).counter;
        let Some(Caller { breaker, trail, .. }) = caller(cluster) else {
            *self = Audit { calls, ..Audit::default() };
            return;
        };
        let (state, counts) = (breaker.last_state(), breaker.counts());
        let results = counts.successes + counts.failures;
        let is_affected = match (self.state, state) {
            (Some(State::Open), State::HalfOpen) => results > 0,
            (before, _) => before != Some(state) || results != self.results,
        };
        let stale = trail.ended.filter(|call| *call <= self.entered.1);
        self.event.0 = Event {
            has_called: calls > self.calls,
            has_closed: (self.state, state) == (Some(State::HalfOpen), State::Closed),
            stale: stale.map(|call| (call, is_affected)),
        };
        if self.state != Some(state) {
            self.entered = (Some(cluster.record), self.calls);
        }
        self.open.observe(state, it.reset, cluster.monotonic(id));
        (self.state, self.calls, self.results) = (Some(state), calls, results);
    }

    /// How many calls a half-open circuit has let pass.
    fn probes(&self) -> u32 {
        if self.state == Some(State::HalfOpen) { self.calls - self.entered.1 } else { 0 }
    }
}

fn open_lets_nothing_pass(
    it: &CircuitBreaker,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    if !audit.event.0.has_called || !audit.open.lasts(cluster.monotonic(id)) {
        return Ok(());
    }
    let [name, dependency] = [id, THE_DEPENDENCY].map(|id| cluster.name(id));
    let reason = match it.breaker {
        true => format!("{name} calls {dependency} through an open circuit"),
        false => format!("{name} keeps calling {dependency} when a breaker would be open"),
    };
    cluster.violation_since(reason, audit.entered.0)
}

fn probes_limited(
    it: &CircuitBreaker,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let (passed, probes) = (audit.probes(), it.probes);
    if passed <= probes.into() {
        return Ok(());
    }
    let name = cluster.name(id);
    let reason = format!(
        "the half-open circuit of {name} lets {passed} calls through; the limit is {probes}"
    );
    cluster.violation_since(reason, audit.entered.0)
}

fn generations_apart(
    _: &CircuitBreaker,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    cluster.violation_if(audit.event.0.stale.filter(|(_, counts)| *counts), |(call, _)| {
        let name = cluster.name(id);
        format!("{name} counts the result of call {call}, which belongs to an earlier generation")
    })
}

/// The calls that threads wait for.
fn open_calls(_: &CircuitBreaker, _: &Audit, cluster: &Cluster) -> Vec<u32> {
    let busy = caller(cluster).into_iter().flat_map(|it| it.pool.busy());
    collect(busy.filter_map(|(_, job)| Some(job.call?.number)))
}

fn call_awaited(_: &CircuitBreaker, cluster: &Cluster, call: u32) -> String {
    format!("a thread of {} waits for call {call}", cluster.name(THE_CALLER))
}

/// The state of a circuit that should be closed, and the number of its successful probes.
fn open_circuit(_: &CircuitBreaker, _: &Audit, cluster: &Cluster) -> Option<(State, u32)> {
    let breaker = &caller(cluster)?.breaker;
    let state = breaker.last_state();
    (state != State::Closed && is_healthy(cluster)).then(|| (state, breaker.counts().successes))
}

fn closing_awaited(
    it: &CircuitBreaker,
    cluster: &Cluster,
    (state, successes): (State, u32),
) -> String {
    let (name, probes) = (cluster.name(THE_CALLER), it.probes);
    match state {
        State::HalfOpen => format!("{successes} of the {probes} probes of {name} have succeeded"),
        State::Open | State::Closed => format!("the circuit of {name} is open"),
    }
}

/// The number of served orders, while it should grow.
fn next_order(_: &CircuitBreaker, _: &Audit, cluster: &Cluster) -> Option<u32> {
    is_healthy(cluster).then(|| cluster.ids().map(|id| orders_served(cluster, id)).sum())
}

fn order_awaited(_: &CircuitBreaker, cluster: &Cluster, _: u32) -> String {
    format!("users wait for {} to serve an order", cluster.name(THE_CALLER))
}

fn orders_served(cluster: &Cluster, id: NodeId) -> u32 {
    match cluster.node(id) {
        Some(Node::User(user)) => user.orders_served.0,
        Some(Node::Caller(_) | Node::Dependency(_)) | None => 0,
    }
}

/// The threads of the caller, and the workers of the dependency.
fn capacities(it: &CircuitBreaker, network: Network) -> [Capacity; 2] {
    let (load, call) = (Load::of(it.users, it.every).over(network), call_time(it, network));
    let calls = load.times(it.orders).over(network);
    [
        Capacity { workers: it.threads, service: call.max(it.page), load },
        Capacity { workers: it.workers, service: it.service.1, load: calls },
    ]
}

/// How long a call may take behind the other probes.
fn call_time(it: &CircuitBreaker, network: Network) -> Duration {
    network.round_trip() + it.service.1 * it.probes.div_ceil(it.workers).into()
}

/// Assumes that a healthy dependency can pass its probes.
fn probes_succeed(it: &CircuitBreaker, network: Network) -> Result<(), String> {
    let CircuitBreaker { probes, workers, backlog, .. } = *it;
    let call = call_time(it, network);
    longer("timeout", it.timeout, "a probe may take", call)?;
    longer("slow_call", it.slow_call, "a probe may take", call)?;
    if probes > workers + backlog {
        return Err(format!("the dependency has no room for probes={probes} calls"));
    }
    if network.all_arrive(probes * 2) < percent(10) {
        return Err(format!("the network rarely lets probes={probes} calls succeed in a row"));
    }
    capacities(it, network)[1].suffices("workers")
}

fn orders_succeed(it: &CircuitBreaker, network: Network) -> Result<(), String> {
    probes_succeed(it, network)?;
    let [threads, _] = capacities(it, network);
    let order = call_time(it, network) + network.round_trip();
    longer("patience", it.patience, "an order may take", order)?;
    threads.suffices("threads")
}

/// Time for the dependency's backlog, for a round of probes that fails because of it, and for as many more as
/// lost messages may spoil.
fn closes_within(it: &CircuitBreaker, cluster: &Cluster) -> Duration {
    let network = cluster.network();
    // The number of requests that get a thread in every period, however many pages there are.
    let (period, started) = (it.every + it.page, it.users.min(it.threads));
    let order =
        period * odds::attempts(both(it.orders, network.all_arrive(1))).div_ceil(started.into());
    let probes = (order + call_time(it, network)) * it.probes.into();
    let rounds = 1 + odds::attempts(network.all_arrive(it.probes * 2).max(percent(10)));
    capacities(it, network)[1].drain(it.backlog.into()) + (it.reset + it.timeout + probes) * rounds
}

/// The caller's queue may be full of requests whose users have given up.
fn served_within(it: &CircuitBreaker, cluster: &Cluster) -> Duration {
    closes_within(it, cluster) + capacities(it, cluster.network())[0].drain(it.queue.into())
}

fn is_healthy(cluster: &Cluster) -> bool {
    matches!(cluster.node(THE_DEPENDENCY), Some(Node::Dependency(it)) if it.health == Health::Healthy)
}

fn caller<'a>(cluster: &'a Cluster) -> Option<&'a Caller> {
    match cluster.node(THE_CALLER) {
        Some(Node::Caller(caller)) => Some(caller),
        Some(Node::User(_) | Node::Dependency(_)) | None => None,
    }
}
