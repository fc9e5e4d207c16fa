//! No figure contradicts its run: under random partitions and crashes in every pattern, and in single cases.

use crate::common::{scenario, seeds, stories};
use crate::figures::{Shown, illustrated, shown, shown_now};
use crate::{is_failed, protocols};
use kernel::host::Status;
use kernel::time::Time;
use pattern::fault::Fault;
use pattern::figure::{Content, Figure};
use run::frame::{Frame, NodeFrame};
use scenario::Scenario;
use search::random::{Options, RandomSearch};
use view::figure::draw;

/// How often each random run is looked at.
const MOMENTS: u64 = 16;
/// A random run is followed up to so many records.
const RECORDS: u32 = 20_000;

/// Patterns whose figures also mark harm that their properties allow for a while: a pool without a free thread, or a
/// request that has timed out.
const OVERLOADED: [&str; 5] =
    ["bulkhead", "cascading-failure", "circuit-breaker", "load-balancer", "timeout"];

#[test]
fn figures_agree_with_random_partitions_and_crashes() {
    let mut wrong = Vec::new();
    for entry in protocols() {
        let faults = vec![Fault::Partition, Fault::Crash, Fault::Pause];
        let options = Options { faults, ..Options::default() };
        let search = RandomSearch::new(scenario(entry.info.trial), 0..0, options);
        let search = search.expect("the trial starts").with_failing_clients();

        let mut runs = (0..seeds(16)).map(|seed| search.scenario(seed));
        wrong.extend(runs.find_map(|run| {
            check_run(&run, entry.info.id).err().map(|reason| format!("{reason}\n{run}"))
        }));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn check_run(run: &Scenario, id: &str) -> Result<(), String> {
    let mut sim = run.start()?;
    sim.illustrate()?;
    sim.limit(RECORDS);

    let (mut marked, mut is_broken) = (None, false);
    // Faults are in the first half of a trial.
    for at in (1..=MOMENTS).map(|moment| Time(run.until.0 * 2 / 3 * moment / MOMENTS)) {
        if sim.seek(at).is_err() {
            return Ok(());
        }
        let (frame, figure) = (sim.frame(), sim.figure().ok_or("no figure")?);
        let Shown { words, is_marked, .. } = shown_now(sim.as_ref());
        check_faults(&figure.sentence, &frame)
            .and_then(|()| check_counts(&figure))
            .and_then(|()| check_down(&figure, &frame))
            .map_err(|reason| format!("at {at}, {reason}: {}\n{words}", figure.sentence))?;

        marked = marked.or(is_marked.then(|| format!("at {at}:\n{words}")));
        is_broken |= frame.properties.iter().any(is_failed);
    }

    // A figure may see a loss a little before it reaches the node at which a property looks.
    is_broken |= sim.seek(run.until).is_err() || sim.properties().iter().any(is_failed);
    match marked.filter(|_| !is_broken && !OVERLOADED.contains(&id)) {
        Some(mark) => Err(format!("all properties hold, but a violation is marked {mark}")),
        None => Ok(()),
    }
}

/// What a sentence says about the faults of nodes is so, and it lets no node act that does not run.
fn check_faults(sentence: &str, frame: &Frame) -> Result<(), String> {
    let words: Vec<&str> = sentence.split([' ', ',', ':', ';']).filter(|w| !w.is_empty()).collect();
    let node = |name: &str| frame.nodes.iter().find(|node| *node.name == *name);
    let are_apart =
        |a: &NodeFrame, b: &NodeFrame| frame.blocks(a.id, b.id) || frame.blocks(b.id, a.id);

    for (index, name) in words.iter().enumerate() {
        let Some(subject) = node(name) else { continue };
        let is_true = match words[index + 1..] {
            ["is", "down", ..] => subject.status == Status::Down,
            ["is", "paused", ..] | ["is", "only", "paused", ..] => subject.status == Status::Paused,
            ["is", "running" | "healthy", ..]
            | ["serves" | "commits" | "retries", ..]
            | ["still", "serves", ..]
            | ["gets", "no", "response", ..] => subject.status != Status::Down,
            ["is", "cut", "off", "from", other, ..] => {
                node(other).is_none_or(|other| are_apart(subject, other))
            }
            ["cannot", "reach", other, ..] => node(other)
                .is_none_or(|other| are_apart(subject, other) || other.status != Status::Up),
            _ => true,
        };
        if !is_true {
            return Err(format!("what is said of {name} is not so"));
        }
    }
    Ok(())
}

/// A row, a lane or a box that stands for a node says when that is down.
fn check_down(figure: &Figure, frame: &Frame) -> Result<(), String> {
    // These kinds list what nodes have done, or what they store.
    let is_of_nodes = |content: &Content| match content {
        Content::Ledger(ledger) => ledger.is_of_nodes,
        Content::Graph(_) | Content::Offsets(_) | Content::HashTrees(_) | Content::Waterfall(_) => {
            false
        }
        _ => true,
    };
    let mut figure = figure.clone();
    figure.panels.retain(|panel| is_of_nodes(&panel.content));
    for panel in &mut figure.panels {
        if let Content::Timeline(timeline) = &mut panel.content {
            // Only the first lane of a node stands for it.
            timeline.lanes.retain(|lane| lane.id.1 == 0);
        }
    }
    let items = draw(&figure, frame, (480.0, 480.0));

    for node in frame.nodes.iter().filter(|node| node.status == Status::Down) {
        let own = items.iter().filter(|item| item.node == Some(node.id));
        let words: String = own.map(|item| item.description.as_str()).collect();
        if !words.is_empty() && !words.contains("down") {
            return Err(format!("{} is down, but is drawn as “{words}”", node.name));
        }
    }
    Ok(())
}

/// The numbers in labels are those of what is drawn.
fn check_counts(figure: &Figure) -> Result<(), String> {
    // A label with a count, and how many things it is about.
    let mut counts: Vec<(&str, usize)> = Vec::new();
    for panel in &figure.panels {
        match &panel.content {
            Content::Grid(grid) => {
                counts.extend(grid.groups.iter().map(|group| (&*group.text, group.rows.len())));
            }
            Content::Quorums(quorums) => {
                let sets = quorums.sets.iter().flatten();
                counts.extend(sets.map(|set| (&*set.chip.text, set.nodes.len())));
            }
            Content::Pools(pools) => {
                for row in pools.rows.iter().filter(|row| row.queue.is_some()) {
                    let (busy, size) = (row.workers.iter().flatten().count(), row.workers.len());
                    let is_miscounted = row.status.contains(" busy")
                        && !row.status.starts_with(&format!("{busy}/{size} "));
                    let is_exhausted = row
                        .notice
                        .as_ref()
                        .is_some_and(|notice| notice.text.contains("no thread left"));
                    if is_miscounted || is_exhausted && busy < size {
                        return Err(format!("{} has {busy} of {size} busy", row.label));
                    }
                }
            }
            _ => {}
        }
    }

    for (label, drawn) in counts {
        let before = label.split_once(" of ").and_then(|(before, _)| before.rsplit(' ').next());
        if before.and_then(|count| count.parse().ok()).is_some_and(|count: usize| count != drawn) {
            return Err(format!("“{label}” is about {drawn}"));
        }
    }
    Ok(())
}

#[test]
fn a_violated_guarantee_is_marked() {
    let mut unmarked = Vec::new();
    for story in protocols().flat_map(stories).filter(|story| !story.setup.without.is_empty()) {
        let mut sim = story.start().expect("the story starts");
        sim.illustrate().expect("it can be drawn");

        let (mut is_violated, mut is_marked) = (false, false);
        for at in story.notes.iter().map(|note| note.at).chain([story.until]) {
            sim.seek(at).expect("the time is within the run");
            is_violated = sim
                .properties()
                .iter()
                .any(|property| property.limit.is_none() && is_failed(property));
            is_marked |= is_violated && shown_now(sim.as_ref()).is_marked;
        }
        unmarked.extend((is_violated && !is_marked).then_some(story.title));
    }
    assert_eq!(unmarked, [""; 0]);
}

#[test]
fn a_trace_is_that_of_the_request_which_the_verdict_names() {
    for seed in 0..12 {
        let run = scenario(&format!(
            "pattern tracing sample=50%\nwithout head-sampling\nseed {seed}\nuntil 3s"
        ));
        let sim = illustrated(&run, run.until);
        let (frame, figure) = (sim.frame(), sim.figure().expect("it has one"));

        let gaps = frame.properties.iter().find(|property| property.id == "whole-traces");
        let reason = gaps.and_then(|property| property.reason()).expect("a trace has gaps");
        let service = figure.sentence.split(' ').next().expect("it begins with its subject");
        let is_missing = figure.sentence.contains("did not record");
        let expected = format!("at {service} is{}", if is_missing { " not" } else { "" });
        assert!(reason.ends_with(&expected), "{reason}; {}", figure.sentence);
    }
}

/// A run with semicolons between its lines, what its figure or its sentence says at the end, and what neither may say.
const CASES: &[(&str, &str, &str)] = &[
    (
        "bulkhead; without isolation; at 1s input d1 slow; at 4s crash a0; at 4.1s restart a0; \
         until 4.11s",
        "rejected in the last 2s",
        "no thread left",
    ),
    (
        "cache-invalidation clients=2 every=0ms; at 0.1s input c0 read; at 0.7s partition k0 | d0 \
         c0 c1; at 0.75s input c0 write; until 1.2s",
        "no client reaches it",
        "serves stale",
    ),
    ("cache-invalidation; at 1s crash k0 d0; until 2s", "no read succeeds", "goes to the database"),
    (
        "clocks; at 1s crash n1; at 1s partition n1 | n0 n2; until 2s",
        "n1 is down",
        "both still accept",
    ),
    ("cqrs; at 1s crash w0; until 2s", "still up to date", "serves stale rows"),
    (
        "crdt; at 1s crash n1; at 1s partition n1 | n0 n2; until 2s",
        "n1 is not running",
        "both still accept",
    ),
    (
        "idempotency clients=1; at 1s partition c0 | a0 a1 d0; at 2s crash c0; until 3s",
        "client crashed",
        "response waiting",
    ),
    ("kafka; at 1s crash k0; until 1.1s", "consumer 0: down", "consumer 0: owner"),
    (
        "kraft; seed 14; at 2111ms crash r0; at 2992ms restart r0; at 4831ms partition b0 | c0 c1 \
         c2 b1 b2 r0; until 5999ms",
        "still believes it is the leader",
        "still serves",
    ),
    (
        "multi-paxos; at 1s partition n0 | n1 n2 c0 c1; until 1.05s",
        "1 of 3: no quorum, cannot decide",
        "n1: follower; cut off",
    ),
    (
        "outbox request_every=0ms; without outbox; network latency=10ms; at 0.1s input c0 place \
         7; until 0.125s",
        "committed",
        "without an event",
    ),
    ("paxos proposers=1; at 5ms crash p0; until 1s", "p0 is down", "Phase"),
    ("quorum quorums=sloppy request_every=0ms; until 1s", "need not overlap", "every read quorum"),
    (
        "raft clients=2; at 0.05s input n2 timeout; at 1s partition n0 n1 c0 c1 | n2 n3 n4; until \
         1.05s",
        "n1: follower; minority",
        "cut off",
    ),
    (
        "raft; at 0.05s input n0 timeout; at 1.2s partition n0 n1 | n2 n3 n4 c0; until 1.3s",
        "n0: leader; cut off; 2 of 5: no quorum, cannot commit",
        "n2: follower; cut off",
    ),
    (
        "raft; at 0.05s input n0 timeout; at 1s pause n0; until 1.05s",
        "n0: leader; paused",
        "no quorum",
    ),
    ("rate-limiter; at 1s crash e0; until 2s", "gateways: ", "gateways: down"),
    (
        "redlock; at 1s crash c0; at 1s partition c0 | r0 r1 r2 r3 r4 c1; until 2s",
        "Nobody holds the lock",
        "c0 reaches",
    ),
    (
        "replication every=0ms read_from=replica; at 0.1s crash n1 n2; at 0.2s input c0 get a; \
         until 0.3s",
        "client 0: waiting",
        "client 0: idle",
    ),
    (
        "retry clients=1 base=20ms max_attempts=3 reserve=20 every=0ms errors=100% hops=3; \
         without one-layer; at 0.1s input c0 call; until 5s",
        "gateway: 9 attempts by gateway",
        "27 attempts by gateway",
    ),
    (
        "retry clients=1 base=20ms max_attempts=3 reserve=20 every=0ms errors=100% hops=3; \
         without one-layer; at 0.1s input c0 call; until 5s",
        "server: fails every request",
        "for one call since",
    ),
    ("retry strategy=none; at 1s crash s0; until 1.5s", "are not retried", "after a back-off"),
    ("service-discovery; at 1s slow c0 by 5ms; until 2s", "The registry lists", "cannot reach"),
    (
        "strong timeout=100ms every=100ms history=balances; seed 1; at 722ms crash c1; at 1710ms \
         restart c1; at 2857ms partition c1 | a0 a1 a2 c0; at 4108ms partition a1 | a0 a2 c0 c1; \
         until 4799ms",
        "c0 cannot reach a1",
        "stale read",
    ),
    (
        "swim members=4; at 1s crash n2; at 12s restart n2; until 12.001s",
        "n2 is running",
        "wrongly",
    ),
    (
        "tracing sample=50%; without propagation; until 2s",
        "without passing on the trace context",
        "decided for itself",
    ),
    ("tracing sample=0%; without propagation; until 1s", "not sampled", "separate trace"),
    (
        "two-phase-commit request_every=0ms; network latency=10ms; at 0.1s input c0 begin a b c; \
         at 0.135s crash p0 p1 p2; until 1s",
        "Locks held at participant 0",
        "No locks held",
    ),
    (
        "write-ahead-log clients=2; at 1s crash c0; until 2s",
        "Every acknowledged write",
        "no response",
    ),
];

#[test]
fn a_figure_says_what_is_so_and_not_what_is_over() {
    for (lines, right, wrong) in CASES {
        let run = scenario(&format!("pattern {}", lines.replace("; ", "\n")));
        let Shown { sentence, words, .. } = shown(&run, run.until);
        let all = format!("{sentence}\n{words}");
        assert!(all.contains(right) && !all.contains(wrong), "{lines}:\n{all}");
    }
}
