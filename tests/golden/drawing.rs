//! A plan holds the whole design, and connecting two blocks gives a design that runs.

use catalogue::ALL;
use pattern::editor::Change;
use scenario::Scenario;
use view::architecture::plan::{Folding, Plan};
use view::architecture::readings::Readings;
use view::architecture::scene::{Overlay, draw};
use view::geometry::Rect;

/// A design with these statements.
fn design(statements: &str) -> Scenario {
    Scenario::parse(&format!("faultline 2\npattern design\n{statements}\nuntil 1s\n"), ALL).unwrap()
}

/// Connects two blocks, and checks that the design then has this edge and runs.
#[track_caller]
fn connect(scenario: &mut Scenario, from: &str, to: &str) {
    let change = Change::Connect(from.into(), to.into());
    assert_eq!(scenario.change_design(&change), Ok(()), "{from} -> {to}");

    let architecture = scenario.architecture().unwrap();
    let name = |block: usize| architecture.blocks[block].name.as_str();
    let mut edges = architecture.edges.iter().map(|edge| (name(edge.from), name(edge.to)));
    assert!(edges.any(|edge| edge == (from, to)), "{from} -> {to} in\n{}", scenario.to_text());

    scenario.start().unwrap().seek(scenario.until).unwrap();
}

#[test]
fn a_plan_holds_the_whole_design_on_any_stage() {
    let (phone, desktop) = ((390.0, 400.0), (1096.0, 560.0));
    for text in [
        include_str!("../designs/5-blocks.txt"),
        include_str!("../designs/15-blocks.txt"),
        include_str!("../designs/200-blocks.txt"),
    ] {
        let scenario = Scenario::parse(text, ALL).unwrap();
        let architecture = scenario.architecture().unwrap();
        let sim = scenario.start().unwrap();
        let frame = sim.frame();
        let readings = Readings::of(&architecture, sim.as_ref(), &frame);

        for stage in [phone, desktop] {
            let plan = Plan::of(&architecture, &Folding::default(), stage);
            let (width, height) = plan.size;
            assert!(width >= stage.0 && height >= stage.1, "{:?} for {stage:?}", plan.size);
            for block in 0..architecture.blocks.len() {
                assert!(plan.cards.iter().any(|card| card.blocks.contains(&block)), "{block}");
            }

            let picture = Rect { left: 0.0, top: 0.0, right: width, bottom: height };
            let (details, marks) = Default::default();
            let items = draw(&plan, &readings, &details, &Overlay::default(), &marks);
            for (index, card) in plan.cards.iter().enumerate() {
                let title = &card.title;
                assert!(picture.covers(card.area), "{title} is cut off");
                assert!(plan.cards[..index].iter().all(|other| !other.area.overlaps(card.area)));
                let is_drawn = items.iter().any(|item| item.area.contains(card.area.centre()));
                assert!(is_drawn, "{title} is not drawn");
            }
        }
    }
}

#[test]
fn a_plan_that_fits_has_the_size_of_its_stage() {
    let scenario = design("load users open 5/s\n  do api.get\nservice api\n  on get: work 1ms");
    let stage = (1096.0, 560.0);
    let plan = Plan::of(&scenario.architecture().unwrap(), &Folding::default(), stage);
    assert_eq!((plan.size, plan.cards.len()), (stage, 2));
}

#[test]
fn every_kind_of_connection_adds_its_edge() {
    let mut scenario = design(
        "load users open 5/s\n  do api.get\nservice api\n  on get: work 1ms\n  on put: work 2ms\n\
         service pay\n  on charge: work 1ms\nservice mail\n  on deliver: work 1ms\n\
         store db\ncache hot\nbroker events\nexternal bank",
    );
    for (from, to) in [
        ("api", "pay"),
        ("users", "pay"),
        ("api", "db"),
        ("api", "hot"),
        ("pay", "bank"),
        ("pay", "events"),
        ("db", "events"),
        ("events", "mail"),
    ] {
        connect(&mut scenario, from, to);
    }
}

#[test]
fn a_service_can_be_connected_to_one_that_calls_it_back() {
    for (operations, expected) in [
        ("on charge: api.notify", "on order: work 1ms; pay.charge\n  on notify: work 2ms\n"),
        ("on charge: work 1ms\n  on order: api.order", "on order: work 1ms; pay.charge\n"),
    ] {
        let mut scenario = design(&format!(
            "load users open 5/s\n  do api.order\nservice api\n  on order: work 1ms\n  on notify: work 2ms\n\
             service pay\n  {operations}"
        ));
        connect(&mut scenario, "api", "pay");
        assert!(scenario.to_text().contains(expected), "{}", scenario.to_text());
    }
}

#[test]
fn a_connection_that_can_only_close_a_cycle_is_rejected() {
    let mut scenario = design(
        "load users open 5/s\n  do api.order\nservice api\n  on order: pay.charge\nservice pay\n  on charge: work 1ms",
    );
    let error = scenario.change_design(&Change::Connect("pay".into(), "api".into())).unwrap_err();
    assert!(error.contains("These calls never end"), "{error}");
}
