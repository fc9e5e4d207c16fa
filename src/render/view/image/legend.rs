//! The legend of a picture of a cluster: the kinds of messages that it can show.

use super::svg::Palette;
use crate::cluster::motion::{cross, message};
use crate::drawing::{Colour, Font, Item, colours, svg};
use crate::geometry::{Point, point};
use kernel::record::{EventKind, Record};
use pattern::declare::Info;

/// The height of a line.
const LINE: f64 = 18.0;

/// Draws the legend for these records below a point, in lines of this width. Returns its SVG and its height.
pub fn legend<'a>(
    records: impl Iterator<Item = &'a Record>,
    info: &Info,
    (corner, width): (Point, f64),
    palette: &Palette,
) -> (String, f64) {
    let (mut was_sent, mut was_lost) = (vec![false; info.messages.len()], false);
    for record in records {
        was_lost |= matches!(record.what, EventKind::Lost { .. });
        if let EventKind::Sent { kind, .. } = record.what
            && let Some(sent) = was_sent.get_mut(usize::from(kind))
        {
            *sent = true;
        }
    }
    let kinds = info.messages.iter().zip(was_sent).filter(|(_, was_sent)| *was_sent);
    let kinds = kinds.map(|(kind, _)| (kind.name, message(kind.glyph, colours::tone(kind.tone))));

    let (mut items, mut at) = (Vec::new(), point(0.0, LINE / 2.0));
    for (name, symbol) in kinds.chain(was_lost.then(|| ("lost", cross()))) {
        let needed = 24.0 + Font::SMALL.width(name);
        if at.x + needed > width {
            at = point(0.0, at.y + LINE);
        }
        let text = Font::SMALL.write(name, point(14.0, 4.0), Colour::Quiet);
        items.push(Item {
            key: name.into(),
            node: None,
            description: String::new(),
            at: corner + at + point(9.0, 0.0),
            elements: vec![symbol.into(), text.into()],
        });
        at.x += needed + 12.0;
    }
    (svg::items(&items, palette), at.y + LINE / 2.0)
}
