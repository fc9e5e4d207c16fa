//! State diagrams are exact. The kernel reports missing transitions as violations; here, every
//! declared transition has to occur in a golden run, or in a story if there are no golden runs. What a pattern
//! rules out for some settings must not occur with them.

use std::collections::{BTreeMap, BTreeSet};

use crate::{Conformance, Failures};
use kernel::record::EventKind;
use pattern::declare::Role;
use scenario::Scenario;
use view::diagram::Graph;

/// A run is searched for hidden moves up to this many records.
const RECORDS: u32 = 30_000;

/// Whose diagram it is, and a transition of it.
type Transition = (&'static str, u8, u8);

pub(crate) fn transitions_occur(suite: &Conformance, failures: &mut Failures) {
    let golden = suite.golden_runs.iter().map(|text| suite.scenario(text));
    let runs = if suite.golden_runs.is_empty() { suite.stories() } else { golden.collect() };
    let made: BTreeSet<Transition> = runs.iter().flat_map(|it| transitions(suite, it)).collect();
    for scenario in suite.stories().iter().chain(&runs) {
        let hidden = hidden_move(scenario);
        failures.messages.extend(hidden.map(|wrong| format!("{wrong}\n{scenario}")));
    }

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

/// The first move of a run that its state machines would not show.
pub(crate) fn hidden_move(scenario: &Scenario) -> Option<String> {
    let mut sim = scenario.start().expect("the scenario starts");
    let roles = sim.info().roles;
    let graphs: Vec<Graph> = (0..roles.len()).map(|role| Graph::of(&*sim, role as u8)).collect();
    let is_whole = |(graph, role): (&Graph, &Role)| graph.edges.len() == role.diagram.edges.len();
    if graphs.iter().zip(roles).all(is_whole) {
        return None;
    }
    sim.limit(RECORDS);
    // A run that reaches the limit is checked up to there.
    let _ = sim.seek(scenario.until);

    sim.records().iter().find_map(|record| {
        let EventKind::Moved { from, to } = record.what else { return None };
        let role = usize::from(sim.roles()[record.node.index()]);
        let graph = &graphs[role];
        // A node boots into a state without taking a transition.
        let is_shown = match sim.records().get(record.cause.index()).map(|cause| cause.what) {
            Some(EventKind::Booted) => graph.states.contains(&to),
            _ => graph.edges.iter().any(|edge| (edge.from, edge.to) == (from, to)),
        };
        let [from, to] = [from, to].map(|state| graph.state(state).name);
        let role = roles[role].name;
        (!is_shown).then(|| format!("`allows` rules out that the {role} goes from {from} to {to}"))
    })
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
