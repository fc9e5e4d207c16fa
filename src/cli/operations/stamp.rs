//! Compares the runs of a link with the digests that it recorded when it was made.

use crate::environment::Patterns;
use kernel::REVISION;
use kernel::time::Time;
use scenario::checkpoints::{self, Fingerprint};
use scenario::link::{ComparedScenario, LinkTarget};
use scenario::{BranchId, Scenario};

use crate::crash;

/// Adds checkpoint digests to a new link. A scenario whose run crashes still gets its link.
pub fn with_checkpoints(fragment: String, patterns: Patterns) -> String {
    crash::catch(|| checkpoints::add(&fragment, patterns)).unwrap_or(fragment)
}

/// A warning if the link's own scenario runs differently now.
pub fn check_main_run(
    fragment: &str,
    scenario: &Scenario,
    moment: Option<&LinkTarget>,
) -> Option<String> {
    let branch = moment.and_then(|it| it.branch.as_deref());
    warning("the run", scenario, branch, &Fingerprint::of_first(fragment)?)
}

/// The same for the second scenario of a comparison in a fragment.
pub fn check_compared_run(fragment: &str, patterns: Patterns) -> Option<String> {
    let second = ComparedScenario::read(fragment).ok()??;
    let scenario = Scenario::parse(&second.text, patterns).ok()?;
    warning(
        "the second run",
        &scenario,
        second.branch.as_deref(),
        &Fingerprint::of_second(fragment)?,
    )
}

fn warning(
    run: &str,
    scenario: &Scenario,
    branch: Option<&str>,
    recorded: &Fingerprint,
) -> Option<String> {
    // A branch that does not exist has a warning of its own.
    let branch = branch.map_or(Ok(BranchId::Trunk), |word| scenario.find(word)).ok()?;
    let branch = scenario.branch(branch)?;
    let title = if scenario.title.is_empty() { scenario.info().name } else { &scenario.title };
    let reason = match recorded.engine {
        REVISION => "the link was edited, or Faultline has a bug".into(),
        engine => format!("it was made with engine {engine}, and this is engine {REVISION}"),
    };
    if recorded.is_unverifiable() {
        return Some(format!(
            "{run} of “{title}” may differ from the one that the link showed: {reason}"
        ));
    }

    // The text of a link can be printed even if its run fails.
    let matches =
        recorded.stamp.map(|(at, it)| crash::catch(|| digest(branch, at)) == Ok(Some(it)));
    let (difference, has_later_notes) = match crash::catch(|| recorded.compare(branch, matches)) {
        Ok(it) => (it.difference()?, branch.notes.iter().any(|note| !it.covers(note.at))),
        Err(_) => ("crashes".into(), false),
    };
    let notes = if has_later_notes { ", so notes may no longer be true" } else { "" };
    Some(format!(
        "{run} of “{title}” differs from the one that the link recorded (it {difference}{notes}): {reason}"
    ))
}

/// The digest of a run at a time, if it gets there.
pub(crate) fn digest(scenario: &Scenario, at: Time) -> Option<u64> {
    let mut sim = scenario.start().ok()?;
    sim.forget();
    sim.seek(at).ok()?;
    Some(sim.digest())
}
