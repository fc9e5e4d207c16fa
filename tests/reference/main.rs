//! Faultline compared with published results: histories with known results, test vectors, figures
//! of papers, and numbers of explored states.

mod cases;
mod checkers;
#[path = "../common/mod.rs"]
mod common;
mod corpora;
mod explore;
mod figures;
mod isolation;
mod judged;
mod planted;
mod postgres;
mod raft;
mod replication;
mod session;
mod sharding;
mod verdicts;

use search::random::{Options, RandomSearch};

/// A search with random faults and this many seeds, in a scenario with these lines.
#[track_caller]
fn random_search(lines: &str, seeds: u64) -> RandomSearch {
    RandomSearch::new(common::scenario(lines), 0..seeds, Options::default()).expect("it starts")
}

/// Asserts that no seed of such a search violates a property.
#[track_caller]
fn assert_holds_under_faults(lines: &str, seeds: u64) {
    for trial in random_search(lines, seeds) {
        if let Some(found) = trial.found.first() {
            panic!("{}: {}\n{}", found.property, found.why, found.scenario);
        }
    }
}
