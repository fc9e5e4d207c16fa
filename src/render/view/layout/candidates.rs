//! The sizes that a layout tries, and the cost by which it chooses among arrangements of cards.
//!
//! A cost of 1 is about one link that is half as long as the label of an arrow needs. The weights were chosen by
//! looking at the catalogue.

use super::measures::Measures;
use crate::geometry::{Point, Rect, point};

/// The least distance between two cards, through which a partition line can still run.
pub const LEAST_GAP: f64 = 12.0;
/// The cost of two cards that are closer. Such an arrangement is never used.
pub const COLLISION: f64 = 1e6;
/// The distance at which the timers and tags of two cards are clearly apart.
const GOOD_GAP: f64 = 36.0;
/// The gap that labelled arrows need between cards beside each other, and above each other.
const ARROW_GAP: Point = Point { x: 170.0, y: 100.0 };
/// The weight of a short link, which grows fourfold as the link vanishes, and the cost of one that passes behind a card.
const SHORT_LINK: f64 = 3.0;
const HIDDEN_LINK: f64 = 8.0;
/// With more links than this, idle ones are not drawn, so order matters more than what they pass.
const DRAWN_LINKS: usize = 20;
/// More links than this share their weight, since only a few have arrows at one time.
const WEIGHED_LINKS: f64 = 8.0;
/// Nobody can follow more links than this, so they cost nothing.
const FOLLOWED_LINKS: usize = 60;
/// On a larger stage than this, cards are magnified.
const USUAL_STAGE: (f64, f64) = (620.0, 380.0);

/// The sizes to try, each with the cost of what it gives up. A node's data matters more than clear links.
pub fn in_order(stage: (f64, f64)) -> impl Iterator<Item = (Measures, f64)> {
    let largest = (stage.0 / USUAL_STAGE.0).min(stage.1 / USUAL_STAGE.1).min(1.5);
    let magnified = (largest >= 1.1).then_some((largest, 6, true, 0.0));
    // A narrow stage needs its room for arrows.
    let compact_cost = if stage.0 < 0.8 * USUAL_STAGE.0 { 1.0 } else { 6.0 };
    let others = [
        (1.0, 6, true, 0.3),
        (0.8, 4, true, compact_cost),
        (0.7, 0, true, 70.0),
        (0.5, 0, false, 200.0),
        (0.4, 0, false, 205.0),
    ];
    let size = |(scale, cells, badges, cost)| (Measures { scale, cells, badges }, cost);
    magnified.into_iter().chain(others).map(size)
}

/// Cards and boxes that are to be arranged.
pub struct Cards<'a> {
    /// The area of each, relative to its centre.
    pub feet: Vec<Rect>,
    /// The pairs that are linked.
    pub links: &'a [(usize, usize)],
}

impl Cards<'_> {
    /// The cost of having the cards at these centres. Counting stops once it exceeds `bound`.
    pub fn cost(&self, centres: &[Point], bound: f64) -> f64 {
        let cards = self.at(centres);
        let lack = |share: f64| (1.0 - share).max(0.0) * (1.0 - share);
        let mut cost = 0.0;
        for (index, card) in cards.iter().enumerate() {
            for other in &cards[..index] {
                let Point { x, y } = gap(*card, *other);
                cost += if x.max(y) < LEAST_GAP - 0.1 {
                    COLLISION
                } else {
                    2.0 * lack(x.max(y) / GOOD_GAP)
                };
            }
        }

        let weight = (WEIGHED_LINKS / self.links.len() as f64).min(1.0);
        let hidden_link = HIDDEN_LINK * if self.links.len() > DRAWN_LINKS { 0.25 } else { 1.0 };
        for &(from, to) in self.links {
            if cost > bound || self.links.len() > FOLLOWED_LINKS {
                break;
            }
            let Point { x, y } = gap(cards[from], cards[to]);
            let shortness = lack(point(x / ARROW_GAP.x, y / ARROW_GAP.y).length());
            cost += weight * SHORT_LINK * shortness * (1.0 + 3.0 * shortness);
            cost += hidden_link * covering(&cards, from, to) as f64;
        }
        cost
    }

    /// The cheapest of some arrangements in which no cards collide, and its cost. Each comes with a cost of its own.
    pub fn best(&self, arrangements: Vec<(Vec<Point>, f64)>) -> Option<(Vec<Point>, f64)> {
        let (mut best, mut least) = (None, COLLISION);
        for (centres, extra) in arrangements {
            let cost = extra + self.cost(&centres, least - extra);
            // Rounding must not decide between mirror images.
            if cost < least - 1e-6 {
                (best, least) = (Some(centres), cost);
            }
        }
        Some((best?, least))
    }

    /// Whether no link passes behind a card.
    #[cfg(test)]
    pub fn is_clear(&self, centres: &[Point]) -> bool {
        let cards = self.at(centres);
        self.links.iter().all(|&(from, to)| covering(&cards, from, to) == 0)
    }

    fn at(&self, centres: &[Point]) -> Vec<Rect> {
        self.feet.iter().zip(centres).map(|(foot, centre)| foot.moved(*centre)).collect()
    }
}

/// The horizontal and the vertical distance between two cards.
fn gap(a: Rect, b: Rect) -> Point {
    point(
        (a.left - b.right).max(b.left - a.right).max(0.0),
        (a.top - b.bottom).max(b.top - a.bottom).max(0.0),
    )
}

/// The number of other cards that the link between two touches.
fn covering(cards: &[Rect], from: usize, to: usize) -> usize {
    let (start, end) = (cards[from].centre(), cards[to].centre());
    let others = (0..cards.len()).filter(|index| *index != from && *index != to);
    others.filter(|index| cards[*index].grown(3.0).meets(start, end)).count()
}
