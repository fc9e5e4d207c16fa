//! What timeouts and deadlines guarantee, and that a service may still begin a request a little too late.

use super::{Cluster, Timeout};
use crate::shared::blocking::liveness::*;
use crate::shared::blocking::{Origin, Service, Timer};
use common::goodput::idle;
use kernel::prose::{duration, exact_duration};
use pattern::prelude::*;

/// The checks remember nothing.
pub(super) type Audit = ();

properties! {
    pub(super) const PROPERTIES: [Property<Timeout>];

    /// Deadline propagation: no service starts on a request after its deadline, not counting time in transit
    "nothing-too-late" from "Beyer et al. 2016, chapter 22": always(nothing_too_late)
        .exercised_when(has_timed_out).until_then(NO_DEADLINE);

    /// Every blocked thread is released
    "threads-come-back" from "Nygard 2018, chapter 5: Timeouts":
        each(
            outstanding: busy_threads,
            sentence: awaited,
            within: |params: &Timeout| params.patience.max(params.timeout) + secs(1),
        )
        .also_under_faults_if(timers_work);

    /// Requests are served while all services are healthy
    "requests-served" from "Nygard 2018, chapter 5: Timeouts":
        each(
            outstanding: next_responses,
            sentence: response_awaited,
            within: |params: &Timeout| idle(params.every),
            backlog: served_within,
        )
        .only_if("only with its own workload", has_workload)
        .exercised_when(|_, _, cluster, id| served(cluster, id) > 0).until_then("no request has been served")
        .assumes(can_serve)
        .also_under_faults_if(users_connected);

    /// No service starts on a request after its user has timed out
    "user-still-waits" from "gRPC documentation: Deadlines": always(user_still_waits)
        .exercised_when(has_timed_out).until_then(NO_DEADLINE),
        limitation "a service knows at best how much time was left when the request was sent to it";
}

const NO_DEADLINE: &str = "no request has timed out";

/// Whether the current event is the timeout of any request: `expired` compares only the kind of timer.
fn has_timed_out(_: &Timeout, _: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    cluster.expired(Timer::Timeout(0))
}

/// The request that a thread of this service has begun in the current event.
pub(super) fn begun(cluster: &Cluster, id: NodeId) -> Option<Origin> {
    Service::of(cluster, id)?.last_event.0.begun
}

/// Goes by the time that the request has spent at services, which is all that they can know.
fn nothing_too_late(params: &Timeout, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let late = begun(cluster, id).filter(|request| request.spent > params.patience);
    cluster.violation_if(late, |request| {
        let [name, user] = [id, request.user].map(|id| cluster.name(id));
        let whole_millis = Duration::millis(request.spent.0 / 1_000);
        let [spent, patience] = [whole_millis, params.patience].map(exact_duration);
        format!("{name} starts on a request that is at least {spent} old; {user} gave up after {patience}")
    })
}

/// Goes by the user's clock, so time in transit counts too.
fn user_still_waits(_: &Timeout, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let late = begun(cluster, id).filter(|request| cluster.monotonic(request.user) > request.due);
    cluster.violation_if(late, |Origin { user, due, .. }| {
        let delay = duration(cluster.monotonic(user).since(due));
        let [name, user] = [id, user].map(|id| cluster.name(id));
        format!("{name} starts on a request {delay} after {user} has timed out")
    })
}
