//! An editor's habits on the canvas, and random gestures: each changes only what it names, and is one step of undo.

use std::collections::BTreeSet;

use super::tests::{diagram, drag, drag_with, page};
use crate::command::Command;
use crate::design::command::CanvasCommand;
use crate::design::palette::STARTS;
use crate::importing::update::for_paste;
use crate::model::Model;
use crate::stage::command::{CardsCommand, StageCommand};
use crate::stage::pointer::Target;
use crate::testing::{parse, setting};
use crate::update::update;
use kernel::ids::Seed;
use kernel::rng::{Purpose, Rng};
use kernel::time::Time;
use pattern::architecture::Kind;
use pattern::editor::Change;
use scenario::Scenario;
use scenario::pins::unpinned;
use view::geometry::{Point, point};

const SHOP: &str = "load users open 5/s
  do api.buy
service api
  on buy: write orders; bank.pay; mail.send
service mail
  on send: work 5ms; write log
store orders
store log
external bank
edge mail -> log timeout=1s
";

const OLD_LINK: &str = "https://here/#raft";

fn canvas(statements: &str) -> Model {
    let text = format!("faultline 3\ntitle Mine\npattern design\n{statements}until 100ms\n");
    let mut model = page(parse(&text).into(), Time::ZERO);
    update(&mut model, Command::View(crate::views::View::Design));
    model
}

fn document(model: &Model) -> Scenario {
    Scenario::clone(model.panes.active().session.document())
}

fn cards(model: &mut Model, command: CardsCommand) {
    update(model, Command::Stage(StageCommand::Cards(command)));
}

fn card(model: &Model, name: &str) -> usize {
    diagram(model).plan.cards.iter().position(|card| card.title == name).expect(name)
}

fn centre(model: &Model, name: &str) -> Point {
    diagram(model).plan.cards[card(model, name)].area.centre()
}

fn on_screen(model: &Model, name: &str) -> Point {
    model.panes.active().gestures.zoom().onto(centre(model, name) * diagram(model).scale())
}

fn click(model: &mut Model, name: &str, shift: bool) {
    let at = on_screen(model, name);
    drag_with(model, Target::NodeGroup(card(model, name)), [at, at], shift);
}

fn pull(model: &mut Model, name: &str, by: Point) {
    let at = on_screen(model, name);
    drag(model, Target::NodeGroup(card(model, name)), at, at + by);
}

fn paste(model: &mut Model) {
    update(model, for_paste(model.canvas.copied().cloned().unwrap_or(OLD_LINK.into())));
}

#[test]
fn a_marquee_and_shift_select_cards_that_move_together() {
    let mut model = canvas(SHOP);
    let [users, api] = ["users", "api"].map(|name| on_screen(&model, name));
    drag(&mut model, Target::Ground, users - point(0.0, 70.0), api + point(0.0, 70.0));
    assert_eq!(model.selected_blocks(), ["users", "api"]);
    click(&mut model, "log", true);
    click(&mut model, "api", true);
    assert_eq!(model.selected_blocks(), ["users", "log"]);

    let heights = |model: &Model| {
        ["users", "log", "bank"].map(|name| centre(model, name).y - centre(model, "api").y)
    };
    let before = heights(&model);
    pull(&mut model, "users", point(0.0, -40.0));
    let [users, log, bank] = [0, 1, 2].map(|index| heights(&model)[index] - before[index]);
    assert!(users < -20.0 && users == log && bank == 0.0, "{users} {log} {bank}");
    assert!(document(&model).setup.actions.is_empty());

    update(&mut model, Command::Escape);
    assert!(model.selected_blocks().is_empty());
}

#[test]
fn blocks_that_were_cut_are_pasted_into_another_design_with_the_calls_between_them() {
    let mut model = canvas(SHOP);
    click(&mut model, "mail", false);
    click(&mut model, "log", true);
    cards(&mut model, CardsCommand::Cut);
    assert!(!document(&model).to_text().contains("mail"));

    update(&mut model, Command::NewDesign(0));
    paste(&mut model);
    let text = document(&model).to_text();
    assert!(
        text.contains("work 5ms; write log") && text.contains("mail -> log timeout=1s"),
        "{text}"
    );
    assert_eq!(model.selected_blocks(), ["mail", "log"]);

    let damaged = model.canvas.copied().unwrap().replace("service", "?");
    update(&mut model, for_paste(damaged));
    assert!(document(&model).to_text() == text && model.notices.iter().any(|notice| notice.alert));
}

#[test]
fn a_link_that_is_pasted_on_the_canvas_opens_only_on_request() {
    let mut model = canvas(SHOP);
    update(&mut model, for_paste("https://here/#paxos".into()));
    update(&mut model, for_paste(OLD_LINK.into()));
    assert_eq!(document(&model).title, "Mine");

    let (_, open) = model.notices.last().unwrap().action.clone().unwrap();
    update(&mut model, open);
    assert_eq!(document(&model).info().id, "raft");
}

#[test]
fn cards_and_zoom_stay_when_a_block_is_added_or_an_edge_is_deleted() {
    let places = |model: &Model| {
        ["users", "api", "mail", "orders", "log", "bank"].map(|name| on_screen(model, name))
    };
    for change in [
        Change::Disconnect("api".into(), "mail".into()),
        Change::Add("store".into(), Some("mail".into())),
    ] {
        let mut model = canvas(SHOP);
        update(&mut model, Command::Stage(StageCommand::ZoomIn(true)));
        let before = places(&model);
        update(&mut model, Command::Design(change.clone()));
        for (now, before) in places(&model).into_iter().zip(before) {
            assert!(now.distance(before) < 0.01, "{change:?}: from {before} to {now}");
        }
    }
}

/// The first service of the chosen request, or else its load.
fn first_service(model: &Model) -> Option<String> {
    let flow = model.step_list()?.flow;
    let blocks = &diagram(model).architecture.blocks;
    let names = flow.handlers.iter().map(|handler| handler.end.operation.block.clone());
    names.min_by_key(|name| {
        !blocks.iter().any(|block| block.name == *name && block.kind == Kind::Service)
    })
}

/// Makes a random gesture, and returns its name and the blocks whose statements it may change.
fn gesture(model: &mut Model, rng: &mut Rng) -> (&'static str, Vec<String>) {
    let drawn = std::rc::Rc::clone(&diagram(model).architecture);
    let name = |block: usize| drawn.blocks[block].name.clone();
    let mut below = |count: usize| rng.below(count.max(1) as u64) as usize;
    let [one, other] = [(); 2].map(|()| name(below(drawn.blocks.len())));
    let [from, to] = [(); 2].map(|()| point(below(900) as f64, below(500) as f64));
    let selected = model.selected_blocks();
    // More blocks would be folded into groups.
    let has_room = drawn.blocks.len() <= 6;

    match below(16) {
        0 | 1 => drag_with(model, Target::Ground, [from, to], below(2) == 0),
        2..=4 => click(model, &one, below(2) == 0),
        5 if diagram(model).is_arranging => pull(model, &one, (to - from) * 0.3),
        6 => _ = update(model, for_paste(OLD_LINK.into())),
        7 if selected.len() <= 3 => cards(model, CardsCommand::Copy),
        8 if has_room => {
            paste(model);
            return ("paste", Vec::new());
        }
        9 if has_room && selected.len() <= 3 => {
            cards(model, CardsCommand::Duplicate);
            return ("duplicate", Vec::new());
        }
        10 if has_room => {
            let caller = model.selected_block().or_else(|| first_service(model));
            update(model, Command::Canvas(CanvasCommand::Add("store".into())));
            return ("add", caller.into_iter().collect());
        }
        11 if !selected.is_empty() => {
            update(model, Command::Canvas(CanvasCommand::Delete(None)));
            return ("delete", selected);
        }
        12 => {
            let [from, to] = [&one, &other].map(|name| on_screen(model, name));
            drag(model, Target::Handle(card(model, &one)), from, to);
            return ("connect", vec![one, other]);
        }
        13 if !drawn.edges.is_empty() => {
            let edge = drawn.edges[below(drawn.edges.len())];
            update(model, Command::Design(Change::Disconnect(name(edge.from), name(edge.to))));
            return ("disconnect", vec![name(edge.from), name(edge.to)]);
        }
        14 => {
            let count = (1 + below(3)).to_string();
            update(model, Command::Design(setting(&one, "replicas", &count)));
            return ("set", vec![one]);
        }
        15 => {
            update(
                model,
                Command::Design(Change::Rename(one.clone(), format!("n{}x", below(999)))),
            );
            return ("rename", vec![one]);
        }
        _ => _ = update(model, Command::Canvas(CanvasCommand::UnpinAll)),
    }
    ("select or move", Vec::new())
}

/// The statements without pins, each with its indented lines.
fn paragraphs(scenario: &Scenario) -> Vec<String> {
    let lines = unpinned(&scenario.setup.statements);
    lines.chunk_by(|_, next| next.starts_with(' ')).map(|lines| lines.join("\n")).collect()
}

fn words(paragraph: &str) -> impl Iterator<Item = &str> {
    paragraph.split(|letter: char| !letter.is_alphanumeric() && letter != '-')
}

/// The statements that a gesture on some blocks has to leave as they are.
fn bystanders(before: &Scenario, gesture: &str, mut named: Vec<String>) -> Vec<String> {
    let mentions = |paragraph: &str, names: &[String]| {
        words(paragraph).any(|word| names.iter().any(|name| name == word))
    };
    let mut all = paragraphs(before);
    if matches!(gesture, "delete" | "disconnect") {
        // Calls through a balancer need its backends, and promises need their facts.
        for paragraph in all.iter().chain(&all) {
            if mentions(paragraph, &named) {
                let pairs = words(paragraph).zip(words(paragraph).skip(1));
                let needed = pairs.filter(|(keyword, _)| matches!(*keyword, "balancer" | "fact"));
                named.extend(needed.map(|(_, name)| name.to_string()));
            }
        }
    }
    all.retain(|paragraph| match gesture {
        "set" | "add" => !named.iter().any(|name| words(paragraph).nth(1) == Some(name)),
        _ => !mentions(paragraph, &named),
    });
    all
}

#[test]
fn a_random_gesture_changes_only_what_it_names_and_undo_restores_the_text() {
    let designs = STARTS.iter().map(|start| start.statements).chain([SHOP]);
    let mut effective = BTreeSet::new();
    for (seed, design) in (0..).zip(designs) {
        let mut rng = Rng::stream(Seed(seed), Purpose::Faults);
        let mut model = canvas(design);
        let mut texts = Vec::new();

        for _ in 0..40 {
            let before = document(&model);
            let (name, named) = gesture(&mut model, &mut rng);
            let after = document(&model);
            let context = format!(
                "seed {seed}, {name} {named:?}:\n{}\n{}",
                before.to_text(),
                after.to_text()
            );

            let mut rest = after.clone();
            rest.setup.statements.clone_from(&before.setup.statements);
            assert!(rest == before, "{context}");
            let mut left = paragraphs(&after).into_iter();
            for kept in bystanders(&before, name, named) {
                assert!(left.any(|paragraph| paragraph == kept), "{kept}\n{context}");
            }
            assert!(
                name != "select or move" || paragraphs(&after) == paragraphs(&before),
                "{context}"
            );

            if after != before {
                effective.insert(name);
                texts.push(before.to_text());
                for (command, expected) in [(Command::Undo, before), (Command::Redo, after)] {
                    update(&mut model, command);
                    assert!(document(&model) == expected, "{context}");
                }
            }
        }

        for text in texts.iter().rev() {
            update(&mut model, Command::Undo);
            assert_eq!(document(&model).to_text(), *text, "seed {seed}");
        }
    }
    assert_eq!(effective.len(), 9, "each kind of gesture has changed a design: {effective:?}");
}
