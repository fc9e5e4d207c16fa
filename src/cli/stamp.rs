//! Compares the runs of a link with the digests that it recorded when it was made.

use catalogue::Catalogue;
use kernel::REVISION;
use kernel::time::Time;
use scenario::link::{ComparedScenario, LinkTarget, Stamp};
use scenario::{BranchId, Scenario};

use super::crash;

/// A warning if the link's own scenario runs differently now.
pub fn check_main_run(scenario: &Scenario, moment: Option<&LinkTarget>) -> Option<String> {
    let LinkTarget { at, branch, stamp, .. } = moment?;
    warning("the run", scenario, branch.as_deref(), *at, (*stamp)?)
}

/// The same for the second scenario of a comparison in a fragment.
pub fn check_compared_run(
    fragment: &str,
    moment: Option<&LinkTarget>,
    catalogue: &Catalogue,
) -> Option<String> {
    let LinkTarget { at, stamp, .. } = moment?;
    let second = ComparedScenario::read(fragment).ok()??;
    let stamp = Stamp { engine: (*stamp)?.engine, digest: second.digest? };
    let scenario = Scenario::parse(&second.text, catalogue.entries()).ok()?;
    warning("the second run", &scenario, second.branch.as_deref(), *at, stamp)
}

fn warning(
    run: &str,
    scenario: &Scenario,
    branch: Option<&str>,
    at: Time,
    stamp: Stamp,
) -> Option<String> {
    // A branch that does not exist has a warning of its own.
    let branch = branch.map_or(Ok(BranchId::Trunk), |word| scenario.find(word)).ok()?;
    let branch = scenario.branch(branch)?;
    // The text of a link can be printed even if its run fails.
    if crash::catch(|| digest(branch, at)) == Ok(Some(stamp.digest)) {
        return None;
    }
    let reason = match stamp.engine {
        REVISION => "the link was edited, or Faultline has a bug".into(),
        engine => format!("it was made with engine {engine}, and this is engine {REVISION}"),
    };
    let title = if scenario.title.is_empty() { scenario.info().name } else { &scenario.title };
    Some(format!(
        "{run} of “{title}” differs from the one that the link recorded at {at}: {reason}"
    ))
}

fn digest(scenario: &Scenario, at: Time) -> Option<u64> {
    let mut sim = scenario.start().ok()?;
    sim.forget();
    sim.seek(at).ok()?;
    Some(sim.digest())
}
