//! When a design reaches the same conclusion as the real runs, and when it agrees with them.

use super::summary::{Recovery, Summary};

const SUCCESS_TOLERANCE_PERMILLE: u32 = 50;
const TIME_TOLERANCE_PERCENT: u32 = 25;
/// The harness accepts 10 ms of lateness, and a request wakes both a server and its client.
const LATENCY_RESOLUTION_MS: u32 = 20;
/// Recovery is only seen at arrivals, which are up to a quarter of a second apart on average.
const RECOVERY_RESOLUTION_MS: u32 = 500;

/// Each verdict after the first includes those between.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    OtherConclusion,
    SameConclusion,
    /// It agrees if the harness's resolution, and the spread of the success rate, are allowed for.
    WithinNoise,
    /// Success is within its tolerance. The p99 and the time to recover are within theirs, or within the spread.
    Agrees,
}

/// What a review would take from a run.
#[derive(PartialEq)]
struct Conclusion {
    /// More than 1 % of the requests fail.
    has_failures: bool,
    /// More than a third fail.
    is_outage: bool,
    has_slow_requests: bool,
    recovers: bool,
    loses_writes: bool,
}

impl Conclusion {
    fn of(run: &Summary) -> Conclusion {
        Conclusion {
            has_failures: run.success_permille < 990,
            is_outage: run.success_permille < 667,
            has_slow_requests: run.has_slow_requests,
            recovers: run.recovery != Recovery::Never,
            loses_writes: run.loses_writes,
        }
    }
}

impl Verdict {
    /// Compares the median of the simulated runs with that of the real ones.
    pub fn of(simulated: &Summary, real_runs: &[Summary]) -> Verdict {
        let real = Summary::median(real_runs);
        if Conclusion::of(simulated) != Conclusion::of(&real) {
            return Verdict::OtherConclusion;
        }

        type Statistic = fn(&Summary) -> u32;
        let error = |statistic: Statistic| statistic(simulated).abs_diff(statistic(&real));
        let is_in_spread = |statistic: Statistic| {
            real_runs.iter().any(|run| statistic(run) <= statistic(simulated))
                && real_runs.iter().any(|run| statistic(run) >= statistic(simulated))
        };
        let time = |statistic: Statistic, resolution| {
            let tolerance = statistic(&real).saturating_mul(TIME_TOLERANCE_PERCENT) / 100;
            let agrees = error(statistic) <= tolerance || is_in_spread(statistic);
            Verdict::of_statistic(agrees, error(statistic) <= resolution)
        };

        let success: Statistic = |run| run.success_permille;
        let recovery: Statistic = |run| match run.recovery {
            Recovery::NoFault => 0,
            Recovery::AfterMs(millis) => millis,
            Recovery::Never => u32::MAX,
        };
        Verdict::of_statistic(error(success) <= SUCCESS_TOLERANCE_PERMILLE, is_in_spread(success))
            .min(time(|run| run.p99_ms, LATENCY_RESOLUTION_MS))
            .min(time(recovery, RECOVERY_RESOLUTION_MS))
    }

    fn of_statistic(agrees: bool, is_within_noise: bool) -> Verdict {
        match (agrees, is_within_noise) {
            (true, _) => Verdict::Agrees,
            (false, true) => Verdict::WithinNoise,
            (false, false) => Verdict::SameConclusion,
        }
    }
}

#[test]
fn each_tolerance_has_two_sides() {
    let run = |success_permille, p99_ms, recovery_ms| Summary {
        requests: 100,
        success_permille,
        p99_ms,
        recovery: Recovery::AfterMs(recovery_ms),
        has_slow_requests: false,
        loses_writes: false,
        success_curve: Vec::new(),
        latency_curve: Vec::new(),
    };
    let typical = || run(900, 40, 8_000);
    let real = [typical(), typical(), run(800, 100, 8_000)];
    for (simulated, expected) in [
        (run(950, 30, 10_000), Verdict::Agrees),
        (run(900, 100, 6_000), Verdict::Agrees),
        (run(900, 29, 8_000), Verdict::WithinNoise),
        (run(800, 40, 8_000), Verdict::WithinNoise),
        (run(951, 40, 8_000), Verdict::SameConclusion),
        (run(900, 19, 8_000), Verdict::SameConclusion),
        (run(900, 101, 8_000), Verdict::SameConclusion),
        (run(900, 40, 10_001), Verdict::SameConclusion),
        (run(990, 40, 8_000), Verdict::OtherConclusion),
        (run(666, 40, 8_000), Verdict::OtherConclusion),
        (Summary { recovery: Recovery::Never, ..typical() }, Verdict::OtherConclusion),
        (Summary { loses_writes: true, ..typical() }, Verdict::OtherConclusion),
        (Summary { has_slow_requests: true, ..typical() }, Verdict::OtherConclusion),
    ] {
        assert_eq!(Verdict::of(&simulated, &real), expected, "{simulated:?}");
    }
}
