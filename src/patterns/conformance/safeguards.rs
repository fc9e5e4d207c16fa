//! Tests every property from both sides: with all safeguards on, no schedule of faults violates it.
//! With a safeguard off, the search finds a violation of the safeguard's property, and shrinks it
//! to a few actions.

use std::thread;

use crate::{Conformance, Failures, workload};
use run::entry::SafeguardInfo;
use scenario::Scenario;
use search::Counterexample;
use search::random::{Options, RandomSearch};
use search::shrink::Shrink;
use search::violation::find_violations;

/// The largest number of schedules that are tried.
const SEEDS: u64 = 1_000;
/// The largest number of actions in a shrunk scenario, with those of clients.
const ACTIONS: usize = 12;

fn random_search(
    base: Scenario,
    property: Option<&str>,
    seeds: std::ops::Range<u64>,
) -> RandomSearch {
    let options = Options { property: property.map(Into::into), ..Options::default() };
    RandomSearch::new(base, seeds, options).expect("the options are valid")
}

pub(crate) fn are_sufficient(suite: &Conformance, failures: &mut Failures) {
    let tried = suite.seeds(SEEDS);
    let base = || suite.scenario(suite.entry.info.trial);
    let halves = [0..tried / 2, tried / 2..tried];
    let found: Vec<Counterexample> = thread::scope(|scope| {
        let searches = halves.map(|seeds| {
            scope.spawn(|| {
                random_search(base(), None, seeds).flat_map(|it| it.found).collect::<Vec<_>>()
            })
        });
        searches.into_iter().flat_map(|it| it.join().expect("the search ends")).collect()
    });
    failures.require(found.is_empty(), || {
        let Counterexample { property, why, scenario, .. } = &found[0];
        format!("{} findings; {property} was broken: {why}\n{scenario}", found.len())
    });
}

/// The scenario for a search without a safeguard.
fn start(suite: &Conformance, guard: &SafeguardInfo) -> Scenario {
    let mut trial =
        search::trial(suite.entry, [guard.id], suite.catalogue).expect("the trial is a scenario");
    trial.set_safeguard(guard.id, false).expect("the safeguard is declared");
    trial
}

pub(crate) fn are_necessary(suite: &Conformance, failures: &mut Failures) {
    for guard in (suite.entry.safeguards)() {
        let mut random_search = random_search(start(suite, &guard), Some(guard.breaks), 0..SEEDS);
        let found = random_search.find_map(|it| it.found.into_iter().next());
        let Some(finding) = found else {
            failures
                .add(format!("{} holds without {} under {SEEDS} seeds", guard.breaks, guard.id));
            continue;
        };
        let shrink = Shrink::new(&finding.scenario, guard.breaks).expect("it breaks that");
        let mut shrink = shrink.limited_to(2_000);
        // What is short enough becomes shorter only in a thorough check.
        let is_done = |it: &Scenario| {
            !suite.is_thorough() && it.setup.actions.len() <= ACTIONS && workload::is_off(it)
        };
        while !is_done(&shrink.best()) && shrink.next().is_some() {}
        let mut small = shrink.best();
        let actions = small.setup.actions.len();
        failures.require(actions <= ACTIONS, || format!("it is long\n{small}"));
        failures.require(find_violations(&small, Some(guard.breaks)).len() == 1, || {
            format!("it does not break {}\n{small}", guard.breaks)
        });
        // The clients' requests are all in the actions.
        let own = workload::requests(&small).len();
        failures.require(own == 0 && workload::is_off(&small), || {
            format!("{own} requests that nobody sees in the actions\n{small}")
        });
        small.set_safeguard(guard.id, true).expect("the safeguard is declared");
        let still = find_violations(&small, None);
        failures.require(still.is_empty(), || format!("{still:?} with it\n{small}"));
    }
}
