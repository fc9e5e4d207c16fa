//! Which sides of a partition count as cut off, and what they are called.
//!
//! To a run, the sides of a partition are alike. To a reader, one is the system, which we call the *main side*, and the others
//! are cut off from it. Every picture and sentence asks [`Sides::main`], which takes the first answer that there is:
//!
//! 1. The scenario says so, because something was dragged away or named after `isolate`.
//! 2. In a design, it is the side of the users.
//! 3. It is the side with the most nodes.
//!
//! This changes no record, so a run carries it in its [`Labels`](crate::labels::Labels).

use std::cmp::Reverse;

use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use kernel::time::Time;

use crate::language::Group;

/// What a scenario says about the sides of its partitions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sides {
    /// The index of the main side, by the time of its partition, where that is not the usual one.
    pub stated: Vec<(Time, usize)>,
    /// The loads of a design.
    pub users: Vec<NodeId>,
    /// The blocks, zones and regions of a design. Of two with the same nodes, the first gives them their name.
    pub groups: Vec<Group>,
}

impl Sides {
    /// The index of the main side of the partition that begins at a time.
    pub fn main(&self, at: Time, sides: &[Vec<NodeId>]) -> usize {
        self.stated_at(at).filter(|index| *index < sides.len()).unwrap_or_else(|| self.usual(sides))
    }

    pub fn stated_at(&self, at: Time) -> Option<usize> {
        self.stated.iter().find(|(time, _)| *time == at).map(|(_, index)| *index)
    }

    /// The main side if the scenario does not say. Of equal sides, the one with the latest role is cut off, like the far end of a link.
    pub fn usual(&self, sides: &[Vec<NodeId>]) -> usize {
        let rank = |index: &usize| {
            let side = &sides[*index];
            (self.weight(side), Reverse(side.iter().max()))
        };
        (0..sides.len()).max_by_key(rank).unwrap_or(0)
    }

    /// Whether more than a tie has decided the main side.
    pub fn is_clear(&self, at: Time, sides: &[Vec<NodeId>]) -> bool {
        let heaviest = sides.iter().map(|side| self.weight(side)).max();
        let rivals = sides.iter().filter(|side| Some(self.weight(side)) == heaviest);
        self.stated_at(at).is_some() || rivals.count() == 1
    }

    fn weight(&self, side: &[NodeId]) -> (bool, usize) {
        (self.users.iter().any(|user| side.contains(user)), side.len())
    }

    /// The nodes of all sides but the main one. The last side comes first, because a drag adds its side at the end.
    pub fn cut_off(&self, at: Time, sides: &[Vec<NodeId>]) -> Vec<NodeId> {
        let main = self.main(at, sides);
        let others = sides.iter().enumerate().rev().filter(|(index, _)| *index != main);
        others.flat_map(|(_, side)| side).copied().collect()
    }

    /// The names of some nodes, or of the largest groups that they form, in the order of their first nodes.
    pub fn terms(&self, nodes: &[NodeId], names: &Names) -> Vec<String> {
        let mut left = nodes.to_vec();
        let mut terms: Vec<(NodeId, String)> = Vec::new();
        loop {
            let is_whole = |group: &&Group| group.nodes.iter().all(|node| left.contains(node));
            let whole = self.groups.iter().rev().filter(is_whole);
            let Some(group) = whole.max_by_key(|group| group.nodes.len()) else { break };
            left.retain(|node| !group.nodes.contains(node));
            terms.push((group.nodes[0], format!("{} {}", group.kind, group.name).trim().into()));
        }
        terms.extend(left.into_iter().map(|node| (node, names.of(node).into())));
        by_key(&mut terms, |(first, _)| first.0.into());
        terms.into_iter().map(|(_, term)| term).collect()
    }
}

/// The main side after some nodes have moved: the one with what was left of the main side `before`, if there was a partition.
pub fn left_behind(
    before: Option<&[NodeId]>,
    moved: &[NodeId],
    after: &[Vec<NodeId>],
) -> Option<usize> {
    let has_stayed =
        |node: &NodeId| before.is_none_or(|main| main.contains(node)) && !moved.contains(node);
    after.iter().position(|side| side.iter().any(has_stayed))
}
