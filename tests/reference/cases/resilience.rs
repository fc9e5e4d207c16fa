//! Retries, limiters, balancers, deadlines, service discovery and tracing.

use crate::common::{assessment, result, run, scenario, seeds};
use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;
use run::assessment::PropertyResult::{Holds, Limitation, Stuck, Violated};
use view::charts::series::ChartData;

/// The highest value of a series in the first chart.
fn peak(sim: &dyn Sim, series: &str) -> Option<u64> {
    let index = sim.info().charts[0].series.iter().position(|it| it.name == series)?;
    let mut data = ChartData::new(sim.info());
    data.extend(sim.records());
    let values = &data.of(0)[index];
    (0..=values.interval(sim.now())).filter_map(|interval| values.value(interval)).max()
}

/// The times at which a node has sent messages of a kind.
fn sent(sim: &dyn Sim, node: &str, kind: &str) -> Vec<Time> {
    let is = |it| matches!(it, EventKind::Sent { kind: it, .. } if sim.info().messages[usize::from(it)].name == kind);
    let node = sim.names().find(node).expect("the node exists");
    sim.records().iter().filter(|it| it.node == node && is(it.what)).map(|it| it.at).collect()
}

#[test]
fn work_after_the_deadline_is_found_however_many_services_ago_it_passed() {
    let chain = |without| {
        run(&format!(
            "pattern timeout users=1 every=0ms patience=1500ms timeout=3s work=700ms\n{without}\
             network latency=10ms\nat 0.1s input u0 request\nuntil 4s"
        ))
    };
    let late = assessment(chain("without deadlines\n").as_ref(), "nothing-too-late");
    assert_eq!((late.result, late.broken_at()), (Violated, Some(Time(2_240_000))));
    assert_eq!(assessment(chain("").as_ref(), "nothing-too-late").result, Holds);
}

#[test]
fn a_request_without_time_left_is_not_begun() {
    let sim =
        run("pattern timeout users=1 every=0ms\nnetwork latency=10ms\nat 0.1s input u0 request\n\
         at 0.115s pause g0\nat 2s resume g0\nuntil 3s");
    assert_eq!(sent(sim.as_ref(), "o0", "Error"), [Time(2_010_000)]);
    assert_eq!(assessment(sim.as_ref(), "user-still-waits").result, Holds);
}

#[test]
fn the_p99_counts_requests_that_time_out() {
    let balanced =
        run("pattern load-balancer balancing=round-robin slow=1 timeout=1s\nseed 1\nuntil 6s");
    let p99 = peak(balanced.as_ref(), "p99");
    assert!(matches!(p99, Some(1_020..=1_040)), "{p99:?}");
    let traced = run("pattern tracing\nat 1s crash g0\nuntil 8s");
    assert_eq!(peak(traced.as_ref(), "p99"), Some(5_000));
}

#[test]
fn every_limiter_admits_neither_too_much_nor_too_little_at_any_rate() {
    for (window, micros) in [("1s", 1_000_000), ("333ms", 333_000), ("10007us", 10_007)] {
        for limit in 1..=20 {
            // A burst, and then three times the limit for six windows.
            let (every, until) = (micros / (3 * limit), micros * 7);
            let lines = format!(
                "pattern rate-limiter clients=1 every={every}us limit={limit} window={window} gateways=1\n\
                 network latency=100us\nat 0s input c0 burst 40\nuntil {until}us"
            );
            let sim = run(&lines);
            for id in ["buckets-bound", "windows-bound", "shared-limit", "rejects-only-excess"] {
                assert_eq!(assessment(sim.as_ref(), id).result, Holds, "{id}\n{lines}");
            }
            let leaked = sent(sim.as_ref(), "l0", "Admitted");
            let exact = (0..7 * limit).map(|nth: u64| Time(100 + (nth * micros).div_ceil(limit)));
            assert_eq!(leaked, exact.collect::<Vec<_>>(), "{lines}");
        }
    }
}

#[test]
fn windows_are_on_the_clock_of_their_limiter() {
    let lines = "pattern rate-limiter every=100ms\nat 0s clock f0 offset=+500ms\nuntil 5s";
    assert_eq!(result(lines, "windows-bound"), Holds);
}

#[test]
fn a_request_in_flight_is_not_stuck() {
    let healed = scenario(
        "pattern tracing clients=2\nseed a\nat 0s partition g0 | c0 c1\nat 6s heal\nuntil 20s",
    );
    let mut sim = healed.start().expect("it starts");
    for millis in (12_000..20_000).step_by(70) {
        sim.seek(Time(millis * 1_000)).expect("it arrives");
        assert_eq!(assessment(sim.as_ref(), "answered").result, Holds, "{millis}");
    }
}

#[test]
fn a_skew_is_measured_from_the_call_and_not_from_the_span_of_its_service() {
    let skewed = |by| {
        format!(
            "pattern tracing cache_hits=0%\nnetwork latency=500us\nat 0s clock d0 offset=-{by}\nuntil 1s"
        )
    };
    assert_eq!(result(&skewed("2ms"), "clocks-agree"), Limitation);
    assert_eq!(result(&skewed("400us"), "clocks-agree"), Holds);
}

#[test]
fn a_response_from_before_a_restart_is_not_taken_for_a_new_one() {
    let sim = run(
        "pattern tracing every=0ms clients=2 user=500ms timeout=2s\nnetwork latency=1ms\nat 0s input c0 get\n\
         at 0.1s crash g0\nat 0.2s restart g0\nat 0.3s input c1 get\nuntil 2s",
    );
    assert_eq!(assessment(sim.as_ref(), "nested").result, Holds);
}

#[test]
fn jitter_makes_no_herd_and_its_absence_always_does() {
    for seed in 0..seeds(40) {
        for (clients, every) in [(12, "0ms"), (30, "100ms"), (300, "0ms")] {
            let restart = |without| {
                let lines = format!(
                    "pattern retry clients={clients} every={every} workers=16\n{without}seed {seed}\n\
                     at 1s input s0 restart\nuntil 8s"
                );
                result(&lines, "retries-spread")
            };
            let results = (restart(""), restart("without jitter\n"));
            assert_eq!(results, (Holds, Violated), "{clients}, seed {seed}");
        }
    }
}

#[test]
fn the_first_wait_is_the_base_or_twice_that() {
    for (first_wait, seconds) in [("base", [1, 3, 7, 15, 31]), ("doubled", [2, 6, 14, 30, 60])] {
        let sim = run(&format!(
            "pattern retry clients=1 strategy=exponential max_attempts=6 every=0ms service=0ms \
             errors=100% first_wait={first_wait}\nnetwork latency=1ms\nat 0s input c0 call\nuntil 61s"
        ));
        let retries = sent(sim.as_ref(), "c0", "Retry").into_iter().map(|at| at.0 / 1_000_000);
        assert_eq!(Vec::from_iter(retries), seconds);
    }
}

#[test]
fn three_attempts_in_each_layer_multiply() {
    for (hops, requests) in [(1, 3), (2, 9), (3, 27), (4, 81)] {
        let at_server = |without| {
            let sim = run(&format!(
                "pattern retry clients=1 base=1ms max_attempts=3 reserve=100 every=0ms errors=100% \
                 hops={hops}\n{without}at 0s input c0 call\nuntil 30s"
            ));
            sent(sim.as_ref(), "s0", "Unavailable").len()
        };
        assert_eq!((at_server("without one-layer\n"), at_server("")), (requests, 3));
    }
}

#[test]
fn a_call_through_services_is_found_to_be_executed_twice() {
    let sim = run("pattern retry clients=12 base=100ms every=0ms hops=3\nat 0s cut s0>o0\n\
         at 0.1s input c11 call\nat 0.5s heal\nuntil 3s");
    let violation = assessment(sim.as_ref(), "effect-once").violation.expect("it is repeated");
    assert_eq!(violation.message, "s0 executes call 1 of c11 twice");
}

#[test]
fn ten_thousand_clients_ride_out_a_restart_for_a_minute() {
    let sim = run("pattern retry clients=10000 start=0ms..60s every=60s workers=64 queue=1000 \
         service=4..6ms\nat 10s input s0 restart\nuntil 60s");
    for id in ["retries-spread", "calls-end", "calls-succeed"] {
        assert_eq!(assessment(sim.as_ref(), id).result, Holds, "{id}");
    }
}

#[test]
fn a_long_healthy_past_does_not_hide_a_missing_retry_budget() {
    let lines = "pattern retry clients=1 base=50ms every=100ms timeout=100ms\nwithout budget\nat 55s crash s0\nuntil 58s";
    assert_eq!(result(lines, "retries-budgeted"), Violated);
}

#[test]
fn a_call_is_found_to_be_executed_twice_after_many_others() {
    let lines = "pattern retry clients=1 every=10ms timeout=2s service=1ms\nat 1s cut s0>c0\nat 1.02s heal\nuntil 6s";
    assert_eq!(result(lines, "effect-once"), Limitation);
}

#[test]
fn a_retry_storm_is_stuck_and_a_budget_ends_it() {
    let storm = |without| {
        format!(
            "pattern retry clients=50 base=100ms cap=1s timeout=300ms share=10% reserve=3 start=0..200ms \
             every=200ms queue=200 service=12ms\n{without}at 2s pause s0\nat 3s resume s0\nuntil 15s"
        )
    };
    assert_eq!(result(&storm("without budget\n"), "calls-succeed"), Stuck);
    assert_eq!(result(&storm(""), "calls-succeed"), Holds);
}

/// The example in resilience4j's documentation: with a minimum of ten calls, nine failures leave the circuit closed.
#[test]
fn a_rate_counts_from_the_minimum_number_of_calls() {
    for window in ["window=100", "window_time=60s"] {
        let sim = run(&format!(
            "pattern circuit-breaker users=1 orders=100% trip=rate min_calls=10 {window}\n\
             at 0s input d0 fail\nuntil 3s"
        ));
        assert_eq!(sent(sim.as_ref(), "a0", "Call").len(), 10, "{window}");
    }
}

#[test]
fn a_queued_fallback_processes_every_order_that_it_has_promised() {
    let sim = run("pattern circuit-breaker timeout=200ms reset=500ms fallback=queued\n\
         at 1s input d0 fail\nat 2s crash a0\nat 2.5s input d0 recover\nat 3s restart a0\nuntil 10s");
    let promised = sent(sim.as_ref(), "a0", "Fallback").len();
    let replays = sent(sim.as_ref(), "a0", "Replay");
    assert!(promised > 5);
    assert_eq!(replays.iter().filter(|at| **at >= Time(3_000_000)).count(), promised);
}

#[test]
fn a_clock_that_is_set_does_not_move_the_reset_timeout() {
    let lines = "pattern circuit-breaker reset=1s\nat 1s input d0 fail\nat 1.8s input d0 recover\n\
                 at 1.9s clock a0 offset=-60s\nuntil 4s";
    assert_eq!(result(lines, "closes-again"), Holds);
}

#[test]
fn with_one_of_two_servers_dead_every_strategy_uses_the_other() {
    for balancing in ["round-robin", "random", "weighted", "least", "two-choices", "hashing"] {
        let sim = run(&format!(
            "pattern load-balancer balancing={balancing} servers=2 workers=10\nat 1s crash s1\nuntil 7s"
        ));
        assert!(
            sent(sim.as_ref(), "b0", "Error").iter().all(|at| *at < Time(4_100_000)),
            "{balancing}"
        );
        assert_eq!(assessment(sim.as_ref(), "requests-served").result, Holds, "{balancing}");
    }
}

#[test]
fn parameters_run_as_written_or_with_a_remark() {
    let remarks = |line: &str| run(&format!("pattern {line}\nuntil 1s")).remarks().join("; ");
    for line in [
        "circuit-breaker timeout=1s slow_call=1500ms",
        "service-discovery mode=mesh instances=8 clients=4",
    ] {
        assert_eq!(remarks(line), "");
    }
    assert_eq!(
        remarks("retry cap=500ms"),
        "base=1s runs as base=500ms, because no wait is longer than cap=500ms"
    );
    assert_eq!(
        remarks("bulkhead kind=semaphore queue=9"),
        "queue=9 runs as queue=0, because a semaphore has no queue; queue=9 has no effect with kind=semaphore"
    );
    assert_eq!(
        remarks("cascading-failure share=0%"),
        "share=0% runs as 1 of the shop's 12 threads, because pages and orders each need one"
    );
}
