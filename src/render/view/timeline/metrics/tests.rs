//! Tests the charts on runs of designs.

use super::*;
use crate::drawing::Element;
use crate::text::decimal::tenths;
use scenario::Scenario;

const AREA: Rect = Rect { left: 0.0, top: 0.0, right: 1_200.0, bottom: HEIGHT };

const SHOP: &str = "load users open 200/s
  do api.get
service api workers=8 queue=50
  on get: work 5ms; bank.pay; read db via memo
external bank latency=10ms
store db replicas=2
cache memo
edge api -> bank timeout=1s retries=1
at 3s input bank latency 3s
until 12s";

/// A design, and the samples of its whole run.
fn run(statements: &str) -> (Architecture, Vec<Rc<Sample>>, Time) {
    let text = format!("faultline 2\npattern design\n{statements}\n");
    let scenario = Scenario::parse(&text, catalogue::ALL).expect("a scenario");
    let mut sim = scenario.start().expect("a run");
    sim.monitor().and_then(|()| sim.seek(scenario.until)).expect("it ends");
    (scenario.architecture().expect("a design"), sim.samples().to_vec(), scenario.until)
}

fn charts(statements: &str, subject: Subject) -> Metrics {
    let (architecture, samples, until) = run(statements);
    let scale = Scale { from: Time::ZERO, to: until, left: LABELS, right: AREA.right };
    Metrics::of(&architecture, &samples, subject, scale, AREA)
}

fn names(metrics: &Metrics) -> Vec<&str> {
    metrics.charts.iter().map(|it| it.name.as_str()).collect()
}

/// The lowest and the highest value of a chart between two times in seconds.
fn range(chart: &MetricChart, from: u64, to: u64) -> (f64, f64) {
    let values = chart.points.iter().filter(|it| (from..to).contains(&(it.0.0 / 1_000_000)));
    assert!(values.clone().count() > 0, "{} has no values", chart.name);
    values.fold((f64::MAX, 0.0), |(low, high), it| (it.1.min(low), it.1.max(high)))
}

#[test]
fn an_outage_shows_in_the_success_rate_the_latency_and_the_fullest_queue() {
    let metrics = charts(SHOP, Subject::System);
    assert_eq!(names(&metrics), ["success rate", "p99 latency", "api queue"]);
    let [success, latency, queue] = &metrics.charts[..] else { panic!("three charts") };
    assert_eq!((range(success, 0, 3), range(success, 5, 12)), ((100.0, 100.0), (0.0, 0.0)));
    assert!(range(latency, 0, 3).1 < 50_000.0 && latency.top >= 2_000_000.0);
    assert_eq!((queue.top, queue.text_at(Time(9_000_000))), (50.0, Some("50".into())));
    let words = success.describe("100%");
    assert!(words.starts_with("success rate: 100% at the cursor; lowest 0% at 3."), "{words}");
}

#[test]
fn the_values_at_the_cursor_do_not_depend_on_the_width_of_a_column() {
    let (architecture, samples, _) = run(SHOP);
    let scale =
        Scale { from: Time::ZERO, to: Time(3_600_000_000), left: LABELS, right: AREA.right };
    let metrics = Metrics::of(&architecture, &samples, Subject::System, scale, AREA);
    let at = |millis: u64| metrics.values(&samples, Time(millis * 1_000));
    assert_eq!(
        [&at(2_950)[0], &at(2_950)[2], &at(5_000)[0], &at(5_000)[2]],
        ["100%", "0", "0%", "50"]
    );
    assert_eq!(at(50), ["", "", ""]);
}

#[test]
fn each_kind_has_its_own_quantities() {
    let of = |subject| names(&charts(SHOP, subject)).join(", ");
    assert_eq!(of(Subject::Block(1)), "requests, errors, utilisation, queue, p99 latency");
    assert_eq!(of(Subject::Block(3)), "requests, errors, utilisation, lag, p99 latency");
    assert_eq!(of(Subject::Block(4)), "hit rate, requests, errors");
    let edge = run(SHOP).0.edge_between(1, 2).expect("api calls bank");
    let metrics = charts(SHOP, Subject::Edge(edge));
    assert_eq!((metrics.title.as_str(), names(&metrics)[2]), ("api → bank", "retries"));
    assert_eq!(range(&metrics.charts[2], 0, 3).1, 0.0);
    assert!(range(&metrics.charts[2], 5, 12).1 > 0.0);
}

#[test]
fn a_sparse_load_shows_neither_outages_nor_noise() {
    for rate in ["2/s", "20/min"] {
        let text = format!(
            "load users open {rate}\n  do api.get\nservice api\n  on get: work 300ms\nuntil 2min"
        );
        let metrics = charts(&text, Subject::Block(0));
        assert_eq!(range(&metrics.charts[0], 0, 120), (100.0, 100.0), "{rate}");
        let (low, high) = range(&metrics.charts[1], 0, 120);
        assert!(low > 290_000.0 && high < 320_000.0, "{rate}: {low} to {high}");
    }
    let steady = "load users open 30/s\n  do api.get\nservice api\n  on get: work 1ms\nuntil 1min";
    let (low, high) = range(&charts(steady, Subject::Block(0)).charts[2], 0, 60);
    assert!(low > 20.0 && high < 40.0, "{low} to {high}");
}

#[test]
fn a_request_that_a_step_rejects_is_no_error() {
    let text = "load users open 50/s\n  do api.get\nservice api\n  on get: reject if 30%\nuntil 5s";
    assert_eq!(range(&charts(text, Subject::System).charts[0], 0, 5), (100.0, 100.0));
    assert_eq!(range(&charts(text, Subject::Block(1)).charts[1], 0, 5), (0.0, 0.0));
}

#[test]
fn requests_that_hang_do_not_count_as_successes() {
    let text = "load users open 20/s\n  do api.get\nservice api\n  on get: work 5ms\n\
                edge users -> api timeout=60s\nat 5s pause api\nuntil 20s";
    let metrics = charts(text, Subject::System);
    assert_eq!(range(&metrics.charts[0], 7, 20), (0.0, 0.0));
    assert!(range(&metrics.charts[1], 19, 20).0 > 13_000_000.0);
}

#[test]
fn quick_rejections_do_not_hide_the_latency_of_those_that_wait() {
    let text = "load users open 100/s\n  do api.get\nservice api workers=32 queue=64\n  on get: bank.pay\n\
                external bank latency=10ms\nedge users -> api timeout=2s\nat 3s input bank latency 3s\n\
                at 12s input bank reset\nuntil 20s";
    let latency = &charts(text, Subject::System).charts[1];
    assert!(range(latency, 4, 6).0 > 500_000.0 && range(latency, 6, 12).0 > 1_900_000.0);
    assert!(range(latency, 17, 20).1 < 50_000.0);
}

#[test]
fn texts_never_overlap_and_curves_stay_in_their_area() {
    let (architecture, samples, until) = run(&SHOP.replace("api", "an-api-with-a-very-long-name"));
    for (width, left, height) in
        [(1_392.0, LABELS, HEIGHT), (976.0, LABELS, 130.0), (366.0, 8.0, 150.0)]
    {
        for (from, to) in [(Time::ZERO, until), (Time(3_020_000), Time(3_060_000))] {
            for subject in [Subject::System, Subject::Block(1), Subject::Edge(1)] {
                let area = Rect { right: width, bottom: height, ..AREA };
                let scale = Scale { from, to, left, right: width - 16.0 };
                let metrics = Metrics::of(&architecture, &samples, subject, scale, area);
                let texts = [
                    draw::ground(&metrics),
                    draw::readings(&metrics, &metrics.values(&samples, to)),
                ]
                .concat();
                let written = texts.iter().filter_map(Element::as_text);
                let boxes =
                    Vec::from_iter(written.filter(|it| !it.text.is_empty()).map(|it| it.area()));
                assert!(boxes.len() >= 3 * metrics.charts.len(), "{texts:?}");
                for (index, a) in boxes.iter().enumerate() {
                    let covered = boxes[..index].iter().find(|b| a.overlaps(**b));
                    assert_eq!(covered, None, "{a:?} at {width} in {texts:?}");
                    assert!(a.left >= 0.0 && a.right <= width && a.bottom <= height + 1.0, "{a:?}");
                }
                let Element::Path(curve) = &draw::curves(&metrics)[1] else { panic!("a curve") };
                let path = &curve.data;
                assert!(path.starts_with(&format!("M{} ", tenths(left))), "{path}");
                assert!(path.contains(&format!("L{} ", tenths(scale.right))), "{path}");
            }
        }
    }
}

#[test]
fn two_runs_get_the_same_scales() {
    let (broken, mut healthy) = (
        charts(SHOP, Subject::System),
        charts(&SHOP.replace("latency 3s", "reset"), Subject::System),
    );
    let own = healthy.scales();
    healthy.match_scales(&broken.scales());
    assert!(own[1].1 < healthy.charts[1].top && healthy.scales() == own);
    assert_eq!(healthy.charts[1].top, broken.charts[1].top);
}

#[test]
fn values_are_rounded_without_hiding_an_exception() {
    let shares = [0.0, 0.1, 50.0, 99.99, 100.0].map(|share| Quantity::SuccessRate.text(share));
    assert_eq!(shares, ["0%", "0.1%", "50%", "99.9%", "100%"]);
    let latencies = [0.0, 2_994_000.0, 123_456.0].map(|micros| Quantity::Latency.text(micros));
    assert_eq!(latencies, ["0 µs", "3 s", "120 ms"]);
}
