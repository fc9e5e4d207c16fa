//! Draws a pool of workers as a bar that shows how many are busy.

use super::{Piece, gauge};
use crate::geometry::Rect;
use pattern::declare::Tone;
use pattern::widget::PoolView;

/// Describes a pool: `threads: 3 of 4 busy, 2 wait`.
pub fn words(pool: &PoolView) -> String {
    let waiting = match pool.waiting {
        0 => String::new(),
        waiting => format!(", {waiting} waiting"),
    };
    format!("{}: {} of {} busy{waiting}", pool.name, pool.busy, pool.size)
}

/// The busy workers, and the number of requests that wait for one.
pub fn draw(pool: &PoolView, room: Rect, size: f64, out: &mut Vec<Piece>) {
    let (text, tone) = match pool.waiting {
        0 => (format!("{}/{} busy", pool.busy, pool.size), Tone::Leading),
        waiting => (format!("{}/{} +{waiting} wait", pool.busy, pool.size), Tone::Trying),
    };
    let share = f64::from(pool.busy) / f64::from(pool.size.max(1));
    let elements = gauge(pool.name, &text, (share, tone), room, size);
    out.push(Piece { class: "pool", title: words(pool), elements });
}
