//! Redlock, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use protocol::{Keeping, Kind, Message, Node, Stage, Timer, Working};

use kernel::action::{Action, Timed};
use pattern::prelude::*;
use properties::Audit;
use protocol::Disk;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Redlock>;
type Cluster<'a> = pattern::declare::Cluster<'a, Redlock>;

params! {
    /// The parameters.
    pub struct Redlock {
        /// How many independent masters keep the key.
        masters: u16 = 5, "Masters", in 1..=9;
        /// How many clients want the lock.
        clients: u16 = 2, "Clients", in 1..=5;
        /// How long a master keeps a key that is not deleted.
        ttl: Duration = secs(2), "Time to live (TTL)", in ms(10)..=secs(600);
        /// How far clocks may drift apart, as a share of the TTL.
        drift: Ppm = percent(1), "Clock drift factor";
        /// The clock by which a master expires its key.
        clock: Clock = Clock::Wall, "Clock for expiry";
        /// How long a client waits for responses before it abandons an attempt.
        answer_timeout: Duration = ms(100), "Response timeout", in ms(1)..=secs(60);
        /// How long a client waits after a failed attempt. It is random, so that clients do not collide again.
        retry: (Duration, Duration) = (ms(50), ms(250)), "Retry delay", in ms(1)..=secs(60);
        /// How long a client works once it has the lock.
        work: Duration = ms(600), "Work", in ms(1)..=secs(60);
        /// How often each client has work to do; with 0ms, only on request.
        every: Duration = secs(2), "Work interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// The first master that agrees is enough, and another client finds another one.
        majority = "majority", "Majority", breaks "one-holder";
        /// A client that counts the TTL from the responses instead of its request keeps working after
        /// its keys have expired.
        validity = "validity-time", "Validity time", breaks "one-holder";
        /// A master that restarts without its keys and responds immediately can vote for a second client.
        delayed_restart = "delayed-restart", "Delayed restart", breaks "one-holder";
    }
}

choices! {
    /// A clock of a master.
    pub enum Clock {
        /// The time of day, as in Redis. It can be set.
        Wall = "wall";
        /// The time since the machine was started. Nobody can set it.
        Monotonic = "monotonic";
    }
}

metrics! { enum Metric { Holders = "holders"; } }

roles! {
    MASTER = Role {
        name: "master",
        prefix: "r",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Keeping::DIAGRAM,
        ..Role::NODE
    };
    CLIENT = Role { diagram: Working::DIAGRAM, fails: true, ..Role::CLIENT };
}

inputs! {
    pub enum Input {
        /// Lets an idle client get the lock and work.
        Lock = "lock", for CLIENT;
    }
}

const INFO: Info = Info {
    id: "redlock",
    name: "Redlock",
    family: "Leader election and coordination",
    summary: "A client holds the lock if a majority of several independent Redis masters has its key.",
    question: "Can a clock give two clients the lock?",
    terms: "Redis, distributed lock, Kleppmann, antirez, Redisson, clock jump, GC pause, process pause, NTP, monotonic clock, quorum",
    doc: pattern::doc!("doc.md"),
    trial: "pattern redlock masters=3 ttl=300ms answer_timeout=250ms work=240ms every=400ms",
    workload: "every=0ms",
    miniature: "pattern redlock masters=3 every=0ms\nat 1s input c0 lock\nat 1s input c1 lock",
    roles: ROLES,
    leading: &[(CLIENT, Working::Holder as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Does the lock keep the clients apart? There should never be two holders.
        "Clients that believe they hold the lock": Lines, every ms(100) => {
            "holders", Leading, level Metric::Holders;
        }
    },
    arrangement: Arrangement::Tiers,
    ..Info::EMPTY
};

common::entry!(Redlock);

impl Pattern for Redlock {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Keys,
        state: view::state,
        view: view::node,
        describe: view::message,
        observe: Audit::observe,
        testify: properties::testify,
    }

    fn excludes(&self, fault: &Action) -> Option<String> {
        properties::wrong_clock(self, fault)
    }

    fn excludes_after(&self, earlier: &[Timed], fault: &Action) -> Option<String> {
        properties::drifting_apart(self, earlier, fault)
    }

    fn topology(&self) -> Vec<u16> {
        vec![self.masters, self.clients]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; MASTER in Keeping {
            Waiting: self.delayed_restart;
        })
    }
}

impl Redlock {
    fn master_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.masters).map(NodeId)
    }

    fn client_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (self.masters..self.masters + self.clients).map(NodeId)
    }
}
