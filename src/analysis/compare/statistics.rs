//! Statistics of a run up to a time: messages, the results and latencies of operations, the time
//! without a leader, and the pattern's metrics. And a comparison of two runs. The module `spread` compares
//! many.
//!
//! Each record is read once.

use crate::leaders::Leaders;
use kernel::history::Outcome;
use kernel::ids::NodeId;
use kernel::order::{by_key, quantile};
use kernel::prose::capital;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use pattern::declare::{Info, Source};
use pattern::ledger;
use pattern::statistics::{Histogram, Statistics, outcomes_of_loads, overdue};
use run::Sim;
use run::frame::{Frame, PropertyStatus};

/// The name of the statistic that counts overdue requests. Tables have it only if some run has any.
const STILL_WAITING: &str = "Requests still waiting";

/// The statistics of a run so far.
#[derive(Clone, Debug, Default)]
pub struct RunStatistics {
    /// The number of records that have been read.
    read: u32,
    sent: u64,
    delivered: u64,
    lost: u64,
    /// Who leads; `None` before the first record.
    leaders: Option<Leaders>,
    /// The total time without a leader, up to `since`.
    leaderless: Duration,
    since: Time,
    measures: Vec<Measure>,
}

/// How a metric is aggregated.
#[derive(Clone, Debug)]
enum Measure {
    /// The metric is not shown in any chart.
    Unused,
    /// The sum of all values.
    Total(u64),
    /// The latest value of each node, and the highest sum.
    Level(Vec<u32>, u64),
    /// All values.
    Values(Vec<u32>),
}

/// What a statistic is called.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MetricName {
    /// The name that programs know, as the JSON field `what`. It never changes.
    pub key: String,
    /// The name for people.
    pub title: String,
}

impl From<&str> for MetricName {
    /// A name that serves both programs and people.
    fn from(name: &str) -> MetricName {
        MetricName { key: name.into(), title: name.into() }
    }
}

/// A statistic of one run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunMetric {
    pub name: MetricName,
    /// The unit of its value.
    pub unit: Unit,
    /// Its value; `None` if it does not apply.
    pub value: Option<u64>,
}

/// A statistic of several runs.
pub(crate) struct Row {
    pub name: MetricName,
    pub unit: Unit,
    /// Its value in each run.
    pub values: Vec<Option<u64>>,
}

/// A statistic of two runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statistic {
    pub name: MetricName,
    /// The unit of its values.
    pub unit: Unit,
    /// Its value in each run; `None` if it does not apply.
    pub sides: [Option<u64>; 2],
}

/// The unit of a statistic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A plain number.
    Count,
    /// Microseconds.
    Time,
    /// A unit that the pattern declares.
    Own(&'static str),
}

impl Unit {
    /// The text of the unit: empty for numbers, `us` for time.
    pub fn word(self) -> &'static str {
        match self {
            Unit::Count => "",
            Unit::Time => "us",
            Unit::Own(word) => word,
        }
    }
}

impl RunStatistics {
    /// Reads the new records up to the cursor. If the cursor has gone back or the run has changed,
    /// start again: see [`RunStatistics::is_behind`].
    pub fn extend(&mut self, sim: &dyn Sim) {
        let (info, nodes) = (sim.info(), sim.roles().len());
        if self.leaders.is_none() {
            let indexes = 0..info.metrics.len() as u8;
            self.measures = indexes.map(|it| Measure::of(info, it, nodes)).collect();
        }
        let leaders = self.leaders.get_or_insert_with(|| Leaders::new(sim));
        let (records, known) = (sim.records(), sim.position() as usize);
        let read = self.read as usize;
        for (record, index) in records.range(read..known).zip(read..) {
            match record.what {
                EventKind::Sent { .. } => self.sent += 1,
                EventKind::Delivered { .. } => self.delivered += 1,
                EventKind::Lost { .. } => self.lost += 1,
                EventKind::Moved { .. } | EventKind::Booted | EventKind::Crashed => {
                    if leaders.ids().next().is_none() {
                        self.leaderless.0 += record.at.since(self.since).0;
                    }
                    self.since = record.at;
                    leaders.read(sim, index..known);
                }
                EventKind::Measured { metric, value } => {
                    if let Some(measure) = self.measures.get_mut(usize::from(metric)) {
                        measure.take(record.node, value);
                    }
                }
                _ => {}
            }
        }
        self.read = known.min(records.len()) as u32;
    }

    /// Whether no record after this position was read.
    pub fn is_behind(&self, position: u32) -> bool {
        self.read <= position
    }

    /// The total time without a leader; `None` if the pattern has none.
    fn leaderless(&self, info: &Info, now: Time) -> Option<Duration> {
        let led = self.leaders.as_ref().is_some_and(|it| it.ids().next().is_some());
        let waiting = if led { Duration::ZERO } else { now.since(self.since) };
        Leaders::exist(info).then(|| Duration(self.leaderless.0 + waiting.0))
    }
}

impl Measure {
    /// How a metric is aggregated: in the same way as in the pattern's charts.
    fn of(info: &Info, metric: u8, nodes: usize) -> Measure {
        let series = info.charts.iter().flat_map(|chart| chart.series);
        let mut kinds = series.filter_map(|it| match it.source {
            Source::Count(of) if of == metric => Some(Measure::Total(0)),
            Source::Level(of) if of == metric => Some(Measure::Level(vec![0; nodes], 0)),
            Source::Quantile(of, _) if of == metric => Some(Measure::Values(Vec::new())),
            _ => None,
        });
        kinds.next().unwrap_or(Measure::Unused)
    }

    fn take(&mut self, node: NodeId, value: u32) {
        match self {
            Measure::Unused => {}
            Measure::Total(sum) => *sum += u64::from(value),
            Measure::Level(levels, highest) => {
                if let Some(level) = levels.get_mut(node.index()) {
                    *level = value;
                }
                *highest = (*highest).max(levels.iter().map(|it| u64::from(*it)).sum());
            }
            Measure::Values(values) => values.push(value),
        }
    }
}

/// The statistics of two runs at their cursors.
pub fn statistics(sims: [(&dyn Sim, &Frame, &RunStatistics); 2]) -> Vec<Statistic> {
    let runs = sims.map(|(sim, frame, statistics)| run_metrics(sim, frame, statistics));
    side_by_side(runs)
}

/// The same from what the nodes have counted, for runs that have discarded records.
pub fn statistics_without_records(sims: [(&dyn Sim, &Frame); 2]) -> Vec<Statistic> {
    side_by_side(sims.map(|(sim, frame)| {
        let parts = sim.statistics();
        let loads = outcomes_of_loads(&parts);
        let retries = parts.iter().filter_map(|it| Some(it.attempts?.saturating_sub(it.requests)));
        let figures = [
            ("Answered", Unit::Count, Some(loads.succeeded)),
            ("Failed", Unit::Count, Some(loads.failed + loads.declined)),
            (STILL_WAITING, Unit::Count, Some(loads.overdue)),
            ("Latency, median", Unit::Time, loads.latency.quantile(500).map(|it| it.0)),
            ("Latency, p99", Unit::Time, loads.latency.quantile(990).map(|it| it.0)),
            ("Retries", Unit::Count, Some(retries.sum())),
        ];
        let figures =
            figures.map(|(what, unit, value)| RunMetric { name: what.into(), unit, value });
        let [broken, events] = counts_without_records(frame);
        let counted = figures.into_iter().filter(|_| !parts.is_empty());
        [broken].into_iter().chain(counted).chain([events]).collect()
    }))
}

fn side_by_side(runs: [Vec<RunMetric>; 2]) -> Vec<Statistic> {
    let rows = rows(runs.into()).into_iter();
    rows.map(|Row { name, unit, values }| Statistic { name, unit, sides: [values[0], values[1]] })
        .collect()
}

/// The statistics of several runs side by side. One that only some runs have keeps its position
/// among theirs.
pub(crate) fn rows(runs: Vec<Vec<RunMetric>>) -> Vec<Row> {
    let (count, mut rows) = (runs.len(), Vec::<Row>::new());
    for (run, figures) in runs.into_iter().enumerate() {
        let mut index = 0;
        for RunMetric { name, unit, value } in figures {
            let known = rows.iter().position(|it| it.name.key == name.key && it.unit == unit);
            let at = known.unwrap_or_else(|| {
                rows.insert(index, Row { name: name.clone(), unit, values: vec![None; count] });
                index
            });
            // A caveat in the title of one run applies to the row.
            if name.title != name.key {
                rows[at].name = name;
            }
            rows[at].values[run] = value;
            index = at + 1;
        }
    }
    rows.retain(|it| it.values.iter().any(Option::is_some));
    rows.retain(|row| {
        row.name.key != STILL_WAITING || row.values.iter().any(|value| *value > Some(0))
    });
    rows
}

/// The statistics of a run at its cursor.
pub fn run_metrics(sim: &dyn Sim, frame: &Frame, statistics: &RunStatistics) -> Vec<RunMetric> {
    let info = sim.info();
    let figure = |what: &str, unit, value| RunMetric { name: what.into(), unit, value };
    let count = |what: &str, value: u64| figure(what, Unit::Count, Some(value));
    let time = |what: &str, value: Option<u64>| figure(what, Unit::Time, value);
    let [broken, events] = counts_without_records(frame);
    let (counts, latencies) = operations(sim);
    let mut loads = sim.statistics();
    loads.retain(|part| part.kind == "load");
    let has_loads = !loads.is_empty();
    let waits = if has_loads { overdue_of_loads(&loads) } else { overdue_in_ledger(sim) };
    let mut rows = vec![
        broken,
        count("Messages sent", statistics.sent),
        count("Messages delivered", statistics.delivered),
        count("Messages lost", statistics.lost),
        count(STILL_WAITING, waits.len() as u64),
    ];
    if counts.iter().any(|it| *it > 0) {
        let names = [
            ("Operations done", "Operations succeeded"),
            ("Operations refused", "Operations failed"),
            ("Operations given up", "Operations with unknown outcome"),
            ("Operations open", "Operations pending"),
        ];
        for ((key, title), value) in names.into_iter().zip(counts) {
            let name = MetricName { key: key.into(), title: title.into() };
            rows.push(RunMetric { name, unit: Unit::Count, value: Some(value) });
        }
        let mut latencies = [&latencies[..], &waits].concat();
        by_key(&mut latencies, |latency| *latency);
        rows.push(time("Latency, median", quantile(&latencies, 500)));
        rows.push(time("Latency, p99", quantile(&latencies, 990)));
    }
    let alone = statistics.leaderless(info, frame.now).map(|it| it.0);
    rows.push(time("Without a leader", alone));
    for (metric, measure) in info.metrics.iter().zip(&statistics.measures) {
        let unit = if metric.unit.is_empty() { Unit::Count } else { Unit::Own(metric.unit) };
        let name = metric.name;
        match measure {
            Measure::Unused => {}
            Measure::Total(sum) => rows.push(figure(&capital(name), unit, Some(*sum))),
            Measure::Level(_, highest) => {
                let name = MetricName {
                    key: format!("Most {name} at once"),
                    title: format!("{}, peak", capital(name)),
                };
                rows.push(RunMetric { name, unit, value: Some(*highest) });
            }
            Measure::Values(values) => {
                let mut sorted: Vec<u64> = values.iter().map(|it| u64::from(*it)).collect();
                // The latency of its loads is the only distribution that a design measures. A pattern does not declare
                // which of its distributions are about requests.
                if has_loads && metric.unit == "ms" {
                    sorted.extend(waits.iter().map(|wait| wait / 1_000));
                }
                by_key(&mut sorted, |it| *it);
                let omits_waits = !has_loads && metric.unit == "ms" && !waits.is_empty();
                let caveat = if omits_waits { " (completed only)" } else { "" };
                for (rank, of_thousand) in [("median", 500), ("p99", 990)] {
                    let value = quantile(&sorted, of_thousand);
                    let key = format!("{}, {rank}", capital(name));
                    let name = MetricName { title: format!("{key}{caveat}"), key };
                    rows.push(RunMetric { name, unit, value });
                }
            }
        }
    }
    rows.push(events);
    rows
}

/// How long each overdue request of a design has waited, in microseconds.
fn overdue_of_loads(loads: &[Statistics]) -> Vec<u64> {
    let empty = Histogram::default();
    let buckets = loads.iter().flat_map(|load| overdue(load).since(&empty));
    buckets.flat_map(|(wait, count)| std::iter::repeat_n(wait.0, count as usize)).collect()
}

/// The same for a pattern.
fn overdue_in_ledger(sim: &dyn Sim) -> Vec<u64> {
    let testimony = sim.testimony();
    let ledger = ledger::of(&testimony);
    let allowance = ledger.overdue_after().0;
    let waits = ledger.waiting().map(|request| sim.now().since(request.since).0);
    waits.filter(|wait| *wait > allowance).collect()
}

/// The statistics that a run has even if it discards its records.
pub(crate) fn counts_without_records(frame: &Frame) -> [RunMetric; 2] {
    let broken =
        frame.properties.iter().filter(|it| matches!(it.status, PropertyStatus::Violated(_)));
    [("Properties broken", broken.count() as u64), ("Events", frame.records.into())]
        .map(|(what, value)| RunMetric { name: what.into(), unit: Unit::Count, value: Some(value) })
}

/// The numbers of operations that succeeded, failed, were given up and are open; and the
/// latencies of all that have ended, also by a timeout.
fn operations(sim: &dyn Sim) -> ([u64; 4], Vec<u64>) {
    let (known, records) = (sim.position(), sim.records());
    let (mut counts, mut latencies) = ([0; 4], Vec::new());
    for operation in sim.history().iter().take_while(|it| it.invoked.0 < known) {
        let answer = operation.answer.as_ref().filter(|(record, _)| record.0 < known);
        let class = match answer {
            Some((_, Outcome::Done(_) | Outcome::Listed(_))) => 0,
            Some((_, Outcome::Failed | Outcome::Refused)) => 1,
            Some((_, Outcome::Unknown)) => 2,
            None => 3,
        };
        counts[class] += 1;
        if let Some((record, _)) = answer {
            latencies
                .push(records[record.index()].at.since(records[operation.invoked.index()].at).0);
        }
    }
    (counts, latencies)
}
