//! The legend of a picture of a cluster: the kinds of messages that it can show.

use super::svg::{Palette, escape};
use crate::geometry::{Point, point};
use crate::glyphs::{CROSS, glyph};
use crate::shape::{self, Ink, LETTERS};
use crate::text::decimal::tenths;
use kernel::record::{EventKind, Record};
use pattern::declare::{Info, Tone};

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
    let kinds = info.messages.iter().zip(was_sent).filter(|it| it.1).map(|(kind, _)| {
        let (look, colour) = (glyph(kind.glyph), palette.tone(kind.tone));
        (kind.name, look.path, colour, if look.filled { colour } else { "none" })
    });
    let lost = was_lost.then_some(("lost", CROSS, palette.fault, "none"));
    let (mut out, mut at, ink) = (String::new(), point(0.0, LINE / 2.0), palette.tone(Tone::Quiet));
    for (name, path, colour, fill) in kinds.chain(lost) {
        let needed = 24.0 + shape::width(name, LETTERS, Ink::Value);
        if at.x + needed > width {
            at = point(0.0, at.y + LINE);
        }
        let (centre, name, size) = (corner + at + point(9.0, 0.0), escape(name), tenths(LETTERS));
        out += &format!(
            r#"<g transform="translate({centre})"><path d="{path}" fill="{fill}" stroke="{colour}" stroke-width="1.5"/><text x="14" y="4" font-size="{size}" fill="{ink}">{name}</text></g>"#
        );
        at.x += needed + 12.0;
    }
    (out, at.y + LINE / 2.0)
}
