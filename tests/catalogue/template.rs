//! The template of `cargo xtask new-pattern` is a correct pattern: it compiles and runs, its
//! stories and its golden run are right, its safeguard is necessary, and its checks catch its bugs.
//!
//! The template is compiled unchanged.

// The feature that it asks for is one of the crate that it is copied to.
#[allow(unexpected_cfgs)]
#[path = "../../xtask/templates/pattern/mod.rs"]
mod pattern;

use ::pattern::declare::Info;
use export::jsonl;
use faultline::testing::{Check, Conformance};
use kernel::record::EventKind;
use run::entry::Entry;
use run::frame::PropertyStatus;
use scenario::Scenario;

const GOLDEN: &str = include_str!("../../xtask/templates/pattern/golden.txt");
const NOTES: &str = include_str!("../../xtask/templates/pattern/notes.txt");

static ALL: &[&Entry] = &[&Entry::of::<pattern::Skeleton>()];

fn suite() -> Conformance {
    Conformance::of::<pattern::Skeleton>().notes(NOTES)
}

#[test]
fn it_passes_the_tests_of_all_patterns() {
    suite().check_all().unwrap();
}

#[test]
fn it_passes_them_when_its_files_are_saved_with_crlf() {
    let with_crlf = |text: &str| text.lines().flat_map(|line| [line, "\r\n"]).collect::<String>();
    let info = Box::leak(Box::new(Info { doc: with_crlf(ALL[0].info.doc).leak(), ..*ALL[0].info }));
    let entry = Box::leak(Box::new(Entry { info, ..*ALL[0] }));

    Conformance::of_variant(entry).notes(&with_crlf(NOTES)).check_all().unwrap();
}

#[test]
fn a_note_that_is_not_true_fails() {
    let wrong = suite().notes(&NOTES.replace("r0 taken 2", "r0 taken 3"));
    let failures = wrong.check(Check::Notes).unwrap_err();
    assert_eq!(failures.messages().len(), 1);
    assert!(failures.to_string().ends_with("it is not so that r0 taken 3"), "{failures}");
}

#[test]
fn a_transition_that_no_golden_run_makes_fails() {
    let idle = suite().golden_run("pattern skeleton every=0ms\nuntil 1s");
    let failures = idle.check(Check::Transitions).unwrap_err().to_string();
    assert!(failures.starts_with("skeleton, Transitions: no sender goes from Idle to Waiting"));
}

#[test]
fn a_scenario_that_cannot_be_read_is_a_failure_and_no_panic() {
    let failures = suite().golden_run("pattern raft").check(Check::Transitions).unwrap_err();
    assert!(failures.to_string().contains("raft"), "{failures}");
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
        if show.contains(&jsonl::kind(&record.what)) || show.contains(&message) {
            printed += &format!("{line}\n");
        }
    }
    let broken = sim.frame().properties.into_iter().filter(|it| it.status != PropertyStatus::Holds);
    assert_eq!(broken.count(), 0);
    assert_eq!(printed + "no property is broken or pending\n", expected);
}

#[test]
fn its_miniature_is_a_scenario() {
    let text = format!("faultline 1\n{}\n", ALL[0].info.miniature);
    Scenario::parse(&text, ALL).expect("the miniature is a scenario");
}
