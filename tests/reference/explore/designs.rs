//! Designs that a scenario declares can be explored like any pattern.

use super::{explore, miniature, steps};
use crate::common;
use catalogue::ALL;
use run::exploration::{Bounds, Budget, ExplorationEnd};
use scenario::Scenario;
use search::violation::find_violations;

/// Every order of the events of one request, with a message that may be lost and a node that may crash.
#[test]
fn the_first_design_is_explored_to_its_end() {
    let budget = Budget { crashes: 1, drops: 1, ..Budget::default() };
    let answer = explore(&miniature("design", &[]), budget, Bounds::default());
    assert_eq!(answer.verdict, ExplorationEnd::Exhausted);
    assert!(answer.progress.distinct > 100, "{:?}", answer.progress);
}

/// The miniature of each combination and incident has a request, from which something follows.
#[test]
fn listed_designs_have_something_to_explore() {
    for entry in ALL.iter().filter(|it| it.editor.is_some()) {
        let scenario = miniature(entry.info.id, &[]);
        assert!(!scenario.setup.actions.is_empty(), "{}", entry.info.id);
        let answer = explore(&scenario, Budget::default(), steps(2));
        assert!(answer.progress.distinct > 1, "{}", entry.info.id);
    }
}

/// A payment is made twice on a path of seven steps, and on none if the service recognises it. The text of
/// the counter-example replays that path.
#[test]
fn a_repeated_payment_breaks_its_promise_on_some_path() {
    for (policy, length) in [("", Some(7)), (" idempotent", None)] {
        let scenario = common::scenario(&format!(
            "faultline 2\npattern design loads=off\nload users open 1/s\n  do pay.charge\nservice pay\n  on charge: \
             work 5ms; fact charged\nedge users -> pay timeout=100ms retries=1{policy}\npromise charged at most once\nat \
             0s input users request\n"
        ));
        let answer = explore(&scenario, Budget::default(), steps(20));
        let found = match answer.verdict {
            ExplorationEnd::Violated(violation) => {
                assert!(violation.confirmed, "the kernel does not agree that {}", violation.why);
                let length = violation.setup.actions.len();
                let found = Scenario { setup: violation.setup, until: violation.until, ..scenario };
                let replayed = find_violations(&common::scenario(&found.to_text()), None);
                assert_eq!(replayed.first().map(|it| &it.why), Some(&violation.why), "{found}");
                Some(length)
            }
            _ => None,
        };
        assert_eq!(found, length, "{policy}");
    }
}
