//! The figure of retries: the attempts and back-offs of a few clients, and what the requests of many do to the
//! server.

use super::client::{Call, Client, Decision, Stage};
use super::message::Message;
use super::policy::Policy;
use super::server::{Server, State};
use super::{Node, Retry, THE_SERVER};
use common::backoff::Strategy;
use common::pool_figure::{AXIS_MAX, BIN, axis, silence, solid};
use common::spans::SpanContextExt;
use kernel::prose::noun;
use pattern::figure::chart::{Arrivals, Chart, Curve};
use pattern::figure::timeline::{Entry, Lane, LaneId, Shape, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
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
    /// First attempts, retries, and retries that the host has rejected.
    requests: Arrivals,
    /// Responses in time, those that came too late, and errors.
    responses: Arrivals,
    queue: Curve,
    /// The successes, events and attempts of each node at its last event.
    seen: Vec<[u32; 3]>,
    /// The attempts of each layer, if there are several.
    layers: [Arrivals; 4],
    /// The latest calls behind services.
    origins: Vec<Origin>,
    /// The longest wait in a lane.
    longest: Duration,
    executed: Vec<(NodeId, u32)>,
    /// The client of the last executed call, if that had been executed before.
    repeated: Option<NodeId>,
    /// The last interval in which a storm was looked for, and whether there was one.
    storm: (u64, bool),
}

/// The requests that one call of a client has caused at the server.
#[derive(Clone, Copy)]
struct Origin {
    trace: u32,
    requests: u32,
    first: Time,
    last: Time,
}

impl Illustrator<Retry> for Attempts {
    fn observe(&mut self, it: &Retry, cluster: &Cluster, step: &Step<Retry>) {
        let (node, now, policy) = (step.node, cluster.now, Policy(it, cluster.options()));
        match cluster.node(node) {
            Some(Node::Server(server)) => self.observe_server(policy, server, now, step),
            Some(Node::Client(client)) => self.observe_client(policy, client, now, step),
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
        let policy = Policy(it, cluster.options());
        let (span, sentence) = (axis(cluster.now), self.sentence(it, cluster));
        if policy.1.hops > 1 {
            return Figure::new("Attempts in each layer", self.chain(policy, cluster), sentence);
        }
        let lane = |id| Lane::new(id, cluster.name(id));
        let mut clients = self.clients.clone();
        for bar in clients.open.iter_mut().filter(|bar| bar.chip.hue == Hue::Leading) {
            if !it.timeouts && bar.from + it.timeout < cluster.now {
                bar.chip = solid("no timeout: still waiting|still waiting", Hue::Violation);
            }
        }
        let mut lanes = collect(cluster.ids().take(usize::from(LANES) + 1).map(lane));
        lanes.extend((it.clients == 1).then(|| Lane::new(LaneId(NodeId(1), 1), "back-off")));
        // The axis has room for all waits that double up to the longest.
        let doubled = Duration(self.longest.0 / 2 * 5);
        let clients = clients.show(lanes, if span == AXIS_MAX { span.max(doubled) } else { span });
        if it.clients <= LANES {
            return Figure::new("Attempts and back-off", clients, sentence);
        }
        let mut requests = vec![
            solid("first attempts|first", Hue::Quiet),
            solid("retries", Hue::Trying),
            solid("rejected retries|rejected", Hue::Good),
        ];
        requests.truncate(2 + usize::from(policy.1.host_reserve > 0));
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
        for (at, count) in self.herds(policy) {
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
    /// The server, and below it the attempts of each layer, from its callers to the clients.
    fn chain(&self, policy: Policy, cluster: &Cluster) -> Content {
        let (Policy(it, options), span) = (policy, axis(cluster.now));
        let mut lanes = collect((0..options.hops).zip(&self.layers).map(|(layer, attempts)| {
            let id = NodeId(if layer == 0 { 1 } else { it.clients + layer });
            let name = if layer == 0 && it.clients > 1 { "clients" } else { cluster.name(id) };
            let word = noun(attempts.since(cluster.now - span)[0], "attempt");
            let text = format!("{word} by {name}|by {name}");
            Lane::new(id, name).with(Chart::arrivals(vec![solid(text, Hue::Leading)], attempts))
        }));
        lanes.push(Lane::new(THE_SERVER, cluster.name(THE_SERVER)));
        lanes.reverse();
        let mut server = self.server.clone();
        if let Some(Origin { requests, first, last, .. }) = self.amplified(it) {
            let text = format!("{requests} requests for one call|{requests} for one call");
            let chip = Chip::new(text, Hue::Violation, Fill::Light);
            server.add(Entry { shape: Shape::Band, from: first, to: last, chip });
        }
        server.show(lanes, span)
    }

    /// The recent call that has caused most requests at the server, if these are more than its attempts.
    fn amplified(&self, it: &Retry) -> Option<Origin> {
        let most = self.origins.iter().copied().max_by_key(|origin| origin.requests);
        most.filter(|origin| origin.requests > it.max_attempts.into())
    }

    fn observe_server(&mut self, policy: Policy, server: &Server, now: Time, step: &Step<Retry>) {
        let it = policy.0;
        let chip = match (server.state, it.errors) {
            (State::Restarting, _) => Some(solid("restarting", Hue::Trying)),
            (_, Ppm(0)) => None,
            (_, Ppm::ONE) => Some(solid("fails every request|failing", Hue::Bad)),
            (_, share) => Some(Chip::new(
                format!("fails {share} of the requests|fails {share}"),
                Hue::Bad,
                Fill::Light,
            )),
        };
        self.clients.hold(THE_SERVER.into(), now, chip.clone(), None);
        self.server.hold(THE_SERVER.into(), now, chip, None);
        self.queue.step_to(now, server.pool.waiting().len() as u32, AXIS_MAX);
        if let Some((_, Message::Request { attempt, context, .. })) = step.received() {
            self.requests.count(
                now,
                usize::from(attempt.nth > 1) + usize::from(server.has_shed.0),
                BIN,
            );
            // With retries in one layer, only duplicates of the network can add requests.
            if policy.1.hops > 1 && !policy.1.one_layer {
                let trace = context.trace();
                match self.origins.iter_mut().find(|origin| origin.trace == trace) {
                    Some(origin) => (origin.requests, origin.last) = (origin.requests + 1, now),
                    None => self.origins.push(Origin { trace, requests: 1, first: now, last: now }),
                }
                self.origins.drain(..self.origins.len().saturating_sub(EXECUTED));
            }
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

    fn observe_client(&mut self, policy: Policy, client: &Client, now: Time, step: &Step<Retry>) {
        let (Policy(it, options), lane) = (policy, LaneId::from(step.node));
        self.seen.resize(usize::from(it.clients + options.hops), [0; 3]);
        let counts = [client.successes.0, client.events.0, client.attempts.0];
        let [successes, events, attempts] =
            std::mem::replace(&mut self.seen[step.node.index()], counts);
        if events == client.events.0 {
            return;
        }
        let (has_succeeded, layer) = (successes < client.successes.0, policy.layer(step.node));
        // A failure without a released event is a 429, or a retry that the host has rejected.
        let is_throttled = step.event.is_none() && !client.decided.is_empty();
        match step.received() {
            Some((THE_SERVER, Message::Response(_))) => {
                self.responses.count(now, (!has_succeeded).into(), BIN)
            }
            Some((THE_SERVER, Message::Failure(..))) => self.responses.count(now, 2, BIN),
            _ if is_throttled && policy.callee(layer) == THE_SERVER => {
                self.responses.count(now, 2, BIN)
            }
            _ => {}
        }
        if options.hops > 1 {
            let layer = &mut self.layers[usize::from(layer)];
            return (attempts..client.attempts.0).for_each(|_| layer.count(now, 0, BIN));
        }
        if step.node.0 > LANES || it.clients > CROWD {
            return;
        }
        let (oldest, is_alone) = (client.calls.first(), it.clients == 1);
        let chip = oldest.map(|call| match (call.stage, call.attempt.nth) {
            (Stage::BackingOff, _) => {
                self.longest = self.longest.max(call.previous + call.deferred.0);
                waiting(policy, call)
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
                Some(wait) if is_throttled && wait < options.retry_after => {
                    solid("Retry-After ignored|ignored", Hue::Violation)
                }
                Some(_) if is_throttled => solid("429", Hue::Bad),
                Some(_) if !failure.is_transient() => {
                    solid("bad request retried|retried", Hue::Violation)
                }
                Some(_) => solid(if is_alone { failure.in_words() } else { "" }, Hue::Bad),
            };
            self.clients.mark(lane, now, chip);
        }
    }

    /// The intervals in which many clients without jitter have retried after a lull, with their retries.
    fn herds(&self, policy: Policy) -> Vec<(Time, u32)> {
        let it = policy.0;
        let (strategy, bins) = (it.backoff().strategy, &self.requests.bins);
        let is_sudden = |at: Time, count: u32| {
            bins.iter().all(|it| it.0 >= at || it.0 + BIN * 3 < at || it.1[1] < count / 4)
        };
        let least = u32::from(it.clients / 4).max(10);
        let spikes = bins
            .iter()
            .map(|it| (it.0, it.1[1]))
            .filter(|&(at, count)| count >= least && is_sudden(at, count));
        collect(
            spikes.filter(|_| {
                strategy == strategy.without_jitter() && policy.spread() == Duration::ZERO
            }),
        )
    }

    fn sentence(&self, it: &Retry, cluster: &Cluster) -> String {
        let (name, since) = (cluster.name(THE_SERVER), cluster.now - secs(1));
        let policy = Policy(it, cluster.options());
        let ([first, retries, rejected, _], [timely, late, ..]) =
            (self.requests.since(since), self.responses.since(since));
        let is_retried = it.strategy != Strategy::None
            && (it.max_attempts > 1 || !it.attempt_limit)
            && (it.reserve > 0 || !it.budget);
        let backs_off = is_retried && it.strategy != Strategy::Immediate;
        let then = match (it.timeouts, is_retried) {
            (true, true) if !backs_off => "attempts time out, and are retried immediately",
            (true, true) => "attempts time out, and are retried after a back-off",
            (true, false) => "calls time out, and are not retried",
            (false, _) => "without a timeout, clients keep waiting",
        };
        let client = |id| match cluster.node(id)? {
            Node::Client(client) => Some((cluster.name(id), client)),
            Node::Server(_) => None,
        };
        let callee = |id| policy.callee(policy.layer(id));
        let is_cut = |id: &NodeId| silence(cluster, callee(*id), *id) == Some("is unreachable");
        let mut services = cluster.ids().skip(usize::from(it.clients) + 1);
        let oldest =
            cluster.ids().filter_map(client).find_map(|(name, it)| Some((name, it.calls.first()?)));
        if let Some(why) = silence(cluster, THE_SERVER, THE_SERVER) {
            format!("{name} {why}: {then}")
        } else if matches!(cluster.node(THE_SERVER), Some(Node::Server(it)) if it.state == State::Restarting)
        {
            let result = if backs_off { "its clients back off" } else { "attempts fail" };
            format!("{name} is restarting and refuses connections, so {result}")
        } else if let Some(id) = cluster.ids().skip(1).find(is_cut) {
            let then = if policy.1.hops > 1 && it.timeouts && !policy.retries(policy.layer(id)) {
                "its calls time out, and this layer does not retry"
            } else {
                then
            };
            format!("{} is cut off from {}: {then}", cluster.name(id), cluster.name(callee(id)))
        } else if let Some((id, why)) =
            services.find_map(|id| Some((id, silence(cluster, id, id)?)))
        {
            format!("{} {why}, so no new call reaches {name}", cluster.name(id))
        } else if let Some(Origin { requests: count, .. }) = self.amplified(it) {
            format!(
                "Retry amplification: every layer retries, so {name} has got {count} requests for one call"
            )
        } else if self.storm.1 {
            format!(
                "Retry storm: {retries} of the last {} requests were retries, and {late} of {} responses came too late",
                first + retries,
                timely + late
            )
        } else if rejected > 0 {
            format!(
                "The host of {name} has used up its budget: in the last second it rejected {rejected} of {} retries",
                retries + rejected
            )
        } else if let Some((at, count)) = self.herds(policy).last().filter(|it| it.0 > since) {
            format!("Thundering herd: {count} retries reached {name} together at {at}")
        } else if let Some((client, call)) = oldest.filter(|_| it.clients <= LANES) {
            match call.stage {
                Stage::BackingOff if call.deferred.0 > Duration::ZERO => {
                    format!(
                        "{client} got a 429, and waits for its Retry-After of {} plus a back-off",
                        call.deferred.0
                    )
                }
                Stage::BackingOff if call.previous > it.cap && !it.capped => {
                    format!("Without a cap, {client} backs off for {}", ms(call.previous.0 / 1_000))
                }
                Stage::BackingOff if call.previous > it.cap => {
                    format!(
                        "{client} backs off for {}, which is longer than the cap of {}",
                        ms(call.previous.0 / 1_000),
                        it.cap
                    )
                }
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
                noun(retries, "retry")
            )
        }
    }
}

/// The bar of a call that backs off.
fn waiting(policy: Policy, call: &Call) -> Chip {
    let (it, wait) = (policy.0, ms((call.previous + call.deferred.0).0 / 1_000));
    let (text, hue) = if call.previous > it.cap {
        let text = match it.capped {
            true => format!("{wait}, over the cap|over cap"),
            false => format!("{wait}, no cap|{wait}"),
        };
        (text, Hue::Violation)
    } else if call.deferred.0 > Duration::ZERO {
        (format!("Retry-After and back-off {wait}|Retry-After|{wait}"), Hue::Trying)
    } else if it.clients == 1 {
        (wait.to_string(), Hue::Trying)
    } else {
        (format!("back-off {wait}|{wait}"), Hue::Trying)
    };
    Chip::new(text, hue, Fill::Light)
}
