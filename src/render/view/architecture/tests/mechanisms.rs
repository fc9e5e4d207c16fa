//! Tests what diagrams and state machines show of the mechanisms of a design.

use kernel::time::{Duration, Time};
use pattern::statistics;

use super::geometry::designs;
use super::{Diagram, written};
use crate::diagram::mechanisms::{Mechanism, focus};

const SHOP: &str = "load users every 50ms
  do api.buy
service api workers=200
  on buy saga: stock.reserve undo stock.release; bank.pay; write orders publish events.placed
external stock
  on reserve: wait 5ms
  on release: wait 5ms
external bank latency=20ms
store orders replicas=2 failover=1s election=arbiter
broker events
service mail
  on events.placed: work 5ms
edge users -> api timeout=20s
edge api -> orders timeout=200ms";

fn shop(more: &str) -> Diagram {
    Diagram::parse(&format!("{SHOP}\n{more}"))
}

fn assert_shows(diagram: &Diagram, words: &str) {
    let all = Vec::from_iter(diagram.items().iter().map(written)).join("|");
    assert!(all.contains(words), "no “{words}” in {all}");
}

fn machines(diagram: &Diagram) -> Vec<Mechanism> {
    Mechanism::all(&diagram.architecture, &diagram.sim.statistics())
}

/// The subject and the occupied states of the machine that the story chooses.
fn chosen(diagram: &Diagram) -> String {
    let (all, sim) = (machines(diagram), &*diagram.sim);
    let story = observer::Story::tested(sim, &sim.assess());
    let index = focus(&all, &diagram.architecture, sim, Some(&story)).unwrap();
    let mechanism = &all[usize::from(index)];
    let sheet =
        mechanism.lay_out(sim.info(), index, (600.0, 200.0), crate::diagram::Heading::Titled);
    let items = mechanism.draw(&sheet, &sim.frame()).items;
    Vec::from_iter(items.iter().map(|item| item.description.as_str())).join("|")
}

#[test]
fn a_healthy_design_is_quiet_until_a_part_is_selected() {
    let mut diagram = shop("edge api -> bank timeout=300ms breaker=50%/10/5s bulkhead=8\nuntil 3s");
    let all = Vec::from_iter(diagram.items().iter().map(written)).join("|");
    for word in ["circuit", "saga", "arbiter", "behind", "workers", "in flight", "lag", "/8"] {
        assert!(!all.contains(word), "“{word}” in {all}");
    }

    diagram.marks.selected_card = diagram.plan.cards.iter().position(|card| card.title == "api");
    for words in ["circuit closed", "/8", "workers", "saga"] {
        assert_shows(&diagram, words);
    }
}

#[test]
fn a_breaker_and_a_bulkhead_show_on_their_edge() {
    let diagram = Diagram::parse("load users every 50ms\n  do api.buy\nservice api\n  on buy: bank.pay\nexternal bank latency=20ms
edge api -> bank timeout=100ms breaker=50%/10/5s\nat 1s crash bank\nuntil 3s");
    assert!(diagram.item("api to bank").description.ends_with("circuit open"));
    assert_shows(&diagram, "circuit open");
    assert!(chosen(&diagram).contains("Closed: no node|Open: api|"), "{}", chosen(&diagram));

    assert_shows(
        &shop("edge api -> bank timeout=5s bulkhead=4\nat 1s input bank latency 3s\nuntil 3s"),
        "bulkhead 4/4",
    );
}

#[test]
fn a_failover_shows_its_roles_and_its_arbiter() {
    let diagram = shop("at 1s isolate orders0\nuntil 4s");
    assert_shows(&diagram, "promoted");
    assert_shows(&shop("at 1s crash orders-arbiter\nuntil 2s"), "arbiter");
    assert!(chosen(&diagram).contains("Primary: orders1|Deposed: orders0"), "{}", chosen(&diagram));

    let healed = shop("at 1s isolate orders0\nat 4s heal\nuntil 6s");
    assert!(chosen(&healed).contains("orders0 from Deposed to Standby"), "{}", chosen(&healed));
    assert_shows(&shop("at 1s crash orders1\nuntil 3s"), "behind");
}

#[test]
fn a_lagging_replica_shows_however_many_reads_its_store_has() {
    let design =
        "load writers every 50ms\n  do write scores\nload readers every 5ms\n  do read scores
store scores replicas=2 mode=async promote=manual\nat 1s link scores0>scores1 latency=4s\nuntil 4s";
    assert_shows(&Diagram::parse(design), "behind");
}

#[test]
fn a_backlog_shows_where_it_is() {
    let at_store = shop("at 1s crash events\nuntil 3s");
    assert!(written(&at_store.item("orders")).contains("outbox "));

    let at_broker = shop("at 1s crash mail\nuntil 3s");
    assert!(written(&at_broker.item("events")).contains("lag "));
    assert!(!written(&at_broker.item("orders")).contains("outbox"));
    assert!(chosen(&at_broker).starts_with("Messages: events"), "{}", chosen(&at_broker));
}

#[test]
fn a_saga_shows_the_steps_that_it_undoes() {
    let diagram = Diagram::parse("load users every 50ms\n  do api.buy\nservice api\n  on buy saga: stock.reserve undo stock.release; bank.pay
external stock\n  on reserve: wait 5ms\n  on release: wait 5ms\nexternal bank\n  on pay: if 50%: reject\nuntil 3s");
    assert!(diagram.item("api to stock").description.contains("undo ×"));
    assert!(!diagram.item("api to bank").description.contains("undo"));
    assert!(chosen(&diagram).starts_with("Sagas: api") && !chosen(&diagram).contains("Aborted: 0"));
}

#[test]
fn a_machine_has_only_the_transitions_that_its_settings_allow() {
    let has = |more: &str, label: &str| {
        let all = machines(&shop(&format!("{more}\nuntil 1ms")));
        all.iter().any(|mechanism| mechanism.graph().edges.iter().any(|edge| edge.label == label))
    };
    assert!(!has("", "no retries left") && has("edge events -> mail retries=3", "no retries left"));
    assert!(!has("", "queue full") && !has("", "else") && !has("", "failure threshold"));
}

#[test]
fn no_run_takes_a_transition_that_its_machine_lacks() {
    let mut moves = 0;
    for scenario in designs() {
        let mut sim = scenario.start().unwrap();
        sim.check_only();
        while sim.now() < scenario.until.min(Time(12_000_000)) {
            sim.seek(sim.now() + Duration::millis(200)).unwrap();
            let parts = sim.statistics();
            for machine in parts.iter().flat_map(|part| &statistics::mechanisms(part).machines) {
                let Some(last) = machine.last else { continue };
                let ends = (last.from, last.to);
                let is_declared =
                    machine.kind.diagram().edges.iter().any(|edge| (edge.from, edge.to) == ends);
                assert!(
                    is_declared && !machine.impossible.contains(&ends),
                    "{}: {machine:?}",
                    scenario.title
                );
                assert!(last.at <= sim.now());
                moves += 1;
            }
        }
    }
    assert!(moves > 200, "{moves}");
}
