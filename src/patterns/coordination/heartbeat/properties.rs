//! What the registry's verdicts guarantee, and what they do not. With thousands of workers, a check may look at all of
//! them once per round, but not after every message.
//!
//! In each *round*, the registry counts a *sign* of life or a *miss* for every worker. It declares a worker dead after
//! `params.misses` (k) misses, and alive after `params.signs` (m) signs. Its queue of messages is called `line`.
//! The registry is node 0, and the workers follow it.

use super::protocol::Registry;
use super::{Cluster, Heartbeat, Mode, Node, THE_REGISTRY, Timer};
use crate::shared::detector::{LatestCrash, jitter, lossless};
use kernel::prose;
use kernel::vec_map::VecMap;
use pattern::clients::{Detection, Evidence, Testimony};
use pattern::prelude::*;

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// One for each worker, counted since the registry started.
    tallies: Vec<Tally>,
    /// The length of the registry's queue after its last event, and whose message was first in it.
    queue_length: usize,
    queue_head: Option<NodeId>,
    /// Whether a round has missed a worker.
    has_missed: bool,
    /// The workers that are down and not declared dead, each with its crash.
    undetected: VecMap<NodeId, (Time, RecordId)>,
    /// Whether one of these has been declared dead.
    has_detected: bool,
    crash: LatestCrash,
}

/// The checks' own count of the rounds in which a worker was heard from or missed.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Tally {
    is_heard: bool,
    misses: u16,
    signs: u16,
    is_dead: bool,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &Heartbeat, cluster: &Cluster, id: NodeId) {
        self.crash.observe(cluster, id, |worker| is_declared_dead(cluster, worker));
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<Heartbeat>];

    /// Hysteresis: a verdict takes k misses or m heartbeats in a row
    "no-rash-verdict" from "Chandra and Toueg 1996, section 1: suspicion by time-out":
        always(no_early_verdict)
        .after_crashes()
        .exercised_when(|_, audit, _, _| audit.has_missed).until_then("no worker has been missed");

    /// Completeness and eventual accuracy: the registry learns which workers are down
    "accurate" from "Chandra and Toueg 1996, 2.2: completeness and eventual accuracy":
        each(outstanding: misjudged, sentence: describe_misjudged, within: accurate_within)
        .exercised_when(has_had_enough_rounds).until_then("too few rounds have passed for a verdict")
        .assumes(hears_all)
        .also_under_faults_if(|_, _, cluster| cluster.has_only_crashes() && registry(cluster).is_some());

    /// Strong accuracy: no running worker is declared dead
    "no-false-death"
        from "Chandra and Toueg 1996, 2.2: strong accuracy; Fischer, Lynch and Paterson 1985":
        always(no_false_death)
        .exercised_when(has_had_enough_rounds).until_then("too few rounds have passed for a verdict"),
        limitation "the registry cannot tell a worker whose heartbeats it misses from one that has crashed",
        until dead_are_down;

    /// A crashed worker is declared dead within k + 1 intervals and a message delay
    "found-in-time" from "Chandra and Toueg 1996, 2.2: strong completeness, here with a time":
        always(found_in_time)
        .after_crashes()
        .exercised_when(|_, audit, _, _| audit.has_detected).until_then("no crashed worker has been declared dead")
        .owes(oldest_undetected),
        limitation "the registry counts misses in its own rounds, from the last heartbeat that it has \
                    handled, and either can be late";
}

/// Counts signs and misses independently of the registry, and compares each of its verdicts with these counts.
fn no_early_verdict(
    params: &Heartbeat,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    if id != THE_REGISTRY {
        return Ok(());
    }
    let Some(registry) = registry(cluster) else {
        // The registry has crashed, and will count from the beginning.
        (audit.tallies, audit.queue_length, audit.queue_head) = Default::default();
        return Ok(());
    };
    audit.tallies.resize(params.workers.into(), Tally::default());

    // A heartbeat counts when it leaves the queue, or on arrival if processing takes no time.
    let processed = if params.service == Duration::ZERO {
        cluster.message().map(|(from, _)| from)
    } else if registry.line.len() < audit.queue_length {
        audit.queue_head
    } else {
        None
    };
    if let Some(worker) = processed {
        audit.tallies[worker.index() - 1].is_heard = true;
    }
    audit.queue_length = registry.line.len();
    audit.queue_head = registry.line.front().map(|(worker, _)| *worker);

    if !cluster.expired(Timer::Round) {
        return Ok(());
    }
    for (worker, tally) in cluster.ids().skip(1).zip(&mut audit.tallies) {
        let early = tally.end_round(params, registry.buried(worker));
        // The first round does not count as a miss.
        let is_missed = tally.misses > 0 && registry.rounds > 1 && registry.trusts(worker);
        audit.has_missed |= is_missed || tally.is_dead;
        cluster.violation_if(early, |verdict| {
            format!("{} was declared {verdict}", cluster.name(worker))
        })?;
    }
    Ok(())
}

impl Tally {
    /// Counts a round. If the registry has changed its verdict too early, returns that verdict in words.
    fn end_round(&mut self, params: &Heartbeat, is_dead: bool) -> Option<String> {
        if std::mem::take(&mut self.is_heard) {
            self.misses = 0;
            self.signs = params.signs.min(self.signs + 1);
        } else {
            self.misses = params.misses.min(self.misses + 1);
            // Jitter can leave a single round without a heartbeat, although none is missing.
            self.signs = if self.misses > 1 { 0 } else { self.signs };
        }
        let Tally { misses, signs, .. } = *self;
        let was_dead = std::mem::replace(&mut self.is_dead, is_dead);
        match (was_dead, is_dead) {
            (false, true) if misses < params.misses => {
                Some(format!("dead after {misses} of {} misses", params.misses))
            }
            (true, false) if signs < params.signs => {
                Some(format!("alive after {signs} of {} heartbeats", params.signs))
            }
            _ => None,
        }
    }
}

fn no_false_death(_: &Heartbeat, _: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let running = just_declared_dead(cluster).find(|worker| cluster.node(*worker).is_some());
    cluster.violation_if(running, |worker| {
        format!("{} is running, but was declared dead", cluster.name(worker))
    })
}

fn dead_are_down(_: &Heartbeat, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if cluster.node(id).is_none() || !is_declared_dead(cluster, id) {
        return Ok(());
    }
    cluster.violation(format!("{} is running, but is declared dead", cluster.name(id)))
}

fn has_had_enough_rounds(params: &Heartbeat, _: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    registry(cluster).is_some_and(|registry| registry.rounds > params.misses.into())
}

/// Runs at a worker's crash, and asks to run again when the verdict is due.
fn found_in_time(params: &Heartbeat, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if id == THE_REGISTRY {
        for worker in just_declared_dead(cluster) {
            audit.has_detected |= audit.undetected.remove(&worker).is_some();
        }
        return Ok(());
    }
    // There is nothing to detect if the worker runs, has not joined, or is declared dead already.
    if cluster.node(id).is_some() || registry(cluster).is_some_and(|registry| !registry.trusts(id))
    {
        audit.undetected.remove(&id);
        return Ok(());
    }
    // This call is for the crash itself, unless it is the one that `check_at` below has asked for.
    if !cluster.is_deadline() {
        audit.undetected.get_or_insert_with(id, || (cluster.now, cluster.record));
    }

    let Some(&(since, crash)) = audit.undetected.get(&id) else { return Ok(()) };
    let rounds = params.interval * (u64::from(params.misses) + 1);
    let deadline = since + (rounds + cluster.network().delay() + params.service);
    if cluster.now < deadline {
        cluster.check_at(deadline);
        return Ok(());
    }
    let earlier = (crash != cluster.record).then_some(crash);
    cluster.violation_since(not_detected(cluster, id, since), earlier)
}

fn oldest_undetected(_: &Heartbeat, audit: &Audit, cluster: &Cluster) -> Option<(Time, String)> {
    let crashes = audit.undetected.iter().map(|(worker, (since, _))| (*since, *worker));
    let (since, worker) = crashes.min()?;
    Some((since, not_detected(cluster, worker, since)))
}

fn not_detected(cluster: &Cluster, worker: NodeId, since: Time) -> String {
    let name = cluster.name(worker);
    format!("{name} has been down since {}, and is not declared dead", prose::time(since))
}

/// The workers that have joined, and whose status the registry has wrong.
fn misjudged(params: &Heartbeat, _: &Audit, cluster: &Cluster) -> Vec<NodeId> {
    let has_joined = |worker: NodeId| worker.0 <= params.joined(cluster.monotonic(worker));
    let is_wrong = |&worker: &NodeId| match cluster.node(worker) {
        Some(_) => is_declared_dead(cluster, worker) && has_joined(worker),
        None => registry(cluster).is_none_or(|registry| registry.trusts(worker)),
    };
    collect(cluster.ids().skip(1).filter(is_wrong))
}

fn describe_misjudged(_: &Heartbeat, cluster: &Cluster, worker: NodeId) -> String {
    match cluster.node(worker) {
        Some(_) => format!("{} is running, but is still declared dead", cluster.name(worker)),
        None => format!("{} is down, and not declared dead yet", cluster.name(worker)),
    }
}

/// The queue has to drain. With jitter, a run of signs of life can break once, and then only every second
/// round may have one.
fn accurate_within(params: &Heartbeat) -> Duration {
    let rounds = params.misses.max(params.signs * 3) + 2;
    params.service * params.line.into() + params.interval * rounds.into() + secs(1)
}

/// Assumes that the registry handles a heartbeat of each running worker in about every round.
fn hears_all(params: &Heartbeat, network: Network) -> Result<(), String> {
    let Heartbeat { workers, interval, service, sending, line, .. } = *params;
    let pulls = params.mode == Mode::Pull;
    lossless(network)?;
    let messages = if pulls { 2 } else { 1 };
    longer("interval", interval, "the network's jitter", jitter(network) * messages)?;
    let work = if pulls { service + sending } else { service };
    longer("interval", interval, "the registry's work for all workers", work * workers.into())?;

    // Responses to probes that are sent together arrive together. Other bursts are random.
    let is_synchronised = pulls && sending == Duration::ZERO;
    let burst = if is_synchronised { workers } else { workers.min(3 * workers.isqrt()) };
    if service > Duration::ZERO && line < burst {
        return Err(format!("line={line} has no room for a burst of {burst} messages"));
    }
    Ok(())
}

/// For the headline of a run: how many running workers count as dead, and when the last crash was detected.
pub(super) fn testify(_: &Heartbeat, evidence: &Evidence<Heartbeat>, testimony: &mut Testimony) {
    let Evidence { cluster, audit, .. } = evidence;
    let running = || cluster.ids().skip(1).filter(|id| cluster.node(*id).is_some());
    testimony.detection = registry(cluster).map(|registry| Detection {
        noun: "worker",
        verdict: "declared dead",
        running: running().count(),
        misjudged: running().filter(|id| registry.buried(*id)).count(),
        detected: audit.crash.detected(),
    });
}

/// The registry, unless it is down.
pub(super) fn registry<'a>(cluster: &'a Cluster) -> Option<&'a Registry> {
    let Node::Registry(registry) = cluster.node(THE_REGISTRY)? else { return None };
    Some(registry)
}

fn is_declared_dead(cluster: &Cluster, worker: NodeId) -> bool {
    registry(cluster).is_some_and(|registry| registry.buried(worker))
}

/// The workers that the registry has declared dead in this event.
fn just_declared_dead(cluster: &Cluster) -> impl Iterator<Item = NodeId> {
    let verdicts = match registry(cluster) {
        Some(registry) if cluster.expired(Timer::Round) => &registry.verdicts[..],
        _ => &[],
    };
    verdicts.iter().filter(|(_, opinion)| !opinion.alive).map(|(worker, _)| *worker)
}
