//! The line of an arrow: the flattest arc that avoids the nodes and the other arrows.
//!
//! A node is known only as the rectangles of [`Layout::parts`], so its shape does not matter.

use super::Arrow;
use crate::geometry::{Point, Rect, rank};
use crate::layout::Layout;
use crate::stage::flight::faults_between;
use kernel::record::Loss;

/// The number of straight parts of an arc between the centres of two nodes.
const STEPS: u16 = 48;

/// How far the middle of an arc lies to the right of the link, in pixels. None lies on the link, which can be pressed too.
const BENDS: [f64; 12] =
    [14.0, -14.0, 36.0, -36.0, 58.0, -58.0, 80.0, -80.0, 104.0, -104.0, 130.0, -130.0];

/// Lines that are closer than this look like one.
const SPACING: f64 = 11.0;
/// A shorter line has no room for its number and its head.
const LENGTH_MIN: f64 = 38.0;

/// The costs of an arc, in pixels of bend: for keeping left, and for each pixel across a node, along another arrow,
/// or missing from its length.
const LEFT_COST: f64 = 12.0;
const BLOCKED_COST: f64 = 4.0;
const CROWDED_COST: f64 = 2.0;
const SHORT_COST: f64 = 4.0;

/// The points of an arrow's line, at least two. It ends at the receiver, or where the message was lost.
pub(super) fn route(
    layout: &Layout,
    arrow: &Arrow,
    stage: Rect,
    obstacles: &[Rect],
    lines: &[Vec<Point>],
) -> Vec<Point> {
    let [sender, receiver] = [arrow.from, arrow.to].map(|node| match layout.node_group_of(node) {
        Some(group) => vec![group.area],
        None => layout.parts(&[node], layout.measures).concat(),
    });

    let candidates = BENDS.iter().map(|bend| {
        let whole = between(&arc(layout, arrow, *bend), &sender, &receiver);
        // An end that stops at a node's label or data is harder to attribute than one at its body.
        let gap = |parts: &[Rect], end: Point| parts[0].clamp(end).distance(end);
        let gaps = gap(&sender, whole[0]) + gap(&receiver, whole[whole.len() - 1]);
        let line = until_loss(layout, arrow, whole);
        let side = if *bend < 0.0 { LEFT_COST } else { 0.0 };
        (bend.abs() + side + gaps / 2.0 + cost(&line, stage, obstacles, lines), line)
    });
    candidates.min_by_key(|(cost, _)| rank(*cost)).map(|(_, line)| line).unwrap_or_default()
}

/// A parabola from inside the sender to inside the receiver. Its ends move aside too, so that heads do not meet.
fn arc(layout: &Layout, arrow: &Arrow, bend: f64) -> Vec<Point> {
    let (from, to) = (layout.middle(arrow.from), layout.middle(arrow.to));
    let right = (to - from).unit().turned() * bend.signum();
    let at_ends =
        (6.0 + bend.abs() / 4.0).min(layout.radius(arrow.from)).min(layout.radius(arrow.to));
    let at = |step: u16| {
        let share = f64::from(step) / f64::from(STEPS);
        from.towards(to, share)
            + right * (at_ends + (bend.abs() - at_ends) * 4.0 * share * (1.0 - share))
    };
    (0..=STEPS).map(at).collect()
}

/// The part of an arc between two nodes; its middle if they touch.
fn between(arc: &[Point], sender: &[Rect], receiver: &[Rect]) -> Vec<Point> {
    let is_in = |parts: &[Rect], at: &Point| parts.iter().any(|part| part.contains(*at));
    let start = arc.iter().rposition(|at| is_in(sender, at)).map_or(0, |last| last + 1);
    let end = arc.iter().position(|at| is_in(receiver, at)).unwrap_or(arc.len());
    let middle = arc.len() / 2;
    arc[if start + 1 < end { start..end } else { middle..middle + 2 }].to_vec()
}

/// A message is lost at a receiver that is down, at the partition line, or else half-way, where a cut is marked.
fn until_loss(layout: &Layout, arrow: &Arrow, mut line: Vec<Point>) -> Vec<Point> {
    if matches!(arrow.loss, None | Some(Loss::Down)) {
        return line;
    }
    if arrow.loss == Some(Loss::Cut) && layout.separated(arrow.from, arrow.to) {
        for index in 1..line.len() {
            if let Some(share) = faults_between(layout, line[index - 1], line[index]).first() {
                line[index] = line[index - 1].towards(line[index], *share);
                line.truncate(index + 1);
                return line;
            }
        }
    }
    line.truncate(line.len() / 2 + 1);
    line
}

fn cost(line: &[Point], stage: Rect, obstacles: &[Rect], lines: &[Vec<Point>]) -> f64 {
    let mut length = 0.0;
    let mut cost = 0.0;
    for pair in line.windows(2) {
        let (at, step) = (pair[1], pair[0].distance(pair[1]));
        length += step;
        if !stage.contains(at) || obstacles.iter().any(|area| area.contains(at)) {
            cost += BLOCKED_COST * step;
        }
        if lines.iter().flatten().any(|other| (*other - at).dot(*other - at) < SPACING * SPACING) {
            cost += CROWDED_COST * step;
        }
    }
    cost + SHORT_COST * (LENGTH_MIN - length).max(0.0)
}
