//! Finds room for the rates and policies of the routes: astride a level one, and else beside it.

use super::curve::{bounds, meets};
use super::{HEADLINE, MANY_ROUTES, Plan};
use crate::geometry::{Point, Rect, clamp, point};

/// The height of a line of text.
const LINE: f64 = 14.0;
/// The width of a rate.
const RATE: f64 = 44.0;
/// That of `+100/s retries`.
const FAULT: f64 = 86.0;
/// The height of a label with one line above its route and one below.
pub const ASTRIDE: f64 = 36.0;
/// Where a label is tried, in hundredths of its route, the best first.
const SHARES: [u8; 13] = [50, 58, 42, 66, 34, 74, 26, 80, 20, 86, 14, 92, 8];
/// The number of sizes through which a label grows.
const STEPS: usize = 7;
/// Among more routes than this, a label keeps more distance from the others.
const FEW_ROUTES: usize = 12;

/// The costs of a place, in steps of [`SHARES`].
mod cost {
    pub const ON_FRAME: usize = 8;
    pub const NEAR_ROUTE: usize = 12;
    pub const ON_STANDBY_ROUTE: usize = 24;
}

/// Gives each route the largest label, up to the size that it wants, that is clear of cards, headers, routes and other
/// labels. The routes after the `usual` ones are on standby, and may be covered.
pub fn place(plan: &mut Plan, wanted: &[(f64, f64)], usual: usize) {
    if usual > MANY_ROUTES {
        return;
    }
    let mut obstacles: Vec<Rect> = plan.cards.iter().map(|card| card.area.grown(1.0)).collect();
    obstacles.extend(plan.frames.iter().flat_map(|frame| frame.zones.iter().chain([&frame.title])));
    let bounds: Vec<Rect> = plan.routes.iter().map(|route| bounds(&route.points)).collect();

    // All routes get a small label before any gets a larger one.
    let sizes: Vec<_> = wanted.iter().map(|wanted| steps(*wanted)).collect();
    for step in 0..STEPS {
        for (route, sizes) in sizes.iter().enumerate().take(MANY_ROUTES) {
            let present = plan.routes[route].label;
            if step == 0 || present.is_some() && sizes[step] != sizes[step - 1] {
                let search = Search { plan, obstacles: &obstacles, bounds: &bounds, usual, route };
                // The room for a fault is not worth a place on the outline of a frame.
                let larger = search
                    .best(sizes[step])
                    .filter(|area| step + 1 < STEPS || !is_on_frame(plan, *area));
                plan.routes[route].label = larger.or(present);
            }
        }
    }
}

fn is_on_frame(plan: &Plan, area: Rect) -> bool {
    plan.frames.iter().any(|frame| frame.area.overlaps(area) && !frame.area.covers(area))
}

/// The sizes of a label from a short rate alone to all that it wants, and what a fault adds to that.
fn steps((width, height): (f64, f64)) -> [(f64, f64); STEPS] {
    let (narrow, medium) = (52.0, 68.0);
    let width = width.max(medium);
    let two_lines = |width: f64| (width, 2.0 * LINE);
    [
        (0.8 * RATE, LINE),
        (RATE, LINE),
        two_lines(narrow),
        two_lines(medium),
        two_lines(width),
        (width, height),
        (width.max(FAULT), height),
    ]
}

/// The search for the label of one route.
struct Search<'a> {
    plan: &'a Plan,
    obstacles: &'a [Rect],
    /// The rectangle around each route.
    bounds: &'a [Rect],
    usual: usize,
    route: usize,
}

impl Search<'_> {
    fn best(&self, size @ (width, height): (f64, f64)) -> Option<Rect> {
        let points = &self.plan.routes[self.route].points;
        let can_straddle = height == 2.0 * LINE && self.bounds[self.route].height() < 1.0;
        let (mut least, mut best) = (usize::MAX, None);
        for (rank, share) in SHARES.into_iter().enumerate() {
            if rank >= least {
                break;
            }

            // Above the route or to its right, and then on the other side.
            let (at, direction) = spot(points, share);
            let normal = direction.turned();
            let normal = if normal.y < 0.3 * normal.x { normal } else { normal * -1.0 };
            let sides = [normal, normal * -1.0].map(|normal| beside(at, normal, size));
            let astride = can_straddle.then(|| Rect::around(at, width, ASTRIDE));
            let places =
                astride.into_iter().chain(sides.into_iter().filter(|area| !meets(points, *area)));

            for (choice, area) in places.enumerate() {
                if let Some(cost) =
                    self.cost(area).map(|cost| cost + rank + choice).filter(|cost| *cost < least)
                {
                    (least, best) = (cost, Some(area));
                }
            }
        }
        best
    }

    /// How bad a place is; `None` if it is taken.
    fn cost(&self, area: Rect) -> Option<usize> {
        let Plan { size: (width, height), routes, .. } = self.plan;
        let stage = Rect { left: 2.0, top: HEADLINE, right: width - 2.0, bottom: height - 2.0 };
        let others = |count: usize| (0..count).filter(|other| *other != self.route);
        let is_crossed = |area: Rect, count: usize| {
            others(count)
                .any(|other| self.bounds[other].touches(area) && meets(&routes[other].points, area))
        };

        let is_taken = !stage.covers(area)
            || self.obstacles.iter().any(|obstacle| obstacle.overlaps(area))
            || others(routes.len())
                .filter_map(|other| routes[other].label)
                .any(|label| label.grown(2.0).overlaps(area))
            || is_crossed(area.grown(if self.usual > FEW_ROUTES { 4.0 } else { 1.0 }), self.usual);
        if is_taken {
            return None;
        }

        Some(
            cost::ON_FRAME * usize::from(is_on_frame(self.plan, area))
                + cost::NEAR_ROUTE * usize::from(is_crossed(area.grown(9.0), self.usual))
                + cost::ON_STANDBY_ROUTE * usize::from(is_crossed(area, routes.len())),
        )
    }
}

/// A label whose nearest corner or side is next to a point, in this direction.
fn beside(at: Point, normal: Point, (width, height): (f64, f64)) -> Rect {
    let lean = |it: f64| clamp(it * 4.0, -1.0, 1.0) / 2.0;
    let centre = at + normal * 5.0 + point(lean(normal.x) * width, lean(normal.y) * height);
    Rect::around(point(centre.x.round(), centre.y.round()), width, height)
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
