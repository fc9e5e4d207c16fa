//! Patterns compared with published figures, formulas and test vectors.

mod bully;
mod circuit_breaker;
mod heartbeat;
mod idempotency;
mod load_balancer;
mod multi_paxos;
mod outbox;
mod paxos;
mod phi_accrual;
mod quorum;
mod rate_limiter;
mod retry;
mod saga_orchestration;
mod sharding;
mod swim;
mod tracing;
mod two_phase_commit;

use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;
use serde_json::Value;

/// The time and the kind of each message of a run.
fn sent(sim: &dyn Sim) -> impl Iterator<Item = (Time, u8)> {
    sim.records().iter().filter_map(|record| match record.what {
        EventKind::Sent { kind, .. } => Some((record.at, kind)),
        _ => None,
    })
}

/// All values of a metric, in order.
fn measured(sim: &dyn Sim, wanted: impl Into<u8>) -> Vec<u32> {
    let wanted = wanted.into();
    let values = sim.records().iter().filter_map(|record| match record.what {
        EventKind::Measured { metric, value } if metric == wanted => Some(value),
        _ => None,
    });
    values.collect()
}

/// A value of the corpora that must be a list.
fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap_or_else(|| panic!("{value} is no list"))
}
