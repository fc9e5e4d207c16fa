//! Draws why something went wrong, as a line below all panels.

use super::{Item, SMALLEST};
use crate::drawing::{Colour, Font, Path};
use crate::geometry::{Rect, point};
use pattern::figure::Figure;
use run::frame::Frame;

const FONT: Font = Font::plain(12.0);
/// The height of a line.
const LINE: f64 = 15.0;
/// The space between the text and the sides of its plate, and its top and bottom.
const PADDING: (f64, f64) = (7.0, 2.5);
/// The space between the panels and the plate.
const GAP: f64 = 4.0;

/// The cause at the bottom of a figure, if it has one, and the size that is left for the panels. Where they would
/// become too small, it is only in the text equivalent.
pub(super) fn draw(
    figure: &Figure,
    frame: &Frame,
    (width, height): (f64, f64),
) -> (Option<Item>, (f64, f64)) {
    let Some(cause) = &figure.cause else {
        return (None, (width, height));
    };

    let description = format!("Cause: {}", frame.labels.substitute(cause));
    let lines = FONT.wrap(&description, width - 2.0 * PADDING.0);
    let plate = Rect {
        left: 0.0,
        top: 0.0,
        right: width,
        bottom: lines.len() as f64 * LINE + 2.0 * PADDING.1,
    };
    let at = point(0.0, height - plate.height());
    let mut item = Item { at, ..Item::new("cause", description, Vec::new()) };
    if at.y - GAP < SMALLEST.1 {
        return (Some(item), (width, height));
    }

    item.elements.push(Path::rounded(plate, 5.0).tinted(Colour::Fault).into());
    for (index, line) in lines.iter().enumerate() {
        let baseline = PADDING.1 + index as f64 * LINE + FONT.size - 0.5;
        item.elements.push(FONT.write(line, point(PADDING.0, baseline), Colour::Ink).into());
    }
    (Some(item), (width, at.y - GAP))
}
