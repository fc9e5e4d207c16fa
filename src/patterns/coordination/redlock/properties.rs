//! The properties of Redlock, and the errors of clocks that it does not survive.

use super::{Clock, Node, Redlock, Stage};
use crate::shared::lock::Holders;
use kernel::action::{Action, Timed};
use kernel::vec_map::VecMap;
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
    /// Whether one has had to stop since.
    was_cut_short: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, cluster: &Cluster<Redlock>, id: NodeId) {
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
    pub const PROPERTIES: [Property<Redlock>];

    /// Mutual exclusion: no two clients are within the validity time of their locks
    "one-holder" from "Redis: Distributed Locks, safety property": always(one_holder)
        .only_if("only with several clients", |it| it.clients > 1)
        .subject("no two clients have wanted the lock", is_contended);

    /// A client gets the lock, even if the last holder has failed
    "lock-granted" from "Redis: Distributed Locks, liveness properties A and B":
        eventually(waiting, not_granted, granted_within)
        .subject("no client has held the lock", |_, audit, _, _| !audit.holders.is_empty())
        .assumes(|it, network| can_acquire(it, network, Duration::ZERO))
        .despite(reaches_a_majority);

    /// At most one client believes it holds the lock
    "one-at-a-time" from "Kleppmann 2016: Making the lock safe with fencing": always(one_at_a_time)
        .only_if("only with several clients", |it| it.clients > 1)
        .subject("no two clients have wanted the lock", is_contended),
        limitation "a client is not told when the masters grant the lock to another, and has no fencing token",
        until one_at_a_time;

    /// Clients keep finishing their work within the validity time
    "work-finishes" from "Redis: Distributed Locks, Safety Arguments":
        each(unfinished, not_finished, |it| it.every + granted_within(it) + it.work * 2)
        .subject("no client has finished its work", |_, audit, _, _| audit.finished > 0)
        .assumes(|it, network| can_acquire(it, network, it.work))
        .despite(reaches_a_majority);
}

pub(super) fn stage(cluster: &Cluster<Redlock>, id: NodeId) -> Option<Stage> {
    match cluster.node(id)? {
        Node::Client(stage) => Some(*stage),
        Node::Master(_) => None,
    }
}

/// The end of the lock that a client believes it holds, by its own clock.
fn held_until(cluster: &Cluster<Redlock>, id: NodeId) -> Option<Time> {
    match stage(cluster, id)? {
        Stage::Holder(until, _) => Some(until),
        _ => None,
    }
}

/// Whether a client would find its lock valid if it read its clock now.
fn is_valid(cluster: &Cluster<Redlock>, id: NodeId) -> bool {
    held_until(cluster, id).is_some_and(|until| until > cluster.monotonic(id))
}

fn is_contended(it: &Redlock, audit: &Audit, cluster: &Cluster<Redlock>, _: NodeId) -> bool {
    let clients = cluster.ids().skip(it.masters.into());
    !audit.holders.is_empty() && clients.filter(|id| *cluster.disk(*id) > 0).count() > 1
}

fn one_holder(_: &Redlock, audit: &mut Audit, cluster: &Cluster<Redlock>, id: NodeId) -> Verdict {
    audit.holders.at_most_one_of(cluster, id, &|id| is_valid(cluster, id), "hold a valid lock")
}

fn one_at_a_time(
    _: &Redlock,
    audit: &mut Audit,
    cluster: &Cluster<Redlock>,
    id: NodeId,
) -> Verdict {
    audit.holders.at_most_one(cluster, id, "believe they hold the lock")
}

/// A client that wants the lock, if nobody has a valid one.
fn waiting(_: &Redlock, _: &Audit, cluster: &Cluster<Redlock>) -> Option<NodeId> {
    let wants =
        |id: &NodeId| matches!(stage(cluster, *id), Some(Stage::Acquiring(..) | Stage::Delayed));
    cluster.ids().find(wants).filter(|_| !cluster.ids().any(|id| is_valid(cluster, id)))
}

fn not_granted(_: &Redlock, cluster: &Cluster<Redlock>, client: NodeId) -> String {
    format!("neither {} nor another client gets the lock", cluster.name(client))
}

/// Masters may wait for a time to live after a crash, and keep what was set before that for another one;
/// then clients may split the masters among them several times.
fn granted_within(it: &Redlock) -> Duration {
    it.ttl * 2 + (it.answer_timeout + it.retry.1) * 10 + secs(1)
}

/// How much work is finished, if more is overdue: a client is busy, or one has failed and more will come.
fn unfinished(it: &Redlock, audit: &Audit, cluster: &Cluster<Redlock>) -> Option<u32> {
    let is_busy = |id| !matches!(stage(cluster, id), None | Some(Stage::Idle));
    let has_failed = it.every > Duration::ZERO && audit.was_cut_short;
    (has_failed || cluster.ids().any(is_busy)).then_some(audit.finished)
}

fn not_finished(it: &Redlock, cluster: &Cluster<Redlock>, _: u32) -> String {
    cluster.ids().skip(it.masters.into()).for_each(|client| cluster.blame(client));
    "no client finishes its work while its lock is valid".into()
}

/// Assumes that an attempt can succeed and leave time for some work, and that clients which have split the
/// masters among them do not meet again and again.
fn can_acquire(it: &Redlock, network: Network, work: Duration) -> Result<(), String> {
    let what = match work {
        Duration::ZERO => "a round trip and the margin for drift",
        _ => "the work, a round trip and the margin for drift",
    };
    longer("ttl", it.ttl, what, work + network.round_trip() + it.margin())?;
    network.outlasts("answer_timeout", it.answer_timeout, 1)?;
    match (it.retry.1, network.round_trip()) {
        (delay, round_trip) if it.clients > 1 && delay <= round_trip => Err(format!(
            "a retry waits at most {delay}, which is not longer than a round trip ({round_trip}), so \
             clients keep splitting the masters among them"
        )),
        _ => Ok(()),
    }
}

/// Whether some clients run, and all of those reach the same majority.
fn reaches_a_majority(it: &Redlock, _: &Audit, cluster: &Cluster<Redlock>) -> bool {
    let masters = collect(cluster.ids().take(it.masters.into()));
    let clients = collect(cluster.ids().filter(|id| stage(cluster, *id).is_some()));
    !clients.is_empty() && cluster.majority_reaches(&masters, &clients)
}

/// Why a fault is an error of a clock that Redlock does not survive, if it is.
pub(super) fn wrong_clock(it: &Redlock, fault: &Action) -> Option<String> {
    let Action::Clock(node, change) = fault else { return None };
    let jumps = change.offset.is_some_and(|offset| offset.0 != 0);
    if jumps && it.clock == Clock::Wall && node.0 < it.masters {
        return Some(format!("the clock of {} jumps, and its keys expire by it", it.name(*node)));
    }
    drift_above("drift", it.drift, fault)
}

/// The same for a clock that is within the bound, while another one drifts in the opposite direction.
pub(super) fn drifting_apart(it: &Redlock, earlier: &[Timed], fault: &Action) -> Option<String> {
    let drift = |action: &Action| match action {
        Action::Clock(node, change) => Some((*node, change.drift?.0)),
        _ => None,
    };
    let (node, own) = drift(fault)?;
    let latest =
        |other| earlier.iter().rev().filter_map(|it| drift(&it.action)).find(|it| it.0 == other);
    let others = (0..it.masters + it.clients).map(NodeId).filter(|other| *other != node);
    let apart = others.filter_map(latest).map(|(other, drift)| (Ppm(drift.abs_diff(own)), other));
    let (apart, other) = apart.max().filter(|(apart, _)| *apart > it.drift)?;
    let (name, other) = (it.name(node), it.name(other));
    Some(format!(
        "the clocks of {name} and {other} drift apart by {apart}, which is above drift={}",
        it.drift
    ))
}
