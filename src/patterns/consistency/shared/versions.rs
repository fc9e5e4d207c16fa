//! Vectors of counters that tell which events came before which, and which nobody put in an order.
//!
//! A vector has a counter for each node. As a *vector clock* it belongs to an event, and counts the
//! events of each node that came before it (C. Fidge 1988, F. Mattern 1989). As a *version vector* it
//! belongs to a version of some data, and counts the writes that it contains (D. Parker et al. 1983).
//! Both are compared in the same way: if neither of two vectors covers the other one, the events were
//! concurrent, and the versions are in conflict.

use std::cmp::Ordering;

use kernel::ids::NodeId;
use kernel::vec_map::VecMap;
use pattern::view::join;

/// A counter for each node; those that are missing are 0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VersionVector(VecMap<NodeId, u32>);

impl VersionVector {
    /// The counter of a node.
    pub fn get(&self, node: NodeId) -> u32 {
        self.0.get(&node).copied().unwrap_or_default()
    }

    /// Counts another event of a node, and returns its number, which begins with 1.
    pub fn increment(&mut self, node: NodeId) -> u32 {
        let count = self.0.get_or_insert_with(node, || 0);
        *count += 1;
        *count
    }

    /// Takes over what the other vector counts.
    pub fn merge(&mut self, other: &VersionVector) {
        for (node, theirs) in other.iter() {
            let own = self.0.get_or_insert_with(node, || 0);
            *own = theirs.max(*own);
        }
    }

    /// Whether it counts everything that the other one counts.
    pub fn covers(&self, other: &VersionVector) -> bool {
        other.iter().all(|(node, theirs)| theirs <= self.get(node))
    }

    /// How many events it counts that the other one does not.
    pub(crate) fn count_beyond(&self, other: &VersionVector) -> usize {
        self.iter().map(|(node, own)| own.saturating_sub(other.get(node)) as usize).sum()
    }

    /// The nodes with their counters, in order.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, u32)> {
        self.0.iter().copied()
    }

    /// What it counts, with the names of the nodes: `n0:2 n1:1`.
    pub fn in_words(&self, name: &dyn Fn(NodeId) -> String) -> String {
        match self.0.is_empty() {
            true => "nothing".into(),
            false => join(self.iter().map(|(node, count)| format!("{}:{count}", name(node))), " "),
        }
    }
}

/// `None` says that they are concurrent.
impl PartialOrd for VersionVector {
    fn partial_cmp(&self, other: &VersionVector) -> Option<Ordering> {
        match (self.covers(other), other.covers(self)) {
            (true, true) => Some(Ordering::Equal),
            (true, false) => Some(Ordering::Greater),
            (false, true) => Some(Ordering::Less),
            (false, false) => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A vector after these events.
    fn after(events: &[u16]) -> VersionVector {
        let mut vector = VersionVector::default();
        for node in events {
            vector.increment(NodeId(*node));
        }
        vector
    }

    #[test]
    fn vectors_are_in_the_order_of_their_events_or_in_none() {
        let (first, second) = (after(&[0]), after(&[0, 1]));
        assert_eq!(first.partial_cmp(&second), Some(Ordering::Less));
        assert_eq!(second.partial_cmp(&first), Some(Ordering::Greater));
        assert_eq!(after(&[0, 1]).partial_cmp(&after(&[1, 0])), Some(Ordering::Equal));
        assert_eq!(after(&[0, 0]).partial_cmp(&second), None);
        assert!(after(&[]) < first);
    }

    #[test]
    fn a_merged_vector_is_the_least_that_covers_both() {
        let (one, other) = (after(&[0, 0, 2]), after(&[0, 1, 2, 2]));
        let mut merged = one.clone();
        merged.merge(&other);
        assert_eq!(merged, after(&[0, 0, 1, 2, 2]));
        // It does not matter which is merged into which, or how often.
        let mut reverse = other.clone();
        reverse.merge(&one);
        reverse.merge(&one);
        assert_eq!(reverse, merged);
    }

    #[test]
    fn each_event_has_the_next_number_of_its_node() {
        let mut vector = after(&[3]);
        assert_eq!((vector.increment(NodeId(3)), vector.increment(NodeId(1))), (2, 1));
        assert_eq!((vector.get(NodeId(3)), vector.get(NodeId(0))), (2, 0));
        assert_eq!(vector.iter().collect::<Vec<_>>(), [(NodeId(1), 1), (NodeId(3), 2)]);
        assert_eq!(vector.in_words(&|node| format!("n{}", node.0)), "n1:1 n3:2");
    }
}
