//! The properties of a register with a quorum: one value for each version, and progress on the side that has
//! a majority. Neither availability everywhere nor a single primary is guaranteed.

use super::{Cluster, SplitBrain, State, Write};
use crate::shared::lock::{Holders, is_silent, testify_losses};
use common::quorum::{NodeSet, first, hubs, majority, testify_majority};
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Testimony};
use pattern::prelude::*;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// Which value each version was committed with.
    committed: VecMap<u32, Known>,
    primaries: Holders,
    /// Since when each of the `primaries` believes it is the primary.
    since: VecMap<NodeId, Time>,
}

/// Where and when a version was first seen to be committed.
#[derive(Clone, Copy, Debug, Hash)]
struct Known {
    value: u32,
    node: NodeId,
    record: RecordId,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &SplitBrain, cluster: &Cluster, id: NodeId) {
        self.primaries.update(cluster, id, state(cluster, id) == Some(State::Primary));
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<SplitBrain>];

    /// No version is committed with two values
    "one-side"
        from "Gifford 1979, section 2; Davidson, Garcia-Molina and Skeen 1985, section 2":
        always(one_value_per_version)
        .exercised_when(has_committed).until_then("no write has been committed");

    /// Every running node learns of the latest committed write
    "agreement" from "Davidson, Garcia-Molina and Skeen 1985, section 1":
        each(outstanding: behind, sentence: not_learned, within: |params| params.beat * 4 + secs(1))
        .exercised_when(has_committed).until_then("no write has been committed")
        .also_under_faults_if(|_, _, cluster| cluster.has_only_crashes());

    /// No running node stops accepting writes for lack of a quorum
    "always-writable"
        from "Davidson, Garcia-Molina and Skeen 1985, section 1: correctness against availability":
        always(always_writable)
        .exercised_when(has_committed).until_then("no write has been committed"),
        limitation "a node that hears from no majority cannot know what the others commit, so it has to stop",
        until always_writable;

    /// No two nodes both believe they are the primary for longer than the timeout and two heartbeats
    "one-primary" from "Davidson, Garcia-Molina and Skeen 1985, section 1":
        always(one_primary)
        .exercised_when(|_, audit, _, _| !audit.primaries.is_empty()).until_then("no node has been the primary")
        .owes(oldest_overlap),
        limitation "any node that hears from no lower-numbered node can become the primary; a quorum only \
                    ensures that no version is committed with two values",
        until one_primary;

    /// The side with a majority keeps committing writes
    "writes-commit" from "Gifford 1979, section 2":
        each(outstanding: uncommitted, sentence: not_committed, within: committed_within)
        .exercised_when(has_committed).until_then("no write has been committed")
        .assumes(|params, network| {
            longer("timeout", params.timeout, "beat plus a message delay", params.beat + network.delay())
        })
        .also_under_faults_if(|params, _, cluster| majority_side(params, cluster).is_some())
        .limitation_if(why_no_primary);
}

/// The role of a node, unless it is down.
pub(super) fn state(cluster: &Cluster, id: NodeId) -> Option<State> {
    cluster.node(id).map(|node| node.state)
}

fn has_committed(_: &SplitBrain, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    cluster.disk(id).committed.version > 0
}

fn one_value_per_version(
    _: &SplitBrain,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Write { version, value } = cluster.disk(id).committed;
    if version == 0 {
        return Ok(());
    }
    let known = Known { value, node: id, record: cluster.record };
    let first = *audit.committed.get_or_insert_with(version, || known);
    if first.value == value {
        return Ok(());
    }
    let (name, other) = (cluster.name(id), cluster.name(first.node));
    let reason = format!(
        "version {version} is committed with two values: {value} at {name}, and {} at {other}",
        first.value
    );
    cluster.violation_since(reason, Some(first.record))
}

fn always_writable(params: &SplitBrain, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let stalled = cluster.node(id).filter(|node| node.state == State::Stalled);
    cluster.violation_if(stalled, |node| {
        let name = cluster.name(id);
        format!("{name} reaches {} of {} nodes and accepts no writes", node.reachable, params.nodes)
    })
}

/// Fails if two nodes have both been the primary for longer than a handover. A shorter overlap is normal, because a
/// node needs that long to notice whom it can hear.
fn one_primary(params: &SplitBrain, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !audit.primaries.contains(id) {
        audit.since.remove(&id);
        return Ok(());
    }
    let handover = params.timeout + params.beat * 2;
    let deadline = *audit.since.get_or_insert_with(id, || cluster.now) + handover;
    if cluster.now < deadline {
        cluster.check_at(deadline);
    }
    let lasts = |id| audit.since.get(&id).is_some_and(|since| *since + handover <= cluster.now);
    audit.primaries.at_most_one_of(cluster, id, &lasts, "believe they are the primary")
}

/// Since when there are two primaries, of which one has yet to step down.
fn oldest_overlap(_: &SplitBrain, audit: &Audit, cluster: &Cluster) -> Option<(Time, String)> {
    let current = audit.since.iter().filter(|(id, _)| audit.primaries.contains(*id));
    let primaries = current.map(|(id, since)| (*since, *id));
    let (_, first) = primaries.clone().min()?;
    let (since, second) = primaries.filter(|(_, id)| *id != first).min()?;
    let (first, second) = (cluster.name(first), cluster.name(second));
    Some((since, format!("{first} and {second} both believe they are the primary")))
}

/// The running nodes that know less than another, each with what it knows.
fn behind(_: &SplitBrain, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Write)> {
    let running = cluster.ids().filter(|id| cluster.node(*id).is_some());
    let mut known = collect(running.map(|id| (id, cluster.disk(id).committed)));
    let latest = known.iter().map(|(_, write)| *write).max();
    known.retain(|(_, write)| Some(*write) < latest);
    known
}

fn not_learned(_: &SplitBrain, cluster: &Cluster, (id, _): (NodeId, Write)) -> String {
    format!("{} has not heard of the latest committed write", cluster.name(id))
}

/// A majority whose nodes are connected with each other, and hear nothing from the rest. A node that is heard
/// but hears too few can keep all that come after it on standby.
fn majority_side(params: &SplitBrain, cluster: &Cluster) -> Option<NodeSet> {
    let side_of = |member| cluster.ids().filter(|id| cluster.are_connected(member, *id)).collect();
    cluster.ids().map(side_of).find(|side: &NodeSet| {
        let is_as_required = |from, to| {
            if side.contains(from) {
                cluster.carries(from, to)
            } else {
                is_silent(cluster, from, to)
            }
        };
        side.len() >= majority(params.nodes)
            && side.iter().all(|to| cluster.ids().all(|from| is_as_required(from, to)))
    })
}

/// The known limitation, if some nodes reach a majority and all of those are on standby.
fn why_no_primary(params: &SplitBrain, _: &Audit, cluster: &Cluster) -> Option<&'static str> {
    // A hub is a node that is connected with a majority, and so could commit.
    let hubs = hubs(cluster, first(params.nodes));
    let is_on_standby = |id| state(cluster, id) == Some(State::Standby);
    (!hubs.is_empty() && hubs.iter().all(is_on_standby)).then_some(
        "a node stays on standby while it hears a lower-numbered node, even one that cannot commit",
    )
}

/// The latest committed version, if the next is overdue: a write is in progress, or writes keep coming and no
/// primary has committed its last one.
fn uncommitted(params: &SplitBrain, _: &Audit, cluster: &Cluster) -> Option<u32> {
    let side = majority_side(params, cluster).unwrap_or_else(|| cluster.ids().collect());
    let nodes = || side.iter().filter_map(|id| Some((cluster.node(id)?, cluster.disk(id))));
    let is_writing = nodes().any(|(node, _)| node.pending.is_some());
    let has_caught_up = nodes().any(|(node, disk)| {
        node.state == State::Primary && disk.stored.version <= disk.committed.version
    });
    let is_overdue = is_writing || (params.every > Duration::ZERO && !has_caught_up);

    // If all nodes are down, their disks still know the version.
    let on_disks = || cluster.ids().map(|id| cluster.disk(id).committed.version).max();
    let latest = nodes().map(|(_, disk)| disk.committed.version).max().or_else(on_disks);
    is_overdue.then_some(latest.unwrap_or(0))
}

fn not_committed(_: &SplitBrain, cluster: &Cluster, latest: u32) -> String {
    cluster.ids().filter(|id| cluster.node(*id).is_some()).for_each(|id| cluster.blame(id));
    match latest {
        0 => "no write is committed".into(),
        _ => format!("no write is committed after version {latest}"),
    }
}

/// A primary has to be found. Its first two writes may be rejected, which tells it the versions in use.
fn committed_within(params: &SplitBrain) -> Duration {
    params.timeout + params.beat * 4 + params.every * 3 + secs(1)
}

/// Tells the observer of a run whether a majority is left, and whether acknowledged writes are missing.
pub(super) fn testify(
    params: &SplitBrain,
    evidence: &Evidence<SplitBrain>,
    testimony: &mut Testimony,
) {
    let cluster = evidence.cluster;
    let needs_majority = params.quorum && params.own_votes;
    if needs_majority {
        testify_majority(cluster, first(params.nodes), testimony);
    }

    // The register keeps one write of each version, so any further acknowledged ones are lost.
    let latest = cluster.ids().map(|id| cluster.disk(id).stored.version).max().unwrap_or(0);
    testify_losses("write", latest, needs_majority, evidence.journal, testimony);
}
