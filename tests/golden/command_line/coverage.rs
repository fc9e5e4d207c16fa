//! What `search` says that it covered, and how it adapts to long timeouts.

use serde_json::Value;

use crate::common::program::{json_rows, out, printed};

const LOSSY: &str = "faultline 1\npattern replication mode=async\n";
const SLOW: &str = "faultline 1\npattern replication heartbeat=10s\nwithout wait-for-replica\n";

/// The rows of a search with 40 seeds. The last is its coverage.
fn rows(flags: &[&str], scenario: &str) -> Vec<Value> {
    let search = ["search", "-", "--seeds", "40", "--all", "--json", "--coverage"];
    let (_, lines, _) = printed(&[&search, flags].concat(), scenario);
    json_rows(&lines)
}

fn durability(rows: &[Value], column: &str) -> u64 {
    let properties = rows.last().and_then(|row| row["properties"].as_array()).expect("coverage");
    let row = properties.iter().find(|row| row["id"] == "async-durability");
    row.and_then(|row| row[column].as_u64()).expect("a count")
}

#[test]
fn what_is_excused_is_what_a_search_for_it_finds() {
    let all = rows(&[], LOSSY);
    let sought = rows(&["--property", "async-durability"], LOSSY);
    let findings = sought.len() as u64 - 1;
    assert!(all.len() == 1 && findings > 0);
    assert_eq!([durability(&all, "broken"), durability(&all, "excused")], [findings; 2]);
    assert_eq!([durability(&sought, "broken"), durability(&sought, "excused")], [findings, 0]);

    let shards =
        ["1/2", "2/2"].map(|shard| durability(&rows(&["--shard", shard], LOSSY), "exercised"));
    assert_eq!(shards.iter().sum::<u64>(), durability(&all, "exercised"));
}

#[test]
fn lost_records_are_never_a_bare_pass() {
    for scenario in [LOSSY, "faultline 1\npattern kafka acks=0\n"] {
        let text = out(&["search", "-", "--seeds", "30"], scenario);
        assert!(!text.contains("no violation") && text.contains(" lost"), "{text}");
        let (_, findings, warnings) =
            printed(&["search", "-", "--seeds", "30", "--json"], scenario);
        assert!(findings.is_empty() && warnings.contains(" lost"), "{warnings}");
    }
}

#[test]
fn faults_outlast_a_long_heartbeat() {
    let (status, found, _) = printed(&["search", "-", "--seeds", "100", "--no-shrink"], SLOW);
    assert!(status == Some(1) && found.starts_with("# acknowledged-stay is violated"), "{found}");
    assert_eq!(printed(&["check", "-"], &found).0, Some(1));
}

#[test]
fn runs_that_are_too_short_say_what_they_missed() {
    let text = out(&["search", "-", "--seeds", "10", "--for", "10s", "--faults", "loss"], SLOW);
    assert!(text.contains("Runs of 10s may be too short for heartbeat=10s."), "{text}");
    assert!(text.contains("acknowledged-stay was never exercised"), "{text}");
    assert!(!text.starts_with("no violation in"), "{text}");
}

#[test]
fn only_long_timeouts_stretch_schedules() {
    let design = "design\nload users open 1/s\n  do api.ask\nservice api\n  on ask: read db\nstore db replicas=3";
    for (pattern, length) in [
        ("replication", None),
        ("replication heartbeat=50ms", None),
        ("circuit-breaker", None),
        ("idempotency key_ttl=48h", None),
        (design, None),
        ("replication misses=12", Some("40s")),
        ("replication heartbeat=1s misses=6", Some("100s")),
        ("raft election_timeout=1..3s", Some("100s")),
        (&format!("{design} failover=30s"), Some("300s")),
    ] {
        let (_, text, _) = printed(
            &["search", "-", "--seeds", "1", "--all"],
            &format!("faultline 3\npattern {pattern}\n"),
        );
        assert!(text.contains("exercised"), "{pattern}: {text}");
        let stated =
            text.split_once("schedule lasts ").and_then(|(_, rest)| rest.split(',').next());
        assert_eq!(stated, length, "{pattern}");
    }
}
