//! The name of a run in links, files and pictures.

use kernel::action::Timed;
use kernel::prose;
use run::faults::is_fault;
use scenario::sandbox::Mode;
use scenario::{Scenario, titles};

use super::Narrator;

/// More would not fit into the toolbar or a browser's tab.
const FAULTS_MAX: usize = 2;

/// The title of a scenario. All live runs have the same one, so they are named after their faults instead.
pub fn title(scenario: &Scenario, is_edited: bool) -> String {
    let of_faults = || {
        let sim = scenario.start().ok()?;
        let model = sim.fault_model();
        let faults: Vec<Timed> =
            sim.actions().iter().filter(|timed| is_fault(timed, &model)).cloned().collect();
        faults.first()?;
        let mut clauses = Narrator::of(scenario, sim.labels().nouns()).clauses(&faults);
        clauses.dedup();
        // A clause can have a list of its own, so a comma separates two.
        let listed = match &clauses[..] {
            [first, second] => format!("{first}, and {second}"),
            _ => prose::list_at_most(&clauses, FAULTS_MAX),
        };
        Some(sim.labels().capital(&listed))
    };
    let named =
        if Mode::with_title(&scenario.title) == Some(Mode::Live) { of_faults() } else { None };
    named.unwrap_or_else(|| titles::heading(scenario, is_edited))
}
