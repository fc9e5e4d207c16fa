//! Keys and their owners: on a hash ring, or in a row for each owner. Bars beside them compare shares.

use kernel::ids::NodeId;

use super::{Chip, Hue};

/// Keys and their owners.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Ring {
    /// The nodes that can own keys.
    pub owners: Vec<Owner>,
    /// The virtual nodes, in order of position. Without any, each owner has a row.
    pub points: Vec<VirtualNode>,
    /// The keys. One that is at two owners is listed twice.
    pub keys: Vec<Key>,
    /// Groups of bars, each with a heading. If room is short, the first stay.
    pub bars: Vec<(String, Vec<Bar>)>,
    /// What matters most, in a few words.
    pub result: Option<Chip>,
}

/// A node that can own keys.
#[derive(Clone, Debug, PartialEq)]
pub struct Owner {
    /// The node.
    pub node: NodeId,
    /// Its name.
    pub label: String,
    /// The colour of its arcs.
    pub hue: Hue,
}

/// A position on the ring, which owns the arc before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VirtualNode {
    /// The position; the ring is 2³² around.
    pub at: u32,
    /// The index of its owner.
    pub owner: usize,
    /// Whether its arc has changed hands.
    pub has_moved: bool,
    /// Whether it was removed, so that it only marks where a moved arc ends.
    pub is_gone: bool,
}

/// A key.
#[derive(Clone, Debug, PartialEq)]
pub struct Key {
    /// Its position on the ring.
    pub at: u32,
    /// The index of its owner.
    pub owner: usize,
    /// Its name, of one or two characters, and its style.
    pub chip: Chip,
}

/// A share.
#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    /// What has it.
    pub label: String,
    /// Its size, in percent.
    pub percent: u32,
    /// Its colour.
    pub hue: Hue,
}
