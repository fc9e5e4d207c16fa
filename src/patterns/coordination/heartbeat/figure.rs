//! The figure of heartbeats: those that the registry has processed, its misses and verdicts, and its load.

use super::registry::Registry;
use super::{Heartbeat, Node, THE_REGISTRY, Timer};
use common::tenure::silence;
use pattern::figure::chart::{Chart, Curve};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// Up to so many workers all have a lane. Of more, the first and the latest in trouble have one.
const ALL_MAX: u16 = 10;
const TROUBLED_MAX: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Verdicts {
    timeline: Timeline,
    /// The workers that have last had a fault or been declared dead, the latest last.
    troubled: Vec<NodeId>,
    /// How many messages the registry has processed, and whose is next.
    processed: (u32, Option<NodeId>),
    /// The length of its queue, or how busy it is in percent if sending takes time.
    load: Curve,
}

fn registry<'a>(cluster: &'a Cluster<Heartbeat>) -> Option<&'a Registry> {
    match cluster.node(THE_REGISTRY)? {
        Node::Registry(it) => Some(it),
        Node::Worker(..) => None,
    }
}

fn span(it: &Heartbeat) -> Duration {
    match it.workers > ALL_MAX && it.mode == super::Mode::Pull && it.growth == Duration::ZERO {
        true => it.interval * (u64::from(it.misses) + 1),
        false => it.interval * (2 * u64::from(it.misses) + 6),
    }
}

impl Illustrator<Heartbeat> for Verdicts {
    fn observe(&mut self, it: &Heartbeat, cluster: &Cluster<Heartbeat>, step: &Step<Heartbeat>) {
        let now = cluster.now;
        if step.node != THE_REGISTRY {
            if step.event.is_none() && silence(cluster, step.node, THE_REGISTRY).is_some() {
                self.follow(it, step.node, now);
            }
            return;
        }
        let is_round = step.expired() == Some(Timer::Round);
        if is_round || step.event.is_none() {
            self.observe_verdicts(it, cluster, is_round);
        }
        let Some(registry) = registry(cluster) else { return };
        let next = registry.line.front().map(|it| it.0);
        let (count, first) = std::mem::replace(&mut self.processed, (registry.served, next));
        let heard = first.or(step.received().map(|it| it.0)).filter(|_| registry.served > count);
        if let Some(worker) = heard.filter(|id| self.workers(it).any(|it| it == *id)) {
            self.timeline.mark(worker.into(), now, Chip::new("", Hue::Good, Fill::Solid));
        }
        let load = match it.sending {
            Duration::ZERO => registry.line.len() as u32,
            _ => (registry.was_busy.0.0 * 100 / it.interval.0) as u32,
        };
        self.load.step_to(now, load, span(it));
    }

    fn figure(&self, it: &Heartbeat, cluster: &Cluster<Heartbeat>) -> Figure {
        let lane = |id| Lane::new(id, cluster.name(id));
        let chart =
            Chart::curves(vec![(Chip::new("", Hue::Trying, Fill::Light), self.load.clone())]);
        let (label, chart) = match it.sending {
            Duration::ZERO => ("queue", {
                let full = u32::from(it.line);
                chart.threshold(full, format!("full at {full}|full")).up_to(full + full / 4 + 1, "")
            }),
            _ => ("busy", chart.threshold(100, "100%: saturated|100%").up_to(125, "")),
        };
        let is_loaded =
            it.workers > ALL_MAX || (it.service + it.sending) * it.workers.into() * 2 > it.interval;
        let load = is_loaded.then(|| Lane::new(LaneId(THE_REGISTRY, 1), label).with(chart));
        let lanes = [lane(THE_REGISTRY)].into_iter().chain(load).chain(self.workers(it).map(lane));
        let timeline = self.timeline.show(collect(lanes), span(it));
        Figure::new("Heartbeats, misses and verdicts", timeline, self.sentence(it, cluster))
    }
}

impl Verdicts {
    /// The workers that have a lane.
    fn workers(&self, it: &Heartbeat) -> impl Iterator<Item = NodeId> {
        let always = if it.workers > ALL_MAX { 1 } else { it.workers };
        (1..=always)
            .map(NodeId)
            .chain(self.troubled.iter().copied().filter(move |id| id.0 > always))
    }

    fn follow(&mut self, it: &Heartbeat, worker: NodeId, now: Time) {
        if !self.troubled.contains(&worker) {
            self.troubled.push(worker);
        }
        if self.troubled.len() > TROUBLED_MAX {
            let oldest = self.troubled.remove(0);
            if it.workers > ALL_MAX && oldest.0 > 1 {
                self.timeline.hold(oldest.into(), now, None, None);
            }
        }
    }

    fn observe_verdicts(&mut self, it: &Heartbeat, cluster: &Cluster<Heartbeat>, is_round: bool) {
        let (now, registry) = (cluster.now, registry(cluster));
        let verdicts = registry.filter(|_| is_round).map_or(&[][..], |it| &it.verdicts);
        for (worker, _) in verdicts.iter().filter(|it| !it.1.alive).take(TROUBLED_MAX) {
            if self.troubled.len() < TROUBLED_MAX
                || !registry.is_some_and(|it| it.buried(self.troubled[0]))
            {
                self.follow(it, *worker, now);
            }
        }
        for worker in collect(self.workers(it)) {
            let opinion = registry.and_then(|it| it.list.get(worker.index() - 1));
            match opinion.map(|it| (it.alive, it.misses)) {
                Some((false, _)) if verdicts.iter().any(|it| it.0 == worker) => {
                    let (text, hue) = match cluster.node(worker) {
                        Some(_) => ("wrongly declared dead|wrongly dead", Hue::Violation),
                        None => ("declared dead|dead", Hue::Bad),
                    };
                    self.timeline.hold(
                        worker.into(),
                        now,
                        Some(Chip::new(text, hue, Fill::Solid)),
                        None,
                    );
                }
                Some((false, _)) => {}
                Some((true, misses @ 1..)) if is_round => {
                    let text = format!("miss {misses} of {}|miss {misses}", it.misses);
                    self.timeline.mark(worker.into(), now, Chip::new(text, Hue::Bad, Fill::Solid));
                }
                Some((true, _)) | None => self.timeline.hold(worker.into(), now, None, None),
            }
        }
        let chip = registry.map(|it| match it.list.len() - usize::from(it.alive) {
            0 => Chip::new("all alive", Hue::Good, Fill::Light),
            dead => Chip::new(format!("{dead} dead"), Hue::Bad, Fill::Light),
        });
        self.timeline.hold(THE_REGISTRY.into(), now, chip, None);
    }

    fn sentence(&self, it: &Heartbeat, cluster: &Cluster<Heartbeat>) -> String {
        let Some(registry) = registry(cluster).filter(|_| !cluster.is_paused(THE_REGISTRY)) else {
            return "The registry is not running, so nobody would notice a failure".into();
        };
        let fault = |id| silence(cluster, id, THE_REGISTRY);
        let worker = self
            .troubled
            .iter()
            .rev()
            .copied()
            .find(|id| registry.buried(*id) || fault(*id).is_some());
        match worker.map(|id| (cluster.name(id), fault(id), registry.buried(id), cluster.node(id)))
        {
            _ if registry.is_behind => {
                "The registry is saturated, and cannot probe every worker in time".into()
            }
            Some((name, Some(why), false, _)) => {
                format!(
                    "{name} {why}, but the registry has not missed enough heartbeats to declare it dead"
                )
            }
            Some((name, Some(why), true, Some(_))) => {
                format!(
                    "False positive: {name} {why}, and the registry cannot tell that from a crash"
                )
            }
            Some((name, _, true, None)) => {
                format!("{name} is down, and the registry has declared it dead")
            }
            Some((name, ..)) => {
                format!("{name} is running, but counts as dead until enough heartbeats get through")
            }
            None if registry.line.len() * 2 > it.line.into() => {
                format!(
                    "The registry is behind: {} messages are waiting in its queue",
                    registry.line.len()
                )
            }
            None => format!(
                "The registry considers {} of {} workers alive",
                registry.alive,
                registry.list.len()
            ),
        }
    }
}
