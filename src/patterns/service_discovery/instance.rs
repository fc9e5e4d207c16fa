//! An instance of the service: it answers calls and checks, and tells the registry when it starts and stops.

use super::{Input, Message, THE_REGISTRY, Timer, Turn};
use crate::common::lease::{Lease, watch};
use pattern::prelude::*;

states! {
    /// What an instance is doing.
    pub enum Phase {
        Serving: Good at (15, 30);
        /// Has asked to be taken off the list, and still answers calls.
        Draining: Trying at (50, 80);
        Stopped: Bad at (85, 30);
    }
    moves {
        Serving -> Draining: "stop";
        Draining -> Stopped: "old lists gone";
        Draining -> Serving: "start"; Stopped -> Serving: "start";
    }
}

/// An instance.
#[derive(Clone, Debug, Hash)]
pub struct Instance {
    pub(super) state: Phase,
    /// While it drains: until when somebody may have an old list. That is not known before the registry has
    /// answered.
    drain: Option<Lease<()>>,
}

impl Instance {
    pub(super) fn boot(turn: &mut Turn) -> Instance {
        let instance = Instance { state: Phase::Serving, drain: None };
        turn.disk.number += 1;
        instance.ask_registry(turn);
        instance
    }

    pub(super) fn on_input(&mut self, turn: &mut Turn, input: Input) {
        let state = match (input, self.state) {
            (Input::Stop, Phase::Serving) => Phase::Draining,
            (Input::Start, Phase::Draining | Phase::Stopped) => Phase::Serving,
            _ => return turn.cx.note("does that already"),
        };
        *self = Instance { state, drain: None };
        turn.cx.cancel_timer(Timer::Drain);
        turn.disk.number += 1;
        self.ask_registry(turn);
    }

    pub(super) fn on_message(&mut self, turn: &mut Turn, from: NodeId, message: Message) {
        match message {
            Message::Request(call) if self.state != Phase::Stopped => {
                turn.cx.send(from, Message::Response(call));
            }
            Message::Check(asked) if self.state == Phase::Serving => {
                turn.cx.send(from, Message::Healthy(asked));
                self.expect_check(turn);
            }
            Message::Deregistered(number)
                if self.state == Phase::Draining
                    && self.drain.is_none()
                    && number == turn.disk.number =>
            {
                turn.cx.cancel_timer(Timer::Registration);
                // Half as long again as lists are used, because clocks do not run alike.
                let length = Span(turn.rules.staleness().0 * 3 / 2);
                let length = if turn.rules.drains { length } else { Span::ZERO };
                self.drain = Some(Lease::new((), turn.cx.monotonic(), Some(length)));
                self.stop_if_drained(turn);
            }
            // A stopped instance answers nothing, and the other messages are for other roles or late.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, turn: &mut Turn, timer: Timer) {
        match timer {
            Timer::Drain => self.stop_if_drained(turn),
            Timer::Registration => {
                turn.disk.number += 1;
                self.ask_registry(turn);
            }
            _ => turn.cx.bug("a timer of another role expired"),
        }
    }

    /// Registers, or deregisters, until the registry reacts.
    fn ask_registry(&self, turn: &mut Turn) {
        let number = turn.disk.number;
        if self.state == Phase::Serving {
            turn.cx.send(THE_REGISTRY, Message::Register(number));
            return self.expect_check(turn);
        }
        let id = turn.rules.own_id.then_some(turn.cx.me());
        turn.cx.send(THE_REGISTRY, Message::Deregister(number, id));
        turn.cx.set_timer(Timer::Registration, turn.rules.check_timeout);
    }

    /// If the registry does not check it for two intervals, it has forgotten the instance.
    fn expect_check(&self, turn: &mut Turn) {
        let wait = turn.rules.check_interval * 2 + turn.rules.check_timeout;
        if turn.rules.registers_again {
            turn.cx.set_timer(Timer::Registration, wait);
        } else {
            turn.cx.cancel_timer(Timer::Registration);
        }
    }

    fn stop_if_drained(&mut self, turn: &mut Turn) {
        if watch(&mut self.drain, turn.cx.monotonic(), Timer::Drain, turn.cx) {
            self.state = Phase::Stopped;
        }
    }
}
