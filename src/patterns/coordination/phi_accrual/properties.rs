//! What the two detectors guarantee. Both find every crash, and both can suspect a running node.
//!
//! A monitor judges each node's heartbeats twice: by a fixed timeout and by φ. [`Audit`] keeps its opinions from
//! before and after each event, so that a check can see a suspicion begin or end.

use super::protocol::{Suspected, Watch};
use super::{Cluster, Distribution, Kind, Node, PhiAccrual, THE_MONITOR};
use crate::shared::detector::{LatestCrash, jitter};
use kernel::prose::exact_duration;
use pattern::clients::{Detection, Evidence, Testimony};
use pattern::prelude::*;

/// What the checks remember of the running monitor.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// One entry for each watched node, before the last event and after it.
    before: Vec<Seen>,
    after: Vec<Seen>,
    crash: LatestCrash,
}

/// The last heartbeat of a node, and what the detectors think of it.
#[derive(Clone, Copy, Debug, Hash)]
struct Seen {
    node: NodeId,
    /// When it arrived, by the monitor's clock.
    heard: Time,
    record: RecordId,
    /// The mean interval that was learned by then.
    mean: Duration,
    suspected: Suspected,
}

/// Picks the opinion of one of the two detectors.
type Detector = fn(Suspected) -> bool;
const TIMEOUT: Detector = |suspected| suspected.by_timeout;
const PHI: Detector = |suspected| suspected.by_phi;

impl Audit {
    pub(super) fn observe(&mut self, _: &PhiAccrual, cluster: &Cluster, id: NodeId) {
        self.crash.observe(cluster, id, |crashed| {
            is_suspected(cluster, crashed, TIMEOUT) && is_suspected(cluster, crashed, PHI)
        });

        self.before.clone_from(&self.after);
        if id != THE_MONITOR {
            return;
        }
        let sender = cluster.message().map(|(from, _)| from);
        self.after.clear();
        for (index, (node, watch)) in watched(cluster).enumerate() {
            let suspected = watch.suspected;
            self.after.push(match self.before.get(index) {
                Some(before) if sender != Some(node) => Seen { suspected, ..*before },
                // The node's heartbeat has just arrived, or the monitor has just started.
                _ => {
                    let heard = cluster.monotonic(id);
                    let mean = watch.intervals.mean();
                    Seen { node, heard, record: cluster.record, mean, suspected }
                }
            });
        }
    }

    /// The nodes that a detector has begun to suspect in the last event.
    fn newly_suspected(&self, by: Detector) -> impl Iterator<Item = &Seen> {
        let changes = self.before.iter().zip(&self.after);
        changes
            .filter(move |(before, after)| !by(before.suspected) && by(after.suspected))
            .map(|(before, _)| before)
    }

    /// The node whose heartbeat has just ended an outage, before and after that. An outage is a silence of more than
    /// two intervals in which φ has suspected the node.
    fn returned(&self, params: &PhiAccrual) -> Option<(&Seen, &Seen)> {
        self.before.iter().zip(&self.after).find(|(before, after)| {
            before.suspected.by_phi && after.heard > before.heard + params.interval * 2
        })
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<PhiAccrual>];

    /// φ suspects a node only if its heartbeat is late by the minimum deviation
    "patient" from "Akka, min-std-deviation": always(suspects_only_late)
        .only_if("only with distribution=normal", |params| params.distribution == Distribution::Normal)
        .exercised_when(|_, audit, cluster, _| {
            audit.before.iter().any(|seen| lateness(cluster, seen) > Duration::ZERO)
        })
        .until_then("no heartbeat has been late");

    /// An outage that φ has detected does not raise the mean interval
    "as-fast-as-before" from "Akka, PhiAccrualFailureDetector: no interval while unavailable":
        always(forgets_outage)
        .exercised_when(|params, audit, _, _| audit.returned(params).is_some())
        .until_then("no suspected node has come back");

    /// Completeness and eventual accuracy: both detectors learn which nodes are down
    "accurate" from "Hayashibara et al. 2004, 2.2: completeness and eventual accuracy":
        eventually(unmet: misjudged, sentence: describe_misjudged, within: accurate_within, backlog: learned_silence)
        .exercised_when(has_heard).until_then("no heartbeat has arrived")
        .assumes(|params, network| {
            longer("timeout", params.timeout, "interval plus the network's jitter", params.interval + jitter(network))
        })
        .also_under_faults_if(|_, _, cluster| cluster.has_only_crashes() && cluster.node(THE_MONITOR).is_some());

    /// Strong accuracy: the fixed timeout suspects no running node
    "right-timeout" from "Chandra and Toueg 1996, 2.2: strong accuracy":
        always(|_, audit, cluster, _| suspects_rightly(audit, cluster, TIMEOUT, "the fixed timeout"))
        .exercised_when(has_heard).until_then("no heartbeat has arrived"),
        limitation "a fixed timeout cannot tell a heartbeat that does not arrive in time from a crash",
        until |_, _, cluster, id| down_if_suspected(cluster, id, TIMEOUT);

    /// Strong accuracy: φ suspects no running node
    "right-phi" from "Chandra and Toueg 1996, 2.2: strong accuracy":
        always(|_, audit, cluster, _| suspects_rightly(audit, cluster, PHI, "φ"))
        .exercised_when(has_heard).until_then("no heartbeat has arrived"),
        limitation "no detector can tell an unlikely silence from a crash",
        until |_, _, cluster, id| down_if_suspected(cluster, id, PHI);
}

fn suspects_only_late(
    params: &PhiAccrual,
    audit: &mut Audit,
    cluster: &Cluster,
    _: NodeId,
) -> Verdict {
    let is_early = |seen: &&Seen| lateness(cluster, seen) < params.min_deviation;
    let Some(seen) = audit.newly_suspected(PHI).find(is_early) else { return Ok(()) };
    let late = whole_millis(lateness(cluster, seen));
    let reason =
        format!("{} was suspected when its heartbeat was {late} late", cluster.name(seen.node));
    cluster.violation_since(reason, Some(seen.record))
}

/// How long the next heartbeat is overdue, by the monitor's clock.
fn lateness(cluster: &Cluster, seen: &Seen) -> Duration {
    cluster.monotonic(THE_MONITOR).since(seen.heard + seen.mean)
}

/// A time for a sentence, in which microseconds would only distract.
fn whole_millis(time: Duration) -> String {
    exact_duration(Duration::millis(time.0 / 1_000))
}

fn forgets_outage(params: &PhiAccrual, audit: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let Some((before, after)) = audit.returned(params) else { return Ok(()) };
    if after.mean <= before.mean {
        return Ok(());
    }
    let name = cluster.name(before.node);
    let (from, to) = (whole_millis(before.mean), whole_millis(after.mean));
    let reason = format!("the outage of {name} has raised its mean interval from {from} to {to}");
    cluster.violation_since(reason, Some(before.record))
}

/// Checks that the nodes that a detector has begun to suspect are down.
fn suspects_rightly(audit: &Audit, cluster: &Cluster, by: Detector, label: &str) -> Verdict {
    let running = audit.newly_suspected(by).find(|seen| cluster.node(seen.node).is_some());
    let Some(seen) = running else { return Ok(()) };
    let reason = format!("{} is running, but is suspected by {label}", cluster.name(seen.node));
    cluster.violation_since(reason, Some(seen.record))
}

/// The limitation is over for a running node when the detector trusts it again.
fn down_if_suspected(cluster: &Cluster, id: NodeId, by: Detector) -> Verdict {
    if cluster.node(id).is_none() || !is_suspected(cluster, id, by) {
        return Ok(());
    }
    cluster.violation(format!("{} is running, but is suspected", cluster.name(id)))
}

fn has_heard(_: &PhiAccrual, _: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    cluster.received(Kind::Heartbeat)
}

/// A node of which a detector has the wrong opinion. A monitor that is down suspects nobody.
fn misjudged(_: &PhiAccrual, _: &Audit, cluster: &Cluster) -> Option<NodeId> {
    cluster.ids().skip(1).find(|&id| {
        let is_down = cluster.node(id).is_none();
        is_suspected(cluster, id, TIMEOUT) != is_down || is_suspected(cluster, id, PHI) != is_down
    })
}

fn describe_misjudged(_: &PhiAccrual, cluster: &Cluster, node: NodeId) -> String {
    match cluster.node(node) {
        Some(_) => format!("{} is running, but a detector still suspects it", cluster.name(node)),
        None => format!("{} is down, and a detector does not suspect it yet", cluster.name(node)),
    }
}

/// A running node is trusted with its next heartbeat, and stays so when a whole window has been learned
/// again. One that is down is suspected after the timeout, and after [`learned_silence`].
fn accurate_within(params: &PhiAccrual) -> Duration {
    params.timeout + params.interval * params.window.into() + secs(1)
}

/// How long φ may take to reach its threshold. With either distribution, it grows by one within three means and
/// deviations.
fn learned_silence(params: &PhiAccrual, cluster: &Cluster) -> Duration {
    let learned =
        watched(cluster).map(|(_, watch)| watch.intervals.mean() + watch.intervals.deviation());
    let longest = learned.fold(params.interval, Duration::max) + params.min_deviation;
    longest * (3 * u64::from(params.threshold))
}

/// For the headline of a run: how many running nodes either detector suspects, and when the last crash was detected.
pub(super) fn testify(_: &PhiAccrual, evidence: &Evidence<PhiAccrual>, testimony: &mut Testimony) {
    let Evidence { cluster, audit, .. } = evidence;
    let running = || watched(cluster).filter(|(id, _)| cluster.node(*id).is_some());
    testimony.detection = cluster.node(THE_MONITOR).map(|_| Detection {
        noun: "node",
        verdict: "suspected",
        running: running().count(),
        misjudged: running().filter(|(_, watch)| watch.suspected.by_either()).count(),
        detected: audit.crash.detected(),
    });
}

/// What the monitor knows of a node, unless the monitor is down.
pub(super) fn watch<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Watch> {
    let Node::Monitor(monitor) = cluster.node(THE_MONITOR)? else { return None };
    monitor.list.get(id.index().checked_sub(1)?)
}

fn watched<'a>(cluster: &'a Cluster) -> impl Iterator<Item = (NodeId, &'a Watch)> {
    cluster.ids().filter_map(|id| Some((id, watch(cluster, id)?)))
}

fn is_suspected(cluster: &Cluster, id: NodeId, by: Detector) -> bool {
    watch(cluster, id).is_some_and(|watch| by(watch.suspected))
}
