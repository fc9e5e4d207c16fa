//! The election in etcd, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Candidate, DeletedFrom, Disk, Electing, Key, Kind, Node, Put, Reply};

use crate::shared::connection::excessive_drift;
use crate::shared::service::Timer;
use common::replicated::Role as ServerRole;
use kernel::action::Action;
use pattern::prelude::*;
use properties::Audit;
use protocol::Message;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, EtcdElection>;
type Cluster<'a> = pattern::declare::Cluster<'a, EtcdElection>;

params! {
    /// The parameters.
    pub struct EtcdElection {
        /// How many processes want to lead.
        candidates: u16 = 3, "Candidates", in 1..=9;
        /// How many servers run etcd. It works as long as a majority of them is connected.
        servers: u16 = 3, "Servers", in 1..=7;
        /// How long a lease lasts without a keep-alive.
        ttl: Duration = secs(3), "Time to live (TTL)", in ms(100)..=secs(60);
        /// How often the leading server sends a heartbeat to the others.
        heartbeat: Duration = ms(200), "Heartbeat", in ms(10)..=secs(2);
        /// How often a candidate renews its lease; with 0ms, after a third of the TTL, like etcd's clients.
        keep_alive: Duration = Duration::ZERO, "Keep-alive interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// Each candidate overwrites the key of the last one.
        compares = "create-revision", "Create revision compared", breaks "one-owner";
        /// A leader that is paused or cut off carries on after its lease has expired, alongside the next one.
        checks_lease = "lease-check", "Lease checked by the leader", breaks "stops-in-time";
        /// If the response to its transaction is lost, a candidate waits for its own key to be deleted.
        knows_own_key = "own-key", "Own key recognised", breaks "leader-found";
        /// If leases are granted only at start-up, nobody can lead once they have expired.
        keeps_alive = "keep-alive", "Lease kept alive", breaks "leader-found";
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
        /// Lets the candidate revoke its lease. It campaigns again after one TTL.
        Resign = "resign", for CANDIDATE;
    }
}

const INFO: Info = Info {
    id: "etcd-election",
    name: "etcd election",
    family: "Leader election and coordination",
    summary: "The candidate that creates a key in etcd is the leader, for as long as its lease lasts.",
    question: "Why is there no leader any more?",
    terms: "lease, TTL, keep-alive, create revision, compare and swap, Kubernetes, Consul, clientv3, leader election, split brain, failover, watch",
    doc: pattern::doc!("doc.md"),
    trial: "pattern etcd-election ttl=800ms heartbeat=40ms",
    miniature: "pattern etcd-election candidates=2 servers=1",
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
    },
    ..Info::EMPTY
};

common::entry!(EtcdElection);

impl Pattern for EtcdElection {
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
        let EtcdElection { ttl, heartbeat, .. } = *self;
        if ttl < heartbeat * 10 {
            return Err(format!("ttl={ttl} is shorter than ten times heartbeat={heartbeat}"));
        }
        Ok(())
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
            Waiting: self.compares;
            Leader -> Campaigning: !self.keeps_alive;
        })
    }
}
