//! Draws a route: an arrow whose width is its rate, with its rate and its policy, and a cross where the network is cut.

use kernel::ids::NodeId;
use kernel::order::by_key;
use kernel::prose;
use pattern::architecture::Architecture;

use super::details::{Assumption, Details, EdgeDetails, Term};
use super::flows::Flow;
use super::line::{Line, Metric};
use super::plan::{Density, Plan, Route};
use super::readings::Readings;
use super::{marks, signs};
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, clamp, nearest_on, point};
use crate::timeline::metrics::Quantity;

/// The height of a line of metrics.
pub(super) const LINE: f64 = 14.0;
/// The room for a route between the lines of a label that lies on it.
const ROUTE_GAP: f64 = 8.0;
/// Of larger cards, only so many nodes are asked whether their links are cut.
const ASKED: usize = 16;
/// The route of a group names at most this many of its calls.
const NAMED_CALLS: usize = 6;

/// What a route carries.
pub(super) struct Traffic {
    /// Its rate.
    headline: Metric,
    /// What goes wrong on it, and then its policy.
    notes: Vec<Metric>,
    per_second: f64,
    pub(super) is_dashed: bool,
    pub(super) is_unwell: bool,
    /// Whether none of its links carries messages.
    pub(super) is_cut: bool,
}

impl Traffic {
    pub(super) fn of(flow: &Flow, plan: &Plan, readings: &Readings, details: &Details) -> Traffic {
        let route = &*flow.route;
        let architecture = readings.architecture;
        let details = details.route(&route.edges);
        let used = route.edges.iter().filter(|_| flow.share > 0.0);
        let parts = used.map(|edge| architecture.part_of_edge(*edge));
        let recent = readings.recent(parts.collect());
        let is_async = is_async(route, architecture, details);

        let per_second = flow.share * recent.per_second(recent.window.requests);
        let retries = flow.share * recent.per_second(recent.window.retries());
        let is_amplified = retries > 0.1 * per_second;
        let is_stalled = recent.is_stalled() && !is_async;
        let retries = (retries > 0.0).then(|| {
            let more = Quantity::Retries.text(retries);
            Metric::new(format!("+{more} retries"), is_amplified).or(format!("+{more}"))
        });
        let in_flight = is_stalled
            .then(|| Metric::new(format!("{} in flight", recent.window.gauges.in_flight), true));

        // The odd retry or error would make the policy flicker.
        let measured =
            [link_fault(route, plan, readings), retries, recent.errors_metric(), in_flight];
        let (trouble, trifles): (Vec<Metric>, _) =
            measured.into_iter().flatten().partition(Metric::is_trouble);
        let policy = details.iter().flat_map(|edge| &edge.policy).map(term).collect();

        Traffic {
            headline: match route.edges[..] {
                [] => Metric::quiet("replication".into()),
                _ => Metric::new(Quantity::Rate.text(per_second), false),
            },
            notes: [trouble, Vec::from_iter(folded_calls(route, plan, readings)), policy, trifles]
                .concat(),
            per_second,
            is_dashed: is_async || route.edges.iter().any(|edge| signs::is_open(*edge, readings)),
            is_unwell: recent.is_failing() || is_amplified || is_stalled,
            is_cut: is_cut(route, plan, readings),
        }
    }

    /// What is left of it without a run: its policy, whose first term takes the place of the rate.
    pub(super) fn of_drawing(
        route: &Route,
        architecture: &Architecture,
        details: &Details,
    ) -> Traffic {
        let details = details.route(&route.edges);
        let mut notes = Vec::from_iter(details.iter().flat_map(|edge| &edge.policy).map(term));
        let headline = match (&route.edges[..], notes.is_empty()) {
            ([], _) => Metric::quiet("replication".into()),
            (_, true) => Metric::quiet(String::new()),
            (_, false) => notes.remove(0),
        };
        let is_dashed = is_async(route, architecture, details);
        Traffic { headline, notes, per_second: 0.0, is_dashed, is_unwell: false, is_cut: false }
    }

    /// Puts the steps of a request in the place of its words.
    pub(super) fn tell(&mut self, mut steps: Vec<Metric>) {
        self.headline =
            if steps.is_empty() { Metric::quiet(String::new()) } else { steps.remove(0) };
        self.notes = steps;
    }

    /// Whether a note warns of a risk or of trouble.
    pub(super) fn has_warning(&self) -> bool {
        self.notes.iter().any(|note| note.colour == Colour::Amber || note.is_trouble())
    }

    /// All that it says, for those who do not see the label.
    pub(super) fn words(&self) -> Vec<String> {
        let metrics = [&self.headline].into_iter().chain(&self.notes);
        let cut = self.is_cut.then(|| "cut".to_string());
        cut.into_iter().chain(metrics.map(|metric| metric.texts[0].clone())).collect()
    }
}

fn is_async(route: &Route, architecture: &Architecture, details: Option<&EdgeDetails>) -> bool {
    route.edges.iter().all(|edge| architecture.edges[*edge].is_async)
        || details.is_some_and(|edge| edge.is_async)
}

fn term(term: &Term) -> Metric {
    let colour = if term.is_risk { Colour::Amber } else { Colour::Quiet };
    Metric::coloured(term.text.clone(), colour).or(term.short.clone())
}

/// Whether none of a route's links carries messages.
pub(super) fn is_cut(route: &Route, plan: &Plan, readings: &Readings) -> bool {
    links(route, plan, ASKED)
        .all(|(a, b)| readings.frame.blocks(a, b) || readings.frame.blocks(b, a))
}

/// The calls that a route stands for, if a group hides one of their ends.
fn folded_calls(route: &Route, plan: &Plan, readings: &Readings) -> Option<Metric> {
    let is_group = |card: usize| plan.cards[card].blocks.len() > 1;
    if route.edges.is_empty() || !is_group(route.from) && !is_group(route.to) {
        return None;
    }

    let label = |block: usize| &readings.architecture.blocks[block].label;
    let edges = route.edges.iter().map(|edge| readings.architecture.edges[*edge]);
    let calls: Vec<String> =
        edges.map(|edge| format!("{} → {}", label(edge.from), label(edge.to))).collect();
    Some(Metric::quiet(prose::list_at_most(&calls, NAMED_CALLS)))
}

/// The loss or the latency that an action has given to a route's links.
fn link_fault(route: &Route, plan: &Plan, readings: &Readings) -> Option<Metric> {
    let (a, b) = links(route, plan, 1).next()?;
    let (_, settings) = (readings.frame.links.iter())
        .find(|(link, _)| link.directions().any(|way| way == (a, b) || way == (b, a)))?;
    Some(match settings.loss.0 {
        0 => Metric::new(format!("link {}", settings.latency), true),
        _ => Metric::new(format!("{} loss", settings.loss), true),
    })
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
    flow: &Flow,
    traffic: &Traffic,
    colour: Colour,
    density: Density,
) -> Vec<Element> {
    let route = &*flow.route;
    let [.., before, tip] = route.points[..] else { return Vec::new() };
    let width = clamp(0.9 + 0.3 * traffic.per_second.max(1.0).log10(), 1.2, 2.0);
    let width = if colour == Colour::Quiet { width } else { width + 0.8 };
    let width = if density == Density::Full { width } else { 0.7 * width + 0.2 };
    let dashes = if traffic.is_cut { Some("2 5") } else { traffic.is_dashed.then_some("5 4") };
    let back = (before - tip).unit() * (5.0 + 1.8 * width);
    let (left, right) = (tip + back + back.turned() * 0.45, tip + back - back.turned() * 0.45);
    let line = Path::new(route.path.clone()).stroked(colour, width).dashed(dashes);
    let head = Path::new(format!("M{tip}L{left}L{right}Z")).filled(colour).stroked(colour, 1.0);

    let mut elements: Vec<Element> = vec![line.into()];
    elements.extend(flow.is_directed.then(|| head.into()));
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

/// The rate, an assumption that is spelled out, and the notes, as far as there is room.
pub(super) fn label(
    route: &Route,
    traffic: &Traffic,
    assumed: Option<&Assumption>,
) -> Vec<Element> {
    let question_mark = || assumed.into_iter().flat_map(|_| marks::remark("?", along(route, 0.5)));
    let Some(room) = route.label else { return question_mark().collect() };
    let legs = route.points.windows(2).map(|leg| nearest_on(leg[0], leg[1], room.centre()));
    let nearest =
        legs.min_by(|a, b| a.distance(room.centre()).total_cmp(&b.distance(room.centre())));
    let nearest = nearest.unwrap_or_default();
    let is_on_route = room.grown(-LINE / 2.0).contains(nearest);

    let below =
        if is_on_route { room.bottom - nearest.y - ROUTE_GAP / 2.0 } else { room.height() - LINE };
    let rows = ((below + 1.0) / LINE) as usize;
    let pill = assumed
        .filter(|_| rows > 0)
        .and_then(|assumed| marks::assumption_text(assumed, room.width()));
    let lines = label_lines(traffic, rows - usize::from(pill.is_some()), room.width());

    // What needs less room stays as close to the route as it can.
    let widths = lines.iter().map(|(line, font)| font.width(&line.text));
    let width = widths.chain(pill.as_deref().map(marks::pill_width)).fold(0.0, f64::max);
    let height = (lines.len() + usize::from(pill.is_some())) as f64 * LINE;
    let spare =
        Rect::around(room.centre(), room.width() - width, (room.height() - height).max(0.0));
    let centre = |row: usize| match (is_on_route, row as f64) {
        (true, 0.0) => point(room.centre().x, nearest.y - (ROUTE_GAP + LINE) / 2.0),
        (true, row) => point(room.centre().x, nearest.y + ROUTE_GAP / 2.0 + (row - 0.5) * LINE),
        (false, row) => spare.clamp(nearest) + point(0.0, (row + 0.5) * LINE - height / 2.0),
    };

    let mut elements: Vec<Element> = match &pill {
        Some(text) => marks::remark(text, centre(lines.len()) + point(0.0, 1.5)).into(),
        None => question_mark().collect(),
    };
    for (row, (line, font)) in lines.iter().enumerate() {
        let text = font.centre(&line.text, Rect::around(centre(row), 0.0, 0.0), line.colour);
        elements.push(Text { has_halo: true, ..text }.into());
    }
    elements
}

/// The headline, and up to so many rows of notes.
fn label_lines(traffic: &Traffic, rows: usize, room: f64) -> Vec<(Line, Font)> {
    let Metric { texts, colour, .. } = &traffic.headline;
    let fonts = [Font::bold(12.0), Font::LABEL].into_iter();
    let mut fonts = fonts.filter(|font| !font.is_bold || *colour != Colour::Quiet);
    let text = texts.iter().find(|text| Font::LABEL.width(text) <= room).unwrap_or(&texts[0]);
    let font = fonts.find(|font| !text.is_empty() && font.width(text) <= room);
    let colour = if rows == 0 && traffic.is_unwell { Colour::Fault } else { *colour };
    let headline = font.map(|font| (Line { text: text.clone(), colour }, font));

    let lines_of = |mut notes: &[Metric]| -> Vec<Line> {
        std::iter::from_fn(|| Line::take(&mut notes, Font::LABEL, room)).collect()
    };
    let mut lines = lines_of(&traffic.notes);
    if lines.len() > rows {
        // Shorter terms leave room for more of the policy.
        let mut notes = traffic.notes.clone();
        notes
            .iter_mut()
            .filter(|note| note.colour == Colour::Quiet)
            .for_each(|note| note.texts.reverse());
        // A missing timeout may be the cause of the trouble, so only the first note comes before it.
        by_key(&mut notes[1..], |note| u64::from(note.colour != Colour::Amber));
        lines = lines_of(&notes);
    }
    headline
        .into_iter()
        .chain(lines.into_iter().take(rows).map(|line| (line, Font::LABEL)))
        .collect()
}

/// The point at a share of a route's length.
pub(super) fn along(route: &Route, share: f64) -> Point {
    crate::geometry::along(&route.points, share)
}
