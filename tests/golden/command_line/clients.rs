//! What clients saw: commands report it before the verdicts, also where the pattern promises nothing.

use crate::common::has;
use crate::common::program::{out, printed};
use serde_json::{Value, json};

/// Of four records, two are sent into a cut link, and the last is still in flight at the end.
const FIRE_AND_FORGET: &str = "\
faultline 1
pattern kafka acks=0 consumers=0 every=0ms
network latency=10ms
at 0.5s input p0 send
at 0.9s cut p0>b0
at 1s input p0 send
at 1.1s input p0 send
at 1.5s heal
at 4.995s input p0 send
until 5s
";
const LOSS: &str = "2 acknowledged records were lost";
const COUNT: &str = "2 acknowledged records lost, as acks=0 allows";

#[track_caller]
fn assert_reports(scenario: &str, words: &str) {
    let (_, text, error) = printed(&["check", "-"], &format!("faultline 1\npattern {scenario}\n"));
    assert!(
        text.lines().any(|line| line.starts_with("-: clients: ") && line.contains(words)),
        "{text}{error}"
    );
}

#[test]
fn an_allowed_loss_comes_before_the_verdicts() {
    let checked = out(&["check", "-"], FIRE_AND_FORGET);
    assert!(checked.starts_with(&format!("-: {LOSS}\n-: clients: {COUNT}\n")), "{checked}");
    has(&out(&["run", "-"], FIRE_AND_FORGET), &format!("\n\n{LOSS}\nclients: {COUNT}\n"));
    assert!(out(&["export", "-", "--as", "svg"], FIRE_AND_FORGET).contains(LOSS));
}

#[test]
fn json_has_the_counts() {
    let lost = json!({"harm": "lost", "count": 2, "partial": false, "noun": "record", "verb": "lost", "allowed_by": "acks=0"});
    for command in ["check", "run"] {
        let rows = out(&[command, "-", "--json"], FIRE_AND_FORGET);
        let last: Value = serde_json::from_str(rows.lines().last().unwrap()).unwrap();
        assert_eq!(last["clients"]["counts"][0], lost);
    }
}

#[test]
fn a_store_that_is_down_is_not_said_to_have_lost_nothing() {
    let written = "write-ahead-log every=0ms\nat 1s input c0 put x=1";
    assert_reports(&format!("{written}\nuntil 3s"), "no acknowledged writes lost");
    assert_reports(
        "replication mode=async\nat 2s crash n1\nat 3s crash m0 n0\nuntil 4s",
        "acknowledged writes lost: unknown",
    );
}

#[test]
fn jobs_that_are_due_while_no_instance_runs_are_skipped() {
    let election = "db-lock-election instances=1";
    assert_reports(&format!("{election}\nuntil 30s"), "no jobs skipped");
    assert_reports(
        &format!("{election}\nat 7s crash i0\nat 21s restart i0\nuntil 30s"),
        "2 jobs skipped",
    );
}

#[test]
fn being_sold_out_is_no_outage_and_a_transaction_is_one_request() {
    assert_reports("tcc\nuntil 12s", "longest wait for a success");
    assert_reports("two-phase-commit\nuntil 12s", " 60 requests");
}

/// Both clients read x=10, and then write x.
const TWO_UPDATES: &str = "every=0ms
at 0.5s input d0 load x=10
at 1s input c0 get x, put x=11, commit
at 1.05s input c1 get x, put x=12, commit
until 3s";

/// The later write has the lower timestamp.
const SKEWED_WRITES: &str = "every=0ms
at 0s clock n0 offset=+900ms
at 1s input n0 write
at 1.5s input n1 write
at 4s input n1 write
until 5s";

#[test]
fn lost_updates_are_counted() {
    assert_reports(&format!("isolation {TWO_UPDATES}"), "1 acknowledged update lost");
    assert_reports(
        &format!("isolation level=snapshot {TWO_UPDATES}"),
        "no acknowledged updates lost",
    );
    let atomic = TWO_UPDATES
        .replace("get x, put x=11", "add 1 to x")
        .replace("get x, put x=12", "add 2 to x");
    assert_reports(&format!("isolation {atomic}"), "no acknowledged updates lost");

    let transfers = "at 1s input c0 move 20 a0 a1\nat 1s input c1 move 30 a0 a2\nuntil 3s";
    assert_reports(&format!("strong every=0ms\n{transfers}"), "no acknowledged updates lost");
    assert_reports(
        &format!("strong every=0ms\nwithout locks\n{transfers}"),
        "1 acknowledged update lost",
    );
}

#[test]
fn a_write_that_loses_to_an_older_one_is_counted_even_if_another_follows() {
    assert_reports(&format!("clocks clock=wall {SKEWED_WRITES}"), "1 acknowledged write lost");
    assert_reports(&format!("clocks clock=hybrid {SKEWED_WRITES}"), "no acknowledged writes lost");

    let reused = "at 1s input n0 write\nat 2s input n1 write\nat 2.005s wipe n0\nat 2.5s restart n0\nat 4s input n0 write";
    assert_reports(&format!("clocks every=0ms\n{reused}\nuntil 5s"), "no acknowledged writes lost");

    let writes = "every=0ms\nat 0.5s cut n0-n2\nat 0.5s cut n1-n2\nat 1s input c1 put x=1\nat 1.2s input c1 put x=2\n\
                  at 2s input c0 put x=3\nat 3s heal\nat 5s input c0 put x=4\nuntil 6s";
    assert_reports(&format!("cap nodes=3 clients=2 mode=ap {writes}"), "1 acknowledged write lost");
    assert_reports(
        &format!("cap nodes=3 clients=2 mode=cp {writes}"),
        "no acknowledged writes lost",
    );
}

#[test]
fn what_a_crash_keeps_and_a_lost_disk_does_not_is_counted() {
    for (pattern, input, nodes, noun) in [
        ("quorum nodes=3 request_every=0ms", "c0 put x=1", "n0 n1 n2", "write"),
        ("isolation every=0ms", "c0 put x=1, commit", "d0", "commit"),
        ("two-phase-commit request_every=0ms", "c0 begin a", "p0", "write"),
        ("three-phase-commit participants=2 every=0ms", "k0 begin", "k0 p0 p1", "commit"),
        ("tcc every=0ms", "k0 book", "s1", "trip"),
    ] {
        for (fault, count) in [("crash", "no"), ("wipe", "1")] {
            assert_reports(
                &format!("{pattern}\nat 1s input {input}\nat 3s {fault} {nodes}\nuntil 4s"),
                &format!("{count} acknowledged {noun}"),
            );
        }
    }
}

#[test]
fn a_property_gets_no_tick_beside_the_harm_that_it_denies() {
    for (property, pattern, steps, harm) in [
        (
            "effect-first",
            "delivery",
            "input p0 publish; wipe p0 b0; restart p0 b0; input p0 publish; heal",
            "1 acknowledged message lost",
        ),
        (
            "weak-acks-lose",
            "kafka acks=0 consumers=0",
            "input p0 send; wipe p0; restart p0; cut p0>b0; input p0 send",
            "1 acknowledged record lost",
        ),
        (
            "weak-acks-lose",
            "kafka acks=0 consumers=0 session=60s",
            "input p0 send; cut p0>b0; input p0 send",
            "1 acknowledged record lost",
        ),
        (
            "at-most-once-loses",
            "delivery mode=at-most-once",
            "input p0 publish; wipe d0; restart d0",
            "1 acknowledged message lost",
        ),
        (
            "fresh-reads",
            "cache-invalidation",
            "input c1 write; input c0 write; wipe c1; restart c1; input c1 write; input c0 read",
            "1 stale read",
        ),
        (
            "fresh-reads",
            "cache-invalidation",
            "input c0 write; input c0 write; input c0 read; wipe d0; restart d0; input c0 write; input c0 read",
            "1 stale read",
        ),
        (
            "converges",
            "clocks nodes=2",
            "input n1 write; cut n0-n1; input n0 write; wipe n0; restart n0; heal",
            "1 acknowledged write lost",
        ),
        (
            "reported",
            "tcc",
            "input k0 book; wipe k0; restart k0; input k0 book",
            "1 acknowledged trip lost",
        ),
    ] {
        let actions: Vec<String> = steps
            .split("; ")
            .zip(1..)
            .map(|(step, second)| format!("at {second}s {step}"))
            .collect();
        let scenario =
            format!("{pattern} every=0ms\n{}\nuntil {}s", actions.join("\n"), actions.len() + 1);
        assert_reports(&scenario, harm);

        let (_, text, _) =
            printed(&["check", "-", "--json"], &format!("faultline 1\npattern {scenario}\n"));
        let report: Value = serde_json::from_str(&text).unwrap();
        let found =
            report["properties"].as_array().unwrap().iter().find(|found| found["id"] == property);
        assert_ne!(found.unwrap()["result"].as_str().unwrap(), "holds", "{scenario}");
    }
}

fn history(scenario: &str) -> String {
    out(&["export", "-", "--as", "jepsen"], &format!("faultline 1\npattern {scenario}\n"))
}

#[test]
fn a_checker_finds_the_harm_in_the_exported_history() {
    for (level, status) in [("read-committed", 1), ("serializable", 0)] {
        let history = history(&format!("isolation level={level} {TWO_UPDATES}"));
        has(&history, ":type :ok, :f :txn, :value [[:r :x 10] [:w :x 11]]");
        assert_eq!(
            printed(&["check-history", "-", "--model", "rw-register"], &history).0,
            Some(status)
        );
        let by_search = ["linearizable", "-", "--model", "multi-register", "--format", "edn"];
        assert_eq!(printed(&by_search, &history).0, Some(status));
    }
    for (clock, status) in [("wall", 1), ("hybrid", 0)] {
        let history = history(&format!("clocks clock={clock} {SKEWED_WRITES}"));
        assert_eq!(
            printed(&["linearizable", "-", "--model", "register", "--format", "edn"], &history).0,
            Some(status)
        );
    }
}

#[test]
fn the_checkers_accept_the_export_of_a_sound_run_without_options() {
    let linearizable = |model| vec!["linearizable", "-", "--format", "edn", "--model", model];
    for (scenario, checker) in [
        (
            "raft nodes=3 request_every=0ms\nat 1s input c0 get x\nat 2s input c0 put x=1",
            linearizable("kv"),
        ),
        ("sharding", linearizable("kv")),
        ("raft-kv-shards", linearizable("kv")),
        ("fencing", linearizable("mutex")),
        ("outbox", linearizable("set")),
        ("cqrs read_models=0", vec!["check-history", "-", "--model", "counter"]),
        ("isolation level=serializable", linearizable("multi-register")),
    ] {
        out(&checker, &history(&format!("{scenario}\nuntil 8s")));
    }
}

#[test]
fn the_history_of_kafka_has_what_consumers_processed() {
    let history = history("kafka every=0ms\nat 1s input p0 send\nat 2s input p0 send\nuntil 6s");
    assert_eq!(history.matches(":type :ok, :f :dequeue").count(), 2, "{history}");
    out(&["linearizable", "-", "--model", "queue", "--format", "edn"], &history);
}
