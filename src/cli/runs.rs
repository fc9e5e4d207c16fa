//! Starts and ends runs as the flags `--records` and `--until` say, with errors that name those flags.

use crate::context::Failure;
use crate::flags::RecordLimit;
use operations::problems::Problems;
use run::Sim;
use scenario::{End, Scenario};

/// Like [`operations::runs::start`]; `name` is that of the scenario in messages.
pub fn start(
    limit: RecordLimit,
    scenario: &Scenario,
    name: &str,
    discards_records: bool,
) -> Result<Box<dyn Sim>, Problems> {
    operations::runs::start(scenario, limit.records, discards_records)
        .map_err(|reason| Problems::from(reason).about(name))
}

/// The message for a run that was stopped at its maximum number of records.
pub fn limit_error(name: &str, reason: &str) -> String {
    format!("{name}: {reason}; --records N raises it")
}

/// The end of the run: that of `--until`, or else the scenario's.
pub fn end(value: Option<&str>, scenario: &Scenario) -> Result<End, Failure> {
    match value {
        None => Ok(scenario.end()),
        Some(text) => {
            let end = scenario.read_end(text);
            Ok(end.map_err(|mistake| format!("--until: {}", mistake.message))?)
        }
    }
}
