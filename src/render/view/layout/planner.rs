//! Computes the home layout: the size of the cards, and where they are until somebody moves them.
//!
//! For each size, it tries a ring, a star or tiers, and plain rows, and takes the arrangement with the lowest cost.
//! A partition matters only where it divides a node group, which then has a box for each side.

use super::formation::{Measures, NodeShape};
use super::node_group::{BoxSize, FEW, NodeGroup};
use super::tiers::{self, AIR, Item};
use super::{LABELLED, Layout, candidates, formation, measures, node_group, sides, star};
use crate::geometry::{Point, Rect, clamp};
use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::adjacency::Adjacency;
use pattern::declare::{Arrangement, Info, Role};
use pattern::labels::Labels;

/// The share of the width that stays free at each side, for labels and dropped nodes, and the cost of having so little.
const MARGINS: [(f64, f64); 2] = [(0.08, 0.0), (0.0, 0.8)];
/// The cost of plain rows, if each tier has its own, and if not.
const ROWS_BY_TIER: f64 = 8.0;
const ROWS: f64 = 16.0;
/// The cost of anything else in place of a ring.
const NO_RING: f64 = 25.0;

/// The data from which a layout is computed.
#[derive(Clone)]
pub struct Planner<'a> {
    info: &'a Info,
    builds: Vec<NodeShape>,
    adjacency: Adjacency,
    /// The tier of each node, if there are tiers.
    tiers: Vec<u8>,
    /// The roles that are drawn as node groups, and the members that are preferred as examples.
    grouped_roles: Vec<u8>,
    preferred: &'a [NodeId],
    groups: Vec<Vec<NodeId>>,
    /// What is placed, in the order of the tiers, or with the servers of a ring before its clients.
    units: Vec<Unit>,
    size: (f64, f64),
    bounds: Rect,
}

/// An item with its own position: a node or a node group.
#[derive(Clone)]
enum Unit {
    Node(NodeId),
    /// The members have one role, and there are at least [`FEW`].
    NodeGroup(Vec<NodeId>),
}

/// The computed positions.
struct Positions {
    nodes: Vec<Point>,
    node_groups: Vec<NodeGroup>,
}

impl Planner<'_> {
    /// Collects the data. Nodes of the partition that do not exist are ignored.
    pub fn new<'a>(
        info: &'a Info,
        labels: &Labels,
        roles: &[u8],
        groups: &[Vec<NodeId>],
        size: (f64, f64),
        preferred: &'a [NodeId],
    ) -> Planner<'a> {
        let builds = builds(info, labels, roles);
        let grouped_roles = node_group::grouped_roles(info, roles, size);
        let (width, height) = size;
        // Leaves space above for the label of the partition, or on a low stage at least for the settings.
        let head = if height < 320.0 { 20.0 } else { 30.0 };
        let bounds = Rect {
            left: clamp(width * 0.02, 6.0, 24.0),
            top: clamp(height * 0.06, head, 36.0),
            right: width - clamp(width * 0.02, 6.0, 24.0),
            bottom: height - clamp(height * 0.02, 4.0, 12.0),
        };
        let known = |id: &NodeId| id.index() < builds.len();
        let groups = groups.iter().map(|group| group.iter().copied().filter(known).collect());
        let groups = groups.filter(|group: &Vec<NodeId>| !group.is_empty()).collect();
        let mut plan = Planner {
            adjacency: Adjacency::of(info, roles),
            tiers: tiers_of(info, roles, &grouped_roles),
            info,
            grouped_roles,
            preferred,
            groups,
            units: Vec::new(),
            size,
            bounds,
            builds,
        };

        let sides = sides(&plan.groups, roles.len());
        let outside = |id: &NodeId| sides[id.index()].is_none();
        let outsiders: Vec<NodeId> = plan.all_nodes().into_iter().filter(outside).collect();
        let mut units: Vec<Unit> =
            plan.groups.iter().chain([&outsiders]).flat_map(|group| plan.units(group)).collect();
        by_key(&mut units, |unit| {
            u64::from(plan.tier(unit)) << 16 | u64::from(unit.representative().0)
        });
        plan.units = units;
        plan
    }

    /// The best layout that fits, or else the last resort.
    pub fn layout(&self) -> Layout {
        let layout = self.fitted().unwrap_or_else(|| self.squeezed());
        if self.groups.is_empty() { layout } else { super::cracked(layout, None) }
    }

    /// The best layout in which all cards have their names and states.
    pub(super) fn fitted(&self) -> Option<Layout> {
        let representatives: Vec<NodeId> = self.units.iter().map(Unit::representative).collect();
        let links = self.adjacency.among(&representatives);

        let (mut best, mut least) = (None, f64::MAX);
        for (measures, size_cost) in candidates::in_order(self.size) {
            let item = |unit| Item { tier: self.tier(unit), foot: self.foot(unit, measures) };
            let items: Vec<Item> = self.units.iter().map(item).collect();
            for (share, margin_cost) in MARGINS {
                let extra = size_cost + margin_cost;
                if extra >= least {
                    break;
                }
                let width = (1.0 - 2.0 * share) * self.bounds.width();
                let region = Rect::around(self.bounds.centre(), width, self.bounds.height());
                let arrangements = self.arrangements(&items, &links, region, measures);
                if let Some((centres, cost)) = tiers::cards(&items, &links).best(arrangements)
                    && cost + extra < least
                {
                    (best, least) = (Some((measures, centres)), cost + extra);
                }
            }
        }

        let (measures, centres) = best?;
        let mut positions = self.nowhere();
        for (unit, at) in self.units.iter().zip(centres) {
            self.put(unit, at, measures, &mut positions);
        }
        Some(self.finish(measures, positions))
    }

    /// The ways to place the units in a region, each with a cost for hiding the pattern's structure.
    fn arrangements(
        &self,
        items: &[Item],
        links: &[(usize, usize)],
        region: Rect,
        measures: Measures,
    ) -> Vec<(Vec<Point>, f64)> {
        let (scale, inner) = (measures.text_scale(), region.grown(-AIR));
        let (mut arrangements, ring_lost) = match self.tiers.is_empty() {
            true => (self.rings(inner, measures), NO_RING),
            false => (tiers::arrangements(items, links, region, scale), 0.0),
        };
        arrangements
            .extend(star::fit(items, links, inner, scale).map(|centres| (centres, ring_lost)));

        let feet = |tier: &[Item]| tier.iter().map(|item| item.foot.grown(AIR)).collect();
        let by_tier: Vec<Vec<Rect>> = items.chunk_by(|a, b| a.tier == b.tier).map(feet).collect();
        for (tiers, cost) in [(by_tier, ROWS_BY_TIER), (vec![feet(items)], ROWS)] {
            let packed =
                (1..=items.len()).filter_map(|most| formation::packed(&tiers, most, region));
            arrangements.extend(packed.map(|centres| (centres, ring_lost + cost)));
        }
        arrangements
    }

    fn rings(&self, region: Rect, measures: Measures) -> Vec<(Vec<Point>, f64)> {
        let builds: Vec<NodeShape> =
            self.units.iter().map(|unit| self.builds[unit.representative().index()]).collect();
        // Clients without servers form the ring themselves.
        let first_client =
            builds.iter().position(|build| build.is_client).filter(|index| *index > 0);
        let (servers, clients) = builds.split_at(first_client.unwrap_or(builds.len()));
        formation::arrangements(servers, clients, region, measures)
    }

    /// The tier of a unit. In a ring, the clients are a second one.
    fn tier(&self, unit: &Unit) -> u8 {
        let index = unit.representative().index();
        self.tiers.get(index).copied().unwrap_or(self.builds[index].is_client.into())
    }

    fn nowhere(&self) -> Positions {
        Positions { nodes: vec![Point::default(); self.builds.len()], node_groups: Vec::new() }
    }

    /// The items of a group in order. Nodes of grouped roles are combined, unless they are few.
    fn units(&self, group: &[NodeId]) -> Vec<Unit> {
        let mut group = group.to_vec();
        by_key(&mut group, |id| u64::from(id.0));
        let mut units = Vec::new();
        let mut node_groups: Vec<Vec<NodeId>> =
            self.grouped_roles.iter().map(|_| Vec::new()).collect();
        for id in group {
            let role = self.adjacency.role(id);
            match self.grouped_roles.iter().position(|grouped_roles| *grouped_roles == role) {
                Some(index) => node_groups[index].push(id),
                None => units.push(Unit::Node(id)),
            }
        }
        for node_group in node_groups {
            match node_group.len() < FEW {
                true => units.extend(node_group.into_iter().map(Unit::Node)),
                false => units.push(Unit::NodeGroup(node_group)),
            }
        }
        units
    }

    /// The area of an item, relative to its centre.
    fn foot(&self, unit: &Unit, measures: Measures) -> Rect {
        match unit {
            Unit::Node(id) => measures.footprint(Point::default(), self.builds[id.index()]),
            Unit::NodeGroup(members) => self.form(members, measures).foot,
        }
    }

    fn form(&self, members: &[NodeId], measures: Measures) -> BoxSize {
        let build = self.builds[members[0].index()];
        BoxSize::of(self.role(members), build, measures, members.len())
    }

    fn role(&self, members: &[NodeId]) -> &Role {
        &self.info.roles[usize::from(self.adjacency.role(members[0]))]
    }

    fn put(&self, unit: &Unit, at: Point, measures: Measures, positions: &mut Positions) {
        let Positions { nodes, node_groups } = positions;
        match unit {
            Unit::Node(id) => nodes[id.index()] = at,
            Unit::NodeGroup(members) => {
                let role = self.adjacency.role(members[0]);
                let form = self.form(members, measures);
                let place = |id: NodeId, at: Point| nodes[id.index()] = at;
                node_groups.push(form.node_group((role, members), at, self.preferred, place));
            }
        }
    }

    /// Completes the layout around the positions.
    fn finish(&self, measures: Measures, positions: Positions) -> Layout {
        let mut hidden_in = vec![None; self.builds.len()];
        for (index, node_group) in positions.node_groups.iter().enumerate() {
            for id in &node_group.hidden {
                hidden_in[id.index()] = Some(index as u16);
            }
        }
        let shown = |id: &NodeId| hidden_in[id.index()].is_none();
        Layout {
            size: self.size,
            measures,
            builds: self.builds.clone(),
            adjacency: self.adjacency.clone(),
            drawn: self.all_nodes().into_iter().filter(shown).collect(),
            hidden_in,
            nodes: positions.nodes,
            node_groups: positions.node_groups,
            groups: self.groups.clone(),
            sides: sides(&self.groups, self.builds.len()),
            faults: Vec::new(),
            islands: Vec::new(),
            bounds: self.bounds,
            main_side: 0,
        }
    }

    /// The last resort if nothing fits: names and boxes on a grid.
    fn squeezed(&self) -> Layout {
        let mut positions = self.nowhere();
        let (spots, scale, cell) = formation::grid(self.units.len(), self.bounds);
        for (unit, spot) in self.units.iter().zip(spots) {
            let mut place = |id: NodeId, at: Point| positions.nodes[id.index()] = at;
            match unit {
                Unit::Node(id) => place(*id, spot),
                Unit::NodeGroup(members) => {
                    let area = Rect::around(
                        spot,
                        (cell.x - 2.0 * AIR).max(1.0),
                        (cell.y - 2.0 * AIR).max(1.0),
                    );
                    let role = self.adjacency.role(members[0]);
                    positions.node_groups.push(NodeGroup::squeezed((role, members), area, place));
                }
            }
        }

        let wordless = |build: &NodeShape| NodeShape { letters: 0, label: 0, ..*build };
        let builds = self.builds.iter().map(wordless).collect();
        Planner { builds, ..self.clone() }
            .finish(Measures { scale, cells: 0, badges: false }, positions)
    }

    fn all_nodes(&self) -> Vec<NodeId> {
        (0..self.builds.len() as u16).map(NodeId).collect()
    }
}

impl Unit {
    /// The node, or the first member of the node group.
    fn representative(&self) -> NodeId {
        match self {
            Unit::Node(id) => *id,
            Unit::NodeGroup(members) => members[0],
        }
    }
}

/// The tier of each node; empty if nodes are on a ring. With node groups there are always tiers, in
/// the order of the roles.
fn tiers_of(info: &Info, roles: &[u8], grouped_roles: &[u8]) -> Vec<u8> {
    let tier = |role: &u8| info.roles.get(usize::from(*role)).map_or(0, |role| role.tier);
    match info.arrangement {
        Arrangement::Ring if grouped_roles.is_empty() => Vec::new(),
        Arrangement::Ring => roles.to_vec(),
        Arrangement::Tiers => roles.iter().map(tier).collect(),
    }
}

/// The shape of each node. All nodes of a role have the same one, which is wide enough for their longest label.
fn builds(info: &Info, labels: &Labels, roles: &[u8]) -> Vec<NodeShape> {
    let of_role = |(role, index): (&Role, usize)| {
        let members = (0..roles.len()).filter(|id| usize::from(roles[*id]) == index);
        let label = match roles.len() > LABELLED {
            true => measures::letters(&format!("{} {}", role.name, members.count()), true),
            false => members
                .map(|id| measures::letters(labels.of(NodeId(id as u16)), true))
                .max()
                .unwrap_or(0),
        };
        NodeShape { label, ..NodeShape::of(role) }
    };
    let shapes: Vec<NodeShape> = info.roles.iter().zip(0..).map(of_role).collect();
    roles
        .iter()
        .map(|role| shapes.get(usize::from(*role)).copied().unwrap_or(NodeShape::SERVER))
        .collect()
}
