//! What a design achieves with and without its faults, and whether a change has stopped its useful work.

use std::collections::BTreeMap;

use kernel::prose;
use kernel::time::Duration;
use pattern::architecture::{Architecture, Kind};
use pattern::statistics::{Phase, Statistics, outcomes};
use serde::{Deserialize, Serialize};

/// The least percentage of its work that a design keeps doing without faults.
const CALM_WORK: u64 = 75;
/// The same with faults, under which a repair may shed load.
const FAULTY_WORK: u64 = 50;
/// The most thousandths of a load that a repair may fail on a day without faults, if nothing is wrong on such a day.
const CALM_FAILURES: u64 = 20;
/// Fewer failures than this can be chance, in a load of few requests.
const FAILURES_MIN: u64 = 4;
/// The most thousandths of all requests that it may fail otherwise. Turning more away would keep any promise about latency.
const SHED_MAX: u64 = 100;
/// The most thousandths of all requests that it may leave waiting, beyond twice as many as before. They fail after the run.
const WAITING_MAX: u64 = 100;

/// The metrics of some runs, added up.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Figures {
    /// Those of each load.
    pub loads: Vec<Load>,
    /// Those of each edge, in the order of the architecture.
    pub(super) edges: Vec<Load>,
    /// The nodes of services, stores and caches that run at the end of the first run.
    pub replicas: u64,
    /// The events that brokers have given up in it.
    pub dead_letters: u64,
    /// The simulated time of all runs, in microseconds.
    time: u64,
}

/// The requests of a load, or the calls of an edge.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Load {
    /// Its name.
    pub name: String,
    /// Those that began.
    pub requests: u64,
    /// Those that ended.
    pub ended: u64,
    /// Those that succeeded, or were refused for business reasons.
    pub succeeded: u64,
    /// Those that still waited at the end, and were not merely in flight.
    pub overdue: u64,
    /// The 99th percentile of the latencies of those that ended or were overdue, in microseconds.
    pub p99: Option<u64>,
}

impl Load {
    /// Those of a load or an edge in one run.
    pub fn of(part: &Statistics) -> Load {
        let outcomes = outcomes(part);
        Load {
            name: part.name.clone(),
            requests: part.requests,
            ended: outcomes.ended(),
            succeeded: outcomes.succeeded + outcomes.declined,
            overdue: outcomes.overdue,
            p99: outcomes.latency.quantile(990).map(|p99| p99.0),
        }
    }

    /// The denominator of its success rate.
    pub fn total(&self) -> u64 {
        self.ended + self.overdue
    }

    /// The success rate in thousandths, rounded down.
    pub fn success(&self) -> u64 {
        1_000 * self.succeeded / self.total().max(1)
    }

    /// The same among those that ended; 0 if none has. It limits how many errors a repair may add, so that a queue in the
    /// original is no licence to turn requests away.
    pub(super) fn success_of_ended(&self) -> u64 {
        1_000 * self.succeeded / self.ended.max(1)
    }

    /// The success rate in words: `99.6%`.
    pub fn success_rate(&self) -> String {
        prose::share(self.succeeded, self.total())
    }

    /// The failure rate in words.
    pub(super) fn failure_rate(&self) -> String {
        failure_rate(self.success_of_ended(), self.succeeded)
    }

    /// Its name, success rate and p99: `users 40%, p99 15 s (60% still waiting)`.
    pub(super) fn summary(&self) -> String {
        let Load { name, overdue, .. } = self;
        let figures = format!("{name} {}, p99 {}", self.success_rate(), self.latency());
        match overdue {
            0 if self.ended == 0 => format!("{name} still in flight"),
            0 => figures,
            _ => format!("{figures} ({} still waiting)", prose::share(*overdue, self.total())),
        }
    }

    /// The p99 in words: `120 ms`.
    pub fn latency(&self) -> String {
        self.p99.map_or("none".into(), |micros| prose::duration(Duration(micros)))
    }
}

/// The complement of a success rate in thousandths, in words. It is only 100% if no request has succeeded.
fn failure_rate(success: u64, succeeded: u64) -> String {
    prose::share(1_000 - success.max(succeeded.min(1)), 1_000)
}

impl Figures {
    pub(super) fn of(design: &Architecture, parts: &[Statistics]) -> Figures {
        let of_kind = |kinds: &'static [Kind]| {
            let blocks = design.blocks.iter().zip(parts);
            blocks.filter(move |(block, _)| kinds.contains(&block.kind)).map(|(_, part)| part)
        };
        let nodes = |kinds| of_kind(kinds).flat_map(|it| &it.nodes);
        Figures {
            loads: of_kind(&[Kind::Load]).map(Load::of).collect(),
            edges: parts.iter().skip(design.blocks.len()).map(Load::of).collect(),
            replicas: nodes(&[Kind::Service, Kind::Store, Kind::Cache])
                .filter(|it| it.phase != Phase::Stopped)
                .count() as u64,
            dead_letters: nodes(&[Kind::Broker]).map(|it| u64::from(it.dead_letters)).sum(),
            time: parts.first().map_or(0, |part| part.time.0),
        }
    }

    /// How many in a million seconds. Counts are not compared, because the number of runs depends on their cost.
    fn rate(&self, count: u64) -> u64 {
        (u128::from(count) * 1_000_000_000_000 / u128::from(self.time.max(1))) as u64
    }

    /// The thousandths of all requests that a figure counts.
    fn share(&self, figure: fn(&Load) -> u64) -> u64 {
        1_000 * self.total(figure) / self.total(|load| load.requests).max(1)
    }

    /// The sum of a figure over the loads.
    fn total(&self, figure: fn(&Load) -> u64) -> u64 {
        self.loads.iter().map(figure).sum()
    }
}

/// What is known of a design after it has been measured.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Measurement {
    /// Without faults.
    pub calm: Figures,
    /// With them, if there are any.
    pub faulty: Option<Figures>,
    /// The properties that some run has exercised, with their sentences.
    pub exercised: BTreeMap<usize, String>,
    /// Those that a run without faults has broken.
    pub broken_without_faults: BTreeMap<usize, String>,
}

impl Measurement {
    /// Why this changed design is no repair of the original, although it keeps the promises.
    pub fn objection(&self, original: &Measurement) -> Option<String> {
        let new = |ours: &BTreeMap<usize, String>, theirs: &BTreeMap<usize, String>| {
            ours.iter().find(|it| !theirs.contains_key(it.0)).map(|it| it.1.clone())
        };
        if let Some(name) = new(&original.exercised, &self.exercised) {
            return Some(format!("“{name}” is no longer exercised"));
        }
        if let Some(name) = new(&self.broken_without_faults, &original.broken_without_faults) {
            return Some(format!("“{name}” breaks without the fault"));
        }
        let is_healthy = original.broken_without_faults.is_empty();
        self.calm.calm_objection(&original.calm, is_healthy).or_else(|| {
            let (now, before) = self.faulty.as_ref().zip(original.faulty.as_ref())?;
            now.faulty_objection(before, &self.calm)
        })
    }

    /// What the change costs, in points: 3 for each percent of requests that now fail without faults, 1 for every 2 % that
    /// fail with them, 4 for each further replica, and 5 for each doubling of the p99, or 1 if only faults double it.
    pub fn cost(&self, original: &Measurement) -> u64 {
        let pairs = || self.calm.loads.iter().zip(&original.calm.loads);
        let lost = pairs()
            .map(|(now, before)| before.success_of_ended().saturating_sub(now.success_of_ended()));
        let doublings = |now: &Figures, before: &Figures| {
            let pairs = now.loads.iter().zip(&before.loads);
            let each = pairs
                .filter_map(|(now, before)| now.p99?.checked_div(before.p99?)?.checked_ilog2());
            u64::from(each.max().unwrap_or(0))
        };

        let succeeded = self.faulty.as_ref().unwrap_or(&self.calm).share(|load| load.succeeded);

        lost.max().unwrap_or(0) * 3 / 10
            + 1_000_u64.saturating_sub(succeeded) / 20
            + 4 * self.calm.replicas.saturating_sub(original.calm.replicas)
            + 5 * doublings(&self.calm, &original.calm)
            + self.faulty.as_ref().map_or(0, |faulty| doublings(faulty, &self.calm))
    }
}

impl Figures {
    /// What speaks against these figures without faults. `is_healthy` says whether the original then keeps its promises.
    fn calm_objection(&self, original: &Figures, is_healthy: bool) -> Option<String> {
        let is_less = |now: u64, before: u64| 100 * now < CALM_WORK * before;
        let rates =
            |now: &Load, before: &Load| (self.rate(now.succeeded), original.rate(before.succeeded));

        for (now, before) in self.loads.iter().zip(&original.loads) {
            let (rate, old_rate) = rates(now, before);
            // A scheduled job that no longer overlaps itself begins less often, and fails no more often.
            let begins_less = is_less(self.rate(now.requests), original.rate(before.requests));
            let only_begins_less = begins_less
                && now.p99 <= before.p99
                && now.success_of_ended() >= before.success_of_ended();
            if is_less(rate, old_rate) && !only_begins_less {
                let share = prose::share(rate, old_rate);
                return Some(format!(
                    "it stops useful work: {} get {share} of their responses",
                    now.name
                ));
            }
            if is_healthy
                && now.ended - now.succeeded >= FAILURES_MIN
                && now.success_of_ended() + CALM_FAILURES < before.success_of_ended()
            {
                let share = now.failure_rate();
                return Some(format!("{share} of {} fail without the fault", now.name));
            }
        }

        let success = |figures: &Figures| {
            1_000 * figures.total(|load| load.succeeded) / figures.total(|load| load.ended).max(1)
        };
        let has_bystanders = self.loads.iter().zip(&original.loads).any(|(now, before)| {
            10 * now.requests > self.total(|load| load.requests)
                && now.success_of_ended() + CALM_FAILURES >= before.success_of_ended()
        });
        // One load may give way to another.
        if success(self) + SHED_MAX < success(original) && !has_bystanders {
            let share = failure_rate(success(self), self.total(|load| load.succeeded));
            return Some(format!("{share} of all requests fail"));
        }

        if self.leaves_waiting(original) {
            return Some("it cannot keep up with the usual load, and requests pile up".into());
        }

        self.edges.iter().find_map(|now| {
            // A cache rightly leaves fewer calls, and a retry more that fail.
            let before = original.edges.iter().find(|edge| edge.name == now.name)?;
            let (rate, old_rate) = rates(now, before);
            (is_less(rate, old_rate) && is_less(now.success_of_ended(), before.success_of_ended()))
                .then(|| {
                    format!(
                        "it stops useful work: {} of the calls {} succeed",
                        now.success_rate(),
                        prose::edge(&now.name)
                    )
                })
        })
    }

    /// Whether far more requests than in the original have not ended when the runs do.
    fn leaves_waiting(&self, original: &Figures) -> bool {
        let waiting =
            |figures: &Figures| figures.share(|load| load.requests.saturating_sub(load.ended));
        waiting(self) > 2 * waiting(original) + WAITING_MAX
    }

    /// What speaks against these figures with faults. `calm` are those of the same design without them.
    fn faulty_objection(&self, original: &Figures, calm: &Figures) -> Option<String> {
        let goodput = |figures: &Figures| figures.rate(figures.total(|load| load.succeeded));

        // Events that fail only during the fault are no poison.
        let drops_events = self.dead_letters > original.dead_letters.max(2 * calm.dead_letters + 2);
        let reason = if 100 * goodput(self) < FAULTY_WORK * goodput(original) {
            "it stops useful work: with the fault, fewer than half as many requests succeed"
        } else if self.leaves_waiting(original) {
            "requests do not fail only because they are still waiting at the end"
        } else if drops_events {
            "it makes dead letters of events that would succeed after the fault"
        } else {
            return None;
        };
        Some(reason.into())
    }
}
