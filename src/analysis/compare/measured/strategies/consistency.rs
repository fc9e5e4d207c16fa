//! Compares consistency models by latency, by stale reads, and by what the minority of a partition can still do.
//!
//! One client writes 1, 2, 3 and so on, so a read is stale if it returns less than was acknowledged before it began.
//! The pattern `causal` has no row, because it has neither clients nor reads.

use super::experiment::{Experiment, MEDIAN, Strategy, latency, requests, served, time};
use super::{Measure, Value, columns};
use crate::measured::conclusion::Results;
use crate::measured::{ComparisonTable, Unit};
use kernel::history::{Call, Operation, Outcome};
use pattern::ledger::InputRequests;
use run::Sim;

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "consistency",
    name: "Consistency models",
    summary: "Three replicas are 20 to 80 ms apart, and 5 ms from the clients. One client writes 20 times and \
              reads each write back; another reads within 300 ms of the start of each write.",
    columns: &columns::<{ MEASURES.len() * MODELS_PER_PATTERN }>(MEASURES, STRATEGIES),
    has: |pattern| STRATEGIES.iter().any(|strategy| strategy.pattern == pattern.info.id),
    conclude,
};

const STRATEGIES: &[Strategy] = &[
    Strategy::new("cap", "Linearizable", "nodes=3 every=0ms timeout=500ms mode=cp"),
    Strategy::new("cap", "Eventual", "nodes=3 every=0ms mode=ap"),
    Strategy::new("session", "Primary with session tokens", "replicas=2 lag=0ms request_every=0ms"),
    Strategy::new("session", "Primary with replica reads", "replicas=2 lag=0ms request_every=0ms")
        .without("mechanism"),
    Strategy::new("quorum", "Quorums of 2", "nodes=3 request_every=0ms answer_timeout=200ms"),
    Strategy::new(
        "quorum",
        "Quorums of 1",
        "nodes=3 request_every=0ms answer_timeout=200ms read_quorum=1 write_quorum=1",
    ),
];

const MEASURES: &[Measure] = &[
    Measure {
        name: "Write latency",
        help: "The median time of a write. The linearizable register has no leader, and asks a majority twice",
        unit: Unit::Time,
        run: |experiment| Ok(latency(&writer_requests(experiment, Access::Write)?, MEDIAN)),
    },
    Measure {
        name: "Read latency",
        help: "The median time to read it back",
        unit: Unit::Time,
        run: |experiment| Ok(latency(&writer_requests(experiment, Access::Read)?, MEDIAN)),
    },
    Measure {
        name: "Own writes missed",
        help: "Of the writer's 20 reads, those that miss its last write. Without a primary, a client writes and \
               reads at the same replica",
        unit: Unit::Count,
        run: |experiment| stale_reads(experiment, WRITER),
    },
    Measure {
        name: "Stale reads",
        help: "Of the other client's 20 reads, those that miss a write that was acknowledged before they began. \
               Quorums of 2 are still not linearizable: during a write, a later read can return an older value",
        unit: Unit::Count,
        run: |experiment| stale_reads(experiment, READER),
    },
    Measure {
        name: "Minority: reads",
        help: "Of 5 reads by a new client that is cut off with one replica, which is not the primary, those \
               that succeed",
        unit: Unit::Count,
        run: |experiment| in_minority(experiment, Access::Read),
    },
    Measure {
        name: "Minority: writes",
        help: "The same for 5 writes",
        unit: Unit::Count,
        run: |experiment| in_minority(experiment, Access::Write),
    },
];

const MODELS_PER_PATTERN: usize = 2;
const WRITER: &str = "c0";
const READER: &str = "c1";

/// The time between two writes, in which the slowest model also reads the first one back.
const ROUND: u64 = 700;

#[derive(Clone, Copy)]
enum Access {
    Write,
    Read,
}

/// The replicas of a pattern, and its input that writes.
struct Store {
    replicas: [&'static str; 3],
    write: fn(u64) -> String,
}

/// Moves the replicas apart.
fn store(experiment: &mut Experiment) -> Result<Store, String> {
    let store = match experiment.strategy.pattern {
        "session" => {
            Store { replicas: ["p0", "r0", "r1"], write: |value| format!("append {value} to x") }
        }
        _ => Store { replicas: ["n0", "n1", "n2"], write: |value| format!("put x={value}") },
    };
    let [first, second, third] = store.replicas;
    for (from, to) in [(first, second), (first, third), (second, third)] {
        experiment.at(&[0], &format!("link {from}-{to} latency=20..80ms"))?;
    }
    Ok(store)
}

fn healthy(experiment: &mut Experiment) -> Result<Box<dyn Sim>, String> {
    let store = store(experiment)?;
    for value in 1..=20 {
        let start = value * ROUND;
        experiment.at(&[start], &format!("input {WRITER} {}", (store.write)(value)))?;
        // The client queues this read until its write is acknowledged.
        experiment.at(&[start], &format!("input {WRITER} get x"))?;
        let later = start + experiment.rng.below(300);
        experiment.at(&[later], &format!("input {READER} get x"))?;
    }
    experiment.run(21 * ROUND)
}

fn writer_requests(
    experiment: &mut Experiment,
    access: Access,
) -> Result<Vec<InputRequests>, String> {
    let sim = healthy(experiment)?;
    let mut requests = requests(&*sim);
    requests.retain(|request| sim.names().of(request.handled.node) == WRITER);
    let of_round = |[write, read]: &[InputRequests; 2]| match access {
        Access::Write => *write,
        Access::Read => *read,
    };
    Ok(requests.as_chunks().0.iter().map(of_round).collect())
}

fn stale_reads(experiment: &mut Experiment, client: &str) -> Value {
    let sim = healthy(experiment)?;
    let is_stale = |read: &&Operation| {
        let newest = match (&read.call, &read.answer) {
            (Call::Read(_), Some((_, Outcome::Done(value)))) => *value,
            (Call::Read(_), Some((_, Outcome::Listed(values)))) => values.iter().copied().max(),
            _ => return false,
        };
        sim.history().iter().any(|write| match (&write.call, &write.answer) {
            (Call::Write(_, value) | Call::Append(_, value), Some((ended, Outcome::Done(_)))) => {
                *ended < read.invoked && Some(*value) > newest
            }
            _ => false,
        })
    };
    let own = sim.history().iter().filter(|operation| sim.names().of(operation.client) == client);
    Ok(Some(own.filter(is_stale).count() as u64))
}

fn in_minority(experiment: &mut Experiment, access: Access) -> Value {
    let Store { replicas: [first, second, third], write } = store(experiment)?;
    experiment.at(&[0], &format!("input {WRITER} {}", write(1)))?;
    experiment.at(&[ROUND], &format!("partition {first} {second} {WRITER} | {third} {READER}"))?;
    for value in 2..=6 {
        let request = match access {
            Access::Write => write(value),
            Access::Read => "get x".into(),
        };
        experiment.at(&[value * ROUND], &format!("input {READER} {request}"))?;
    }

    let mut requests = requests(&*experiment.run(8 * ROUND)?);
    requests.retain(|request| request.handled.at > time(ROUND));
    Ok(Some(served(&requests)))
}

fn conclude(results: &Results) -> String {
    format!(
        "A write takes {}. Stale reads range {}.",
        results.spread_of("Write latency"),
        results.spread_of("Stale reads"),
    )
}
