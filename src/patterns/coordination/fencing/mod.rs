//! Fencing tokens, as the page and the command line know them. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Kind, Locking, Message, Node, Stage, Timer, Working};

use pattern::prelude::*;
use properties::Audit;
use protocol::Storing;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, Fencing>;
type Cluster<'a> = pattern::declare::Cluster<'a, Fencing>;

params! {
    /// The parameters.
    pub struct Fencing {
        /// How many workers want the lock.
        workers: u16 = 3, "Workers", in 1..=8;
        /// How long the lock service keeps the lock for a worker that does not release it.
        lease: Duration = secs(1), "Lease", in ms(10)..=secs(60);
        /// How many writes a worker makes while it holds the lock.
        writes: u16 = 2, "Writes", in 1..=20;
        /// How long a worker works before each write.
        work: Duration = ms(200), "Work", in ms(1)..=secs(60);
        /// How long a worker waits for a response before it retries.
        request_timeout: Duration = ms(250), "Request timeout", in ms(5)..=secs(60);
        /// How often each worker has an update to make; with 0ms, only on request.
        every: Duration = secs(2), "Update interval", in Duration::ZERO..=secs(60);
    }
    safeguards {
        /// A storage that does not compare tokens accepts the late write of a worker whose lease has
        /// expired, and overwrites the next holder's data.
        token_check = "token-check", "Token check", breaks "tokens-never-fall";
    }
}

metrics! {
    enum Metric {
        /// One for each worker that believes it holds the lock.
        Holders = "holders";
    }
}

roles! {
    SERVICE = Role {
        name: "lock service",
        prefix: "l",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Locking::DIAGRAM,
        ..Role::NODE
    };
    STORAGE = Role {
        name: "storage",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: Storing::DIAGRAM,
        ..Role::NODE
    };
    WORKER = Role { name: "worker", prefix: "w", diagram: Working::DIAGRAM, ..Role::NODE };
}

const THE_SERVICE: NodeId = NodeId(0);
const THE_STORAGE: NodeId = NodeId(1);

inputs! {
    pub enum Input {
        /// Lets an idle worker get the lock and write.
        Update = "update", for WORKER;
    }
}

const INFO: Info = Info {
    id: "fencing",
    name: "Fencing tokens",
    family: "Leader election and coordination",
    summary: "A lock service numbers its grants, so the storage can reject the late write of a worker \
              that has lost the lock without knowing it.",
    question: "Can a zombie overwrite newer data?",
    terms: "stale lock holder, GC pause, process pause, what happens to my lock when the process pauses, distributed lock, split brain, ZooKeeper, etcd, epoch, generation, late write",
    doc: pattern::doc!("doc.md"),
    trial: "pattern fencing lease=400ms work=100ms every=700ms",
    workload: "every=0ms",
    miniature: "pattern fencing workers=2 writes=1 every=0ms\n\
                at 1s input w0 update\nat 1s input w1 update",
    roles: ROLES,
    leading: &[(WORKER, Working::Holding as u8), (WORKER, Working::Writing as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(0),
    charts: charts! {
        /// Do leases keep the workers apart? More than one holder is what the tokens are for.
        "Workers that believe they hold the lock": Lines, every ms(100) => {
            "holders", Leading, level Metric::Holders;
        }
        /// How many writes come too late? The storage rejects them.
        "Writes per 500 ms": Bars, every ms(500) => {
            "accepted", Good, sent Kind::Accepted;
            "rejected", Bad, sent Kind::Rejected;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(WORKER, SERVICE), (WORKER, STORAGE)],
    ..Info::EMPTY
};

common::entry!(Fencing);

impl Pattern for Fencing {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Leases,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, 1, self.workers]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; WORKER in Working {
            Writing -> Holding: self.writes > 1;
        })
    }
}
