//! A few boxes with labelled arrows between them: transactions and their dependencies, or who waits for whom.

use kernel::ids::NodeId;

use super::Chip;

/// A directed graph.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Graph {
    /// The boxes, which are placed clockwise. With more than four, arrows should join only neighbours.
    pub vertices: Vec<Vertex>,
    /// The arrows, at most one from a box to another.
    pub arrows: Vec<Arrow>,
    /// What follows from it, in a few words.
    pub result: Option<Chip>,
}

/// A box.
#[derive(Clone, Debug, PartialEq)]
pub struct Vertex {
    /// What tells it from the others.
    pub key: u32,
    /// The node that it belongs to.
    pub node: NodeId,
    /// Its title and its style.
    pub chip: Chip,
    /// The lines below the title. If room is short, the last ones stay.
    pub lines: Vec<String>,
}

/// An arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The key of the box at its tail.
    pub from: u32,
    /// The key of the box at its head.
    pub to: u32,
    /// Its label and its colour, and whether it is dashed.
    pub chip: Chip,
}
