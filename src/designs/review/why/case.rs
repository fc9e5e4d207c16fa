//! A violation to explain: its scenario, its symptom, and the faults that it needs.

use kernel::time::{Duration, Time};
use run::replay::TypedReplay;
use scenario::{Scenario, drain, limits};

use super::experiments;
use super::faults::Fault;
use super::symptom::Symptom;
use super::system::System;
use crate::trial::{self, Verdict};

/// A broken promise of a run.
pub struct Case {
    /// It goes on to the violation, if that comes after the original's end.
    pub scenario: Scenario,
    pub system: System,
    pub symptom: Symptom,
    /// The name of the property.
    pub name: &'static str,
    /// When it was violated, or since when it is stuck.
    pub broken_at: Time,
    /// How many records it took to find that.
    pub records: u32,
    /// All faults of the scenario, in order.
    pub faults: Vec<Fault>,
    /// Those without which the promise does not break as it does.
    pub causes: Vec<Fault>,
}

impl Case {
    /// That of a property, if the scenario breaks it.
    pub fn of(scenario: &Scenario, property: usize) -> Result<Option<Case>, String> {
        let is_violated = |verdicts: &[Verdict]| {
            property > 0 && verdicts.get(property).is_none_or(|verdict| verdict.is_broken())
        };
        let trial::Trial { sim, verdicts, .. } =
            trial::run(scenario, scenario.setup.seed, &is_violated)?;
        let system = System::of(scenario, sim.roles())?;
        let assessments = sim.assess();
        let Some(assessment) = assessments.get(property) else { return Ok(None) };

        // A violation that only draining finds is explained in the run that has it.
        if let (None, Verdict::Broken(at)) = (assessment.broken_at(), verdicts[property])
            && (scenario.until + Duration::micros(1)..=limits::UNTIL).contains(&at)
        {
            return Case::of(&drain::spelled_out(scenario, at), property);
        }
        let Some(symptom) = Symptom::of(property, assessment, &system) else { return Ok(None) };

        // A violation can be found after the end, while a run waits for recovery.
        let until =
            if symptom.is_recovery() { scenario.until } else { scenario.until.max(symptom.at) };
        let mut case = Case {
            scenario: Scenario { until, ..scenario.clone() },
            name: assessment.property.name,
            broken_at: assessment.broken_at().unwrap_or(symptom.at),
            records: sim.position(),
            faults: Fault::all(scenario, &system, &sim.fault_model()),
            causes: Vec::new(),
            system,
            symptom,
        };
        case.causes = experiments::needed_faults(&case)?;
        Ok(Some(case))
    }

    /// The faults up to the violation, and those after it.
    pub fn split_faults(&self) -> (&[Fault], &[Fault]) {
        self.faults.split_at(self.faults.partition_point(|fault| fault.at <= self.symptom.at))
    }

    /// When the last of the causes has ended, if there are any and all have by a time.
    pub fn causes_ended(&self, by: Time) -> Option<Time> {
        let ends = self.causes.iter().map(|fault| fault.end().unwrap_or(Time::NEVER));
        ends.max().filter(|end| *end <= by)
    }
}

/// Starts a scenario with a tracer.
pub fn replay(scenario: &Scenario) -> Result<TypedReplay, String> {
    let sim = trial::start(scenario, scenario.setup.seed)?;
    Ok(TypedReplay::of(sim.as_ref(), Time::ZERO).ok_or("This pattern cannot be traced")?)
}
