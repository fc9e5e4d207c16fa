//! Derives the steps of an operation from its requests: which calls it makes, how often, and in which order.

use std::collections::{BTreeMap, BTreeSet};

use kernel::action::Ppm;
use kernel::order::by_key;
use language::assumptions::Aspect;
use language::limits::{PARTS, REPETITIONS};

use super::fit::{median, share};
use super::operations::Observed;
use super::requests::{ObservedCall, Request, Wait};
use super::{MAX_CHOICES, MIN_SAMPLES};
use crate::gather::Gather;
use crate::graph::{Act, Call, Step};

/// The failures of a call that are needed to know how its caller treats them.
const MIN_FAILURES: usize = 3;
/// If a request has more steps, equal ones are put together, wherever they are.
const MAX_ORDERED: usize = 16;
/// The most calls at the same time.
const MAX_WIDTH: usize = PARTS - 4;
/// The most retries of an edge.
const MAX_RETRIES: usize = 5;

/// What the steps of all operations are derived from.
pub struct Evidence<'a> {
    pub requests: &'a [Request<'a>],
    pub operations: &'a [Observed],
    /// For each operation, whether it fails in the design.
    pub can_fail: Vec<bool>,
    /// The most retries of a failed call from a component to another.
    pub retries: BTreeMap<(usize, usize), usize>,
    /// The components with more calls than a design has room for.
    pub crowded: BTreeSet<usize>,
    /// The components that send a call again before it has ended.
    pub hedging: BTreeSet<usize>,
}

/// Calls of one request that happen at the same time, so often in a row.
struct Stage {
    /// Their operations, in ascending order.
    callees: Vec<usize>,
    wait: Wait,
    times: u64,
    failed: bool,
    overlap: Overlap,
}

impl Stage {
    /// A single call of an operation, or a round of a pool.
    fn of(calls: &[ObservedCall], callee: usize, wait: Wait) -> Stage {
        let failed = calls.iter().any(|call| call.failed);
        let overlap = if calls.len() > 1 { Overlap::Pooled } else { Overlap::Whole };
        Stage { callees: vec![callee; calls.len()], wait, times: 1, failed, overlap }
    }
}

/// How the calls of a stage overlap in the trace.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Overlap {
    Whole,
    /// Some of them follow each other, during a longer one.
    Staggered,
    /// They are a round of a pool, in which a call begins whenever another ends.
    Pooled,
}

/// The stages of all requests that become one step. For each request with it: the request, its place among the
/// stages, and the stage.
type Slot = Vec<(usize, u64, Stage)>;

impl Evidence<'_> {
    /// The steps of an operation, without its work.
    pub fn steps(&mut self, operation: &Observed) -> Vec<Step> {
        let own = &operation.requests;
        let mut slots = self.slots(own);
        by_key(&mut slots, |it| u64::MAX - it.len() as u64);
        // Requests that fail may have ended early, so the others say how often a call is made.
        let succeeded = own.iter().filter(|it| !self.requests[**it].failed).count();
        let mut explained = BTreeSet::new();
        let mut steps: Vec<(u64, Step, BTreeSet<usize>)> = Vec::new();
        let mut size = 3;
        for seen in &slots {
            let good = seen.iter().filter(|it| !self.requests[it.0].failed).count();
            let often = if good > 0 { (good, succeeded) } else { (seen.len(), own.len()) };
            let failures = || seen.iter().filter(|it| it.2.failed).map(|it| it.0);
            let tolerated = failures().filter(|it| !self.requests[*it].failed).count();
            let mut step = Step { share: share(often.0, often.1), ..self.step(seen, operation) };
            step.is_optional =
                2 * tolerated > failures().count() && !matches!(step.act, Act::Send(_));
            // Only failures show whether a caller can do without a call.
            let is_clear =
                failures().count() >= MIN_FAILURES && (tolerated == 0 || step.is_optional);
            step.stated.set(Aspect::Call, is_clear);
            step.stated.set(Aspect::Share, own.len() >= MIN_SAMPLES);
            if matches!(step.act, Act::Call(_)) && !step.is_optional {
                explained.extend(failures().filter(|it| self.has_failed_callee(*it)));
            }
            let wrappers = usize::from(step.times > 1) + usize::from(step.is_optional);
            let with: BTreeSet<usize> = seen.iter().map(|it| it.0).gather();
            let place = seen.iter().map(|it| it.1).sum::<u64>() / seen.len() as u64;
            if size + 5 > PARTS {
                self.crowded.insert(operation.target.component);
                break;
            }
            let other =
                steps.iter_mut().find(|it| is_choice(&it.1, &step) && it.2.is_disjoint(&with));
            if let Some((_, choice, requests)) = other {
                size += 4;
                requests.extend(with);
                add_choice(choice, &step);
            } else {
                size += 1 + wrappers + usize::from(wrappers > 0);
                steps.push((place, step, with));
            }
        }
        by_key(&mut steps, |it| it.0);
        let mut steps: Vec<Step> = steps.into_iter().map(|it| it.1).collect();
        for step in steps.iter_mut().filter(|it| it.share.0 >= 980_000) {
            step.share = Ppm::ONE;
        }
        let failed = own.iter().filter(|it| self.requests[**it].failed && !explained.contains(it));
        let (count, idle) = (
            failed.clone().count(),
            failed.filter(|it| self.requests[**it].calls.is_empty()).count(),
        );
        if count > 0 && own.len() >= MIN_SAMPLES {
            let fail =
                Step { share: share(count, own.len() - explained.len()), ..Act::Fail.into() };
            steps.insert(if 2 * idle > count { 0 } else { steps.len() }, fail);
        }
        steps
    }

    /// Whether a callee of a request has failed that also fails in the design.
    fn has_failed_callee(&self, request: usize) -> bool {
        let mut callees = self.requests[request].calls.iter().map(|it| &self.requests[it.to]);
        callees.any(|it| it.failed && self.can_fail[it.operation])
    }

    fn step(&mut self, seen: &[(usize, u64, Stage)], operation: &Observed) -> Step {
        let mut widths: Vec<&Stage> = seen.iter().map(|it| &it.2).collect();
        by_key(&mut widths, |it| it.callees.len() as u64);
        let Stage { callees, wait, overlap, .. } = widths[widths.len() / 2];
        let times = median(seen.iter().map(|it| it.2.times).collect());
        // Of too many calls at a time, an even sample is made.
        let stride = callees.len().div_ceil(MAX_WIDTH);
        if stride > 1 || times > REPETITIONS.into() {
            self.crowded.insert(operation.target.component);
        }
        let calls: Vec<Call> =
            callees.iter().step_by(stride).map(|it| self.operations[*it].target.into()).collect();
        let act = if *wait == Wait::Yes { Act::Call(calls) } else { Act::Send(calls[0]) };
        let mut why = Vec::new();
        why.extend(match (wait, overlap) {
            (Wait::Outlasts, _) => Some("the caller does not wait for its end"),
            (_, Overlap::Staggered) => {
                Some("all at once; in the trace, some follow each other during a longer one")
            }
            (_, Overlap::Pooled) => Some("in rounds; in the trace, each begins when another ends"),
            (_, Overlap::Whole) => None,
        });
        let found: u64 = widths.iter().map(|it| it.times * it.callees.len() as u64).sum();
        let made = times * (callees.len() * seen.len()) as u64;
        let mean = found.div_ceil(seen.len() as u64);
        let note = format!("the median number of calls; their mean in the trace is about {mean}");
        why.extend((5 * found.abs_diff(made) > found).then_some(&*note));
        Step { times: times.min(REPETITIONS.into()) as u16, why: why.join("; "), ..act.into() }
    }

    fn slots(&mut self, own: &[usize]) -> Vec<Slot> {
        // A call that mostly outlasts the request is not waited for either when it happens to end early.
        let mut balance: BTreeMap<usize, i64> = BTreeMap::new();
        for call in own.iter().flat_map(|it| &self.requests[*it].calls) {
            let vote = if call.wait == Wait::Outlasts { 2 } else { -1 };
            *balance.entry(self.requests[call.to].operation).or_default() += vote;
        }
        let is_sent = |operation: usize| {
            own.len() >= MIN_SAMPLES / 4 && balance[&operation] > own.len() as i64 / 4
        };
        let stages: Vec<Vec<Stage>> = own.iter().map(|it| self.stages(*it, &is_sent)).collect();
        let is_ordered = stages.iter().all(|it| it.len() <= MAX_ORDERED);
        let (mut slots, mut keys) = (Vec::<Slot>::new(), BTreeMap::new());
        for (request, stages) in own.iter().zip(stages) {
            let count = stages.len() as u64;
            for (place, stage) in (0..).zip(stages) {
                let mut key = stage.callees.clone();
                key.dedup();
                key.extend([usize::from(stage.wait == Wait::Yes), 0]);
                loop {
                    let at = *keys.entry(key.clone()).or_insert(slots.len());
                    if at == slots.len() {
                        slots.push(Slot::new());
                    }
                    match slots[at].last_mut().filter(|it| it.0 == *request) {
                        Some(_) if is_ordered => *key.last_mut().unwrap_or(&mut 0) += 1,
                        Some((_, _, earlier)) => {
                            earlier.times += stage.times;
                            earlier.failed |= stage.failed;
                            break;
                        }
                        None => {
                            break slots[at].push((*request, (2 * place + 1) * 500 / count, stage));
                        }
                    }
                }
            }
        }
        slots
    }

    /// The stages of a request. A call joins a stage if most of it lies within that.
    fn stages(&mut self, request: usize, is_sent: &dyn Fn(usize) -> bool) -> Vec<Stage> {
        let mut stages: Vec<Stage> = Vec::new();
        // The last stage that is waited for, and when its first and its last call end.
        let (mut open, mut first_end, mut last_end) = (0, 0, 0);
        let mut earliest_end = 0;
        let calls = self.without_retries(request);
        // The calls before these are in the rounds of a pool, and have been searched for one.
        let (mut pooled, mut searched) = (0, 0);
        for (at, call) in calls.iter().enumerate() {
            if at < pooled {
                continue;
            }
            let callee = self.requests[call.to].operation;
            let wait =
                if call.wait == Wait::Yes && is_sent(callee) { Wait::Outlasts } else { call.wait };
            let joins = call.start.midpoint(call.end) < last_end || call.start < first_end;
            if wait == Wait::Yes && !joins && at >= searched {
                let run = self.run(&calls[at..]);
                searched = at + run.len();
                let (width, end) = (most_at_once(run), run.iter().map(|it| it.end).max());
                let is_alone =
                    calls.get(searched).is_none_or(|it| Some(it.start.midpoint(it.end)) >= end);
                if is_alone && (2..run.len()).contains(&width) {
                    stages.extend(run.chunks(width).map(|round| Stage::of(round, callee, wait)));
                    (pooled, first_end, last_end) = (searched, 0, 0);
                    continue;
                }
            }
            if wait == Wait::Yes && joins {
                stages[open].callees.push(callee);
                stages[open].failed |= call.failed;
                if call.start >= earliest_end {
                    stages[open].overlap = Overlap::Staggered;
                }
                earliest_end = earliest_end.min(call.end);
                if call.start < first_end {
                    last_end = last_end.max(call.end);
                }
                continue;
            }
            if wait == Wait::Yes {
                (open, first_end, last_end) =
                    (stages.len(), call.start.midpoint(call.end), call.end);
                earliest_end = call.end;
            }
            stages.push(Stage::of(&[*call], callee, wait));
        }
        stages.iter_mut().for_each(|it| by_key(&mut it.callees, |it| *it as u64));
        stages.dedup_by(|next, last| {
            let is_same = next.callees == last.callees && next.wait == last.wait;
            if is_same {
                last.times += 1;
                last.failed |= next.failed;
            }
            is_same
        });
        stages
    }

    /// The first calls, as long as they are of one operation, waited for, and one of them is always open.
    fn run<'a>(&self, calls: &'a [ObservedCall]) -> &'a [ObservedCall] {
        let operation = |it: &ObservedCall| self.requests[it.to].operation;
        let mut end = calls[0].end;
        let rest = calls[1..].iter().take_while(|it| {
            let overlaps = it.start < end;
            end = end.max(it.end);
            overlaps && it.wait == Wait::Yes && operation(it) == operation(&calls[0])
        });
        &calls[..=rest.count()]
    }

    /// The calls of a request, each once: the retries of an edge stand for further attempts.
    fn without_retries(&mut self, request: usize) -> Vec<ObservedCall> {
        let Request { component, calls, .. } = &self.requests[request];
        let (mut kept, mut attempts) = (Vec::<ObservedCall>::new(), 0);
        for call in calls {
            let callee = &self.requests[call.to];
            let is_same =
                |it: &&mut ObservedCall| self.requests[it.to].component == callee.component;
            if call.is_repeat
                && let Some(first) = kept.iter_mut().rev().take(MAX_WIDTH).find(is_same)
            {
                if call.start < first.end {
                    self.hedging.insert(*component);
                    continue;
                }
                attempts = MAX_RETRIES.min(attempts + 1);
                let most = self.retries.entry((*component, callee.component)).or_default();
                *most = attempts.max(*most);
                *first = ObservedCall { start: first.start, ..*call };
                continue;
            }
            let is_retried = |last: &ObservedCall| {
                let failed = &self.requests[last.to];
                failed.failed
                    && failed.operation == callee.operation
                    && last.wait == Wait::Yes
                    && last.end <= call.start
            };
            if self.can_fail[callee.operation]
                && attempts < MAX_RETRIES
                && kept.last().is_some_and(is_retried)
            {
                attempts += 1;
                let most = self.retries.entry((*component, callee.component)).or_default();
                *most = attempts.max(*most);
                kept.pop();
            } else {
                attempts = 0;
            }
            kept.push(*call);
        }
        kept
    }
}

/// The most calls that are open at a time. An overlap with the last tenth of a call may be due to rounded times.
fn most_at_once(calls: &[ObservedCall]) -> usize {
    let mut ends: Vec<u64> = calls.iter().map(|it| it.end - (it.end - it.start) / 10).collect();
    by_key(&mut ends, |it| *it);
    let open = |(at, call): (usize, &ObservedCall)| {
        (at + 1).saturating_sub(ends.partition_point(|it| *it <= call.start))
    };
    calls.iter().enumerate().map(open).max().unwrap_or(0)
}

/// Whether a step can be another alternative of an earlier one.
fn is_choice(known: &Step, step: &Step) -> bool {
    let is_single = |it: &Step| matches!(&it.act, Act::Call(calls) if calls.len() == 1);
    let has_room = matches!(&known.act, Act::Choose(calls) if calls.len() < MAX_CHOICES);
    is_single(step) && (has_room || is_single(known)) && known.times == step.times
}

fn add_choice(known: &mut Step, step: &Step) {
    let mut calls = match &known.act {
        Act::Choose(calls) => calls.clone(),
        _ => vec![(known.share.0, vec![known.calls()[0].into()])],
    };
    calls.push((step.share.0, vec![step.calls()[0].into()]));
    known.act = Act::Choose(calls);
    known.share = Ppm((known.share.0 + step.share.0).min(Ppm::ONE.0));
    known.is_optional |= step.is_optional;
    known.stated.set(Aspect::Call, false);
}
