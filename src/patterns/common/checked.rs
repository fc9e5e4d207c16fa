//! Lists that grow, for checks after each event: their new part, whether those of several nodes agree, and
//! the state that the longest one leads to.

use kernel::ids::{NodeId, RecordId};
use kernel::vec_map::VecMap;

/// The number of items that have been checked.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Checked(u32);

impl Checked {
    /// The items since the last check. If the list was lost with its disk, it starts again.
    pub fn new_items<'a, T>(&mut self, list: &'a [T]) -> &'a [T] {
        let before = std::mem::replace(&mut self.0, list.len() as u32);
        list.get(before as usize..).unwrap_or_default()
    }
}

/// Lists that have to agree as far as they go, such as the decided part of a log that several nodes keep.
#[derive(Clone, Debug, Hash)]
pub struct Agreed<T> {
    /// The first item that was seen at each place, and its node.
    first: Vec<(T, NodeId)>,
    seen: VecMap<NodeId, Checked>,
}

impl<T> Default for Agreed<T> {
    fn default() -> Agreed<T> {
        Agreed { first: Vec::new(), seen: VecMap::default() }
    }
}

/// Two nodes have different items at a place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference<T> {
    /// The place, counted from 0.
    pub place: usize,
    /// The item of the node that was checked.
    pub item: T,
    /// The item that was there first, and its node.
    pub first: (T, NodeId),
}

impl<T: Clone + PartialEq> Agreed<T> {
    /// Compares the new part of a node's list with the other lists. `item` says what has to agree.
    pub fn check<U>(
        &mut self,
        node: NodeId,
        list: &[U],
        item: impl Fn(&U) -> T,
    ) -> Option<Difference<T>> {
        let new = self.seen.get_or_insert_with(node, Checked::default).new_items(list);
        for (place, item) in (list.len() - new.len()..).zip(new.iter().map(item)) {
            match self.first.get(place) {
                None => self.first.push((item, node)),
                Some((first, _)) if *first == item => {}
                Some(first) => return Some(Difference { place, item, first: first.clone() }),
            }
        }
        None
    }

    /// The first item that was seen at each place.
    pub fn items(&self) -> impl Iterator<Item = &T> {
        self.first.iter().map(|(item, _)| item)
    }
}

/// A part of a replicated state machine, as the server has it that has applied the most entries.
#[derive(Clone, Debug, Default, Hash)]
pub struct Committed<T> {
    applied: u32,
    /// The state after those entries.
    pub state: T,
    /// The record with which it got this state.
    pub since: Option<RecordId>,
}

impl<T: PartialEq> Committed<T> {
    /// A server has applied this many entries. If that changes the state, returns what was known before.
    pub fn learn(
        &mut self,
        applied: u32,
        record: RecordId,
        state: impl FnOnce() -> T,
    ) -> Option<Committed<T>> {
        if applied <= self.applied {
            return None;
        }
        self.applied = applied;
        let state = Some(state()).filter(|state| *state != self.state)?;
        Some(std::mem::replace(self, Committed { applied, state, since: Some(record) }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_agree_as_far_as_they_go() {
        let mut all = Agreed::default();
        let mut check = |node, list: &str| all.check(NodeId(node), list.as_bytes(), |it| *it);
        assert_eq!(check(0, "ab"), None);
        assert_eq!(check(1, "abc"), None);
        let first = (b'c', NodeId(1));
        assert_eq!(check(0, "abd"), Some(Difference { place: 2, item: b'd', first }));
        // The list was shortened, and grows again.
        assert_eq!(check(1, "a"), None);
        assert_eq!(check(1, "ax").map(|it| it.place), Some(1));
        assert!(all.items().eq(b"abc"));
    }

    #[test]
    fn everything_is_new_once() {
        let mut seen = Checked::default();
        assert_eq!(seen.new_items(&['a', 'b']), ['a', 'b']);
        assert_eq!(seen.new_items(&['a', 'b', 'c']), ['c']);
        assert!(seen.new_items(&['a', 'b', 'c']).is_empty());
        // The list was lost.
        assert!(seen.new_items(&['d']).is_empty());
        assert_eq!(seen.new_items(&['d', 'e']), ['e']);
    }
}
