//! The plan for a variant of a design, in which the faults of the original are tried again.

use scenario::Scenario;

use super::correspondence::Correspondence;
use super::fault::Fault;
use super::plan::Plan;
use super::survey::{Options, Survey};

/// For how many simulated seconds a variant runs without faults: about as long as with one.
const SURVEY_SECONDS: u64 = 10;

impl Plan {
    /// Plans the review of a variant. Its run without faults is short, unless that is to be judged too.
    pub(crate) fn for_variant(
        &self,
        variant: &Scenario,
        judges_baseline: bool,
    ) -> Result<Plan, String> {
        let outage = self.outage();
        let mut plan = if judges_baseline {
            Plan::new(variant, &Options { seeds: Some(self.seeds()), outage: Some(outage) })?
        } else {
            let records = u32::try_from(self.survey.cost * SURVEY_SECONDS).unwrap_or(u32::MAX);
            let survey = Survey::begin(variant, self.seeds().start, outage, records)?;
            let mut plan = Plan::from_survey(variant, survey)?;
            plan.aim(self.seeds())?;
            plan
        };

        // The same fault has to meet the same requests.
        for original in &self.targets {
            for index in Correspondence::between(self, &plan).targets(original, &|_| true) {
                plan.targets[index].onset = original.onset;
            }
        }
        Ok(plan)
    }

    /// The fault that stands for one of the original plan.
    pub(crate) fn counterpart(&self, original: &Plan, fault: Fault) -> Option<Fault> {
        Correspondence::between(original, self).fault(&fault)
    }
}
