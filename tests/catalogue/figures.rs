//! Figures mark the evidence of a failure, only of a failure, and explain partitions that no story has.

use crate::common::{pattern, scenario, stories};
use catalogue::ALL;
use kernel::time::Time;
use run::Sim;
use scenario::Scenario;
use scenario::stories::{Attributes, StoryRole, attributes};
use view::drawing::{Colour, Element};
use view::figure::{SMALLEST, defects, draw};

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
    ("paxos", "duel", "nothing chosen in"),
    ("paxos", "no-majority", "no majority"),
    ("paxos", "two-values", "B chosen too"),
    ("phi-accrual", "false-positive", "false positive"),
    ("phi-accrual", "outage-learned", "has learned to wait"),
    ("quorum", "back-in-time", "stale read: it misses x=2"),
    ("quorum", "resurrection", "deleted x=1 is back"),
    ("quorum", "stale-read", "no overlap: stale read"),
    ("raft", "deferred-fsync", "committed x=1 lost"),
    ("raft", "figure-8", "committed x=2 lost"),
    ("raft", "skipped-pre-vote", "n0 deposed needlessly"),
    ("raft", "split-brain", "x=1 and x=2 both committed"),
    ("raft", "stale-read", "stale read: x=1"),
    ("raft-kv-shards", "applied-twice", "1 appended twice"),
    ("raft-kv-shards", "no-freeze", "acknowledged 2 lost"),
    ("rate-limiter", "window-boundary", "20 admitted in 150ms"),
    ("redis-lock", "lost-update", "lost update"),
    ("redis-lock", "no-ttl", "never expires"),
    ("redlock", "clock-jump", "expired early"),
    ("replication", "lost-write", "acknowledged a1 lost"),
    ("replication", "stale-read", "missed a1"),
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
    ("two-phase-commit", "blocked", "locks stay held"),
    ("two-phase-commit", "no-decision", "never decides"),
    ("write-ahead-log", "fsyncgate", "acknowledged x=1 lost"),
    ("write-ahead-log", "lost-write", "acknowledged b=2 lost"),
    ("write-ahead-log", "torn-write", "garbage: b=930"),
    ("zookeeper-election", "herd-effect", "woken in vain"),
];

/// A pattern, a story in which it fails, and the cause that its figure names at the last note.
const CAUSES: &[(&str, &str, &str)] = &[
    ("kafka", "acks-1", "m2 was acknowledged with 1 of 3 copies (acks=1)"),
    ("kafka", "acks-0", "expects no response"),
    ("kafka", "at-least-once", "wrote r1 without committing its offset"),
    ("kafka", "consumer-rewinds", "with 1 of 2 copies"),
    ("kafka", "isr-of-one", "broker 0 lost its disk"),
    ("kafka", "power-failure", "before it had flushed m2"),
    ("kafka", "rebalance-loop", "takes 900ms, but the poll interval allows only 700ms"),
    ("kafka", "retries", "does not check sequence numbers"),
    ("kafka", "stale-generation", "a commit from an old generation"),
    ("kafka", "truncation", "broker 1 truncated m2"),
    ("kafka", "unclean-election", "broker 1 was elected from outside the ISR"),
    ("kafka", "weak-acks-order", "sent m1 again, and only acks=all"),
    ("kafka", "weak-acks-retry", "sent m1 again, and only acks=all"),
    ("outbox", "dual-write", "crashed between the two writes"),
    ("outbox", "late-check-back", "“7 placed” was still a half message"),
    ("outbox", "no-inbox", "keeps no inbox"),
    ("outbox", "phantom-event", "published the event first"),
    ("outbox", "reordered", "before the broker had acknowledged “7 placed”"),
    ("outbox", "skip-locked", "relay 1 took “7 paid” while relay 0"),
    ("outbox", "skipped-row", "row 1 was committed after"),
    ("quorum", "back-in-time", "which lacked x=2: no quorum had it yet"),
    ("quorum", "last-write-wins", "x=1 had a concurrent write"),
    ("quorum", "no-handoff", "without hinted handoff"),
    ("quorum", "not-linearizable", "only from n1 and n2, which lacked x=2"),
    ("quorum", "resurrection", "dropped while a node still had x=1"),
    ("quorum", "sloppy-quorum", "sloppy quorums need not overlap"),
    ("quorum", "stale-read", "only from n1, which lacked x=1: R + W ≤ N"),
    ("raft", "bit-flip", "n1 discarded its damaged copy of x=1"),
    ("raft", "deferred-fsync", "when 0 of 3 had synced it"),
    ("raft", "disruptive-server", "deposed n0, which reached 5 of 5"),
    ("raft", "figure-8", "x=2 is of term 2, but was committed in term 4"),
    ("raft", "forgotten-vote", "n1 voted for n0, forgot that"),
    ("raft", "leader-flapping", "timed out, and its term"),
    ("raft", "lease-drift", "still had its lease by its slow clock"),
    ("raft", "no-joint-consensus", "n0 won with 2 of 3 votes and n3 with 3 of 5"),
    ("raft", "no-log-matching", "n0 took its own entry 1"),
    ("raft", "one-power-failure", "n1 then lost power"),
    ("raft", "skipped-pre-vote", "n4 timed out"),
    ("raft", "split-brain", "2 of 5: these quorums do not overlap"),
    ("raft", "stale-candidate", "n1 had x=1, but voted for n2"),
    ("raft", "stale-read", "without confirming that it still leads"),
    ("raft", "stuck-leader", "n1 still hears n3"),
    ("rate-limiter", "fail-open", "failed open"),
    ("rate-limiter", "lost-update", "read the same count"),
    ("rate-limiter", "no-burst-cap", "without a cap"),
    ("rate-limiter", "restart", "restarted in between"),
    ("rate-limiter", "sender-timestamp", "when it was sent, not when it arrives"),
    ("rate-limiter", "sliding-counter", "were spread evenly"),
    ("rate-limiter", "window-boundary", "at the window boundary at 1s"),
    ("replication", "fallback", "a1 was acknowledged with 1 of 3 copies"),
    ("replication", "jepsen-redis", "of 5 copies, and n2 was promoted"),
    ("replication", "lagging-promoted", "although n2 had a1"),
    ("replication", "lost-write", "a1 was acknowledged with 1 of 3 copies"),
    ("replication", "old-primary", "it was not fenced"),
    ("replication", "stale-read", "copies on n0 and n2, but client 0 read from n1"),
    ("replication", "sync-blocks", "every replica, and n2 is down"),
    ("sharding", "hot-shard", "80% of the requests are for the same few keys"),
    ("sharding", "lost-keys", "before shard 4 acknowledged it"),
    ("sharding", "mod-n", "hash mod 4 became hash mod 5"),
    ("sharding", "negative-index", "the minimum integer"),
    ("sharding", "retry-after-move", "without the record of executed writes"),
    ("sharding", "seeded-hash", "seeds its hash differently"),
    ("sharding", "two-owners", "shard 1 has handed k over to shard 4"),
    ("swim", "false-positive", "after one missed ping, but n2 was only paused"),
    ("swim", "permanent-split", "nobody pings the dead"),
    ("tracing", "async-child", "responded without waiting for its call to redis"),
    ("tracing", "clock-skew", "40ms or more behind"),
    ("tracing", "lost-context", "without passing on the trace context"),
    ("tracing", "missing-span", "cache is down"),
    ("tracing", "sampling-gaps", "database decided for itself not to sample"),
];

/// Patterns whose remedy limits the harm of a fault that is still marked, such as two holders of a lock.
const MITIGATED: [&str; 5] =
    ["bully", "db-lock-election", "fencing", "redis-lock", "service-discovery"];

/// What a figure shows.
pub(crate) struct Shown {
    pub(crate) sentence: String,
    /// Its descriptions and its texts.
    pub(crate) words: String,
    /// Whether anything but a legend has the colour of a violation.
    pub(crate) is_marked: bool,
}

/// Runs a scenario up to a time, and derives its figure.
pub(crate) fn illustrated(scenario: &Scenario, at: Time) -> Box<dyn Sim> {
    let mut sim = scenario.start().expect("the scenario starts");
    sim.illustrate().and_then(|()| sim.seek(at)).expect("the time is within the run");
    sim
}

pub(crate) fn shown(scenario: &Scenario, at: Time) -> Shown {
    shown_now(illustrated(scenario, at).as_ref())
}

pub(crate) fn shown_now(sim: &dyn Sim) -> Shown {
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

/// The story of a pattern with this id.
pub(crate) fn story_by_id(pattern: &str, id: &str) -> Scenario {
    all_stories(pattern).into_iter().find(|(marks, _)| marks.id == id).expect("the story exists").1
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
fn the_cause_of_a_failure_is_named() {
    let cause = |story: &Scenario| {
        let words = at_last_note(story).words;
        words.lines().find(|line| line.starts_with("Cause: ")).map(String::from)
    };

    for rows in CAUSES.chunk_by(|a, b| a.0 == b.0) {
        let id = rows[0].0;
        let all = all_stories(id);
        for (_, story, words) in rows {
            let (_, failure) =
                all.iter().find(|(marks, _)| marks.id == *story).expect("the story exists");
            let named = cause(failure).unwrap_or_default();
            assert!(named.contains(words), "{id}/{story}: {named}");
        }

        let is_remedy =
            |marks: &Attributes| matches!(marks.role, Some(StoryRole::Works | StoryRole::Fixed));
        for (marks, remedy) in all.iter().filter(|(marks, _)| is_remedy(marks)) {
            assert_eq!(cause(remedy), None, "{id}/{}", marks.id);
        }
    }
}

#[test]
fn a_mark_comes_and_goes_with_a_safeguard() {
    let logs = ["raft", "multi-paxos", "raft-kv-shards", "session", "paxos", "split-brain"];
    for &(id, story, _) in EVIDENCE.iter().filter(|it| logs.contains(&it.0) || it.0 == "kraft") {
        let mut guarded = story_by_id(id, story);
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
        ("cqrs", "r0 c1 | w0 c0", "gets no new events"),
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
        let sim = illustrated(&run, run.until);
        let items = draw(&sim.figure().unwrap(), &sim.frame(), SMALLEST);
        assert_eq!(defects::first(&items, SMALLEST), None, "{run}");
    }
}
