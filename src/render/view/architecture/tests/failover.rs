//! Arrows, utilisation and lost writes of a store with replicas.

use kernel::ids::NodeId;
use kernel::time::Time;

use super::Diagram;
use crate::architecture::flows;
use crate::architecture::readings::Readings;

/// The north is cut off for three seconds, in which its primary acknowledges 30 writes.
const PARTITIONED: &str = "region north
region south
distance north south 10ms
load users every 100ms
  do api.save
service api
  on save: write db
store db replicas=3 lag=5ms failover=1s region=north,south,south
edge api -> db timeout=400ms
promise acknowledged writes stay in db
at 2.06s isolate region south
at 5.02s heal
until 9s";

/// The arrows that point at the store at a second, by the first nodes of their cards.
fn arrows(diagram: &mut Diagram, second: u64) -> Vec<String> {
    diagram.sim.seek(Time(second * 1_000_000)).expect("it has run before");
    let frame = diagram.sim.frame();
    let readings = Readings::of(&diagram.architecture, &*diagram.sim, &frame);
    let name = |nodes: &[NodeId]| frame.labels.of(nodes[0]);

    let mut arrows = Vec::new();
    for flow in flows::of(&diagram.plan, &readings) {
        let [from, to] =
            [flow.route.from, flow.route.to].map(|card| name(&diagram.plan.cards[card].nodes));
        arrows.extend((flow.is_directed && to.starts_with("db")).then(|| format!("{from}>{to}")));
    }
    arrows.sort();
    arrows
}

#[test]
fn arrows_follow_the_calls_and_the_primary() {
    let mut diagram = Diagram::parse(PARTITIONED);
    assert_eq!(arrows(&mut diagram, 2), ["api>db0", "db0>db1"]);
    assert_eq!(arrows(&mut diagram, 5), ["api>db0"], "both sides have a primary");
    assert_eq!(arrows(&mut diagram, 9), ["api>db1", "db1>db0"]);
}

#[test]
fn all_lost_writes_are_counted_and_no_others() {
    let words = |text: &str| -> String {
        Diagram::parse(text).items().into_iter().map(|item| item.description).collect()
    };
    assert!(words(PARTITIONED).contains(" 30 writes lost"), "{}", words(PARTITIONED));
    assert!(!words(&PARTITIONED.replace("lag=5ms", "mode=majority")).contains(" lost"));
}

#[test]
fn an_idle_standby_does_not_halve_the_utilisation() {
    let design =
        "load users every 10ms\n  do write db\nstore db replicas=2 workers=1 write=8ms\nuntil 3s";
    let card = Diagram::parse(design).item("db").description;
    assert!(card.contains("utilisation 80%"), "{card}");
}
