//! Every numbered list is true of the records, is in the pattern's own words, and has its numbers on any stage: in all
//! stories, and under lasting faults.

use catalogue::ALL;
use kernel::record::{EventKind, Loss};
use kernel::time::Time;
use observer::Story;
use observer::story::StepKind;
use observer::story::sentences::Sentences;
use run::Sim;
use scenario::Scenario;
use scenario::sandbox::Declaration;
use view::arrows::place;
use view::explanation::{Cache, EVENTS_MAX, Event, Kind, explain};
use view::geometry::{Rect, nearest_on};
use view::layout::Layout;
use view::stage::flight::is_visible;

use crate::common::{finished, pattern, run, stories};
use crate::drag::gestures;
use crate::figures::illustrated;
use crate::protocols;

/// The cluster on a laptop, in an export and on a phone.
const STAGES: [(f64, f64); 3] = [(760.0, 380.0), (470.0, 480.0), (390.0, 240.0)];

fn started(lines: &str) -> (Scenario, Box<dyn Sim>) {
    let scenario = Scenario::parse(&format!("faultline 5\n{lines}\n"), ALL).expect(lines);
    let sim = finished(&scenario);
    (scenario, sim)
}

fn events(scenario: &Scenario, sim: &dyn Sim) -> Vec<Event> {
    explain(scenario, sim, &Story::tested(sim, &sim.assess()), &mut Cache::default()).events
}

fn sentences(lines: &str) -> Vec<String> {
    let (scenario, sim) = started(lines);
    events(&scenario, &*sim).into_iter().map(|event| event.sentence).collect()
}

/// A design's list needs the samples of its metrics.
fn sentences_of_design(design: &str) -> Vec<String> {
    let scenario = Scenario::parse(&format!("faultline 5\n{design}\n"), ALL).expect("a design");
    let (sim, _) = export::verdict::run_to(&scenario, &scenario.end()).expect("it runs");
    events(&scenario, &*sim).into_iter().map(|event| event.sentence).collect()
}

/// Compares the list at the cursor with the records, and places it on each stage.
fn check(scenario: &Scenario, sim: &dyn Sim, context: &str) -> Vec<Event> {
    let events = events(scenario, sim);
    assert!(events.len() <= EVENTS_MAX, "{context}");
    assert!(events.is_sorted_by_key(|event| event.at), "{context}: {events:?}");

    for event in &events {
        let context = format!("{context}: {event:?}");
        assert!(event.at <= sim.now(), "{context}");
        for arrow in event.arrows() {
            let record = sim.records().get(arrow.end.index()).expect("a record");
            let (kind, loss) = match record.what {
                EventKind::Delivered { kind, .. } => (kind, None),
                EventKind::Lost { kind, why, .. } => (kind, Some(why)),
                // A paused node has yet to get it.
                EventKind::Sent { kind, .. } => (kind, None),
                other => panic!("{context}: {other:?}"),
            };
            let kind = sim.info().messages[usize::from(kind)].name;
            assert_eq!(
                (record.message(), kind, loss),
                (Some(arrow.id), arrow.kind, arrow.loss),
                "{context}"
            );
            let has_arrived = matches!(record.what, EventKind::Delivered { .. });
            assert_eq!(event.kind == Kind::Failure, !has_arrived, "{context}");
        }
    }
    STAGES.iter().for_each(|size| check_numbers(sim, &events, *size, context));
    events
}

fn check_numbers(sim: &dyn Sim, events: &[Event], size: (f64, f64), context: &str) {
    let layout =
        Layout::labelled(sim.info(), sim.labels(), sim.roles(), &sim.frame().partition, size);
    let marks = place(&layout, events, &[]);
    for (number, event) in (1..).zip(events) {
        let can_be_seen =
            event.arrows().iter().any(|arrow| is_visible(&layout, arrow.id.from, arrow.id.to));
        assert!(
            !can_be_seen || marks.iter().any(|mark| mark.number == number),
            "{context}, on {size:?}"
        );
    }

    let stage = Rect { left: 0.0, top: 0.0, right: size.0, bottom: size.1 };
    let cards = layout.areas(&layout.ids().collect::<Vec<_>>());
    for mark in &marks {
        let context = format!("{context}, on {size:?}: {mark:?}");
        assert!(stage.covers(mark.disc), "{context}");
        assert!(
            mark.name.is_none_or(|name| !cards.iter().any(|card| card.overlaps(name))),
            "{context}"
        );

        // At the edge of the stage a number moves inwards, but it still touches its line.
        let Some((arrow, line)) = &mark.arrow else { continue };
        let centre = mark.disc.centre();
        let distance =
            line.windows(2).map(|leg| nearest_on(leg[0], leg[1], centre).distance(centre));
        assert!(distance.fold(f64::MAX, f64::min) <= mark.disc.width(), "{context}");
        assert!(mark.name.is_none() || arrow.kind.split(' ').count() <= 2, "{context}");
    }
}

#[test]
fn every_kind_of_message_has_a_sentence() {
    for entry in ALL.iter().filter(|entry| entry.editor.is_none()) {
        let declaration = Declaration::of(entry);
        for kind in entry.info.messages {
            let is_for_kind = |line: &str| {
                let event =
                    line.strip_prefix("by ").map_or(line, |rest| rest.split_once(' ').unwrap().1);
                event.split(' ').next() == kind.name.split(' ').next()
            };
            assert!(declaration.lines("sent").any(is_for_kind), "{}: {}", entry.info.id, kind.name);
        }
    }
}

#[test]
fn lists_agree_with_the_records_of_every_story() {
    for entry in protocols() {
        for story in stories(entry) {
            let context = format!("{}: {}", entry.info.id, story.title);
            let mut sim = story.start().expect("the story starts");
            let middle = Time(story.until.0 / 2);
            sim.seek(middle).expect("the story runs");
            let earlier = check(&story, &*sim, &context);

            sim.seek(story.until).expect("the story ends");
            check(&story, &*sim, &context);

            sim.seek(middle).expect("the story runs again");
            assert_eq!(
                events(&story, &*sim),
                earlier,
                "{context}: the future has changed the list"
            );
        }
    }
}

#[test]
fn a_lasting_fault_is_told_with_what_it_has_done() {
    for entry in protocols() {
        let head = format!("pattern {}\nseed 1", entry.info.id);
        for gesture in gestures::all(&*run(&format!("{head}\nuntil 2s")), None) {
            let lines = format!("{head}\nat 2s {gesture}\nuntil 6s");
            let (scenario, sim) = started(&lines);
            let events = check(&scenario, &*sim, &lines);
            let is_needless = Story::tested(&*sim, &sim.assess()).faults().is_empty();
            assert_ne!(
                events.iter().any(|event| event.kind == Kind::Fault),
                is_needless,
                "{lines}"
            );

            // The list of a violation is about what preceded it.
            let mut records = sim
                .records()
                .iter()
                .take_while(|record| !matches!(record.what, EventKind::Violated(_)));
            let has_lost = records.any(|record| {
                matches!(record.what, EventKind::Lost { why: Loss::Cut | Loss::Down, .. })
            });
            assert!(!has_lost || events.iter().any(|event| event.kind != Kind::Fault), "{lines}");
        }
    }
}

#[test]
fn the_list_holds_still_while_a_fault_lasts() {
    let at = |until| sentences(&format!("pattern raft\nseed 1\nat 2s crash n0 n1\nuntil {until}"));
    assert_eq!(at("5s"), at("40s"));
}

#[test]
fn a_broadcast_is_one_sentence_and_so_are_its_responses() {
    let lines = "pattern two-phase-commit participants=2 coordinators=1 request_every=0ms\nnetwork latency=10ms\n\
                 name p0 stock\nname p1 payments\nat 0s input c0 begin a b\n\
                 until 0.1s";
    assert_eq!(
        sentences(lines),
        [
            "Client 0 asks the coordinator to run a transaction.",
            "The coordinator asks stock and payments to prepare T1.",
            "Stock and payments lock their rows and vote Yes on T1.",
            "The coordinator tells client 0 that the transaction is committed.",
        ]
    );
}

#[test]
fn a_later_fault_that_changes_nothing_has_no_step() {
    let said = sentences(
        "pattern raft nodes=5 clients=1 request_every=0ms
at 0s input c0 demand every=200ms deadline=1s: put x={n}; get x
at 4s crash n0\nat 9s crash n3\nuntil 16s",
    );
    assert_eq!(
        said,
        [
            "n0 crashes.",
            "n1 and n2 start an election for term 2.",
            "n2 becomes the leader of term 2."
        ]
    );
}

#[test]
fn of_many_faults_only_the_needed_one_has_a_step() {
    let faults = "at 1s crash n0\nat 1.1s restart n0\nat 2s crash n1\nat 2.1s restart n1\nat 3s crash n2 n3 n4";
    let said = sentences(&format!("pattern raft\nseed 1\n{faults}\nuntil 5s"));
    assert_eq!((said[0].as_str(), said.len()), ("n2, n3 and n4 crash.", 4));
}

#[test]
fn a_timeout_without_a_declared_sentence_has_a_step() {
    let (_, sim) = started("pattern three-phase-commit\nseed 1\nat 2s crash p1\nuntil 5s");
    let story = Story::tested(&*sim, &sim.assess());
    let steps = story.steps(&*sim, &Sentences::of(sim.info()));
    let timed_out = steps.iter().find_map(|step| match step.kind {
        StepKind::Timeout(expiry) => Some(sim.records().get(expiry.index())?.node),
        _ => None,
    });
    assert_eq!(timed_out.map(|node| sim.names().of(node)), Some("k0"));
}

#[test]
fn a_design_tells_its_fault_the_failure_and_the_recovery() {
    let design = "pattern design\nload users open 50/s\n  do api.get\nservice api\n  on get: db.read\n\
                  service db\n  on read: work 1ms\nedge api -> db timeout=50ms\nat 1s crash db\nat 4s restart db\nuntil 9s";
    let said = sentences_of_design(design);
    let expected = "db crashes. A request from users fails after 51 ms. \
                    db restarts, and then requests succeed again.";
    assert_eq!(said.join(" "), expected);
}

#[test]
fn a_success_rate_does_not_recover_if_nothing_has_failed() {
    let said = sentences_of_design(
        "pattern design\nload users open 40/s\n  do front.show\nbalancer front to=web\n\
         service web replicas=3\n  on show: work 10ms\nedge users -> front timeout=2s\n\
         edge front -> web timeout=500ms retries=1 check=500ms\nat 4s crash web1\nuntil 15s",
    );
    assert_eq!(said[0], "web1 crashes.");
    assert!(said.iter().all(|sentence| !sentence.contains("success rate")), "{said:?}");
}

#[test]
fn a_repair_says_what_has_followed_it() {
    let last = |lines: &str| sentences(lines).pop().unwrap();
    // The stock is gone, so every trip is declined.
    let declined = last("pattern tcc stock=5\nat 3s pause s1\nat 7s resume s1\nuntil 18s");
    assert!(declined.ends_with("requests are served again."), "{declined}");

    let drained = last("pattern outbox\nat 4s crash b0\nat 10s restart b0\nuntil 18s");
    assert!(drained.ends_with("the backlog begins to shrink."), "{drained}");
}

#[test]
fn a_list_does_not_end_on_an_election_that_has_not_helped() {
    let last = |lines: &str| sentences(lines).pop().unwrap();
    assert_eq!(
        last("pattern kafka\nat 4s crash b0\nat 10s crash b1\nuntil 18s"),
        "Requests wait, and none succeeds."
    );
    assert_eq!(
        last("pattern zookeeper-election\nat 4s crash s0\nat 10s crash s1\nuntil 20s"),
        "Candidate 0 steps down."
    );
}

#[test]
fn a_second_outage_of_a_design_follows_its_own_fault() {
    let design = "pattern design\nload users open 20/s\n  do write db\nstore db replicas=3 mode=majority\n\
                  edge users -> db timeout=300ms\nat 4s crash db0\nat 10s crash db1\nuntil 18s";
    let said = sentences_of_design(design);
    assert_eq!(said[said.len() - 2..], ["db1 crashes.", "Requests wait, and none succeeds."]);
}

#[test]
fn actions_and_conditions_accept_the_names_that_sentences_use() {
    let with = |line: &str| {
        started(&format!("pattern two-phase-commit coordinators=1\nname p1 card payments\n{line}"))
            .0
    };
    for (called, named) in [
        ("at 1s crash card payments participant 2", "at 1s crash p1 p2"),
        ("at 1s cut coordinator-card payments", "at 1s cut k0-p1"),
        ("until participant 0 is Prepared or 2s", "until p0 is Prepared or 2s"),
    ] {
        assert_eq!(with(called), with(named), "{called}");
    }
}

#[test]
fn the_purpose_of_a_node_is_that_of_the_mode_that_runs() {
    let purpose = |without: &str| {
        let (scenario, _) = started(&format!("pattern rate-limiter\n{without}until 1ms"));
        scenario::sandbox::purpose(&scenario, "r").unwrap()
    };
    assert!(purpose("").contains("fail closed"), "{}", purpose(""));
    assert!(!purpose("without fail-closed\n").contains("fail closed"));
}

#[test]
fn a_late_recovery_is_told_with_its_delay() {
    let list = sentences(
        "pattern etcd-election\nat 4s crash s0\nat 7s crash s1\nat 14s restart s0 s1\nuntil 25s",
    );
    let expected =
        "Server 0 and server 1 restart, and 3.84 s later candidate 1 becomes the leader.";
    assert_eq!(list.last().unwrap(), expected);
}

#[test]
fn the_list_follows_the_request_that_fails() {
    let list = sentences(
        "pattern cache-invalidation clients=2 every=0ms
at 0s input c0 demand every=400ms deadline=1s: read
at 0s input c1 demand every=800ms deadline=1s: write\nat 5s crash k0\nuntil 14s",
    );
    assert!(
        list[1].contains("to delete") && list[2].starts_with("A request from client 1 fails"),
        "{list:?}"
    );
}

#[test]
fn the_figure_keeps_the_transaction_of_the_list_after_the_repair() {
    for (id, node) in [("two-phase-commit", "k0"), ("tcc", "s1"), ("saga-orchestration", "s2")] {
        let live = scenario::sandbox::Mode::Live.text(pattern(id)).unwrap();
        let mut followed = 0;
        for crash in (3_000..3_500).step_by(25) {
            let text = format!("{live}at {crash}ms crash {node}\nat 6s restart {node}\n");
            let scenario = Scenario::parse(&text, ALL).unwrap();
            let sim = illustrated(&scenario, Time(20_000_000));
            let story = Story::tested(&*sim, &sim.assess());
            if story.figure_subject(&*sim).is_none() {
                continue;
            }

            let figure = story.figure(&*sim).unwrap();
            let subject = figure.panels[0].title.rsplit(' ').next().unwrap();
            let list = events(&scenario, &*sim);
            let names_it =
                |event: &Event| event.sentence.split([' ', '.', ',']).any(|word| word == subject);
            assert!(list.iter().any(names_it), "{id} at {crash} ms: {subject} is not in {list:?}");
            followed += 1;
        }
        assert!(followed > 0, "{id} has no result");
    }
}
