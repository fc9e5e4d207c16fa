//! The messages between the page and its workers, which travel as JSON.
//!
//! Both ends are the same program, so the format needs no version.
//!
//! The order and the outcome of a review's trial are texts here. The review writes and reads them, so that the code for
//! their types stays in the review's chunks.

use super::job::Job;
use catalogue::Card;
use compare::measured::Summary;
use kernel::time::Time;
use review::why::TimeDef;
use search::coverage::Coverage;
use search::recovery::Recoveries;
use search::whatif::{Table, rivals_of};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use view::charts::bands::ChartedSeed;

/// A request to a worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// Try a scenario with the faults of some seeds, in order.
    Try {
        /// The seeds.
        seeds: Range<u64>,
        /// The id of the property to violate; `None` for any.
        property: Option<String>,
        /// Whether runs keep the length of the scenario, however long its timeouts are.
        #[serde(default)]
        is_length_fixed: bool,
        /// The scenario.
        text: String,
    },
    /// Find a smaller scenario that violates the same property.
    Shrink(CounterExample),
    /// Measure a cell of a table.
    Measure {
        /// The index of the table.
        table: u64,
        /// The index of the column.
        column: u64,
        /// The id of the pattern.
        pattern: String,
    },
    /// Draw other futures of a scenario from a moment on, and count those that violate a property.
    Futures {
        /// The moment.
        #[serde(with = "TimeDef")]
        at: Time,
        /// The seeds of the futures.
        seeds: Range<u64>,
        /// The id of the property.
        property: String,
        /// The scenario.
        text: String,
    },
    /// Run a scenario under several seeds, and count the runs that recover.
    Recover {
        /// The seeds.
        seeds: Range<u64>,
        /// The scenario.
        text: String,
    },
    /// Run a scenario under several seeds, and return the values of its charts.
    Charts {
        /// The seeds.
        seeds: Range<u64>,
        /// The scenario.
        text: String,
    },
    /// Run the same faults with each change.
    WhatIf {
        /// Whether other patterns can be loaded.
        has_rivals: bool,
        /// The scenario.
        text: String,
    },
    /// Carry out a trial of the review of a design.
    Review {
        /// The job that the trial belongs to, which determines the type of the order.
        job: Job,
        /// What to do.
        order: String,
        /// The scenario.
        text: String,
    },
}

/// A message from a worker.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// It responds.
    Response(Response),
    /// It has panicked for this reason, and sends nothing more.
    Panicked(String),
}

/// A response of a worker. A request gets several responses; the last one says that it is done.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Response {
    /// The worker has started and is idle.
    Ready,
    /// It has tried some more seeds.
    Tried {
        /// How many.
        count: u64,
        /// The total virtual time of their runs.
        #[serde(with = "TimeDef")]
        simulated: Time,
        /// What they have covered.
        coverage: Box<Coverage>,
        /// The violation that the last of these seeds caused. The seeds after it are not tried.
        found: Option<CounterExample>,
    },
    /// It has tried to shrink a counter-example.
    Smaller {
        /// The number of attempts so far.
        attempts: u64,
        /// The maximum number of attempts.
        limit: u64,
        /// Whether it has finished.
        done: bool,
        /// The smallest counter-example so far.
        smallest: CounterExample,
    },
    /// It is still measuring a cell or repeating a run.
    Working,
    /// It has measured a cell of a table.
    Measured {
        /// The values of its runs.
        summary: Summary,
        /// The scenario of the run that stands for them.
        text: String,
    },
    /// It has repeated a run with all the seeds, with these outcomes.
    Reran(Recoveries),
    /// It has charted some more runs, or is in the middle of one.
    Charted {
        /// The finished runs.
        runs: Vec<ChartedSeed>,
    },
    /// It has tried some more changes.
    Changed { tried: usize, total: usize },
    /// It has tried all of them.
    WhatIf(Box<Table>),
    /// It has carried out a trial of a review, with this outcome.
    Reviewed(String),
    /// The request is invalid, with the reason.
    Refused(String),
}

/// A violation, and the scenario that causes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CounterExample {
    /// The seed of the faults.
    pub seed: u64,
    /// The property's id.
    pub property: String,
    /// The property as a sentence.
    pub name: String,
    /// The time of the violation.
    #[serde(with = "TimeDef")]
    pub at: Time,
    /// The reason, as a sentence.
    pub reason: String,
    /// The scenario.
    pub text: String,
}

impl Request {
    /// The patterns that it needs and that are not loaded yet.
    pub fn missing_patterns(&self) -> Vec<&'static Card> {
        match self {
            Request::Measure { pattern, .. } => catalogue::missing_pattern(pattern),
            Request::WhatIf { has_rivals: true, text } => {
                let id = text.lines().find_map(|line| line.strip_prefix("pattern "));
                let rivals = rivals_of(id.and_then(|id| id.split(' ').next()).unwrap_or_default());
                let mut missing = catalogue::missing(text);
                missing.extend(rivals.flat_map(catalogue::missing_pattern));
                missing
            }
            Request::Try { text, .. }
            | Request::Shrink(CounterExample { text, .. })
            | Request::Futures { text, .. }
            | Request::Recover { text, .. }
            | Request::Charts { text, .. }
            | Request::WhatIf { text, .. }
            | Request::Review { text, .. } => catalogue::missing(text),
        }
    }
}

/// Encodes a message.
pub fn encode(message: &impl Serialize) -> String {
    // This cannot fail: there are no maps.
    serde_json::to_string(message).unwrap_or_default()
}

/// Decodes a message; `None` if it is of another type, or from another program.
pub fn decode<T: DeserializeOwned>(text: &str) -> Option<T> {
    serde_json::from_str(text).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_message_is_read() {
        let request = Request::Recover { seeds: 2..u64::MAX, text: "faultline 1\n".into() };
        let message = encode(&request);
        assert_eq!(decode(&message), Some(request));
        for length in 0..message.len() {
            assert_eq!(decode::<Request>(&message[..length]), None);
        }
    }
}
