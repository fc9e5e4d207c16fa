//! The part of a role's state diagram that the settings of a run allow.

use pattern::declare::{Diagram, Edge, State};
use run::Sim;

/// The states and transitions that are drawn. States keep the indexes of their declaration, which records have too.
#[derive(Clone, Debug)]
pub struct Graph {
    declared: &'static [State],
    pub states: Vec<u8>,
    pub edges: Vec<&'static Edge>,
}

impl Graph {
    pub fn of(sim: &dyn Sim, role: u8) -> Graph {
        Graph::new(&sim.info().roles[usize::from(role)].diagram, sim.transitions(role))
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
