//! The legend of a picture of a cluster: the kinds of messages that it can show.

use super::svg::Palette;
use crate::cluster::motion::{cross, message};
use crate::drawing::{Colour, Font, Item, colours, svg};
use crate::geometry::{Point, point};
use crate::timeline::message_kinds::MessageKinds;
use kernel::record::Record;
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
    let mut seen = MessageKinds::default();
    records.for_each(|record| seen.observe(record));
    let kinds = info.messages.iter().enumerate().filter(|(index, _)| seen.has(*index));
    let kinds = kinds.map(|(_, kind)| (kind.name, message(kind.glyph, colours::tone(kind.tone))));

    let (mut items, mut at) = (Vec::new(), point(0.0, LINE / 2.0));
    for (name, symbol) in kinds.chain(seen.any_lost().then(|| ("lost", cross()))) {
        let needed = 24.0 + Font::SMALL.width(name);
        if at.x + needed > width {
            at = point(0.0, at.y + LINE);
        }
        let text = Font::SMALL.write(name, point(14.0, 4.0), Colour::Quiet);
        let item = Item::new(name, String::new(), vec![symbol.into(), text.into()]);
        items.push(Item { at: corner + at + point(9.0, 0.0), ..item });
        at.x += needed + 12.0;
    }
    (svg::items(&items, palette), at.y + LINE / 2.0)
}
