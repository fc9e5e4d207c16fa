//! Who may replace a primary, and what a stream of writes gives its backups.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, run, scaled, start};

fn writes(settings: &str, actions: &str) -> Outcome {
    start(&format!(
        "load users every 50ms
           do write rows[request] 1
         store rows {settings}
         edge users -> rows timeout=100ms retries=2 backoff=fixed(1ms)
         promise acknowledged writes stay in rows
         {actions}
         until 100s"
    ))
}

/// Whether the 20 writes of a second succeed.
fn is_available(outcome: &mut Outcome, second: u64) -> bool {
    outcome.between(second * 1_000, (second + 1) * 1_000, |run| run.successes("users")) >= 19
}

#[test]
fn a_backup_that_alone_has_lost_the_primary_changes_nothing() {
    for fault in ["isolate rows1", "cut rows0 -> rows1"] {
        let actions = format!("at 1s {fault}\nat 6s heal");
        for settings in
            ["replicas=2", "replicas=3", "replicas=3 mode=majority", "replicas=2 election=arbiter"]
        {
            let mut outcome = writes(settings, &actions);
            let outcome = outcome.until(10_000);
            let found =
                (outcome.promise(), outcome.number("rows1", "term"), outcome.failures("users"));
            assert_eq!(found, (Holds, 0, 0), "{settings}, {fault}");
        }
        assert_eq!(
            writes("replicas=3 election=unilateral", &actions).until(10_000).promise(),
            Violated
        );
    }
}

#[test]
fn a_failover_needs_a_majority_or_the_arbiter() {
    for (settings, down, takes_over) in [
        ("replicas=2", "rows0", false),
        ("replicas=3", "rows0", true),
        ("replicas=3", "rows0 rows1", false),
        ("replicas=5", "rows0 rows1", true),
        ("replicas=3 election=arbiter", "rows0 rows1", true),
        ("replicas=2 election=arbiter shards=2", "rows2", true),
        ("replicas=2 election=arbiter", "rows0 rows-arbiter", false),
        ("replicas=2 election=arbiter promote=manual", "rows0", false),
    ] {
        let mut outcome = writes(settings, &format!("at 1s crash {down}"));
        assert_eq!(is_available(&mut outcome, 5), takes_over, "{settings}, {down}");
    }
}

#[test]
fn a_majority_promotes_the_backup_that_has_most() {
    let actions = "at 1s cut rows0 -> rows1\nat 4025ms crash rows0";
    let mut outcome = writes("replicas=3 replication=stream lag=1ms", actions);
    assert!(is_available(&mut outcome, 7));
    assert_eq!((outcome.promise(), outcome.number("rows1", "term")), (Holds, 2));
}

#[test]
fn a_synchronous_standby_takes_over_only_if_it_has_everything() {
    for (actions, is_up) in [
        ("at 1s crash rows0", true),
        ("at 1s crash rows1", true),
        ("at 1s kill rows0", true),
        ("at 1s crash rows-arbiter", true),
        ("at 1s crash rows1 rows-arbiter", false),
        ("at 1s crash rows1\nat 4s crash rows0\nat 5s restart rows1", false),
        ("at 1s crash rows1\nat 4s restart rows1\nat 6s crash rows0", true),
    ] {
        let mut outcome = writes("replicas=2 mode=sync election=arbiter", actions);
        assert_eq!(is_available(&mut outcome, 9), is_up, "{actions}");
        assert_eq!(outcome.promise(), Holds, "{actions}");
    }
}

#[test]
fn overlapping_faults_lose_no_synchronous_write() {
    let mut rng = Rng::stream(Seed(3), Purpose::Faults);
    for seed in 1..=scaled(40) {
        let mut actions = format!("seed {seed}\nnetwork latency=0.2..20ms\n");
        for round in 0..3 {
            for node in ["rows0", "rows1", "rows-arbiter"] {
                let kinds = [
                    ("crash N", "restart N"),
                    ("pause N", "resume N"),
                    ("isolate N", "heal"),
                    ("cut rows0 -> rows1", "heal"),
                ];
                let (fault, repair) = kinds[rng.below(4) as usize];
                let begin = 500 + round * 3_000 + rng.below(1_800);
                let end = begin + 1 + rng.below(1_100);
                actions +=
                    &format!("at {begin}ms {fault}\nat {end}ms {repair}\n").replace('N', node);
            }
        }

        let settings =
            format!("replicas={} mode=sync election=arbiter failover=300ms", 2 + seed % 2);
        let mut outcome = writes(&settings, &actions);
        assert!(is_available(&mut outcome, 13), "{actions}");
        assert_eq!(outcome.promise(), Holds, "{actions}");
    }
}

/// The network reorders these writes.
#[test]
fn a_stream_delays_each_write_by_its_lag() {
    for (wait, share) in [(45, 0.0), (55, 1.0)] {
        let outcome = run(&format!(
            "load users open 1000/s
               do write rows[request] 1; wait {wait}ms; x = read rows[request] from replica; fail if x = 0
             store rows replicas=2 replication=stream lag=50ms
             network latency=0.1..1ms
             until 2s"
        ));
        assert_eq!(outcome.success_rate("users"), share, "{wait}");
    }
}

#[test]
fn products_fail_over_in_their_own_time() {
    for (product, seconds) in [("redis-sentinel", 30), ("rds-multi-az", 90)] {
        let mut outcome = writes(&format!("like={product}"), "at 1025ms crash rows0");
        assert!(!is_available(&mut outcome, seconds - 1), "{product}");
        assert!(is_available(&mut outcome, seconds + 2), "{product}");
        assert_eq!(outcome.promise(), Holds, "{product}");
    }
}

#[test]
fn a_caller_without_discovery_stays_on_the_former_primary() {
    let faults = "at 1s crash rows0\nat 4s restart rows0\nat 7s promote rows0";
    assert!(is_available(&mut writes("replicas=3", faults), 3));

    for policy in ["", "check=100ms", "eject=1", "reconnect=1..2s"] {
        let edge = format!("edge users -> rows no-discovery {policy}");
        let mut outcome = writes("replicas=3", &format!("{edge}\n{faults}"));
        assert_eq!(outcome.between(1_100, 6_900, |run| run.successes("users")), 0, "{policy}");
        assert!(outcome.count("users", "read-only") > 50, "{policy}");
        assert!(is_available(&mut outcome, 8), "{policy}");
    }
}

#[test]
fn a_former_primary_serves_reads_and_no_transactions() {
    for (steps, is_served) in [("read rows", true), ("transaction: read rows; write rows", false)] {
        let outcome = run(&format!(
            "load users every 50ms\n  do {steps}\nstore rows replicas=2 shards=2 election=arbiter\n\
             edge users -> rows no-discovery\nat 1020ms promote rows1\nat 1020ms promote rows3\nuntil 3s"
        ));
        assert_eq!(outcome.failures("users") == 0, is_served, "{steps}");
    }
}

#[test]
fn the_static_list_of_a_client_library_follows_a_failover() {
    let rest = "edge users -> rows like=grpc\nat 1s promote rows1";
    assert!(is_available(&mut writes("replicas=3", rest), 3));
}
