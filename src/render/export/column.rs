//! Paragraphs of a picture, one below the other. Text wraps and is never scaled, so it stays legible.

use super::sheet::{MARGIN, WIDTH};
use view::drawing::{Colour, Element, Font};
use view::geometry::point;

/// The most lines of a paragraph. A longer one ends with an ellipsis.
const LINES_MAX: usize = 6;
/// More characters than these never fit into a paragraph.
const CHARACTERS_MAX: usize = 1_200;
/// The space between two lines.
const LINE_GAP: f64 = 5.0;

/// A column that grows downwards.
pub(crate) struct Column {
    pub left: f64,
    pub right: f64,
    /// The baseline of its last line.
    pub bottom: f64,
    pub drawn: Vec<Element>,
}

impl Column {
    /// An empty one between the margins, below a height.
    pub fn below(top: f64) -> Column {
        Column { left: MARGIN, right: WIDTH - MARGIN, bottom: top, drawn: Vec::new() }
    }

    /// Adds a paragraph. An empty text takes no room.
    pub fn write(&mut self, text: &str, font: Font, colour: Colour) {
        let text: String = text.chars().take(CHARACTERS_MAX).collect();
        let mut lines = font.wrap(&text, self.right - self.left);
        if lines.len() > LINES_MAX {
            lines.truncate(LINES_MAX);
            lines[LINES_MAX - 1].push('…');
        }

        for line in lines {
            self.bottom += font.size + LINE_GAP;
            self.drawn.push(font.write(&line, point(self.left, self.bottom), colour).into());
        }
    }
}
