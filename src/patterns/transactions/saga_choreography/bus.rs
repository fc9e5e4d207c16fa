//! The event bus: stores the events of each service, and delivers them to those who listen, at least once.

use super::{Message, SagaChoreography, Timer};
use common::context::Context;
use pattern::prelude::*;

states! {
    /// Whether events are with services.
    pub enum State {
        Idle: Quiet at (20, 50);
        Delivering: Leading at (80, 50);
    }
    moves {
        Idle -> Delivering: "event"; Delivering -> Idle: "acknowledged";
    }
}

/// A service publishes an event, or acknowledges one.
pub fn on_message(ctx: &mut Context<SagaChoreography>, from: NodeId, message: Message) -> State {
    match message {
        Message::Publish(event) => {
            ctx.disk.topic.publish(event.step, event);
            ctx.cx.send(from, Message::Published(event));
            let mut steps = 0..ctx.rules.services;
            if !steps.any(|step| ctx.rules.listens(step, event)) {
                ctx.cx.note(format_args!("nobody listens to {}", ctx.rules.event(event)));
            }
        }
        Message::Ack(of, offset) => {
            let new = ctx.disk.topic.acknowledge(of, offset + 1);
            if new {
                ctx.cx.cancel_timer(Timer::Redelivery(of));
            }
        }
        // These are for the other roles.
        _ => {}
    }
    deliver(ctx)
}

/// Delivers the next events to all services that listen to them.
pub fn deliver(ctx: &mut Context<SagaChoreography>) -> State {
    for step in 0..ctx.rules.services {
        while let Some(delivery) = ctx.disk.topic.deliver(step, 1) {
            let (of, offset) = (delivery.of, delivery.offset);
            match delivery.messages[0] {
                event if ctx.rules.listens(step, event) => {
                    ctx.cx.send(ctx.rules.service(step), Message::Deliver(event, of, offset));
                    ctx.cx.set_timer(Timer::Redelivery(of), ctx.rules.redelivery);
                }
                _ => drop(ctx.disk.topic.acknowledge(of, offset + 1)),
            }
        }
    }
    let delivers = ctx.disk.topic.progress().iter().any(|(_, it)| it.hidden > 0);
    if delivers { State::Delivering } else { State::Idle }
}
