//! Replicas in a row, with the write quorum and the read quorum around them.

use kernel::ids::NodeId;

use super::Chip;

/// Replicas, and two sets of them.
#[derive(Clone, Debug, PartialEq)]
pub struct Quorums {
    /// The replicas, from the left. A line separates neighbours that cannot reach each other.
    pub members: Vec<Member>,
    /// The set that is labelled above the replicas, and the one that is labelled below.
    pub sets: [Option<Set>; 2],
    /// What follows from them.
    pub result: Option<Chip>,
}

/// A replica.
#[derive(Clone, Debug, PartialEq)]
pub struct Member {
    /// Its node.
    pub node: NodeId,
    /// Its name.
    pub label: String,
    /// What it stores.
    pub value: Chip,
    /// A few words below it, unless it is down or paused.
    pub remark: Option<Chip>,
}

/// The replicas that have taken part in a request.
#[derive(Clone, Debug, PartialEq)]
pub struct Set {
    /// Its members.
    pub nodes: Vec<NodeId>,
    /// Its label and its style: dashed while it is incomplete.
    pub chip: Chip,
}
