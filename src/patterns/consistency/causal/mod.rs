//! Causal consistency, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use properties::Audit;
pub use protocol::{Kind, Message, Node, State, Timer, Written};

use pattern::prelude::*;
use protocol::Disk;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Causal>;
type Cluster<'a> = pattern::declare::Cluster<'a, Causal>;

params! {
    /// The parameters.
    pub struct Causal {
        /// How many replicas show the comments.
        replicas: u16 = 3, "Replicas", in 2..=6;
        /// How often each replica asks another one for comments that it is missing.
        gossip_every: Duration = ms(500), "Gossip interval", in ms(10)..=secs(60);
        /// How often a user of each replica writes a comment; 0ms turns this off.
        comment_every: Duration = secs(1), "Comment interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A replica that shows each comment as soon as it arrives can show a reply whose parent is still
        /// on its way.
        checks = "dependency-check", "Dependency check", breaks "causal-order";
    }
}

roles! { REPLICA = Role { name: "replica", room: Room::row(4), diagram: State::DIAGRAM, ..Role::NODE }; }

metrics! { enum Metric { Held = "comments held"; } }

inputs! {
    pub enum Input {
        /// A user of this replica writes a new comment.
        Comment = "comment", for REPLICA;
        /// A user replies to the comment that this replica has shown last.
        Reply = "reply", for REPLICA;
    }
}

const INFO: Info = Info {
    id: "causal",
    name: "Causal consistency",
    family: "Consistency and replication",
    summary: "Vector clocks delay a reply until everything that its author had read has been shown.",
    question: "Can a reply appear before its question?",
    terms: "vector clock, happens-before, causal broadcast, comments, COPS, MongoDB, Lamport, out of order, message ordering, reply before question, consistent prefix",
    doc: pattern::doc!("doc.md"),
    trial: "pattern causal comment_every=100ms",
    workload: "comment_every=0ms",
    miniature: "\
pattern causal comment_every=0ms
at 1s input n0 comment
at 1s input n1 reply",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How much has to wait? Comments wait for all that their authors may have read.
        "Buffered comments": Lines, every ms(100) => {
            "buffered", Trying, level Metric::Held;
        }
    },
    ..Info::EMPTY
};

common::entry!(Causal);

impl Pattern for Causal {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        parse: Input::parse,
        figure: figure::Clocks,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.replicas]
    }

    /// State diagrams show each state or transition listed here only if its condition holds.
    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; REPLICA in State {
            Holding: self.checks;
            Unordered: !self.checks;
        })
    }
}
