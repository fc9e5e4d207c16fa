//! The size of a node's card, and where its lines are.
//!
//! ```text
//! ╭────────────────╮
//! │ broker 0       │  label
//! │ leader         │  caption: the state, which follows a name as short as `n0` on the first line
//! │ epoch 1        │  badge: the facts
//! │ [m1] [m2]      │  room: the widgets
//! ╰────────────────╯
//! ```
//!
//! The size depends only on the role, so it never changes during a run. Text is never smaller than [`LETTERS`]:
//! a small stage has tighter cards, then cards without widgets, and then without facts.

use crate::cluster::state;
use crate::drawing::Font;
use crate::geometry::{Point, Rect, point};
use crate::shape::LETTERS;
use crate::text::words;
use pattern::declare::{Outline, Role, Room, Tone};

/// The width of an average letter, in font sizes.
const LETTER: f64 = 0.6;
/// The most letters for which a card widens. Longer texts are shortened.
const LONGEST: f64 = 28.0;
/// A name of at most this many letters, such as `n12`, shares its line with the state.
const SHORT_NAME: u8 = 4;
/// The distance between a card and the line of its timer.
pub(crate) const TIMER_GAP: f64 = 4.0;

/// What determines the size of a node's card.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeShape {
    /// Whether it is a client, whose card has sharper corners.
    pub is_client: bool,
    /// The space that its role declares for widgets.
    pub room: Room,
    /// The width of its longest state, in average letters; 0 if there is no space for any.
    pub letters: u8,
    /// The width of the longest label in its role, in average letters.
    pub label: u8,
}

impl NodeShape {
    /// A typical server, with a log.
    pub const SERVER: NodeShape =
        NodeShape { is_client: false, room: Room::row(8), letters: 9, label: 0 };
    /// A typical client.
    pub const CLIENT: NodeShape =
        NodeShape { is_client: true, room: Room::NONE, letters: 7, label: 0 };

    /// The shape of nodes with this role.
    pub fn of(role: &Role) -> NodeShape {
        let widths =
            state::all(role).map(|(name, tone)| letters(&words(name), tone == Tone::Leading));
        let letters = widths.fold(letters(state::CRASHED, true), u8::max);
        NodeShape { is_client: role.outline == Outline::Square, room: role.room, letters, label: 0 }
    }
}

/// The width of a text in average letters.
pub(super) fn letters(text: &str, is_bold: bool) -> u8 {
    (Font { is_bold, ..Font::plain(1.0) }.width(text) / LETTER + 0.01).ceil().min(LONGEST) as u8
}

/// The smallest radius of the area in which a node can be pressed: 24 pixels across, as WCAG 2.5.8 asks.
const TARGET: f64 = 12.0;

/// The sizes of a drawing. All nodes of a stage share them.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Measures {
    /// The scale. Above 1, cards are magnified; below, they are compact.
    pub scale: f64,
    /// The maximum number of columns and rows of cells for which a card grows; at 0, widgets are not drawn.
    pub cells: usize,
    /// Whether cards have a line of facts.
    pub badges: bool,
}

impl Measures {
    /// The radius of a card's corners.
    pub(crate) fn corner(self, build: NodeShape) -> f64 {
        self.scale * if build.is_client { 5.0 } else { 12.0 }
    }

    /// How much larger than usual the text is. It is never smaller: small cards have less of it.
    pub fn text_scale(self) -> f64 {
        self.scale.max(1.0)
    }

    /// A length in a usual card, or the one in a compact card.
    fn length(self, usual: f64, compact: f64) -> f64 {
        if self.scale < 1.0 { compact } else { usual * self.scale }
    }

    /// The width (with the space after it) and height of a cell.
    pub fn cell(self) -> (f64, f64) {
        (24.0 * self.text_scale(), self.length(21.0, 20.0))
    }

    /// The font size of everything in a card except its name.
    pub fn letters(self) -> f64 {
        LETTERS * self.text_scale()
    }

    /// The font size of a node's name.
    pub fn name(self) -> f64 {
        self.length(14.0, LETTERS)
    }

    /// The space between the border of a card and its content.
    fn padding(self) -> Point {
        point(self.length(10.0, 6.0), self.length(7.0, 4.0))
    }

    /// The height of a line of text.
    fn leading(self) -> f64 {
        self.length(17.0, 14.0)
    }

    /// The width of the longest name in a role.
    pub(crate) fn name_width(self, build: NodeShape) -> f64 {
        f64::from(build.label) * LETTER * self.name()
    }

    /// The index of the line that has the state, and the state's indent.
    fn state_place(self, build: NodeShape) -> (u8, f64) {
        let is_beside_name = self.badges && (1..=SHORT_NAME).contains(&build.label);
        if is_beside_name { (0, self.name_width(build) + 3.0) } else { (1, 0.0) }
    }

    fn line(self, centre: Point, build: NodeShape, index: u8) -> Rect {
        let (card, padding) = (self.footprint(centre, build), self.padding());
        let top = card.top + padding.y + f64::from(index) * self.leading();
        Rect { top, bottom: top + self.leading(), ..card.grown(-padding.x) }
    }

    /// The line of the name; `None` if the card has space for nothing else.
    pub fn label(self, centre: Point, build: NodeShape) -> Option<Rect> {
        (build.letters > 0).then(|| self.line(centre, build, 0))
    }

    /// The area of the state; `None` if there is no space for it.
    pub fn caption(self, centre: Point, build: NodeShape) -> Option<Rect> {
        let (index, indent) = self.state_place(build);
        let line = self.line(centre, build, index);
        (build.letters > 0).then_some(Rect { left: line.left + indent, ..line })
    }

    /// The line of facts.
    pub fn badge(self, centre: Point, build: NodeShape) -> Rect {
        self.line(centre, build, self.state_place(build).0 + 1)
    }

    /// The width and height that widgets add to a card.
    fn widgets(self, build: NodeShape) -> Option<Point> {
        let Room { columns, rows } = build.room;
        let rows = usize::from(rows).min(self.cells);
        // A row of cells can be shortened, but text in several rows needs the declared width.
        let columns = usize::from(columns).min(if rows > 1 { usize::MAX } else { self.cells });
        let (width, height) = self.cell();
        (columns * rows > 0)
            .then(|| point(columns as f64 * width, rows as f64 * (height + 3.0) + 1.0))
    }

    /// The area for widgets, if the node has any.
    pub fn room(self, centre: Point, build: NodeShape) -> Option<Rect> {
        let bottom = self.footprint(centre, build).bottom - self.padding().y;
        let top = bottom - self.widgets(build)?.y;
        Some(Rect {
            top: top + 2.0,
            bottom: bottom - 2.0,
            ..self.line(centre, build, 0).grown(1.0)
        })
    }

    /// The card of a node.
    pub fn footprint(self, centre: Point, build: NodeShape) -> Rect {
        if build.letters == 0 {
            let width = 80.0 * self.scale;
            return Rect::around(centre, width, width.min(2.0 * TARGET));
        }

        let (state_line, indent) = self.state_place(build);
        let state = indent + f64::from(build.letters) * LETTER * self.letters();
        // About 17 and 14 characters.
        let facts = if self.badges { self.length(116.0, 96.0) } else { 0.0 };
        let widgets = self.widgets(build).unwrap_or_default();

        let width = self.name_width(build).max(state).max(facts).max(widgets.x - 2.0);
        let height = f64::from(state_line + 1 + u8::from(self.badges)) * self.leading() + widgets.y;
        let size = point(width, height) + self.padding() * 2.0;
        Rect::around(centre, size.x, size.y)
    }

    /// An area that is large enough for any of these nodes.
    pub fn footprints(self, builds: &[NodeShape]) -> Rect {
        let feet = builds.iter().map(|build| self.footprint(Point::default(), *build));
        feet.fold(Rect::default(), Rect::union)
    }
}
