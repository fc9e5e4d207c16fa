//! The cures for blocks that cannot keep up: less load, a fair share of it, or more capacity.

use kernel::time::Duration;
use language::edit::{Edit, Problem};
use language::keys::{self};

use super::calls::{bound_calls, budgets, short_queue};
use super::site::{Edits, Site, Sizes, any, guarded, when};
use super::survey::{Handler, Link, Part, round};
use crate::quantity::{Autoscale, Keys};
use crate::text::settings::{Syntax, Value};
use crate::text::tables::{Polling, Signal};
use crate::text::tree::{Kind, Request, Source};
use crate::text::values;

/// With no more keys than this, most lookups in a cache are hits.
const FEW_KEYS: u32 = 100;

pub fn shedding(site: &Site) -> Sizes {
    // Load shedding needs a retry budget, or retries bring the load back.
    [4, 1].map(|each| guarded([short_queue(site, each)], budgets(site))).into()
}

/// Where requests fill the memory or slow each other down, they pile up among the workers, and a short queue stays empty.
pub fn admission(site: &Site) -> Sizes {
    let to = site.to;
    let limit = |workers: u64, queue: u64| {
        let lower = |key, most: u64| to.set(key, to.count(key).min(most));
        guarded([lower(keys::WORKERS, workers), lower(keys::QUEUE, queue)], budgets(site))
    };
    if site.has(Problem::Crash) {
        let fitting = to.requests_in_memory().map(|room| {
            let workers = to.count(keys::WORKERS).min(room / 2).max(1);
            limit(workers, room.saturating_sub(workers) * 3 / 4)
        });
        return bound_calls(site).into_iter().chain(fitting).collect();
    }
    let needed = to
        .metrics
        .concurrency()
        .div_ceil(to.count(keys::REPLICAS).max(1))
        .max(to.count(keys::CORES));
    when(to.has(keys::SLOWDOWN), [2 * needed, needed].map(|workers| limit(workers, 4 * workers)))
}

/// Whether a cache would answer most calls: they only read, few keys repeat, and nothing changes the answers.
pub fn is_cacheable<'a>(site: &Site<'a>) -> bool {
    let Site { survey, to, .. } = *site;
    let repeats_keys = |load: Part| {
        let keys = load.block.settings.optional(keys::KEYS);
        load.has(keys::HOT)
            || keys.is_some_and(|keys| matches!(keys, Keys::Zipf(_)) || keys.count() <= FEW_KEYS)
    };
    let is_uncached_query = |link: &Link<'a>| {
        let mut caches = survey.caches(to.name()).into_iter();
        survey.is_query(link)
            && caches.all(|cache| survey.link(link.from.name(), cache.name()).is_none())
    };
    let is_written = survey.handlers().any(|handler| handler.writes(to.name()));
    !is_written
        && !to.is(Kind::Cache)
        && site.calls().any(is_uncached_query)
        && site.loads().any(repeats_keys)
}

/// Whether a cache in front of the block fails with it.
pub fn has_strict_cache(site: &Site) -> bool {
    site.survey.caches(site.to.name()).iter().any(|cache| !cache.has(keys::STALE_ON_ERROR))
}

pub fn single_flight(site: &Site) -> Sizes {
    let caches = site.survey.caches(site.to.name());
    let coalesced = any(caches.iter().map(|cache| cache.set(keys::SINGLE_FLIGHT, "on")));
    // Nobody waits for an entry that is refreshed before it expires.
    let early = caches.iter().filter(|cache| !cache.is_faulty).map(|cache| {
        let ttl = cache.block.settings.get(keys::TTL).allowance();
        cache.set(keys::EARLY, round(Duration(ttl.0 / 5)))
    });
    vec![
        coalesced.clone(),
        any(coalesced.iter().cloned().chain(early)),
        guarded(coalesced, budgets(site)),
    ]
}

pub fn cache_size(site: &Site) -> Sizes {
    let keys = site.loads().filter_map(|load| load.block.settings.optional(keys::KEYS));
    let keys = keys.map(|keys| i64::from(keys.count())).max().unwrap_or(0);
    let small = site
        .survey
        .caches(site.to.name())
        .into_iter()
        .filter(|cache| cache.block.settings.get(keys::SIZE) < keys);
    vec![any(small.map(|cache| cache.set(keys::SIZE, keys)))]
}

/// At the operation itself, or else at the pool of a caller that does nothing else there.
pub fn concurrency_limit(site: &Site) -> Sizes {
    let is_expensive =
        |handler: &Handler| site.trouble.operation.is_some() || site.is_noisy(*handler);
    let is_own = |link: &&Link| {
        let mut users = link.from.handlers().filter(|handler| handler.uses(site.to.name()));
        !link.from.is(Kind::Balancer) && users.all(|handler| site.is_noisy(handler))
    };
    let at_operation = |share| {
        any(site
            .handlers()
            .filter(is_expensive)
            .map(|handler| handler.set(keys::CONCURRENCY, share)))
    };
    let at_pool = |share: u64| {
        let limit = |link: &Link| link.set(keys::POOL, (share / link.from.most_replicas()).max(1));
        any(site.calls().filter(is_own).map(limit))
    };
    let shares = [2, 4].map(|divisor| site.to.count(keys::WORKERS).div_ceil(divisor));
    [shares.map(at_operation), shares.map(at_pool)].concat()
}

pub fn quota(site: &Site) -> Sizes {
    let Some(noisy) = site.noisy().filter(|load| load.is(Kind::Load)) else { return Vec::new() };
    let limit = |link: &Link, percent: u64| {
        let healthy = link.metrics.healthy;
        let rate = (healthy.requests * percent * 10_000).div_ceil(healthy.time.0.max(1)).max(1);
        link.set(
            keys::LIMIT,
            format!("{}/s", if rate > 5 { rate.next_multiple_of(5) } else { rate }),
        )
    };
    // A quota leaves room for the usual traffic, unless that is the problem.
    let percents = if noisy.is_faulty { [200, 150, 110] } else { [100, 50, 25] };
    let entries = || site.path().filter(|link| link.from.name() == noisy.name());
    percents.map(|percent| any(entries().map(|link| limit(link, percent)))).into()
}

pub fn scaling_signal(site: &Site) -> Sizes {
    let waits = site.survey.callees(site.to.name()).iter().any(|link| link.metrics.is_slow());
    let is_blind =
        site.to.has(keys::AUTOSCALE) && site.to.is_set_to(keys::SIGNAL, Signal::Cpu) && waits;
    when(is_blind, [vec![site.to.set(keys::SIGNAL, "workers")]])
}

fn rescale(part: Part, change: impl Fn(Autoscale) -> Autoscale) -> Option<Edit> {
    let scale = change(part.block.settings.optional(keys::AUTOSCALE)?);
    part.set(keys::AUTOSCALE, values::print(Syntax::Autoscale, &Value::Autoscale(scale)))
}

/// Keeps at least this many replicas running, with or without an autoscaler.
pub fn resize(part: Part, replicas: u64) -> Edits {
    let bounds = rescale(part, |scale| {
        // The autoscaler keeps its room to grow.
        let least = scale.least.max(replicas.try_into().unwrap_or_default());
        Autoscale { least, most: scale.most.max(least + least.div_ceil(2)), ..scale }
    });
    let ceiling = part.raise(keys::MAX_REPLICAS, replicas).filter(|_| part.has(keys::MAX_REPLICAS));
    any([bounds, part.raise(keys::REPLICAS, replicas), ceiling])
}

/// A third more replicas than a block has, then twice, three and four times as many.
fn growth(part: Part) -> [u64; 4] {
    let least = part.block.settings.optional(keys::AUTOSCALE).map_or(1, |scale| scale.least);
    let now = part.count(keys::REPLICAS).max(least.into());
    [now + now.div_ceil(3), 2 * now, 3 * now, 4 * now]
}

pub fn headroom(site: &Site) -> Sizes {
    let to = site.to;
    let size = |replicas: u64| {
        // A partition has one consumer, which takes its events in turn.
        let logs = site.deliveries().map(|link| link.from).filter(|log| log.has(keys::PARTITIONS));
        let partitions = logs.map(|log| {
            let in_step = log.count(keys::PARTITIONS) * replicas / to.count(keys::REPLICAS).max(1);
            let is_serial = log.is_set_to(keys::POLL, Polling::Serial);
            log.raise(keys::PARTITIONS, if is_serial { replicas } else { in_step.max(replicas) })
        });
        guarded(resize(to, replicas), partitions)
    };
    // A higher maximum costs nothing until it is needed.
    let ceiling = vec![rescale(to, |scale| Autoscale { most: 2 * scale.most, ..scale })];
    let scales = (to.is(Kind::Service) || to.is(Kind::Balancer)) && !to.has(keys::LEADER);
    when(scales, [ceiling].into_iter().chain(growth(to).map(size)))
}

/// Whether an operation only reads the block, which is a store.
fn only_reads(site: &Site, handler: Handler) -> bool {
    let is_read = |request: &Request| matches!(request, Request::Read(..) | Request::Scan(..));
    let mut requests = handler.requests().filter(|request| request.block().text == site.to.name());
    site.to.is(Kind::Store) && requests.all(is_read)
}

/// Whether replicas could take some of a store's load: that of the noisy neighbour, if there is one.
pub fn has_readers(site: &Site) -> bool {
    let mut readers = site.users().filter(|handler| only_reads(site, *handler));
    readers.any(|handler| !site.has(Problem::Neighbour) || site.is_noisy(handler))
}

/// Only adds to replicas that serve reads already. Whether a read may be stale is not ours to decide.
pub fn read_replicas(site: &Site) -> Sizes {
    let to = site.to;
    let from_replica = |request: &Request| {
        matches!(request, Request::Read(_, Some(Source::Replica | Source::Any)))
            && request.block().text == to.name()
    };
    let is_spread =
        to.has(keys::READS) || site.users().flat_map(Handler::requests).any(from_replica);
    let [more, twice, ..] = growth(to);
    when(
        is_spread && to.is_replicated(),
        [more, twice].map(|replicas| vec![to.raise(keys::REPLICAS, replicas)]),
    )
}

/// Whether the block takes its work from a queue, which the noisy neighbour fills.
pub fn shares_queue(site: &Site) -> bool {
    site.deliveries().next().is_some()
}

/// A partition has one consumer, so further consumers are idle.
pub fn partitions(site: &Site) -> Sizes {
    let logs = site.deliveries().map(|link| link.from).filter(|log| log.has(keys::PARTITIONS));
    vec![any(logs.map(|log| log.raise(keys::PARTITIONS, site.to.count(keys::REPLICAS))))]
}

pub fn workers(site: &Site) -> Sizes {
    let more =
        |factor: u64| vec![site.to.set(keys::WORKERS, factor * site.to.count(keys::WORKERS))];
    when(site.to.is(Kind::Service) && site.trouble.caller.is_none(), [2, 4].map(more))
}

pub fn larger_pool(site: &Site) -> Sizes {
    let limit = site.to.connection_limit();
    let larger = |link: &Link, factor: u64| {
        let pool = link.pool()?;
        let free =
            limit.saturating_sub(site.survey.connections(site.to)) / link.from.most_replicas();
        let most = pool.saturating_add(free).min(link.from.most_requests());
        link.set(keys::POOL, (pool * factor).min(most)).filter(|_| most > pool)
    };
    when(
        site.trouble.caller.is_some(),
        [2, 4].map(|factor| any(site.calls().map(|link| larger(link, factor)))),
    )
}

pub fn smaller_pools(site: &Site) -> Sizes {
    let nodes: u64 = site.calls().map(|link| link.from.most_replicas()).sum();
    let size = |percent: u64| {
        let share =
            (site.to.connection_limit().saturating_mul(percent) / 100 / nodes.max(1)).max(1);
        any(site.calls().map(|link| link.set(keys::POOL, link.pool().unwrap_or(share).min(share))))
    };
    // If possible, a tenth stays free for operators and for deploys.
    when(site.to.has(keys::MAX_CONNECTIONS), [90, 100].map(size))
}
