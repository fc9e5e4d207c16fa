//! The automatic workload: every pattern whose nodes make requests by themselves marks them, can
//! switch them off, and accepts the same requests as inputs.

use crate::{Conformance, Failures, run_to_end};
use kernel::action::{Action, Timed};
use kernel::ids::{NodeId, RecordId};
use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;
use scenario::Scenario;

/// The requests that nodes make by themselves: time, node and request.
pub(crate) fn requests(scenario: &Scenario) -> Vec<(Time, NodeId, String)> {
    let sim = run_to_end(scenario);
    let at = |record: RecordId| sim.records()[record.index()].at;
    sim.workload().iter().map(|it| (at(it.record), it.node, it.input.to_string())).collect()
}

/// The scenario without its automatic workload.
fn quiet(scenario: &Scenario) -> Scenario {
    let mut quiet = scenario.clone();
    if let Some((key, off)) = scenario.pattern.info.workload.split_once('=') {
        quiet.set_param(key, off).expect("the pattern has the parameter and takes the value");
    }
    quiet
}

/// Whether the automatic workload is switched off; true if the pattern has none.
pub(crate) fn is_off(scenario: &Scenario) -> bool {
    quiet(scenario).setup.params == scenario.setup.params
}

pub(crate) fn can_be_switched_off(suite: &Conformance, failures: &mut Failures) {
    let entry = suite.entry;
    let declared = !entry.info.workload.is_empty();
    let trial = suite.scenario(entry.info.trial);
    let own = requests(&trial).len();
    failures.require((own > 0) == declared, || {
        format!("declares “{}”, and {own} requests were made", entry.info.workload)
    });
    for scenario in suite.stories().iter().chain([&trial]) {
        let left = requests(&quiet(scenario));
        failures.require(left.is_empty(), || format!("{left:?} of\n{scenario}"));
    }
}

pub(crate) fn is_independent_of_seeking(suite: &Conformance, failures: &mut Failures) {
    let trial = suite.scenario(suite.entry.info.trial);
    let mut sim = run_to_end(&trial);
    let all = sim.workload().to_vec();
    let middle = Time(trial.until.0 / 2);
    for time in [Time::ZERO, middle, trial.until] {
        sim.seek(time).expect("nothing runs away");
    }
    failures.require(sim.workload() == all, || "they differ after going back".into());
    let pause = Action::Pause(sim.names().ids().collect());
    sim.set_actions(vec![Timed { at: middle, action: pause.clone() }]).expect("it fits");
    sim.seek(trial.until).expect("nothing runs away");
    let mut changed = trial.clone();
    changed.setup.actions = vec![Timed { at: middle, action: pause }];
    let fresh = run_to_end(&changed);
    failures.require(sim.workload() == fresh.workload(), || {
        "they differ after the actions were changed".into()
    });
}

/// The messages that a node sends in an event: the receiver and the kind.
fn sent(sim: &dyn Sim, event: RecordId) -> Vec<(NodeId, u8)> {
    let caused = sim.records().iter().filter(|record| record.cause == event);
    let sent = caused.filter_map(|record| match record.what {
        EventKind::Sent { to, kind, .. } => Some((to, kind)),
        _ => None,
    });
    sent.collect()
}

pub(crate) fn has_inputs(suite: &Conformance, failures: &mut Failures) {
    let trial = suite.scenario(suite.entry.info.trial);
    let sim = run_to_end(&trial);
    let own = sim.workload();
    for request in own {
        let words = format!("input {} {}", sim.names().of(request.node), request.input);
        let understood = trial.read_action(&words).err();
        failures.require(understood.is_none(), || format!("{understood:?}"));
    }
    let Some(first) = own.first() else { return };
    let at = sim.records()[first.record.index()].at;
    let mut asked = quiet(&trial);
    let words = format!("input {} {}", sim.names().of(first.node), first.input);
    let action = asked.read_action(&words).expect("it was understood above");
    asked.setup.actions = vec![Timed { at, action }];
    let again = run_to_end(&asked);
    let acted = again.records().iter().position(|it| matches!(it.what, EventKind::Acted(_)));
    let acted = RecordId(acted.expect("the action is recorded") as u32);
    let (alone, asked) = (sent(sim.as_ref(), first.record), sent(again.as_ref(), acted));
    failures.require(!alone.is_empty() && alone == asked, || {
        format!("“{words}” sends {asked:?}, by itself it sends {alone:?}")
    });
}
