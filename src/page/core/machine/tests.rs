//! Tests whose machine the stage shows, and where a press on a transition leads.

use crate::command::{Command, Selection};
use crate::machine::DrawnMachine;
use crate::model::{Browser, Model};
use crate::stage::command::StageCommand;
use crate::testing::{first_page, parse};
use crate::update::update;
use kernel::ids::NodeId;
use kernel::time::Time;
use std::rc::Rc;
use view::diagram::moves::{Transition, moves};

/// Two elections, of which the second lies beyond what a session computes ahead.
const ELECTIONS: &str = "pattern raft\nat 1s partition n0 n1 | n2 n3 | n4\nat 12s heal\nuntil 14s";
const CANDIDATE_TO_LEADER: Transition = Transition { role: 0, from: 1, to: 2 };
const FOLLOWER_TO_LEADER: Transition = Transition { role: 0, from: 0, to: 2 };

fn open(text: &str) -> Model {
    let mut model = first_page(Browser::still());
    let scenario = parse(&format!("faultline 1\n{text}"));
    update(&mut model, Command::OpenStory(Rc::new(scenario)));
    model
}

fn drawn(model: &Model) -> &DrawnMachine {
    model.panes.active().machine.drawn.as_ref().expect("the pattern has a machine")
}

/// Presses a transition, and returns the time at which the cursor arrives.
fn press(model: &mut Model, transition: Transition) -> Time {
    update(model, Command::Stage(StageCommand::GoToTransition(transition)));
    while model.seeks_transition() || model.is_seeking() {
        update(model, Command::Frame(0.0));
    }
    model.panes.active().session.now()
}

#[test]
fn presses_visit_each_occurrence_and_begin_again() {
    let mut model = open(ELECTIONS);
    let mut whole = model.panes.active().session.scenario().start().unwrap();
    whole.seek(Time(14_000_000)).unwrap();
    let elected =
        moves(&*whole, 0, 0..usize::MAX).filter(|step| step.transition == CANDIDATE_TO_LEADER);
    let times: Vec<Time> = elected.map(|step| step.at).collect();
    assert!(times.len() > 1 && times.last() > Some(&Time(12_000_000)), "{times:?}");

    for expected in times.iter().chain(&times[..1]) {
        assert_eq!(press(&mut model, CANDIDATE_TO_LEADER), *expected);
        let lit = drawn(&model).picture.arrows.iter().find(|arrow| arrow.is_lit);
        assert_eq!(lit.map(|arrow| arrow.transition), Some(CANDIDATE_TO_LEADER));
    }
}

#[test]
fn a_press_says_so_if_there_is_nowhere_to_go() {
    let mut model = open("pattern raft\nuntil 2s");
    assert_eq!(press(&mut model, FOLLOWER_TO_LEADER), Time::ZERO);
    let said = |model: &Model| model.notices.last().unwrap().text.clone();
    assert_eq!(
        said(&model),
        "No server goes from “follower” to “leader” in this run, which ends at 2.000 s."
    );

    let only = press(&mut model, CANDIDATE_TO_LEADER);
    assert_eq!(press(&mut model, CANDIDATE_TO_LEADER), only);
    assert_eq!(
        said(&model),
        "No server goes from “candidate” to “leader” at another time in this run."
    );
}

#[test]
fn the_role_follows_the_selection_and_the_list_and_moves_nothing() {
    let mut model = open("pattern two-phase-commit\nuntil 2s");
    let (main, split) = (drawn(&model).role, model.panes.active().scene.split());
    let roles = model.panes.active().session.run().roles();
    let other = roles.iter().position(|role| *role != main).unwrap();
    let other_role = roles[other];

    update(&mut model, Command::Select(Selection::Node(NodeId(other as u16))));
    assert_eq!(drawn(&model).role, other_role);
    update(&mut model, Command::Stage(StageCommand::ShowMachine(main)));
    assert_eq!(drawn(&model).role, main);
    update(&mut model, Command::Stage(StageCommand::ShowMachine(other_role)));
    update(&mut model, Command::Unselect);
    assert_eq!((drawn(&model).role, model.panes.active().scene.split()), (main, split));
}

#[test]
fn a_design_without_mechanisms_has_no_machine() {
    let mut model = open("pattern raft\nuntil 2s");
    let design = parse("faultline 3\npattern design\nuntil 2s");
    update(&mut model, Command::OpenStory(Rc::new(design)));
    assert!(model.panes.active().machine.drawn.is_none());
}
