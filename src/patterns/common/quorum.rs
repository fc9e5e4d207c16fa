//! Majorities, sets of nodes that have agreed to something, and whether faults leave a quorum.

use super::logs::talk;
use kernel::ids::NodeId;
use pattern::Pattern;
use pattern::clients::Testimony;
use pattern::declare::Cluster;

/// The smallest number of nodes for which any two sets have a common node.
pub const fn majority(nodes: u16) -> u16 {
    nodes / 2 + 1
}

/// A set of nodes with numbers below 64, with one bit for each. Duplicated answers count once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct NodeSet(u64);

impl NodeSet {
    /// How many nodes there can be.
    pub const MAX: u16 = 64;

    /// One node.
    pub fn of(node: NodeId) -> NodeSet {
        NodeSet(bit(node))
    }

    /// Adds a node.
    pub fn insert(&mut self, node: NodeId) {
        self.0 |= bit(node);
    }

    /// Removes a node.
    pub fn remove(&mut self, node: NodeId) {
        self.0 &= !bit(node);
    }

    /// Whether the node is one of them.
    pub fn contains(self, node: NodeId) -> bool {
        self.0 & bit(node) != 0
    }

    /// How many there are.
    pub fn len(self) -> u16 {
        self.0.count_ones() as u16
    }

    /// Whether there are none.
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The union of two sets.
    pub fn or(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 | other.0)
    }

    /// The intersection of two sets.
    pub fn and(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 & other.0)
    }

    /// The nodes that are not in the other set.
    pub fn without(self, other: NodeSet) -> NodeSet {
        NodeSet(self.0 & !other.0)
    }

    /// The nodes, in order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        let mut left = self.0;
        std::iter::from_fn(move || {
            let next = NodeId(left.trailing_zeros() as u16);
            // This clears the lowest bit, and ends the iteration if there is none.
            left &= left.checked_sub(1)?;
            Some(next)
        })
    }

    /// All sets of these nodes but the empty one, beginning with the whole set.
    pub fn subsets(self) -> impl Iterator<Item = NodeSet> {
        // Counting down within the bits of the set visits each subset once.
        let next = move |set: &NodeSet| set.0.checked_sub(1).map(|bits| NodeSet(bits & self.0));
        std::iter::successors(Some(self), next).filter(|set| !set.is_empty())
    }
}

impl FromIterator<NodeId> for NodeSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(nodes: I) -> NodeSet {
        nodes.into_iter().fold(NodeSet::default(), |set, node| set.or(NodeSet::of(node)))
    }
}

/// The bit of a node; 0 if it cannot be in a set.
fn bit(node: NodeId) -> u64 {
    1u64.checked_shl(node.0.into()).unwrap_or_default()
}

/// The nodes with numbers below `count`.
pub fn first(count: u16) -> NodeSet {
    (0..count).map(NodeId).collect()
}

/// The servers that a node exchanges messages with, however slowly. A running server is among its own.
pub fn reached_by<P: Pattern>(cluster: &Cluster<P>, node: NodeId, servers: NodeSet) -> NodeSet {
    servers.iter().filter(|server| talk(cluster, node, *server)).collect()
}

/// Whether a client exchanges messages with at least `needed` servers.
pub fn is_reached_by<P: Pattern>(
    cluster: &Cluster<P>,
    client: NodeId,
    servers: NodeSet,
    needed: u16,
) -> bool {
    reached_by(cluster, client, servers).len() >= needed
}

/// Whether some server exchanges messages with a quorum. Its followers need not reach each other.
pub fn is_connected<P: Pattern>(
    cluster: &Cluster<P>,
    servers: NodeSet,
    is_quorum: impl Fn(NodeSet) -> bool,
) -> bool {
    servers.iter().any(|server| is_quorum(reached_by(cluster, server, servers)))
}

/// The servers that could lead, because they have healthy connections with a majority.
pub fn hubs<P: Pattern>(cluster: &Cluster<P>, servers: NodeSet) -> NodeSet {
    let reach = |hub| servers.iter().filter(|server| cluster.are_connected(hub, *server)).count();
    servers.iter().filter(|hub| reach(*hub) >= majority(servers.len()).into()).collect()
}

/// Reports to the observer, which explains the harm to clients, if no majority is running or connected.
pub fn testify_majority<P: Pattern>(
    cluster: &Cluster<P>,
    servers: NodeSet,
    testimony: &mut Testimony,
) {
    let is_majority = |group: NodeSet| group.len() >= majority(servers.len());
    let running = servers.iter().filter(|server| talk(cluster, *server, *server)).collect();
    if !is_majority(running) {
        testimony.obstacle = Some("no majority is running");
    } else if !is_connected(cluster, servers, is_majority) {
        testimony.obstacle = Some("no majority is connected");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_two_majorities_share_a_node() {
        for nodes in 1..=9u16 {
            let sets = (0..1u64 << nodes).map(NodeSet);
            let majorities: Vec<_> = sets.filter(|set| set.len() >= majority(nodes)).collect();
            let share = |a: &NodeSet| majorities.iter().all(|b| !a.and(*b).is_empty());
            assert!(majorities.iter().all(share), "{nodes}");
            // One fewer would not do.
            assert!(2 * (majority(nodes) - 1) <= nodes);
        }
    }

    #[test]
    fn subsets_have_only_nodes_of_the_set() {
        assert!(NodeSet(0b1010).subsets().eq([0b1010, 0b1000, 0b0010].map(NodeSet)));
        assert_eq!(NodeSet(0).subsets().count(), 0);
    }

    #[test]
    fn a_set_counts_each_node_once() {
        let mut set: NodeSet = [NodeId(3), NodeId(0), NodeId(3)].into_iter().collect();
        set.insert(NodeId(63));
        set.insert(NodeId(64));
        assert_eq!(set.iter().collect::<Vec<_>>(), [NodeId(0), NodeId(3), NodeId(63)]);
        assert_eq!(set.without(NodeSet::of(NodeId(3))).len(), 2);
        assert!(set.contains(NodeId(0)) && !set.contains(NodeId(64)));
    }
}
