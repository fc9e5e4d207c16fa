//! Measures a run from the metrics of its parts: which requests failed or were late, and where work piled up.
//!
//! A meter gets the metrics at each poll, and compares them with those of the run without faults.

use kernel::lists::PushNew;
use kernel::time::{Duration, Time};
use language::model::{Claim, Model};
use pattern::statistics::{Phase, Statistics};
use pattern::telemetry::Reason;
use serde::{Deserialize, Serialize};

use super::survey::{Part, backlog, lag};

const MILLION: u64 = 1_000_000;
/// Bad requests are put down to a fault if they exceed the usual number by this many standard deviations.
const DEVIATIONS: u64 = 3;
/// A call is slow, and a queue long, at this multiple of the worst without faults.
const UNUSUAL: u64 = 2;
/// What is added to that multiple, so that the noise of small values is not unusual.
const SLACK_LATENCY: Duration = Duration::millis(10);
const SLACK_QUEUE: u64 = 2;
/// A run is steady after this time without a change for the worse, in which each load has had this many successes.
const STEADY_TIME: Duration = Duration::secs(2);
const STEADY_SUCCESSES: u64 = 20;

/// The requests of a load that failed, or else those that took longer than a limit. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Impact {
    /// The index of the load.
    pub load: usize,
    /// The limit of a promise or the allowance for recovery, if this is about late requests.
    pub limit: Option<u64>,
    /// The number of such requests.
    pub requests: u64,
    /// How many of them still had no response at the end.
    pub hanging: u64,
    /// About when the first and the last of them were sent.
    pub first: u64,
    pub last: u64,
    /// All requests of the load from the poll before the first to the poll after the last.
    pub sent: u64,
}

/// What a block or an edge has suffered beyond the usual. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Strain {
    /// Its index among the metrics.
    pub part: usize,
    /// The requests or calls that failed.
    pub failed: u64,
    /// Those that took unusually long.
    pub slow: u64,
    /// The longest that one took.
    pub slowest: u64,
    /// The longest queue of one node, if that was unusual.
    pub queue: u64,
    /// Whether it still had an unusual queue or errors when recovery was overdue.
    pub lingers: bool,
}

pub(super) struct Meter<'a> {
    /// The parts without faults; none if this is the run without faults.
    usual: &'a [Part],
    impacts: Vec<Watch>,
    strains: Vec<Strain>,
    /// The metrics at the last poll.
    before: Vec<Statistics>,
    polled: Time,
    /// Which parts had an unusual queue or errors then.
    troubled: Vec<bool>,
    /// The work of each part when it last grew beyond chance, and the latest such time.
    peaks: Vec<u32>,
    grew: Time,
    /// When work last grew or a request last suffered.
    worsened: Time,
}

/// An impact while it is measured.
struct Watch {
    impact: Impact,
    /// The share of such requests without faults, in millionths.
    usual: u64,
    /// The requests that the load had sent by each poll.
    sent: Vec<(Time, u64)>,
    /// The successes of the load when the run last got worse.
    successes: u64,
}

/// The requests that ended with an error. A rejection is a response of a system that works.
pub(crate) fn failures(part: &Statistics) -> u64 {
    let is_final = |word| Reason::ALL.iter().any(|known| known.is_final() && known.word() == word);
    part.errors.iter().filter(|(word, _)| !is_final(*word)).map(|(_, count)| count).sum()
}

/// How many requests have failed and ended since the last poll, at least: a wipe resets the counters of its node.
fn failed_and_ended(now: &Statistics, before: &Statistics) -> (u64, u64) {
    let failed = failures(now).saturating_sub(failures(before));
    (failed, now.latency.count().saturating_sub(before.latency.count()).max(failed))
}

/// A share in millionths.
pub(super) fn share(part: u64, whole: u64) -> u64 {
    part * MILLION / whole.max(1)
}

/// Whether so many bad requests among those that have ended are more than chance makes of the usual share.
fn is_unusual(bad: u64, ended: u64, usual: u64) -> bool {
    let expected = ended * usual;
    bad * MILLION > expected + DEVIATIONS * expected.isqrt() * MILLION.isqrt()
}

/// The requests that have ended since the last poll, and took longer than a limit.
fn slower_than(limit: u64, now: &Statistics, before: &Statistics) -> u64 {
    if now.latency.max().0 <= limit {
        return 0;
    }
    let ended = now.latency.since(&before.latency);
    ended.filter(|(latency, _)| latency.0 > limit).map(|(_, count)| count).sum()
}

impl<'a> Meter<'a> {
    /// A meter that begins with these metrics. `baseline` has the impacts of the run without faults.
    pub fn new(
        model: &Model,
        usual: &'a [Part],
        baseline: &[Impact],
        start: Vec<Statistics>,
    ) -> Meter<'a> {
        let mut subjects: Vec<(usize, Option<u64>)> = Vec::new();
        for load in model.loads.iter().map(|load| usize::from(*load)) {
            subjects.extend([(load, None), (load, Some(model.recovery.0))]);
        }
        for promise in &model.promises {
            let Claim::Objective(objective) = &promise.claim else { continue };
            subjects.push_new((usize::from(objective.load), objective.within.map(|limit| limit.0)));
        }

        let polled = start.first().map_or(Time::ZERO, |part| Time(part.time.0));
        let watch = |(load, limit)| {
            let known = baseline.iter().find(|known| (known.load, known.limit) == (load, limit));
            Watch {
                impact: Impact { load, limit, ..Impact::default() },
                usual: known.map_or(0, |known| share(known.requests, usual[load].requests)),
                sent: vec![(polled, start[load].requests)],
                successes: start[load].successes,
            }
        };
        Meter {
            usual,
            impacts: subjects.into_iter().map(watch).collect(),
            strains: (0..usual.len()).map(|part| Strain { part, ..Strain::default() }).collect(),
            troubled: vec![false; usual.len()],
            peaks: usual.iter().map(|part| part.backlog).collect(),
            grew: Time::ZERO,
            worsened: polled,
            before: start,
            polled,
        }
    }

    /// Takes in the metrics at a poll. Returns whether new requests fare as they do without faults: none has failed or
    /// was late, nothing queues or lags, and all processes are up. Requests from before may still hang.
    pub fn poll(&mut self, at: Time, now: Vec<Statistics>) -> bool {
        let middle = Time(self.polled.0.midpoint(at.0));
        let mut is_quiet = true;
        for watch in &mut self.impacts {
            let load = watch.impact.load;
            watch.sent.push((at, now[load].requests));
            is_quiet &= !watch.count(middle, &now[load], &self.before[load]);

            // A load whose requests all hang has no errors yet.
            let is_served = now[load].successes > self.before[load].successes;
            let is_calm = |usual: &Part| {
                // The backlog of a load that fails even without faults is no measure of calm.
                if usual.failure_share > 0 {
                    backlog(&now[load]) == 0
                } else {
                    usual.is_calm(&now[load])
                }
            };
            is_quiet &= is_served || self.usual.get(load).is_none_or(is_calm);
        }

        self.follow_trend(at, &now, is_quiet);

        for (index, usual) in self.usual.iter().enumerate() {
            let (now, before) = (&now[index], &self.before[index]);
            let strain = &mut self.strains[index];
            let has_failed = strain.count(usual, now, before);

            let gauges = now.gauges();
            self.troubled[index] = has_failed || u64::from(gauges.queue) > usual.queue;

            let is_changing = |phase| matches!(phase, Phase::Starting | Phase::Crashed);
            let piles_up = !usual.is_calm(now) && backlog(now) > backlog(before) + usual.backlog;
            is_quiet &= !self.troubled[index]
                && !piles_up
                && lag(now) <= usual.backlog + 1
                && !now.nodes.iter().any(|node| is_changing(node.phase));
        }
        (self.before, self.polled) = (now, at);
        is_quiet
    }

    fn follow_trend(&mut self, at: Time, now: &[Statistics], are_loads_well: bool) {
        for (peak, part) in self.peaks.iter_mut().zip(now) {
            // The deviation of a count of independent requests is its square root.
            if backlog(part) > *peak + 2 * peak.isqrt() + 1 {
                (*peak, self.grew) = (backlog(part), at);
            }
        }
        if self.grew == at || !are_loads_well {
            self.worsened = at;
            for watch in &mut self.impacts {
                watch.successes = now[watch.impact.load].successes;
            }
        }
    }

    /// Whether work has been piling up somewhere of late.
    pub fn is_growing(&self) -> bool {
        self.polled < self.grew + STEADY_TIME * 2
    }

    /// Whether all loads are served and no work piles up, if perhaps only thanks to retries and fallbacks.
    pub fn is_steady(&self) -> bool {
        let is_served = |watch: &Watch| {
            self.before[watch.impact.load].successes >= watch.successes + STEADY_SUCCESSES
        };
        self.polled >= self.worsened + STEADY_TIME && self.impacts.iter().all(is_served)
    }

    /// Whether no part had more work at the last poll than it has without faults.
    pub fn is_calm(&self) -> bool {
        self.usual.iter().zip(&self.before).all(|(usual, part)| usual.is_calm(part))
    }

    /// Whether no part had any work at the last poll.
    pub fn is_idle(&self) -> bool {
        self.before.iter().all(|part| backlog(part) == 0)
    }

    /// Notes that the parts that were in trouble at the last poll keep the design from recovering.
    pub fn mark_lingering(&mut self) {
        for (strain, is_troubled) in self.strains.iter_mut().zip(&self.troubled) {
            strain.lingers = *is_troubled;
        }
    }

    /// The impacts that any request had, and the parts that had a strain.
    pub fn finish(mut self) -> (Vec<Impact>, Vec<Strain>) {
        for watch in self.impacts.iter_mut().filter(|watch| watch.impact.limit.is_none()) {
            let load = watch.impact.load;
            if let Some(usual) =
                self.usual.get(load).filter(|usual| !usual.is_calm(&self.before[load]))
            {
                watch.add_hanging(u64::from(backlog(&self.before[load]) - usual.backlog));
            }
        }

        let harmed = self.impacts.into_iter().filter(|watch| watch.impact.requests > 0);
        self.strains
            .retain(|strain| strain.failed + strain.slow + strain.queue > 0 || strain.lingers);
        (harmed.map(Watch::finish).collect(), self.strains)
    }
}

impl Watch {
    /// Counts the bad requests that have ended around a time, and returns whether there were any.
    fn count(&mut self, at: Time, now: &Statistics, before: &Statistics) -> bool {
        let (failed, ended) = failed_and_ended(now, before);
        let bad = self.impact.limit.map_or(failed, |limit| slower_than(limit, now, before));
        if !is_unusual(bad, ended, self.usual) {
            return false;
        }

        // The metrics do not say which requests failed. Taking the slowest dates a timeout by its request.
        let ended: Vec<(Duration, u64)> = now.latency.since(&before.latency).collect();
        let mut left = bad;
        for &(latency, count) in ended.iter().rev() {
            let taken = count.min(left);
            if taken > 0 {
                self.add(at - latency, taken);
            }
            left -= taken;
        }
        true
    }

    fn add(&mut self, sent: Time, requests: u64) {
        let impact = &mut self.impact;
        impact.first = if impact.requests == 0 { sent.0 } else { impact.first.min(sent.0) };
        impact.last = impact.last.max(sent.0);
        impact.requests += requests;
    }

    /// Adds requests that never ended. When they were sent is unknown, so they make the impact only as long as it must be.
    fn add_hanging(&mut self, requests: u64) {
        self.impact.requests += requests;
        self.impact.hanging = requests;
    }

    fn finish(self) -> Impact {
        let Watch { mut impact, sent, .. } = self;
        let before = sent.iter().rfind(|(at, _)| at.0 <= impact.first).or(sent.first());
        let sent_before = before.map_or(0, |(_, sent)| *sent);
        if impact.hanging > 0 && impact.hanging < impact.requests {
            let enough = sent.iter().find(|(_, sent)| *sent >= sent_before + impact.requests);
            impact.last = enough.map_or(impact.last, |(at, _)| impact.last.max(at.0));
        }
        let after = sent.iter().find(|(at, _)| at.0 >= impact.last).or(sent.last());
        let sent = after.map_or(0, |(_, after)| after.saturating_sub(sent_before));
        Impact { sent: sent.max(impact.requests), ..impact }
    }
}

impl Strain {
    /// Counts what has happened since the last poll, and returns whether unusually many requests have failed.
    fn count(&mut self, usual: &Part, now: &Statistics, before: &Statistics) -> bool {
        self.slowest = now.latency.max().0;
        self.slow += slower_than(usual.slowest * UNUSUAL + SLACK_LATENCY.0, now, before);
        let queue = now.queue.map_or(0, |level| level.max);
        if queue > usual.queue * UNUSUAL + SLACK_QUEUE {
            self.queue = queue;
        }

        let (failed, ended) = failed_and_ended(now, before);
        let has_failed = is_unusual(failed, ended, usual.failure_share);
        self.failed += if has_failed { failed } else { 0 };
        has_failed
    }
}
