//! Lists the participants' writes for the simulator's observer, which compares them with the clients' history.
//!
//! A write that a client saw commit is *lost* if its participant has neither committed it nor can still do so. It is
//! *duplicated* if it was committed more often than it was requested.

use super::TwoPhaseCommit;
use super::message::{Message, Work};
use super::properties::{participant, records};
use super::wal::Record;
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Item, Rule, Testimony};

/// If a write is lost, at least one of these properties must be violated.
const NO_LOSS: &[&str] =
    &["durable", "reported", "decided", "ac1-agreement", "ac2-commit-validity", "ac4-stability"];

pub(super) fn give(
    params: &TwoPhaseCommit,
    evidence: &Evidence<TwoPhaseCommit>,
    testimony: &mut Testimony,
) {
    let mut committed = Vec::new();
    let mut undecided = Vec::new();
    for id in (0..params.participants as u8).map(|index| params.participant(index)) {
        // Only the prepared record has a transaction's writes, so the log is replayed as in recovery.
        let mut prepared = VecMap::default();
        for record in records(evidence.cluster, id) {
            match *record {
                Record::Prepared(tid, work) => _ = prepared.insert(tid, work),
                Record::Committed(tid) => committed.extend(prepared.remove(&tid)),
                Record::Aborted(tid) => _ = prepared.remove(&tid),
                Record::Commit(..) | Record::End(_) => {}
            }
        }

        // A running participant also has transactions that wait for locks, and are not in its log yet.
        match participant(evidence.cluster, id) {
            Some(running) => undecided.extend(running.open.iter().map(|(_, job)| job.work)),
            None => undecided.extend(prepared.iter().map(|(_, work)| *work)),
        }
    }

    // Writes that are still on their way to a participant are not lost either.
    undecided.extend(evidence.in_flight.iter().filter_map(|message| match message {
        Message::Prepare(_, work) => Some(*work),
        _ => None,
    }));

    let surviving = [writes(&committed), writes(&undecided)].concat();
    testimony.count("write", Rule::LostItems(Some(surviving)), NO_LOSS);
    testimony.count("write", Rule::Duplicated(vec![writes(&committed)]), &["begun-once"]);
}

/// The key and the value of each row that is written.
fn writes(parts: &[Work]) -> Vec<Item> {
    parts.iter().flat_map(|work| work.rows.keys().map(|key| (key, work.value))).collect()
}
