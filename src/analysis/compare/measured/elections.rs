//! Compares elections and locks: how long a failover takes, and whether the old leader can do
//! damage.

use super::conclusion::Results;
use super::contenders::Contender;
use super::stale::{Outage, stale_write};
use super::trial::{Trial, can_lead, elects, periods, seek_until};
use super::{Column, ComparisonTable, Measurement};
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::Scenario;

/// How long the run of a cell continues after the measured event.
const AFTERWARDS: Duration = Duration::secs(2);

/// The table.
pub const TABLE: ComparisonTable = ComparisonTable {
    id: "elections",
    name: "Elections compared",
    summary: "The leader, or the holder of the lock, fails at a random time. In every pattern three nodes can lead, the \
              timeout or lease is 3 s (2.5 to 3.5 s where it must be random), and heartbeats, renewals and polls come every second. Bully, Redlock, Lease, \
              ZooKeeper and etcd only elect here, so every write that a leader sends counts. In the others, a storage \
              or a majority can reject a write, and only accepted writes count.",
    columns: &[CANDIDATES, FAILOVER, MESSAGES, PARTITION, PAUSE, STALE],
    has: |pattern| Contender::of(pattern).is_ok(),
    conclude,
};

/// The column that both tables of leaders begin with.
pub const CANDIDATES: Column = Column::count(
    "Nodes that can lead",
    "How many nodes can lead, or hold the lock",
    |pattern, seed| {
        let scenario = Contender::scenario(pattern, seed)?;
        let sim = scenario.start()?;
        let count = sim.names().ids().filter(|id| can_lead(&*sim, *id)).count();
        Ok(Measurement { value: Some(count as u64), scenario })
    },
);

const FAILOVER: Column = Column::time(
    "Next leader after a crash",
    "The failover time: from the leader's crash until another node leads. The timeout decides most of it, and a split vote \
     costs another one",
    |pattern, seed| after_crash(Contender::scenario(pattern, seed)?, elapsed),
)
.or("not within 60s");

const MESSAGES: Column = Column::count(
    "Messages until then",
    "The messages that the candidates exchange with each other and with their lock service in that time, heartbeats \
     and polls included",
    |pattern, seed| after_crash(Contender::scenario(pattern, seed)?, sent),
);

const PARTITION: Column = Column::runs(
    "Two lead in a partition",
    "The leader is cut off from the other candidates and the lock service for 10 s, but not from clients and storage. \
     It counts if the old leader can keep writing alongside its successor; the median says for how long",
    |pattern, seed| stale_write(Contender::scenario(pattern, seed)?, Outage::Partition),
)
.titled("Two writers in a partition");

const PAUSE: Column = Column::runs(
    "Two lead after a pause",
    "The leader is paused for 10 s between two of its steps. It counts if it can write when it resumes, alongside its successor; the median says for how long. A majority prevents this only together with terms",
    |pattern, seed| stale_write(Contender::scenario(pattern, seed)?, Outage::Pause),
)
.titled("Two writers after a pause");

/// Whether a write that is already on its way can do damage.
pub const STALE: Column = Column::runs(
    "Stale leader can write",
    "The leader's messages are delayed by up to 10 s, which is like a pause between checking the lease and writing. It \
     counts if nothing rejects a write that arrives after the takeover; the median says how long after. No lease \
     prevents this, only a check of a term or a fencing token where the write lands. ZooKeeper's zxid and etcd's \
     revision can be such tokens, but the recipes here do not pass them on",
    |pattern, seed| stale_write(Contender::scenario(pattern, seed)?, Outage::Delay),
);

/// The closing sentence.
fn conclude(results: &Results) -> String {
    format!(
        "With equal timeouts the median failover takes {}, two nodes write concurrently {}, and the delayed write of a \
         stale leader gets through {}.",
        results.spread(&FAILOVER),
        results.where_it_happened(&[&PARTITION, &PAUSE]),
        results.where_it_happened(&[&STALE])
    )
}

/// Measures something between the crash of the leader and the moment at which another node leads.
pub fn after_crash(
    scenario: Scenario,
    measure: fn(&dyn Sim, Time, Time) -> u64,
) -> Result<Measurement, String> {
    let mut trial = Trial::of(scenario)?;
    trial.crash()?;
    let Trial { mut scenario, mut sim, leader, at } = trial;
    let next = seek_until(&mut *sim, |sim| {
        let mut later = periods(sim).into_iter().filter(|it| it.from > at);
        later.find_map(|it| Some((it.from, *it.leaders.iter().find(|it| **it != leader)?)))
    })?;
    scenario.until = sim.now();
    if let Some((from, successor)) = next {
        let text =
            format!("{} leads, {} after the crash.", sim.names().of(successor), from.since(at));
        scenario.note(from, Some(successor), &text)?;
        scenario.until = from + AFTERWARDS;
    }
    Ok(Measurement { value: next.map(|(from, _)| measure(&*sim, at, from)), scenario })
}

/// The length of a range of time.
pub fn elapsed(_: &dyn Sim, from: Time, until: Time) -> u64 {
    until.since(from).0
}

/// The number of messages between candidates and voters in a range of time.
fn sent(sim: &dyn Sim, from: Time, until: Time) -> u64 {
    let asks = |from, to| can_lead(sim, from) && elects(sim, to);
    let counts =
        |node, what| matches!(what, EventKind::Sent { to, .. } if asks(node, to) || asks(to, node));
    let records = sim.records().iter().filter(|it| (from..until).contains(&it.at));
    records.filter(|it| counts(it.node, it.what)).count() as u64
}
