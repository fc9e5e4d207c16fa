//! How the trials of a review travel: the page writes an order, and a worker reads it, performs it and writes its outcome.

use std::fmt::Display;

use kernel::time::Time;
use review::decision_table::DecisionTable;
use review::stages::Review;
use review::why::Chain;
use review::{Trial, Work, capacity, fix, trial};
use scenario::Scenario;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::workers::messages::Request;
use crate::workers::pool::Job;

const UNREADABLE: &str = "The page and a worker could not read each other’s messages.";

/// The request that has a worker carry out a trial of a job.
pub fn request(job: Job, trial: &Trial<impl Serialize>) -> Request {
    Request::Review { job, order: write(&trial.order), text: trial.scenario.to_text() }
}

/// Carries out the order of such a request, and returns its outcome.
pub fn perform(job: Job, order: &str, scenario: &Scenario) -> Result<String, String> {
    match job {
        Job::Why => Ok(write(&explain(scenario, read(order)?)?)),
        Job::Faults => perform_as::<Review>(order, scenario),
        Job::Fixes => perform_as::<fix::Search>(order, scenario),
        Job::Capacity => perform_as::<capacity::Search>(order, scenario),
        Job::Dangers => perform_as::<review::sequence::dangers::Search>(order, scenario),
        Job::Decision => perform_as::<DecisionTable>(order, scenario),
        Job::Search | Job::Tables | Job::Reruns | Job::WhatIf | Job::Charts => {
            Err(UNREADABLE.into())
        }
    }
}

fn perform_as<W>(order: &str, scenario: &Scenario) -> Result<String, String>
where
    W: Work<Order: DeserializeOwned, Outcome: Serialize, Error: Display>,
{
    Ok(write(&W::perform(&read(order)?, scenario).map_err(|error| error.to_string())?))
}

/// The chain of a promise that breaks within the run: of the wanted one, or else of the one that breaks first. Recovery that
/// is still pending at the end has none.
pub fn explain(scenario: &Scenario, wanted: Option<usize>) -> Result<Option<Chain>, String> {
    let mut sim = trial::start(scenario, scenario.setup.seed)?;
    // A run that reaches a limit is checked up to there.
    let _ = sim.seek(scenario.until);
    let broken = trial::broken_in_order(&trial::verdicts(sim.as_ref()));
    let property = wanted.filter(|wanted| broken.contains(wanted)).or(broken.first().copied());
    let Some(property) = property else { return Ok(None) };
    Ok(review::why::explanation(scenario, property)?.map(review::why::confirmed_chain))
}

fn write(value: &impl Serialize) -> String {
    // This cannot fail: the keys of all maps are numbers or texts.
    serde_json::to_string(value).unwrap_or_default()
}

/// Reads an order or an outcome.
pub fn read<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|_| UNREADABLE.into())
}

/// The run of a scenario up to a time, without what does not affect it.
pub fn bare(scenario: &Scenario, until: Time) -> Scenario {
    let mut bare = Scenario { until, goal: None, ..scenario.alone() };
    bare.notes.clear();
    bare.setup.actions.retain(|it| it.at <= until);
    bare
}
