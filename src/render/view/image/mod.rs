//! Complete SVG documents with their own colours: pictures, animations and thumbnails.

pub mod animation;
#[doc(hidden)]
pub mod legend;
#[doc(hidden)]
pub mod shapes;
pub mod svg;
pub mod thumbnail;
