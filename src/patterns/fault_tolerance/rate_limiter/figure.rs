//! The figure of rate limiters: one of them over time, with its tokens or windows, and the latest decisions of all.
//! The one is the first that has admitted far too much, or else the token bucket.

use super::message::Message;
use super::{
    Algorithms, FIXED_WINDOW, GATEWAY, GCRA, LEAKY_BUCKET, Node, ROLES, RateLimiter,
    SLIDING_COUNTER, SLIDING_LOG, TOKEN_BUCKET,
};
use common::pool_figure::{idle, outage, silence, solid};
use pattern::figure::cause::with_cause;
use pattern::figure::chart::{Arrivals, Chart, Curve};
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::timeline::{Entry, Lane, LaneId, Shape, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;
use std::collections::VecDeque;

type Cluster<'a> = pattern::declare::Cluster<'a, RateLimiter>;

/// The number of decisions that are shown of each limiter.
const DECISIONS: usize = 40;
/// The most windows that the axis has.
const WINDOWS: u64 = 6;

/// The classes of decisions.
const ADMITTED: u8 = 0;
const REJECTED: u8 = 1;
const EXCESS: u8 = 2;

#[derive(Clone, Default)]
pub(super) struct Decisions {
    /// By role. All gateways are one limiter.
    limiters: [Limiter; GATEWAY as usize + 1],
    tokens: Curve,
    /// When the token bucket was last seen running, and its thousandths of tokens then.
    level: Option<(Time, u64)>,
}

#[derive(Clone, Default)]
struct Limiter {
    arrivals: Arrivals,
    /// The classes of its latest decisions.
    latest: VecDeque<u8>,
    decided: u64,
    /// When it admitted the requests of the last window's length, up to a few times its limit.
    admitted: VecDeque<Time>,
    /// The start of each of its latest windows, and how many requests it has admitted in it.
    windows: VecDeque<(Time, u32)>,
    /// When it last admitted far too many: the first, the last, and their number.
    spike: Option<(Time, Time, usize)>,
    /// When it last lost its counts, which for the gateways are in the store.
    crashed: Option<Time>,
    /// When a gateway last admitted a request that the store had not counted.
    failed_open: Option<Time>,
}

impl Illustrator<RateLimiter> for Decisions {
    fn observe(&mut self, it: &RateLimiter, cluster: &Cluster, step: &Step<RateLimiter>) {
        let (node, now, gateway) = (step.node, cluster.now, node_of(it, GATEWAY));
        let role = if node < gateway { node.0 as u8 } else { GATEWAY };
        if cluster.node(node).is_none() && (node < gateway || node == store(it) && it.gateways > 0)
        {
            self.limiters[usize::from(role)].crashed = Some(now);
        }
        if role == TOKEN_BUCKET {
            refill(it, &mut self.tokens, self.level, now);
            let level = match cluster.node(node) {
                Some(Node::Limiter(limiter)) => limiter.tokens(it, cluster.clock(node)),
                _ => None,
            };
            self.level = level.map(|it| (now, it));
            self.tokens.line_to(now, (level.unwrap_or(0) / 1_000) as u32, it.window * WINDOWS);
        }
        for (_, message) in step.sent() {
            let limiter = &mut self.limiters[usize::from(role)];
            let class = match message {
                Message::Admitted(_) => {
                    let clock = cluster.clock(if role == GATEWAY { store(it) } else { node });
                    let counted = match cluster.node(node) {
                        Some(Node::Gateway(gateway)) => gateway.admits,
                        _ => None,
                    };
                    limiter.failed_open =
                        (counted == Some(None)).then_some(now).or(limiter.failed_open);

                    // The store may have counted it in a window that has ended since.
                    let late = counted
                        .flatten()
                        .map_or(0, |window| it.window_at(clock).saturating_sub(window));
                    limiter.admit(
                        it,
                        role,
                        now,
                        now - Duration(clock.0 % it.window.0) - it.window * late,
                    )
                }
                Message::Rejected(_) => REJECTED,
                _ => continue,
            };
            limiter.arrivals.count(now, (class == REJECTED).into(), Duration(it.window.0 / 10));
            limiter.decided += 1;
            limiter.latest.push_back(class);
            limiter.latest.drain(..limiter.latest.len().saturating_sub(DECISIONS));
        }
    }

    fn figure(&self, it: &RateLimiter, cluster: &Cluster) -> Figure {
        let now = cluster.now;
        let windows = [2, 4]
            .into_iter()
            .find(|count| now.0 < it.window.0 * count / 10 * 9)
            .unwrap_or(WINDOWS);
        let spike = |role: u8| {
            self.limiters[usize::from(role)].spike.filter(|spike| now < spike.1 + it.window * 3)
        };
        let role =
            roles(it).find(|it| spike(*it).is_some()).or(roles(it).next()).unwrap_or(GATEWAY);
        let (limiter, node) = (&self.limiters[usize::from(role)], node_of(it, role));
        let classes = vec![solid("admitted", Hue::Good), solid("rejected", Hue::Bad)];
        let mut lanes = vec![
            Lane::new(LaneId(node, 1), "requests")
                .with(Chart::arrivals(classes, &limiter.arrivals)),
        ];
        let mut timeline = Timeline::default();
        if role == TOKEN_BUCKET {
            let mut tokens = self.tokens.clone();
            refill(it, &mut tokens, self.level, now);
            let chart = Chart::curves(vec![(Chip::new("", Hue::Leading, Fill::Light), tokens)]);
            lanes.push(
                Lane::new(node, "tokens")
                    .with(chart.threshold(it.burst.into(), format!("burst {}", it.burst))),
            );
        } else if matches!(role, FIXED_WINDOW | SLIDING_COUNTER | GATEWAY) {
            let lane = LaneId::from(if role == GATEWAY { store(it) } else { node });
            lanes.push(Lane::new(lane, if role == GATEWAY { "store" } else { "windows" }));
            for &(from, count) in &limiter.windows {
                let hue = if count > it.limit.into() { Hue::Violation } else { Hue::Leading };
                let chip = Chip::new(
                    format!("{count} of {0} admitted|{count} of {0}|{count}", it.limit),
                    hue,
                    Fill::Light,
                );
                timeline.add(Entry { shape: Shape::Bar(lane), from, to: from + it.window, chip });
            }
        }
        let mut sentence = self.sentence(it, cluster);
        if let Some((from, to, count)) = spike(role) {
            let took = if to < from + ms(1) {
                "at once".into()
            } else {
                format!("in {}", ms(to.since(from).0 / 1_000))
            };
            let chip = Chip::new(
                format!("{count} admitted {took}|{count} {took}"),
                Hue::Violation,
                Fill::Light,
            );
            let bin = it.window.0 / 10;
            let (from, to) = (Time(from.0 / bin * bin), Time((to.0 / bin + 1) * bin));
            timeline.add(Entry { shape: Shape::Band, from, to, chip });
            sentence = format!(
                "The {} admitted {count} requests {took}, although the limit is {} per {}",
                name(role),
                it.limit,
                period(it)
            );
        }
        let title = format!("The {0}: {1} per {2}|The {0}", name(role), it.limit, period(it));
        let figure = Figure::new(&title, timeline.show(lanes, it.window * windows), sentence)
            .and("The latest decisions", self.rows(it, cluster));
        with_cause(
            figure,
            spike(role).and_then(|(from, to, _)| limiter.cause(it, cluster, role, (from, to))),
        )
    }
}

impl Decisions {
    fn rows(&self, it: &RateLimiter, cluster: &Cluster) -> Content {
        // The row of all gateways is not down while one of them works.
        let mut gateways = (node_of(it, GATEWAY).0..store(it).0).map(NodeId);
        let working = gateways.find(|id| silence(cluster, store(it), *id).is_none());
        let node = |role| working.filter(|_| role == GATEWAY).unwrap_or(node_of(it, role));

        let row = |role: u8| {
            let Limiter { latest, decided, .. } = &self.limiters[usize::from(role)];
            let body = |(key, &class): (u64, &u8)| {
                Some(Body { key, class, letter: ["", "×", "!"][usize::from(class)] })
            };
            let mut workers = collect((decided - latest.len() as u64..).zip(latest).map(body));
            workers.resize(workers.len().next_multiple_of(DECISIONS / 2).max(DECISIONS / 2), None);
            let admitted = latest.iter().filter(|it| **it != REJECTED).count();
            let status =
                format!("{admitted} of {} admitted|{admitted} admitted|{admitted}", latest.len());
            let excess = latest.iter().filter(|it| **it == EXCESS).count();
            let notice = (excess > 0)
                .then(|| solid(format!("{excess} over the limit|{excess} over"), Hue::Violation));
            Row { workers, queue: None, status, notice, ..idle(node(role), name(role), 0) }
        };
        let classes = vec![
            solid("admitted", Hue::Good),
            Chip::new("rejected", Hue::Bad, Fill::Outline),
            solid("over the limit", Hue::Violation),
        ];
        Content::Pools(Pools { rows: collect(roles(it).map(row)), classes })
    }

    fn sentence(&self, it: &RateLimiter, cluster: &Cluster) -> String {
        let mut gateways = (node_of(it, GATEWAY).0..store(it).0).map(NodeId);
        if let Some(why) = gateways.find_map(|id| silence(cluster, id, store(it))) {
            let does = if it.fail_closed { "closed and rejects" } else { "open and admits" };
            return format!(
                "{} {why}: a gateway without it fails {does} every request",
                cluster.name(store(it))
            );
        }
        (0..store(it).0).find_map(|id| outage(cluster, NodeId(id), it.clients)).unwrap_or_else(
            || {
                let role = roles(it).next().unwrap_or(GATEWAY);
                match self.limiters[usize::from(role)].arrivals.since(cluster.now - it.window) {
                    [0, 0, ..] => format!(
                        "The limit is {} requests per {}, and none has arrived lately",
                        it.limit,
                        period(it)
                    ),
                    [admitted, rejected, ..] => format!(
                        "In the last {}, the {} admitted {admitted} of {} requests",
                        period(it),
                        name(role),
                        admitted + rejected
                    ),
                }
            },
        )
    }
}

impl Limiter {
    /// Why it has admitted too many between two times.
    fn cause(
        &self,
        it: &RateLimiter,
        cluster: &Cluster,
        role: u8,
        (from, to): (Time, Time),
    ) -> Option<String> {
        let is_within = |at: &Time| (from..=to).contains(at);
        let keeper = cluster.name(if role == GATEWAY { store(it) } else { node_of(it, role) });
        let is_overfull = self
            .windows
            .iter()
            .any(|&(start, count)| start + it.window > from && count > it.limit.into());
        let boundary = self
            .windows
            .iter()
            .map(|(start, _)| *start)
            .find(|start| *start > from && is_within(start));

        Some(match role {
            GATEWAY if self.failed_open.is_some_and(|at| at >= from) => format!(
                "{keeper} did not respond, so the gateways failed open and admitted requests uncounted"
            ),
            _ if self.crashed.as_ref().is_some_and(is_within) => {
                format!("{keeper} restarted in between, and forgot what had been admitted")
            }
            GATEWAY if !it.atomic && is_overfull => {
                "the gateways read the same count, before any had written its increment back".into()
            }
            TOKEN_BUCKET | GCRA if !it.burst_cap => format!(
                "without a cap, {keeper} saved up more than its burst of {} while it was idle",
                it.burst
            ),
            FIXED_WINDOW | SLIDING_LOG | SLIDING_COUNTER if !it.arrival_time && is_overfull => {
                format!(
                    "{keeper} counts a request at the time when it was sent, not when it arrives"
                )
            }
            FIXED_WINDOW | GATEWAY => {
                format!("the count started again from 0 at the window boundary at {}", boundary?)
            }
            SLIDING_COUNTER => format!(
                "{keeper} assumes that the previous window's requests were spread evenly, but they came late"
            ),
            _ => return None,
        })
    }

    /// Notes an admitted request in the window that began at `start`, and returns its class.
    fn admit(&mut self, it: &RateLimiter, role: u8, now: Time, start: Time) -> u8 {
        let half = Duration(it.window.0 / 2);
        let index = self.windows.partition_point(|(earlier, _)| *earlier + half <= start);
        match self.windows.get_mut(index).filter(|(known, _)| *known < start + half) {
            Some((_, count)) => *count += 1,
            None => self.windows.insert(index, (start, 1)),
        }
        self.windows.drain(..self.windows.len().saturating_sub(WINDOWS as usize + 1));
        // A fixed window exceeds its limit a little all the time, so only a dense spike counts.
        let length =
            Duration(it.window.0 / if matches!(role, FIXED_WINDOW | GATEWAY) { 2 } else { 1 });
        let (limit, burst) = (usize::from(it.limit), usize::from(it.burst));
        self.admitted.push_back(now);
        while self.admitted.len() > 8 * (limit + burst) || self.admitted[0] + length <= now {
            self.admitted.pop_front();
        }
        let (first, count) = (self.admitted[0], self.admitted.len());
        let refilled = (now.since(first).0 * u64::from(it.limit) / it.window.0) as usize;
        let (allowed, tolerated) = match role {
            TOKEN_BUCKET | LEAKY_BUCKET | GCRA => (burst + refilled, 0),
            SLIDING_LOG => (limit, 0),
            _ => (limit, limit * 2 / 5),
        };
        if count <= allowed + tolerated {
            return ADMITTED;
        }
        self.spike = Some((first, now, count));
        let earlier = self.latest.iter_mut().rev().filter(|it| **it != REJECTED);
        earlier.take(count - allowed - 1).for_each(|it| *it = EXCESS);
        EXCESS
    }
}

/// Continues the curve of the tokens from a known level, until now or until the bucket is full.
fn refill(it: &RateLimiter, tokens: &mut Curve, level: Option<(Time, u64)>, now: Time) {
    let span = it.window * WINDOWS;
    let Some((since, level)) = level else { return tokens.line_to(now, 0, span) };
    let (rate, full) = (u64::from(it.limit) * 1_000, u64::from(it.burst) * 1_000);
    let reached = level + now.since(since).0.saturating_mul(rate) / it.window.0;
    if it.burst_cap && reached > full {
        tokens.line_to(
            since + Duration(full.saturating_sub(level) * it.window.0 / rate),
            it.burst.into(),
            span,
        );
        tokens.line_to(now, it.burst.into(), span);
    } else {
        tokens.line_to(now, (reached / 1_000) as u32, span);
    }
}

/// The roles of the limiters that run.
fn roles(it: &RateLimiter) -> impl Iterator<Item = u8> {
    let first = if it.algorithms == Algorithms::All { TOKEN_BUCKET } else { GATEWAY };
    first..GATEWAY + u8::from(it.gateways > 0)
}

/// The length of a window, after “per”.
fn period(it: &RateLimiter) -> String {
    if it.window == secs(1) { "second".into() } else { it.window.to_string() }
}

fn name(role: u8) -> &'static str {
    if role == GATEWAY { "gateways" } else { ROLES[usize::from(role)].name }
}

/// The first node of a limiter's role.
fn node_of(it: &RateLimiter, role: u8) -> NodeId {
    NodeId(if it.algorithms == Algorithms::All { role.into() } else { 0 })
}

/// The node after the gateways, which is the store if there are any.
fn store(it: &RateLimiter) -> NodeId {
    NodeId(node_of(it, GATEWAY).0 + it.gateways)
}
