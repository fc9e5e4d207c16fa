//! The broken promises about a share of requests.
//!
//! Such a promise is violated as soon as chance cannot explain the misses, so its message counts only the first few.

use language::model::{Claim, Objective};
use run::Sim;
use run::assessment::Assessment;
use scenario::Scenario;

/// The broken promises about a share of requests, each with the index of its property.
pub(crate) fn missed_objectives(
    scenario: &Scenario,
    assessments: &[Assessment],
) -> Vec<(usize, Objective)> {
    let Some(model) = language::model_of(scenario.pattern, &scenario.setup) else {
        return Vec::new();
    };

    // The first property is recovery, which is not among the model's promises.
    let promised = assessments.iter().enumerate().skip(1).zip(&model.promises);
    let missed = promised.filter_map(|((index, assessment), promise)| match promise.claim {
        Claim::Objective(objective) if assessment.result.is_broken() => Some((index, objective)),
        _ => None,
    });
    missed.collect()
}

/// The [`qualified`] results of the properties at the cursor.
pub(crate) fn assess(scenario: &Scenario, sim: &dyn Sim) -> Vec<Assessment> {
    qualified(scenario, sim.assess())
}

/// These results, in which a message that counts requests says that it stops at the violation.
pub(crate) fn qualified(scenario: &Scenario, mut assessments: Vec<Assessment>) -> Vec<Assessment> {
    for (index, _) in missed_objectives(scenario, &assessments) {
        if let Some(violation) = &mut assessments[index].violation {
            violation.message.push_str(" up to that point");
        }
    }
    assessments
}
