//! φ compared with the tests of Akka's failure detector and with Cassandra's formula.

use super::list;
use crate::corpora;
use coordination::shared::detector::{Intervals, exponential, normal};
use kernel::time::Duration;
use serde_json::Value;

/// A number of milliseconds.
fn millis(value: &Value) -> Duration {
    Duration((value.as_f64().expect("a number") * 1_000.0).round() as u64)
}

#[test]
#[ignore = "needs the corpora"]
fn phi_has_the_values_of_akka_s_table() {
    let file = corpora::json("vectors/failure_detector_phi.json");
    let (mean, deviation) = (Duration::millis(1_000), Duration::millis(100));
    let phi = |silence| f64::from(normal(millis(silence), mean, deviation)) / 1_000.0;
    for (name, tolerance) in [("phi_mean1000_sd100", 0.1), ("exact_values_mean1000_sd100", 0.005)] {
        for row in list(&file[name]) {
            let (found, expected) = (phi(&row[0]), row[1].as_f64().expect("a number"));
            assert!((found - expected).abs() <= tolerance, "{row}: {found}");
        }
    }
    let far = &file["outlier"];
    let found = normal(millis(&far["t"]), millis(&far["mean"]), millis(&far["sd"]));
    assert!((f64::from(found) / 1_000.0 - 38.0).abs() <= 1.0, "{found}");
}

/// The mean and the variance of a window, in milliseconds.
#[test]
#[ignore = "needs the corpora"]
fn the_window_has_akka_s_statistics() {
    let file = corpora::json("vectors/failure_detector_phi.json");
    let stats = &file["stats"];
    let mut cases = vec![(&stats["samples"], &stats["mean"], &stats["variance"])];
    cases.extend(list(&file["window3"]).iter().map(|row| (&row[0], &row[1], &row[2])));
    for (samples, mean, variance) in cases {
        let mut intervals = Intervals::default();
        for sample in list(samples) {
            intervals.record(millis(sample), 5);
        }
        let deviation = variance.as_f64().expect("a number").sqrt() * 1_000.0;
        assert!(intervals.mean().0.abs_diff(millis(mean).0) <= 1, "{samples}");
        assert!((intervals.deviation().0 as f64 - deviation).abs() <= 1.0, "{samples}");
    }
}

/// Cassandra convicts a node at φ = 8, after 8 ln 10 mean intervals.
#[test]
fn cassandra_waits_for_eighteen_intervals() {
    let mean = Duration::millis(1_000);
    assert!(exponential(Duration::millis(18_420), mean) < 8_000);
    assert!(exponential(Duration::millis(18_421), mean) >= 8_000);
}
