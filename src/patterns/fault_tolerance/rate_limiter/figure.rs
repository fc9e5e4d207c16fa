//! The figure of rate limiters. A timeline shows one of them, with its requests and its tokens or windows: the first
//! that has recently admitted far too many, or else the first of all. Below it are the latest decisions of each.
//!
//! A limiter is identified by its `role`, which is its algorithm. All gateways count as one limiter. The file has what
//! the figure remembers of each step, then the drawing, and last the sentences.
//! In a label, `|` separates shorter versions for when there is little room.

use std::collections::VecDeque;

use super::gateway::Admission;
use super::limiter::Algorithm;
use super::message::Message;
use super::{Cluster, FIXED_WINDOW, GATEWAY, GCRA, LEAKY_BUCKET, SLIDING_COUNTER, SLIDING_LOG};
use super::{Node, ROLES, RateLimiter as Params, TOKEN_BUCKET};
use common::pool_figure::{idle, outage, silence, solid};
use pattern::figure::chart::{Arrivals, Chart, Curve};
use pattern::figure::pools::{Body, Pools, Row};
use pattern::figure::timeline::{Entry, Lane, LaneId, Shape, Timeline};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

/// The number of decisions that are shown of each limiter, in lines of `LINE`.
const DECISIONS: usize = 40;
const LINE: usize = 20;
/// The most windows that the axis has, and the number of bars in each.
const WINDOWS: u64 = 6;
const BARS: u64 = 10;

// The classes of decisions.
const ADMITTED: u8 = 0;
const REJECTED: u8 = 1;
const EXCESS: u8 = 2;

#[derive(Clone, Default)]
pub(super) struct Decisions {
    /// By role.
    limiters: [History; GATEWAY as usize + 1],
    tokens: Curve,
    /// When the token bucket was last seen running, and its thousandths of tokens then.
    level: Option<(Time, u64)>,
}

/// What the figure remembers of a limiter.
#[derive(Clone, Default)]
struct History {
    /// Its requests, in two classes: admitted and rejected.
    arrivals: Arrivals,
    /// The classes of its latest decisions, and the number of all.
    latest: VecDeque<u8>,
    decided: u64,
    /// The times of its recent admissions.
    admitted: VecDeque<Time>,
    /// The start of each of its latest windows, and how many requests it has admitted in it.
    windows: VecDeque<(Time, u32)>,
    spike: Option<Spike>,
    /// When it last lost its counts, which for the gateways are in the store.
    crashed: Option<Time>,
    /// When a gateway last admitted a request that the store had not counted.
    failed_open: Option<Time>,
}

/// The latest time in which a limiter has admitted far too many requests.
#[derive(Clone, Copy)]
struct Spike {
    from: Time,
    to: Time,
    count: usize,
}

impl Illustrator<Params> for Decisions {
    fn observe(&mut self, params: &Params, cluster: &Cluster, step: &Step<Params>) {
        let now = cluster.now;
        // The id of a limiter is its role. The gateways, the store and the clients come after the limiters.
        let role = if step.node < params.first_gateway() { step.node.0 as u8 } else { GATEWAY };
        if role == TOKEN_BUCKET {
            refill(params, &mut self.tokens, self.level, now);
            let level = thousandths_of_tokens(params, cluster, step.node);
            self.level = level.map(|level| (now, level));
            self.tokens.line_to(now, (level.unwrap_or(0) / 1_000) as u32, params.window * WINDOWS);
        }

        let history = &mut self.limiters[usize::from(role)];
        if cluster.node(step.node).is_none() && step.node == keeper(params, role) {
            history.crashed = Some(now);
        }
        for (_, message) in step.sent() {
            let class = match message {
                Message::Admitted(_) => {
                    let in_window = history.count_in_window(params, cluster, role, step.node);
                    history.admit(params, role, now, in_window)
                }
                Message::Rejected(_) => REJECTED,
                _ => continue,
            };
            let bar = Duration(params.window.0 / BARS);
            history.arrivals.count(now, (class == REJECTED).into(), bar);
            history.decided += 1;
            history.latest.push_back(class);
            history.latest.drain(..history.latest.len().saturating_sub(DECISIONS));
        }
    }

    fn figure(&self, params: &Params, cluster: &Cluster) -> Figure {
        let is_recent = |spike: &Spike| cluster.now < spike.to + params.window * 3;
        let spike_of = |role: u8| self.limiters[usize::from(role)].spike.filter(is_recent);
        let role = roles(params).find(|role| spike_of(*role).is_some());
        let role = role.unwrap_or(roles(params).start);
        let history = &self.limiters[usize::from(role)];
        let spike = spike_of(role);

        let name = name(role);
        let rate = format!("{} per {}", params.limit, period(params));
        let caption = match spike {
            Some(spike @ Spike { count, .. }) => {
                let took = spike.duration_in_words();
                format!("The {name} admitted {count} requests {took}, although the limit is {rate}")
            }
            None => history.caption(params, cluster, role),
        };
        let title = format!("The {name}: {rate}|The {name}");
        let figure = Figure::new(&title, self.timeline(params, role, spike, cluster.now), caption)
            .and("The latest decisions", self.rows(params, cluster));
        figure.with_cause(spike.and_then(|spike| history.cause(params, cluster, role, spike)))
    }
}

// What the figure remembers.
impl History {
    /// Adds a request that node `id` has admitted to its window by the keeper's clock, and returns that window's count.
    fn count_in_window(&mut self, params: &Params, cluster: &Cluster, role: u8, id: NodeId) -> u32 {
        let clock = cluster.clock(keeper(params, role));
        let mut start = cluster.now - Duration(clock.0 % params.window.0);
        if let Some(Node::Gateway(gateway)) = cluster.node(id) {
            match gateway.admission {
                // The store may have counted the request in a window that has ended since.
                Some(Admission::CountedIn(window)) => {
                    start = start - params.window * params.window_at(clock).saturating_sub(window);
                }
                Some(Admission::Uncounted) => self.failed_open = Some(cluster.now),
                None => {}
            }
        }
        // A clock that drifts moves the start, so starts within half a window are the same window.
        let half = Duration(params.window.0 / 2);
        let index = self.windows.partition_point(|(earlier, _)| *earlier + half <= start);
        if self.windows.get(index).is_none_or(|(known, _)| *known >= start + half) {
            self.windows.insert(index, (start, 0));
        }
        self.windows[index].1 += 1;
        let (_, count) = self.windows[index];
        self.windows.drain(..self.windows.len().saturating_sub(WINDOWS as usize + 1));
        count
    }

    /// Notes an admitted request, and returns its class: `EXCESS` if it is above the limit.
    fn admit(&mut self, params: &Params, role: u8, now: Time, in_window: u32) -> u8 {
        // A fixed window exceeds its limit a little all the time, so only a dense spike counts.
        let is_fixed = matches!(role, FIXED_WINDOW | GATEWAY);
        let length = if is_fixed { Duration(params.window.0 / 2) } else { params.window };
        let [limit, burst] = [params.limit, params.burst].map(usize::from);
        let most_remembered = 8 * (limit + burst);
        self.admitted.push_back(now);
        while self.admitted.len() > most_remembered || self.admitted[0] + length <= now {
            self.admitted.pop_front();
        }

        let spike = Spike { from: self.admitted[0], to: now, count: self.admitted.len() };
        let refilled =
            (now.since(spike.from).0 * u64::from(params.limit) / params.window.0) as usize;
        // What the algorithm allows in that time, and how much more is still not a spike.
        let (allowed, tolerated) = match role {
            TOKEN_BUCKET | LEAKY_BUCKET | GCRA => (burst + refilled, 0),
            SLIDING_LOG => (limit, 0),
            // Fixed windows and the sliding counter are inexact by design, so they may admit 40 % more.
            _ => (limit, limit * 2 / 5),
        };
        let is_spike = spike.count > allowed + tolerated;
        self.spike = is_spike.then_some(spike).or(self.spike);
        // The gateways' excess is counted for each window of the store, as in their bars and in the headline.
        if role == GATEWAY || !is_spike {
            return if role == GATEWAY && in_window as usize > limit { EXCESS } else { ADMITTED };
        }

        // The earlier admissions beyond the allowed number turn out to be excess too.
        let earlier = self.latest.iter_mut().rev().filter(|class| **class != REJECTED);
        earlier.take(spike.count - allowed - 1).for_each(|class| *class = EXCESS);
        EXCESS
    }
}

/// The level of the token bucket, unless it is down.
fn thousandths_of_tokens(params: &Params, cluster: &Cluster, id: NodeId) -> Option<u64> {
    let Node::Limiter(limiter) = cluster.node(id)? else { return None };
    let Algorithm::TokenBucket(mut bucket) = limiter.algorithm.clone() else { return None };
    bucket.tokens(&params.bucket(), cluster.clock(id));
    Some(bucket.thousandths(&params.bucket()))
}

/// Continues the curve of the tokens from a known level until now. It is flat once the bucket is full.
fn refill(params: &Params, tokens: &mut Curve, level: Option<(Time, u64)>, now: Time) {
    let span = params.window * WINDOWS;
    let Some((since, level)) = level else { return tokens.line_to(now, 0, span) };
    let [rate, full] = [params.limit, params.burst].map(|tokens| u64::from(tokens) * 1_000);
    let reached = level + now.since(since).0.saturating_mul(rate) / params.window.0;
    if params.burst_cap && reached > full {
        let full_at = since + Duration(full.saturating_sub(level) * params.window.0 / rate);
        tokens.line_to(full_at, params.burst.into(), span);
        tokens.line_to(now, params.burst.into(), span);
    } else {
        tokens.line_to(now, (reached / 1_000) as u32, span);
    }
}

// The drawing.
impl Decisions {
    fn timeline(&self, params: &Params, role: u8, spike: Option<Spike>, now: Time) -> Content {
        let Params { limit, burst, window, .. } = *params;
        let history = &self.limiters[usize::from(role)];
        let classes = vec![solid("admitted", Hue::Good), solid("rejected", Hue::Bad)];
        let requests = Chart::arrivals(classes, &history.arrivals);
        let mut lanes =
            vec![Lane::new(LaneId(node_of(params, role), 1), "requests").with(requests)];

        let mut timeline = Timeline::default();
        let lane = LaneId::from(keeper(params, role));
        if role == TOKEN_BUCKET {
            let mut tokens = self.tokens.clone();
            refill(params, &mut tokens, self.level, now);
            let chart = Chart::curves(vec![(Chip::new("", Hue::Leading, Fill::Light), tokens)]);
            let chart = chart.threshold(burst.into(), format!("burst {burst}"));
            lanes.push(Lane::new(lane, "tokens").with(chart));
        } else if matches!(role, FIXED_WINDOW | SLIDING_COUNTER | GATEWAY) {
            lanes.push(Lane::new(lane, if role == GATEWAY { "store" } else { "windows" }));
            for &(from, count) in &history.windows {
                let text = format!("{count} of {limit} admitted|{count} of {limit}|{count}");
                let hue = if count > limit.into() { Hue::Violation } else { Hue::Leading };
                let chip = Chip::new(text, hue, Fill::Light);
                timeline.add(Entry { shape: Shape::Bar(lane), from, to: from + window, chip });
            }
        }

        // The band of a spike covers whole bars of the chart.
        if let Some(spike @ Spike { from, to, count }) = spike {
            let text = format!("{count} admitted {0}|{count} {0}", spike.duration_in_words());
            let chip = Chip::new(text, Hue::Violation, Fill::Light);
            let bar = window.0 / BARS;
            let [from, to] = [from.0, to.0 + bar].map(|time| Time(time - time % bar));
            timeline.add(Entry { shape: Shape::Band, from, to, chip });
        }

        // The axis grows when the run has filled nine tenths of it.
        let windows = [2, 4].into_iter().find(|count| now.0 < window.0 * count / 10 * 9);
        timeline.show(lanes, window * windows.unwrap_or(WINDOWS))
    }

    fn rows(&self, params: &Params, cluster: &Cluster) -> Content {
        // The row of all gateways is not down while one of them works.
        let working =
            params.gateway_ids().find(|id| silence(cluster, params.store(), *id).is_none());
        let rows = roles(params).map(|role| match working {
            Some(gateway) if role == GATEWAY => self.row(role, gateway),
            _ => self.row(role, node_of(params, role)),
        });
        let classes = vec![
            solid("admitted", Hue::Good),
            Chip::new("rejected", Hue::Bad, Fill::Outline),
            solid("over the limit", Hue::Violation),
        ];
        Content::Pools(Pools { rows: collect(rows), classes })
    }

    /// A limiter's latest decisions, in the places of a pool's workers.
    fn row(&self, role: u8, node: NodeId) -> Row {
        let History { latest, decided, .. } = &self.limiters[usize::from(role)];
        let body = |(key, &class)| Body { key, class, letter: ["", "×", "!"][usize::from(class)] };
        // A decision's key is its number. Empty places fill up the last line.
        let first_key = decided - latest.len() as u64;
        let mut workers = collect((first_key..).zip(latest).map(body).map(Some));
        workers.resize(workers.len().next_multiple_of(LINE).max(LINE), None);

        let admitted = latest.iter().filter(|class| **class != REJECTED).count();
        let excess = latest.iter().filter(|class| **class == EXCESS).count();
        let status =
            format!("{admitted} of {} admitted|{admitted} admitted|{admitted}", latest.len());
        let notice = solid(format!("{excess} over the limit|{excess} over"), Hue::Violation);
        let notice = (excess > 0).then_some(notice);
        Row { workers, queue: None, status, notice, ..idle(node, name(role), 0) }
    }
}

// The sentences.
impl History {
    /// Without a spike, the caption describes an outage, or else the last window.
    fn caption(&self, params: &Params, cluster: &Cluster, role: u8) -> String {
        let store = params.store();
        // A gateway that no client reaches has no requests to decide about.
        let mut asked =
            params.gateway_ids().filter(|id| outage(cluster, *id, params.clients).is_none());
        if let Some(reason) = asked.find_map(|id| silence(cluster, id, store)) {
            let store = cluster.name(store);
            let does = if params.fail_closed { "closed and rejects" } else { "open and admits" };
            return format!("{store} {reason}: a gateway without it fails {does} every request");
        }
        if let Some(outage) =
            (0..store.0).find_map(|id| outage(cluster, NodeId(id), params.clients))
        {
            return outage;
        }
        let [admitted, rejected, ..] = self.arrivals.since(cluster.now - params.window);
        let period = period(params);
        let limit = params.limit;
        let name = name(role);
        match admitted + rejected {
            0 => format!("The limit is {limit} requests per {period}, and none has arrived lately"),
            all => {
                format!("In the last {period}, the {name} admitted {admitted} of {all} requests")
            }
        }
    }

    /// Why the limiter has admitted too many.
    fn cause(&self, params: &Params, cluster: &Cluster, role: u8, spike: Spike) -> Option<String> {
        let Spike { from, to, .. } = spike;
        let keeper = cluster.name(keeper(params, role));
        let mut overlapping =
            self.windows.iter().filter(|(start, _)| *start + params.window > from);
        let is_overfull = overlapping.any(|(_, count)| *count > params.limit.into());
        let boundary = self.windows.iter().find(|(start, _)| from < *start && *start <= to);

        Some(match role {
            GATEWAY if self.failed_open.is_some_and(|at| at >= from) => format!(
                "{keeper} did not respond, so the gateways failed open and admitted requests uncounted"
            ),
            _ if self.crashed.is_some_and(|at| from <= at && at <= to) => {
                format!("{keeper} restarted in between, and forgot what had been admitted")
            }
            GATEWAY if !params.atomic && is_overfull => {
                "the gateways read the same count, before any had written its increment back".into()
            }
            TOKEN_BUCKET | GCRA if !params.burst_cap => format!(
                "without a cap, {keeper} saved up more than its burst of {} while it was idle",
                params.burst
            ),
            FIXED_WINDOW | SLIDING_LOG | SLIDING_COUNTER if !params.arrival_time && is_overfull => {
                format!("{keeper} counts a request when it was sent, not when it arrives")
            }
            FIXED_WINDOW | GATEWAY => {
                format!("the count started again from 0 at the window boundary at {}", boundary?.0)
            }
            SLIDING_COUNTER => format!(
                "{keeper} assumes that the previous window's requests were spread evenly, but they came late"
            ),
            _ => return None,
        })
    }
}

impl Spike {
    fn duration_in_words(self) -> String {
        match self.to.since(self.from).0 / 1_000 {
            0 => "at once".into(),
            millis => format!("in {}", ms(millis)),
        }
    }
}

/// The roles of the limiters that run.
fn roles(params: &Params) -> std::ops::Range<u8> {
    let first = if params.has_algorithms() { TOKEN_BUCKET } else { GATEWAY };
    first..GATEWAY + u8::from(params.gateways > 0)
}

/// The length of a window, after “per”.
fn period(params: &Params) -> String {
    if params.window == secs(1) { "second".into() } else { params.window.to_string() }
}

fn name(role: u8) -> &'static str {
    if role == GATEWAY { "gateways" } else { ROLES[usize::from(role)].name }
}

/// The first node of a limiter's role.
fn node_of(params: &Params, role: u8) -> NodeId {
    if role == GATEWAY { params.first_gateway() } else { NodeId(role.into()) }
}

/// The node that keeps a limiter's counts.
fn keeper(params: &Params, role: u8) -> NodeId {
    if role == GATEWAY { params.store() } else { NodeId(role.into()) }
}
