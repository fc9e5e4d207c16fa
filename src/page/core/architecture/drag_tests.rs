//! What is dragged is what is cut off: in the picture, in the words, and for whoever opens the link.

use std::rc::Rc;

use super::tests::{diagram, drag, page};
use crate::command::Command;
use crate::model::Model;
use crate::stage::Stage;
use crate::stage::pointer::Target;
use crate::testing::{act, parse, setting};
use crate::update::update;
use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::editor::Change;
use run::faults::in_force;
use run::frame::is_cut_off;
use scenario::Scenario;
use scenario::sandbox::Mode;
use view::architecture::gesture::Grip;
use view::architecture::readings::Readings;
use view::architecture::replicas;
use view::architecture::scene::{Item, Subject};
use view::geometry::{Point, Rect, point};
use view::layout::DragTarget;

const NOW: Time = Time(1_000);

/// The database has more nodes than the rest.
const STORE: &str = "faultline 3
pattern design
load users open 20/s
  do api.put
service api
  on put: write db
store db replicas=2 promote=any election=arbiter
until 20s
";

fn open(text: &str) -> Model {
    page(Rc::new(parse(text)), NOW)
}

fn text(model: &Model) -> String {
    model.panes.active().session.document().to_text()
}

fn said(model: &Model) -> String {
    in_force(model.panes.active().session.run()).unwrap_or_default()
}

fn cut_off(model: &Model) -> Vec<NodeId> {
    let pane = model.panes.active();
    pane.names().ids().filter(|node| is_cut_off(pane.session.frame(), *node)).collect()
}

/// The last item whose description begins with a name, which is the one on top.
fn item(model: &Model, name: &str) -> Rc<Item> {
    let mut items = diagram(model).items.iter();
    Rc::clone(items.rfind(|item| item.description.split(':').next() == Some(name)).expect(name))
}

fn chips(model: &Model, card: usize) -> Vec<(NodeId, Rect)> {
    let (diagram, session) = (diagram(model), &model.panes.active().session);
    let readings = Readings::of(&diagram.architecture, session.run(), session.frame());
    replicas::chips(&diagram.plan, &readings, &diagram.details, card)
}

/// Drags from one point of the plan to another.
fn pull(model: &mut Model, target: Target, from: Point, to: Point) {
    let zoom = model.panes.active().gestures.zoom();
    let [from, to] = [from, to].map(|at| zoom.onto(at * diagram(model).scale()));
    drag(model, target, from, to);
}

/// Drags an item so that its centre is at a point. It is held by its upper left corner, where no chip is.
fn carry(model: &mut Model, item: &Item, to: Point) {
    let target = match item.subject {
        Subject::Replica(node) => Target::Node(node),
        subject => {
            let mut grips = diagram(model).grips.iter();
            Target::NodeGroup(grips.position(|(grip, _)| Subject::Grip(*grip) == subject).unwrap())
        }
    };
    let held = point(item.area.left + 2.0, item.area.top + 2.0);
    pull(model, target, held, held + (to - item.area.centre()));
}

/// A point near the lower edge of the plan, at a share of its width.
fn below(model: &Model, share: f64) -> Point {
    let (width, height) = diagram(model).plan.size;
    point(width * share, height - 70.0)
}

/// A point outside the plan, so that a drop there meets no card.
fn beyond(model: &Model) -> Point {
    below(model, 0.5) + point(0.0, 900.0)
}

/// Checks that exactly these nodes are cut off, under one of these names, and then takes the drag back.
fn check_and_undo(model: &mut Model, nodes: &[NodeId], names: &[String]) {
    let context = text(model);
    assert_eq!(cut_off(model), nodes, "{context}");
    let is_named = |words: &str| {
        let subject = words.strip_suffix(" is cut off").or(words.strip_suffix(" are cut off"));
        names.iter().any(|name| subject == Some(name))
    };
    assert!(is_named(&said(model)), "{} instead of {names:?}\n{context}", said(model));

    let diagram = diagram(model);
    for item in &diagram.items {
        if let Subject::Grip(Grip::Region(_) | Grip::Zone(..)) = item.subject
            && item.description.contains("cut off")
        {
            let is_place = ["region ", "zone "].iter().any(|kind| names[0].starts_with(kind));
            assert!(is_place, "{}\n{context}", item.description);
        }
        let Subject::Grip(Grip::Card(card)) = item.subject else { continue };
        let has_any = diagram.plan.cards[card].nodes.iter().any(|node| nodes.contains(node));
        assert_eq!(
            item.description.contains("cut off"),
            has_any,
            "{}\n{context}",
            item.description
        );
    }
    for (index, card) in diagram.plan.cards.iter().enumerate() {
        let mut others = diagram.plan.cards[..index].iter();
        assert!(others.all(|other| !other.area.overlaps(card.area)), "{context}");
    }

    let mut received = parse(&context).start().unwrap();
    received.seek(NOW).unwrap();
    assert_eq!(in_force(&*received), Some(said(model)), "{context}");
    update(model, Command::Undo);
}

/// What a sentence may call a grip. A card without a block of its own is named by its nodes or blocks, or by a place that it fills.
fn names_of(model: &Model, grip: Grip) -> Vec<String> {
    let (diagram, names) = (diagram(model), model.panes.active().names());
    let design = &diagram.architecture;
    let card = match grip {
        Grip::Region(region) => {
            return vec![format!("region {}", design.regions[region].whole.name)];
        }
        Grip::Zone(region, zone) => {
            return vec![format!("zone {}", design.regions[region].zones[zone].name)];
        }
        Grip::Card(card) => &diagram.plan.cards[card],
    };
    let nodes = grip.nodes(&diagram.plan, design);
    let mut parts = Vec::new();
    for block in design.blocks.iter().filter(|block| block.ids().any(|id| nodes.contains(&id))) {
        match block.ids().all(|id| nodes.contains(&id)) {
            true => parts.push(block.name.clone()),
            false => parts
                .extend(block.ids().filter(|id| nodes.contains(id)).map(|id| names.of(id).into())),
        }
    }
    let mut accepted = vec![kernel::prose::list(&parts)];
    if card.blocks.len() > 1 || parts.len() > 1 {
        let places =
            design.regions.iter().flat_map(|region| region.zones.iter().chain([&region.whole]));
        let filled = places.filter(|place| place.nodes == nodes);
        accepted.extend(filled.map(|place| format!("{} {}", place.kind, place.name)));
        accepted.extend((parts.len() > 3).then(|| format!("{} nodes", nodes.len())));
    }
    accepted
}

/// Drags each card, zone, region and replica of a design away. Returns how many these are.
fn drag_everything(mut scenario: Scenario) -> usize {
    scenario.setup.actions.clear();
    scenario.notes.clear();
    scenario.branches.clear();
    let mut model = page(Rc::new(scenario), NOW);
    let (all, away) = (model.panes.active().names().ids().count(), beyond(&model));
    let mut drags = 0;

    for (index, (grip, area)) in diagram(&model).grips.clone().into_iter().enumerate() {
        let nodes = diagram(&model).nodes(DragTarget::NodeGroup(index));
        if nodes.len() < all {
            let names = names_of(&model, grip);
            pull(
                &mut model,
                Target::NodeGroup(index),
                point(area.left + 2.0, area.top + 2.0),
                away,
            );
            check_and_undo(&mut model, &nodes, &names);
            drags += 1;
        }

        let Grip::Card(card) = grip else { continue };
        let (on_card, shown) = (&diagram(&model).plan.cards[card].clone(), chips(&model, card));
        for &node in on_card
            .nodes
            .iter()
            .filter(|_| diagram(&model).corner(card).is_some())
            .collect::<Vec<_>>()
        {
            let name = model.panes.active().names().of(node).to_string();
            if let Some((_, chip)) = shown.iter().find(|(own, _)| *own == node) {
                pull(&mut model, Target::NodeGroup(card), chip.centre(), away);
            } else {
                // It shares its chip with others, so it is taken from the tray.
                let corner = diagram(&model).corner(card).unwrap();
                let at = point(corner.right - 1.0, corner.top + 1.0);
                pull(&mut model, Target::NodeGroup(card), at, at);
                let mut items = diagram(&model).items.iter();
                let tag = items.find(|item| item.subject == Subject::Replica(node)).cloned();
                if let Some(tag) = &tag {
                    carry(&mut model, tag, away);
                }
                update(&mut model, Command::Unselect);
                // A tray ends with its 24th replica.
                if tag.is_none() {
                    assert!(on_card.nodes.len() > 24, "{name}");
                    break;
                }
            }
            check_and_undo(&mut model, &[node], &[name]);
            drags += 1;
        }
    }
    drags
}

#[test]
fn every_part_of_the_gallerys_designs_is_cut_off_alone() {
    let designs = catalogue::ALL.iter().filter(|entry| Stage::of(entry).is_design());
    let stories = designs.flat_map(|entry| scenario::stories::selected(entry, &|_| true));
    let mut scenarios: Vec<Scenario> = stories.collect();
    scenarios.dedup_by(|a, b| a.architecture() == b.architecture());
    assert!(scenarios.into_iter().map(drag_everything).sum::<usize>() > 100);
}

#[test]
#[ignore = "a sweep, so `cargo xtask test` runs it"]
fn every_part_of_the_sample_designs_is_cut_off_alone() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/designs");
    let files = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    let designs = files.map(|path| parse(&std::fs::read_to_string(path).unwrap()));
    assert!(designs.map(drag_everything).sum::<usize>() > 300);
}

#[test]
fn a_card_stays_where_it_is_dropped_and_heals_at_home() {
    let mut model = open(STORE);
    let [users, api, db] = ["users", "api", "db"].map(|name| item(&model, name));
    let spot = below(&model, 0.7);
    carry(&mut model, &db, spot);
    assert_eq!(said(&model), "db is cut off");

    for shown in [&model, &open(&text(&model))] {
        assert!(item(shown, "db").area.centre().distance(spot) < 2.0);
        assert_eq!([item(shown, "users").area, item(shown, "api").area], [users.area, api.area]);
    }

    let (apart, further) = (item(&model, "db"), below(&model, 0.3));
    carry(&mut model, &apart, further);
    assert!(item(&model, "db").area.centre().distance(further) < 2.0);
    assert_eq!(model.panes.active().session.scenario().setup.actions.len(), 1);

    let apart = item(&model, "db");
    carry(&mut model, &apart, db.area.centre() + point(20.0, 20.0));
    assert_eq!((said(&model), item(&model, "db").area), (String::new(), db.area));
}

#[test]
fn the_standby_takes_over_from_a_primary_that_is_dragged_off_its_card() {
    let mut model = open(STORE);
    let card = diagram(&model).plan.cards.iter().position(|card| card.title == "db").unwrap();
    let (spot, (_, primary)) = (below(&model, 0.7), chips(&model, card)[0]);
    pull(&mut model, Target::NodeGroup(card), primary.centre(), spot);
    assert_eq!(said(&model), "db0 is cut off");
    assert!(item(&model, "db0").area.centre().distance(spot) < 2.0);

    let later = page(Rc::new(parse(&text(&model))), Time(19_000_000));
    let store = &later.panes.active().session.run().statistics()[2];
    assert!(store.nodes[1].leads);

    let (tag, home) = (item(&model, "db0"), item(&model, "db").area.centre());
    carry(&mut model, &tag, home);
    assert_eq!(said(&model), "");
}

#[test]
fn the_users_can_be_cut_off_too_and_a_second_drag_adds_to_the_first() {
    let mut model = open(STORE);
    let [users, db] = ["users", "db"].map(|name| item(&model, name));
    let spots = [below(&model, 0.2), below(&model, 0.8)];
    carry(&mut model, &users, spots[0]);
    assert_eq!(said(&model), "users is cut off");
    assert!(text(&model).contains("isolate users") && !text(&model).contains("# main side"));

    carry(&mut model, &db, spots[1]);
    for shown in [&model, &open(&text(&model))] {
        assert_eq!(said(shown), "users and db are cut off");
    }
}

#[test]
fn a_text_that_does_not_say_cuts_off_the_side_without_users() {
    for (action, expected) in [
        ("partition users api | db db-arbiter", "db is cut off"),
        ("partition db db-arbiter | users api", "db is cut off"),
        ("partition api db db-arbiter | users", "api and db are cut off"),
        ("isolate users api", "users and api are cut off"),
        ("cut off users", "users is cut off"),
    ] {
        let written = open(&STORE.replace("until", &format!("at 0s {action}\nuntil")));
        let mut typed = open(STORE);
        act(&mut typed, action);
        for model in [&written, &open(&text(&written)), &typed, &open(&text(&typed))] {
            assert_eq!(said(model), expected, "{action}");
        }
    }
}

#[test]
fn a_dragged_card_stays_cut_off_through_edits_of_the_design() {
    let mut model = open(STORE);
    let (api, spot) = (item(&model, "api"), below(&model, 0.5));
    carry(&mut model, &api, spot);

    let replicas = |block, value| setting(block, "replicas", value);
    for (change, name) in [
        (replicas("api", "4"), "api"),
        (replicas("db", "3"), "api"),
        (Change::Rename("api".into(), "shop".into()), "shop"),
        (Change::Add("cache".into(), Some("shop".into())), "shop"),
        (replicas("shop", "1"), "shop"),
    ] {
        update(&mut model, Command::Design(change));
        assert_eq!(said(&model), format!("{name} is cut off"), "{}", text(&model));
        assert!(item(&model, name).area.centre().y > item(&model, "users").area.bottom);
    }
}

#[test]
fn in_a_pattern_the_larger_side_is_cut_off_if_it_was_moved() {
    let mut drags = 0;
    for entry in catalogue::ALL.iter().filter(|entry| !Stage::of(entry).is_design()) {
        let Some(live) = Mode::Live.text(entry) else { continue };
        let mut model = open(&live);
        let layout = Rc::clone(model.panes.active().picture.shown());
        let boxes = (0..layout.node_groups.len()).map(DragTarget::NodeGroup);
        for grip in layout.drawn.iter().copied().map(DragTarget::Node).chain(boxes) {
            update(&mut model, Command::Isolate(grip));
            assert_eq!(cut_off(&model), layout.moved(grip), "{}", text(&model));

            let mut received = parse(&text(&model)).start().unwrap();
            received.seek(NOW).unwrap();
            assert_eq!(in_force(&*received), Some(said(&model)), "{}", text(&model));
            update(&mut model, Command::Undo);
            drags += 1;
        }
    }
    assert!(drags > 150, "{drags}");
}
