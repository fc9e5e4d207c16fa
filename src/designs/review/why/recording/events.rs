//! The way of an event from its broker to the consumers of a block.

use kernel::ids::NodeId;
use kernel::time::Time;
use pattern::telemetry::{Effect, OperationKind, Reason};

use super::{MarkRef, Run};
use crate::why::evidence::Edge;
use crate::why::traces::{Kind, SpanRef, Trace};

/// An event on its way along the edge from a broker to a block.
#[derive(Clone, Copy)]
pub struct Subscription<'a> {
    pub published: MarkRef<'a>,
    pub edge: Edge,
    /// The index of the event among the broker's.
    pub event: u8,
    pub key: u32,
}

/// A broker is done with an event.
#[derive(Clone, Copy)]
pub struct Commit {
    pub at: Time,
    pub is_dead_letter: bool,
}

impl Subscription<'_> {
    pub fn since(self) -> Time {
        self.published.mark.at
    }
}

impl<'a> Run<'a> {
    /// The events of a request that are published by a time, for each block that consumes them.
    pub fn subscriptions(&self, trace: &'a Trace, by: Time) -> Vec<Subscription<'a>> {
        let system = self.system;
        let mut all = Vec::new();
        for published in MarkRef::all(trace).filter(|published| published.mark.at <= by) {
            let Effect::Published { topic, key } = &published.mark.effect else { continue };
            let from = system.block_of(published.mark.node);
            let Some(event) = system.model.blocks[from].operation(topic) else { continue };

            let edges = system.edges().filter(|edge| edge.from == from);
            for edge in edges.filter(|edge| system.consumes(edge.to, from, event)) {
                all.push(Subscription { published, edge, event, key: *key });
            }
        }
        all
    }

    /// The events of all requests that are published by a time.
    pub fn events(&self, by: Time) -> impl Iterator<Item = Subscription<'a>> {
        self.traces.all().flat_map(move |trace| self.subscriptions(trace, by))
    }

    /// The spans in which consumers have processed the events of an edge.
    pub fn consumed(&self, edge: Edge) -> impl Iterator<Item = SpanRef<'a>> {
        self.served(edge.to).filter(move |span| span.kind == Kind::Consumption(edge.from as u8))
    }

    /// The spans in which they have processed one event.
    pub fn consumptions(&self, event: Subscription<'a>) -> impl Iterator<Item = SpanRef<'a>> {
        event.published.trace.refs().filter(move |span| {
            span.kind == Kind::Consumption(event.edge.from as u8)
                && self.block_of(*span) == event.edge.to
                && span.operation.kind() == OperationKind::Event(event.event)
        })
    }

    /// When an event was sent to which consumer.
    pub fn deliveries(&self, event: Subscription<'a>) -> impl Iterator<Item = (Time, NodeId)> {
        event.published.trace.marks.iter().filter_map(move |mark| match mark.effect {
            Effect::Delivered(to)
                if self.system.block_of(to) == event.edge.to
                    && self.system.block_of(mark.node) == event.edge.from =>
            {
                Some((mark.at, to))
            }
            _ => None,
        })
    }

    /// The commit of an event, if there is one by a time.
    pub fn commit(&self, event: Subscription<'a>, by: Time) -> Option<Commit> {
        event.published.trace.marks.iter().find_map(|mark| match mark.effect {
            Effect::Committed { consumer, error }
                if usize::from(consumer) == event.edge.to
                    && self.system.block_of(mark.node) == event.edge.from
                    && (event.since()..=by).contains(&mark.at) =>
            {
                Some(Commit { at: mark.at, is_dead_letter: error.is_some() })
            }
            _ => None,
        })
    }

    /// Whether a consumer has processed or rejected an event by a time.
    pub fn is_processed(&self, event: Subscription<'a>, by: Time) -> bool {
        self.consumptions(event)
            .any(|span| span.end <= by && span.error.is_none_or(Reason::is_final))
    }

    /// Whether no consumer has begun with an event before a time, and its broker still has it.
    pub fn is_waiting(&self, event: Subscription<'a>, at: Time) -> bool {
        self.consumptions(event).all(|span| span.start >= at) && self.commit(event, at).is_none()
    }
}
