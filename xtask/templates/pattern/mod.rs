//! Skeleton: its parameters and other declarations. The algorithm is in `protocol.rs`.
//!
//! `cargo xtask new-pattern` has written this folder as a start. It runs, and has a safety property
//! with its safeguard, a progress property, a planted bug for each, a figure, three stories and a golden run.
//! Replace it piece by piece, and keep it running. `src/patterns/coordination/bully` is a complete example.

#[cfg(any(test, feature = "planted-bugs"))]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

use pattern::prelude::*;
use properties::Audit;
use protocol::{Disk, Kind, Message, Node, Receiving, Sending, Timer};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Skeleton>;

params! {
    /// The parameters that a scenario can set. The doc comment of each is its help text.
    pub struct Skeleton {
        /// How often the sender has a new message; with 0ms, only on request.
        every: Duration = ms(400), "A message every", in Duration::ZERO..=secs(60);
        /// How long the sender waits for an acknowledgement before it sends again.
        retry_timeout: Duration = ms(150), "Retry timeout", in ms(5)..=secs(60);
    }
    safeguards {
        /// A receiver that does not remember accepted messages accepts repeated ones again.
        deduplication = "deduplication", "Deduplication", breaks "taken-once";
    }
}

metrics! { enum Metric { Taken = "messages taken"; } }

roles! {
    SENDER = Role { name: "sender", prefix: "s", diagram: Sending::DIAGRAM, ..Role::NODE };
    RECEIVER = Role { name: "receiver", prefix: "r", diagram: Receiving::DIAGRAM, ..Role::NODE };
}

/// Nodes are numbered in the order of their roles.
const THE_SENDER: NodeId = NodeId(0);
const THE_RECEIVER: NodeId = NodeId(1);

inputs! {
    pub enum Input {
        /// Sends a message now, unless the last one is not acknowledged yet.
        Send = "send", for SENDER;
    }
}

const INFO: Info = Info {
    id: "skeleton",
    name: "Skeleton",
    family: "Idempotency and delivery",
    summary: "A sender repeats each message until it is acknowledged, and the receiver accepts it once.",
    question: "Can a message get lost?",
    terms: "at least once, acknowledgement, retransmission",
    doc: pattern::doc!("doc.md"),
    trial: "pattern skeleton every=100ms",
    workload: "every=0ms",
    miniature: "pattern skeleton every=0ms\nat 1s input s0 send\nat 1s input s0 send",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How often is a message sent until it is acknowledged? Without faults, once.
        "Messages per 500 ms": Bars, every ms(500) => {
            "sent", Leading, sent Kind::Data;
            "taken", Good, count Metric::Taken;
        }
    },
    ..Info::EMPTY
};

impl Pattern for Skeleton {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        figure: figure::Deliveries,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 1]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        Input::parse(text)
    }
}
