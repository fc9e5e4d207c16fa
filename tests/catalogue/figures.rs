//! Figures mark the evidence of a failure, only of a failure, and explain partitions that no story has.

use crate::common::{pattern, scenario, stories};
use faultline::catalogue::ALL;
use faultline::kernel::time::Time;
use faultline::scenario::Scenario;
use faultline::view::drawing::{Colour, Element};
use faultline::view::figure::{SMALLEST, defects, draw};
use scenario::stories::{Attributes, StoryRole, attributes};

/// A pattern, a story in which it fails, and what its figure says at the last note.
const EVIDENCE: &[(&str, &str, &str)] = &[
    ("bulkhead", "shared-pool", "payments rejected"),
    ("bully", "two-leaders", "n2 leads too"),
    ("cache-invalidation", "lagging-replica", "stale v1 forever"),
    ("cache-invalidation", "stale-set", "stale v1 forever"),
    ("cap", "ap", "stale read: 100, not 30"),
    ("cascading-failure", "cascade", "pages rejected"),
    ("causal", "reply-first", "b1 before its cause, a1"),
    ("circuit-breaker", "no-breaker", "pages rejected"),
    ("circuit-breaker", "late-success", "late success"),
    ("circuit-breaker", "half-open-forever", "after a failed probe"),
    ("circuit-breaker", "queued-twice", "executed twice"),
    ("clocks", "duplicate-id", "1000-0-0 issued twice"),
    ("clocks", "fast-clock", "b1 is later, but loses to a1"),
    ("clocks", "no-commit-wait", "b1: later, but stamped 1.11s"),
    ("cqrs", "lost-event", "never arrived"),
    ("crdt", "lost-increment", "2 increments counted as 1"),
    ("db-lock-election", "stored-twice", "job 1 stored twice"),
    ("db-lock-election", "two-assigners", "processed twice"),
    ("delivery", "at-least-once", "applied twice"),
    ("etcd-election", "two-leaders", "leads without the key"),
    ("event-sourcing", "lost-update", "lost update"),
    ("eventual", "diverged", "never gets the lost write"),
    ("eventual", "write-then-publish", "never published"),
    ("fencing", "late-write", "stale token 1 accepted"),
    ("heartbeat", "flapping", "wrongly declared dead"),
    ("idempotency", "charged-twice", "charged twice"),
    ("isolation", "dirty-read", "aborted read (G1a)"),
    ("isolation", "lost-update", "lost update (P4)"),
    ("isolation", "phantom", "phantom (PMP)"),
    ("isolation", "read-only-anomaly", "read-only anomaly"),
    ("isolation", "read-skew", "read skew (G-single)"),
    ("isolation", "write-skew", "write skew (G2-item)"),
    ("kafka", "acks-1", "acknowledged m2 lost"),
    ("kafka", "at-least-once", "read twice"),
    ("kafka", "rebalance-loop", "rebalance loop"),
    ("kraft", "stale-leader", "stale read: epoch 1 after 2"),
    ("lease", "clock-drift", "two holders"),
    ("lease", "clock-skew", "two holders"),
    ("load-balancer", "slow-server", "traffic, 13 timed out"),
    ("multi-paxos", "log-gap", "gap blocks execution"),
    ("multi-paxos", "no-adoption", "x=1 and x=2 both decided"),
    ("outbox", "dual-write", "committed without an event"),
    ("paxos", "no-majority", "no majority"),
    ("paxos", "two-values", "B chosen too"),
    ("phi-accrual", "false-positive", "false positive"),
    ("quorum", "back-in-time", "stale read: it misses x=2"),
    ("quorum", "resurrection", "deleted x=1 is back"),
    ("quorum", "stale-read", "no overlap: stale read"),
    ("raft", "deferred-fsync", "committed x=1 lost"),
    ("raft", "figure-8", "committed x=2 lost"),
    ("raft", "split-brain", "x=1 and x=2 both committed"),
    ("raft", "stale-read", "stale read: x=1"),
    ("raft-kv-shards", "applied-twice", "1 appended twice"),
    ("raft-kv-shards", "no-freeze", "acknowledged 2 lost"),
    ("rate-limiter", "window-boundary", "20 admitted in 150ms"),
    ("redis-lock", "lost-update", "lost update"),
    ("redlock", "clock-jump", "expired early"),
    ("replication", "lost-write", "acknowledged a1 lost"),
    ("retry", "retry-storm", "retry storm"),
    ("retry", "amplification", "27 requests for one call"),
    ("saga-choreography", "missing-subscription", "never undone: payment"),
    ("saga-orchestration", "forgotten-saga", "Half done forever"),
    ("service-discovery", "no-drain", "call lost"),
    ("service-discovery", "no-health-check", "still lists instance 1 since"),
    ("service-discovery", "random-choice", "out of turn"),
    ("session", "back-in-time", "seen, then missed"),
    ("session", "vanishing-edit", "own write missed"),
    ("sharding", "mod-n", "moved needlessly"),
    ("sharding", "negative-index", "a has no shard"),
    ("split-brain", "no-quorum", "v3 committed twice"),
    ("strong", "lost-update", "70 overwrote 80"),
    ("swim", "false-positive", "wrongly declared dead"),
    ("tcc", "late-try", "Reserved for a cancelled trip"),
    ("three-phase-commit", "partition", "some committed, others aborted"),
    ("timeout", "no-timeouts", "still blocked"),
    ("timeout", "no-cancellation", "still blocked"),
    ("tracing", "lost-context", "separate trace"),
    ("two-phase-commit", "blocked", "the locks stay held"),
    ("two-phase-commit", "no-decision", "never decides"),
    ("write-ahead-log", "fsyncgate", "acknowledged x=1 lost"),
    ("write-ahead-log", "lost-write", "acknowledged b=2 lost"),
    ("write-ahead-log", "torn-write", "garbage: b=930"),
    ("zookeeper-election", "herd-effect", "woken in vain"),
];

/// Patterns whose remedy limits the harm of a fault that is still marked, such as two holders of a lock.
const MITIGATED: [&str; 5] =
    ["bully", "db-lock-election", "fencing", "redis-lock", "service-discovery"];

/// What a figure shows.
struct Shown {
    sentence: String,
    /// Its descriptions and its texts.
    words: String,
    /// Whether anything but a legend has the colour of a violation.
    is_marked: bool,
}

fn shown(scenario: &Scenario, at: Time) -> Shown {
    let mut sim = scenario.start().expect("the scenario starts");
    sim.illustrate().and_then(|()| sim.seek(at)).expect("the time is within the run");
    let figure = sim.figure().expect("the pattern has a figure");
    let mut shown =
        Shown { sentence: figure.sentence.clone(), words: String::new(), is_marked: false };
    let items = draw(&figure, &sim.frame(), (480.0, 480.0));
    for item in items.iter().filter(|it| !it.key.ends_with("legend")) {
        shown.words.extend([item.description.as_str(), "\n"]);
        for element in &item.elements {
            if let Element::Text(it) = element {
                shown.words.extend([it.text.as_str(), "\n"]);
            }
            shown.is_marked |= format!("{element:?}").contains(&format!("{:?}", Colour::Violation));
        }
    }
    shown
}

fn at_last_note(story: &Scenario) -> Shown {
    shown(story, story.notes.last().expect("the story has notes").at)
}

/// The stories of a pattern, with their attributes.
fn all_stories(id: &str) -> Vec<(Attributes<'static>, Scenario)> {
    attributes(pattern(id).info.doc).into_iter().zip(stories(pattern(id))).collect()
}

#[test]
fn the_main_failure_of_every_pattern_is_listed() {
    for id in ALL.iter().filter(|it| it.editor.is_none()).map(|it| it.info.id) {
        let all = attributes(pattern(id).info.doc);
        let breaks = all.iter().find(|it| it.role == Some(StoryRole::Breaks)).expect("one breaks");
        assert!(EVIDENCE.iter().any(|it| (it.0, it.1) == (id, breaks.id)), "{id}/{}", breaks.id);
    }
}

#[test]
fn a_failure_is_marked_and_its_remedies_are_not() {
    for &(id, story, evidence) in EVIDENCE {
        let all = all_stories(id);
        let (marks, failure) = all.iter().find(|it| it.0.id == story).expect("the story exists");
        let Shown { words, is_marked, .. } = at_last_note(failure);
        assert!(is_marked && words.contains(evidence), "{id}/{story}:\n{words}");
        let is_remedy = |it: &Attributes| match it.role {
            Some(StoryRole::Works) => true,
            Some(StoryRole::Fixed) if marks.role == Some(StoryRole::Breaks) => true,
            _ => marks.fix == Some(it.id),
        };
        for (other, remedy) in all.iter().filter(|it| is_remedy(&it.0)) {
            let Shown { words, is_marked, .. } = at_last_note(remedy);
            let may_be_marked = MITIGATED.contains(&id) && other.role != Some(StoryRole::Works);
            assert!(!words.contains(evidence), "{id}/{}:\n{words}", other.id);
            assert!(may_be_marked || !is_marked, "{id}/{} is marked:\n{words}", other.id);
        }
    }
}

#[test]
fn a_mark_comes_and_goes_with_a_safeguard() {
    let logs = ["raft", "multi-paxos", "raft-kv-shards", "session", "paxos", "split-brain"];
    for &(id, story, _) in EVIDENCE.iter().filter(|it| logs.contains(&it.0) || it.0 == "kraft") {
        let (_, mut guarded) =
            all_stories(id).into_iter().find(|it| it.0.id == story).expect("it exists");
        guarded.setup.without.clear();
        assert!(!at_last_note(&guarded).is_marked, "{id}/{story} with its safeguards");
    }
    for id in logs {
        for (marks, story) in all_stories(id).iter().filter(|it| it.1.setup.without.is_empty()) {
            // No safeguard helps against a fault outside the fault model.
            let is_beyond = (id, marks.id) == ("raft", "bit-flip");
            assert_eq!(at_last_note(story).is_marked, is_beyond, "{id}/{}", marks.id);
        }
    }
    let commits = ["two-phase-commit", "three-phase-commit", "tcc"];
    let flows = ["saga-orchestration", "saga-choreography", "outbox", "delivery", "cqrs"];
    for id in commits.into_iter().chain(flows) {
        for (marks, story) in all_stories(id).iter().filter(|it| !it.1.setup.without.is_empty()) {
            assert!(at_last_note(story).is_marked, "{id}/{}", marks.id);
        }
    }
}

#[test]
fn a_partition_is_explained() {
    for (id, sides, words) in [
        ("bulkhead", "d1 | a0", "d1 is unreachable"),
        ("cache-invalidation", "c0 | k0", "its reads bypass the cache"),
        ("cascading-failure", "c0 | b0", "c0 is unreachable"),
        ("causal", "n1 | n0 n2", "n0 cannot reach n1"),
        ("circuit-breaker", "d0 | a0", "d0 is unreachable"),
        ("clocks", "n1 | n0 n2", "n0 cannot reach n1"),
        ("cqrs", "r0 c1 | w0 c0", "serves stale rows"),
        ("idempotency", "d0 | a0 c0", "a0 cannot reach d0"),
        ("kafka", "b0 | c0 b1 b2", "b0 still believes it is the leader"),
        ("load-balancer", "s2 | b0", "s2 missed a health check"),
        ("rate-limiter", "r0 | e0", "fails closed"),
        ("replication", "n0 | m0 n1 n2", "n0 still believes it is the primary"),
        ("retry", "c1 | s0", "c1 is cut off from s0"),
        ("timeout", "b0 | p0", "b0 is unreachable"),
        ("tracing", "d0 | u0", "d0 is unreachable"),
    ] {
        let cut = scenario(&format!("pattern {id}\nat 1s partition {sides}\nuntil 3s"));
        let sentence = shown(&cut, Time(2_500_000)).sentence;
        assert!(sentence.contains(words), "{id}: {sentence}");
    }
}

#[test]
fn the_breaker_is_drawn_after_its_caller_has_lost_the_disk() {
    let text = "faultline 1\npattern circuit-breaker every=80ms orders=60% patience=1s threads=8 queue=2 \
        timeout=500ms failures=3 window=32 slow_call=300ms reset=200ms probes=13 workers=4 \
        service=5..20ms slow_service=2s min_calls=2\nseed li\n\
        at 1.007363s crash d0\nat 1.584501s crash a0\nat 2.132182s restart a0\n\
        at 2.231571s restart d0\nat 3.226289s wipe a0\nat 3.773961s restart a0\nuntil 10s\n";
    let run = scenario(text);
    let words = shown(&run, run.until).words;
    assert!(words.contains("closed since 3.773 s") && !words.contains("extra probes"), "{words}");
}

#[test]
fn the_caller_is_out_of_threads_only_while_all_are_busy() {
    for fault in ["", "at 1.5s crash a0", "at 1.5s input d0 recover"] {
        let run = scenario(&format!(
            "pattern circuit-breaker users=20 every=50ms threads=40 timeout=1s reset=3s slow_service=3s\n\
             seed 3\nat 0.5s input d0 slow\n{fault}\nuntil 2.3s"
        ));
        let claims = |at: Time, end: &str| {
            let words = shown(&run, at).words;
            let band = words.lines().rfind(|line| line.starts_with("out of threads from"));
            [words.contains("no thread left"), band.expect(&words).contains(end)]
        };
        assert_eq!(claims(Time(1_400_000), "to 1.400 s"), [true; 2], "{fault}");
        assert_eq!(claims(run.until, "to 2.300 s"), [false; 2], "{fault}");
    }
}

#[test]
fn a_cache_serves_a_stale_value_only_if_a_client_can_read_it() {
    for (fault, later, words) in [
        ("partition k0 | d0 c0 c1", "", "but no client reaches it"),
        ("partition k0 c1 | d0 c0", "", "serves stale v1"),
        ("partition k0 c1 | d0 c0", "at 2s crash c1", "but no client reaches it"),
        ("pause k0", "", "but it is paused"),
    ] {
        let run = scenario(&format!(
            "pattern cache-invalidation clients=2 every=0ms\nat 0.2s input c1 read\n\
             at 1s {fault}\nat 1.2s input c0 write\n{later}\nuntil 2.4s"
        ));
        let sentence = shown(&run, run.until).sentence;
        assert!(sentence.contains(words), "{fault}: {sentence}");
    }
}

#[test]
fn the_label_of_a_threshold_avoids_an_outage() {
    for (burst, crash) in (1..=12).flat_map(|burst| [2_000, 2_700, 2_900].map(|at| (burst, at))) {
        let run = scenario(&format!(
            "pattern rate-limiter clients=1 every=2s limit=1 window=470ms burst={burst}\n\
             without burst-cap\nat {crash}ms crash t0\nuntil 3333ms"
        ));
        let mut sim = run.start().unwrap();
        sim.illustrate().and_then(|()| sim.seek(run.until)).unwrap();
        let items = draw(&sim.figure().unwrap(), &sim.frame(), SMALLEST);
        assert_eq!(defects::first(&items, SMALLEST), None, "{run}");
    }
}
