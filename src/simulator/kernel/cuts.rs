//! The partition and the cut links.

use crate::action::Link;
use crate::ids::NodeId;
use crate::time::Time;
use crate::vec_map::VecMap;

/// The current partition and cuts.
#[derive(Clone, Debug)]
pub struct Cuts {
    groups: Vec<Vec<NodeId>>,
    since: Time,
    /// The group of each node, or [`ALL_SIDES`].
    group_of: Vec<u16>,
    cut: VecMap<(NodeId, NodeId), Time>,
    /// The links between groups that were healed one by one.
    healed: VecMap<(NodeId, NodeId), ()>,
}

/// The value for nodes in no group, which reach all groups.
const ALL_SIDES: u16 = u16::MAX;

impl Cuts {
    /// No partition and no cuts.
    pub fn none(nodes: usize) -> Cuts {
        Cuts {
            groups: Vec::new(),
            since: Time::ZERO,
            group_of: vec![ALL_SIDES; nodes],
            cut: VecMap::default(),
            healed: VecMap::default(),
        }
    }

    /// Whether a directed link loses all messages.
    #[inline]
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        !self.is_none() && (self.separates(from, to) || self.cuts(from, to))
    }

    /// Whether a directed link is cut individually.
    #[inline]
    pub fn cuts(&self, from: NodeId, to: NodeId) -> bool {
        !self.cut.is_empty() && self.cut.get(&(from, to)).is_some()
    }

    /// Whether the partition separates two nodes.
    #[inline]
    fn separates(&self, from: NodeId, to: NodeId) -> bool {
        let (a, b) = (self.group_of[from.index()], self.group_of[to.index()]);
        a != b && a != ALL_SIDES && b != ALL_SIDES && self.healed.get(&(from, to)).is_none()
    }

    /// Starts a partition, and replaces any earlier one.
    pub fn partition(&mut self, groups: &[Vec<NodeId>], now: Time) {
        self.group_of.fill(ALL_SIDES);
        for (group, nodes) in groups.iter().enumerate() {
            for node in nodes {
                self.group_of[node.index()] = group as u16;
            }
        }
        self.groups = groups.to_vec();
        self.healed = VecMap::default();
        self.since = now;
    }

    /// Cuts links.
    pub fn cut(&mut self, links: &[Link], now: Time) {
        for direction in links.iter().flat_map(|link| link.directions()) {
            self.cut.get_or_insert_with(direction, || now);
        }
    }

    /// Heals a link, also if a partition separates its ends. With its last link, the partition ends.
    pub fn heal(&mut self, link: Link) {
        for (from, to) in link.directions() {
            self.cut.remove(&(from, to));
            if self.separates(from, to) {
                self.healed.insert((from, to), ());
            }
        }
        let sizes = self.groups.iter().map(Vec::len);
        let nodes: usize = sizes.clone().sum();
        let within_groups: usize = sizes.map(|size| size * size).sum();
        if self.healed.len() == nodes * nodes - within_groups {
            self.partition(&[], self.since);
        }
    }

    /// Ends the partition and all cuts.
    pub fn heal_all(&mut self) {
        *self = Cuts::none(self.group_of.len());
    }

    /// Whether all nodes can reach each other.
    pub fn is_none(&self) -> bool {
        self.groups.is_empty() && self.cut.is_empty()
    }

    /// The groups of the partition, and the time at which it began.
    pub fn groups(&self) -> (&[Vec<NodeId>], Time) {
        (&self.groups, self.since)
    }

    /// The links that work although the partition separates their ends.
    pub fn healed(&self) -> impl Iterator<Item = (NodeId, NodeId)> {
        self.healed.iter().map(|(way, ())| *way)
    }

    /// The links that are cut individually, with the time of each cut.
    pub fn links(&self) -> impl Iterator<Item = (NodeId, NodeId, Time)> {
        self.cut.iter().map(|((from, to), since)| (*from, *to, *since))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const N: [NodeId; 4] = [NodeId(0), NodeId(1), NodeId(2), NodeId(3)];

    #[test]
    fn a_partition_only_affects_nodes_in_its_groups() {
        let mut cuts = Cuts::none(4);
        cuts.partition(&[vec![N[0]], vec![N[1], N[2]]], Time(5));
        assert!(cuts.blocks(N[0], N[1]) && cuts.blocks(N[2], N[0]));
        assert!(!cuts.blocks(N[1], N[2]));
        assert!(!cuts.blocks(N[3], N[0]) && !cuts.blocks(N[1], N[3]));
        cuts.partition(&[vec![N[1]], vec![N[2]]], Time(6));
        assert!(!cuts.blocks(N[0], N[1]) && cuts.blocks(N[1], N[2]));
    }

    #[test]
    fn a_link_can_heal_alone_under_a_partition_until_the_next_one() {
        let mut cuts = Cuts::none(4);
        let groups = [vec![N[0], N[1]], vec![N[2], N[3]]];
        cuts.partition(&groups, Time(5));
        cuts.heal(Link { from: N[0], to: N[2], both: true });
        assert!(!cuts.blocks(N[0], N[2]) && !cuts.blocks(N[2], N[0]) && cuts.blocks(N[0], N[3]));
        cuts.cut(&[Link { from: N[0], to: N[2], both: false }], Time(6));
        assert!(cuts.blocks(N[0], N[2]) && !cuts.blocks(N[2], N[0]));
        cuts.partition(&groups, Time(7));
        assert!(cuts.blocks(N[2], N[0]));
        for (from, to) in [(0, 2), (0, 3), (1, 2), (1, 3)] {
            assert!(!cuts.is_none());
            cuts.heal(Link { from: N[from], to: N[to], both: true });
        }
        assert!(cuts.is_none());
    }

    #[test]
    fn a_cut_can_go_one_way_and_heal_alone() {
        let mut cuts = Cuts::none(4);
        let one_way = Link { from: N[0], to: N[1], both: false };
        let both = Link { from: N[2], to: N[3], both: true };
        cuts.cut(&[one_way, both], Time(5));
        assert!(cuts.blocks(N[0], N[1]) && !cuts.blocks(N[1], N[0]));
        assert!(cuts.blocks(N[2], N[3]) && cuts.blocks(N[3], N[2]));
        cuts.heal(one_way);
        assert!(!cuts.blocks(N[0], N[1]) && cuts.blocks(N[3], N[2]));
        cuts.heal_all();
        assert_eq!(cuts.links().count(), 0);
    }
}
