//! Complete SVG documents with their own colours: pictures, animations and thumbnails.

pub mod animation;
pub mod legend;
pub mod svg;
pub mod thumbnail;
