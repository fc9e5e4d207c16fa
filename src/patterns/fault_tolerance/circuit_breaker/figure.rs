//! The figure of a circuit breaker. A timeline shows the state of the circuit, the calls that it lets through or stops,
//! and the health of the dependency. Below it are the caller's threads, which the breaker protects.
//!
//! `observe` records each step of the run in `Circuit`, and `figure` draws that record. The file has the recording,
//! then the drawing, and last the caption. In a label, `|` separates shorter versions for narrow spaces.

use super::caller::{Caller, Ending, Job};
use super::dependency::{Dependency, Finished, Health, IdSet};
use super::message::{Answer, Message};
use super::properties::{caller, health};
use super::protocol::{THE_CALLER, THE_DEPENDENCY};
use super::{CircuitBreaker as Params, Node, Policy, Timer};
use super::{Cluster, Fallback};
use common::breaker::State;
use common::pool_figure::{AXIS_MAX, BIN, RECENT, axis, idle, outage, row, silence, solid};
use pattern::figure::chart::{Arrivals, Chart, Curve};
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator};
use pattern::prelude::*;

type Step<'a> = pattern::figure::Step<'a, Params>;

// The classes of calls. An unprotected call is one that a sound breaker would have stopped.
const SUCCEEDED: usize = 0;
const FAILED: usize = 1;
const FAILED_FAST: usize = 2;
const UNPROTECTED: usize = 3;

/// The class of a thread that is blocked by the dependency. It follows those of pages and orders in the legend.
const BLOCKED: u8 = 2;

// The caller's lanes, besides that of the circuit.
const CALLS: LaneId = LaneId(THE_CALLER, 1);
const REPORTED: LaneId = LaneId(THE_CALLER, 2);
const DECLINED: LaneId = LaneId(THE_CALLER, 3);
const FALLBACK: LaneId = LaneId(THE_CALLER, 4);

/// If the timeline has more lanes than this, the threads are not shown.
const MAX_LANES_ABOVE_THREADS: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Circuit {
    timeline: Timeline,
    calls: Arrivals,
    /// The requests that found no thread, in two classes: orders and pages.
    rejected: Arrivals,
    /// The declined calls, in two classes: ignored, and counted as failures.
    declined: Arrivals,
    /// The orders that the dependency did not serve, in two classes: with a fallback and with an error.
    fallbacks: Arrivals,
    /// The length of the fallback queue.
    queued: Curve,
    /// Whether a page was rejected because of the dependency, and no thread has been free since.
    is_starved: bool,
    /// The unprotected calls in flight. They were counted when they began, and do not count again when they end.
    unprotected: Vec<u32>,
    /// The orders that have reached a worker, by their first calls.
    finished: IdSet,
    /// The breaker's generation, and the number of the last call before it.
    generation: u32,
    earlier_calls: u32,
    /// How many of the caller's calls the figure has seen.
    seen_calls: u32,
}

impl Illustrator<Params> for Circuit {
    fn observe(&mut self, params: &Params, cluster: &Cluster, step: &Step) {
        let now = cluster.now;
        match cluster.node(step.node) {
            Some(Node::Caller(caller)) => {
                let queued = cluster.disk(THE_CALLER).deferred.orders.len();
                self.queued.step_to(now, queued as u32, AXIS_MAX);
                if step.event.is_some() {
                    self.observe_responses(cluster, step);
                    self.observe_ended_call(params, caller, cluster);
                    self.observe_new_calls(params, caller, cluster);
                }
                if !params.reports_half_open {
                    self.timeline.hold(REPORTED, now, Some(reported_chip(caller)), None);
                }
                let due = caller.breaker.half_open_at().map(|at| cluster.when(THE_CALLER, at));
                self.timeline.hold(THE_CALLER.into(), now, Some(circuit_chip(params, caller)), due);
            }
            Some(Node::Dependency(dependency)) => self.observe_dependency(dependency, step, now),
            None if step.node == THE_CALLER => {
                self.timeline.hold(REPORTED, now, None, None);
                self.timeline.hold(THE_CALLER.into(), now, None, None);
            }
            None if step.node == THE_DEPENDENCY => {
                self.timeline.hold(step.node.into(), now, None, None)
            }
            Some(Node::User(_)) | None => return,
        }
        self.is_starved &= caller(cluster).is_some_and(|caller| caller.pool.is_exhausted());
        self.timeline.band(now, self.is_starved.then_some(("out of threads", Hue::Violation)));
    }

    fn figure(&self, params: &Params, cluster: &Cluster) -> Figure {
        let lanes = self.lanes(params, cluster);
        let has_room = lanes.len() <= MAX_LANES_ABOVE_THREADS;
        let timeline = self.timeline.show(lanes, axis(cluster.now));
        let figure = Figure::new("The circuit and its calls", timeline, caption(params, cluster));
        if !has_room {
            return figure;
        }
        figure.and("The caller's threads", self.threads(params, cluster))
    }
}

// What the figure remembers.
impl Circuit {
    fn observe_dependency(&mut self, dependency: &Dependency, step: &Step, now: Time) {
        if let Some(Timer::Service(_)) = step.expired()
            && let Some(Finished { first_call, is_executed }) = dependency.finished.0
        {
            if self.finished.contains(first_call) {
                let chip = match is_executed {
                    true => solid("executed twice|twice", Hue::Violation),
                    false => solid("duplicate ignored|duplicate", Hue::Good),
                };
                self.timeline.mark(THE_DEPENDENCY.into(), now, chip);
            }
            self.finished.insert(first_call);
        }
        let chip = match dependency.health {
            Health::Healthy => Chip::new("healthy", Hue::Good, Fill::Light),
            Health::Slow => solid("slow", Hue::Trying),
            Health::Failing => solid("failing", Hue::Bad),
        };
        self.timeline.hold(THE_DEPENDENCY.into(), now, Some(chip), None);
    }

    /// Counts the fallbacks, errors and rejections that users get.
    fn observe_responses(&mut self, cluster: &Cluster, step: &Step) {
        let now = cluster.now;
        let is_page = matches!(step.received(), Some((_, Message::Request { order: false, .. })));
        for (_, message) in step.sent() {
            match *message {
                Message::Response(_, answer @ (Answer::Fallback | Answer::Failed)) => {
                    self.fallbacks.count(now, (answer == Answer::Failed).into(), BIN);
                }
                Message::Response(_, Answer::TurnedAway) => {
                    self.rejected.count(now, is_page.into(), BIN);
                    self.is_starved |= is_page && fault(cluster).is_some();
                }
                _ => {}
            }
        }
    }

    /// Counts the call that has ended, and marks it if it was stale and has changed the circuit's state.
    fn observe_ended_call(&mut self, params: &Params, caller: &Caller, cluster: &Cluster) {
        let now = cluster.now;
        let Some(call) = caller.last_event.ended else { return };
        let is_counted = !params.classification;
        match caller.last_event.ending.0 {
            _ if self.unprotected.contains(&call) => self.unprotected.retain(|open| *open != call),
            Some(Ending::Declined) => self.declined.count(now, is_counted.into(), BIN),
            Some(Ending::Reply) => self.calls.count(now, SUCCEEDED, BIN),
            _ => self.calls.count(now, FAILED, BIN),
        }

        if call <= self.earlier_calls && caller.breaker.generation() != self.generation {
            let flaw = match caller.breaker.last_state() {
                _ if !params.generations => "stale result counted|stale result",
                State::Closed => "closed by a late success|late success",
                State::Open | State::HalfOpen => return,
            };
            self.timeline.mark(THE_CALLER.into(), now, solid(flaw, Hue::Violation));
        }
    }

    /// Counts the orders that have failed fast, and the calls that should have.
    fn observe_new_calls(&mut self, params: &Params, caller: &Caller, cluster: &Cluster) {
        for _ in 0..caller.last_event.failed_fast.0 {
            self.calls.count(cluster.now, FAILED_FAST, BIN);
        }

        let last_call = cluster.disk(THE_CALLER).counter;
        if caller.breaker.generation() != self.generation {
            self.generation = caller.breaker.generation();
            self.earlier_calls = self.seen_calls;
        }
        // After a lost disk the calls are numbered anew, even if the generation has the same number.
        self.earlier_calls = self.earlier_calls.min(last_call);

        // A new call is unprotected if it passes an open circuit, or a half-open one that has used up its probes.
        let has_limit = params.breaker && params.probe_limit;
        for call in self.seen_calls + 1..=last_call {
            let is_unprotected = match caller.breaker.last_state() {
                State::Closed => false,
                State::Open => true,
                State::HalfOpen => {
                    !has_limit && self.probes_before(params, call, caller) >= params.probes.into()
                }
            };
            if is_unprotected {
                self.calls.count(cluster.now, UNPROTECTED, BIN);
                self.unprotected.push(call);
            }
        }
        self.seen_calls = last_call;
        // There are no more open calls than threads, so older ones have ended in a crash.
        self.unprotected.drain(..self.unprotected.len().saturating_sub(params.threads.into()));
    }

    /// How many probes count towards the limit before a call. With a success threshold, only those in flight do.
    fn probes_before(&self, params: &Params, call: u32, caller: &Caller) -> usize {
        let probes = self.earlier_calls + 1..call;
        if params.successes == 0 {
            return probes.len();
        }
        let in_flight = caller.pool.busy().filter_map(|(_, job)| job.call);
        in_flight.filter(|open| probes.contains(&open.number)).count()
    }
}

// The drawing.
impl Circuit {
    fn lanes(&self, params: &Params, cluster: &Cluster) -> Vec<Lane> {
        let circuit = if params.breaker { "circuit" } else { "no breaker" };
        let mut lanes = vec![Lane::new(THE_CALLER, circuit)];
        if !params.reports_half_open {
            lanes.push(Lane::new(REPORTED, "reported"));
        }

        let classes = vec![
            solid("succeeded|ok", Hue::Good),
            solid("failed", Hue::Bad),
            solid("failed fast|stopped", Hue::Quiet),
            solid(if params.breaker { "extra probes" } else { "sent anyway" }, Hue::Violation),
        ];
        lanes.push(Lane::new(CALLS, "calls").with(Chart::arrivals(classes, &self.calls)));

        if params.declined > Ppm(0) {
            let counted = solid("counted as failures|counted", Hue::Violation);
            let chart =
                Chart::arrivals(vec![solid("ignored", Hue::Quiet), counted], &self.declined);
            lanes.push(Lane::new(DECLINED, "declined").with(chart));
        }
        if params.fallback == Fallback::Cached {
            let cached = solid("from the cache|cached", Hue::Trying);
            let chart = Chart::arrivals(vec![cached, solid("errors", Hue::Bad)], &self.fallbacks);
            lanes.push(Lane::new(FALLBACK, "fallback").with(chart));
        } else if params.fallback == Fallback::Queued {
            let curve = (Chip::new("", Hue::Leading, Fill::Light), self.queued.clone());
            lanes.push(Lane::new(FALLBACK, "queued").with(Chart::curves(vec![curve])));
        }
        lanes.push(Lane::new(THE_DEPENDENCY, cluster.name(THE_DEPENDENCY)));
        lanes
    }

    fn threads(&self, params: &Params, cluster: &Cluster) -> Content {
        let classes = vec![
            solid("page", Hue::Leading),
            solid("order", Hue::Series(2)),
            solid("blocked by the dependency|blocked", Hue::Bad),
        ];
        let has_fault = fault(cluster).is_some();
        let body = |job: &Job| {
            let is_blocked = (job.call.is_some() && has_fault) || is_stuck(params, cluster, job);
            Body {
                // The user and its number for the request identify a job.
                key: u64::from(job.user.0) << 32 | u64::from(job.number),
                class: if is_blocked { BLOCKED } else { job.is_order.into() },
                letter: if job.is_order { "O" } else { "P" },
            }
        };
        let name = cluster.name(THE_CALLER);
        let row = match caller(cluster) {
            Some(caller) => Row {
                notice: self.notice(params, caller, cluster),
                ..row(THE_CALLER, name, &caller.pool, &body)
            },
            None => idle(THE_CALLER, name, params.threads),
        };
        Content::Pools(Pools { rows: vec![row], classes })
    }

    /// The worst that has happened to the threads recently.
    fn notice(&self, params: &Params, caller: &Caller, cluster: &Cluster) -> Option<Chip> {
        let stuck = stuck_threads(params, caller, cluster);
        let [orders, pages, ..] = self.rejected.since(cluster.now - RECENT);
        if stuck > 0 {
            Some(solid(format!("{stuck} stuck, no timeout|{stuck} stuck"), Hue::Violation))
        } else if pages > 0 && fault(cluster).is_some() && caller.pool.is_exhausted() {
            let text = format!("no thread left, pages rejected: {pages}|pages rejected");
            Some(solid(text, Hue::Violation))
        } else if pages + orders > 0 {
            let text = format!("{0} rejected in the last {RECENT}|{0} rejected", pages + orders);
            Some(solid(text, Hue::Bad))
        } else {
            None
        }
    }
}

fn circuit_chip(params: &Params, caller: &Caller) -> Chip {
    match caller.breaker.last_state() {
        State::Closed => Chip::new("closed", Hue::Good, Fill::Light),
        State::Open if params.breaker => solid("open", Hue::Bad),
        State::Open => Chip::new("would be open|would open", Hue::Violation, Fill::Dashed),
        State::HalfOpen if !params.breaker => {
            Chip::new("would be half-open|would probe", Hue::Trying, Fill::Dashed)
        }
        State::HalfOpen if caller.breaker.counts().failures > 0 => {
            solid("half-open after a failed probe|still half-open|half-open", Hue::Violation)
        }
        State::HalfOpen => Chip::new("half-open", Hue::Trying, Fill::Light),
    }
}

/// The state that operators see.
fn reported_chip(caller: &Caller) -> Chip {
    let reported = caller.reported.in_words();
    if caller.reported != caller.breaker.last_state() {
        return solid(format!("still “{reported}”|{reported}"), Hue::Violation);
    }
    let hue = match caller.reported {
        State::Closed => Hue::Good,
        State::Open => Hue::Bad,
        State::HalfOpen => Hue::Trying,
    };
    Chip::new(reported, hue, Fill::Light)
}

/// What is wrong with the dependency, as the rest of a sentence about it.
fn fault(cluster: &Cluster) -> Option<&'static str> {
    silence(cluster, THE_CALLER, THE_DEPENDENCY).or(match health(cluster) {
        Some(Health::Slow) => Some("is slow"),
        Some(Health::Failing) => Some("is failing"),
        Some(Health::Healthy) | None => None,
    })
}

/// Whether a thread waits for a call that a timeout would have ended.
fn is_stuck(params: &Params, cluster: &Cluster, job: &Job) -> bool {
    let now = cluster.monotonic(THE_CALLER);
    !params.timeouts && job.call.is_some_and(|call| call.began + params.timeout < now)
}

fn stuck_threads(params: &Params, caller: &Caller, cluster: &Cluster) -> usize {
    caller.pool.busy().filter(|(_, job)| is_stuck(params, cluster, job)).count()
}

/// Describes an outage of the caller, or else trouble with its threads, or else the circuit.
fn caption(params: &Params, cluster: &Cluster) -> String {
    if let Some(outage) = outage(cluster, THE_CALLER, params.users) {
        return outage;
    }
    let Some(caller) = caller(cluster) else { return String::new() };
    let [name, dependency] = [THE_CALLER, THE_DEPENDENCY].map(|id| cluster.name(id));
    let cause = format!("{dependency} {}", fault(cluster).unwrap_or("is healthy"));

    if stuck_threads(params, caller, cluster) > 0 {
        let unseen = if params.breaker { ", and the breaker sees no failure" } else { "" };
        return format!("Without a timeout, {name} keeps waiting for {dependency}{unseen}");
    }
    if caller.pool.is_exhausted() {
        let busy = caller.pool.busy().count();
        return format!(
            "{cause}, and {name} has all {busy} of its threads busy: pages have to wait too"
        );
    }

    let counts = caller.breaker.counts();
    let queued = cluster.disk(THE_CALLER).deferred.orders.len();
    match caller.breaker.last_state() {
        State::Open if params.breaker => {
            format!("{cause}; the circuit is open, so calls fail fast until the reset timeout")
        }
        State::Open => format!("{cause}; a breaker would be open by now, but {name} keeps calling"),
        _ if !params.breaker => {
            format!("{cause}; {name} has no breaker, so every call goes through")
        }
        State::HalfOpen if caller.reported != State::HalfOpen => {
            "The circuit is half-open and lets probes through, but operators see it as open".into()
        }
        State::HalfOpen if counts.failures > 0 => format!(
            "{cause}; the circuit is still half-open, because a failed probe does not open it again"
        ),
        State::HalfOpen => format!(
            "The circuit is half-open: {} of the {} probes needed to close it have succeeded",
            counts.consecutive_successes,
            params.success_threshold()
        ),
        State::Closed if fault(cluster).is_none() && queued > 0 => {
            format!(
                "The circuit is closed, and {name} is sending its queued orders one by one: {queued} to go"
            )
        }
        State::Closed if fault(cluster).is_none() => {
            "The circuit is closed, so every call goes through".into()
        }
        State::Closed if params.trip == Policy::Consecutive => format!(
            "{cause}, but the circuit is still closed: it has seen {} of the {} failures that open it",
            counts.consecutive_failures, params.failures
        ),
        State::Closed => format!(
            "{cause}, but the circuit stays closed until {} of {} have failed",
            params.rate,
            window_in_words(params)
        ),
    }
}

/// The calls over which the failure rate is measured.
fn window_in_words(params: &Params) -> String {
    let least = if params.min_calls > 0 { params.min_calls } else { params.window };
    match params.window_time {
        Duration::ZERO if least == params.window => format!("the last {least} calls"),
        Duration::ZERO => format!("the last {least} to {} calls", params.window),
        period => format!("at least {least} calls in {period}"),
    }
}
