//! State diagrams are exact. The kernel reports missing transitions as violations; here, every
//! declared transition has to occur in a golden run, or in a story if there are no golden runs.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Conformance, Failures};
use kernel::record::EventKind;
use pattern::declare::Role;
use scenario::Scenario;

/// Whose diagram it is, and a transition of it.
type Transition = (&'static str, u8, u8);

pub(crate) fn transitions_occur(suite: &Conformance, failures: &mut Failures) {
    let golden = suite.golden_runs.iter().map(|text| suite.scenario(text));
    let runs = if suite.golden_runs.is_empty() { suite.stories() } else { golden.collect() };
    let made: BTreeSet<Transition> = runs.iter().flat_map(|it| transitions(suite, it)).collect();
    let roles = runs.iter().flat_map(|it| it.info().roles);
    let roles: BTreeMap<&str, &Role> = roles.map(|role| (owner(suite, role), role)).collect();
    for (owner, role) in roles {
        for edge in role.diagram.edges {
            let state = |at: u8| role.diagram.states[usize::from(at)].name;
            failures.require(made.contains(&(owner, edge.from, edge.to)), || {
                let (from, to) = (state(edge.from), state(edge.to));
                format!("no {} goes from {from} to {to} in any of the runs", role.name)
            });
        }
    }
}

/// What identifies the diagram of a role. Roles that scenarios declare have any names, and share
/// a few diagrams, which differ in their first state.
fn owner(suite: &Conformance, role: &Role) -> &'static str {
    let shared = role.diagram.states.first().filter(|_| suite.entry.info.roles.is_empty());
    shared.map_or(role.name, |state| state.name)
}

/// The transitions in the run of a scenario.
fn transitions(suite: &Conformance, scenario: &Scenario) -> BTreeSet<Transition> {
    let mut sim = scenario.start().expect("a golden run starts");
    scenario.end().reach(sim.as_mut()).expect("a golden run ends");
    let owner = |at: usize| owner(suite, &sim.info().roles[usize::from(sim.roles()[at])]);
    let moves = sim.records().iter().filter_map(|record| match record.what {
        EventKind::Moved { from, to } => Some((owner(record.node.index()), from, to)),
        _ => None,
    });
    moves.collect()
}
