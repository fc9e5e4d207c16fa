//! The trials of a review: what each is asked, what it answers, and how it is carried out.

use std::fmt;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

use kernel::time::Duration;
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use crate::faults::{Fault, Options, Plan, Run, Survey};
use crate::{findings, guesses};

/// What to do with a scenario.
#[derive(Serialize, Deserialize)]
pub enum Order {
    /// Run the design without faults. The outage is in microseconds.
    Survey { seeds: Option<Range<u64>>, outage: Option<u64> },
    /// Run these experiments.
    Faults(Survey, Vec<Vec<Fault>>),
    /// Repeat some experiments with the opposite of a guess.
    Guess(Survey, guesses::Trial),
    /// Say why the run of a finding breaks the property with this index.
    Cause(usize),
}

/// What each kind of order finds.
#[derive(Serialize, Deserialize)]
pub enum Outcome {
    Survey(Survey),
    /// The runs of each experiment.
    Faults(Vec<Vec<Run>>),
    Guess(guesses::Outcome),
    Cause(findings::Reason),
}

/// Why a review cannot go on.
#[derive(Debug)]
pub enum Error {
    /// The scenario or an option does not allow a review, for this reason.
    Invalid(String),
    /// A run has panicked under faults that the scenario itself does not have.
    Panicked {
        /// The faults in words.
        faults: String,
        /// The message of the panic.
        message: String,
    },
}

pub(super) fn perform(order: &Order, scenario: &Scenario) -> Result<Outcome, Error> {
    Ok(match order {
        Order::Survey { seeds, outage } => {
            let options = Options { seeds: seeds.clone(), outage: outage.map(Duration) };
            Outcome::Survey(Plan::new(scenario, &options)?.survey)
        }
        Order::Faults(survey, experiments) => {
            let plan = Plan::from_survey(scenario, survey.clone())?;
            let run = |faults: &Vec<Fault>| match catch(|| plan.run_sparingly(faults)) {
                Ok(runs) => Ok(runs?),
                Err(message) => Err(Error::Panicked { faults: plan.describe(faults), message }),
            };
            Outcome::Faults(experiments.iter().map(run).collect::<Result<_, _>>()?)
        }

        // The findings stand without these two, and then have an untested guess or no cause.
        Order::Guess(survey, trial) => {
            let plan = Plan::from_survey(scenario, survey.clone())?;
            let outcome = catch(|| guesses::run(&plan, trial));
            Outcome::Guess(outcome.unwrap_or_else(|_| guesses::Outcome::failed(trial)))
        }
        Order::Cause(property) => {
            let cause = catch(|| findings::explain(scenario, *property));
            Outcome::Cause(cause.unwrap_or_default())
        }
    })
}

/// The result of some runs, or the message of their panic. Nothing that they have left half-changed is used again.
fn catch<T>(runs: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(runs)).map_err(|payload| run::panic::message(&*payload))
}

impl From<String> for Error {
    fn from(reason: String) -> Error {
        Error::Invalid(reason)
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Error::Invalid(reason) => f.write_str(reason),
            Error::Panicked { faults, message } => {
                write!(f, "The run with {faults} hit a bug in Faultline ({message}).")
            }
        }
    }
}
