//! A consumer in the outbox pattern: it applies an effect for each event, such as reserving stock.
//!
//! In the same transaction it adds the event to its **inbox**, by which it recognises a duplicate. So events are
//! delivered at least once, but take effect exactly once.

use super::*;

states! {
    pub enum State {
        Waiting: Quiet at (25, 50);
        Processing: Leading at (75, 50);
    }
    moves {
        Waiting -> Processing: "delivery";
        Processing -> Waiting: "effect";
    }
}

/// What a consumer has on its disk.
#[derive(Clone, Debug, Default, Hash)]
pub struct Inbox {
    /// The events that it has applied, by [`Change::id`].
    pub(crate) seen: VecMap<u32, Event>,
    /// The effects, in the order in which they took place.
    pub(crate) effects: Vec<Change>,
}

impl Inbox {
    /// Whether the consumer has applied a change.
    pub fn has(&self, change: Change) -> bool {
        self.seen.get(&change.id()).is_some()
    }
}

/// The volatile state of a consumer.
#[derive(Clone, Debug, Default, Hash)]
pub struct Consumer {
    pub(crate) batch: Option<Batch>,
    /// For tracing: the span of the batch.
    span: SpanContext,
}

/// The events that a consumer is processing, and the offset of the first one.
#[derive(Clone, Debug, Hash)]
pub(crate) struct Batch {
    pub(crate) offset: u32,
    pub(crate) events: Vec<Event>,
}

impl Consumer {
    /// A busy consumer ignores a delivery. The broker repeats it, unless it is acknowledged by then.
    pub(super) fn on_message(&mut self, message: Message, cx: &mut Context) {
        if let Message::Deliver { offset, events } = message
            && let Some(first) = events.first()
            && self.batch.is_none()
        {
            self.span = first.span.open(cx, "take effect");
            self.batch = Some(Batch { offset, events });
            cx.set_timer(Timer::Processing, cx.params().processing);
        }
    }

    /// The processing time is over. The acknowledgement comes after the effects, so that a crash loses no event.
    pub(super) fn finish(&mut self, cx: &mut Context) {
        let Some(Batch { offset, events }) = self.batch.take() else {
            return cx.bug("no batch is being processed");
        };
        for event in &events {
            apply(*event, cx);
        }
        self.span.close(cx, Tone::Good);
        cx.send(cx.params().broker(), Message::Ack(offset + events.len() as u32));
    }
}

fn apply(event: Event, cx: &mut Context) {
    let change = event.change;
    // Without the safeguard, an event that was published or delivered twice takes effect twice.
    if cx.params().consumer_dedup && cx.disk.inbox.has(change) {
        cx.measure(Metric::Absorbed, 1);
        return cx.note(format_args!("knows {change} already"));
    }
    cx.disk.inbox.seen.insert(change.id(), event);
    cx.disk.inbox.effects.push(change);

    let delay_ms = cx.now().since(event.at).0 / 1_000;
    cx.measure(Metric::Delay, delay_ms as u32);
    cx.note(format_args!("takes note: {change}"));
}
