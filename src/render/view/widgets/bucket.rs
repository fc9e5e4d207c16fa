//! Draws a bucket: the level of something that is used up and refilled.

use super::{Piece, centred_text, head};
use crate::geometry::Rect;
use crate::shape::{Ink, Shape, width};
use pattern::declare::Tone;
use pattern::widget::BucketView;

/// Describes a bucket: `tokens: 3.5 of 10`.
pub fn words(bucket: &BucketView) -> String {
    format!("{}: {}", bucket.name, bucket.text)
}

/// The name, and below it the level as a bar, with a text in it.
pub fn draw(bucket: &BucketView, room: Rect, size: f64, out: &mut Vec<Piece>) {
    let mut shapes = Vec::new();
    let ink = if bucket.tone == Tone::Bad { Ink::Wrong } else { Ink::Value };
    let rest = head(bucket.name, ("", ink), room, size, &mut shapes);
    let frame = Rect { left: rest.left + 1.0, right: rest.right - 1.0, ..rest };
    shapes.push(Shape::Box(frame, 3.0, Ink::Frame));
    let share = (bucket.level as f64 / bucket.capacity.max(1) as f64).min(1.0);
    let inner = frame.grown(-1.5);
    if share > 0.0 {
        let level = Rect { right: inner.left + share * inner.width(), ..inner };
        shapes.push(Shape::Box(level, 1.5, Ink::Level(bucket.tone)));
    }
    // The bar shows the share anyway, so the level is enough.
    let fits = width(&bucket.text, size, ink) <= frame.width() - 2.0;
    let level = bucket.text.split(' ').next().unwrap_or_default();
    shapes.extend(centred_text(if fits { &bucket.text } else { level }, frame, size, ink));
    out.push(Piece { class: "bucket", title: words(bucket), shapes });
}
