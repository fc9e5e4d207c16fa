//! Formations of nodes: how a group fits into an area.

use std::f64::consts::{FRAC_PI_2, TAU};

use crate::geometry::{Point, Rect, clamp, point, polar};

pub(crate) use super::measures::TIMER_GAP;
pub use super::measures::{Measures, NodeShape};

/// The rings that some servers and their clients can form, each with a cost for how odd it looks. The centres of the
/// servers come first.
pub(super) fn arrangements(
    servers: &[NodeShape],
    clients: &[NodeShape],
    region: Rect,
    measures: Measures,
) -> Vec<(Vec<Point>, f64)> {
    let (server, client) = (measures.footprints(servers), measures.footprints(clients));
    let (servers, clients) = (servers.len(), clients.len());
    // A pair lies along the longer side.
    let first = if servers + clients == 2 && region.width() > region.height() { 0.75 } else { 0.0 };
    let rings_in = |count: usize, area: Rect, foot: Rect| {
        let Some(free) = centres_within(area, foot) else { return Vec::new() };
        // A few cards that are further apart no longer look like a ring.
        let most = (260.0 + 50.0 * count as f64) * measures.text_scale();
        // Most of the width that the cards can spare stays free, as room to drag them to.
        let spare = (free.width() - 0.7 * most).max(0.0);
        let width = (free.width() - 0.75 * spare).min(most);
        rings(count, first, Rect::around(free.centre(), width, free.height().min(0.75 * most)))
    };

    // Clients that close the ring at its bottom have clear links to all servers.
    let mut arrangements = rings_in(servers + clients, region, server.union(client));
    for (centres, _) in &mut arrangements {
        centres[servers.div_ceil(2)..].reverse();
        centres[servers.div_ceil(2)..servers].reverse();
    }
    for Seats { centres, rest } in seats(clients, client, region) {
        for (ring, oddness) in rings_in(servers, rest, server) {
            arrangements.push(([ring, centres.clone()].concat(), CLIENTS_APART + oddness));
        }
    }
    arrangements
}

/// The cost of having the clients outside the ring.
const CLIENTS_APART: f64 = 3.0;

/// Where the clients are, and the area that is left for the ring.
struct Seats {
    centres: Vec<Point>,
    rest: Rect,
}

/// The places for clients outside a ring: below it, or to its left.
fn seats(count: usize, foot: Rect, region: Rect) -> Vec<Seats> {
    let (rows, above) = split_rows(count, foot.grown(3.0), region);
    let column = Rect { right: region.left + foot.width() + 12.1, ..region };
    let mut seats = Vec::new();
    for gap in [60.0, 8.0] {
        let below = (rows, Rect { bottom: above.bottom - gap, ..region });
        let beside = (column, Rect { left: column.right + gap, ..region });
        for (area, rest) in [below, beside] {
            seats.extend(
                spread(count, foot.grown(3.0), area, 1.5).map(|centres| Seats { centres, rest }),
            );
        }
    }
    seats
}

/// The area of the centres at which a card is within a region; `None` if it is too large.
pub(super) fn centres_within(region: Rect, foot: Rect) -> Option<Rect> {
    let free = Rect {
        left: region.left - foot.left,
        top: region.top - foot.top,
        right: region.right - foot.right,
        bottom: region.bottom - foot.bottom,
    };
    (free.width() >= 0.0 && free.height() >= 0.0).then_some(free)
}

/// Rings of centres that fill an area clockwise, each with a cost for how odd it looks. `first` is the share of a
/// turn from the top to the first centre. Ellipses come first; rings with even rows and straighter sides hold more cards.
pub(super) fn rings(count: usize, first: f64, free: Rect) -> Vec<(Vec<Point>, f64)> {
    let mut rings = Vec::new();
    for (bulge, oddness) in [(None, 0.0), (Some(1.0), 0.5), (Some(1.4), 1.0), (Some(3.0), 2.0)] {
        for steps_back in [0.0, 0.5] {
            let spot = |index: usize| {
                let turn = (1.0 + first + (index as f64 - steps_back) / count as f64).fract();
                let round = polar(TAU * turn - FRAC_PI_2);
                bulge.map_or(round, |bulge| {
                    point(clamp(bulge * round.x, -1.0, 1.0), turn.min(1.0 - turn))
                })
            };
            rings.push((
                stretched((0..count).map(spot).collect(), free),
                oddness + 4.0 * steps_back,
            ));
        }
    }
    rings
}

/// Points, scaled so that they fill an area.
fn stretched(mut points: Vec<Point>, area: Rect) -> Vec<Point> {
    let taken =
        points.iter().map(|at| Rect::around(*at, 0.001, 0.001)).reduce(Rect::union).unwrap_or(area);
    for at in &mut points {
        let Point { x, y } = *at - taken.centre();
        *at = area.centre()
            + point(x * area.width() / taken.width(), y * area.height() / taken.height());
    }
    points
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

/// Fills rows with at most `most` items each, in their order, and spreads them over the area. Each tier
/// begins a row. Returns their centres; `None` if they do not fit.
pub(super) fn packed(tiers: &[Vec<Rect>], most: usize, region: Rect) -> Option<Vec<Point>> {
    let rows: Vec<&[Rect]> =
        tiers.iter().flat_map(|feet| rows(feet, most, region.width())).collect();
    let height = |row: &&[Rect]| row.iter().map(|foot| foot.height()).fold(0.0, f64::max);
    let middles = justified(rows.iter().map(height).collect(), region.top, region.bottom)?;

    let mut centres = Vec::new();
    for (row, y) in rows.iter().zip(middles) {
        let widths = row.iter().map(|foot| foot.width()).collect();
        centres
            .extend(justified(widths, region.left, region.right)?.into_iter().map(|x| point(x, y)));
    }
    Some(centres)
}

/// The middles of some lengths with equal gaps from `start` to `end`. A single one is centred.
fn justified(mut lengths: Vec<f64>, start: f64, end: f64) -> Option<Vec<f64>> {
    let spare = end - start - lengths.iter().sum::<f64>();
    let gap = spare / (lengths.len().max(2) - 1) as f64;
    let mut next = if lengths.len() == 1 { start + spare / 2.0 } else { start };
    for length in &mut lengths {
        (*length, next) = (next + *length / 2.0, next + *length + gap);
    }
    (spare >= 0.0).then_some(lengths)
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

/// The last resort: names on a grid. Returns the centres, the largest scale without overlaps, and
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
    // At scale 1, a card with only a name is 80 pixels wide.
    ((0..count).map(position).collect(), (dx.min(dy) / 90.0).min(0.5), point(dx, dy))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_does_not_fit_is_refused() {
        let measures = Measures { scale: 1.0, cells: 4, badges: true };
        let small = Rect { left: 0.0, top: 0.0, right: 100.0, bottom: 100.0 };
        assert!(arrangements(&[NodeShape::SERVER; 5], &[], small, measures).is_empty());
        assert!(arrangements(&[], &[NodeShape::CLIENT; 3], small, measures).is_empty());
    }
}
