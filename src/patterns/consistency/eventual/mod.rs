//! Eventual consistency, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use properties::Audit;
pub use protocol::{Change, Disk, Kind, Message, Node, Timer};

use crate::shared::gossip::State;
use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Eventual>;
type Cluster<'a> = pattern::declare::Cluster<'a, Eventual>;

params! {
    /// The parameters.
    pub struct Eventual {
        /// How many replicas have the post.
        replicas: u16 = 3, "Replicas", in 2..=6;
        /// How often each replica asks another one for writes that it is missing.
        gossip_every: Duration = ms(500), "Gossip interval", in ms(10)..=secs(60);
        /// How often a user of each replica likes the post or changes its title; 0ms turns this off.
        write_every: Duration = secs(1), "Write interval", in Duration::ZERO..=secs(60);
        /// How long after storing a write a replica sends it to the others. If it crashes in between, it never does.
        publish_delay: Duration = Duration::ZERO, "Publish delay", in Duration::ZERO..=secs(1);
    }
    safeguards {
        /// An operation that was lost on the way never reaches the other replicas, so they never converge.
        anti_entropy = "anti-entropy", "Anti-entropy", breaks "converges";
        /// A like that is delivered twice counts twice.
        deduplicates = "deduplication", "Deduplication", breaks "counts-once";
    }
}

roles! { REPLICA = Role { name: "replica", diagram: State::DIAGRAM, ..Role::NODE }; }

metrics! { enum Metric { Ahead = "replicas ahead"; } }

inputs! {
    pub enum Input {
        /// A user of this replica likes the post.
        Like = "like", for REPLICA;
        /// A user of this replica changes the title, which is one letter.
        Title(char) = "title A", for REPLICA;
    }
}

const INFO: Info = Info {
    id: "eventual",
    name: "Eventual consistency",
    family: "Consistency and replication",
    summary: "Replicas accept writes without coordination, and converge once every write has reached all of them.",
    question: "When do replicas agree again?",
    terms: "anti-entropy, gossip, last writer wins, LWW, likes, counter, Cassandra, DNS, multi-leader, clock skew, last write wins, convergence, replicas diverge, replication lag, lost write, dual write",
    doc: pattern::doc!("doc.md"),
    trial: "pattern eventual write_every=200ms",
    trials: &[
        // The next change of the same replica would hide that one was lost.
        (
            "anti-entropy",
            "pattern eventual write_every=0ms\nat 1s input n0 like\nat 2s input n1 like",
        ),
    ],
    workload: "write_every=0ms",
    miniature: "\
pattern eventual replicas=2 write_every=0ms
at 1s input n0 like
at 1s input n1 title A",
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// How long do replicas differ? Each change makes its replica ahead of the others for a while.
        "Replicas with unconfirmed changes": Lines, every ms(100) => {
            "ahead", Trying, level Metric::Ahead;
        }
    },
    ..Info::EMPTY
};

common::entry!(Eventual);

impl Pattern for Eventual {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Spreading,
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

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match text.strip_prefix("title ").map(str::as_bytes) {
            Some([letter]) if letter.is_ascii_uppercase() => Ok(Input::Title(char::from(*letter))),
            None if text == "like" => Ok(Input::Like),
            _ => Err(Input::unknown(text)),
        }
    }
}
