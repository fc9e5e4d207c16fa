//! What a choreographed saga guarantees, and that it has no isolation.
//!
//! A safety check (`always`) runs after an event at node `id`, and the [`Audit`] is its memory of earlier events. A
//! liveness property (`each`, `eventually`) must be met by a deadline, which is `within` plus `backlog`.
//! A cancelled saga may be retried, and an [`Id`] names one *attempt* at it.

use super::{Cluster, Id, Kind, Node, SagaChoreography};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// The allowance for the messages between one step and the next.
const HANDOVER: Duration = ms(50);

properties! {
    pub(super) const PROPERTIES: [Property<SagaChoreography>];

    /// Atomicity: a finished saga is in effect at all of its steps or at none
    "all-or-nothing" from "Garcia-Molina and Salem 1987, section 2": always(all_or_nothing)
        .exercised_when(|_, audit, _, _| !audit.ended.is_empty()).until_then("no saga has ended")
        .after_crashes();

    /// Exactly once: no step is executed or compensated twice
    "exactly-once" from "Richardson 2018, 4.2.1; Helland 2007": always(exactly_once)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Done)).until_then("no step has committed");

    /// Termination: every saga ends
    "ends" from "Garcia-Molina and Salem 1987, section 5":
        each(outstanding: open_sagas, sentence: describe_open_saga, within: time_to_end, backlog: backlog)
        .assumes(retries_are_rare);

    /// Isolation: no client sees a saga half done
    "isolation" from "Garcia-Molina and Salem 1987, section 1; Richardson 2018, 4.3":
        always(isolation)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Progress)).until_then("no client has read a saga"),
        limitation "each step is visible as soon as it commits, although it may be compensated later";

    /// Sagas keep completing, unless services reject them
    "progress" from "Garcia-Molina and Salem 1987, section 2":
        eventually(
            unmet: |_, audit: &Audit, _| audit.cancelled,
            sentence: awaited_success,
            within: time_to_succeed,
            backlog: twice_the_backlog,
        )
        .only_if("only with its own workload, and without a failing step", |params| {
            params.every > Duration::ZERO && params.failing_step == 0
        })
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::SagaComplete)).until_then("no saga has completed")
        .assumes(retries_are_rare);
}

/// What the checks remember of the run, even if a disk is lost.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    open: VecMap<u32, ()>,
    ended: VecMap<u32, End>,
    /// The saga that has ended last, if it was cancelled and no random rejection excuses that.
    cancelled: Option<u32>,
}

#[derive(Clone, Debug, Hash)]
struct End {
    /// The attempt that has completed, or `None` if the saga was cancelled.
    completed: Option<Id>,
    record: RecordId,
}

impl Audit {
    /// Sagas begin and end in jobs of the first service.
    pub(super) fn observe(&mut self, params: &SagaChoreography, cluster: &Cluster, id: NodeId) {
        let Some(attempt @ Id { saga, .. }) = just_handled(cluster, id) else { return };
        if id != params.service(0) || self.ended.get(&saga).is_some() {
            return;
        }
        let Some(completed) = cluster.disk(id).sagas.get(&saga).and_then(|saga| saga.outcome)
        else {
            self.open.insert(saga, ());
            return;
        };
        self.open.remove(&saga);
        let end = End { completed: completed.then_some(attempt), record: cluster.record };
        self.ended.insert(saga, end);

        let mut effects = services(params).flat_map(|id| cluster.disk(id).attempts(saga));
        let is_expected =
            completed || (params.refusals.0 > 0 && effects.any(|(_, own)| own.refused));
        self.cancelled = if is_expected { None } else { Some(saga) };
    }
}

/// The attempt for which a service has just finished a job.
fn just_handled(cluster: &Cluster, id: NodeId) -> Option<Id> {
    let Node::Service(service) = cluster.node(id)? else { return None };
    service.last.0
}

fn services(params: &SagaChoreography) -> impl Iterator<Item = NodeId> {
    (0..params.services).map(|step| params.service(step))
}

fn all_or_nothing(
    params: &SagaChoreography,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let check = |attempt| is_atomic(params, audit, cluster, attempt);
    // A node that is down with an empty disk may have lost its step of any completed saga.
    if cluster.node(id).is_none() && cluster.disk(id).effects.is_empty() {
        return audit.ended.iter().filter_map(|(_, end)| end.completed).try_for_each(check);
    }
    just_handled(cluster, id).map_or(Ok(()), check)
}

/// Once its saga has ended, the completed attempt is in effect at all services, and any other attempt at none.
fn is_atomic(params: &SagaChoreography, audit: &Audit, cluster: &Cluster, attempt: Id) -> Verdict {
    let Some(end) = audit.ended.get(&attempt.saga) else { return Ok(()) };
    let is_completed = end.completed == Some(attempt);
    let is_visible =
        |id| cluster.disk(id).effects.get(&attempt).is_some_and(|own| own.is_visible());
    let wrong = collect(services(params).filter(|id| is_visible(*id) != is_completed));
    if wrong.is_empty() {
        return Ok(());
    }

    let nodes = join(wrong.iter().map(|id| cluster.name(*id)), " and ");
    let reason = if is_completed {
        format!("{attempt} is complete, but has no effect at {nodes}")
    } else {
        format!("{attempt} is cancelled, but is still in effect at {nodes}")
    };
    cluster.violation_since(reason, (end.record != cluster.record).then_some(end.record))
}

fn exactly_once(_: &SagaChoreography, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(attempt) = just_handled(cluster, id) else { return Ok(()) };
    let verb = match cluster.disk(id).effects.get(&attempt) {
        Some(effect) if effect.done > 1 => "executed",
        Some(effect) if effect.undone > 1 => "compensated",
        _ => return Ok(()),
    };
    cluster.violation(format!("{} has {verb} its step of {attempt} twice", cluster.name(id)))
}

fn isolation(params: &SagaChoreography, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Node::Client(client)) = cluster.node(id) else { return Ok(()) };
    // `steps` has a bit for each step that the client has seen in effect.
    let is_partial = |steps: u8| steps != 0 && steps.count_ones() < u32::from(params.services);
    cluster.violation_if(client.seen.0.filter(|(_, steps)| is_partial(*steps)), |(saga, steps)| {
        let done = params.step_names(steps);
        format!("dirty read: {} sees S{saga} half done (done: {done})", cluster.name(id))
    })
}

/// Each unfinished saga with a node that waits for it: its client, and the first service.
fn open_sagas(params: &SagaChoreography, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    let at_clients = (0..params.clients).map(NodeId).filter_map(|id| {
        let Node::Client(client) = cluster.node(id)? else { return None };
        client.sagas.waiting().map(|(saga, _)| (id, *saga))
    });
    collect(at_clients.chain(audit.open.iter().map(|(saga, ())| (params.service(0), *saga))))
}

fn describe_open_saga(
    _: &SagaChoreography,
    cluster: &Cluster,
    (id, saga): (NodeId, u32),
) -> String {
    format!("{} waits for the end of S{saga}", cluster.name(id))
}

/// Time for all steps and compensations of each attempt, behind those of other clients, and for a few retries.
fn time_to_end(params: &SagaChoreography) -> Duration {
    let steps = u64::from(params.services * params.tries * (params.clients + 1));
    let work = (params.service_time + HANDOVER) * steps * 2;
    params.patience + work + (params.redelivery + params.timeout) * 3
}

/// Further time for the events that wait in outboxes, on the bus and at services, and for repeating lost ones.
fn backlog(params: &SagaChoreography, cluster: &Cluster) -> Duration {
    let waiting_at = |id| match cluster.node(id) {
        Some(Node::Service(service)) => cluster.disk(id).outbox.len() + service.jobs.queue().len(),
        _ => cluster.disk(id).outbox.len(),
    };
    let at_services = services(params).map(waiting_at).sum::<usize>() as u64;
    let events = at_services + u64::from(cluster.disk(params.bus()).topic.lag());

    let network = cluster.network();
    let timeouts = params.patience + params.redelivery + params.timeout;
    (params.service_time + network.round_trip()) * events * 2
        + timeouts * network.retries(2) * u64::from(params.tries)
}

/// A retry costs a service as much work as the original, so timeouts that are too short make its queue grow.
fn retries_are_rare(params: &SagaChoreography, network: Network) -> Result<(), String> {
    network.outlasts("timeout", params.timeout, 1)?;
    let what = "the first service works on an event of each service and a request of each client";
    let round = params.service_time * u64::from(params.services - 1 + params.clients);
    longer("redelivery", params.redelivery, what, round)?;
    longer("patience", params.patience, what, round)
}

fn awaited_success(params: &SagaChoreography, cluster: &Cluster, saga: u32) -> String {
    let first = cluster.name(params.service(0));
    format!("no saga completes: {first} cancelled the latest one, S{saga}")
}

/// An input may have told each service to reject one saga.
fn time_to_succeed(params: &SagaChoreography) -> Duration {
    let saga = (params.service_time + HANDOVER) * u64::from(params.services) * 2;
    time_to_end(params) + (params.every + saga) * u64::from(params.services)
}

fn twice_the_backlog(params: &SagaChoreography, cluster: &Cluster) -> Duration {
    backlog(params, cluster) * 2
}
