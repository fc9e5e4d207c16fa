//! Positions the bubbles of notes near their nodes, so that they cover as little as possible.
//!
//! A bubble covers no node if there is space elsewhere, its line crosses no other node, and bubbles
//! never overlap.

use crate::geometry::{Point, Rect, clamp, crossing, nearest_on, point, shared};
use crate::layout::Layout;
use crate::layout::formation::TIMER_GAP;
use crate::stage::impairments::ImpairmentKind;
use crate::text::wrap::{width, wrap};
use kernel::ids::NodeId;

/// A positioned bubble.
#[derive(Clone, Debug, PartialEq)]
pub struct Bubble {
    /// Its text, broken into lines.
    pub lines: Vec<String>,
    /// Its area.
    pub room: Rect,
    /// The line to its node; `None` if the note is not about a node.
    pub stem: Option<(Point, Point)>,
}

/// The height of a line of text.
pub const LEADING: f64 = 15.0;
/// The space between the edge of a bubble and its text.
pub const MARGIN: Point = point(11.0, 6.0);
/// The width of a column in pixels. A Latin letter takes one column.
const COLUMN: f64 = 6.6;
/// The maximum number of columns in a line: for short texts, for long ones, and on a narrow stage.
const COLUMNS: [usize; 3] = [30, 44, 24];
/// A long word can extend a line to this many columns.
const LONGEST: usize = 56;
/// Stages below this width are narrow.
const NARROW: f64 = 500.0;

/// The size of the sign of a verdict.
const SIGN: f64 = 24.0;
/// The usual number of characters in the label of an impairment.
const USUAL: usize = 10;

/// The costs of a position: per covered square pixel, or per crossing.
mod cost {
    pub const DISC: f64 = 40.0;
    /// A node that is covered at all, even by a corner.
    pub const TOUCH: f64 = 20_000.0;
    pub const PART: f64 = 30.0;
    pub const BUBBLE: f64 = 60.0;
    /// Covering a place for a sign or a label that a node may get.
    pub const SIGN: f64 = 12.0;
    pub const CRACK: f64 = 900.0;
    /// Covering a part of a partition line.
    pub const HIDDEN: f64 = 250.0;
    pub const STEM: f64 = 20_000.0;
    pub const THROUGH: f64 = 3_000.0;
    /// Below this cost, a position has no defect except its distance.
    pub const GOOD: f64 = 500.0;
    /// A pixel of the line to the node.
    pub const WAY: f64 = 2.0;
}

/// Positions the bubbles of notes, one after the other. A note consists of its node, the node's
/// name and the text.
pub fn place<'a>(
    layout: &Layout,
    notes: impl Iterator<Item = (Option<NodeId>, &'a str, &'a str)>,
) -> Vec<Bubble> {
    let things = Obstacles::of(layout);
    let mut bubbles: Vec<Bubble> = Vec::new();
    for (node, name, words) in notes {
        // For a hidden member of a node group, the bubble is next to the group.
        let node = node.filter(|id| id.index() < layout.nodes.len());
        let bubble = match node {
            None => things.best(layout, words, None, |room| things.above(layout, room, &bubbles)),
            Some(id) => {
                let foot = Some(layout.card(id));
                let pointing = things
                    .best(layout, words, foot, |room| things.beside(layout, id, room, &bubbles));
                let stem = things.stem(layout, id, pointing.room);
                if things.met(stem, id) == 0 {
                    Bubble { stem: Some(stem), ..pointing }
                } else {
                    // No line can reach the node without crossing others, so the text begins with
                    // its name.
                    let words = match crate::text::mentions(words, name) {
                        true => words.to_string(),
                        false => format!("{name}: {words}"),
                    };
                    things
                        .best(layout, &words, foot, |room| things.near(layout, id, room, &bubbles))
                }
            }
        };
        bubbles.push(bubble);
    }
    bubbles
}

/// The things on a stage that bubbles should not cover.
struct Obstacles {
    /// The card of each drawn node.
    nodes: Vec<(NodeId, Rect)>,
    node_groups: Vec<Rect>,
    /// The places for the signs of verdicts and for the labels of impairments. They stay free, so that
    /// no bubble moves when one appears.
    signs: Vec<Rect>,
    /// The labels of the partition lines.
    labels: Vec<Rect>,
    stage: Rect,
}

impl Obstacles {
    fn of(layout: &Layout) -> Obstacles {
        // The settings are in the first line.
        let stage =
            Rect { left: 4.0, top: 20.0, right: layout.size.0 - 4.0, bottom: layout.size.1 - 4.0 };
        Obstacles {
            nodes: layout.drawn.iter().map(|id| (*id, layout.card(*id))).collect(),
            signs: layout.drawn.iter().flat_map(|id| signs(layout, *id)).collect(),
            labels: Vec::from_iter(layout.fault_label()),
            node_groups: layout.node_groups.iter().map(|node_group| node_group.area).collect(),
            stage,
        }
    }

    /// The bubble with the lowest cost, among several sizes and positions.
    fn best(
        &self,
        layout: &Layout,
        words: &str,
        foot: Option<Rect>,
        price: impl Fn(&Rect) -> f64,
    ) -> Bubble {
        let mut best: Option<(f64, Bubble)> = None;
        for columns in shapes(words, layout.size.0) {
            // The normal size is fine if it covers nothing.
            if best.as_ref().is_some_and(|(least, _)| *least < cost::GOOD) {
                break;
            }
            let lines = wrap(words, columns);
            let longest = lines.iter().map(|line| width(line)).max().unwrap_or(0) as f64;
            let size = (
                (longest * COLUMN).ceil() + 2.0 * MARGIN.x,
                lines.len() as f64 * LEADING + 2.0 * MARGIN.y,
            );
            let beside = foot.into_iter().flat_map(|foot| around(foot, size));
            for at in beside.chain(everywhere(self.stage)) {
                let room = fitted(at, size, self.stage);
                let cost = price(&room);
                if best.as_ref().is_none_or(|(least, _)| cost < *least) {
                    best = Some((cost, Bubble { lines: lines.clone(), room, stem: None }));
                }
            }
        }
        best.map_or_else(
            || Bubble { lines: Vec::new(), room: Rect::default(), stem: None },
            |(_, bubble)| bubble,
        )
    }

    /// The line from a bubble to its node.
    fn stem(&self, layout: &Layout, id: NodeId, room: Rect) -> (Point, Point) {
        let from = room.clamp(layout.at(id));
        (from, layout.card(id).grown(TIMER_GAP).exit(layout.at(id), from))
    }

    /// The cost of a bubble with a line to its node.
    fn beside(&self, layout: &Layout, id: NodeId, room: &Rect, others: &[Bubble]) -> f64 {
        let line = self.stem(layout, id, *room);
        let cracks = layout.faults.iter().filter(|it| cracks(&it.points, line)).count();
        self.covered(layout, room, others)
            + self.crossed(line, id, others)
            + cracks as f64 * cost::CRACK
            + cost::WAY * line.0.distance(layout.at(id))
    }

    /// The cost of a bubble near its node, without a line.
    fn near(&self, layout: &Layout, id: NodeId, room: &Rect, others: &[Bubble]) -> f64 {
        let at = layout.at(id);
        self.covered(layout, room, others) + cost::WAY * room.clamp(at).distance(at)
    }

    /// The cost of a bubble without a node, which should be near the top.
    fn above(&self, layout: &Layout, room: &Rect, others: &[Bubble]) -> f64 {
        let off = (room.centre().x - layout.size.0 / 2.0).abs();
        self.covered(layout, room, others) + cost::WAY * (room.top + 0.2 * off)
    }

    /// The number of other nodes that a line crosses.
    fn met(&self, (a, b): (Point, Point), id: NodeId) -> usize {
        let others = self.nodes.iter().filter(|(other, _)| *other != id);
        others.filter(|(_, card)| meets(*card, a, b)).count()
    }

    /// The cost of everything that a bubble covers.
    fn covered(&self, layout: &Layout, room: &Rect, others: &[Bubble]) -> f64 {
        let nodes = self.nodes.iter().map(|(_, card)| (card, cost::DISC));
        let node_groups = self.node_groups.iter().map(|it| (it, cost::PART));
        let bubbles = others.iter().map(|it| (&it.room, cost::BUBBLE));
        let labels = self.labels.iter().map(|it| (it, cost::BUBBLE));
        let signs = self.signs.iter().map(|it| (it, cost::SIGN));
        let cracks = layout.faults.iter().flat_map(|it| it.points.windows(2));
        let hidden = cracks.filter(|it| leads_through((it[0], it[1]), *room)).count();
        let all = nodes.chain(node_groups).chain(bubbles).chain(labels).chain(signs);
        let discs = self.nodes.iter().filter(|(_, card)| card.overlaps(*room)).count();
        hidden as f64 * cost::HIDDEN
            + discs as f64 * cost::TOUCH
            + all.map(|(it, price)| price * shared(room.grown(3.0), *it)).sum::<f64>()
    }

    /// The cost of everything that a line crosses: other nodes and other bubbles.
    fn crossed(&self, line: (Point, Point), id: NodeId, others: &[Bubble]) -> f64 {
        let discs = self.met(line, id) as f64 * cost::STEM;
        let all = others.iter().map(|it| &it.room);
        let stems = others.iter().filter_map(|it| it.stem);
        let met = stems.filter(|it| crossing(it.0, it.1, line.0, line.1).is_some()).count();
        let parts = all.filter(|it| leads_through(line, it.grown(-1.0))).count() + met;
        discs + parts as f64 * cost::THROUGH
    }
}

/// The places for the sign of a verdict, and for a wrong clock and a slow node.
fn signs(layout: &Layout, id: NodeId) -> [Rect; 3] {
    let (at, build, measures) = (layout.at(id), layout.build(id), layout.measures);
    let label = |kind| measures.mark(build, kind, USUAL).moved(at);
    let card = layout.card(id);
    let sign = point(card.right, card.top);
    [Rect::around(sign, SIGN, SIGN), label(ImpairmentKind::Clock), label(ImpairmentKind::Slow)]
}

/// Positions around a node, at several distances.
fn around(foot: Rect, size: (f64, f64)) -> impl Iterator<Item = Point> {
    let middle = foot.centre();
    [8.0, 26.0, 60.0, 110.0].into_iter().flat_map(move |gap| {
        let x = foot.width() / 2.0 + size.0 / 2.0 + gap;
        let y = foot.height() / 2.0 + size.1 / 2.0 + gap;
        let (beside, above) = (size.0 / 2.0 - 12.0, size.1 / 2.0 - 6.0);
        [
            (0.0, -y),
            (beside, -y),
            (-beside, -y),
            (x, -above),
            (-x, -above),
            (x, 0.0),
            (-x, 0.0),
            (x, -y),
            (-x, -y),
            (x, above),
            (-x, above),
            (0.0, y),
            (beside, y),
            (-beside, y),
            (x, y),
            (-x, y),
        ]
        .map(|(dx, dy)| middle + point(dx, dy))
    })
}

/// Positions all over the stage.
fn everywhere(stage: Rect) -> impl Iterator<Item = Point> {
    (0..=48).flat_map(move |row| {
        let y = stage.top + stage.height() * f64::from(row) / 48.0;
        (0..=8).map(move |column| point(stage.left + stage.width() * f64::from(column) / 8.0, y))
    })
}

/// A bubble centred at a point, or as close to it as the stage allows.
fn fitted(at: Point, size: (f64, f64), stage: Rect) -> Rect {
    let (half, tall) = (size.0 / 2.0, size.1 / 2.0);
    let x = clamp(at.x, stage.left + half, (stage.right - half).max(stage.left + half));
    let y = clamp(at.y, stage.top + tall, (stage.bottom - tall).max(stage.top + tall));
    Rect::around(point(x, y), size.0, size.1)
}

/// Whether a line crosses the circle inside a square.
fn meets(disc: Rect, a: Point, b: Point) -> bool {
    let at = disc.centre();
    nearest_on(a, b, at).distance(at) < disc.width() / 2.0 - 3.0
}

fn cracks(points: &[Point], (a, b): (Point, Point)) -> bool {
    points.windows(2).any(|it| crossing(it[0], it[1], a, b).is_some())
}

/// Whether a line enters a rectangle.
fn leads_through((a, b): (Point, Point), rect: Rect) -> bool {
    let [p, q, r, s] = rect.corners();
    rect.contains(a)
        || rect.contains(b)
        || [(p, q), (q, r), (r, s), (s, p)].iter().any(|it| crossing(it.0, it.1, a, b).is_some())
}

/// The numbers of columns to try: the best-looking one first, then wider ones for flat bubbles.
fn shapes(words: &str, stage: f64) -> Vec<usize> {
    let [few, many, narrow] = COLUMNS;
    let widest = ((stage - 2.0 * MARGIN.x - 10.0) / COLUMN).max(8.0) as usize;
    let word = words.split_whitespace().map(width).max().unwrap_or(0).min(LONGEST);
    let usual = match (stage < NARROW, width(words) > 3 * few) {
        (true, _) => narrow,
        (false, true) => many,
        (false, false) => few,
    };
    let mut shapes = Vec::new();
    let narrower = if stage < NARROW { 15 } else { usual };
    for columns in
        [usual.max(word), narrower.max(word), usual + 14, width(words).div_ceil(2), width(words)]
    {
        let columns = columns.min(widest);
        if columns >= narrower.min(widest) && !shapes.contains(&columns) {
            shapes.push(columns);
        }
    }
    shapes
}

#[cfg(test)]
mod tests;
