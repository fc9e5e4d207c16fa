//! What a circuit breaker guarantees: an open circuit lets no call pass, a half-open one only its probes, and a result
//! does not count after a change of state. Every call ends, and orders are served again after an outage.
//!
//! A *probe* is a call through a half-open circuit, and a *generation* is the time between two changes of state. After
//! each event, `Audit::observe` notes what the caller has done, and the safety checks judge that. They come first, then
//! what the liveness properties wait for, and last the assumptions and time bounds of those.

use super::caller::Caller;
use super::dependency::{Finished, Health, IdSet};
use super::message::Kind;
use super::protocol::fallback::REPLAY_PAUSE;
use super::protocol::{THE_CALLER, THE_DEPENDENCY};
use super::{CircuitBreaker as Params, Node, Timer};
use super::{Cluster, Fallback};
use common::breaker::{OpenPeriod, State};
use common::goodput::{Capacity, Load, idle};
use common::unhashed::Unhashed;
use pattern::odds::{self, both, not};
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Params>];

    /// Fail fast: an open circuit lets no call through until the reset timeout
    "open-lets-nothing-pass" from "Nygard 2018, chapter 5: Circuit Breaker":
        always(open_fails_fast)
        .exercised_when(|_, audit, _, _| audit.state == Some(State::Open)).until_then("the circuit has not opened");

    /// Probe limit: a half-open circuit lets only its probes through
    "probes-limited" from "Nygard 2018, chapter 5: Circuit Breaker": always(probes_limited)
        .exercised_when(|params, audit, _, _| {
            audit.probes() >= params.probes.into()
        })
        .until_then("no half-open circuit has used up its probes");

    /// A result counts only in the generation of its call
    "generations-apart" from "gobreaker: generations": always(generations_apart)
        .exercised_when(|_, audit, _, _| audit.event.0.has_stale_result)
        .until_then("no call has outlived its generation");

    /// Every call to the dependency ends
    "calls-end" from "Nygard 2018, chapter 5: Timeouts":
        each(outstanding: open_calls, sentence: call_awaited, within: |params: &Params| params.timeout + secs(1))
        .also_under_faults_if(|_, _, cluster| cluster.is_healthy(THE_CALLER));

    /// The circuit closes again when the dependency is healthy
    "closes-again" from "Nygard 2018, chapter 5: Circuit Breaker":
        eventually(unmet: open_circuit, sentence: closing_awaited, within: |_| Duration::ZERO, backlog: closes_within)
        .only_if(WITH_ORDERS, has_orders)
        .exercised_when(|_, audit, _, _| audit.event.0.has_closed)
        .until_then("the circuit has not closed after an outage")
        .assumes(probes_succeed);

    /// Orders are served while the dependency is healthy
    "orders-served" from "Nygard 2018, chapter 5: Circuit Breaker":
        each(
            outstanding: next_order,
            sentence: order_awaited,
            within: |params: &Params| idle(params.every),
            backlog: served_within,
        )
        .only_if(WITH_ORDERS, has_orders)
        .exercised_when(|_, _, cluster, id| orders_served(cluster, id) > 0).until_then("no order has been served")
        .assumes(orders_succeed);

    /// Client errors do not count against the dependency
    "client-errors-ignored" from "resilience4j: ignoreExceptions": always(client_errors_ignored)
        .only_if("only if some calls are declined", |params| params.declined > Ppm(0))
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Declined))
        .until_then("no call has been declined");

    /// A failed probe opens the circuit again
    "failed-probe-reopens" from "Nygard 2018, chapter 5: Circuit Breaker": always(failed_probe_reopens)
        .only_if("only with a breaker", |params| params.breaker)
        .exercised_when(|_, audit, _, _| audit.event.0.failed_probe.is_some()).until_then("no probe has failed");

    /// Operators see the state that the circuit is in
    "state-reported" from "Nygard 2018, chapter 5: Circuit Breaker": always(state_reported)
        .exercised_when(|_, audit, _, _| audit.state == Some(State::HalfOpen))
        .until_then("the circuit has not been half-open");

    /// A queued order is executed at most once
    "orders-once" from "Helland 2012: Idempotence Is Not a Medical Condition": always(orders_once)
        .only_if("only with fallback=queued", |params| params.fallback == Fallback::Queued)
        .exercised_when(|_, _, cluster, id| {
            finished(cluster, id).is_some_and(|order| !order.is_executed)
        })
        .until_then("no order has reached a worker twice");

    /// Queued orders are processed while the dependency is healthy
    "queue-drains" from "Nygard 2018, chapter 5: Circuit Breaker":
        each(outstanding: next_replay, sentence: replay_awaited, within: |_| REPLAY_PAUSE, backlog: replayed_within)
        .only_if("only with fallback=queued, and if users keep placing orders", |params| {
            params.fallback == Fallback::Queued && has_orders(params)
        })
        .assumes(orders_succeed);
}

const WITH_ORDERS: &str = "only if users keep placing orders";

fn has_orders(params: &Params) -> bool {
    params.every > Duration::ZERO && params.orders > Ppm(0) && params.declined < Ppm::ONE
}

/// What the checks remember of the caller. They tell generations apart by the states that they have seen, and do not
/// trust the breaker's own numbers.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The state of the circuit; `None` while the caller is down.
    state: Option<State>,
    open: OpenPeriod,
    /// The event that began this state.
    entered: Option<RecordId>,
    /// How many calls were made before this state, and how many in all.
    earlier_calls: u32,
    calls: u32,
    /// How many results the breaker has counted in this state.
    results: u32,
    /// How many probes have ended and made room for others.
    released_probes: u32,
    /// The orders that the dependency has executed, by their first calls.
    executed: IdSet,
    event: Unhashed<Event>,
}

/// What the caller did in the current event.
#[derive(Clone, Copy, Debug, Default)]
struct Event {
    has_called: bool,
    has_closed: bool,
    /// Whether a call of an earlier generation has ended.
    has_stale_result: bool,
    /// The number of that call, if its result has affected the breaker.
    counted_stale: Option<u32>,
    /// A call that was declined, and has affected the breaker.
    counted_error: Option<u32>,
    /// A probe that has got an error or timed out.
    failed_probe: Option<u32>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Params, cluster: &Cluster, id: NodeId) {
        self.event = Unhashed::default();
        if id != THE_CALLER {
            return;
        }
        // Calls are numbered in order, so the number of the last one counts them.
        let calls = cluster.disk(id).counter;
        let Some(caller) = caller(cluster) else {
            // The crash has erased the breaker.
            let executed = std::mem::take(&mut self.executed);
            *self = Audit { calls, executed, ..Audit::default() };
            return;
        };
        let state = caller.breaker.last_state();
        let results = caller.breaker.counts().successes + caller.breaker.counts().failures;

        self.event.0.has_called = calls > self.calls;
        self.event.0.has_closed = self.state == Some(State::HalfOpen) && state == State::Closed;
        if let Some(call) = caller.last_event.ended {
            // The breaker has counted the result if its state or its counts have changed.
            let is_counted = match (self.state, state) {
                // This change is due to the reset timeout, not to the result.
                (Some(State::Open), State::HalfOpen) => results > 0,
                _ => self.state != Some(state) || results != self.results,
            };
            self.observe_result(params, call, is_counted, cluster);
        }

        if self.state != Some(state) {
            self.entered = Some(cluster.record);
            self.earlier_calls = self.calls;
            self.released_probes = 0;
        }
        self.open.observe(state, params.reset, cluster.monotonic(id));
        self.state = Some(state);
        self.calls = calls;
        self.results = results;
    }

    /// A call has ended. `is_counted` says whether that has affected the breaker.
    fn observe_result(&mut self, params: &Params, call: u32, is_counted: bool, cluster: &Cluster) {
        let event = &mut self.event.0;
        let is_declined = cluster.received(Kind::Declined);
        event.counted_error = (is_declined && is_counted).then_some(call);

        if call <= self.earlier_calls {
            event.has_stale_result = true;
            event.counted_stale = is_counted.then_some(call);
        } else if self.state == Some(State::HalfOpen) {
            let has_failed = cluster.received(Kind::Error) || cluster.expired(Timer::Call(call));
            event.failed_probe = has_failed.then_some(call);
            // With a success threshold, the limit applies only to the probes in flight.
            self.released_probes += u32::from(is_declined || params.successes > 0);
        }
    }

    /// How many calls of a half-open circuit count towards its limit.
    fn probes(&self) -> u32 {
        match self.state {
            Some(State::HalfOpen) => self.calls - self.earlier_calls - self.released_probes,
            _ => 0,
        }
    }
}

fn open_fails_fast(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !audit.event.0.has_called || !audit.open.lasts(cluster.monotonic(id)) {
        return Ok(());
    }
    let [name, dependency] = [id, THE_DEPENDENCY].map(|id| cluster.name(id));
    let reason = match params.breaker {
        true => format!("{name} calls {dependency} through an open circuit"),
        false => format!("{name} keeps calling {dependency} when a breaker would be open"),
    };
    cluster.violation_since(reason, audit.entered)
}

fn probes_limited(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let passed = audit.probes();
    let probes = params.probes;
    if passed <= probes.into() {
        return Ok(());
    }
    let name = cluster.name(id);
    let reason = format!(
        "the half-open circuit of {name} lets {passed} calls through; the limit is {probes}"
    );
    cluster.violation_since(reason, audit.entered)
}

fn generations_apart(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.event.0.counted_stale, |call| {
        let name = cluster.name(id);
        format!("{name} counts the stale result of call {call}, from before the last state change")
    })
}

fn client_errors_ignored(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(audit.event.0.counted_error, |call| {
        let [name, dependency] = [id, THE_DEPENDENCY].map(|id| cluster.name(id));
        format!("{name} counts a client error (call {call}) as a failure of {dependency}")
    })
}

fn failed_probe_reopens(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if audit.state == Some(State::Open) {
        return Ok(());
    }
    cluster.violation_if(audit.event.0.failed_probe, |call| {
        let name = cluster.name(id);
        format!(
            "the circuit of {name} stays half-open, although its probe (call {call}) has failed"
        )
    })
}

fn state_reported(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Caller(caller)) = cluster.node(id) else { return Ok(()) };
    cluster.violation_if(audit.state.filter(|state| *state != caller.reported), |state| {
        let [state, reported] = [state, caller.reported].map(State::in_words);
        format!("the circuit of {} is {state}, but is reported as {reported}", cluster.name(id))
    })
}

fn orders_once(_: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Finished { first_call: call, is_executed: true }) = finished(cluster, id) else {
        return Ok(());
    };
    if audit.executed.contains(call) {
        let name = cluster.name(id);
        return cluster.violation(format!("{name} executes the order of call {call} twice"));
    }
    audit.executed.insert(call);
    Ok(())
}

/// The order that a worker of the dependency has finished in this event. `Service(0)` matches any worker's timer.
fn finished(cluster: &Cluster, id: NodeId) -> Option<Finished> {
    match cluster.node(id)? {
        Node::Dependency(dependency) if cluster.expired(Timer::Service(0)) => dependency.finished.0,
        _ => None,
    }
}

// What the liveness properties wait for. Each `*_awaited` function describes such a wait in a report.

/// The calls that threads wait for.
fn open_calls(_: &Params, _: &Audit, cluster: &Cluster) -> Vec<u32> {
    let busy = caller(cluster).into_iter().flat_map(|caller| caller.pool.busy());
    collect(busy.filter_map(|(_, job)| Some(job.call?.number)))
}

fn call_awaited(_: &Params, cluster: &Cluster, call: u32) -> String {
    format!("a thread of {} waits for call {call}", cluster.name(THE_CALLER))
}

/// The state of the circuit and the number of its successful probes, if it is not closed despite a healthy dependency.
fn open_circuit(_: &Params, _: &Audit, cluster: &Cluster) -> Option<(State, u32)> {
    let breaker = &caller(cluster)?.breaker;
    let state = breaker.last_state();
    (state != State::Closed && is_healthy(cluster)).then(|| (state, breaker.counts().successes))
}

fn closing_awaited(params: &Params, cluster: &Cluster, (state, successes): (State, u32)) -> String {
    let name = cluster.name(THE_CALLER);
    let probes = params.success_threshold();
    match state {
        State::HalfOpen => format!("{successes} of the {probes} probes of {name} have succeeded"),
        State::Open | State::Closed => format!("the circuit of {name} is open"),
    }
}

/// The number of served orders, while the dependency is healthy. Each new number ends the wait for the previous one.
fn next_order(_: &Params, _: &Audit, cluster: &Cluster) -> Option<u32> {
    is_healthy(cluster).then(|| cluster.ids().map(|id| orders_served(cluster, id)).sum())
}

fn order_awaited(_: &Params, cluster: &Cluster, _: u32) -> String {
    format!("users wait for {} to serve an order", cluster.name(THE_CALLER))
}

fn orders_served(cluster: &Cluster, id: NodeId) -> u32 {
    match cluster.node(id) {
        Some(Node::User(user)) => user.orders_served.0,
        Some(Node::Caller(_) | Node::Dependency(_)) | None => 0,
    }
}

/// The number of queued orders that are done, while more are queued and the dependency is healthy.
fn next_replay(_: &Params, _: &Audit, cluster: &Cluster) -> Option<u32> {
    let deferred = &cluster.disk(THE_CALLER).deferred;
    (is_healthy(cluster) && !deferred.orders.is_empty()).then_some(deferred.done)
}

fn replay_awaited(_: &Params, cluster: &Cluster, _: u32) -> String {
    format!("a queued order waits at {}", cluster.name(THE_CALLER))
}

// The assumptions and time bounds of the liveness properties.

fn caller_capacity(params: &Params, network: Network) -> Capacity {
    let load = Load::of(params.users, params.every).over(network);
    Capacity { workers: params.threads, service: call_time(params, network).max(params.page), load }
}

fn dependency_capacity(params: &Params, network: Network) -> Capacity {
    let load = caller_capacity(params, network).load.times(params.orders).over(network);
    Capacity { workers: params.workers, service: params.service.1, load }
}

/// How long a call may take behind the other probes.
fn call_time(params: &Params, network: Network) -> Duration {
    let (_, longest_service) = params.service;
    network.round_trip() + longest_service * params.probes.div_ceil(params.workers).into()
}

/// The liveness properties assume that a round of probes has at least this chance of losing no message.
const MIN_ROUND_CHANCE: Ppm = percent(10);

/// The chance that the network loses none of this many calls, and none of their responses.
fn round_chance(calls: u16, network: Network) -> Ppm {
    network.all_arrive(calls * 2)
}

/// Assumes that a healthy dependency can pass its probes.
fn probes_succeed(params: &Params, network: Network) -> Result<(), String> {
    let Params { probes, workers, backlog, successes, half_open_max, .. } = *params;
    let call = call_time(params, network);
    longer("timeout", params.timeout, "a probe may take", call)?;
    longer("slow_call", params.slow_call, "a probe may take", call)?;
    if probes > workers + backlog {
        return Err(format!("the dependency has no room for probes={probes} calls"));
    }
    if round_chance(probes, network) < MIN_ROUND_CHANCE {
        return Err(format!("the network rarely lets probes={probes} calls succeed in a row"));
    }
    if round_chance(probes + successes, network) < MIN_ROUND_CHANCE {
        return Err(format!(
            "the network rarely lets successes={successes} calls succeed in a row"
        ));
    }
    if half_open_max > Duration::ZERO {
        let probing = probing_time(params, network);
        longer("half_open_max", half_open_max, "the probes may take", probing)?;
    }
    dependency_capacity(params, network).suffices("workers")
}

/// Assumes also that users wait long enough, and that the caller has enough threads.
fn orders_succeed(params: &Params, network: Network) -> Result<(), String> {
    probes_succeed(params, network)?;
    let order = call_time(params, network) + network.round_trip();
    longer("patience", params.patience, "an order may take", order)?;
    caller_capacity(params, network).suffices("threads")
}

/// How long it may take until enough probes have been made and have succeeded.
fn probing_time(params: &Params, network: Network) -> Duration {
    // In every period this many requests get a thread, however many of them are pages.
    let period = params.every + params.page;
    let started = params.users.min(params.threads);
    let requests_per_order = odds::attempts(both(params.orders, network.all_arrive(1)));
    let next_order = period * requests_per_order.div_ceil(started.into());

    let success = (next_order + call_time(params, network)) * odds::attempts(not(params.declined));
    success * params.success_threshold().into()
}

/// Time for the dependency's backlog, for a round of probes that fails because of it, and for as many more as
/// lost messages may spoil.
fn closes_within(params: &Params, cluster: &Cluster) -> Duration {
    let network = cluster.network();
    let backlog = dependency_capacity(params, network).drain(params.backlog.into());
    let round = params.reset + params.timeout + probing_time(params, network);
    let chance = round_chance(params.probes + params.successes, network).max(MIN_ROUND_CHANCE);
    backlog + round * (1 + odds::attempts(chance))
}

/// The caller's queue may be full of requests whose users have given up, and queued orders take threads too.
fn served_within(params: &Params, cluster: &Cluster) -> Duration {
    let queued = if params.fallback == Fallback::Queued { params.fallback_queue } else { 0 };
    let backlog = caller_capacity(params, cluster.network()).drain((params.queue + queued).into());
    closes_within(params, cluster) + backlog
}

/// Each lost replay may open the circuit.
fn replayed_within(params: &Params, cluster: &Cluster) -> Duration {
    served_within(params, cluster)
        + (params.timeout + params.reset + REPLAY_PAUSE) * cluster.network().attempts(2)
}

fn is_healthy(cluster: &Cluster) -> bool {
    health(cluster) == Some(Health::Healthy)
}

/// The health of the dependency, unless it is down.
pub(super) fn health(cluster: &Cluster) -> Option<Health> {
    let Node::Dependency(dependency) = cluster.node(THE_DEPENDENCY)? else { return None };
    Some(dependency.health)
}

pub(super) fn caller<'a>(cluster: &'a Cluster) -> Option<&'a Caller> {
    let Node::Caller(caller) = cluster.node(THE_CALLER)? else { return None };
    Some(caller)
}
