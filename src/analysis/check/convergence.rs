//! Checks convergence: once writes have stopped and all messages are delivered, all replicas are
//! equal. That is what strong eventual consistency requires of a quiescent system (Shapiro et al.
//! 2011).
//!
//! The caller supplies the replicas, and decides when the system is quiescent.

use std::collections::BTreeMap;

use super::history::{Call, Operation, Outcome, Value};
use super::unique_writes::Anomaly;

/// Finds two replicas with different states; `None` if all are equal.
pub fn differing<Id: Clone, S: PartialEq>(
    replicas: impl IntoIterator<Item = (Id, S)>,
) -> Option<(Id, Id)> {
    let mut replicas = replicas.into_iter();
    let (first, state) = replicas.next()?;
    replicas.find(|(_, other)| *other != state).map(|(other, _)| (first, other))
}

/// Checks that all reads of a key return the same value from the position `quiet` on, at which the
/// system is quiescent.
pub fn check_history(history: &[Operation], quiet: u32) -> Result<(), Anomaly> {
    let mut seen: BTreeMap<&Value, (usize, &Outcome)> = BTreeMap::new();
    for (index, operation) in history.iter().enumerate() {
        let reads = operation.call == Call::Read && matches!(operation.outcome, Outcome::Done(_));
        if !reads || operation.invoked < quiet {
            continue;
        }
        let (first, outcome) = *seen.entry(&operation.key).or_insert((index, &operation.outcome));
        if *outcome != operation.outcome {
            return Err(Anomaly {
                name: "divergence",
                blame: vec![first, index],
                template: "{0} and {1} differ, although writes have stopped",
            });
        }
    }
    Ok(())
}
