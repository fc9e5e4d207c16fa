//! The figure of a circuit breaker: its state over time above the calls that it lets through or stops, and the
//! threads that it protects.

use super::caller::{Caller, Job};
use super::dependency::Health;
use super::message::{Answer, Message};
use super::{CircuitBreaker, Node, Policy, THE_CALLER, THE_DEPENDENCY};
use crate::common::breaker::State;
use crate::common::pool_figure::{BIN, RECENT, axis, idle, outage, row, silence, solid};
use pattern::figure::chart::{Arrivals, Chart};
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

type Cluster<'a> = pattern::declare::Cluster<'a, CircuitBreaker>;

/// The classes of calls.
const SUCCEEDED: usize = 0;
const FAILED: usize = 1;
const FAILED_FAST: usize = 2;
const UNPROTECTED: usize = 3;

#[derive(Clone, Default)]
pub(super) struct Circuit {
    timeline: Timeline,
    calls: Arrivals,
    /// The orders and the pages that found no thread.
    rejected: Arrivals,
    /// When a page was last rejected because of the dependency.
    starved: Option<Time>,
    /// The generation of the circuit, and the number of the last call before it.
    generation: (u32, u32),
    /// The open calls that should not have been made. They are counted already.
    unprotected: Vec<u32>,
}

impl Illustrator<CircuitBreaker> for Circuit {
    fn observe(&mut self, it: &CircuitBreaker, cluster: &Cluster, step: &Step<CircuitBreaker>) {
        let (node, now) = (step.node, cluster.now);
        let (chip, due) = match cluster.node(node) {
            Some(Node::Caller(caller)) => {
                if step.event.is_some() {
                    self.observe_calls(it, caller, cluster, step);
                }
                let chip = match caller.breaker.last_state() {
                    State::Closed => Chip::new("closed", Hue::Good, Fill::Light),
                    State::Open if it.breaker => solid("open", Hue::Trying),
                    State::Open => {
                        Chip::new("would be open|would open", Hue::Violation, Fill::Dashed)
                    }
                    State::HalfOpen => Chip::new("half-open", Hue::Trying, Fill::Light),
                };
                (Some(chip), caller.breaker.half_open_at().map(|at| cluster.when(node, at)))
            }
            Some(Node::Dependency(dependency)) => match dependency.health {
                Health::Healthy => (Some(Chip::new("healthy", Hue::Good, Fill::Light)), None),
                Health::Slow => (Some(solid("slow", Hue::Bad)), None),
                Health::Failing => (Some(solid("failing", Hue::Bad)), None),
            },
            None if node <= THE_DEPENDENCY => (None, None),
            Some(Node::User(_)) | None => return,
        };
        self.timeline.hold(node.into(), now, chip, due);
        let is_starved = self.starved.is_some_and(|at| now < at + secs(1));
        self.timeline.band(now, is_starved.then_some(("out of threads", Hue::Violation)));
    }

    fn figure(&self, it: &CircuitBreaker, cluster: &Cluster) -> Figure {
        let classes = vec![
            solid("succeeded|ok", Hue::Good),
            solid("failed", Hue::Bad),
            solid("failed fast|stopped", Hue::Quiet),
            solid(if it.breaker { "extra probes" } else { "sent anyway" }, Hue::Violation),
        ];
        let lanes = vec![
            Lane::new(THE_CALLER, if it.breaker { "circuit" } else { "no breaker" }),
            Lane::new(LaneId(THE_CALLER, 1), "calls").with(Chart::arrivals(classes, &self.calls)),
            Lane::new(THE_DEPENDENCY, cluster.name(THE_DEPENDENCY)),
        ];
        let timeline = self.timeline.show(lanes, axis(cluster.now));
        Figure::new("The circuit and its calls", timeline, sentence(it, cluster))
            .and("The caller's threads", self.pool(it, cluster))
    }
}

impl Circuit {
    fn observe_calls(
        &mut self,
        it: &CircuitBreaker,
        caller: &Caller,
        cluster: &Cluster,
        step: &Step<CircuitBreaker>,
    ) {
        let (now, state) = (cluster.now, caller.breaker.last_state());
        let has_succeeded = matches!(step.received(), Some((_, Message::CallResponse(_, true))));
        let (mut errors, mut made) = (0, Vec::new());
        for (_, message) in step.sent() {
            match *message {
                Message::Response(_, Answer::Fallback | Answer::Failed) => errors += 1,
                Message::Response(_, Answer::TurnedAway) => {
                    let is_page =
                        matches!(step.received(), Some((_, Message::Request { order: false, .. })));
                    self.rejected.count(now, is_page.into(), BIN);
                    self.starved = fault(cluster).filter(|_| is_page).map(|_| now).or(self.starved);
                }
                Message::Call { number, .. } => made.push(number),
                _ => {}
            }
        }
        let has_changed = caller.breaker.generation() != self.generation.0;
        if let Some(number) = caller.trail.ended {
            errors -= i32::from(!has_succeeded);
            if !self.unprotected.contains(&number) {
                self.calls.count(now, if has_succeeded { SUCCEEDED } else { FAILED }, BIN);
            }
            if has_changed && !it.generations && number <= self.generation.1 {
                self.timeline.mark(
                    THE_CALLER.into(),
                    now,
                    solid("stale result counted|stale result", Hue::Violation),
                );
            }
        }
        (0..errors).for_each(|_| self.calls.count(now, FAILED_FAST, BIN));
        if has_changed {
            let last = cluster.disk(THE_CALLER).counter.saturating_sub(made.len() as u32);
            self.generation = (caller.breaker.generation(), last);
        }
        for number in made {
            if state == State::Open
                || state == State::HalfOpen && number > self.generation.1 + u32::from(it.probes)
            {
                self.calls.count(now, UNPROTECTED, BIN);
                self.unprotected.push(number);
            }
        }
        self.unprotected.retain(|it| Some(*it) != caller.trail.ended);
        // Calls that a crash has ended go too, since there are no more open calls than threads.
        self.unprotected.drain(..self.unprotected.len().saturating_sub(it.threads.into()));
    }

    fn pool(&self, it: &CircuitBreaker, cluster: &Cluster) -> Content {
        let name = cluster.name(THE_CALLER);
        let is_blocked = fault(cluster).is_some();
        let body = |job: &Job| Body {
            key: u64::from(job.user.0) << 32 | u64::from(job.number),
            class: u8::from(job.order)
                + u8::from(job.call.is_some() && is_blocked || is_stuck(it, cluster, job)),
            letter: if job.order { "O" } else { "P" },
        };
        let row = caller(cluster).map_or_else(
            || idle(THE_CALLER, name, it.threads),
            |caller| {
                let [orders, pages, ..] = self.rejected.since(cluster.now - RECENT);
                let notice = match (stuck(it, caller, cluster), pages, orders) {
                    (stuck @ 1.., ..) => Some(solid(
                        format!("{stuck} stuck, no timeout|{stuck} stuck"),
                        Hue::Violation,
                    )),
                    (_, 1.., _) if is_blocked => Some(solid(
                        format!("no thread left, pages rejected: {pages}|pages rejected"),
                        Hue::Violation,
                    )),
                    (_, 0, 0) => None,
                    _ => Some(solid(format!("{} rejected", pages + orders), Hue::Bad)),
                };
                Row { notice, ..row(THE_CALLER, name, &caller.pool, &body) }
            },
        );
        let classes = vec![
            solid("page", Hue::Leading),
            solid("order", Hue::Series(2)),
            solid("blocked by the dependency|blocked", Hue::Bad),
        ];
        Content::Pools(Pools { rows: vec![row], classes })
    }
}

fn caller<'a>(cluster: &'a Cluster) -> Option<&'a Caller> {
    match cluster.node(THE_CALLER)? {
        Node::Caller(caller) => Some(caller),
        Node::Dependency(_) | Node::User(_) => None,
    }
}

/// What is wrong with the dependency, as the rest of a sentence about it.
fn fault(cluster: &Cluster) -> Option<&'static str> {
    silence(cluster, THE_CALLER, THE_DEPENDENCY).or(match cluster.node(THE_DEPENDENCY) {
        Some(Node::Dependency(it)) if it.health == Health::Slow => Some("is slow"),
        Some(Node::Dependency(it)) if it.health == Health::Failing => Some("is failing"),
        _ => None,
    })
}

/// Whether a thread waits for a call that a timeout would have ended.
fn is_stuck(it: &CircuitBreaker, cluster: &Cluster, job: &Job) -> bool {
    job.call
        .is_some_and(|call| !it.timeouts && call.began + it.timeout < cluster.monotonic(THE_CALLER))
}

fn stuck(it: &CircuitBreaker, caller: &Caller, cluster: &Cluster) -> usize {
    caller.pool.busy().filter(|busy| is_stuck(it, cluster, busy.1)).count()
}

fn sentence(it: &CircuitBreaker, cluster: &Cluster) -> String {
    let outage = outage(cluster, THE_CALLER, it.users);
    let (Some(caller), None) = (caller(cluster), &outage) else {
        return outage.unwrap_or_default();
    };
    let [name, dependency] = [THE_CALLER, THE_DEPENDENCY].map(|it| cluster.name(it));
    let cause = format!("{dependency} {}", fault(cluster).unwrap_or("is healthy"));
    let (counts, busy) = (caller.breaker.counts(), caller.pool.busy().count());
    match caller.breaker.last_state() {
        _ if stuck(it, caller, cluster) > 0 => format!(
            "Without a timeout, {name} keeps waiting for {dependency}, and the breaker sees no failure"
        ),
        _ if caller.pool.is_exhausted() => format!(
            "{cause}, and {name} has all {busy} of its threads busy: pages have to wait too"
        ),
        State::Open if it.breaker => {
            format!("{cause}; the circuit is open, so calls fail fast until the reset timeout")
        }
        State::Open => format!("{cause}; a breaker would be open by now, but {name} keeps calling"),
        State::HalfOpen => format!(
            "The circuit is half-open: {} of the {} probes that close it have succeeded",
            counts.consecutive_successes, it.probes
        ),
        State::Closed if fault(cluster).is_none() => {
            "The circuit is closed, so every call goes through".into()
        }
        State::Closed if it.trip == Policy::Consecutive => format!(
            "{cause}, but the circuit is still closed: it has seen {} of the {} failures that open it",
            counts.consecutive_failures, it.failures
        ),
        State::Closed => format!(
            "{cause}, but the circuit stays closed until {} of the last {} calls have failed",
            it.rate, it.window
        ),
    }
}
