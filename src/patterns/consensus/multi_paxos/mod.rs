//! Multi-Paxos, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Command, Disk, Kind, Message, Node, Proposal, Slot, Timer, client, server};

use common::ballot::{self, Ballot};
use common::client::parse_call;
use kernel::history::{Call, Key};
use pattern::prelude::*;
use properties::Audit;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, MultiPaxos>;
type Cluster<'a> = pattern::declare::Cluster<'a, MultiPaxos>;

params! {
    /// The parameters.
    pub struct MultiPaxos {
        /// How many servers share the log; a majority of them has to be up.
        servers: u16 = 3, "Servers", in 3..=9;
        /// How many clients send commands.
        clients: u16 = 2, "Clients", in 0..=4;
        /// How long a server waits to hear from a leader before it starts phase 1; picked at random from
        /// this range each time.
        leader_timeout: (Duration, Duration) = (ms(150), ms(300)), "Leader timeout", in ms(5)..=secs(60);
        /// How often the leader sends heartbeats, and resends lost proposals.
        heartbeat: Duration = ms(50), "Heartbeat", in ms(1)..=secs(60);
        /// How often each client sends a command by itself; with 0ms, never.
        request_every: Duration = ms(400), "Command interval", in Duration::ZERO..=secs(60);
        /// How long a client waits for a response before it tries another server.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
    }
    safeguards {
        /// A new leader that ignores what was accepted before puts another command into a slot that
        /// is decided.
        adopts = "adoption", "Adopting accepted commands", breaks "one-command";
        /// A server that forgets its promise in a crash accepts proposals of an older leader.
        durable_promise = "durable-promise", "Promises on disk", breaks "one-command";
        /// A leader that decides a command before a majority has accepted it may be the only one to have
        /// it. The next leader decides another command for the same slot.
        majorities = "majority", "Majority quorums", breaks "one-command";
        /// An empty slot that no leader fills keeps all later commands from being executed.
        fills_gaps = "no-ops", "No-ops for empty slots", breaks "commands-answered";
    }
}

roles! {
    SERVER = Role { name: "server", room: Room::row(4), diagram: server::State::DIAGRAM, ..Role::NODE };
    CLIENT = Role { diagram: client::State::DIAGRAM, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Sets a key.
        Put(Key, u32) = "put x=1", for CLIENT;
        /// Reads the value of a key.
        Get(Key) = "get x", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "multi-paxos",
    name: "Multi-Paxos",
    family: "Consensus",
    summary: "One leader decides the commands of a replicated log, each with one round trip.",
    question: "How does a new leader learn what was chosen?",
    terms: "consensus, replicated log, state machine, stable leader, ballot, no-op, Chubby, Spanner, log \
            gap, hole, state machine replication, partial connectivity",
    doc: pattern::doc!("doc.md"),
    trial: "pattern multi-paxos request_every=60ms",
    trials: &[
        (
            "durable-promise",
            "\
pattern multi-paxos request_every=30ms
network latency=20ms
at 200ms cut n0-n1
at 210ms fire n1 leader-timeout
at 235ms crash n2
at 240ms restart n2
until 3s",
        ),
        (
            "no-ops",
            "\
pattern multi-paxos clients=4 request_every=60ms
network latency=20ms
at 6.3s cut n0>n1 n0>n2
at 6.33s heal
at 6.35s crash n0
at 6.4s fire n1 leader-timeout
at 6.6s restart n0
until 12s",
        ),
    ],
    workload: "request_every=0ms",
    miniature: "\
pattern multi-paxos request_every=0ms
at 1s input c0 put x=1
at 1s input c1 put x=2",
    roles: ROLES,
    leading: &[(SERVER, server::State::Leading as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    charts: charts! {
        /// Does one server lead? Then there are no Prepare messages, and no rejections.
        "Messages per 100 ms": Bars, every ms(100) => {
            "Prepare", Trying, sent Kind::Prepare;
            "Accept", Leading, sent Kind::Accept;
            "Refused", Bad, sent Kind::Refused;
        }
    },
    ..Info::EMPTY
};

common::entry!(MultiPaxos);

impl Pattern for MultiPaxos {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::ALL,
        input: Input,
        figure: figure::Slots,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] = &[Unused::with_zero("clients").params(&["request_every"])];

    fn topology(&self) -> Vec<u16> {
        vec![self.servers, self.clients]
    }

    fn parse_input(&self, text: &str) -> Result<Input, String> {
        match parse_call(text) {
            Some(Call::Write(key, value)) => Ok(Input::Put(key, value)),
            Some(Call::Read(key)) => Ok(Input::Get(key)),
            _ => Err(Input::unknown(text)),
        }
    }
}

impl MultiPaxos {
    fn leader_of(&self, ballot: Ballot) -> NodeId {
        NodeId(ballot::owner(ballot, self.servers))
    }
}
