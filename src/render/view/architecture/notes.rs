//! Places the bubbles of notes in the gaps of a diagram, near their cards.

use kernel::ids::NodeId;

use super::plan::Plan;
use crate::drawing::Font;
use crate::geometry::{Point, Rect, point};
use crate::stage::bubble::{Bubble, LEADING, MARGIN, shared, wrap};

/// The distance between the positions that are tried.
const GRID: f64 = 16.0;
/// How far from its card a bubble can be.
const REACH: f64 = 1_200.0;
/// The lengths of lines that are tried, in characters.
const COLUMNS: [usize; 4] = [30, 20, 44, 80];

/// The costs of a position.
mod cost {
    /// A covered square pixel of a card or of another bubble.
    pub const CARD: f64 = 4.0;
    /// One of a label.
    pub const LABEL: f64 = 0.6;
    /// A covered point of a route.
    pub const ROUTE: f64 = 60.0;
    /// A card that the stem passes through.
    pub const CROSSING: f64 = 600.0;
}

/// Places the bubbles of notes, one after the other. A note consists of its node and its text.
pub fn place<'a>(
    plan: &Plan,
    notes: impl Iterator<Item = (Option<NodeId>, &'a str)>,
) -> Vec<Bubble> {
    let mut taken: Vec<(Rect, f64)> =
        plan.cards.iter().map(|it| (it.area.grown(12.0), cost::CARD)).collect();
    let headers = plan.frames.iter().flat_map(|it| it.zones.iter().chain([&it.title]));
    taken.extend(
        plan.routes.iter().flat_map(|it| &it.label).chain(headers).map(|it| (*it, cost::LABEL)),
    );
    let bubble = |(node, words): (Option<NodeId>, &str)| {
        let card = plan.cards.iter().find(|card| node.is_some_and(|it| card.nodes.contains(&it)));
        let bubble = best(plan, &taken, card.map(|it| it.area), words);
        taken.push((bubble.room.grown(4.0), cost::CARD));
        bubble
    };
    notes.map(bubble).collect()
}

fn best(plan: &Plan, taken: &[(Rect, f64)], card: Option<Rect>, words: &str) -> Bubble {
    let near = card.unwrap_or(Rect::around(point(plan.size.0 / 2.0, 24.0), 0.0, 0.0));
    let stem = |room: Rect| {
        let from = room.clamp(near.centre());
        (from, near.clamp(from))
    };
    let mut best = (f64::MAX, Bubble { lines: wrap(words, COLUMNS[1]), room: near, stem: None });
    for (rank, columns) in COLUMNS.into_iter().enumerate() {
        let lines = wrap(words, columns);
        let width = lines.iter().map(|it| Font::plain(12.0).width(it)).fold(0.0, f64::max);
        let size = point(width, lines.len() as f64 * LEADING) + MARGIN * 2.0;
        for room in positions(plan, near.grown(REACH), size) {
            let (from, to) = stem(room);
            let mut price = from.distance(to) + 25.0 * rank as f64;
            // Most positions are too far away to be worth a closer look.
            if price < best.0 {
                price += taken.iter().map(|(area, cost)| shared(*area, room) * cost).sum::<f64>();
            }
            if price < best.0 {
                let points = plan.routes.iter().flat_map(|it| &it.points);
                let others = plan.cards.iter().filter(|it| Some(it.area) != card);
                price += points.filter(|it| room.contains(**it)).count() as f64 * cost::ROUTE
                    + others.filter(|it| it.area.meets(from, to)).count() as f64 * cost::CROSSING;
            }
            if price < best.0 {
                best =
                    (price, Bubble { lines: lines.clone(), room, stem: card.map(|_| (from, to)) });
            }
        }
    }
    best.1
}

/// All places on the grid within an area for something of this size. The first line of the stage has the settings.
fn positions(plan: &Plan, area: Rect, size: Point) -> impl Iterator<Item = Rect> {
    let steps = |from: f64, to: f64| {
        (0..).map(move |it| from + f64::from(it) * GRID).take_while(move |it| *it <= to)
    };
    let across = steps(area.left.max(4.0), plan.size.0.min(area.right) - size.x - 4.0);
    let corners = steps(area.top.max(22.0), plan.size.1.min(area.bottom) - size.y - 2.0)
        .flat_map(move |y| across.clone().map(move |x| point(x, y)));
    corners.map(move |it| Rect::spanned(it, it + size))
}
