//! Writes the items of a diagram as SVG, for documents and thumbnails. All text is escaped.

use std::fmt::Write;

use super::drawing::{Colour, Element, Font, Path, Text};
use super::scene::Item;
use crate::geometry::{point, polyline};
use crate::image::svg::{DARK, Palette, escape};
use crate::shape::Anchor;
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

/// Some elements.
pub fn elements(elements: &[Element], palette: &Palette) -> String {
    let mut out = String::new();
    for element in elements {
        // Writing to a string cannot fail.
        let _ = match element {
            Element::Path(Path { data, fill, stroke, dashes }) => {
                let fill = fill.map_or("none", |it| paint(it, palette));
                let stroke = stroke.map_or(String::new(), |(colour, width)| {
                    format!(
                        r#" stroke="{}" stroke-width="{}""#,
                        paint(colour, palette),
                        tenths(width)
                    )
                });
                let dashes =
                    dashes.map_or(String::new(), |it| format!(r#" stroke-dasharray="{it}""#));
                writeln!(out, r#"<path d="{data}" fill="{fill}"{stroke}{dashes}/>"#)
            }
            Element::Text(Text { at, anchor, font, colour, has_halo, text }) => {
                let (x, y, size) = (tenths(at.x), tenths(at.y), tenths(font.size));
                let anchor = match anchor {
                    Anchor::Start => "",
                    Anchor::Middle => r#" text-anchor="middle""#,
                    Anchor::End => r#" text-anchor="end""#,
                };
                let weight = if font.is_bold { r#" font-weight="600""# } else { "" };
                let halo = format!(
                    r#" paint-order="stroke" stroke="{}" stroke-width="3" stroke-linejoin="round""#,
                    palette.paper
                );
                let (fill, halo) = (paint(*colour, palette), if *has_halo { &halo } else { "" });
                writeln!(
                    out,
                    r#"<text x="{x}" y="{y}" font-size="{size}" fill="{fill}"{anchor}{weight}{halo}>{}</text>"#,
                    escape(text)
                )
            }
        };
    }
    out
}

fn paint(colour: Colour, palette: &Palette) -> &'static str {
    let is_dark = *palette == DARK;
    match colour {
        Colour::Card => {
            if is_dark {
                "#1B1F24"
            } else {
                "#FFFFFF"
            }
        }
        Colour::Region => {
            if is_dark {
                "#161B20"
            } else {
                "#F4F6F5"
            }
        }
        Colour::Track => {
            if is_dark {
                "#292F35"
            } else {
                palette.island
            }
        }
        Colour::Ink => palette.ink,
        Colour::Quiet => palette.tones[0],
        Colour::Busy => palette.tones[1],
        Colour::Warning => palette.tones[2],
        Colour::Fault => palette.fault,
        Colour::Violation => palette.verdicts[0],
    }
}
