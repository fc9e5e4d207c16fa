//! Derives from the costs what a design needs to keep its promises without faults: rates, workers and timeouts.

use std::collections::BTreeMap;

use kernel::time::{Duration, Time};
use language::assumptions::Aspect;
use language::keys;
use language::limits::{COUNT, KEYS};
use language::quantity::Rate;

use super::assumptions::Marks;
use super::bursts::Resource;
use super::costs::{Cost, Costs, WHOLE, consumers, frequencies, part, round_trip};
use super::loads::spread;
use super::steps::locks_row;
use crate::connection::{ArrowKind, Connection};
use crate::gather::Gather;
use crate::graph::{Act, Component, Graph, Policy, Setting, Step, Target};
use crate::kind::Kind;

/// How often a load sends a request unless a file says so: ten times a second.
const DEFAULT_RATE: Rate = Rate(10_000);
/// The calls per second of all loads together above which a run is too slow to watch.
const MAX_CALLS: u64 = 5_000;
/// The most calls of a whole run. A call takes about ten records, and a run stops at five million.
const MAX_CALLS_OF_RUN: u64 = 200_000;
/// The most requests at a time in one block.
const MAX_BUSY: u64 = 2_000;
/// The most loads with a promise.
const MAX_PROMISES: usize = 8;
/// A request that takes longer, in microseconds, looks like an outage to the property of recovery.
const PATIENCE: u64 = 5_000_000;
/// The timeout that the language has by default, in microseconds.
const DEFAULT_TIMEOUT: u64 = 30_000_000;
/// The longest timeout, in microseconds.
const MAX_TIMEOUT: u64 = 50_000_000_000;

/// The most statements at a time in a store that skewed keys allow. The hottest key of `zipf(1000)` has 13% of them, so its
/// row is locked for at most 40% of the time.
const MAX_BUSY_WITH_HOT_KEY: u64 = 3;
/// Waiting for a request that locks a row for longer, in microseconds, can break a promise.
const SLOW_WRITE: u64 = 20_000;
/// The slow writes in progress, in thousandths, at which 0.03% of the writes find their row locked. Two requests have the
/// same key with a probability of 3% for `zipf(1000)`.
const MAX_SLOW_WRITES_WITH_HOT_KEY: u64 = 10;
/// The same for the default keys, where that probability is 0.1%.
const MAX_SLOW_WRITES_WITH_DEFAULT_KEYS: u64 = 300;
/// The fewest workers that a node has beyond what its load needs.
const MIN_SPARE_WORKERS: u64 = 8;
/// The bursts that a block has workers for, beyond twice their mean number. With Poisson arrivals, more are in
/// progress for at most about 0.1% of the time.
const OVERLAPPING_BURSTS: u64 = 4;
/// The share of stated workers, in thousandths, that a placeholder rate may keep busy. Even one is then mostly free.
const MAX_UTILISATION: u64 = 200;
/// The most partitions that are guessed.
const MAX_PARTITIONS: u64 = 256;
/// The connections that the profiles of stores allow at least.
const PROFILE_CONNECTIONS: u64 = 100;

/// The statements of a design besides its blocks.
pub struct Plan {
    pub edges: Vec<Edge>,
    /// For a load: the time within which requests succeed, and for which percentage.
    pub promises: Vec<(usize, Duration, u64)>,
    pub until: Time,
    /// What each arrow is taken for.
    pub arrows: Vec<Connection>,
}

/// The settings of the calls from a block to another.
pub struct Edge {
    pub from: usize,
    pub to: usize,
    /// Of two settings with the same key, the first counts.
    pub policy: Policy,
    pub marks: Marks,
}

impl Plan {
    /// Sets the rates and workers of the blocks, and plans the rest.
    pub fn of(graph: &mut Graph, costs: &Costs) -> Plan {
        let loads = graph.of_kind(Kind::Load).into_iter();
        let loads: Vec<Target> =
            loads.map(|component| Target { component, operation: 0 }).collect();
        let mut plan = Plan {
            edges: edges(graph, costs),
            promises: Vec::new(),
            until: Time(20_000_000),
            arrows: Vec::new(),
        };
        for &load in &loads {
            let Cost { longest, failing, .. } = costs.of(load);
            let component = &mut graph.components[load.component];
            if component.period.is_some() {
                continue;
            }
            // Twice the expected errors leave room for chance.
            let percent = 99_u64.saturating_sub((2 * failing).div_ceil(10_000));
            if percent < 50 || longest > PATIENCE {
                component.set(keys::PRIORITY, "low");
                component.note("its requests can fail or be slow without any fault");
            }
            if percent >= 50 && longest < MAX_TIMEOUT && plan.promises.len() < MAX_PROMISES {
                let within = round_up(longest.max(100_000));
                plan.promises.push((load.component, within, percent));
                plan.until = plan.until.max(Time((2 * within.0).min(120_000_000)));
            }
        }

        fit_placeholder_rates(graph, costs, &loads);
        limit_rates(graph, costs, &loads, plan.until);
        choose_keys(graph, costs, &loads);
        add_workers(graph, costs, &loads);
        add_partitions(graph, costs, &loads);
        prevent_deadlocks(graph);
        plan
    }
}

/// The requests per 1,000 s of each operation.
fn rates(graph: &Graph, costs: &Costs, loads: &[Target]) -> BTreeMap<Target, u64> {
    let rate = |load: &Target| {
        let load = &graph.components[load.component];
        load.period.map_or(load.rate.unwrap_or(DEFAULT_RATE).0, |it| 1_000 * WHOLE / it.0.max(1))
    };
    let mut rates: BTreeMap<Target, u64> = loads.iter().map(|it| (*it, rate(it))).gather();
    for at in costs.order.iter().rev() {
        let rate = rates.get(at).copied().unwrap_or(0);
        let mut next: Vec<(Target, u64)> =
            consumers(graph, *at).into_iter().map(|it| (it, rate)).collect();
        let calls = frequencies(&graph[*at].steps, WHOLE).into_iter();
        next.extend(calls.map(|(call, often)| (call.target, part(rate, often))));
        for (target, rate) in next {
            let sum = rates.entry(target).or_default();
            *sum = sum.saturating_add(rate);
        }
    }
    rates
}

/// The mean number of requests in each component in thousandths, by Little's law.
fn busy(graph: &Graph, costs: &Costs, loads: &[Target]) -> Vec<u64> {
    let mut busy = vec![0_u64; graph.components.len()];
    for (at, rate) in rates(graph, costs, loads) {
        busy[at.component] = busy[at.component].saturating_add(part(rate, costs.of(at).typical));
    }
    busy
}

/// Lowers the rates that no file gives, so that placeholders do not overload the workers that one states.
fn fit_placeholder_rates(graph: &mut Graph, costs: &Costs, loads: &[Target]) {
    let excess = |(component, busy): (&Component, u64)| {
        let workers: u64 = component.setting(keys::WORKERS)?.parse().ok()?;
        let room = MAX_UTILISATION * workers * u64::from(component.replicas.unwrap_or(1));
        component.setting(keys::ASYNC).is_none().then(|| busy.div_ceil(room.max(1)))
    };
    let divisor = graph.components.iter().zip(busy(graph, costs, loads)).filter_map(excess);
    let rate = Rate((DEFAULT_RATE.0 / divisor.fold(1, u64::max)).max(1));
    for load in loads {
        graph.components[load.component].rate.get_or_insert(rate);
    }
}

/// Reduces the guessed rates if they would cause too much. A measured rate stays, since the design is judged at it.
fn limit_rates(graph: &mut Graph, costs: &Costs, loads: &[Target], until: Time) {
    let rate = |graph: &Graph, load: &Target| {
        graph.components[load.component].rate.unwrap_or(DEFAULT_RATE).0
    };
    let calls_per_second = |graph: &Graph, loads: &[Target]| {
        let calls = loads.iter().map(|load| part(costs.of(*load).calls, rate(graph, load)) / 1_000);
        calls.fold(0, u64::saturating_add)
    };
    let (measured, guessed): (Vec<Target>, Vec<Target>) = loads.iter().partition(|load| {
        let load = &graph.components[load.component];
        load.stated.has(Aspect::Rate) && load.period.is_none()
    });

    let busiest = busy(graph, costs, &guessed).into_iter().max().unwrap_or(0) / 1_000;
    let max_calls = MAX_CALLS.min(MAX_CALLS_OF_RUN * Duration::secs(1).0 / until.0);
    let divisor = calls_per_second(graph, &guessed)
        .div_ceil(max_calls)
        .max(busiest.div_ceil(MAX_BUSY))
        .max(1);
    for load in &guessed {
        graph.components[load.component].rate = Some(Rate((rate(graph, load) / divisor).max(1)));
    }
    if divisor > 1 {
        graph.remark(format!(
            "The guessed rates are divided by {divisor}, so that a run is quick to watch"
        ));
    }

    let calls = calls_per_second(graph, &measured);
    if calls > max_calls {
        graph.remark(format!(
            "The measured rate causes {calls} calls a second, so runs are slow and may reach the limit on records"
        ));
    }
}

/// Skews the keys so that caches have hits, or spreads them so that writes hardly ever wait for the lock of a row.
/// A measured latency includes the real waits already, and the promises leave no room for more.
fn choose_keys(graph: &mut Graph, costs: &Costs, loads: &[Target]) {
    let busy = busy(graph, costs, loads);
    let is_contended = |store: &usize| busy[*store] > MAX_BUSY_WITH_HOT_KEY * 1_000;
    let slow_writes =
        loads.iter().map(|load| slow_writes(graph, costs, *load)).fold(0, u64::saturating_add);
    let allows_skew = slow_writes <= MAX_SLOW_WRITES_WITH_HOT_KEY
        && !graph.of_kind(Kind::Store).iter().any(is_contended);

    let keys = if slow_writes > MAX_SLOW_WRITES_WITH_DEFAULT_KEYS {
        KEYS.to_string()
    } else if allows_skew && !graph.of_kind(Kind::Cache).is_empty() {
        "zipf(1000)".into()
    } else {
        return;
    };
    for load in loads {
        graph.components[load.component].set(keys::KEYS, keys.clone());
    }
}

/// The mean number of a load's slow writes in progress, in thousandths. Repeated writes add up, as they have one key.
fn slow_writes(graph: &Graph, costs: &Costs, load: Target) -> u64 {
    let rates = rates(graph, costs, &[load]);
    let mut in_progress = 0_u64;
    for (&target, &rate) in &rates {
        // A write that waits does not hold the lock yet.
        let wait = costs.lock_wait(graph, target);
        let typical = costs.of(target).typical.saturating_sub(wait.typical);
        let longest = costs.of(target).longest.saturating_sub(wait.longest);

        let per_request = rate.div_ceil(rates[&load].max(1));
        if locks_row(graph, target) && longest.saturating_mul(per_request) > SLOW_WRITE {
            in_progress = in_progress.saturating_add(part(rate, typical));
        }
    }
    in_progress
}

/// Gives each block so many workers that requests hardly ever wait.
fn add_workers(graph: &mut Graph, costs: &Costs, loads: &[Target]) {
    for (at, busy) in busy(graph, costs, loads).into_iter().enumerate() {
        let component = &mut graph.components[at];
        let (nodes, default) = match component.guess.kind {
            kind if kind.is_service() => (component.replicas.unwrap_or(1), 16),
            // The primary takes all requests.
            Kind::Store => (1, 20),
            _ => continue,
        };

        let burst = costs.bursts.at(Resource::Workers(at)).min(COUNT.into());
        let spare = (OVERLAPPING_BURSTS * burst / u64::from(nodes)).max(MIN_SPARE_WORKERS);
        let needed = (2 * (busy / 1_000) / u64::from(nodes) + spare).min(COUNT.into());

        if component.guess.kind == Kind::Store && component.setting(keys::LIKE).is_some() {
            // Such a store has no queue, so it needs room for bursts too.
            let connections = (4 * needed).next_power_of_two().min(COUNT.into());
            if connections > PROFILE_CONNECTIONS
                && component.setting(keys::MAX_CONNECTIONS).is_none()
            {
                component.set(keys::MAX_CONNECTIONS, connections);
                component.note("guess: more connections, which the load needs");
            }
        } else if needed > default {
            component.set(keys::WORKERS, needed.next_power_of_two().min(COUNT.into()));
        }
    }
}

/// Gives each Kafka a partition for each consumer of a group, and more if they could not keep up one event at a time.
fn add_partitions(graph: &mut Graph, costs: &Costs, loads: &[Target]) {
    let busy = busy(graph, costs, loads);
    for broker in graph.of_kind(Kind::Broker) {
        let component = &graph.components[broker];
        if component.setting(keys::LIKE) != Some("kafka")
            || component.setting(keys::PARTITIONS).is_some()
        {
            continue;
        }

        let (mut partitions, mut is_slow) = (1, false);
        for event in graph.targets(broker) {
            let mut grouped = 0;
            for consumer in consumers(graph, event) {
                let nodes = u64::from(graph.components[consumer.component].replicas.unwrap_or(1));
                let has_group =
                    graph[consumer].settings.iter().any(|setting| setting.is(keys::GROUP));
                grouped += if has_group { nodes } else { 0 };
                // No partition and no node is busy for more than half of the time.
                let needed = busy[consumer.component].div_ceil(500);
                is_slow |= needed > nodes;
                partitions = partitions.max(nodes).max(grouped).max(needed);
            }
        }

        let component = &mut graph.components[broker];
        if partitions > 1 {
            component.set(keys::PARTITIONS, partitions.min(MAX_PARTITIONS));
            component.settings.extend(is_slow.then(|| Setting::new(keys::POLL, "parallel")));
            component.note("guess: as many partitions as its consumers need");
        }
    }
}

/// Services that wait for each other would deadlock once all their workers do, so they wait without one.
fn prevent_deadlocks(graph: &mut Graph) {
    let awaited = |component: &Component| {
        let steps = component.steps().flat_map(Step::all);
        let calls = steps.filter(|it| !matches!(it.act, Act::Send(_))).flat_map(Step::own_calls);
        calls.map(|call| call.target.component).collect()
    };
    let callees: Vec<Vec<usize>> = graph.components.iter().map(awaited).collect();
    for (at, component) in graph.components.iter_mut().enumerate() {
        if component.guess.kind.is_service() && spread(&callees, &callees[at])[at] {
            component.settings.push(Setting::flag(keys::ASYNC));
            component.note("guess: async, or its cycle of calls could deadlock");
        }
    }
}

/// An edge for each pair of blocks with calls, in their order, with a timeout above the longest.
fn edges(graph: &Graph, costs: &Costs) -> Vec<Edge> {
    let mut pairs: Vec<((usize, usize), u64)> = Vec::new();
    let mut blocks = graph.blocks();
    kernel::order::by_key(&mut blocks, |it| (graph.kind(*it) != Kind::Load).into());
    for at in blocks.into_iter().flat_map(|it| graph.targets(it)) {
        let from = at.component;
        let longest = |caller: usize, callee: Target| {
            costs.of(callee).longest.saturating_add(round_trip(graph, caller, callee.component).1)
        };
        let mut found = Vec::new();
        if let Some(event) = graph[at].event {
            found.push(((event.component, from), longest(event.component, at)));
        }
        for call in graph[at].steps.iter().flat_map(|step| step.calls()) {
            found.extend(call.via.map(|cache| {
                ((from, cache), longest(from, Target { component: cache, operation: 0 }))
            }));
            found.push(((from, call.target.component), longest(from, call.target)));
        }
        for (pair, time) in found {
            match pairs.iter_mut().find(|it| it.0 == pair) {
                Some((_, known)) => *known = time.max(*known),
                None => pairs.push((pair, time)),
            }
        }
    }
    let edge = |((from, to), longest): ((usize, usize), u64)| {
        let is_delivery = graph.kind(from) == Kind::Broker;
        let marks = if is_delivery {
            Marks::of_delivery(graph, from, to)
        } else {
            Marks::of_calls(graph, from, to)
        };
        if is_delivery && longest <= DEFAULT_TIMEOUT / 2 {
            return (!marks.is_empty()).then(|| Edge {
                from,
                to,
                policy: Policy::default(),
                marks,
            });
        }

        let mut policy = graph.policy(from, to).clone();
        if graph.is_optional(from, to) {
            policy.settings.push(Setting::flag(keys::FALLBACK));
            policy.explain(match graph.is_corrected(from, to, ArrowKind::Optional) {
                true => "optional, as you say",
                false => "guess: optional, because its dependency has required: false",
            });
        }
        if graph.components[from].steps().any(|step| step.recovers_from(to)) {
            policy.timeout.get_or_insert(tried_timeout(longest));
        } else if graph.is_optional(from, to) || only_saves_reads(graph, from, to) {
            policy.timeout.get_or_insert(short_timeout(longest));
        }
        let least = if graph.kind(from) == Kind::Load { 2_000_000 } else { 1_000_000 };
        // The profiles of proxies have timeouts above the language's default.
        let has_profile = graph.kind(from) == Kind::Router
            && graph.components[from].setting(keys::LIKE).is_some();
        if !has_profile || longest > DEFAULT_TIMEOUT / 2 {
            policy.timeout.get_or_insert(round_up(longest.saturating_mul(2).max(least)));
        }
        Some(Edge { from, to, policy, marks })
    };
    pairs.into_iter().filter_map(edge).collect()
}

/// Whether a block only asks a cache before the source of a value.
fn only_saves_reads(graph: &Graph, from: usize, cache: usize) -> bool {
    let steps = graph.components[from].steps();
    graph.kind(cache) == Kind::Cache
        && steps.flat_map(Step::calls).all(|call| call.target.component != cache)
}

/// The timeout of a call that its caller can do without. A longer one would make a hanging cache look like a single
/// point of failure, although no file says how long its clients wait.
pub fn short_timeout(longest: u64) -> Duration {
    round_up(longest.saturating_mul(2))
}

/// The guessed timeout in a `try`. Its floor keeps a callee that is merely slow from taking the error branch.
pub fn tried_timeout(longest: u64) -> Duration {
    short_timeout(longest).max(Duration::millis(200))
}

/// Rounds microseconds up, in the series 1, 2, 5, 10, 20, …
fn round_up(time: u64) -> Duration {
    let series = (0..11).flat_map(|power| [1, 2, 5].map(|digit| digit * 10_u64.pow(power)));
    Duration(series.into_iter().find(|round| *round >= time).unwrap_or(MAX_TIMEOUT))
}
