//! The layout of the stage: the positions of nodes, groups and partition lines.
//!
//! [`planner`] gives each node a home, which follows from the topology: servers are on a ring, clockwise from the top,
//! with the clients on or beside it; other patterns use [`tiers`]. A partition leaves them there. [`places`] moves the
//! nodes that the user has dropped, and draws cracks between the sides.

mod candidates;
pub mod formation;
mod measures;
pub mod node_group;
pub mod partition_line;
pub mod places;
pub mod planner;
pub mod star;
mod territory;
pub mod tier_shapes;
pub mod tiers;
pub(crate) mod tint;

use super::geometry::{Point, Rect};
use formation::{Measures, NodeShape};
use kernel::ids::NodeId;
use node_group::NodeGroup;
use partition_line::{LABEL, PartitionLine};
use pattern::adjacency::Adjacency;
use pattern::declare::Info;
use pattern::labels::Labels;
use pattern::sides::left_behind;
use places::{arranged, cracked};
use planner::Planner;
use run::frame::{Frame, main_side};
use scenario::Scenario;

/// The layout at rest, or while something is being dragged.
#[derive(Clone, Debug, PartialEq)]
pub struct Layout {
    /// The stage's width and height.
    pub size: (f64, f64),
    /// The sizes of the drawing.
    pub measures: Measures,
    /// The shape of each node.
    pub builds: Vec<NodeShape>,
    /// The links.
    pub adjacency: Adjacency,
    /// The centres of all nodes, by id. A hidden member of a node group has a position in the
    /// group's box.
    pub nodes: Vec<Point>,
    /// The node groups, whose members are not all drawn individually.
    pub node_groups: Vec<NodeGroup>,
    /// The nodes that are drawn individually, in order.
    pub drawn: Vec<NodeId>,
    /// For each node the index of the node group that hides it.
    pub hidden_in: Vec<Option<u16>>,
    /// The groups of the partition; empty if there is none.
    pub groups: Vec<Vec<NodeId>>,
    /// The group of each node, by index; `None` if it reaches all groups.
    pub sides: Vec<Option<u16>>,
    /// The areas of the groups, in the same order. They are not drawn, and may overlap.
    pub islands: Vec<Island>,
    /// The index of the group from which the others are cut off; 0 if there are no islands.
    pub main_side: usize,
    /// The lines between the groups.
    pub faults: Vec<PartitionLine>,
    /// The area for the homes of nodes: the stage without its margins.
    pub bounds: Rect,
}

/// The area of a group of connected nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct Island {
    /// The corners of its outline.
    pub outline: Vec<Point>,
    /// Its centre.
    pub centre: Point,
}

/// With more groups than this, a partition has no cracks, and only the links show it.
const SIDES_MAX: usize = 16;

/// The maximum number of nodes for which there may be space for labels.
const LABELLED: usize = 100;

/// Something that can be dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DragTarget {
    /// A node.
    Node(NodeId),
    /// A node group with all its members, by its index.
    NodeGroup(usize),
}

impl Layout {
    /// The layout at rest, without labels. `roles` has the role of each node; `groups` is the current
    /// partition.
    pub fn of(info: &Info, roles: &[u8], groups: &[Vec<NodeId>], size: (f64, f64)) -> Layout {
        Layout::labelled(info, &Labels::default(), roles, groups, size)
    }

    /// The same layout with labels.
    pub fn labelled(
        info: &Info,
        labels: &Labels,
        roles: &[u8],
        groups: &[Vec<NodeId>],
        size: (f64, f64),
    ) -> Layout {
        let main = labels.sides.usual(groups);
        arranged(&at_home(info, labels, roles, groups, size, &[]), groups, main, &[])
    }

    /// The layout while something is dragged to a point. `groups` is the partition that dropping it
    /// there would create. Other nodes do not move.
    pub fn held(&self, groups: &[Vec<NodeId>], grip: DragTarget, at: Point) -> Layout {
        let mut layout = self.clone();
        layout.carry(grip, at);
        layout.groups = groups.to_vec();
        layout.sides = sides(groups, self.nodes.len());
        let before = self.groups.get(self.main_side).map(Vec::as_slice);
        cracked(layout, left_behind(before, &self.moved(grip), groups))
    }

    /// The layout during an animation: everything is at a share of the way from its previous
    /// position.
    pub fn on_the_way(&self, before: &Layout, share: f64) -> Layout {
        let mut layout = self.clone();
        for (position, from) in layout.nodes.iter_mut().zip(&before.nodes) {
            *position = from.towards(*position, share);
        }
        for node_group in &mut layout.node_groups {
            let representative = node_group.members.first();
            // The node was hidden in another box, or leaves one.
            let from = before
                .node_groups
                .iter()
                .find(|it| representative.is_some_and(|id| it.members.contains(id)));
            if let Some(from) = from {
                let way = from.area.centre() - node_group.area.centre();
                node_group.area = node_group.area.moved(way * (1.0 - share));
            }
        }
        layout
    }

    /// The area of the label of the partition lines. Only the first has one, because all heal together.
    pub fn fault_label(&self) -> Option<Rect> {
        self.faults.first().map(|fault| Rect::around(fault.label_at, LABEL.0, LABEL.1))
    }

    /// The nodes that are dragged.
    pub fn moved(&self, grip: DragTarget) -> Vec<NodeId> {
        match grip {
            DragTarget::Node(id) => vec![id],
            DragTarget::NodeGroup(index) => self
                .node_groups
                .get(index)
                .map_or(Vec::new(), |node_group| node_group.members.clone()),
        }
    }

    /// Moves the dragged thing to a point.
    fn carry(&mut self, grip: DragTarget, at: Point) {
        match grip {
            DragTarget::Node(id) => {
                if let Some(position) = self.nodes.get_mut(id.index()) {
                    *position = at;
                }
            }
            DragTarget::NodeGroup(index) => {
                let Some(node_group) = self.node_groups.get_mut(index) else { return };
                let way = at - node_group.area.centre();
                node_group.area = node_group.area.moved(way);
                for id in &node_group.members {
                    self.nodes[id.index()] = self.nodes[id.index()] + way;
                }
            }
        }
    }

    /// The node's centre.
    pub fn at(&self, node: NodeId) -> Point {
        self.nodes.get(node.index()).copied().unwrap_or_default()
    }

    /// The shape of the node.
    pub fn build(&self, node: NodeId) -> NodeShape {
        self.builds.get(node.index()).copied().unwrap_or(NodeShape::SERVER)
    }

    /// The area of the node's card.
    pub fn card(&self, node: NodeId) -> Rect {
        self.measures.footprint(self.at(node), self.build(node))
    }

    /// The areas of the cards of some nodes, and of the boxes that they represent.
    pub fn areas(&self, ids: &[NodeId]) -> Vec<Rect> {
        let drawn = ids.iter().filter(|id| self.node_group_of(**id).is_none());
        let is_represented =
            |group: &&NodeGroup| group.representative().is_some_and(|id| ids.contains(&id));
        let boxes = self.node_groups.iter().filter(is_represented).map(|group| group.area);
        drawn.map(|id| self.card(*id)).chain(boxes).collect()
    }

    /// The index of the node's group; `None` if it reaches all groups.
    pub fn group_of(&self, node: NodeId) -> Option<usize> {
        self.sides.get(node.index()).copied().flatten().map(usize::from)
    }

    /// Whether a partition separates the two.
    pub fn separated(&self, a: NodeId, b: NodeId) -> bool {
        matches!((self.group_of(a), self.group_of(b)), (Some(a), Some(b)) if a != b)
    }

    /// All nodes.
    pub fn ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.nodes.len() as u16).map(NodeId)
    }

    /// The node group that hides a node, if one does.
    pub fn node_group_of(&self, node: NodeId) -> Option<&NodeGroup> {
        let index = self.hidden_in.get(node.index()).copied().flatten()?;
        self.node_groups.get(usize::from(index))
    }

    /// Everything that is drawn and can have links: the nodes, and for each node group one hidden
    /// member that represents all.
    pub fn representatives(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.drawn
            .iter()
            .copied()
            .chain(self.node_groups.iter().filter_map(NodeGroup::representative))
    }

    /// All nodes that a representative stands for.
    pub fn behind(&self, representative: NodeId) -> Vec<NodeId> {
        self.node_group_of(representative)
            .map_or_else(|| vec![representative], |node_group| node_group.hidden.clone())
    }

    /// The centre of what is drawn for a node: the node itself, or the box that hides it.
    pub fn middle(&self, node: NodeId) -> Point {
        self.node_group_of(node)
            .map_or_else(|| self.at(node), |node_group| node_group.area.centre())
    }

    /// Where a line from a node leaves its card, or the box that hides it.
    pub fn edge(&self, node: NodeId, from: Point, to: Point) -> Point {
        let area = match self.node_group_of(node) {
            None => self.card(node),
            Some(node_group) => node_group.area,
        };
        area.grown(2.0).exit(from, to)
    }
}

/// The layout of a frame of a scenario's run, with the places of its dropped nodes.
pub fn of_frame(scenario: &Scenario, info: &Info, frame: &Frame, size: (f64, f64)) -> Layout {
    let roles: Vec<u8> = frame.nodes.iter().map(|node| node.role).collect();
    let preferred =
        node_group::examples(frame, &node_group::grouped_roles(info, &roles, size), None);
    let home = at_home(info, &frame.labels, &roles, &frame.partition, size, &preferred);
    arranged(&home, &frame.partition, main_side(frame), &scenario::places::at(scenario, frame))
}

/// The homes of all nodes. The partition matters only if it divides a box, whose parts then need room.
pub fn at_home(
    info: &Info,
    labels: &Labels,
    roles: &[u8],
    groups: &[Vec<NodeId>],
    size: (f64, f64),
    preferred: &[NodeId],
) -> Layout {
    let sides = sides(groups, roles.len());
    let is_divided = |grouped: &u8| {
        let mut members = roles.iter().zip(&sides).filter(|(role, _)| *role == grouped);
        members.next().is_some_and(|first| members.any(|other| other != first))
    };
    let divides_box = node_group::grouped_roles(info, roles, size).iter().any(is_divided);
    let groups = if divides_box && groups.len() <= SIDES_MAX { groups } else { &[] };

    // Thousands of nodes are drawn as groups, which need no labels.
    let labels = if roles.len() > LABELLED { &Labels::default() } else { labels };
    let plan = |labels: &Labels| Planner::new(info, labels, roles, groups, size, preferred);
    // On a very small stage, states are more important than labels.
    plan(labels).fitted().unwrap_or_else(|| plan(&Labels::default()).layout())
}

/// The group of each node, by index.
pub(super) fn sides(groups: &[Vec<NodeId>], nodes: usize) -> Vec<Option<u16>> {
    let mut sides = vec![None; nodes];
    for (group, members) in groups.iter().enumerate() {
        for id in members {
            if let Some(side) = sides.get_mut(id.index()) {
                *side = Some(group as u16);
            }
        }
    }
    sides
}

#[cfg(test)]
mod legibility;

#[cfg(test)]
mod crack_tests;

#[cfg(test)]
mod tests;

#[cfg(test)]
mod topology;
