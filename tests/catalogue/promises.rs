//! Tests every property from both sides: with all safeguards on, no schedule of faults violates it.
//! With a safeguard off, the search finds a violation of the safeguard's property, and shrinks it
//! to a few actions.

use std::thread;

use super::{Complaints, patterns};
use crate::common::{is_soak, scenario, seeds};
use faultline::catalogue::ALL;
use faultline::run::entry::{Entry, SafeguardInfo};
use faultline::scenario::Scenario;
use faultline::search;
use faultline::search::Counterexample;
use faultline::search::random::{Options, RandomSearch};
use faultline::search::shrink::Shrink;
use faultline::search::violation::find_violations;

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

#[test]
fn with_all_safeguards_no_schedule_violates_a_property() {
    let mut complaints = Complaints::default();
    let tried = seeds(SEEDS);
    for entry in patterns() {
        let base = || scenario(entry.info.trial);
        let halves = [0..tried / 2, tried / 2..tried];
        let found: Vec<Counterexample> = thread::scope(|scope| {
            let searches = halves.map(|seeds| {
                scope.spawn(|| {
                    random_search(base(), None, seeds).flat_map(|it| it.found).collect::<Vec<_>>()
                })
            });
            searches.into_iter().flat_map(|it| it.join().expect("the search ends")).collect()
        });
        complaints.check(found.is_empty(), entry, || {
            let Counterexample { property, why, scenario, .. } = &found[0];
            format!("{} findings; {property} was broken: {why}\n{scenario}", found.len())
        });
    }
    complaints.end();
}

/// The scenario for a search without a safeguard.
fn start(entry: &Entry, guard: &SafeguardInfo) -> Scenario {
    let mut trial = search::trial(entry, [guard.id], ALL).expect("the trial is a scenario");
    trial.set_safeguard(guard.id, false).expect("the safeguard is declared");
    trial
}

#[test]
fn without_a_safeguard_the_search_finds_a_short_violation() {
    let mut complaints = Complaints::default();
    for entry in patterns() {
        for guard in (entry.safeguards)() {
            let mut random_search =
                random_search(start(entry, &guard), Some(guard.breaks), 0..SEEDS);
            let found = random_search.find_map(|it| it.found.into_iter().next());
            let Some(finding) = found else {
                complaints.check(false, entry, || {
                    format!("{} holds without {} under {SEEDS} seeds", guard.breaks, guard.id)
                });
                continue;
            };
            let shrink = Shrink::new(&finding.scenario, guard.breaks).expect("it breaks that");
            let mut shrink = shrink.limited_to(2_000);
            // What is short enough becomes shorter only in the soak.
            let is_done = |it: &Scenario| {
                !is_soak() && it.setup.actions.len() <= ACTIONS && super::workload::is_off(it)
            };
            while !is_done(&shrink.best()) && shrink.next().is_some() {}
            let mut small = shrink.best();
            let (seed, actions) = (finding.seed, small.setup.actions.len());
            println!("{}: without {}: seed {seed}, {actions} actions", entry.info.id, guard.id);
            complaints.check(actions <= ACTIONS, entry, || format!("it is long\n{small}"));
            complaints.check(find_violations(&small, Some(guard.breaks)).len() == 1, entry, || {
                format!("it does not break {}\n{small}", guard.breaks)
            });
            // The clients' requests are all in the actions.
            let own = super::workload::requests(&small).len();
            complaints.check(own == 0 && super::workload::is_off(&small), entry, || {
                format!("{own} requests that nobody sees in the actions\n{small}")
            });
            small.set_safeguard(guard.id, true).expect("the safeguard is declared");
            let still = find_violations(&small, None);
            complaints.check(still.is_empty(), entry, || format!("{still:?} with it\n{small}"));
        }
    }
    complaints.end();
}
