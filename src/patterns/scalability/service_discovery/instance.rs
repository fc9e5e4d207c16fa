//! An instance of the service: it answers calls and checks, and tells the registry when it starts and stops.

use super::{Context, Input, Message, THE_REGISTRY, Timer};
use common::lease::{Lease, watch};
use pattern::prelude::*;

states! {
    /// What an instance is doing.
    pub enum Phase {
        Serving: Good at (15, 30);
        /// Has asked to be taken off the list, and still serves calls.
        Draining: Trying at (50, 80);
        Stopped: Bad at (85, 30);
    }
    moves {
        Serving -> Draining: "stop";
        Draining -> Stopped: "drained";
        Draining -> Serving: "start"; Stopped -> Serving: "start";
    }
}

/// An instance.
#[derive(Clone, Debug, Hash)]
pub struct Instance {
    pub(super) state: Phase,
    /// While it drains: until when a caller may have a stale list. That is unknown until the registry responds.
    drain: Option<Lease<()>>,
}

impl Instance {
    pub(super) fn boot(ctx: &mut Context) -> Instance {
        let instance = Instance { state: Phase::Serving, drain: None };
        ctx.disk.number += 1;
        instance.ask_registry(ctx);
        instance
    }

    pub(super) fn on_input(&mut self, ctx: &mut Context, input: Input) {
        let state = match (input, self.state) {
            (Input::Stop, Phase::Serving) => Phase::Draining,
            (Input::Start, Phase::Draining | Phase::Stopped) => Phase::Serving,
            _ => return ctx.cx.note("is already in that state"),
        };
        *self = Instance { state, drain: None };
        ctx.cx.cancel_timer(Timer::Drain);
        ctx.disk.number += 1;
        self.ask_registry(ctx);
    }

    pub(super) fn on_message(&mut self, ctx: &mut Context, from: NodeId, message: Message) {
        match message {
            Message::Request(call) if self.state != Phase::Stopped => {
                ctx.cx.send(from, Message::Response(call));
            }
            Message::Check(asked) if self.state == Phase::Serving => {
                ctx.cx.send(from, Message::Healthy(asked));
                self.expect_check(ctx);
            }
            Message::Deregistered(id)
                if self.state == Phase::Draining
                    && self.drain.is_none()
                    && id == ctx.disk.number =>
            {
                ctx.cx.cancel_timer(Timer::Registration);
                // Half as long again as lists are used, because clocks do not run alike.
                let length = Duration(ctx.rules.staleness().0 * 3 / 2);
                let length = if ctx.rules.drains { length } else { Duration::ZERO };
                self.drain = Some(Lease::new((), ctx.cx.monotonic(), Some(length)));
                self.stop_if_drained(ctx);
            }
            // A stopped instance answers nothing, and the other messages are for other roles or late.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, ctx: &mut Context, timer: Timer) {
        match timer {
            Timer::Drain => self.stop_if_drained(ctx),
            Timer::Registration => {
                ctx.disk.number += 1;
                self.ask_registry(ctx);
            }
            _ => ctx.cx.bug("a timer of another role expired"),
        }
    }

    pub(super) fn view(&self) -> NodeView {
        let fact = if self.state == Phase::Stopped { "takes no calls" } else { "takes calls" };
        common::facts::or(NodeView::default(), fact)
    }

    /// Registers, or deregisters, until the registry reacts.
    fn ask_registry(&self, ctx: &mut Context) {
        let request_id = ctx.disk.number;
        if self.state == Phase::Serving {
            ctx.cx.send(THE_REGISTRY, Message::Register(request_id));
            return self.expect_check(ctx);
        }
        let id = ctx.rules.own_id.then_some(ctx.cx.me());
        ctx.cx.send(THE_REGISTRY, Message::Deregister(request_id, id));
        ctx.cx.set_timer(Timer::Registration, ctx.rules.check_timeout);
    }

    /// If the registry does not check it for two intervals, it has forgotten the instance.
    fn expect_check(&self, ctx: &mut Context) {
        let wait = ctx.rules.check_interval * 2 + ctx.rules.check_timeout;
        if ctx.rules.registers_again {
            ctx.cx.set_timer(Timer::Registration, wait);
        } else {
            ctx.cx.cancel_timer(Timer::Registration);
        }
    }

    fn stop_if_drained(&mut self, ctx: &mut Context) {
        if watch(&mut self.drain, ctx.cx.monotonic(), Timer::Drain, ctx.cx) {
            self.state = Phase::Stopped;
        }
    }
}
