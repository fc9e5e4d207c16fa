//! The breaker with the test scripts of other implementations: Sony's gobreaker with its default
//! settings, and the sliding window of resilience4j.

use super::list;
use crate::corpora::{self, number};
use common::breaker::{Breaker, Config, Counts, Refusal, State, Trip};
use common::window::{Outcome, Window};
use kernel::time::{Duration, Time};
use serde_json::Value;

/// Plays one step of a script.
fn play(breaker: &mut Breaker, config: &Config, now: &mut Time, step: &Value) {
    let value = &step[1];
    match step[0].as_str().expect("a verb") {
        verb @ ("ok" | "fail") => {
            let outcome = if verb == "ok" { Outcome::Success } else { Outcome::Failure };
            for _ in 0..number(value) {
                let permit = breaker.ask(config, *now).expect("the call is let through");
                assert!(breaker.report(config, permit, outcome, *now));
            }
        }
        "ok_rejected" | "fail_rejected" => {
            assert_eq!(breaker.ask(config, *now), Err(Refusal::Open));
        }
        "advance_ms" => *now += Duration::millis(number(value)),
        // Rounded up to whole microseconds.
        "advance_ns" => *now += Duration(number(value).div_ceil(1_000)),
        "state" => {
            let expected = match value.as_str() {
                Some("closed") => State::Closed,
                Some("open") => State::Open,
                Some("half_open") => State::HalfOpen,
                _ => panic!("{value} is no state"),
            };
            assert_eq!(breaker.state(config, *now), expected);
        }
        "counts" => {
            let Counts { requests, successes, failures, .. } = breaker.counts();
            let Counts { consecutive_successes, consecutive_failures, .. } = breaker.counts();
            let found =
                [requests, successes, failures, consecutive_successes, consecutive_failures];
            let expected: Vec<u64> = list(value).iter().map(number).collect();
            assert_eq!(found.map(u64::from).as_slice(), expected);
        }
        verb => panic!("the script says {verb}"),
    }
}

#[test]
#[ignore = "needs the corpora"]
fn gobreaker_s_default_script_is_played_to_its_end() {
    let file = corpora::json("vectors/circuit_breaker_gobreaker.json");
    let defaults = &file["defaults"];
    let reset = Duration::millis(number(&defaults["open_timeout_ms"]));
    let config = Config {
        probes: number(&defaults["half_open_max_requests"]) as u32,
        // More than five failures in a row.
        ..Config::new(Trip::Consecutive(6), reset)
    };
    let steps = list(&file["default_script"]);
    assert_eq!(steps.len(), 25);

    let mut now = Time::ZERO;
    let mut breaker = Breaker::new(&config, now);
    for step in steps {
        play(&mut breaker, &config, &mut now, step);
    }
}

/// `F` and `S` in the scripts.
fn outcome(letter: &str) -> Outcome {
    if letter == "F" { Outcome::Failure } else { Outcome::Success }
}

#[test]
#[ignore = "needs the corpora"]
fn resilience4j_s_windows_have_its_rates() {
    let file = corpora::json("vectors/circuit_breaker_resilience4j.json");
    let table = &file["count_window"];
    let mut window = Window::new(number(&table["size"]) as u16);
    let least = number(&table["min_calls"]) as u16;
    for step in list(&table["steps"]) {
        for letter in step["do"].as_str().expect("letters").split(' ') {
            window.record(outcome(letter));
        }
        // Minus one: there were too few calls.
        let rate = window.share(Outcome::Failure, least).map_or(-1, |it| i64::from(it.0) / 10_000);
        assert_eq!(Some(rate), step["failure_rate"].as_i64(), "{step}");
    }
    let mut window = Window::new(4);
    for step in list(&file["fixed_window_4"]) {
        window.record(outcome(step[0].as_str().expect("a letter")));
        assert_eq!(window.len() as u64, number(&step[1]));
        let rate = window.share(Outcome::Failure, 1).expect("there are calls").0;
        let expected = step[2].as_f64().expect("a rate");
        // Whole millionths, rounded down.
        assert!((f64::from(rate) / 10_000.0 - expected).abs() < 0.000_1, "{step}");
    }
    let slow = &file["slow_calls"];
    let mut window = Window::new(5);
    for took in list(&slow["calls_ms"]) {
        let slow = number(took) >= 2_000;
        window.record(if slow { Outcome::Slow } else { Outcome::Success });
    }
    let rate = window.share(Outcome::Slow, 5).expect("there are enough").0;
    assert_eq!(f64::from(rate) / 10_000.0, slow["slow_rate"].as_f64().expect("a rate"));
}
