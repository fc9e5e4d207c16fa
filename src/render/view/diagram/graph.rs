//! The part of a role's state diagram that the settings of a run allow.

use kernel::action::{Action, Timed};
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
        // The parameters cannot rule out a transition of a lone node, if an input can remove the others.
        let declaration = Declaration::in_document(sim.info().doc);
        let needs_lone_node = |edge: &Edge| {
            let mut lines =
                declaration.lines("alone").filter_map(|line| line.split_once(" after "));
            let Some((_, input)) = lines.find(|(label, _)| *label == edge.label) else {
                return false;
            };
            let is_it = |timed: &Timed| matches!(&timed.action, Action::Input(_, text) if text.starts_with(input));
            !sim.actions().iter().any(is_it)
        };
        let mut edges = sim.transitions(role);
        if sim.roles().iter().filter(|other| **other == role).count() > 1 {
            edges.retain(|edge| !needs_lone_node(edge));
        }
        Graph::new(&sim.info().roles[usize::from(role)].diagram, edges)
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
