//! Draws the end of a log: each entry is a cell, dashed until it is committed.

use super::{Piece, boxed, gauge};
use crate::drawing::{Colour, Path};
use crate::geometry::Rect;
use crate::shape::{Ink, settled, width};
use kernel::prose;
use pattern::declare::Tone;
use pattern::widget::{LogCell, LogView};

/// Describes a log: `log of 5 entries, 4 committed`.
pub fn words(log: &LogView) -> String {
    let before = log.first.saturating_sub(1);
    let count = before + log.cells.len() as u64;
    let committed = log.cells.iter().filter(|cell| cell.committed).count() as u64;
    match log.cells.len() {
        0 => "empty log".into(),
        // Earlier entries may be pending too.
        shown if committed == 0 && before > 0 => {
            format!("log of {count} entries, at least {shown} pending")
        }
        _ => format!("log of {}, {} committed", prose::count(count, "entry"), before + committed),
    }
}

/// The newest entries that fit. Longer texts have wider cells, or they would read
/// as one word.
pub fn draw(log: &LogView, room: Rect, (pitch, size): (f64, f64), out: &mut Vec<Piece>) {
    if log.cells.is_empty() {
        let text = if log.first > 1 { "compacted" } else { "empty" };
        return out.push(Piece {
            class: "log",
            title: words(log),
            elements: gauge("log", text, (0.0, Tone::Quiet), room, size),
        });
    }

    let width_of =
        |entry: &LogCell| (width(&entry.text, size, Ink::Value) + 8.0).max(pitch).min(room.width());
    let fits = |from: &usize| log.cells[*from..].iter().map(width_of).sum::<f64>() <= room.width();
    let hidden = (0..log.cells.len()).find(fits).unwrap_or(0);

    let mut left = room.left;
    for (entry, index) in log.cells.iter().zip(log.first..).skip(hidden) {
        let area = Rect { left: left + 1.0, right: left + width_of(entry) - 1.0, ..room };
        out.push(cell(entry, index, area, size));
        left += width_of(entry);
    }
}

fn cell(cell: &LogCell, index: u64, area: Rect, size: f64) -> Piece {
    let (class, state, plate) = match cell.committed {
        true => ("cell committed", "committed", settled(area, 3.0, Tone::Leading)),
        false => {
            let open = Path::rounded(area, 3.0).filled(Colour::Card).stroked(Colour::Busy, 1.2);
            ("cell pending", "pending", open.dashed(Some("3 2")).into())
        }
    };
    let title = format!("Entry {index}: {} ({state})", cell.full);
    Piece { class, title, elements: boxed(&cell.text, area, size, plate) }
}
