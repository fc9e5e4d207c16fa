//! The controls below the stage of a live run or a story: traffic and faults.

use super::faults;
use super::live_tests::{card, expectations, headline, press, watch};
use crate::account::Tone;
use crate::command::{Command, Edit};
use crate::model::Model;
use crate::stage::Stage;
use crate::update::update;
use kernel::time::Duration;
use scenario::Scenario;
use scenario::traffic::{self, Change, Pace};
use std::rc::Rc;

fn scenario(model: &Model) -> Rc<Scenario> {
    Rc::clone(model.panes.active().session.scenario())
}

fn edit(model: &mut Model, edit: Edit) {
    update(model, Command::Edit(edit));
    assert!(model.notices.iter().all(|notice| !notice.alert), "{:?}", &*model.notices);
}

fn act(model: &mut Model, text: &str) {
    edit(model, Edit::ActFromText(text.into()));
}

fn pass(model: &mut Model, seconds: u64) {
    let rate = model.playback.rate();
    watch(model, seconds as f64 / rate);
}

fn requests(model: &Model) -> u64 {
    observer::service(model.panes.active().session.run()).requests
}

fn served(model: &Model) -> u64 {
    observer::service(model.panes.active().session.run()).served()
}

#[test]
fn the_traffic_of_each_live_run_stops_and_starts_again() {
    for expected in expectations() {
        let mut model = press(card(expected.id));
        if traffic::has_workload(&scenario(&model)).is_none()
            && !traffic::has_demand(&scenario(&model))
        {
            continue;
        }
        pass(&mut model, 2);
        edit(&mut model, Edit::Demand(Change::Stop));
        pass(&mut model, 3);
        let before = (requests(&model), served(&model));
        pass(&mut model, 3);
        assert_eq!(requests(&model), before.0, "{}", expected.id);

        edit(&mut model, Edit::Demand(Change::Start));
        pass(&mut model, 5);
        assert!(served(&model) > before.1, "{}", expected.id);
    }
}

#[test]
fn another_pace_applies_from_the_cursor_on() {
    let mut model = press(card("three-phase-commit"));
    pass(&mut model, 2);
    let pace = Pace { every: Duration::millis(100), deadline: Duration::secs(2) };
    edit(&mut model, Edit::Demand(Change::Pace(pace)));
    assert_eq!(requests(&model), 8);
    pass(&mut model, 2);
    assert_eq!(requests(&model), 28);
}

#[test]
fn the_traffic_follows_a_setting_that_needs_other_requests() {
    let mut model = press(card("crdt"));
    edit(&mut model, Edit::Param("data_type", "g-counter".into()));
    assert!(scenario(&model).to_text().contains("deadline=1s: increment\n"));
}

#[test]
fn each_fault_button_injects_its_fault_and_then_repairs_it() {
    for expected in expectations() {
        let model = press(card(expected.id));
        let declaration = model.panes.active().sandbox.declaration.clone().unwrap();
        let buttons = |model: &Model| {
            faults::buttons(&scenario(model), &declaration, model.panes.active().session.now())
        };
        assert_eq!(buttons(&model).len(), declaration.lines("fault").count(), "{}", expected.id);

        for (index, fault) in buttons(&model).into_iter().enumerate() {
            let place = format!("{}: {}", expected.id, fault.label);
            let mut model = press(card(expected.id));
            watch(&mut model, 11.0);
            let before = scenario(&model).setup.actions.clone();
            update(&mut model, Command::Inject(fault.script));
            watch(&mut model, 20.0);
            assert_ne!(scenario(&model).setup.actions, before, "{place}");
            assert_eq!(model.panes.active().session.idle(), [], "{place}");

            let repair = buttons(&model).remove(index);
            if repair.is_repair {
                // The slow database of `tracing` only adds latency.
                let (tone, said) = headline(&model);
                assert_eq!(tone == Tone::Good, expected.id == "tracing", "{place}: {said}");
                update(&mut model, Command::Inject(repair.script));
                assert_eq!(
                    run::faults::in_force(model.panes.active().session.run()),
                    None,
                    "{place}"
                );
            } else {
                // All steps of a script are one edit.
                update(&mut model, Command::Undo);
                assert_eq!(scenario(&model).setup.actions, before, "{place}");
            }
        }
    }
}

#[test]
fn a_lasting_fault_starts_traffic_in_each_story_that_has_none() {
    let mut started = 0;
    for entry in catalogue::loaded().iter().filter(|entry| !Stage::of(entry).is_design()) {
        let story = Rc::new(scenario::stories::selected(entry, &|_| true).remove(0));
        if traffic::has_workload(&story) != Some(false) || traffic::declared(&story).is_empty() {
            continue;
        }
        let mut model = press(card(entry.info.id));
        update(&mut model, Command::OpenStory(Rc::clone(&story)));
        update(&mut model, Command::Seek(story.until));
        let before = requests(&model);

        let first = model.panes.active().names().of(kernel::ids::NodeId(0)).to_string();
        act(&mut model, &format!("crash {first}"));
        pass(&mut model, 5);
        assert!(requests(&model) >= before + 2, "{}", entry.info.id);

        update(&mut model, Command::Undo);
        assert_eq!(scenario(&model).setup, story.setup, "{}", entry.info.id);
        started += 1;
    }
    assert!(started >= 25, "{started}");
}
