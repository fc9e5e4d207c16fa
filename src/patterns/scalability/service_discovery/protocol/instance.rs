//! An instance of the service: it responds to calls and health checks, registers when it starts, and shuts down
//! gracefully: it deregisters, waits for the confirmation, drains, and only then stops.

use super::*;

states! {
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

#[derive(Clone, Debug, Hash)]
pub struct Instance {
    pub(crate) state: Phase,
    /// While it drains: until when a caller may have a stale list. That is unknown until the registry responds.
    drain: Option<Lease<()>>,
}

impl Instance {
    pub(super) fn boot(cx: &mut Context) -> Instance {
        let instance = Instance { state: Phase::Serving, drain: None };
        instance.tell_registry(cx);
        instance
    }

    pub(super) fn on_input(&mut self, input: Input, cx: &mut Context) {
        let state = match (input, self.state) {
            (Input::Stop, Phase::Serving) => Phase::Draining,
            (Input::Start, Phase::Draining | Phase::Stopped) => Phase::Serving,
            _ => return cx.note("is already in that state"),
        };
        *self = Instance { state, drain: None };
        cx.cancel_timer(Timer::Drain);
        self.tell_registry(cx);
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: Message, cx: &mut Context) {
        match (message, self.state) {
            (Message::Request(call), Phase::Serving | Phase::Draining) => {
                cx.send(from, Message::Response(call))
            }
            (Message::Check(asked), Phase::Serving) => {
                cx.send(from, Message::Healthy(asked));
                expect_check(cx);
            }
            (Message::Deregistered(id), Phase::Draining)
                if id == cx.disk.number && self.drain.is_none() =>
            {
                self.start_drain(cx);
            }
            // A draining instance fails its checks, a stopped one responds to nothing, and a confirmation may be stale.
            _ => {}
        }
    }

    pub(super) fn on_timer(&mut self, timer: Timer, cx: &mut Context) {
        match timer {
            Timer::Drain => self.stop_if_drained(cx),
            Timer::Registration => self.tell_registry(cx),
            _ => cx.bug("a timer of another role expired"),
        }
    }

    /// Registers or deregisters. The timer repeats this until a health check or the confirmation arrives.
    fn tell_registry(&self, cx: &mut Context) {
        cx.disk.number += 1;
        if self.state == Phase::Serving {
            cx.send(THE_REGISTRY, Message::Register(cx.disk.number));
            return expect_check(cx);
        }
        // Without the safeguard it gives the name of the service, under which nothing is registered.
        let id = cx.params().own_id.then_some(cx.me());
        cx.send(THE_REGISTRY, Message::Deregister(cx.disk.number, id));
        cx.set_timer(Timer::Registration, cx.params().check_timeout);
    }

    /// Waits until the copies of the list have expired, and half as long again, because clocks may drift.
    fn start_drain(&mut self, cx: &mut Context) {
        let params = cx.params();
        cx.cancel_timer(Timer::Registration);
        let length =
            if params.drains { Duration(params.staleness().0 * 3 / 2) } else { Duration::ZERO };
        self.drain = Some(Lease::new((), cx.monotonic(), Some(length)));
        self.stop_if_drained(cx);
    }

    fn stop_if_drained(&mut self, cx: &mut Context) {
        let is_over = watch(&mut self.drain, cx.monotonic(), Timer::Drain, cx);
        if is_over {
            self.state = Phase::Stopped;
        }
    }
}

/// The registry does not tell an instance that it has forgotten it. The instance can only notice that the checks stop.
fn expect_check(cx: &mut Context) {
    if cx.params().registers_again {
        cx.set_timer(Timer::Registration, cx.params().registration_period());
    } else {
        cx.cancel_timer(Timer::Registration);
    }
}
