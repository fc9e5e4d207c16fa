//! Possible shapes of a tier: a column, several staggered columns, a ring, or rows.
//!
//! All items have the same size, and do not overlap in any shape. [`super::tiers`] chooses the best
//! one.

use std::f64::consts::{FRAC_PI_2, TAU};

use super::formation::Style;
use crate::geometry::{Point, Rect, point, polar};

/// The positions of a tier's items, relative to its centre.
#[derive(Clone, Debug, PartialEq)]
pub struct TierShape {
    /// Their centres, in order.
    pub spots: Vec<Point>,
    /// The area that they need.
    pub extent: Rect,
}

/// The maximum useful distance between neighbours, at scale 1.
const PITCH_MAX: f64 = 190.0;
/// How far a link within a tier has to stay away from the centre of another item, at scale 1.
const BOW: f64 = 52.0;

impl TierShape {
    fn of(spots: Vec<Point>, foot: Rect) -> TierShape {
        let feet = spots.iter().map(|at| foot.moved(*at));
        let extent = feet.reduce(Rect::union).unwrap_or_default();
        TierShape { spots, extent }
    }

    /// Mirrors the positions within the same area.
    pub fn mirror(&mut self) {
        let xs = || self.spots.iter().map(|it| it.x);
        let (low, high) = (xs().fold(f64::MAX, f64::min), xs().fold(f64::MIN, f64::max));
        self.spots.iter_mut().for_each(|spot| spot.x = low + high - spot.x);
    }

    fn overlaps(&self, foot: Rect) -> bool {
        let spots = self.spots.iter().enumerate();
        spots.into_iter().any(|(i, a)| {
            let within = foot.moved(*a).grown(-0.01);
            self.spots[..i].iter().any(|b| within.overlaps(foot.moved(*b)))
        })
    }
}

/// The possible shapes for this many items, the simplest first. `adjacent` says whether the items are
/// linked to each other.
pub fn of(
    count: usize,
    foot: Rect,
    height: f64,
    scale: f64,
    adjacent: bool,
    style: Style,
) -> Vec<TierShape> {
    let bows: &[f64] = if adjacent && count > 2 { &[1.0, 0.6, 0.3, 0.0] } else { &[0.0] };
    let bowed = bows.iter().filter_map(|bow| column(count, foot, height, scale, *bow));
    let mut list: Vec<TierShape> = bowed.collect();
    if list.is_empty() && style == Style::Any {
        list.extend(rows(count, foot, height, scale));
    }
    if matches!(style, Style::Staggered | Style::Any) && count > 2 {
        list.extend([2, 3].into_iter().filter_map(|wide| staggered(count, wide, foot, height)));
        for wider in [1.0, 1.4] {
            let turns = [0.0, 0.5, 0.25, 0.75].into_iter();
            list.extend(turns.filter_map(|turn| ring(count, turn, wider, foot, height)));
        }
    }
    list
}

/// A column. If the items are linked to each other, it is curved like a parabola, so that no link
/// passes behind an item.
fn column(count: usize, foot: Rect, height: f64, scale: f64, bow: f64) -> Option<TierShape> {
    let pitch = pitch(count, foot, height, scale)?;
    let steps = count.saturating_sub(1) as f64;
    let bow = bow * (BOW * scale * steps * steps / 4.0).min(200.0 * scale);
    let spot = |index: usize| {
        let off = if steps > 0.0 { 2.0 * index as f64 / steps - 1.0 } else { 0.0 };
        point(bow * (1.0 - off * off), off * steps * pitch / 2.0)
    };
    Some(TierShape::of((0..count).map(spot).collect(), foot))
}

/// Rows, with as few columns as the height allows.
fn rows(count: usize, foot: Rect, height: f64, scale: f64) -> Option<TierShape> {
    let fitting = (height / foot.height()) as usize;
    let wide = count.div_ceil(fitting.max(1));
    let rows = count.div_ceil(wide);
    let pitch = pitch(rows, foot, height, scale)?;
    let spot = |index: usize| {
        let (row, column) = (index / wide, index % wide);
        // An incomplete last row is centred.
        let in_row = wide.min(count - row * wide);
        let inset = (wide - in_row) as f64 / 2.0;
        let off = row as f64 - (rows - 1) as f64 / 2.0;
        point((column as f64 + inset) * foot.width(), off * pitch)
    };
    Some(TierShape::of((0..count).map(spot).collect(), foot))
}

/// The distance between rows; `None` if they do not fit.
fn pitch(rows: usize, foot: Rect, height: f64, scale: f64) -> Option<f64> {
    let pitch = (height / rows.max(1) as f64).min(foot.height().max(PITCH_MAX * scale));
    (pitch >= foot.height()).then_some(pitch)
}

/// Several columns, in which each item is slightly lower than the one before.
fn staggered(count: usize, wide: usize, foot: Rect, height: f64) -> Option<TierShape> {
    let step = (height - foot.height()) / count.saturating_sub(1).max(1) as f64;
    let step = step.min(foot.height() * 1.35 / wide as f64);
    if step * (wide as f64) < foot.height() || count <= wide {
        return None;
    }
    let spot = |index: usize| {
        let off = index as f64 - (count - 1) as f64 / 2.0;
        point((index % wide) as f64 * foot.width() * 1.15, off * step)
    };
    Some(TierShape::of((0..count).map(spot).collect(), foot))
}

/// A ring, clockwise from the top. It can be rotated by a share of a step, and be wider than
/// necessary.
fn ring(count: usize, turn: f64, wider: f64, foot: Rect, height: f64) -> Option<TierShape> {
    let most = (height - foot.height()) / 2.0;
    let radius = most.min(foot.height() * count as f64 / 4.0);
    let angle = |index| TAU * (index as f64 + turn) / count as f64 - FRAC_PI_2;
    let circle: Vec<Point> = (0..count).map(|index| polar(angle(index)) * radius).collect();
    [0.6, 0.8, 1.0, 1.25, 1.5].into_iter().find_map(|share| {
        let spot = |at: &Point| point(at.x * share * wider, at.y);
        let form = TierShape::of(circle.iter().map(spot).collect(), foot);
        let fits = count > 3 && form.extent.height() <= height + 0.01;
        (fits && !form.overlaps(foot)).then_some(form)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const FOOT: Rect = Rect { left: -45.0, top: -45.0, right: 45.0, bottom: 80.0 };

    #[test]
    fn no_form_overlaps_or_is_higher_than_it_may_be() {
        for count in 1..=12 {
            for height in [126.0, 300.0, 560.0, 900.0] {
                for style in [Style::Clear, Style::Staggered, Style::Any] {
                    for form in of(count, FOOT, height, 1.0, true, style) {
                        let what = format!("{count} in {height}, {style:?}: {form:?}");
                        assert_eq!(form.spots.len(), count, "{what}");
                        assert!(!form.overlaps(FOOT), "{what}");
                        assert!(form.extent.height() <= height + 0.1, "{what}");
                    }
                }
            }
        }
    }
}
