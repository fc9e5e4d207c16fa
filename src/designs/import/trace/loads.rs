//! Adds loads that start requests where, and as often as, the trace has them.

use std::collections::{BTreeMap, BTreeSet};

use kernel::order::by_key;
use kernel::prose;
use kernel::time::Duration;
use language::assumptions::Aspect;
use language::quantity::Rate;

use super::operations::Observed;
use super::requests::Request;
use super::{MAX_CHOICES, MIN_SAMPLES};
use crate::graph::{Act, Component, Graph, Stated, Step, Target};
use crate::kind::{Guess, Kind};

/// Rates are in requests per 1,000 s. Below this one, a run would show too little.
const MIN_RATE: u64 = 5_000;
/// The rate that replaces one below the minimum.
const DEFAULT_RATE: u64 = 10_000;
/// The number of requests needed to estimate a rate.
const MIN_REQUESTS: u64 = 5;
/// The shortest time between regular requests.
const MIN_INTERVAL: Duration = Duration::millis(1);
/// The most names of operations that get a load of their own.
const OWN_LOADS: usize = 8;

/// Where requests begin.
#[derive(Clone, Copy)]
struct Entry {
    target: Target,
    family: usize,
    /// How many requests the sampled ones stand for, in thousandths.
    weight: u64,
    /// The time between them, if it is always the same.
    interval: Option<Duration>,
}

fn interval(roots: &[&Request]) -> Option<Duration> {
    let gap = |pair: &[&Request]| pair[1].start.saturating_sub(pair[0].start);
    let first = gap(roots.get(..MIN_REQUESTS as usize)?);
    let is_regular = first > 0 && roots.windows(2).all(|it| gap(it) == first && it[0].sampled == 0);
    is_regular.then_some(Duration(first))
}

/// The operations and events that the loads lead to.
struct Reached<'a> {
    graph: &'a Graph,
    consumers: BTreeMap<Target, Vec<Target>>,
    targets: BTreeSet<Target>,
}

impl<'a> Reached<'a> {
    fn new(graph: &'a Graph, operations: &[Observed]) -> Reached<'a> {
        let mut consumers: BTreeMap<Target, Vec<Target>> = BTreeMap::new();
        for Observed { target, .. } in operations {
            if let Some(event) = graph[*target].event {
                consumers.entry(event).or_default().push(*target);
            }
        }
        Reached { graph, consumers, targets: BTreeSet::new() }
    }

    fn add(&mut self, entry: Target) {
        let mut open = vec![entry];
        while let Some(target) = open.pop() {
            if self.targets.insert(target) {
                open.extend(
                    self.graph[target].steps.iter().flat_map(Step::calls).map(|it| it.target),
                );
                open.extend(self.consumers.get(&target).into_iter().flatten());
            }
        }
    }
}

/// Adds the loads, and sets the rates of those that have spans.
pub fn add(graph: &mut Graph, requests: &[Request], operations: &[Observed]) {
    let mut entries: BTreeMap<Target, Entry> = BTreeMap::new();
    let (mut count, mut first, mut last) = (0, u64::MAX, 0);
    let (mut roots, mut traces) = (vec![Vec::new(); operations.len()], BTreeSet::new());
    requests.iter().filter(|it| it.caller.is_none()).for_each(|it| roots[it.operation].push(it));
    let is_published =
        |it: &Observed| graph[it.target].event.is_some_and(|it| graph[it].is_measured);
    let mut starts: Vec<_> = operations.iter().zip(roots).filter(|it| !it.1.is_empty()).collect();
    by_key(&mut starts, |it| is_published(it.0).into());
    let mut reached = Reached::new(graph, operations);
    for (operation @ Observed { target, family, .. }, roots) in starts {
        // Events that somebody publishes in the trace need no load, unless they only cause each other.
        let event = graph[*target].event;
        if is_published(operation) && reached.targets.contains(target) {
            continue;
        }
        reached.add(event.unwrap_or(*target));
        let (mut weight, interval) = (0, interval(&roots));
        for Request { start, sampled, trace, .. } in roots {
            traces.insert(*trace);
            (count, first, last) = (count + 1, first.min(*start), last.max(*start));
            weight += if *sampled == 0 { 1_000 } else { 1_000_000_000 / u64::from(*sampled) };
        }
        let target = event.unwrap_or(*target);
        let entry =
            entries.entry(target).or_insert(Entry { target, family: *family, weight, interval });
        entry.weight = entry.weight.max(weight);
    }
    let mut entries: Vec<Entry> = entries.into_values().collect();
    let all: u64 = entries.iter().map(|it| it.weight).sum();
    let is_stated = |it: &Entry| {
        let guess = &graph.components[it.target.component].guess;
        guess.is_stated && guess.kind == Kind::Load
    };
    let is_export = entries.iter().all(is_stated);
    // The pieces of one trace say nothing about the rate.
    let count = if (traces.len() as u64) < MIN_REQUESTS { traces.len() as u64 } else { count };
    let (total, is_measured) = total_rate(graph, count, all, last.saturating_sub(first), is_export);
    let rate = |weight: u64| {
        let rate = u128::from(total) * u128::from(weight) / u128::from(all.max(1));
        Some(Rate(prose::rounded(rate as u64, 2).clamp(1, Rate::MAX.0)))
    };
    entries.retain(|Entry { target, weight, interval, .. }| {
        let component = &mut graph.components[target.component];
        if component.guess.kind == Kind::Load {
            component.rate = rate(*weight);
            component.stated.set(Aspect::Rate, is_measured);
            component.interval = interval.filter(|it| is_export && *it >= MIN_INTERVAL);
        }
        component.guess.kind != Kind::Load
    });
    by_key(&mut entries, |it| it.family as u64);
    let mut groups: Vec<Vec<Entry>> =
        entries.chunk_by(|a, b| a.family == b.family).map(<[Entry]>::to_vec).collect();
    let is_shared = groups.len() > OWN_LOADS;
    if is_shared {
        by_key(&mut entries, |it| u64::MAX - it.weight);
        groups = entries.chunks(MAX_CHOICES).map(<[Entry]>::to_vec).collect();
    }
    let is_named = !is_shared && groups.len() > 1;
    for group in groups {
        let weight: u64 = group.iter().map(|it| it.weight).sum();
        let name = if is_named {
            format!("{} users", graph[group[0].target].name)
        } else {
            "users".into()
        };
        let (guess, load) = (Guess::stated(Kind::Load, ""), graph.components.len());
        let name = crate::names::name(&name).unwrap_or("users".into());
        graph.components.push(Component {
            guess,
            rate: rate(weight),
            stated: Stated::default().and(Aspect::Rate, is_measured),
            is_added: true,
            ..Component::new(&name)
        });
        let choice = |entry: &Entry| {
            let weight = (entry.weight / weight.div_ceil(1_000)).max(1) as u32;
            (weight, vec![Act::Call(vec![entry.target.into()]).into()])
        };
        let act = match group[..] {
            [only] => Act::Call(vec![only.target.into()]),
            _ => Act::Choose(group.iter().map(choice).collect()),
        };
        let request = graph.operation(load, "");
        let stated = Stated::default().and(Aspect::Share, count >= MIN_SAMPLES as u64);
        graph[request].steps.push(Step { stated, ..act.into() });
        graph[request].is_measured = true;
    }
}

/// The rate of all loads, from `count` requests that stand for `weight` thousandths and begin within `window`, and
/// whether it is that of the trace.
fn total_rate(
    graph: &mut Graph,
    count: u64,
    weight: u64,
    window: u64,
    is_export: bool,
) -> (u64, bool) {
    // The window lacks one of the gaps between requests.
    let rate = u128::from(weight) * 1_000_000 * u128::from(count.saturating_sub(1))
        / (u128::from(window.max(1)) * u128::from(count.max(1)));
    let rate = u64::try_from(rate).unwrap_or(u64::MAX);
    let is_countable = count >= MIN_REQUESTS && window > 0;
    let total = if !is_countable || rate < MIN_RATE && !is_export {
        DEFAULT_RATE
    } else {
        // The language has no higher rate.
        rate.min(Rate::MAX.0)
    };
    if weight > count * 1_000 && count >= MIN_REQUESTS {
        let whole = weight / 1_000;
        graph.remark(format!("The trace is sampled: its {count} requests stand for about {whole}"));
    }
    if total != rate {
        let found = match count {
            ..MIN_REQUESTS => "The trace has too few requests to know their rate".into(),
            _ => format!("The trace has {count} requests in {}", Duration(window / 1_000 * 1_000)),
        };
        graph.remark(format!("{found}; here, there are {} a second", total / 1_000));
    }
    (total, total == rate)
}
