//! What a design achieves with and without its faults, and whether a change has stopped its useful work.

use std::collections::BTreeMap;

use kernel::time::Duration;
use pattern::architecture::{Architecture, Kind};
use pattern::statistics::{Phase, Statistics};
use pattern::telemetry::Reason;
use serde::{Deserialize, Serialize};

/// The least percentage of its work that a design keeps doing without faults.
const CALM_WORK: u64 = 75;
/// The same with faults, under which a repair may shed load.
const FAULTY_WORK: u64 = 50;

/// The key of the edit that lets requests succeed although calls fail.
pub const FALLBACK: &str = "fallback";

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
    /// The 99th percentile of the latencies of those that ended, in microseconds.
    pub p99: Option<u64>,
}

impl Load {
    /// Those of a load or an edge in one run.
    pub fn of(part: &Statistics) -> Load {
        let errors = |counts: fn(&str) -> bool| -> u64 {
            part.errors.iter().filter(|it| counts(it.0)).map(|it| it.1).sum()
        };
        Load {
            name: part.name.clone(),
            requests: part.requests,
            ended: part.successes + errors(|_| true),
            succeeded: part.successes + errors(|it| it == Reason::Rejected.word()),
            p99: part.latency.quantile(990).map(|it| it.0),
        }
    }

    /// The share of those that ended that succeeded, in thousandths, rounded down; 0 if none has ended.
    pub fn success(&self) -> u64 {
        1_000 * self.succeeded / self.ended.max(1)
    }

    /// The success rate in words: `99.6%`.
    pub fn success_rate(&self) -> String {
        percent(self.success())
    }

    /// The p99 with two digits: `120ms`.
    pub fn latency(&self) -> String {
        self.p99.map_or("none".into(), |micros| {
            let unit = 10_u64.pow(micros.max(10).ilog10() - 1);
            Duration((micros + unit / 2) / unit * unit).to_string()
        })
    }
}

/// Thousandths as a percentage. Tenths are shown near both ends.
pub fn percent(thousandths: u64) -> String {
    match (thousandths / 10, thousandths % 10) {
        (whole @ (0..5 | 95..), tenths @ 1..) => format!("{whole}.{tenths}%"),
        _ => format!("{}%", (thousandths + 5) / 10),
    }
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
        }
    }

    /// The sum of a figure over the loads.
    pub(super) fn total(&self, figure: fn(&Load) -> u64) -> u64 {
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
        let is_less = |now: u64, before: u64| 100 * now < CALM_WORK * before;
        for (now, before) in self.calm.loads.iter().zip(&original.calm.loads) {
            if is_less(now.succeeded, before.succeeded) {
                let share = percent(1_000 * now.succeeded / before.succeeded);
                return Some(format!(
                    "it stops useful work: {} get {share} of their responses",
                    now.name
                ));
            }
        }
        for now in &self.calm.edges {
            // A cache rightly leaves fewer calls, and a retry more that fail.
            let before = original.calm.edges.iter().find(|it| it.name == now.name);
            if before.is_some_and(|it| {
                is_less(now.succeeded, it.succeeded) && is_less(now.success(), it.success())
            }) {
                let share = now.success_rate();
                return Some(format!(
                    "it stops useful work: {share} of the calls {} succeed",
                    now.name
                ));
            }
        }
        let (now, before) = self.faulty.as_ref().zip(original.faulty.as_ref())?;
        if 100 * now.total(|it| it.succeeded) < FAULTY_WORK * before.total(|it| it.succeeded) {
            return Some(
                "it stops useful work: with the fault, fewer than half as many requests succeed"
                    .into(),
            );
        }
        let open = |figures: &Figures| figures.total(|it| it.requests.saturating_sub(it.ended));
        let waits = open(now) > 2 * open(before) + now.total(|it| it.requests) / 10;
        waits.then(|| "requests do not fail only because they are still waiting at the end".into())
    }

    /// What the change costs, in points: 3 for each percent of requests that now fail without faults, 1 for every 3 % that
    /// fail with them, 4 for each further replica, and 5 for each doubling of the p99, or 3 if only faults double it.
    pub fn cost(&self, original: &Measurement) -> u64 {
        let pairs = || self.calm.loads.iter().zip(&original.calm.loads);
        let lost = pairs().map(|(now, before)| before.success().saturating_sub(now.success()));
        let doublings = |now: &Figures, before: &Figures| {
            let pairs = now.loads.iter().zip(&before.loads);
            let each = pairs
                .filter_map(|(now, before)| now.p99?.checked_div(before.p99?)?.checked_ilog2());
            u64::from(each.max().unwrap_or(0))
        };
        let with_faults = self.faulty.as_ref().zip(original.faulty.as_ref());
        let faulty = self.faulty.as_ref().unwrap_or(&self.calm);
        let succeeded =
            100 * faulty.total(|it| it.succeeded) / faulty.total(|it| it.requests).max(1);
        lost.max().unwrap_or(0) * 3 / 10
            + 100_u64.saturating_sub(succeeded) / 3
            + 4 * self.calm.replicas.saturating_sub(original.calm.replicas)
            + 5 * doublings(&self.calm, &original.calm)
            + 3 * with_faults.map_or(0, |(now, before)| doublings(now, before))
    }
}
