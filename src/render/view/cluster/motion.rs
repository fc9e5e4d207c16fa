//! What moves in every animation frame: timers, messages in flight and their labels.
//!
//! A still picture has them as items. The page and animated pictures take only their looks from here, and move these themselves.

use std::f64::consts::{FRAC_PI_2, TAU};

use super::{Item, Layer, Scene, Subject};
use crate::drawing::{Colour, Element, Font, Path};
use crate::geometry::{Rect, point, polar, polyline};
use crate::glyphs::{self, CROSS};
use crate::layout::Layout;
use crate::stage::captions::{self, Caption};
use crate::stage::flight::{MessagePath, is_visible, progress};
use crate::stage::{links, sampling};
use kernel::flights::Flight;
use kernel::ids::{MessageId, NodeId};
use pattern::declare::{Glyph, Info, Outline};
use run::frame::{NodeFrame, TimerFrame};

/// The width of a timer's ring.
pub const RING_WIDTH: f64 = 2.0;

/// The number of straight parts in a timer's ring. It is a multiple of 8, so that they meet the corners of a square.
const RING_PARTS: u64 = 48;

/// The timer that is shown as a ring around a node.
pub fn timer<'a>(info: &Info, node: &'a NodeFrame) -> Option<&'a TimerFrame> {
    let has_ring = |kind: u8| info.timers.get(usize::from(kind)).is_some_and(|kind| kind.ring);
    node.timers.iter().find(|timer| has_ring(timer.kind))
}

/// The whole ring of a node's timer as path data, clockwise from the top.
pub fn ring(layout: &Layout, node: NodeId) -> String {
    let build = layout.build(node);
    glyphs::ring(build.outline, layout.measures.ring(build)).0
}

/// A message that points to the right.
pub fn message(glyph: Glyph, colour: Colour) -> Path {
    let shape = glyphs::glyph(glyph);
    let path = Path::new(shape.path.into());
    if shape.filled { path.filled(colour) } else { path.filled(Colour::Card).stroked(colour, 2.0) }
}

/// The cross of a lost message.
pub fn cross() -> Path {
    Path::new(CROSS.into()).stroked(Colour::Fault, 2.0)
}

impl Scene<'_> {
    /// The links that carry a message, and what is left of each timer. They lie below the nodes.
    pub(super) fn activity(&self) -> Vec<Item> {
        let passing = self.frame.flights.iter().filter(|flight| flight.doom.is_none());
        let busy = links::busy(self.layout, passing.map(|flight| (flight.id.from, flight.id.to)));
        let mut layers = Vec::new();
        if !busy.is_empty() {
            layers.push(Layer::path("busy-links", Path::new(busy).stroked(Colour::Line, 1.4)));
        }

        let nodes = self.layout.drawn.iter().filter_map(|id| self.frame.nodes.get(id.index()));
        layers.extend(nodes.filter_map(|node| self.timer_arc(node)));
        vec![Item::new(Subject::Decoration, layers)]
    }

    fn timer_arc(&self, node: &NodeFrame) -> Option<Layer> {
        let timer = timer(self.info, node)?;
        let whole = timer.due.since(timer.set).0.max(1);
        let parts = (timer.due.since(self.frame.now).0.min(whole) * RING_PARTS).div_ceil(whole);

        let build = self.layout.build(node.id);
        let corner = |part: u64| {
            let way = polar(TAU * part as f64 / RING_PARTS as f64 - FRAC_PI_2);
            let is_square = build.outline == Outline::Square;
            let stretch = if is_square { way.x.abs().max(way.y.abs()) } else { 1.0 };
            self.layout.at(node.id) + way * (self.layout.measures.ring(build) / stretch)
        };
        let arc = Path::new(polyline(&(0..=parts).map(corner).collect::<Vec<_>>()));
        Some(Layer::path("ring", arc.stroked(self.owners.look(self.info, node).body, RING_WIDTH)))
    }

    /// The messages in flight with their labels, which avoid the `reserved` areas.
    pub(super) fn messages(
        &self,
        reserved: &[Rect],
        content: &dyn Fn(MessageId) -> Option<String>,
    ) -> Item {
        let is_seen = |flight: &&Flight| is_visible(self.layout, flight.id.from, flight.id.to);
        let mut flights: Vec<&Flight> = self.frame.flights.iter().filter(is_seen).collect();
        let share = sampling::share(flights.len(), 1);
        flights.retain(|flight| sampling::is_shown(flight.record, share));

        let (mut layers, mut wanted) = (Vec::new(), Vec::new());
        for (index, flight) in flights.iter().enumerate() {
            let Some(kind) = self.info.messages.get(usize::from(flight.kind)) else { continue };
            let MessageId { from, to, .. } = flight.id;
            let track = MessagePath::of(self.layout, from, to);
            let waits_too =
                |other: &&&Flight| other.held && (other.id.from, other.id.to) == (from, to);
            let at = match flight.held {
                true => track.waiting(flights[..index].iter().filter(waits_too).count() as u32),
                false => track.at(progress(flight, self.frame.now.0 as f64)),
            };

            let colour = self.owners.message(from, kind.tone);
            layers.push(Layer::path("flight", message(kind.glyph, colour)).turned(at, track.angle));
            if flights.len() <= captions::CROWD {
                let content = self.frame.labels.substitute(&content(flight.id).unwrap_or_default());
                wanted.push(Caption { at, from, kind: kind.name, content, colour, side: None });
            }
        }

        for (caption, placed) in
            wanted.iter().zip(captions::arrange(self.layout, &wanted, reserved))
        {
            let lines = placed.iter().flat_map(|placed| caption.lines(placed));
            layers.push(Layer::new("caption", lines.map(Element::from).collect()));
        }
        if share > 1 {
            let notice =
                Font::SMALL.write(&sampling::notice(share), point(10.0, 20.0), Colour::Quiet);
            layers.push(Layer::new("sampled", vec![notice.into()]));
        }
        Item::new(Subject::Decoration, layers)
    }
}
