//! Makes the invited act in each gallery card, follows the offer, and compares the run with what was announced.

use super::command::WhatIfCommand;
use super::{Answer, NextStep, Table};
use crate::command::{Command, Edit};
use crate::comparison::command::{CompareWith, ComparisonCommand};
use crate::effect::Effect;
use crate::model::Model;
use crate::pane::Pane;
use crate::sandbox::lesson::Lesson;
use crate::sandbox::live_tests::{
    card, compare_with_golden, expectations, headline, perform, press, watch,
};
use crate::update::update;
use crate::workers::messages::Response;
use crate::workers::pool::{Job, WorkerEvent};
use crate::workers::task::Task;
use kernel::time::Time;
use observer::harms::{Gravity, Harms, Metric, Reading};
use scenario::Scenario;
use search::whatif::Counts;
use std::rc::Rc;

fn tell(model: &mut Model, command: WhatIfCommand) -> Vec<Effect> {
    update(model, Command::WhatIf(command))
}

/// Plays the worker.
fn finish(model: &mut Model) -> Rc<Table> {
    tell(model, WhatIfCommand::Workers(WorkerEvent::Started(vec![0])));
    let mut respond =
        |response| tell(model, WhatIfCommand::Workers(WorkerEvent::Responded(0, response)));
    let request = respond(Response::Ready).into_iter().find_map(|effect| match effect {
        Effect::AskWorker(Job::WhatIf, _, request) => Some(request),
        _ => None,
    });
    let mut task = Task::begin(request.expect("a request")).unwrap();
    while !task.is_done() {
        respond(task.work(&|| true));
    }
    let Some(Answer::Ready(table)) = model.whatif.answer() else { panic!("no table") };
    Rc::clone(table)
}

fn shown(model: &Model) -> Scenario {
    Scenario::clone(model.panes.active().session.scenario())
}

fn act(model: &mut Model, text: &str) -> Vec<Effect> {
    update(model, Command::Edit(Edit::ActFromText(text.into())))
}

fn arrive(model: &mut Model) {
    while model.panes.active().session.goal().is_some() {
        update(model, Command::Frame(0.0));
    }
}

/// Follows the offer, and checks that the run has the harms of its row; `None` if there is no offer.
fn follow(model: &mut Model) -> Option<String> {
    let table = finish(model);
    follow_in(model, &table)
}

fn own_point(table: &Table) -> Time {
    let end = table.rows[0].until;
    Time(table.offer.as_ref().map_or(end, |offer| offer.own_point.min(end)))
}

fn follow_in(model: &mut Model, table: &Table) -> Option<String> {
    let NextStep::Offer(sentence, _, command) = model.next_step()? else { return None };
    let pattern = model.panes.active().session.info().id;
    update(model, command);
    arrive(model);

    let offer = table.offer.as_ref()?;
    let row = &table.rows[offer.row];
    let session = &model.panes.active().session;
    assert_eq!(session.now(), Time(offer.point.min(row.until)), "{sentence} {:?}", &*model.notices);
    let readings = tally(model).readings;
    let is_said =
        |reading: &Reading| sentence.to_lowercase().contains(&reading.clause.to_lowercase());
    // A rival has its own ids for properties.
    let is_unbroken_rival = session.info().id != pattern
        && session.assessments().iter().all(|found| !found.result.is_broken());
    assert!(readings.iter().any(is_said) || is_unbroken_rival, "{sentence}");

    let mut whole = session.run().fork();
    whole.seek(Time(row.until)).unwrap();
    let readings = Counts::at_end(session.scenario(), &*whole).harms.readings;
    // All broken properties share one cell.
    let is_broken =
        |reading: &&Reading| matches!(reading.metric, Metric::Property(_)) && reading.value > 0;
    let broken = Vec::from_iter(readings.iter().filter(is_broken).map(|reading| &*reading.clause));
    let is_announced = |detail: &str| {
        detail == broken.join("; ") || readings.iter().any(|reading| reading.clause == detail)
    };
    // The last column is measured without the faults.
    let mut harms = row.cells.iter().rev().skip(1).filter(|cell| !cell.detail.is_empty());
    assert!(harms.all(|cell| is_announced(&cell.detail)), "{row:?}");
    Some(sentence)
}

fn tally(model: &Model) -> Harms {
    let session = &model.panes.active().session;
    Counts::at_end(session.scenario(), session.run()).harms
}

/// Whether one run has half as much again of a harm that users can count, or alone breaks the property that is the harm.
fn differs_plainly(runs: [&Harms; 2], property: Option<&'static str>) -> bool {
    let is_meant = |reading: &&Reading| match (reading.metric, property) {
        (metric, Some(id)) => metric == Metric::Property(id),
        (Metric::Property(_), None) => false,
        (_, None) => reading.gravity <= Gravity::Availability,
    };
    runs.iter().flat_map(|run| &run.readings).filter(is_meant).any(|reading| {
        let [one, other] = runs.map(|run| run.get(reading.metric).map_or(0, |it| it.value));
        one != other && one.max(other) * 2 >= one.min(other) * 3
    })
}

/// Compares the two runs of each card. The golden file has the pause, the headline there, the offer, and the headline after
/// following that.
fn check_cards(seconds: f64, golden: Option<&str>) {
    let (mut undecided, mut alike, mut said) = (Vec::new(), Vec::new(), String::new());
    for expected in expectations() {
        let mut model = press(card(expected.id));
        watch(&mut model, seconds);
        assert_eq!(model.whatif.answer(), None, "{}", expected.id);
        perform(&mut model, &expected);
        let table = finish(&mut model);
        let pause = own_point(&table);
        let last = shown(&model).setup.actions.last().unwrap().at;
        let when = if pause < last {
            "just before".into()
        } else {
            format!("{} after", pause.since(last))
        };
        update(&mut model, Command::Seek(pause));
        arrive(&mut model);
        let (own, own_tally) = (headline(&model).1, tally(&model));

        let offer = follow_in(&mut model, &table);
        undecided.extend(offer.is_none().then_some(expected.id));
        let other_tally = tally(&model);
        if !differs_plainly([&own_tally, &other_tally], expected.harm) {
            let readings = own_tally.readings.iter().chain(&other_tally.readings);
            let harms = readings.filter(|it| it.value > 0).map(|it| (it.metric, it.value));
            alike.push(format!("{}: {:?}", expected.id, Vec::from_iter(harms)));
        }
        let (offer, other) = (offer.unwrap_or_default(), headline(&model).1);
        said += &format!("{}, {when} its last action\n{own}\n> {offer}\n{other}\n\n", expected.id);
    }
    if let Some(golden) = golden {
        compare_with_golden(golden, &said);
    }
    assert!(undecided.is_empty(), "no offer: {undecided:?}");
    assert!(alike.is_empty(), "users get the same in both runs: {alike:#?}");
}

#[test]
fn an_early_act_gets_an_offer_that_comes_true() {
    check_cards(3.0, Some("whatif/offered.txt"));
}

#[test]
fn a_late_act_gets_an_offer_that_comes_true() {
    check_cards(23.7, None);
}

fn split_brain() -> Model {
    let mut model = press(card("split-brain"));
    update(&mut model, Command::Seek(Time(3_000_000)));
    assert!(
        act(&mut model, "partition n0 | n1 n2").contains(&Effect::StartWorkers(Job::WhatIf, 1))
    );
    model
}

#[test]
fn the_lesson_follows_the_offer_and_undo_returns_to_it() {
    let mut model = split_brain();
    let own = shown(&model);
    let sentence = follow(&mut model).unwrap();
    assert_eq!(shown(&model).setup.without, ["quorum"]);
    assert_eq!(model.next_step(), Some(NextStep::Done { can_undo: true }));
    assert!(Lesson::of(model.panes.active()).is_some());

    assert!(!update(&mut model, Command::Undo).contains(&Effect::StartWorkers(Job::WhatIf, 1)));
    assert_eq!(shown(&model).setup, own.setup);
    assert!(matches!(model.next_step(), Some(NextStep::Offer(again, ..)) if again == sentence));
}

/// Plays for twenty seconds of wall time, or until it pauses. Returns the cursor.
fn play(model: &mut Model) -> Time {
    for frame in 0..200 {
        if model.playback.is_playing() {
            update(model, Command::Frame(f64::from(frame) * 100.0));
        }
    }
    model.panes.active().session.now()
}

#[test]
fn playback_pauses_once_at_the_result_and_goes_on_with_the_next_act() {
    for is_healed in [false, true] {
        let mut model = split_brain();
        let table = finish(&mut model);
        let point = own_point(&table);
        model.set_playing(true);
        assert_eq!((play(&mut model), model.playback.is_playing()), (point, false));

        if is_healed {
            act(&mut model, "heal");
            finish(&mut model);
        } else {
            model.set_playing(true);
        }
        assert!(play(&mut model) > point && model.playback.is_playing());
    }
}

#[test]
fn a_distant_point_is_reached_sooner() {
    let mut model = press(card("ecommerce-order"));
    watch(&mut model, 3.0);
    perform(&mut model, &expectations().find(|it| it.id == "ecommerce-order").unwrap());
    let table = finish(&mut model);
    let point = own_point(&table);
    assert!(point.0 as f64 / 1e6 / model.playback.rate() > 30.0);
    model.set_playing(true);
    assert_eq!((play(&mut model), model.playback.is_playing()), (point, false));
}

#[test]
fn back_returns_to_the_own_run_after_several_rows() {
    let mut model = press(card("replication"));
    update(&mut model, Command::Seek(Time(3_000_000)));
    act(&mut model, "crash n0");
    let own = shown(&model);
    let table = finish(&mut model);
    let rows =
        Vec::from_iter(table.rows[1..].iter().chain(&table.others).map(|row| row.scenario.clone()));
    for row in &rows[..3] {
        tell(&mut model, WhatIfCommand::Open(row.clone()));
    }
    tell(&mut model, WhatIfCommand::Back);
    assert_eq!((shown(&model).setup, shown(&model).until), (own.setup, own.until));
}

#[test]
fn a_second_fault_or_a_setting_withdraws_the_offer_until_it_is_tested_again() {
    let mut model = split_brain();
    finish(&mut model);
    for edit in [Edit::ActFromText("crash n2".into()), Edit::Safeguard("quorum", false)] {
        let effects = update(&mut model, Command::Edit(edit));
        assert!(effects.contains(&Effect::StartWorkers(Job::WhatIf, 1)));
        assert_eq!(model.next_step(), None);
        let first = &finish(&mut model).rows[0].scenario;
        assert_eq!(Scenario::parse(first, catalogue::ALL).unwrap().setup, shown(&model).setup);
    }
}

#[test]
fn a_worse_moment_leads_on_to_a_rival_pattern_and_back() {
    let mut model = press(card("two-phase-commit"));
    update(&mut model, Command::Seek(Time(3_000_000)));
    while model.panes.active().session.frame().nodes.iter().any(|node| node.state != 0) {
        update(&mut model, Command::Step);
    }
    act(&mut model, "crash k0");
    assert!(follow(&mut model).unwrap().starts_with("With the crash "));
    let caption = &model.panes.active().narration.caption().text;
    assert!(caption.contains("blocked"), "{caption}");
    let blocked = shown(&model);

    follow(&mut model).unwrap();
    assert_eq!(shown(&model).pattern.info.id, "three-phase-commit");
    update(&mut model, Command::Undo);
    assert_eq!(shown(&model).setup, blocked.setup);
}

#[test]
fn the_table_can_be_stopped_and_a_row_opens_beside_the_run() {
    let mut model = split_brain();
    tell(&mut model, WhatIfCommand::Show(true));
    assert!(tell(&mut model, WhatIfCommand::Stop).contains(&Effect::DismissWorkers(Job::WhatIf)));
    assert_eq!(model.whatif.answer(), Some(&Answer::Stopped));

    tell(&mut model, WhatIfCommand::Retry);
    let row = finish(&mut model).rows[1].clone();
    let with = CompareWith::Changed(row.label, row.scenario);
    update(&mut model, Command::Comparison(ComparisonCommand::Open(with)));
    let without =
        Vec::from_iter(model.panes.iter().map(|pane| pane.session.scenario().setup.without.len()));
    assert_eq!((without, model.whatif.is_open, model.next_step()), (vec![0, 1], false, None));
}

#[test]
fn a_run_beside_a_live_one_has_its_time_scale() {
    let mut model = split_brain();
    let text = "faultline 1\npattern raft\nuntil 4s\n";
    update(
        &mut model,
        Command::Comparison(ComparisonCommand::Open(CompareWith::Text(text.into()))),
    );
    model.panes.iter_mut().for_each(Pane::follow_steps);

    let ends = Vec::from_iter(model.panes.iter().map(|pane| pane.steps.shown().scaled_to));
    assert!(ends[0].is_some() && ends[0] == ends[1], "{ends:?}");
}

#[test]
fn trying_a_change_leaves_a_users_design_as_it_is() {
    let text = "faultline 3\npattern design\nload buyers open 20/s\n  do shop.order\nservice shop
  on order: bank.charge\nexternal bank\n  on charge: work 20ms; fact charged
edge buyers -> shop timeout=2s\nedge shop -> bank timeout=300ms retries=2 idempotent
promise charged at most once\nuntil 5s\n";
    let mut model = press(card("raft"));
    update(&mut model, Command::OpenStory(Rc::new(Scenario::parse(text, catalogue::ALL).unwrap())));
    update(&mut model, Command::Seek(Time(1_000_000)));
    act(&mut model, "input bank latency 400ms");
    let own = shown(&model).setup;

    assert!(follow(&mut model).unwrap().starts_with("Without the idempotency key"));
    assert_ne!(shown(&model).setup.statements, own.statements);
    let work = model.panes.active().session.document().alone();
    assert_eq!((&work.setup, work.branches.len()), (&own, 0));

    update(&mut model, Command::Undo);
    assert_eq!(shown(&model).setup, own);
}
