//! Converts shapes, which widgets and some charts are made of, to elements.

use super::colours::tone;
use super::{Colour, Element, Font, Path};
use crate::shape::{Ink, Shape};

/// The elements that show some shapes.
pub fn elements(shapes: &[Shape]) -> Vec<Element> {
    shapes.iter().map(element).collect()
}

/// The element that shows a shape.
pub(crate) fn element(shape: &Shape) -> Element {
    match shape {
        Shape::Box(area, corner, Ink::Level(level)) => {
            Path::rounded(*area, *corner).tinted(tone(*level)).stroked(tone(*level), 1.0).into()
        }
        Shape::Box(area, corner, ink) => paint(Path::rounded(*area, *corner), *ink).into(),
        Shape::Path(data, ink) => paint(Path::new(data.clone()), *ink).into(),
        Shape::Dot(at, radius, ink) => {
            Path::circle(*at, *radius).filled(colour(*ink)).stroked(Colour::Card, 1.0).into()
        }
        Shape::Text(text) => {
            let (is_bold, is_mono) = (text.ink == Ink::Wrong, text.ink != Ink::Label);
            let font = Font { size: text.size, is_bold, is_mono };
            font.write(&text.text, text.at, colour(text.ink)).anchored(text.anchor).into()
        }
    }
}

fn colour(ink: Ink) -> Colour {
    match ink {
        Ink::Frame | Ink::Rule => Colour::Line,
        Ink::Label => Colour::Quiet,
        Ink::Wrong => Colour::Fault,
        _ => ink.tone().map_or(Colour::Ink, tone),
    }
}

fn paint(path: Path, ink: Ink) -> Path {
    let colour = colour(ink);
    match ink {
        Ink::Settled(_) => path.tinted(colour).stroked(colour, 1.2),
        Ink::Open(_) => path.filled(Colour::Card).stroked(colour, 1.2).dashed(Some("3 2")),
        Ink::Frame => path.filled(Colour::Card).stroked(colour, 1.0),
        Ink::Level(_) => path.tinted(colour),
        Ink::Band(_) => path.stroked(colour, 4.0),
        Ink::Line(_) => path.stroked(colour, 1.5),
        Ink::Rule | Ink::Value | Ink::Toned(_) | Ink::Label | Ink::Wrong => {
            path.stroked(colour, 1.0)
        }
    }
}
