//! Every parameter at both ends of its range: the run starts, or an error explains why not; it
//! ends, and no node makes a transition that its state diagram lacks.

use super::{Complaints, patterns};
use crate::common::scenario;
use faultline::catalogue::ALL;
use faultline::kernel::time::Time;
use faultline::pattern::value::{ParamKind, Value};
use faultline::run::entry::{Entry, ParamInfo};
use faultline::run::frame::PropertyStatus;
use faultline::scenario::Scenario;

/// How long each run is.
const LENGTH: Time = Time(2_000_000);

#[test]
fn the_ends_of_every_range_can_be_run() {
    let mut complaints = Complaints::default();
    for entry in patterns() {
        for param in (entry.params)() {
            for value in ends(&param) {
                let wrong = run(entry, &param, value);
                complaints.check(wrong.is_none(), entry, || {
                    format!("{}={value}: {}", param.key, wrong.unwrap_or_default())
                });
            }
        }
    }
    complaints.end();
}

fn ends(param: &ParamInfo) -> Vec<Value> {
    match param.kind {
        ParamKind::Count(low, high) => vec![Value::Count(low), Value::Count(high)],
        ParamKind::Span(low, high) => vec![Value::Span(low), Value::Span(high)],
        ParamKind::Range(low, high) => {
            vec![Value::Range(low, low), Value::Range(low, high), Value::Range(high, high)]
        }
        ParamKind::Share => {
            [0, 1_000_000].map(|ppm| Value::Share(faultline::kernel::action::Ppm(ppm))).to_vec()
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
fn run(entry: &Entry, param: &ParamInfo, value: Value) -> Option<String> {
    let mut setup = scenario(entry.info.trial).setup;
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

#[test]
fn parameters_that_contradict_each_other_are_refused_by_name() {
    let refused = [
        ("raft reads=lease dynatune=on", "reads=lease and dynatune=on do not go together"),
        ("swim ping_timeout=2s", "ping_timeout=2s is not shorter than period=1s"),
        ("db-lock-election renew=3s", "lease=3s is not longer than renew=3s"),
    ];
    for (line, sentence) in refused {
        let text = format!("faultline 1\npattern {line}");
        let mistake = Scenario::parse(&text, ALL).map(|it| it.to_text()).expect_err(line);
        assert!(mistake.to_string().contains(sentence), "{line}: {mistake}");
    }
    for line in ["raft nodes=9 cabinet=4", "raft nodes=9 voters=9", "circuit-breaker timeout=1s"] {
        scenario(&format!("pattern {line}"));
    }
}

#[test]
fn messages_that_pile_up_stop_a_run_at_the_same_record_on_every_way_there() {
    let text = "faultline 1\npattern heartbeat workers=10000 interval=10ms\nnetwork latency=60s\n";
    let scenario = Scenario::parse(text, ALL).expect("a scenario");
    let mut sim = scenario.start().expect("a run");
    let stopped = sim.seek(scenario.until).expect_err("there are too many messages");
    assert!(stopped.contains("at the limit of 160 MB of memory"), "{stopped}");
    let end = (sim.position(), sim.digest());
    assert!(end.0 < 1_000_000, "{end:?}");

    let mut portions = scenario.start().expect("a run");
    while portions.seek_bounded(scenario.until, 70_000) == Ok(false) {}
    assert!(!portions.step());
    assert_eq!((portions.position(), portions.digest()), end);
}
