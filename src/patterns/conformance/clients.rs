//! The observer as a second opinion on the properties: no harm reaches clients while the properties that deny it hold.

use crate::{Conformance, Failures, run_to_end};
use kernel::action::Action;
use run::Sim;
use run::assessment::{Assessment, PropertyResult};

pub(crate) fn agree_in_stories(suite: &Conformance, failures: &mut Failures) {
    for story in suite.stories() {
        let sim = run_to_end(&story);
        let results = sim.assess();

        for id in sim.testimony().measures.iter().flat_map(|measure| measure.properties) {
            let exists = results.iter().any(|found| found.property.id == *id);
            failures.require(exists, || format!("its testimony names {id}, which is no property"));
        }
        if let Some(harm) = overlooked(sim.as_ref(), &results) {
            failures.add(format!("“{}”: {harm}", story.title));
        }
    }
}

/// A harm that a property denies with a tick, and that no other property reports or still waits for.
pub(crate) fn overlooked(sim: &dyn Sim, results: &[Assessment]) -> Option<String> {
    observer::observe(sim)?.harms().find_map(|harm| {
        let mut denying =
            results.iter().filter(|found| harm.properties.contains(&found.property.id));
        let holding = denying.clone().find(|found| found.result == PropertyResult::Holds)?;
        let is_noticed = denying
            .any(|found| found.result.is_broken() || found.result == PropertyResult::Pending);
        let is_overlooked = !is_noticed && !has_lost_assumed_disk(sim, harm.properties);
        is_overlooked.then(|| format!("{harm}, but {} holds", holding.property.id))
    })
}

/// Whether these properties deny their harm only while all disks are there, and one is not.
fn has_lost_assumed_disk(sim: &dyn Sim, properties: &[&str]) -> bool {
    let measures = sim.testimony().measures;
    let mut past = sim.actions().iter().filter(|timed| timed.at <= sim.now());
    measures.iter().any(|measure| measure.assumes_disks && measure.properties == properties)
        && past.any(|timed| matches!(timed.action, Action::Wipe(_)))
}
