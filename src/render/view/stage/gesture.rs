//! Interprets gestures: dropping a node somewhere, or drawing a stroke across links.
//!
//! These functions take the layout at rest, and return the new partition. The caller makes it an
//! action, or shows it as a preview during the gesture.

use crate::geometry::{Point, crossing, hull, mean, nearest_in, rank};
use crate::layout::places::{area, bodies, centre_of_place, holder, side_at};
use crate::layout::{DragTarget, Layout};
use kernel::ids::NodeId;
use kernel::order::by_key;
use scenario::places::Place;

/// A drag shorter than this is a slip. Cards fill the stage, so there may be little more room to pull one away.
const SLIP: f64 = 30.0;
/// How far a node has to leave its side to begin another one.
const SECESSION: f64 = 60.0;

/// The effect of dropping a node at a point.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DropEffect {
    /// The partition does not change.
    Stay,
    /// The partition is healed.
    Heal,
    /// A partition with these groups, from left to right.
    Partition(Vec<Vec<NodeId>>),
}

/// The effect of dropping a node or a node group at a point. `layout` is the one before the drag.
pub fn drop(layout: &Layout, grip: DragTarget, at: Point) -> DropEffect {
    let moved = layout.moved(grip);
    if moved.last().is_none_or(|id| id.index() >= layout.nodes.len()) {
        return DropEffect::Stay;
    }
    let from = area(layout, grip).centre();
    let own = layout.group_of(moved[0]);
    if own.is_none() && from.distance(at) < SLIP {
        return DropEffect::Stay;
    }
    let side = side_at(layout, at);
    if side != own {
        return join(layout, grip, side);
    }

    let mut fellows = bodies(layout);
    fellows.retain(|body| body.grip != grip && body.side == own);
    let ground = hull(&fellows.iter().map(|body| body.area.centre()).collect::<Vec<_>>());
    let remoteness = |at: Point| nearest_in(&ground, at).map_or(0.0, |near| near.distance(at));
    let leaves = match own {
        Some(_) => remoteness(at) > remoteness(from) + SECESSION,
        // A drag to the edge of a full stage ends on the outer half of another card.
        None => remoteness(at) > SLIP / 3.0 || !fellows.iter().any(|body| body.area.contains(at)),
    };
    if leaves && !fellows.is_empty() {
        return cut_off(layout, moved, at);
    }
    DropEffect::Stay
}

/// The same with the place that the node keeps. `home` has all nodes at their homes.
pub fn put_down(
    layout: &Layout,
    home: &Layout,
    grip: DragTarget,
    at: Point,
) -> (DropEffect, Option<Place>) {
    let Some(&node) = layout.moved(grip).first() else { return (DropEffect::Stay, None) };
    let origin = area(home, grip).centre();
    let returns = origin.distance(at) < SLIP.min(area(layout, grip).centre().distance(at));

    // Dropping a node at its home undoes the cut, even if that home is on the node's side of the crack.
    let mut stayed = bodies(layout);
    stayed.retain(|body| body.side.is_some() && body.area == area(home, body.grip));
    let effect = if returns && layout.adjacency.is_bystander(node) {
        join(layout, grip, None)
    } else if returns && stayed.iter().all(|body| body.side != layout.group_of(node)) {
        let neighbour = stayed.iter().min_by_key(|body| rank(body.area.centre().distance(at)));
        neighbour.map_or(DropEffect::Heal, |body| join(layout, grip, body.side))
    } else {
        drop(layout, grip, at)
    };

    let has_place = match effect {
        DropEffect::Stay => !layout.groups.is_empty() && holder(layout, node) == grip,
        DropEffect::Heal => false,
        DropEffect::Partition(_) => true,
    };
    let centre = (!returns).then(|| centre_of_place(layout, grip, at));
    (effect, has_place.then_some(Place { node, part: None, centre }))
}

/// The effect of cutting a node or a node group off from all others, where it is.
pub fn isolate(layout: &Layout, grip: DragTarget) -> DropEffect {
    let moved = layout.moved(grip);
    if moved.last().is_none_or(|id| id.index() >= layout.nodes.len())
        || layout.groups.contains(&moved)
    {
        return DropEffect::Stay;
    }
    cut_off(layout, moved, area(layout, grip).centre())
}

fn cut_off(layout: &Layout, moved: Vec<NodeId>, at: Point) -> DropEffect {
    let index = layout.islands.iter().filter(|island| island.centre.x < at.x).count();
    settle(layout, split_off(layout, moved, index, at))
}

/// The effect of moving a node or a node group to the next island on the right or left. Beyond the
/// last one, a new island is created.
pub fn move_sideways(layout: &Layout, grip: DragTarget, right: bool) -> DropEffect {
    let moved = layout.moved(grip);
    let Some(own) = moved.first().map(|id| layout.group_of(*id)) else { return DropEffect::Stay };
    let last = layout.groups.len().saturating_sub(1);
    let next = match own {
        // A node that reaches all groups moves to the outermost island.
        None if layout.groups.is_empty() => None,
        None => Some(if right { last } else { 0 }),
        Some(own) if right => (own < last).then_some(own + 1),
        Some(own) => own.checked_sub(1),
    };
    let alone = own.is_some_and(|own| layout.groups[own].len() == moved.len());
    match next {
        Some(island) => join(layout, grip, Some(island)),
        None if alone => DropEffect::Stay,
        None => {
            let (index, x) = if right { (layout.groups.len(), f64::MAX) } else { (0, f64::MIN) };
            settle(layout, split_off(layout, moved, index, Point { x, y: 0.0 }))
        }
    }
}

/// The effect of moving a node or a node group to an island, by its index; `None` reconnects it to
/// all groups.
pub fn join(layout: &Layout, grip: DragTarget, island: Option<usize>) -> DropEffect {
    let moved = layout.moved(grip);
    let groups = regroup(layout, &moved, |groups| {
        if let Some(group) = island.and_then(|island| groups.get_mut(island)) {
            group.extend(&moved);
            by_key(group, |id| u64::from(id.0));
        }
    });
    settle(layout, groups)
}

/// The groups that an effect leaves.
pub fn groups_after(layout: &Layout, effect: DropEffect) -> Vec<Vec<NodeId>> {
    match effect {
        DropEffect::Stay => layout.groups.clone(),
        DropEffect::Heal => Vec::new(),
        DropEffect::Partition(groups) => groups,
    }
}

/// The directed links that a stroke crosses, each from the left of the stroke to its right. Only
/// drawn links count; for a node group, one member represents all.
pub fn crossed(layout: &Layout, stroke: &[Point]) -> Vec<(NodeId, NodeId)> {
    let representatives: Vec<NodeId> = layout.representatives().collect();
    let mut links = Vec::new();
    for (nth, a) in representatives.iter().copied().enumerate() {
        for b in representatives
            .iter()
            .copied()
            .skip(nth + 1)
            .filter(|b| layout.adjacency.adjacent(a, *b))
        {
            let (from, to) = (layout.middle(a), layout.middle(b));
            let cut = stroke.windows(2).find(|w| crossing(w[0], w[1], from, to).is_some());
            match cut {
                // The y axis points down, so a positive cross product means to the right.
                Some(w) if (w[1] - w[0]).cross(to - from) > 0.0 => links.push((a, b)),
                Some(_) => links.push((b, a)),
                None => {}
            }
        }
    }
    links
}

/// All links that the crossed ones represent.
pub fn all_behind(layout: &Layout, links: &[(NodeId, NodeId)]) -> Vec<(NodeId, NodeId)> {
    let pairs = links.iter().flat_map(|(from, to)| {
        let (from, to) = (layout.behind(*from), layout.behind(*to));
        from.into_iter().flat_map(move |a| to.clone().into_iter().map(move |b| (a, b)))
    });
    pairs.collect()
}

/// The effect of a stroke that cuts links.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Split {
    /// The groups that the cuts separate completely, from left to right; empty if everything is
    /// still connected.
    pub groups: Vec<Vec<NodeId>>,
    /// The remaining cuts of single links.
    pub cuts: Vec<(NodeId, NodeId)>,
}

/// Checks whether cutting these links in both directions, in addition to the current partition,
/// separates the cluster completely. Clients next to a ring are ignored. If so, the result is a
/// partition, which is easier to read than a dozen cuts.
pub fn split(layout: &Layout, cuts: &[(NodeId, NodeId)]) -> Split {
    let was_cut = |a: NodeId, b: NodeId| layout.separated(a, b) || !layout.adjacency.adjacent(a, b);
    let is_cut =
        |a: NodeId, b: NodeId| was_cut(a, b) || cuts.contains(&(a, b)) || cuts.contains(&(b, a));
    let (clients, servers): (Vec<NodeId>, Vec<NodeId>) =
        layout.representatives().partition(|id| layout.adjacency.is_bystander(*id));
    let mut groups = components(&servers, is_cut);
    if groups.len() <= components(&servers, was_cut).len() {
        return Split { groups: Vec::new(), cuts: cuts.to_vec() };
    }
    groups = sides(layout, groups, cuts);
    for client in clients {
        let open = |group: &Vec<NodeId>| group.iter().all(|server| !is_cut(client, *server));
        let closed = |group: &Vec<NodeId>| group.iter().all(|server| is_cut(client, *server));
        // A client that is connected to one side only belongs to it.
        let sides: Vec<usize> = (0..groups.len()).filter(|i| open(&groups[*i])).collect();
        if let [side] = sides[..]
            && (0..groups.len()).all(|i| i == side || closed(&groups[i]))
        {
            groups[side].push(client);
        }
    }
    let middle = |group: &Vec<NodeId>| {
        let positions: Vec<Point> = group.iter().map(|id| layout.middle(*id)).collect();
        mean(&positions).x
    };
    by_key(&mut groups, |group| rank(middle(group)));
    let group_of = |id: &NodeId| groups.iter().position(|group| group.contains(id));
    let separated = |(a, b): &(NodeId, NodeId)| matches!((group_of(a), group_of(b)), (Some(a), Some(b)) if a != b);
    let cuts = cuts.iter().copied().filter(|link| !separated(link)).collect();
    let all = |group: &Vec<NodeId>| {
        let mut all: Vec<NodeId> =
            group.iter().flat_map(|representative| layout.behind(*representative)).collect();
        by_key(&mut all, |id| u64::from(id.0));
        all
    };
    Split { groups: groups.iter().map(all).collect(), cuts }
}

/// The connected components of some nodes.
fn components(nodes: &[NodeId], is_cut: impl Fn(NodeId, NodeId) -> bool) -> Vec<Vec<NodeId>> {
    let mut groups: Vec<Vec<NodeId>> = Vec::new();
    for id in nodes {
        // A node merges all groups that it is linked to.
        let (mut joined, apart): (Vec<_>, Vec<_>) = groups
            .into_iter()
            .partition(|group: &Vec<NodeId>| group.iter().any(|other| !is_cut(*id, *other)));
        joined.push(vec![*id]);
        groups = apart;
        groups.push(joined.concat());
    }
    groups
}

/// Merges groups that are on the same side of the cuts and were never linked to each other.
fn sides(layout: &Layout, groups: Vec<Vec<NodeId>>, cuts: &[(NodeId, NodeId)]) -> Vec<Vec<NodeId>> {
    let side = |group: &[NodeId]| {
        let cut = cuts.iter().find(|(a, b)| group.contains(a) != group.contains(b));
        cut.map(|(a, _)| group.contains(a))
    };
    let strangers = |a: &[NodeId], b: &[NodeId]| {
        let pairs = || a.iter().flat_map(|a| b.iter().map(move |b| (*a, *b)));
        pairs().all(|(a, b)| !layout.adjacency.adjacent(a, b) && !layout.separated(a, b))
    };
    let mut list: Vec<Vec<NodeId>> = Vec::new();
    for group in groups {
        let alike = |other: &&mut Vec<NodeId>| {
            side(other).is_some() && side(other) == side(&group) && strangers(other, &group)
        };
        match list.iter_mut().find(alike) {
            Some(other) => other.extend(group),
            None => list.push(group),
        }
    }
    list
}

/// Removes some nodes from the groups, and then applies a change.
fn regroup(
    layout: &Layout,
    moved: &[NodeId],
    change: impl FnOnce(&mut Vec<Vec<NodeId>>),
) -> Vec<Vec<NodeId>> {
    let mut groups = layout.groups.clone();
    let mut stays = vec![true; layout.nodes.len()];
    moved.iter().for_each(|id| stays[id.index()] = false);
    for group in &mut groups {
        group.retain(|id| stays[id.index()]);
    }
    change(&mut groups);
    groups.retain(|group| !group.is_empty());
    groups
}

/// Puts some nodes into a new group at this index.
fn split_off(layout: &Layout, moved: Vec<NodeId>, index: usize, at: Point) -> Vec<Vec<NodeId>> {
    if !layout.groups.is_empty() {
        return regroup(layout, &moved.clone(), |groups| groups.insert(index, moved));
    }
    let mut stays = vec![true; layout.nodes.len()];
    moved.iter().for_each(|id| stays[id.index()] = false);
    // The first partition: all nodes are on one of two sides, except for clients, which reach both.
    // But the only server is cut off from its clients.
    let is_server = |id: NodeId| !layout.adjacency.is_bystander(id);
    let has_servers = layout.ids().any(|id| stays[id.index()] && is_server(id));
    let is_other = |id: &NodeId| stays[id.index()] && (is_server(*id) || !has_servers);
    let others: Vec<NodeId> = layout.ids().filter(is_other).collect();
    let rest = layout.representatives().filter(is_other);
    let positions: Vec<Point> = rest.map(|id| layout.middle(id)).collect();
    if at.x < mean(&positions).x { vec![moved, others] } else { vec![others, moved] }
}

/// The effect that creates these groups.
fn settle(layout: &Layout, groups: Vec<Vec<NodeId>>) -> DropEffect {
    let groups: Vec<Vec<NodeId>> = groups.into_iter().filter(|group| !group.is_empty()).collect();
    if groups == layout.groups {
        DropEffect::Stay
    } else if groups.len() < 2 {
        DropEffect::Heal
    } else {
        DropEffect::Partition(groups)
    }
}

#[cfg(test)]
mod tests;
