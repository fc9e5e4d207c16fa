//! Steps through runs as a user does.

use super::StepKind;
use super::requests::RequestMarks;
use super::track::Track;
use crate::command::{Command, Edit};
use crate::model::Model;
use crate::sandbox::live_tests::{card, press};
use crate::startup::update::StartupSources;
use crate::testing::{open_from, parse};
use crate::update::update;
use kernel::time::Time;

fn open(text: &str) -> Model {
    let mut model = open_from(&StartupSources::default());
    let scenario = parse(&format!("faultline 2\npattern {text}\n"));
    update(&mut model, Command::OpenStory(scenario.into()));
    while model.lacks_future() {
        update(&mut model, Command::Frame(0.0));
    }
    model
}

fn words(model: &Model) -> Vec<String> {
    model.panes.active().steps.shown.list.iter().map(|step| step.words.clone()).collect()
}

#[test]
fn the_buttons_visit_each_step_and_leave_the_list_as_it_is() {
    let mut model =
        open("two-phase-commit request_every=0ms\nat 1ms input c0 begin a b c\nuntil 10s");
    let steps = model.panes.active().steps.shown.clone();
    assert_eq!(words(&model)[2..4], ["3 participants: prepared", "coordinator 0: committing"]);
    for step in steps.list.iter().chain(steps.list.last()) {
        update(&mut model, Command::NextMoment);
        assert_eq!(model.panes.active().session.now(), step.at);
        assert_eq!(model.panes.active().steps.shown.list, steps.list);
    }
    assert!(Track { steps: &steps, width: 900.0 }.x(Time(100_000)) > 600.0);
}

#[test]
fn a_workload_adds_no_steps_by_repeating_itself() {
    let count = |until| words(&open(&format!("two-phase-commit\nuntil {until}"))).len();
    assert_eq!(count("5s"), count("10s"));
}

#[test]
fn a_design_fails_and_recovers() {
    let design = "design\nload users open 50/s\n  do api.get\nservice api\n  on get: work 1ms\n";
    assert_eq!(words(&open(&format!("{design}until 9s"))), ["end, 9 s"]);

    let model = open(&format!("{design}at 1s crash api\nat 4s restart api\nuntil 9s"));
    let told = "api crashes, success rate falls, api restarts, success rate recovers, end, 9 s";
    assert_eq!(words(&model).join(", "), told);
    assert_eq!(model.panes.active().steps.shown.faults, [(Time(1_000_000), Time(4_000_000))]);
}

#[test]
fn each_step_can_be_pressed_and_is_drawn_while_it_is_current() {
    for count in [0, 6, 200] {
        let action = |n: usize| format!("at {n}0ms {} p0\n", ["resume", "pause"][n % 2]);
        let actions: String = (1..=count).map(action).collect();
        let model = open(&format!("two-phase-commit request_every=0ms\n{actions}until 3s"));
        let track = Track { steps: &model.panes.active().steps.shown, width: 900.0 };
        let faults = track.steps.list.iter().filter(|step| step.kind == StepKind::Fault);
        assert_eq!((track.steps.list.len(), faults.count()), (count + 1, count / 2));

        for (index, step) in track.steps.list.iter().enumerate() {
            assert_eq!(track.time_at(track.x(step.at) + 1.0), step.at);
            assert_eq!(track.stops(index + 1)[0], index);
        }
    }
}

#[test]
fn a_story_shows_its_harm_from_the_start_and_stops_at_each_caption() {
    let mut model = open("raft");
    update(&mut model, Command::FragmentChanged("#raft/lease-drift&t=0s".into()));
    let pane = model.panes.active();
    let list = &pane.steps.shown.list;
    assert!(list.iter().any(|step| matches!(step.kind, StepKind::Harm(_))));
    assert!(pane.narration.beats().iter().all(|beat| list.iter().any(|step| step.at == beat.at)));
}

#[test]
fn a_live_run_is_to_scale_and_marks_its_fallbacks() {
    let mut model = press(card("circuit-breaker"));
    update(&mut model, Command::Seek(Time(500_000)));
    update(&mut model, Command::Edit(Edit::ActFromText("crash d0".into())));
    for now in [2_000_000, 7_000_000] {
        update(&mut model, Command::Seek(Time(now)));
        let pane = model.panes.active();
        let track = Track { steps: &pane.steps.shown, width: 900.0 };
        let [first, second, third] = [1, 2, 3].map(|quarter| track.x(Time(quarter * now / 4)));
        assert!((2.0 * second - first - third).abs() < 0.1, "{first} {second} {third}");
        assert!((450.0..900.0).contains(&track.x(Time(now))));
        assert!(track.time_at(second).0.abs_diff(now / 2) < now / 30);

        let marks = RequestMarks::of(&pane.account.requests, track);
        assert!(!marks.degraded.is_empty() && !marks.served.is_empty(), "{marks:?}");
    }
}
