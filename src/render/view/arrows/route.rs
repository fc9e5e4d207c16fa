//! The line of an arrow: straight and parallel to its link, or else the flattest arc around the nodes in its way.

use crate::explanation::Arrow;
use crate::geometry::{Point, Rect, along, nearest_on};
use crate::layout::Layout;
use crate::stage::flight::faults_between;
use kernel::record::Loss;

/// The number of straight parts of an arc.
const STEPS: u16 = 20;

/// How far to the right of the link a line lies, in pixels. None lies on the link, which can be pressed too.
const LANES: [f64; 4] = [9.0, 22.0, -9.0, -22.0];
/// How much further out its middle lies.
const BENDS: [f64; 6] = [0.0, 24.0, 44.0, 66.0, 90.0, 120.0];

/// Lines that are closer than this look like one.
const SPACING: f64 = 9.0;
/// The gap between a line and a card, in which its timer runs.
const MARGIN: f64 = 5.0;

/// The costs of a line, in pixels of bend: for keeping left, for bending at all, for crossing a crack that the message
/// did not cross, and for each pixel across a node or along another arrow.
const LEFT_COST: f64 = 30.0;
const BENT_COST: f64 = 40.0;
const CRACK_COST: f64 = 150.0;
const BLOCKED_COST: f64 = 8.0;
const CROWDED_COST: f64 = 1.5;

/// The points of an arrow's line, at least two. It ends at the receiver, or where the message was lost.
pub(super) fn route(
    layout: &Layout,
    arrow: &Arrow,
    stage: Rect,
    obstacles: &[Rect],
    lines: &[Vec<Point>],
) -> Vec<Point> {
    let [sender, receiver] =
        [arrow.id.from, arrow.id.to].map(|node| match layout.node_group_of(node) {
            Some(group) => group.area.grown(MARGIN),
            None => layout.card(node).grown(MARGIN),
        });

    let mut best = Vec::new();
    let mut least = f64::MAX;
    for bend in BENDS {
        for lane in LANES {
            let shape = lane.abs()
                + bend
                + LEFT_COST * f64::from(lane < 0.0)
                + BENT_COST * f64::from(bend > 0.0);
            if shape >= least {
                continue;
            }
            let line = until_loss(layout, arrow, arc(sender, receiver, lane, bend));
            let strays = !layout.separated(arrow.id.from, arrow.id.to)
                && line.windows(2).any(|leg| !faults_between(layout, leg[0], leg[1]).is_empty());
            let total =
                shape + CRACK_COST * f64::from(strays) + cost(&line, stage, obstacles, lines);
            if total < least {
                least = total;
                best = line;
            }
        }
    }
    best
}

/// A line or a parabola from the edge of the sender to that of the receiver.
fn arc(sender: Rect, receiver: Rect, lane: f64, bend: f64) -> Vec<Point> {
    let right = (receiver.centre() - sender.centre()).unit().turned();
    let [from, to] = [sender, receiver].map(|card| card.clamp(card.centre() + right * lane));
    if bend == 0.0 {
        return vec![sender.exit(from, to), receiver.exit(to, from)];
    }

    let control = from.towards(to, 0.5) + right * (2.0 * bend * lane.signum());
    let (start, end) = (sender.exit(from, control), receiver.exit(to, control));
    let at = |share: f64| start.towards(control, share).towards(control.towards(end, share), share);
    (0..=STEPS).map(|step| at(f64::from(step) / f64::from(STEPS))).collect()
}

/// A message is lost at a receiver that is down, at the partition line, or else half-way, where a cut is marked.
fn until_loss(layout: &Layout, arrow: &Arrow, mut line: Vec<Point>) -> Vec<Point> {
    if matches!(arrow.loss, None | Some(Loss::Down)) {
        return line;
    }
    if arrow.loss == Some(Loss::Cut) && layout.separated(arrow.id.from, arrow.id.to) {
        for index in 1..line.len() {
            if let Some(share) = faults_between(layout, line[index - 1], line[index]).first() {
                line[index] = line[index - 1].towards(line[index], *share);
                line.truncate(index + 1);
                return line;
            }
        }
    }
    let middle = along(&line, 0.5);
    line.truncate((line.len() / 2 - 1).max(1));
    line.push(middle);
    line
}

fn cost(line: &[Point], stage: Rect, obstacles: &[Rect], lines: &[Vec<Point>]) -> f64 {
    let mut before = line[0];
    let mut cost = 0.0;
    for step in 1..STEPS {
        let at = along(line, f64::from(step) / f64::from(STEPS));
        let is_near = |leg: &[Point]| nearest_on(leg[0], leg[1], at).distance(at) < SPACING;
        if !stage.contains(at) || obstacles.iter().any(|area| area.meets(before, at)) {
            cost += BLOCKED_COST * before.distance(at);
        }
        if lines.iter().any(|other| other.windows(2).any(is_near)) {
            cost += CROWDED_COST * before.distance(at);
        }
        before = at;
    }
    cost
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::geometry::point;

    #[test]
    fn a_long_line_pays_for_the_corner_of_a_card() {
        let stage = Rect::spanned(point(0.0, 0.0), point(500.0, 500.0));
        let line = [point(0.0, 0.0), point(400.0, 400.0)];
        let beside = |top| [Rect::spanned(point(100.0, top), point(212.0, 300.0))];
        assert!(cost(&line, stage, &beside(208.0), &[]) > BENT_COST);
        assert_eq!(cost(&line, stage, &beside(216.0), &[]), 0.0);
    }
}
