//! Compares bulkheads: what they protect while a dependency hangs, and what they reject while none does.

use super::experiment::{Experiment, LONGEST, MEDIAN, Strategy, latency, requests, served};
use super::{Measure, Value, columns};
use crate::measured::conclusion::Results;
use crate::measured::{ComparisonTable, Unit};
use pattern::ledger::InputRequests;

const PATTERN: &str = "bulkhead";

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "bulkheads",
    name: "Bulkheads",
    summary: "A shop has 15 threads for three dependencies, shared or 5 for each, and a timeout of 2 s. Calls \
              take 20 to 60 ms, and a bounded queue has one place for each thread.",
    columns: &columns::<{ MEASURES.len() * STRATEGIES.len() }>(MEASURES, STRATEGIES),
    has: |pattern| pattern.info.id == PATTERN,
    conclude,
};

const STRATEGIES: &[Strategy] = &[
    Strategy::new(PATTERN, "Shared pool", "").without("isolation"),
    Strategy::new(PATTERN, "Semaphores", "kind=semaphore"),
    Strategy::new(PATTERN, "Pools with bounded queues", ""),
    Strategy::new(PATTERN, "Pools with unbounded queues", "").without("bounded-queue"),
];

const MEASURES: &[Measure] = &[
    Measure {
        name: "Hang: payments served",
        help: "Of 60 payments in 4 s, those that succeed while inventory hangs and gets 120 requests",
        unit: Unit::Count,
        run: |experiment| Ok(Some(served(&hang(experiment, PAYMENT_USER)?))),
    },
    Measure {
        name: "Hang: slowest payment",
        help: "The longest wait for a response to one of these payments",
        unit: Unit::Time,
        run: |experiment| Ok(latency(&hang(experiment, PAYMENT_USER)?, LONGEST)),
    },
    Measure {
        name: "Hang: time to an error",
        help: "The median time until a request for inventory fails",
        unit: Unit::Time,
        run: |experiment| Ok(latency(&hang(experiment, INVENTORY_USER)?, MEDIAN)),
    },
    Measure {
        name: "Burst: payments served",
        help: "Of 20 simultaneous payments, those that succeed while all dependencies are healthy",
        unit: Unit::Count,
        run: burst,
    },
];

const SETTINGS: &str =
    "users=2 every=0ms payment=5 inventory=5 notification=5 queue=5 timeout=2s service=20..60ms";
const PAYMENT_USER: &str = "u0";
const INVENTORY_USER: &str = "u1";

/// The requests of one user while inventory hangs.
fn hang(experiment: &mut Experiment, user: &str) -> Result<Vec<InputRequests>, String> {
    experiment.set(SETTINGS)?;
    experiment.at(&[0], "input d1 slow")?;
    for (sender, count) in [(PAYMENT_USER, 60), (INVENTORY_USER, 120)] {
        let times = experiment.random_times(count, 4_000);
        experiment.at(&times, &format!("input {sender} request"))?;
    }

    let sim = experiment.run(6_500)?;
    let mut requests = requests(&*sim);
    requests.retain(|request| sim.names().of(request.handled.node) == user);
    Ok(requests)
}

fn burst(experiment: &mut Experiment) -> Value {
    experiment.set(SETTINGS)?;
    experiment.at(&[0; 20], &format!("input {PAYMENT_USER} request"))?;
    Ok(Some(served(&requests(&*experiment.run(1_000)?))))
}

fn conclude(results: &Results) -> String {
    format!(
        "Of 60 payments during the hang, the shop serves {}. Of a burst of 20, it serves {}.",
        results.spread_of("Hang: payments served"),
        results.spread_of("Burst: payments served"),
    )
}
