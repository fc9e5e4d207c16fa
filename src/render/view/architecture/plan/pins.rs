//! Moves cards to their pins, and finds the pin for a card that is dragged.
//!
//! Pins apply after the automatic layout and never feed into it, so a pin moves only the cards that it overlaps. A block has a pin
//! for each of its regions, and a folded group has those of its first block.

use language::quantity::Pin;

use super::Layout;
use super::spots::Spots;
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

        self.asked = self.spots.cards().iter().map(|spot| spot.area.centre()).collect();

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
    pub(super) fn siblings(&self, vertex: usize) -> impl Iterator<Item = usize> {
        let vertices = &self.graph.vertices;
        (0..vertices.len()).filter(move |other| vertices[*other].group == vertices[vertex].group)
    }

    /// How far some cards of the plan move if the first is dragged by so much: to the nearest place where they displace
    /// nothing.
    pub fn landing_together(&self, cards: &[usize], by: Point) -> Point {
        let Some(vertex) = cards.first().map(|card| self.reading[*card]) else { return by };
        let home = self.spots.all[vertex].area.centre();
        let snap = |coordinate: fn(Point) -> f64| {
            let wanted = coordinate(home + by).round();
            let lines = self.spots.cards().iter().map(|other| coordinate(other.area.centre()));
            let near = lines.filter(|line| (line - wanted).abs() <= SNAP);
            near.min_by_key(|line| (line - wanted).abs() as u64).unwrap_or(wanted)
        };
        let wanted = point(snap(|at| at.x), snap(|at| at.y));

        let is_free = |centre: &Point| {
            let spots = self.moved(cards, *centre - home);
            cards.iter().map(|card| self.reading[*card]).all(|vertex| {
                let Point { x, y } = spots.all[vertex].area.centre();
                x.abs().max(y.abs()) <= Pin::FARTHEST.into() && spots.is_clear(vertex)
            })
        };
        let distances = (0..=by.length().min(REACH) as usize).step_by(STEP);
        let mut places =
            distances.flat_map(|far| DIRECTIONS.map(|(x, y)| wanted + point(x, y) * far as f64));
        places.find(is_free).unwrap_or(home) - home
    }

    /// The blocks of such cards, each with the value of `pin` that keeps it where it lands.
    pub fn pins_together(&self, cards: &[usize], by: Point) -> Vec<(usize, String)> {
        let spots = self.moved(cards, self.landing_together(cards, by));
        self.pins_at(&spots, &|vertex| cards.iter().any(|card| self.reading[*card] == vertex))
    }

    fn moved(&self, cards: &[usize], by: Point) -> Spots {
        let mut spots = self.spots.clone();
        for vertex in cards.iter().map(|card| self.reading[*card]) {
            spots.put(vertex, self.spots.all[vertex].area.centre() + by);
        }
        spots
    }

    /// The blocks of some vertices, each with the value of `pin` that puts its cards at these spots.
    pub(super) fn pins_at(
        &self,
        spots: &Spots,
        is_wanted: &dyn Fn(usize) -> bool,
    ) -> Vec<(usize, String)> {
        let pin = |vertex: usize| {
            let Point { x, y } = spots.all[vertex].area.centre();
            let [x, y] = [x, y].map(|length| (length as i16).clamp(-Pin::FARTHEST, Pin::FARTHEST));
            Pin { x, y }.to_string()
        };
        let setting = |vertex: usize| {
            let pins: Vec<String> = self.siblings(vertex).map(pin).collect();
            (self.cards[vertex].blocks[0], pins.join("/"))
        };

        let wanted = (0..self.cards.len()).filter(|vertex| is_wanted(*vertex));
        let mut settings: Vec<_> = wanted.map(setting).collect();
        settings.dedup();
        settings
    }
}
