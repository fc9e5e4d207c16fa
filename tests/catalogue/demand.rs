//! Demand: users who keep arriving, whatever becomes of the nodes, and give up at their deadline.

use kernel::time::{Duration, Time};
use observer::{Headline, Kind, Service, Tone};
use run::Sim;
use scenario::Scenario;

use crate::common::{finished, has, starts};

fn parse(lines: &str) -> Result<Scenario, String> {
    Scenario::parse(&format!("faultline 5\n{lines}\n"), catalogue::ALL)
        .map_err(|error| error.message)
}

fn run(lines: &str) -> Box<dyn Sim> {
    finished(&parse(lines).unwrap())
}

fn headline(lines: &str) -> String {
    let sim = run(lines);
    Headline::of(&*sim, &sim.assess(), observer::observe(&*sim).as_ref()).to_string()
}

const COMMITS: &str =
    "pattern three-phase-commit every=0ms\nat 0s input k0 demand every=500ms deadline=1s: begin";
const SHARDS: &str = "pattern sharding shards=2 spares=0 request_every=0ms
at 0s input c0 demand every=100ms deadline=1s: put a={n}
at 0s input c1 demand every=100ms deadline=1s: put b={n}";

#[test]
fn demand_outlives_its_server() {
    let sim = run(&format!("{COMMITS}\nat 2s crash k0\nat 30s restart k0\nuntil 35s"));
    let Service { requests, failed, succeeded, .. } = observer::service(&*sim);
    // Those of the last second before the restart may still be served.
    assert_eq!(requests, 70);
    assert!((54..=56).contains(&failed) && succeeded >= 14, "{failed}, {succeeded}");
}

#[test]
fn a_stuck_request_hides_no_other_and_leaves_no_backlog() {
    let sim = run(&format!("{SHARDS}\nat 2s crash s1\nat 12s restart s1\nuntil 20s"));
    let Service { requests, failed, overdue, .. } = observer::service(&*sim);
    assert_eq!((requests, overdue), (400, 0));
    assert!((90..=105).contains(&failed), "{failed}");
}

#[test]
fn a_late_response_does_not_take_back_a_failure() {
    let lines = "pattern quorum request_every=0ms\nnetwork latency=40ms
at 0s input c0 demand every=1s deadline=100ms: put x={n}\nat 5s input c0 demand off\nuntil 8s";
    let sim = run(lines);
    let Service { requests, failed, .. } = observer::service(&*sim);
    assert_eq!((requests, failed), (5, 5));
    assert!(sim.history().iter().all(|operation| operation.answer.is_some()));
}

#[test]
fn a_user_who_asks_while_the_lock_is_released_waits_and_is_served() {
    let sim = run("pattern redis-lock workers=2 ttl=1s work=200ms rest=600s
at 0s input w0 demand every=1s deadline=1.5s: increment
at 0s input w1 demand every=1s deadline=1.5s: increment
at 3.48s link w1-s0 latency=150ms
at 6.43s link w1-s0 latency=10ms
until 10s");
    let Service { requests, succeeded, waiting, .. } = observer::service(&*sim);
    assert_eq!((requests, succeeded + waiting), (20, 20));
}

#[test]
fn a_request_that_is_never_taken_fails_and_lets_the_next_one_pass() {
    for (requests, expected) in [("add A", (0, 10)), ("add A; type A", (5, 5))] {
        let lines = format!(
            "pattern crdt data_type=rga change_every=0ms
at 0s input n0 demand every=800ms deadline=1s: {requests}\nat 8s input n0 demand off\nuntil 10s"
        );
        let Service { succeeded, failed, .. } = observer::service(&*run(&lines));
        assert_eq!((succeeded, failed), expected);
        assert!(!headline(&lines).contains("changes lost"), "{}", headline(&lines));
    }
}

#[test]
fn users_wait_their_turn_at_a_node_that_ignores_inputs_while_it_is_busy() {
    for (pattern, node, request) in [
        ("cache-invalidation", "c0", "read"),
        ("fencing work=10ms", "w0", "update"),
        ("redlock work=10ms", "c0", "lock"),
        ("service-discovery", "c0", "call"),
        ("split-brain", "n0", "write"),
        ("strong", "c0", "move 1 a0 a1"),
        ("tcc", "k0", "book"),
        ("tracing", "c0", "get"),
    ] {
        let sim = run(&format!(
            "pattern {pattern} every=0ms
at 3s input {node} demand every=1ms deadline=5s concurrency=9: {request}
at 3.005s input {node} demand off\nuntil 7s"
        ));
        let service = observer::service(&*sim);
        assert_eq!((service.requests, service.served()), (5, 5), "{pattern}");
        // Five responses, one after the other, take at least five round trips.
        assert!(service.longest_wait > Duration::millis(50).0, "{pattern}");
    }
}

#[test]
fn demand_that_starts_later_leaves_the_past_as_it_was_and_survives_seeking() {
    let calm = "pattern raft request_every=0ms";
    let lines = format!(
        "{calm}\nat 3s input c0 demand every=50ms deadline=1s: put x={{n}}; get x\nuntil 20s"
    );
    let mut sim = run(&lines);
    let (digest, service) = (sim.digest(), observer::service(&*sim));

    sim.seek(Time::ZERO + Duration::secs(2)).unwrap();
    assert_eq!(sim.digest(), run(&format!("{calm}\nuntil 2s")).digest());
    sim.seek(Time::ZERO + Duration::secs(20)).unwrap();
    assert_eq!((sim.digest(), observer::service(&*sim)), (digest, service));
}

#[test]
fn only_a_scenario_with_demand_is_written_in_version_5() {
    let text = parse(COMMITS).unwrap().to_text();
    starts(&text, "faultline 5\n");
    has(&text, "demand every=500ms deadline=1s: begin\n");
    assert!(parse("pattern raft").unwrap().to_text().starts_with("faultline 1\n"));
}

#[test]
fn a_demand_that_cannot_run_gets_one_sentence() {
    for (pattern, input, expected) in [
        ("raft", "c0 demand every=1s deadline=1s: fly", "“fly”"),
        ("quorum", "n0 demand every=1s deadline=1s: get x", "takes no such input"),
        ("bulkhead", "d1 demand every=1s deadline=1s: slow", "users only make requests"),
        ("payment", "customers demand every=1s deadline=1s: request", "with “load”"),
    ] {
        let sentence = parse(&format!("pattern {pattern}\nat 1s input {input}")).unwrap_err();
        assert!(sentence.contains(expected), "{sentence}");
    }
}

#[test]
fn a_closed_loop_hides_no_outage() {
    for (lines, expected) in [
        (
            "pattern three-phase-commit\nat 2s crash k0\nat 30s restart k0\nuntil 35s",
            "othing was served for 28 s",
        ),
        (
            "pattern sharding\nat 2s crash s1\nuntil 60s",
            "No request for any key has succeeded for 5",
        ),
    ] {
        assert!(headline(lines).contains(expected), "{}", headline(lines));
    }
    let lost = run(
        "pattern load-balancer\nat 2s partition b0 | s0 s1 s2 s3 s4 s5 c0 c1 c2 c3\nat 3s heal\nuntil 60s",
    );
    assert_eq!(observer::service(&*lost).overdue, 0);
}

#[test]
fn slow_requests_that_stop_finishing_are_an_outage() {
    let until = |end: &str| {
        let sim = run(&format!(
            "pattern fencing workers=2 lease=1.6s writes=4 work=300ms every=1s
at 3.84s partition s0 w1 | l0 w0\nuntil {end}"
        ));
        Headline::of(&*sim, &sim.assess(), observer::observe(&*sim).as_ref())
    };
    assert_ne!(until("7s").tone, Tone::Good, "{}", until("7s"));
    assert_eq!(until("10s").kind, Kind::Outage, "{}", until("10s"));
}

#[test]
fn a_pattern_without_clients_counts_what_it_exists_for() {
    for (lines, expected) in [
        ("pattern bully\nuntil 10s", "exactly one leader for 10 s"),
        (
            "pattern etcd-election servers=1\nat 3s pause s0\nat 65s resume s0\nuntil 70s",
            "no leader for 6",
        ),
        ("pattern heartbeat\nuntil 10s", "of the 8 running workers is declared dead"),
        (
            "pattern heartbeat\nat 2s partition r0 | w0..w7\nuntil 10s",
            "8 of 8 running workers are declared dead",
        ),
    ] {
        assert!(headline(lines).contains(expected), "{}", headline(lines));
    }
}

#[test]
fn the_title_of_a_broken_promise_counts_the_later_victims_too() {
    let sim = run("pattern design
load customers open 50/s
  do shop.buy
service shop
  on buy: write orders
store orders
edge customers -> shop timeout=1s
promise 99% of customers succeed
at 2s crash orders
until 8s");
    let Headline { lead, detail, .. } = Headline::of(&*sim, &sim.assess(), None);
    assert_eq!(lead, "237 of 386 requests failed");
    assert!(detail.starts_with(" · promise broken at "));
    assert!(detail.contains(" · 6 s outage so far"), "{detail}");
}
