//! What the users of balancers, breakers, limiters and shards got, in the ledger and in pictures.

use observer::Service;

use super::{lost, report};

const DEAD_BALANCER: &str = "load-balancer clients=2 servers=3\nat 0.6s crash b0";

fn service(seconds: u64, lines: &str) -> Service {
    report(seconds, lines).service
}

fn picture(seconds: u64, lines: &str) -> String {
    let text = format!("faultline 1\npattern {lines}\nuntil {seconds}s\n");
    let scenario: faultline::Scenario = text.parse().expect("a scenario");
    let mut svg = Vec::new();
    scenario.run().expect("a run").export("svg", &mut svg).expect("a picture");
    String::from_utf8(svg).expect("it is text")
}

/// The state that a picture writes after the label of a node.
fn drawn_state<'a>(svg: &'a str, label: &str) -> &'a str {
    let (_, rest) = svg.split_once(&format!(">{label}</text>")).expect("the node is drawn");
    rest.split(['>', '<']).nth(2).expect("it has a state")
}

#[test]
fn simultaneous_requests_of_a_client_are_counted_separately() {
    let service =
        service(2, "load-balancer every=0ms\nat 1s input c0 request\nat 1s input c0 request");
    assert_eq!((service.requests, service.succeeded), (2, 2));
}

#[test]
fn orders_that_an_open_circuit_stops_are_requests() {
    let failing = service(25, "circuit-breaker fallback=no orders=100%\nat 1s input d0 fail");
    assert_eq!((failing.requests, failing.degraded), (1_000, 0));
    assert!(failing.failed > 950);

    let degraded = service(25, "circuit-breaker orders=100%\nat 1s input d0 fail");
    assert_eq!((degraded.failed, degraded.degraded), (0, failing.failed));
}

#[test]
fn queued_orders_are_lost_in_a_wipe_but_not_in_a_crash() {
    let queued = "circuit-breaker fallback=queued\nat 1s input d0 fail";
    assert_eq!(lost(&format!("{queued}\nat 3s crash a0")), None);
    assert!(lost(&format!("{queued}\nat 3s wipe a0")) > Some(0));
}

#[test]
fn a_limiter_rejects_what_exceeds_its_limit() {
    for (burst, rejected) in [(10, 0), (25, 15)] {
        let service = service(
            2,
            &format!("rate-limiter algorithms=none every=0ms\nat 0.1s input c0 burst {burst}"),
        );
        assert_eq!((service.requests, service.succeeded, service.rejected), (burst, 10, rejected));
    }
}

#[test]
fn retries_are_not_requests() {
    let service = service(
        20,
        "retry hops=3 errors=100% every=0ms\nat 1s input c0 call\nat 1s input c1 call invalid",
    );
    assert_eq!((service.requests, service.failed, service.declined), (2, 1, 1));
}

#[test]
fn a_scan_waits_for_every_shard_and_so_does_what_is_queued_behind_it() {
    let lines = "sharding request_every=0ms\nat 1s crash s0\nat 2s input c0 scan\nat 3s input c0 get a\nat 9s restart s0";
    let during = service(8, lines);
    assert_eq!((during.waiting, during.longest_open_wait), (2, 6_000_000));
    let after = service(10, lines);
    assert_eq!((after.requests, after.succeeded), (2, 2));
}

#[test]
fn a_write_is_lost_with_the_last_disk_of_its_shard() {
    let single = "sharding shards=1 request_every=0ms\nat 1s input c0 put a=1";
    assert_eq!(lost(&format!("{single}\nat 2s crash s0")), Some(0));
    assert_eq!(lost(&format!("{single}\nat 2s wipe s0")), Some(1));

    for (faults, expected) in [
        ("crash x0 x1 x2", 0),
        ("wipe x1", 0),
        ("wipe x0 x1 x2", 1),
        ("input k0 move a to y\nat 4s wipe x0 x1 x2", 0),
    ] {
        let lines =
            format!("raft-kv-shards every=0ms\nat 1s input c0 append 1 to a\nat 2s {faults}");
        assert_eq!(lost(&lines), Some(expected), "{faults}");
    }
}

#[test]
fn a_client_is_drawn_as_served_only_while_it_gets_responses() {
    let state =
        |seconds, lines: &str, label| drawn_state(&picture(seconds, lines), label).to_string();
    assert_eq!(state(5, "load-balancer", "client 0"), "served");
    assert_eq!(state(5, DEAD_BALANCER, "client 0"), "waiting");
    assert_eq!(state(5, &format!("{DEAD_BALANCER}\nat 3s restart b0"), "client 0"), "served");
    assert_eq!(state(3, "bulkhead\nat 1s input d0 slow", "inventory user"), "served");
    assert_eq!(state(3, "bulkhead\nat 1s crash a0", "inventory user"), "waiting");
}

#[test]
fn the_histogram_has_the_requests_that_still_wait() {
    assert!(picture(5, DEAD_BALANCER).contains("still waiting"));
    assert!(!picture(5, "load-balancer").contains("still waiting"));
}

#[test]
fn no_sentence_describes_a_circuit_that_is_switched_off() {
    assert!(picture(1, "circuit-breaker").contains("The circuit is closed"));
    assert!(picture(1, "circuit-breaker\nwithout breaker").contains("has no breaker"));
}
