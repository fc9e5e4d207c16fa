//! The shapes of messages and of signs on links as SVG path data, centred on the origin.
//!
//! Messages point to the right and are at most 18 by 12 pixels. Filled shapes are filled with the
//! colour of the message's kind; the others are stroked with it.

use pattern::declare::Glyph;

/// A shape of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GlyphPath {
    /// Its path data.
    pub path: &'static str,
    /// Whether it is filled, instead of stroked.
    pub filled: bool,
}

/// The shape of a kind of message.
pub const fn glyph(glyph: Glyph) -> GlyphPath {
    let (path, filled) = match glyph {
        Glyph::Dart => ("M-9 -5H3L9 0L3 5H-9Z", true),
        Glyph::Wedge => ("M-7 -6L9 0L-7 6Z", true),
        Glyph::Ring => ("M5 0A5 5 0 1 1 -5 0A5 5 0 1 1 5 0Z", false),
        Glyph::BarredRing => ("M5 0A5 5 0 1 1 -5 0A5 5 0 1 1 5 0ZM-3.5 3.5L3.5 -3.5", false),
        Glyph::Square => ("M-5 -5H5V5H-5Z", true),
        Glyph::HollowSquare => ("M-4.5 -4.5H4.5V4.5H-4.5Z", false),
        Glyph::Dot => ("M3.5 0A3.5 3.5 0 1 1 -3.5 0A3.5 3.5 0 1 1 3.5 0Z", true),
        Glyph::Diamond => ("M-7 0L0 -6L7 0L0 6Z", true),
    };
    GlyphPath { path, filled }
}

/// Whether a shape looks the same in every direction.
pub const fn is_round(glyph: Glyph) -> bool {
    matches!(glyph, Glyph::Ring | Glyph::Dot)
}

/// The cross of a lost message.
pub const CROSS: &str = "M-5 -5L5 5M5 -5L-5 5";

/// The sign on a link that is cut in both directions.
pub const BREAK: &str = "M-4 -8L-1 8M1 -8L4 8";

/// The sign on a link that is cut in one direction: an arrow with a bar.
pub const BARRED_ARROW: &str = "M-9 0H3M-2 -4L3 0L-2 4M7 -6V6";
