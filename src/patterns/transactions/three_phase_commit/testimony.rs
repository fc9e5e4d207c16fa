//! For the observer: the transactions that are committed or still can be. From these it counts the commits that were
//! reported and then lost.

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
    // A transaction stands if some process has committed it or is undecided, and none has aborted it.
    let mut standing = VecMap::default();
    for disk in evidence.cluster.ids().map(|id| evidence.cluster.disk(id)) {
        let undecided = disk.undecided().map(|tid| (tid, true));
        for (tid, can_commit) in disk.decisions.iter().copied().chain(undecided) {
            *standing.get_or_insert_with(tid, || true) &= can_commit;
        }
    }
    standing.retain(|_, stands| *stands);

    let held = standing.iter().map(|(tid, _)| (TRANSACTIONS, tid.0)).collect();
    testimony.count("commit", Rule::LostItems(Some(held)), &["atomicity", "agreement", "durable"]);
}
