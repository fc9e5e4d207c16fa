//! Collects the data of a pattern's charts: counts and measurements of its nodes, by intervals of
//! time.
//!
//! Each record is read once. The size of the data depends on time, not on the number of records,
//! except for quantiles, which need all values.

use std::rc::Rc;

use super::sampled::Sampled;
use kernel::ids::NodeId;
use kernel::order::quantile;
use kernel::record::{EventKind, Record, Records};
use kernel::time::{Duration, Time};
use pattern::architecture::Architecture;
use pattern::declare::{Chart, Info, Source};
use run::monitor::Sample;

/// The series of all charts of a run.
#[derive(Clone, Debug)]
pub struct ChartData {
    charts: Vec<Vec<SeriesData>>,
    /// The number of records that have been read.
    checked: usize,
}

/// A series: one value for each interval.
#[derive(Clone, Debug)]
pub struct SeriesData {
    source: Source,
    bucket: Duration,
    values: Values,
}

#[derive(Clone, Debug)]
enum Values {
    /// The count.
    Counts(Vec<u64>),
    /// The sum of all nodes' levels.
    Levels(Levels),
    /// All values of each interval, sorted.
    All(Vec<Vec<u32>>),
    /// The value in each sample of the metrics.
    Sampled(Sampled),
}

#[derive(Clone, Debug, Default)]
struct Levels {
    /// The highest sum in each interval.
    peaks: Vec<u64>,
    /// The lowest sum that has lasted for some time in each interval, without the current one. If one node hands
    /// something to another in an instant, the sum has not dipped.
    troughs: Vec<u64>,
    /// The current level of each node.
    nodes: Vec<u32>,
    /// Their current sum, and when it was reported.
    sum: u64,
    since: Time,
}

impl Levels {
    /// A node reports its level at a time, in an interval that begins at `begins`.
    fn report(&mut self, (interval, begins): (usize, Time), at: Time, node: NodeId, value: u32) {
        // The sum stayed the same since the last report, and applies to the beginning of this interval.
        grown(&mut self.peaks, interval, self.sum);
        if self.troughs.len() <= interval {
            self.lasted();
            self.troughs.resize(interval, self.sum);
            self.troughs.push(u64::MAX);
        }
        if at > self.since.max(begins) {
            self.lasted();
        }
        let level = grown(&mut self.nodes, node.index(), 0);
        (self.sum, self.since) = (self.sum - u64::from(*level) + u64::from(value), at);
        *level = value;
        self.peaks[interval] = self.peaks[interval].max(self.sum);
    }

    /// Records that the current sum has lasted for some time in the latest interval.
    fn lasted(&mut self) {
        if let Some(trough) = self.troughs.last_mut() {
            *trough = self.sum.min(*trough);
        }
    }

    fn lowest(&self, interval: usize) -> u64 {
        let trough = self.troughs.get(interval).copied().unwrap_or(u64::MAX);
        if interval + 1 < self.troughs.len() { trough } else { trough.min(self.sum) }
    }
}

/// The maximum number of intervals, for charts with very short ones.
const INTERVALS_MAX: u64 = 200_000;

impl ChartData {
    /// The empty series of a pattern's charts.
    pub fn new(info: &Info) -> ChartData {
        let chart = |chart: &Chart| {
            let track = |source| SeriesData::new(source, chart.bucket);
            chart.series.iter().map(|series| track(series.source)).collect()
        };
        ChartData { charts: info.charts.iter().map(chart).collect(), checked: 0 }
    }

    /// Reads the new records. `records` are all records of the run.
    pub fn extend(&mut self, records: &Records) {
        if !self.charts.is_empty() {
            for record in records.range(self.checked..records.len()) {
                self.charts.iter_mut().flatten().for_each(|track| track.observe(record));
            }
        }
        self.checked = self.checked.max(records.len());
    }

    /// Takes the series of a design from all samples of its run, instead of from its records.
    pub fn extend_sampled(&mut self, design: (&Info, &Architecture), samples: &[Rc<Sample>]) {
        for series in self.charts.iter_mut().flatten() {
            if !matches!(series.values, Values::Sampled(_)) {
                series.values = Values::Sampled(Sampled::default());
            }
            if let Values::Sampled(values) = &mut series.values {
                values.extend(series.source, design, samples);
            }
        }
    }

    /// Whether it has done so.
    pub fn is_sampled(&self) -> bool {
        self.charts.iter().flatten().any(|it| matches!(it.values, Values::Sampled(_)))
    }

    /// The series of a chart, by the chart's index.
    pub fn of(&self, chart: usize) -> &[SeriesData] {
        self.charts.get(chart).map_or(&[], Vec::as_slice)
    }
}

impl SeriesData {
    fn new(source: Source, bucket: Duration) -> SeriesData {
        let values = match source {
            Source::Sent(_) | Source::Delivered(_) | Source::Count(_) => Values::Counts(Vec::new()),
            Source::Level(_) => Values::Levels(Levels::default()),
            Source::Quantile(..) => Values::All(Vec::new()),
        };
        SeriesData { source, bucket: Duration(bucket.0.max(1)), values }
    }

    /// The index of the interval that contains a time.
    pub fn interval(&self, at: Time) -> usize {
        (at.0 / self.bucket.0).min(INTERVALS_MAX) as usize
    }

    /// The value of an interval: the count, the highest level, or the quantile. `None` if there are
    /// no values for a quantile.
    pub fn value(&self, interval: usize) -> Option<u64> {
        match &self.values {
            Values::Counts(counts) => Some(counts.get(interval).copied().unwrap_or(0)),
            Values::Levels(it) => Some(it.peaks.get(interval).copied().unwrap_or(it.sum)),
            Values::All(values) => {
                let values = values.get(interval)?;
                let Source::Quantile(_, share) = self.source else { return None };
                quantile(values, share.into()).map(u64::from)
            }
            Values::Sampled(values) => {
                values.value(self.source, Time(interval as u64 * self.bucket.0), self.bucket)
            }
        }
    }

    /// The lowest level of an interval. Counts and quantiles have only one value.
    pub fn lowest(&self, interval: usize) -> Option<u64> {
        match &self.values {
            Values::Levels(levels) => Some(levels.lowest(interval)),
            Values::Counts(_) | Values::All(_) | Values::Sampled(_) => self.value(interval),
        }
    }

    fn observe(&mut self, record: &Record) {
        let value = match (self.source, record.what) {
            // Duplicates are created by the network, not sent.
            (Source::Sent(wanted), EventKind::Sent { kind, copy: 0, .. })
            | (Source::Delivered(wanted), EventKind::Delivered { kind, .. })
                if kind == wanted =>
            {
                1
            }
            (
                Source::Level(wanted) | Source::Count(wanted) | Source::Quantile(wanted, _),
                EventKind::Measured { metric, value },
            ) if metric == wanted => value,
            // The level of a crashed node is 0.
            (Source::Level(_), EventKind::Crashed) => 0,
            // This series counts something else.
            _ => return,
        };
        let interval = self.interval(record.at);
        match &mut self.values {
            Values::Counts(counts) => *grown(counts, interval, 0) += u64::from(value),
            Values::Levels(levels) => {
                let begins = Time(interval as u64 * self.bucket.0);
                levels.report((interval, begins), record.at, record.node, value);
            }
            Values::All(values) => {
                let values = grown(values, interval, Vec::new());
                values.insert(values.partition_point(|it| *it < value), value);
            }
            Values::Sampled(_) => {}
        }
    }
}

/// The item at an index. Missing items before it are filled in.
fn grown<T: Clone>(list: &mut Vec<T>, index: usize, missing: T) -> &mut T {
    if list.len() <= index {
        list.resize(index + 1, missing);
    }
    &mut list[index]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{measured, record};
    use pattern::declare::{Form, Series, Tone};

    const SOURCES: [Source; 6] = [
        Source::Sent(1),
        Source::Delivered(1),
        Source::Level(0),
        Source::Count(1),
        Source::Quantile(2, 500),
        Source::Quantile(2, 990),
    ];

    static INFO: Info = Info {
        charts: &[Chart {
            title: "Everything",
            help: "",
            form: Form::Lines,
            bucket: Duration::millis(100),
            series: &[
                Series { name: "sent", tone: Tone::Quiet, source: SOURCES[0] },
                Series { name: "delivered", tone: Tone::Quiet, source: SOURCES[1] },
                Series { name: "level", tone: Tone::Quiet, source: SOURCES[2] },
                Series { name: "count", tone: Tone::Quiet, source: SOURCES[3] },
                Series { name: "median", tone: Tone::Quiet, source: SOURCES[4] },
                Series { name: "99 %", tone: Tone::Quiet, source: SOURCES[5] },
            ],
        }],
        ..Info::EMPTY
    };

    /// Half a second of records.
    fn run() -> Records {
        let sent = |ms: u64, kind, copy| {
            record(ms * 1_000, EventKind::Sent { to: NodeId(1), nth: 0, kind, copy })
        };
        let delivered = |ms: u64, kind| {
            record(ms * 1_000, EventKind::Delivered { from: NodeId(1), nth: 0, kind, copy: 0 })
        };
        let records = [
            sent(0, 1, 0),
            sent(10, 1, 1), // The network's copy.
            sent(20, 2, 0), // Another kind.
            measured(30, 0, 0, 4),
            measured(40, 1, 0, 3),
            delivered(99, 1),
            delivered(100, 1),
            measured(110, 0, 0, 0),
            measured(150, 0, 1, 5),
            measured(160, 1, 1, 2),
            measured(210, 0, 2, 30),
            measured(220, 1, 2, 10),
            measured(230, 1, 2, 20),
            sent(450, 1, 0),
            measured(460, 1, 0, 1),
        ];
        records.into_iter().collect()
    }

    fn values(gathered: &ChartData, series: usize) -> Vec<Option<u64>> {
        (0..6).map(|interval| gathered.of(0)[series].value(interval)).collect()
    }

    #[test]
    fn series_are_as_counted_by_hand() {
        let mut gathered = ChartData::new(&INFO);
        gathered.extend(&run());
        let some = |list: [u64; 6]| list.map(Some).to_vec();
        assert_eq!(values(&gathered, 0), some([1, 0, 0, 0, 1, 0]), "sent");
        assert_eq!(values(&gathered, 1), some([1, 1, 0, 0, 0, 0]), "delivered");
        // The sum of 4 and 3 applies at the beginning of the second interval; 3 stays until 1 is
        // reported.
        assert_eq!(values(&gathered, 2), some([7, 7, 3, 3, 3, 1]), "level");
        let lowest = [0, 1, 2, 3, 4, 5].map(|interval| gathered.of(0)[2].lowest(interval));
        assert_eq!(lowest.to_vec(), some([0, 3, 3, 3, 1, 1]), "lowest level");
        assert_eq!(values(&gathered, 3), some([0, 7, 0, 0, 0, 0]), "count");
        assert_eq!(values(&gathered, 4), [None, None, Some(20), None, None, None], "median");
        assert_eq!(values(&gathered, 5)[2], Some(30), "99 %");
    }

    #[test]
    fn each_record_is_looked_at_once_however_they_come() {
        let run = run();
        let mut whole = ChartData::new(&INFO);
        whole.extend(&run);
        let mut parts = ChartData::new(&INFO);
        for end in [3, 3, 8, 15, 10, 15] {
            parts.extend(&run.range(0..end).copied().collect());
        }
        for series in 0..SOURCES.len() {
            assert_eq!(values(&whole, series), values(&parts, series));
        }
    }
}
