//! Draws a queue: its name and length, and below them its entries, beginning with the head.

use super::{Piece, head, row};
use crate::geometry::Rect;
use crate::shape::{Ink, Shape};
use kernel::prose;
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

/// The first entries that fit.
pub fn draw(queue: &QueueView, room: Rect, cell: (f64, f64), out: &mut Vec<Piece>) {
    let full = queue.capacity.is_some_and(|most| queue.length >= most);
    let number = match queue.capacity {
        Some(most) => format!("{}/{most}", queue.length),
        None => String::new(),
    };
    let mut shapes = Vec::new();
    let ink = if full { Ink::Wrong } else { Ink::Value };
    let rest = head(queue.name, (&number, ink), room, cell.1, &mut shapes);
    if queue.cells.is_empty() {
        let frame = Rect { left: rest.left + 1.0, right: rest.right - 1.0, ..rest };
        shapes.push(Shape::Box(frame, 3.0, Ink::Frame));
        // If there are no entries to show, a level shows how full the queue is.
        if let Some(most) = queue.capacity.filter(|_| queue.length > 0) {
            let inner = frame.grown(-1.5);
            let share = (f64::from(queue.length) / f64::from(most.max(1))).min(1.0);
            let level = Rect { right: inner.left + share * inner.width(), ..inner };
            let tone = if full { Tone::Bad } else { Tone::Quiet };
            shapes.push(Shape::Box(level, 1.5, Ink::Level(tone)));
        }
    }
    let waiting = format!("{} {}", queue.length, prose::agree(queue.length, "waits", "wait"));
    out.push(Piece { class: "queue", title: format!("{}: {waiting}", queue.name), shapes });
    if queue.cells.is_empty() && queue.capacity.is_some() {
        return;
    }
    let hidden = queue.length.saturating_sub(queue.cells.len() as u32);
    row(&queue.cells, hidden, rest, cell, out);
}
