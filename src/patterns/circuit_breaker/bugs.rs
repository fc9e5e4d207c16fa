//! Planted bugs, which the properties must catch.

use super::message::{Answer, Message};
use super::{CircuitBreaker, Node, Timer};
use crate::common::breaker::Permit;
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The circuit opens, a call outlives that, and the circuit closes again.
const OUTAGE: &str = "\
pattern circuit-breaker users=8 timeout=500ms reset=1s
at 1s input d0 slow
at 2.5s input d0 recover
until 20s";

impl Planted for CircuitBreaker {
    const BUGS: &'static [Bug<CircuitBreaker>] = &[
        Bug {
            property: "open-lets-nothing-pass",
            what: "The circuit half-opens before the reset timeout.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|it| it.reset = ms(700)),
        },
        Bug {
            property: "probes-limited",
            what: "A half-open circuit lets one probe too many pass.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|it| it.probes += 1),
        },
        Bug {
            property: "generations-apart",
            what: "The caller looks up the generation when a call ends, not when it begins.",
            scenario: "\
pattern circuit-breaker users=10 timeout=500ms reset=1ms
at 1s input d0 slow
until 3s",
            mutation: Mutation::After(|_, node, _, (), _| {
                let Node::Caller(caller) = node else { return };
                let generation = caller.breaker.generation();
                for call in caller.pool.jobs_mut().filter_map(|job| job.call.as_mut()) {
                    call.permit = Some(Permit { generation });
                }
            }),
        },
        Bug {
            property: "calls-end",
            what: "One call has no timeout, while others come and go.",
            scenario: "\
pattern circuit-breaker timeout=500ms reset=1s
at 0s cut d0>a0
at 1s heal
until 5s",
            mutation: Mutation::Timer(|it, node, disk, timer, cx| {
                if timer != Timer::Call(1) {
                    it.on_timer(node, disk, timer, cx);
                }
            }),
        },
        Bug {
            property: "closes-again",
            what: "The caller measures latency in the wrong unit, so every probe counts as slow.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|it| it.slow_call = Duration(it.slow_call.0 / 1_000)),
        },
        Bug {
            property: "orders-served",
            what: "After a while the caller responds to every order with the fallback.",
            scenario: OUTAGE,
            mutation: Mutation::Message(|it, node, disk, (from, message), cx| match message {
                Message::Request { number: number @ 50.., order: true, .. } => {
                    cx.send(from, Message::Response(number, Answer::Fallback));
                }
                _ => it.on_message(node, disk, from, message, cx),
            }),
        },
    ];
}
