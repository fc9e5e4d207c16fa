//! Writes shapes as SVG, in the colours of their meaning.

use std::fmt::{self, Write};

use super::svg::{Palette, escape};
use crate::geometry::Rect;
use crate::shape::{Anchor, Ink, Shape, Text};
use crate::text::decimal::tenths;
use pattern::declare::Tone;

/// Some shapes, for a document.
pub fn write(shapes: &[Shape], palette: &Palette) -> String {
    let mut out = String::from(r#"<g text-anchor="middle">"#);
    // Writing to a string cannot fail.
    let _ = Pen { out: &mut out, palette }.shapes(shapes);
    out + "</g>\n"
}

/// Writes into a document.
pub(super) struct Pen<'a> {
    pub(super) out: &'a mut String,
    pub(super) palette: &'a Palette,
}

impl Pen<'_> {
    /// Draws shapes in the colours of their meaning.
    pub(super) fn shapes(&mut self, shapes: &[Shape]) -> fmt::Result {
        for shape in shapes {
            match shape {
                Shape::Box(area, corner, ink) => {
                    let (fill, line, more) = self.paint(*ink);
                    if fill != "none" {
                        self.area(*area, *corner, self.palette.paper, "none", "")?;
                    }
                    self.area(*area, *corner, fill, line, more)?;
                }
                Shape::Text(words) => self.words(words)?,
                Shape::Path(path, ink) => {
                    let (tone, line, more) = self.paint(*ink);
                    // Only a level is an area: that below a curve.
                    let (fill, more) = if matches!(ink, Ink::Level(_)) {
                        (tone, r#" fill-opacity=".14""#)
                    } else {
                        ("none", more)
                    };
                    writeln!(
                        self.out,
                        r#"<path d="{path}" fill="{fill}" stroke="{line}"{more}/>"#
                    )?;
                }
                Shape::Dot(at, radius, ink) => {
                    let (_, line, _) = self.paint(*ink);
                    let (x, y, r, paper) =
                        (tenths(at.x), tenths(at.y), tenths(*radius), self.palette.paper);
                    writeln!(
                        self.out,
                        r#"<circle cx="{x}" cy="{y}" r="{r}" fill="{line}" stroke="{paper}"/>"#
                    )?;
                }
            }
        }
        Ok(())
    }

    /// The fill, the stroke and other attributes of a shape.
    fn paint(&self, ink: Ink) -> (&'static str, &'static str, &'static str) {
        let tone = self.palette.tone(ink.tone().unwrap_or(Tone::Quiet));
        match ink {
            Ink::Settled(_) => (tone, tone, r#" fill-opacity=".16""#),
            Ink::Open(_) => (tone, tone, r#" fill-opacity="0" stroke-dasharray="3 2""#),
            Ink::Level(_) => (tone, "none", r#" fill-opacity=".4""#),
            Ink::Frame => (self.palette.paper, self.palette.line, ""),
            Ink::Rule => ("none", self.palette.line, ""),
            Ink::Band(_) => ("none", tone, r#" stroke-width="4""#),
            Ink::Line(_, 0) => ("none", tone, r#" stroke-width="1.4""#),
            Ink::Line(_, 1) => ("none", tone, r#" stroke-width="1.4" stroke-dasharray="5 3""#),
            Ink::Line(..) => ("none", tone, r#" stroke-width="1.4" stroke-dasharray="1.5 3""#),
            // These are used for text only.
            Ink::Value | Ink::Toned(_) | Ink::Label | Ink::Wrong => (self.palette.ink, "none", ""),
        }
    }

    fn words(&mut self, words: &Text) -> fmt::Result {
        let Palette { ink, fault, .. } = self.palette;
        let (x, y, size) = (tenths(words.at.x), tenths(words.at.y), tenths(words.size));
        let anchor = match words.anchor {
            Anchor::Start => r#" text-anchor="start""#,
            Anchor::Middle => "",
            Anchor::End => r#" text-anchor="end""#,
        };
        let (fill, more) = match words.ink {
            Ink::Label => (ink, r#" fill-opacity=".65""#),
            Ink::Wrong => (fault, r#" font-family="monospace""#),
            Ink::Toned(tone) => (&self.palette.tone(tone), r#" font-family="monospace""#),
            // All other text shows values.
            _ => (ink, r#" font-family="monospace""#),
        };
        let text = escape(&words.text);
        writeln!(
            self.out,
            r#"<text x="{x}" y="{y}" font-size="{size}" fill="{fill}"{anchor}{more}>{text}</text>"#
        )
    }

    pub(super) fn area(
        &mut self,
        area: Rect,
        corner: f64,
        fill: &str,
        line: &str,
        more: &str,
    ) -> fmt::Result {
        let (left, top, corner) = (tenths(area.left), tenths(area.top), tenths(corner));
        let (width, height) = (tenths(area.width()), tenths(area.height()));
        writeln!(
            self.out,
            r#"<rect x="{left}" y="{top}" width="{width}" height="{height}" rx="{corner}" fill="{fill}" stroke="{line}"{more}/>"#
        )
    }
}
