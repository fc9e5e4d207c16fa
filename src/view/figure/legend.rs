//! Draws the line below a figure that says what its styles mean.

use super::canvas::{Canvas, more, paint};
use crate::drawing::{Colour, Font, Path};
use crate::geometry::{Rect, point};
use kernel::order::by_key;
use pattern::figure::{Chip, Hue};

/// How many rows had no room, and a legend, on the line at this height.
pub(super) fn draw(classes: &[Chip], omitted: usize, y: f64, canvas: &mut Canvas) {
    let font = Font::SMALL;
    let more = more(omitted);
    let mut elements = vec![font.write(&more, point(0.0, y), Colour::Quiet).into()];
    let mut x = if omitted > 0 { font.width(&more) + 12.0 } else { 0.0 };
    let mut named: Vec<&Chip> = classes.iter().filter(|it| !it.text.is_empty()).collect();
    let needed: f64 = named.iter().map(|it| font.width(&canvas.words(&it.text)) + 24.0).sum();
    let is_short = x + needed > canvas.width + 10.0;
    if is_short {
        // The last ones may have no room.
        by_key(&mut named, |it| u64::from(it.hue != Hue::Bad));
    }
    for chip in named {
        let last = chip.text.rsplit('|').next().filter(|_| is_short);
        let Some(text) = canvas.fit(font, last.unwrap_or(&chip.text), canvas.width - x - 14.0)
        else {
            break;
        };
        elements.push(
            paint(Path::rounded(Rect::around(point(x + 5.5, y - 4.0), 10.0, 10.0), 2.0), chip)
                .into(),
        );
        elements.push(font.write(&text, point(x + 14.0, y), Colour::Quiet).into());
        x += font.width(&text) + 24.0;
    }
    canvas.add("legend".into(), None, &more, elements);
}
