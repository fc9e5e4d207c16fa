//! Which of the cells with one cause stands for their finding, and in which order findings come.

use kernel::order::by_key;
use language::keys::key_name;

use super::cause::{Cause, CellSymptom};
use super::{Finding, Harm, Topic};
use crate::faults::{Cell, Mode, Outcome, Plan, Size, Table, is_about_data};
use crate::why::Mechanism;

/// Damage to data is told by its worst cell if that has more than this many times the victims of the clearest one.
const FAR_WORSE: u64 = 2;

/// How particular a finding is to its design, the most particular first.
#[derive(Clone, Copy)]
enum Tier {
    /// The file breaks the promise as it is written.
    AsWritten,
    Flaw,
    /// Nearly every draft has a block with one node, callers that keep calling a dead one, and a load that is too much for it.
    Common,
    /// Nearly every draft lacks timeouts.
    MissingTimeouts,
    /// Every system has these, and the usual answer is to accept them.
    Gaps,
}

impl Tier {
    fn of(table: &Table, finding: &Finding) -> Tier {
        let is_as_written = |cell: &Cell| {
            table.faults(cell.experiment).iter().all(|fault| fault.mode == Mode::Story)
        };
        match (finding.topic, finding.cause) {
            _ if finding.others.iter().chain([&finding.cell]).any(is_as_written) => Tier::AsWritten,
            (Some(Topic::MissingTimeouts), _) => Tier::MissingTimeouts,
            (Some(Topic::Gaps), _) => Tier::Gaps,
            (_, Cause::Hang) if finding.causes.is_empty() => Tier::MissingTimeouts,
            (_, Cause::Failover(_)) if finding.causes.is_empty() => Tier::Gaps,
            _ if is_common(&table.plan, finding) => Tier::Common,
            _ => Tier::Flaw,
        }
    }
}

/// Whether a finding says no more than that requests suffer when a node fails, or when there are too many.
fn is_common(plan: &Plan, finding: &Finding) -> bool {
    use Mechanism::*;

    // Anything else, such as a retry storm or a full pool, is what this design makes of the loss.
    let has_plain_cause = finding.causes.first().is_none_or(|cause| {
        matches!(
            cause.mechanism,
            SinglePoint | Failover | Replication | Unreachable | Imbalance | Dependency | Timeout
        )
    });
    match finding.cause {
        Cause::Unreplicated | Cause::LoneShard | Cause::Traffic(_) => true,
        Cause::BadReplica | Cause::Failover(_) => has_plain_cause,
        // Writes wait for a lost standby by the author's choice, or else as they do for all users of the product.
        Cause::Follower(store) => {
            has_plain_cause && !plan.model.written.block_has(plan.block_name(store), key_name::MODE)
        }
        _ => false,
    }
}

/// Orders findings by their basis, their tier, their harm and their size.
pub(super) fn sort(table: &Table, findings: &mut [Finding]) {
    let criteria: [&dyn Fn(&Finding) -> u64; 5] = [
        &|finding| finding.basis as u64,
        &|finding| Tier::of(table, finding) as u64,
        &|finding| finding.harm as u64,
        &|finding| (!is_about_data(table.plan.claim(finding.property))).into(),
        &|finding| descending(finding.size.as_ref()),
    ];
    // The sort is stable, so the criterion that it gets last counts most.
    criteria.iter().rev().for_each(|criterion| by_key(findings, criterion));
}

/// How badly a cell would stand for its cause. The clearest cell breaks no other promise.
pub(super) fn obscurity(table: &Table, symptom: &CellSymptom) -> u64 {
    let CellSymptom { cell, run, size, .. } = symptom;
    let faults = table.faults(cell.experiment);
    let scope = faults.first().map_or(0, |fault| table.plan.targets[fault.target].scope as u64);
    let is_single_point = symptom.cause.harm() == Harm::SinglePoint;

    // Whether a slow node does harm depends on timeouts and promises, which may be guessed. A lost node does harm with any.
    let is_indirect = symptom.cause.is_lack_of_replicas() && !symptom.is_plain_outage();

    let ranks = [
        faults.len() as u64,
        if is_single_point { scope } else { 0 },
        u64::from(is_indirect),
        // The brief faults happen most often, and their runs are the cheapest to explain and repair.
        u64::from(faults.iter().any(|fault| !fault.is_basic())),
        u64::from(cell.outcome() != Outcome::AlwaysBroken),
        // One cell gives the size of all calls that hang, so it should be the worst.
        if symptom.cause == Cause::Hang { 0 } else { (run.broken.len() as u64).min(7) },
        scope,
        // Everybody knows what it means that a node is down.
        faults
            .first()
            .filter(|_| is_single_point)
            .map_or(0, |fault| u64::from(fault.mode as u8 > 0)),
    ];
    ranks.iter().fold(0, |key, rank| key << 3 | rank) << 32 | descending(size.as_ref())
}

/// Moves a cell that does far more damage to data before the clearest one of its cause.
pub(super) fn promote_worst(symptoms: &mut [CellSymptom]) {
    for index in 0..symptoms.len() {
        let (earlier, rest) = symptoms.split_at_mut(index);
        let clearest = &rest[0];
        if clearest.cause.harm() != Harm::Data
            || earlier.iter().any(|other| other.cause == clearest.cause)
        {
            continue;
        }
        let is_rival = |other: &CellSymptom| {
            (other.cause, other.property, other.faults.len())
                == (clearest.cause, clearest.property, clearest.faults.len())
                && other.victims() > FAR_WORSE * clearest.victims()
        };
        // Of equal sizes, the clearest wins.
        let rivals = (1..rest.len()).rev().filter(|offset| is_rival(&rest[*offset]));
        if let Some(worst) = rivals.max_by_key(|offset| rest[*offset].victims()) {
            rest[..=worst].rotate_right(1);
        }
    }
}

/// A key of 32 bits that puts larger sizes first.
fn descending(size: Option<&Size>) -> u64 {
    u64::from(!size.map_or(0, |size| u32::try_from(size.requests).unwrap_or(u32::MAX)))
}
