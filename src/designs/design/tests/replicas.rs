//! Replicated stores and leaders: who sees which writes, and what a crash or a partition does.

use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use run::assessment::PropertyResult::{Holds, Violated};

use super::outcome::{Outcome, run, scaled, start, within};

const MODES: [&str; 4] = ["async", "sync", "majority", "quorum"];

/// A write of a new row every 20 ms. At 30 s the load `audit` counts which of the first 500 exist.
fn writes(settings: &str, actions: &str) -> Outcome {
    start(&format!(
        "cron users every 20ms
           do:
             if request < 1000: write rows[request] 1; fact acknowledged
         cron audit once at 30s
           do:
             repeat 1000: x = read rows[index]; fact found x
         store rows replicas=3 {settings}
         edge users -> rows timeout=100ms retries=1 backoff=fixed(1ms)
         edge audit -> rows timeout=100ms retries=3 backoff=fixed(1ms)
         promise acknowledged writes stay in rows
         {actions}
         until 60s"
    ))
}

fn acknowledged(outcome: &Outcome) -> u64 {
    outcome.fact("users", "acknowledged") as u64
}

#[test]
fn only_asynchronous_replicas_hide_own_writes() {
    for (settings, from, result) in [
        ("mode=async", "", Holds),
        ("mode=async", "from replica", Violated),
        ("mode=async reads=any", "", Violated),
        ("mode=async reads=any", "from primary", Holds),
        ("mode=async lag=0.1ms", "from replica", Holds),
        ("mode=sync", "from replica", Holds),
        ("mode=quorum", "", Holds),
    ] {
        let outcome = run(&format!(
            "load users every 20ms
               do write posts; read posts {from}
             store posts replicas=3 {settings}
             promise own writes are read from posts
             until 1s"
        ));
        assert_eq!(outcome.promise(), result, "{settings} {from}");
    }
}

#[test]
fn a_replica_is_at_most_as_stale_as_its_lag() {
    for (bound, result) in [(450, Violated), (501, Holds)] {
        let outcome = run(&format!(
            "load writers every 10ms keys=1
               do write posts
             load readers every 7ms keys=1
               do read posts from replica
             store posts replicas=2 lag=500ms
             promise reads from posts are at most {bound}ms stale
             until 5s"
        ));
        assert_eq!((outcome.promise(), outcome.metrics("posts").max_lag()), (result, 50));
    }
}

/// One replica is 30 ms away and the other 10 ms. A write takes 5 ms, and a round trip to those that it waits for.
#[test]
fn a_write_waits_for_the_replicas_of_its_mode() {
    for (mode, latency) in MODES.into_iter().zip([5.0, 65.0, 25.0, 25.0]) {
        let outcome = run(&format!(
            "load users once at 1s
               do write rows
             store rows replicas=3 mode={mode}
             at 0s link rows0-rows1 latency=30ms
             at 0s link rows0-rows2 latency=10ms
             until 2s"
        ));
        assert_eq!(outcome.latency("users"), latency, "{mode}");
    }
}

/// Of 100 writes in 2 s, all or none are acknowledged while so many replicas are down.
#[test]
fn a_mode_needs_its_replicas() {
    for (down, available) in
        [("rows2", [true, false, true, true]), ("rows1 rows2", [true, false, false, false])]
    {
        for (mode, is_available) in MODES.into_iter().zip(available) {
            let actions = format!("at 1010ms crash {down}\nat 5s restart {down}");
            let mut outcome = writes(&format!("mode={mode}"), &actions);
            let during = outcome.between(2_010, 4_010, acknowledged);
            within(format!("{mode}, {down}"), during, if is_available { 98..=102 } else { 0..=0 });
            within(mode, outcome.between(8_010, 9_010, acknowledged), 50..=50);
            assert_eq!(outcome.promise(), Holds);
        }
    }
}

/// An asynchronous primary has last sent its writes at 2 s. It takes the seven since then with it.
#[test]
fn only_an_asynchronous_failover_loses_writes() {
    for (fault, repair) in [("crash rows0", "restart rows0"), ("isolate rows0", "heal")] {
        for mode in MODES {
            let actions = format!("at 2130ms {fault}\nat 6s {repair}");
            let mut outcome = writes(&format!("mode={mode}"), &actions);
            let during = outcome.between(4_510, 5_510, acknowledged);
            within(
                format!("{mode}, {fault}"),
                during,
                if mode == "sync" { 0..=0 } else { 48..=52 },
            );
            within(mode, outcome.between(8_010, 9_010, acknowledged), 50..=50);
            let outcome = outcome.until(60_000);
            let lost = acknowledged(outcome) as i64 - outcome.fact("audit", "found");
            assert_eq!(outcome.successes("audit"), 1);
            match mode {
                "async" => assert_eq!((outcome.promise(), lost), (Violated, 7), "{fault}"),
                _ => assert!(outcome.promise() == Holds && lost <= 0, "{mode}, {fault}: {lost}"),
            }
        }
    }
}

/// The old primary keeps one load on its side of a partition.
#[test]
fn only_an_asynchronous_store_has_two_primaries() {
    for (mode, sides) in
        MODES.into_iter().zip([[true, true], [false, false], [false, true], [false, true]])
    {
        let mut outcome = start(&format!(
            "load near every 20ms
               do write rows
             load far every 20ms
               do write rows
             store rows replicas=3 mode={mode}
             edge near -> rows timeout=100ms retries=3 backoff=fixed(1ms)
             edge far -> rows timeout=100ms retries=3 backoff=fixed(1ms)
             promise acknowledged writes stay in rows
             at 1010ms partition near rows0 | far rows1 rows2
             at 6s heal
             until 10s"
        ));
        let successes = |it: &Outcome| ["near", "far"].map(|load| it.successes(load));
        let (before, after) = (successes(outcome.until(4_000)), successes(outcome.until(5_900)));
        assert_eq!([0, 1].map(|side| after[side] > before[side]), sides, "{mode}");
        assert_eq!(outcome.until(10_000).promise() == Violated, mode == "async", "{mode}");
    }
}

#[test]
fn who_takes_over_depends_on_the_policy() {
    let regions = "region east\nregion west\ndistance east west 1ms";
    for (settings, action, takes_over) in [
        ("failover=1s", "", true),
        ("failover=10s", "", false),
        ("promote=manual", "", false),
        ("promote=manual", "at 3s promote rows2", true),
        ("promote=any region=east,west,west", regions, true),
        ("promote=region region=east,west,west", regions, false),
        ("promote=region region=east,west,east", regions, true),
    ] {
        let mut outcome = writes(settings, &format!("at 2010ms crash rows0\n{action}"));
        let later = outcome.between(6_010, 7_010, acknowledged);
        assert_eq!(later, if takes_over { 50 } else { 0 }, "{settings} {action}");
    }
}

#[test]
fn all_replicas_have_the_same_log_after_a_failover() {
    for mode in ["async", "sync", "majority"] {
        let actions = "at 2130ms crash rows0\nat 6s restart rows0";
        let mut outcome = writes(&format!("mode={mode}"), actions);
        let outcome = outcome.until(20_000);
        for field in ["term", "log index", "rows written"] {
            let found = ["rows0", "rows1", "rows2"].map(|node| outcome.number(node, field));
            assert!(found[0] > 0 && found == [found[0]; 3], "{mode}, {field}: {found:?}");
        }
    }
}

/// Four faults of random nodes with a prefix, one every 5 s, each for up to 3.5 s.
pub fn faults(prefix: &str, rng: &mut Rng, kinds: [(&str, &str); 2]) -> String {
    let fault = |round: u64| {
        let (node, begin) = (rng.below(3), 1_000 + round * 5_000 + rng.below(1_000));
        let ((fault, repair), end) = (kinds[rng.below(2) as usize], begin + 500 + rng.below(3_000));
        let others = format!("{prefix}{} {prefix}{}", (node + 1) % 3, (node + 2) % 3);
        format!("at {begin}ms {fault}\nat {end}ms {repair}\n")
            .replace("NODE", &format!("{prefix}{node}"))
            .replace("OTHERS", &others)
    };
    (0..4).map(fault).collect()
}

#[test]
fn no_fault_loses_what_a_majority_or_all_have_acknowledged() {
    let mut rng = Rng::stream(Seed(5), Purpose::Faults);
    for seed in 1..=scaled(10) {
        let kinds = [("crash NODE", "restart NODE"), ("isolate NODE", "heal")];
        let actions = faults("posts", &mut rng, kinds);
        for mode in ["sync", "majority", "quorum"] {
            let outcome = run(&format!(
                "load users every 20ms
                   do write posts; read posts
                 store posts replicas=3 mode={mode}
                 edge users -> posts timeout=200ms retries=5
                 promise own writes are read from posts
                 promise acknowledged writes stay in posts
                 network latency=0.2..2ms
                 seed {seed}
                 {actions}
                 until 35s"
            ));
            assert_eq!(outcome.promises(), [Holds, Holds], "{mode}, seed {seed}\n{actions}");
            assert_eq!(outcome.recovery(), Holds, "{mode}, seed {seed}\n{actions}");
            assert!(mode != "quorum" || outcome.failures("users") == 0, "seed {seed}");
        }
    }
}

#[test]
fn a_rejected_write_of_an_old_leader_exercises_the_promise() {
    // The first leader is paused during its only request, so none of its writes is ever committed.
    let outcome = run("load job every 2s
           do worker.run
         service worker replicas=2 leader=1s
           on run: work 700ms; write ledger
         store ledger fencing
         edge job -> worker timeout=1s retries=3
         promise no old leader overwrites ledger
         at 2.1s pause worker0
         at 7s resume worker0
         until 9s");
    assert_eq!(outcome.promise(), Holds);
}

/// Replicas with a leader are paused and cut off at any time. The work goes on, and old leaders write unless the store
/// refuses it.
#[test]
fn only_a_store_with_fencing_refuses_old_leaders() {
    let (mut rng, mut broken) = (Rng::stream(Seed(8), Purpose::Faults), [0, 0]);
    for seed in 1..=scaled(20) {
        let kinds = [("pause NODE", "resume NODE"), ("partition NODE | OTHERS", "heal")];
        let actions = faults("worker", &mut rng, kinds);
        for (fencing, broken) in ["", "fencing"].into_iter().zip(&mut broken) {
            let outcome = run(&format!(
                "load clock every 20ms
                   do worker.run
                 service worker replicas=3 leader=1s
                   on run: work 10ms; write ledger
                 store ledger {fencing}
                 edge clock -> worker timeout=300ms retries=5
                 promise no old leader overwrites ledger
                 seed {seed}
                 {actions}
                 until 30s"
            ));
            *broken += u64::from(outcome.promise() == Violated);
            assert!(outcome.success_rate("clock") > 0.83, "{fencing}, seed {seed}\n{actions}");
        }
    }
    assert!(broken[0] >= scaled(10) && broken[1] == 0, "{broken:?}");
}

/// Each failed write makes the caller try another node as the primary.
#[test]
fn failed_writes_do_not_send_replica_reads_to_a_dead_primary() {
    for (settings, fault) in [
        ("replicas=2", "kill books0"),
        ("replicas=3", "crash books0"),
        ("replicas=2 shards=2", "pause books2"),
    ] {
        let outcome = run(&format!(
            "load librarians every 200ms
               do desk.shelve
             load patrons every 50ms
               do desk.search
             service desk
               on shelve: write books 1
               on search: read books from replica
             store books like=postgres {settings}
             edge desk -> books timeout=300ms
             at 2s {fault}
             until 8s"
        ));
        assert!(outcome.failures("librarians") > 5, "{settings}");
        assert_eq!(outcome.failures("patrons"), 0, "{settings}");
    }
}
