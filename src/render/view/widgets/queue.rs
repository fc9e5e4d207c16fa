//! Draws a queue: its name and length, and below them its entries, beginning with the head.

use super::{Piece, gauge, row};
use crate::geometry::Rect;
use pattern::declare::Tone;
use pattern::widget::QueueView;

/// Describes a queue: `3 in queue topic, of 10 at most`.
pub fn words(queue: &QueueView) -> String {
    let most = queue.capacity.map_or(String::new(), |most| format!(" of at most {most}"));
    match queue.length {
        0 => format!("{}: empty", queue.name),
        length => format!("{}: {length}{most}", queue.name),
    }
}

/// The first entries that fit. If there are none to show, a bar says how full the queue is.
pub fn draw(queue: &QueueView, room: Rect, cell: (f64, f64), out: &mut Vec<Piece>) {
    let length = queue.length;
    if !queue.cells.is_empty() {
        return row(&queue.cells, length.saturating_sub(queue.cells.len() as u32), room, cell, out);
    }

    let (text, share) = match queue.capacity {
        _ if length == 0 => ("empty".into(), 0.0),
        Some(most) => (format!("{length}/{most}"), f64::from(length) / f64::from(most.max(1))),
        None => (length.to_string(), 0.0),
    };
    let tone = if share >= 1.0 { Tone::Bad } else { Tone::Quiet };
    let elements = gauge(queue.name, &text, (share, tone), room, cell.1);
    out.push(Piece { class: "queue", title: words(queue), elements });
}
