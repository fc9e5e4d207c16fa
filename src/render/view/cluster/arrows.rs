//! Draws the arrows that [`crate::arrows`] has chosen and placed.

use super::Layer;
use super::motion::cross;
use crate::arrows::Arrow;
use crate::arrows::place::{DISC, FONT, LEADING, Placed};
use crate::drawing::{Colour, Element, Font, Path, Text};
use crate::geometry::{Point, Rect, point, polyline};
use crate::layout::Layout;
use crate::shape::Anchor;
use crate::stage::impairments::impairments;
use crate::text::{clock, loss};
use pattern::declare::Tone;
use pattern::labels::Labels;
use run::frame::Frame;

/// The length of an arrow's head.
const HEAD: f64 = 9.0;

/// The areas of the marks of impairments, such as a wrong clock. A layout reserves none, but they often are the cause.
pub fn marks(layout: &Layout, frame: &Frame) -> Vec<Rect> {
    let mut areas = Vec::new();
    for node in layout.drawn.iter().filter_map(|id| frame.nodes.get(id.index())) {
        for impairment in impairments(frame, node) {
            let (area, ..) = layout.measures.mark_within(
                layout.clearance(node.id),
                layout.build(node.id),
                &impairment,
            );
            areas.push(area.moved(layout.at(node.id)));
        }
    }
    areas
}

/// No arrow is green, because a successful response is often the very harm.
fn colour(arrow: &Arrow) -> Colour {
    match (arrow.loss, arrow.tone) {
        (Some(_), _) => Colour::Fault,
        (None, Tone::Bad) => Colour::Amber,
        (None, _) => Colour::Busy,
    }
}

/// The line of an arrow with its head. That of a lost message is dashed, and ends in a cross.
pub fn line(Placed { arrow, line, .. }: &Placed) -> Vec<Layer> {
    let colour = colour(arrow);
    let tip = line[line.len() - 1];
    let shaft = Path::new(polyline(line)).stroked(colour, 1.8);
    if arrow.loss.is_some() {
        let end = Layer::path("cross-mark", cross()).turned(tip, 0.0);
        return vec![Layer::path("shaft", shaft.dashed(Some("5 5"))), end];
    }

    let back = (line[line.len().saturating_sub(3)] - tip).unit() * HEAD;
    let aside = back.turned() * 0.42;
    let head = Path::new(polyline(&[tip + back + aside, tip, tip + back - aside]) + "Z");
    vec![Layer::new("shaft", vec![shaft.into(), head.filled(colour).stroked(colour, 1.0).into()])]
}

/// The number and the label of an arrow. They belong above the lines of all arrows.
pub fn label(placed: &Placed) -> Vec<Layer> {
    let colour = colour(&placed.arrow);
    let number = |centre: Point, fill: Colour, ink: Colour| {
        let disc = Path::circle(centre, DISC - 0.5).filled(fill).stroked(colour, 1.0);
        let digit = Font::bold(FONT.size).centre(
            &placed.number.to_string(),
            Rect::spanned(centre, centre),
            ink,
        );
        Layer::new("arrow-number", vec![disc.into(), digit.into()])
    };
    let disc = placed.disc.centre();
    let mut layers = vec![number(disc, colour, Colour::Card)];
    let Some(label) = &placed.label else { return layers };

    // Widths are estimated generously, so the text is aligned towards its number.
    let (area, centre) = (label.area, label.area.centre());
    let (anchor, x) = if label.is_distant {
        layers.push(number(point(area.left + DISC, centre.y), Colour::Card, colour));
        (Anchor::Start, area.left + 2.0 * DISC + 3.0)
    } else if centre.x > disc.x + 1.0 {
        (Anchor::Start, area.left + 1.0)
    } else if centre.x < disc.x - 1.0 {
        (Anchor::End, area.right - 1.0)
    } else {
        (Anchor::Middle, centre.x)
    };
    let top = centre.y - LEADING * label.rows.len() as f64 / 2.0;
    let write = |(row, index): (&String, u8)| {
        let foot = point(x, top + 11.0 + LEADING * f64::from(index));
        Element::from(Text { anchor, has_halo: true, ..FONT.write(row, foot, colour) })
    };
    layers.push(Layer::new("arrow-label", label.rows.iter().zip(0..).map(write).collect()));
    layers
}

/// An arrow in words: `Produce m2: from producer to broker 0, at 0.560 s`.
pub fn description(arrow: &Arrow, labels: &Labels) -> String {
    let (from, to) = (labels.of(arrow.from), labels.of(arrow.to));
    let first = if arrow.records.len() > 1 { "first " } else { "" };
    let reason = arrow.loss.map_or(String::new(), |reason| format!(" ({})", loss(reason)));
    format!("{}: from {from} to {to}, {first}at {}{reason}", arrow.label(), clock(arrow.at))
}
