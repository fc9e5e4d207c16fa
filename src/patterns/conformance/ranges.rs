//! Every parameter at both ends of its range: the run starts, or an error explains why not; it
//! ends, and no node makes a transition that its state diagram lacks.

use crate::{Conformance, Failures};
use kernel::time::Time;
use pattern::value::{ParamKind, Value};
use run::entry::ParamInfo;
use run::frame::PropertyStatus;

/// How long each run is.
const LENGTH: Time = Time(2_000_000);

pub(crate) fn ends_can_be_run(suite: &Conformance, failures: &mut Failures) {
    for param in (suite.entry.params)() {
        for value in ends(&param) {
            if let Some(wrong) = run(suite, &param, value) {
                failures.add(format!("{}={value}: {wrong}", param.key));
            }
        }
    }
}

fn ends(param: &ParamInfo) -> Vec<Value> {
    match param.kind {
        ParamKind::Count(low, high) => vec![Value::Count(low), Value::Count(high)],
        ParamKind::Span(low, high) => vec![Value::Span(low), Value::Span(high)],
        ParamKind::Range(low, high) => {
            vec![Value::Range(low, low), Value::Range(low, high), Value::Range(high, high)]
        }
        ParamKind::Share => {
            [0, 1_000_000].map(|ppm| Value::Share(kernel::action::Ppm(ppm))).to_vec()
        }
        ParamKind::Choice(words) => words.iter().map(|word| Value::Choice(word)).collect(),
    }
}

/// Whether an error names its reason: the parameter by a word of its name, the value, or an action
/// of the trial that the value makes impossible.
fn explains(sentence: &str, param: &ParamInfo, value: Value) -> bool {
    let mut words = param.key.split('_').filter(|word| word.len() > 3);
    let names = words.any(|word| sentence.contains(word)) || sentence.contains(&value.to_string());
    !sentence.contains('\n') && (names || sentence.contains('“'))
}

/// What is wrong with a run with this value; `None` if it is fine.
fn run(suite: &Conformance, param: &ParamInfo, value: Value) -> Option<String> {
    let entry = suite.entry;
    let mut setup = suite.scenario(entry.info.trial).setup;
    setup.params.retain(|(key, _)| *key != param.key);
    setup.params.push((param.key, value));
    let mut sim = match (entry.start)(&setup) {
        Ok(sim) => sim,
        Err(sentence) if explains(&sentence, param, value) => return None,
        Err(sentence) => return Some(format!("it does not explain: {sentence}")),
    };
    // A run may also end because it has too many records.
    let _ = sim.seek(LENGTH);
    let moves = sim.frame().properties.into_iter().find(|it| it.id == "state-diagram");
    moves.and_then(|it| match it.status {
        PropertyStatus::Violated(breach) => Some(breach.why),
        PropertyStatus::Holds | PropertyStatus::Pending(_) | PropertyStatus::Stuck { .. } => None,
    })
}
