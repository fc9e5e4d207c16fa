//! Decides which machines a run has.
//!
//! Roles that declare the same states and transitions share a machine, so the services of a call chain are seen together.
//! A machine is known by the first role that declares it. In all functions, `roles` has the role of each node.

use pattern::declare::{Diagram, Edge, Info};
use run::Sim;

fn is_same(a: &Diagram, b: &Diagram) -> bool {
    let parts = |edge: &Edge| (edge.from, edge.to, edge.label);
    a.states
        .iter()
        .map(|state| (state.name, state.tone))
        .eq(b.states.iter().map(|state| (state.name, state.tone)))
        && a.edges.iter().map(parts).eq(b.edges.iter().map(parts))
}

/// The roles that have the same machine as a role, with that one.
pub(super) fn sharing(info: &Info, role: u8) -> Vec<u8> {
    let diagram = |role: u8| &info.roles[usize::from(role)].diagram;
    (0..info.roles.len())
        .map(|other| other as u8)
        .filter(|other| is_same(diagram(*other), diagram(role)))
        .collect()
}

/// The machine of a role.
pub fn machine_of(info: &Info, role: u8) -> u8 {
    sharing(info, role).first().copied().unwrap_or(role)
}

/// The machines that have nodes, and transitions that the settings allow.
pub fn machines(sim: &dyn Sim) -> Vec<u8> {
    let info = sim.info();
    let is_drawn = |role: &u8| {
        machine_of(info, *role) == *role
            && node_count(info, sim.roles(), *role) > 0
            && !sim.transitions(*role).is_empty()
    };
    (0..info.roles.len() as u8).filter(is_drawn).collect()
}

/// The names of the roles whose nodes are in a machine.
pub fn names(info: &Info, roles: &[u8], machine: u8) -> Vec<&'static str> {
    let present = sharing(info, machine).into_iter().filter(|role| roles.contains(role));
    present.map(|role| info.roles[usize::from(role)].name).collect()
}

pub(super) fn node_count(info: &Info, roles: &[u8], machine: u8) -> usize {
    let members = sharing(info, machine);
    roles.iter().filter(|role| members.contains(role)).count()
}
