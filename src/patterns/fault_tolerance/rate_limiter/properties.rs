//! The properties of the limiters, from both sides: they admit neither too much nor too little. They are
//! checked with other formulas than those of the algorithms: a meter that drains at the rate for the buckets,
//! the times of admitted requests for the windows, and a count for all gateways together.
//!
//! With `algorithms=all`, the first six nodes are *limiters*, one for each algorithm. The *gateways* after them share
//! one count in a store. After each event, `Audit::observe` records a limiter's admissions, and the checks judge those.

use super::gateway::Admission;
use super::limiter::Limiter;
use super::{Cluster, FIXED_WINDOW, GATEWAY, GCRA, LEAKY_BUCKET, SLIDING_COUNTER, SLIDING_LOG};
use super::{Node, RateLimiter as Params, TOKEN_BUCKET};
use common::goodput::idle;
use common::queue::Queue;
use common::unhashed::Unhashed;
use kernel::prose::exact_duration;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

properties! {
    pub const ALL: [Property<Params>];

    /// Between restarts, a bucket admits at most its burst plus the rate in any interval
    "buckets-bound" from "ITU-T I.371, annex A; Turner 1986": always(buckets_bound)
        .only_if(WITH_ALGORITHMS, Params::has_algorithms)
        .exercised_when(|_, audit, _, id| {
            audit.event.0.has_rejected && is_bucket(id)
        })
        .until_then("no bucket has reached its limit");

    /// Between restarts, a window admits at most its limit
    "windows-bound" from "Desgats 2017": always(windows_bound)
        .only_if(WITH_ALGORITHMS, Params::has_algorithms)
        .exercised_when(|_, audit, _, id| {
            audit.event.0.has_rejected && !is_bucket(id)
        })
        .until_then("no window has reached its limit");

    /// All gateways together admit at most the limit for each window of the store
    "shared-limit" from "Redis documentation: INCR, pattern Rate limiter": always(shared_limit)
        .only_if("only with gateways", |params| params.gateways > 0)
        .exercised_when(|params, audit, _, _| {
            audit.shared.iter().next_back().is_some_and(|(_, count)| *count >= params.limit.into())
        })
        .until_then("the gateways have not reached their limit");

    /// A fixed window admits at most its limit in any interval of its length
    "any-window-bound" from "Desgats 2017":
        always(|params, audit, cluster, id| any_window(params, audit, cluster, id, FIXED_WINDOW))
        .only_if(WITH_ALGORITHMS, Params::has_algorithms)
        .exercised_when(|_, audit, _, id| {
            audit.event.0.has_rejected && role(id) == FIXED_WINDOW
        })
        .until_then("the fixed window has not reached its limit"),
        limitation "its count starts again at every boundary, so up to twice the limit may pass around one";

    /// A sliding counter admits at most its limit in any interval of a window's length
    "any-window-estimate" from "Desgats 2017":
        always(|params, audit, cluster, id| any_window(params, audit, cluster, id, SLIDING_COUNTER))
        .only_if(WITH_ALGORITHMS, Params::has_algorithms)
        .exercised_when(|_, audit, _, id| {
            audit.event.0.has_rejected && role(id) == SLIDING_COUNTER
        })
        .until_then("the sliding counter has not reached its limit"),
        limitation "it assumes that the requests of the previous window were evenly spread; if they came late, \
                    up to one less than twice the limit may pass";

    /// A limiter rejects a request only when it has reached its limit
    "rejects-only-excess" from "ITU-T I.371, annex A; Desgats 2017": always(rejects_excess)
        .only_if(WITH_ALGORITHMS, Params::has_algorithms)
        .exercised_when(|_, audit, _, _| {
            audit.event.0.has_admitted || audit.event.0.has_rejected
        })
        .until_then("no limiter has had a request");

    /// The limiters and the gateways keep admitting requests
    "requests-admitted" from "Turner 1986":
        each(
            outstanding: next_admissions,
            sentence: admission_awaited,
            within: |params: &Params| idle(params.every.max(params.window)),
            backlog: admits_within,
        )
        .exercised_when(|_, _, cluster, id| admitted(cluster, id) > 0).until_then("no request has been admitted")
        .assumes(|params, network| match params.gateways {
            0 => Ok(()),
            _ => network.outlasts("store_timeout", params.store_timeout, 1),
        });

    /// A limiter keeps its bound across a restart
    "restart-bound" from "Desgats 2017": always(restart_bound)
        .only_if(WITH_ALGORITHMS, Params::has_algorithms)
        .exercised_when(|_, audit, _, id| {
            let has_restarted = || audit.ever[id.index()].count > audit.since_start[id.index()].count;
            audit.event.0.has_admitted && has_restarted()
        })
        .until_then("no limiter has admitted a request after a restart"),
        limitation "a limiter has its state in memory, and restarts with a full bucket or an empty window";
}

const WITH_ALGORITHMS: &str = "only with algorithms=all";

/// The role of a limiter. They are the first nodes, with one for each role.
fn role(limiter: NodeId) -> u8 {
    limiter.0 as u8
}

fn is_bucket(limiter: NodeId) -> bool {
    matches!(role(limiter), TOKEN_BUCKET | LEAKY_BUCKET | GCRA)
}

/// What the checks remember of the run.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// For each limiter: what it has admitted since it started, and in the whole run.
    since_start: [Admissions; GATEWAY as usize],
    ever: [Admissions; GATEWAY as usize],
    /// For each limiter: how many requests it has rejected since it started.
    rejected: [u32; GATEWAY as usize],
    /// How many requests the gateways have admitted for each of the latest windows.
    shared: VecMap<u64, u32>,
    /// How many of all their admissions were above the limit of their window.
    pub(super) excess: Unhashed<u32>,
    event: Unhashed<Event>,
}

/// How many windows of the store are remembered: more than fit into the longest store timeout.
const WINDOWS: usize = 1_024;

/// What a limiter or a gateway did in the current event.
#[derive(Clone, Copy, Debug, Default)]
struct Event {
    has_admitted: bool,
    has_rejected: bool,
    /// If a gateway has admitted a request above the limit: how many its window now has.
    above_limit: Option<u32>,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &Params, cluster: &Cluster, id: NodeId) {
        self.event = Unhashed::default();
        let index = id.index();
        if id >= params.first_gateway() {
            return self.observe_gateway(params, cluster, id);
        }
        let Some(limiter) = limiter(cluster, id) else {
            self.since_start[index] = Admissions::default();
            self.rejected[index] = 0;
            return;
        };
        self.event.0.has_admitted = limiter.admitted > self.since_start[index].count;
        self.event.0.has_rejected = limiter.rejected > self.rejected[index];
        self.rejected[index] = limiter.rejected;
        for _ in self.since_start[index].count..limiter.admitted {
            self.since_start[index].add(params, cluster.now);
            self.ever[index].add(params, cluster.now);
        }
    }

    fn observe_gateway(&mut self, params: &Params, cluster: &Cluster, id: NodeId) {
        let Some(Node::Gateway(gateway)) = cluster.node(id) else { return };
        let window = match gateway.admission {
            None => return,
            Some(Admission::CountedIn(window)) => window,
            // The gateway has failed open, without the store. The request counts in the store's current window.
            Some(Admission::Uncounted) => params.window_at(cluster.clock(params.store())),
        };
        if self.shared.len() > WINDOWS
            && let Some((oldest, _)) = self.shared.iter().next().copied()
        {
            self.shared.remove(&oldest);
        }
        let count = self.shared.get_or_insert_with(window, || 0);
        *count += 1;
        if *count > params.limit.into() {
            self.event.0.above_limit = Some(*count);
            self.excess.0 += 1;
        }
    }
}

/// The requests that a limiter has admitted.
#[derive(Clone, Debug, Default, Hash)]
struct Admissions {
    count: u32,
    /// A meter that each admission raises and that drains at the rate, as of the last admission. It is in the units of
    /// [`common::limiter::rate`].
    meter: i64,
    /// The times of the latest admissions, as many as the checks need.
    times: Queue<Time>,
}

impl Admissions {
    fn add(&mut self, params: &Params, now: Time) {
        self.count += 1;
        self.meter = self.meter_at(params, now) + params.rate().units(1);
        // The sliding counter's bound is nearly twice the limit; one more shows that it is passed.
        if self.times.len() > usize::from(params.limit) * 2 {
            self.times.pop();
        }
        self.times.push(now);
    }

    fn meter_at(&self, params: &Params, now: Time) -> i64 {
        let drained = self.times.last().map_or(0, |last| params.rate().units_in(now.since(*last)));
        (self.meter - drained).max(0)
    }

    /// If this many requests were admitted in the last `length`: how long ago the first of them was.
    fn oldest_of_last(&self, requests: u16, length: Duration, now: Time) -> Option<Duration> {
        let first = self.times.get(self.times.len().checked_sub(requests.into())?)?;
        Some(now.since(*first)).filter(|ago| *ago < length)
    }

    /// The bound of a limiter's algorithm, if the last request has exceeded it.
    fn exceeded(&self, params: &Params, cluster: &Cluster, id: NodeId) -> Option<u16> {
        let rate = params.rate();
        let limit = params.limit;
        // `Some(most)` if more than `most` requests were admitted in the last `length`.
        let above =
            |most: u16, length| self.oldest_of_last(most + 1, length, cluster.now).map(|_| most);
        let in_current_window = || above(limit, window_so_far(params, cluster, id));
        match role(id) {
            FIXED_WINDOW => in_current_window(),
            SLIDING_LOG => above(limit, params.window),
            // At worst a window's whole limit passes at its end. In the next window these requests weigh less and less,
            // but never nothing, so one less than the limit can follow.
            SLIDING_COUNTER => in_current_window().or_else(|| above(limit * 2 - 1, params.window)),
            // Its output has no burst, but requests leave the bucket at whole microseconds.
            LEAKY_BUCKET => (self.meter >= rate.units(1) + rate.units_in(Duration(1))).then_some(1),
            // The token bucket and GCRA allow a burst.
            _ => (self.meter > rate.units(params.burst.into())).then_some(params.burst),
        }
    }
}

/// The length of the current window up to and including now. Its boundaries are on the limiter's clock.
fn window_so_far(params: &Params, cluster: &Cluster, id: NodeId) -> Duration {
    Duration(cluster.clock(id).0 % params.window.0 + 1)
}

/// Fails if the last of these admissions exceeds the bound of the limiter's algorithm.
fn keeps_bound(params: &Params, admissions: &Admissions, cluster: &Cluster, id: NodeId) -> Verdict {
    let Params { limit, window, .. } = *params;
    cluster.violation_if(admissions.exceeded(params, cluster, id), |most| {
        let name = cluster.name(id);
        let window = exact_duration(window);
        match is_bucket(id) {
            true => format!("{name} admits more than a burst of {most} plus {limit} per {window}"),
            false => format!("{name} admits more than {most} requests in {window}"),
        }
    })
}

fn buckets_bound(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !audit.event.0.has_admitted || !is_bucket(id) {
        return Ok(());
    }
    keeps_bound(params, &audit.since_start[id.index()], cluster, id)
}

fn windows_bound(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if !audit.event.0.has_admitted || is_bucket(id) {
        return Ok(());
    }
    keeps_bound(params, &audit.since_start[id.index()], cluster, id)
}

/// Checks the admissions of the whole run. If those since the last start exceed the bound by themselves, the restart is
/// not the cause, and the other checks report it.
fn restart_bound(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let is_reported = || audit.since_start[id.index()].exceeded(params, cluster, id).is_some();
    if !audit.event.0.has_admitted || is_reported() {
        return Ok(());
    }
    keeps_bound(params, &audit.ever[id.index()], cluster, id)
}

/// The limiter with the role `of` admits no more than the limit in any interval of a window's length.
fn any_window(params: &Params, audit: &Audit, cluster: &Cluster, id: NodeId, of: u8) -> Verdict {
    if !audit.event.0.has_admitted || role(id) != of {
        return Ok(());
    }
    let Params { limit, window, .. } = *params;
    let requests = limit + 1;
    let since_first = audit.since_start[id.index()].oldest_of_last(requests, window, cluster.now);
    cluster.violation_if(since_first, |ago| {
        let name = cluster.name(id);
        let [ago, window] = [ago, window].map(exact_duration);
        format!("{name} admits {requests} requests in {ago}; the limit is {limit} per {window}")
    })
}

fn rejects_excess(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if audit.event.0.has_rejected && !is_at_limit(params, audit, cluster, id) {
        let name = cluster.name(id);
        let reason = format!("{name} rejects a request, although it has not reached its limit");
        return cluster.violation(reason);
    }
    Ok(())
}

/// Whether the limiter may reject a request now.
fn is_at_limit(params: &Params, audit: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    let Params { limit, burst, window, .. } = *params;
    let admissions = &audit.since_start[id.index()];
    let is_full = |length| admissions.oldest_of_last(limit, length, cluster.now).is_some();
    match role(id) {
        FIXED_WINDOW => is_full(window_so_far(params, cluster, id)),
        SLIDING_LOG => is_full(window),
        // Its estimate is at most the sum of two windows.
        SLIDING_COUNTER => is_full(window + window_so_far(params, cluster, id)),
        LEAKY_BUCKET => {
            limiter(cluster, id).is_some_and(|leaky| leaky.waiting.len() >= burst.into())
        }
        // The token bucket and GCRA: one more request would exceed the burst.
        _ => admissions.meter_at(params, cluster.now) > params.rate().units(u32::from(burst) - 1),
    }
}

fn shared_limit(params: &Params, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let limit = params.limit;
    cluster.violation_if(audit.event.0.above_limit, |count| {
        let name = cluster.name(id);
        format!("{name} exceeds the shared limit of {limit}: {count} requests pass in one window")
    })
}

/// The limiters that have requests to admit, each with how many it has admitted. Each new count ends the wait for the
/// previous one. The first gateway stands for all.
fn next_admissions(params: &Params, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, u32)> {
    let has_workload = params.every > Duration::ZERO;
    let has_queue = |id| limiter(cluster, id).is_some_and(|limiter| !limiter.waiting.is_empty());
    let limiters = (0..params.first_gateway().0).map(NodeId);
    let busy = limiters.filter(|id| has_workload || has_queue(*id));
    let mut counts = collect(busy.map(|id| (id, admitted(cluster, id))));
    if has_workload && params.gateways > 0 {
        let shared = params.gateway_ids().map(|id| admitted(cluster, id)).sum();
        counts.push((params.first_gateway(), shared));
    }
    counts
}

fn admission_awaited(params: &Params, cluster: &Cluster, (id, _): (NodeId, u32)) -> String {
    let who = if id == params.first_gateway() { "the gateways" } else { cluster.name(id) };
    format!("clients wait for {who} to admit a request")
}

/// A sliding counter may need two windows to make room, and lost messages may use up a window of the store.
fn admits_within(params: &Params, cluster: &Cluster) -> Duration {
    (params.window * 2 + params.every) * cluster.network().attempts(3)
}

/// How many requests a limiter or a gateway has admitted since it started.
fn admitted(cluster: &Cluster, id: NodeId) -> u32 {
    match cluster.node(id) {
        Some(Node::Limiter(limiter)) => limiter.admitted,
        Some(Node::Gateway(gateway)) => gateway.admitted.0,
        Some(Node::Store(_) | Node::Client(_)) | None => 0,
    }
}

fn limiter<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Limiter> {
    let Node::Limiter(limiter) = cluster.node(id)? else { return None };
    Some(limiter)
}
