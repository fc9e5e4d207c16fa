//! Impairments of a node: it is slow, its clock is wrong, or it is clogged. Each is a tag with its own place on the
//! border of the card.

use crate::geometry::{Point, Rect};
use crate::layout::formation::{Measures, NodeShape};
use kernel::clock::{Drift, Offset};
use kernel::flights::Flight;
use kernel::ids::NodeId;
use kernel::prose::noun;
use kernel::time::Duration;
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

impl Impairment {
    /// What its tag says, such as `slow 5ms`.
    pub(crate) fn tag(&self) -> String {
        match self.kind {
            ImpairmentKind::Clock => format!("clock {}", self.text),
            ImpairmentKind::Slow => format!("slow {}", self.text),
            ImpairmentKind::Clogged => format!("{} held", self.text),
        }
    }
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
pub(crate) fn rate(drift: Drift) -> String {
    match drift.0 % 10_000 {
        0 if drift.0 != 0 => format!("{:+}%", drift.0 / 10_000),
        _ => drift.to_string(),
    }
}

impl Measures {
    /// The area of a tag with this many characters.
    pub fn mark(self, build: NodeShape, kind: ImpairmentKind, characters: usize) -> Rect {
        let (card, letters) = (self.footprint(Point::default(), build), self.letters());
        let (width, height) = (8.0 + 0.6 * letters * characters as f64, 1.3 * letters);
        // Long tags grow away from each other, and from the sign of a verdict.
        let divide = card.right - 3.0 * letters;
        let (left, top) = match kind {
            // The dial of a timer has the corner.
            ImpairmentKind::Clock => {
                ((card.left + 9.0).min(card.right - 13.0 - width), card.top + 4.0 - height)
            }
            ImpairmentKind::Slow => {
                ((card.left - 8.0).min(divide - 2.0 - width), card.bottom - 4.0)
            }
            ImpairmentKind::Clogged => (divide, card.bottom - 4.0),
        };
        Rect { left, top, right: left + width, bottom: top + height }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KINDS: [ImpairmentKind; 3] =
        [ImpairmentKind::Clock, ImpairmentKind::Slow, ImpairmentKind::Clogged];

    #[test]
    fn marks_of_any_length_keep_clear_of_each_other_and_of_the_facts() {
        for scale in [1.0, 0.8, 0.6] {
            let measures = Measures { scale, cells: 3, badges: true };
            for build in [NodeShape::SERVER, NodeShape::CLIENT] {
                for length in 2..=16 {
                    let rects = KINDS.map(|kind| measures.mark(build, kind, length));
                    let badge = measures.badge(Point::default(), build).grown(-0.1);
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
            let measures = Measures { scale, cells: 3, badges: true };
            let card = measures.footprint(Point::default(), NodeShape::SERVER);
            let sign = Rect::around(Point { x: card.right, y: card.top }, 24.0, 24.0);
            for length in 2..=16 {
                let label = measures.mark(NodeShape::SERVER, ImpairmentKind::Clock, length);
                assert!(!label.overlaps(sign), "{scale} {length}");
            }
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
