//! The space that a node needs, and where its name, label, state, badge and widgets are.
//!
//! Text has the same size at every scale below 1, so small nodes have their state below them.

use super::Clearance;
use crate::cluster::state;
use crate::geometry::{Point, Rect, point};
use crate::shape::{Ink, LETTERS, cut};
use crate::symbol::Symbol;
use crate::text::words;
use pattern::declare::{Outline, Role, Room};

/// What determines the space of a node: its shape with the timer's ring and the badge, and the
/// widgets below it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeShape {
    /// The shape; squares are smaller than the others.
    pub outline: Outline,
    /// The space that its role declares for widgets.
    pub room: Room,
    /// The length of the longest name among its states; 0 if there is no space for any.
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
        let names = state::all(role).map(|(name, _)| words(name).chars().count());
        // Any node can be paused.
        let letters = names.fold("paused".len(), usize::max).min(32) as u8;
        NodeShape { outline: Symbol::of(role).outline(), room: role.room, letters, label: 0 }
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
            // Large enough for a name, unless circles are not.
            Outline::Square => (22.0 * self.scale).max((28.0 * self.scale).min(12.0)),
        }
    }

    /// The radius of a timer's ring.
    pub fn ring(self, build: NodeShape) -> f64 {
        self.radius(build) + (6.0 * self.scale).max((10.0 * self.scale).min(4.0))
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

    /// The badge of a node at the origin; `None` if it has no space.
    #[doc(hidden)]
    pub fn badge_within(self, free: Clearance, build: NodeShape, text: &str) -> Option<Rect> {
        let badge = self.badge_of(Point::default(), build, text);
        (self.badges && badge.right <= free.right + 0.01).then_some(badge)
    }

    /// The badge of a node, at the top right.
    pub fn badge(self, centre: Point, build: NodeShape) -> Rect {
        let r = self.radius(build);
        // It covers neither the name nor the sign of a verdict.
        let at = centre + point((1.15 * r).max(25.0), -(1.26 * r).max(15.0));
        Rect::around(at, (34.0 * self.scale).max(30.0), (18.0 * self.scale).max(15.0))
    }

    /// The font size of everything at a node except its name.
    pub fn letters(self) -> f64 {
        LETTERS * self.text_scale()
    }

    /// The font size of a node's name.
    pub fn name(self) -> f64 {
        if self.scale < 0.6 { 12.0 } else { 14.0 * self.text_scale() }
    }

    /// The baseline of a node's name: in the middle, unless the state is below it in the node.
    pub fn name_foot(self, alone: bool) -> f64 {
        if alone { 0.35 * self.name() } else { -2.0 * self.scale }
    }

    /// Whether the name of a state with this many characters fits into the node, below the node's name.
    pub fn fits(self, build: NodeShape, characters: usize) -> bool {
        build.outline != Outline::Hexagon
            && self.radius(build) >= 2.0 * LETTERS
            && characters as f64 * self.letters() * 0.56 <= self.inner(build)
    }

    /// The width for the name of a state in the node.
    fn inner(self, build: NodeShape) -> f64 {
        // A circle is narrower below its centre.
        let share = if build.outline == Outline::Square { 1.0 } else { 0.85 };
        2.0 * share * self.radius(build) - 4.0
    }

    /// The same, if there is no name in the node: a state that is inside is then in the middle.
    pub fn state_alone(self, build: NodeShape, name: &str) -> (Point, f64, String) {
        let (foot, size, word) = self.state(build, name);
        let inside = foot.y < self.radius(build);
        (if inside { point(0.0, 0.35 * size) } else { foot }, size, word)
    }

    /// The font size of a label, and of a state below its node. It grows more slowly than the node.
    pub fn label_letters(self) -> f64 {
        (7.0 + 6.0 * self.scale).max(LETTERS)
    }

    /// The area of the label, directly below the node; `None` if it has none.
    pub fn label(self, centre: Point, build: NodeShape) -> Option<Rect> {
        let width = f64::from(build.label) * self.label_letters() * 0.66;
        (build.label > 0).then(|| self.line_below(centre, build, 0.0, width))
    }

    /// The area of a line of text, `lowered` from the first one below the node.
    fn line_below(self, centre: Point, build: NodeShape, lowered: f64, width: f64) -> Rect {
        let height = self.line_of_label();
        let top = self.ring(build) + self.gap_above_label() + lowered;
        Rect::around(centre + point(0.0, top + height / 2.0), width, height)
    }

    /// The height of a line below a node.
    fn line_of_label(self) -> f64 {
        self.label_letters() + 2.0
    }

    /// The space between a timer's ring and the first line below it, which the mark of a verdict needs.
    fn gap_above_label(self) -> f64 {
        (4.0 * self.scale).max(10.0 * self.scale - 4.0).min(7.0)
    }

    /// How much the label moves down what is below the node.
    fn lowered(self, build: NodeShape) -> f64 {
        if build.label > 0 { self.line_of_label() } else { 0.0 }
    }

    /// The area for the name of the state, below the label; `None` if all states fit into the node,
    /// or if there is no space for them.
    pub fn caption(self, centre: Point, build: NodeShape) -> Option<Rect> {
        let width = f64::from(build.letters) * self.label_letters() * 0.58;
        let is_below = build.letters > 0 && !self.fits(build, usize::from(build.letters));
        is_below.then(|| self.line_below(centre, build, self.lowered(build), width))
    }

    /// How to write the name of a state at a node at the origin: the centre of its baseline, the
    /// font size, and as much of the name as fits. All states of a node have the same place.
    pub fn state(self, build: NodeShape, name: &str) -> (Point, f64, String) {
        if let Some(room) = self.caption(Point::default(), build) {
            let size = self.label_letters();
            let foot = point(0.0, room.centre().y + 0.3 * size);
            return (foot, size, cut(name, room.width(), size, Ink::Label));
        }
        // Only a cluster that is far too large for its stage has no states; the node's menu has them.
        let name = if build.letters > 0 { name } else { "" };
        (point(0.0, 13.0 * self.scale.max(0.8)), self.letters(), name.into())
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
            // The label and the state may be wider than the node.
            let lines = [self.label(centre, build), self.caption(centre, build)];
            let label = lines.iter().flatten().map(|it| it.width() / 2.0).fold(0.0, f64::max);
            let left = centre.x + self.ring(build).max(label) + (8.0 * self.scale).max(5.0);
            return Some(Rect { left, top, right: left + width, bottom: top + height });
        }
        let caption = self.caption(centre, build).map_or(centre.y, |it| it.bottom + 3.0);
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
        self.ring(build)
            + (12.0 * self.scale).max(self.gap_above_label() + 3.0 + self.lowered(build))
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
