//! The event bus of a choreographed saga: it stores each service's events, and delivers them at least once.
//!
//! A subscriber gets the events of one publisher in order: the next only after it has acknowledged the previous one.
//! An event that is not acknowledged in time is delivered again. The events and the offsets are on disk.

use super::*;

states! {
    /// Whether a delivered event waits for its acknowledgement.
    pub enum State {
        Idle: Quiet at (20, 50);
        Delivering: Leading at (80, 50);
    }
    moves {
        Idle -> Delivering: "event"; Delivering -> Idle: "acknowledged";
    }
}

/// After a crash, the bus redelivers all that was not acknowledged.
pub(super) fn boot(cx: &mut Context) -> State {
    let services = cx.params().services;
    cx.disk.topic.boot(services, services);
    deliver(cx)
}

pub(super) fn on_message(from: NodeId, message: Message, cx: &mut Context) -> State {
    match message {
        // The bus does not deduplicate: an event that is published again is stored again.
        Message::Publish(event) => {
            cx.disk.topic.publish(event.step, event);
            cx.send(from, Message::Published(event));
            if cx.params().subscribers(event).next().is_none() {
                cx.note(format_args!("nobody listens to {}", cx.params().event_name(event)));
            }
        }
        Message::Ack(subscription, offset) => {
            // The timer may belong to a later event, so a duplicate acknowledgement must not cancel it.
            let is_new = cx.disk.topic.acknowledge(subscription, offset + 1);
            if is_new {
                cx.cancel_timer(Timer::Redelivery(subscription));
            }
        }
        // The other messages are for other roles.
        _ => {}
    }
    deliver(cx)
}

pub(super) fn redeliver(subscription: Subscription, cx: &mut Context) -> State {
    cx.disk.topic.expire(subscription, None);
    deliver(cx)
}

/// Sends each service its next event from each publisher.
fn deliver(cx: &mut Context) -> State {
    let params = cx.params();
    for step in 0..params.services {
        while let Some(Delivery { of, offset, message: event }) = cx.disk.topic.deliver(step) {
            if params.subscribers(event).any(|subscriber| subscriber == step) {
                cx.send(params.service(step), Message::Deliver(event, of, offset));
                cx.set_timer(Timer::Redelivery(of), params.redelivery);
            } else {
                // Every service's group reads every partition, so the bus skips the event on the service's behalf.
                cx.disk.topic.acknowledge(of, offset + 1);
            }
        }
    }
    let awaits_ack = cx.disk.topic.progress().iter().any(|(_, progress)| progress.is_hidden);
    if awaits_ack { State::Delivering } else { State::Idle }
}
