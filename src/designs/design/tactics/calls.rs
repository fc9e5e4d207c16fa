//! The cures for calls that fail, hang or multiply: the policies of their edges.

use kernel::time::Duration;
use language::edit::{Edit, Problem};
use language::keys;

use super::site::{Edits, Site, Sizes, any, guarded, when};
use super::survey::{Handler, Link, round};
use crate::editor::graph;
use crate::quantity::Trip;
use crate::text::settings::{Syntax, Value};
use crate::text::tree::{Act, Claim, Kind};
use crate::text::values;
use Timeout::{Long, Medium, Short};

/// The size of a timeout. The longest that works is the best, because a short one turns a slow callee into a failing one.
#[derive(Clone, Copy, PartialEq)]
pub enum Timeout {
    Long,
    Medium,
    Short,
}

pub const TIMEOUTS: [Timeout; 3] = [Long, Medium, Short];
/// Below this, a garbage collection or a new connection fails a healthy call. A design shows neither.
const TIMEOUT_MIN: Duration = Duration::millis(100);

/// How long a call can take before one of its callers gives up, or the promise is missed.
fn allowed<'a>(site: &Site<'a>, link: &Link<'a>) -> Duration {
    let outer = site.survey.upstream(link.from.name()).into_iter().map(Link::timeout);
    outer.fold(promised(site), Duration::min)
}

fn promised(site: &Site) -> Duration {
    match site.survey.claim {
        Some(Claim::Answered { within, .. } | Claim::Percentile { below: within, .. }) => *within,
        _ => Duration(u64::MAX),
    }
}

/// A timeout that healthy calls hardly ever reach. If possible it leaves time for another attempt before a caller gives up
/// or the promise is missed.
pub fn sized_timeout<'a>(site: &Site<'a>, link: &Link<'a>, size: Timeout) -> Duration {
    let allowed = allowed(site, link);
    let p99 = link.metrics.usual(990);
    let time = match size {
        Long => Duration(allowed.0 / 2).min(Duration::secs(5)).max(p99 * 3),
        Medium => Duration(allowed.0 / 3).min(Duration::secs(1)).max(p99 * 3),
        Short => Duration(allowed.0 / 5).min(Duration::millis(200)).max(Duration(p99.0 * 3 / 2)),
    };
    // Only a promise that the minimum would miss, with the rest of a request, justifies half of it.
    let rest = site
        .loads()
        .map(|load| Duration(load.metrics.usual(500).0.saturating_sub(link.metrics.usual(500).0)));
    let is_affordable = TIMEOUT_MIN + rest.min().unwrap_or_default() < promised(site);
    time.max(if is_affordable { TIMEOUT_MIN } else { Duration(TIMEOUT_MIN.0 / 2) })
}

pub fn time_out<'a>(site: &Site<'a>, link: &Link<'a>, size: Timeout) -> Option<Edit> {
    link.time_out_after(sized_timeout(site, link, size))
}

/// A policy for the calls, with each of the timeouts: none of these policies notices a call that merely hangs.
fn with_timeouts<'a>(site: &Site<'a>, policy: &dyn Fn(&Link<'a>) -> Option<Edit>) -> Sizes {
    let changed = || site.calls().filter(|link| policy(link).is_some());
    let size =
        |size| guarded(changed().map(policy), changed().map(|link| time_out(site, link, size)));
    TIMEOUTS.map(size).into()
}

pub fn fallback(site: &Site) -> Sizes {
    let is_allowed = |link: &Link| link.has(keys::OPTIONAL) || requires_cache(link);
    with_timeouts(site, &|link| link.set(keys::FALLBACK, "on").filter(|_| is_allowed(link)))
}

/// Whether requests fail without a cache, which they use for no lock. A lookup with `via` takes a failure for a miss already.
fn requires_cache(link: &Link) -> bool {
    link.to.is(Kind::Cache)
        && link.from.handlers().any(|handler| handler.uses(link.to.name()))
        && !link.from.steps().any(|step| matches!(step.act, Act::Lease(..)))
}

/// Whether a caller might do without the block, although the design does not say so.
pub fn may_be_optional(site: &Site) -> bool {
    site.calls().any(|link| !link.has(keys::OPTIONAL) && site.survey.may_be_optional(link))
}

/// How long the block takes to fail over. Without a setting, that is about a second.
fn failover_time(site: &Site) -> Duration {
    let settings = &site.to.block.settings;
    settings
        .optional(keys::FAILOVER)
        .or(settings.optional(keys::LEADER))
        .unwrap_or(Duration::secs(1))
}

/// Whether a failover ends while the callers could still wait for it.
pub fn can_bridge_failover(site: &Site) -> bool {
    site.calls().next().is_some()
        && site.calls().all(|link| failover_time(site) < allowed(site, link))
}

/// A cure that brings a failover: alone, and then with the retries that carry the calls across it.
pub fn with_bridge(site: &Site, cure: Edits) -> Sizes {
    // A dead process refuses each attempt immediately, so the three pauses alone have to outlast the failover.
    let backoff = format!("fixed({})", round(Duration(failover_time(site).0 / 2)));
    let bridged = |size| {
        let retries = site.calls().flat_map(|link| {
            [time_out(site, link, size), link.retry(3), link.set(keys::BACKOFF, &backoff)]
        });
        cure.iter().cloned().chain(retries).collect()
    };
    [vec![cure.clone()], when(can_bridge_failover(site), [Medium, Short].map(bridged))].concat()
}

/// Whether one circuit breaker is in front of several operations of the block.
pub fn shares_breaker(site: &Site) -> bool {
    let calls = site.users().flat_map(Handler::calls).filter(|call| call.block == site.to.name());
    graph::distinct(calls.map(|call| call.operation)).len() > 1
}

/// Whether a service waits for the block, which is not itself a queue or a cache.
pub fn is_awaited(site: &Site) -> bool {
    !site.to.is(Kind::Broker)
        && !site.to.is(Kind::Cache)
        && site.calls().any(|link| link.from.is(Kind::Service))
}

pub fn retries(site: &Site) -> Sizes {
    let size = |(count, budget, size): (u64, &str, Timeout)| {
        // All attempts together have to end before the callers give up.
        let timeouts = site.calls().map(|link| time_out(site, link, size));
        let budgets = site.calls().map(|link| link.add(keys::BUDGET, budget));
        guarded(site.calls().map(|link| link.retry(count)), timeouts.chain(budgets))
    };
    when(site.has_room(), [(2, "20%", Medium), (2, "20%", Short), (3, "50%", Short)].map(size))
}

pub fn timeout(site: &Site) -> Sizes {
    let size = |size| any(site.calls().map(|link| time_out(site, link, size)));
    when(!site.to.is(Kind::Cache), TIMEOUTS.map(size))
}

pub fn cache_timeout(site: &Site) -> Sizes {
    let size = |millis| {
        any(site.calls().map(|link| {
            link.time_out_after(Duration::millis(millis).max(link.metrics.usual(500) * 5))
        }))
    };
    let breakers = site.calls().map(|link| link.add(keys::BREAKER, "50%/20/5s"));
    when(site.to.is(Kind::Cache), [size(100), size(50), guarded(size(50), breakers)])
}

/// A timeout for deliveries of this many times the longest job.
pub fn outlast_jobs(site: &Site, factor: u64) -> Edits {
    let job = site.to.metrics.failing.latency.max().max(site.to.metrics.usual(999));
    any(site
        .deliveries()
        .map(|link| link.set(keys::TIMEOUT, round(job.max(link.timeout()) * factor))))
}

/// Only healthy calls give the size. A timeout above the latency of a fault would fit that one fault.
pub fn longer_timeout(site: &Site) -> Sizes {
    if site.has(Problem::Overdue) {
        return [3, 10]
            .map(|factor| guarded(outlast_jobs(site, factor), site.consumer_keys()))
            .into();
    }
    let usual = site.to.metrics.usual(999);
    let size = |factor: u64| {
        let tight = site.calls().filter(|link| link.timeout() <= usual);
        any(tight.map(|link| link.set(keys::TIMEOUT, round(usual * factor))))
    };
    // A latency that comes from queueing is not normal, and grows with the timeout.
    when(site.has_room(), [1, 2].map(size))
}

pub fn breaker(site: &Site) -> Sizes {
    with_timeouts(site, &|link| {
        link.add(keys::BREAKER, "50%/10/5s").filter(|_| !link.from.is(Kind::Load))
    })
}

pub fn earlier_probe(site: &Site) -> Sizes {
    let sooner = |link: &Link, reset| {
        let trip = link.settings.optional(keys::BREAKER).filter(|trip| trip.reset > reset)?;
        link.set(
            keys::BREAKER,
            values::print(Syntax::Breaker, &Value::Breaker(Trip { reset, ..trip })),
        )
    };
    [5, 2].map(|secs| any(site.calls().map(|link| sooner(link, Duration::secs(secs))))).into()
}

/// Bulkheads that leave some of the caller's workers, connections and memory free, and have room for the usual calls.
fn bulkheads<'a>(site: &Site<'a>, links: &[&Link<'a>]) -> Sizes {
    let limit = |link: &Link, quarters: u64| {
        let usual = link.metrics.concurrency().div_ceil(link.from.count(keys::REPLICAS));
        let others = site
            .survey
            .callees(link.from.name())
            .into_iter()
            .filter(|other| other.to.name() != link.to.name());
        let full = others
            .filter(|other| other.metrics.is_saturated())
            .filter_map(|other| other.settings.optional(keys::POOL));
        let limits = full.map(u64::from).chain(link.from.requests_in_memory());
        let size = limits.fold(link.from.count(keys::WORKERS), u64::min) * quarters / 4;
        link.set(keys::BULKHEAD, size).filter(|_| size > usual)
    };
    let size = |(quarters, size)| {
        let unbounded = links.iter().filter(|link| !link.has(keys::TIMEOUT));
        guarded(
            links.iter().map(|link| limit(link, quarters)),
            unbounded.map(|link| time_out(site, link, size)),
        )
    };
    [(2, Long), (2, Medium), (3, Medium), (1, Medium)].map(size).into()
}

pub fn bulkhead(site: &Site) -> Sizes {
    bulkheads(site, &Vec::from_iter(site.calls()))
}

pub fn bound_calls(site: &Site) -> Sizes {
    let mut slow = site.survey.callees(site.to.name());
    slow.retain(|link| {
        let is_impaired = link.to.is_faulty || link.to.metrics.is_slow();
        (link.metrics.hangs() || link.metrics.is_slow() && is_impaired) && !link.to.is(Kind::Cache)
    });
    bulkheads(site, &slow)
}

/// A budget for each layer that retries, since each can keep up an overload by itself.
pub fn budgets(site: &Site) -> Edits {
    any(site.path().filter(|link| link.retries() > 0).map(|link| link.add(keys::BUDGET, "10%")))
}

/// The edit that lets this many requests wait for each worker.
pub fn short_queue(site: &Site, each: u64) -> Option<Edit> {
    let length = each * site.to.count(keys::WORKERS);
    site.to.set(keys::QUEUE, length).filter(|_| length < site.to.count(keys::QUEUE))
}

pub fn retry_budget(site: &Site) -> Sizes {
    let retrying = || site.path().filter(|link| link.metrics.retries() > 0);
    // The default back-off has jitter already.
    let jitter = retrying()
        .filter(|link| link.has(keys::BACKOFF))
        .map(|link| link.set(keys::BACKOFF, "full(200ms..5s)"));
    let budget = guarded(budgets(site), jitter);
    when(
        retrying().next().is_some(),
        [budget.clone(), budgets(site), [budget, vec![short_queue(site, 4)]].concat()],
    )
}

/// Leaves deliveries alone: from a broker, `retries=0` redelivers forever.
pub fn fewer_retries(site: &Site) -> Sizes {
    let size = |innermost| {
        let retrying = site.path().filter(|link| link.retries() > 0).enumerate();
        any(retrying
            .map(|(layer, link)| link.set(keys::RETRIES, if layer == 0 { innermost } else { 0 })))
    };
    // One retry also finds another replica, so it only goes if there are no more.
    let has_more = site.path().any(|link| link.retries() > 1);
    vec![size(u64::from(has_more))]
}

pub fn deadline(site: &Site) -> Sizes {
    let shortest =
        site.path().filter(|link| link.has(keys::TIMEOUT)).min_by_key(|link| link.timeout());
    vec![vec![shortest.and_then(|link| link.add(keys::DEADLINE, round(link.timeout())))]]
}
