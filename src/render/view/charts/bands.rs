//! Percentile bands for the charts of one scenario under many seeds: where most runs are at each
//! time, and which run is the outlier.
//!
//! Each run yields the highest and the lowest value for each curve and column of a chart, so the memory depends on the size of the
//! charts and not on the length of the runs. What a run yields depends on its scenario and seed only, so the
//! seeds can be divided among threads and workers.

use super::columns::{Extremes, Values, columns, sum};
use super::plot::text_of_range;
use super::series::{ChartData, SeriesData};
use crate::shape::{Ink, width};
use crate::timeline::scale::Scale;
use kernel::ids::Seed;
use kernel::order::{by_key, quantile};
use kernel::time::Time;
use pattern::declare::{Chart, Form, Info};
use run::Sim;
use scenario::Scenario;

/// The lower end of a band, the median, and the upper end, in thousandths.
const SHARES: [usize; 3] = [100, 500, 900];

/// The least width of a column in pixels, in a chart of the usual size.
const NARROWEST: f64 = 1.5;

/// The run of one seed, of which only the charts are kept.
pub struct ChartedRun {
    seed: u64,
    until: Time,
    sim: Box<dyn Sim>,
}

/// What the run of one seed shows in the charts of its pattern.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct ChartedSeed {
    /// The seed.
    pub seed: u64,
    /// The highest values of all charts: curve after curve, and in each column after column. Then the lowest values,
    /// in the same order.
    pub values: Vec<Option<u64>>,
}

/// The percentile bands of all charts of a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bands {
    /// The number of runs.
    pub runs: usize,
    /// When they end.
    pub until: Time,
    /// The bands of each chart.
    pub charts: Vec<ChartBands>,
}

/// The percentile bands of one chart.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChartBands {
    /// When the runs end.
    until: Time,
    /// The number of intervals per column.
    intervals_per_column: usize,
    /// The columns of each curve: the 10th percentile of the lowest values, and the median and the
    /// 90th percentile of the highest. `None` if less than half of the runs have a value.
    pub curves: Vec<Vec<Option<[u64; 3]>>>,
    /// How far each run is from the median, with its seed; the furthest is the last.
    distances: Vec<(u64, u64)>,
}

impl ChartedRun {
    /// Starts a scenario with a seed, and optionally a limit on its records. The error says why it
    /// cannot start.
    pub fn start(scenario: &Scenario, seed: u64, limit: Option<u32>) -> Result<ChartedRun, String> {
        let mut scenario = scenario.clone();
        scenario.setup.seed = Seed(seed);
        let mut sim = scenario.start()?;
        if let Some(records) = limit {
            sim.limit(records);
        }
        Ok(ChartedRun { seed, until: scenario.until, sim })
    }

    /// Runs to the end. The error says why it was stopped earlier.
    pub fn finish(mut self) -> Result<ChartedSeed, String> {
        loop {
            if let Some(values) = self.resume(u32::MAX)? {
                return Ok(values);
            }
        }
    }

    /// Computes about `records` further records, and returns the values if the run has reached its
    /// end. The error says why it was stopped earlier.
    pub fn resume(&mut self, records: u32) -> Result<Option<ChartedSeed>, String> {
        if !self.sim.seek_bounded(self.until, records)? {
            return Ok(None);
        }
        let info = self.sim.info();
        let mut data = ChartData::new(info);
        data.extend(self.sim.records());
        let charts = info.charts.iter().enumerate();
        let extremes = charts.map(|(at, it)| values(it, data.of(at), self.until));
        let (high, low): (Vec<_>, Vec<_>) = extremes.map(|it| (it.high, it.low)).unzip();
        Ok(Some(ChartedSeed { seed: self.seed, values: [high.concat(), low.concat()].concat() }))
    }
}

impl Bands {
    /// The bands of runs that end at a time. Their order does not matter.
    pub fn of<'a>(
        info: &Info,
        until: Time,
        runs: impl Iterator<Item = &'a ChartedSeed> + Clone,
    ) -> Bands {
        let size = |chart: &Chart| {
            let (intervals, intervals_per_column) = grid(chart, until);
            intervals.div_ceil(intervals_per_column) * curves_of(chart)
        };
        let (mut from, all) = (0, info.charts.iter().map(size).sum::<usize>());
        let charts = info.charts.iter().map(|chart| {
            let part = from..from + size(chart);
            from = part.end;
            let values = |run: &'a ChartedSeed| {
                let high = run.values.get(part.clone()).unwrap_or(&[]);
                (run.seed, [run.values.get(all + part.start..all + part.end).unwrap_or(high), high])
            };
            ChartBands::of(chart, until, runs.clone().map(values))
        });
        Bands { charts: charts.collect(), until, runs: runs.clone().count() }
    }
}

impl ChartBands {
    /// The bands of runs, each of which has its seed, its lowest values and its highest values.
    fn of<'a>(
        chart: &Chart,
        until: Time,
        runs: impl Iterator<Item = (u64, [&'a [Option<u64>]; 2])> + Clone,
    ) -> ChartBands {
        let column = |at: usize| {
            let [lows, highs] = [0, 1].map(|extreme| {
                let values = runs.clone().filter_map(|(_, it)| *it[extreme].get(at)?);
                let mut values: Vec<u64> = values.collect();
                by_key(&mut values, |value| *value);
                values
            });
            let [low, median, high] = SHARES;
            let band = [quantile(&lows, low)?, quantile(&highs, median)?, quantile(&highs, high)?];
            (highs.len() * 2 >= runs.clone().count()).then_some(band)
        };
        let (intervals, intervals_per_column) = grid(chart, until);
        let count = intervals.div_ceil(intervals_per_column);
        let curve = |nth: usize| (nth * count..(nth + 1) * count).map(column).collect();
        let curves = (0..curves_of(chart)).map(curve).collect();
        let mut bands = ChartBands { until, intervals_per_column, curves, distances: Vec::new() };
        let distance = |(seed, [_, high]): (u64, [_; 2])| (bands.distance(chart, high), seed);
        let mut distances: Vec<(u64, u64)> = runs.map(distance).collect();
        by_key(&mut distances, |it| it.1);
        by_key(&mut distances, |it| it.0);
        bands.distances = distances;
        bands
    }

    /// The sum of the distances from the median. A missing value counts as 0, because a system that answers
    /// nobody is as unusual as one that is slow.
    fn distance(&self, chart: &Chart, values: &[Option<u64>]) -> u64 {
        let mut values = values.iter();
        let mut sum = 0;
        for curve in &self.curves {
            // Each lane has a scale of its own.
            let scale = if chart.form == Form::Lanes { top(curve).max(1) } else { 1 };
            for (column, value) in curve.iter().zip(&mut values) {
                let median = column.map_or(0, |it| it[1]);
                sum += median.abs_diff(value.unwrap_or(0)).saturating_mul(1_000) / scale;
            }
        }
        sum
    }

    /// The number of intervals per column.
    pub fn intervals_per_column(&self) -> usize {
        self.intervals_per_column
    }

    /// The name of a curve, by its index.
    pub fn name(&self, chart: &Chart, curve: usize) -> &'static str {
        match chart.form {
            Form::Bars => "all together",
            Form::Lines | Form::Lanes => chart.series.get(curve).map_or("", |it| it.name),
        }
    }

    /// When a column begins.
    pub fn begins(&self, chart: &Chart, column: usize) -> Time {
        Time((column * self.intervals_per_column) as u64 * chart.bucket.0)
    }

    /// How many of the runs are closer to the median than a run with this data.
    pub fn closer(&self, chart: &Chart, tracks: &[SeriesData]) -> usize {
        let distance = self.distance(chart, &values(chart, tracks, self.until).high);
        self.distances.partition_point(|it| it.0 < distance)
    }

    /// The seed of the run that is the furthest from the median; `None` if all runs are the same.
    pub fn furthest(&self) -> Option<u64> {
        self.distances.last().filter(|it| it.0 > 0).map(|it| it.1)
    }

    /// Says where most runs are at a time: `first attempts 8 to 12, retries 0 to 3`.
    pub fn describe(&self, chart: &Chart, at: Time) -> String {
        let column = (at.0 / chart.bucket.0.max(1)) as usize / self.intervals_per_column();
        let words = self.curves.iter().enumerate().map(|(nth, curve)| {
            let name = self.name(chart, nth);
            match curve.get(column).copied().flatten() {
                None => format!("{name} none"),
                Some([low, _, high]) => format!("{name} {}", text_of_range(low, high)),
            }
        });
        words.collect::<Vec<_>>().join(", ")
    }
}

/// The highest value in the band of a curve.
pub fn top(curve: &[Option<[u64; 3]>]) -> u64 {
    curve.iter().flatten().map(|it| it[2]).max().unwrap_or(0)
}

/// The number of curves that have a band. Bars are stacked, so only their sum has one.
fn curves_of(chart: &Chart) -> usize {
    if chart.form == Form::Bars { 1 } else { chart.series.len() }
}

/// The number of intervals of a chart that ends at a time, and the number of intervals per column.
fn grid(chart: &Chart, until: Time) -> (usize, usize) {
    let intervals = until.0.div_ceil(chart.bucket.0.max(1)).max(1) as usize;
    (intervals, intervals_per_column(chart, until))
}

/// How many intervals of a chart that ends at a time are one column. The bands that the command line prints have these
/// columns too, so they depend on the chart's declaration alone, and not on the size at which it is drawn.
pub(super) fn intervals_per_column(chart: &Chart, until: Time) -> usize {
    let names = chart.series.iter().map(|series| width(series.name, 9.0, Ink::Label));
    let (left, right) = match chart.form {
        Form::Lanes => (4.0, 308.0),
        Form::Lines | Form::Bars => {
            (30.0, 312.0 - (names.fold(0.0, f64::max).min(92.0) + 19.0) - 2.0)
        }
    };
    let scale = Scale { from: Time::ZERO, to: until, left, right };
    let pixels = scale.x(Time(chart.bucket.0.max(1))) - left;
    (NARROWEST / pixels.max(1e-6)).ceil().max(1.0) as usize
}

/// The values of a run in a chart, curve after curve.
fn values(chart: &Chart, tracks: &[SeriesData], until: Time) -> Extremes {
    let columns = columns(chart, tracks, grid(chart, until), until);
    let curves = |extreme: fn(&Extremes) -> &Values| {
        let columns = columns.iter().map(extreme);
        if chart.form == Form::Bars {
            return columns.map(|column| Some(sum(column))).collect();
        }
        let curve = |nth: usize| columns.clone().map(move |it| it.get(nth).copied().flatten());
        (0..chart.series.len()).flat_map(curve).collect()
    };
    Extremes { high: curves(|it| &it.high), low: curves(|it| &it.low) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CRASH: &str =
        "faultline 1\npattern retry\nat 1s crash s0\nat 1.5s restart s0\nuntil 3s\n";

    fn scenario() -> Scenario {
        Scenario::parse(CRASH, catalogue::loaded()).expect("a scenario")
    }

    fn whole(seed: u64) -> ChartedSeed {
        let run = ChartedRun::start(&scenario(), seed, None).expect("it starts");
        run.finish().expect("it ends")
    }

    fn bands(seeds: &[ChartedSeed]) -> Bands {
        let scenario = scenario();
        Bands::of(scenario.info(), scenario.until, seeds.iter())
    }

    #[test]
    fn bands_depend_neither_on_the_order_of_the_runs_nor_on_their_portions() {
        let mut seeds: Vec<_> = (0..20).map(whole).collect();
        let all = bands(&seeds);
        let mut run = ChartedRun::start(&scenario(), 7, None).expect("it starts");
        let portions = std::iter::from_fn(|| Some(run.resume(100).expect("it goes on")));
        assert_eq!(portions.flatten().next().as_ref(), Some(&seeds[7]));
        seeds.reverse();
        seeds.swap(3, 11);
        assert_eq!(bands(&seeds), all);
    }

    #[test]
    fn bands_are_the_quantiles_of_what_the_charts_of_each_run_show() {
        let seeds: Vec<_> = (0..20).map(whole).collect();
        let (all, scenario) = (bands(&seeds), scenario());
        // The second chart has a line for each series, and no two intervals share a column.
        let (chart, own) = (&scenario.info().charts[1], &all.charts[1]);
        assert_eq!(
            (chart.form, own.intervals_per_column(), own.curves.len()),
            (Form::Lines, 1, chart.series.len())
        );
        let data = (0..20).map(|seed| {
            let mut seeded = scenario.clone();
            seeded.setup.seed = Seed(seed);
            let mut sim = seeded.start().expect("it starts");
            sim.seek(scenario.until).expect("it ends");
            let mut data = ChartData::new(scenario.info());
            data.extend(sim.records());
            data
        });
        let data: Vec<ChartData> = data.collect();
        for (series, curve) in own.curves.iter().enumerate() {
            assert_eq!(curve.len(), 30, "three seconds in tenths");
            for (interval, column) in curve.iter().enumerate() {
                let [lows, values] = [SeriesData::lowest, SeriesData::value].map(|value| {
                    let values = data.iter().map(|run| value(&run.of(1)[series], interval));
                    let mut values: Vec<u64> = values.flatten().collect();
                    values.sort_unstable();
                    values
                });
                assert_eq!(*column, Some([lows[1], values[9], values[17]]), "{series} {interval}");
            }
        }
    }

    #[test]
    fn the_furthest_run_has_none_behind_it() {
        let mut seeds: Vec<_> = (0..20).map(whole).collect();
        // This run has answered nobody.
        seeds[12].values.fill(None);
        let (all, info) = (bands(&seeds), scenario().info());
        let nothing = ChartData::new(info);
        // In the third chart, few runs have anything.
        for (at, chart) in info.charts.iter().enumerate().take(2) {
            let own = &all.charts[at];
            assert_eq!(own.furthest(), Some(12), "{}", chart.title);
            assert_eq!(own.closer(chart, nothing.of(at)), 19, "{}", chart.title);
        }
        let same = vec![seeds[3].clone(); 4];
        assert!(bands(&same).charts.iter().all(|chart| chart.furthest().is_none()));
    }
}
