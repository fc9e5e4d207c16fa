//! Tests what the diagram of a design shows, and what gestures on it do.

use crate::architecture::Diagram;
use crate::command::{Command, Selection};
use crate::design::command::CanvasCommand;
use crate::model::{Browser, Model};
use crate::stage::Stage;
use crate::stage::command::StageCommand;
use crate::stage::pointer::{PointerInput, Press, Target};
use crate::startup::opening;
use crate::testing::{first_page, parse, seek};
use crate::update::update;
use kernel::time::Time;
use scenario::Scenario;
use std::rc::Rc;
use view::architecture::gesture::Grip;
use view::architecture::plan::Route;
use view::architecture::scene::Subject;
use view::drawing::Element;
use view::geometry::{Point, point};
use view::layout::DragTarget;

const SHOP: &str = "faultline 3
pattern design
region east zones=2
region west
load users every 10ms
  do api.buy
service api replicas=2 workers=4 queue=10
  on buy: bank.pay; write orders
external bank latency=20ms
store orders replicas=2 region=east,west election=unilateral
edge api -> bank retries=1 backoff=none
seed 1
";

pub(super) fn page(scenario: Rc<Scenario>, at: Time) -> Model {
    let mut model = first_page(Browser::still());
    update(&mut model, Command::OpenStory(scenario));
    seek(&mut model, at);
    model
}

/// The shop with some actions, at 3 s.
fn shop(actions: &str) -> Model {
    let scenario = parse(&format!("{SHOP}{actions}until 5s\n"));
    page(Rc::new(scenario), Time(3_000_000))
}

pub(super) fn diagram(model: &Model) -> &Diagram {
    model.panes.active().diagram.as_ref().unwrap()
}

/// The descriptions that begin with a name.
fn said(model: &Model, name: &str) -> String {
    let all = diagram(model).items.iter().map(|it| it.description.as_str());
    all.filter(|it| it.split(':').next() == Some(name)).collect::<Vec<_>>().join("; ")
}

#[track_caller]
fn assert_says(model: &Model, name: &str, words: &str) {
    let description = said(model, name);
    assert!(description.contains(words), "{description}");
}

/// The index of a grip, and its middle.
pub(crate) fn grip(model: &Model, name: &str) -> (usize, Point) {
    let diagram = diagram(model);
    let item =
        diagram.items.iter().find(|it| it.description.split(':').next() == Some(name)).unwrap();
    (
        diagram.grips.iter().position(|it| Subject::Grip(it.0) == item.subject).unwrap(),
        item.area.centre() * diagram.scale(),
    )
}

pub(crate) fn drag(model: &mut Model, target: Target, from: Point, to: Point) {
    drag_with(model, target, [from, to], false);
}

pub(super) fn drag_with(model: &mut Model, target: Target, [from, to]: [Point; 2], shift: bool) {
    let press = Press { id: 1, touch: false, mouse: true, button: 0, target, at: from, shift };
    for input in [PointerInput::Down(press), PointerInput::Move(1, to), PointerInput::Up(1, to)] {
        update(model, Command::Pointer(input));
    }
}

fn actions(model: &Model) -> Vec<String> {
    let text = model.panes.active().session.scenario().to_text();
    text.lines().filter_map(|it| it.strip_prefix("at 3s ")).map(str::to_string).collect()
}

#[test]
fn cards_and_edges_have_the_metrics_of_the_last_second() {
    let calm = shop("");
    assert!(said(&calm, "users").starts_with("users: load, 100% succeed, 100/s, p99 "));
    assert_says(&calm, "api", "×2, workers ");
    assert!(
        !said(&calm, "api").contains("queue") && !said(&calm, "api to bank").contains("retries")
    );

    let slow = shop("at 1s input bank latency 9s\n");
    assert_says(&slow, "api", "workers 8/8, queue 20, 100% queue full");
    assert_says(&slow, "bank", "latency 9s");
    assert_says(&slow, "bank", "usually 20ms");
    assert_eq!(
        said(&slow, "api to bank"),
        "api to bank: 0/s, 8 in flight, default timeout 30 s, 1 retry"
    );
    assert_says(&slow, "users", " 0% succeed");

    let failing = shop("at 1s input bank errors 100%\n");
    assert_says(&failing, "api to bank", "100/s, +100/s retries, 100% errors");
    let repaired = shop("at 1s input bank errors 100%\nat 1.5s input bank reset\n");
    assert!(
        !said(&repaired, "api to bank").contains("errors")
            && !said(&repaired, "bank").contains("errors")
    );
}

#[test]
fn a_fault_shows_on_its_block_and_on_its_zone() {
    let model = shop("at 1s crash zone east-b\n");
    assert_says(&model, "api", "1 of 2 down");
    assert_eq!(
        [said(&model, "zone east-a"), said(&model, "zone east-b")],
        ["zone east-a", "zone east-b: down"]
    );
    assert!(said(&model, "orders").contains("primary") && !said(&model, "orders").contains("down"));
}

#[test]
fn what_is_dragged_away_is_partitioned_until_it_is_dropped_on_the_other_side() {
    for (name, action) in
        [("bank", "bank"), ("api", "api"), ("region west", "orders1"), ("zone east-b", "api1")]
    {
        let mut model = shop("");
        let (index, at) = grip(&model, name);
        drag(&mut model, Target::NodeGroup(index), at, at + point(0.0, 20.0));
        assert!(actions(&model).is_empty(), "{name} was hardly moved");
        drag(&mut model, Target::NodeGroup(index), at, at + point(0.0, 900.0));
        let (frame, names) = (model.panes.active().session.frame(), model.panes.active().names());
        assert!(
            frame.partition[1].iter().all(|it| names.of(*it).starts_with(action)),
            "{:?}",
            actions(&model)
        );
        assert_says(&model, name, "cut off");
        let users = grip(&model, "users").1;
        drag(&mut model, Target::NodeGroup(index), at, users);
        assert!(model.panes.active().session.frame().partition.is_empty(), "{name}");
    }
}

#[test]
fn keys_partition_a_card_and_bring_it_back() {
    let mut model = shop("");
    let bank = DragTarget::NodeGroup(grip(&model, "bank").0);
    update(&mut model, Command::Stage(StageCommand::MoveSideways(bank, true)));
    assert_says(&model, "api to bank", "cut");
    update(&mut model, Command::Stage(StageCommand::MoveSideways(bank, false)));
    assert!(!said(&model, "api to bank").contains("cut"));
}

#[test]
fn on_the_canvas_a_stroke_cuts_edges_only_with_the_cut_tool() {
    let mut model = shop("");
    update(&mut model, Command::View(crate::views::View::Design));
    // The tool turns to Break, whose stage has another size.
    let stroke = |model: &mut Model| {
        let plan = &diagram(model).plan;
        let route = plan.routes.iter().find(|it| plan.cards[it.to].title == "bank").unwrap();
        let [.., a, b] = route.points[..] else { panic!("a route has two ends") };
        let (middle, across) =
            (a.towards(b, 0.5) * diagram(model).scale(), (b - a).unit().turned() * 8.0);
        drag(model, Target::Ground, middle - across, middle + across);
    };
    let is_cut = |model: &Model| {
        model.panes.active().session.scenario().to_text().contains(" cut api-bank\n")
    };
    stroke(&mut model);
    assert!(!is_cut(&model));
    update(&mut model, Command::ToggleCutTool);
    stroke(&mut model);
    assert!(is_cut(&model));
}

#[test]
fn a_stroke_cuts_no_route_that_is_not_drawn() {
    let model = shop("");
    let diagram = diagram(&model);
    let is_hidden = |route: &&Route| diagram.drawn_routes().all(|(_, drawn)| drawn != *route);
    let standby = diagram.plan.routes.iter().find(is_hidden).unwrap();
    let tip = standby.points[standby.points.len() - 1];
    let stroke = [tip + point(-3.0, -4.0), tip + point(-3.0, 4.0)];
    assert!(view::architecture::gesture::cut(&diagram.plan, &stroke, true).is_some());
    assert_eq!(diagram.cut(&stroke, true), None);
}

#[test]
fn an_arranged_card_stays_where_it_is_dropped_and_changes_nothing_else() {
    let mut model = shop("");
    update(&mut model, Command::View(scenario::link::View::Design));
    let digest = model.panes.active_mut().session.settle();
    let before = diagram(&model).plan.cards.clone();
    let (users, _) = grip(&model, "users");

    let mut expected = before.clone();
    expected[users].area = diagram(&model).landings(users, point(0.0, 90.0))[0];
    assert_ne!(expected, before);
    update(&mut model, Command::Canvas(CanvasCommand::Move(users, point(0.0, 90.0))));
    assert_eq!(diagram(&model).plan.cards, expected);
    assert_eq!(model.panes.active_mut().session.settle(), digest);

    update(&mut model, Command::Canvas(CanvasCommand::UnpinAll));
    assert_eq!(diagram(&model).plan.cards, before);
}

#[test]
fn a_card_selects_its_block_and_unfolds_its_replicas() {
    let mut model = shop("at 1s pause api1\n");
    let (index, at) = grip(&model, "api");
    drag(&mut model, Target::NodeGroup(index), at, at);
    let Selection::Node(first) = model.panes.active().selection() else {
        panic!("a node is selected")
    };
    assert_eq!(
        (model.panes.active().names().of(first), said(&model, "api1")),
        ("api0", String::new())
    );
    update(&mut model, Command::Stage(StageCommand::Unfold(first)));
    assert_eq!(said(&model, "api1"), "api1: paused");
    update(&mut model, Command::Escape);
    assert_eq!(said(&model, "api1"), "");
}

#[test]
fn a_block_that_is_looked_for_comes_out_of_its_group() {
    let calls: Vec<String> = (0..60).map(|it| format!("team{it}.ask")).collect();
    let teams = (0..60).map(|it| {
        format!(
            "service team{it}\n  on ask: read db{it} via cache{it}\nstore db{it}\ncache cache{it}\n"
        )
    });
    let text = format!(
        "faultline 3\npattern design\nload users every 1s\n  do {}\n{}",
        calls.join("; "),
        teams.collect::<String>()
    );
    let mut model = page(Rc::new(parse(&text)), Time::ZERO);
    let before = diagram(&model).plan.clone();
    assert!(before.cards.len() < 100 && said(&model, "db37").is_empty());
    update(&mut model, Command::Stage(StageCommand::FindBlock("DB37".into())));
    let cards = diagram(&model)
        .items
        .iter()
        .filter(|it| matches!(it.subject, Subject::Grip(Grip::Card(_))));
    let bright: Vec<&str> =
        cards.filter(|it| !it.is_faint).filter_map(|it| it.description.split(':').next()).collect();
    assert_eq!(
        (bright.len(), bright.contains(&"db37"), bright.contains(&"team37")),
        (2, true, true)
    );
    update(&mut model, Command::Stage(StageCommand::Fold));
    assert_eq!(diagram(&model).plan, before);
}

#[test]
fn no_story_has_a_small_text() {
    let designs = catalogue::ALL.iter().filter(|it| Stage::of(it).is_design());
    for story in designs.filter_map(|it| opening::stories(it).into_iter().next()) {
        let model = page(Rc::clone(&story), story.notes[1].at);
        let diagram = diagram(&model);
        for element in diagram.items.iter().flat_map(|it| &it.elements) {
            let Element::Text(text) = element else { continue };
            assert!(
                text.font.size * diagram.scale() * diagram.legible_zoom() >= 10.98
                    && !text.text.contains("NaN"),
                "{}: {text:?}",
                story.title
            );
        }
    }
}
