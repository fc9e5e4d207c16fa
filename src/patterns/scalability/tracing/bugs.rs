//! Planted bugs, which the properties must catch.

use super::{Message, Node, Timer, TraceContext, Tracing, Work};
use pattern::bugs::{Bug, Mutation, Planted};
use pattern::prelude::*;

const MISSES: &str = "pattern tracing cache_hits=0%\nuntil 20s";

/// The context in a call to the database.
fn query_context(message: &mut Message) -> Option<&mut TraceContext> {
    match message {
        Message::Call { work: Work::Query, context, .. } => context.as_mut(),
        _ => None,
    }
}

impl Planted for Tracing {
    const BUGS: &'static [Bug<Tracing>] = &[
        Bug {
            property: "one-trace",
            what: "The database driver truncates the trace id.",
            scenario: MISSES,
            mutation: Mutation::Alter(|message| {
                if let Some(context) = query_context(message) {
                    context.trace &= 0xffff;
                }
            }),
        },
        Bug {
            property: "one-root",
            what: "The database driver passes on the trace id without the parent.",
            scenario: MISSES,
            mutation: Mutation::Alter(|message| {
                if let Some(context) = query_context(message) {
                    context.parent = None;
                }
            }),
        },
        Bug {
            property: "nested",
            what: "A call that times out counts as a success.",
            scenario: "pattern tracing every=0ms database=2s cache_hits=0%\nat 1s input c0 get\nuntil 5s",
            mutation: Mutation::Timer(|params, node, disk, timer, cx| match timer {
                Timer::Call(job) => {
                    let response = Message::Response { job, hit: true };
                    params.on_message(node, disk, cx.me(), response, cx);
                }
                _ => params.on_timer(node, disk, timer, cx),
            }),
        },
        Bug {
            property: "whole-traces",
            what: "The database driver drops the sampled flag.",
            scenario: MISSES,
            mutation: Mutation::Alter(|message| {
                if let Some(context) = query_context(message) {
                    context.sampled = false;
                }
            }),
        },
        Bug {
            property: "answered",
            what: "A client has no timeout.",
            scenario: "pattern tracing\nat 1s crash g0\nat 2s restart g0\nuntil 10s",
            mutation: Mutation::DiscardTimer(|timer| timer == Timer::Request),
        },
        Bug {
            property: "requests-succeed",
            what: "Services take the third response and all later ones for failures.",
            scenario: MISSES,
            mutation: Mutation::Message(|params, node, disk, (from, message), cx| {
                let message = match (&*node, message) {
                    (Node::Service(_), Message::Response { job: job @ 3.., .. }) => {
                        Message::Failure { job }
                    }
                    _ => message,
                };
                params.on_message(node, disk, from, message, cx);
            }),
        },
    ];
}
