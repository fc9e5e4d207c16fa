//! The links in reports.

use kernel::time::Time;
use scenario::Scenario;
use scenario::link::{Link, LinkTarget};

/// The link that opens a scenario on the page at `base`, at a time or else at its start. It records no digest, so it
/// changes only with the scenario.
pub fn to(scenario: &Scenario, base: &str, at: Option<Time>) -> Result<String, String> {
    let moment = at.map(|at| LinkTarget { at, branch: None, selected: None, stamp: None });
    let fragment = Link { text: scenario.to_text(), moment }.encode();
    Ok(format!("{base}{}", fragment.map_err(|error| error.to_string())?))
}
