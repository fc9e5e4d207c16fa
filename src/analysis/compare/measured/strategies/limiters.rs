//! Compares rate limiters: the bursts that they let through, and what they cost a client that keeps the limit.
//!
//! The pattern runs all algorithms side by side, so a strategy is the node whose role has its name.

use std::collections::VecDeque;

use super::experiment::{Experiment, Strategy, message_kind, peak};
use super::{Measure, columns};
use crate::measured::conclusion::Results;
use crate::measured::{ComparisonTable, Unit};
use kernel::record::{EventKind, Record};

const PATTERN: &str = "rate-limiter";

pub const TABLE: ComparisonTable = ComparisonTable {
    id: "rate-limiters",
    name: "Rate limiters",
    summary: "Six algorithms get the same requests, with a limit of 10 per second and buckets of 10: a flood \
              after an idle period, or random arrivals below the limit.",
    columns: &columns::<{ MEASURES.len() * STRATEGIES.len() }>(MEASURES, STRATEGIES),
    has: |pattern| pattern.info.id == PATTERN,
    conclude,
};

const STRATEGIES: &[Strategy] = &[
    Strategy::new(PATTERN, "Token bucket", ""),
    Strategy::new(PATTERN, "GCRA", ""),
    Strategy::new(PATTERN, "Leaky bucket", ""),
    Strategy::new(PATTERN, "Fixed window", ""),
    Strategy::new(PATTERN, "Sliding log", ""),
    Strategy::new(PATTERN, "Sliding counter", ""),
];

const MEASURES: &[Measure] = &[
    Measure {
        name: "Peak in 1 s",
        help: "The most requests admitted in any second of a flood of 100 per second, which starts at a random \
               time and lasts 2 s",
        unit: Unit::Count,
        run: |experiment| Ok(peak(&flood(experiment)?.admitted, 1_000)),
    },
    Measure {
        name: "Peak in 100 ms",
        help: "The most admitted in any 100 ms of that flood",
        unit: Unit::Count,
        run: |experiment| Ok(peak(&flood(experiment)?.admitted, 100)),
    },
    Measure {
        name: "Rejected below the limit",
        help: "How many of 80 requests are rejected if they arrive at random times within 10 s",
        unit: Unit::Count,
        run: |experiment| Ok(Some(below_limit(experiment)?.rejected)),
    },
    Measure {
        name: "Longest delay",
        help: "The longest time that one of these 80 requests waits in the limiter",
        unit: Unit::Time,
        run: |experiment| Ok(Some(below_limit(experiment)?.longest_delay)),
    },
];

const SETTINGS: &str = "clients=1 every=0ms limit=10 window=1s burst=10 gateways=0";

/// What one limiter did with its requests.
#[derive(Default)]
struct Decisions {
    admitted: Vec<Record>,
    rejected: u64,
    longest_delay: u64,
}

fn flood(experiment: &mut Experiment) -> Result<Decisions, String> {
    experiment.set(SETTINGS)?;
    let start = experiment.rng.below(1_000);
    let times: Vec<u64> = (start..start + 2_000).step_by(50).collect();
    experiment.at(&times, "input c0 burst 5")?;
    decisions(experiment, 4_500)
}

fn below_limit(experiment: &mut Experiment) -> Result<Decisions, String> {
    experiment.set(SETTINGS)?;
    let times = experiment.random_times(80, 10_000);
    experiment.at(&times, "input c0 request")?;
    decisions(experiment, 11_500)
}

fn decisions(experiment: &mut Experiment, until: u64) -> Result<Decisions, String> {
    let sim = experiment.run(until)?;
    let name = experiment.strategy.name;
    let role = sim.info().roles.iter().position(|role| role.name.eq_ignore_ascii_case(name));
    let role = role.ok_or_else(|| format!("There is no limiter “{name}”"))? as u8;
    let admission = message_kind(&*sim, "Admitted")?;

    // A limiter rejects a request as it arrives, and admits the others in order.
    let mut arrivals = VecDeque::new();
    let mut decisions = Decisions::default();
    for record in
        sim.records().iter().filter(|record| sim.roles().get(record.node.index()) == Some(&role))
    {
        match record.what {
            EventKind::Delivered { .. } => arrivals.push_back(record.at),
            EventKind::Sent { kind, .. } if kind == admission => {
                let arrived = arrivals.pop_front().ok_or("An admission has no request")?;
                decisions.longest_delay = decisions.longest_delay.max(record.at.since(arrived).0);
                decisions.admitted.push(*record);
            }
            EventKind::Sent { .. } => {
                arrivals.pop_back();
                decisions.rejected += 1;
            }
            _ => {}
        }
    }
    Ok(decisions)
}

fn conclude(results: &Results) -> String {
    format!(
        "The busiest second admits {}. Rejections below the limit range {}.",
        results.spread_of("Peak in 1 s"),
        results.spread_of("Rejected below the limit"),
    )
}
