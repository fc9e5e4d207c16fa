//! Anti-entropy: replicas ask each other regularly for what they lack, so that lost messages do no harm.
//!
//! After A. Demers et al., *Epidemic Algorithms for Replicated Database Maintenance* (PODC 1987). A replica
//! sends its [version vector](super::versions) to a [`partner`], which answers with the operations that the
//! vector does not count.

use super::versions::VersionVector;
use kernel::ids::NodeId;
use kernel::vec_map::VecMap;
use pattern::macros::states;
use pattern::view::collect;
use pattern::{Cx, Pattern};

/// The next node of the same role to ask, one after the other; `None` if there is none. The paper chooses at
/// random, which takes no longer on average, but has no limit.
pub fn partner<P: Pattern>(round: &mut u16, cx: &Cx<P>) -> Option<NodeId> {
    let nodes = || cx.nodes(cx.role());
    let count = nodes().count() as u16;
    // `round` is the partner's distance from this node. It cycles from 1 to `count - 1`, and so skips this node.
    *round = *round % (count - 1).max(1) + 1;
    nodes().nth(((cx.index() + *round) % count).into()).filter(|partner| *partner != cx.me())
}

states! {
    /// What a replica knows of the others.
    pub enum State {
        /// The others have all its changes.
        Shared: Good at (25, 50);
        /// Some of the others may be missing one of its changes.
        Ahead: Trying at (75, 50);
    }
    moves {
        Shared -> Ahead: "change"; Ahead -> Shared: "all have it";
    }
}

/// How many changes of a replica each of the others has, as far as it has heard.
#[derive(Clone, Debug, Default, Hash)]
pub struct Shared(VecMap<NodeId, u32>);

impl Shared {
    /// Another replica has said how many it has. What it said may come in any order.
    pub fn hear(&mut self, from: NodeId, count: u32) {
        let known = self.0.get_or_insert_with(from, || 0);
        *known = count.max(*known);
    }

    /// Whether some of the others may lack one of the `own` changes of this replica.
    pub fn state<P: Pattern>(&self, own: u32, cx: &Cx<P>) -> State {
        let is_ahead = cx.peers().any(|peer| self.0.get(&peer).copied().unwrap_or_default() < own);
        if is_ahead { State::Ahead } else { State::Shared }
    }
}

/// The number of an operation among those of its node, beginning with 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct OperationId {
    /// The node that executed it first.
    pub node: NodeId,
    /// Its number.
    pub number: u32,
}

/// An operation of any replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation<T> {
    /// Its number.
    pub id: OperationId,
    /// What it does.
    pub what: T,
}

/// The operations that a replica has, in the order in which it got them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operations<T> {
    all: Vec<Operation<T>>,
    /// How many operations of each node it has without a gap.
    vector: VersionVector,
    /// The operations that came after a gap, which the vector does not count.
    after_gap: VecMap<OperationId, ()>,
}

impl<T> Default for Operations<T> {
    fn default() -> Operations<T> {
        Operations {
            all: Vec::new(),
            vector: VersionVector::default(),
            after_gap: VecMap::default(),
        }
    }
}

impl<T: Clone> Operations<T> {
    /// Adds a new operation of this node, which other replicas have to get.
    pub fn execute(&mut self, node: NodeId, what: T) -> Operation<T> {
        let id = OperationId { node, number: self.vector.increment(node) };
        let operation = Operation { id, what };
        self.all.push(operation.clone());
        operation
    }

    /// Adds an operation of another replica; false if it is there already.
    pub fn add(&mut self, operation: Operation<T>) -> bool {
        let OperationId { node, .. } = operation.id;
        if self.has(operation.id) {
            return false;
        }
        self.after_gap.insert(operation.id, ());
        self.all.push(operation);

        // The vector takes over the node's operations as far as they follow without a gap.
        let next = |vector: &VersionVector| OperationId { node, number: vector.get(node) + 1 };
        while self.after_gap.remove(&next(&self.vector)).is_some() {
            self.vector.increment(node);
        }
        true
    }

    /// Whether it has an operation.
    pub fn has(&self, id: OperationId) -> bool {
        id.number <= self.vector.get(id.node) || self.after_gap.get(&id).is_some()
    }

    /// What another replica lacks, which has sent its vector.
    pub fn missing(&self, vector: &VersionVector) -> Vec<Operation<T>> {
        let lacks = |id: OperationId| id.number > vector.get(id.node);
        let after_gap = self.after_gap.iter().filter(|(id, _)| lacks(*id)).count();
        let count = self.vector.count_beyond(vector) + after_gap;

        // They are mostly the latest ones, so the search begins at the end, and stops when it has them all.
        let latest_first = self.all.iter().rev().filter(|own| lacks(own.id));
        let mut missing = collect(latest_first.take(count).cloned());
        missing.reverse();
        missing
    }

    /// How many operations of each node it has without a gap.
    pub fn vector(&self) -> &VersionVector {
        &self.vector
    }

    /// All operations.
    pub fn all(&self) -> &[Operation<T>] {
        &self.all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replicas_that_exchange_what_is_missing_have_the_same_operations() {
        let (mut one, mut other) = (Operations::default(), Operations::default());
        one.execute(NodeId(0), 'a');
        one.execute(NodeId(0), 'b');
        other.execute(NodeId(1), 'c');
        let missing = one.missing(other.vector());
        assert_eq!(missing.iter().map(|it| it.what).collect::<String>(), "ab");
        for operation in missing.into_iter().rev().chain(other.missing(one.vector())) {
            other.add(operation.clone());
            one.add(operation);
        }
        assert_eq!(one.vector(), other.vector());
        assert_eq!((one.all().len(), other.all().len()), (3, 3));
        assert!(one.missing(other.vector()).is_empty());
    }

    #[test]
    fn an_operation_is_added_once_and_a_gap_is_not_counted() {
        let mut source = Operations::default();
        let [first, second] = ['a', 'b'].map(|it| source.execute(NodeId(0), it));
        let mut replica = Operations::default();
        assert!(replica.add(second.clone()));
        assert!(!replica.add(second.clone()));
        assert!(replica.has(second.id) && !replica.has(first.id));
        // The first one is missing, and the second is sent again with it.
        assert_eq!(replica.vector().get(NodeId(0)), 0);
        assert_eq!(source.missing(replica.vector()), [first.clone(), second]);
        assert!(replica.add(first));
        assert_eq!(replica.vector(), source.vector());
    }
}
