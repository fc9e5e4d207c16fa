//! A scenario with a changed design, under the same faults.

use language::Toolkit;
use language::edit::Edit;
use scenario::Scenario;

/// The toolkit of a scenario that is to be repaired.
pub fn toolkit(scenario: &Scenario) -> Result<&'static Toolkit, String> {
    Toolkit::of(scenario.pattern).ok_or_else(|| {
        format!("Only designs can be repaired, and {} is not one", scenario.pattern.info.id)
    })
}

/// The statements of a scenario.
pub fn lines(scenario: &Scenario) -> Vec<&str> {
    scenario.setup.statements.iter().map(String::as_str).collect()
}

/// The scenario after some edits, with its faults as in [`Scenario::with_statements`].
pub fn restate(scenario: &Scenario, edits: &[Edit]) -> Result<Scenario, String> {
    scenario.with_statements(&(toolkit(scenario)?.apply)(&lines(scenario), edits)?)
}
