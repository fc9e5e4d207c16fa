//! The layout during a partition: nodes are at home or where they were dropped, and cracks run between the sides.
//!
//! Nodes move for two reasons only. A dropped one yields to the edge of the stage and to other cards, which are
//! elsewhere on another screen. And two nodes of a role swap places if a side would otherwise be cut in two.

use super::partition_line::{self, nearest_free};
use super::territory::{Claim, Territories};
use super::{DragTarget, Island, Layout, SIDES_MAX, sides};
use crate::drawing::Font;
use crate::geometry::{Point, Rect, crossing, hull, mean, point, rank};
use kernel::ids::NodeId;
use kernel::order::by_key;
use pattern::sides::Sides;
use scenario::places::{EXTENT, Place};

/// The least space around a dropped card, in which a crack can run.
const GAP: f64 = 12.0;
/// The space that it keeps where there is room: enough for an arrow with its head and its number.
pub(super) const ARROW_GAP: f64 = 56.0;
/// The space between a dropped card and the edge of the stage, for its timer and its marks.
const MARGIN: f64 = 13.0;
/// Among more cards, the search for a swap would delay a frame.
const SWAPPED_MAX: usize = 14;

/// Something with a position of its own: a card, or a box with its examples.
#[derive(Clone, Copy)]
pub(crate) struct Body {
    pub grip: DragTarget,
    pub area: Rect,
    /// `None` if it reaches all sides.
    pub side: Option<usize>,
}

/// A layout that has all nodes at home, under a partition and with the places of dropped nodes. `main` is the index of the
/// group from which the others are cut off.
pub fn arranged(home: &Layout, groups: &[Vec<NodeId>], main: usize, places: &[Place]) -> Layout {
    let mut layout = home.clone();
    layout.groups = groups.to_vec();
    layout.groups.iter_mut().for_each(|group| group.retain(|id| id.index() < home.nodes.len()));
    layout.groups.retain(|group| !group.is_empty());
    layout.sides = sides(&layout.groups, home.nodes.len());

    // Twice, because a node may have been dropped at the home of one that is moved after it.
    let mut dropped = Vec::new();
    for place in places.iter().chain(places) {
        let Some([x, y]) = place.centre else { continue };
        let wanted = point(f64::from(x) * home.size.0, f64::from(y) * home.size.1)
            * (1.0 / f64::from(EXTENT));
        let grip = holder(&layout, place.node);
        layout.carry(grip, landing(&layout, grip, wanted));
        dropped.push(grip);
    }

    while let Some([a, b]) = helpful_swap(&layout, &dropped) {
        layout.nodes.swap(a.index(), b.index());
    }
    cracked(layout, Some(main))
}

/// The centre of a [`Place`] for something that is dropped at a point.
pub(crate) fn centre_of_place(layout: &Layout, grip: DragTarget, at: Point) -> [u16; 2] {
    let at = landing(layout, grip, at);
    [at.x / layout.size.0, at.y / layout.size.1]
        .map(|share| ((share * f64::from(EXTENT) + 0.5) as u16).min(EXTENT))
}

/// What moves with a node: its box, or else its card.
pub(crate) fn holder(layout: &Layout, node: NodeId) -> DragTarget {
    let index = layout.node_groups.iter().position(|group| group.members.contains(&node));
    index.map_or(DragTarget::Node(node), DragTarget::NodeGroup)
}

/// The area of a card or a box.
pub fn area(layout: &Layout, grip: DragTarget) -> Rect {
    match grip {
        DragTarget::Node(id) => layout.card(id),
        DragTarget::NodeGroup(index) => {
            layout.node_groups.get(index).map_or(Rect::default(), |group| group.area)
        }
    }
}

pub(crate) fn bodies(layout: &Layout) -> Vec<Body> {
    let body = |id: NodeId| {
        let grip = match holder(layout, id) {
            // An example counts only while it is dragged out of its box.
            grip @ DragTarget::NodeGroup(_) if layout.node_group_of(id).is_none() => {
                (!area(layout, grip).contains(layout.at(id))).then_some(DragTarget::Node(id))?
            }
            grip => grip,
        };
        Some(Body { grip, area: area(layout, grip), side: layout.group_of(id) })
    };
    layout.representatives().filter_map(body).collect()
}

/// The side on whose ground a point is: that of the nearest card with no crack in between.
pub(crate) fn side_at(layout: &Layout, at: Point) -> Option<usize> {
    let bodies = bodies(layout);
    let at = span(layout, &bodies).grown(-1.0).clamp(at);
    let remoteness = |body: &&Body| {
        let crossed =
            cracks(layout).filter(|leg| crossing(at, body.area.centre(), leg[0], leg[1]).is_some());
        let crossed = crossed.count();
        // Around a bend, a line leaves the ground and enters it again.
        (crossed % 2, crossed, rank(body.area.clamp(at).distance(at)))
    };
    bodies.iter().filter(|body| body.side.is_some()).min_by_key(remoteness)?.side
}

/// The words beside the cards whose side the cracks do not show, each with its area.
pub(crate) fn side_tags(layout: &Layout) -> Vec<(Rect, String)> {
    if layout.faults.is_empty() {
        return Vec::new();
    }
    let bodies = bodies(layout);
    let is_scattered = territories(layout, &bodies).pieces > layout.groups.len();
    let mut taken: Vec<Rect> = bodies.iter().map(|body| body.area).collect();
    taken.extend(layout.fault_label());

    let mut tags = Vec::new();
    for Body { area, side, .. } in bodies {
        let text = match side {
            None if layout.groups.len() == 2 => "on both sides".into(),
            None => "on all sides".into(),
            Some(side) if is_scattered => format!("side {}", side + 1),
            Some(_) => continue,
        };
        let tag = Rect::around(area.centre(), Font::LABEL.width(&text) + 4.0, 14.0);
        let below = point(0.0, (area.height() + tag.height()) / 2.0 + 3.0);
        let beside = point((area.width() + tag.width()) / 2.0 + 6.0, 0.0);
        let flaws = |spot: &Rect| {
            let is_covered = taken.iter().any(|other| other.overlaps(*spot));
            (
                !stage(layout).covers(*spot),
                is_covered,
                cracks(layout).any(|leg| spot.meets(leg[0], leg[1])),
            )
        };
        let spots = [below, beside, beside * -1.0, below * -1.0].map(|way| tag.moved(way));
        let spot = spots.into_iter().min_by_key(flaws).unwrap_or(tag);
        taken.push(spot);
        tags.push((spot, text));
    }
    tags
}

/// A layout with the cracks between its groups, the longest first. No node moves. `None` leaves the main side to the usual rule.
pub(super) fn cracked(mut layout: Layout, main: Option<usize>) -> Layout {
    layout.islands.clear();
    layout.faults.clear();
    layout.main_side = 0;
    if !(1..=SIDES_MAX).contains(&layout.groups.len()) {
        return layout;
    }
    let bodies = bodies(&layout);
    layout.islands = (0..layout.groups.len()).map(|side| island(&bodies, side)).collect();
    let main = main.unwrap_or_else(|| Sides::default().usual(&layout.groups));
    layout.main_side = if main < layout.groups.len() { main } else { 0 };

    let territories = with_bystanders(&layout, &bodies);
    let cards: Vec<Rect> = bodies.iter().map(|body| body.area).collect();
    for border in territories.borders() {
        layout.faults.push(partition_line::along(border, &cards, stage(&layout)));
    }
    by_key(&mut layout.faults, |fault| !(fault.points.len() as u64));
    layout
}

fn island(bodies: &[Body], side: usize) -> Island {
    let own = bodies.iter().filter(|body| body.side == Some(side));
    let outline = hull(&own.flat_map(|body| body.area.grown(2.0).corners()).collect::<Vec<_>>());
    Island { centre: mean(&outline), outline }
}

fn territories(layout: &Layout, bodies: &[Body]) -> Territories {
    let claims = bodies.iter().filter_map(|body| Some(Claim { area: body.area, side: body.side? }));
    Territories::of(claims.collect(), span(layout, bodies))
}

/// The territories with the cards that reach all sides. Behind a crack those would look cut off, so they join the main
/// side, unless that would put a crack around them.
fn with_bystanders(layout: &Layout, bodies: &[Body]) -> Territories {
    let join = |body: &Body| Body { side: body.side.or(Some(layout.main_side)), ..*body };
    let joined = territories(layout, &bodies.iter().map(join).collect::<Vec<_>>());
    let mut apart = territories(layout, bodies);
    if joined.pieces <= apart.pieces {
        return joined;
    }
    bodies.iter().filter(|body| body.side.is_none()).for_each(|body| apart.avoid(body.area));
    apart
}

/// The nearest two nodes of one role whose swap joins pieces of a side.
fn helpful_swap(layout: &Layout, dropped: &[DragTarget]) -> Option<[NodeId; 2]> {
    let bodies = Some(bodies(layout)).filter(|bodies| bodies.len() <= SWAPPED_MAX)?;
    let pieces =
        Some(territories(layout, &bodies).pieces).filter(|pieces| *pieces > layout.groups.len())?;

    let movable = |index: usize| match bodies[index].grip {
        grip @ DragTarget::Node(id) if !dropped.contains(&grip) => Some(id),
        _ => None,
    };
    let kind = |id: NodeId| {
        (layout.adjacency.role(id), layout.measures.footprint(Point::default(), layout.build(id)))
    };
    let helpful = |[first, second]: [usize; 2]| {
        let (a, b) = (movable(first)?, movable(second)?);
        let mut swapped = bodies.clone();
        (swapped[first].side, swapped[second].side) = (bodies[second].side, bodies[first].side);
        (layout.separated(a, b)
            && kind(a) == kind(b)
            && territories(layout, &swapped).pieces < pieces)
            .then_some([a, b])
    };
    let pairs = (0..bodies.len()).flat_map(|a| (0..a).map(move |b| [a, b]));
    pairs.filter_map(helpful).min_by_key(|[a, b]| rank(layout.at(*a).distance(layout.at(*b))))
}

/// Where something comes to rest that is dropped at a point. On a full stage, it stays where it is.
fn landing(layout: &Layout, grip: DragTarget, at: Point) -> Point {
    let own = area(layout, grip);
    let others: Vec<Body> = bodies(layout).into_iter().filter(|body| body.grip != grip).collect();
    let nearest = |gap: f64| {
        let taken: Vec<Rect> = others.iter().map(|body| body.area.grown(gap)).collect();
        nearest_free(own.moved(at - own.centre()), &taken, stage(layout).grown(-MARGIN))
    };

    let is_nearer = |free: &Point| free.distance(at) < own.centre().distance(at);
    let Some(tight) = nearest(GAP).filter(is_nearer) else { return own.centre() };
    // Room for an arrow is not worth a jump to another part of the stage.
    nearest(ARROW_GAP).filter(|roomy| roomy.distance(tight) < 1.5 * ARROW_GAP).unwrap_or(tight)
}

fn cracks(layout: &Layout) -> impl Iterator<Item = &[Point]> {
    layout.faults.iter().flat_map(|fault| fault.points.windows(2))
}

/// The area that cracks divide. A dropped card may reach into the margins of the stage.
pub(super) fn span(layout: &Layout, bodies: &[Body]) -> Rect {
    bodies.iter().map(|body| body.area).fold(layout.bounds, Rect::union)
}

pub(super) fn stage(layout: &Layout) -> Rect {
    Rect::spanned(Point::default(), point(layout.size.0, layout.size.1))
}
