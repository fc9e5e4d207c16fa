//! The curves between the cards.
//!
//! A route bends in the gaps between layers, and passes a layer at its waypoint. If a card is in the way nevertheless,
//! as pinned ones can be, it swerves around that, or else takes a `detour`.

use super::curve::{self, Curve, extent, meets};
use super::detour;
use super::graph::Graph;
use super::ports::{self, Port};
use super::spots::Spots;
use crate::geometry::{Point, Rect};

/// The length of the straight end of a route, for its arrowhead.
const ARROW: f64 = 7.0;
/// The least distance of a route from a card that it passes.
const CLEARANCE: f64 = 2.0;
/// That of a route that swerves.
const SWERVE: f64 = 14.0;
/// How often a route swerves farther before it takes a detour.
const ATTEMPTS: usize = 3;

/// A straight part of a route.
#[derive(Clone, Copy)]
struct Stretch {
    from: Point,
    to: Point,
}

/// The curve of each link and standby link, in the direction of its arrow.
pub fn of(graph: &Graph, spots: &Spots, waypoints: &[Vec<usize>]) -> Vec<Curve> {
    let ports = ports::of(graph, spots, waypoints);
    let mut courses: Vec<Vec<Stretch>> = Vec::new();
    for (index, (link, ends)) in graph.all_links().zip(ports.chunks(2)).enumerate() {
        let stub = |port: &Port, has_arrow| {
            port.at + port.side.outwards() * if has_arrow { ARROW } else { 0.0 }
        };
        let mut course = vec![Stretch { from: ends[0].at, to: stub(&ends[0], link.is_reversed) }];
        for waypoint in waypoints.get(index).into_iter().flatten() {
            let [from, to, ..] = spots.all[*waypoint].area.corners();
            course.push(Stretch { from, to });
        }
        course.push(Stretch { from: stub(&ends[1], !link.is_reversed), to: ends[1].at });
        courses.push(course);
    }

    let bends = courses[..graph.links.len()].iter().flat_map(|course| course.windows(2));
    let router = Router {
        cards: spots.cards().iter().map(|card| card.area).collect(),
        bends: bends.map(|pair| Stretch { from: pair[0].to, to: pair[1].from }).collect(),
    };
    let links = graph.all_links().zip(ports.chunks(2)).zip(&courses);
    let curves = links.map(|((link, ends), course)| {
        let smooth = match ends[0].side == ends[1].side {
            true => router.arc(ends[0], ends[1]),
            false => router.forwards(course, ends[0]),
        };
        let mut curve = smooth.unwrap_or_else(|| detour::between(ends[0], ends[1], &router.cards));
        if link.is_reversed {
            curve.reverse();
        }
        curve
    });
    curves.collect()
}

struct Router {
    cards: Vec<Rect>,
    /// Where the routes change from one layer to the next.
    bends: Vec<Stretch>,
}

impl Router {
    /// The rectangle around the cards that are in the way of a curve.
    fn obstacle(&self, curve: &Curve) -> Option<Rect> {
        let points = curve.points();
        let near = curve::bounds(&points).grown(CLEARANCE);
        let is_hit = |card: &Rect| {
            let is_own = card.contains(points[0]) || card.contains(curve.end());
            card.touches(near) && meets(&points, card.grown(if is_own { -0.25 } else { CLEARANCE }))
        };
        self.cards.iter().copied().filter(is_hit).reduce(Rect::union)
    }

    /// An arc between the same sides of two cards. Longer ones bulge more, if there is room.
    fn arc(&self, start: Port, end: Port) -> Option<Curve> {
        let outwards = start.side.outwards();
        let way = end.at - start.at;
        let arc = |bulge: f64| {
            let mut curve = Curve::starting(start.at);
            curve.swing_to(end.at, outwards, way.dot(outwards).max(0.0) + bulge);
            curve
        };
        let widest = (24.0 + 0.15 * way.y.abs()).min(60.0).round();
        [widest, 24.0].into_iter().map(arc).find(|curve| self.obstacle(curve).is_none())
    }

    /// A curve between two sides that face each other: along its course, or else past what is in the way of that.
    fn forwards(&self, course: &[Stretch], start: Port) -> Option<Curve> {
        let (ahead, across) = (start.side.outwards(), start.side.along());
        let (first, last) = (course[0], course[course.len() - 1]);
        if let Some(curve) =
            self.follow(course, ahead).filter(|curve| self.obstacle(curve).is_none())
        {
            return Some(curve);
        }

        let direct = self.follow(&[first, last], ahead)?;
        let Some(mut obstacle) = self.obstacle(&direct) else { return Some(direct) };
        for _ in 0..ATTEMPTS {
            let (near, far) = extent(obstacle, ahead);
            let (low, high) = extent(obstacle.grown(SWERVE), across);
            let (from, to) = (first.to.dot(across), last.from.dot(across));
            let mut lines = [from.min(to).min(low), from.max(to).max(high)];
            if from + to > low + high {
                lines.reverse();
            }

            for line in lines {
                let past =
                    Stretch { from: ahead * near + across * line, to: ahead * far + across * line };
                let curve = self.follow(&[first, past, last], ahead)?;
                let Some(further) = self.obstacle(&curve) else { return Some(curve) };
                obstacle = obstacle.union(further);
            }
        }
        None
    }

    /// The curve through some stretches, unless it would have to turn back.
    fn follow(&self, course: &[Stretch], ahead: Point) -> Option<Curve> {
        let mut curve = Curve::starting(course[0].from);
        curve.line_to(course[0].to);
        for stretch in &course[1..] {
            let bend = Stretch { from: curve.end(), to: stretch.from };
            let gap = (bend.to - bend.from).dot(ahead);
            if gap < ARROW || (stretch.to - stretch.from).dot(ahead) < 0.0 {
                return None;
            }
            curve.swing_to(stretch.from, ahead, gap / 2.0 + self.stagger(bend, gap) * ahead.x);
            curve.line_to(stretch.to);
        }
        Some(curve)
    }

    /// How far from the middle of its gap a bend is steepest. Steep curves that run side by side turn one after the
    /// other, so that they can be told apart.
    fn stagger(&self, bend: Stretch, gap: f64) -> f64 {
        let rise = |bend: &Stretch| bend.to.y - bend.from.y;
        let own = Rect::spanned(bend.from, bend.to);
        let (mut ahead, mut count) = (0.0, 1.0_f64);
        for other in self.bends.iter().filter(|other| (other.from.x - bend.from.x).abs() <= ARROW) {
            let area = Rect::spanned(other.from, other.to);
            let shared = area.bottom.min(own.bottom) - area.top.max(own.top);
            let lead = (area.centre().y - own.centre().y) * rise(&bend);
            if rise(other) * rise(&bend) > 0.0 && shared > gap / 2.0 && lead.abs() > 1.0 {
                ahead += lead.signum();
                count += 1.0;
            }
        }
        ahead * (0.45 * gap / count).min(4.0)
    }
}
