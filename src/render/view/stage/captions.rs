//! The labels of messages in flight: the kind, and below it the content.
//!
//! A label lies beside its message, covers no node, message, partition line or other label, and stays within the stage. Where there is no room for
//! the content it has only the kind, and otherwise it is left out. Of a broadcast, one message has a label.

use crate::drawing::{Colour, Font, Text};
use crate::geometry::{Point, Rect, point};
use crate::layout::Layout;
use crate::shape::Anchor;
use kernel::ids::NodeId;

/// The maximum number of labels.
pub const MOST: usize = 12;
/// With more messages than this in flight, nobody can tell which one a label belongs to.
pub const CROWD: usize = 3 * MOST;

/// The letters of the kind and of the content.
pub const FONTS: [Font; 2] = [Font::bold(12.0), Font::LABEL];
/// The distance between the two baselines.
pub const LEADING: f64 = 14.0;
/// The most characters of the content. The message's menu has all of it.
const LONGEST: usize = 32;
/// Half the side of the square that a message takes, whatever its direction.
const GLYPH: f64 = 9.0;
/// The first line of the stage has the settings.
pub(crate) const TOP: f64 = 18.0;

/// The sides of a message on which its label can be, the best first. The last ones are further away.
const SIDES: [Point; 12] = [
    point(0.0, -1.0),
    point(0.0, 1.0),
    point(1.0, 0.0),
    point(-1.0, 0.0),
    point(0.8, -1.0),
    point(-0.8, -1.0),
    point(0.8, 1.0),
    point(-0.8, 1.0),
    point(0.0, -1.6),
    point(0.0, 1.6),
    point(1.0, -1.3),
    point(-1.0, 1.3),
];

/// A message that wants a label.
#[derive(Clone, Debug, PartialEq)]
pub struct Caption<'a> {
    /// Where the message is.
    pub at: Point,
    /// Its sender.
    pub from: NodeId,
    /// The name of its kind.
    pub kind: &'a str,
    /// What it says; may be empty.
    pub content: String,
    /// Its colour.
    pub colour: Colour,
    /// The side on which its label was a moment ago. It stays there if it can, so that it does not flicker.
    pub side: Option<usize>,
}

/// Where a label is.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Placed {
    /// The centre of its first baseline.
    pub foot: Point,
    /// Whether there is room for the content.
    pub has_content: bool,
    /// On which side of the message it is.
    pub side: usize,
}

impl Caption<'_> {
    /// The texts of its two lines. The second may be empty.
    pub fn words(&self, has_content: bool) -> [String; 2] {
        let mut content = if has_content { self.content.clone() } else { String::new() };
        if content.chars().count() > LONGEST {
            content = content.chars().take(LONGEST - 1).chain(['…']).collect();
        }
        [self.kind.into(), content]
    }

    /// Its label as texts.
    pub(crate) fn lines(&self, placed: &Placed) -> impl Iterator<Item = Text> {
        let lines = self.words(placed.has_content).into_iter().zip(FONTS).zip([0.0, LEADING]);
        lines.filter(|((words, _), _)| !words.is_empty()).map(|((words, font), down)| {
            let text = font.write(&words, placed.foot + point(0.0, down), self.colour);
            Text { anchor: Anchor::Middle, has_halo: true, ..text }
        })
    }

    /// The first free place for its label, and the area of that.
    fn find(&self, has_content: bool, is_free: &dyn Fn(Rect) -> bool) -> Option<(Placed, Rect)> {
        let [kind, content] = self.words(has_content);
        let width = FONTS[0].width(&kind).max(FONTS[1].width(&content)) + 6.0;
        let height = if content.is_empty() { LEADING } else { 2.0 * LEADING };
        let reach = point(width / 2.0 + GLYPH + 1.0, height / 2.0 + GLYPH + 1.0);

        self.side.into_iter().chain(0..SIDES.len()).find_map(|side| {
            let way = SIDES.get(side)?;
            let centre = self.at + point(way.x * reach.x, way.y * reach.y);
            let area = Rect::around(centre, width, height);
            let foot = point(centre.x, area.top + 11.0);
            is_free(area).then_some((Placed { foot, has_content, side }, area))
        })
    }
}

/// The place of each message's label, if it has one. The `reserved` areas stay free.
pub fn arrange(layout: &Layout, captions: &[Caption], reserved: &[Rect]) -> Vec<Option<Placed>> {
    let stage =
        Rect { left: 2.0, top: TOP, right: layout.size.0 - 2.0, bottom: layout.size.1 - 2.0 };
    let mut taken = layout.areas(&layout.representatives().collect::<Vec<_>>());
    // A label must not look like another line of a node's own text.
    taken.iter_mut().for_each(|part| *part = part.grown(2.0));
    taken.extend_from_slice(reserved);
    let stretches = layout.faults.iter().flat_map(|line| line.points.windows(2));
    taken.extend(stretches.map(|ends| Rect::spanned(ends[0], ends[1]).grown(1.0)));
    taken.extend(layout.fault_label());
    taken.extend(captions.iter().map(|caption| Rect::around(caption.at, 2.0 * GLYPH, 2.0 * GLYPH)));

    let mut places = vec![None; captions.len()];
    let mut labelled: Vec<&Caption> = Vec::new();
    // Another message of a broadcast may have room for the content, so kinds alone come last.
    for has_content in [true, false] {
        for (caption, place) in captions.iter().zip(&mut places) {
            let says_the_same = |other: &&Caption| {
                (other.from, other.kind) == (caption.from, caption.kind)
                    && (!has_content || other.content == caption.content)
            };
            if labelled.len() == MOST || labelled.iter().any(says_the_same) {
                continue;
            }

            let is_free =
                |area: Rect| stage.covers(area) && !taken.iter().any(|other| other.overlaps(area));
            if let Some((placed, area)) = caption.find(has_content, &is_free) {
                *place = Some(placed);
                taken.push(area);
                labelled.push(caption);
            }
        }
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{DESKTOP, INFO};

    fn vote(at: Point, content: &str) -> Caption<'static> {
        let (from, content, colour) = (NodeId(0), content.into(), Colour::Amber);
        Caption { at, from, kind: "Vote", content, colour, side: None }
    }

    fn ring() -> (Layout, Point) {
        let layout = Layout::of(&INFO, &[0; 5], &[], DESKTOP);
        let middle = layout.at(NodeId(1)).towards(layout.at(NodeId(4)), 0.5);
        (layout, middle + point(0.0, 40.0))
    }

    #[test]
    fn a_broadcast_has_one_label_and_a_message_on_a_node_none() {
        let (layout, free) = ring();
        let aside = free + point(40.0, 30.0);
        let captions = [
            vote(layout.at(NodeId(0)), "term 2"),
            vote(free, "term 2"),
            vote(aside, "term 2"),
            vote(aside, "term 3"),
        ];
        let labelled: Vec<bool> =
            arrange(&layout, &captions, &[]).iter().map(Option::is_some).collect();
        assert_eq!(labelled, [false, true, false, true]);
    }

    #[test]
    fn a_label_stays_on_its_side() {
        let (layout, free) = ring();
        let side = |side| {
            arrange(&layout, &[Caption { side, ..vote(free, "") }], &[])[0].map(|label| label.side)
        };
        assert_eq!((side(None), side(Some(2))), (Some(0), Some(2)));
    }

    #[test]
    fn long_content_is_cut() {
        let [_, content] = vote(Point::default(), &"é".repeat(100)).words(true);
        assert_eq!(content, "é".repeat(LONGEST - 1) + "…");
    }
}
