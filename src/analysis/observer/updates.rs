//! Lost updates. If x=10 was written once, and two committed transactions have read it and then written x, one of them
//! has overwritten the other's write without seeing it.

use crate::Tally;
use crate::history::{History, Op};
use kernel::vec_map::VecMap;
use pattern::clients::{Access, Row, Sighting};

pub(crate) fn lost(history: &History) -> Tally {
    let journal = &history.testimony.journal;

    // A dirty read can see any write, so those of aborted transactions count too.
    let mut unreplaced: VecMap<Row, u32> = VecMap::default();
    for entry in journal.entries().iter() {
        if let Sighting::Loaded(row) | Sighting::Accessed(_, Access::Write(row)) = entry.sighting {
            *unreplaced.get_or_insert_with(row, || 0) += 1;
        }
    }

    let mut tally = Tally::default();
    for (op, steps) in journal.transactions().iter() {
        if !history.ops.get(op.0 as usize).is_some_and(Op::is_acknowledged) {
            continue;
        }
        for row in replaced(steps) {
            // The writer of an unknown value has not had its response.
            let left = unreplaced.get_or_insert_with(row, || 1);
            tally.add(*left == 0);
            *left = left.saturating_sub(1);
        }
    }
    tally
}

/// The existing rows that a transaction has written, as it last read them before.
fn replaced(steps: &[Access]) -> Vec<Row> {
    let mut last_read = VecMap::default();
    let mut replaced = Vec::new();
    for step in steps {
        match *step {
            Access::Read(row) => _ = last_read.insert(row.name, row),
            Access::Write(row) => replaced.extend(last_read.remove(&row.name)),
        }
    }
    replaced.retain(|row| row.value.is_some());
    replaced
}
