//! The limiters with the tests of other implementations: Go's and Envoy's token buckets, and
//! redis-cell's generic cell rate algorithm.

use super::list;
use crate::corpora::{self, number};
use common::limiter::gcra::Gcra;
use common::limiter::rate::Rate;
use common::limiter::token_bucket::{Bucket, TokenBucket};
use kernel::time::{Duration, Time};
use serde_json::Value;

fn millis(value: &Value) -> Time {
    Time(number(value) * 1_000)
}

/// Times in Go's file are in ticks of 100 ms. They start at any tick, and may go back before it.
const TICK: u64 = 100_000;
const START: u64 = 1_000_000_000;

fn tick(value: &Value) -> Time {
    Time(START + number(value) * TICK)
}

fn go_bucket(case: &Value) -> (Bucket, TokenBucket) {
    let rate = Rate { count: number(&case["rate"]) as u32, per: Duration::secs(1) };
    let bucket = Bucket { rate, burst: number(&case["burst"]) as u32, capped: true };
    (bucket, TokenBucket::full(&bucket, Time(0)))
}

#[test]
#[ignore = "needs the corpora"]
fn the_token_bucket_decides_as_go_s_does() {
    let file = corpora::json("vectors/token_bucket_go_xtime.json");
    assert_eq!(list(&file["allow"]).len(), 3);
    for case in list(&file["allow"]) {
        let (bucket, mut tokens) = go_bucket(case);
        for step in list(&case["steps"]) {
            let taken = tokens.take(&bucket, number(&step[1]) as u32, tick(&step[0]));
            assert_eq!(Some(taken), step[2].as_bool(), "{}: {step}", case["name"]);
        }
    }
}

/// Envoy's rates may be fractions; per thousand seconds they are whole numbers.
fn envoy_bucket(case: &Value) -> (Bucket, TokenBucket) {
    let rate = case["rate"].as_f64().expect("a rate");
    let rate = Rate { count: (rate * 1_000.0) as u32, per: Duration::secs(1_000) };
    let bucket = Bucket { rate, burst: number(&case["max"]) as u32, capped: true };
    (bucket, TokenBucket::full(&bucket, Time::ZERO))
}

#[test]
#[ignore = "needs the corpora"]
fn the_token_bucket_grants_as_envoy_s_does() {
    let file = corpora::json("vectors/token_bucket_envoy.json");
    assert_eq!(list(&file["cases"]).len(), 4);
    for case in list(&file["cases"]) {
        let (bucket, mut tokens) = envoy_bucket(case);
        for step in list(&case["steps"]) {
            let (now, mut wanted) = (millis(&step[0]), number(&step[1]) as u32);
            // Such a request is content with the tokens that are there.
            if step[2] == true {
                wanted = wanted.min(tokens.tokens(&bucket, now));
            }
            let granted = if tokens.take(&bucket, wanted, now) { wanted } else { 0 };
            assert_eq!(u64::from(granted), number(&step[3]), "{}: {step}", case["name"]);
        }
    }
}

#[test]
#[ignore = "needs the corpora"]
fn gcra_decides_as_redis_cell_does() {
    let file = corpora::json("vectors/gcra_redis_cell.json");
    let limit = number(&file["quota"]["limit"]) as u32;
    let quota =
        Bucket { rate: Rate { count: 1, per: Duration::secs(1) }, burst: limit, capped: true };
    let mut gcra = Gcra::default();
    assert_eq!(list(&file["cases"]).len(), 15);
    for case in list(&file["cases"]) {
        let weight = number(&case["quantity"]) as u32;
        let passes = gcra.take(&quota, weight, millis(&case["now_ms"]));
        assert_eq!(Some(!passes), case["limited"].as_bool(), "{case}");
    }
}
