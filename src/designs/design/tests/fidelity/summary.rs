//! The statistics of a run, computed alike for real and simulated requests.

use serde::{Deserialize, Serialize};

use super::experiment::Experiment;

/// When the faults of all experiments begin, in seconds.
const FAULT: f64 = 5.0;
/// A run has recovered if the requests of its last so many seconds are good.
const RECOVERED: f64 = 1.5;

/// What the clients of a run saw, as the harness writes it.
#[derive(Deserialize)]
pub struct Observed {
    pub requests: Vec<Request>,
    pub loses_writes: bool,
}

/// A request, with times in seconds.
#[derive(Clone, Copy, Deserialize)]
pub struct Request {
    pub sent: f64,
    pub latency: f64,
    pub succeeded: bool,
}

/// The time from the fault to the sending of the last request that failed or was slow.
#[derive(Clone, Copy, Debug, Deserialize, Serialize, PartialEq, Eq, PartialOrd, Ord)]
#[serde(rename_all = "snake_case")]
pub enum Recovery {
    NoFault,
    AfterMs(u32),
    Never,
}

/// Latencies include the requests that failed.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Summary {
    pub requests: usize,
    pub success_permille: u32,
    pub p99_ms: u32,
    pub recovery: Recovery,
    pub has_slow_requests: bool,
    pub loses_writes: bool,
    /// For the requests sent in each second, if any: the percentage that succeeded.
    pub success_curve: Vec<Option<u32>>,
    /// Their mean latency in milliseconds.
    pub latency_curve: Vec<Option<u32>>,
}

impl Summary {
    pub fn of(observed: &Observed, experiment: &Experiment) -> Summary {
        let requests = &observed.requests;
        let mut latencies: Vec<u32> =
            requests.iter().map(|request| millis(request.latency)).collect();
        latencies.sort_unstable();

        let is_slow = |request: &Request| request.latency * 1e6 > experiment.slow.0 as f64;
        let bad = requests.iter().filter(|request| !request.succeeded || is_slow(request));
        let last_bad = bad.map(|request| request.sent).fold(FAULT, f64::max);
        let recovery = if experiment.is_steady {
            Recovery::NoFault
        } else if last_bad > experiment.seconds as f64 - RECOVERED {
            Recovery::Never
        } else {
            Recovery::AfterMs(millis(last_bad - FAULT))
        };

        let curve = |value: fn(&Request) -> f64| {
            let sent_in =
                |second| requests.iter().filter(move |request| request.sent as u64 == second);
            (0..experiment.seconds).map(|second| mean(sent_in(second).map(value))).collect()
        };
        let successes = requests.iter().map(|request| 1e3 * f64::from(request.succeeded));
        Summary {
            requests: requests.len(),
            success_permille: mean(successes).expect("a run has requests"),
            p99_ms: latencies[latencies.len() * 99 / 100],
            recovery,
            has_slow_requests: requests.iter().any(is_slow),
            loses_writes: observed.loses_writes,
            success_curve: curve(|request| 100.0 * f64::from(request.succeeded)),
            latency_curve: curve(|request| 1e3 * request.latency),
        }
    }

    /// The median of each statistic by itself.
    pub fn median(runs: &[Summary]) -> Summary {
        fn of<T: Ord>(runs: &[Summary], statistic: fn(&Summary) -> T) -> T {
            median(runs.iter().map(statistic)).expect("there are runs")
        }
        let curve = |curve: Curve| {
            let at = |second: usize| median(runs.iter().filter_map(|run| curve(run)[second]));
            (0..curve(&runs[0]).len()).map(at).collect()
        };
        Summary {
            requests: of(runs, |run| run.requests),
            success_permille: of(runs, |run| run.success_permille),
            p99_ms: of(runs, |run| run.p99_ms),
            recovery: of(runs, |run| run.recovery),
            has_slow_requests: of(runs, |run| run.has_slow_requests),
            loses_writes: of(runs, |run| run.loses_writes),
            success_curve: curve(|run| &run.success_curve),
            latency_curve: curve(|run| &run.latency_curve),
        }
    }
}

/// Selects one of the curves.
pub type Curve = fn(&Summary) -> &[Option<u32>];

fn millis(seconds: f64) -> u32 {
    (seconds * 1e3).round() as u32
}

fn mean(values: impl Iterator<Item = f64>) -> Option<u32> {
    let (sum, count) = values.fold((0.0, 0), |(sum, count), value| (sum + value, count + 1));
    (count > 0).then(|| (sum / f64::from(count)).round() as u32)
}

fn median<T: Ord>(values: impl Iterator<Item = T>) -> Option<T> {
    let mut values: Vec<T> = values.collect();
    values.sort();
    let middle = values.len() / 2;
    values.into_iter().nth(middle)
}

#[test]
fn recovery_ends_with_the_last_request_that_failed_or_was_slow() {
    let slow = kernel::time::Duration::millis(500);
    let experiment = Experiment { seconds: 20, slow, ..Experiment::default() };
    let recovery = |sent, latency, succeeded| {
        let requests = vec![Request { sent, latency, succeeded }];
        Summary::of(&Observed { requests, loses_writes: false }, &experiment).recovery
    };
    assert_eq!(recovery(8.0, 0.4, true), Recovery::AfterMs(0));
    assert_eq!(recovery(8.0, 0.6, true), Recovery::AfterMs(3_000));
    assert_eq!(recovery(8.0, 0.4, false), Recovery::AfterMs(3_000));
    assert_eq!(recovery(19.0, 0.4, false), Recovery::Never);
}
