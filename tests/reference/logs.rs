//! The figures of logs and ballots mark the evidence of a violation, and only where there is one.

use crate::common::{pattern, stories, story};
use faultline::scenario::Scenario;

/// A pattern, the beginning of a story's title, and a label in the figure at its last note.
const EVIDENCE: [(&str, &str, &str); 14] = [
    ("raft", "Split brain", "x=1 and x=2 both committed"),
    ("raft", "Figure 8", "committed x=2 lost"),
    ("raft", "Stale read", "stale read: x=1"),
    ("multi-paxos", "Without no-ops", "gap blocks execution"),
    ("multi-paxos", "Without adoption", "x=1 and x=2 both decided"),
    ("kraft", "A consumer goes back", "fenced broker serves: epoch 1 after 2"),
    ("raft-kv-shards", "Sessions left behind", "1 appended twice"),
    ("raft-kv-shards", "No freeze", "acknowledged 2 lost"),
    ("session", "Stale read", "own write missed"),
    ("session", "Monotonic reads", "seen, then missed"),
    ("paxos", "Without adoption", "B chosen too"),
    ("paxos", "Without majorities", "no majority"),
    ("split-brain", "No quorum", "v3 committed twice"),
    ("bully", "Split brain", "n2 leads too"),
];

/// The data of a story's figure at its last note.
fn figure(story: &Scenario) -> String {
    let mut sim = story.start().expect("the story starts");
    sim.illustrate().expect("the story can be drawn");
    sim.seek(story.notes.last().expect("it has notes").at).expect("the story ends");
    format!("{:?}", sim.figure().expect("it has a figure").panels)
}

#[test]
fn the_evidence_is_marked_and_goes_when_the_safeguard_is_on() {
    for (id, title, label) in EVIDENCE {
        let mut story = story(id, title);
        let broken = figure(&story);
        assert!(broken.contains(label) && broken.contains("Violation"), "{id}, {title}: {broken}");
        story.setup.without.clear();
        assert!(!figure(&story).contains("Violation"), "{id}, {title}, with the safeguard");
    }
}

#[test]
fn correct_logs_show_no_violation() {
    for id in ["raft", "multi-paxos", "raft-kv-shards", "session", "paxos", "split-brain"] {
        for story in stories(pattern(id)).iter().filter(|it| it.setup.without.is_empty()) {
            assert!(!figure(story).contains("Violation"), "{id}, {}", story.title);
        }
    }
}
