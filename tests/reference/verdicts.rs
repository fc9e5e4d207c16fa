//! How properties stand in runs that are easily judged wrongly, each from both sides: what nobody broke
//! is not held against anybody, and what is broken is told.

use crate::common::run;
use run::frame::PropertyStatus;

/// How a property stands at the end of a scenario.
#[track_caller]
fn standing(property: &str, lines: &str) -> &'static str {
    let properties = run(lines).frame().properties;
    let found = properties.into_iter().find(|it| it.id == property);
    let found = found.unwrap_or_else(|| panic!("no property {property}"));
    match found.status {
        PropertyStatus::Holds => "holds",
        PropertyStatus::Pending(_) => "pending",
        PropertyStatus::Stuck { .. } => "stuck",
        PropertyStatus::Violated(_) if found.limit.is_some() => "at its limit",
        PropertyStatus::Violated(_) if found.beyond => "outside its claims",
        PropertyStatus::Violated(_) => "broken",
    }
}

/// Members that come after a candidate stands have not heard the leader when it asked.
#[test]
fn a_candidate_is_judged_by_the_members_that_it_asks() {
    let changing = "pattern raft clients=0 pre_vote=on voters=3\nseed ii
at 1s input n0 reconfigure n0 n3 n4\nat 1s cut n0>n1 n0>n2\nat 1.1s heal n0-n2
at 1.14s fire n1 election-timeout\nuntil 1.4s";
    assert_eq!(standing("undisturbed", changing), "holds");
    let unasked = "pattern raft clients=0 pre_vote=on\nwithout pre-vote\nat 0.05s input n0 timeout
at 1s partition n0 n1 n2 n3 | n4\nuntil 2s";
    assert_eq!(standing("undisturbed", unasked), "broken");
}

/// A change of the members that nobody committed gives nobody a say.
#[test]
fn a_leader_of_the_committed_members_is_a_leader() {
    let changing = "pattern raft nodes=6 clients=0\nseed 5\nat 1s input n0 reconfigure n0 n1 n2
at 1.4s input n0 reconfigure n0 n1 n2 n3 n4 n5\nat 1.4s swizzle n0 over 500ms
at 2.3s slow n3 by 0ms\nuntil 6.4s";
    assert_eq!(standing("leader-elected", changing), "holds");
    let silent = "pattern raft clients=0\nnetwork loss=100%\nuntil 10s";
    assert_eq!(standing("leader-elected", silent), "stuck");
}

/// What an outage of 18 seconds has left takes nearly a minute.
#[test]
fn a_backlog_that_drains_is_not_stuck() {
    let outage = "pattern outbox clients=3 mode=log-tailing request_every=60ms
at 10s pause b0\nat 28s resume b0\nuntil 80s";
    assert_eq!(standing("committed-published", outage), "pending");
    let forgotten = "pattern outbox request_every=0ms\nwithout outbox\nnetwork latency=10ms
at 0.1s input c0 place 1\nat 0.125s crash s0\nat 0.5s restart s0\nuntil 10s";
    assert_eq!(standing("committed-published", forgotten), "stuck");
    // The client asks again, is told that the order exists, and relies on it.
    assert_eq!(standing("confirmed-published", forgotten), "broken");
    let atomic = forgotten.replace("\nwithout outbox", "");
    assert_eq!(standing("confirmed-published", &atomic), "holds");
}

#[test]
fn two_primaries_are_told_where_two_nodes_reach_a_majority() {
    let three = "pattern split-brain nodes=3\nuntil 3s";
    assert_eq!(standing("one-primary", three), "holds");
    let cut = "pattern split-brain nodes=3\nat 1s cut n0-n1\nuntil 3s";
    assert_eq!(standing("one-primary", cut), "at its limit");
    assert_eq!(standing("one-side", cut), "holds");
}

#[test]
fn a_request_that_comes_twice_begins_one_transaction() {
    let twice = "pattern two-phase-commit request_every=0ms\nnetwork latency=10ms
at 0.1s input c0 begin a b c\nat 0.105s duplicate c0>k0#1\nat 0.106s delay c0>k0#1+1 by 200ms
at 0.2s crash k0\nat 0.25s restart k0\nuntil 1s";
    assert_eq!(standing("begun-once", twice), "holds");
    let forgetful = twice.replace("\nnetwork", "\nwithout keep-requests\nnetwork");
    assert_eq!(standing("begun-once", &forgetful), "broken");
}

/// A pattern is blamed for what breaks inside its fault model, and for nothing else.
#[test]
fn what_breaks_after_a_fault_that_nobody_claims_to_survive_is_told_as_such() {
    let wiped = "pattern raft\nat 1s wipe n0\nat 1s restart n0\nuntil 3s";
    assert_eq!(standing("leader-append-only", wiped), "outside its claims");
    let doubled = "pattern tracing\nnetwork duplication=20%\nuntil 8s";
    assert_eq!(standing("one-trace", doubled), "outside its claims");
    let forgotten = "pattern raft nodes=3 clients=0 election_timeout=5..6s\nwithout durable-vote
at 0.1s cut n0-n2\nat 0.1s input n0 timeout\nat 0.3s cut n0-n1\nat 0.4s crash n1\nat 0.5s restart n1
at 0.6s input n2 timeout\nuntil 1s";
    assert_eq!(standing("election-safety", forgotten), "broken");
    // A wipe that comes later excuses nothing.
    let later = forgotten.replace("until 1s", "at 0.9s wipe n0\nuntil 1s");
    assert_eq!(standing("election-safety", &later), "broken");
}
