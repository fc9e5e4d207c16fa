//! The rules about the settings of edges: retries and timeouts along a chain of calls, pools, and health checks.

use std::collections::{BTreeMap, BTreeSet};

use kernel::action::Ppm;
use kernel::prose::{count, duration, durations, number};
use kernel::time::Duration;
use language::assumptions::Aspect;
use language::keys::{self, key_name};
use language::model::{
    BlockId, CallMode, Edge, FailureClass, Kind, Model, Operation, Query, RetryTo,
};

use super::{Evidence, Harm, Rule};

/// The default of Istio and of ingress-nginx. Two layers of it are not reported.
const USUAL_ATTEMPTS: u64 = 3;
/// A pool is narrow if it has at most this many connections, and a quarter of the workers.
const SMALL_POOL: u16 = 5;
/// Four times what a readiness probe of Kubernetes takes by default.
const SLOW_DETECTION: Duration = Duration::secs(120);

pub(super) const RULES: &[Rule] = &[
    Rule {
        id: "retries-multiply",
        harm: Harm::Spreads,
        title: "Retries multiply the load on {}",
        advice: "That load comes while the callee is failing. Retry a few times in one layer, or set a retry budget.",
        test: multiplied_retries,
    },
    Rule {
        id: "inverted-timeouts",
        harm: Harm::Spreads,
        title: "Timeouts are inverted at {}",
        advice: "Work goes on for requests that have already failed. Make each timeout shorter than its caller's.",
        test: inverted_timeouts,
    },
    Rule {
        id: "no-time-to-retry",
        harm: Harm::Spreads,
        title: "Calls of {} that time out are never retried",
        advice: "Make the timeout of an attempt a fraction of that of the whole call.",
        test: no_time_to_retry,
    },
    Rule {
        id: "narrow-pool",
        harm: Harm::Capacity,
        title: "A small connection pool throttles the calls of {}",
        advice: "Size the pool for the requests that a replica handles at a time.",
        test: narrow_pool,
    },
    Rule {
        id: "slow-detection",
        harm: Harm::Spreads,
        title: "A broken replica of {} gets requests for minutes",
        advice: "Probe readiness more often, or allow fewer failures.",
        test: slow_detection,
    },
    Rule {
        id: "ejects-all",
        harm: Harm::Spreads,
        title: "A few errors can eject all replicas of {}",
        advice: "Let outlier detection wait for several errors, and limit the share that it ejects.",
        test: ejects_all,
    },
];

/// An operation of a block. Stores, caches and brokers call nothing for their callers, so theirs are not told apart.
type Site = (BlockId, Option<u8>);

/// The calls that an operation waits for.
pub(super) fn requests<'a>(
    model: &'a Model,
    operation: &'a Operation,
) -> impl Iterator<Item = (&'a Edge, Site)> {
    operation.awaited().map(|request| {
        let edge = model.edge(request.edge);
        let called =
            if let Query::Operation(index, _) = request.query { Some(index) } else { None };
        (edge, (edge.to, called))
    })
}

/// The calls that wait for an operation, each with the operation that makes it.
fn callers(model: &Model, site: Site) -> Vec<(&Edge, Site)> {
    let mut found = Vec::new();
    for edge in model.block(site.0).callers.iter().map(|edge| model.edge(*edge)) {
        for (index, operation) in (0..).zip(&model.block(edge.from).operations) {
            if requests(model, operation).any(|(_, called)| called == site) {
                found.push((edge, (edge.from, Some(index))));
            }
        }
    }
    found
}

pub(super) struct Timeouts {
    attempt: Duration,
    pub total: Duration,
}

impl Evidence<'_> {
    /// Whether an aspect of an edge is no placeholder.
    pub(super) fn knows(&self, edge: &Edge, aspect: Aspect) -> bool {
        // An import writes a placeholder for each timeout, and a mesh's default retries with their conditions.
        // Retries without conditions come from a variable of the application.
        !edge.assumed.has(aspect)
            || aspect == Aspect::Retries
                && self.edge_states(edge, key_name::RETRIES)
                && !self.edge_states(edge, key_name::RETRY_ON)
    }

    fn attempts(&self, edge: &Edge) -> u64 {
        let attempts = u64::from(edge.policy.retries) + 1;
        match edge.policy.retry_to {
            _ if !self.knows(edge, Aspect::Retries) => 1,
            RetryTo::Untried => attempts.min(self.model.block(edge.to).node_count().into()),
            _ => attempts,
        }
    }

    pub(super) fn timeouts(&self, edge: &Edge) -> Option<Timeouts> {
        let policy = &edge.policy;
        let attempts =
            if policy.retry_on.contains(&FailureClass::Timeout) { self.attempts(edge) } else { 1 };
        let limited = |time: Duration| policy.deadline.map_or(time, |deadline| deadline.min(time));
        let is_stated = !policy.has_default_timeout || policy.deadline.is_some();
        (is_stated && self.knows(edge, Aspect::Timeout)).then(|| Timeouts {
            attempt: limited(policy.timeout),
            total: limited(policy.timeout * attempts),
        })
    }

    /// By how much an edge multiplies calls that fail. A refused or broken connection is no failure of the blocks behind it,
    /// and a few retries of timeouts are the usual advice.
    fn factor(&self, edge: &Edge) -> u64 {
        let attempts = self.attempts(edge);
        let is_limited = edge.policy.budget.is_some() || edge.policy.concurrent_retries.is_some();
        let repeats_timeouts =
            edge.policy.retry_on.contains(&FailureClass::Timeout) && attempts > USUAL_ATTEMPTS;
        if !is_limited && (retries_responses(edge) || repeats_timeouts) { attempts } else { 1 }
    }

    fn product(&self, chain: &[&Edge]) -> u64 {
        chain.iter().map(|edge| self.factor(edge)).fold(1, u64::saturating_mul)
    }
}

fn retries_responses(edge: &Edge) -> bool {
    [FailureClass::Error, FailureClass::Overload]
        .iter()
        .any(|class| edge.policy.retry_on.contains(class))
}

/// The retrying edges on the way to an operation that multiply most. Operations call each other in no cycle.
fn worst_chain<'a>(
    read: &Evidence<'a>,
    site: Site,
    known: &mut BTreeMap<Site, Vec<&'a Edge>>,
) -> Vec<&'a Edge> {
    if let Some(chain) = known.get(&site) {
        return chain.clone();
    }
    let chains = callers(read.model, site).into_iter().map(|(edge, caller)| {
        // The failure of an optional call makes nobody above it retry.
        let is_required = edge.call == Some(CallMode::Required);
        let mut chain = if is_required { worst_chain(read, caller, known) } else { Vec::new() };
        chain.extend((read.factor(edge) > 1).then_some(edge));
        chain
    });
    let worst = chains.max_by_key(|chain| read.product(chain)).unwrap_or_default();
    known.insert(site, worst.clone());
    worst
}

fn multiplied_retries(read: &mut Evidence) -> Option<String> {
    let block = read.block;
    // A chain is reported at its end.
    let goes_on = |edge: &Edge| read.factor(edge) > 1 && edge.call == Some(CallMode::Required);
    read.edges(&block.callers).find(|edge| read.factor(edge) > 1)?;
    let ends = (0..)
        .zip(&block.operations)
        .filter(|(_, operation)| !requests(read.model, operation).any(|(edge, _)| goes_on(edge)));
    let mut known = BTreeMap::new();
    let chains = ends
        .map(|(index, _)| Some(index))
        .chain([None])
        .map(|operation| worst_chain(read, (read.id, operation), &mut known));
    let chain = chains.max_by_key(|chain| read.product(chain))?;
    let calls = Some(read.product(&chain)).filter(|calls| *calls > USUAL_ATTEMPTS.pow(2))?;
    // A product's client retries until its own timeout, in one layer, which multiplies nothing.
    if matches!(chain[..], [only] if !read.edge_states(only, key_name::RETRIES)) {
        return None;
    }

    let mut layers = Vec::new();
    for edge in chain {
        let name = read.edge_name(edge);
        layers.push(format!("{} on {name}", count(read.factor(edge), "attempt")));
        read.cite_edge(edge, &[key_name::RETRIES, key_name::RETRY_ON]);
        if edge.to != read.id && !retries_responses(edge) {
            read.guesses.push(format!("{name} fails in a way that it retries"));
        }
    }
    Some(format!(
        "If each layer passes the failure on, one request can become {} calls of {}: {}.",
        number(calls),
        block.name,
        layers.join(" × ")
    ))
}

/// The nearest edges above an operation whose timeouts are known.
fn timed_callers<'a>(read: &Evidence<'a>, site: Site) -> Vec<(&'a Edge, Timeouts)> {
    let (mut found, mut open, mut seen) = (Vec::new(), vec![site], BTreeSet::new());
    while let Some(site) = open.pop() {
        for (edge, caller) in callers(read.model, site) {
            match read.timeouts(edge) {
                Some(timeouts) => found.push((edge, timeouts)),
                None => open.extend(seen.insert(caller).then_some(caller)),
            }
        }
    }
    found
}

fn inverted_timeouts(read: &mut Evidence) -> Option<String> {
    let mut inversions = Vec::new();
    for (index, operation) in (0..).zip(&read.block.operations) {
        for (inner, _) in requests(read.model, operation) {
            let Some(own) = read.timeouts(inner) else { continue };
            for (outer, above) in timed_callers(read, (read.id, Some(index))) {
                let pairs = [[above.total, own.total], [above.attempt, own.attempt]];
                // An attempt that its caller outlives by retrying is only compared with another attempt.
                let inverted = pairs.iter().find(|[outer, inner]| outer < inner);
                inversions.extend(inverted.map(|_| (outer, inner, [above.attempt, own.total])));
            }
        }
    }
    let (outer, inner, times) =
        inversions.into_iter().max_by_key(|(.., [short, long])| long.0 - short.0)?;
    read.cite_edge(outer, &[key_name::TIMEOUT, key_name::DEADLINE]);
    read.cite_edge(inner, &[key_name::TIMEOUT, key_name::DEADLINE]);
    let [short, long] = durations(times);
    Some(format!(
        "{} times out after {short}, but {} behind it may take {long}.",
        read.edge_name(outer),
        read.edge_name(inner)
    ))
}

fn no_time_to_retry(read: &mut Evidence) -> Option<String> {
    let mut retried = read.edges(&read.block.callers).filter(|edge| {
        read.attempts(edge) > 1
            && read.edge_states(edge, key_name::TIMEOUT)
            && read.knows(edge, Aspect::Timeout)
    });
    let (edge, deadline) = retried.find_map(|edge| {
        let (attempt, deadline) = (edge.policy.timeout, edge.policy.deadline?);
        // An attempt as long as the deadline makes sense if only quick failures are retried.
        let retries_timeouts = edge.policy.retry_on.contains(&FailureClass::Timeout);
        (deadline < attempt || deadline == attempt && retries_timeouts).then_some((edge, deadline))
    })?;
    read.cite_edge(edge, &[key_name::TIMEOUT, key_name::DEADLINE]);
    Some(format!(
        "The first attempt of {} may take all {} of the call.",
        read.edge_name(edge),
        duration(deadline)
    ))
}

fn narrow_pool(read: &mut Evidence) -> Option<String> {
    let (edge, size) = read.edges(&read.block.callers).find_map(|edge| {
        let caller = read.model.block(edge.from);
        let Kind::Service(service) = &caller.kind else { return None };
        let size =
            edge.policy.pool.map(|(size, _)| size).into_iter().chain(edge.policy.bulkhead).min()?;
        let is_narrow = match service.threads.workers {
            workers @ 1..
                if !caller.assumed.has(Aspect::Workers)
                    || read.states(caller, key_name::WORKERS) =>
            {
                size <= SMALL_POOL && 4 * size <= workers
            }
            _ => size <= SMALL_POOL / 2 && read.is_awaited(caller),
        };
        is_narrow.then_some((edge, size))
    })?;
    read.cite_edge(edge, &[key_name::POOL, key_name::BULKHEAD]);
    read.cite(read.model.block(edge.from), &[key_name::WORKERS]);
    Some(format!(
        "A replica of {} can have only {} of {} in progress; further ones wait or are rejected.",
        read.name(edge.from),
        count(size, "call"),
        read.block.name
    ))
}

fn slow_detection(read: &mut Evidence) -> Option<String> {
    let checks = read.edges(&read.block.callers).filter(|edge| edge.policy.eject.is_none());
    let delay = checks
        .filter_map(|edge| edge.policy.check)
        .map(|check| check.interval * u64::from(check.fall))
        .max()?;
    read.cite(read.block, &[keys::READINESS.name]);
    (delay >= SLOW_DETECTION && read.block.node_count() > 1).then(|| {
        format!(
            "The readiness probe of {} takes up to {} to remove it.",
            read.block.name,
            duration(delay)
        )
    })
}

fn ejects_all(read: &mut Evidence) -> Option<String> {
    let (edge, ejection) = read.edges(&read.block.callers).find_map(|edge| {
        let ejection =
            edge.policy.eject.as_ref().filter(|_| read.edge_states(edge, key_name::EJECT))?;
        (ejection.errors == 1 && ejection.max_share == Ppm::ONE && edge.policy.panic.is_none())
            .then_some((edge, ejection))
    })?;
    read.cite_edge(edge, &[key_name::EJECT]);
    Some(format!(
        "One error ejects a replica of {} for {}, even the last one.",
        read.block.name,
        duration(ejection.length)
    ))
}
