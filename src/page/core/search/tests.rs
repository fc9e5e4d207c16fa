//! Searches from the panel, with workers that answer in turn.

use crate::command::Command;
use crate::effect::Effect;
use crate::review::tests::Page;
use crate::search::command::SearchCommand;
use crate::share::link;
use crate::update::update;

/// Without majorities, nearly every schedule violates several properties.
const BREAKABLE: &str = "faultline 1\npattern raft\nwithout majority\nseed k3f9\nuntil 3s\n";

/// Fills in the form, and searches to the end.
fn search(page: &mut Page, schedules: &str, lasts: &str) {
    page.press(Command::Search(SearchCommand::Schedules(schedules.into())));
    page.press(Command::Search(SearchCommand::Lasts(lasts.into())));
    page.press(Command::Search(SearchCommand::Begin));
    page.work(usize::MAX);
}

#[test]
fn the_chosen_property_is_violated_and_the_copied_link_opens_that_run() {
    let mut page = Page::with(BREAKABLE);
    page.press(Command::Search(SearchCommand::Property("state-machine-safety".into())));
    search(&mut page, "500", "10s");
    let example = page.model.search.search.as_ref().and_then(|search| search.example.clone());
    let example = example.expect("a counter-example");
    assert_eq!(example.found.property, "state-machine-safety");

    let mut effects = update(&mut page.model, Command::Search(SearchCommand::Copy)).into_iter();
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
    let mut page = Page::with("faultline 1\npattern raft\nat 4s crash n0\nuntil 5s\n");
    for (schedules, lasts, reason) in [
        ("none", "10s", "between 1 and 1,000,000 schedules"),
        ("10", "soon", "“soon” is not a time"),
        ("10", "4s", "longer than the scenario's actions"),
    ] {
        search(&mut page, schedules, lasts);
        let mistake = page.model.search.mistake.as_deref().expect("a message");
        assert!(mistake.contains(reason) && page.model.search.search.is_none(), "{mistake}");
    }
}
