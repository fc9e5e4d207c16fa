//! The part of a role's state diagram that the settings of a run allow.

use kernel::action::Action;
use pattern::declare::{Diagram, Edge, State};
use run::Sim;
use scenario::sandbox::Declaration;

/// The states and transitions that are drawn. States keep the indexes of their declaration, which records have too.
#[derive(Clone, Debug)]
pub struct Graph {
    declared: &'static [State],
    pub states: Vec<u8>,
    pub edges: Vec<&'static Edge>,
}

impl Graph {
    pub fn of(sim: &dyn Sim, role: u8) -> Graph {
        // An input can make possible what the parameters rule out, such as an election without any other member.
        let declaration = Declaration::at_end_of(sim.info().doc).unwrap_or_default();
        let has_input = |word: &str| {
            sim.actions().iter().any(
                |timed| matches!(&timed.action, Action::Input(_, text) if text.starts_with(word)),
            )
        };
        let lines = declaration.lines("after").filter_map(|line| line.split_once(": "));
        let enabled: Vec<&str> =
            lines.filter(|(input, _)| has_input(input)).map(|(_, label)| label).collect();

        let (diagram, allowed) =
            (&sim.info().roles[usize::from(role)].diagram, sim.transitions(role));
        let is_drawn = |edge: &&Edge| {
            allowed.iter().any(|other| (other.from, other.to) == (edge.from, edge.to))
                || enabled.contains(&edge.label)
        };
        Graph::new(diagram, diagram.edges.iter().filter(is_drawn).collect())
    }

    /// Some transitions of a diagram, without the states that have lost all of theirs.
    pub(super) fn new(diagram: &Diagram, edges: Vec<&'static Edge>) -> Graph {
        let remains = |state: &u8| {
            let touches = |edge: &Edge| edge.from == *state || edge.to == *state;
            // Without any transition, nodes stay in the first state.
            let is_only = edges.is_empty() && *state == 0;
            is_only || edges.iter().copied().any(touches) || !diagram.edges.iter().any(touches)
        };
        let states = (0..diagram.states.len() as u8).filter(remains).collect();
        Graph { declared: diagram.states, states, edges }
    }

    pub fn state(&self, index: u8) -> &'static State {
        &self.declared[usize::from(index)]
    }
}

impl PartialEq for Graph {
    fn eq(&self, other: &Graph) -> bool {
        let look = |state: &State| (state.name, state.tone);
        let parts = |edge: &&Edge| (edge.from, edge.to, edge.label);
        self.declared.iter().map(look).eq(other.declared.iter().map(look))
            && self.states == other.states
            && self.edges.iter().map(parts).eq(other.edges.iter().map(parts))
    }
}
