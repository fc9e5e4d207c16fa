//! Each flaw of the code that circulates is a story that fails, has a remedy, and is found by the search.

use super::{broken, is_tested};
use crate::common::{pattern, stories};
use catalogue::ALL;
use kernel::action::Action;
use scenario::Scenario;
use scenario::stories::attributes;
use search::random::{Options, RandomSearch};
use search::trial;

/// The patterns with listings, and the number of flaws in each.
const FLAWS: &[(&str, usize)] = &[
    ("bulkhead", 2),
    ("circuit-breaker", 4),
    ("cqrs", 1),
    ("etcd-election", 2),
    ("eventual", 1),
    ("idempotency", 3),
    ("lease", 1),
    ("outbox", 1),
    ("paxos", 1),
    ("redis-lock", 1),
    ("retry", 2),
    ("saga-choreography", 1),
    ("saga-orchestration", 3),
    ("service-discovery", 2),
    ("session", 1),
    ("sharding", 2),
    ("split-brain", 1),
    ("strong", 1),
    ("two-phase-commit", 3),
];

/// Whether random faults break a property: in the story without its own faults, or else under the
/// pattern's usual workload with the story's safeguards off.
fn is_found(story: &Scenario, property: &str) -> bool {
    let mut own = story.clone();
    own.setup.actions.retain(|it| matches!(it.action, Action::Input(..)));
    let without = &story.setup.without;
    let mut usual = trial(story.pattern, without.iter().copied(), ALL).expect("it has a trial");
    usual.setup.without.clone_from(without);
    [(own, 0..100), (usual, 0..2_000)].into_iter().any(|(base, seeds)| {
        let options = Options { property: Some(property.into()), ..Options::default() };
        let mut search = RandomSearch::new(base, seeds, options).expect("the search starts");
        search.any(|trial| !trial.found.is_empty())
    })
}

#[test]
fn every_flaw_has_a_story() {
    for (id, flaws) in FLAWS {
        let listings = attributes(pattern(id).info.doc).iter().filter(|it| it.is_listing).count();
        assert!(listings >= *flaws, "{id} has {listings} of {flaws}");
    }
}

#[test]
fn a_listing_fails_as_the_search_finds_and_its_remedy_does_not() {
    let mut wrong = Vec::new();
    // The waits of `retry` break no property: they differ from its table, which the time axis shows.
    for entry in ALL.iter().filter(|it| is_tested(it) && it.info.id != "retry") {
        let (marks, stories) = (attributes(entry.info.doc), stories(entry));
        for (mark, story) in marks.iter().zip(&stories).filter(|(it, _)| it.is_listing) {
            let fix = mark.fix.and_then(|id| marks.iter().position(|it| it.id == id));
            let mut remedy = fix.map_or(story, |index| &stories[index]).clone();
            remedy.setup.without.retain(|_| fix.is_some());
            let (failed, left) = (broken(story), broken(&remedy));
            let cured: Vec<_> = failed.iter().filter(|it| !left.contains(it)).collect();
            if !cured.iter().any(|property| is_found(story, property)) {
                wrong.push(format!("{}/{}: its remedy cures {cured:?}", entry.info.id, mark.id));
            }
        }
    }
    assert!(wrong.is_empty(), "the search finds no such failure:\n{}", wrong.join("\n"));
}
