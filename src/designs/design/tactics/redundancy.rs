//! The cures for nodes that are down, bad or restarting: replicas, failover, health checks, deploys and probes.

use kernel::time::Duration;
use language::edit::{Problem, Rewrite};
use language::keys::{self};
use language::products::obstacle;

use super::calls::Timeout::{self, Long, Medium, Short};
use super::calls::{TIMEOUTS, bound_calls, time_out, with_bridge};
use super::capacity::resize;
use super::site::{Edits, Site, Sizes, any, guarded, when};
use super::survey::{Handler, Link, Part, round};
use crate::editor::graph;
use crate::quantity::Delay;
use crate::text::tables::{Balance, Election, Mode, RetryTo};
use crate::text::tree::Kind;

/// Until a bad replica is taken out, a retry after a timeout finds another.
fn retry_elsewhere<'a>(site: &Site<'a>, size: Timeout) -> Edits {
    let edits = |link: &'a Link<'a>| {
        [
            link.retry(if size == Short { 2 } else { 1 }),
            time_out(site, link, size),
            link.set(keys::BACKOFF, "none").filter(|_| size == Short && link.retries() == 0),
            link.set(keys::RETRY_ON, "refused,reset,timeout,overload,error")
                .filter(|_| size != Long),
            link.set(keys::RETRY_TO, "other")
                .filter(|_| !link.is_set_to(keys::RETRY_TO, RetryTo::Untried)),
        ]
    };
    site.calls().flat_map(edits).collect()
}

/// Health checks, unless the edges have as frequent ones.
fn checks(site: &Site) -> Edits {
    let interval = Duration::secs(1);
    let is_slower =
        |link: &&Link| link.settings.optional(keys::CHECK).is_none_or(|now| now > interval);
    site.calls().filter(is_slower).map(|link| link.set(keys::CHECK, round(interval))).collect()
}

/// Whether a caller's product can neither check its replicas nor retry a call that times out.
pub fn lacks_checks(site: &Site) -> bool {
    site.calls().any(|link| {
        let edits = [link.set(keys::CHECK, "1s"), link.set(keys::RETRY_ON, "timeout")];
        edits.iter().flatten().filter_map(|edit| obstacle(site.survey.tree, edit)).count()
            == edits.len()
    })
}

/// A cure with what its callers need to find the working replicas. Checks and retries together are best, but may be too
/// many settings.
fn with_routing(site: &Site, cure: Edits) -> Sizes {
    let retries = TIMEOUTS.map(|size| retry_elsewhere(site, size));
    let both = retries.iter().map(|retries| [checks(site), retries.clone()].concat());
    let routings = both.chain(retries.iter().cloned()).chain([checks(site)]);
    routings.map(|routing| guarded(cure.clone(), routing)).collect()
}

pub fn replicas(site: &Site) -> Sizes {
    let to = site.to;
    let is_stateless = to.is(Kind::Service) || to.is(Kind::Balancer);
    let spare = [resize(to, 2), vec![to.set(keys::ZONE, "")]].concat();
    when(is_stateless && to.count(keys::REPLICAS) == 1, with_routing(site, spare))
}

pub fn standby(site: &Site) -> Sizes {
    let to = site.to;
    let store = |replicas| guarded([to.set(keys::REPLICAS, replicas)], safe_failover(to, replicas));
    match to.block.kind {
        Kind::Broker => vec![vec![to.raise(keys::REPLICAS, 3), to.await_followers()]],
        Kind::Store if to.count(keys::REPLICAS) == 1 => {
            [2, 3].map(|replicas| with_bridge(site, store(replicas))).concat()
        }
        _ => Vec::new(),
    }
}

/// One of two replicas is no majority, and an asynchronous one would trade the outage for lost writes.
fn safe_failover(store: Part, replicas: u64) -> Edits {
    let has_arbiter = replicas == 2 || store.is_set_to(keys::ELECTION, Election::Arbiter);
    let mode = store.set(keys::MODE, if has_arbiter { "sync" } else { "majority" });
    guarded(
        [
            store.set(keys::PROMOTE, "any"),
            store.set(keys::ELECTION, "arbiter").filter(|_| has_arbiter),
        ],
        [mode],
    )
}

pub fn zones(site: &Site) -> Sizes {
    with_routing(site, vec![site.to.set(keys::ZONE, "")])
}

/// Whether a block has enough replicas for a majority to outlive one of three sites.
pub fn has_quorum(site: &Site) -> bool {
    (site.to.is(Kind::Store) || site.to.is(Kind::Broker)) && site.to.count(keys::REPLICAS) >= 3
}

pub fn regions(site: &Site) -> Sizes {
    let to = site.to;
    let used = to.block.settings.optional(keys::REGION).unwrap_or_default();
    // The first replica leads, and stays near its callers.
    let all = used.iter().chain(site.survey.tree.regions.iter().map(|region| &region.name));
    let mut names = graph::distinct(all.map(|name| name.text.as_str()));
    names.truncate(to.count(keys::REPLICAS) as usize);
    if used.len() < 2 || names.len() < 3 {
        return Vec::new();
    }

    vec![guarded([to.set(keys::REGION, names.join(","))], [to.set(keys::ZONE, "")])]
}

pub fn automatic_failover(site: &Site) -> Sizes {
    let to = site.to;
    let third = guarded([to.raise(keys::REPLICAS, 3)], safe_failover(to, 3));
    let sizes = [safe_failover(to, to.count(keys::REPLICAS))].into_iter();
    let sizes = sizes.chain(when(to.is_set_to(keys::ELECTION, Election::Majority), [third]));
    when(to.is(Kind::Store) && to.is_replicated(), sizes.flat_map(|cure| with_bridge(site, cure)))
}

pub fn follow_primary(site: &Site) -> Sizes {
    // In a profile, the flag stands for a list of all replicas, which does follow a failover.
    let stuck = site.calls().filter(|link| link.settings.chosen(keys::NO_DISCOVERY).is_some());
    when(site.to.is(Kind::Store), [any(stuck.map(|link| link.set(keys::NO_DISCOVERY, "")))])
}

pub fn arbiter(site: &Site) -> Sizes {
    when(site.to.is_set_to(keys::MODE, Mode::Sync), [vec![site.to.set(keys::ELECTION, "arbiter")]])
}

pub fn health_checks(site: &Site) -> Sizes {
    // Retries would add to the load of replicas that have no room.
    let retries = when(site.has_room(), TIMEOUTS.map(|size| retry_elsewhere(site, size)));
    let sizes =
        retries.into_iter().chain([Vec::new()]).map(|retries| guarded(checks(site), retries));
    when(site.to.is_replicated(), sizes)
}

pub fn redispatch(site: &Site) -> Sizes {
    when(
        site.to.is_replicated() && site.has_room(),
        TIMEOUTS.map(|size| any(retry_elsewhere(site, size))),
    )
}

pub fn ejection(site: &Site) -> Sizes {
    let ejections = site.calls().flat_map(|link| {
        [link.add(keys::EJECT, 3), link.set(keys::EJECT_ON, "refused,reset,timeout,overload,error")]
    });
    // Without a cap, errors that all replicas share would take them all out.
    let capped = guarded(ejections, site.calls().map(|link| link.add(keys::EJECT_MAX, "50%")));

    let timeouts = site.calls().map(|link| time_out(site, link, Medium)).collect();
    let retries = site.calls().map(|link| link.retry(1)).collect();
    // If nothing retries them, few calls may reach a silent replica before it is ejected.
    let avoiding = [timeouts, least_loaded(site).concat()];
    let additions = TIMEOUTS
        .map(|size| retry_elsewhere(site, size))
        .into_iter()
        .chain([retries])
        .chain(avoiding);
    let sizes = additions.chain([Vec::new()]).map(|added| [capped.clone(), added].concat());
    when(site.to.is_replicated() && site.to.is_faulty && site.has_room(), sizes)
}

pub fn slow_start(site: &Site) -> Sizes {
    let Some(warmup) = site.to.block.settings.optional(keys::WARMUP) else {
        return Vec::new();
    };
    [1, 2]
        .map(|factor| {
            any(site.calls().map(|link| link.set(keys::SLOW_START, round(warmup * factor))))
        })
        .into()
}

pub fn least_loaded(site: &Site) -> Sizes {
    let blind =
        site.calls().filter(|link| link.settings.choice(keys::BALANCE) != Balance::TwoChoices);
    let has_choice = site.to.is_replicated() && !site.to.is(Kind::Broker);
    when(has_choice, [any(blind.map(|link| link.set(keys::BALANCE, "least")))])
}

pub fn hedging(site: &Site) -> Sizes {
    let queries = site.calls().filter(|link| site.survey.is_query(link));
    let hedges = any(queries.map(|link| link.add(keys::HEDGE, round(link.metrics.usual(950)))));
    when(site.to.is_replicated() && site.has_room(), [hedges])
}

pub fn shallow_check(site: &Site) -> Sizes {
    if site.has(Problem::Liveness) {
        let shallow = vec![probe(site).and_then(|probe| probe.rewrite(&Rewrite::Shallow))];
        // Even a shallow probe waits for a worker, so calls that hang must not hold them all.
        return vec![shallow.clone(), guarded(shallow, bound_calls(site).remove(0))];
    }
    let deep =
        site.calls().flat_map(|link| [link.set(keys::PROBE, ""), link.set(keys::CHECK_WORKER, "")]);
    // A probe implies checks, which have to stay.
    vec![guarded(deep, site.calls().map(|link| link.add(keys::CHECK, "1s")))]
}

pub fn fail_open(site: &Site) -> Sizes {
    let edits = |link: &Link| {
        [
            link.set(keys::ALL_UNHEALTHY, "call"),
            link.add(keys::EJECT_MAX, "50%").filter(|_| link.has(keys::EJECT)),
        ]
    };
    let panic = site.calls().filter_map(|link| link.add(keys::PANIC, "50%"));
    vec![
        any(site.calls().flat_map(edits)),
        any(panic.filter(|edit| obstacle(site.survey.tree, edit).is_none()).map(Some)),
    ]
}

pub fn brief_ejection(site: &Site) -> Sizes {
    let edits = |link: &Link, factor: u16| {
        let errors = link.settings.optional(keys::EJECT)?.saturating_mul(factor);
        let time = Duration(link.settings.get(keys::EJECT_FOR).0 / u64::from(factor));
        Some([link.set(keys::EJECT_FOR, round(time)), link.set(keys::EJECT, errors)])
    };
    let size = |factor| any(site.calls().filter_map(|link| edits(link, factor)).flatten());
    [3, 10].map(size).into()
}

pub fn drain(site: &Site) -> Sizes {
    let time = |key| site.to.block.settings.optional(key).map(Delay::allowance).unwrap_or_default();
    let needed = time(keys::DISCOVERY) + site.to.metrics.usual(999) * 2;
    [needed, needed * 2]
        .map(|drain| {
            vec![site.to.set(keys::DRAIN, round(drain)).filter(|_| drain > time(keys::DRAIN))]
        })
        .into()
}

pub fn rollout(site: &Site) -> Sizes {
    let to = site.to;
    let discovery = site.calls().map(|link| link.set(keys::NO_DISCOVERY, ""));
    let readiness = any([to.set(keys::NO_READINESS, "")].into_iter().chain(discovery));
    let surge = any([
        to.set(keys::ROLLOUT, "surge"),
        to.set(keys::UNAVAILABLE, 0),
        to.set(keys::NO_READINESS, ""),
    ]);
    [when(site.has(Problem::Deploy), [readiness]), when(to.is_faulty, [surge])].concat()
}

fn probe<'a>(site: &Site<'a>) -> Option<Handler<'a>> {
    site.to.handlers().find(|handler| handler.operation.settings.flag(keys::LIVENESS))
}

pub fn tolerant_check(site: &Site) -> Sizes {
    if site.has(Problem::Ejection) {
        let more = |link: &Link, factor: u16| {
            let failures = link.settings.optional(keys::FALL).filter(|_| link.has(keys::CHECK))?;
            link.set(keys::FALL, failures.saturating_mul(factor))
        };
        return [3, 10].map(|factor| any(site.calls().map(|link| more(link, factor)))).into();
    }
    let Some(probe) = probe(site) else {
        // The diagnosed caller is a watchdog.
        let size = |factor| {
            any(site.calls().map(|link| link.set(keys::TIMEOUT, round(link.timeout() * factor))))
        };
        return when(site.trouble.caller.is_some(), [5, 10].map(size));
    };
    let settings = &probe.operation.settings;
    let start =
        site.to.block.settings.optional(keys::START).map(Delay::allowance).unwrap_or_default();
    let is_early =
        settings.optional(keys::PROBE_DELAY).is_some_and(|delay| delay.allowance() < start);
    let timeout =
        |factor| probe.set(keys::PROBE_TIMEOUT, round(settings.get(keys::PROBE_TIMEOUT) * factor));
    let failures = probe.set(keys::PROBE_FAILURES, 2 * settings.get(keys::PROBE_FAILURES));

    // No timeout is long enough for a dependency that is down.
    let patient =
        when(probe.requests().next().is_none(), [vec![timeout(5)], vec![timeout(10), failures]]);
    [when(is_early, [vec![probe.set(keys::PROBE_DELAY, round(start * 2))]]), patient].concat()
}

pub fn restart_jitter(site: &Site) -> Sizes {
    let loads_state =
        site.to.handlers().any(|handler| handler.operation.settings.flag(keys::STARTUP));
    when(loads_state, [vec![site.to.set(keys::RESTART_JITTER, "on")]])
}
