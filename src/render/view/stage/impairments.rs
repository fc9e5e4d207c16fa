//! Impairments of a node that its shape does not show: it is slow, its clock is wrong, or it is
//! clogged. Each has its own corner, a shape and a short text.
//!
//! A label is in the area of the timer's ring, and extends to the side if it is too long.

use crate::geometry::{Point, Rect};
use crate::layout::Clearance;
use crate::layout::formation::{Measures, NodeShape};
use kernel::clock::{Drift, Offset};
use kernel::flights::Flight;
use kernel::ids::NodeId;
use kernel::prose::noun;
use kernel::time::Duration;
use pattern::declare::Outline;
use run::frame::{ClockFrame, Frame, NodeFrame};

/// An impairment of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Impairment {
    /// Which impairment it is.
    pub kind: ImpairmentKind,
    /// A short text, such as `5ms`.
    pub text: String,
    /// A full text, such as `takes 5ms for every event`.
    pub meaning: String,
}

/// The kinds of impairments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ImpairmentKind {
    /// Its clock has an offset or a drift. Shown at the upper left.
    Clock,
    /// It is slow. Shown at the lower left.
    Slow,
    /// Messages from and to it are held. Shown at the lower right.
    Clogged,
}

impl ImpairmentKind {
    /// The shape as SVG path data on a grid of 10 by 10, to be stroked.
    pub fn glyph(self) -> &'static str {
        match self {
            // The face of a clock.
            ImpairmentKind::Clock => "M9 5a4 4 0 1 1-8 0a4 4 0 1 1 8 0ZM5 2.8V5l1.8 1",
            // An hourglass.
            ImpairmentKind::Slow => "M2 1h6L2 9h6Z",
            // A blocked pipe.
            ImpairmentKind::Clogged => "M.5 3h9M.5 7h9M5 1v8",
        }
    }
}

/// The impairments of a node at a moment.
pub fn impairments(frame: &Frame, node: &NodeFrame) -> Vec<Impairment> {
    let clock = node.clock.as_ref().map(clock);
    let slow = (node.slow > Duration::ZERO).then(|| Impairment {
        kind: ImpairmentKind::Slow,
        text: node.slow.to_string(),
        meaning: format!("takes {} per event", node.slow),
    });
    let clogged = frame.clogged.contains(&node.id).then(|| clog(held(&frame.flights, node.id)));
    [clock, slow, clogged].into_iter().flatten().collect()
}

/// The number of messages that are held because this node or their other end is clogged.
fn held(flights: &[Flight], node: NodeId) -> usize {
    let own = |it: &&Flight| it.held && (it.id.from == node || it.id.to == node);
    flights.iter().filter(own).count()
}

fn clog(held: usize) -> Impairment {
    let messages = noun(held, "message");
    let meaning = format!("has {held} {messages} held");
    Impairment { kind: ImpairmentKind::Clogged, text: held.to_string(), meaning }
}

/// Shows the configured values, because the accumulated drift changes all the time.
fn clock(clock: &ClockFrame) -> Impairment {
    let (offset, drift) = (clock.offset, clock.drift);
    let text = match (offset, drift) {
        (Offset(0), drift) => rate(drift),
        (offset, Drift(0)) => offset.to_string(),
        (offset, Drift(1..)) => format!("{offset}↑"),
        (offset, _) => format!("{offset}↓"),
    };
    let set = (offset != Offset(0)).then(|| format!("is off by {offset}"));
    let goes = (drift != Drift(0)).then(|| format!("runs at {}", rate(drift)));
    let meaning = match (set, goes) {
        (Some(set), Some(goes)) => format!("has a clock that {set} and {goes}"),
        (one, other) => format!("has a clock that {}", one.or(other).unwrap_or_default()),
    };
    Impairment { kind: ImpairmentKind::Clock, text, meaning }
}

/// Formats a drift: `-200ppm`, `+10%`.
fn rate(drift: Drift) -> String {
    match drift.0 % 10_000 {
        0 if drift.0 != 0 => format!("{:+}%", drift.0 / 10_000),
        _ => drift.to_string(),
    }
}

impl Measures {
    /// The area of an impairment's label at a node at the origin, its font size, and its text, which is
    /// left out if it has no space.
    #[doc(hidden)]
    pub fn mark_within(
        self,
        free: Clearance,
        build: NodeShape,
        impairment: &Impairment,
    ) -> (Rect, f64, &str) {
        let (area, size) = self.mark(build, impairment.kind, impairment.text.chars().count());
        if self.badges && area.left >= free.left {
            return (area, size, &impairment.text);
        }
        (self.mark(build, impairment.kind, 0).0, size, "")
    }

    /// The area of a label with this many characters, and its font size.
    pub fn mark(self, build: NodeShape, kind: ImpairmentKind, characters: usize) -> (Rect, f64) {
        let edge = self.ring(build) + 2.0;
        let letters = self.letters();
        let height = 1.3 * letters;
        let width = height + 2.0 + letters * 0.62 * characters as f64;
        let badge = self.badge(Point::default(), build);
        // Above a round node is the sign of a verdict.
        let beside_sign = if build.outline == Outline::Square { badge.left - 3.0 } else { -11.0 };
        // There may be a neighbour on the free side.
        let right = |most: f64| (width - edge).min(most);
        let (left, top) = match kind {
            ImpairmentKind::Clock => (right(beside_sign) - width, 3.0 - edge - height),
            ImpairmentKind::Slow => (right(-1.5) - width, edge - height),
            // Held messages wait around the ring, so the label stays inside if possible.
            ImpairmentKind::Clogged => {
                ((edge - 12.0 * self.scale - width).max(1.5), edge - height - 3.0)
            }
        };
        (Rect { left, top, right: left + width, bottom: top + height }, letters)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::point;

    const KINDS: [ImpairmentKind; 3] =
        [ImpairmentKind::Clock, ImpairmentKind::Slow, ImpairmentKind::Clogged];

    #[test]
    fn marks_of_any_length_keep_clear_of_each_other_and_of_the_badge() {
        for scale in [1.0, 0.8, 0.6] {
            let measures = Measures { scale, cells: 3, badges: true, beside: false };
            for build in [NodeShape::SERVER, NodeShape::CLIENT] {
                for length in 2..=9 {
                    let rects = KINDS.map(|kind| measures.mark(build, kind, length).0);
                    let badge = measures.badge(Point::default(), build);
                    for (index, rect) in rects.iter().enumerate() {
                        assert!(!rect.overlaps(badge), "{scale} {length} {index}");
                        let others = rects.iter().skip(index + 1);
                        assert!(others.into_iter().all(|it| !rect.overlaps(*it)), "{length}");
                    }
                }
            }
        }
    }

    #[test]
    fn a_wrong_clock_leaves_the_sign_of_a_verdict_free() {
        for scale in [1.0, 0.8, 0.6] {
            let measures = Measures { scale, cells: 3, badges: true, beside: false };
            let radius = measures.ring(NodeShape::SERVER) + 4.0;
            let sign = Rect::around(point(0.0, -radius), 18.0, 18.0);
            for length in 2..=9 {
                let (label, _) = measures.mark(NodeShape::SERVER, ImpairmentKind::Clock, length);
                assert!(!label.overlaps(sign), "{scale} {length}");
            }
        }
    }

    #[test]
    fn a_short_label_stays_near_the_ring() {
        let measures = Measures { scale: 1.0, cells: 3, badges: true, beside: false };
        let ring = measures.footprint(Point::default(), NodeShape::SERVER).grown(2.0);
        // A wrong clock makes way for the sign of a verdict.
        let room = Rect { left: ring.left - 18.0, ..ring };
        for (kind, length) in
            [(ImpairmentKind::Clock, 5), (ImpairmentKind::Slow, 3), (ImpairmentKind::Clogged, 3)]
        {
            assert!(room.covers(measures.mark(NodeShape::SERVER, kind, length).0), "{kind:?}");
        }
    }

    #[test]
    fn a_clock_has_a_short_and_a_full_text() {
        let text = |offset, drift| {
            let (offset, drift) = (Offset(offset), Drift(drift));
            clock(&ClockFrame { offset, drift, ahead: offset })
        };
        assert_eq!(text(50_000, 0).text, "+50ms");
        assert_eq!(text(0, -200).text, "-200ppm");
        assert_eq!(text(0, 100_000).text, "+10%");
        assert_eq!(text(-1_000_000, -200).text, "-1s↓");
        let full = text(50_000, 100_000).meaning;
        assert_eq!(full, "has a clock that is off by +50ms and runs at +10%");
    }
}
