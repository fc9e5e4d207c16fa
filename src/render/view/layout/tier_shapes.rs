//! Possible shapes of a tier: a column, several staggered columns, a ring, or rows.
//!
//! All items have the same size, and do not overlap in any shape. [`super::tiers`] chooses the best
//! one.

use super::formation::rings;
use crate::geometry::{Point, Rect, point};

/// The positions of a tier's items, relative to its centre.
#[derive(Clone, Debug, PartialEq)]
pub struct TierShape {
    /// Their centres, in order.
    pub spots: Vec<Point>,
    /// The area that they need.
    pub extent: Rect,
}

/// The maximum useful gap between neighbours, at scale 1.
const GAP_MAX: f64 = 160.0;

impl TierShape {
    fn of(spots: Vec<Point>, foot: Rect) -> TierShape {
        let feet = spots.iter().map(|at| foot.moved(*at));
        let extent = feet.reduce(Rect::union).unwrap_or_default();
        TierShape { spots, extent }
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
pub fn of(count: usize, foot: Rect, height: f64, scale: f64, adjacent: bool) -> Vec<TierShape> {
    let steps = count.saturating_sub(1) as f64;
    let span = (height - foot.height()).min(steps * (foot.height() + GAP_MAX * scale));
    if span < 0.0 {
        return Vec::new();
    }
    // Each item is lower than the one before. `indent` has its index and its height from -1 to 1, and returns widths.
    let column = |indent: &dyn Fn(usize, f64) -> f64| {
        let spot = |index: usize| {
            let level = (2.0 * index as f64 - steps) / steps.max(1.0);
            point(indent(index, level) * foot.width(), level * span / 2.0)
        };
        TierShape::of((0..count).map(spot).collect(), foot)
    };

    // A column that is curved like a parabola lets links pass its items.
    let bows: &[f64] = if count > 2 { &[0.0, 0.7, -0.7, 1.4, -1.4, 2.0, -2.0] } else { &[0.0] };
    let mut list: Vec<TierShape> =
        bows.iter().map(|bow| column(&|_, level| bow * (1.0 - level * level))).collect();
    if count > 1 {
        // A shorter column is not level with its neighbours, which lengthens its links.
        list.push(TierShape::of(list[0].spots.iter().map(|spot| *spot * 0.5).collect(), foot));
    }
    if count > 2 {
        for widths in [3.0, 2.2, 1.5].into_iter().filter(|_| adjacent) {
            let rings =
                rings(count, 0.0, Rect::around(Point::default(), widths * foot.width(), span));
            list.extend(rings.into_iter().take(4).map(|(spots, _)| TierShape::of(spots, foot)));
        }
        list.extend([2, 3].map(|wide| column(&|index, _| 1.1 * (index % wide) as f64)));
    } else if span < steps * foot.height() {
        list.clear();
    }
    if span < steps * foot.height() {
        list.extend(rows(count, foot, height, scale));
    }
    list.retain(|shape| !shape.overlaps(foot));
    list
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
    let pitch = (height / rows.max(1) as f64).min(foot.height() + GAP_MAX * scale);
    (pitch >= foot.height()).then_some(pitch)
}

#[cfg(test)]
mod tests {
    use super::*;

    const FOOT: Rect = Rect { left: -45.0, top: -45.0, right: 45.0, bottom: 80.0 };

    #[test]
    fn no_form_overlaps_or_is_higher_than_it_may_be() {
        for count in 1..=12 {
            for height in [126.0, 300.0, 560.0, 900.0] {
                for form in of(count, FOOT, height, 1.0, true) {
                    let what = format!("{count} in {height}: {form:?}");
                    assert_eq!(form.spots.len(), count, "{what}");
                    assert!(!form.overlaps(FOOT), "{what}");
                    assert!(form.extent.height() <= height + 0.1, "{what}");
                }
            }
        }
    }
}
