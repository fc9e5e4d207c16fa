//! Searches from the panel, with one worker that responds immediately.

use std::collections::VecDeque;

use crate::command::Command;
use crate::effect::Effect;
use crate::model::Model;
use crate::review::tests::Page;
use crate::search::command::SearchCommand;
use crate::share::link;
use crate::update::update;
use crate::workers::messages::Response;
use crate::workers::pool::WorkerEvent;
use crate::workers::task::Task;

/// Without majorities, nearly every schedule violates several properties.
const BREAKABLE: &str = "faultline 1\npattern raft\nwithout majority\nseed k3f9\nuntil 3s\n";

/// Fills in the form, and searches to the end.
fn search(model: &mut Model, schedules: &str, lasts: &str) {
    let mut commands = VecDeque::from([
        SearchCommand::Schedules(schedules.into()),
        SearchCommand::Lasts(lasts.into()),
        SearchCommand::Begin,
    ]);
    let respond = |response| SearchCommand::Workers(WorkerEvent::Responded(0, response));
    while let Some(command) = commands.pop_front() {
        for effect in update(model, Command::Search(command)) {
            match effect {
                Effect::StartWorkers(..) => {
                    commands.push_back(SearchCommand::Workers(WorkerEvent::Started(vec![0])));
                    commands.push_back(respond(Response::Ready));
                }
                Effect::AskWorker(_, _, request) => {
                    let mut task = Task::begin(request).expect("a valid request");
                    commands.push_back(respond(task.work(&|| false)));
                }
                _ => {}
            }
        }
    }
}

#[test]
fn the_chosen_property_is_violated_and_the_copied_link_opens_that_run() {
    let mut model = Page::with(BREAKABLE).model;
    update(&mut model, Command::Search(SearchCommand::Property("state-machine-safety".into())));
    search(&mut model, "500", "10s");
    let example = model.search.search.as_ref().and_then(|search| search.example.clone());
    let example = example.expect("a counter-example");
    assert_eq!(example.found.property, "state-machine-safety");

    let mut effects = update(&mut model, Command::Search(SearchCommand::Copy)).into_iter();
    let address = effects.find_map(|effect| match effect {
        Effect::Copy(address, _) => Some(address),
        _ => None,
    });
    let address = address.expect("a link is copied");
    let opened = link::open(scenario::link::fragment(&address).expect("a fragment"));
    let opened = opened.expect("a valid link");
    assert_eq!((opened.session.document(), opened.warnings.len()), (&example.scenario, 0));
    assert!(example.scenario.title.contains("Without majority, violated"));
}

#[test]
fn an_invalid_form_starts_no_search() {
    let mut model = Page::with("faultline 1\npattern raft\nat 4s crash n0\nuntil 5s\n").model;
    for (schedules, lasts, reason) in [
        ("none", "10s", "between 1 and 1,000,000 schedules"),
        ("10", "soon", "“soon” is not a time"),
        ("10", "4s", "longer than the scenario's actions"),
    ] {
        search(&mut model, schedules, lasts);
        let mistake = model.search.mistake.as_deref().expect("a message");
        assert!(mistake.contains(reason) && model.search.search.is_none(), "{mistake}");
    }
}
