//! A violation to explain: its scenario, its symptom, and the faults that it needs.

use std::cell::OnceCell;

use kernel::time::{Duration, Time};
use run::replay::Replay;
use scenario::{Scenario, drain, limits};

use super::evidence::{BlockId, Edge};
use super::experiments;
use super::faults::Fault;
use super::symptom::Symptom;
use super::system::System;
use crate::trial::{self, Verdict};

/// A short timeout is this many times the slowest call before the fault, and at least this long.
const SHORT_TIMEOUT: (u64, Duration) = (3, Duration::millis(20));
/// A violation that an experiment moves by no more than this is the same violation.
const JITTER: Duration = Duration::millis(10);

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
    /// The longest latency of each part before the first of them.
    slowest: OnceCell<Vec<Duration>>,
}

impl Case {
    /// That of a property, if the scenario breaks it.
    pub fn of(scenario: &Scenario, property: usize) -> Result<Option<Case>, String> {
        let trial::Trial { sim, verdicts, .. } =
            experiments::run_until_broken(scenario, scenario.setup.seed, property)?;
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
            slowest: OnceCell::new(),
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

    /// Whether a changed run that breaks the promise at a time has the violation of this one.
    pub fn is_same_violation(&self, at: Time) -> bool {
        at.0.abs_diff(self.broken_at.0) <= JITTER.0
    }

    /// Whether a fault that the violation needs hits a block.
    pub fn is_hit(&self, block: BlockId) -> bool {
        self.causes.iter().any(|fault| fault.touches(block, &self.system))
    }

    /// Whether a load fails to recover although its faults are over.
    pub fn outlasts_faults(&self) -> bool {
        self.symptom.is_recovery() && self.causes_ended(self.symptom.at).is_some()
    }

    /// A timeout that the healthy calls of an edge just meet, or a second if none was measured. It never exceeds the edge's own.
    pub fn short_timeout(&self, edge: Edge) -> Duration {
        let measure = || {
            let mut sim = trial::start(&self.scenario, self.scenario.setup.seed).ok()?;
            sim.seek(self.causes.first()?.at).ok()?;
            Some(sim.statistics().iter().map(|part| part.latency.max()).collect())
        };
        let slowest = self.slowest.get_or_init(|| measure().unwrap_or_default());

        let (architecture, (factor, least)) = (&self.system.architecture, SHORT_TIMEOUT);
        let index = architecture.edge_between(edge.from, edge.to);
        let short = match index.and_then(|index| slowest.get(architecture.part_of_edge(index))) {
            None | Some(&Duration::ZERO) => Duration::secs(1),
            Some(usual) => Duration((usual.0 * factor).next_multiple_of(least.0)),
        };
        self.system.policy(edge).map_or(short, |policy| policy.timeout.min(short))
    }

    /// When the last of the causes has ended, if there are any and all have by a time.
    pub fn causes_ended(&self, by: Time) -> Option<Time> {
        let ends: Option<Vec<Time>> = self.causes.iter().map(|fault| fault.end()).collect();
        ends?.into_iter().max().filter(|end| *end <= by)
    }
}

/// Starts a scenario with a tracer.
pub fn replay(scenario: &Scenario) -> Result<Replay, String> {
    let sim = trial::start(scenario, scenario.setup.seed)?;
    Ok(sim.replay(Time::ZERO).ok_or("This pattern cannot be traced")?)
}
