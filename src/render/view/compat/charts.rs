//! The charts of earlier releases, which consist of shapes. They are converted from the elements that are drawn today.

use crate::charts::history::{self, HistoryChart};
use crate::charts::waterfall::{SpanBar, Waterfall};
use crate::drawing::{Colour, Element, Path, colours};
use crate::geometry::Rect;
use crate::shape::{Ink, Shape, Text};
use crate::timeline::metrics::{Metrics, draw};
use crate::timeline::scale::Scale;
use kernel::ids::Names;
use pattern::declare::Tone;

/// The shapes that look most like some elements.
pub fn shapes(elements: Vec<Element>) -> Vec<Shape> {
    let tone = |colour| {
        let tones = [Tone::Leading, Tone::Trying, Tone::Good, Tone::Bad];
        tones.into_iter().find(|tone| colours::tone(*tone) == colour).unwrap_or(Tone::Quiet)
    };
    let shape = |element| match element {
        Element::Text(text) => {
            let ink = match tone(text.colour) {
                Tone::Quiet if text.font.is_mono => Ink::Value,
                Tone::Quiet => Ink::Label,
                tone => Ink::Toned(tone),
            };
            let (at, anchor, size) = (text.at, text.anchor, text.font.size);
            Shape::Text(Text { at, anchor, size, ink, text: text.text })
        }
        Element::Path(Path { data, fill, stroke, dashes, .. }) => {
            let ink = match (fill, stroke.map(|(colour, _)| colour), dashes) {
                (Some(Colour::Card), None, _) | (None, None, _) => Ink::Frame,
                (Some(Colour::Card), Some(line), _) => Ink::Open(tone(line)),
                (Some(fill), Some(_), _) => Ink::Settled(tone(fill)),
                (Some(fill), None, _) => Ink::Level(tone(fill)),
                (None, Some(Colour::Line), _) => Ink::Rule,
                (None, Some(line), None) => Ink::Line(tone(line), 0),
                (None, Some(line), Some("5 3")) => Ink::Line(tone(line), 1),
                (None, Some(line), Some(_)) => Ink::Line(tone(line), 2),
            };
            Shape::Path(data, ink)
        }
    };
    let is_blank =
        |element: &Element| matches!(element, Element::Text(text) if text.text.is_empty());
    elements.into_iter().filter(|element| !is_blank(element)).map(shape).collect()
}

/// A drawn history.
#[derive(Clone, Debug, PartialEq)]
pub struct Drawing {
    /// What is drawn.
    pub shapes: Vec<Shape>,
    /// The areas of the operations, with their indexes.
    pub targets: Vec<(Rect, usize)>,
    /// The height of the chart.
    pub height: f64,
}

impl HistoryChart {
    /// Draws the bars in a chart of this width, with the area of each operation for the pointer.
    pub fn draw(&self, names: &Names, width: f64) -> Drawing {
        let history::HistoryDrawing { elements, targets, height } =
            history::draw(self, names, width);
        Drawing { shapes: shapes(elements), targets, height }
    }
}

impl Waterfall {
    /// The bar of a span within an area that represents the whole trace.
    pub fn bar(&self, row: &SpanBar, room: Rect) -> Vec<Shape> {
        let scale = Scale { from: self.from, to: self.to, left: room.left, right: room.right };
        let left = scale.x(row.from).min(room.right - 2.0);
        let right = scale.x(row.to.unwrap_or(self.to)).max(left + 2.0).min(room.right);
        let ink = match row.to {
            Some(_) => Ink::Settled(if row.failed { Tone::Bad } else { Tone::Leading }),
            None => Ink::Open(Tone::Trying),
        };
        vec![Shape::Box(Rect { left, right, ..room }, 1.5, ink)]
    }
}

impl Metrics {
    /// The title, and the name, scale and base line of each chart.
    pub fn ground(&self) -> Vec<Shape> {
        shapes(draw::ground(self))
    }

    /// The curves, each with the area below it.
    pub fn curves(&self) -> Vec<Shape> {
        shapes(draw::curves(self))
    }

    /// These values in their places.
    pub fn readings(&self, values: &[String]) -> Vec<Shape> {
        shapes(draw::readings(self, values))
    }
}
