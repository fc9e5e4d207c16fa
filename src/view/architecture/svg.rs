//! Writes the items of a diagram as SVG, for documents and thumbnails. All text is escaped.

use super::scene::Item;
use crate::drawing::svg::elements;
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{point, polyline};
use crate::image::svg::Palette;
use crate::stage::bubble::{Bubble, LEADING, MARGIN};
use crate::text::decimal::tenths;

/// A whole document of this size, which is shown at another one.
pub fn document(items: &[Item], size: (f64, f64), shown: (f64, f64), palette: &Palette) -> String {
    let (width, height, whole) = (tenths(shown.0), tenths(shown.1), point(size.0, size.1));
    let body: String = items.iter().map(|it| elements(&it.elements, palette)).collect();
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{width}\" height=\"{height}\" viewBox=\"0 0 {whole}\" \
         font-family=\"Inter, system-ui, sans-serif\"><rect width=\"100%\" height=\"100%\" fill=\"{}\"/>\n{body}</svg>\n",
        palette.paper
    )
}

/// The bubble of a note.
pub fn bubble(Bubble { lines, room, stem }: &Bubble) -> Vec<Element> {
    let stem = stem.map(|(from, to)| Path::new(polyline(&[from, to])));
    let paths = stem.into_iter().chain([Path::rounded(*room, 6.0).filled(Colour::Card)]);
    let lines = lines.iter().enumerate().map(|(row, line)| {
        let at = point(room.left, room.top + 11.0 + row as f64 * LEADING) + MARGIN;
        Font::plain(12.0).write(line, at, Colour::Ink).into()
    });
    paths.map(|it| it.stroked(Colour::Quiet, 1.0).into()).chain(lines).collect()
}
