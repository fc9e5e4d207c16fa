//! Draws the line below a figure that says what its styles mean.

use super::canvas::{Canvas, more, paint, shortest};
use crate::charts::legend::{self, Key, Sample};
use crate::drawing::{Colour, Font, Path};
use crate::geometry::point;
use kernel::order::by_key;
use pattern::figure::{Chip, Hue};

/// How many rows had no room, and a legend, on the line at this height.
pub(super) fn draw(classes: &[Chip], omitted: usize, y: f64, canvas: &mut Canvas) {
    let font = Font::LABEL;
    let more = more(omitted);
    let mut elements = vec![font.write(&more, point(0.0, y), Colour::Quiet).into()];
    let x = if omitted > 0 { font.width(&more) + 12.0 } else { 1.0 };
    let mut named: Vec<&Chip> = classes.iter().filter(|it| !it.text.is_empty()).collect();
    let needed: f64 = named.iter().map(|it| font.width(&canvas.words(&it.text)) + 24.0).sum();
    let is_short = x + needed > canvas.width + 10.0;
    if is_short {
        // The last ones may have no room.
        by_key(&mut named, |it| u64::from(it.hue != Hue::Bad));
    }

    let mut keys = Vec::new();
    for chip in named {
        let name = if is_short { shortest(&chip.text) } else { &chip.text };
        let room = canvas.width - x - legend::width(&keys) - 22.0;
        let Some(text) = canvas.fit(font, name, room) else { break };
        keys.push(Key::new(Sample::Square(paint(Path::new(String::new()), chip)), text));
    }
    legend::draw(&keys, point(x, y - 10.5), canvas.width - x, &mut elements);
    canvas.add("legend".into(), None, &more, elements);
}
