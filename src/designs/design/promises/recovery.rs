//! The property of every design: after the last fault, requests succeed again as often as before, and go on doing so.
//!
//! Only loads of high priority count, and no scheduled jobs.
//!
//! A load has not recovered while half of its last 20 requests fail or time out (at least three), while a request has
//! waited for the whole allowance and none has succeeded meanwhile, or while its success rate over the last second is
//! more than five points below that before the first action, beyond chance. The last comparison is left out while a
//! `latency`, `errors`, `limit` or `read-only` input is in force, and nothing counts until a deploy has ended. If that
//! lasts for the whole allowance, the property is stuck, and stays so even if the load recovers later.
//!
//! Without actions, the first `once` request stands for the first action; without either, there is no success rate to
//! compare with.

use std::collections::VecDeque;

use kernel::config::PropertyInfo;
use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use pattern::declare::{Check, Cluster, Property};
use pattern::scope::Scope;

use super::Audit;
use crate::Design;
use crate::blocks::State;
use crate::model::{Block, Kind};

/// Of how many requests half have to fail.
const RECENT: usize = 20;
/// The number of failures that can be bad luck.
const FEW: usize = 2;
/// The time over which the success rate is measured.
const WINDOW: Duration = Duration::secs(1);
/// By how many percent it may be lower than before the first fault.
const MARGIN: u64 = 5;

pub const PROPERTY: Property<Design> = Property {
    heading: PropertyInfo {
        id: "recovers",
        name: "The success rate recovers after the last fault, and stays up",
        source: "Bronson et al. 2021, Metastable Failures in Distributed Systems",
        limit: None,
    },
    until: Some(|design, audit, cluster, _| {
        cluster.violation_if(trouble(design, audit, cluster), |_| String::new())
    }),
    check: Check::Eventually {
        // A recovery that comes too late does not keep the promise.
        happened: |design, audit, cluster| {
            trouble(design, audit, cluster).is_none() && !cluster.is_stuck(0)
        },
        awaited: |design, audit, cluster| match trouble(design, audit, cluster) {
            Some((load, trouble)) => trouble.sentence(cluster.name(load)),
            None => "requests succeed again, but it took too long".into(),
        },
        within: |design, _| design.model.recovery,
    },
};

pub const SCOPE: Scope<Design> = Scope::<Design>::ALL
    .only_if("only with a load of high priority", |it| it.model.blocks.iter().any(counts))
    .exercised_when(|design, _, cluster, id| {
        outcomes(design, cluster, id).is_some_and(|it| it.succeeded > 0)
    })
    .until_then("no request has succeeded")
    .undecided(|design, audit, cluster| {
        let killed = *audit.killed.first()?;
        let (load, trouble) = symptom(design, audit, cluster)?;
        let (sentence, name) = (trouble.sentence(cluster.name(load)), cluster.name(killed));
        Some(format!("{sentence}, and the process of {name} is not running"))
    });

fn counts(block: &Block) -> bool {
    matches!(&block.kind, Kind::Load(load) if load.must_recover)
}

/// Those of a running load that counts.
fn outcomes<'a>(design: &Design, cluster: &'a Cluster<Design>, id: NodeId) -> Option<&'a Outcomes> {
    match &cluster.node(id)?.state {
        State::Load(load) if counts(design.model.block_of(id)) => Some(&load.outcomes.0),
        _ => None,
    }
}

/// How the requests of a load have ended. Times are on its monotonic clock.
#[derive(Clone, Debug, Default)]
pub struct Outcomes {
    succeeded: u64,
    failed: u64,
    /// The requests that have not ended, in the order in which they began.
    outstanding: VecDeque<(Time, u32)>,
    /// The last requests and timed-out attempts: when each began, and whether it succeeded.
    recent: VecDeque<(Time, bool)>,
    last_success: Time,
    last_failure: Time,
    /// At most two in a window.
    samples: Vec<Sample>,
}

/// How many requests of a load had succeeded, had failed, and were outstanding at a time.
#[derive(Clone, Copy, Debug)]
struct Sample {
    at: Time,
    succeeded: u64,
    failed: u64,
    outstanding: u64,
    /// When the oldest request began that has failed from then until the next sample.
    oldest_failure: Time,
}

impl Outcomes {
    /// A request begins.
    pub fn begin(&mut self, now: Time, request: u32) {
        self.outstanding.push_back((now, request));
    }

    /// A request has ended.
    pub fn end(&mut self, now: Time, began: Time, request: u32, ok: bool) {
        if let Ok(index) = self.outstanding.binary_search(&(began, request)) {
            self.outstanding.remove(index);
        }
        *if ok { &mut self.succeeded } else { &mut self.failed } += 1;
        self.attempt(now, now.since(began), ok);
        if self.samples.last().is_none_or(|last| now.since(last.at).0 >= WINDOW.0 / 2) {
            self.samples.push(self.now(now));
        }
        if let Some(last) = self.samples.last_mut().filter(|_| !ok) {
            last.oldest_failure = last.oldest_failure.min(began);
        }
    }

    fn now(&self, at: Time) -> Sample {
        let (succeeded, failed, outstanding) =
            (self.succeeded, self.failed, self.outstanding.len() as u64);
        Sample { at, succeeded, failed, outstanding, oldest_failure: Time::NEVER }
    }

    /// About how many bytes they take.
    pub fn size(&self) -> u64 {
        24 * self.outstanding.len() as u64 + 40 * self.samples.len() as u64
    }

    /// A request has ended, or an attempt has timed out and will be retried.
    pub fn attempt(&mut self, now: Time, took: Duration, ok: bool) {
        if self.recent.len() == RECENT {
            self.recent.pop_front();
        }
        self.recent.push_back((now - took, ok));
        *if ok { &mut self.last_success } else { &mut self.last_failure } = now;
    }

    /// The last sample up to a time.
    fn sample(&self, until: Time) -> Option<&Sample> {
        self.samples[..self.samples.partition_point(|it| it.at <= until)].last()
    }

    /// Whether half of the last requests have failed, and that is not over. Those that began before the last action
    /// only count while they keep failing and no later one has succeeded.
    fn mostly_fail(&self, calm: Time, now: Time) -> bool {
        let is_failing = now.since(self.last_failure) <= WINDOW;
        if !is_failing && self.last_success > self.last_failure {
            return false;
        }
        let has_succeeded = || self.recent.iter().any(|(began, ok)| *ok && *began >= calm);
        let since = if is_failing && !has_succeeded() { Time::ZERO } else { calm };
        let recent = || self.recent.iter().filter(|(began, _)| *began >= since);
        let failed = recent().filter(|(_, ok)| !ok).count();
        failed > FEW && failed * 2 >= recent().count()
    }
}

enum Trouble {
    Failing,
    Unanswered,
    /// The success rates in percent: now, and before the first fault.
    Degraded(u64, u64),
}

impl Trouble {
    fn sentence(self, load: &str) -> String {
        match self {
            Trouble::Failing => {
                format!("at least half of the requests from {load} fail or time out")
            }
            Trouble::Unanswered => format!("the requests from {load} get no response"),
            Trouble::Degraded(now, before) => format!(
                "{now}% of the requests from {load} succeed, and {before}% did before the first fault"
            ),
        }
    }
}

/// A load that has not recovered. A deploy is a fault until its last replica is ready, and a kill until the process has
/// started again.
fn trouble(design: &Design, audit: &Audit, cluster: &Cluster<Design>) -> Option<(NodeId, Trouble)> {
    if !audit.deploying.is_empty() || !audit.killed.is_empty() {
        return None;
    }
    symptom(design, audit, cluster)
}

/// A load whose requests fail or hang.
fn symptom(design: &Design, audit: &Audit, cluster: &Cluster<Design>) -> Option<(NodeId, Trouble)> {
    // Without actions, the first single request stands for the first fault.
    let trigger = || design.model.single_requests().min().unwrap_or_default();
    let (first, last) = cluster.first_and_last_action().unwrap_or_else(|| (trigger(), Time::ZERO));
    design.model.loads.iter().map(|load| design.model.block(*load).node(0)).find_map(|id| {
        let (outcomes, now) = (outcomes(design, cluster, id)?, cluster.monotonic(id));
        let calm = Time(now.0.saturating_sub(cluster.now.since(last).0));
        let trouble = if outcomes.mostly_fail(calm, now) {
            Trouble::Failing
        } else if is_unanswered(outcomes, design.model.recovery, now) {
            Trouble::Unanswered
        } else {
            // While an input makes a node slower or less reliable than declared, the fault is not over.
            degraded(outcomes, first, calm, now).filter(|_| audit.impaired.is_empty())?
        };
        Some((id, trouble))
    })
}

/// Whether a request has waited for long, while no other has succeeded. It may never end.
fn is_unanswered(outcomes: &Outcomes, long: Duration, now: Time) -> bool {
    let earlier = outcomes.outstanding.partition_point(|(began, _)| *began < outcomes.last_success);
    outcomes.outstanding.get(earlier).is_some_and(|(began, _)| now.since(*began) > long)
}

/// Compares the success rate of the last window with that before the first action, unless the window has failures
/// from before the last one.
fn degraded(outcomes: &Outcomes, first: Time, calm: Time, now: Time) -> Option<Trouble> {
    if now.since(outcomes.last_failure) > WINDOW {
        return None;
    }
    let before = outcomes.sample(first).filter(|it| it.succeeded > 0)?;
    let (start, end) = (outcomes.sample(now - WINDOW)?, outcomes.now(now));
    let (succeeded, failed) = (end.succeeded - start.succeeded, end.failed - start.failed);
    let mut window = outcomes.samples.iter().rev().take_while(|it| it.at >= start.at);
    if window.any(|it| it.at.min(it.oldest_failure) < calm) || failed <= FEW as u64 {
        return None;
    }
    // The most failures that the requests before the fault can have had: those that were outstanding may have
    // timed out, and the others may have been lucky.
    let most = before.failed + before.outstanding;
    let usual = (most + 3 * most.isqrt() + 3) * 100 / (before.succeeded + most);
    let rate = |succeeded, failed| succeeded * 100 / (succeeded + failed);
    (100 - rate(succeeded, failed) > usual + MARGIN)
        .then(|| Trouble::Degraded(rate(succeeded, failed), rate(before.succeeded, before.failed)))
}
