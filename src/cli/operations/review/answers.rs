//! Applies the answers to a review's questions, and records them in the design's file.

use std::fs;
use std::path::Path;

use crate::files;
use crate::source::Source;
pub use review::guesses::Answer;
use review::guesses::apply_answer;
use scenario::Scenario;

/// A design after some answers. The error names the first that does not fit.
pub fn apply(scenario: &Scenario, answers: &[Answer]) -> Result<Scenario, String> {
    let mut answered = scenario.clone();
    for answer in answers {
        apply_answer(&mut answered, answer).map_err(|reason| format!("{answer}: {reason}"))?;
    }
    Ok(answered)
}

/// Replaces the design in the file of a source, unless that would lose something. The error is a clause that says why not.
pub fn record(source: &Source, answered: &Scenario) -> Result<(), String> {
    let path = Path::new(&source.file);
    let actions = |scenario: &Scenario| scenario.write_actions(&scenario.setup.actions);
    if source.block.is_some() || source.moment.is_some() || source.file == "-" || !path.is_file() {
        return Err("the design is not in a file of its own".into());
    } else if !source.scenario.branches.is_empty() {
        return Err("the scenario has branches".into());
    } else if actions(&source.scenario) != actions(answered) {
        return Err("the scenario's actions would change".into());
    }

    let old = fs::read_to_string(path).map_err(|_| "the file cannot be read as UTF-8")?;
    let ending = if old.contains("\r\n") { "\r\n" } else { "\n" };
    let new = answered.to_text().replace('\n', ending);
    files::write(path, |out| out.write_all(new.as_bytes()))
        .map_err(|error| format!("the file cannot be written: {error}"))
}
