//! How the requests of a stretch of a run have ended, and whether that is good enough.
//!
//! An objective is judged by its share of the whole stretch. Its own verdict also reacts to the first busy period of a
//! run, and so would make capacity depend on how a run begins.

use kernel::action::Ppm;
use kernel::time::Duration;
use language::model::{Claim, Model};
use pattern::statistics::{Histogram, Statistics, outcomes};
use pattern::telemetry::Reason;
use serde::{Deserialize, Serialize};

use super::load::{Workload, scale};
use super::order::{Order, Symptom};

const MILLION: u64 = Ppm::ONE.0 as u64;
/// How much more often than under a light load requests may fail, if no promise says it: one in a hundred.
const TOLERATED: u64 = MILLION / 100;

/// So many of some requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Share {
    pub count: u64,
    pub requests: u64,
}

/// The metrics at both ends of a stretch of a run.
#[derive(Clone, Copy)]
pub(super) struct Window<'a> {
    pub start: &'a [Statistics],
    pub end: &'a [Statistics],
}

/// A bound on the share of a load's requests that are bad.
pub(super) struct Target {
    pub symptom: Symptom,
    load: usize,
    within: Option<Duration>,
    counts_errors: bool,
    /// In millionths.
    budget: u64,
}

impl Window<'_> {
    /// The requests of a part that have ended.
    pub fn ended(self, part: usize) -> u64 {
        self.end[part].latency.count() - self.start[part].latency.count()
    }

    /// Those that have failed for one of some reasons.
    pub fn errors(self, part: usize, counts: &dyn Fn(Reason) -> bool) -> u64 {
        let is_counted =
            |word: &str| Reason::ALL.iter().any(|reason| reason.word() == word && counts(*reason));
        let sum = |metrics: &Statistics| -> u64 {
            metrics.errors.iter().filter(|(word, _)| is_counted(word)).map(|(_, count)| count).sum()
        };
        sum(&self.end[part]) - sum(&self.start[part])
    }

    /// A rejection is the response of a system that works, and no failure.
    pub fn failures(self, part: usize) -> Share {
        Share { count: self.errors(part, &|reason| !reason.is_final()), requests: self.ended(part) }
    }

    /// The highest p99 of any block, in microseconds.
    pub fn residence(self, model: &Model) -> u64 {
        let blocks = 0..model.declared_blocks().count();
        blocks.filter_map(|block| self.p99(&[block])).max().unwrap_or_default().0
    }

    /// The p99 of the latencies of some parts together, with the requests that are overdue at the end.
    pub fn p99(self, parts: &[usize]) -> Option<Duration> {
        let (mut start, mut end) = (Histogram::default(), Histogram::default());
        for part in parts {
            start.merge(&self.start[*part].latency);
            end.merge(&outcomes(&self.end[*part]).latency);
        }

        let mut missing = ((end.count() - start.count()) * 99).div_ceil(100);
        end.since(&start).find_map(|(latency, count)| {
            missing = missing.saturating_sub(count);
            (missing == 0).then_some(latency)
        })
    }
}

impl Target {
    /// The objectives that count, and for each load of high priority whose failures none bounds, a bound of its own.
    pub fn all(workload: &Workload, order: &Order) -> Vec<Target> {
        let model = &workload.model;
        let counted = model.promise_ids().filter(|id| !order.ignored.contains(&id.0));
        let mut targets: Vec<Target> = counted
            .filter_map(|id| match model.promise(id)?.claim {
                Claim::Objective(objective) if objective.rto.is_none() => Some(Target {
                    symptom: Symptom::Promise(id.0),
                    load: objective.load.into(),
                    within: objective.within,
                    counts_errors: objective.counts_errors,
                    budget: MILLION.saturating_sub(objective.share.0.into()),
                }),
                _ => None,
            })
            .collect();

        for (stream, usual) in workload.streams.iter().zip(&order.usual_failures) {
            let load = usize::from(stream.block);
            let is_bounded =
                targets.iter().any(|target| target.load == load && target.counts_errors);
            if !is_bounded && !workload.declared(stream).is_sheddable {
                // The light run may have been lucky, by up to three standard deviations.
                let usual = scale(usual.count + 3 * usual.count.isqrt(), MILLION, usual.requests);
                let (symptom, budget) = (Symptom::Failures(load), usual + TOLERATED);
                targets.push(Target { symptom, load, within: None, counts_errors: true, budget });
            }
        }
        targets
    }

    /// Whether a run misses it after `done` of its `steps`, however good the rest is.
    pub fn is_missed(&self, window: Window, done: u64, steps: u64) -> bool {
        let requests = scale(window.ended(self.load), steps, done);
        self.misses(window) > scale(requests, self.budget, MILLION)
    }

    /// Whether a short window has far more failures than it allows: five points more, as for recovery, and not by chance.
    pub fn is_far_off(&self, window: Window) -> bool {
        let failures = window.failures(self.load);
        let allowed = scale(failures.requests, self.budget + MILLION / 20, MILLION);
        failures.count > allowed + 2 * allowed.isqrt()
    }

    /// The metrics do not say which of the late requests have failed. Timeouts are taken to be among them, and other
    /// errors not.
    fn misses(&self, window: Window) -> u64 {
        let latencies = window.end[self.load].latency.since(&window.start[self.load].latency);
        let late = latencies.filter(|(latency, _)| self.within.is_some_and(|most| *latency > most));
        let late: u64 = late.map(|(_, count)| count).sum();

        let timeouts = window.errors(self.load, &Reason::is_timeout);
        let others =
            if self.counts_errors { window.failures(self.load).count - timeouts } else { 0 };
        late.max(timeouts) + others
    }
}
