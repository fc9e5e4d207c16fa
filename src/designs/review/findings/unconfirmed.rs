//! Chooses the screened faults that run again at the real rate, so that every size of a finding is from that rate.

use std::collections::BTreeSet;

use super::cause::Diagnosis;
use super::{all_experiments, diagnose, gather, identity, survival};
use crate::faults::Table;

/// The screened experiments that a finding would quote: the clearest of each sort and of each id. `with_worst` adds those with
/// the most victims, which can be compared only until some have run at the real rate.
pub(crate) fn unconfirmed(table: &Table, with_worst: bool) -> Vec<usize> {
    let (diagnoses, _) = diagnose(table, all_experiments(table));
    let named =
        Vec::from_iter(diagnoses.iter().map(|found| (found, identity::of_diagnosis(found))));
    let sort = |found: &Diagnosis| (found.cause, found.block, found.callee);

    let mut cells = Vec::from_iter(survival::worst_unpromised(table).map(|(cell, _)| cell));
    for alike in gather(named.clone(), |one, other| one.1 == other.1) {
        cells.push(alike[0].0.cell);
    }
    for alike in gather(named, |one, other| sort(one.0) == sort(other.0)) {
        let screened =
            alike.iter().rev().map(|(found, _)| found).filter(|found| found.run.is_screened);
        let worst = screened.max_by_key(|found| found.victims()).filter(|_| with_worst);
        cells.extend([alike[0].0.cell].into_iter().chain(worst.map(|found| found.cell)));
    }
    let screened = cells.into_iter().filter(|cell| table.is_screened(cell));
    Vec::from_iter(BTreeSet::from_iter(screened.filter_map(|cell| cell.experiment)))
}
