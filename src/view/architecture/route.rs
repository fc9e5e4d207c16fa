//! Draws a route: an arrow whose width is its rate, with its metrics, and a cross where the network is cut.

use kernel::ids::NodeId;
use pattern::architecture::Kind;

use super::card;
use super::facts::Metric;
use super::plan::{Density, Plan, Route};
use super::readings::{Readings, rate};
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, clamp, nearest_on, point};

/// The height of a line of metrics.
const LINE: f64 = 14.0;
/// Of larger cards, only so many nodes are asked whether their links are cut.
const ASKED: usize = 16;

/// What a route carries.
pub(super) struct Traffic {
    /// Its metrics in two lines, each with the most important one first.
    pub(super) lines: [Vec<Metric>; 2],
    per_second: f64,
    is_async: bool,
    pub(super) is_unwell: bool,
    /// Whether none of its links carries messages.
    pub(super) is_cut: bool,
}

impl Traffic {
    pub(super) fn of(route: &Route, plan: &Plan, readings: &Readings) -> Traffic {
        let architecture = readings.architecture;
        let recent = readings.recent(route.edges.iter().map(|it| architecture.part_of_edge(*it)));
        let edges = || route.edges.iter().map(|it| architecture.edges[*it]);
        let is_async = edges().all(|it| it.is_async);
        let links = || links(route, plan, ASKED);
        let is_blocked = |(a, b): &(NodeId, NodeId)| {
            readings.frame.blocks(*a, *b) || readings.frame.blocks(*b, *a)
        };
        let cut = links().filter(is_blocked).count();
        let shaped = readings.frame.links.iter().find(|(link, _)| {
            links()
                .next()
                .is_some_and(|(a, b)| link.directions().any(|it| it == (a, b) || it == (b, a)))
        });
        let shaped = shaped.map(|(_, it)| match it.loss.0 {
            0 => Metric::new(format!("link {}", it.latency), true),
            _ => Metric::new(format!("{} loss", it.loss), true),
        });
        let (retries, is_stalled) =
            (recent.per_second(recent.0.retries()), recent.is_stalled() && !is_async);
        let per_second = recent.per_second(recent.0.requests);
        let is_amplified = retries > 0.1 * per_second;
        let retries = (retries > 0.0).then(|| {
            let more = rate(retries);
            Metric::new(format!("+{more} retries"), is_amplified).or(format!("+{more}"))
        });
        let in_flight = is_stalled
            .then(|| Metric::new(format!("{} in flight", recent.0.gauges.in_flight), false));
        let is_outbox = edges().any(|it| architecture.blocks[it.from].kind == Kind::Store);
        let first = match route.edges[..] {
            [] => vec![Some(Metric::quiet("replication".into()))],
            _ => vec![in_flight, Some(Metric::new(recent.rate(), false))],
        };
        let is_unwell = recent.is_failing() || is_amplified || is_stalled;
        // Otherwise the card that it points at says about the same.
        let p99 = recent.p99().filter(|_| is_unwell || shaped.is_some()).map(Metric::quiet);
        let outbox = is_outbox.then(|| Metric::quiet("outbox".into()));
        let second = vec![shaped, retries, Metric::errors(&recent), outbox, p99];
        Traffic {
            lines: [first, second].map(|line| line.into_iter().flatten().collect()),
            per_second,
            is_async,
            is_unwell,
            is_cut: cut > 0 && cut == links().count(),
        }
    }
}

/// The links between the first nodes of a route's two cards.
pub(super) fn links<'a>(
    route: &Route,
    plan: &'a Plan,
    most: usize,
) -> impl Iterator<Item = (NodeId, NodeId)> + 'a {
    let [from, to] =
        [route.from, route.to].map(|card| plan.cards[card].nodes.iter().copied().take(most));
    from.flat_map(move |a| to.clone().map(move |b| (a, b)))
}

/// The line with its arrowhead.
pub(super) fn arrow(
    route: &Route,
    traffic: &Traffic,
    colour: Colour,
    density: Density,
) -> Vec<Element> {
    let [.., before, tip] = route.points[..] else { return Vec::new() };
    let width = clamp(1.0 + 0.5 * traffic.per_second.max(1.0).log10(), 1.2, 2.6);
    let width = if colour == Colour::Quiet { width } else { width + 0.8 };
    let width = if density == Density::Full { width } else { 0.6 * width + 0.2 };
    let dashes = if traffic.is_cut { Some("2 5") } else { traffic.is_async.then_some("5 4") };
    let back = (before - tip).unit() * (5.0 + 1.8 * width);
    let (left, right) = (tip + back + back.turned() * 0.45, tip + back - back.turned() * 0.45);
    let mut elements: Vec<Element> = vec![
        Path::new(route.path.clone()).stroked(colour, width).dashed(dashes).into(),
        Path::new(format!("M{tip}L{left}L{right}Z")).filled(colour).stroked(colour, 1.0).into(),
    ];
    if traffic.is_cut {
        let at = along(route, 0.5);
        elements.push(
            Path::rounded(Rect::around(at, 16.0, 16.0), 8.0)
                .filled(Colour::Card)
                .stroked(Colour::Fault, 1.2)
                .into(),
        );
        elements.push(
            Path::new(format!("M{}l7 7m0 -7l-7 7", at - point(3.5, 3.5)))
                .stroked(Colour::Fault, 1.8)
                .into(),
        );
    }
    elements
}

/// The metrics, as far as there is room.
pub(super) fn label(route: &Route, traffic: &Traffic) -> Vec<Element> {
    let Some(room) = route.label else { return Vec::new() };
    let rows = if room.height() >= 2.0 * LINE - 1.0 { 2 } else { 1 };
    let fonts = [Font::bold(if rows == 2 { 12.0 } else { 11.0 }), Font::SMALL];
    let lines = traffic.lines.iter().zip(fonts).take(rows);
    let lines = lines.map(|(metrics, font)| (card::line(metrics, font, room.width()), font));
    let lines: Vec<_> = lines.filter(|((text, _), _)| !text.is_empty()).collect();
    // What needs less room stays as close to the line as it can.
    let width = lines.iter().map(|((text, _), font)| font.width(text)).fold(0.0, f64::max);
    let spare = Rect::around(
        room.centre(),
        room.width() - width,
        (room.height() - lines.len() as f64 * LINE).max(0.0),
    );
    let legs = route.points.windows(2).map(|it| nearest_on(it[0], it[1], room.centre()));
    let nearest =
        legs.min_by(|a, b| a.distance(room.centre()).total_cmp(&b.distance(room.centre())));
    let first = spare.clamp(nearest.unwrap_or_default())
        - point(0.0, (lines.len() as f64 - 1.0) * LINE / 2.0);
    let text = |(row, ((text, colour), font)): (usize, ((String, Colour), Font))| {
        let colour = if rows == 1 && traffic.is_unwell { Colour::Fault } else { colour };
        let area = Rect::around(first + point(0.0, row as f64 * LINE), 0.0, 0.0);
        Text { has_halo: true, ..font.centre(&text, area, colour) }.into()
    };
    lines.into_iter().enumerate().map(text).collect()
}

/// The point at a share of a route's length.
pub(super) fn along(route: &Route, share: f64) -> Point {
    let legs = || route.points.windows(2).map(|it| (it[0], it[1], it[0].distance(it[1])));
    let mut rest = share * legs().map(|it| it.2).sum::<f64>();
    for (from, to, length) in legs() {
        if rest < length {
            return from.towards(to, rest / length);
        }
        rest -= length;
    }
    route.points.last().copied().unwrap_or_default()
}
