//! What diagrams and figures are drawn with: paths and texts whose colours are meanings. The page makes classes of them, and a
//! document takes them from its palette.

pub mod colours;
pub mod svg;

use crate::geometry::{Point, Rect, point};
use crate::shape::Anchor;
use crate::text::decimal::tenths;
use crate::text::wrap;
use kernel::ids::NodeId;

/// Something in a picture: elements that appear, move and change together.
#[derive(Clone, Debug, PartialEq)]
pub struct Item {
    /// What tells it from the others, and stays the same while it moves. The page animates the move.
    pub key: String,
    /// The node that it belongs to.
    pub node: Option<NodeId>,
    /// What it shows, in words; empty for mere decoration. Together these are the picture's text equivalent.
    pub description: String,
    /// The origin of its elements.
    pub at: Point,
    /// Its paths and texts.
    pub elements: Vec<Element>,
}

impl Item {
    /// One at the origin that belongs to no node.
    pub(crate) fn new(key: &str, description: String, elements: Vec<Element>) -> Item {
        Item { key: key.into(), node: None, description, at: Point::default(), elements }
    }
}

/// A path or a text.
#[derive(Clone, Debug, PartialEq)]
pub enum Element {
    /// A line or an area.
    Path(Path),
    /// A line of text.
    Text(Text),
}

/// A line or an area.
#[derive(Clone, Debug, PartialEq)]
pub struct Path {
    /// Its SVG path data.
    pub data: String,
    /// The colour of its area.
    pub fill: Option<Colour>,
    /// Whether its area has only a tint of that colour.
    pub is_tinted: bool,
    /// The colour and the width of its line.
    pub stroke: Option<(Colour, f64)>,
    /// The dashes of its line, as SVG has them.
    pub dashes: Option<&'static str>,
}

/// A line of text.
#[derive(Clone, Debug, PartialEq)]
pub struct Text {
    /// The position on the baseline.
    pub at: Point,
    /// Which part of it is there.
    pub anchor: Anchor,
    /// The size and the weight of its letters.
    pub font: Font,
    /// Its colour.
    pub colour: Colour,
    /// Whether it hides the lines behind its letters.
    pub has_halo: bool,
    /// Its characters.
    pub text: String,
}

/// The size and the weight of letters.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Font {
    /// The size in pixels.
    pub size: f64,
    /// Whether they are bold.
    pub is_bold: bool,
    /// Whether they all have the same width.
    pub is_mono: bool,
}

/// What a colour means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Colour {
    /// The background of a card.
    Card,
    /// The background of a region.
    Region,
    /// The empty part of a bar.
    Track,
    /// Axes and rules.
    Line,
    /// Text.
    Ink,
    /// Outlines, edges, and text that matters less.
    Quiet,
    /// Work in progress, and the path of a request.
    Busy,
    /// What is close to its limit.
    Warning,
    /// Faults, errors and saturation.
    Fault,
    /// A broken promise.
    Violation,
    /// Success.
    Good,
    /// Waiting, in a shade that can carry text.
    Amber,
    /// One of three more that only tell things apart.
    Violet,
    /// The second of these.
    Teal,
    /// The third.
    Olive,
}

impl Colour {
    /// Its name in the classes of the page.
    pub fn name(self) -> &'static str {
        match self {
            Colour::Card => "card",
            Colour::Region => "region",
            Colour::Track => "track",
            Colour::Ink => "ink",
            Colour::Quiet => "quiet",
            Colour::Busy => "busy",
            Colour::Warning => "warning",
            Colour::Fault => "fault",
            Colour::Violation => "violation",
            Colour::Line => "line",
            Colour::Good => "good",
            Colour::Amber => "amber",
            Colour::Violet => "violet",
            Colour::Teal => "teal",
            Colour::Olive => "olive",
        }
    }
}

impl Font {
    /// The smallest letters of clusters, figures and state machines.
    pub(crate) const LABEL: Font = Font::plain(12.0);
    /// The smallest letters of pictures that users can magnify: lanes, and the diagrams of designs.
    pub(crate) const SMALL: Font = Font::plain(11.0);

    /// Letters of this size.
    pub const fn plain(size: f64) -> Font {
        Font { size, is_bold: false, is_mono: false }
    }

    /// Bold letters of this size.
    pub const fn bold(size: f64) -> Font {
        Font { is_bold: true, ..Font::plain(size) }
    }

    /// Letters of this size for values and code.
    pub const fn mono(size: f64) -> Font {
        Font { is_mono: true, ..Font::plain(size) }
    }

    /// About the width of a text in DejaVu Sans, which is the widest of the usual fonts.
    pub(crate) fn width(self, text: &str) -> f64 {
        let of = |c: char| match c {
            c if self.is_mono && c.is_ascii() => 0.61,
            'i' | 'j' | 'l' | 'I' | ' ' | '.' | ',' | ':' | '·' | '/' => 0.32,
            'f' | 'r' | 't' | '-' => 0.39,
            'c' | 's' | 'z' | '_' => 0.54,
            'm' | 'M' | 'W' | '%' | '@' | '…' => 0.97,
            'w' | '+' | '×' | '~' => 0.83,
            'A'..='Z' => 0.72,
            c if c.is_ascii() => 0.63,
            c => [0.0, 0.68, 1.0][wrap::width(c.encode_utf8(&mut [0; 4]))],
        };
        text.chars().map(of).sum::<f64>() * self.size * if self.is_bold { 1.13 } else { 1.0 }
    }

    /// A text, with an ellipsis in its middle if it is too wide: names often differ only at one end.
    pub fn shorten(self, text: &str, room: f64) -> String {
        let all: Vec<char> = text.chars().collect();
        let shorter = (0..all.len()).rev().map(|kept| {
            let (head, tail) = (&all[..kept - kept / 3], &all[all.len() - kept / 3..]);
            head.iter().chain(&['…']).chain(tail).collect()
        });
        let mut choices = std::iter::once(text.to_string()).chain(shorter);
        choices.find(|it| self.width(it) <= room).unwrap_or_default()
    }

    /// Breaks a text into lines that fit.
    pub fn wrap(self, text: &str, room: f64) -> Vec<String> {
        let widths = (1..=wrap::width(text).max(1)).rev().map(|columns| wrap::wrap(text, columns));
        let mut fitting = widths.filter(|lines| lines.iter().all(|it| self.width(it) <= room));
        fitting.next().unwrap_or_default()
    }

    /// The first of some texts that fits.
    pub(crate) fn first_fitting(self, choices: &[String], room: f64) -> Option<&str> {
        choices.iter().map(String::as_str).find(|it| self.width(it) <= room)
    }

    /// A text in these letters that begins at a point.
    pub fn write(self, text: &str, at: Point, colour: Colour) -> Text {
        let (anchor, text) = (Anchor::Start, text.into());
        Text { at, anchor, font: self, colour, has_halo: false, text }
    }

    /// A text in the middle of a rectangle.
    pub(crate) fn centre(self, text: &str, area: Rect, colour: Colour) -> Text {
        let at = area.centre() + point(0.0, 0.36 * self.size);
        Text { anchor: Anchor::Middle, ..self.write(text, at, colour) }
    }
}

impl Path {
    /// A path that is neither filled nor stroked yet.
    pub fn new(data: String) -> Path {
        Path { data, fill: None, is_tinted: false, stroke: None, dashes: None }
    }

    /// A rectangle with round corners.
    pub fn rounded(area: Rect, radius: f64) -> Path {
        let radius = radius.min(area.width() / 2.0).min(area.height() / 2.0).max(0.0);
        let (across, down) = (area.width() - 2.0 * radius, area.height() - 2.0 * radius);
        let (start, r) = (point(area.left + radius, area.top), tenths(radius));
        let (across, down) = (tenths(across.abs()), tenths(down.abs()));
        let arc = format!("a{r} {r} 0 0 1");
        Path::new(format!(
            "M{start}h{across}{arc} {r} {r}v{down}{arc} -{r} {r}h-{across}{arc} -{r} -{r}v-{down}{arc} {r} -{r}Z"
        ))
    }

    /// A circle.
    pub fn circle(centre: Point, radius: f64) -> Path {
        Path::rounded(Rect::around(centre, 2.0 * radius, 2.0 * radius), radius)
    }

    /// The same with an area in a tint of a colour.
    pub fn tinted(self, colour: Colour) -> Path {
        Path { is_tinted: true, ..self.filled(colour) }
    }

    /// The same with an area.
    pub fn filled(self, colour: Colour) -> Path {
        Path { fill: Some(colour), ..self }
    }

    /// The same with a line.
    pub fn stroked(self, colour: Colour, width: f64) -> Path {
        Path { stroke: Some((colour, width)), ..self }
    }

    /// The same with these dashes.
    pub fn dashed(self, dashes: Option<&'static str>) -> Path {
        Path { dashes, ..self }
    }
}

impl Text {
    /// About the area of its letters.
    pub fn area(&self) -> Rect {
        let (width, size) = (self.font.width(&self.text), self.font.size);
        let left = match self.anchor {
            Anchor::Start => self.at.x,
            Anchor::Middle => self.at.x - width / 2.0,
            Anchor::End => self.at.x - width,
        };
        Rect {
            left,
            top: self.at.y - 0.78 * size,
            right: left + width,
            bottom: self.at.y + 0.2 * size,
        }
    }

    /// The same with another of its parts at its position.
    pub fn anchored(self, anchor: Anchor) -> Text {
        Text { anchor, ..self }
    }
}

impl Element {
    /// Its text, unless it is a path.
    pub fn as_text(&self) -> Option<&Text> {
        match self {
            Element::Text(text) => Some(text),
            Element::Path(_) => None,
        }
    }
}

impl From<Path> for Element {
    fn from(path: Path) -> Element {
        Element::Path(path)
    }
}

impl From<Text> for Element {
    fn from(text: Text) -> Element {
        Element::Text(text)
    }
}

/// A word on a coloured background, around a point.
pub fn pill(text: &str, at: Point, colour: Colour) -> [Element; 2] {
    let font = Font::bold(12.0);
    let area = Rect::around(at, (font.width(text) + 12.0).max(20.0), 18.0);
    let plate = Path::rounded(area, 9.0).filled(colour).stroked(Colour::Card, 1.5);
    [plate.into(), font.centre(text, area, Colour::Card).into()]
}
