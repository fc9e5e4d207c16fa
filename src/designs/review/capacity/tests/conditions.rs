//! Capacity with replicas and zones down, and the recovery from bursts.

use super::*;
use crate::faults::Table;
use crate::faults::tests::{fill, plan};
use crate::findings::Findings;

const OUTAGES: Options = Options { outages: true, ..QUICK };
const BURSTS: Options = Options { bursts: true, ..QUICK };

#[test]
fn the_rest_of_the_replicas_sets_the_limit() {
    let report = measure(
        "region eu zones=2\nload users open 50/s\n  do api.get\nservice api replicas=4 workers=2 supervised\n  \
         on get: work 20ms; auth.check\nservice auth replicas=2\n  on check: work 0ms",
        OUTAGES,
    );
    assert_near(report.limit.unwrap().holds, 4.0 * 2.0 / 0.0205);

    let (replica, zone) = (report.replica.unwrap(), report.zone.unwrap());
    assert_eq!(replica.survived, ["api0", "auth0"]);
    let (name, limit) = replica.worst.unwrap();
    assert_eq!(name, "api0");
    assert_limited(&limit, 3.0 * 2.0 / 0.0205, "the workers of api");
    assert_limited(&zone.worst.unwrap().1, 2.0 * 2.0 / 0.020, "the workers of api");
}

#[test]
fn an_outage_that_breaks_any_load_does_not_hide_the_others() {
    let report = measure(
        "load users open 20/s\n  do api.put\nservice api replicas=2 workers=2\n  on put: work 19ms; write db\n\
         store db replicas=2 promote=manual write=1ms",
        OUTAGES,
    );
    let found = report.replica.as_ref().unwrap();
    assert_eq!(found.fatal, ["db0"]);
    assert_near(found.worst.as_ref().unwrap().1.holds, 2.0 / 0.020);
    assert!(
        report.sentences()[2]
            .starts_with("With db0 down, it cannot even sustain 20/s. With another replica down: ")
    );
}

#[test]
fn a_failover_before_the_load_breaks_no_promise() {
    let report = measure(
        "load users open 20/s\n  do api.put\nservice api\n  on put: write db[request] 1 publish log.added\n\
         store db replicas=3 mode=majority\nbroker log partitions=4 session-timeout=45s\nservice mail replicas=2 workers=1\n  \
         on log.added: work 20ms\nedge api -> db timeout=500ms retries=2\npromise lag of log < 5s",
        OUTAGES,
    );
    let found = report.replica.unwrap();
    assert_eq!((found.fatal.len(), found.survived.len()), (0, 3), "{found:#?}");
    assert_limited(&found.worst.unwrap().1, 1.0 / 0.020, "the workers of mail");
}

#[test]
fn what_a_failover_does_to_a_load_that_cannot_wait_for_it_does_not_count() {
    let report = measure(
        "load users every 50ms\n  do api.put\nservice api workers=2\n  on put: work 19ms; write db[request] 1\n\
         store db replicas=3 mode=majority write=1ms failover=3s\nedge api -> db timeout=200ms retries=1\n\
         promise 99% of users succeed over 5s",
        OUTAGES,
    );
    let found = report.replica.unwrap();
    assert_eq!(found.survived, ["db0", "db1"], "{found:#?}");
}

fn server(edge: &str) -> String {
    format!(
        "load users open 20/s\n  do api.get\nservice api workers=1 queue=500\n  on get: work 10ms\n\
         edge users -> api timeout=1s {edge}"
    )
}

/// While all attempts time out, each request is sent 1 + retries times (Bronson and others 2021).
fn check_retries(retries: u32) {
    let design = server(&format!("retries={retries} backoff=none"));
    let burst = measure(&design, Options { run_records: 400_000, ..BURSTS }).burst.unwrap();
    assert_near(burst.recovers, 100.0 / f64::from(1 + retries));
}

#[test]
fn one_retry_sustains_an_overload_above_half_the_capacity() {
    check_retries(1);
}

#[test]
#[ignore = "takes minutes, so the soak runs it"]
fn three_retries_sustain_it_above_a_quarter() {
    check_retries(3);
}

#[test]
fn without_retries_a_backlog_drains_unless_a_promise_hurries_it() {
    let burst = measure(&server(""), BURSTS).burst.unwrap();
    assert_eq!(burst.stuck, None);

    // 400 of the 500 requests that wait have to be gone in 9 s, for the 10th to have no timeouts.
    let burst = measure(&server("\npromise recovers within 10s"), BURSTS).burst.unwrap();
    let rate = burst.recovers.unwrap().amount();
    assert!((45_000..60_000).contains(&rate), "{burst:?}");
}

/// The rules of the findings that a search adds to a review: before its faults have run, and after.
fn added(design: &str, options: Options) -> [Vec<&'static str>; 2] {
    let (report, mut table) = (measure(design, options), Table::new(plan(design, 1)));
    let rules = |table: &Table| {
        let weaknesses = report.weaknesses(table, &Findings::of(table).list);
        weaknesses.iter().map(|weakness| weakness.rule).collect()
    };
    let before = rules(&table);
    fill(&mut table, 0);
    [before, rules(&table)]
}

#[test]
fn too_little_capacity_is_one_finding() {
    for (load, promise, before, after) in [
        ("8/s", "", None, None),
        ("14/s assumed=rate", "", None, None),
        ("14/s", "promise p95 of users < 2s", Some("no-headroom"), None),
        ("22/s", "", Some("overloaded"), Some("overloaded")),
    ] {
        let design = format!(
            "region eu zones=2\nload users open {load}\n  do api.get\nservice api replicas=2 workers=2\n  \
             on get: work 200ms\nedge users -> api check=100ms\n{promise}"
        );
        let options = Options { run_records: 40_000, ..OUTAGES };
        assert_eq!(added(&design, options), [before, after].map(Vec::from_iter), "{load}");
    }
}

#[test]
fn an_overload_that_outlasts_a_burst_at_todays_load_is_one_finding() {
    let design = server("retries=1 backoff=none");
    assert_eq!(added(&design, BURSTS), [[""; 0]; 2]);
    let busy = design.replace("20/s", "70/s");
    assert_eq!(added(&busy, BURSTS), [vec!["no-recovery-from-burst"], vec![]]);
}
