//! Estimates what a request of each operation costs, and ends calls that would never end.
//!
//! Operations cannot call each other in a cycle, and calls along every path of a dense graph would be millions. Such
//! a call goes to another operation of the same block, which calls nothing. So the edge stays.

use std::collections::BTreeMap;

use kernel::dist::Latency;
use kernel::time::Duration;
use language::keys;
use language::quantity::Delay;

use super::bursts::{Bursts, Resource};
use super::plan::{short_timeout, tried_timeout};
use super::regions::distance;
use super::steps::{locks_row, work};
use crate::gather::Gather;
use crate::graph::{Act, Call, Graph, Operation, Policy, Step, Target, fails};
use crate::kind::Kind;

/// The operations that [`Costs::resolve`] may add to a block.
pub const SPARE_OPERATIONS: usize = 2;
/// The calls of one request from which on further ones lead nowhere, if they are guessed and if they are measured.
const MAX_CALLS: [u64; 2] = [150, 10_000];
/// The maximum depth of nested calls.
const MAX_DEPTH: usize = 200;
/// All of something, in parts per million.
pub const WHOLE: u64 = 1_000_000;

/// What a request of an operation causes. Times are in microseconds.
#[derive(Clone, Copy, Default)]
pub struct Cost {
    /// The mean number of calls, in millionths.
    pub calls: u64,
    /// About the mean latency.
    pub typical: u64,
    /// The latency if every step is slow.
    pub longest: u64,
    /// At most this share of the requests fails.
    pub failing: u64,
}

/// The costs of all operations.
#[derive(Default)]
pub struct Costs {
    known: BTreeMap<Target, Cost>,
    /// All operations, each after those that it causes.
    pub order: Vec<Target>,
    /// The operations being resolved.
    stack: Vec<Target>,
    pub bursts: Bursts,
    /// How long a write to a store waits for the other writes of its request.
    lock_waits: BTreeMap<usize, Cost>,
}

impl Cost {
    /// This, and another at the same time.
    fn beside(self, other: Cost) -> Cost {
        let (typical, longest) = (self.typical.max(other.typical), self.longest.max(other.longest));
        Cost { typical, longest, ..self.then(other) }
    }

    /// This, and then another.
    fn then(self, other: Cost) -> Cost {
        Cost {
            calls: self.calls.saturating_add(other.calls),
            typical: self.typical.saturating_add(other.typical),
            longest: self.longest.saturating_add(other.longest),
            failing: self.failing + other.failing - self.failing * other.failing / WHOLE,
        }
    }

    /// This, so many times in a row, for a share of the requests.
    fn scaled(self, times: u16, share: u64) -> Cost {
        let all = (0..times).fold(Cost::default(), |sum, _| sum.then(self));
        let part = |it: u64| part(it, share);
        Cost {
            calls: part(all.calls),
            typical: part(all.typical),
            failing: part(all.failing),
            ..all
        }
    }
}

/// A share of an amount.
pub fn part(amount: u64, share: u64) -> u64 {
    u64::try_from(u128::from(amount) * u128::from(share) / u128::from(WHOLE)).unwrap_or(u64::MAX)
}

/// The typical and the longest time of a request's and a response's way between two blocks.
pub fn round_trip(graph: &Graph, from: usize, to: usize) -> (u64, u64) {
    let between_zones = if graph.regions.is_empty() { 0 } else { 500 };
    let way = graph.network.map_or(600, |latency| latency.0)
        + between_zones
        + distance(graph, from, to).0;
    (2 * way, 3 * way)
}

/// Each call of some steps, with how often it is made, in millionths. A handler counts as if it were always needed.
pub fn frequencies(steps: &[Step], outer: u64) -> Vec<(Call, u64)> {
    let mut calls = Vec::new();
    for step in steps {
        let often = frequency(step, outer);
        calls.extend(step.own_calls().iter().map(|call| (*call, often)));
        for (nth, body) in step.bodies().into_iter().enumerate() {
            calls.extend(frequencies(body, part(often, share_of_body(step, nth))));
        }
    }
    calls
}

fn frequency(step: &Step, outer: u64) -> u64 {
    part(outer.saturating_mul(step.times.into()), step.share.0.into())
}

fn share_of_body(step: &Step, nth: usize) -> u64 {
    let Act::Choose(branches) = &step.act else { return WHOLE };
    let total: u64 = branches.iter().map(|(weight, _)| u64::from(*weight)).sum();
    u64::from(branches[nth].0) * WHOLE / total.max(1)
}

/// The operations that consume an event.
pub fn consumers(graph: &Graph, event: Target) -> Vec<Target> {
    if graph.kind(event.component) != Kind::Broker {
        return Vec::new();
    }
    let operations = graph.blocks().into_iter().flat_map(|block| graph.targets(block));
    operations.filter(|target| graph[*target].event == Some(event)).collect()
}

impl Costs {
    /// Computes all costs.
    pub fn resolve(graph: &mut Graph) -> Costs {
        let unhindered = Costs::default().with_operations(graph);

        // Bursts can only be counted once the cycles are cut.
        let bursts = Bursts::of(graph, &unhindered.order);
        let stores = graph.of_kind(Kind::Store).into_iter();
        let lock_waits =
            stores.map(|store| (store, unhindered.wait_in_burst(graph, &bursts, store))).gather();
        Costs { bursts, lock_waits, ..Costs::default() }.with_operations(graph)
    }

    fn with_operations(mut self, graph: &mut Graph) -> Costs {
        // Events come before their consumers, so that a cycle ends where its event is published again.
        let mut blocks = graph.blocks();
        kernel::order::by_key(&mut blocks, |it| match graph.kind(*it) {
            Kind::Load => 0,
            Kind::Broker => 1,
            _ => 2,
        });
        for block in blocks {
            graph.targets(block).for_each(|target| _ = self.operation(graph, target));
        }
        self
    }

    /// The last write of a burst waits for all others, and a typical one for half of them.
    fn wait_in_burst(&self, graph: &Graph, bursts: &Bursts, store: usize) -> Cost {
        let others = bursts.at(Resource::RowLock(store)).saturating_sub(1);
        let writes = graph.targets(store).filter(|target| locks_row(graph, *target));
        let slowest = writes.map(|write| self.of(write)).fold(Cost::default(), Cost::beside);
        Cost {
            typical: slowest.typical.saturating_mul(others) / 2,
            longest: slowest.longest.saturating_mul(others),
            ..Cost::default()
        }
    }

    /// The cost of an operation.
    pub fn of(&self, target: Target) -> Cost {
        self.known.get(&target).copied().unwrap_or_default()
    }

    /// The part of that cost which is spent waiting for a row lock.
    pub fn lock_wait(&self, graph: &Graph, target: Target) -> Cost {
        let wait = self.lock_waits.get(&target.component).filter(|_| locks_row(graph, target));
        wait.copied().unwrap_or_default()
    }

    fn operation(&mut self, graph: &mut Graph, at: Target) -> Cost {
        if let Some(known) = self.known.get(&at) {
            return *known;
        }
        self.stack.push(at);
        let mut cost = Cost::default();
        if graph.kind(at.component).is_passive() && !graph[at].is_measured {
            // No default of the language is longer.
            (cost.typical, cost.longest) = (5_000, 5_000);
            // A broker waits for its followers in other regions, and so may a store with a mode.
            let has_mode = graph.components[at.component].setting(keys::MODE).is_some();
            if has_mode || graph.kind(at.component) == Kind::Broker {
                let Duration(way) = distance(graph, at.component, at.component);
                cost.typical += 2 * way;
                cost.longest += 3 * way;
            }
        } else if graph.kind(at.component) == Kind::Broker
            && let Some(replicas @ 2..) = graph.components[at.component].replicas
        {
            // The leader waits for its followers before it acknowledges.
            (cost.typical, cost.longest) = round_trip(graph, at.component, at.component);
            cost.calls = u64::from(replicas - 1) * WHOLE;
        }
        cost = cost.then(self.lock_wait(graph, at));
        let mut steps = graph[at].steps.clone();
        cost = cost.then(self.steps(graph, at, &mut steps, cost.calls, WHOLE));
        graph[at].steps = steps;
        for consumer in consumers(graph, at) {
            if !self.stack.contains(&consumer) {
                cost.calls = cost
                    .calls
                    .saturating_add(WHOLE)
                    .saturating_add(self.operation(graph, consumer).calls);
            }
        }
        self.stack.pop();
        self.known.insert(at, cost);
        self.order.push(at);
        cost
    }

    /// The cost of some steps that run this often for each request, after this many calls of their operation.
    fn steps(
        &mut self,
        graph: &mut Graph,
        at: Target,
        steps: &mut [Step],
        before: u64,
        often: u64,
    ) -> Cost {
        steps.iter_mut().fold(Cost::default(), |cost, step| {
            let before = before.saturating_add(part(cost.calls, often));
            cost.then(self.step(graph, at, step, before, frequency(step, often)))
        })
    }

    fn step(
        &mut self,
        graph: &mut Graph,
        at: Target,
        step: &mut Step,
        mut before: u64,
        often: u64,
    ) -> Cost {
        let mut bodies = Vec::new();
        for nth in 0..step.bodies().len() {
            let share = share_of_body(step, nth);
            let own = self.steps(graph, at, step.bodies_mut()[nth], before, part(often, share));
            before = before.saturating_add(part(part(own.calls, share), often));
            bodies.push(Cost { typical: own.typical, ..own.scaled(1, share) });
        }

        let mut cost = Cost::default();
        let mut calls: &mut [Call] = &mut [];
        match &mut step.act {
            Act::Work(delay) => (cost.typical, cost.longest) = times(*delay),
            Act::Assign(_) | Act::Return | Act::Reject => {}
            Act::Fail => cost.failing = WHOLE,
            Act::Call(all) => calls = all,
            Act::Send(call) => calls = std::slice::from_mut(call),
            Act::Choose(_) => cost = bodies.into_iter().fold(cost, Cost::beside),
            Act::Try { body, handler, .. } => {
                let [tried, handled, succeeded] = [0, 1, 2].map(|nth| bodies[nth]);
                // Timeouts, promises and workers allow for the requests that wait in vain, and then succeed.
                // A stated timeout also counts before a failure, or callers would give up before it expires.
                let waits = body.iter().flat_map(Step::calls).filter_map(|call| {
                    let policy = graph.policy(at.component, call.target.component);
                    let guess = (!fails(handler)).then(|| tried_timeout(tried.longest));
                    let attempts = 1 + u64::from(policy.number(keys::RETRIES).unwrap_or(0));
                    Some(policy.timeout.or(guess)?.0.saturating_mul(attempts))
                });
                let longest = waits.max().unwrap_or(0);
                let typical = if fails(handler) { 0 } else { longest };
                let failing = part(tried.failing, handled.failing);
                let handled = Cost { failing, ..handled.then(Cost { typical, longest, ..cost }) };
                cost = Cost { failing: 0, ..tried }.then(succeeded).beside(handled);
            }
        }

        let mut reasons = Vec::new();
        for call in calls {
            let room = (MAX_CALLS[usize::from(graph[at].is_measured)] * WHOLE)
                .saturating_sub(before.saturating_add(part(cost.calls, often)));
            if let Some((name, why)) = self.dead_end(graph, call.target, room, often) {
                call.target = leaf(graph, call.target, name);
                reasons.push(why);
            }
            cost = cost.beside(self.call(graph, at.component, *call));
        }
        reasons.into_iter().for_each(|why| step.explain(why));

        if let Act::Send(_) = step.act {
            cost = Cost { calls: cost.calls, ..Cost::default() };
        }
        if step.is_optional {
            cost.failing = 0;
        }
        cost.scaled(step.times, step.share.0.into())
    }

    /// If a call must not go on from its target: the name of the operation that it calls instead, and why.
    fn dead_end(
        &mut self,
        graph: &mut Graph,
        target: Target,
        room: u64,
        often: u64,
    ) -> Option<(&'static str, &'static str)> {
        if self.stack.contains(&target) {
            return Some(("callback", "another operation, or the calls would never end"));
        }
        let is_too_much = self.stack.len() >= MAX_DEPTH || {
            let calls = part(self.operation(graph, target).calls, often);
            // The first path is followed to its end.
            calls > room && (room < MAX_CALLS[0] * WHOLE || often > WHOLE)
        };
        is_too_much
            .then_some(("lookup", "another operation, or a request would cause too many calls"))
    }

    /// The cost of a call for its caller.
    fn call(&mut self, graph: &mut Graph, from: usize, call: Call) -> Cost {
        let way = |graph: &Graph, to: usize| {
            let (typical, longest) = round_trip(graph, from, to);
            Cost { calls: WHOLE, typical, longest, failing: 0 }
        };
        let mut cost = way(graph, call.target.component).then(self.operation(graph, call.target));
        if let Some(cache) = call.via {
            // After a miss, the cache is filled.
            let lookup = self.operation(graph, Target { component: cache, operation: 0 });
            let lookup = way(graph, cache).then(lookup);
            let longest = given_up(graph, from, cache, lookup.longest);
            cost = cost.then(Cost { longest, ..lookup }.scaled(2, WHOLE));
        }
        if graph.is_optional(from, call.target.component) {
            let longest = given_up(graph, from, call.target.component, cost.longest);
            return Cost { longest, failing: 0, ..cost };
        }
        let Policy { timeout, deadline, .. } = *graph.policy(from, call.target.component);
        let limits = timeout.into_iter().chain(deadline);
        if let Some(Duration(limit)) = limits.min().filter(|it| it.0 < cost.longest) {
            let [from, to] = [from, call.target.component].map(|it| graph.title(it));
            graph.remark(format!(
                "Calls from {from} to {to} can take longer than their timeout of {}",
                Duration(limit)
            ));
            cost.failing = WHOLE;
        }
        cost
    }
}

/// How long a caller waits at most for a call that it can do without. Its promise allows for that time, unless a file
/// sets the timeout.
fn given_up(graph: &Graph, from: usize, to: usize, longest: u64) -> u64 {
    match graph.policy(from, to).timeout {
        Some(_) => longest,
        None => short_timeout(longest).0,
    }
}

/// An operation of the same block that calls nothing.
fn leaf(graph: &mut Graph, like: Target, name: &str) -> Target {
    let kind = graph.kind(like.component);
    if kind == Kind::Store {
        return graph.operation(like.component, "read");
    }
    let is_work = |step: &&Step| matches!(step.act, Act::Work(_));
    let own = graph[like].steps.iter().find(is_work).cloned().or_else(|| work(kind));
    let calls_nothing = |it: &Target| {
        let operation = &graph[*it];
        operation.name == name
            && operation.event.is_none()
            && operation.steps.iter().all(|step| step.calls().is_empty())
            && consumers(graph, *it).is_empty()
    };
    graph.targets(like.component).find(calls_nothing).unwrap_or_else(|| {
        let operations = &mut graph.components[like.component].operations;
        operations.push(Operation {
            name: name.into(),
            steps: own.into_iter().collect(),
            ..Default::default()
        });
        Target { operation: operations.len() - 1, ..like }
    })
}

/// About the mean of a delay, and a duration that it hardly ever exceeds.
fn times(delay: Delay) -> (u64, u64) {
    match delay {
        Delay::Latency(Latency::Fixed(span)) => (span.0, span.0),
        Delay::Latency(Latency::Uniform(low, high)) => ((low.0 + high.0) / 2, high.0),
        Delay::Latency(Latency::LongTail(median)) => (median.0 * 5 / 4, 4 * median.0),
        Delay::Exponential(mean) => (mean.0, 7 * mean.0),
        Delay::Mixed(mean, variation) => (mean.0, 7 * mean.0 * (1 + u64::from(variation))),
        Delay::Percentiles(median, p99) => (median.0 + p99.0 / 8, 3 * p99.0),
    }
}
