//! The figure of a load balancer: the workers and the queue of each server with its share of the traffic, and a
//! histogram of the latency that clients see. In a label, `|` separates shorter versions for when there is little room.
//!
//! `Servers` follows the requests that the balancer forwards, and draws the rows and the caption. `Latencies`, at the
//! end, follows the requests of clients for the histogram.

use std::collections::VecDeque;

use super::properties::{balancer, server};
use super::protocol::{Backend, THE_BALANCER, server_id};
use super::{Balancing, Cluster, LoadBalancer as Params, Message, Timer};
use common::pool_figure::{RECENT, idle, outage, row, silence, solid};
use kernel::prose;
use kernel::vec_map::VecMap;
use pattern::figure::histogram::Histogram;
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The most events that shares and errors are counted from.
const EVENTS: usize = 400;

// The classes of requests at a server.
const IN_PROGRESS: u8 = 0;
const QUEUED: u8 = 1;
const LOST: u8 = 2;

#[derive(Clone, Default)]
pub(super) struct Servers {
    /// The server of each request that the balancer waits for.
    open: VecMap<u32, NodeId>,
    /// What has happened to the latest requests, when, and at which server.
    events: VecDeque<Observation>,
    latencies: Latencies,
}

#[derive(Clone)]
struct Observation {
    at: Time,
    server: NodeId,
    event: Event,
}

#[derive(Clone, Copy, PartialEq)]
enum Event {
    Forwarded,
    TimedOut,
    Failed,
}

impl Illustrator<Params> for Servers {
    fn observe(&mut self, _: &Params, cluster: &Cluster, step: &Step<Params>) {
        let now = cluster.now;
        self.latencies.observe(cluster, step);
        if step.node != THE_BALANCER {
            return;
        }
        if cluster.node(THE_BALANCER).is_none() {
            self.open = VecMap::default();
        }
        for (to, message) in step.sent() {
            if let Message::Forward(id) = *message {
                self.open.insert(id, to);
                self.events.push_back(Observation { at: now, server: to, event: Event::Forwarded });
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
        self.events.extend(event.map(|event| Observation { at: now, server, event }));
    }

    fn figure(&self, params: &Params, cluster: &Cluster) -> Figure {
        let rows = collect((1..=params.servers).map(|id| self.row(params, cluster, NodeId(id))));
        let classes = vec![
            solid("in progress|busy", Hue::Leading),
            solid("queued", Hue::Trying),
            Chip::new("timed out or lost|lost", Hue::Violation, Fill::Dashed),
        ];
        let pools = Content::Pools(Pools { rows, classes });
        let caption = self.caption(params, cluster);
        let (title, histogram) = self.latencies.histogram(cluster.now);
        Figure::new("Queues and workers of the servers|Queues and workers", pools, caption)
            .and(&title, Content::Histogram(histogram))
    }
}

impl Servers {
    /// How often something has happened lately, at a server or at any.
    fn count(&self, wanted: Event, server: Option<NodeId>, now: Time) -> usize {
        let recent = self.events.iter().rev().take_while(|seen| now < seen.at + RECENT);
        let events = recent.filter(|seen| seen.event == wanted);
        events.filter(|seen| server.is_none_or(|server| server == seen.server)).count()
    }

    /// A server's share of the recent traffic, rounded to percent.
    fn share(&self, id: NodeId, now: Time) -> usize {
        let [own, all] = [Some(id), None].map(|server| self.count(Event::Forwarded, server, now));
        (own * 100 + all / 2) / all.max(1)
    }

    /// Whether a server is slow, and gets some traffic but less than 70 % of an equal share.
    fn is_spared(&self, params: &Params, id: NodeId, now: Time) -> bool {
        let [own, all] = [Some(id), None].map(|server| self.count(Event::Forwarded, server, now));
        let is_slow = params.is_slow(server_index(id));
        is_slow && own > 0 && own * usize::from(params.servers) * 10 < all * 7
    }

    fn row(&self, params: &Params, cluster: &Cluster, id: NodeId) -> Row {
        let mut row = self.requests(params, cluster, id);
        let share = self.share(id, cluster.now);
        row.status = if is_weighted(params) {
            let weight = params.weight_of(cluster.disk(THE_BALANCER), server_index(id));
            format!("weight {weight}, {share}% of the traffic|weight {weight}: {share}%|{share}%")
        } else {
            let queued = row.queue.as_ref().map_or(0, |(_, length)| *length);
            format!("{queued} queued, {share}% of the traffic|{share}% of traffic|{share}%")
        };
        row.state = state(params, cluster, id);

        // A notice of trouble repeats the shortest version of the state.
        let state = row.state.as_ref().and_then(|chip| chip.text.rsplit('|').next());
        let trouble = |event, what| {
            let count = self.count(event, Some(id), cluster.now);
            let short = state.map_or(String::new(), |state| format!("{state}, {count} {what}|"));
            let text =
                format!("{share}% of the traffic, {count} {what}|{short}{count} {what}|{what}");
            (count > 0).then(|| solid(text, Hue::Violation))
        };
        let trouble = trouble(Event::TimedOut, "timed out").or(trouble(Event::Failed, "failed"));
        row.notice = if backend(cluster, id).is_some_and(|backend| !backend.is_admitted) {
            Some(solid("ejected", Hue::Good))
        } else if trouble.is_none() && self.is_spared(params, id, cluster.now) {
            let text =
                format!("slow, so only {share}% of the traffic|slow: only {share}%|only {share}%");
            Some(solid(text, Hue::Good))
        } else {
            trouble
        };
        row
    }

    /// A row with the requests at a server. One is lost if the balancer has given it up, or if its server is down.
    fn requests(&self, params: &Params, cluster: &Cluster, id: NodeId) -> Row {
        let lost = |request: u32| Body { key: request.into(), class: LOST, letter: "×" };
        let Some(server) = server(cluster, id) else {
            let open = self.open.iter().filter(|(_, server)| *server == id);
            let bodies = collect(open.map(|(request, _)| lost(*request)));
            let length = bodies.len() as u32;
            return Row {
                queue: Some((bodies, length)),
                ..idle(id, cluster.name(id), params.workers)
            };
        };
        let mut row =
            row(id, cluster.name(id), &server.pool, &|&request| match self.open.get(&request) {
                Some(_) => Body { key: request.into(), class: IN_PROGRESS, letter: "" },
                None => lost(request),
            });
        let waiting = row.queue.iter_mut().flat_map(|(bodies, _)| bodies);
        waiting.filter(|body| body.class != LOST).for_each(|body| body.class = QUEUED);
        row
    }

    /// Describes an outage, a faulty, overloaded, ejected or slow server, or else the normal case.
    fn caption(&self, params: &Params, cluster: &Cluster) -> String {
        if let Some(outage) = outage(cluster, THE_BALANCER, params.clients) {
            return outage;
        }
        let name = cluster.name(THE_BALANCER);
        let servers = || (0..params.servers.into()).map(server_id);
        let is_admitted =
            |id: &NodeId| backend(cluster, *id).is_some_and(|known| known.is_admitted);
        let fault = |id| {
            let is_failing = server(cluster, id).is_some_and(|server| server.is_failing);
            silence(cluster, THE_BALANCER, id).or(is_failing.then_some("is failing"))
        };
        let queued =
            |id: &NodeId| server(cluster, *id).map_or(0, |server| server.pool.waiting().len());
        // The queue of a server that does not work says nothing about its load.
        let is_overloaded =
            |id: &NodeId| queued(id) > params.workers.into() && fault(*id).is_none();
        let faulty = servers().filter(is_admitted).find_map(|id| Some((id, fault(id)?)));

        if let Some((id, reason)) = faulty {
            let until = match params.health_check {
                true => "until it misses a health check",
                false => "because health checks are ignored",
            };
            format!("{} {reason}, but {name} keeps sending it requests {until}", cluster.name(id))
        } else if let Some(id) = servers().filter(is_overloaded).max_by_key(queued) {
            let share = self.share(id, cluster.now);
            format!(
                "{} gets {share}% of the traffic, more than it can handle: {} requests are queued",
                cluster.name(id),
                queued(&id)
            )
        } else if let Some(id) = servers().find(|id| !is_admitted(id)) {
            let admitted = servers().filter(is_admitted).count();
            format!(
                "{} missed a health check and is ejected; {admitted} of {} servers get requests",
                cluster.name(id),
                params.servers
            )
        } else if let Some(id) = servers().find(|id| self.is_spared(params, *id, cluster.now)) {
            let share = self.share(id, cluster.now);
            format!(
                "{} is slow, and {name} sends it only {share}% of the traffic",
                cluster.name(id)
            )
        } else if is_weighted(params) {
            format!("{name} gives each server a share of the requests in proportion to its weight")
        } else {
            let works = if params.health_check { "passes its health checks" } else { "works" };
            format!("Every server {works}, and {name} spreads the requests over them")
        }
    }
}

/// The worst that is wrong with a server.
fn state(params: &Params, cluster: &Cluster, id: NodeId) -> Option<Chip> {
    let in_slow_start = backend(cluster, id).is_some_and(|backend| backend.in_slow_start);
    Some(match server(cluster, id) {
        Some(_) if silence(cluster, THE_BALANCER, id).is_some() => solid("cut off", Hue::Bad),
        Some(server) if server.is_failing => solid("failing", Hue::Bad),
        _ if params.slow_start && in_slow_start => solid("slow start|cold", Hue::Trying),
        Some(server) if server.is_cold => solid("cold", Hue::Trying),
        _ if !params.is_slow(server_index(id)) => return None,
        _ => solid(format!("{}× slower|slow", params.factor), Hue::Trying),
    })
}

fn backend<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Backend> {
    Some(&balancer(cluster)?.backends[usize::from(server_index(id))])
}

/// The position of a server among the servers, whose ids follow that of the balancer.
fn server_index(id: NodeId) -> u16 {
    id.0 - 1
}

fn is_weighted(params: &Params) -> bool {
    params.balancing == Balancing::Weighted && params.weights
}

/// The most ended requests in the histogram.
const ENDED_MAX: usize = 400;
/// The most waiting requests that are remembered.
const WAITING_MAX: usize = 4_000;

// The classes of requests in the histogram.
const SERVED: u8 = 0;
const FAILED: u8 = 1;
const WAITING: u8 = 2;

/// The latencies of the latest requests, as their clients see them.
///
/// Clients have no timeout, so a lost request never ends. It is in the histogram with its wait so far, once that is
/// longer than every known latency. Counting younger ones would lower the percentiles.
#[derive(Clone, Default)]
struct Latencies {
    ended: VecDeque<Ended>,
    waiting: VecDeque<Waiting>,
    /// When the last request began that `waiting` had no room for.
    forgotten_until: Time,
}

#[derive(Clone, Copy)]
struct Ended {
    at: Time,
    latency: Duration,
    class: u8,
}

#[derive(Clone, Copy)]
struct Waiting {
    client: NodeId,
    /// By the client's clock, as the response has it.
    sent: Time,
    since: Time,
}

impl Latencies {
    fn observe(&mut self, cluster: &Cluster, step: &Step<Params>) {
        let client = step.node;
        let now = cluster.now;
        for (_, message) in step.sent() {
            if let Message::Request(_, sent) = message {
                self.waiting.push_back(Waiting { client, sent: sent.0, since: now });
            }
        }

        // A response repeats the time at which its request was sent, which identifies the request.
        if let Some((_, message @ (Message::Response(sent) | Message::Error(sent)))) =
            step.received()
        {
            let is_match = |request: &Waiting| (request.client, request.sent) == (client, sent.0);
            if let Some(index) = self.waiting.iter().rposition(is_match) {
                self.waiting.remove(index);
            } else if sent.0 > self.forgotten_until {
                // The request has ended before, by another response or with its client.
                return;
            }
            let latency = cluster.clock(client).since(sent.0);
            let class = if matches!(message, Message::Error(_)) { FAILED } else { SERVED };
            self.ended.push_back(Ended { at: now, latency, class });
        } else if cluster.node(client).is_none() {
            // Requests fail with their client.
            for request in self.waiting.iter().filter(|request| request.client == client) {
                let latency = now.since(request.since);
                self.ended.push_back(Ended { at: now, latency, class: FAILED });
            }
            self.waiting.retain(|request| request.client != client);
        }

        self.ended.drain(..self.ended.len().saturating_sub(ENDED_MAX));
        for request in self.waiting.drain(..self.waiting.len().saturating_sub(WAITING_MAX)) {
            self.forgotten_until = request.since;
        }
    }

    /// The histogram and its title.
    fn histogram(&self, now: Time) -> (String, Histogram) {
        // Both kinds must cover the same period, or the one that is remembered for longer would weigh too much.
        let ended = || self.ended.iter().filter(|request| request.at >= self.forgotten_until);
        let earliest = ended().map(|request| request.at - request.latency).min();
        let from = if self.ended.len() == ENDED_MAX { earliest } else { None };
        let waiting = self.waiting.iter().filter(|request| Some(request.since) >= from);

        let slowest = ended().map(|request| request.latency).max().unwrap_or_default();
        let waits = waiting.map(|request| now.since(request.since)).filter(|wait| *wait > slowest);
        let mut requests = collect(waits.map(|wait| (wait, WAITING)));

        let mut classes = vec![solid("served", Hue::Good), solid("errors", Hue::Bad)];
        classes.extend((!requests.is_empty()).then(|| solid("still waiting|waiting", Hue::Trying)));
        requests.extend(ended().map(|request| (request.latency, request.class)));

        let title = match requests.len() {
            ..2 => "Latency".into(),
            count => format!("Latency of the last {}|Latency", prose::count(count, "request")),
        };
        (title, Histogram::of(classes, requests))
    }
}
