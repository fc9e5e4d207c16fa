//! Why a design breaks a promise, as the facade offers it.

use super::error::from_operation;
use crate::{Error, Scenario, Time};
use operations::why::{self, Chain, Request, Step};
use search::shard::Shard;

/// Explains each promise that the run of a design breaks, like `faultline why`.
///
/// See the [example](crate#review-a-design).
#[derive(Clone, Debug)]
#[must_use]
pub struct Why {
    scenario: Scenario,
    property: Option<String>,
    threads: usize,
}

/// The result of a [`Why`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct WhyReport {
    /// One for each broken promise, in the order in which they break, with recovery last.
    pub explanations: Vec<Explanation>,
}

/// The chain of causes of a broken promise. Its texts are for people, and later releases may word them differently.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Explanation {
    /// The id of the promise.
    pub property: &'static str,
    /// When it was violated, or since when it is stuck.
    pub at: Time,
    /// What went wrong.
    pub message: String,
    /// The main cause, as a clause that can follow “because”.
    pub cause: String,
    /// The steps from the fault to the violation, which is the last.
    pub steps: Vec<CausalStep>,
}

/// A step of an [`Explanation`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CausalStep {
    /// When it began.
    pub at: Time,
    /// The name of the block at which it happened.
    pub block: String,
    /// What happened, as a sentence.
    pub message: String,
    /// What made it possible, or how it was tested.
    pub detail: Option<String>,
}

impl Why {
    /// An explanation of all broken promises, on one thread.
    pub fn new(scenario: &Scenario) -> Why {
        Why { scenario: scenario.clone(), property: None, threads: 1 }
    }

    /// Explains only this promise: `recovers`, or `promise-1` for the first one.
    pub fn property(self, id: &str) -> Why {
        Why { property: Some(id.into()), ..self }
    }

    /// Sets the number of threads, on which the result does not depend.
    pub fn threads(self, threads: usize) -> Why {
        Why { threads, ..self }
    }

    /// Runs the scenario, and traces each violation back to its causes.
    ///
    /// # Errors
    ///
    /// [`Error::UnknownName`] if there is no such property, and [`Error::Invalid`] if the scenario is not a design or
    /// cannot run.
    pub fn run(self) -> Result<WhyReport, Error> {
        let request = Request {
            scenario: &self.scenario.inner,
            property: self.property.as_deref(),
            trace: false,
            shard: Shard::WHOLE,
        };
        let report =
            why::run(&request, &self.scenario.environment(self.threads)).map_err(from_operation)?;
        Ok(WhyReport { explanations: report.chains.into_iter().map(explanation).collect() })
    }
}

fn explanation(Chain { property, at, symptom, cause, steps, .. }: Chain) -> Explanation {
    Explanation {
        property,
        at,
        message: symptom,
        cause,
        steps: steps.into_iter().map(step).collect(),
    }
}

fn step(Step { at, block, text, detail, .. }: Step) -> CausalStep {
    CausalStep { at, block, message: text, detail: (!detail.is_empty()).then_some(detail) }
}
