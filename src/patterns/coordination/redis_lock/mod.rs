//! The lock in Redis, as the page and the command line know it. The algorithm is in `protocol/`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod view;

pub use properties::Audit;
pub use protocol::{Disk, Kind, Message, Node, Timer, server, storage, worker};

use pattern::clients::{Evidence, Rule, Testimony};
use pattern::prelude::*;

type Context<'a, 'w> = pattern::context::Context<'a, 'w, RedisLock>;
type Cluster<'a> = pattern::declare::Cluster<'a, RedisLock>;

params! {
    /// The parameters.
    pub struct RedisLock {
        /// How many workers take the lock.
        workers: u16 = 3, "Workers", in 1..=8;
        /// How long the server keeps a lock that is not released.
        ttl: Duration = secs(10), "Time to live (TTL)", in ms(10)..=secs(600);
        /// How long a worker works between its read and its write.
        work: Duration = ms(400), "Work", in Duration::ZERO..=secs(60);
        /// How long a worker rests before it takes the lock again.
        rest: (Duration, Duration) = (ms(200), ms(800)), "Rest", in ms(1)..=secs(600);
        /// How long a worker waits before it retries a lock that another holds.
        retry: Duration = ms(200), "Retry interval", in ms(1)..=secs(60);
        /// How long a worker waits for a response before it retries.
        request_timeout: Duration = ms(250), "Request timeout", in ms(1)..=secs(60);
        /// How long a worker waits for a lock that others hold before it gives up; with 0ms, it never does.
        block_timeout: Duration = Duration::ZERO, "Acquire timeout", in Duration::ZERO..=secs(600);
        /// How often a worker extends its lock to a full TTL; with 0ms, never.
        renew: Duration = Duration::ZERO, "Watchdog interval", in Duration::ZERO..=secs(60);
        /// When the lock server writes to disk: with each change, once per second, or when the operating
        /// system does.
        fsync: Fsync = Fsync::Always, "Sync to disk (fsync)";
        /// How many replicas the lock server has. Replication is asynchronous.
        replicas: u16 = 0, "Replicas of the lock server", in 0..=1;
        /// How long the lock server must be silent before a replica takes over.
        failover: Duration = secs(1), "Failover timeout", in ms(10)..=secs(60);
    }
    safeguards {
        /// A worker whose lock has expired overwrites the value of the
        /// next holder.
        fencing = "fencing", "Fencing tokens", breaks "no-lost-update";
        /// The lock of a worker that has failed is never released.
        expires = "expiry", "Time to live", breaks "lock-freed";
        /// A late worker does not compare the token, and deletes the lock of another one.
        owner_check = "owner-check", "Owner check", breaks "own-release";
        /// If a worker reads the key, compares its token and then deletes the key, another may have set it
        /// in between.
        atomic_release = "atomic-release", "Atomic release", breaks "own-release";
        /// A server that has lost its latest data issues the same fencing token again, unless it skips
        /// some numbers.
        token_gap = "token-gap", "Gap in the fencing tokens", breaks "no-lost-update";
    }
}

choices! {
    /// When the lock server writes its data to disk: `appendfsync` in Redis.
    pub enum Fsync {
        /// Before each response.
        Always = "always";
        /// Once per second.
        EverySecond = "everysec";
        /// When the operating system does, which is twice a minute with Linux.
        No = "no";
    }
}

metrics! {
    enum Metric {
        Inside = "holds the lock";
        Done = "increments done";
        Counter = "counter";
    }
}

roles! {
    SERVER = Role {
        name: "lock server",
        prefix: "r",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: server::State::DIAGRAM,
        ..Role::NODE
    };
    STORAGE = Role {
        name: "storage",
        prefix: "s",
        outline: Outline::Hexagon,
        tier: 1,
        diagram: storage::State::DIAGRAM,
        ..Role::NODE
    };
    WORKER = Role { name: "worker", prefix: "w", diagram: worker::State::DIAGRAM, ..Role::NODE };
}

inputs! {
    pub enum Input {
        /// Lets a resting worker take the lock and increment the counter now.
        Increment = "increment", for WORKER;
    }
}

const INFO: Info = Info {
    id: "redis-lock",
    name: "Redis lock with fencing",
    family: "Leader election and coordination",
    summary: "A lock with a TTL usually keeps workers apart, and fencing tokens protect the data when it does not.",
    question: "Can two workers hold one lock?",
    terms: "Redlock, SETNX, zombie, distributed lock, mutex, mutual exclusion, GC pause, process pause, lock expiry, TTL, lost update, Redisson, watchdog, Redis failover",
    doc: pattern::doc!("doc.md"),
    trial: "pattern redis-lock ttl=700ms work=200ms rest=20..200ms retry=50ms block_timeout=1s renew=200ms \
            fsync=everysec replicas=1 failover=300ms",
    workload: "rest=600s",
    miniature: "pattern redis-lock workers=2",
    roles: ROLES,
    leading: &[
        (WORKER, worker::State::Reading as u8),
        (WORKER, worker::State::Working as u8),
        (WORKER, worker::State::Writing as u8),
    ],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    telling: StoryPanel::Chart(1),
    charts: charts! {
        /// Does the lock exclude other workers? If there is more than one, fencing tokens protect
        /// the counter.
        "Workers that believe they hold the lock": Lines, every ms(100) => {
            "workers", Trying, level Metric::Inside;
        }
        /// Was an update lost? Then the counter is lower than the number of acknowledged
        /// increments.
        "Acknowledged increments and the counter": Lines, every ms(100) => {
            "done", Good, level Metric::Done;
            "counter", Leading, level Metric::Counter;
        }
    },
    arrangement: Arrangement::Tiers,
    links: &[(WORKER, SERVER), (WORKER, STORAGE), (SERVER, SERVER)],
    ..Info::EMPTY
};

common::entry!(RedisLock);

impl Pattern for RedisLock {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        input: Input,
        parse: Input::parse,
        figure: figure::Locks,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
    }

    const UNUSED: &'static [Unused] = &[Unused::with_zero("replicas").params(&["failover"])];
    const CHECKS_MESSAGES: bool = true;

    fn topology(&self) -> Vec<u16> {
        vec![self.servers(), 1, self.workers]
    }

    fn allows(&self, role: u8, edge: &Edge) -> bool {
        only_if!(role, edge; SERVER in server::State {
            Replica: self.replicas > 0;
        } WORKER in worker::State {
            Reading -> Releasing: self.fencing;
        })
    }

    fn testify(&self, evidence: &Evidence<Self>, testimony: &mut Testimony) {
        let counter = evidence.cluster.disk(self.storage()).storage.counter;
        testimony.count("increment", Rule::LostIncrements(counter), &["no-lost-update"]);
    }
}

impl RedisLock {
    /// How many lock servers there are, with the replica. They are the first nodes.
    fn servers(&self) -> u16 {
        1 + self.replicas
    }

    /// The storage comes after them.
    fn storage(&self) -> NodeId {
        NodeId(self.servers())
    }
}
