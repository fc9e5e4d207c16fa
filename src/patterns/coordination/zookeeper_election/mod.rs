//! The ZooKeeper election, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Candidate, Create, Disk, Electing, Kind, Node, Question, Reply, Znodes};

use crate::shared::connection::excessive_drift;
use crate::shared::service::{SessionConfig, Timer};
use common::replicated::Role as ServerRole;
use kernel::action::Action;
use pattern::prelude::*;
use properties::Audit;
use protocol::Message;

type Params = ZookeeperElection;
type Context<'a, 'w> = pattern::context::Context<'a, 'w, ZookeeperElection>;
type Cluster<'a> = pattern::declare::Cluster<'a, ZookeeperElection>;

params! {
    /// The parameters.
    pub struct ZookeeperElection {
        /// How many processes want to lead.
        candidates: u16 = 3, "Candidates", in 1..=9;
        /// How many servers run ZooKeeper. It works as long as a majority of them is connected.
        servers: u16 = 3, "Servers", in 1..=7;
        /// How long ZooKeeper keeps the znode of a candidate that it does not hear from.
        session_timeout: Duration = secs(3), "Session timeout", in ms(100)..=secs(120);
        /// How often the leading server sends a heartbeat to the others.
        tick: Duration = ms(200), "Tick", in ms(10)..=secs(3);
    }
    safeguards {
        /// If all candidates watch the leader's znode, each change of the leader wakes all of them.
        watches_predecessor = "watch-predecessor", "Watch the predecessor", breaks "one-notified";
        /// A candidate's predecessor can be deleted while a lower znode still leads.
        looks_again = "look-again", "Recheck after a watch", breaks "lowest-leads";
    }
}

metrics! { enum Metric { Leaders = "leaders"; } }

roles! {
    SERVER = Role {
        name: "server",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: ServerRole::DIAGRAM,
        ..Role::NODE
    };
    CANDIDATE = Role { name: "candidate", prefix: "c", diagram: Electing::DIAGRAM, ..Role::NODE };
}

inputs! {
    pub enum Input {
        /// Lets the candidate close its session. It opens another after one session timeout.
        Leave = "leave", for CANDIDATE;
    }
}

const INFO: Info = Info {
    id: "zookeeper-election",
    name: "ZooKeeper election",
    family: "Leader election and coordination",
    summary: "The candidate with the lowest znode is the leader, and each of the others watches its predecessor.",
    question: "Can a candidate jump the queue?",
    terms: "ephemeral sequential node, watch, herd effect, session expired, Curator, LeaderLatch, Zab, znode, thundering herd, leader election, failover",
    doc: pattern::doc!("doc.md"),
    trial: "pattern zookeeper-election session_timeout=800ms tick=40ms",
    miniature: "pattern zookeeper-election candidates=2 servers=1",
    arrangement: Arrangement::Tiers,
    links: &[(SERVER, SERVER), (CANDIDATE, SERVER)],
    roles: ROLES,
    leading: &[(CANDIDATE, Electing::Leader as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// Is there one leader? None is an outage, and two may do the same work twice.
        "Candidates that believe they are the leader": Lines, every ms(100) => {
            "leaders", Leading, level Metric::Leaders;
        }
        /// How many candidates does a change wake? More than one is a herd.
        "Watches fired per 100 ms": Bars, every ms(100) => {
            "notified", Bad, sent Kind::Deleted;
        }
    },
    ..Info::EMPTY
};

common::entry!(ZookeeperElection);

impl Pattern for ZookeeperElection {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Election,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
    }

    fn validate(&self) -> Result<(), String> {
        let ZookeeperElection { session_timeout, tick, .. } = *self;
        if session_timeout >= tick * 10 {
            return Ok(());
        }
        Err(format!("session_timeout={session_timeout} is shorter than ten times tick={tick}"))
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        excessive_drift(fault)
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.servers, self.candidates]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        // A single server elects itself when it boots, and never steps down.
        only_if!(role, edge; SERVER in ServerRole {
            Follower: self.servers > 1;
        } CANDIDATE in Electing {
            Watching -> Looking: self.looks_again;
            Watching -> Leader: !self.looks_again;
        })
    }
}

impl ZookeeperElection {
    fn sessions(&self) -> SessionConfig {
        let ZookeeperElection { servers, tick, session_timeout, .. } = *self;
        SessionConfig { servers, heartbeat: tick, length: session_timeout }
    }
}
