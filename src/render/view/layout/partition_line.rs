//! Partition lines: the jagged lines between the groups of a partition.
//!
//! The shape of a line depends only on the cards that it passes, so it is the same in every
//! frame.

use crate::geometry::{Point, Rect, noise, point, polyline, rank};

/// The width and height of a label.
pub const LABEL: (f64, f64) = (146.0, 28.0);

/// The distance between two jags.
const STRIDE: f64 = 46.0;
/// How far a jag sticks out at most.
const SWING: f64 = 9.0;

/// A line between two groups, from its upper or left end to the other.
#[derive(Clone, Debug, PartialEq)]
pub struct PartitionLine {
    /// Its corners.
    pub points: Vec<Point>,
    /// The same as SVG path data.
    pub path: String,
    /// The centre of its label, near an end.
    pub label_at: Point,
}

/// The line along a border. Its jags and its label keep off the cards.
pub(super) fn along(mut border: Vec<Point>, cards: &[Rect], stage: Rect) -> PartitionLine {
    let way = border[border.len() - 1] - border[0];
    if way.x + 2.0 * way.y < 0.0 {
        border.reverse();
    }
    let mut points = vec![border[0]];
    for leg in border.windows(2) {
        let steps = (leg[0].distance(leg[1]) / STRIDE).ceil();
        points
            .extend((1..=steps as u16).map(|step| leg[0].towards(leg[1], f64::from(step) / steps)));
    }

    for index in 1..points.len() - 1 {
        let [before, at, after] = [points[index - 1], points[index], points[index + 1]];
        let direction = if index % 2 == 0 { -1.0 } else { 1.0 };
        let swing =
            SWING.min(before.distance(after) / 8.0) * (0.75 + 0.25 * noise(0, index as u64));
        let jags = [1.0, 0.4]
            .map(|share| at + (after - before).unit().turned() * (direction * swing * share));
        let is_clear = |jag: &Point| {
            let touches = |card: Rect| card.meets(before, *jag) || card.meets(*jag, after);
            stage.contains(*jag) && !cards.iter().any(|card| touches(card.grown(4.0)))
        };
        points[index] = jags.into_iter().find(is_clear).unwrap_or(at);
    }
    PartitionLine { path: polyline(&points), label_at: label_at(&points, cards, stage), points }
}

/// A free spot on a line, at an end if possible, because lost messages end in its middle.
fn label_at(points: &[Point], cards: &[Rect], stage: Rect) -> Point {
    // After ten seconds, the time is a digit longer than the label allows for.
    let stage = Rect { left: stage.left + 10.0, right: stage.right - 10.0, ..stage };
    let (half, last) = (point(LABEL.0, LABEL.1) * 0.5, points.len() - 1);
    let room =
        Rect::spanned(point(stage.left, stage.top) + half, point(stage.right, stage.bottom) - half);
    let label = |at: Point| Rect::around(room.clamp(at), LABEL.0, LABEL.1);

    let around_ends =
        [point(0.0, -half.y), Point::default(), point(-half.x, 0.0), point(half.x, 0.0)];
    let ends =
        [points[0], points[last]].into_iter().flat_map(|end| around_ends.map(|way| end + way));
    let inwards = (1..=last / 2).flat_map(|index| [points[index], points[last - index]]);
    let mut spots = ends.chain(inwards).map(label);
    let free = spots.find(|spot| !cards.iter().any(|card| card.overlaps(*spot)));
    free.map(Rect::centre)
        .or_else(|| nearest_free(label(points[0]), cards, stage))
        .unwrap_or(room.clamp(points[0]))
}

/// The nearest centre at which a rectangle is within `room` and overlaps nothing.
pub(crate) fn nearest_free(wanted: Rect, taken: &[Rect], room: Rect) -> Option<Point> {
    // In each direction it either stays, or abuts on something.
    let shifts = |edges: fn(Rect) -> [f64; 2]| {
        let [low, high] = edges(wanted);
        let mut shifts = vec![0.0, edges(room)[0] - low, edges(room)[1] - high];
        shifts.extend(
            taken.iter().flat_map(|other| [edges(*other)[0] - high, edges(*other)[1] - low]),
        );
        shifts
    };
    let across = shifts(|area| [area.left, area.right]);
    let down = shifts(|area| [area.top, area.bottom]);

    let is_free = |shift: &Point| {
        // Rounding must not turn abutting into overlapping.
        let spot = wanted.moved(*shift).grown(-0.01);
        room.covers(spot) && !taken.iter().any(|other| other.overlaps(spot))
    };
    let all = across.iter().flat_map(|x| down.iter().map(|y| point(*x, *y)));
    all.filter(is_free)
        .min_by_key(|shift| rank(shift.dot(*shift)))
        .map(|shift| wanted.centre() + shift)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SPAN: Rect = Rect { left: 0.0, top: 40.0, right: 1000.0, bottom: 600.0 };

    #[test]
    fn a_line_passes_between_two_cards_and_is_deterministic() {
        let left = Rect { left: 50.0, top: 100.0, right: 400.0, bottom: 500.0 };
        let right = Rect { left: 450.0, top: 200.0, right: 900.0, bottom: 560.0 };
        let between = || along(vec![point(425.0, 40.0), point(425.0, 600.0)], &[left, right], SPAN);
        let fault = between();
        assert_eq!(fault, between());
        assert_eq!((fault.points[0].y, fault.points.last().map(|p| p.y)), (40.0, Some(600.0)));
        assert!(fault.points.iter().all(|at| !left.contains(*at) && !right.contains(*at)));
        assert!(fault.points.len() > 10, "jagged");
    }
}
