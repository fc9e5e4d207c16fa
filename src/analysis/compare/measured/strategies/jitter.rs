//! Compares kinds of jitter by the load that their retries cause, and by how long the last client waits.

use super::experiment::{
    Experiment, LONGEST, Strategy, latency, peak, requests, sent, served, time,
};
use super::{Measure, Value, columns};
use crate::measured::conclusion::Results;
use crate::measured::{ComparisonTable, Unit};
use kernel::dist::Latency;
use kernel::time::Duration;
use run::Sim;

const PATTERN: &str = "retry";

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "jitter",
    name: "Kinds of jitter",
    summary: "30 clients call at the same moment, and retry until they succeed, with exponential back-off from \
              a base of 10 ms up to 2 s. Additive jitter adds up to 100 ms.",
    columns: &columns::<{ MEASURES.len() * STRATEGIES.len() }>(MEASURES, STRATEGIES),
    has: |pattern| pattern.info.id == PATTERN,
    conclude,
};

const STRATEGIES: &[Strategy] = &[
    Strategy::new(PATTERN, "No jitter", "strategy=exponential"),
    Strategy::new(PATTERN, "Full", "strategy=full"),
    Strategy::new(PATTERN, "Equal", "strategy=equal"),
    Strategy::new(PATTERN, "Decorrelated", "strategy=decorrelated"),
    Strategy::new(PATTERN, "Additive", "strategy=additive spread=100ms"),
];

const MEASURES: &[Measure] = &[
    Measure {
        name: "Outage: retries",
        help: "All retries if the server is down for the first second, and then has room for 5 requests of 10 \
               ms at a time",
        unit: Unit::Count,
        run: |experiment| Ok(Some(sent(&*outage(experiment)?, "Retry")?.len() as u64)),
    },
    Measure {
        name: "Outage: peak",
        help: "The most retries in any 100 ms after the server is back",
        unit: Unit::Count,
        run: peak_after_outage,
    },
    Measure {
        name: "Outage: last success",
        help: "The time until all clients have succeeded",
        unit: Unit::Time,
        run: |experiment| Ok(last_success(&*outage(experiment)?)),
    },
    Measure {
        name: "Contention: conflicts",
        help: "The rejected writes if each client reads the same row, and writes it only if it is unchanged",
        unit: Unit::Count,
        run: |experiment| Ok(Some(sent(&*contention(experiment)?, "Conflict")?.len() as u64)),
    },
    Measure {
        name: "Contention: last success",
        help: "The time until all clients have written that row",
        unit: Unit::Time,
        run: |experiment| Ok(last_success(&*contention(experiment)?)),
    },
];

const CLIENTS: u64 = 30;
const OUTAGE: u64 = 1_000;

/// Neither the attempt limit nor the budget ends a call, so that only the waits differ.
const SETTINGS: &str = "every=0ms base=10ms cap=2s max_attempts=1000 reserve=1000";

fn outage(experiment: &mut Experiment) -> Result<Box<dyn Sim>, String> {
    experiment.set(&format!("restart={OUTAGE}ms workers=5 queue=0 service=10ms"))?;
    experiment.at(&[0], "input s0 restart")?;
    call_together(experiment)
}

fn contention(experiment: &mut Experiment) -> Result<Box<dyn Sim>, String> {
    experiment.set("contend=versions service=0ms")?;
    call_together(experiment)
}

fn call_together(experiment: &mut Experiment) -> Result<Box<dyn Sim>, String> {
    experiment.set(&format!("clients={CLIENTS} {SETTINGS}"))?;
    // A constant latency would keep clients without jitter in perfect step, which no network does.
    experiment.scenario.setup.network.latency =
        Latency::Uniform(Duration::millis(4), Duration::millis(6));
    for client in 0..CLIENTS {
        experiment.at(&[0], &format!("input c{client} call"))?;
    }

    // At worst one client succeeds in each round, and the others wait for the cap.
    let sim = experiment.run(CLIENTS * 2_100)?;
    if let Some(end) = last_success(&*sim) {
        experiment.scenario.until = time(end.div_ceil(1_000));
    }
    Ok(sim)
}

fn peak_after_outage(experiment: &mut Experiment) -> Value {
    let mut retries = sent(&*outage(experiment)?, "Retry")?;
    retries.retain(|retry| retry.at >= time(OUTAGE));
    Ok(peak(&retries, 100))
}

fn last_success(sim: &dyn Sim) -> Option<u64> {
    let calls = requests(sim);
    latency(&calls, LONGEST).filter(|_| served(&calls) == CLIENTS)
}

fn conclude(results: &Results) -> String {
    format!(
        "After an outage, the peak of retries ranges {}. Under contention, the last client needs {}.",
        results.spread_of("Outage: peak"),
        results.spread_of("Contention: last success"),
    )
}
