//! What is said about runs that no story has: the ledger, the verdicts and the headline.

mod episodes;
mod headlines;
mod locks;
mod losses;
mod majorities;
mod stores;
mod traffic;
mod unfinished;
mod waiting_designs;

use observer::{Harm, Report};

use crate::common::run;

/// What clients have seen after some seconds. The lines begin with the name of a pattern.
fn report(seconds: u64, lines: &str) -> Report {
    let sim = run(&format!("pattern {lines}\nuntil {seconds}s"));
    observer::observe(sim.as_ref()).expect("there are requests")
}

/// How much is lost after five seconds, unless that is unknown.
fn lost(lines: &str) -> Option<u32> {
    let mut counts = report(5, lines).counts.into_iter();
    counts.find(|count| count.harm == Harm::Lost && !count.is_partial).map(|count| count.count)
}
