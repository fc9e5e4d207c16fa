//! The basic shapes of all pictures. The page and SVG documents draw them in the same way.
//!
//! A shape has a meaning, its [`Ink`], which decides its colours. The width of a text depends on its font, so it is estimated from the characters, with
//! some reserve.

use super::geometry::{Point, Rect, point};
use pattern::declare::Tone;

/// The smallest font size of any text on the stage. What has no space at this size is omitted.
pub const LETTERS: f64 = 12.0;

/// A shape.
#[derive(Clone, Debug, PartialEq)]
pub enum Shape {
    /// A box with round corners of this radius.
    Box(Rect, f64, Ink),
    /// A short text.
    Text(Text),
    /// A line or an area, as SVG path data.
    Path(String, Ink),
    /// A circle with this radius.
    Dot(Point, f64, Ink),
}

/// A short text with its position.
#[derive(Clone, Debug, PartialEq)]
pub struct Text {
    /// The position on the baseline.
    pub at: Point,
    /// Which part of the text is at this position.
    pub anchor: Anchor,
    /// The font size.
    pub size: f64,
    /// The meaning.
    pub ink: Ink,
    /// The characters.
    pub text: String,
}

/// The part of a text that is at its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    /// The beginning.
    Start,
    /// The middle.
    Middle,
    /// The end.
    End,
}

/// What a shape means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ink {
    /// A box with a final value.
    Settled(Tone),
    /// A box with a preliminary value: dashed and not filled.
    Open(Tone),
    /// The background of a table, or an empty place.
    Frame,
    /// A level or an amount.
    Level(Tone),
    /// A thin separator.
    Rule,
    /// A thick line.
    Band(Tone),
    /// A thin line.
    Line(Tone),
    /// A value, in a monospaced font.
    Value,
    /// A value with a tone.
    Toned(Tone),
    /// A name.
    Label,
    /// An error.
    Wrong,
}

impl Ink {
    /// Its tone, if it has one.
    pub fn tone(self) -> Option<Tone> {
        match self {
            Ink::Settled(tone)
            | Ink::Open(tone)
            | Ink::Level(tone)
            | Ink::Band(tone)
            | Ink::Line(tone)
            | Ink::Toned(tone) => Some(tone),
            Ink::Frame | Ink::Rule | Ink::Value | Ink::Label | Ink::Wrong => None,
        }
    }

    /// The width of a letter as a share of the font size.
    fn letter(self) -> f64 {
        if self == Ink::Label { 0.58 } else { 0.62 }
    }
}

/// An upper limit for the width of a text, except for letters that few languages have.
pub fn width(text: &str, size: f64, ink: Ink) -> f64 {
    text.chars().count() as f64 * size * ink.letter()
}

/// Shortens a text with an ellipsis if it is wider than `room`. Empty if not even the ellipsis
/// fits.
pub fn cut(text: &str, room: f64, size: f64, ink: Ink) -> String {
    let fit = (room / (size * ink.letter()) + 1e-6).max(0.0) as usize;
    if text.chars().count() <= fit {
        return text.into();
    }
    match fit {
        0 | 1 => String::new(),
        _ => text.chars().take(fit - 1).chain(['…']).collect(),
    }
}

/// A text between two x coordinates, shortened if necessary. `None` if not even an ellipsis fits.
pub fn line(
    text: &str,
    (left, right): (f64, f64),
    foot: f64,
    anchor: Anchor,
    size: f64,
    ink: Ink,
) -> Option<Shape> {
    let x = match anchor {
        Anchor::Start => left,
        Anchor::Middle => (left + right) / 2.0,
        Anchor::End => right,
    };
    let text = cut(text, right - left, size, ink);
    (!text.is_empty()).then(|| Shape::Text(Text { at: point(x, foot), anchor, size, ink, text }))
}

/// The bounding box of a shape; `None` for paths.
pub fn extent(shape: &Shape) -> Option<Rect> {
    match shape {
        Shape::Box(area, ..) => Some(*area),
        Shape::Dot(at, radius, _) => Some(Rect::around(*at, 2.0 * radius, 2.0 * radius)),
        Shape::Text(words) => {
            let wide = width(&words.text, words.size, words.ink);
            let left = match words.anchor {
                Anchor::Start => words.at.x,
                Anchor::Middle => words.at.x - wide / 2.0,
                Anchor::End => words.at.x - wide,
            };
            let (top, bottom) = (words.at.y - 0.76 * words.size, words.at.y + 0.2 * words.size);
            Some(Rect { left, top, right: left + wide, bottom })
        }
        Shape::Path(..) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_too_long_is_cut_short_and_what_fits_is_not() {
        let size = 10.0;
        let room = width("balance", size, Ink::Label);
        assert_eq!(cut("balance", room, size, Ink::Label), "balance");
        assert_eq!(cut("balances", room, size, Ink::Label), "balanc…");
        assert_eq!(cut("balances", 4.0, size, Ink::Label), "");
        assert!(width(&cut("balances of all", room, size, Ink::Label), size, Ink::Label) <= room);
    }

    #[test]
    fn a_text_stays_between_its_edges_whatever_its_anchor() {
        for anchor in [Anchor::Start, Anchor::Middle, Anchor::End] {
            for text in ["a", "somewhat longer than there is room"] {
                let shape = line(text, (10.0, 60.0), 20.0, anchor, 9.0, Ink::Value);
                let Some(area) = shape.as_ref().and_then(extent) else { continue };
                assert!(area.left >= 9.99 && area.right <= 60.01, "{anchor:?} {text}: {area:?}");
            }
        }
    }
}
