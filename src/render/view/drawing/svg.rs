//! Writes elements as SVG, for documents and thumbnails. All text is escaped.

use std::fmt::Write;

use super::{Colour, Element, Item, Path, Text};
use crate::image::svg::{DARK, Palette, escape};
use crate::shape::Anchor;
use crate::text::decimal::tenths;

/// Some items, each as a group at its position.
pub fn items(items: &[Item], palette: &Palette) -> String {
    let group = |item: &Item| {
        let body = elements(&item.elements, palette);
        format!("<g transform=\"translate({})\">\n{body}</g>\n", item.at)
    };
    items.iter().filter(|item| !item.elements.is_empty()).map(group).collect()
}

/// Some elements.
pub fn elements(elements: &[Element], palette: &Palette) -> String {
    let mut out = String::new();
    for element in elements {
        // Writing to a string cannot fail.
        let _ = match element {
            Element::Path(Path { fill: None, stroke: None, .. }) => Ok(()),
            Element::Path(Path { data, fill, is_tinted, stroke, dashes }) => {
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
                let tint = if *is_tinted { r#" fill-opacity=".18""# } else { "" };
                writeln!(out, r#"<path d="{data}" fill="{fill}"{tint}{stroke}{dashes}/>"#)
            }
            Element::Text(Text { at, anchor, font, colour, has_halo, text }) => {
                let (x, y, size) = (tenths(at.x), tenths(at.y), tenths(font.size));
                let anchor = match anchor {
                    Anchor::Start => "",
                    Anchor::Middle => r#" text-anchor="middle""#,
                    Anchor::End => r#" text-anchor="end""#,
                };
                let weight = if font.is_bold { r#" font-weight="600""# } else { "" };
                let family = if font.is_mono {
                    r#" font-family="ui-monospace, Menlo, Consolas, monospace""#
                } else {
                    ""
                };
                let halo = format!(
                    r#" paint-order="stroke" stroke="{}" stroke-width="3" stroke-linejoin="round""#,
                    palette.paper
                );
                let (fill, halo) = (paint(*colour, palette), if *has_halo { &halo } else { "" });
                writeln!(
                    out,
                    r#"<text x="{x}" y="{y}" font-size="{size}" fill="{fill}"{anchor}{weight}{family}{halo}>{}</text>"#,
                    escape(text)
                )
            }
        };
    }
    out
}

/// The value of a colour in a document.
pub fn paint(colour: Colour, palette: &Palette) -> &'static str {
    let themed = |light, dark| if *palette == DARK { dark } else { light };
    match colour {
        Colour::Card => themed("#FFFFFF", "#1B1F24"),
        Colour::Region => themed("#F4F6F5", "#161B20"),
        Colour::Track => themed(palette.island, "#292F35"),
        Colour::Line => themed(palette.line, "#3C434A"),
        Colour::Ink => palette.ink,
        Colour::Quiet => palette.tones[0],
        Colour::Busy => palette.tones[1],
        Colour::Warning => palette.tones[2],
        Colour::Good => palette.tones[3],
        Colour::Fault => palette.fault,
        Colour::Violation => palette.violation,
        Colour::Amber => themed("#A36200", "#F0A93B"),
        Colour::Violet => themed("#7B55B3", "#B99AF0"),
        Colour::Teal => themed("#0B7483", "#5CCFDB"),
        Colour::Olive => themed("#687000", "#BCC75A"),
    }
}
