//! What fencing guarantees: the tokens of accepted writes never decrease, and workers get the lock and finish their
//! updates. It does not guarantee that only one worker believes it holds the lock.

use super::testimony::Overwrites;
use super::{Cluster, Fencing, Kind, Node, Stage, THE_SERVICE, THE_STORAGE};
use crate::shared::lock::{Attempt, Fence as Token, Holders};
use common::unhashed::Unhashed;
use pattern::prelude::*;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    holders: Holders,
    /// The newest token of an accepted write, and the first such write.
    newest: Option<(Token, RecordId)>,
    /// The token of the last update whose writes were all accepted.
    finished: Token,
    /// Only the observer reads this.
    pub(super) overwrites: Unhashed<Overwrites>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Fencing, cluster: &Cluster, id: NodeId) {
        let held = held_token(cluster, id);
        self.holders.update(cluster, id, held.is_some());
        self.overwrites.0.observe(cluster, id, held);

        // Only the storage's disk has writes. Each has its token, and its number within the update.
        let Some(&(token, number)) = cluster.disk(id).storage.latest.last() else { return };
        if self.newest.is_none_or(|(newest, _)| token > newest) {
            self.newest = Some((token, cluster.record));
        }
        if number == params.writes {
            self.finished = token;
        }
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<Fencing>];

    /// No write with an older token is accepted after one with a newer
    "tokens-never-fall" from "Kleppmann 2016: Making the lock safe with fencing":
        always(tokens_never_fall)
        .exercised_when(|_, _, cluster, _| {
            cluster.received(Kind::Write) && cluster.disk(THE_SERVICE).granted > 1
        })
        .until_then("no write has arrived since the lock was granted a second time");

    /// A worker that asks for the lock gets it
    "lock-granted" from "Burrows 2006, section 2.4: locks":
        each(outstanding: asking, sentence: not_granted, within: granted_within, backlog: overhang)
        .exercised_when(|_, audit, _, _| !audit.holders.is_empty()).until_then("no worker has been granted the lock")
        .also_under_faults_if(|params, audit, cluster| {
            asking(params, audit, cluster).iter().all(|attempt| cluster.are_connected(THE_SERVICE, attempt.client))
        });

    /// At most one worker believes it holds the lock
    "one-holder" from "Kleppmann 2016: Protecting a resource with a lock": always(one_holder)
        .only_if("only with several workers", |params| params.workers > 1)
        .exercised_when(|_, audit, cluster, _| {
            !audit.holders.is_empty() && cluster.ids().filter(|id| cluster.disk(*id).attempts > 0).count() > 1
        })
        .until_then("no two workers have wanted the lock"),
        limitation "a worker is not told when its lease ends at the lock service",
        until one_holder;

    /// Updates keep being finished while workers have some to make
    "updates-finish" from "Burrows 2006, section 2.4: locks":
        each(outstanding: unfinished, sentence: not_finished, within: finished_within, backlog: overhang)
        .exercised_when(|_, audit, _, _| audit.finished > 0).until_then("no update has been finished")
        .assumes(outlasts_an_update)
        .also_under_faults_if(|_, _, cluster| serves_running_workers(cluster));
}

fn stage(cluster: &Cluster, id: NodeId) -> Option<Stage> {
    let Node::Worker(stage) = cluster.node(id)? else { return None };
    Some(*stage)
}

/// The token of a worker that believes it holds the lock.
pub(super) fn held_token(cluster: &Cluster, id: NodeId) -> Option<Token> {
    match stage(cluster, id)? {
        Stage::Holding(token, _) | Stage::Writing(token, _) => Some(token),
        Stage::Idle | Stage::Acquiring(_) => None,
    }
}

fn tokens_never_fall(_: &Fencing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    match (cluster.disk(id).storage.latest.last(), audit.newest) {
        (Some(&(token, _)), Some((newer, record))) if newer > token => {
            let name = cluster.name(id);
            let reason =
                format!("{name} accepted a write with token {token} after one with token {newer}");
            cluster.violation_since(reason, Some(record))
        }
        _ => Ok(()),
    }
}

fn one_holder(_: &Fencing, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    audit.holders.at_most_one(cluster, id, "believe they hold the lock")
}

/// The attempts that wait for the lock.
fn asking(_: &Fencing, _: &Audit, cluster: &Cluster) -> Vec<Attempt> {
    let workers =
        cluster.ids().filter(|id| matches!(stage(cluster, *id), Some(Stage::Acquiring(_))));
    collect(workers.map(|client| Attempt { client, number: cluster.disk(client).attempts }))
}

fn not_granted(_: &Fencing, cluster: &Cluster, attempt: Attempt) -> String {
    format!("{} does not get the lock", cluster.name(attempt.client))
}

/// Each worker may hold the lock for a whole lease first, this one too with a request that arrived late.
fn granted_within(params: &Fencing) -> Duration {
    params.lease * u64::from(params.workers) + params.request_timeout * 2 + secs(1)
}

/// How much longer the lease lasts because the service's clock was set back.
fn overhang(params: &Fencing, cluster: &Cluster) -> Duration {
    let lock = cluster.disk(THE_SERVICE).lock;
    lock.map_or(Duration::ZERO, |lock| lock.overhang(cluster.clock(THE_SERVICE), params.lease))
}

/// The last finished update, if the next is overdue: a worker is busy, or one has failed and more will come.
fn unfinished(params: &Fencing, audit: &Audit, cluster: &Cluster) -> Option<Token> {
    let is_busy = |id| !matches!(stage(cluster, id), None | Some(Stage::Idle));
    let has_failed =
        params.every > Duration::ZERO && cluster.disk(THE_SERVICE).granted > audit.finished;
    (has_failed || cluster.ids().any(is_busy)).then_some(audit.finished)
}

fn not_finished(_: &Fencing, cluster: &Cluster, _: Token) -> String {
    format!("no worker gets all writes of an update accepted by {}", cluster.name(THE_STORAGE))
}

fn finished_within(params: &Fencing) -> Duration {
    params.every
        + granted_within(params)
        + (params.work + params.request_timeout) * params.writes.into()
}

/// Assumes that a lease is longer than an update. Otherwise each worker can be fenced off by the next.
fn outlasts_an_update(params: &Fencing, network: Network) -> Result<(), String> {
    let update = (params.work + network.round_trip()) * params.writes.into();
    if params.workers > 1 { longer("lease", params.lease, "an update", update) } else { Ok(()) }
}

/// Whether some workers run, and all of those are connected with the lock service and the storage.
fn serves_running_workers(cluster: &Cluster) -> bool {
    let workers = || cluster.ids().filter(|id| stage(cluster, *id).is_some());
    let is_served =
        |id| cluster.are_connected(THE_SERVICE, id) && cluster.are_connected(THE_STORAGE, id);
    workers().next().is_some() && workers().all(is_served)
}
