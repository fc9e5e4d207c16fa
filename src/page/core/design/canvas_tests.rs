//! What the canvas offers, when it is shown, and how its popover follows a change.

use crate::command::{Command, Selection};
use crate::design::command::CanvasCommand;
use crate::design::palette::{OFFERS, STARTS, start_of};
use crate::design::requests::{ChipId, DOWN};
use crate::effect::Effect;
use crate::model::{Browser, Model};
use crate::panels::tab::Tab;
use crate::present::command::PresentCommand;
use crate::testing::{first_page, setting};
use crate::update::update;
use language::flow::{FieldTarget, FlowEdit, FlowStep, RequestId, StepField, StepOption};
use pattern::editor::{Change, Part};
use view::geometry::Point;

fn page(command: Command) -> Model {
    let mut model = first_page(Browser::still());
    update(&mut model, command);
    model
}

fn statements(model: &Model) -> Vec<String> {
    model.panes.active().session.scenario().setup.statements.clone()
}

fn press(model: &mut Model, name: &str) {
    let cards = &model.panes.active().diagram.as_ref().unwrap().plan.cards;
    let card = cards.iter().position(|card| card.title == name).unwrap();
    update(model, Command::Open(Selection::NodeGroup(card), Point::default()));
}

fn set_replicas(model: &mut Model, name: &str, value: &str) {
    update(model, Command::Design(setting(name, "replicas", value)));
}

#[test]
fn each_start_opens_on_the_canvas_as_it_is_written() {
    for start in 0..STARTS.len() {
        let model = page(Command::NewDesign(start));
        assert!(model.designs());
        assert_eq!(start_of(&statements(&model)), Some(start), "{:#?}", statements(&model));
    }
}

#[test]
fn each_product_is_offered_and_is_connected_to_the_selected_block() {
    for profile in language::profiles::all().iter().filter(|profile| profile.keywords() != ["edge"])
    {
        let mut products = OFFERS.iter().flat_map(|offer| offer.products);
        assert!(products.any(|product| product.profile == profile.name), "{}", profile.name);
    }

    let mut model = page(Command::NewDesign(0));
    for offer in &OFFERS {
        for statement in offer.choices().map(|product| offer.statement(product)) {
            press(&mut model, "api");
            update(&mut model, Command::Canvas(CanvasCommand::Add(statement.clone())));
            let drawn = model.panes.active().session.architecture().unwrap();
            assert_eq!((drawn.blocks.len(), drawn.edges.len()), (3, 2), "{statement}");
            assert_eq!(model.selected_block().as_deref(), Some("api"));
            update(&mut model, Command::Undo);
        }
    }
}

#[test]
fn a_popover_stays_with_its_block_and_says_why_a_value_is_refused() {
    let mut model = page(Command::NewDesign(1));
    press(&mut model, "db");
    set_replicas(&mut model, "web", "9");
    update(&mut model, Command::Design(Change::Rename("db".into(), "short links".into())));
    assert_eq!(model.popover(), Some(Part::Block("short-links".into())));
    set_replicas(&mut model, "db", "4");
    assert_eq!(model.canvas.refusal, None, "a press on the popover as it was last rendered");

    let before = statements(&model);
    set_replicas(&mut model, "short-links", "many");
    assert!(model.canvas.refusal.is_some() && statements(&model) == before);
    set_replicas(&mut model, "short-links", "3");
    assert!(model.canvas.refusal.is_none());
}

#[test]
fn a_story_is_changed_only_on_request_and_never_on_a_slide() {
    let mut model = page(Command::OpenPattern("payment", 0));
    let is_changed = |model: &mut Model| {
        let before = statements(model);
        update(model, Command::Canvas(CanvasCommand::Add("store".into())));
        statements(model) != before
    };

    assert!(!is_changed(&mut model));
    update(&mut model, Command::View(scenario::link::View::Design));
    assert!(is_changed(&mut model));
    update(&mut model, Command::Undo);
    update(&mut model, Command::Present(PresentCommand::Start));
    assert!(!is_changed(&mut model));
}

fn request(index: usize) -> RequestId {
    RequestId { load: "users".into(), index }
}

fn edit(model: &mut Model, edit: FlowEdit) {
    update(model, Command::Canvas(CanvasCommand::Edit(Box::new(edit))));
}

/// The web application, with its request `save` chosen.
fn saving() -> Model {
    let mut model = page(Command::NewDesign(1));
    update(&mut model, Command::Canvas(CanvasCommand::Choose(Some(request(1)))));
    model
}

fn step(model: &Model, title: &str) -> FlowStep {
    let flow = model.step_list().unwrap().flow;
    flow.steps.iter().find(|step| step.title == title).expect(title).clone()
}

#[test]
fn the_chosen_request_survives_renaming_and_renumbering_but_not_its_removal() {
    let mut model = saving();
    let chosen = |model: &Model| model.step_list().map(|list| list.flow.name.clone());

    edit(&mut model, FlowEdit::RenameRequest(request(1), "buy".into()));
    edit(&mut model, FlowEdit::RemoveRequest(request(0)));
    update(&mut model, Command::Design(Change::Rename("users".into(), "fans".into())));
    assert_eq!(chosen(&model).as_deref(), Some("buy"));
    for _ in 0..3 {
        update(&mut model, Command::Undo);
    }
    assert_eq!((chosen(&model).as_deref(), model.open_tab()), (Some("save"), Tab::Steps));

    edit(&mut model, FlowEdit::RemoveRequest(request(1)));
    assert_eq!((chosen(&model), model.open_tab()), (None, Tab::Watch));
}

#[test]
fn the_request_that_gains_a_step_becomes_the_chosen_one() {
    let mut model = page(Command::NewDesign(0));
    update(&mut model, Command::Canvas(CanvasCommand::Add("broker jobs".into())));
    assert_eq!(model.chosen_request(), None);

    press(&mut model, "api");
    update(&mut model, Command::Canvas(CanvasCommand::Add("store db".into())));
    assert_eq!((model.chosen_request(), model.open_tab()), (Some(request(0)), Tab::Steps));

    let list = model.step_list().unwrap();
    let defaults: Vec<bool> = list.flow.hops().map(|hop| list.has_default_timeout(hop)).collect();
    assert_eq!(defaults, [false, true]);
}

#[test]
fn another_design_begins_without_a_chosen_request() {
    let mut model = saving();
    update(&mut model, Command::NewDesign(0));
    assert_eq!(model.chosen_request(), None);
}

#[test]
fn a_chip_stays_open_with_its_refusal_and_closes_on_undo() {
    let mut model = saving();
    let work = step(&model, "Work").id;
    let time =
        |text: &str| FlowEdit::Enter(FieldTarget::Step(work.clone(), StepField::Time), text.into());
    let chip = ChipId { step: work.clone(), name: "Time" };
    update(&mut model, Command::Canvas(CanvasCommand::OpenChip(Some(Box::new(chip)))));

    edit(&mut model, time("20ms"));
    edit(&mut model, time("soon"));
    update(&mut model, Command::Canvas(CanvasCommand::FinishChip));
    let list = model.step_list().unwrap();
    assert!(list.open.is_some() && list.refusal.is_some());

    update(&mut model, Command::Undo);
    assert_eq!(model.step_list().unwrap().open, None);
}

#[test]
fn the_focus_follows_a_step_into_a_transaction_and_out_of_it() {
    let mut model = saving();
    let write = step(&model, "Write to db").id;
    edit(&mut model, FlowEdit::Set(write, StepOption::Transaction(None)));

    let button = |model: &Model| ChipId { step: step(model, "Work").id, name: DOWN };
    for depth in [1, 1, 0, 0] {
        let later = step(&model, "Work").later.unwrap();
        let command = CanvasCommand::MoveStep(Box::new(button(&model)), Box::new(later));
        let effects = update(&mut model, Command::Canvas(command));
        assert_eq!(step(&model, "Work").depth, depth);
        assert!(effects.contains(&Effect::Focus(button(&model).element().into())));
    }
}

#[test]
fn a_write_gets_a_sweeper_whose_age_can_be_changed() {
    let control = |model: &Model, title: &str, name: &str| {
        step(model, title).controls.into_iter().find(|control| control.name == name).expect(name)
    };
    let mut model = page(Command::NewDesign(0));
    for statement in ["store db", "broker jobs like=redis"] {
        press(&mut model, "api");
        update(&mut model, Command::Canvas(CanvasCommand::Add(statement.into())));
    }
    update(&mut model, Command::Canvas(CanvasCommand::Choose(Some(request(0)))));
    let add = control(&model, "Write to db", "Sweeper").choices.remove(0);
    edit(&mut model, add.edit);

    let job = RequestId { load: "sweeper".into(), index: 0 };
    update(&mut model, Command::Canvas(CanvasCommand::Choose(Some(job))));
    let sweep = control(&model, "Sweep db for begun without finished after 1s", "Sweep");
    edit(&mut model, sweep.field.unwrap().edit("3"));

    let text = statements(&model).join("\n");
    for expected in [
        "write db fact begun; publish jobs.sent; write db fact finished",
        "without finished after 3s:\n      publish jobs.sent\n      write db fact finished",
        "edge api -> jobs idempotent",
        "edge sweeper -> jobs idempotent",
    ] {
        assert!(text.contains(expected), "{text}");
    }
}
