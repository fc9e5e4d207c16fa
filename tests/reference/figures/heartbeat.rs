//! How long it takes heartbeats to detect a failure, and how many messages they need, compared with
//! the formulas.

use super::{measured, sent};
use crate::common::run;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};

/// The metric that counts workers declared dead.
const DEATHS: u8 = 2;

/// The time from a worker's crash until it is declared dead.
fn detection(mode: &str, misses: u64, seed: u64, crash: Time) -> Duration {
    let sim = run(&format!(
        "pattern heartbeat workers=1 mode={mode} interval=500ms misses={misses}\nseed {seed}\n\
         at {crash} crash w0\nuntil 12s"
    ));
    let dead = |what| matches!(what, EventKind::Measured { metric: DEATHS, .. });
    let found = sim.records().iter().find(|record| dead(record.what));
    found.expect("the registry finds out").at.since(crash)
}

/// When a worker crashes, its last heartbeat is at most one interval old, and the registry checks
/// once per interval. So the detection takes between k − 1 and k + 1 intervals, and k on average.
/// When workers push, crashes and heartbeats are at random times within an interval. When the
/// registry pulls, a worker answers early in the interval, after 30 of 500 ms, so the average is k
/// and a half minus those. The mean of 400 uniform samples is exact to a tenth of an interval
/// within five standard deviations.
#[test]
fn a_failure_is_found_after_k_intervals() {
    let interval = 500_000;
    for (mode, misses, expected) in
        [("push", 2, 2.0), ("push", 3, 3.0), ("push", 6, 6.0), ("pull", 3, 3.44)]
    {
        let mut sum = 0;
        for seed in 0..400 {
            // Times are evenly distributed over an interval.
            let crash = Time(4_000_000 + seed * interval / 400);
            let Duration(took) = detection(mode, misses, seed, crash);
            let latest = (misses + 1) * interval + 40_000;
            assert!(took >= (misses - 1) * interval && took <= latest, "{mode} {misses}: {took}");
            sum += took;
        }
        let mean = sum as f64 / 400.0 / interval as f64;
        assert!((mean - expected).abs() < 0.1, "{mode}, k = {misses}: {mean} intervals");
    }
}

/// Pushing takes one message per interval and worker, pulling takes two, for any number of workers.
#[test]
fn pulling_costs_twice_what_pushing_costs() {
    for workers in [10_u64, 100, 1_000] {
        for (mode, messages) in [("push", 1), ("pull", 2)] {
            let sim = run(&format!(
                "pattern heartbeat workers={workers} mode={mode} interval=500ms service=0ms\n\
                 until 6s"
            ));
            let period = Time(1_000_000)..Time(6_000_000);
            let sent = sent(sim.as_ref()).filter(|(at, _)| period.contains(at)).count() as u64;
            assert_eq!(sent, 10 * workers * messages, "{workers} workers, {mode}");
        }
    }
}

/// The metric that says how busy the registry was, in percent.
const BUSY: u8 = 4;

/// With pull, the registry sends and handles a message per interval and worker; with push it only handles one.
/// Each takes 0.1 ms, so a thousand of them take a tenth of a second.
#[test]
fn the_registry_s_work_grows_with_the_number_of_workers() {
    for thousands in [1, 2, 4] {
        for (mode, messages) in [("push", 1), ("pull", 2)] {
            let sim = run(&format!(
                "pattern heartbeat workers={} mode={mode} interval=1s service=100us sending=100us \
                 line=10000\nuntil 5s",
                thousands * 1_000
            ));
            let expected = 10 * thousands * messages;
            let found = measured(sim.as_ref(), BUSY).pop().expect("it is measured");
            assert!(found.abs_diff(expected) <= 1, "{thousands}000 workers, {mode}: {found} %");
        }
    }
}
