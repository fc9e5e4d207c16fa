//! The figures of locks, elections and failure detectors show the evidence of a failure, and only of a failure.

use faultline::catalogue::ALL;
use scenario::stories::{attributes, stories};
use view::figure::{describe, draw};

/// A pattern, the story in which it breaks, what its figure says then, and the story in which that is prevented.
const EVIDENCE: [(&str, &str, &str, &str); 14] = [
    ("fencing", "late-write", "stale token 1 accepted", "late-write-rejected"),
    ("lease", "clock-drift", "two holders", "drift-margin"),
    ("redis-lock", "lost-update", "lost update", "late-write-rejected"),
    ("redlock", "clock-jump", "expired early", "monotonic-clock"),
    ("db-lock-election", "stored-twice", "job 1 stored twice", "stale-result-rejected"),
    ("etcd-election", "two-leaders", "leads without the key", "steps-down"),
    ("zookeeper-election", "herd-effect", "woken in vain", "failover"),
    ("service-discovery", "no-drain", "call lost", "graceful-shutdown"),
    ("heartbeat", "flapping", "wrongly declared dead", "hysteresis"),
    ("phi-accrual", "false-positive", "false positive", "tolerant"),
    ("swim", "false-positive", "wrongly declared dead", "refutation"),
    ("split-brain", "no-quorum", "committed twice", "quorum"),
    ("kraft", "stale-leader", "stale read: epoch 1 after 2", "leader-epoch"),
    ("raft-kv-shards", "applied-twice", "again", "retry-once"),
];

/// The text equivalent of the figure at the last note of a story.
fn figure(pattern: &str, story: &str) -> String {
    let doc = ALL.iter().find(|it| it.info.id == pattern).expect("the pattern exists").info.doc;
    let index = attributes(doc).iter().position(|it| it.id == story).expect("the story exists");
    let story = stories(doc, ALL).nth(index).unwrap().unwrap();
    let mut sim = story.start().unwrap();
    sim.illustrate().and_then(|()| sim.seek(story.notes.last().unwrap().at)).unwrap();
    let items = draw(&sim.figure().unwrap(), &sim.frame(), (480.0, 480.0));
    describe(&items).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_failure_is_marked_and_its_remedy_is_not() {
    for (pattern, breaks, evidence, prevented) in EVIDENCE {
        let (broken, fine) = (figure(pattern, breaks), figure(pattern, prevented));
        assert!(broken.contains(evidence), "{pattern}/{breaks}:\n{broken}");
        assert!(!fine.contains(evidence), "{pattern}/{prevented}:\n{fine}");
    }
}
