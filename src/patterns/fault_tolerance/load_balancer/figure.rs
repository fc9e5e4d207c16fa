//! The figure of a load balancer: the workers and the queue of each server with its share of the traffic, and a
//! histogram of the latency that clients see.

use super::latencies::Latencies;
use super::properties::balancer;
use super::{Balancing, LoadBalancer, Message, Node, THE_BALANCER, Timer};
use common::pool_figure::{RECENT, idle, outage, row, silence, solid};
use kernel::vec_map::VecMap;
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;
use std::collections::VecDeque;

type Cluster<'a> = pattern::declare::Cluster<'a, LoadBalancer>;

/// The most events that shares and errors are counted from.
const EVENTS: usize = 400;

/// The classes of bodies.
const OPEN: u8 = 0;
const QUEUED: u8 = 1;
const WASTED: u8 = 2;

#[derive(Clone, Default)]
pub(super) struct Servers {
    /// The server of each open request.
    open: VecMap<u32, NodeId>,
    events: VecDeque<(Time, NodeId, Event)>,
    latencies: Latencies,
}

#[derive(Clone, Copy, PartialEq)]
enum Event {
    Forwarded,
    TimedOut,
    Failed,
}

impl Illustrator<LoadBalancer> for Servers {
    fn observe(&mut self, _: &LoadBalancer, cluster: &Cluster, step: &Step<LoadBalancer>) {
        let now = cluster.now;
        self.latencies.observe(cluster, step);
        if step.node != THE_BALANCER {
            return;
        } else if cluster.node(THE_BALANCER).is_none() {
            self.open = VecMap::default();
        }
        for (to, message) in step.sent() {
            if let Message::Forward(id) = *message {
                self.open.insert(id, to);
                self.events.push_back((now, to, Event::Forwarded));
            }
        }
        self.events.drain(..self.events.len().saturating_sub(EVENTS));
        let (id, event) = match (step.received(), step.expired()) {
            (Some((_, &Message::Done(id))), _) => (id, None),
            (Some((_, &Message::Failed(id))), _) => (id, Some(Event::Failed)),
            (_, Some(Timer::Answer(id))) => (id, Some(Event::TimedOut)),
            _ => return,
        };
        let Some(server) = self.open.remove(&id) else { return };
        self.events.extend(event.map(|it| (now, server, it)));
    }

    fn figure(&self, it: &LoadBalancer, cluster: &Cluster) -> Figure {
        let rows = collect((1..=it.servers).map(|id| self.row(it, cluster, NodeId(id))));
        let sentence = self.sentence(it, cluster, &rows);
        let classes = vec![
            solid("in progress|busy", Hue::Leading),
            solid("queued", Hue::Trying),
            Chip::new("timed out or lost|lost", Hue::Violation, Fill::Dashed),
        ];
        let (title, histogram) = self.latencies.histogram(cluster.now);
        Figure::new(
            "Queues and workers of the servers|Queues and workers",
            Content::Pools(Pools { rows, classes }),
            sentence,
        )
        .and(&title, Content::Histogram(histogram))
    }
}

impl Servers {
    /// How often something has happened lately, to a server or to any.
    fn count(&self, event: Event, server: Option<NodeId>, now: Time) -> usize {
        let recent = self.events.iter().rev().take_while(|it| now < it.0 + RECENT);
        recent.filter(|it| it.2 == event && server.is_none_or(|id| id == it.1)).count()
    }

    fn share(&self, server: NodeId, now: Time) -> usize {
        let [own, all] = [Some(server), None].map(|it| self.count(Event::Forwarded, it, now));
        (own * 100 + all / 2) / all.max(1)
    }

    /// Whether a server is slow, and gets some traffic but clearly less than an equal share.
    fn is_spared(&self, it: &LoadBalancer, server: NodeId, now: Time) -> bool {
        let [own, all] = [Some(server), None].map(|it| self.count(Event::Forwarded, it, now));
        let servers = usize::from(it.servers);
        server.0 > it.servers - it.slow && own > 0 && own * servers * 10 < all * 7
    }

    fn row(&self, it: &LoadBalancer, cluster: &Cluster, id: NodeId) -> Row {
        let (name, now) = (cluster.name(id), cluster.now);
        let backend = balancer(cluster).map(|it| &it.backends[id.index() - 1]);
        let server = match cluster.node(id) {
            Some(Node::Server(server)) => Some(server),
            _ => None,
        };
        let body = |key: &u32, class| match self.open.get(key) {
            Some(_) if class != WASTED => Body { key: (*key).into(), class, letter: "" },
            _ => Body { key: (*key).into(), class: WASTED, letter: "×" },
        };
        let mut row = server.map_or_else(
            || idle(id, name, it.workers),
            |it| row(id, name, &it.pool, &|key| body(key, OPEN)),
        );
        if server.is_none() {
            let lost =
                collect(self.open.iter().filter(|it| it.1 == id).map(|it| body(&it.0, WASTED)));
            let length = lost.len() as u32;
            row.queue = Some((lost, length));
        }
        let (waiting, length) = row.queue.get_or_insert_default();
        waiting.iter_mut().filter(|it| it.class == OPEN).for_each(|it| it.class = QUEUED);
        let (length, share) = (*length, self.share(id, now));
        let is_ejected = backend.is_some_and(|it| !it.alive);
        let [timeouts, errors] =
            [Event::TimedOut, Event::Failed].map(|it| self.count(it, Some(id), now));
        row.status = if it.balancing == Balancing::Weighted && it.weights {
            let weight = it.weight(cluster.options(), cluster.disk(THE_BALANCER), id.0 - 1);
            format!("weight {weight}, {share}% of the traffic|weight {weight}: {share}%|{share}%")
        } else {
            format!("{length} queued, {share}% of the traffic|{share}% of traffic|{share}%")
        };
        row.state = match server {
            Some(_) if silence(cluster, THE_BALANCER, id).is_some() => {
                Some(solid("cut off", Hue::Bad))
            }
            Some(server) if server.failing => Some(solid("failing", Hue::Bad)),
            _ if it.slow_start && backend.is_some_and(|it| it.fresh) => {
                Some(solid("slow start|cold", Hue::Trying))
            }
            Some(server) if server.cold => Some(solid("cold", Hue::Trying)),
            _ => (id.0 > it.servers - it.slow)
                .then(|| solid(format!("{}× slower|slow", it.factor), Hue::Trying)),
        };
        let state = row.state.as_ref().and_then(|it| it.text.rsplit('|').next());
        let notice = |count, what| {
            let short = state.map_or(String::new(), |state| format!("{state}, {count} {what}|"));
            solid(
                format!("{share}% of the traffic, {count} {what}|{short}{count} {what}|{what}"),
                Hue::Violation,
            )
        };
        row.notice = match (timeouts, errors) {
            _ if is_ejected => Some(solid("ejected", Hue::Good)),
            (1.., _) => Some(notice(timeouts, "timed out")),
            (_, 1..) => Some(notice(errors, "failed")),
            _ if self.is_spared(it, id, now) => Some(solid(
                format!("slow, so only {share}% of the traffic|slow: only {share}%|only {share}%"),
                Hue::Good,
            )),
            _ => None,
        };
        row
    }

    fn sentence(&self, it: &LoadBalancer, cluster: &Cluster, rows: &[Row]) -> String {
        let outage = outage(cluster, THE_BALANCER, it.clients);
        let (Some(balancer), None) = (balancer(cluster), &outage) else {
            return outage.unwrap_or_default();
        };
        let name = cluster.name(THE_BALANCER);
        let fault = |id| {
            let is_failing = matches!(cluster.node(id), Some(Node::Server(it)) if it.failing);
            silence(cluster, THE_BALANCER, id).or(is_failing.then_some("is failing"))
        };
        let servers = || rows.iter().zip(&balancer.backends);
        let queued = |row: &Row| row.queue.as_ref().map_or(0, |it| it.1);
        // The queue of a server that does not run says nothing about its load.
        let is_overloaded =
            |row: &&Row| queued(row) > it.workers.into() && fault(row.node).is_none();
        let alive = balancer.backends.iter().filter(|it| it.alive).count();
        if let Some((row, why)) =
            servers().filter(|it| it.1.alive).find_map(|it| Some((it.0, fault(it.0.node)?)))
        {
            let until = if it.health_check {
                "until it misses a health check"
            } else {
                "because health checks are ignored"
            };
            format!("{} {why}, but {name} keeps sending it requests {until}", row.label)
        } else if let Some(row) = rows.iter().filter(is_overloaded).max_by_key(|it| queued(it)) {
            format!(
                "{} gets {}% of the traffic, more than it can handle: {} requests are queued",
                row.label,
                self.share(row.node, cluster.now),
                queued(row)
            )
        } else if let Some((row, _)) = servers().find(|it| !it.1.alive) {
            format!(
                "{} missed a health check and is ejected; {alive} of {} servers get requests",
                row.label, it.servers
            )
        } else if let Some(row) = rows.iter().find(|row| self.is_spared(it, row.node, cluster.now))
        {
            let share = self.share(row.node, cluster.now);
            format!("{} is slow, and {name} sends it only {share}% of the traffic", row.label)
        } else if it.balancing == Balancing::Weighted && it.weights {
            format!("{name} gives each server a share of the requests in proportion to its weight")
        } else if !it.health_check {
            format!("Every server works, and {name} spreads the requests over them")
        } else {
            format!(
                "Every server passes its health checks, and {name} spreads the requests over them"
            )
        }
    }
}
