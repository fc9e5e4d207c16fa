//! What the figure remembers of each event: bars and marks in the timelines, and the counts for the charts.
//!
//! `Timeline::hold` sets the bar that a lane shows from now on, or ends it with `None`. `mark` adds a point in time,
//! and `band` highlights a period across all lanes. Services are clients too: they call the next layer.

use super::*;
use crate::retry::client::{Client, Decision};
use crate::retry::message::Message;
use crate::retry::server::Server;

/// The number of calls that are remembered, to find those that are amplified or executed again.
const REMEMBERED: usize = 64;

/// A client's counters, whose changes show what it has done in an event.
#[derive(Clone, Copy, Default)]
pub(super) struct Counters {
    successes: u32,
    events: u32,
    attempts: u32,
}

impl Attempts {
    pub(super) fn observe_step(&mut self, params: &Retry, cluster: &Cluster, step: &Step<Retry>) {
        let now = cluster.now;
        match cluster.node(step.node) {
            Some(Node::Server(server)) => self.observe_server(params, server, now, step),
            Some(Node::Client(client)) => self.observe_client(params, client, now, step),
            // The node is down, so its bars end.
            None => {
                self.clients.hold(step.node.into(), now, None, None);
                self.clients.hold(LaneId(step.node, BACKOFFS.1), now, None, None);
                self.server.hold(step.node.into(), now, None, None);
                if step.node == THE_SERVER {
                    self.queue.step_to(now, 0, AXIS_MAX);
                }
            }
        }

        // In a storm, most requests of the last second are retries, and most responses come too late.
        if self.interval != now.0 / BIN.0 {
            self.interval = now.0 / BIN.0;
            let [first, retries, ..] = self.requests.since(now - secs(1));
            let [in_time, late, ..] = self.responses.since(now - secs(1));
            self.is_storm = retries > first.max(CROWD.into()) && late > in_time;
            self.server.band(now, self.is_storm.then_some(("retry storm", Hue::Violation)));
        }
    }

    fn observe_server(&mut self, params: &Retry, server: &Server, now: Time, step: &Step<Retry>) {
        let chip = match params.errors {
            _ if server.state == State::Restarting => Some(solid("restarting", Hue::Trying)),
            Ppm(0) => None,
            Ppm::ONE => Some(solid("fails every request|failing", Hue::Bad)),
            share => {
                let text = format!("fails {share} of the requests|fails {share}");
                Some(Chip::new(text, Hue::Bad, Fill::Light))
            }
        };
        self.clients.hold(THE_SERVER.into(), now, chip.clone(), None);
        self.server.hold(THE_SERVER.into(), now, chip, None);
        self.queue.step_to(now, server.pool.waiting().len() as u32, AXIS_MAX);

        if let Some((_, Message::Request { attempt, context, .. })) = step.received() {
            let class = if attempt.nth > 1 { RETRY } else { FIRST };
            self.requests.count(now, if server.has_shed.0 { REJECTED } else { class }, BIN);
            // With retries in one layer, only duplicates of the network can add requests.
            if params.hops > 1 && !params.one_layer {
                self.count_request(context.trace(), now);
            }
        }
        if step.event.is_some() && params.clients <= LANES {
            for call in &server.executed {
                self.mark_execution(*call, now);
            }
        }
    }

    /// Counts a request for the call that has caused it.
    fn count_request(&mut self, trace: u32, now: Time) {
        match self.origins.iter_mut().find(|origin| origin.trace == trace) {
            Some(origin) => {
                *origin = Origin { requests: origin.requests + 1, last: now, ..*origin }
            }
            None => self.origins.push(Origin { trace, requests: 1, first: now, last: now }),
        }
        self.origins.drain(..self.origins.len().saturating_sub(REMEMBERED));
    }

    fn mark_execution(&mut self, call: ClientCall, now: Time) {
        self.repeated = self.executed.contains(&call).then_some(call.client);
        let chip = match self.repeated {
            Some(_) => solid("executed twice|twice", Hue::Violation),
            None => solid("executed", Hue::Good),
        };
        self.clients.mark(THE_SERVER.into(), now, chip);
        self.executed.push(call);
        self.executed.drain(..self.executed.len().saturating_sub(REMEMBERED));
    }

    fn observe_client(&mut self, params: &Retry, client: &Client, now: Time, step: &Step<Retry>) {
        let Client { successes, events, attempts, .. } = client;
        let after = Counters { successes: successes.0, events: events.0, attempts: attempts.0 };
        self.seen.resize(usize::from(params.clients + params.hops), Counters::default());
        let before = std::mem::replace(&mut self.seen[step.node.index()], after);
        if before.events == after.events {
            return;
        }

        let layer = params.layer(step.node);
        let has_succeeded = before.successes < after.successes;
        match step.received() {
            Some((THE_SERVER, Message::Response(_))) => {
                self.responses.count(now, if has_succeeded { IN_TIME } else { LATE }, BIN);
            }
            Some((THE_SERVER, Message::Failure(..))) => self.responses.count(now, ERROR, BIN),
            _ if is_throttled(client, step) && params.callee(layer) == THE_SERVER => {
                self.responses.count(now, ERROR, BIN);
            }
            _ => {}
        }

        // A chain has a chart for each layer. Otherwise the first clients, whose ids start at 1, have a lane each.
        if params.hops > 1 {
            for _ in before.attempts..after.attempts {
                self.layers[usize::from(layer)].count(now, 0, BIN);
            }
        } else if step.node.0 <= LANES && params.clients <= CROWD {
            self.hold_call(params, step.node, client.calls.first(), now);
            for chip in marks(params, client, has_succeeded, step) {
                self.clients.mark(step.node.into(), now, chip);
            }
        }
    }

    /// Shows the attempt or the back-off of a client's oldest call as a bar.
    fn hold_call(&mut self, params: &Retry, id: NodeId, oldest: Option<&Call>, now: Time) {
        let mut lane = LaneId::from(id);
        if params.clients == 1 {
            let is_over = oldest.is_some_and(|call| call.attempt.nth > params.max_attempts);
            let text = format!("more than {} attempts|too many attempts", params.max_attempts);
            self.clients.band(now, is_over.then_some((&text, Hue::Violation)));

            // A single client has one lane for attempts and one for back-offs. The bar in the other lane ends.
            let backs_off = oldest.is_some_and(|call| call.stage == Stage::BackingOff);
            self.clients.hold(if backs_off { lane } else { BACKOFFS }, now, None, None);
            lane = if backs_off { BACKOFFS } else { lane };
        }
        let chip = oldest.map(|call| match call.stage {
            Stage::BackingOff => {
                self.longest_wait = self.longest_wait.max(call.backoff + call.retry_after.0);
                backoff_chip(params, call)
            }
            Stage::Reading | Stage::Requesting => attempt_chip(params, call.attempt.nth),
        });
        self.clients.hold(lane, now, chip, None);
    }
}

/// Whether an attempt has got a 429, or was rejected by the host.
fn is_throttled(client: &Client, step: &Step<Retry>) -> bool {
    let is_rejection =
        matches!(step.received(), Some((_, Message::TooManyRequests(..) | Message::DoNotRetry(_))));
    is_rejection && !client.decided.is_empty()
}

/// The marks for the success and the failures in this event, unless the lane shows an older call. Among several
/// clients, ordinary marks have no text, and the success of a first attempt has no mark.
fn marks(params: &Retry, client: &Client, has_succeeded: bool, step: &Step<Retry>) -> Vec<Chip> {
    let is_alone = params.clients == 1;
    let is_shown = |call| client.calls.first().is_none_or(|oldest| call <= oldest.attempt.call);
    let is_throttled = is_throttled(client, step);
    let mut marks = Vec::new();
    if let Some((_, Message::Response(attempt))) = step.received()
        && has_succeeded
        && is_shown(attempt.call)
        && (is_alone || attempt.nth > 1)
    {
        marks.push(solid(if is_alone { "succeeded" } else { "" }, Hue::Good));
    }
    let shown = client.decided.iter().filter(|decision| is_shown(decision.failed.call));
    marks.extend(shown.map(|&Decision { failure, wait, .. }| match wait {
        None => solid("gave up", Hue::Bad),
        Some(wait) if is_throttled && wait < params.retry_after => {
            solid("Retry-After ignored|ignored", Hue::Violation)
        }
        Some(_) if is_throttled => solid("429", Hue::Bad),
        Some(_) if !failure.is_transient() => solid("bad request retried|retried", Hue::Violation),
        Some(_) => solid(if is_alone { failure.in_words() } else { "" }, Hue::Bad),
    }));
    marks
}

fn attempt_chip(params: &Retry, nth: u16) -> Chip {
    if nth > params.max_attempts {
        solid(format!("attempt {nth} of {}|#{nth}|{nth}", params.max_attempts), Hue::Violation)
    } else if params.clients == 1 {
        solid(format!("attempt {nth}|#{nth}|{nth}"), Hue::Leading)
    } else {
        solid("", Hue::Leading)
    }
}

fn backoff_chip(params: &Retry, call: &Call) -> Chip {
    let wait = whole_ms(call.backoff + call.retry_after.0);
    let is_too_long = call.backoff > params.cap;
    let text = if is_too_long && params.capped {
        format!("{wait}, over the cap|over cap")
    } else if is_too_long {
        format!("{wait}, no cap|{wait}")
    } else if call.retry_after.0 > Duration::ZERO {
        format!("Retry-After and back-off {wait}|Retry-After|{wait}")
    } else if params.clients == 1 {
        wait.to_string()
    } else {
        format!("back-off {wait}|{wait}")
    };
    Chip::new(text, if is_too_long { Hue::Violation } else { Hue::Trying }, Fill::Light)
}
