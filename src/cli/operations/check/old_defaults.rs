//! Finds out whether a design passes only because an old header has given it that version's defaults.
//!
//! The design runs again with the present defaults. If that breaks a promise, further runs find the old defaults that it
//! needs. Its author then either repairs the design or states them, and a stated setting is never questioned.

use kernel::lists::PushNew;
use kernel::prose;
use language::text::upgrade::{old_defaults, without_old_defaults};
use scenario::{Scenario, places};

/// What breaks under the present defaults, and how to settle it; nothing if the design passes under them too. `failure`
/// runs a scenario, and says what fails in it.
pub fn objections(
    scenario: &Scenario,
    failure: impl Fn(&Scenario) -> Option<String>,
) -> Vec<String> {
    if scenario.architecture().is_none() {
        return Vec::new();
    }
    let lines: Vec<&str> = places::without(scenario).iter().map(String::as_str).collect();
    let defaults = old_defaults(&lines);
    let failure_without = |removed: &[&str]| {
        let mut changed = scenario.clone();
        match changed.set_statements(&without_old_defaults(&lines, removed).join("\n")) {
            Ok(_) => failure(&changed),
            Err(reason) => Some(reason),
        }
    };

    let all: Vec<&str> = defaults.keys().copied().collect();
    if all.is_empty() {
        return Vec::new();
    }
    let Some(broken) = failure_without(&all) else { return Vec::new() };

    // The design passes without all of `spare` at once, so stating the others is sure to settle it.
    let mut spare = Vec::new();
    let mut needed = Vec::new();
    for old in &all {
        spare.push(*old);
        if spare == all || failure_without(&spare).is_some() {
            needed.extend(spare.pop());
        }
    }

    let settings = prose::list(&Vec::from_iter(needed.iter().map(|old| format!("“{old}”"))));
    let mut sentences = vec![
        format!(
            "passes only with {settings} from the defaults before “faultline 3”; with today's defaults, {broken}"
        ),
        format!("to take today's defaults, begin with “faultline 3” and leave out {settings}"),
    ];
    for statement in needed.iter().flat_map(|old| &defaults[old]) {
        sentences.push_new(format!(
            "to keep the old behaviour, write this line without a comment: {statement}"
        ));
    }
    sentences
}
