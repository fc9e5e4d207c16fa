//! The figure of services whose threads wait for others: their pools, and what becomes of their users' requests.

use super::{Blocking, Circuit, FIRST, Job, Node, Service};
use common::pool::PoolExt;
use common::pool_figure::{BIN, RECENT, axis, idle, outage, row, silence, solid};
use kernel::prose::noun;
use pattern::figure::chart::{Arrivals, Chart};
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::timeline::{Lane, LaneId, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// How a pattern's threads are shown.
pub(crate) trait Shown: Blocking {
    /// The letter of each of [`Blocking::WANTED`].
    const LETTERS: &'static [&'static str];

    /// The number of services whose pools are shown, and the number of users.
    fn shown(&self) -> (u16, u16);
}

/// The classes of bodies that follow those of [`Blocking::WANTED`].
const BLOCKED: u8 = 0;
const ABANDONED: u8 = 1;

#[derive(Clone, Default)]
pub(crate) struct ThreadPools {
    /// For each kind of request: those that were served, and those that failed.
    outcomes: [Arrivals; 3],
    /// For each kind: those that the first service rejected, and those that other kinds crowded out.
    rejections: [Arrivals; 3],
    /// When the first service last began a request that had timed out.
    wasted: Option<Time>,
    /// What each user had counted at its last event.
    counted: Vec<(u32, u32)>,
}

impl<P: Shown> Illustrator<P> for ThreadPools {
    fn observe(&mut self, it: &P, cluster: &Cluster<P>, step: &Step<P>) {
        match cluster.node(step.node) {
            Some(Node::User(user)) => {
                let users = usize::from(it.shown().1);
                let first = cluster.ids().next_back().map_or(0, |last| last.index() + 1 - users);
                let index = step.node.index() - first;
                self.counted.resize(users, (0, 0));
                let before =
                    std::mem::replace(&mut self.counted[index], (user.served, user.failed));
                if user.served > before.0 || user.failed > before.1 {
                    self.outcomes[index % P::WANTED.len()].count(
                        cluster.now,
                        user.failing.into(),
                        BIN,
                    );
                }
            }
            Some(Node::Service(service)) if step.node == FIRST && step.event.is_some() => {
                if let Some(wanted) = service.rejected.0 {
                    // A request is a victim if its own dependencies work.
                    let is_victim = service.trail.0.crowded_out
                        && culprit(it, cluster, FIRST, wanted).is_none();
                    self.rejections[usize::from(wanted)].count(cluster.now, is_victim.into(), BIN);
                }
                self.wasted = service.trail.0.in_vain.then_some(cluster.now).or(self.wasted);
            }
            Some(Node::Service(_)) | None => {}
        }
    }

    fn figure(&self, it: &P, cluster: &Cluster<P>) -> Figure {
        let classes = || vec![solid("served", Hue::Good), solid("failed", Hue::Bad)];
        let lanes = (1..).zip(P::WANTED).zip(&self.outcomes).map(|((number, name), outcomes)| {
            Lane::new(LaneId(FIRST, number), *name).with(Chart::arrivals(classes(), outcomes))
        });
        let outcomes = Timeline::default().show(collect(lanes), axis(cluster.now));
        Figure::new("Thread pools and queues", self.pools(it, cluster), self.sentence(it, cluster))
            .and("Responses to users", outcomes)
    }
}

impl ThreadPools {
    /// The pools of the services.
    pub(crate) fn pools<P: Shown>(&self, it: &P, cluster: &Cluster<P>) -> Content {
        let hues = [Hue::Leading, Hue::Series(2), Hue::Series(4)];
        let names = P::WANTED.iter().zip(P::LETTERS).map(|(name, letter)| match *letter {
            "" => name.to_string(),
            _ => format!("{name} ({letter})|{name}"),
        });
        let mut classes = collect(names.zip(hues).map(|(name, hue)| solid(name, hue)));
        classes.push(solid("blocked", Hue::Bad));
        let cancels = it.terms(FIRST, 0).cancels;
        classes.push(Chip::new(
            if cancels { "" } else { "timed out" },
            Hue::Violation,
            Fill::Dashed,
        ));
        let mut rows = Vec::new();
        for id in (0..it.shown().0).map(NodeId) {
            let (declared, name) = (it.pools(id), cluster.name(id));
            let is_blocked =
                collect(kinds::<P>().map(|wanted| culprit(it, cluster, id, wanted).is_some()));
            let body = |job: &Job| {
                let (wanted, others) = (job.request.wanted, P::WANTED.len() as u8);
                let class = match job.answered {
                    true => others + ABANDONED,
                    false if is_blocked[usize::from(wanted)] || is_stuck(it, cluster, id, job) => {
                        others + BLOCKED
                    }
                    false => wanted,
                };
                Body { key: job.id.into(), class, letter: P::LETTERS[usize::from(wanted)] }
            };
            for (index, &(pool, size, _)) in declared.iter().enumerate() {
                let wanted = collect(kinds::<P>().filter(|kind| it.terms(id, *kind).pool == index));
                let label = match (it.shown().0, declared.len()) {
                    (1, 1) => "shared pool".into(),
                    (1, _) => P::WANTED[index].into(),
                    (_, 1) => name.into(),
                    _ => format!("{name}: {pool}|{pool}"),
                };
                rows.push(Service::of(cluster, id).map_or_else(
                    || idle(id, &label, size),
                    |service| Row {
                        state: state(it, cluster, (id, service), &wanted),
                        notice: self.notice(it, cluster, (id, service), (index, &wanted)),
                        ..row(id, &label, &service.pools[index], &body)
                    },
                ));
            }
        }
        Content::Pools(Pools { rows, classes })
    }

    /// What has gone wrong at a pool, which serves these kinds of request.
    fn notice<P: Shown>(
        &self,
        it: &P,
        cluster: &Cluster<P>,
        (id, service): (NodeId, &Service),
        (index, wanted): (usize, &[u8]),
    ) -> Option<Chip> {
        let pool = &service.pools[index];
        let recent = |kind: &u8| self.rejections[usize::from(*kind)].since(cluster.now - RECENT);
        let own = if id == FIRST { wanted } else { &[] };
        let abandoned =
            pool.busy().map(|it| it.1).chain(pool.waiting()).filter(|it| it.answered).count();
        let stuck = pool.busy().filter(|busy| is_stuck(it, cluster, id, busy.1)).count();
        let text = if let Some(kind) = own.iter().find(|it| recent(it)[1] > 0) {
            let (count, name) = (recent(kind)[1], P::WANTED[usize::from(*kind)]);
            let rejected = format!("{count} {} rejected", noun(count, name));
            match pool.is_exhausted() {
                true => format!("no thread left: {rejected}|{rejected}|{name}s fail|rejecting"),
                false => format!("{rejected} in the last {RECENT}|{rejected}|{count} rejected"),
            }
        } else if abandoned > 0 {
            format!("{abandoned} timed out, not cancelled|{abandoned} timed out")
        } else if self.wasted.is_some_and(|at| cluster.now < at + ms(500))
            && own
                .iter()
                .any(|it| self.outcomes[usize::from(*it)].since(cluster.now - RECENT)[1] > 0)
        {
            "worked for users who had left|wasted work".into()
        } else if stuck > 0 {
            format!("{stuck} stuck, no timeout|{stuck} stuck")
        } else if pool.room() == u16::MAX && pool.waiting().len() > pool.size().into() {
            format!("unbounded queue: {0} waiting|{0} waiting", pool.waiting().len())
        } else {
            let rejected: u32 = own.iter().map(|it| recent(it)[0]).sum();
            let text = format!("{rejected} rejected in the last {RECENT}|{rejected} rejected");
            return (rejected > 0).then(|| solid(text, Hue::Bad));
        };
        Some(solid(text, Hue::Violation))
    }

    /// What matters most about the services now.
    pub(crate) fn sentence<P: Shown>(&self, it: &P, cluster: &Cluster<P>) -> String {
        let (name, outage) = (cluster.name(FIRST), outage(cluster, FIRST, it.shown().1));
        let (Some(first), None) = (Service::of(cluster, FIRST), &outage) else {
            return outage.unwrap_or_default();
        };
        let threads: u16 = first.pools.iter().map(|it| it.size()).sum();
        let busy: usize = kinds::<P>().map(|it| first.busy_with(it)).sum();
        let fault = kinds::<P>().find_map(|kind| Some((kind, culprit(it, cluster, FIRST, kind)?)));
        // A breaker that is switched off still counts, for the checks.
        let obeys = |kind| it.terms(FIRST, kind).breaker.is_some_and(|(_, obeys)| obeys);
        let is_open = kinds::<P>().any(obeys)
            && first.breaker.as_ref().is_some_and(|it| it.last_state() == Circuit::Open);
        let Some((kind, (id, why))) = fault else {
            let jobs = || first.pools.iter().flat_map(|it| it.busy()).map(|it| it.1);
            let stuck = jobs().filter(|job| is_stuck(it, cluster, FIRST, job)).count();
            return match busy == usize::from(threads) {
                _ if stuck > 0 => format!(
                    "All services are up, but {name} has no timeout, and {stuck} of its threads still wait for a response"
                ),
                _ if jobs().any(|it| it.answered) => format!(
                    "All services are up, but {name} is busy with requests that have already timed out"
                ),
                true => format!("All services are up, but {name} has no free thread"),
                false if is_open => format!(
                    "All services are up, but {name} keeps its circuit open until the reset timeout"
                ),
                false => format!(
                    "All services respond, and {name} has {} of its {threads} threads free",
                    usize::from(threads) - busy
                ),
            };
        };
        let (cause, blocked) = (format!("{} {why}", cluster.name(id)), first.busy_with(kind));
        if is_open && obeys(kind) {
            format!(
                "{cause}; {name} has opened its circuit, so new calls fail fast and hold no thread"
            )
        } else if busy == usize::from(threads) {
            format!(
                "{cause}, and {name} has no thread left: {blocked} of its {threads} are blocked"
            )
        } else {
            format!(
                "{cause}, and {name} has {blocked} of its {threads} threads blocked, and {} free",
                usize::from(threads) - busy
            )
        }
    }
}

/// Whether a thread waits without a timeout, although its user has given up.
fn is_stuck<P: Blocking>(it: &P, cluster: &Cluster<P>, id: NodeId, job: &Job) -> bool {
    job.waits
        && job.until.0 < cluster.monotonic(id)
        && it.terms(id, job.request.wanted).timeout.is_none()
}

fn kinds<P: Blocking>() -> impl Iterator<Item = u8> {
    0..P::WANTED.len() as u8
}

/// The first service that holds up a kind of request, from this one on, and what is wrong with it.
fn culprit<P: Blocking>(
    it: &P,
    cluster: &Cluster<P>,
    first: NodeId,
    wanted: u8,
) -> Option<(NodeId, &'static str)> {
    let mut calls = std::iter::successors(Some((first, first)), |(_, id)| {
        Some((*id, it.terms(*id, wanted).next?))
    });
    calls.find_map(|(caller, id)| {
        let hangs = Service::of(cluster, id).is_some_and(|it| it.slow).then_some("hangs");
        Some((id, silence(cluster, caller, id).or(hangs)?))
    })
}

/// The state of a pool, which serves these kinds of request: that of its service, its circuit or its dependency.
fn state<P: Shown>(
    it: &P,
    cluster: &Cluster<P>,
    (id, service): (NodeId, &Service),
    wanted: &[u8],
) -> Option<Chip> {
    let breaker = wanted.iter().find_map(|kind| it.terms(id, *kind).breaker);
    match (breaker, service.breaker.as_ref().map(|it| it.last_state())) {
        _ if service.slow => Some(solid("hangs", Hue::Bad)),
        (Some((_, true)), Some(Circuit::Open)) => Some(solid("circuit open|open", Hue::Trying)),
        (Some((_, true)), Some(Circuit::HalfOpen)) => {
            Some(solid("circuit half-open|half-open", Hue::Trying))
        }
        (Some((_, false)), Some(Circuit::Open)) => {
            Some(solid("no circuit breaker|no breaker", Hue::Violation))
        }
        _ if it.shown().0 > 1 => {
            let is_held_up = |kind: &&u8| {
                service.busy_with(**kind) > 0 && culprit(it, cluster, id, **kind).is_some()
            };
            let next = it.terms(id, *wanted.iter().find(is_held_up)?).next?;
            Some(solid(format!("waits for {}|waiting", cluster.name(next)), Hue::Trying))
        }
        _ => {
            let (id, why) = wanted.iter().find_map(|kind| culprit(it, cluster, id, *kind))?;
            let who = if wanted.len() > 1 { cluster.name(id) } else { "dependency" };
            Some(solid(format!("{who} {why}|{}", why.trim_start_matches("is ")), Hue::Bad))
        }
    }
}
