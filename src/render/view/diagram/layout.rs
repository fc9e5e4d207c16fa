//! Gives the states and transitions of a machine their positions: in a row if that fits, and otherwise in a column.

use super::measures::{
    ABOVE_TOKENS, AIR, LABEL, LEADING, OVERHANG, RIM, STATE_HEIGHT, TRACK, gap_width, state_width,
    two_lines,
};
use super::order::{Line, Link, Port, Tracks};
use super::{Graph, tokens};
use crate::drawing::{Colour, Text};
use crate::geometry::{Point, Rect, clamp, point};
use crate::shape::Anchor;
use pattern::declare::Edge;

/// The widths that states get where there is room: for few nodes, and for many.
const ROOMY_STATE: (f64, f64) = (116.0, 190.0);
/// By how much a gap is wider than necessary, at most. Longer arrows would only be harder to follow.
const SPARE_GAP: f64 = 100.0;
/// The distance between two ports in a row, and between two tracks beside a column.
const PITCH: f64 = 14.0;
/// All ways to share up to this many detours between the two sides of a row are compared: 256.
const DETOURS_COMPARED: usize = 8;
/// The greatest width of a column with its tracks, and the height of a gap in it.
const COLUMN: (f64, f64) = (380.0, 34.0);

/// Where the parts of a machine are.
pub(super) struct Layout {
    pub height: f64,
    /// The area of each state, in the order of [`Graph::states`].
    pub states: Vec<Rect>,
    pub routes: Vec<Route>,
}

/// The arrow of a transition.
pub(super) struct Route {
    pub edge: &'static Edge,
    /// Its corners. A label on it divides it into two strokes.
    pub strokes: Vec<Vec<Point>>,
    /// The lines of its label.
    pub label: Vec<Text>,
}

impl Layout {
    /// The layout for so many nodes. It keeps to the width of the room, and is higher only if it has to be. In a room
    /// of infinite height, it takes what it would like.
    pub fn of(graph: &Graph, nodes: usize, room: (f64, f64)) -> Layout {
        let line = Line::of(graph);
        let mut layout =
            row(graph, &line, nodes, room).unwrap_or_else(|| column(graph, &line, room.0));

        let by_place = layout.states.clone();
        for (state, area) in line.states.iter().zip(by_place) {
            layout.states[*state] = area;
        }
        layout
    }
}

fn row(graph: &Graph, line: &Line, nodes: usize, (width, height): (f64, f64)) -> Option<Layout> {
    let spans = spread(graph, line, nodes, width)?;
    let [above, below] = sides(line, &spans)?;

    let margin = |tracks: &Tracks| OVERHANG + TRACK * tracks.depth() as f64;
    let free = height - margin(&above) - margin(&below);
    let narrowest = spans.iter().map(|span| span.width()).fold(width, f64::min);
    let wanted = ABOVE_TOKENS + tokens::height(nodes, narrowest);
    let own = clamp(wanted, STATE_HEIGHT, free);
    let spare = if free.is_finite() { (free - own).max(0.0) } else { 0.0 };
    let top = margin(&above) + spare / 2.0;
    let states: Vec<Rect> =
        spans.iter().map(|span| Rect { top, bottom: top + own, ..*span }).collect();

    let mut routes: Vec<Route> =
        line.straight.iter().map(|link| across(link, line, &states)).collect();
    routes.extend(detours(&above, &states, -1.0)?);
    routes.extend(detours(&below, &states, 1.0)?);
    Some(Layout { height: top + own + margin(&below) + spare / 2.0, states, routes })
}

/// The left and right sides of the states of a row, if it fits. Spare room goes to tokens first, and then to arrows.
fn spread(graph: &Graph, line: &Line, nodes: usize, width: f64) -> Option<Vec<Rect>> {
    let gap_after = |place: usize| {
        let links = line.straight.iter().filter(|link| link.low() == place);
        links.map(|link| gap_width(link.edge.label)).fold(2.0 * AIR, f64::max)
    };
    let gaps: Vec<f64> = (0..line.states.len().saturating_sub(1)).map(gap_after).collect();
    let room = width - 2.0 * RIM - gaps.iter().sum::<f64>();

    let least: Vec<f64> =
        line.states.iter().map(|state| state_width(graph.state(graph.states[*state]))).collect();
    let total = |level: f64| least.iter().map(|own| own.max(level)).sum::<f64>();
    let wanted = clamp(tokens::width(nodes), ROOMY_STATE.0, ROOMY_STATE.1);
    let level = (0..=wanted as u32).rev().map(f64::from).find(|level| total(*level) <= room)?;

    let spare = room - total(level);
    let extra = (spare / gaps.len().max(1) as f64).min(SPARE_GAP);
    let mut left = RIM + (spare - extra * gaps.len() as f64) / 2.0;
    let mut spans = Vec::new();
    for (place, own) in least.iter().enumerate() {
        let right = left + own.max(level);
        spans.push(Rect { left, right, ..Rect::default() });
        left = right + extra + gaps.get(place).unwrap_or(&0.0);
    }
    Some(spans)
}

/// The detours above and below a row, with the fewest crossings and tracks that leave room for all labels.
fn sides(line: &Line, spans: &[Rect]) -> Option<[Tracks; 2]> {
    // By default, detours lead onwards above the row, and back below it. Each bit moves one to the other side.
    let shared = |flips: u32| {
        [true, false].map(|is_above| {
            let is_flipped = |index: usize| index < DETOURS_COMPARED && flips >> index & 1 == 1;
            let links = line.detours.iter().enumerate();
            let own =
                links.filter(|(index, link)| (link.is_forward() != is_flipped(*index)) == is_above);
            Tracks::of(own.map(|(_, link)| *link).collect())
        })
    };
    let cost = |flips: u32| {
        let [above, below] = shared(flips);
        detours(&above, spans, -1.0).and(detours(&below, spans, 1.0))?;
        let depth = above.depth() + below.depth();
        Some((above.crossings() + below.crossings() + depth, depth, flips.count_ones(), flips))
    };
    let (.., flips) = (0..1 << line.detours.len().min(DETOURS_COMPARED)).filter_map(cost).min()?;
    Some(shared(flips))
}

/// The arrow between two neighbours in a row. Of two, the one that leads back is the lower, and has its label below.
fn across(link: &Link, line: &Line, states: &[Rect]) -> Route {
    let (left, right) = (states[link.low()].right, states[link.low() + 1].left);
    let is_paired =
        line.straight.iter().any(|other| (other.to, other.from) == (link.from, link.to));
    let outwards = if is_paired && !link.is_forward() { 1.0 } else { -1.0 };
    let y = states[link.from].centre().y + if is_paired { 5.0 * outwards } else { 0.0 };

    let lines = lines(link.edge.label, right - left - AIR);
    let middle = point((left + right) / 2.0, y + outwards * (3.5 + height_of(&lines) / 2.0));
    let ends = if link.is_forward() { [left, right] } else { [right, left] };
    let strokes = vec![ends.map(|x| point(x, y)).to_vec()];
    Route { edge: link.edge, strokes, label: write(&lines, middle, Anchor::Middle) }
}

/// The arrows on the tracks above (-1) or below (1) a row, unless a label has no room on its track.
fn detours(tracks: &Tracks, states: &[Rect], outwards: f64) -> Option<Vec<Route>> {
    let x = |place: usize, port: Port| {
        let (ports, state) = (tracks.ports(place), states[place]);
        let rank = ports.iter().position(|own| *own == port).unwrap_or(0);
        let pitch = ((state.width() - AIR) / ports.len() as f64).min(PITCH);
        state.centre().x + pitch * (rank as f64 - (ports.len() - 1) as f64 / 2.0)
    };
    let ends = |(index, link): (usize, &Link)| {
        let exit = Port { link: index, is_exit: true };
        [x(link.from, exit), x(link.to, Port { is_exit: false, ..exit })]
    };
    let ends: Vec<[f64; 2]> = tracks.links.iter().enumerate().map(ends).collect();

    let route = |index: usize| {
        let (link, level, [from, to]) = (tracks.links[index], tracks.levels[index], ends[index]);
        let base = if outwards < 0.0 { states[link.from].top } else { states[link.from].bottom };
        let y = base + outwards * TRACK * level as f64;

        // The label lies on the longest stretch that no outer detour crosses.
        let outer = ends.iter().zip(&tracks.levels).filter(|(_, other)| **other > level);
        let posts: Vec<f64> = outer.flat_map(|(ends, _)| *ends).collect();
        let (left, right) = longest_stretch(from.min(to), from.max(to), &posts);
        let half = (LABEL.width(link.edge.label) + AIR / 2.0) / 2.0;
        if right - left < 2.0 * half + AIR {
            return None;
        }

        let (middle, onwards) = ((left + right) / 2.0, if from < to { half } else { -half });
        let strokes = vec![
            vec![point(from, base), point(from, y), point(middle - onwards, y)],
            vec![point(middle + onwards, y), point(to, y), point(to, base)],
        ];
        let label = write(&[link.edge.label.into()], point(middle, y), Anchor::Middle);
        Some(Route { edge: link.edge, strokes, label })
    };
    (0..tracks.links.len()).map(route).collect()
}

/// The longest part of an interval that has none of some posts in it.
fn longest_stretch(left: f64, right: f64, posts: &[f64]) -> (f64, f64) {
    let starts = posts.iter().copied().filter(|post| left < *post && *post < right).chain([left]);
    let end = |start: f64| posts.iter().copied().filter(|post| *post > start).fold(right, f64::min);
    let longer = |a: (f64, f64), b: (f64, f64)| if b.1 - b.0 > a.1 - a.0 { b } else { a };
    starts.map(|start| (start, end(start))).fold((left, left), longer)
}

/// A column of states. Detours leave to the right, and have their labels before the first track.
fn column(graph: &Graph, line: &Line, width: f64) -> Layout {
    let tracks = Tracks::of(line.detours.clone());
    let whole = (width - 2.0 * RIM).min(COLUMN.0);
    let (left, right) = ((width - whole) / 2.0, (width - whole) / 2.0 + 0.44 * whole);
    let pitch = (0.15 * whole / tracks.depth().max(1) as f64).min(PITCH);
    let first_track = left + whole - pitch * tracks.depth().saturating_sub(1) as f64;
    let labels: Vec<Vec<String>> = tracks
        .links
        .iter()
        .map(|link| lines(link.edge.label, first_track - right - 2.0 * AIR))
        .collect();

    // A state is as high as its ports need.
    let port_height =
        |port: &Port| if port.is_exit { height_of(&labels[port.link]) + 4.0 } else { AIR };
    let (mut states, mut top) = (Vec::new(), RIM);
    let (mut exits, mut entries) = (vec![0.0; labels.len()], vec![0.0; labels.len()]);
    for place in 0..graph.states.len() {
        let ports = tracks.ports(place);
        let taken: f64 = ports.iter().map(port_height).sum();
        let area = Rect { left, top, right, bottom: top + (taken + AIR).max(STATE_HEIGHT) };
        let mut y = area.centre().y - taken / 2.0;
        for port in &ports {
            let heights = if port.is_exit { &mut exits } else { &mut entries };
            heights[port.link] = y + port_height(port) / 2.0;
            y += port_height(port);
        }
        states.push(area);
        top = area.bottom + COLUMN.1;
    }

    let mut routes: Vec<Route> =
        line.straight.iter().map(|link| upright(link, &states, first_track)).collect();
    for (index, link) in tracks.links.iter().enumerate() {
        let (exit, entry) = (exits[index], entries[index]);
        let x = first_track + pitch * (tracks.levels[index] - 1) as f64;
        let label = write(&labels[index], point(right + AIR, exit), Anchor::Start);
        let end = label.iter().map(|text| text.area().right).fold(right, f64::max) + 3.0;
        let strokes = vec![
            vec![point(right, exit), point(right + AIR - 3.0, exit)],
            vec![point(end, exit), point(x, exit), point(x, entry), point(right, entry)],
        ];
        routes.push(Route { edge: link.edge, strokes, label });
    }
    Layout { height: (top - COLUMN.1 + RIM).max(0.0), states, routes }
}

/// The arrow between two neighbours in a column: downwards at the left, or upwards at the right. Its label ends before `limit`.
fn upright(link: &Link, states: &[Rect], limit: f64) -> Route {
    let (upper, lower) = (states[link.low()], states[link.low() + 1]);
    let (down, up) = (upper.left + PITCH, upper.right - PITCH);
    let (x, ends, limit) = match link.is_forward() {
        true => (down, [upper.bottom, lower.top], up),
        false => (up, [lower.top, upper.bottom], limit),
    };
    let start = point(x + AIR / 2.0 + 1.0, (upper.bottom + lower.top) / 2.0);
    let label = write(&lines(link.edge.label, limit - start.x - AIR / 2.0), start, Anchor::Start);
    Route { edge: link.edge, strokes: vec![ends.map(|y| point(x, y)).to_vec()], label }
}

/// A label in one line, or else in two, which are cut if even they are too wide.
fn lines(label: &str, room: f64) -> Vec<String> {
    // A gap that was made for this label can be narrower by a rounding error.
    let room = room + 0.1;
    let lines = if LABEL.width(label) <= room { [label, ""] } else { two_lines(label) };
    lines.iter().filter(|line| !line.is_empty()).map(|line| LABEL.shorten(line, room)).collect()
}

fn height_of(lines: &[String]) -> f64 {
    LEADING * lines.len() as f64
}

/// Some lines, whose middle is as high as a point.
fn write(lines: &[String], at: Point, anchor: Anchor) -> Vec<Text> {
    let first = at.y - (height_of(lines) - LEADING) / 2.0 + 0.3 * LABEL.size;
    let text = |(index, line): (usize, &String)| {
        let baseline = point(at.x, first + LEADING * index as f64);
        LABEL.write(line, baseline, Colour::Quiet).anchored(anchor)
    };
    lines.iter().enumerate().map(text).collect()
}
