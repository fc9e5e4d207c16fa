//! The figure of retries: the attempts and back-offs of a few clients, and what the requests of many do to the
//! server.

use super::client::{Client, Decision, Stage};
use super::message::Message;
use super::server::{Server, State};
use super::{Node, Retry, THE_SERVER};
use crate::common::pool_figure::{AXIS_MAX, BIN, axis, silence, solid};
use pattern::figure::chart::{Arrivals, Chart, Curve};
use pattern::figure::timeline::{Lane, LaneId, Shape, Timeline};
use pattern::figure::{Chip, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, Retry>;

/// The number of clients that have a lane. With more clients, the load on the server comes first.
const LANES: u16 = 4;
/// With more clients than these, single clients say little.
const CROWD: u16 = 20;
/// The number of executed calls that are remembered, to find those that are executed again.
const EXECUTED: usize = 64;

#[derive(Clone, Default)]
pub(super) struct Attempts {
    /// The server, and the oldest call of each of the first clients.
    clients: Timeline,
    /// The server, and the times of retry storms.
    server: Timeline,
    /// First attempts and retries at the server.
    requests: Arrivals,
    /// Responses in time, those that came too late, and errors.
    responses: Arrivals,
    queue: Curve,
    /// The successes of each node at its last event.
    successes: Vec<u32>,
    executed: Vec<(NodeId, u32)>,
    /// The client of the last executed call, if that had been executed before.
    repeated: Option<NodeId>,
    /// The last interval in which a storm was looked for, and whether there was one.
    storm: (u64, bool),
}

impl Illustrator<Retry> for Attempts {
    fn observe(&mut self, it: &Retry, cluster: &Cluster, step: &Step<Retry>) {
        let (node, now) = (step.node, cluster.now);
        match cluster.node(node) {
            Some(Node::Server(server)) => self.observe_server(it, server, now, step),
            Some(Node::Client(client)) if step.event.is_some() => {
                self.observe_client(it, client, now, step)
            }
            Some(Node::Client(_)) => {}
            None => {
                (0..2).for_each(|lane| self.clients.hold(LaneId(node, lane), now, None, None));
                self.server.hold(node.into(), now, None, None);
                if node == THE_SERVER {
                    self.queue.step_to(now, 0, AXIS_MAX);
                }
            }
        }
        if self.storm.0 != now.0 / BIN.0 {
            let ([first, retries, ..], [timely, late, ..]) =
                (self.requests.since(now - secs(1)), self.responses.since(now - secs(1)));
            self.storm = (now.0 / BIN.0, retries > first.max(CROWD.into()) && late > timely);
            self.server.band(now, self.storm.1.then_some(("retry storm", Hue::Violation)));
        }
    }

    fn figure(&self, it: &Retry, cluster: &Cluster) -> Figure {
        let (span, sentence) = (axis(cluster.now), self.sentence(it, cluster));
        let lane = |id| Lane::new(id, cluster.name(id));
        let mut clients = self.clients.clone();
        for bar in clients.open.iter_mut().filter(|bar| bar.chip.hue == Hue::Leading) {
            if !it.timeouts && bar.from + it.timeout < cluster.now {
                bar.chip = solid("no timeout: still waiting|still waiting", Hue::Violation);
            }
        }
        let mut lanes = collect(cluster.ids().take(usize::from(LANES) + 1).map(lane));
        lanes.extend((it.clients == 1).then(|| Lane::new(LaneId(NodeId(1), 1), "back-off")));
        let clients = clients.show(lanes, span);
        if it.clients <= LANES {
            return Figure::new("Attempts and back-off", clients, sentence);
        }
        let requests =
            vec![solid("first attempts|first", Hue::Quiet), solid("retries", Hue::Trying)];
        let has_stormed =
            self.server.ended.iter().chain(&self.server.open).any(|it| it.shape == Shape::Band);
        let late = if has_stormed { Hue::Violation } else { Hue::Series(2) };
        let responses = vec![
            solid("in time", Hue::Good),
            solid("too late|late", late),
            solid("errors", Hue::Bad),
        ];
        let chart = |number, name, chart| Lane::new(LaneId(THE_SERVER, number), name).with(chart);
        let mut lanes = vec![
            lane(THE_SERVER),
            chart(1, "requests", Chart::arrivals(requests, &self.requests)),
            chart(2, "responses", Chart::arrivals(responses, &self.responses)),
        ];
        if it.clients > CROWD {
            let queue =
                Chart::curves(vec![(Chip::new("", Hue::Leading, Fill::Light), self.queue.clone())]);
            lanes.push(chart(
                3,
                "queue",
                queue.threshold(it.queue.into(), format!("limit {}", it.queue)),
            ));
        }
        let mut server = self.server.clone();
        for (at, count) in self.herds(it) {
            server.mark(
                THE_SERVER.into(),
                at,
                solid(format!("herd of {count}|herd"), Hue::Violation),
            );
        }
        let load = Figure::new("Load on the server", server.show(lanes, span), sentence);
        if it.clients > CROWD { load } else { load.and("Attempts and back-off", clients) }
    }
}

impl Attempts {
    fn observe_server(&mut self, it: &Retry, server: &Server, now: Time, step: &Step<Retry>) {
        let chip = (server.state == State::Restarting).then(|| solid("restarting", Hue::Bad));
        self.clients.hold(THE_SERVER.into(), now, chip.clone(), None);
        self.server.hold(THE_SERVER.into(), now, chip, None);
        self.queue.step_to(now, server.pool.waiting().len() as u32, AXIS_MAX);
        if let Some((_, Message::Request { attempt, .. })) = step.received() {
            self.requests.count(now, (attempt.nth > 1).into(), BIN);
        }
        for call in server.executed.iter().filter(|_| step.event.is_some() && it.clients <= LANES) {
            let chip = match self.executed.contains(call) {
                true => solid("executed twice|twice", Hue::Violation),
                false => solid("executed", Hue::Good),
            };
            self.repeated = (chip.hue == Hue::Violation).then_some(call.0);
            self.clients.mark(THE_SERVER.into(), now, chip);
            self.executed.push(*call);
            self.executed.drain(..self.executed.len().saturating_sub(EXECUTED));
        }
    }

    fn observe_client(&mut self, it: &Retry, client: &Client, now: Time, step: &Step<Retry>) {
        let (lane, successes) = (LaneId::from(step.node), client.successes.0);
        self.successes.resize(usize::from(it.clients) + 1, 0);
        let has_succeeded =
            std::mem::replace(&mut self.successes[step.node.index()], successes) < successes;
        match step.received() {
            Some((_, Message::Response(_))) => {
                self.responses.count(now, (!has_succeeded).into(), BIN)
            }
            Some((_, Message::Failure(..))) => self.responses.count(now, 2, BIN),
            _ => {}
        }
        if step.node.0 > LANES || it.clients > CROWD {
            return;
        }
        let (oldest, is_alone) = (client.calls.first(), it.clients == 1);
        let chip = oldest.map(|call| match (call.stage, call.attempt.nth) {
            (Stage::BackingOff, _) => {
                let wait = ms(call.previous.0 / 1_000);
                match wait > it.cap {
                    true => {
                        Chip::new(format!("{wait}, no cap|{wait}"), Hue::Violation, Fill::Light)
                    }
                    false => Chip::new(
                        if is_alone { wait.to_string() } else { format!("back-off {wait}|{wait}") },
                        Hue::Trying,
                        Fill::Light,
                    ),
                }
            }
            (_, nth) if nth > it.max_attempts => {
                solid(format!("attempt {nth} of {}|#{nth}|{nth}", it.max_attempts), Hue::Violation)
            }
            (_, nth) => solid(
                if is_alone { format!("attempt {nth}|#{nth}|{nth}") } else { String::new() },
                Hue::Leading,
            ),
        });
        if is_alone {
            let is_over = oldest.is_some_and(|call| call.attempt.nth > it.max_attempts);
            let text = format!("more than {} attempts|too many attempts", it.max_attempts);
            self.clients.band(now, is_over.then_some((&text, Hue::Violation)));
        }
        // A single client has room for its waits in a lane of their own.
        let waits = is_alone && oldest.is_some_and(|it| it.stage == Stage::BackingOff);
        self.clients.hold(LaneId(step.node, (!waits).into()), now, None, None);
        self.clients.hold(LaneId(step.node, waits.into()), now, chip, None);
        let is_shown = |call: u32| oldest.is_none_or(|it| call <= it.attempt.call);
        if let Some((_, Message::Response(attempt))) = step.received()
            && has_succeeded
            && is_shown(attempt.call)
            && (is_alone || attempt.nth > 1)
        {
            self.clients.mark(lane, now, solid(if is_alone { "succeeded" } else { "" }, Hue::Good));
        }
        for &Decision { failure, wait, .. } in
            client.decided.iter().filter(|it| is_shown(it.failed.call))
        {
            let chip = match wait {
                None => solid("gave up", Hue::Bad),
                Some(_) if !failure.is_transient() => {
                    solid("bad request retried|retried", Hue::Violation)
                }
                Some(_) => solid(if is_alone { failure.in_words() } else { "" }, Hue::Bad),
            };
            self.clients.mark(lane, now, chip);
        }
    }

    /// The intervals in which many clients without jitter have retried after a lull, with their retries.
    fn herds(&self, it: &Retry) -> Vec<(Time, u32)> {
        let (strategy, bins) = (it.backoff().strategy, &self.requests.bins);
        let is_sudden = |at: Time, count: u32| {
            bins.iter().all(|it| it.0 >= at || it.0 + BIN * 3 < at || it.1[1] < count / 4)
        };
        let least = u32::from(it.clients / 4).max(10);
        let spikes = bins
            .iter()
            .map(|it| (it.0, it.1[1]))
            .filter(|&(at, count)| count >= least && is_sudden(at, count));
        collect(spikes.filter(|_| strategy == strategy.without_jitter()))
    }

    fn sentence(&self, it: &Retry, cluster: &Cluster) -> String {
        let (name, since) = (cluster.name(THE_SERVER), cluster.now - secs(1));
        let ([first, retries, ..], [timely, late, ..]) =
            (self.requests.since(since), self.responses.since(since));
        let then = if it.timeouts {
            "attempts time out, and are retried after a back-off"
        } else {
            "without a timeout, clients keep waiting"
        };
        let client = |id| match cluster.node(id)? {
            Node::Client(client) => Some((cluster.name(id), client)),
            Node::Server(_) => None,
        };
        let is_cut = |id: &NodeId| silence(cluster, THE_SERVER, *id) == Some("is unreachable");
        let oldest =
            cluster.ids().filter_map(client).find_map(|(name, it)| Some((name, it.calls.first()?)));
        if let Some(why) = silence(cluster, THE_SERVER, THE_SERVER) {
            format!("{name} {why}: {then}")
        } else if matches!(cluster.node(THE_SERVER), Some(Node::Server(it)) if it.state == State::Restarting)
        {
            format!("{name} is restarting and refuses connections, so its clients back off")
        } else if let Some(id) = cluster.ids().skip(1).find(is_cut) {
            format!("{} is cut off from {name}: {then}", cluster.name(id))
        } else if self.storm.1 {
            format!(
                "Retry storm: {retries} of the last {} requests were retries, and {late} of {} responses came too late",
                first + retries,
                timely + late
            )
        } else if let Some((at, count)) = self.herds(it).last().filter(|it| it.0 > since) {
            format!("Thundering herd: {count} retries reached {name} together at {at}")
        } else if let Some((client, call)) = oldest.filter(|_| it.clients <= LANES) {
            match call.stage {
                Stage::BackingOff => {
                    format!("{client} backs off after attempt {} has failed", call.attempt.nth)
                }
                Stage::Reading | Stage::Requesting => {
                    format!("{client} waits for the response to attempt {}", call.attempt.nth)
                }
            }
        } else if let Some(id) = self.repeated {
            format!(
                "{name} has executed a call twice, because {} got no response in time",
                cluster.name(id)
            )
        } else if oldest.is_none() && first + retries < 2 {
            format!("No client is waiting for {name}")
        } else {
            format!(
                "In the last second, {name} got {} requests, including {retries} {}",
                first + retries,
                if retries == 1 { "retry" } else { "retries" }
            )
        }
    }
}
