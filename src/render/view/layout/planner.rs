//! Computes a layout: the positions of all nodes, and the scale.
//!
//! Tries sizes from the largest to the smallest until everything fits. Nodes are in a ring or in
//! tiers, node groups in boxes. With a partition, each group has its own column.

use std::f64::consts::TAU;

use super::formation::{Group, Measures, NodeShape, Style};
use super::node_group::{BoxSize, FEW, NodeGroup};
use super::star;
use super::tiers::{self, Item};
use super::{Island, Layout, candidates, formation, island, node_group, partition_lines, sides};
use crate::geometry::{Point, Rect, clamp};
use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::adjacency::Adjacency;
use pattern::declare::{Arrangement, Info, Role};
use pattern::labels::Labels;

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
    /// The items of each group of the partition, or of the whole cluster if there is none.
    grouped: Vec<Vec<Unit>>,
    /// The items that reach all groups.
    common: Vec<Unit>,
    size: (f64, f64),
    bounds: Rect,
    /// The angle of each server on the complete ring, clockwise from the top; 0 for clients.
    bearings: Vec<f64>,
}

/// An item with its own position: a node or a node group.
#[derive(Clone)]
enum Unit {
    Node(NodeId),
    /// The members have one role, and there are at least [`FEW`].
    NodeGroup(Vec<NodeId>),
}

/// How the items of a group are placed.
#[derive(Clone, Copy, PartialEq)]
enum Method {
    /// On a ring or in tiers.
    Formation(Style),
    /// In rows, of which each tier has its own.
    RowsByTier,
    /// In as few rows as necessary.
    Rows,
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
        let length = |id| labels.of(NodeId(id)).chars().count();
        let by_name = |id| labels.other_than_name(NodeId(id)).is_none();
        let all = || roles.iter().copied().zip(0..);
        // If one name is too long to be in its node, all names are below.
        let short =
            all().all(|(role, id)| !by_name(id) || length(id) <= build(info, role).longest_name());
        let build = |(role, id)| {
            let label = if short && by_name(id) { 0 } else { length(id).min(24) as u8 };
            NodeShape { label, ..build(info, role) }
        };
        let builds: Vec<NodeShape> = all().map(build).collect();
        let grouped_roles = node_group::grouped_roles(info, roles, size);
        let servers = builds.iter().filter(|build| !build.is_client()).count().max(1);
        let mut bearings = Vec::with_capacity(builds.len());
        let mut passed = 0;
        for build in &builds {
            bearings.push(TAU * f64::from(passed) / servers as f64);
            passed += u32::from(!build.is_client());
        }
        let (width, height) = size;
        // Leaves space above for the label of the partition, or on a low stage at least for the settings.
        let head = if groups.is_empty() && height < 320.0 { 20.0 } else { 30.0 };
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
            grouped: Vec::new(),
            common: Vec::new(),
            size,
            bounds,
            bearings,
            builds,
        };
        let sides = sides(&plan.groups, roles.len());
        let outside = |id: &NodeId| sides[id.index()].is_none();
        let outsiders: Vec<NodeId> = plan.all_nodes().into_iter().filter(outside).collect();
        if plan.groups.is_empty() {
            plan.grouped = vec![plan.units(&outsiders)];
        } else {
            plan.grouped = plan.groups.iter().map(|group| plan.units(group)).collect();
            plan.common = plan.units(&outsiders);
        }
        plan
    }

    /// The largest layout that fits, or else the last resort.
    pub fn layout(&self) -> Layout {
        self.fitted().unwrap_or_else(|| self.squeezed())
    }

    /// The largest layout that fits. If no ring or tiers do, the nodes fill rows.
    pub(super) fn fitted(&self) -> Option<Layout> {
        let rooms = self.builds.iter().map(|it| it.room.columns.max(it.room.rows));
        let ordered = candidates::in_order(self.size, rooms.max().unwrap_or(0).into());
        // A box is mostly text, which gains nothing from being larger.
        let ordered = ordered.filter(|it| self.grouped_roles.is_empty() || it.0.scale <= 1.0);
        let packed = [Method::RowsByTier, Method::Rows].into_iter().flat_map(|method| {
            [true, false].into_iter().flat_map(candidates::bare).map(move |it| (it, method))
        });
        let mut tried = ordered.map(|(it, style)| (it, Method::Formation(style))).chain(packed);
        tried.find_map(|(measures, method)| {
            self.place(measures, method).map(|positions| self.finish(measures, positions))
        })
    }

    /// The positions for these sizes; `None` if something does not fit.
    fn place(&self, measures: Measures, method: Method) -> Option<Positions> {
        let mut positions = self.nowhere();
        let common_area = self.common_area(measures);
        let foot = self.common_foot(measures);
        let spots = formation::spread(self.common.len(), foot, common_area, measures.scale)?;
        for (unit, spot) in self.common.iter().zip(spots) {
            self.put(unit, spot, measures, &mut positions);
        }
        for (units, column) in self.grouped.iter().zip(self.columns(common_area.top, measures)) {
            let region = column.grown(-self.shore(measures));
            match method {
                Method::Formation(style) => {
                    self.place_group(units, region, (measures, style), &mut positions)
                }
                Method::RowsByTier | Method::Rows => {
                    self.place_packed(units, region, (measures, method), &mut positions)
                }
            }?;
        }
        Some(positions)
    }

    /// The least distance between the nodes of an island and the edge of its column.
    fn shore(&self, measures: Measures) -> f64 {
        let is_tight = self.groups.is_empty() || !measures.badges;
        if is_tight { 0.0 } else { (24.0 * measures.scale - 9.0).max(4.0) }
    }

    fn place_packed(
        &self,
        units: &[Unit],
        region: Rect,
        (measures, method): (Measures, Method),
        positions: &mut Positions,
    ) -> Option<()> {
        let mut units: Vec<&Unit> = units.iter().collect();
        let tier = |unit: &Unit| self.tiers.get(unit.representative().index()).copied();
        by_key(&mut units, |unit| tier(unit).map_or(0, u64::from));
        let tiers = units.chunk_by(|a, b| method == Method::Rows || tier(a) == tier(b));
        let feet =
            |tier: &[&Unit]| tier.iter().map(|it| self.foot(it, measures).grown(1.0)).collect();
        let tiers: Vec<Vec<Rect>> = tiers.map(feet).collect();
        for (unit, at) in units.iter().zip(formation::packed(&tiers, region)?) {
            self.put(unit, at, measures, positions);
        }
        Some(())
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

    fn place_group(
        &self,
        units: &[Unit],
        region: Rect,
        (measures, style): (Measures, Style),
        positions: &mut Positions,
    ) -> Option<()> {
        if !self.tiers.is_empty() {
            return self.place_flow(units, region, (measures, style), positions);
        }
        // A ring has no columns, so turning it changes nothing.
        let turned = style == Style::Turned;
        if measures.beside || turned {
            return None;
        }
        // Rings are only used without node groups.
        let group: Vec<NodeId> = units.iter().map(Unit::representative).collect();
        let is_client = |id: &NodeId| self.builds[id.index()].is_client();
        // Clients without servers are not below anything.
        let are_alone = group.iter().all(is_client);
        let (servers, clients): (Vec<NodeId>, Vec<NodeId>) =
            group.iter().partition(|id| are_alone || !is_client(id));
        let bearings: Vec<f64> = servers.iter().map(|id| self.bearings[id.index()]).collect();
        let built = |ids: &[NodeId]| -> Vec<NodeShape> {
            ids.iter().map(|id| self.builds[id.index()]).collect()
        };
        let group =
            Group { bearings: &bearings, servers: &built(&servers), clients: &built(&clients) };
        let placed = formation::fit(&group, region, measures, style)?;
        for (id, at) in servers.iter().chain(&clients).zip(placed) {
            positions.nodes[id.index()] = at;
        }
        Some(())
    }

    fn place_flow(
        &self,
        units: &[Unit],
        region: Rect,
        (measures, style): (Measures, Style),
        positions: &mut Positions,
    ) -> Option<()> {
        let representatives: Vec<NodeId> = units.iter().map(Unit::representative).collect();
        let item = |unit: &Unit| {
            let (representative, foot) = (unit.representative(), self.foot(unit, measures));
            let radius = match unit {
                Unit::Node(id) => measures.ring(self.builds[id.index()]),
                Unit::NodeGroup(_) => foot.width().min(foot.height()) / 2.0,
            };
            let widgets = match unit {
                Unit::Node(id) => measures.room(Point::default(), self.builds[id.index()]),
                Unit::NodeGroup(_) => None,
            };
            Item { tier: self.tiers[representative.index()], foot, radius, widgets }
        };
        let items: Vec<Item> = units.iter().map(item).collect();
        let adjacency = self.adjacency.among(&representatives);
        let (scale, alone) = (measures.scale, units.iter().all(Unit::is_node));
        let star = || star::fit(&items, &adjacency, region, scale).filter(|_| alone);
        let spots = star().or_else(|| tiers::fit(&items, &adjacency, region, scale, style))?;
        for (unit, at) in units.iter().zip(spots) {
            self.put(unit, at, measures, positions);
        }
        Some(())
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
        let common_area = self.common_area(measures);
        let mut hidden_in = vec![None; self.builds.len()];
        for (index, node_group) in positions.node_groups.iter().enumerate() {
            for id in &node_group.hidden {
                hidden_in[id.index()] = Some(index as u16);
            }
        }
        let shown = |id: &NodeId| hidden_in[id.index()].is_none();
        let mut layout = Layout {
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
            common_area,
        };
        let columns = self.columns(common_area.top, measures);
        let ground = |(group, column): (&Vec<NodeId>, Rect)| {
            // Islands are as large as their column allows, up to a limit.
            let pad = |parts: Rect| {
                let slack = (parts.left - column.left)
                    .min(column.right - parts.right)
                    .min(parts.top - column.top)
                    .min(column.bottom - parts.bottom);
                (slack / 1.2).min(48.0 * measures.scale).max(5.0)
            };
            island(&layout.parts(group, measures), group, pad)
        };
        let islands: Vec<Island> = self.groups.iter().zip(columns).map(ground).collect();
        let island_outlines: Vec<Vec<Point>> =
            islands.iter().map(|it| it.outline.clone()).collect();
        let span = Rect { bottom: common_area.top, ..self.bounds };
        layout.faults = partition_lines(&island_outlines, span, measures.scale);
        layout.islands = islands;
        layout
    }

    /// The last resort if nothing fits: circles and boxes on grids.
    fn squeezed(&self) -> Layout {
        let rough = Measures { scale: 0.5, cells: 0, badges: false, beside: false };
        let mut positions = self.nowhere();
        let mut scale = rough.scale;
        let common_area = self.common_area(rough);
        let mut fill = |units: &[Unit], region: Rect| {
            let (spots, fits, cell) = formation::grid(units.len(), region);
            scale = scale.min(fits);
            for (unit, spot) in units.iter().zip(spots) {
                let place = |id: NodeId, at: Point| positions.nodes[id.index()] = at;
                match unit {
                    Unit::Node(id) => positions.nodes[id.index()] = spot,
                    Unit::NodeGroup(members) => {
                        let area =
                            Rect::around(spot, (cell.x - 8.0).max(1.0), (cell.y - 8.0).max(1.0));
                        let role = self.adjacency.role(members[0]);
                        positions.node_groups.push(NodeGroup::squeezed(
                            (role, members),
                            area,
                            place,
                        ));
                    }
                }
            }
        };
        fill(&self.common, common_area);
        let shore = if self.groups.is_empty() { 0.0 } else { 8.0 };
        for (units, column) in self.grouped.iter().zip(self.columns(common_area.top, rough)) {
            fill(units, column.grown(-shore));
        }
        let wordless = |build: &NodeShape| NodeShape { letters: 0, label: 0, ..*build };
        let builds = self.builds.iter().map(wordless).collect();
        Planner { builds, ..self.clone() }.finish(Measures { scale, ..rough }, positions)
    }

    /// The area at the bottom for nodes that reach all groups: at most half of the stage.
    fn common_area(&self, measures: Measures) -> Rect {
        let (band, _) =
            formation::split_rows(self.common.len(), self.common_foot(measures), self.bounds);
        Rect { top: band.top.max(self.bounds.centre().y), ..band }
    }

    /// A column for each group, wider for larger groups, with gaps for the partition lines. The
    /// whole stage if there is no partition.
    fn columns(&self, bottom: f64, measures: Measures) -> Vec<Rect> {
        if self.groups.is_empty() {
            return vec![self.bounds];
        }
        let gap = (44.0 * measures.scale).max(14.0);
        let room = self.bounds.width() - gap * (self.grouped.len() as f64 - 1.0);
        // Each is wide enough for its widest item, and gets a share of what is left.
        let least = |units: &Vec<Unit>| {
            let widths = units.iter().map(|unit| self.foot(unit, measures).width());
            widths.fold(0.0, f64::max) + 2.0 * (self.shore(measures) + tiers::AIR)
        };
        let least: Vec<f64> = self.grouped.iter().map(least).collect();
        let needed: f64 = least.iter().sum();
        let weight = |units: &Vec<Unit>| units.iter().map(Unit::weight).sum::<f64>() - 0.8;
        let total: f64 = self.grouped.iter().map(weight).sum();
        let mut left = self.bounds.left;
        let column = |(units, least): (&Vec<Unit>, f64)| {
            let width = match room > needed {
                true => least + (room - needed) * weight(units) / total,
                false => least * room / needed,
            };
            let column =
                Rect { left, top: self.bounds.top, right: left + width, bottom: bottom - 4.0 };
            left += width + gap;
            column
        };
        self.grouped.iter().zip(least).map(column).collect()
    }

    fn all_nodes(&self) -> Vec<NodeId> {
        (0..self.builds.len() as u16).map(NodeId).collect()
    }

    /// The largest area of any item that reaches all groups.
    fn common_foot(&self, measures: Measures) -> Rect {
        let feet = self.common.iter().map(|unit| self.foot(unit, measures));
        feet.fold(Rect::default(), Rect::union)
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

    fn is_node(&self) -> bool {
        matches!(self, Unit::Node(_))
    }

    /// The number of nodes whose space it needs.
    fn weight(&self) -> f64 {
        match self {
            Unit::Node(_) => 1.0,
            Unit::NodeGroup(_) => 4.0,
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

fn build(info: &Info, role: u8) -> NodeShape {
    info.roles.get(usize::from(role)).map_or(NodeShape::SERVER, NodeShape::of)
}
