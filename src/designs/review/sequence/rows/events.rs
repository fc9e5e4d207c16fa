//! The rows of an event: its deliveries, and what its broker hears of each.

use kernel::ids::NodeId;
use kernel::prose::duration;
use kernel::time::{Duration, Time};
use language::step_fault::operation_name;
use pattern::figure::Hue;
use pattern::figure::sequence::{Place, Shape};
use pattern::telemetry::Effect;

use super::{CALL, NOTABLE, RESPONSE, Teller, error};
use crate::sequence::offers;
use crate::why::traces::{Kind, Mark, SpanRef, Trace};

impl Teller<'_> {
    pub(super) fn consumption(&mut self, span: SpanRef) {
        let (system, trace) = (&self.found.system, span.trace);
        let (broker, block) =
            (system.block_of_role(span.operation.block()), system.block_of(span.node));
        let mut earlier = trace
            .marks
            .iter()
            .filter(|mark| mark.at <= span.start && system.block_of(mark.node) == broker);
        let published =
            earlier.clone().rfind(|mark| matches!(mark.effect, Effect::Published { .. }));
        let sender =
            earlier.rfind(|mark| mark.effect == Effect::Delivered(span.node)).or(published);
        let Some(sender) = sender.map(|mark| mark.node) else { return self.work(span) };

        let is_alike = |other: &SpanRef| {
            other.kind == span.kind
                && other.operation == span.operation
                && system.block_of(other.node) == block
        };
        let name =
            operation_name(&system.model.blocks[broker], span.operation.kind()).unwrap_or_default();
        // A request can publish several events on one topic, and each has a first delivery.
        let is_event = |mark: &&Mark| {
            system.block_of(mark.node) == broker
                && matches!(&mark.effect, Effect::Published { topic, .. } if topic == name)
        };
        let is_repeat = |delivery: &SpanRef| {
            let events =
                trace.marks.iter().filter(is_event).filter(|mark| mark.at <= delivery.start);
            trace.refs().take(delivery.index).filter(is_alike).count() >= events.count().max(1)
        };
        let is_again = is_repeat(&span);
        let (text, hue) = if is_again {
            (format!("deliver {name} again"), Hue::Leading)
        } else {
            (format!("deliver {name}"), Hue::Quiet)
        };
        let waited = published.map_or(Duration::ZERO, |mark| span.start.since(mark.at));

        let faults = offers::of_delivery(system, span);
        let row = self.push(span.start, CALL, [sender, span.node], text, hue);
        (row.place, row.faults) =
            (system.architecture.edge_between(broker, block).map(Place::Edge), faults);
        if waited >= NOTABLE * 2 {
            row.detail = format!(" ({} later)", duration(waited));
        }
        row.is_routine = !is_again && row.detail.is_empty() && span.error.is_none();
        self.work(span);

        let has_crashed = |at| self.has_crashed(span.node, at);
        // The fault of a call that it makes at once has that call's span.
        let strikes_ack = |mark: &Mark| {
            mark.effect == Effect::Struck
                && (mark.node, mark.at, mark.span) == (span.node, span.start, None)
        };
        let next = trace.refs().skip(span.index + 1).find(is_alike).filter(is_repeat);
        let next = next.map_or(Time::NEVER, |next| next.start);
        let is_acknowledged = trace.marks.iter().any(|mark| (span.end..next).contains(&mark.at)
            && matches!(mark.effect, Effect::Committed { consumer, .. } if usize::from(consumer) == block));
        match span.error {
            _ if has_crashed(span.end) && next == Time::NEVER => {}
            _ if has_crashed(span.end) => _ = self.note(next, sender, "has got no ack", Hue::Bad),
            Some(reason) if !reason.is_final() => {
                self.push(span.end, RESPONSE, [span.node, sender], error(reason), Hue::Bad);
            }
            _ if span.end == Time::NEVER || is_acknowledged => {}
            _ if trace.marks.iter().any(strikes_ack) => {
                self.push(
                    span.end,
                    Shape::Response { is_lost: true },
                    [span.node, sender],
                    "ack, lost".into(),
                    Hue::Bad,
                );
            }
            _ if next != Time::NEVER => {
                self.note(span.end.min(next), sender, "gets no ack in time", Hue::Bad);
            }
            _ => {}
        }
    }

    /// A delivery after which its consumer has not begun with the event.
    pub(super) fn lost_delivery(&mut self, trace: &Trace, mark: &Mark, consumer: NodeId) {
        let system = &self.found.system;
        let is_next = |other: &&Mark| {
            other.at > mark.at
                && matches!(other.effect, Effect::Delivered(to) if system.block_of(to) == system.block_of(consumer))
        };
        let Some(next) = trace.marks.iter().find(is_next) else { return };
        let is_begun = trace.refs().any(|span| {
            matches!(span.kind, Kind::Consumption(_))
                && span.node == consumer
                && (mark.at..=next.at).contains(&span.start)
        });
        if !is_begun && self.line(consumer).is_some() {
            self.push(
                mark.at,
                Shape::Call { is_lost: true },
                [mark.node, consumer],
                "delivery, never begun".into(),
                Hue::Bad,
            );
        }
    }

    pub(super) fn acknowledgement(
        &mut self,
        trace: &Trace,
        mark: &Mark,
        consumer: u8,
        error: Option<&str>,
    ) {
        let is_consumer = |span: &SpanRef| {
            matches!(span.kind, Kind::Consumption(_))
                && self.found.system.block_of(span.node) == usize::from(consumer)
        };
        match trace.refs().find(is_consumer) {
            _ if error.is_some() => {
                self.note(mark.at, mark.node, "gives up: dead letter", Hue::Bad);
            }
            Some(span) if mark.at <= span.start => {
                self.note(
                    mark.at,
                    mark.node,
                    "counts it as acked before it is processed",
                    Hue::Trying,
                );
            }
            Some(span) => {
                self.push(mark.at, RESPONSE, [span.node, mark.node], "ack".into(), Hue::Quiet)
                    .is_routine = true
            }
            None => {}
        }
    }
}
