//! What Redlock guarantees, and which errors of clocks are outside its fault model.
//!
//! A client holds the lock when a majority of the masters have set its key, and only for the *validity time* that is
//! left of the keys' TTL. The masters have the first ids. The fault model is at the end of the file.

use super::{Clock, Cluster, Node, Redlock, Stage};
use crate::shared::lock::Holders;
use common::quorum::{first, is_reached_by};
use kernel::action::{Action, Timed};
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Testimony};
use pattern::fault_model::drift_above;
use pattern::prelude::*;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    holders: Holders,
    /// The end of each holder's validity time, by its own clock.
    valid_until: VecMap<NodeId, Time>,
    /// How often a client has finished its work within that time.
    finished: u32,
    /// Whether the last holder has crashed, or had to stop at the end of that time.
    was_cut_short: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Redlock, cluster: &Cluster, id: NodeId) {
        let held = held_until(cluster, id);
        self.holders.update(cluster, id, held.is_some());
        if let Some(until) = held {
            self.valid_until.insert(id, until);
        } else if let Some(until) = self.valid_until.remove(&id) {
            self.was_cut_short = cluster.node(id).is_none() || until <= cluster.monotonic(id);
            self.finished += u32::from(!self.was_cut_short);
        }
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<Redlock>];

    /// Mutual exclusion: no two clients are within the validity time of their locks
    "one-holder" from "Redis: Distributed Locks, safety property": always(one_holder)
        .only_if("only with several clients", |params| params.clients > 1)
        .exercised_when(is_contended).until_then("no two clients have wanted the lock");

    /// A client gets the lock, even if the last holder has failed
    "lock-granted" from "Redis: Distributed Locks, liveness properties A and B":
        eventually(unmet: waiting, sentence: not_granted, within: granted_within)
        .exercised_when(|_, audit, _, _| !audit.holders.is_empty()).until_then("no client has held the lock")
        .assumes(|params, network| can_acquire(params, network, Duration::ZERO))
        .also_under_faults_if(reaches_a_majority);

    /// At most one client believes it holds the lock
    "one-at-a-time" from "Kleppmann 2016: Making the lock safe with fencing": always(one_at_a_time)
        .only_if("only with several clients", |params| params.clients > 1)
        .exercised_when(is_contended).until_then("no two clients have wanted the lock"),
        limitation "a client is not told when the masters grant the lock to another, and has no fencing token",
        until one_at_a_time;

    /// Clients keep finishing their work within the validity time
    "work-finishes" from "Redis: Distributed Locks, Safety Arguments":
        each(
            outstanding: unfinished,
            sentence: not_finished,
            within: |params| params.every + granted_within(params) + params.work * 2,
        )
        .exercised_when(|_, audit, _, _| audit.finished > 0).until_then("no client has finished its work")
        .assumes(|params, network| can_acquire(params, network, params.work))
        .also_under_faults_if(reaches_a_majority);
}

pub(super) fn stage(cluster: &Cluster, id: NodeId) -> Option<Stage> {
    let Node::Client(stage) = cluster.node(id)? else { return None };
    Some(*stage)
}

/// The end of the lock that a client believes it holds, by its own clock.
pub(super) fn held_until(cluster: &Cluster, id: NodeId) -> Option<Time> {
    let Stage::Holder(until, _) = stage(cluster, id)? else { return None };
    Some(until)
}

/// Whether a client would find its lock valid if it read its clock now.
fn is_valid(cluster: &Cluster, id: NodeId) -> bool {
    held_until(cluster, id).is_some_and(|until| until > cluster.monotonic(id))
}

fn is_contended(params: &Redlock, audit: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    // A client's disk holds the number of its last attempt.
    let have_tried = params.client_ids().filter(|id| *cluster.disk(*id) > 0);
    !audit.holders.is_empty() && have_tried.count() > 1
}

fn one_holder(_: &Redlock, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    audit.holders.at_most_one_of(cluster, id, &|id| is_valid(cluster, id), "hold a valid lock")
}

fn one_at_a_time(_: &Redlock, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    audit.holders.at_most_one(cluster, id, "believe they hold the lock")
}

/// A client that wants the lock, if nobody has a valid one.
fn waiting(params: &Redlock, _: &Audit, cluster: &Cluster) -> Option<NodeId> {
    if params.client_ids().any(|id| is_valid(cluster, id)) {
        return None;
    }
    params
        .client_ids()
        .find(|id| matches!(stage(cluster, *id), Some(Stage::Acquiring(..) | Stage::Delayed)))
}

fn not_granted(_: &Redlock, cluster: &Cluster, client: NodeId) -> String {
    format!("neither {} nor another client gets the lock", cluster.name(client))
}

/// Masters may wait for a time to live after a crash, and keep what was set before that for another one;
/// then clients may split the masters among them several times.
fn granted_within(params: &Redlock) -> Duration {
    let (_, longest_delay) = params.retry;
    params.ttl * 2 + (params.answer_timeout + longest_delay) * 10 + secs(1)
}

/// How much work is finished, if more is overdue: a client is busy, or one has failed and more will come.
fn unfinished(params: &Redlock, audit: &Audit, cluster: &Cluster) -> Option<u32> {
    let is_busy = |id| !matches!(stage(cluster, id), None | Some(Stage::Idle));
    let has_failed = params.every > Duration::ZERO && audit.was_cut_short;
    (has_failed || cluster.ids().any(is_busy)).then_some(audit.finished)
}

fn not_finished(params: &Redlock, cluster: &Cluster, _: u32) -> String {
    params.client_ids().for_each(|client| cluster.blame(client));
    "no client finishes its work while its lock is valid".into()
}

/// Assumes that an attempt can succeed and leave time for some work, and that clients which have split the
/// masters among them do not meet again and again.
fn can_acquire(params: &Redlock, network: Network, work: Duration) -> Result<(), String> {
    let what = match work {
        Duration::ZERO => "a round trip and the margin for drift",
        _ => "the work, a round trip and the margin for drift",
    };
    longer("ttl", params.ttl, what, work + network.round_trip() + params.margin())?;
    network.outlasts("answer_timeout", params.answer_timeout, 1)?;

    let (_, delay) = params.retry;
    let round_trip = network.round_trip();
    if params.clients == 1 || delay > round_trip {
        return Ok(());
    }
    Err(format!(
        "a retry waits at most {delay}, which is not longer than a round trip ({round_trip}), so \
         clients keep splitting the masters among them"
    ))
}

/// Whether some clients run, and all of those reach the same majority.
fn reaches_a_majority(params: &Redlock, _: &Audit, cluster: &Cluster) -> bool {
    let clients = collect(params.client_ids().filter(|id| cluster.node(*id).is_some()));
    !clients.is_empty() && cluster.majority_reaches(&collect(params.master_ids()), &clients)
}

/// Tells the observer of a run why no work gets done, if the reason is that no client can get a majority.
pub(super) fn testify(params: &Redlock, evidence: &Evidence<Redlock>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let may_finish = |client| {
        cluster.is_paused(client)
            || held_until(cluster, client).is_some()
            || is_reached_by(cluster, client, first(params.masters), params.quorum())
    };
    if params.majority && !params.client_ids().any(may_finish) {
        testimony.obstacle = Some("no client reaches a majority");
    }
}

// The fault model.

/// The reason, if a fault is a clock error that Redlock does not survive: a master's jump, or too much drift.
pub(super) fn wrong_clock(params: &Redlock, fault: &Action) -> Option<String> {
    let Action::Clock(node, change) = fault else { return None };
    let jumps = change.offset.is_some_and(|offset| offset.0 != 0);
    if jumps && params.clock == Clock::Wall && node.0 < params.masters {
        return Some(format!(
            "the clock of {} jumps, and its keys expire by it",
            params.name(*node)
        ));
    }
    drift_above("drift", params.drift, fault)
}

/// Why a drift that is within the bound is too much, because another clock drifts in the opposite direction.
pub(super) fn drifting_apart(
    params: &Redlock,
    earlier: &[Timed],
    fault: &Action,
) -> Option<String> {
    let Action::Clock(node, change) = fault else { return None };
    let drift = change.drift?.0;
    let drift_of = |other| {
        earlier.iter().rev().find_map(|timed| match &timed.action {
            Action::Clock(id, change) if *id == other => change.drift,
            _ => None,
        })
    };
    let others = params.master_ids().chain(params.client_ids()).filter(|other| other != node);
    let distances =
        others.filter_map(|other| Some((Ppm(drift_of(other)?.0.abs_diff(drift)), other)));
    let (apart, other) = distances.max().filter(|(apart, _)| *apart > params.drift)?;
    let (name, other) = (params.name(*node), params.name(other));
    Some(format!(
        "the clocks of {name} and {other} drift apart by {apart}, which is above drift={}",
        params.drift
    ))
}
