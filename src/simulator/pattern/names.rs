//! The names of a pattern's nodes: the letter of their role, and a number.

use kernel::ids::{Names, NodeId};

use crate::declare::Role;

/// The name of a node, if there are so many nodes of each role; `?` if it does not exist.
pub fn name(roles: &[Role], counts: &[u16], node: NodeId) -> String {
    let mut number = node.0;
    for (role, count) in roles.iter().zip(counts) {
        match number.checked_sub(*count) {
            None => return numbered(role, *count, number),
            Some(rest) => number = rest,
        }
    }
    "?".into()
}

/// The names of all nodes: role by role, numbered within each role.
#[inline(never)]
pub fn names(roles: &[Role], counts: &[u16]) -> Names {
    let mut names = Vec::new();
    for (role, count) in roles.iter().zip(counts) {
        names.extend((0..*count).map(|number| numbered(role, *count, number).into()));
    }
    Names(names)
}

/// The name of one of `count` nodes with a role.
fn numbered(role: &Role, count: u16, number: u16) -> String {
    if count == 1 && role.prefix.len() > 1 {
        return role.prefix.into();
    }
    format!("{}{number}", role.prefix)
}
