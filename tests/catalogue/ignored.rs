//! Nothing is ignored in silence, and what is said to have no effect has none: settings, inputs and clock offsets.

use super::conformance::UNUSED;
use super::{is_tested, protocols};
use crate::common::{finished, run, scenario, seeds, stories};
use catalogue::ALL;
use faultline::prelude::{NodeId, Time, Unused, percent, secs};
use kernel::action::Action;
use kernel::record::EventKind;
use pattern::value::{ParamKind, Value};
use run::Sim;
use run::entry::{Entry, ParamInfo};
use run::idle::idle;
use scenario::Scenario;

fn param(entry: &Entry, key: &str) -> ParamInfo {
    let found = (entry.params)().into_iter().find(|param| param.key == key);
    found.unwrap_or_else(|| panic!("{} has no parameter {key}", entry.info.id))
}

/// All words of a choice, or some numbers.
fn values(param: &ParamInfo) -> Vec<Value> {
    match param.kind {
        ParamKind::Choice(words) => words.iter().copied().map(Value::Choice).collect(),
        ParamKind::Count(low, _) => vec![Value::Count(low), Value::Count(low + 1)],
        ParamKind::Span(low, high) => vec![Value::Span(low), Value::Span(high)],
        ParamKind::Range(low, high) => vec![Value::Range(low, high)],
        ParamKind::Share => vec![Value::Share(percent(0)), Value::Share(percent(10))],
    }
}

fn with(base: &Scenario, key: &str, value: Value) -> Option<Scenario> {
    let mut changed = base.clone();
    changed.set_param(key, &value.to_string()).ok().map(|_| changed)
}

/// A scenario in each mode of a declaration.
fn modes(base: &Scenario, unused: &Unused) -> Vec<Scenario> {
    let Some(key) = unused.selector else { return vec![base.clone()] };
    let selecting =
        values(&param(base.pattern, key)).into_iter().filter(|value| unused.applies(*value));
    selecting.filter_map(|value| with(base, key, value)).collect()
}

/// A scenario with all settings of a declaration changed.
fn changed(base: &Scenario, unused: &Unused) -> Scenario {
    let mut changed = base.clone();
    for key in unused.params {
        let param = param(base.pattern, key);
        let mut others = values(&param).into_iter().filter(|value| *value != param.default);
        changed = others.find_map(|value| with(&changed, key, value)).unwrap_or(changed);
    }
    changed.setup.without.extend(unused.safeguards);
    changed
}

#[test]
fn a_setting_with_a_warning_has_no_effect() {
    let mut wrong = Vec::new();
    for (entry, declared) in ALL.iter().zip(UNUSED).filter(|(entry, _)| is_tested(entry)) {
        for unused in *declared {
            // The stories about these settings come first, since their faults make them matter.
            let mut stories = stories(entry);
            stories.sort_by_key(|Scenario { setup, .. }| {
                !setup.without.iter().any(|id| unused.safeguards.contains(id))
                    && !setup.params.iter().any(|(key, _)| unused.params.contains(key))
            });
            stories.truncate(seeds(8) as usize);
            stories
                .push(scenario(&format!("pattern {}\nnetwork loss=10%\nuntil 3s", entry.info.id)));
            stories.iter_mut().for_each(|story| story.setup.without.clear());

            let mut has_warned = false;
            for base in stories.iter().flat_map(|story| modes(story, unused)) {
                let changed = changed(&base, unused);
                let Ok(started) = changed.start() else { continue };
                has_warned |=
                    started.warnings().len() >= unused.params.len() + unused.safeguards.len();
                if finished(&base).digest() != finished(&changed).digest() {
                    wrong.push(format!(
                        "{}, “{}”: {:?}",
                        entry.info.id,
                        base.title,
                        started.warnings()
                    ));
                }
            }
            if !has_warned {
                wrong.push(format!("{}: no warning for {unused:?}", entry.info.id));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// What has happened in a run, without actions and log messages.
fn events(sim: &dyn Sim) -> Vec<(Time, NodeId)> {
    let events = sim
        .records()
        .iter()
        .filter(|record| !matches!(record.what, EventKind::Acted(_) | EventKind::Noted(_)));
    events.map(|record| (record.at, record.node)).collect()
}

/// Inputs whose repetition is carried out, although the events stay the same: it restarts timers, or waits in a
/// queue until the controller rejects it in its log.
const REPEATABLE: [(&str, &str); 5] = [
    ("circuit-breaker", "slow"),
    ("bulkhead", "slow"),
    ("write-ahead-log", "stall 500ms"),
    ("sharding", "add s4"),
    ("sharding", "remove s1"),
];

/// The second of two equal inputs finds its node busy.
#[test]
fn an_input_is_reported_exactly_if_it_is_dropped() {
    let mut wrong = Vec::new();
    for entry in protocols() {
        let base = scenario(&format!("pattern {}\nuntil 4s", entry.info.id));
        let roles = base.start().unwrap().roles().to_vec();
        for input in entry.inputs {
            let Some(node) = roles.iter().rposition(|role| input.roles.contains(role)) else {
                continue;
            };
            let mut asked = base.clone();
            let mut ask = || {
                let action = Action::Input(NodeId(node as u16), input.example.into());
                asked.act(Time::ZERO + secs(1), action).ok()?;
                asked.start().is_ok().then(|| finished(&asked))
            };
            let (Some(once), Some(twice)) = (ask(), ask()) else { continue };

            let is_reported =
                idle(twice.as_ref(), base.until).iter().any(|action| action.index == 1);
            let is_dropped = events(once.as_ref()) == events(twice.as_ref())
                && once.frame().nodes == twice.frame().nodes;
            let requests = |sim: &dyn Sim| observer::service(sim).requests;
            if is_reported && requests(once.as_ref()) != requests(twice.as_ref()) {
                wrong.push(format!("{}, {}: counted as a request", entry.info.id, input.example));
            }
            if is_reported != is_dropped && !REPEATABLE.contains(&(entry.info.id, input.example)) {
                wrong.push(format!("{}, {}: dropped: {is_dropped}", entry.info.id, input.example));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn an_input_that_has_waited_is_reported_under_its_own_action() {
    for (then, dropped) in [("resume", vec![2]), ("crash", vec![1, 2])] {
        let sim = run(&format!(
            "pattern cache-invalidation every=0ms\nat 1s pause c0\nat 1s input c0 read\n\
             at 1s input c0 write\nat 2s {then} c0\nuntil 3s"
        ));
        let found = idle(sim.as_ref(), sim.now());
        assert_eq!(Vec::from_iter(found.iter().map(|action| action.index)), dropped);
    }
}

#[test]
fn a_clock_that_is_set_back_before_zero_keeps_running() {
    let with_clocks = |clocks: &str| {
        run(&format!(
            "pattern clocks nodes=2 clock=wall every=0ms\n{clocks}\nat 1s input n1 write\n\
             at 2s input n1 write\nat 3s input n0 write\nuntil 4s"
        ))
    };
    let behind = with_clocks("at 0s clock n1 offset=-60s");
    assert_eq!(behind.notes(), with_clocks("at 0s clock n0 offset=+60s").notes());

    // The page adds actions to a run that has begun.
    let mut edited = with_clocks("");
    edited.illustrate().unwrap();
    edited.set_actions(behind.actions().to_vec()).unwrap();
    assert_eq!(
        (edited.digest(), edited.records().len()),
        (behind.digest(), behind.records().len())
    );
    assert!(edited.figure().is_some());
}

#[test]
fn a_clock_that_is_slightly_below_zero_keeps_running() {
    let notes = |at: &str| {
        run(&format!("pattern clocks clock=wall every=0ms\nat 0s clock n1 offset=-90ms\nat {at} input n1 write\nuntil 1s")).notes().to_vec()
    };
    assert_ne!(notes("10ms"), notes("20ms"));
}
