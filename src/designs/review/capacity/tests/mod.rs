//! Searches on small designs whose capacity is known.
//!
//! Limits may differ from their closed forms by 5 %.
//!
//! | design | theory | measured |
//! |---|--:|--:|
//! | M/M/1, work of 10 ms, p99 below 200 ms | 77.0/s | 76/s |
//! | M/M/10, work of 50 ms, p95 below 200 ms | 176.3/s | 176/s |
//! | M/D/1, work of 10 ms, p95 below 50 ms | 69.4/s | 68/s |
//! | a bulkhead of 10, work of 50 ms, 99 % succeed (Erlang B) | 89.2/s | 89/s |
//! | a pool of 5, reads of 20 ms | 250/s | 250/s |
//! | a row that gets 25 % of the writes, of 20 ms each | 200/s | 194/s |
//! | 4 shards with 2 connections, reads of 10 ms, 60 % for one key | 286/s | 280/s |
//! | 6 partitions, work of 70 ms, 70 % for one key | 19.0/s | 19.2/s |
//! | two calls against a rate limit of 300/s | 150/s | 154/s |
//! | users who think for 1 s, work of 10 ms, p99 below 500 ms | 150 users | 148 users |
//! | 4 replicas for about 100/s each: with one down; with one of two zones down | 293/s; 200/s | 290/s; 198/s |
//! | recovery of a server for 100/s, with 1 retry; with 3 | 50/s; 25/s | 48.5/s; 25/s |
#![allow(clippy::float_arithmetic, reason = "the formulas of queueing theory")]

mod conditions;
mod designs;
mod theory;

use scenario::Scenario;

use super::{Limit, Load, Options, Report, Search};
use crate::work::{Work, finish};

/// Only the limit with all nodes up, from runs that are a tenth as long as usual.
const QUICK: Options = Options { seed: 0, run_records: 100_000, outages: false, bursts: false };

/// Messages take no time, as in the formulas.
fn parse(design: &str) -> Scenario {
    crate::faults::tests::parse(&format!("network latency=0ms\n{design}"))
}

fn measure(design: &str, options: Options) -> Report {
    finish(Search::new(&parse(design), options).unwrap(), false).report().clone()
}

fn limit(design: &str) -> Limit {
    let report = measure(design, QUICK);
    report.limit.clone().unwrap_or_else(|| panic!("{report:#?}"))
}

/// Asserts that a rate, or a number of users, is within 5 % of its theory.
#[track_caller]
fn assert_near(load: Option<Load>, theory: f64) {
    let found = load.expect("a load holds").amount() as f64 / 1e3;
    println!("{found} against {theory}");
    assert!((found / theory - 1.0).abs() <= 0.05, "{found} against {theory}");
}

#[track_caller]
fn assert_limited(limit: &Limit, theory: f64, resource: &str) {
    assert_eq!(
        limit.bottleneck.as_ref().map(|found| found.name.as_str()),
        Some(resource),
        "{limit:#?}"
    );
    assert_near(limit.holds, theory);
}
