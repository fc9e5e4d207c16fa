//! Two Merkle trees side by side, as their nodes compare them.

use kernel::ids::NodeId;

use super::Chip;

/// Two complete binary trees over the same ranges.
#[derive(Clone, Debug, PartialEq)]
pub struct HashTrees {
    /// The left one and the right one.
    pub trees: [HashTree; 2],
    /// The name of each leaf's range.
    pub ranges: Vec<String>,
    /// What follows from them.
    pub result: Option<Chip>,
}

/// The tree of one node.
#[derive(Clone, Debug, PartialEq)]
pub struct HashTree {
    /// The node.
    pub node: NodeId,
    /// Its name.
    pub label: String,
    /// The hashes, level by level from the root. The solid ones are those that differ.
    pub hashes: Vec<Chip>,
}
