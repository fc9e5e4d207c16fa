//! Moves cards to their pins, and finds the pin for a card that is dragged.
//!
//! Pins apply after the automatic layout and never feed into it, so pinning one card moves no other. A block has a pin
//! for each of its regions, and a folded group has those of its first block.

use language::quantity::Pin;

use super::Layout;
use crate::architecture::details::Details;
use crate::geometry::{Point, point};

/// A dragged card falls into line with another one whose centre is at most so far from that.
const SNAP: f64 = 7.0;
/// The distance between the places that are tried around one that is taken.
const STEP: usize = 8;
/// How far from there they are tried.
const REACH: f64 = 400.0;
/// The directions in which they are tried.
const DIRECTIONS: [(f64, f64); 8] = [
    (0.0, 1.0),
    (0.0, -1.0),
    (1.0, 0.0),
    (-1.0, 0.0),
    (1.0, 1.0),
    (-1.0, 1.0),
    (1.0, -1.0),
    (-1.0, -1.0),
];

impl Layout {
    pub(super) fn apply_pins(&mut self, details: &Details) {
        for vertex in 0..self.cards.len() {
            let Some(block) = details.block(self.cards[vertex].blocks[0]) else { continue };
            let pin =
                self.siblings(vertex).zip(&block.pins).find(|(sibling, _)| *sibling == vertex);
            if let Some((_, pin)) = pin {
                let centre = point(pin.x.into(), pin.y.into());
                self.spots.all[vertex].is_pinned = true;
                self.spots.put(vertex, centre);
            }
        }

        // The waypoints of a pinned card's routes lead to where it was.
        let mut kept = self.spots.cards().to_vec();
        for (link, waypoints) in self.graph.links.iter().zip(&mut self.waypoints) {
            if kept[link.first].is_pinned || kept[link.second].is_pinned {
                waypoints.clear();
            }
            for waypoint in waypoints {
                kept.push(self.spots.all[*waypoint]);
                *waypoint = kept.len() - 1;
            }
        }
        self.spots.all = kept;
        self.spots.separate();
    }

    /// The cards of a vertex's block or group, in the order of its regions.
    fn siblings(&self, vertex: usize) -> impl Iterator<Item = usize> {
        let vertices = &self.graph.vertices;
        (0..vertices.len()).filter(move |other| vertices[*other].group == vertices[vertex].group)
    }

    /// How far a card of the plan moves if it is dragged by so much: to the nearest place where it displaces nothing.
    pub fn landing(&self, card: usize, by: Point) -> Point {
        let vertex = self.reading[card];
        let home = self.spots.all[vertex].area.centre();
        let snap = |coordinate: fn(Point) -> f64| {
            let wanted = coordinate(home + by).round();
            let lines = self.spots.cards().iter().map(|other| coordinate(other.area.centre()));
            let near = lines.filter(|line| (line - wanted).abs() <= SNAP);
            near.min_by_key(|line| (line - wanted).abs() as u64).unwrap_or(wanted)
        };
        let wanted = point(snap(|at| at.x), snap(|at| at.y));

        let mut spots = self.spots.clone();
        let is_free = |centre: &Point| {
            spots.put(vertex, *centre);
            centre.x.abs().max(centre.y.abs()) <= Pin::FARTHEST.into() && spots.is_clear(vertex)
        };
        let distances = (0..=by.length().min(REACH) as usize).step_by(STEP);
        let mut places =
            distances.flat_map(|far| DIRECTIONS.map(|(x, y)| wanted + point(x, y) * far as f64));
        places.find(is_free).unwrap_or(home) - home
    }

    /// The value of the setting `pin` that keeps such a card where it lands.
    pub fn pin(&self, card: usize, by: Point) -> String {
        let vertex = self.reading[card];
        let pin = |sibling: usize| {
            let way = if sibling == vertex { self.landing(card, by) } else { Point::default() };
            let centre = self.spots.all[sibling].area.centre() + way;
            Pin { x: centre.x as i16, y: centre.y as i16 }.to_string()
        };
        self.siblings(vertex).map(pin).collect::<Vec<_>>().join("/")
    }
}
