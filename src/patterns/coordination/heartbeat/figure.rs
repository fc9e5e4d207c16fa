//! The figure: a timeline with each worker's heartbeats, its misses and a bar while it counts as dead, and a chart of
//! the registry's load if that matters. In a label, `|` separates a long and a short form.
//!
//! A *miss* is a round in which the registry has not heard from a worker. The registry is node 0, and the workers
//! follow it. Its queue of messages is called `line`, and `buried` means that it considers a worker dead.

use super::properties::registry;
use super::protocol::{Opinion, Registry};
use super::{Cluster, Heartbeat, Mode, THE_REGISTRY, Timer};
use common::tenure::silence;
use kernel::lists::PushNew;
use pattern::figure::chart::{Chart, Curve};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// Up to this many workers all have a lane. Of more, only the first and a few troubled ones have one.
const MAX_LANES: u16 = 10;
const MAX_TROUBLED: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Verdicts {
    timeline: Timeline,
    /// The workers that have last had a fault or been declared dead, the latest last.
    troubled: Vec<NodeId>,
    /// How many messages the registry has processed, and whose is next.
    processed: u32,
    queue_head: Option<NodeId>,
    /// The length of its queue, or how busy it is in percent if sending takes time.
    load: Curve,
}

impl Illustrator<Heartbeat> for Verdicts {
    fn observe(&mut self, params: &Heartbeat, cluster: &Cluster, step: &Step<Heartbeat>) {
        // A step without an event is the start of the run, a fault or a repair.
        let is_action = step.event.is_none();
        if step.node != THE_REGISTRY {
            if is_action && silence(cluster, step.node, THE_REGISTRY).is_some() {
                self.follow(params, step.node, cluster.now);
            }
            return;
        }
        let is_round = step.expired() == Some(Timer::Round);
        if is_round {
            self.follow_the_dead(params, cluster);
        }
        if is_round || is_action {
            self.observe_opinions(params, cluster, is_round);
        }
        if let Some(registry) = registry(cluster) {
            let sender = step.received().map(|(from, _)| from);
            self.observe_queue(params, registry, sender, cluster.now);
        }
    }

    fn figure(&self, params: &Heartbeat, cluster: &Cluster) -> Figure {
        let lane = |id| Lane::new(id, cluster.name(id));
        let mut lanes = vec![lane(THE_REGISTRY)];
        // The load matters if there are many workers, or the registry is busy for over half of each interval.
        let work = (params.service + params.sending) * params.workers.into();
        if params.workers > MAX_LANES || work * 2 > params.interval {
            lanes.push(self.load_lane(params));
        }
        lanes.extend(self.shown(params).map(lane));
        let timeline = self.timeline.show(lanes, span(params));
        Figure::new("Heartbeats, misses and verdicts", timeline, self.caption(params, cluster))
    }
}

impl Verdicts {
    /// The workers that have a lane.
    fn shown(&self, params: &Heartbeat) -> impl Iterator<Item = NodeId> {
        let fixed_lanes = if params.workers > MAX_LANES { 1 } else { params.workers };
        let troubled = self.troubled.iter().copied().filter(move |id| id.0 > fixed_lanes);
        (1..=fixed_lanes).map(NodeId).chain(troubled)
    }

    /// Adds a troubled worker. If it displaces another from its lane, that one's bar ends.
    fn follow(&mut self, params: &Heartbeat, worker: NodeId, now: Time) {
        self.troubled.push_new(worker);
        if self.troubled.len() > MAX_TROUBLED {
            let oldest = self.troubled.remove(0);
            if params.workers > MAX_LANES && oldest.0 > 1 {
                self.timeline.hold(oldest.into(), now, None, None);
            }
        }
    }

    /// Follows the workers that this round has declared dead. They do not displace one that still counts as dead.
    fn follow_the_dead(&mut self, params: &Heartbeat, cluster: &Cluster) {
        let Some(registry) = registry(cluster) else { return };
        let dead = registry.verdicts.iter().filter(|(_, opinion)| !opinion.alive);
        for (worker, _) in dead.take(MAX_TROUBLED) {
            if self.troubled.len() < MAX_TROUBLED || !registry.buried(self.troubled[0]) {
                self.follow(params, *worker, cluster.now);
            }
        }
    }

    fn observe_opinions(&mut self, params: &Heartbeat, cluster: &Cluster, is_round: bool) {
        let now = cluster.now;
        let registry = registry(cluster);
        let verdicts = registry.map_or(&[][..], |registry| &registry.verdicts);
        for worker in collect(self.shown(params)) {
            match registry.and_then(|registry| registry.opinion(worker)) {
                // The bar begins with the verdict, and keeps the label that it had then.
                Some(opinion) if !opinion.alive => {
                    if is_round && verdicts.iter().any(|(judged, _)| *judged == worker) {
                        self.timeline.hold(
                            worker.into(),
                            now,
                            Some(death_chip(cluster, worker)),
                            None,
                        );
                    }
                }
                Some(&Opinion { misses: misses @ 1.., .. }) if is_round => {
                    let text = format!("miss {misses} of {}|miss {misses}", params.misses);
                    self.timeline.mark(worker.into(), now, Chip::new(text, Hue::Bad, Fill::Solid));
                }
                _ => self.timeline.hold(worker.into(), now, None, None),
            }
        }
        let summary =
            registry.map(|registry| match registry.list.len() - usize::from(registry.alive) {
                0 => Chip::new("all alive", Hue::Good, Fill::Light),
                dead => Chip::new(format!("{dead} dead"), Hue::Bad, Fill::Light),
            });
        self.timeline.hold(THE_REGISTRY.into(), now, summary, None);
    }

    /// Marks a heartbeat when the registry has processed it, and extends the curve of the load.
    fn observe_queue(
        &mut self,
        params: &Heartbeat,
        registry: &Registry,
        sender: Option<NodeId>,
        now: Time,
    ) {
        if registry.totals.processed > self.processed
            && let Some(worker) = self.queue_head.or(sender)
            && self.shown(params).any(|id| id == worker)
        {
            self.timeline.mark(worker.into(), now, Chip::new("", Hue::Good, Fill::Solid));
        }
        self.processed = registry.totals.processed;
        self.queue_head = registry.line.front().map(|(worker, _)| *worker);

        let load = match params.sending {
            Duration::ZERO => registry.line.len() as u32,
            _ => registry.percent_busy(params),
        };
        self.load.step_to(now, load, span(params));
    }

    fn load_lane(&self, params: &Heartbeat) -> Lane {
        let lane = |label| Lane::new(LaneId(THE_REGISTRY, 1), label);
        let chart =
            Chart::curves(vec![(Chip::new("", Hue::Trying, Fill::Light), self.load.clone())]);
        if params.sending > Duration::ZERO {
            return lane("busy").with(chart.threshold(100, "100%: saturated|100%").up_to(125, ""));
        }
        let full = u32::from(params.line);
        let chart = chart.threshold(full, format!("full at {full}|full"));
        lane("queue").with(chart.up_to(full + full / 4 + 1, ""))
    }

    fn caption(&self, params: &Heartbeat, cluster: &Cluster) -> String {
        let (Some(registry), false) = (registry(cluster), cluster.is_paused(THE_REGISTRY)) else {
            return "The registry is not running, so nobody would notice a failure".into();
        };
        let queued = registry.line.len();
        if registry.is_behind {
            "The registry is saturated, and cannot probe every worker in time".into()
        } else if let Some(trouble) =
            self.troubled.iter().rev().find_map(|id| trouble(cluster, registry, *id))
        {
            trouble
        } else if queued * 2 > params.line.into() {
            format!("The registry is behind: {queued} messages are waiting in its queue")
        } else {
            let joined = registry.list.len();
            format!("The registry considers {} of {joined} workers alive", registry.alive)
        }
    }
}

/// The caption about a worker that is silent, or counts as dead.
fn trouble(cluster: &Cluster, registry: &Registry, worker: NodeId) -> Option<String> {
    let name = cluster.name(worker);
    Some(match (silence(cluster, worker, THE_REGISTRY), registry.buried(worker)) {
        (None, false) => return None,
        (Some(fault), false) => format!(
            "{name} {fault}, but the registry has not missed enough heartbeats to declare it dead"
        ),
        (_, true) if cluster.node(worker).is_none() => {
            format!("{name} is down, and the registry has declared it dead")
        }
        (Some(fault), true) => {
            format!(
                "False positive: {name} {fault}, and the registry cannot tell that from a crash"
            )
        }
        (None, true) => {
            format!("{name} is running, but counts as dead until enough heartbeats get through")
        }
    })
}

fn death_chip(cluster: &Cluster, worker: NodeId) -> Chip {
    match cluster.node(worker) {
        Some(_) => Chip::new("wrongly declared dead|wrongly dead", Hue::Violation, Fill::Solid),
        None => Chip::new("declared dead|dead", Hue::Bad, Fill::Solid),
    }
}

/// The length of the time axis. It is shorter if many workers are probed from the start.
fn span(params: &Heartbeat) -> Duration {
    let misses = u64::from(params.misses);
    let probes_many =
        params.workers > MAX_LANES && params.mode == Mode::Pull && params.growth == Duration::ZERO;
    params.interval * if probes_many { misses + 1 } else { 2 * misses + 6 }
}
