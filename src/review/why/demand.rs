//! Explains why a block gets more requests than usual: retries, cache misses, conflicts, or more load.

use kernel::time::{Duration, Time};
use language::input::Input;
use pattern::architecture::Kind as Block;
use pattern::telemetry::{OperationKind, Reason};
use run::monitor::Window;

use super::Mechanism;
use super::calls::MANY;
use super::clause::{Clause, clause};
use super::findings::{Inquiry, errors};
use super::traces::SpanRef;
use super::words::{self, per_second, percent, rate};

/// By how many percent a rate has to be higher to count.
const HIGHER: u64 = 120;

/// The calls along an edge.
struct Traffic {
    from: usize,
    to: usize,
    part: usize,
    now: Window,
    usual: Option<Window>,
}

impl<'a> Inquiry<'a> {
    /// Explains the requests that a block has got between two times. Its findings get this weight at most.
    pub fn demand(&mut self, block: usize, start: Time, at: Time, weight: u8) {
        let first = self.findings.len();
        let (mut next, mut hops) = (Some(block), 0);
        // Events can lead in a circle.
        while let Some(it) = next.filter(|_| hops < self.system.architecture.blocks.len()) {
            (next, hops) = (self.amplification(it, block, start, at), hops + 1);
        }
        self.findings[first..].iter_mut().for_each(|it| it.weight = it.weight.min(weight));
    }

    /// Finds what multiplies the calls on the edge to a block that has grown most. Returns its caller if that gets
    /// more requests itself. In the end they all go to the block `loaded`.
    fn amplification(&mut self, to: usize, loaded: usize, start: Time, at: Time) -> Option<usize> {
        let architecture = &self.system.architecture;
        let edges = architecture.edges.iter().enumerate().filter(|it| it.1.to == to);
        let edges = edges.map(|(index, edge)| {
            let part = architecture.part_of_edge(index);
            let (now, usual) = (self.window(part, start, at), self.usual(part, start));
            Traffic { from: edge.from, to, part, now, usual }
        });
        let attempts = |it: &Window| per_second(it.attempts, it.span);
        let growth = |it: &Traffic| {
            (
                attempts(&it.now).saturating_sub(it.usual.as_ref().map_or(0, attempts)),
                attempts(&it.now),
            )
        };
        let it = edges.max_by_key(growth)?;
        let (caller, before) = (self.window(it.from, start, at), self.usual(it.from, start));
        let has_grown = it
            .usual
            .as_ref()
            .is_none_or(|usual| percent(attempts(&it.now), attempts(usual)) >= HIGHER);
        if !has_grown && !self.run.causes.is_empty() {
            return None;
        }
        self.retries(&it, loaded, at);
        if !self.cold_cache(&it, start, at) && !self.many_conflicts(&it, &caller, at) {
            self.fan_out(&it, start, at);
        }
        let (name, is_load) =
            (self.system.block(it.from), self.system.kind(it.from) == Block::Load);
        let requests = |it: &Window| per_second(it.requests, it.span);
        // A few more can be chance.
        let is_more = |usual: &Window| {
            let expected = requests(usual) * caller.span.0 / 10_000_000;
            percent(requests(&caller), requests(usual)) >= HIGHER
                && u64::from(caller.requests) > expected + 3 * expected.isqrt()
        };
        let before = before.filter(is_more)?;
        if !is_load {
            return Some(it.from);
        }
        let load = self.system.load(it.from)?;
        let varies = load.ramp.is_some() || load.burst.is_some() || load.daily.is_some();
        if varies
            && !self.is_injected(it.from, |input| matches!(input, Input::Rate(_)))
            && !self.has_found(Mechanism::Surge, it.from)
        {
            let (now, usual) =
                (rate(caller.requests, caller.span), rate(before.requests, before.span));
            let text = clause!("the load from {name} rises from {usual} to {now}");
            self.find(Mechanism::Surge, start, it.from, text).edge(it.from, to).weight(4);
        }
        None
    }

    /// Finds out whether the requests of a caller make many calls along an edge.
    fn fan_out(&mut self, it: &Traffic, start: Time, at: Time) {
        let system = self.system;
        let requests = self.traces.spans(&|span| {
            span.callee().is_none()
                && system.block_of(span.node) == it.from
                && (start..=at).contains(&span.start)
        });
        let is_along =
            |call: &SpanRef| call.callee().is_some_and(|role| usize::from(role) == it.to);
        let counts = requests
            .iter()
            .filter(|it| it.end != Time::NEVER)
            .map(|it| it.children().filter(is_along).count() as u64);
        let mut counts: Vec<u64> = counts.filter(|it| *it > 0).collect();
        kernel::order::by_key(&mut counts, |it| *it);
        let each = counts.get(counts.len() / 2).filter(|it| **it >= MANY as u64);
        if let Some(each) = each.filter(|_| !self.has_found(Mechanism::FanOut, it.from)) {
            let (name, callee) = (system.block(it.from), system.block(it.to));
            let text = clause!("{name} calls {callee} {each} times for one request");
            self.find(Mechanism::FanOut, self.calm(Time::ZERO), it.from, text)
                .edge(it.from, it.to)
                .weight(5);
        }
    }

    /// When something became true of the samples of a part, and has mostly stayed so until a time.
    fn onset(&self, part: usize, at: Time, is: &dyn Fn(&Window) -> bool) -> Time {
        let (samples, calm) = (&self.run.samples, self.calm(Time::ZERO));
        let past = samples[..samples.partition_point(|it| it.from < at)].iter().rev();
        let mut since = at;
        for sample in past.take_while(|it| it.to > calm) {
            if since.since(sample.to) > Duration::secs(1) {
                break;
            } else if sample.parts.get(part).is_some_and(is) {
                since = sample.from.max(calm);
            }
        }
        since
    }

    fn retries(&mut self, it: &Traffic, loaded: usize, at: Time) {
        let (system, Traffic { from, to, now, .. }) = (self.system, it);
        let factor = |it: &Window| percent(it.attempts, it.requests);
        let usual = it.usual.as_ref().map_or(100, factor).max(100);
        let is_known = self
            .findings
            .iter()
            .any(|known| known.mechanism == Mechanism::Retries && known.edge == Some((*from, *to)));
        if now.retries() < 3
            || percent(factor(now), usual) < HIGHER && !self.run.causes.is_empty()
            || factor(now) < HIGHER
            || is_known
        {
            return;
        }
        let (caller, callee) = (system.block(*from), system.block(*to));
        let Some(policy) = system.policy(*from, *to) else { return };
        let noun = match (system.kind(*from), policy.hedge, policy.retries) {
            (Block::Broker, ..) => "redeliveries",
            (_, Some(_), 0) => "hedged requests",
            _ => "retries",
        };
        let (calls, attempts) = (rate(now.requests, now.span), rate(now.attempts, now.span));
        let text = clause!(Clause::from(noun) => " from {caller} raise the load on {callee} from {calls} to {attempts}");
        let detail = (policy.retries > 0).then(|| {
            let lacks = match (policy.retries_immediately(), policy.budget) {
                (true, None) => ", without back-off or a retry budget",
                (true, Some(_)) => ", without back-off",
                (false, None) => ", without a retry budget",
                (false, Some(_)) => "",
            };
            let times = match policy.retries {
                1 => "1 retry".into(),
                retries => format!("{retries} retries"),
            };
            clause!("{} allows {times}{lacks}", system.edge(*from, *to))
        });
        let since = self.onset(it.part, at, &|it| it.retries() > 0);
        self.find(Mechanism::Retries, since, *from, text)
            .edge(*from, *to)
            .detail(detail)
            .cause(clause!(Clause::from(noun) => " from {caller} keep {} overloaded", system.block(loaded)))
            .weight(7);
    }

    /// Returns whether most calls along an edge follow a miss of a cache that hits less often than it did.
    fn cold_cache(&mut self, it: &Traffic, start: Time, at: Time) -> bool {
        let system = self.system;
        let calls = self.traces.spans(&|span| {
            let callee = span.callee().map(|it| system.block_of_role(it));
            callee == Some(it.to)
                && system.block_of(span.node) == it.from
                && (start..=at).contains(&span.start)
        });
        let lookup = |call: &SpanRef<'a>| {
            let before = call
                .parent()?
                .children()
                .rfind(|it| it.end == call.start && it.index < call.index)?;
            let cache = system.block_of_role(before.callee()?);
            (system.kind(cache) == Block::Cache && (before.is_miss || before.error.is_some()))
                .then_some((cache, before.index))
        };
        let misses: Vec<(usize, usize)> = calls.iter().filter_map(lookup).collect();
        let Some(&(cache, _)) = misses.first().filter(|_| misses.len() * 2 > calls.len()) else {
            return false;
        };
        let lookups = self.window(cache, start, at).hits;
        let usual = self.usual(cache, start).map(|it| percent(it.hits.0, it.hits.1));
        let (now, name, callee) =
            (percent(lookups.0, lookups.1), system.block(cache), system.block(it.to));
        if self.has_found(Mechanism::ColdCache, cache)
            || usual.is_some_and(|it| it < now + 5 || percent(100 - now, 100 - it) < HIGHER)
        {
            return false;
        }
        let text = match usual {
            _ if lookups.1 == 0 => clause!("{name} serves no lookups, so all go to {callee}"),
            Some(usual) => clause!("the hit rate of {name} falls from {usual}% to {now}%"),
            None => clause!("{name} starts cold, and hits {now}% of its lookups"),
        };
        let is_scan = calls.iter().any(|it| it.operation.kind() == OperationKind::Scan);
        let shards = system.architecture.blocks[it.to].shards;
        let each = match shards {
            2.. if is_scan => clause!("each miss goes to all {shards} shards of {callee}"),
            _ => clause!("each miss goes to {callee}"),
        };
        let detail = match percent(it.now.failures(), it.now.ended()) {
            share @ 50.. => {
                clause!(each => ", where {share}% of the calls fail and refill nothing")
            }
            _ => each,
        };
        let is_cold = |it: &Window| {
            usual.is_none_or(|usual| it.hits.1 == 0 || percent(it.hits.0, it.hits.1) + 5 <= usual)
        };
        self.find(Mechanism::ColdCache, self.onset(cache, at, &is_cold), cache, text)
            .edge(it.from, cache)
            .detail(detail)
            .cause(clause!("misses of the cold cache {name} overload {callee}"));
        true
    }

    /// Returns whether many calls along an edge end in write conflicts, and are repeated.
    fn many_conflicts(&mut self, it: &Traffic, caller: &Window, at: Time) -> bool {
        let conflicts = errors(&it.now, Reason::Conflict);
        if percent(conflicts, it.now.ended()) < 10 || conflicts < 3 {
            return false;
        }
        let (name, store) = (self.system.block(it.from), self.system.block(it.to));
        let calls = self.traces.spans(&|span| {
            span.error == Some(Reason::Conflict) && span.callee().is_some() && span.end <= at
        });
        let next = |call: &SpanRef<'a>| {
            Some(call.parent()?.children().find(|it| it.index > call.index)?.start.since(call.end))
        };
        let pauses: Vec<Duration> = calls.iter().rev().take(50).filter_map(next).collect();
        if pauses.is_empty() || self.has_found(Mechanism::Conflicts, it.from) {
            return false;
        }
        let is_immediate = pauses.iter().all(|it| *it == Duration::ZERO);
        let how = if is_immediate { " immediately, without back-off" } else { "" };
        let text = clause!(
            "writes to {store} conflict at {}, and {name} retries them{how}",
            rate(conflicts, it.now.span)
        );
        let each = u64::from(it.now.requests) * 10 / u64::from(caller.ended().max(1));
        let usual = it.usual.as_ref().zip(self.usual(it.from, at));
        let usual = usual
            .map(|(edge, caller)| u64::from(edge.requests) * 10 / u64::from(caller.ended().max(1)));
        let instead =
            usual.filter(|it| *it < each).map(|it| format!(" instead of {}", words::tenths(it)));
        let since =
            self.onset(it.part, at, &|it| percent(errors(it, Reason::Conflict), it.ended()) >= 10);
        self.find(Mechanism::Conflicts, since, it.from, text)
            .edge(it.from, it.to)
            .detail(clause!(
                "it makes {} calls for each request that it completes{}",
                words::tenths(each),
                instead.unwrap_or_default()
            ))
            .cause(clause!("{name} retries conflicting writes, which keeps {store} overloaded"));
        true
    }

    /// Explains a statement that has ended in a write conflict.
    pub fn conflicts(&mut self, span: SpanRef<'a>) {
        let block = self.system.block_of(span.node);
        let (seen, store) =
            (self.window(block, span.end - Duration::secs(1), span.end), self.system.block(block));
        let conflicts = errors(&seen, Reason::Conflict);
        let text = clause!("writes to {store} conflict at {}", rate(conflicts, seen.span));
        let since = self.onset(block, span.end, &|it| errors(it, Reason::Conflict) > 0);
        self.find(Mechanism::Conflicts, since, block, text)
            .detail(clause!("another request changes the row between the read and the write"))
            .cause(clause!("concurrent writes to {store} conflict"))
            .weight(5);
    }
}
