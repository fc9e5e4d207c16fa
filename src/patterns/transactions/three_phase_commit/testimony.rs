//! Counts the harm to clients: commits that were reported and then lost.
//! The simulator's observer compares the clients' history with the data given here. Each `count` names what is counted,
//! the rule with its data, and the properties that forbid the harm.

use super::ThreePhaseCommit;
use kernel::history::Key;
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Rule, Testimony};

/// The set of transactions in the history.
pub(super) const TRANSACTIONS: Key = Key(b't');

pub(super) fn give(
    _: &ThreePhaseCommit,
    evidence: &Evidence<ThreePhaseCommit>,
    testimony: &mut Testimony,
) {
    // A transaction survives if some process has committed it or is undecided, and none has aborted it.
    let mut survives = VecMap::default();
    for disk in evidence.cluster.ids().map(|id| evidence.cluster.disk(id)) {
        for &(tid, is_commit) in disk.decisions.iter() {
            *survives.get_or_insert_with(tid, || true) &= is_commit;
        }
        if let Some(tid) = disk.undecided() {
            survives.get_or_insert_with(tid, || true);
        }
    }
    survives.retain(|_, has_survived| *has_survived);

    let surviving = survives.iter().map(|(tid, _)| (TRANSACTIONS, tid.0)).collect();
    let properties = &["atomicity", "agreement", "durable"];
    testimony.count("commit", Rule::LostItems(Some(surviving)), properties);
}
