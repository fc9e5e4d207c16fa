//! The speed of Raft: schedules of faults per second, and simulated seconds per second, with
//! records and all properties. It only prints numbers.
//!
//! `cargo bench --bench raft`

mod entries;
mod stopwatch;

use entries::RAFT;
use kernel::time::{Duration, Time};
use pattern::value::Value;
use run::entry::Setup;
use scenario::Scenario;
use search::random::{Options, RandomSearch};
use stopwatch::{best_of, ratio};

fn main() {
    println!("Raft, five servers, one client, records kept, every property checked\n");
    let (faults, calm, load) = (faults(), calm(), load());
    ratio("raft/record-under-faults-to-calm", faults / calm);
    ratio("raft/record-under-load-to-calm", load / calm);
    ratio("raft/ten-times-the-waiting-users", waiting("1ms") / waiting("10ms"));
}

/// The seconds that a run takes in which users arrive at this interval, and nearly all queue up at the client. Half
/// of them reach their deadline.
fn waiting(every: &str) -> f64 {
    let text = format!(
        "faultline 5\npattern raft nodes=3 request_every=0ms\n\
         at 0s input c0 demand every={every} deadline=60s concurrency=1000000: put x={{n}}; get x\n\
         until 120s"
    );
    let scenario = Scenario::parse(&text, &[RAFT]).expect("the scenario is in order");
    let (took, _) = best_of(3, || run(&scenario.setup, scenario.until));
    println!("{:>12.0} ms with a user every {every}", took * 1e3);
    took
}

/// Ten simulated seconds with faults, for many seeds, as in a search. Returns the nanoseconds per
/// record, like the functions below.
fn faults() -> f64 {
    let search = RandomSearch::new(Scenario::new(RAFT), 0..0, Options::default());
    let search = search.expect("the options are valid");
    let end = Time::ZERO + Duration::secs(10);
    let runs: Vec<Setup> = (0..2_000).map(|seed| search.scenario(seed).setup).collect();
    let (took, records) = best_of(3, || runs.iter().map(|setup| run(setup, end)).sum::<u64>());
    let (per_second, events) = (runs.len() as f64 / took, records as f64);
    println!("{per_second:>12.0} schedules/s of ten simulated seconds, five of them with faults");
    report(took, events, 10.0 * runs.len() as f64)
}

/// Without faults: heartbeats and a few commands.
fn calm() -> f64 {
    let end = Time::ZERO + Duration::secs(600);
    let setup = Setup::default();
    let (took, records) = best_of(3, || run(&setup, end));
    println!("without faults, a command every 400 ms");
    report(took, records as f64, 600.0)
}

/// Four clients that send the next request as soon as they are answered.
fn load() -> f64 {
    let end = Time::ZERO + Duration::secs(100);
    let every = Value::Span(Duration::millis(1));
    let params = vec![("clients", Value::Count(4)), ("request_every", every)];
    let setup = Setup { params, ..Setup::default() };
    let (took, records) = best_of(3, || run(&setup, end));
    println!("without faults, four clients that never rest");
    report(took, records as f64, 100.0)
}

fn report(took: f64, records: f64, simulated: f64) -> f64 {
    let (ns, rate) = (took * 1e9 / records, simulated / took);
    println!("{rate:>12.0} simulated seconds a second");
    println!("{ns:>12.0} ns a record, {records:.0} records\n");
    ns
}

/// Runs a setup to its end, and returns the number of records.
fn run(setup: &Setup, end: Time) -> u64 {
    let mut sim = (RAFT.start)(setup).expect("the setup is in order");
    sim.seek(end).expect("the run does not run away");
    u64::from(sim.position())
}
