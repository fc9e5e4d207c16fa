//! What service discovery guarantees: nobody calls an instance that has stopped, or that crashed or left the list long
//! ago; every serving instance is listed; and calls succeed, and are spread evenly.
//! `always` runs a check after every event. `each` lists what is `outstanding`, which must end `within` a time that
//! the `backlog` extends. `exercised_when` says when a check was put to the test. The table comes first, then the
//! [`Audit`] that the checks keep, the safety checks, and the liveness checks.

use super::protocol::directory::Directory;
use super::{Cluster, MAX_DRIFT, Mode, Node, Phase, ServiceDiscovery, THE_REGISTRY};
use common::goodput::idle;
use common::quorum::NodeSet;
use kernel::prose::exact_duration;
use kernel::vec_map::VecMap;
use pattern::odds::not;
use pattern::prelude::*;

properties! {
    pub const PROPERTIES: [Property<ServiceDiscovery>];

    /// Bounded staleness: no call uses a copy of the list that should have expired
    "old-list" from "RFC 1035, 3.2.1: time to live": always(old_list)
        .exercised_when(|params, audit, cluster, id| {
            is_call_after(cluster, id, &audit.unlisted, params.staleness())
        })
        .until_then("no call was made after an instance had been off the list for that long");

    /// No call goes to an instance whose crash the health checks should have detected
    "dead-instance" from "Consul: health checks": always(dead_instance)
        .exercised_when(|params, audit, cluster, id| {
            is_call_after(cluster, id, &audit.crashed, detection_time(params))
        })
        .until_then("no call was made after an instance had been down for that long");

    /// No call goes to an instance that has deregistered and stopped
    "stopped-instance" from "Kubernetes: termination of pods": always(stopped_instance)
        .exercised_when(|params, _, cluster, id| {
            let is_stopped = |instance| phase(cluster, instance) == Some(Phase::Stopped);
            !called(cluster, id).is_empty() && params.instance_ids().any(is_stopped)
        })
        .until_then("no call was made while an instance was stopped");

    /// Every instance that serves is on the list
    "all-listed" from "Consul: anti-entropy":
        each(outstanding: unlisted, sentence: not_listed, within: |_| secs(1), backlog: listed_within)
        .assumes(can_register)
        .also_under_faults_if(|_, _, cluster| cluster.is_healthy(THE_REGISTRY));

    /// No call goes to an instance that is down
    "no-call-lost" from "Richardson 2018, Microservices Patterns, 3.2.4":
        always(no_call_lost)
        .exercised_when(|_, audit, cluster, id| {
            !called(cluster, id).is_empty() && !audit.crashed.is_empty()
        })
        .until_then("no call was made while an instance was down"),
        limitation "only the next health check detects a crash, and copies of the list are refreshed later still";

    /// Calls succeed while the registry and an instance can be reached
    "calls-succeed" from "Richardson 2018, Microservices Patterns, 3.2.4":
        each(
            outstanding: success_count,
            sentence: success_awaited,
            within: |params: &ServiceDiscovery| idle(params.every),
            backlog: succeeds_within,
        )
        .only_if("only if clients keep calling", |params| params.every > Duration::ZERO)
        .exercised_when(|_, _, cluster, id| cluster.disk(id).successes.0 > 0).until_then("no call has succeeded")
        .assumes(can_call)
        .also_under_faults_if(is_available);

    /// Round robin: while a caller's list stays the same, no instance is more than one call ahead of another
    "in-turn" from "Richardson 2018, Microservices Patterns, 3.2.4": always(in_turn)
        .exercised_when(|_, _, cluster, id| {
            directory(cluster, id).is_some_and(|copy| !copy.called.0.is_empty() && copy.listed().len() > 1)
        })
        .until_then("no caller has had a choice between instances");
}

/// What the checks remember of the run. Handlers never see it.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The instances that are not on the registry's list.
    unlisted: Since,
    /// The instances that are down.
    crashed: Since,
}

/// The instances that are in some condition, each with the time and the record at which that began.
type Since = VecMap<NodeId, (Time, RecordId)>;

impl Audit {
    /// After an event at a node: notes which instances have left or rejoined the list, and crashed or restarted.
    pub(super) fn observe(&mut self, params: &ServiceDiscovery, cluster: &Cluster, id: NodeId) {
        let track = |since: &mut Since, instance, is_in_condition| {
            if is_in_condition {
                since.get_or_insert_with(instance, || (cluster.now, cluster.record));
            } else {
                since.remove(&instance);
            }
        };
        if id == THE_REGISTRY {
            for instance in params.instance_ids() {
                track(&mut self.unlisted, instance, !cluster.disk(id).listed.contains(instance));
            }
        } else if params.is_instance(id) {
            track(&mut self.crashed, id, cluster.node(id).is_none());
        }
    }
}

/// A node's copy of the list.
pub(super) fn directory<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Directory> {
    match cluster.node(id)? {
        Node::Proxy(directory) | Node::Client(_, directory) => Some(directory),
        Node::Registry(_) | Node::Instance(_) => None,
    }
}

/// The instances that a node has called in this event.
fn called(cluster: &Cluster, id: NodeId) -> NodeSet {
    directory(cluster, id).map(|directory| directory.called.0).unwrap_or_default()
}

/// What a running instance is doing.
pub(super) fn phase(cluster: &Cluster, id: NodeId) -> Option<Phase> {
    match cluster.node(id)? {
        Node::Instance(instance) => Some(instance.state),
        Node::Registry(_) | Node::Proxy(_) | Node::Client(..) => None,
    }
}

// Safety: which instances a node may call.

/// For how long a crashed instance may be called: until its next check has timed out, and the copies have expired.
fn detection_time(params: &ServiceDiscovery) -> Duration {
    params.check_interval + params.check_timeout + params.staleness()
}

/// Whether a node has made a call in this event, while some instance has been in the condition for longer than `span`.
fn is_call_after(cluster: &Cluster, id: NodeId, since: &Since, span: Duration) -> bool {
    !called(cluster, id).is_empty()
        && since.iter().any(|(_, (at, _))| cluster.now.since(*at) > span)
}

/// Fails if a node has just called an instance that has been in `since` (unlisted, or down) for longer than `allowed`.
/// `what_happened` names that condition in the report.
fn check_staleness(
    cluster: &Cluster,
    id: NodeId,
    since: &Since,
    allowed: Duration,
    what_happened: &str,
) -> Verdict {
    for instance in called(cluster, id).iter() {
        let Some(&(at, record)) = since.get(&instance) else { continue };
        let ago = cluster.now.since(at);

        // A clock that has drifted gets the benefit of the doubt: it may have run as slowly as the fault model allows.
        let has_drifted = [id, THE_REGISTRY].iter().any(|id| cluster.monotonic(*id) != cluster.now);
        let speed = if has_drifted { not(MAX_DRIFT) } else { Ppm::ONE };
        // This is `ago * speed > allowed`, with both sides in parts per million so that nothing is rounded.
        let is_too_stale = ago * speed.0.into() > allowed * Ppm::ONE.0.into();
        if is_too_stale {
            let (name, instance) = (cluster.name(id), cluster.name(instance));
            let whole_millis = ago.0 / 1_000;
            let ago = exact_duration(ms(whole_millis));
            let reason = format!("{name} calls {instance}, which {what_happened} {ago} ago");
            return cluster.violation_since(reason, Some(record));
        }
    }
    Ok(())
}

fn old_list(
    params: &ServiceDiscovery,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    check_staleness(cluster, id, &audit.unlisted, params.staleness(), "left the list")
}

fn dead_instance(
    params: &ServiceDiscovery,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    check_staleness(cluster, id, &audit.crashed, detection_time(params), "crashed")
}

fn stopped_instance(_: &ServiceDiscovery, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let has_stopped = |instance: &NodeId| phase(cluster, *instance) == Some(Phase::Stopped);
    cluster.violation_if(called(cluster, id).iter().find(has_stopped), |instance| {
        format!("{} calls {}, which has stopped", cluster.name(id), cluster.name(instance))
    })
}

fn no_call_lost(_: &ServiceDiscovery, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let is_down = |instance: &NodeId| cluster.node(*instance).is_none();
    cluster.violation_if(called(cluster, id).iter().find(is_down), |instance| {
        format!("{} calls {} while it is down", cluster.name(id), cluster.name(instance))
    })
}

fn in_turn(_: &ServiceDiscovery, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    cluster.violation_if(Imbalance::at(cluster, id), |imbalance| imbalance.describe(cluster, id))
}

/// A caller has sent one instance at least two calls more than another.
pub(super) struct Imbalance {
    pub(super) busiest: NodeId,
    most: u32,
    idlest: NodeId,
    fewest: u32,
}

impl Imbalance {
    pub(super) fn at(cluster: &Cluster, caller: NodeId) -> Option<Imbalance> {
        let calls = &directory(cluster, caller)?.calls.0;
        let (busiest, most) = *calls.iter().max_by_key(|(_, count)| *count)?;
        let (idlest, fewest) = *calls.iter().min_by_key(|(_, count)| *count)?;
        (most > fewest + 1).then_some(Imbalance { busiest, most, idlest, fewest })
    }

    pub(super) fn describe(&self, cluster: &Cluster, caller: NodeId) -> String {
        let [name, busy, idle] = [caller, self.busiest, self.idlest].map(|id| cluster.name(id));
        format!("{name} has sent {} calls to {busy}, but {} to {idle}", self.most, self.fewest)
    }
}

// Liveness: serving instances get listed, and calls succeed.

/// Whether an instance serves, and is connected with the registry.
fn serves(cluster: &Cluster, instance: NodeId) -> bool {
    phase(cluster, instance) == Some(Phase::Serving)
        && cluster.are_connected(instance, THE_REGISTRY)
}

/// The instances that serve and are not on the list, each with the time at which its absence began.
fn unlisted(_: &ServiceDiscovery, audit: &Audit, cluster: &Cluster) -> Vec<(NodeId, Time)> {
    let serving = audit.unlisted.iter().filter(|(id, _)| serves(cluster, *id));
    collect(serving.map(|(id, (at, _))| (*id, *at)))
}

fn not_listed(_: &ServiceDiscovery, cluster: &Cluster, (instance, _): (NodeId, Time)) -> String {
    format!("{} is serving, but the registry does not list it", cluster.name(instance))
}

/// An instance must notice that it was forgotten, and then get its registration, the check and the response through.
fn listed_within(params: &ServiceDiscovery, cluster: &Cluster) -> Duration {
    let messages = 3;
    params.registration_period() * (1 + cluster.network().attempts(messages))
}

/// Assumes that an instance can pass its first check before it is forgotten.
fn can_register(params: &ServiceDiscovery, network: Network) -> Result<(), String> {
    network.outlasts("check_timeout", params.check_timeout, 1)?;
    network.outlasts("deregister_after", params.deregister_after, 1)
}

/// Whether some instance serves and is reachable, and the only faults are those of other instances.
fn is_available(params: &ServiceDiscovery, _: &Audit, cluster: &Cluster) -> bool {
    // The proxies and clients, whose ids follow those of the registry and the instances.
    let callers = || cluster.ids().skip(1 + usize::from(params.instances));
    let is_reached = |id| callers().all(|caller| cluster.are_connected(caller, id));
    callers().chain([THE_REGISTRY]).all(is_reached)
        && params.instance_ids().any(|id| serves(cluster, id) && is_reached(id))
}

/// The number of calls that have succeeded. As outstanding work, it ends when the next success changes it. Nothing is
/// outstanding while all instances are draining or stopped.
fn success_count(params: &ServiceDiscovery, _: &Audit, cluster: &Cluster) -> Option<u32> {
    let is_stopped = |id| phase(cluster, id).is_some_and(|phase| phase != Phase::Serving);
    let successes = cluster.ids().map(|id| cluster.disk(id).successes.0);
    if params.instance_ids().all(is_stopped) { None } else { Some(successes.sum()) }
}

fn success_awaited(_: &ServiceDiscovery, _: &Cluster, _: u32) -> String {
    "clients wait for a call to succeed".into()
}

/// Assumes that a copy of the list is renewed before it expires, and that a call has time for its proxy or its
/// DNS query.
fn can_call(params: &ServiceDiscovery, network: Network) -> Result<(), String> {
    can_register(params, network)?;
    match params.mode {
        Mode::Dns => network.outlasts("ttl", params.ttl, 1)?,
        Mode::ClientSide | Mode::ServerSide | Mode::Mesh => {
            longer("refresh", params.refresh, "a message may take", network.delay())?;
        }
    }
    let round_trips = if params.mode == Mode::ClientSide { 1 } else { 2 };
    network.outlasts("call_timeout", params.call_timeout, round_trips)
}

/// Three messages to get listed, two to fetch the list, and four for a call through a proxy.
const MESSAGES_PER_SUCCESS: u16 = 9;

/// Time for the lists to be corrected, and for calls to each instance in turn.
fn succeeds_within(params: &ServiceDiscovery, cluster: &Cluster) -> Duration {
    let calls = (params.every + params.call_timeout) * params.instances.into();
    let attempt = params.registration_period() + calls;
    detection_time(params) + attempt * (1 + cluster.network().attempts(MESSAGES_PER_SUCCESS))
}
