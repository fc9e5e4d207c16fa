//! Draws the numbers and arrows that [`crate::arrows`] has placed.

use super::motion::cross;
use super::node::past_fault_tag;
use super::{Item, Layer, Subject};
use crate::arrows::{DISC, FONT, Mark};
use crate::drawing::colours::Owners;
use crate::drawing::{Colour, Element, Path, Text};
use crate::geometry::{Point, Rect, polyline};
use crate::layout::Layout;
use crate::stage::impairments::impairments;
use run::frame::Frame;

/// The length of an arrow's head.
const HEAD: f64 = 9.0;

/// The areas of the marks of impairments, such as a wrong clock, and of past faults. A layout reserves none, but they often are the cause.
pub fn reserved(layout: &Layout, frame: &Frame, owners: &Owners) -> Vec<Rect> {
    let mut areas = Vec::new();
    for node in layout.drawn.iter().filter_map(|id| frame.nodes.get(id.index())) {
        areas.extend(
            past_fault_tag(layout, node, owners).map(|tag| tag.area.moved(layout.at(node.id))),
        );
        for impairment in impairments(frame, node) {
            let letters = impairment.tag().chars().count();
            let area = layout.measures.mark(layout.build(node.id), impairment.kind, letters);
            areas.push(area.moved(layout.at(node.id)));
        }
    }
    areas
}

/// The line of a mark's arrow with its head. That of a lost message is dashed, and ends in a cross.
pub fn line(Mark { arrow, colour, .. }: &Mark) -> Vec<Layer> {
    let Some((arrow, line)) = arrow else { return Vec::new() };
    let end = line[line.len() - 1];
    let back = (line[line.len() - 2] - end).unit() * HEAD;
    let tip = if arrow.loss.is_some() { end + back } else { end };
    let aside = back.turned() * 0.42;
    let head = Path::new(polyline(&[tip + back + aside, tip, tip + back - aside]) + "Z");

    let dashes = arrow.loss.map(|_| "5 5");
    let mut shaft = vec![Path::new(polyline(line)).stroked(*colour, 1.8).dashed(dashes).into()];
    if arrow.loss.is_none() || line[0].distance(end) > 2.0 * HEAD {
        shaft.push(head.filled(*colour).stroked(*colour, 1.0).into());
    }
    let mut layers = vec![Layer::new("shaft", shaft)];
    // The cross of a loss whose fault is over fades with its line.
    let class = if *colour == Colour::Quiet { "cross-mark past" } else { "cross-mark" };
    layers.extend(
        arrow.loss.map(|_| Layer::path(class, cross().stroked(*colour, 2.0)).turned(end, 0.0)),
    );
    layers
}

/// The number of a mark, and the name beside it. They belong above all lines.
pub fn label(Mark { number, colour, disc, arrow, name }: &Mark) -> Vec<Layer> {
    let mut layers =
        vec![Layer::new("arrow-number", self::number(*number, *colour, disc.centre()).into())];
    if let Some(((arrow, _), area)) = arrow.as_ref().zip(*name) {
        let text = Text { has_halo: true, ..FONT.centre(arrow.kind, area, *colour) };
        layers.push(Layer::new("arrow-label", vec![text.into()]));
    }
    layers
}

/// The disc with the number of an event.
pub fn number(number: usize, colour: Colour, centre: Point) -> [Element; 2] {
    let digit = FONT.centre(&number.to_string(), Rect::around(centre, DISC, DISC), Colour::Card);
    [Path::circle(centre, DISC / 2.0).filled(colour).into(), digit.into()]
}

/// All marks of a document.
pub(crate) fn item(marks: &[Mark]) -> Item {
    let layers = marks.iter().flat_map(line).chain(marks.iter().flat_map(label));
    Item::new(Subject::Decoration, layers.collect())
}
