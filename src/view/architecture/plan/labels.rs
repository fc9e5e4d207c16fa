//! Finds room beside the routes for their figures.

use super::{HEADLINE, Plan, Route, SHADOW};
use crate::geometry::{Point, Rect, point};

/// The sizes of labels. All routes get the first before any gets a larger one.
const SIZES: [(f64, f64); 3] = [(44.0, 14.0), (72.0, 28.0), (96.0, 28.0)];
/// Where a label is tried, in hundredths of its route, the best first.
const SHARES: [u8; 13] = [50, 58, 42, 66, 34, 74, 26, 80, 20, 86, 14, 92, 8];
/// A plan with more routes has no labels, because nobody could tell whose they are.
const MOST_ROUTES: usize = 48;

/// Whether a route passes through a rectangle.
pub fn meets(route: &Route, area: Rect) -> bool {
    route.points.windows(2).any(|it| area.meets(it[0], it[1]))
}

pub fn place(plan: &mut Plan) {
    if plan.routes.len() > MOST_ROUTES {
        return;
    }
    let stage =
        Rect { left: 2.0, top: HEADLINE, right: plan.size.0 - 2.0, bottom: plan.size.1 - 2.0 };
    let mut obstacles = Vec::new();
    for card in &plan.cards {
        let shadow = if card.nodes.len() > 1 { SHADOW } else { 0.0 };
        obstacles.push(card.area.union(card.area.moved(point(shadow, -shadow))).grown(2.0));
    }
    for frame in &plan.frames {
        obstacles.push(frame.title);
        obstacles.extend_from_slice(&frame.zones);
    }
    let bounds = |route: &Route| {
        let start = Rect::spanned(route.points[0], route.points[0]);
        route.points.iter().fold(start, |all, it| all.union(Rect::spanned(*it, *it)))
    };
    let bounds: Vec<Rect> = plan.routes.iter().map(bounds).collect();
    let spots: Vec<_> =
        plan.routes.iter().map(|it| SHARES.map(|share| spot(&it.points, share))).collect();
    for (round, (width, height)) in SIZES.into_iter().enumerate() {
        for (index, spots) in spots.iter().enumerate() {
            if round > 0 && plan.routes[index].label.is_none() {
                continue;
            }
            let routes = || plan.routes.iter().zip(&bounds).enumerate();
            let crosses = |area: Rect, own: bool| {
                routes().any(|(other, (route, bounds))| {
                    (other == index) == own && bounds.touches(area) && meets(route, area)
                })
            };
            let mut best: Option<(usize, Rect)> = None;
            for (rank, &(at, direction)) in spots.iter().enumerate() {
                // Above the route or to its right, and then on the other side.
                let normal = direction.turned();
                let normal = if normal.y < 0.3 * normal.x { normal } else { normal * -1.0 };
                for (side, normal) in [normal, normal * -1.0].into_iter().enumerate() {
                    let mut cost = rank + side;
                    if best.is_some_and(|it| it.0 <= cost) {
                        continue;
                    }
                    // Its nearest corner or side is beside the spot.
                    let lean = |it: f64| crate::geometry::clamp(it * 4.0, -1.0, 1.0) / 2.0;
                    let centre =
                        at + normal * 5.0 + point(lean(normal.x) * width, lean(normal.y) * height);
                    let area =
                        Rect::around(point(centre.x.round(), centre.y.round()), width, height);
                    let is_taken = |(other, (route, _)): (usize, (&Route, _))| {
                        other != index && route.label.is_some_and(|it| it.grown(2.0).overlaps(area))
                    };
                    if !stage.covers(area)
                        || obstacles.iter().any(|it| it.overlaps(area))
                        || routes().any(is_taken)
                        || crosses(area, true)
                        || crosses(area.grown(2.0), false)
                    {
                        continue;
                    }
                    let is_on_frame = plan
                        .frames
                        .iter()
                        .any(|it| it.area.overlaps(area) && !it.area.covers(area));
                    cost += 8 * usize::from(is_on_frame)
                        + 12 * usize::from(crosses(area.grown(9.0), false));
                    if best.is_none_or(|it| cost < it.0) {
                        best = Some((cost, area));
                    }
                }
            }
            if let Some((_, area)) = best {
                plan.routes[index].label = Some(area);
            }
        }
    }
}

/// The point at a share of a line, and the direction there.
fn spot(points: &[Point], hundredths: u8) -> (Point, Point) {
    let length = |it: &[Point]| (it[1] - it[0]).dot(it[1] - it[0]).sqrt();
    let mut rest = points.windows(2).map(length).sum::<f64>() * f64::from(hundredths) / 100.0;
    for pair in points.windows(2) {
        if rest < length(pair) {
            let direction = (pair[1] - pair[0]) * (1.0 / length(pair));
            return (pair[0] + direction * rest, direction);
        }
        rest -= length(pair);
    }
    (points[0], point(1.0, 0.0))
}
