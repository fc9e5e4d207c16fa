//! Formations of nodes: how a group fits into an area.
//!
//! Tries rings, pairs and grids at decreasing scales until nothing overlaps. [`crate::layout`]
//! handles partitions.

use std::f64::consts::{PI, TAU};

use crate::geometry::{Point, Rect, clamp, passes, point, polar, rank};
use kernel::order::by_key;

pub use super::measures::{Measures, NodeShape, TARGET, inner_name};

/// The formations that may be tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Rings, and tiers with one column: no link passes behind another node.
    Clear,
    /// Tiers from top to bottom, even if the area is wide.
    Turned,
    /// Tiers with several columns, and rings in which links of clients pass behind nodes.
    Staggered,
    /// Also rows and columns.
    Any,
}

/// A group to be placed: its servers in order, then its clients.
pub struct Group<'a> {
    /// The angle of each server on the ring without a partition, clockwise from the top.
    pub bearings: &'a [f64],
    /// The shape of each server.
    pub servers: &'a [NodeShape],
    /// The shapes of the clients that are placed with them.
    pub clients: &'a [NodeShape],
}

/// Places a group within an area: the centres of the servers, then of the clients. `None` if they
/// do not fit.
pub fn fit(group: &Group, region: Rect, measures: Measures, style: Style) -> Option<Vec<Point>> {
    // Large nodes must leave space for their links, and beside them for a partition.
    let air = 3.0 + 60.0 * (measures.scale - 1.0).max(0.0);
    let aside = if measures.scale > 1.0 { 140.0 * measures.scale } else { 0.0 };
    let region = Rect { left: region.left + aside, right: region.right - aside, ..region };
    let (foot, count) = (measures.footprints(group.clients), group.clients.len());
    let (rows, rest) = split_rows(count, foot, region);
    let clients = spread(count, foot, rows, measures.scale)?;
    let formations = formations(group, rest, measures, style)?;
    let built: Vec<NodeShape> = group.servers.iter().chain(group.clients).copied().collect();
    let mut best: Option<(usize, Vec<Point>)> = None;
    // In a narrow area, clients cannot move aside.
    let asides = if region.width() < region.height() { &ASIDE[..1] } else { &ASIDE };
    for servers in formations {
        for share in asides {
            let aside = point(share * region.width(), 0.0);
            let clients = clients.iter().map(|at| *at + aside);
            let positions: Vec<Point> = servers.iter().copied().chain(clients).collect();
            let parts: Vec<Vec<Rect>> = positions
                .iter()
                .zip(&built)
                .map(|(at, build)| measures.parts(*at, *build))
                .collect();
            if clear(&parts, region, air) {
                let hidden = hidden(&positions, &built, measures);
                if best.as_ref().is_none_or(|it| hidden < it.0) {
                    best = Some((hidden, positions));
                }
            }
            if count == 0 || best.as_ref().is_some_and(|it| it.0 == 0) {
                break;
            }
        }
        if best.as_ref().is_some_and(|it| it.0 == 0 || style != Style::Clear) {
            break;
        }
    }
    best.filter(|it| it.0 == 0 || style != Style::Clear).map(|it| it.1)
}

/// How far clients can move aside so that no server covers their links, in widths of the area.
const ASIDE: [f64; 7] = [0.0, -0.1, 0.1, -0.2, 0.2, -0.32, 0.32];

/// How often a link passes behind another node, if all nodes except clients among themselves are
/// linked.
fn hidden(positions: &[Point], builds: &[NodeShape], measures: Measures) -> usize {
    let mut count = 0;
    for (a, from) in positions.iter().enumerate() {
        for (b, to) in positions[..a].iter().enumerate() {
            if builds[a].is_client() && builds[b].is_client() {
                continue;
            }
            let behind = |(at, build): &(&Point, &NodeShape)| {
                passes(*from, *to, **at, measures.radius(**build))
            };
            count += positions.iter().zip(builds).filter(behind).count();
        }
    }
    count
}

/// Distributes nodes of this size evenly in one or more rows. `None` if they do not fit.
pub fn spread(count: usize, foot: Rect, region: Rect, scale: f64) -> Option<Vec<Point>> {
    let foot = foot.grown(3.0);
    let (per_row, rows) = rows_of(count, region.width(), foot);
    if foot.width() > region.width() || rows as f64 * foot.height() > region.height() + 0.01 {
        return (count == 0).then(Vec::new);
    }
    let pitch = (region.width() / per_row as f64).min(foot.width().max(150.0 * scale));
    let row_height = region.height() / rows as f64;
    let position = |i: usize| {
        let (row, column) = (i / per_row, i % per_row);
        let in_row = per_row.min(count - row * per_row) as f64;
        let x = region.centre().x + (column as f64 - (in_row - 1.0) / 2.0) * pitch;
        let y = region.top + (row as f64 + 0.5) * row_height;
        point(x - foot.centre().x, y - foot.centre().y)
    };
    Some((0..count).map(position).collect())
}

/// Reserves the rows at the bottom of an area that this many nodes need.
pub fn split_rows(count: usize, foot: Rect, region: Rect) -> (Rect, Rect) {
    let foot = foot.grown(3.0);
    let (_, rows) = rows_of(count, region.width(), foot);
    let edge = if count == 0 { region.bottom } else { region.bottom - rows as f64 * foot.height() };
    (Rect { top: edge, ..region }, Rect { bottom: edge, ..region })
}

fn rows_of(count: usize, width: f64, foot: Rect) -> (usize, usize) {
    let per_row = ((width / foot.width()) as usize).clamp(1, count.max(1));
    let rows = count.div_ceil(per_row).max(1);
    // Rows of equal length look better than a full one and a remainder.
    (count.div_ceil(rows).max(1), rows)
}

/// Fills rows with items of any size, in their order, and spreads them over the area. Each tier
/// begins a row. Returns their centres; `None` if they do not fit.
pub(super) fn packed(tiers: &[Vec<Rect>], region: Rect) -> Option<Vec<Point>> {
    // Rows of equal length look better than full ones and a remainder.
    let largest = tiers.iter().map(Vec::len).max().unwrap_or(0);
    let mut limits = (1..=largest).map(|most| -> Vec<&[Rect]> {
        tiers.iter().flat_map(|feet| rows(feet, most, region.width())).collect()
    });
    let height = |row: &[Rect]| row.iter().copied().fold(Rect::default(), Rect::union);
    let spare = |rows: &[&[Rect]]| {
        region.height() - rows.iter().map(|row| height(row).height()).sum::<f64>()
    };
    let rows = limits.find(|rows| spare(rows) >= 0.0)?;
    let between_rows = spare(&rows) / rows.len() as f64;
    let (mut top, mut positions) = (region.top + between_rows / 2.0, Vec::new());
    for row in rows {
        let spare = region.width() - row.iter().map(|it| it.width()).sum::<f64>();
        if spare < 0.0 {
            return None;
        }
        let gap = spare / row.len() as f64;
        let mut left = region.left + gap / 2.0;
        for foot in row {
            positions.push(point(left - foot.left, top - height(row).top));
            left += foot.width() + gap;
        }
        top += height(row).height() + between_rows;
    }
    Some(positions)
}

/// Breaks items into rows of at most so many, and of at most this width.
fn rows(mut feet: &[Rect], most: usize, width: f64) -> Vec<&[Rect]> {
    let mut rows = Vec::new();
    while !feet.is_empty() {
        let mut taken = 0.0;
        let fitting = feet.iter().take(most).take_while(|foot| {
            taken += foot.width();
            taken <= width
        });
        let (row, rest) = feet.split_at(fitting.count().max(1));
        rows.push(row);
        feet = rest;
    }
    rows
}

/// The last resort: circles on a grid. Returns the centres, the largest scale without overlaps, and
/// the size of a cell.
pub fn grid(count: usize, region: Rect) -> (Vec<Point>, f64, Point) {
    let (width, height) = (region.width().max(1.0), region.height().max(1.0));
    let columns = ((count as f64 * width / height).sqrt().ceil() as usize).clamp(1, count.max(1));
    let rows = count.div_ceil(columns).max(1);
    let (dx, dy) = (width / columns as f64, height / rows as f64);
    let position = |i: usize| {
        let (column, row) = ((i % columns) as f64, (i / columns) as f64);
        point(region.left + (column + 0.5) * dx, region.top + (row + 0.5) * dy)
    };
    // At scale 1, a circle with its ring is 84 pixels wide.
    ((0..count).map(position).collect(), (dx.min(dy) / 90.0).min(0.5), point(dx, dy))
}

/// Possible formations of servers in an area, the best first. `None` if not even one server fits.
fn formations(
    group: &Group,
    region: Rect,
    measures: Measures,
    style: Style,
) -> Option<Vec<Vec<Point>>> {
    let (bearings, count) = (group.bearings, group.bearings.len());
    let foot = measures.footprints(group.servers);
    // The area for the centres.
    let free = Rect {
        left: region.left - foot.left,
        top: region.top - foot.top,
        right: region.right - foot.right,
        bottom: region.bottom - foot.bottom,
    };
    if count == 0 {
        return Some(vec![Vec::new()]);
    }
    if free.width() < 0.0 || free.height() < 0.0 {
        return None;
    }
    if count == 1 {
        return Some(vec![vec![free.centre()]]);
    }
    let is_whole = (bearings[count - 1] * count as f64 - TAU * (count - 1) as f64).abs() < 1e-6;
    // A wide stage has room at both sides of a whole ring, to which nodes can be dragged.
    let aside = if is_whole { clamp(free.width() / 2.0 - 150.0, 0.0, 70.0) } else { 0.0 };
    let middle = Rect { left: free.left + aside, right: free.right - aside, ..free };
    let mut list: Vec<Vec<Point>> =
        turns(bearings).into_iter().map(|turn| ring(count, middle, measures.scale, turn)).collect();
    if measures.scale > 1.0 || is_whole && count % 2 == 1 && style != Style::Any {
        // Turning the ring is worse than smaller nodes, and makes an odd one lopsided.
        list.truncate(1);
    }
    if style == Style::Any {
        // Nodes can be dragged to the space beside them.
        let aside = 0.12 * free.width();
        let area = Rect { left: free.left + aside, right: free.right - aside, ..free };
        list.extend((1..=count.min(4)).map(|columns| lattice(count, columns, area)));
    }
    Some(list)
}

/// Places servers clockwise on an ellipse that is as large as useful. `turn` is the angle of the
/// first one from the top.
fn ring(count: usize, free: Rect, scale: f64, turn: f64) -> Vec<Point> {
    let positions: Vec<Point> =
        (0..count).map(|i| polar(turn + TAU * i as f64 / count as f64 - PI / 2.0)).collect();
    let start = Rect::around(positions[0], 0.0, 0.0);
    let taken = positions.iter().fold(start, |all, at| all.union(Rect::around(*at, 0.0, 0.0)));
    // The maximum useful distance between neighbours.
    let chord = 125.0 * scale.max(0.6) / polar(PI / count as f64).y;
    let high = (free.height() / taken.height().max(1e-6)).min(chord);
    let wide = (free.width() / taken.width().max(1e-6)).min(1.25 * chord);
    let middle = taken.centre();
    let position =
        |at: &Point| free.centre() + point((at.x - middle.x) * wide, (at.y - middle.y) * high);
    positions.iter().map(position).collect()
}

/// Places servers in staggered columns, row by row.
fn lattice(count: usize, columns: usize, free: Rect) -> Vec<Point> {
    let rows = count.div_ceil(columns);
    let share = |i: usize, of: usize| if of < 2 { 0.5 } else { i as f64 / (of - 1) as f64 };
    let position = |i: usize| {
        let (row, column) = (i / columns, i % columns);
        let in_row = columns.min(count - row * columns);
        // An incomplete last row is centred.
        let x = if in_row == 1 { 0.5 } else { share(column, in_row) };
        point(free.left + x * free.width(), free.top + share(row, rows) * free.height())
    };
    (0..count).map(position).collect()
}

/// The rotations of a ring that are symmetric, beginning with the one that moves nodes least.
fn turns(bearings: &[f64]) -> Vec<f64> {
    let count = bearings.len();
    let pull = bearings.iter().enumerate().fold(Point::default(), |sum, (i, bearing)| {
        sum + polar(bearing - TAU * i as f64 / count as f64)
    });
    let wanted = if pull.length() < 1e-6 { 0.0 } else { pull.y.atan2(pull.x) };
    // Two servers are above each other, in their previous order.
    let symmetric: Vec<f64> = match count {
        2 if polar(bearings[0]).x >= polar(bearings[1]).x - 1e-6 => vec![0.0],
        2 => vec![PI],
        // Symmetric about the vertical or the horizontal axis.
        _ => (0..2 * count)
            .flat_map(|k| [k as f64 * PI / count as f64, PI / 2.0 + k as f64 * PI / count as f64])
            .collect(),
    };
    let off = |turn: f64| {
        let angle = (turn - wanted).rem_euclid(TAU);
        angle.min(TAU - angle)
    };
    let mut sorted = symmetric;
    by_key(&mut sorted, |turn| rank(off(*turn)));
    sorted.truncate(6);
    sorted
}

/// Whether everything is within the area and at this distance from each other.
fn clear(nodes: &[Vec<Rect>], region: Rect, air: f64) -> bool {
    let within = region.grown(0.5);
    nodes.iter().enumerate().all(|(i, parts)| {
        parts.iter().all(|part| {
            let part_with_air = part.grown(air);
            within.covers(*part)
                && nodes[..i].iter().flatten().all(|other| !part_with_air.overlaps(*other))
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: Measures = Measures { scale: 1.0, cells: 4, badges: true, beside: false };
    const REGION: Rect = Rect { left: 0.0, top: 0.0, right: 500.0, bottom: 600.0 };

    fn bearings(of: usize, indices: impl IntoIterator<Item = usize>) -> Vec<f64> {
        indices.into_iter().map(|i| TAU * i as f64 / of as f64).collect()
    }

    fn placed(bearings: &[f64]) -> Vec<Point> {
        let servers = vec![NodeShape::SERVER; bearings.len()];
        fit(&Group { bearings, servers: &servers, clients: &[] }, REGION, ROOM, Style::Clear)
            .expect("there is room")
    }

    #[test]
    fn a_whole_ring_has_its_first_server_at_the_top_and_runs_clockwise() {
        let at = placed(&bearings(4, 0..4));
        assert!((at[0].x - at[2].x).abs() < 0.1 && at[0].y < at[1].y);
        assert!(at[1].x > at[0].x && at[2].y > at[1].y && at[3].x < at[0].x);
    }

    #[test]
    fn a_pair_stands_upright_with_the_higher_one_on_top() {
        let at = placed(&bearings(5, [0, 1]));
        assert!((at[0].x - at[1].x).abs() < 0.1 && at[0].y < at[1].y);
        // In a ring of five, n2 is at the bottom and n4 at the upper left.
        let at = placed(&bearings(5, [2, 4]));
        assert!(at[1].y < at[0].y);
    }

    #[test]
    fn three_of_five_keep_their_sides() {
        // n2 is at the lower right, n3 at the lower left, n4 at the upper left.
        let at = placed(&bearings(5, [2, 3, 4]));
        assert!(at[0].x > at[1].x && at[0].x > at[2].x && at[2].y < at[1].y);
    }

    #[test]
    fn what_does_not_fit_is_refused() {
        let small = Rect { right: 100.0, bottom: 100.0, ..REGION };
        let (bearings, servers) = (&bearings(5, 0..5), &[NodeShape::SERVER; 5]);
        let ring = Group { bearings, servers, clients: &[] };
        assert!(fit(&ring, small, ROOM, Style::Any).is_none());
        let row = Group { bearings: &[], servers: &[], clients: &[NodeShape::CLIENT; 3] };
        assert!(fit(&row, small, ROOM, Style::Any).is_none());
    }
}
