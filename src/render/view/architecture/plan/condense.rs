//! Moves the cards of a layout closer together, so that it fits a smaller room with text of the same size.
//!
//! The arrangement stays: centres keep their order on both axes, and those in one line stay in one line. Each axis has
//! its tightest positions, the longest paths through the distances that cards and frames need. Those distances also
//! hold everywhere between these positions and the layout's own, so the result is the blend of both that fills the room.

use super::Density;
use super::frames::{self, BETWEEN};
use super::sizes::{Sizes, even};
use super::spots::{SPACING, Spot, Spots};
use crate::geometry::{Rect, clamp, point, rank};

/// The least gaps between the layers of full cards and of compact ones.
const LAYER_GAPS: (f64, f64) = (40.0, 24.0);
/// The least gap between two routes that pass a layer.
const WAYPOINT_GAP: f64 = 5.0;
/// Compact cards take at most this share of the height that they save.
const COMPACT_SLACK: f64 = 0.4;
/// What rounding to whole pixels can take from a distance.
const ROUNDING: f64 = 2.0;

#[derive(Clone, Copy, PartialEq)]
enum Axis {
    X,
    Y,
}

impl Axis {
    /// Where a rectangle begins and ends.
    fn span(self, area: Rect) -> (f64, f64) {
        if self == Axis::X { (area.left, area.right) } else { (area.top, area.bottom) }
    }

    fn centre(self, area: Rect) -> f64 {
        let (start, end) = self.span(area);
        start.midpoint(end)
    }

    fn length(self, area: Rect) -> f64 {
        let (start, end) = self.span(area);
        end - start
    }

    /// The distance from the end of one rectangle to the start of another.
    fn gap(self, first: Rect, second: Rect) -> f64 {
        let ((_, end), (start, _)) = (self.span(first), self.span(second));
        start - end
    }

    /// A rectangle with another centre and length on this axis.
    fn with(self, area: Rect, centre: f64, length: f64) -> Rect {
        match self {
            Axis::X => Rect::around(point(centre, area.centre().y), length, area.height()),
            Axis::Y => Rect::around(point(area.centre().x, centre), area.width(), length),
        }
    }

    /// Whether it is this axis that keeps one rectangle before another.
    fn parts(self, first: Rect, second: Rect) -> bool {
        let is_beside = Axis::X.gap(first, second).max(Axis::X.gap(second, first)) >= SPACING;
        self.gap(first, second) > 0.0 && (self == Axis::X || !is_beside)
    }
}

/// The spots at a density, as close together as this width and height require, or as they can get.
pub fn condense(
    layout: &Spots,
    sizes: &Sizes,
    density: Density,
    (width, height): (f64, f64),
) -> Spots {
    let (full_gap, compact_gap) = LAYER_GAPS;
    let (range, layer_gap, slack) = match density {
        Density::Full => (&sizes.full, full_gap, 1.0),
        Density::Compact => (&sizes.compact, compact_gap, COMPACT_SLACK),
    };

    let wide = resized(layout, Axis::X, &|_, spot| range.comfortable.widths[spot.layer]);
    let narrow = resized(layout, Axis::X, &|_, spot| range.least.widths[spot.layer]);
    let spots = blend(&tighten(layout, narrow, Axis::X, layer_gap), wide, Axis::X, width, 1.0);

    // A narrower card may need more lines for its name.
    let tall = resized(&spots, Axis::Y, &|index, spot| {
        let is_narrow = spot.area.width() < range.comfortable.widths[spot.layer];
        if is_narrow { &range.least } else { &range.comfortable }.height(index)
    });
    let tight = tighten(layout, tall.clone(), Axis::Y, SPACING + ROUNDING);
    let mut spots = blend(&tight, tall, Axis::Y, height, slack);
    spots.separate();
    spots
}

fn resized(spots: &Spots, axis: Axis, length: &dyn Fn(usize, &Spot) -> f64) -> Spots {
    let mut spots = spots.clone();
    for (index, spot) in spots.all.iter_mut().enumerate() {
        spot.area = axis.with(spot.area, axis.centre(spot.area), length(index, spot));
    }
    spots
}

/// The loosest blend that fits a length, with at most this share of the loose spots.
fn blend(tight: &Spots, mut loose: Spots, axis: Axis, room: f64, most: f64) -> Spots {
    let [least, whole] = [tight, &loose].map(|spots| axis.length(spots.bounds()));
    let fitting = (room - 2.0 * ROUNDING - least) / (whole - least).max(1.0);
    let share = if whole <= room { most } else { clamp(fitting, 0.0, most) };

    for (spot, tight) in loose.all.iter_mut().zip(&tight.all) {
        let between = |from: f64, to: f64, share: f64| from + (to - from) * share;
        let centre = between(axis.centre(tight.area), axis.centre(spot.area), share);
        // Cards give way sooner than the gaps, which have the labels.
        let length = between(axis.length(tight.area), axis.length(spot.area), share * share);
        spot.area = axis.with(spot.area, centre.round(), even(length - 1.0).abs());
    }
    loose
}

/// Moves spots as close together on an axis as the arrangement of a layout allows, with this gap between cards.
fn tighten(layout: &Spots, mut spots: Spots, axis: Axis, gap: f64) -> Spots {
    let centre = |spot: usize| axis.centre(layout.all[spot].area);
    let order = super::sorted(spots.all.len(), &|spot| rank(centre(spot)));
    let lines: Vec<&[usize]> = order.chunk_by(|a, b| centre(*a) == centre(*b)).collect();

    let needs = Needs::of(layout, &spots, axis, gap);
    let forwards = longest_paths(&lines, &|a, b| needs.distance(a, b));
    let reversed: Vec<&[usize]> = lines.iter().rev().copied().collect();
    let backwards = longest_paths(&reversed, &|a, b| needs.distance(b, a));

    // What has leeway stays in the middle of it.
    for ((line, from_start), from_end) in lines.iter().zip(forwards).zip(backwards.iter().rev()) {
        for spot in *line {
            let area = &mut spots.all[*spot].area;
            *area = axis.with(*area, (from_start - from_end) / 2.0, axis.length(*area));
        }
    }
    spots
}

/// The least position of each line of spots.
fn longest_paths(lines: &[&[usize]], distance: &dyn Fn(usize, usize) -> f64) -> Vec<f64> {
    let mut positions: Vec<f64> = Vec::new();
    for line in lines {
        let mut least = 0.0_f64;
        for (earlier, position) in lines.iter().zip(&positions) {
            for a in *earlier {
                least = line.iter().map(|b| position + distance(*a, *b)).fold(least, f64::max);
            }
        }
        positions.push(least);
    }
    positions
}

/// The distances that spots need on an axis.
struct Needs<'a> {
    layout: &'a [Spot],
    /// The same spots with their new sizes.
    resized: &'a [Spot],
    /// The frame of each in the layout, or else its own area.
    outlines: Vec<Rect>,
    /// The part of that which it needs at its new size.
    reaches: Vec<Rect>,
    axis: Axis,
    gap: f64,
}

impl<'a> Needs<'a> {
    fn of(layout: &'a Spots, resized: &'a Spots, axis: Axis, gap: f64) -> Needs<'a> {
        let frames: Vec<_> = (0..layout.headers.len()).map(|region| layout.frame(region)).collect();
        let outline =
            |spot: &Spot| spot.region.and_then(|region| frames[region]).unwrap_or(spot.area);
        let reach = |(before, spot): (&Spot, &Spot)| {
            let Some(region) = spot.region else { return spot.area.grown(SPACING / 2.0) };
            // The header begins at the leftmost card.
            let is_first = frames::around(before.area, 0.0).left == outline(before).left;
            frames::around(spot.area, if is_first { layout.headers[region] } else { 0.0 })
                .grown(BETWEEN / 2.0)
        };

        let outlines = layout.all.iter().map(outline).collect();
        let reaches = layout.all.iter().zip(&resized.all).map(reach).collect();
        Needs { layout: &layout.all, resized: &resized.all, outlines, reaches, axis, gap }
    }

    /// The least distance from the centre of a spot to that of a later one.
    fn distance(&self, a: usize, b: usize) -> f64 {
        let (axis, first, second) = (self.axis, &self.layout[a], &self.layout[b]);
        let present = axis.centre(second.area) - axis.centre(first.area);
        let mut distance = 0.0;

        if axis.parts(first.area, second.area) {
            let gap = match (axis, first.is_card, second.is_card) {
                (Axis::X, ..) | (_, true, true) => self.gap,
                (_, false, false) => WAYPOINT_GAP,
                _ => self.gap / 2.0,
            };
            let gap = gap.min(axis.gap(first.area, second.area) + ROUNDING);
            distance = present - axis.gap(self.resized[a].area, self.resized[b].area) + gap;
        }
        if first.region != second.region && axis.parts(self.outlines[a], self.outlines[b]) {
            distance =
                distance.max(present - axis.gap(self.reaches[a], self.reaches[b]) + ROUNDING);
        }
        distance
    }
}
