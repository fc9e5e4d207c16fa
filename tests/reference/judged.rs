//! Runs of patterns in which a tick, or a silent success, would be wrong.

use crate::common::{assessment, run};
use kernel::history::Outcome;

/// The result of a property at the end of a scenario, followed by what is wrong or missing.
#[track_caller]
fn result(property: &str, lines: &str) -> String {
    let found = assessment(run(lines).as_ref(), property);
    let name = found.result.name();
    found.violation.map_or(name.into(), |it| format!("{name}: {}", it.message))
}

#[track_caller]
fn expect(property: &str, lines: &str, beginning: &str) {
    let result = result(property, lines);
    assert!(result.starts_with(beginning), "{property}: {result}");
}

#[test]
fn a_retry_without_idempotence_is_stored_and_processed_twice() {
    let retried = "pattern kafka acks=1 every=0ms\nat 1s input p0 send\nat 1.005s cut b0>p0
at 2s heal\nuntil 6s";
    expect("weak-acks-duplicate", retried, "known limitation: b0 has committed m1 a second time");
    expect("at-least-once-repeats", retried, "known limitation");
    expect("at-least-once-repeats", &retried.replace("acks=1", "acks=all"), "holds");
}

#[test]
fn records_above_a_frozen_high_water_mark_are_not_consumed() {
    let frozen = "pattern kafka brokers=2 acks=1\nat 1s crash b1\nuntil 10s";
    expect("consumed", frozen, "pending: the high-water mark stays at");
}

#[test]
fn a_lease_that_is_shorter_than_a_query_lets_a_stampede_through() {
    let readers = |settings: &str| {
        format!(
            "pattern cache-invalidation every=0ms {settings}\nat 0.1s input c0 read
at 0.1s input c1 read\nat 0.1s input c2 read\nuntil 20s"
        )
    };
    expect("timeout-stampede", &readers("query=3s"), "known limitation");
    expect("timeout-stampede", &readers("query=500ms lease=10ms"), "known limitation");
    expect("timeout-stampede", &readers("query=3s lease=4s"), "holds");
}

#[test]
fn an_exceeded_bound_on_staleness_stays_violated() {
    let ended = "pattern cache-invalidation every=0ms clients=2\nwithout lease\nseed 4
at 0.1s input c0 read\nat 0.2s pause c0\nat 0.5s input c1 write\nat 0.8s resume c0
at 600s input c1 write\nuntil 601s";
    expect("bounded-staleness", ended, "violated: k0 keeps v1");
    expect("bounded-staleness", &ended.replace("\nwithout lease", ""), "holds");
    let cut_off = "pattern cache-invalidation every=0ms\nat 0.1s input c0 read
at 0.5s partition k0 | d0 c0 c1 c2\nat 0.6s input c1 write\nat 10s heal\nuntil ";
    expect("bounded-staleness", &format!("{cut_off}9s"), "pending");
    expect("bounded-staleness", &format!("{cut_off}12s"), "pending: k0 has kept");
    expect("staleness-under-faults", &format!("{cut_off}12s"), "known limitation");
    let brief = format!("{cut_off}12s").replace("10s heal", "0.8s heal");
    expect("bounded-staleness", &brief, "holds");
    expect("staleness-under-faults", &brief, "holds");
}

/// PostgreSQL aborts with “integer out of range”.
#[test]
fn an_overflow_aborts_its_transaction() {
    let aborts = |value: i32, amount: i32| {
        let sim = run(&format!(
            "pattern isolation every=0ms\nat 0s input d0 load x={value}
at 1s input c0 add {amount} to x, commit\nuntil 2s"
        ));
        sim.notes().iter().any(|it| it == "aborts T1: integer out of range")
    };
    assert!(aborts(i32::MAX, 1) && aborts(i32::MIN, -1));
    assert!(!aborts(i32::MAX - 1, 1));
}

/// The group commits m2 and m3, which b1 lacks when it takes over.
const TRUNCATED: &str = "pattern kafka brokers=2 acks=1 min_isr=1 every=0ms\nwithout clean-election
at 0.2s input p0 send\nat 0.4s cut b0-b1\nat 1.2s input p0 send\nat 1.3s input p0 send\nat 2s crash b0";

#[test]
fn a_consumer_and_its_successor_rewind_after_a_truncation() {
    for (pipeline, fault) in [("off", ""), ("off", "at 2s crash k0"), ("exactly-once", "")] {
        let lines = format!("{TRUNCATED}\n{fault}\nat 4s input p0 send\nuntil 9s");
        let lines = lines.replace("every=", &format!("pipeline={pipeline} every="));
        assert!(run(&lines).notes().iter().any(|note| note == "has processed m4"), "{lines}");
        expect("offset-advances", &lines, "holds");
    }
}

#[test]
fn a_record_that_the_group_skips_is_not_consumed() {
    // No consumer runs when m4 gets an offset that the group has committed already.
    let lines = format!("{TRUNCATED}\nat 2s pause k0 k1\nat 4s input p0 send\nuntil 9s");
    expect("consumed", &lines, "pending: nobody has processed the record at offset 1");
}

#[test]
fn a_record_in_the_page_cache_survives_while_one_in_sync_replica_has_power() {
    let outage = |flush: &str, brokers: &str| {
        format!(
            "pattern kafka batch=500 every=0ms flush={flush}\nat 0.5s input p0 send
at 1s crash {brokers}\nat 1.1s restart {brokers}\nuntil 3s"
        )
    };
    expect("durable", &outage("30s", "b0 b1"), "holds");
    expect("durable", &outage("200ms", "b0 b1 b2"), "holds");
    expect("durable", &outage("30s", "b0 b1 b2"), "outside the fault model: m1 was acknowledged");
}

#[test]
fn a_short_back_off_does_not_spread_retries_after_a_long_retry_after() {
    let herd =
        "pattern retry clients=100 start=0ms calls=1 workers=4 queue=4 base=1ms retry_after=5s
network latency=10ms\nuntil 1s";
    expect("retries-spread", herd, "outside the fault model");
    expect("retries-spread", &herd.replace("base=1ms", "base=1s"), "holds");
}

#[test]
fn a_late_copy_of_a_write_is_ignored_after_a_recovery() {
    for checkpoint_every in [1, 8] {
        let sim = run(&format!(
            "pattern write-ahead-log clients=1 every=0ms checkpoint_every={checkpoint_every}
at 0s link c0>s0 latency=3s\nat 0.1s input c0 put x=1\nat 0.2s link c0>s0 latency=10ms
at 1s input c0 put x=2\nat 1.5s crash s0\nat 1.6s restart s0\nat 4s input c0 get x\nuntil 5s"
        ));
        assert!(matches!(sim.history()[2].answer, Some((_, Outcome::Done(Some(2))))));
    }
}

#[test]
fn a_deposed_primary_serves_stale_reads() {
    let deposed = "pattern replication every=0ms\nat 0.5s partition n0 c1 | m0 n1 n2 c0
at 2s input c0 write\nat 4s input c1 get a\nuntil 5s";
    expect("fresh-reads", deposed, "known limitation: stale read: c1");
    expect("fresh-reads", &deposed.replace("c1 get", "c0 get"), "holds");
}

#[test]
fn the_requests_of_the_workload_are_in_the_history() {
    for pattern in [
        "kafka",
        "isolation",
        "clocks",
        "cache-invalidation",
        "replication reads=50%",
        "write-ahead-log reads=50%",
    ] {
        let sim = run(&format!("pattern {pattern}\nuntil 4s"));
        // There, a read follows each write.
        let operations = if pattern == "clocks" { 2 } else { 1 };
        assert_eq!(sim.history().len(), operations * sim.workload().len(), "{pattern}");
        assert!(sim.history()[0].answer.is_some(), "{pattern}");
    }
}
