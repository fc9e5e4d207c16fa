//! The curves between the cards. A route bends only in the gaps between layers, and passes a layer at its waypoint, so
//! it cannot cross a card.

use std::fmt::Write;

use kernel::order::by_key;
use pattern::architecture::Kind;

use super::graph::Graph;
use super::order::{AFTER, BEFORE};
use super::place::Placement;
use super::{Route, SHADOW};
use crate::geometry::{Point, clamp, rank};

/// The sides of a card that face the previous and the next card of its layer.
const PREVIOUS: usize = 2;
const NEXT: usize = 3;
/// The length of the straight end of a route, for its arrowhead.
const ARROW: f64 = 7.0;

/// Where a route meets a card.
#[derive(Clone, Copy)]
struct Port {
    card: usize,
    side: usize,
    /// The ports of a side are in the order of this.
    key: f64,
    /// Its distance from the middle of the side.
    offset: f64,
    /// How far it may be from there if it is the only one.
    leeway: f64,
}

/// The route of each link, between the indices of its vertices.
pub fn of(graph: &Graph, placement: &mut Placement) -> Vec<Route> {
    let mut ports = ports(graph, placement);
    // Where each link changes from one layer to the next.
    let mut bends = vec![Vec::new(); placement.layers.spans.len()];
    for (index, ports) in
        ports.chunks_mut(2).enumerate().filter(|it| (it.1[0].side, it.1[1].side) == (AFTER, BEFORE))
    {
        let chain = placement.order.chains[index].clone();
        straighten(placement, ports, &chain[1..chain.len() - 1]);
        let offset = |item| ports.iter().find(|it| it.card == item).map_or(0.0, |it| it.offset);
        for pair in chain.windows(2) {
            let [from, to] = [0, 1].map(|it| placement.across[pair[it]] + offset(pair[it]));
            bends[placement.order.items[pair[0]].layer].push((from, to));
        }
    }
    let mut routes = Vec::new();
    for ((link, ports), chain) in
        graph.links.iter().zip(ports.chunks(2)).zip(&placement.order.chains)
    {
        let waypoints = &chain[1..chain.len() - 1];
        let mut curves = curves(graph, placement, ports, waypoints, &bends, link.is_reversed);
        let (mut from, mut to) = (link.first, link.second);
        if link.is_reversed {
            (from, to) = (to, from);
            curves.reverse();
        }
        let (path, points) = trace(&curves);
        routes.push(Route { from, to, edges: link.edges.clone(), path, points, label: None });
    }
    routes
}

/// The two ports of each link, spread over the sides of the cards.
fn ports(graph: &Graph, placement: &Placement) -> Vec<Port> {
    let (order, across) = (&placement.order, &placement.across);
    let mut ports = Vec::new();
    for chain in &order.chains {
        let (a, b) = (chain[0], chain[chain.len() - 1]);
        for (card, other, next, side) in
            [(a, b, chain[1], AFTER), (b, a, chain[chain.len() - 2], BEFORE)]
        {
            let (own, theirs) = (&order.items[card], &order.items[other]);
            let mut between =
                own.position.min(theirs.position) + 1..own.position.max(theirs.position);
            let is_down = own.position < theirs.position;
            let (side, key) = if own.layer != theirs.layer {
                (side, across[next])
            } else if a != b && !between.any(|it| placement.is_card(order.layers[own.layer][it])) {
                (if is_down { NEXT } else { PREVIOUS }, 0.0)
            } else {
                // An arc around the cards between its ends. The shortest ones are innermost.
                let sections = &placement.layers.sections;
                let is_last = own.layer > 0
                    && sections.get(own.layer + 1).is_none_or(|it| {
                        *it != sections[own.layer] && sections[own.layer - 1] == sections[own.layer]
                    });
                (
                    if is_last { BEFORE } else { AFTER },
                    if is_down { 1e6 } else { -1e6 } - across[other],
                )
            };
            ports.push(Port { card, side, key, offset: 0.0, leeway: 0.0 });
        }
    }
    let mut sorted: Vec<usize> = (0..ports.len()).collect();
    by_key(&mut sorted, |it| rank(ports[*it].key));
    let sides: Vec<usize> = ports.iter().map(|it| it.card * 4 + it.side).collect();
    by_key(&mut sorted, |it| sides[*it] as u64);
    for shared in sorted.chunk_by(|a, b| sides[*a] == sides[*b]) {
        let Port { card, side, .. } = ports[shared[0]];
        let (along, across) = placement.layers.turn(placement.layers.sizes[card]);
        // A load has round ends.
        let share = if graph.vertices[card].kind == Kind::Load { 0.35 } else { 0.66 };
        let (usable, gaps) =
            (share * if side < PREVIOUS { across } else { along }, shared.len() as f64 - 1.0);
        let pitch = (usable / gaps.max(1.0)).min(if side < PREVIOUS { 24.0 } else { 20.0 });
        for (index, port) in shared.iter().enumerate() {
            ports[*port].offset = (index as f64 - gaps / 2.0) * pitch;
            ports[*port].leeway = if gaps == 0.0 { usable * 0.4 } else { 0.0 };
        }
    }
    ports
}

/// Removes needless bends by moving the waypoints of a link into one line, and its ports onto that line.
fn straighten(placement: &mut Placement, ports: &mut [Port], waypoints: &[usize]) {
    let ends = [0, 1].map(|it| placement.across[ports[it].card] + ports[it].offset);
    let (mut rest, mut line) = (waypoints, ends[0]);
    while !rest.is_empty() {
        let (mut low, mut high, mut count) = (f64::MIN, f64::MAX, 0);
        for (from, to) in rest.iter().map(|it| placement.leeway(*it)) {
            if from > high || to < low {
                break;
            }
            (low, high, count) = (low.max(from), high.min(to), count + 1);
        }
        let reaches_end = count == rest.len() && (low..=high).contains(&ends[1]);
        line = clamp(
            if reaches_end && !(low..=high).contains(&line) { ends[1] } else { line },
            low,
            high,
        );
        rest[..count].iter().for_each(|it| placement.across[*it] = line);
        rest = &rest[count..];
    }
    for (end, waypoint) in [(1, waypoints.last()), (0, waypoints.first())] {
        let other = placement.across[ports[1 - end].card] + ports[1 - end].offset;
        let offset =
            waypoint.map_or(other, |it| placement.across[*it]) - placement.across[ports[end].card];
        if offset.abs() <= ports[end].leeway {
            ports[end].offset = offset;
        }
    }
}

/// The start of a link, followed by three points for each of its cubic Bézier curves.
fn curves(
    graph: &Graph,
    placement: &Placement,
    ports: &[Port],
    waypoints: &[usize],
    bends: &[Vec<(f64, f64)>],
    is_reversed: bool,
) -> Vec<Point> {
    let layers = placement.layers;
    let span = |item: usize| layers.spans[placement.order.items[item].layer];
    let [start, end] = [0, 1].map(|it| {
        let Port { card, side, offset, .. } = ports[it];
        let mut area = placement.area(card);
        if graph.vertices[card].is_stacked {
            (area.top, area.right) = (area.top - SHADOW, area.right + SHADOW);
        }
        let (along, across) = layers.turn(((area.left, area.right), (area.top, area.bottom)));
        match side {
            BEFORE => (along.0, placement.across[card] + offset),
            AFTER => (along.1, placement.across[card] + offset),
            _ => (
                span(card).0.midpoint(span(card).1) + offset,
                if side == NEXT { across.1 } else { across.0 },
            ),
        }
    });
    let mut points = vec![start];
    let mut curve = |to: (f64, f64), turn: Option<f64>| {
        let from = points[points.len() - 1];
        let turn = turn.unwrap_or(from.0.midpoint(to.0));
        if from != to {
            points.extend([(turn, from.1), (turn, to.1), to]);
        }
    };
    let (first, last) = (span(ports[0].card), span(ports[1].card));
    let arrows = if is_reversed { (ARROW, 0.0) } else { (0.0, ARROW) };
    if ports[0].side == ports[1].side {
        let layer = placement.order.items[ports[0].card].layer;
        let (edge, sign, gap) = match ports[0].side {
            AFTER => (
                first.1.max(start.0).max(end.0),
                1.0,
                layers.spans.get(layer + 1).map_or(36.0, |it| it.0 - first.1),
            ),
            _ => (first.0.min(start.0).min(end.0), -1.0, first.0 - layers.spans[layer - 1].1),
        };
        let bulge = (22.0 + (end.1 - start.1).abs() * 0.15).min(gap * 0.9 - SHADOW);
        curve((edge, start.1), None);
        curve((edge, end.1), Some(edge + sign * bulge));
    } else if ports[0].side == AFTER {
        let mut at = (first.1.max(start.0 + arrows.0), start.1);
        curve(at, None);
        let stops = waypoints.iter().map(|it| (span(*it), placement.across[*it]));
        let entry = last.0.min(end.0 - arrows.1);
        let gaps = &bends[placement.order.items[ports[0].card].layer..];
        for (((enter, leave), across), others) in stops.chain([((entry, entry), end.1)]).zip(gaps) {
            curve((enter, across), Some(turn(at, (enter, across), others)));
            at = (leave, across);
            curve(at, None);
        }
    }
    curve(end, None);
    points.iter().map(|it| placement.point(it.0, it.1)).collect()
}

/// Where a curve across a gap is steepest. Steep curves that run side by side turn one after the other, so that they
/// can be told apart.
fn turn(from: (f64, f64), to: (f64, f64), others: &[(f64, f64)]) -> f64 {
    let (gap, way) = (to.0 - from.0, to.1 - from.1);
    let (mut ahead, mut count) = (0.0, 1.0_f64);
    for &(start, end) in others {
        let shared = start.max(end).min(from.1.max(to.1)) - start.min(end).max(from.1.min(to.1));
        let lead = (start + end - from.1 - to.1) * way;
        if (end - start) * way > 0.0 && shared > gap / 2.0 && lead.abs() > 1.0 {
            ahead += lead.signum();
            count += 1.0;
        }
    }
    from.0 + gap / 2.0 + ahead * (0.45 * gap / count).min(4.0)
}

/// The path data of Bézier curves, and points along them.
fn trace(curves: &[Point]) -> (String, Vec<Point>) {
    let (mut path, mut points) = (format!("M{}", curves[0]), vec![curves[0]]);
    for curve in curves.windows(4).step_by(3) {
        let [a, b, c, d] = [0, 1, 2, 3].map(|it| curve[it]);
        if (d - a).cross(b - a).abs() < 1e-6 {
            let _ = write!(path, " L{d}");
        } else {
            let _ = write!(path, " C{b} {c} {d}");
            for t in (1..12).map(|it| f64::from(it) / 12.0) {
                let middle = b.towards(c, t);
                points.push(
                    a.towards(b, t)
                        .towards(middle, t)
                        .towards(middle.towards(c.towards(d, t), t), t),
                );
            }
        }
        points.push(d);
    }
    (path, points)
}
