//! Vector clocks: they tell which events happened before others.
//!
//! They follow from the records alone: the records of a node follow each other, and each record
//! follows its cause. Actions from outside have their own process. Lost messages are not events,
//! because no process notices them.

use std::collections::BTreeMap;
use std::ops::Range;

use kernel::ids::RecordId;
use kernel::record::{Record, Records};
use view::spacetime::cone::process;

/// For each process, the number of its events up to and including this one that happened before.
/// The last process stands for actions from outside.
pub type Clock = Vec<u32>;

/// Computes the clocks of a run's records, one after the other.
pub struct Clocks {
    /// The id of the next record.
    next: u32,
    /// The current clock of each process.
    now: Vec<Clock>,
    /// The clocks of records that are causes of later records in other processes, with the number
    /// of these.
    kept: BTreeMap<u32, (Clock, u32)>,
    /// For each record, the number of records in other processes that it caused.
    wanted: BTreeMap<u32, u32>,
}

impl Clocks {
    /// Starts a range of the records of a run with this many nodes. Earlier records are ignored.
    pub fn new(records: &Records, range: Range<u32>, nodes: usize) -> Clocks {
        let mut wanted = BTreeMap::new();
        for record in records.range(range.start as usize..range.end as usize) {
            let cause = record.cause;
            let known = range.contains(&cause.0).then(|| &records[cause.index()]);
            if known.is_some_and(|known| process(known, nodes) != process(record, nodes)) {
                *wanted.entry(cause.0).or_insert(0) += 1;
            }
        }
        Clocks {
            next: range.start,
            now: vec![vec![0; nodes + 1]; nodes + 1],
            kept: BTreeMap::new(),
            wanted,
        }
    }

    /// The process and the clock of the next record; `None` if it is not an event.
    pub fn pass(&mut self, record: &Record) -> Option<(usize, &Clock)> {
        let id = self.next;
        self.next += 1;
        let cause = self.cause(record.cause);
        let here = process(record, self.now.len() - 1)?;
        let clock = &mut self.now[here];
        for (known, new) in clock.iter_mut().zip(cause.unwrap_or_default()) {
            *known = new.max(*known);
        }
        clock[here] += 1;
        if let Some(wanted) = self.wanted.remove(&id) {
            self.kept.insert(id, (clock.clone(), wanted));
        }
        Some((here, &self.now[here]))
    }

    /// The clock of a cause in another process. It is removed after its last use.
    fn cause(&mut self, id: RecordId) -> Option<Clock> {
        let (clock, wanted) = self.kept.get_mut(&id.0)?;
        *wanted -= 1;
        if *wanted > 0 {
            return Some(clock.clone());
        }
        self.kept.remove(&id.0).map(|(clock, _)| clock)
    }
}
