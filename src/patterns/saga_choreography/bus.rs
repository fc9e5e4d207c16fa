//! The event bus: stores the events of each service, and delivers them to those who listen, at least once.

use super::{Message, SagaChoreography, Timer};
use crate::common::turn::Turn;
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
pub fn on_message(turn: &mut Turn<SagaChoreography>, from: NodeId, message: Message) -> State {
    match message {
        Message::Publish(event) => {
            turn.disk.topic.publish(event.step, event);
            turn.cx.send(from, Message::Published(event));
            let mut steps = 0..turn.rules.services;
            if !steps.any(|step| turn.rules.listens(step, event)) {
                turn.cx.note(format_args!("nobody listens to {}", turn.rules.event(event)));
            }
        }
        Message::Ack(of, offset) => {
            let new = turn.disk.topic.acknowledge(of, offset + 1);
            if new {
                turn.cx.cancel_timer(Timer::Redelivery(of));
            }
        }
        // These are for the other roles.
        _ => {}
    }
    deliver(turn)
}

/// Delivers the next events to all services that listen to them.
pub fn deliver(turn: &mut Turn<SagaChoreography>) -> State {
    for step in 0..turn.rules.services {
        while let Some(delivery) = turn.disk.topic.deliver(step, 1) {
            let (of, offset) = (delivery.of, delivery.offset);
            match delivery.messages[0] {
                event if turn.rules.listens(step, event) => {
                    turn.cx.send(turn.rules.service(step), Message::Deliver(event, of, offset));
                    turn.cx.set_timer(Timer::Redelivery(of), turn.rules.redelivery);
                }
                _ => drop(turn.disk.topic.acknowledge(of, offset + 1)),
            }
        }
    }
    let delivers = turn.disk.topic.progress().iter().any(|(_, it)| it.hidden > 0);
    if delivers { State::Delivering } else { State::Idle }
}
