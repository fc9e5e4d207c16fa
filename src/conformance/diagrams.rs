//! State diagrams are exact. The kernel reports missing transitions as violations; here, every
//! declared transition has to occur in a golden run, or in a story if there are no golden runs.

use std::collections::BTreeSet;

use crate::{Conformance, Failures};
use kernel::record::EventKind;

/// A role and a transition of its diagram.
type Transition = (u8, u8, u8);

pub(crate) fn transitions_occur(suite: &Conformance, failures: &mut Failures) {
    let entry = suite.entry;
    let made = transitions(suite);
    for (role, number) in entry.info.roles.iter().zip(0..) {
        for edge in role.diagram.edges {
            let state = |at: u8| role.diagram.states[usize::from(at)].name;
            failures.require(made.contains(&(number, edge.from, edge.to)), || {
                let (from, to) = (state(edge.from), state(edge.to));
                format!("no {} goes from {from} to {to} in any of the runs", role.name)
            });
        }
    }
}

/// The transitions in the golden runs of a pattern, or else in its stories.
fn transitions(suite: &Conformance) -> BTreeSet<Transition> {
    let golden = suite.golden_runs.iter().map(|text| suite.scenario(text));
    let runs = if suite.golden_runs.is_empty() { suite.stories() } else { golden.collect() };
    let mut made = BTreeSet::new();
    for scenario in runs {
        let mut sim = scenario.start().expect("a golden run starts");
        scenario.end().reach(sim.as_mut()).expect("a golden run ends");
        let role = |at: usize| sim.roles()[at];
        made.extend(sim.records().iter().filter_map(|record| match record.what {
            EventKind::Moved { from, to } => Some((role(record.node.index()), from, to)),
            _ => None,
        }));
    }
    made
}
