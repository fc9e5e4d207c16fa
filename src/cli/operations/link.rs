//! The links in reports.
//!
//! Each records the engine and checkpoint digests, so that a later release can say if it shows another run. One with a
//! time has the full digest at that time too. A scenario whose run crashes still gets its link.

use kernel::REVISION;
use kernel::time::Time;
use scenario::link::{ComparedScenario, Link, LinkError, LinkTarget, Stamp};
use scenario::{Scenario, checkpoints};

use crate::{crash, stamp};

/// The link that opens a scenario on the page at `base`, at a time or else at its start.
pub fn to(scenario: &Scenario, base: &str, at: Option<Time>) -> Result<String, String> {
    let fragment = fragment(scenario, None, at).map_err(|error| error.to_string())?;
    Ok(format!("{base}{fragment}"))
}

/// The fragment that opens a scenario, and perhaps a second one beside it.
pub fn fragment(
    first: &Scenario,
    second: Option<&Scenario>,
    at: Option<Time>,
) -> Result<String, LinkError> {
    let digest = |scenario| crash::catch(|| stamp::digest(scenario, at?)).ok().flatten();
    let stamp = digest(first).map(|digest| Stamp { engine: REVISION, digest });
    let moment = at.map(|at| LinkTarget { at, branch: None, selected: None, stamp });

    let mut fragment = Link { text: first.to_text(), moment }.encode()?;
    if let Some(second) = second {
        let with =
            ComparedScenario { text: second.to_text(), branch: None, digest: digest(second) };
        fragment = with.add_to(&fragment)?;
    }

    let add = || checkpoints::add_of(&fragment, at.unwrap_or_default(), Some(first), second);
    Ok(crash::catch(add).unwrap_or(fragment))
}
