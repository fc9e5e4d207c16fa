//! A node that has lost its disk uses numbers again. Properties must not take a new operation or epoch for an old one.

use crate::common::{assessment, run};
use kernel::history::{Call, Outcome};
use run::assessment::PropertyResult::Holds;

/// Expects a violation with this text, and none if the nodes crash with their disks.
fn assert_lost_disk_breaks(property: &str, text: &str, lines: &str) {
    let assess = |lines: &str| assessment(run(lines).as_ref(), property);

    let message = assess(lines).violation.expect("it is broken").message;
    assert!(message.contains(text), "{message}");
    assert_eq!(assess(&lines.replace("wipe", "crash")).result, Holds);
}

#[test]
fn an_increment_with_a_reused_token_is_a_lost_update() {
    assert_lost_disk_breaks(
        "no-lost-update",
        "but its counter is",
        "pattern redis-lock workers=1 ttl=1.25s work=1.7s rest=190..500ms retry=1.6s request_timeout=49s block_timeout=10ms renew=620ms fsync=no replicas=1 failover=6.5s
         seed a6
         at 4.451622s wipe r0
         at 4.665515s wipe w0
         at 5s restart r1 r0 w0
         until 8s",
    );
}

#[test]
fn the_event_of_an_import_can_be_lost() {
    assert_lost_disk_breaks(
        "confirmed-published",
        "“order 900 placed” was confirmed to its import",
        "pattern outbox consumers=3 dual_write=publish-first relay_interval=600ms processing=1.5ms redelivery=61ms check_back=180ms request_every=500ms request_timeout=8.6s import=290ms relays=3
         without consumer-dedup order-locks
         seed bj
         at 0.475008s wipe c0
         at 1s input d0 import 900
         at 3.742604s wipe k0
         at 4.694065s wipe d0
         at 4.770164s wipe b0
         at 5s restart c0 k2 b0 k1 k0 r2 s0 r1 d0
         until 6s",
    );
}

#[test]
fn the_leader_of_a_reused_epoch_needs_the_acknowledged_records() {
    let lines = "pattern kafka brokers=2 pipeline=at-least-once every=200ms
         seed 9y
         at 0.093853s wipe b0
         at 0.699431s restart b0
         at 1.199283s wipe b1
         at 1.364762s wipe c0
         at 2.803597s restart c0
         at 2.829561s wipe b0
         at 3.554447s partition b1 k0 k1 d0 | p0 c0 b0 g0
         at 3.582308s restart b1
         at 3.631547s restart b0
         at 4.140702s partition c0 b1 k0 g0 | p0 b0 k1 d0
         until 5s";
    assert_lost_disk_breaks("durable", "no broker has it any more", lines);

    // The loss comes first, so only the log shows that the new leader is checked too.
    let log = run(lines).lines(0..u32::MAX);
    assert!(log.iter().any(|line| line.text.contains("b0 leads without it")));
}

#[test]
fn the_acknowledgement_of_an_earlier_write_stores_nothing() {
    assert_lost_disk_breaks(
        "durable",
        "c0 believes b=1 is stored",
        "pattern write-ahead-log every=200ms checkpoint_every=14
         without stop-on-fsync-error
         seed 10b
         at 0.367955s crash s0
         at 1.189616s restart s0
         at 1.828069s wipe c0
         at 2.291007s restart c0
         until 3s",
    );
}

#[test]
fn a_read_misses_a_write_with_a_reused_number() {
    assert_lost_disk_breaks(
        "fresh-reads",
        "“a1” (a reused number)",
        "pattern replication clients=1 every=0s
         at 1s input c0 write
         at 2s wipe c0
         at 3s restart c0
         at 4s input c0 write
         at 5s input c0 get a
         until 6s",
    );
}

#[test]
fn the_late_response_to_a_query_acknowledges_no_command() {
    let sim = run("pattern cqrs clients=9 read_models=2 queries=38% lag=830ms work=1.6ms..1s timeout=450ms every=99ms
         seed 1fj
         at 0.975198s wipe c5
         at 1.801155s restart c5
         until 3s");
    let commands = sim.history().iter().filter(|operation| matches!(operation.call, Call::Add(..)));
    let outcomes: Vec<_> = commands.filter_map(|command| command.answer.as_ref()).collect();
    assert!(!outcomes.is_empty());
    assert!(!outcomes.iter().any(|(_, outcome)| matches!(outcome, Outcome::Done(Some(_)))));
}
