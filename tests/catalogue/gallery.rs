//! The combinations keep their promises under crashes, and each incident happens and is fixed.

use super::{broken, is_tested, is_variant};
use crate::common::{is_soak, seeds, stories};
use catalogue::ALL;
use pattern::fault::Fault;
use run::entry::Entry;
use search::random::{Options, RandomSearch};
use search::trial;

/// The designs of a family that are to be tested.
fn family(name: &str) -> impl Iterator<Item = &'static Entry> {
    let all = ALL.iter().copied();
    all.filter(move |it| is_variant(it) && it.info.family == name && is_tested(it))
}

#[test]
fn combinations_keep_their_promises_under_crashes() {
    let schedules = if is_soak() { 10_000 } else { seeds(400) };
    for entry in family("Combinations") {
        let base = trial(entry, [], ALL).expect("the trial is a scenario");
        let options = Options { faults: vec![Fault::Crash], ..Options::default() };
        for trial in RandomSearch::new(base, 0..schedules, options).expect("the design starts") {
            assert!(!trial.stopped, "{}: seed {} reaches a limit", entry.info.id, trial.seed);
            if let Some(found) = trial.found.first() {
                panic!("{}: {}\n{}", found.name, found.why, found.scenario);
            }
        }
    }
}

#[test]
fn only_the_first_story_of_a_combination_keeps_all_promises() {
    for entry in family("Combinations") {
        for (index, story) in stories(entry).iter().enumerate() {
            let broken = broken(story);
            assert_eq!(broken.is_empty(), index == 0, "“{}” breaks {broken:?}", story.title);
        }
    }
}

#[test]
fn an_incident_happens_in_its_first_story_and_not_in_its_second() {
    for entry in family("Incidents") {
        let [incident, fix, ..] = &stories(entry)[..] else {
            panic!("{} has no second story", entry.info.id)
        };
        assert!(!broken(incident).is_empty(), "“{}” breaks nothing", incident.title);
        assert_eq!(broken(fix), [""; 0], "“{}”", fix.title);
    }
}
