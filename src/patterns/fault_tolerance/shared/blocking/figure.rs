//! The figure of blocking services. Each pool is a row of threads with its queue, in which a request has the colour of
//! its kind, or is shown as blocked or timed out. Below the pools are the responses that users get.
//!
//! `observe` counts responses and rejections as the run goes. The rest draws the rows, their labels and the caption
//! from those counts and from the current state. A `kind` of request is an index into [`Blocking::WANTED`].
//! In a label, `|` separates shorter versions for when there is little room.

use super::liveness::{path, services};
use super::*;
use common::breaker::State;
use common::pool_figure::{BIN, RECENT, axis, idle, outage, row, silence, solid};
use kernel::prose::noun;
use pattern::figure::chart::{Arrivals, Chart};
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};

/// How a pattern's threads are shown.
pub(crate) trait Shown: Blocking {
    /// The letter for each kind of request.
    const LETTERS: &'static [&'static str];

    /// The number of services whose pools are shown, from the first on.
    fn services_shown(&self) -> u16;
}

// The classes of responses, and those of rejections. A request is crowded out if it is rejected because other kinds
// hold the threads, although its own dependencies work.
const SERVED: usize = 0;
const FAILED: usize = 1;
const OVERLOAD: usize = 0;
const CROWDED_OUT: usize = 1;

#[derive(Clone, Default)]
pub(crate) struct ThreadPools {
    /// For each kind of request: the responses to users, and the rejections at the first service.
    responses: [Arrivals; 3],
    rejections: [Arrivals; 3],
    /// When the first service last began a request that had timed out.
    wasted_at: Option<Time>,
    /// How many requests of each user had ended at its last event.
    ended: Vec<u32>,
}

/// A pool of a running service.
struct PoolRow<'a> {
    id: NodeId,
    service: &'a Service,
    pool: &'a Pool<Job>,
    /// The kinds of request that it serves.
    kinds: Vec<u8>,
}

impl<P: Shown> Illustrator<P> for ThreadPools {
    fn observe(&mut self, params: &P, cluster: &Cluster<P>, step: &Step<P>) {
        let now = cluster.now;
        match cluster.node(step.node) {
            Some(Node::User(user)) => {
                // The users follow the services, and the kinds of request are dealt out to them in turn.
                let index = usize::from(step.node.0 - services(params));
                self.ended.resize(self.ended.len().max(index + 1), 0);
                if user.served + user.failed > self.ended[index] {
                    let class = if user.is_failing { FAILED } else { SERVED };
                    self.responses[index % P::WANTED.len()].count(now, class, BIN);
                }
                self.ended[index] = user.served + user.failed;
            }
            Some(Node::Service(service)) if step.node == FIRST && step.event.is_some() => {
                let event = service.last_event.0;
                if let Some(kind) = event.rejected {
                    let is_victim =
                        event.crowded_out && fault(params, cluster, FIRST, kind).is_none();
                    let class = if is_victim { CROWDED_OUT } else { OVERLOAD };
                    self.rejections[usize::from(kind)].count(now, class, BIN);
                }
                if event.in_vain {
                    self.wasted_at = Some(now);
                }
            }
            Some(Node::Service(_)) | None => {}
        }
    }

    fn figure(&self, params: &P, cluster: &Cluster<P>) -> Figure {
        let classes = || vec![solid("served", Hue::Good), solid("failed", Hue::Bad)];
        let lanes = kinds::<P>().map(|kind| {
            let chart = Chart::arrivals(classes(), &self.responses[usize::from(kind)]);
            Lane::new(LaneId(FIRST, u32::from(kind) + 1), P::WANTED[usize::from(kind)]).with(chart)
        });
        let responses = Timeline::default().show(collect(lanes), axis(cluster.now));
        Figure::new(
            "Thread pools and queues",
            self.pools(params, cluster),
            caption(params, cluster),
        )
        .and("Responses to users", responses)
    }
}

impl ThreadPools {
    pub(crate) fn pools<P: Shown>(&self, params: &P, cluster: &Cluster<P>) -> Content {
        let mut rows = Vec::new();
        for id in (0..params.services_shown()).map(NodeId) {
            let declared = params.pools(id);
            for (index, &(name, size, _)) in declared.iter().enumerate() {
                let label = match (params.services_shown(), declared.len()) {
                    (1, 1) => "shared pool".into(),
                    (1, _) => P::WANTED[index].into(),
                    (_, 1) => cluster.name(id).into(),
                    _ => format!("{}: {name}|{name}", cluster.name(id)),
                };
                let Some(service) = Service::of(cluster, id) else {
                    rows.push(idle(id, &label, size));
                    continue;
                };
                let kinds =
                    collect(kinds::<P>().filter(|kind| params.terms(id, *kind).pool == index));
                let shown = PoolRow { id, service, pool: &service.pools[index], kinds };
                rows.push(Row {
                    state: state(params, cluster, &shown),
                    notice: self.notice(params, cluster, &shown),
                    ..row(id, &label, shown.pool, &|job| body(params, cluster, id, job))
                });
            }
        }
        Content::Pools(Pools { rows, classes: legend(params) })
    }

    /// The worst that has recently happened at a pool.
    fn notice<P: Shown>(&self, params: &P, cluster: &Cluster<P>, shown: &PoolRow) -> Option<Chip> {
        let PoolRow { id, pool, .. } = *shown;
        // Only the first service's rejections and responses are counted.
        let counted: &[u8] = if id == FIRST { &shown.kinds } else { &[] };
        let kinds = || counted.iter().map(|kind| usize::from(*kind));
        let since = cluster.now - RECENT;
        let rejections = |kind: usize, class: usize| self.rejections[kind].since(since)[class];
        let running = || pool.busy().map(|(_, job)| job);
        // A request that is still here although its caller has had a response has timed out without a cancellation.
        let timed_out = running().chain(pool.waiting()).filter(|job| job.is_answered).count();
        let stuck = running().filter(|job| is_stuck(params, cluster, id, job)).count();
        let has_wasted = self.wasted_at.is_some_and(|at| cluster.now < at + ms(500));
        let is_unbounded = pool.room() == u16::MAX;

        let text = if let Some(kind) = kinds().find(|kind| rejections(*kind, CROWDED_OUT) > 0) {
            let count = rejections(kind, CROWDED_OUT);
            let name = P::WANTED[kind];
            let rejected = format!("{count} {} rejected", noun(count, name));
            match pool.is_exhausted() {
                true => format!("no thread left: {rejected}|{rejected}|{name}s fail|rejecting"),
                false => format!("{rejected} in the last {RECENT}|{rejected}|{count} rejected"),
            }
        } else if timed_out > 0 {
            format!("{timed_out} timed out, not cancelled|{timed_out} timed out")
        } else if has_wasted && kinds().any(|kind| self.responses[kind].since(since)[FAILED] > 0) {
            "worked for users who had left|wasted work".into()
        } else if stuck > 0 {
            format!("{stuck} stuck, no timeout|{stuck} stuck")
        } else if is_unbounded && pool.waiting().len() > pool.size().into() {
            format!("unbounded queue: {0} waiting|{0} waiting", pool.waiting().len())
        } else {
            // These rejections are what a bounded pool is for, so they are not shown as a violation.
            let rejected: u32 = kinds().map(|kind| rejections(kind, OVERLOAD)).sum();
            let text = format!("{rejected} rejected in the last {RECENT}|{rejected} rejected");
            return (rejected > 0).then(|| solid(text, Hue::Bad));
        };
        Some(solid(text, Hue::Violation))
    }
}

/// The classes of requests: one for each kind, then blocked, then timed out.
fn legend<P: Shown>(params: &P) -> Vec<Chip> {
    let names = P::WANTED.iter().zip(P::LETTERS).map(|(name, letter)| match *letter {
        "" => name.to_string(),
        _ => format!("{name} ({letter})|{name}"),
    });
    let hues = [Hue::Leading, Hue::Series(2), Hue::Series(4)];
    let mut classes = collect(names.zip(hues).map(|(name, hue)| solid(name, hue)));
    let timed_out = if params.terms(FIRST, 0).cancels { "" } else { "timed out" };
    classes
        .extend([solid("blocked", Hue::Bad), Chip::new(timed_out, Hue::Violation, Fill::Dashed)]);
    classes
}

/// A request, with its class in the [`legend`].
fn body<P: Shown>(params: &P, cluster: &Cluster<P>, id: NodeId, job: &Job) -> Body {
    let kind = job.request.kind;
    let is_blocked =
        fault(params, cluster, id, kind).is_some() || is_stuck(params, cluster, id, job);
    let class = match (job.is_answered, is_blocked) {
        (false, false) => kind,
        (false, true) => P::WANTED.len() as u8,
        (true, _) => P::WANTED.len() as u8 + 1,
    };
    Body { key: job.id.into(), class, letter: P::LETTERS[usize::from(kind)] }
}

/// The state of a pool: that of its service, or else of its circuit, or else of its dependency.
fn state<P: Shown>(params: &P, cluster: &Cluster<P>, shown: &PoolRow) -> Option<Chip> {
    let PoolRow { id, service, ref kinds, .. } = *shown;
    if service.is_slow {
        return Some(solid("hangs", Hue::Bad));
    }
    if let Some((_, is_obeyed)) = kinds.iter().find_map(|kind| params.terms(id, *kind).breaker) {
        match (service.circuit(), is_obeyed) {
            (State::Open, true) => return Some(solid("circuit open|open", Hue::Trying)),
            (State::HalfOpen, true) => {
                return Some(solid("circuit half-open|half-open", Hue::Trying));
            }
            (State::Open, false) => {
                return Some(solid("no circuit breaker|no breaker", Hue::Violation));
            }
            _ => {}
        }
    }
    // If the dependency has a row, that row says what is wrong with it.
    if params.services_shown() > 1 {
        let is_held_up =
            |kind| service.busy_with(kind) > 0 && fault(params, cluster, id, kind).is_some();
        let next = params.terms(id, *kinds.iter().find(|kind| is_held_up(**kind))?).next?;
        return Some(solid(format!("waits for {}|waiting", cluster.name(next)), Hue::Trying));
    }
    let (faulty, reason) = kinds.iter().find_map(|kind| fault(params, cluster, id, *kind))?;
    let name = if kinds.len() > 1 { cluster.name(faulty) } else { "dependency" };
    Some(solid(format!("{name} {reason}|{}", reason.trim_start_matches("is ")), Hue::Bad))
}

/// Says which service is faulty, if any, and how the threads of the first service fare.
pub(crate) fn caption<P: Shown>(params: &P, cluster: &Cluster<P>) -> String {
    let users = cluster.ids().count() as u16 - services(params);
    if let Some(outage) = outage(cluster, FIRST, users) {
        return outage;
    }
    let Some(first) = Service::of(cluster, FIRST) else { return String::new() };
    let name = cluster.name(FIRST);
    let threads: u16 = first.pools.iter().map(|pool| pool.size()).sum();
    let free = usize::from(threads) - first.running().count();
    // A breaker that is switched off still opens, for the checks.
    let is_obeyed = |kind| matches!(params.terms(FIRST, kind).breaker, Some((_, true)));
    let fails_fast = |kind| is_obeyed(kind) && first.circuit() == State::Open;

    for kind in kinds::<P>() {
        let Some((faulty, reason)) = fault(params, cluster, FIRST, kind) else { continue };
        let cause = format!("{} {reason}", cluster.name(faulty));
        let blocked = first.busy_with(kind);
        return if fails_fast(kind) {
            format!(
                "{cause}; {name} has opened its circuit, so new calls fail fast and hold no thread"
            )
        } else if free == 0 {
            format!(
                "{cause}, and {name} has no thread left: {blocked} of its {threads} are blocked"
            )
        } else {
            format!(
                "{cause}, and {name} has {blocked} of its {threads} threads blocked, and {free} free"
            )
        };
    }

    let stuck = first.running().filter(|job| is_stuck(params, cluster, FIRST, job)).count();
    let trouble = if stuck > 0 {
        &format!("has no timeout, and {stuck} of its threads still wait for a response")
    } else if first.running().any(|job| job.is_answered) {
        "is busy with requests that have already timed out"
    } else if free == 0 {
        "has no free thread"
    } else if kinds::<P>().any(fails_fast) {
        "keeps its circuit open until the reset timeout"
    } else {
        return format!(
            "All services respond, and {name} has {free} of its {threads} threads free"
        );
    };
    format!("All services are up, but {name} {trouble}")
}

/// Whether a thread waits without a timeout, although its user has given up.
fn is_stuck<P: Blocking>(params: &P, cluster: &Cluster<P>, id: NodeId, job: &Job) -> bool {
    let has_timeout = params.terms(id, job.request.kind).timeout.is_some();
    job.is_calling && !has_timeout && job.deadline.0 < cluster.monotonic(id)
}

fn kinds<P: Blocking>() -> impl Iterator<Item = u8> {
    0..P::WANTED.len() as u8
}

/// The first service that holds up a kind of request, from `first` on, and what is wrong with it.
fn fault<P: Blocking>(
    params: &P,
    cluster: &Cluster<P>,
    first: NodeId,
    kind: u8,
) -> Option<(NodeId, &'static str)> {
    let mut caller = first;
    path(params, first, kind).into_iter().find_map(|id| {
        let hangs = Service::of(cluster, id).is_some_and(|service| service.is_slow);
        let reason = silence(cluster, caller, id).or(hangs.then_some("hangs"));
        caller = id;
        Some((id, reason?))
    })
}
