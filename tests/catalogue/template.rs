//! The template of `cargo xtask new-pattern` is a correct pattern: it compiles and runs, its
//! stories and its golden run are right, its safeguard is necessary, and its checks catch its bugs.
//!
//! The template is compiled unchanged.

// The feature that it asks for is one of the crate that it is copied to.
#[allow(unexpected_cfgs)]
#[path = "../../xtask/templates/pattern/mod.rs"]
mod pattern;

use super::{Complaints, checks, words};
use faultline::cli::report;
use faultline::kernel::record::EventKind;
use faultline::run::entry::Entry;
use faultline::run::frame::PropertyStatus;
use faultline::scenario::Scenario;
use faultline::scenario::stories::stories;
use faultline::search::random::{Options, RandomSearch};
use faultline::search::violation::find_violations;

const GOLDEN: &str = include_str!("../../xtask/templates/pattern/golden.txt");
const NOTES: &str = include_str!("../../xtask/templates/pattern/notes.txt");

static ALL: &[&Entry] = &[&Entry::of::<pattern::Skeleton>()];

fn printed() -> Vec<Scenario> {
    let printed = stories(ALL[0].info.doc, ALL);
    printed.map(|story| story.unwrap_or_else(|error| panic!("{error}"))).collect()
}

#[test]
fn its_stories_are_canonical_and_show_what_they_say() {
    let stories = printed();
    assert_eq!(stories.len(), 3);
    for story in stories {
        let block = format!("```faultline\n{}```", story.to_text());
        assert!(ALL[0].info.doc.contains(&block), "{block}");
        let found: Vec<_> =
            find_violations(&story, None).into_iter().map(|it| it.property).collect();
        let expected = if story.setup.without.is_empty() { vec![] } else { vec!["taken-once"] };
        assert_eq!(found, expected, "{}", story.title);
    }
}

#[test]
fn its_notes_are_true() {
    assert_eq!(super::notes::errors(&printed(), NOTES), [""; 0]);
}

/// Compares the run's records of the kinds in `#! show`, and checks that all properties hold, as
/// `tests/golden/runs.rs` does for patterns.
#[test]
fn its_golden_run_has_the_expected_records() {
    let (head, expected) = GOLDEN.split_once("---\n").expect("a scenario and what is told of it");
    let show = head.lines().find_map(|line| line.strip_prefix("#! show ")).expect("kinds");
    let show: Vec<&str> = show.split(' ').collect();
    let scenario = Scenario::parse(head, ALL).expect("a scenario");
    let mut sim = scenario.start().expect("it starts");
    scenario.end().reach(sim.as_mut()).expect("it ends");
    let lines = sim.lines(0..sim.position());
    let mut printed = String::new();
    for (record, line) in sim.records().iter().zip(lines) {
        let message = match record.what {
            EventKind::Sent { kind, .. }
            | EventKind::Delivered { kind, .. }
            | EventKind::Lost { kind, .. } => sim.info().messages[usize::from(kind)].name,
            _ => "",
        };
        if show.contains(&report::kind(&record.what)) || show.contains(&message) {
            printed += &format!("{line}\n");
        }
    }
    let broken = sim.frame().properties.into_iter().filter(|it| it.status != PropertyStatus::Holds);
    assert_eq!(broken.count(), 0);
    assert_eq!(printed + "no property is broken or pending\n", expected);
}

#[test]
fn faults_break_it_without_its_safeguard_and_not_with_it() {
    let lines = format!("faultline 1\n{}\nuntil 5s\n", ALL[0].info.trial);
    let base = Scenario::parse(&lines, ALL).expect("the trial is a scenario");
    let finds = |base: &Scenario| {
        let search =
            RandomSearch::new(base.clone(), 0..60, Options::default()).expect("it is valid");
        search.flat_map(|trial| trial.found).count()
    };
    assert_eq!(finds(&base), 0);
    let without = Scenario::parse(&lines.replace("until", "without deduplication\nuntil"), ALL);
    assert!(finds(&without.expect("a scenario")) > 0);
}

#[test]
fn its_checks_are_exercised_and_catch_its_bugs() {
    let mut complaints = Complaints::default();
    checks::has_subjects::<pattern::Skeleton>(ALL, &mut complaints);
    checks::catches_bugs::<pattern::Skeleton>(ALL, &mut complaints);
    checks::is_exercised::<pattern::Skeleton>(ALL, &mut complaints);
    complaints.end();
}

#[test]
fn it_declares_what_every_pattern_declares() {
    let mut complaints = Complaints::default();
    words::declarations(ALL[0], &mut complaints);
    complaints.end();
    let text = format!("faultline 1\n{}\n", ALL[0].info.miniature);
    Scenario::parse(&text, ALL).expect("the miniature is a scenario");
}
