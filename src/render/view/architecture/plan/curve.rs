//! A line of cubic Bézier curves.

use std::fmt::Write;

use crate::geometry::{Point, Rect};

/// The number of straight legs that stand for a bend.
const LEGS: u8 = 12;

/// Its start, followed by three points for each curve.
pub struct Curve(Vec<Point>);

impl Curve {
    pub fn starting(at: Point) -> Curve {
        Curve(vec![at])
    }

    pub fn end(&self) -> Point {
        self.0[self.0.len() - 1]
    }

    pub fn line_to(&mut self, to: Point) {
        self.bend_to([self.end(), to], to);
    }

    pub fn bend_to(&mut self, [first, second]: [Point; 2], to: Point) {
        if to != self.end() {
            self.0.extend([first, second, to]);
        }
    }

    /// Adds a bend that begins and ends parallel to a direction, and turns after going so far in that.
    pub fn swing_to(&mut self, to: Point, direction: Point, turn: f64) {
        let from = self.end();
        let rest = (to - from).dot(direction) - turn;
        self.bend_to([from + direction * turn, to - direction * rest], to);
    }

    pub fn reverse(&mut self) {
        self.0.reverse();
    }

    pub fn moved(&self, by: Point) -> Curve {
        Curve(self.0.iter().map(|at| *at + by).collect())
    }

    fn pieces(&self) -> impl Iterator<Item = [Point; 4]> {
        self.0.windows(4).step_by(3).map(|piece| [piece[0], piece[1], piece[2], piece[3]])
    }

    /// Its SVG path data.
    pub fn path(&self) -> String {
        let mut path = format!("M{}", self.0[0]);
        for piece @ [_, b, c, d] in self.pieces() {
            let _ = if is_straight(piece) {
                write!(path, " L{d}")
            } else {
                write!(path, " C{b} {c} {d}")
            };
        }
        path
    }

    /// Points along it.
    pub fn points(&self) -> Vec<Point> {
        let mut points = vec![self.0[0]];
        for piece @ [a, b, c, d] in self.pieces() {
            let legs = if is_straight(piece) { 1 } else { LEGS };
            for t in (1..legs).map(|leg| f64::from(leg) / f64::from(legs)) {
                let middle = b.towards(c, t);
                points.push(
                    a.towards(b, t)
                        .towards(middle, t)
                        .towards(middle.towards(c.towards(d, t), t), t),
                );
            }
            points.push(d);
        }
        points
    }
}

fn is_straight([a, b, _, d]: [Point; 4]) -> bool {
    (d - a).cross(b - a).abs() < 1e-6
}

/// The rectangle around some points.
pub fn bounds(points: &[Point]) -> Rect {
    points.iter().map(|at| Rect::spanned(*at, *at)).reduce(Rect::union).unwrap_or_default()
}

/// Whether the line through some points passes through a rectangle.
pub fn meets(points: &[Point], area: Rect) -> bool {
    points.windows(2).any(|leg| area.meets(leg[0], leg[1]))
}

/// Where a rectangle begins and ends in a horizontal or vertical direction.
pub fn extent(area: Rect, direction: Point) -> (f64, f64) {
    let [a, _, b, _] = area.corners().map(|corner| corner.dot(direction));
    (a.min(b), a.max(b))
}
