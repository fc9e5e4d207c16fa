//! Formations of nodes: the space that a node needs, and how a group fits into an area.
//!
//! Tries rings, pairs and grids at decreasing scales until nothing overlaps. [`crate::layout`]
//! handles partitions.

use std::f64::consts::{PI, TAU};

use crate::geometry::{Point, Rect, clamp, passes, point, polar, rank};
use crate::shape::{Ink, LETTERS, cut};
use crate::text::words;
use kernel::order::by_key;
use pattern::declare::{Outline, Role, Room};

/// What determines the space of a node: its shape with the timer's ring and the badge, and the
/// widgets below it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeShape {
    /// The shape; squares are smaller than the others.
    pub outline: Outline,
    /// The space that its role declares for widgets.
    pub room: Room,
    /// The length of the longest name among its states.
    pub letters: u8,
    /// The length of its label; 0 if it is only called by its name, which is inside.
    pub label: u8,
}

impl NodeShape {
    /// A typical server: a circle with a log.
    pub const SERVER: NodeShape =
        NodeShape { outline: Outline::Circle, room: Room::row(8), letters: 9, label: 0 };
    /// A typical client: a square with a caption.
    pub const CLIENT: NodeShape =
        NodeShape { outline: Outline::Square, room: Room::NONE, letters: 7, label: 0 };

    /// The shape of nodes with this role.
    pub fn of(role: &Role) -> NodeShape {
        let names = role.diagram.states.iter().map(|state| words(state.name).chars().count());
        let letters = names.max().unwrap_or(0).min(24) as u8;
        NodeShape { outline: role.outline, room: role.room, letters, label: 0 }
    }

    /// How many characters of a name fit into it. A longer one is below it.
    pub fn longest_name(self) -> usize {
        if self.is_client() { 4 } else { 7 }
    }

    /// Whether it is a client, which reaches all sides of a partition by default.
    pub fn is_client(self) -> bool {
        self.outline == Outline::Square
    }
}

/// The name that is drawn inside a node: none if it is too long, and below the node instead.
pub fn inner_name<'a>(name: &'a str, label: &str, build: NodeShape) -> &'a str {
    if build.label > 0 && name == label { "" } else { name }
}

/// The smallest radius of the area in which a node can be pressed: 24 pixels across, as WCAG 2.5.8 asks.
pub const TARGET: f64 = 12.0;

/// The sizes of a drawing. All nodes of a stage share them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Measures {
    /// The scale: at 1, the radius of a server is 34 pixels.
    pub scale: f64,
    /// The maximum number of columns and rows of cells below a node; at 0, widgets are not drawn.
    pub cells: usize,
    /// Whether badges are drawn.
    pub badges: bool,
    /// Whether widgets are next to their nodes instead of below.
    pub beside: bool,
}

impl Measures {
    /// The radius of a circle, or half the side of a square.
    pub fn radius(self, build: NodeShape) -> f64 {
        match build.outline {
            Outline::Circle | Outline::Hexagon => 34.0 * self.scale,
            Outline::Square => 22.0 * self.scale,
        }
    }

    /// The radius of a timer's ring.
    pub fn ring(self, build: NodeShape) -> f64 {
        self.radius(build) + 6.0 * self.scale
    }

    /// The radius of the area that belongs to a node alone, and in which it can be pressed.
    pub fn target(self, build: NodeShape) -> f64 {
        (self.ring(build) + 2.0 * self.scale).max(TARGET)
    }

    /// How much larger than usual the text is. It is never smaller: small nodes have less of it.
    pub fn text_scale(self) -> f64 {
        self.scale.max(1.0)
    }

    /// The width (with the space after it) and height of a cell.
    pub fn cell(self) -> (f64, f64) {
        // Small nodes have one line in each, without names.
        let height = if self.scale < 0.7 { 18.0 } else { 27.0 * self.text_scale() };
        (24.0 * self.text_scale(), height)
    }

    /// The badge of a node with a text of this length. It extends to the right if necessary.
    pub fn badge_of(self, centre: Point, build: NodeShape, text: &str) -> Rect {
        let badge = self.badge(centre, build);
        let wanted = text.chars().count() as f64 * 0.62 * self.letters() + 8.0;
        Rect { right: badge.right.max(badge.left + wanted), ..badge }
    }

    /// The badge of a node, at the top right.
    pub fn badge(self, centre: Point, build: NodeShape) -> Rect {
        let r = self.radius(build);
        // Above the name, which is larger than a small node.
        let at = centre + point(1.15 * r, -(1.26 * r).max(20.0));
        Rect::around(at, (34.0 * self.scale).max(30.0), (18.0 * self.scale).max(16.0))
    }

    /// The font size of everything at a node except its name.
    pub fn letters(self) -> f64 {
        LETTERS * self.text_scale()
    }

    /// The font size of a node's name.
    pub fn name(self) -> f64 {
        14.0 * self.text_scale()
    }

    /// The baseline of a node's name: in the middle, unless the state is below it in the node.
    pub fn name_foot(self, alone: bool) -> f64 {
        if alone { 0.35 * self.name() } else { -2.0 * self.scale }
    }

    /// Whether the name of a state with this many characters fits into the node, below the node's name.
    pub fn fits(self, build: NodeShape, characters: usize) -> bool {
        self.radius(build) >= 1.45 * LETTERS
            && characters as f64 * self.letters() * 0.56 <= self.inner(build)
    }

    /// The width for the name of a state in the node.
    fn inner(self, build: NodeShape) -> f64 {
        let share = if build.outline == Outline::Hexagon { 0.866 } else { 1.0 };
        2.0 * share * self.radius(build) - 4.0
    }

    /// The same, if there is no name in the node: a state that is inside is then in the middle.
    pub fn state_alone(self, build: NodeShape, name: &str) -> (Point, f64, String) {
        let (foot, size, word) = self.state(build, name);
        let inside = foot.y < self.radius(build);
        (if inside { point(0.0, 0.35 * size) } else { foot }, size, word)
    }

    /// The font size of a label.
    pub fn label_letters(self) -> f64 {
        (12.0 * self.scale).max(11.0)
    }

    /// The area of the label, directly below the node; `None` if it has none or everything is very
    /// small.
    pub fn label(self, centre: Point, build: NodeShape) -> Option<Rect> {
        let width = f64::from(build.label) * self.label_letters() * 0.6;
        let middle = centre + point(0.0, self.ring(build) + 9.5 * self.text_scale());
        let height = 13.0 * self.text_scale();
        (self.badges && build.label > 0).then(|| Rect::around(middle, width, height))
    }

    /// How much the label moves down what is below the node.
    fn lowered(self, build: NodeShape) -> f64 {
        if self.badges && build.label > 0 { 16.0 * self.text_scale() } else { 0.0 }
    }

    /// The area for the name of a state that does not fit into the node; `None` if everything is
    /// very small. Squares without widgets always have space for it.
    pub fn caption(self, centre: Point, build: NodeShape) -> Option<Rect> {
        if !self.badges {
            return None;
        }
        let width = f64::from(build.letters) * self.letters() * 0.6;
        let fits = self.fits(build, usize::from(build.letters));
        match build.outline {
            Outline::Square if build.room == Room::NONE => {
                let least = (96.0 * self.scale).max(56.0);
                let width = if fits { least } else { least.max(width) };
                let middle = centre + point(0.0, self.underside(build) + 0.5 * self.line());
                Some(Rect::around(middle, width, self.line()))
            }
            Outline::Square | Outline::Circle | Outline::Hexagon => {
                // Not wider than the node and its widgets, because of its neighbours.
                let node = 2.0 * self.ring(build);
                let widgets = f64::from(build.room.columns) * self.cell().0;
                let width = width.min(if self.beside { node } else { widgets.max(node) + 12.0 });
                let foot = self.ring(build) + 0.5 * self.line() + self.lowered(build);
                let middle = centre + point(0.0, foot);
                let small = self.scale < 0.55;
                (!fits && !small).then(|| Rect::around(middle, width, self.letters()))
            }
        }
    }

    /// How to write the name of a state at a node at the origin: the centre of its baseline, the
    /// font size, and as much of the name as fits.
    pub fn state(self, build: NodeShape, name: &str) -> (Point, f64, String) {
        let inside = point(0.0, 13.0 * self.scale.max(0.8));
        if self.fits(build, name.chars().count()) {
            let least = LETTERS.min(self.letters());
            let size = self.inner(build) / (name.chars().count().max(1) as f64 * 0.56);
            return (inside, clamp(size, least, self.letters()), name.into());
        }
        match self.caption(Point::default(), build) {
            Some(room) => {
                let size = self.letters();
                let foot = point(0.0, room.centre().y + 0.36 * size);
                (foot, size, cut(name, room.width(), size, Ink::Label))
            }
            // The colour has to do; the node's menu has the name.
            None => (inside, self.letters(), String::new()),
        }
    }

    /// The area for widgets, if the node has any.
    pub fn room(self, centre: Point, build: NodeShape) -> Option<Rect> {
        let columns = usize::from(build.room.columns).min(self.cells);
        let rows = usize::from(build.room.rows).min(self.cells);
        if columns == 0 || rows == 0 {
            return None;
        }
        let (cell_width, cell_height) = self.cell();
        let more = (18.0 * self.scale).max(self.line()) * (rows - 1) as f64;
        let asked = f64::from(build.room.columns) * cell_width;
        // A row of cells can be shortened, but text in several rows needs the declared width.
        let whole = if rows > 1 { asked } else { 0.0 };
        let (width, height) = ((columns as f64 * cell_width).max(whole), cell_height + more);
        if self.beside {
            // Below the badge, if it extends so far down.
            let badge = self.badge(centre, build).bottom + 3.0;
            let top = if self.badges {
                (centre.y - height / 2.0).max(badge)
            } else {
                centre.y - height / 2.0
            };
            // The label may be wider than the node.
            let label = self.label(centre, build).map_or(0.0, |it| it.width() / 2.0);
            let left = centre.x + self.ring(build).max(label) + (8.0 * self.scale).max(5.0);
            return Some(Rect { left, top, right: left + width, bottom: top + height });
        }
        let caption = self.caption(centre, build).map_or(centre.y, |it| it.bottom + 1.5);
        let top = caption.max(centre.y + self.underside(build));
        let left = centre.x - width / 2.0;
        Some(Rect { left, top, right: left + width, bottom: top + height })
    }

    /// The height of a line of text.
    fn line(self) -> f64 {
        1.3 * self.letters()
    }

    /// The distance from the centre of a node to its lower edge, where the widgets begin.
    fn underside(self, build: NodeShape) -> f64 {
        self.ring(build) + (12.0 * self.scale).max(5.0 + self.lowered(build))
    }

    /// The areas of everything at a node; the first is the node itself.
    pub fn parts(self, centre: Point, build: NodeShape) -> Vec<Rect> {
        let side = 2.0 * self.target(build);
        let mut parts = vec![Rect::around(centre, side, side)];
        if self.badges {
            parts.push(self.badge(centre, build));
        }
        parts.extend(self.label(centre, build));
        parts.extend(self.caption(centre, build));
        parts.extend(self.room(centre, build));
        parts
    }

    /// The bounding box of everything at a node.
    pub fn footprint(self, centre: Point, build: NodeShape) -> Rect {
        let disc = Rect::around(centre, 0.0, 0.0);
        self.parts(centre, build).into_iter().fold(disc, Rect::union)
    }

    /// An area that is large enough for any of these nodes.
    pub fn footprints(self, builds: &[NodeShape]) -> Rect {
        let feet = builds.iter().map(|build| self.footprint(Point::default(), *build));
        feet.fold(Rect::default(), Rect::union)
    }
}

/// The formations that may be tried.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Style {
    /// Rings, and tiers with one column: no link passes behind another node.
    Clear,
    /// Tiers from top to bottom, even if the area is wide.
    Turned,
    /// Tiers with several columns, and rings in which links of clients pass behind nodes.
    Staggered,
    /// Also rows and columns.
    Any,
}

/// A group to be placed: its servers in order, then its clients.
pub struct Group<'a> {
    /// The angle of each server on the ring without a partition, clockwise from the top.
    pub bearings: &'a [f64],
    /// The shape of each server.
    pub servers: &'a [NodeShape],
    /// The shapes of the clients that are placed with them.
    pub clients: &'a [NodeShape],
}

/// Places a group within an area: the centres of the servers, then of the clients. `None` if they
/// do not fit.
pub fn fit(group: &Group, region: Rect, measures: Measures, style: Style) -> Option<Vec<Point>> {
    // Large nodes must leave space for their links, and beside them for a partition.
    let air = 3.0 + 60.0 * (measures.scale - 1.0).max(0.0);
    let aside = if measures.scale > 1.0 { 140.0 * measures.scale } else { 0.0 };
    let region = Rect { left: region.left + aside, right: region.right - aside, ..region };
    let (foot, count) = (measures.footprints(group.clients), group.clients.len());
    let (rows, rest) = split_rows(count, foot, region);
    let clients = spread(count, foot, rows, measures.scale)?;
    let formations = formations(group, rest, measures, style)?;
    let built: Vec<NodeShape> = group.servers.iter().chain(group.clients).copied().collect();
    let mut best: Option<(usize, Vec<Point>)> = None;
    // In a narrow area, clients cannot move aside.
    let asides = if region.width() < region.height() { &ASIDE[..1] } else { &ASIDE };
    for servers in formations {
        for share in asides {
            let aside = point(share * region.width(), 0.0);
            let clients = clients.iter().map(|at| *at + aside);
            let positions: Vec<Point> = servers.iter().copied().chain(clients).collect();
            let parts: Vec<Vec<Rect>> = positions
                .iter()
                .zip(&built)
                .map(|(at, build)| measures.parts(*at, *build))
                .collect();
            if clear(&parts, region, air) {
                let hidden = hidden(&positions, &built, measures);
                if best.as_ref().is_none_or(|it| hidden < it.0) {
                    best = Some((hidden, positions));
                }
            }
            if count == 0 || best.as_ref().is_some_and(|it| it.0 == 0) {
                break;
            }
        }
        if best.as_ref().is_some_and(|it| it.0 == 0 || style != Style::Clear) {
            break;
        }
    }
    best.filter(|it| it.0 == 0 || style != Style::Clear).map(|it| it.1)
}

/// How far clients can move aside so that no server covers their links, in widths of the area.
const ASIDE: [f64; 7] = [0.0, -0.1, 0.1, -0.2, 0.2, -0.32, 0.32];

/// How often a link passes behind another node, if all nodes except clients among themselves are
/// linked.
fn hidden(positions: &[Point], builds: &[NodeShape], measures: Measures) -> usize {
    let mut count = 0;
    for (a, from) in positions.iter().enumerate() {
        for (b, to) in positions[..a].iter().enumerate() {
            if builds[a].is_client() && builds[b].is_client() {
                continue;
            }
            let behind = |(at, build): &(&Point, &NodeShape)| {
                passes(*from, *to, **at, measures.radius(**build))
            };
            count += positions.iter().zip(builds).filter(behind).count();
        }
    }
    count
}

/// Distributes nodes of this size evenly in one or more rows. `None` if they do not fit.
pub fn spread(count: usize, foot: Rect, region: Rect, scale: f64) -> Option<Vec<Point>> {
    let foot = foot.grown(3.0);
    let (per_row, rows) = rows_of(count, region.width(), foot);
    if foot.width() > region.width() || rows as f64 * foot.height() > region.height() + 0.01 {
        return (count == 0).then(Vec::new);
    }
    let pitch = (region.width() / per_row as f64).min(foot.width().max(150.0 * scale));
    let row_height = region.height() / rows as f64;
    let position = |i: usize| {
        let (row, column) = (i / per_row, i % per_row);
        let in_row = per_row.min(count - row * per_row) as f64;
        let x = region.centre().x + (column as f64 - (in_row - 1.0) / 2.0) * pitch;
        let y = region.top + (row as f64 + 0.5) * row_height;
        point(x - foot.centre().x, y - foot.centre().y)
    };
    Some((0..count).map(position).collect())
}

/// Reserves the rows at the bottom of an area that this many nodes need.
pub fn split_rows(count: usize, foot: Rect, region: Rect) -> (Rect, Rect) {
    let foot = foot.grown(3.0);
    let (_, rows) = rows_of(count, region.width(), foot);
    let edge = if count == 0 { region.bottom } else { region.bottom - rows as f64 * foot.height() };
    (Rect { top: edge, ..region }, Rect { bottom: edge, ..region })
}

fn rows_of(count: usize, width: f64, foot: Rect) -> (usize, usize) {
    let per_row = ((width / foot.width()) as usize).clamp(1, count.max(1));
    let rows = count.div_ceil(per_row).max(1);
    // Rows of equal length look better than a full one and a remainder.
    (count.div_ceil(rows).max(1), rows)
}

/// The last resort: circles on a grid. Returns the centres, the largest scale without overlaps, and
/// the size of a cell.
pub fn grid(count: usize, region: Rect) -> (Vec<Point>, f64, Point) {
    let (width, height) = (region.width().max(1.0), region.height().max(1.0));
    let columns = ((count as f64 * width / height).sqrt().ceil() as usize).clamp(1, count.max(1));
    let rows = count.div_ceil(columns).max(1);
    let (dx, dy) = (width / columns as f64, height / rows as f64);
    let position = |i: usize| {
        let (column, row) = ((i % columns) as f64, (i / columns) as f64);
        point(region.left + (column + 0.5) * dx, region.top + (row + 0.5) * dy)
    };
    // At scale 1, a circle with its ring is 84 pixels wide.
    ((0..count).map(position).collect(), (dx.min(dy) / 90.0).min(0.5), point(dx, dy))
}

/// Possible formations of servers in an area, the best first. `None` if not even one server fits.
fn formations(
    group: &Group,
    region: Rect,
    measures: Measures,
    style: Style,
) -> Option<Vec<Vec<Point>>> {
    let (bearings, count) = (group.bearings, group.bearings.len());
    let foot = measures.footprints(group.servers);
    // The area for the centres.
    let free = Rect {
        left: region.left - foot.left,
        top: region.top - foot.top,
        right: region.right - foot.right,
        bottom: region.bottom - foot.bottom,
    };
    if count == 0 {
        return Some(vec![Vec::new()]);
    }
    if free.width() < 0.0 || free.height() < 0.0 {
        return None;
    }
    if count == 1 {
        return Some(vec![vec![free.centre()]]);
    }
    let mut list: Vec<Vec<Point>> =
        turns(bearings).into_iter().map(|turn| ring(count, free, measures.scale, turn)).collect();
    if measures.scale > 1.0 {
        // Turning the ring is worse than smaller nodes.
        list.truncate(1);
    }
    if style == Style::Any {
        list.extend((1..=count.min(4)).map(|columns| lattice(count, columns, free)));
    }
    Some(list)
}

/// Places servers clockwise on an ellipse that is as large as useful. `turn` is the angle of the
/// first one from the top.
fn ring(count: usize, free: Rect, scale: f64, turn: f64) -> Vec<Point> {
    let positions: Vec<Point> =
        (0..count).map(|i| polar(turn + TAU * i as f64 / count as f64 - PI / 2.0)).collect();
    let start = Rect::around(positions[0], 0.0, 0.0);
    let taken = positions.iter().fold(start, |all, at| all.union(Rect::around(*at, 0.0, 0.0)));
    // The maximum useful distance between neighbours.
    let chord = 125.0 * scale.max(0.6) / polar(PI / count as f64).y;
    let high = (free.height() / taken.height().max(1e-6)).min(chord);
    let wide = (free.width() / taken.width().max(1e-6)).min(1.25 * chord);
    let middle = taken.centre();
    let position =
        |at: &Point| free.centre() + point((at.x - middle.x) * wide, (at.y - middle.y) * high);
    positions.iter().map(position).collect()
}

/// Places servers in staggered columns, row by row.
fn lattice(count: usize, columns: usize, free: Rect) -> Vec<Point> {
    let rows = count.div_ceil(columns);
    let share = |i: usize, of: usize| if of < 2 { 0.5 } else { i as f64 / (of - 1) as f64 };
    let position = |i: usize| {
        let (row, column) = (i / columns, i % columns);
        let in_row = columns.min(count - row * columns);
        // An incomplete last row is centred.
        let x = if in_row == 1 { 0.5 } else { share(column, in_row) };
        point(free.left + x * free.width(), free.top + share(row, rows) * free.height())
    };
    (0..count).map(position).collect()
}

/// The rotations of a ring that are symmetric, beginning with the one that moves nodes least.
fn turns(bearings: &[f64]) -> Vec<f64> {
    let count = bearings.len();
    let pull = bearings.iter().enumerate().fold(Point::default(), |sum, (i, bearing)| {
        sum + polar(bearing - TAU * i as f64 / count as f64)
    });
    let wanted = if pull.length() < 1e-6 { 0.0 } else { pull.y.atan2(pull.x) };
    // Two servers are above each other, in their previous order.
    let symmetric: Vec<f64> = match count {
        2 if polar(bearings[0]).x >= polar(bearings[1]).x - 1e-6 => vec![0.0],
        2 => vec![PI],
        // Symmetric about the vertical or the horizontal axis.
        _ => (0..2 * count)
            .flat_map(|k| [k as f64 * PI / count as f64, PI / 2.0 + k as f64 * PI / count as f64])
            .collect(),
    };
    let off = |turn: f64| {
        let angle = (turn - wanted).rem_euclid(TAU);
        angle.min(TAU - angle)
    };
    let mut sorted = symmetric;
    by_key(&mut sorted, |turn| rank(off(*turn)));
    sorted.truncate(6);
    sorted
}

/// Whether everything is within the area and at this distance from each other.
fn clear(nodes: &[Vec<Rect>], region: Rect, air: f64) -> bool {
    let within = region.grown(0.5);
    nodes.iter().enumerate().all(|(i, parts)| {
        parts.iter().all(|part| {
            let part_with_air = part.grown(air);
            within.covers(*part)
                && nodes[..i].iter().flatten().all(|other| !part_with_air.overlaps(*other))
        })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROOM: Measures = Measures { scale: 1.0, cells: 4, badges: true, beside: false };
    const REGION: Rect = Rect { left: 0.0, top: 0.0, right: 500.0, bottom: 600.0 };

    fn bearings(of: usize, indices: impl IntoIterator<Item = usize>) -> Vec<f64> {
        indices.into_iter().map(|i| TAU * i as f64 / of as f64).collect()
    }

    fn placed(bearings: &[f64]) -> Vec<Point> {
        let servers = vec![NodeShape::SERVER; bearings.len()];
        fit(&Group { bearings, servers: &servers, clients: &[] }, REGION, ROOM, Style::Clear)
            .expect("there is room")
    }

    #[test]
    fn a_whole_ring_has_its_first_server_at_the_top_and_runs_clockwise() {
        let at = placed(&bearings(4, 0..4));
        assert!((at[0].x - at[2].x).abs() < 0.1 && at[0].y < at[1].y);
        assert!(at[1].x > at[0].x && at[2].y > at[1].y && at[3].x < at[0].x);
    }

    #[test]
    fn a_pair_stands_upright_with_the_higher_one_on_top() {
        let at = placed(&bearings(5, [0, 1]));
        assert!((at[0].x - at[1].x).abs() < 0.1 && at[0].y < at[1].y);
        // In a ring of five, n2 is at the bottom and n4 at the upper left.
        let at = placed(&bearings(5, [2, 4]));
        assert!(at[1].y < at[0].y);
    }

    #[test]
    fn three_of_five_keep_their_sides() {
        // n2 is at the lower right, n3 at the lower left, n4 at the upper left.
        let at = placed(&bearings(5, [2, 3, 4]));
        assert!(at[0].x > at[1].x && at[0].x > at[2].x && at[2].y < at[1].y);
    }

    #[test]
    fn what_does_not_fit_is_refused() {
        let small = Rect { right: 100.0, bottom: 100.0, ..REGION };
        let (bearings, servers) = (&bearings(5, 0..5), &[NodeShape::SERVER; 5]);
        let ring = Group { bearings, servers, clients: &[] };
        assert!(fit(&ring, small, ROOM, Style::Any).is_none());
        let row = Group { bearings: &[], servers: &[], clients: &[NodeShape::CLIENT; 3] };
        assert!(fit(&row, small, ROOM, Style::Any).is_none());
    }
}
