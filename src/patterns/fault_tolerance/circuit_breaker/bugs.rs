//! Planted bugs, which the properties must catch.

use super::message::{Answer, Message};
use super::{CircuitBreaker, Disk, Node, Timer};
use common::breaker::{Permit, State};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

/// The circuit opens, a call outlives that, and the circuit closes again.
const OUTAGE: &str = "\
pattern circuit-breaker users=8 timeout=500ms reset=1s
at 1s input d0 slow
at 2.5s input d0 recover
until 20s";

/// Responses are lost for a while, so orders that were executed are queued.
const QUEUED: &str = "\
pattern circuit-breaker timeout=200ms reset=200ms fallback=queued fallback_queue=10
at 1s cut d0>a0
at 2s heal
until 20s";

impl Planted for CircuitBreaker {
    const BUGS: &'static [Bug<CircuitBreaker>] = &[
        Bug {
            property: "open-lets-nothing-pass",
            what: "The circuit half-opens before the reset timeout.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| params.reset = ms(700)),
        },
        Bug {
            property: "probes-limited",
            what: "A half-open circuit lets one probe too many pass.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| params.probes += 1),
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
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Call(1)),
        },
        Bug {
            property: "closes-again",
            what: "The caller measures latency in the wrong unit, so every probe counts as slow.",
            scenario: OUTAGE,
            mutation: Mutation::Params(|params| {
                params.slow_call = Duration(params.slow_call.0 / 1_000)
            }),
        },
        Bug {
            property: "orders-served",
            what: "After a while the caller responds to every order with the fallback.",
            scenario: OUTAGE,
            mutation: Mutation::Reply(|message| match message {
                Message::Request { number: number @ 50.., order: true, .. } => {
                    Some(Message::Response(number, Answer::Fallback))
                }
                _ => None,
            }),
        },
        Bug {
            property: "client-errors-ignored",
            what: "The list of errors to ignore names the wrong type.",
            scenario: "pattern circuit-breaker declined=20%\nuntil 3s",
            mutation: Mutation::Params(|params| params.classification = false),
        },
        Bug {
            property: "failed-probe-reopens",
            what: "An error response to a probe counts as a success.",
            scenario: "pattern circuit-breaker reset=1s\nat 1s input d0 fail\nuntil 4s",
            mutation: Mutation::Message(|params, node, disk, (from, mut message), cx| {
                if let (Message::CallResponse(_, succeeded), Node::Caller(caller)) =
                    (&mut message, &*node)
                {
                    *succeeded |= caller.breaker.last_state() == State::HalfOpen;
                }
                params.on_message(node, disk, from, message, cx);
            }),
        },
        Bug {
            property: "state-reported",
            what: "The metric is set when the caller starts, and never again.",
            scenario: OUTAGE,
            mutation: Mutation::After(|_, node, _, (), _| {
                if let Node::Caller(caller) = node {
                    caller.reported = State::Closed;
                }
            }),
        },
        Bug {
            property: "orders-once",
            what: "The dependency forgets the ids of the orders that it has executed.",
            scenario: QUEUED,
            mutation: Mutation::After(|_, _, disk: &mut Disk, (), _| {
                disk.executed = Default::default()
            }),
        },
        Bug {
            property: "queue-drains",
            what: "The caller adds to its queue, but a replay that succeeds is never removed.",
            scenario: QUEUED,
            mutation: Mutation::Message(|params, node, disk: &mut Disk, (from, message), cx| {
                let before = disk.deferred.clone();
                params.on_message(node, disk, from, message, cx);
                if disk.deferred.done > before.done {
                    disk.deferred = before;
                }
            }),
        },
    ];
}
