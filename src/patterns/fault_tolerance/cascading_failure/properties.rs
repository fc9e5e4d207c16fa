//! The properties of a chain of three services: one for each safeguard (bulkhead, circuit breaker, timeout), and that
//! requests are served while their services work. The shop serves pages itself, and passes orders down the chain.

use super::CascadingFailure as Params;
use super::protocol::{ORDER, PAGE, THE_SHOP};
use crate::shared::blocking::Service;
use crate::shared::blocking::liveness::*;
use common::breaker::OpenPeriod;
use common::goodput::idle;
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Params>;

properties! {
    pub(super) const PROPERTIES: [Property<Params>];

    /// Bulkhead: no page is rejected while orders occupy threads that are meant for pages
    "pages-served" from "Nygard 2018, chapter 5: Bulkheads": always(pages_served)
        .only_if(WITH_BUYERS, |params| params.users > 1)
        .exercised_when(|params, _, cluster, id| {
            let Some(shop) = Service::of(cluster, id) else { return false };
            shop.busy_with(ORDER) >= params.order_threads().into() && shop.busy_with(PAGE) > 0
        })
        .until_then("no page request has arrived while orders occupied all their threads");

    /// Circuit breaker: a service gets no calls while the circuit to it is open
    "left-alone" from "Nygard 2018, chapter 5: Circuit Breaker": always(left_alone)
        .only_if(WITH_BUYERS, |params| params.users > 1)
        .exercised_when(|_, audit, cluster, id| {
            audit.callers.get(id.index()).is_some_and(|caller| caller.open.lasts(cluster.monotonic(id)))
        })
        .until_then("no circuit has opened");

    /// Every blocked thread is released
    "threads-come-back" from "Nygard 2018, chapter 5: Timeouts":
        each(outstanding: busy_threads, sentence: awaited, within: |params: &Params| params.timeout + secs(1))
        .also_under_faults_if(timers_work);

    /// Pages are served whatever the other services do, and orders while those are healthy
    "requests-served" from "Nygard 2018, chapter 4: Cascading Failures":
        each(
            outstanding: next_responses,
            sentence: response_awaited,
            within: |params: &Params| idle(params.every),
            backlog: served_within,
        )
        .only_if("only with its own workload", has_workload)
        .exercised_when(|_, _, cluster, id| served(cluster, id) > 0).until_then("no request has been served")
        .assumes(can_serve)
        .also_under_faults_if(users_connected);
}

const WITH_BUYERS: &str = "only with a user who buys";

/// What the checks remember of the two services that call another one.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    callers: [Caller; 2],
}

#[derive(Clone, Debug, Default, Hash)]
struct Caller {
    /// Whether its circuit has to reject calls. Without the safeguard `breaker`, the circuit opens but is ignored.
    open: OpenPeriod,
    /// How many of its threads wait for the next service.
    calls: usize,
}

fn pages_served(params: &Params, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(shop) = Service::of(cluster, id) else { return Ok(()) };
    if shop.last_event.0.rejected != Some(PAGE)
        || shop.busy_with(ORDER) <= params.order_threads().into()
    {
        return Ok(());
    }
    let name = cluster.name(id);
    let busy = shop.busy_with(ORDER);
    let threads = params.threads_of(THE_SHOP);
    cluster.violation(format!(
        "{name} rejects a page while orders occupy {busy} of its {threads} threads"
    ))
}

fn left_alone(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(caller) = audit.callers.get_mut(id.index()) else { return Ok(()) };
    let Some(service) = Service::of(cluster, id) else { return Ok(()) };
    let now = cluster.monotonic(id);
    caller.open.observe(service.circuit(), params.reset, now);

    // The service has made a call in this event if more of its threads wait than before.
    let calls_before = caller.calls;
    caller.calls = service.running().filter(|job| job.is_calling).count();
    if caller.calls <= calls_before || !caller.open.lasts(now) {
        return Ok(());
    }
    // The ids of the services are in the order of the chain.
    let [name, next] = [id, NodeId(id.0 + 1)].map(|id| cluster.name(id));
    cluster.violation(match params.breaker {
        true => format!("{name} calls {next} through an open circuit"),
        false => format!("{name} keeps calling {next} when a breaker would be open"),
    })
}
