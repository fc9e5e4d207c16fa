//! A picture shows the state machine that matters, as the settings allow it, and marks the node that did the harm.

use crate::common::{run, stories};
use crate::figures::{illustrated, story_by_id};
use catalogue::ALL;
use kernel::time::Time;
use pattern::figure::Content;
use run::Sim;
use scenario::Scenario;
use view::diagram::{Graph, Heading, Machine, focus, measures, roles};
use view::drawing::colours::Owners;
use view::figure::{defects, describe, draw, scales};
use view::stage::culprits;

/// The story at an address such as `raft/lease-drift`, and its run at a time or at its end.
fn story_at(address: &str, at: Time) -> (Scenario, Box<dyn Sim>) {
    let (entry, id) = address.split_once('/').expect("an address");
    let story = story_by_id(entry, id);
    let sim = illustrated(&story, at.min(story.until));
    (story, sim)
}

/// The text equivalent of a role's machine at the end of a run.
fn machine_in_words(lines: &str, role: &str) -> String {
    let sim = run(lines);
    let role = sim.info().roles.iter().position(|own| own.name == role).expect("a role") as u8;
    let (graph, room) = (Graph::of(&*sim, role), (620.0, 156.0));
    let machine = Machine::new(sim.info(), sim.roles(), role, graph, room, Heading::Titled);
    let items = machine.draw(&sim.frame(), &Owners::default(), None).into_items();
    describe(&items).collect::<Vec<_>>().join(". ")
}

#[test]
fn a_machine_has_only_what_its_settings_allow() {
    for (id, setting, role, part) in [
        ("circuit-breaker", "\nwithout stay-open", "caller", "Open to Closed"),
        ("raft", " pre_vote=on", "server", "could win"),
        ("zookeeper-election", "\nwithout look-again", "candidate", "no recheck"),
        ("outbox", "\nwithout outbox", "order service", "Publishing:"),
    ] {
        let has = |setting| {
            machine_in_words(&format!("pattern {id}{setting}\nuntil 1ms"), role).contains(part)
        };
        assert_eq!((has(""), has(setting)), (false, true), "{id}");
    }
}

#[test]
fn the_machines_of_all_stories_fit_the_room_that_they_ask_for() {
    let (mut seen, mut wrong) = (Vec::new(), Vec::new());
    let patterns = ALL.iter().filter(|entry| entry.editor.is_none());
    for story in patterns.flat_map(|entry| stories(entry)) {
        let sim = story.start().expect("it starts");
        for role in roles::machines(&*sim) {
            let graph = Graph::of(&*sim, role);
            if seen.contains(&graph) {
                continue;
            }
            let narrow = [300.0, 344.0, 480.0].map(|width| (width, f64::INFINITY));
            for room in narrow.into_iter().chain([measures::need(&graph)]) {
                let machine = Machine::new(
                    sim.info(),
                    sim.roles(),
                    role,
                    graph.clone(),
                    room,
                    Heading::Titled,
                );
                let items = machine.draw(&sim.frame(), &Owners::default(), None).into_items();
                let cut = defects::first_cut(&items).map(|text| format!("“{text}” is cut"));
                let high = (machine.size().1 > room.1 + 0.1).then(|| "it is too high".to_string());
                let defect = defects::first(&items, machine.size()).or(cut).or(high);
                wrong.extend(
                    defect.map(|defect| {
                        format!("{}, role {role} in {room:?}: {defect}", story.title)
                    }),
                );
            }
            seen.push(graph);
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn dead_and_overdue_nodes_are_in_no_state() {
    let crashed = "pattern circuit-breaker\nat 10ms crash d0";
    let down = machine_in_words(&format!("{crashed}\nuntil 1s"), "dependency");
    assert!(down.contains("Healthy: no node") && down.contains("Down: "), "{down}");
    let back = machine_in_words(&format!("{crashed}\nat 1s restart d0\nuntil 1.1s"), "dependency");
    assert!(!back.contains("Healthy: no node") && !back.contains("Down: "), "{back}");

    let served = machine_in_words("pattern load-balancer clients=2\nuntil 1s", "client");
    assert!(!served.contains("Waiting: "), "{served}");
    let overdue =
        machine_in_words("pattern load-balancer clients=2\nat 1s crash b0\nuntil 9s", "client");
    assert!(overdue.contains("Served: no node") && overdue.contains("Waiting: "), "{overdue}");
}

#[test]
fn the_machine_follows_the_latest_note_or_fault() {
    for (lines, expected) in [
        ("raft", "server"),
        ("raft\nat 1s note c0 It only waits", "server"),
        ("two-phase-commit", "participant"),
        ("two-phase-commit\nat 0s note p0 First\nat 1s note k0 Second", "coordinator"),
        ("two-phase-commit\nat 0s note k0 First\nat 1s note p0 Second", "participant"),
        ("kafka", "broker"),
        ("kafka consumers=1\nat 0.5s partition b0 | p0 c0 b1 b2 k0 g0", "broker"),
        ("kafka consumers=2\nat 0.5s crash k0", "consumer"),
        ("circuit-breaker", "caller"),
        ("circuit-breaker\nat 4s crash d0", "dependency"),
        ("circuit-breaker\nat 0.1s crash d0", "caller"),
    ] {
        let text = format!("pattern {lines}\nuntil 4s");
        let sim = run(&text);
        let notes = crate::common::scenario(&text).notes;
        let role =
            focus::machine(&*sim, &notes, &[], &observer::Story::tested(&*sim, &sim.assess()))
                .expect("it has a machine");
        assert_eq!(roles::names(sim.info(), sim.roles(), role), [expected], "{lines}");
    }
}

#[test]
fn the_mark_is_on_the_node_that_did_the_harm() {
    let cases = [
        ("raft/lease-drift", "n0"),
        ("kafka/acks-1", "b1"),
        ("cache-invalidation/set-on-write", "k0"),
        ("cqrs/read-model", "r0"),
        ("idempotency/no-fingerprint", "a0"),
        ("sharding/retry-after-move", "s4"),
        ("replication/stale-read", "n1"),
        ("session/lost-cart", "r0"),
        // Clients can do harm too.
        ("retry/no-cap", "c0"),
        ("session/cache-hides", "c0"),
        ("lease/clock-drift", "c1 c0"),
    ];
    let marked = cases.map(|(address, _)| {
        let (_, sim) = story_at(address, Time::NEVER);
        let worst = culprits::verdicts(&*sim, &sim.assess()).remove(0);
        let names: Vec<&str> = worst.nodes.iter().map(|node| sim.names().of(*node)).collect();
        (address, names.join(" "))
    });
    assert_eq!(marked, cases.map(|(address, names)| (address, names.to_string())));
}

#[test]
fn a_time_axis_ends_with_a_short_run_and_never_grows() {
    let (story, sim) = story_at("service-discovery/no-drain", Time(3_900_000));
    let declared = sim.figure().expect("it has one");
    let mut figure = declared.clone();
    scales::end_at(&mut figure, Time(3_600_000_000));
    assert_eq!(figure, declared);

    scales::end_at(&mut figure, story.until);
    let span = figure.panels.iter().find_map(|panel| match &panel.content {
        Content::Timeline(timeline) => Some(timeline.span.0),
        _ => None,
    });
    assert!((story.until.0..story.until.0 * 6 / 5).contains(&span.expect("it has an axis")));
    let size = (480.0, 480.0);
    assert_eq!(defects::first(&draw(&figure, &sim.frame(), size), size), None);
}

#[test]
fn begin_changes_no_transaction() {
    let outcome = |first: &str, second: &str| {
        let sim = run(&format!(
            "pattern isolation every=0ms\nat 1s input c0 {first}\nat 2s input c0 {second}\nuntil 3s"
        ));
        let outcomes = sim
            .history()
            .iter()
            .map(|operation| operation.answer.as_ref().map(|(_, outcome)| outcome));
        format!("{:?}", outcomes.collect::<Vec<_>>())
    };
    let plain = outcome("put x=1", "commit");
    assert!(plain.contains("Done"), "{plain}");
    assert_eq!(outcome("begin, put x=1", "commit"), plain);
    assert_eq!(outcome("begin", "put x=1, commit"), plain);
}
