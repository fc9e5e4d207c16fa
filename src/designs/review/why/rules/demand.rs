//! Explains why a block gets more requests than usual: retries, redeliveries, cache misses, conflicts, fan-out, or more load.

use kernel::order::by_key;
use kernel::time::{Duration, Time};
use pattern::architecture::Kind as Block;
use pattern::telemetry::{OperationKind, Reason};

use super::MANY;
use super::calls::many_calls;
use crate::need;
use crate::why::evidence::{
    BlockId, Demand, Edge, Finding, Misses, Pace, Repeats, Share, Tally, Window, percent,
};
use crate::why::graph::{Answer, Question};
use crate::why::recording::Run;
use crate::why::traces::{Attempt, SpanRef};

/// A rate has grown if it is at least this percentage of what it was.
const HIGHER: u64 = 120;
/// Fewer retries or conflicts than this are no pattern.
const FEW: usize = 3;
/// By how many points a hit rate has to fall to count.
const COLDER: u64 = 5;
/// From this percentage of the calls on, conflicts add to the load.
const CONFLICTS: u64 = 10;
/// The start of a run, with which a load that rises slowly is compared.
const START: Duration = Duration::secs(1);
/// At so many points of a window the start of a burst is sought.
const PEAK_STEPS: u64 = 12;

/// The attempts of a call that are sent. A redirection is no new attempt.
fn sent<'a>(call: SpanRef<'a>) -> impl Iterator<Item = &'a Attempt> {
    let attempts = call.get().attempts.iter();
    attempts.filter(|attempt| attempt.to.is_some() && attempt.error != Some(Reason::Redirected))
}

fn attempts(run: &Run, edge: Edge, window: Window) -> Tally {
    Tally::of(run.calls(edge).flat_map(sent).map(|attempt| attempt.start), window)
}

fn has_grown(now: Tally, before: Tally) -> bool {
    percent(now.tenths_per_second(), before.tenths_per_second()) >= HIGHER
}

/// Follows the edge to a block whose traffic has grown most.
pub fn sources<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Demand { block, loaded, window, only_retries } = question else { return None };
    let usual = run.usual(window.from);
    let edges = run.system.edges().filter(|edge| edge.to == block);
    let traffic = edges.map(|edge| {
        (edge, attempts(run, edge, window), usual.map(|usual| attempts(run, edge, usual)))
    });
    let (edge, now, before) = traffic.max_by_key(|(_, now, before)| {
        let before = before.filter(|_| run.has_causes()).map_or(0, Tally::tenths_per_second);
        (now.tenths_per_second().saturating_sub(before), now.count)
    })?;

    // Long jobs can take most of a block's time with few of its requests, so all consumers are suspects.
    let storms = if only_retries { Vec::new() } else { redeliveries(run, loaded, window.to) };
    if now.count == 0 || run.has_causes() && before.is_some_and(|before| !has_grown(now, before)) {
        return (!storms.is_empty()).then(|| Answer::new().shows(storms));
    }

    let mut answer = Answer::from(Question::Attempts { edge, loaded, window }).shows(storms);
    if !only_retries {
        answer = answer.asks([Question::Calls { edge, loaded: Some(loaded), window }]);
        answer = answer.shows(surge(run, edge, loaded, window));
    }
    Some(answer.asks([Question::Demand { block: edge.from, loaded, window, only_retries }]))
}

/// The queues whose consumers use a block, and have outlasted their visibility timeout again and again by a time.
fn redeliveries(run: &Run, loaded: BlockId, until: Time) -> Vec<Finding> {
    let (system, window) = (run.system, run.since_calm(until));
    let storm = |edge: Edge| {
        if system.broker(edge.from)?.has_sessions() {
            return None;
        }
        let timeout = system.policy(edge)?.timeout;
        let due = || run.consumed(edge).filter(|job| window.contains(job.start + timeout));
        let is_overdue = |job: &SpanRef| job.end > job.start + timeout;
        let overdue = Share::of(due().map(|job| is_overdue(&job)), window);

        let first = due().filter(is_overdue).min_by_key(|job| job.start)?;
        let uses_block = edge.to == loaded
            || need::waits_for(&system.model, system.declared(edge.to, &first.operation)?, loaded);
        (uses_block && overdue.part >= FEW)
            .then(|| Demand::Redeliveries { edge, loaded, overdue }.at(first.start + timeout))
    };
    system.edges().filter_map(storm).collect()
}

/// A load whose rate varies by design sends more than it did.
fn surge(run: &Run, edge: Edge, loaded: BlockId, window: Window) -> Option<Finding> {
    let load = run.system.load(edge.from)?;
    // A ramp that is over before the first fault has only led up to the usual rate.
    let is_rising = load.ramp.is_some_and(|(_, length)| Time::ZERO + length > run.calm());
    if !is_rising && load.burst.is_none() && load.daily.is_none() {
        return None;
    }

    let requests = |window| Tally::of(run.served(edge.from).map(|request| request.start), window);
    let start = Window::new(Time::ZERO, Time::ZERO + START);
    let is_known = start.to <= window.from && run.since_calm(window.to).from == Time::ZERO;
    let earlier = run.usual(window.from).into_iter().chain(is_known.then_some(start));

    // Three standard deviations more can hardly be chance.
    let now = requests(window);
    let before = earlier.map(requests).find(|before| {
        let expected = before.tenths_per_second() * window.length().0 / 10_000_000;
        has_grown(now, *before) && now.count as u64 > expected + 3 * expected.isqrt()
    })?;
    let now = if load.burst.is_some() { peak(run, window, before, &requests) } else { now };
    Some(Demand::Surge { edge, loaded, now, before }.at(now.window.from))
}

/// The end of a window in which the requests stand out most from an earlier rate. The time before a burst would hide its rate.
fn peak(run: &Run, window: Window, before: Tally, requests: &dyn Fn(Window) -> Tally) -> Tally {
    let starts =
        (0..PEAK_STEPS).map(|step| window.from + Duration(window.length().0 * step / PEAK_STEPS));
    let ends = starts
        .filter(|from| *from <= run.symptom.at)
        .map(|from| requests(Window::new(from, window.to)));
    // This grows with the square of the excess in standard deviations.
    let significance = |tally: &Tally| {
        let excess = tally.tenths_per_second().saturating_sub(before.tenths_per_second());
        u128::from(excess).pow(2) * u128::from(tally.window.length().0)
    };
    ends.max_by_key(significance).unwrap_or_else(|| requests(window))
}

/// Retries or hedged requests multiply the calls of an edge.
pub fn retries<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Attempts { edge, loaded, window } = question else { return None };
    let policy = run.system.policy(edge)?;
    let firsts = run.calls(edge).filter_map(|call| sent(call).next());
    let calls = Tally::of(firsts.map(|attempt| attempt.start), window);
    let attempts = attempts(run, edge, window);
    let is_allowed = policy.retries > 0 || policy.hedge.is_some();
    if !is_allowed || attempts.count < calls.count + FEW || !has_grown(attempts, calls) {
        return None;
    }

    // Retries that only begin after the violation have not caused it.
    let repeated = run.calls(edge).flat_map(|call| sent(call).skip(1)).map(|attempt| attempt.start);
    let first = repeated.filter(|at| (run.calm()..=run.symptom.at).contains(at)).min()?;
    Some(Demand::Retries { edge, loaded, calls, attempts }.at(first).into())
}

/// The lookup in a cache after whose miss or failure a call is made.
pub fn lookup_before<'a>(run: &Run<'a>, call: SpanRef<'a>) -> Option<SpanRef<'a>> {
    let before = call
        .parent()?
        .children()
        .rfind(|other| other.index < call.index && other.end == call.start)?;
    let is_lookup = before.operation.kind() == OperationKind::Get
        && run.system.kind(run.edge_of(before).to) == Block::Cache;
    (is_lookup && (before.is_miss || before.error.is_some())).then_some(before)
}

/// Most calls of an edge follow a miss, and the cache hits less often than it did, or seldom.
pub fn cache_misses<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Calls { edge, loaded, window } = question else { return None };
    let calls: Vec<SpanRef> = run.calls(edge).filter(|call| window.contains(call.start)).collect();
    let misses: Vec<SpanRef> = calls.iter().filter_map(|call| lookup_before(run, *call)).collect();
    let to_cache = run.edge_of(*misses.first().filter(|_| misses.len() * 2 > calls.len())?);

    // The cache of other requests runs cold because its source fails, and not the other way round.
    let is_foreign = |load| need::using(&run.system.model, load, &|other| to_cache.is(other)) == 0;
    if run.case.is_hit(edge.to)
        && !run.case.is_hit(to_cache.to)
        && run.symptom.load.is_some_and(is_foreign)
    {
        return None;
    }

    let lookups = |window: Window| {
        let gets = run.calls(to_cache).filter(|call| call.operation.kind() == OperationKind::Get);
        gets.filter(move |call| window.contains(call.end))
    };
    let hits_in =
        |window| Share::of(lookups(window).map(|get| get.error.is_none() && !get.is_miss), window);
    let hits = hits_in(window);
    let before = run.usual(window.from).map(hits_in).filter(|before| before.whole > 0);
    let usual = before.filter(|before| {
        let (before, now) = (before.percent(), hits.percent());
        before >= now + COLDER && percent(100 - now, 100 - before) >= HIGHER
    });

    let stampede = stampede(run, edge, to_cache.to, window);
    let is_cold = usual.is_some() || !run.has_causes() && hits.percent() < 50;
    let ended = run.calls(edge).filter(|call| window.contains(call.end));
    let misses = Misses {
        edge,
        cache: to_cache.to,
        hits,
        usual,
        failed_lookups: Share::of(lookups(window).map(|get| get.error.is_some()), window),
        failed_fills: Share::of(ended.map(|call| call.error.is_some()), window),
        is_scan: calls.iter().any(|call| call.operation.kind() == OperationKind::Scan),
        loaded,
    };
    let since = if run.has_causes() { run.calm() } else { window.from };
    let cold = (is_cold && hits.whole > 0).then(|| Demand::Misses(Box::new(misses)).at(since));
    (stampede.is_some() || cold.is_some()).then(|| Answer::new().shows(stampede).shows(cold))
}

/// At the busiest moment of a window, most open calls fetch what another one fetches as well.
fn stampede(run: &Run, edge: Edge, cache: BlockId, window: Window) -> Option<Finding> {
    let window = window.clip(Time::ZERO, run.symptom.at);
    let fills = run.calls(edge).filter(|call| call.start <= window.to && call.end > window.from);
    // A call that follows a failed lookup would be made whatever the cache holds.
    let miss = |call| lookup_before(run, call).filter(|lookup| lookup.is_miss);
    let key = |call| miss(call)?.children().find(|get| get.is_miss)?.key;
    let mut fills: Vec<(SpanRef, u32)> =
        fills.filter_map(|call| Some((call, key(call)?))).collect();
    by_key(&mut fills, |(call, _)| call.start.0);

    let mut ends: Vec<Time> = fills.iter().map(|(call, _)| call.end).collect();
    by_key(&mut ends, |end| end.0);
    let open_at = |index: usize| {
        (index + 1).saturating_sub(ends.partition_point(|end| *end <= fills[index].0.start))
    };
    let seen = fills[(0..fills.len()).max_by_key(|index| open_at(*index))?].0.start;

    fills.retain(|(call, _)| call.is_open(seen));
    let (since, calls) = (fills.first()?.0.start, fills.len());
    by_key(&mut fills, |(_, key)| (*key).into());
    fills.dedup_by_key(|(_, key)| *key);
    let keys = fills.len();
    (calls >= MANY && calls >= 2 * keys)
        .then(|| Demand::Stampede { edge, cache, seen, calls, keys }.at(since))
}

/// The write conflicts of an edge in a window, if there are any.
pub fn conflicts(run: &Run, edge: Edge, window: Window) -> Option<Finding> {
    let failed = || run.calls(edge).filter(|call| call.error == Some(Reason::Conflict));
    let conflicts = Tally::of(failed().map(|call| call.end), window);
    let pause = |call: SpanRef| {
        let mut later = call.parent()?.children().filter(|next| next.index > call.index);
        Some(later.find(|next| next.callee() == call.callee())?.start.since(call.end))
    };
    let pauses: Vec<Duration> =
        failed().filter(|call| window.contains(call.end)).filter_map(pause).collect();
    let repeats = pauses.iter().max().map(|longest| match *longest {
        Duration::ZERO => Repeats::Immediately,
        _ => Repeats::AfterPause,
    });

    let first = run.first_to_end(failed()).map_or(window.from, |first| first.end);
    (conflicts.count > 0).then(|| Demand::Conflicts { edge, conflicts, repeats }.at(first))
}

/// Many calls of an edge end in write conflicts, and are repeated.
pub fn repeated_conflicts<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Calls { edge, window, .. } = question else { return None };
    let ended = || run.calls(edge).filter(|call| window.contains(call.end));
    let share = Share::of(ended().map(|call| call.error == Some(Reason::Conflict)), window);
    if share.part < FEW || share.percent() < CONFLICTS {
        return None;
    }
    conflicts(run, edge, window).map(Answer::from)
}

/// The median request that uses an edge makes many calls along it.
pub fn fan_out<'a>(run: &Run<'a>, question: &Question<'a>) -> Option<Answer<'a>> {
    let &Question::Calls { edge, window, loaded: Some(_) } = question else { return None };
    let is_along = |call: &SpanRef| call.callee().map(usize::from) == Some(edge.to);
    let ended = run
        .served(edge.from)
        .filter(|span| span.start <= run.symptom.at && span.end >= window.from);
    let mut counts: Vec<(usize, SpanRef)> = ended
        .filter(|span| span.end != Time::NEVER)
        .map(|span| (span.children().filter(is_along).count(), span))
        .filter(|(calls, _)| *calls > 0)
        .collect();
    by_key(&mut counts, |(calls, _)| *calls as u64);

    let &(median, _) = counts.get(counts.len() / 2).filter(|(calls, _)| *calls >= MANY)?;
    let alike = counts.iter().filter(|(calls, _)| *calls == median).map(|(_, span)| *span);
    let span = alike.min_by_key(|span| span.start)?;
    Some(many_calls(run, span, span.children().find(is_along)?, Pace::Load).into())
}
