//! What lies below the nodes: the links, and the tint and the cracks of a partition with their words.

use super::{Item, Layer, Subject};
use crate::drawing::{Colour, Font, Path};
use crate::geometry::{Point, Rect};
use crate::glyphs::{BARRED_ARROW, BREAK};
use crate::layout::places::side_tags;
use crate::layout::{Layout, tint};
use crate::stage::links::{Idle, LinkShape, LinkState, bands, links};
use crate::text::clock;
use run::frame::Frame;

/// The name of the layer that tints the side that is cut off. It is fainter than other tints, since texts lie on it.
pub(super) const CUT_OFF: &str = "cut-off";

/// The items below the nodes, the lowest first. With `offers_healing`, the labels of partition lines are buttons.
pub fn ground(layout: &Layout, frame: &Frame, offers_healing: bool) -> Vec<Item> {
    let mut backdrop = Vec::new();
    let cut_off = if layout.faults.is_empty() { String::new() } else { tint::path(layout) };
    if !cut_off.is_empty() {
        let tinted = Path { is_tinted: true, ..Path::new(cut_off).filled(Colour::Fault) };
        backdrop.push(Layer::path(CUT_OFF, tinted));
    }
    for band in bands(layout) {
        let width = if band.separated { 3.0 } else { 6.0 };
        backdrop.push(Layer::path("band", Path::new(band.path).stroked(Colour::Line, width)));
    }
    let mut items = vec![Item::new(Subject::Decoration, backdrop)];

    let idle = Idle::of(layout);
    for shape in links(layout, frame) {
        // During a partition, the links that are left show who still reaches whom.
        let is_left = !layout.groups.is_empty() && shape.state == LinkState::Whole;
        items.push(link(shape, if is_left && idle == Idle::Faint { Idle::Thin } else { idle }));
    }

    for (index, fault) in layout.faults.iter().enumerate() {
        let line = Path::new(fault.path.clone()).stroked(Colour::Fault, 2.4);
        items.push(Item::new(Subject::PartitionLine(index), vec![Layer::path("fault-line", line)]));
    }
    for (area, text) in side_tags(layout) {
        let words = Font::LABEL.centre(&text, area, Colour::Quiet);
        items
            .push(Item::new(Subject::Decoration, vec![Layer::new("side-tag", vec![words.into()])]));
    }
    // While a node is dragged, the new partition has no time yet.
    if !frame.partition.is_empty()
        && let Some(fault) = layout.faults.first()
    {
        items.push(partition_label(fault.label_at, frame, offers_healing));
    }
    items
}

/// A link. An idle one may have no colour, and is there for the pointer.
fn link(shape: LinkShape, idle: Idle) -> Item {
    let sign = match shape.state {
        LinkState::Cut => Some(BREAK),
        LinkState::CutOneWay(..) => Some(BARRED_ARROW),
        // The partition line shows what it separates.
        LinkState::Whole | LinkState::Separated => None,
    };
    let is_separated = shape.state == LinkState::Separated;
    let colour = match idle {
        _ if sign.is_some() => Some(Colour::Fault),
        _ if shape.shaped => Some(Colour::Quiet),
        Idle::Thin => Some(Colour::Line),
        Idle::Faint if !is_separated => Some(Colour::Track),
        Idle::Faint | Idle::Absent => None,
    };
    let dashes = match shape.state {
        LinkState::Whole => shape.shaped.then_some("8 4"),
        LinkState::Separated | LinkState::Cut | LinkState::CutOneWay(..) => Some("2 6"),
    };

    let mark = sign.map(|sign| {
        let mark = Path::new(sign.into()).stroked(Colour::Fault, 1.8);
        Layer::path("cut-mark", mark).turned(shape.barrier(), shape.angle())
    });
    let width = if shape.client || dashes.is_some() { 1.0 } else { 1.4 };
    let line = Path { stroke: colour.map(|colour| (colour, width)), ..Path::new(shape.path) };
    let name = if sign.is_some() || shape.shaped { "link" } else { "link idle" };

    let mut layers = vec![Layer::path(name, line.dashed(dashes))];
    layers.extend(mark);
    Item::new(Subject::Link(shape.a, shape.b, shape.state), layers)
}

fn partition_label(at: Point, frame: &Frame, offers_healing: bool) -> Item {
    let since = clock(frame.partitioned_at);
    let text = if offers_healing { "heal".into() } else { format!("since {since}") };
    let font = Font::bold(12.0);
    let area = Rect::around(Point::default(), font.width(&text) + 14.0, 26.0);

    let plate = Path::rounded(area, 13.0).filled(Colour::Card).stroked(Colour::Fault, 1.0);
    let elements = vec![plate.into(), font.centre(&text, area, Colour::Fault).into()];
    Item {
        subject: Subject::PartitionLabel,
        description: format!("Heal the partition of {since}"),
        at,
        layers: vec![Layer::new("plate", elements)],
    }
}
