//! The token ring's parameters and other declarations. The algorithm is in `protocol.rs`.
//!
//! This folder uses nothing but `faultline::prelude`, so that the page can be built with it too.

mod properties;
pub mod protocol;
mod view;

use faultline::prelude::*;
use protocol::{Disk, Kind, Message, Phase, Timer};

type Context<'a, 'w> = faultline::prelude::Context<'a, 'w, TokenRing>;
type Node = Phase;
/// The checks need to remember nothing.
type Audit = ();

params! {
    /// The parameters that a scenario can set. The doc comment of each is its help text.
    pub struct TokenRing {
        /// How many processes form the ring.
        nodes: u16 = 3, "Nodes", in 2..=9;
        /// How long a node stays in its critical section.
        hold: Duration = ms(200), "Hold time", in ms(10)..=secs(10);
        /// How long a node waits for an acknowledgement before it sends the token again.
        retry_timeout: Duration = ms(150), "Retry timeout", in ms(10)..=secs(10);
    }
    safeguards {
        /// Without sequence numbers, a retransmitted token becomes a second token.
        sequence_numbers = "sequence-numbers", "Sequence numbers", breaks "mutual-exclusion";
    }
}

roles! {
    NODE = Role { name: "node", prefix: "n", diagram: Phase::DIAGRAM, ..Role::NODE };
}

const INFO: Info = Info {
    id: "token-ring",
    name: "Token ring",
    family: "Leader election and coordination",
    summary: "One token circulates in a ring, and only its holder may enter the critical section.",
    question: "Can a lost message make two tokens?",
    terms: "mutual exclusion, retransmission, sequence number",
    doc: include_str!("doc.md"),
    // What `search token-ring` and `explore token-ring` start from.
    trial: "pattern token-ring",
    miniature: "pattern token-ring nodes=2",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    ..Info::EMPTY
};

impl Pattern for TokenRing {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        state: view::state,
        view: view::node,
        describe: view::message,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.nodes]
    }
}
