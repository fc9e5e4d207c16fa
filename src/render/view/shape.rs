//! The boxes and texts that widgets and node groups are made of.
//!
//! The width of a text depends on its font, so it is estimated from the characters, with some reserve.

use super::drawing::{Colour, Element, Font, Path, colours};
use super::geometry::{Point, Rect, point};
use pattern::declare::Tone;

/// The smallest font size of any text on the stage. What has no space at this size is omitted.
pub const LETTERS: f64 = 12.0;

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

/// What a text means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ink {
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
    fn colour(self) -> Colour {
        match self {
            Ink::Value => Colour::Ink,
            Ink::Toned(tone) => colours::tone(tone),
            Ink::Label => Colour::Quiet,
            Ink::Wrong => Colour::Fault,
        }
    }

    /// The width of a letter as a share of the font size.
    fn letter(self) -> f64 {
        if self == Ink::Label { 0.58 } else { 0.62 }
    }
}

/// The background of a table, or an empty place.
pub fn frame(area: Rect, corner: f64) -> Element {
    Path::rounded(area, corner).filled(Colour::Card).stroked(Colour::Line, 1.0).into()
}

/// A box with a final value.
pub fn settled(area: Rect, corner: f64, tone: Tone) -> Element {
    let colour = colours::tone(tone);
    Path::rounded(area, corner).tinted(colour).stroked(colour, 1.2).into()
}

/// A dot that stands out from what lies behind it.
pub fn dot(at: Point, radius: f64, tone: Tone) -> Element {
    Path::circle(at, radius).filled(colours::tone(tone)).stroked(Colour::Card, 1.0).into()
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
) -> Option<Element> {
    let x = match anchor {
        Anchor::Start => left,
        Anchor::Middle => (left + right) / 2.0,
        Anchor::End => right,
    };
    let text = cut(text, right - left, size, ink);
    let font = Font { size, is_bold: ink == Ink::Wrong, is_mono: ink != Ink::Label };
    (!text.is_empty())
        .then(|| font.write(&text, point(x, foot), ink.colour()).anchored(anchor).into())
}

/// The bounding box of a text by the estimate of [`width`].
#[cfg(test)]
pub(crate) fn extent(text: &super::drawing::Text) -> Rect {
    let size = text.font.size;
    let wide = width(&text.text, size, if text.font.is_mono { Ink::Value } else { Ink::Label });
    let left = match text.anchor {
        Anchor::Start => text.at.x,
        Anchor::Middle => text.at.x - wide / 2.0,
        Anchor::End => text.at.x - wide,
    };
    Rect { left, top: text.at.y - 0.76 * size, right: left + wide, bottom: text.at.y + 0.2 * size }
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
                let Some(area) = shape.as_ref().and_then(Element::as_text).map(extent) else {
                    continue;
                };
                assert!(area.left >= 9.99 && area.right <= 60.01, "{anchor:?} {text}: {area:?}");
            }
        }
    }
}
