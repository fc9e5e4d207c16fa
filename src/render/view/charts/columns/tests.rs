//! Events that are shorter than a column are drawn, in every form and at every length of a run.

use crate::charts::bands::{Bands, ChartedRun};
use crate::charts::plot::{SIZE, describe, draw};
use crate::charts::series::ChartData;
use crate::drawing::Element;
use crate::test_cluster::{measured, run_to_end};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use pattern::declare::{Chart, Form, Info, Series, Source, Tone};
use scenario::Scenario;

const LEVEL: u8 = 0;
const SUCCESSES: u8 = 1;
const FAILURES: u8 = 2;

const fn series(source: Source) -> Series {
    Series { name: "it", tone: Tone::Quiet, source }
}

const fn chart(form: Form, series: &'static [Series]) -> Chart {
    Chart { title: "", help: "", form, bucket: Duration::millis(100), series }
}

const LEVELS: &[Series] = &[series(Source::Level(LEVEL))];
const COUNTS: &[Series] = &[series(Source::Count(SUCCESSES)), series(Source::Count(FAILURES))];

static INFO: Info = Info {
    charts: &[
        chart(Form::Lines, LEVELS),
        chart(Form::Bars, LEVELS),
        chart(Form::Lanes, LEVELS),
        chart(Form::Lines, COUNTS),
        chart(Form::Bars, COUNTS),
        chart(Form::Lanes, COUNTS),
    ],
    ..Info::EMPTY
};

/// The data of measurements: the millisecond, the node, the metric and its value.
fn data(measurements: impl IntoIterator<Item = (u64, u16, u8, u32)>) -> ChartData {
    let record = |(ms, node, metric, value)| measured(ms, node, metric, value);
    let mut data = ChartData::new(&INFO);
    data.extend(&measurements.into_iter().map(record).collect());
    data
}

fn drawn(chart: usize, data: &ChartData, seconds: u64) -> Vec<Element> {
    let end = Time(seconds * 1_000_000);
    draw(&INFO.charts[chart], data.of(chart), (end, end), None, SIZE).series
}

#[test]
fn a_level_that_changes_for_a_millisecond_is_drawn() {
    let steady = data([(0, 0, LEVEL, 2)]);
    for (chart, seconds) in (0..3).flat_map(|chart| [2, 14, 600].map(|it| (chart, it))) {
        for (ms, level) in [1_000, 1_050, 1_099].into_iter().flat_map(|ms| [(ms, 1), (ms, 3)]) {
            let brief = data([(0, 0, LEVEL, 2), (ms, 0, LEVEL, level), (ms + 1, 0, LEVEL, 2)]);
            let [brief, steady] = [&brief, &steady].map(|it| drawn(chart, it, seconds));
            assert_ne!(brief, steady, "chart {chart} of {seconds} s, {level} at {ms} ms");
        }
    }
}

#[test]
fn a_dip_is_described_but_a_handover_is_none() {
    let dip = data([(0, 0, LEVEL, 1), (1_050, 0, LEVEL, 0), (1_051, 1, LEVEL, 1)]);
    let handover = data([(0, 0, LEVEL, 1), (1_050, 0, LEVEL, 0), (1_050, 1, LEVEL, 1)]);
    let words =
        |data: &ChartData, ms: u64| describe(&INFO, &INFO.charts[0], data.of(0), Time(ms * 1_000));
    assert_eq!(words(&dip, 1_000), "1–1.1 s: it 0 to 1");
    assert_eq!(words(&handover, 1_000), "1–1.1 s: it 1");
    assert_eq!(words(&dip, 0), "0–0.1 s: it 1");
}

#[test]
fn a_step_is_drawn_as_one_edge() {
    let step = data([(0, 0, LEVEL, 2), (1_050, 0, LEVEL, 1), (1_550, 0, LEVEL, 2)]);
    let columns = super::columns(&INFO.charts[0], step.of(0), (20, 1), Time(2_000_000));
    assert_eq!((0..20).find_map(|it| super::dip(&INFO.charts[0], &columns, it)), None);
}

#[test]
fn an_outage_stands_out_from_noise_that_is_not_drawn() {
    // Each column dips to 3, from between 5 and 7.
    let count = |interval: u64| match interval {
        505 => 0,
        _ if interval.is_multiple_of(10) => 3,
        _ => 5 + (interval / 10 % 3) as u32,
    };
    let noisy = data((0..1_000).map(|interval| (interval * 100, 0, SUCCESSES, count(interval))));
    let chart = &INFO.charts[3];
    let columns = super::columns(chart, noisy.of(3), (1_000, 10), Time(100_000_000));
    let dips: Vec<_> = (0..100).filter(|it| super::dip(chart, &columns, *it).is_some()).collect();
    assert_eq!(dips, [50]);
}

#[test]
fn one_unusual_interval_of_a_long_run_is_drawn() {
    let run = |successes, failures| {
        data((0..=6_000).flat_map(|interval| {
            let (ok, failed) = if interval == 3_005 { (successes, failures) } else { (5, 0) };
            [(interval * 100, 0, SUCCESSES, ok), (interval * 100, 0, FAILURES, failed)]
        }))
    };
    let (steady, outage, failure) = (run(5, 0), run(0, 0), run(3, 1));
    for chart in 3..6 {
        let [steady, outage, failure] =
            [&steady, &outage, &failure].map(|it| drawn(chart, it, 600));
        assert_ne!(outage[0], steady[0], "an outage in chart {chart}");
        let is_drawn = matches!(&failure[1], Element::Path(path) if !path.data.is_empty());
        assert!(is_drawn && failure[1] != steady[1], "a failure in chart {chart}");
    }
}

#[test]
fn a_band_reaches_down_to_a_short_false_suspicion() {
    let text = "faultline 1\npattern phi-accrual nodes=2 timeout=800ms\nat 2s link n0>m0 latency=10..900ms\n\
                at 2s link n1>m0 latency=10..900ms\nseed 1\nuntil 60s\n";
    let scenario = Scenario::parse(text, catalogue::ALL).expect("a scenario");
    let run = ChartedRun::start(&scenario, 1, None).and_then(ChartedRun::finish).expect("it ends");
    let bands = Bands::of(scenario.info(), scenario.until, [run].iter());
    let (chart, own) = (&scenario.info().charts[0], &bands.charts[0]);
    let Source::Level(trusted) = chart.series[0].source else { panic!("a level") };
    let sim = run_to_end(text);
    let suspicions = sim.records().iter().filter_map(|record| match record.what {
        EventKind::Measured { metric, value } if metric == trusted && value < 2 => {
            Some((record.at, value))
        }
        _ => None,
    });
    let mut short = 0;
    for (at, value) in suspicions {
        let column = (at.0 / chart.bucket.0) as usize / own.intervals_per_column();
        let [low, _, high] = own.curves[0][column].expect("a value");
        assert!(low <= value.into(), "at {at}");
        short += u32::from(high == 2);
    }
    assert!(short > 0);
}
