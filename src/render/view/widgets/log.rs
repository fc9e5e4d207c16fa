//! Draws the end of a log: each entry is a cell, with its term below.

use super::Piece;
use crate::geometry::Rect;
use crate::shape::{Anchor, Ink, Shape, line, width};
use pattern::declare::Tone;
use pattern::widget::{LogCell, LogView};

/// Describes a log: `log of 5 entries, 4 committed`.
pub fn words(log: &LogView) -> String {
    let before = log.first.saturating_sub(1);
    let count = before + log.cells.len() as u64;
    let committed = log.cells.iter().filter(|cell| cell.committed).count() as u64;
    match log.cells.len() {
        0 => "empty log".into(),
        _ => format!("log of {count} entries, {} committed", before + committed),
    }
}

/// The newest entries that fit, centred in the area. Longer texts have wider cells, or they would read
/// as one word.
pub fn draw(log: &LogView, room: Rect, (pitch, size): (f64, f64), out: &mut Vec<Piece>) {
    let texts = log.cells.iter().map(|it| width(&it.text, size, Ink::Value) + 6.0);
    let pitch = texts.fold(pitch, f64::max).min(room.width());
    let fit = (room.width() / pitch + 1e-6) as usize;
    let hidden = log.cells.len().saturating_sub(fit);
    let shown = &log.cells[hidden..];
    let left = room.centre().x - shown.len() as f64 * pitch / 2.0;
    for (index, it) in shown.iter().enumerate() {
        let left = left + index as f64 * pitch;
        let area = Rect { left: left + 1.0, right: left + pitch - 1.0, ..room };
        out.push(cell(it, log.first + (hidden + index) as u64, area, size));
    }
}

fn cell(cell: &LogCell, index: u64, area: Rect, size: f64) -> Piece {
    let (class, state, ink) = match cell.committed {
        true => ("cell committed", "committed", Ink::Settled(Tone::Leading)),
        false => ("cell pending", "pending", Ink::Open(Tone::Leading)),
    };
    let text = |text: &str, foot: f64, ink: Ink| {
        line(text, (area.left, area.right), foot, Anchor::Middle, size, ink)
    };
    // Without space for two lines, there is no term.
    let spare = area.height() - 2.0 * size;
    let (value, term) = if spare > 0.0 {
        let foot = area.top + 0.78 * size + spare / 3.0;
        let below = area.bottom - 0.22 * size - spare / 3.0;
        (foot, text(&cell.term.to_string(), below, Ink::Label))
    } else {
        (area.centre().y + 0.36 * size, None)
    };
    Piece {
        class,
        title: format!("Entry {index}: {} ({state})", cell.full),
        shapes: [Some(Shape::Box(area, 3.0, ink)), text(&cell.text, value, Ink::Value), term]
            .into_iter()
            .flatten()
            .collect(),
    }
}
