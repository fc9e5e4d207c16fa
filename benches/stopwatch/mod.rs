//! Time measurements for benchmarks, and ratios in the format that `cargo xtask bench` reads.
//!
//! On shared virtual cores, the same binary can pass in one run and exceed a ceiling in the next, so repeat a failing benchmark.
//! Measure with the default profile, which users build; `CARGO_PROFILE_RELEASE_LTO=thin` makes a search of Raft 1.1 to 1.4 times
//! as fast.
#![allow(clippy::disallowed_types, reason = "what is measured here is real time")]
// Each benchmark uses some of these functions.
#![allow(dead_code)]

use std::time::{Duration, Instant};

/// Measures the CPU time of this thread if the system reports it, otherwise the time of day.
pub struct Stopwatch {
    processor: Option<u64>,
    day: Instant,
}

impl Stopwatch {
    /// Starts the stopwatch.
    pub fn start() -> Stopwatch {
        Stopwatch { processor: on_processor(), day: Instant::now() }
    }

    /// The time since the start.
    pub fn seconds(&self) -> f64 {
        match (self.processor, on_processor()) {
            (Some(begun), Some(now)) => (now - begun) as f64 / 1e9,
            // This system has no such file.
            _ => self.day.elapsed().as_secs_f64(),
        }
    }

    /// The time since the start.
    pub fn milliseconds(&self) -> f64 {
        self.seconds() * 1e3
    }
}

/// The shortest time of several runs in seconds, and the result of that run.
pub fn best_of<T>(runs: usize, mut body: impl FnMut() -> T) -> (f64, T) {
    let timed = (0..runs).map(|_| {
        let start = Stopwatch::start();
        let result = body();
        (start.seconds(), result)
    });
    timed.min_by(|a, b| a.0.total_cmp(&b.0)).expect("there is a run")
}

/// The measurement whose value is in the middle.
pub fn median<T>(measurements: impl IntoIterator<Item = T>, value: impl Fn(&T) -> f64) -> T {
    let mut sorted = Vec::from_iter(measurements);
    sorted.sort_by(|a, b| value(a).total_cmp(&value(b)));
    sorted.swap_remove(sorted.len() / 2)
}

/// Prints how many times as long something takes as something else. Lower is better; `ratios.toml`
/// has the recorded values.
pub fn ratio(name: &str, times: f64) {
    assert!(times.is_finite() && times > 0.0, "{name}: one side took no time at all");
    println!("ratio {name} {times:.3}");
}

/// The most memory that this process has had; 0 if the system does not report it.
pub fn peak_kibibytes() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    peak.and_then(|it| it.split_whitespace().next()?.parse().ok()).unwrap_or(0)
}

/// The CPU time of this thread in nanoseconds: the first number in this file of Linux.
fn on_processor() -> Option<u64> {
    // The system brings the number up to date when the thread stops running, and otherwise only every
    // few milliseconds. Yielding is not enough: on an idle machine the thread goes on at once.
    std::thread::sleep(Duration::from_nanos(1));
    let text = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    text.split_whitespace().next()?.parse().ok()
}
