//! Writes shapes as SVG, in the colours of their meaning.

use super::svg::Palette;
use crate::drawing::{shapes, svg};
use crate::shape::Shape;

/// Some shapes, for a document.
pub fn write(shapes: &[Shape], palette: &Palette) -> String {
    format!("<g text-anchor=\"start\">{}</g>\n", svg::elements(&shapes::elements(shapes), palette))
}
