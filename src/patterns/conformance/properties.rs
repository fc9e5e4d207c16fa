//! The checks of properties themselves: each says what exercises it, is exercised by a story, and catches a
//! planted bug in the outcome that its property names. Only these need the type of the pattern.

use std::collections::BTreeSet;

use crate::{Conformance, Failures, run_to_end};
use pattern::bugs::Planted;
use pattern::declare::Check;
use pattern::scope::Scope;
use run::assessment::{Assessment, PropertyResult};
use run::entry::configure;
use run::{Run, Sim};
use scenario::{Scenario, drain};

pub(crate) fn check<P: Planted>(suite: &Conformance, failures: &mut Failures) {
    have_subjects::<P>(failures);
    catch_bugs::<P>(suite, failures);
    are_exercised::<P>(suite, failures);
}

fn have_subjects<P: Planted>(failures: &mut Failures) {
    for (index, property) in P::PROPERTIES.iter().enumerate() {
        let says =
            Scope::<P>::of(index).has_subject() || matches!(property.check, Check::History(_));
        failures.require(says, || format!("{} has no subject", property.heading.id));
    }
}

/// The result of a property at the end of a scenario.
fn ended(mut sim: impl Sim, scenario: &Scenario, id: &str) -> Assessment {
    sim.seek(scenario.until).expect("the run ends");
    drain::obligations(scenario, &sim)
        .into_iter()
        .find(|it| it.property.id == id)
        .unwrap_or_else(|| panic!("no property {id}"))
}

fn catch_bugs<P: Planted>(suite: &Conformance, failures: &mut Failures) {
    for bug in P::BUGS {
        let (scenario, what) = (suite.scenario(bug.scenario), bug.what);
        let setup = &scenario.setup;
        failures.require(setup.without.is_empty(), || format!("“{what}” lacks a safeguard"));
        let rules = || configure::<P>(setup).expect("the parameters are valid");
        let right = ended(Run::start(rules(), setup).expect("it starts"), &scenario, bug.property);
        failures.require(right.result == PropertyResult::Holds, || {
            format!("without the bug “{what}”: {right:?}")
        });
        let mutated = Run::start_mutated(rules(), setup, &bug.mutation).expect("it starts");
        let wrong = ended(mutated, &scenario, bug.property);
        let caught = wrong.result.is_broken() && !wrong.property.beyond;
        failures.require(caught, || format!("with the bug “{what}”: {wrong:?}"));
    }
    // The promises of a design are those of its scenario; it has a bug for each kind of them.
    let declared = (suite.entry.properties)(&Default::default()).len();
    let guaranteed = P::PROPERTIES[..declared].iter().filter(|it| it.heading.limit.is_none());
    for id in guaranteed.map(|it| it.heading.id) {
        let planted = P::BUGS.iter().any(|bug| bug.property == id);
        failures.require(planted, || format!("no bug is planted for {id}"));
    }
}

fn are_exercised<P: Planted>(suite: &Conformance, failures: &mut Failures) {
    let properties = (suite.entry.properties)(&Default::default());
    let mut unseen: BTreeSet<&str> = properties.into_iter().map(|(id, _)| id).collect();
    let of_bugs = P::BUGS.iter().map(|bug| suite.scenario(bug.scenario));
    for scenario in suite.stories().into_iter().chain(of_bugs) {
        let sim = run_to_end(&scenario);
        for it in drain::obligations(&scenario, sim.as_ref()) {
            if it.result == PropertyResult::Holds || it.result.is_broken() {
                unseen.remove(it.property.id);
            }
        }
    }
    failures.require(unseen.is_empty(), || format!("nothing exercises {unseen:?}"));
}
