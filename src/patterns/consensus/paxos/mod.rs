//! Paxos, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Accepting, Disk, Kind, Message, Node, Proposal, Proposer, Proposing, Timer};

use common::ballot::{self, Ballot};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Paxos>;
type Cluster<'a> = pattern::declare::Cluster<'a, Paxos>;

params! {
    /// The parameters.
    pub struct Paxos {
        /// How many proposers there are. Each wants a different value: `A`, `B`, and so on.
        proposers: u16 = 2, "Proposers", in 1..=5;
        /// How many acceptors there are.
        acceptors: u16 = 5, "Acceptors", in 1..=9;
        /// How much later than the previous one each proposer begins.
        stagger: Duration = ms(100), "Start offset", in Duration::ZERO..=secs(10);
        /// How long a proposer waits for responses from a majority before it retries.
        answer_timeout: Duration = ms(200), "Response timeout", in ms(1)..=secs(60);
        /// After a rejection or a timeout, a proposer waits for a random time up to this.
        back_off: Duration = ms(200), "Maximum back-off", in ms(1)..=secs(60);
    }
    safeguards {
        /// A proposer that ignores what was accepted before gets a second value chosen.
        adopts = "adoption", "Adopting accepted values", breaks "one-value";
        /// If an acceptor reports the highest ballot that it has seen, rather than the one in which it
        /// accepted its value, proposers may adopt a stale value that was never chosen.
        tells_accepted = "accepted-number", "Reporting the accepted ballot", breaks "one-value";
        /// An acceptor that forgets its promise in a crash accepts an older proposal.
        durable_promise = "durable-promise", "Promises on disk", breaks "one-value";
        /// A single acceptor is enough for a proposer.
        majorities = "majority", "Majority quorums", breaks "learned-chosen";
        /// Proposers that retry immediately can pre-empt each other forever.
        backs_off = "random-back-off", "Random back-off", breaks "value-learned";
    }
}

metrics! { enum Metric { Informed = "informed"; } }

inputs! {
    pub enum Input {
        /// Makes a waiting proposer start a new ballot immediately.
        Propose = "propose", for PROPOSER;
        /// Makes a proposer run another ballot, even if it knows the chosen value, to confirm which one that is.
        Learn = "learn", for PROPOSER;
    }
}

roles! {
    PROPOSER = Role { name: "proposer", prefix: "p", diagram: Proposing::DIAGRAM, ..Role::NODE };
    ACCEPTOR = Role {
        name: "acceptor",
        prefix: "a",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Accepting::DIAGRAM,
        ..Role::NODE
    };
}

const INFO: Info = Info {
    id: "paxos",
    name: "Paxos",
    family: "Consensus",
    summary: "Competing proposers agree on a single value: the one that a majority of acceptors accepts in \
              the same ballot.",
    question: "Can two values be chosen?",
    terms: "consensus, quorum, ballot, single decree, Chubby, Spanner, dueling proposers, duelling \
            proposers, livelock, proposal number, prepare, promise, Synod",
    doc: pattern::doc!("doc.md"),
    trial: "pattern paxos proposers=3 acceptors=3 stagger=20ms",
    trials: &[
        (
            "durable-promise",
            "\
pattern paxos proposers=3 acceptors=3 answer_timeout=3s
network latency=50..500ms
at 500ms crash a1
at 510ms restart a1",
        ),
        (
            "random-back-off",
            "pattern paxos proposers=3 acceptors=3 stagger=30ms\nnetwork latency=20ms\nuntil 12s",
        ),
    ],
    miniature: "pattern paxos acceptors=3",
    arrangement: Arrangement::Tiers,
    roles: ROLES,
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// Do proposers get in each other's way? Then acceptors reject most proposals.
        "Proposals per 100 ms": Bars, every ms(100) => {
            "Prepare", Trying, sent Kind::Prepare;
            "Accept", Leading, sent Kind::Accept;
            "Refused", Bad, sent Kind::Refused;
        }
        /// Does everyone know the chosen value? Until then, the others go on proposing.
        "Proposers that know the value": Lines, every ms(100) => {
            "informed", Good, level Metric::Informed;
        }
    },
    ..Info::EMPTY
};

common::entry!(Paxos);

impl Pattern for Paxos {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Ballots,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[Unused::with_one("proposers").params(&["stagger"])];

    fn topology(&self) -> Vec<u16> {
        vec![self.proposers, self.acceptors]
    }
}

impl Paxos {
    fn proposer_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.proposers).map(NodeId)
    }

    fn acceptor_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.proposers..self.proposers + self.acceptors).map(NodeId)
    }

    fn proposer_of(&self, ballot: Ballot) -> NodeId {
        NodeId(ballot::owner(ballot, self.proposers))
    }
}
