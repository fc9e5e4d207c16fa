//! The election by a database row, as the page and the command line know it. The algorithm is in `protocol.rs`.

#[cfg(feature = "planted-bugs")]
mod bugs;
mod figure;
mod properties;
mod protocol;
mod testimony;
mod view;

pub use protocol::{Disk, Instance, Kind, Leading, Message, Node, Timer};

use pattern::prelude::*;
use properties::Audit;
use protocol::{Processing, Storing};

type Context<'a, 'w> = pattern::context::Context<'a, 'w, DbLockElection>;
type Cluster<'a> = pattern::declare::Cluster<'a, DbLockElection>;

params! {
    /// The parameters.
    pub struct DbLockElection {
        /// How many instances of the service there are.
        instances: u16 = 3, "Instances", in 1..=8;
        /// How long the row belongs to a leader that does not renew its lease.
        lease: Duration = secs(3), "Lease", in ms(10)..=secs(600);
        /// How often the leader renews its lease, and the others ask for the row.
        renew: Duration = secs(1), "Renewal interval", in ms(5)..=secs(60);
        /// How often the job has to run.
        job_every: Duration = secs(5), "Job interval", in ms(10)..=secs(600);
        /// How long a job works before it writes its result.
        job_time: Duration = ms(300), "Job duration", in Duration::ZERO..=secs(60);
        /// How many workers the leader assigns partitions to; with 0, it only runs the job.
        workers: u16 = 0, "Workers", in 0..=6;
        /// How many partitions the workers share.
        partitions: u16 = 6, "Partitions", in 1..=12;
    }
    safeguards {
        /// An instance takes the row from a running leader.
        conditional = "expiry-condition", "Expiry condition", breaks "leases-disjoint";
        /// A leader that ignores the affected row count carries on alongside the next one.
        checks_rows = "rows-affected", "Affected rows check", breaks "steps-down";
        /// A leader that was replaced stores the result of a job that the next leader has run too.
        fencing = "term-check", "Term check", breaks "job-once";
        /// Workers that ignore the term of an assignment follow a replaced leader as well as the current one.
        checks_term = "assignment-term", "Term check at workers", breaks "assignments-fenced";
    }
}

metrics! { enum Metric { Leaders = "leaders"; } }

roles! {
    DATABASE = Role {
        name: "database",
        prefix: "d",
        outline: Outline::Hexagon,
        tier: 2,
        diagram: Storing::DIAGRAM,
        ..Role::NODE
    };
    INSTANCE = Role { name: "instance", prefix: "i", tier: 1, diagram: Leading::DIAGRAM, ..Role::NODE };
    WORKER = Role { name: "worker", prefix: "w", diagram: Processing::DIAGRAM, ..Role::NODE };
}

/// There is one database, and it comes first.
const THE_DATABASE: NodeId = NodeId(0);

const INFO: Info = Info {
    id: "db-lock-election",
    name: "Database lock election",
    family: "Leader election and coordination",
    summary: "The instance that owns a row in a database table is the leader, until the lease in that row expires.",
    question: "Can the nightly job run twice?",
    terms: "cron job, scheduler, leader, SQL, PostgreSQL, MySQL, row lock, ShedLock, advisory lock, singleton, job runs twice, duplicate job, Postgres, leader election, partition assignment",
    doc: pattern::doc!("doc.md"),
    trial: "pattern db-lock-election lease=300ms renew=100ms job_every=200ms job_time=50ms",
    trials: &[(
        "assignment-term",
        "pattern db-lock-election lease=300ms renew=100ms job_every=200ms job_time=50ms workers=2",
    )],
    miniature: "pattern db-lock-election instances=2",
    arrangement: Arrangement::Tiers,
    roles: ROLES,
    leading: &[(INSTANCE, Leading::Leader as u8)],
    messages: Kind::ALL,
    timers: Timer::ALL,
    metrics: Metric::ALL,
    charts: charts! {
        /// Is there one leader? None is an outage, and two may run a job twice.
        "Instances that believe they are the leader": Lines, every ms(100) => {
            "leaders", Leading, level Metric::Leaders;
        }
    },
    ..Info::EMPTY
};

common::entry!(DbLockElection);

impl Pattern for DbLockElection {
    wiring! {
        handlers: Node,
        info: &INFO,
        properties: properties::PROPERTIES,
        figure: figure::LeaderRow,
        state: view::state,
        view: view::node,
        view_disk: view::disk,
        describe: view::message,
        observe: Audit::observe,
        testify: testimony::give,
    }

    const UNUSED: &'static [Unused] =
        &[Unused::with_zero("workers").params(&["partitions"]).safeguards(&["assignment-term"])];
    const CHECKS_MESSAGES: bool = true;

    fn validate(&self) -> Result<(), String> {
        if self.lease <= self.renew {
            return Err(format!("lease={} is not longer than renew={}", self.lease, self.renew));
        }
        Ok(())
    }

    fn topology(&self) -> Vec<u16> {
        vec![1, self.instances, self.workers]
    }
}

impl DbLockElection {
    fn instance_ids(&self) -> impl Iterator<Item = NodeId> + Clone + use<> {
        (1..=self.instances).map(NodeId)
    }
}
