//! Finds room beside the routes for their metrics.

use super::{HEADLINE, Plan, Route, SHADOW};
use crate::geometry::{Point, Rect, clamp, point};

/// The sizes of labels. All routes get the first before any gets a larger one.
const SIZES: [(f64, f64); 3] = [(44.0, 14.0), (72.0, 28.0), (96.0, 28.0)];
/// Where a label is tried, in hundredths of its route, the best first.
const SHARES: [u8; 13] = [50, 58, 42, 66, 34, 74, 26, 80, 20, 86, 14, 92, 8];
/// Among more routes than this, a label keeps more distance from the others.
const FEW_ROUTES: usize = 12;

/// Whether a route passes through a rectangle.
pub fn meets(route: &Route, area: Rect) -> bool {
    route.points.windows(2).any(|it| area.meets(it[0], it[1]))
}

/// Gives each route the largest label that is clear of cards, headers, routes and other labels.
pub fn place(plan: &mut Plan) {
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
        route
            .points
            .iter()
            .map(|it| Rect::spanned(*it, *it))
            .reduce(Rect::union)
            .unwrap_or_default()
    };
    let bounds: Vec<Rect> = plan.routes.iter().map(bounds).collect();
    for size in SIZES {
        for index in 0..plan.routes.len() {
            if size != SIZES[0] && plan.routes[index].label.is_none() {
                continue;
            }
            let mut best = (usize::MAX, plan.routes[index].label);
            for (rank, share) in SHARES.into_iter().enumerate() {
                if rank >= best.0 {
                    break;
                }
                let (at, direction) = spot(&plan.routes[index].points, share);
                // Above the route or to its right, and then on the other side.
                let normal = direction.turned();
                let normal = if normal.y < 0.3 * normal.x { normal } else { normal * -1.0 };
                for (side, normal) in [normal, normal * -1.0].into_iter().enumerate() {
                    let area = beside(at, normal, size);
                    let is_free = !obstacles.iter().any(|it| it.overlaps(area));
                    let cost = is_free.then(|| cost(plan, &bounds, index, area)).flatten();
                    if let Some(cost) = cost.map(|it| it + rank + side).filter(|it| *it < best.0) {
                        best = (cost, Some(area));
                    }
                }
            }
            plan.routes[index].label = best.1;
        }
    }
}

/// A label whose nearest corner or side is next to a point, in this direction.
fn beside(at: Point, normal: Point, (width, height): (f64, f64)) -> Rect {
    let lean = |it: f64| clamp(it * 4.0, -1.0, 1.0) / 2.0;
    let centre = at + normal * 5.0 + point(lean(normal.x) * width, lean(normal.y) * height);
    Rect::around(point(centre.x.round(), centre.y.round()), width, height)
}

/// How bad a place is for the label of a route; `None` if it is taken. `bounds` are those of the routes.
fn cost(plan: &Plan, bounds: &[Rect], index: usize, area: Rect) -> Option<usize> {
    let stage =
        Rect { left: 2.0, top: HEADLINE, right: plan.size.0 - 2.0, bottom: plan.size.1 - 2.0 };
    let others =
        || plan.routes.iter().zip(bounds).enumerate().filter(|it| it.0 != index).map(|it| it.1);
    let is_crossed =
        |area: Rect| others().any(|(route, bounds)| bounds.touches(area) && meets(route, area));
    let is_taken = !stage.covers(area)
        || others().any(|(route, _)| route.label.is_some_and(|it| it.grown(2.0).overlaps(area)))
        || meets(&plan.routes[index], area)
        || is_crossed(area.grown(if plan.routes.len() > FEW_ROUTES { 6.0 } else { 2.0 }));
    let is_on_frame = plan.frames.iter().any(|it| it.area.overlaps(area) && !it.area.covers(area));
    (!is_taken)
        .then(|| 8 * usize::from(is_on_frame) + 12 * usize::from(is_crossed(area.grown(9.0))))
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
