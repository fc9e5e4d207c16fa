//! Brokers with several nodes.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, run, scaled, within};

const KINDS: [&str; 4] = ["", "push", "partitions=3", "partitions=3 commit-interval=2s"];

/// Ten events a second until 20 s.
fn cluster(settings: &str, rest: &str) -> Outcome {
    run(&format!(
        "load users every 100ms\n  do publish events.placed; fact accepted\n\
         broker events {settings}\nservice mailer replicas=2\n  on events.placed: work 5ms; fact mailed\n\
         edge users -> events timeout=200ms retries=2 backoff=none idempotent\n\
         edge events -> mailer timeout=2s\n\
         promise accepted => mailed within 30s\npromise placed at most once\n\
         {rest}\nat 20050ms input users stop\nuntil 40s"
    ))
}

/// An election takes the failover timeout of 2 s, less the time since the last heartbeat.
#[test]
fn a_majority_goes_on_without_the_rest() {
    for kind in KINDS {
        for (fault, failures) in [
            ("at 5050ms crash events0", 10..=20),
            ("at 5050ms kill events0", 10..=25),
            ("at 5050ms crash events2", 0..=0),
            ("at 5050ms isolate events1\nat 15s heal", 0..=0),
            ("at 5050ms crash events1 events2", 150..=150),
            ("region east zones=3\nat 5050ms crash zone east-a", 10..=20),
        ] {
            let outcome = cluster(&format!("replicas=3 {kind}"), fault);
            within(format!("{kind} {fault}"), outcome.failures("users"), failures);
            assert_eq!(outcome.promises(), [Holds; 2], "{kind} {fault}");
        }
    }
}

#[test]
fn a_leader_that_acknowledges_alone_loses_events() {
    for (acks, result) in [("majority", Holds), ("leader", Violated)] {
        let fault = "at 5s partition users events0 | events1 events2 mailer\nat 10s heal";
        let outcome = cluster(&format!("replicas=3 acks={acks}"), fault);
        assert_eq!(outcome.promise(), result, "{acks}");
    }
}

#[test]
fn a_new_leader_knows_what_was_committed() {
    for kind in KINDS {
        let faults = "at 2s crash events1\nat 3s wipe events1\nat 4s restart events1\nat 10050ms crash events0";
        let outcome = cluster(&format!("replicas=3 {kind}"), faults);
        assert_eq!(outcome.successes("mailer"), outcome.successes("users"), "{kind}");
        assert_eq!(outcome.number("events1", "term"), 1, "{kind}");
    }
}

#[test]
fn no_schedule_of_faults_loses_an_event_or_leaves_the_nodes_different() {
    for seed in 0..scaled(24) {
        let mut rng = Rng::stream(Seed(seed), Purpose::Faults);
        let mut rest = format!("network latency=1..30ms loss=2% duplication=2%\nseed {seed}");
        for _ in 0..6 {
            let node = format!("events{}", rng.below(3));
            let (fault, repair) = match rng.below(3) {
                0 => ("crash", format!("restart {node}")),
                1 => ("pause", format!("resume {node}")),
                _ => ("isolate", "heal".into()),
            };
            let begin = rng.below(16_000);
            let end = begin + 1 + rng.below(3_000);
            rest += &format!("\nat {begin}ms {fault} {node}\nat {end}ms {repair}");
        }

        let kind = KINDS[seed as usize % KINDS.len()];
        let outcome = cluster(&format!("replicas=3 failover=500ms {kind}"), &rest);
        assert_eq!(outcome.promises(), [Holds; 2], "{kind}\n{rest}");
        let published = outcome.number("events0", "events published");
        for node in ["events0", "events1", "events2"] {
            assert_eq!(outcome.number(node, "events published"), published, "{kind}\n{rest}");
            assert_eq!(outcome.field(node, "lag").unwrap(), "mailer 0", "{kind}\n{rest}");
        }
    }
}

#[test]
fn a_dead_leader_reports_no_lag() {
    let faults = "at 4s pause mailer\nat 5s kill events0\nat 6s resume mailer";
    let nodes = cluster("replicas=3", faults).metrics("events").0.nodes;
    assert!(nodes.iter().all(|node| node.gauges.lag == 0));
}
