//! Compares ways to make a payment idempotent: which repetitions they catch, and what they cost.

use super::experiment::{Experiment, LONGEST, Strategy, latency, requests, sent};
use super::{Measure, Value, columns};
use crate::measured::conclusion::Results;
use crate::measured::{ComparisonTable, Unit};
use pattern::clients::Rule;
use run::Sim;

const PATTERN: &str = "idempotency";

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "idempotency",
    name: "Idempotency strategies",
    summary: "A client pays through one of four servers that share a store, and retries at the next. Messages \
              take 5 ms, the work 30 ms, and keys and message ids are kept for 2 s.",
    columns: &columns::<{ MEASURES.len() * STRATEGIES.len() }>(MEASURES, STRATEGIES),
    has: |pattern| pattern.info.id == PATTERN,
    conclude,
};

const STRATEGIES: &[Strategy] = &[
    Strategy::new(PATTERN, "None", "strategy=none"),
    Strategy::new(PATTERN, "Idempotency key", "strategy=idempotency-key key_ttl=2s"),
    Strategy::new(PATTERN, "Natural key", "strategy=natural-key"),
    Strategy::new(PATTERN, "If-Match on a version", "strategy=version"),
    Strategy::new(PATTERN, "Message deduplication", "strategy=message-dedup key_ttl=2s"),
];

const MEASURES: &[Measure] = &[
    Measure {
        name: "Charges, lost response",
        help: "How often one payment is charged if its response is lost",
        unit: Unit::Count,
        run: |experiment| Ok(charges(&*lose_responses(experiment, 200)?)),
    },
    Measure {
        name: "Charges, late retry",
        help: "The same if the retry only gets through after 3 s. If its version is outdated, a client reads the \
               account and looks for its payment",
        unit: Unit::Count,
        run: |experiment| Ok(charges(&*lose_responses(experiment, 3_000)?)),
    },
    Measure {
        name: "Executions, double click",
        help: "How many servers do the work if two get the same payment together. Side effects outside the \
               store happen this often",
        unit: Unit::Count,
        run: double_click,
    },
    Measure {
        name: "Latency",
        help: "The time of a payment without faults",
        unit: Unit::Time,
        run: |experiment| Ok(slowest(&*pay(experiment, &[1])?)),
    },
    Measure {
        name: "Latency, contention",
        help: "The slowest of four different payments that start together on one account",
        unit: Unit::Time,
        run: |experiment| Ok(slowest(&*pay(experiment, &[1, 2, 3, 4])?)),
    },
    Measure {
        name: "Latency, server crash",
        help: "The time of a payment whose server crashes during the work. A claim on a key expires after 800 \
               ms",
        unit: Unit::Time,
        run: crash,
    },
];

const SETTINGS: &str = "servers=4 request_every=0ms processing=30ms lock_timeout=800ms";

/// A time at which the first request is being worked on, under each strategy.
const WORKING: u64 = 30;

/// Each payment comes from a client of its own, and goes to another server.
fn script(experiment: &mut Experiment, payments: &[u16]) -> Result<(), String> {
    experiment.set(&format!("clients={} {SETTINGS}", payments.len()))?;
    for (client, payment) in payments.iter().enumerate() {
        experiment.at(&[0], &format!("input c{client} pay {payment}"))?;
    }
    Ok(())
}

fn pay(experiment: &mut Experiment, payments: &[u16]) -> Result<Box<dyn Sim>, String> {
    script(experiment, payments)?;
    experiment.run(1_000)
}

fn lose_responses(experiment: &mut Experiment, until: u64) -> Result<Box<dyn Sim>, String> {
    script(experiment, &[1])?;
    experiment.at(&[WORKING], "partition c0 | a0 a1 a2 a3 d0")?;
    experiment.at(&[until], "heal")?;
    experiment.run(until + 1_000)
}

fn double_click(experiment: &mut Experiment) -> Value {
    // A server asks the store for the charge when it has done the work.
    Ok(Some(sent(&*pay(experiment, &[1, 1])?, "Charge")?.len() as u64))
}

fn crash(experiment: &mut Experiment) -> Value {
    script(experiment, &[1])?;
    // With versions, the first server only gets the read.
    let charges = sent(&*experiment.run(1_000)?, "Charge")?;
    let server = charges.first().ok_or("No server has charged the payment")?.node;
    let names = experiment.scenario.names()?;

    experiment.at(&[WORKING], &format!("crash {}", names.of(server)))?;
    Ok(slowest(&*experiment.run(2_000)?))
}

fn slowest(sim: &dyn Sim) -> Option<u64> {
    latency(&requests(sim), LONGEST)
}

/// The charges that the store holds.
fn charges(sim: &dyn Sim) -> Option<u64> {
    sim.testimony().measures.iter().find_map(|measure| match &measure.rule {
        Rule::Duplicated(ledgers) => Some(ledgers.first()?.len() as u64),
        _ => None,
    })
}

fn conclude(results: &Results) -> String {
    format!(
        "After a late retry, the charges range {}. Under contention, a payment takes {}.",
        results.spread_of("Charges, late retry"),
        results.spread_of("Latency, contention"),
    )
}
