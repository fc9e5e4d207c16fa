//! Names the messages of a space-time diagram that has few, and finds the time range of a race.

use super::{Arrow, Diagram, messages};
use crate::drawing::Font;
use crate::geometry::{Point, Rect, point};
use crate::timeline::window::{SHORTEST, Window};
use kernel::record::Records;
use kernel::time::Duration;
use pattern::declare::{Glyph, Info};

/// A diagram with more messages than these, apart from heartbeats, has no labels.
const MOST: usize = 80;

/// A race has at most so many.
const RACE: usize = 24;

/// The height of a label, and its distance from its arrow.
const HEIGHT: f64 = 12.0;
const GAP: f64 = 4.0;

/// Messages of a broadcast that arrive further apart than this, in pixels, have a label each.
const TOGETHER: f64 = 120.0;

/// The text at an arrow.
#[derive(Clone, Debug, PartialEq)]
pub struct Label {
    /// The index of the arrow.
    pub arrow: usize,
    /// The space that it takes.
    pub area: Rect,
    /// Its words.
    pub text: String,
}

/// The time range of the last messages within a range, heartbeats apart, with a margin.
pub fn fitted(records: &Records, info: &Info, range: Window) -> Window {
    let first = records.partition_point(|it| it.at < range.from);
    let last = records.partition_point(|it| it.at <= range.to);
    let mut race = messages(records, first..last);
    race.retain(|it| {
        info.messages.get(usize::from(it.kind)).is_some_and(|it| it.glyph != Glyph::Dot)
    });
    let race = &race[race.len().saturating_sub(RACE)..];
    let from = race.first().map_or(range.from, |it| it.at);
    let to = race.iter().map(|it| it.end.map_or(it.at, |end| end.1)).max().unwrap_or(range.to);
    let span = to.min(range.to).since(from).max(SHORTEST);
    // The last labels are on the right of their arrows.
    Window { from: from - Duration(span.0 / 16), to: from + span + Duration(span.0 / 8) }
}

impl Diagram {
    /// Labels for as many arrows as have room within a time range. `texts` gives those of an arrow, the longest first.
    pub fn labels(
        &self,
        within: Window,
        mut texts: impl FnMut(&Arrow) -> Vec<String>,
    ) -> Vec<Label> {
        let named = || self.arrows.iter().enumerate().filter(|it| !it.1.quiet);
        if named().count() > MOST {
            return Vec::new();
        }
        let (left, right) = (self.scale.x(within.from), self.scale.x(within.to));
        let mut labels: Vec<Label> = Vec::new();
        for (index, arrow) in named() {
            let texts = texts(arrow);
            let twins = labels
                .iter()
                .filter(|it| texts.contains(&it.text))
                .map(|it| &self.arrows[it.arrow]);
            let twins = twins.filter(|it| it.from == arrow.from);
            let apart = twins.map(|it| (it.to.x - arrow.to.x).abs()).reduce(f64::min);
            if apart.is_some_and(|it| it < TOGETHER) {
                continue;
            }
            let is_free = |area: &Rect| {
                area.left >= left
                    && area.right <= right
                    && !labels.iter().any(|it| it.area.grown(1.0).overlaps(*area))
            };
            let is_clear = |area: &Rect| !named().any(|(_, it)| area.meets(it.from, it.to));
            let label = |may_cross: bool| {
                texts.iter().find_map(|text| {
                    let mut areas: Vec<Rect> = self.areas(arrow, Font::SMALL.width(text)).collect();
                    if apart.is_some() {
                        // A straggler is named where it arrives.
                        areas.reverse();
                    }
                    let area =
                        areas.into_iter().find(|it| is_free(it) && (may_cross || is_clear(it)))?;
                    Some(Label { arrow: index, area, text: text.clone() })
                })
            };
            let found = label(false).or_else(|| label(true));
            labels.extend(found);
        }
        labels
    }

    /// The places for a label of this width: beside its arrow and between two lanes, from the sender on.
    fn areas(&self, arrow: &Arrow, width: f64) -> impl Iterator<Item = Rect> {
        let Arrow { from, to, .. } = *arrow;
        let pitch = self.lanes[arrow.lanes.0].pitch;
        let (rise, rows) = (to.y - from.y, if pitch < 3.0 * HEIGHT { 1 } else { 2 });
        let gaps = 0..arrow.lanes.0.abs_diff(arrow.lanes.1).max(1);
        let offsets = gaps.flat_map(move |gap| {
            (1..=rows).map(move |row| pitch * (gap as f64 + f64::from(row) / f64::from(rows + 1)))
        });
        offsets.flat_map(move |offset| {
            let x = |by: f64| from.towards(to, (by / rise.abs().max(1.0)).min(1.0)).x;
            let (left, right) = (x(offset - HEIGHT / 2.0), x(offset + HEIGHT / 2.0));
            let at = |x: f64| -> Point { point(x, from.y + offset.copysign(rise)) };
            let half = GAP + width / 2.0;
            [at(left - half), at(right + half)].map(|it| Rect::around(it, width, HEIGHT))
        })
    }
}
