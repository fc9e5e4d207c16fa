//! The layout of the stage: the positions of nodes, groups and partition lines.
//!
//! It follows from the topology and the partition; scenarios store no positions. [`planner`]
//! computes it. Without a partition, servers are on a ring, clockwise from the top, with the
//! clients in a row below; other patterns use [`tiers`]. With a partition, each group has an area,
//! called an island, from left to right. Nodes that reach all groups are at the bottom, below the
//! partition lines.

mod candidates;
pub mod formation;
mod measures;
pub mod node_group;
pub mod partition_line;
pub mod planner;
pub mod star;
pub mod tier_shapes;
pub mod tiers;

use super::geometry::{Point, Rect, blob, hull, mean, nearest_in, smooth};
use formation::{Measures, NodeShape};
use kernel::ids::NodeId;
use node_group::NodeGroup;
use partition_line::PartitionLine;
use pattern::adjacency::Adjacency;
use pattern::declare::Info;
use pattern::labels::Labels;
use planner::Planner;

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
    /// The groups of the partition, from left to right; empty if there is none.
    pub groups: Vec<Vec<NodeId>>,
    /// The group of each node, by index; `None` if it reaches all groups.
    pub sides: Vec<Option<u16>>,
    /// The areas of the groups, in the same order.
    pub islands: Vec<Island>,
    /// The lines between them.
    pub faults: Vec<PartitionLine>,
    /// The area for nodes and islands: the stage without its margins.
    pub bounds: Rect,
    /// The area of nodes that reach all groups of a partition; empty if there are none.
    pub common_area: Rect,
}

/// The area of a group of connected nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct Island {
    /// The corners of its outline.
    pub outline: Vec<Point>,
    /// The outline as smooth SVG path data.
    pub path: String,
    /// Its centre.
    pub centre: Point,
}

/// The free space beside a node, as x coordinates relative to its centre.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Clearance {
    /// Where it ends on the left.
    pub left: f64,
    /// Where it ends on the right.
    pub right: f64,
}

/// The maximum number of islands. With more groups, nodes are placed as without a partition, and only
/// their links show it.
const ISLANDS: usize = 16;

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
        Layout::labelled(info, &Labels::default(), roles, groups, size, &[])
    }

    /// The same layout with labels, and with certain members of node groups drawn individually if there
    /// is enough space.
    pub fn labelled(
        info: &Info,
        labels: &Labels,
        roles: &[u8],
        groups: &[Vec<NodeId>],
        size: (f64, f64),
        preferred: &[NodeId],
    ) -> Layout {
        let islands = if groups.len() > ISLANDS { &[] } else { groups };
        // Thousands of nodes are drawn as groups, which need no labels.
        let labels = if roles.len() > LABELLED { &Labels::default() } else { labels };
        let plan = |labels: &Labels| Planner::new(info, labels, roles, islands, size, preferred);
        // On a very small stage, states are more important than labels.
        let layout = plan(labels).fitted().unwrap_or_else(|| plan(&Labels::default()).layout());
        if groups.len() == islands.len() {
            return layout;
        }
        Layout { sides: sides(groups, roles.len()), groups: groups.to_vec(), ..layout }
    }

    /// The layout while something is dragged to a point. `groups` is the partition that dropping it
    /// there would create. Other nodes do not move, and the new partition line is next to the
    /// pointer.
    pub fn held(&self, groups: &[Vec<NodeId>], grip: DragTarget, at: Point) -> Layout {
        let mut layout = self.clone();
        let moved = self.moved(grip);
        layout.carry(grip, at);
        layout.groups = groups.to_vec();
        layout.sides = sides(groups, self.nodes.len());
        (layout.islands, layout.faults) = (Vec::new(), Vec::new());
        if groups.len() > ISLANDS {
            return layout;
        }
        let island = |group: &[NodeId]| self.island_held(&layout, group, &moved);
        let islands: Vec<Island> = groups.iter().map(|group| island(group)).collect();
        let staying: Vec<Vec<NodeId>> = groups
            .iter()
            .map(|group| group.iter().copied().filter(|id| !moved.contains(id)).collect())
            .filter(|group: &Vec<NodeId>| !group.is_empty())
            .collect();
        let island_outlines: Vec<Vec<Point>> =
            staying.iter().map(|group| island(group).outline).collect();
        let span = self.span();
        let mut faults = partition_lines(&island_outlines, span, self.measures.scale);
        if groups.contains(&moved) {
            let near = |group: &&Vec<NodeId>| gap(&layout.ground(group, false), at);
            let nearest = staying.iter().min_by(|a, b| near(a).total_cmp(&near(b)));
            // The line avoids logs and badges, or at least the nodes.
            let partition_line = nearest.and_then(|group| {
                [true, false].into_iter().find_map(|all| {
                    let (island, held) = (layout.ground(group, all), layout.ground(&moved, all));
                    partition_line::around(&island, &held, span, &faults, self.measures.scale)
                })
            });
            faults.extend(partition_line);
        }
        (layout.islands, layout.faults) = (islands, faults);
        layout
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

    /// The centres of the labels of the partition lines. Lines that are too close to another one have
    /// none.
    pub fn fault_labels(&self) -> Vec<Point> {
        let mut labels: Vec<Point> = Vec::new();
        for at in self.faults.iter().map(|fault| fault.label_at) {
            if labels.iter().all(|other| (other.x - at.x).abs() > partition_line::LABEL.0) {
                labels.push(at);
            }
        }
        labels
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

    /// The node's radius.
    pub fn radius(&self, node: NodeId) -> f64 {
        self.measures.radius(self.build(node))
    }

    /// How far the badge and the impairments of a node can extend to its left and to its right,
    /// relative to its centre, without leaving the stage or meeting anything of another node.
    #[doc(hidden)]
    pub fn clearance(&self, node: NodeId) -> Clearance {
        let (at, build, measures) = (self.at(node), self.build(node), self.measures);
        let badge = measures.badge(at, build);
        let others = self.drawn.iter().filter(|id| **id != node);
        let parts = others.clone().flat_map(|id| measures.parts(self.at(*id), self.build(*id)));
        let boxes = self.node_groups.iter().map(|it| it.area).filter(|it| !it.contains(at));
        let parts: Vec<Rect> = parts.chain(boxes).collect();
        let beside =
            |it: &&Rect| it.top < badge.bottom && it.bottom > badge.top && it.right > badge.left;
        let right = parts.iter().filter(beside).map(|it| it.left).fold(self.size.0, f64::min);
        // Badges have priority over impairments.
        let badges = others.map(|id| measures.badge_of(self.at(*id), self.build(*id), "longest"));
        let reach = measures.ring(build) + measures.letters();
        let beside =
            |it: &Rect| it.top < at.y + reach && it.bottom > at.y - reach && it.left < at.x;
        let left =
            parts.into_iter().chain(badges).filter(beside).map(|it| it.right).fold(0.0, f64::max);
        Clearance { left: left - at.x, right: right.max(badge.right) - at.x }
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

    /// Where a line from a node leaves its drawing. `reach` is the node's own radius.
    pub fn edge(&self, node: NodeId, from: Point, to: Point, reach: f64) -> Point {
        match self.node_group_of(node) {
            None => from + (to - from).unit() * reach,
            Some(node_group) => node_group.area.grown(2.0).exit(from, to),
        }
    }

    /// The areas of everything at some nodes, including the boxes of node groups.
    pub fn parts(&self, ids: &[NodeId], measures: Measures) -> Vec<Vec<Rect>> {
        let drawn = ids.iter().filter(|id| self.node_group_of(**id).is_none());
        let boxes = self
            .node_groups
            .iter()
            .filter(|it| it.representative().is_some_and(|it| ids.contains(&it)));
        drawn
            .map(|id| measures.parts(self.at(*id), self.build(*id)))
            .chain(boxes.map(|node_group| vec![node_group.area]))
            .collect()
    }

    /// The island of a group while something is dragged. It changes only if the group is affected.
    /// `held` has the current positions.
    fn island_held(&self, held: &Layout, group: &[NodeId], moved: &[NodeId]) -> Island {
        let touched = moved.iter().any(|id| group.contains(id));
        let at_rest = self.groups.iter().position(|it| it[..] == *group && !touched);
        if let Some(island) = at_rest.and_then(|index| self.islands.get(index)) {
            return island.clone();
        }
        // The island of a dragged node is as small as possible.
        let (pad, measures) =
            if *group == *moved { (8.0, self.short_logs()) } else { (16.0, self.measures) };
        island(&held.parts(group, measures), group, |_| pad * measures.scale)
    }

    /// The sizes for short logs, because most logs are short.
    fn short_logs(&self) -> Measures {
        Measures { cells: self.measures.cells.min(3), ..self.measures }
    }

    /// The convex hull of a group, with or without widgets and badges.
    fn ground(&self, group: &[NodeId], all: bool) -> Vec<Point> {
        let mut corners = Vec::new();
        for parts in self.parts(group, self.short_logs()) {
            for part in &parts[..if all { parts.len() } else { 1 }] {
                corners.extend(part.corners());
            }
        }
        hull(&corners)
    }

    /// The area of the partition lines.
    fn span(&self) -> Rect {
        Rect { bottom: self.common_area.top, ..self.bounds }
    }
}

/// The island around the areas of a group's nodes.
pub(super) fn island(parts: &[Vec<Rect>], group: &[NodeId], pad: impl Fn(Rect) -> f64) -> Island {
    let parts = parts.concat();
    let Some(whole) = parts.iter().copied().reduce(Rect::union) else {
        return Island { outline: Vec::new(), path: String::new(), centre: Point::default() };
    };
    let key = group.first().map_or(0, |id| u64::from(id.0));
    let outline = blob(&parts, pad(whole), key);
    Island { path: smooth(&outline), centre: mean(&outline), outline }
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

/// The lines between neighbouring islands.
pub(super) fn partition_lines(
    island_outlines: &[Vec<Point>],
    span: Rect,
    scale: f64,
) -> Vec<PartitionLine> {
    let pairs = island_outlines.windows(2).enumerate();
    pairs
        .map(|(i, pair)| partition_line::between(&pair[0], &pair[1], span, scale, i as u64))
        .collect()
}

/// The distance of a point from an outline.
fn gap(outline: &[Point], at: Point) -> f64 {
    nearest_in(outline, at).map_or(f64::MAX, |near| near.distance(at))
}

#[cfg(test)]
mod legibility;

#[cfg(test)]
mod tests;

#[cfg(test)]
mod topology;
