//! Draws a bucket: the level of something that is used up and refilled.

use super::{Piece, gauge};
use crate::geometry::Rect;
use pattern::widget::BucketView;

/// Describes a bucket: `tokens: 3.5 of 10`.
pub fn words(bucket: &BucketView) -> String {
    format!("{}: {}", bucket.name, bucket.text)
}

/// The level as a bar, with a text in it.
pub fn draw(bucket: &BucketView, room: Rect, size: f64, out: &mut Vec<Piece>) {
    let share = bucket.level as f64 / bucket.capacity.max(1) as f64;
    let elements = gauge(bucket.name, &bucket.text, (share, bucket.tone), room, size);
    out.push(Piece { class: "bucket", title: words(bucket), elements });
}
