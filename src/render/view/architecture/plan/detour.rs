//! The shortest way around the cards, for a route that no simple curve can take.
//!
//! It is an A* search through the corners of the cards. These keep their distance, so there always is a way.

use super::curve::Curve;
use super::ports::Port;
use super::spots::SPACING;
use crate::geometry::{Point, Rect, rank};

/// The distance of a detour from the cards.
const CLEARANCE: f64 = SPACING / 2.0;
/// How far before a corner it begins to turn.
const RADIUS: f64 = 14.0;

/// A curve from one port to another that passes through no card.
pub fn between(start: Port, end: Port, cards: &[Rect]) -> Curve {
    let [from, to] = [start, end].map(|port| port.at + port.side.outwards() * CLEARANCE);

    // Most cards are far away, so only those count that an earlier attempt has hit.
    let mut obstacles: Vec<Rect> = Vec::new();
    loop {
        let way = shortest(from, to, &obstacles);
        let is_hit = |card: &&Rect| way.windows(2).any(|leg| blocks(card, leg[0], leg[1]));
        let hit: Vec<&Rect> =
            cards.iter().filter(is_hit).filter(|card| !obstacles.contains(card)).collect();
        if hit.is_empty() {
            return rounded(&[&[start.at], &way[..], &[end.at]].concat());
        }
        obstacles.extend(hit);
    }
}

fn blocks(card: &Rect, from: Point, to: Point) -> bool {
    card.grown(CLEARANCE - 1.0).meets(from, to)
}

/// Unlike `hypot`, a square root is the same on all machines, and so is the choice between two ways.
fn distance(a: Point, b: Point) -> f64 {
    (b - a).dot(b - a).sqrt()
}

fn shortest(from: Point, to: Point, obstacles: &[Rect]) -> Vec<Point> {
    const START: usize = 0;
    const GOAL: usize = 1;

    let mut points = vec![from, to];
    points.extend(obstacles.iter().flat_map(|card| card.grown(CLEARANCE).corners()));
    let mut costs = vec![f64::INFINITY; points.len()];
    let mut previous = vec![START; points.len()];
    let mut open: Vec<usize> = (0..points.len()).collect();
    let mut current = START;
    costs[START] = 0.0;

    while current != GOAL {
        open.retain(|other| *other != current);
        for &next in &open {
            let (here, there) = (points[current], points[next]);
            let cost = costs[current] + distance(here, there);
            if cost < costs[next] && !obstacles.iter().any(|card| blocks(card, here, there)) {
                costs[next] = cost;
                previous[next] = current;
            }
        }
        let estimate = |next: &usize| rank(costs[*next] + distance(points[*next], to));
        current = open.iter().copied().min_by_key(estimate).unwrap_or(GOAL);
    }

    let mut way = vec![to];
    while current != START {
        current = previous[current];
        way.insert(0, points[current]);
    }
    way
}

/// The line through some points, with round corners.
fn rounded(points: &[Point]) -> Curve {
    let mut curve = Curve::starting(points[0]);
    for legs in points.windows(3) {
        let corner = legs[1];
        let near =
            |other: Point| corner.towards(other, (RADIUS / distance(corner, other)).min(0.5));
        curve.line_to(near(legs[0]));
        curve.bend_to([corner; 2], near(legs[2]));
    }
    curve.line_to(points[points.len() - 1]);
    curve
}
