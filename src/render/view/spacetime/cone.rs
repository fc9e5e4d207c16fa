//! The causal past and future of an event.
//!
//! The records of a node follow each other, and each record follows its cause. So the past of an
//! event includes, in each process, all records up to some record, and its future all from some
//! record on. One pass back and one forward find both.

use std::ops::Range;

use kernel::ids::RecordId;
use kernel::record::{EventKind, Record, Records};

/// The past and the future of an event, within a range of records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cone {
    /// The records of the event: those of one process at one time.
    pub event: Range<u32>,
    /// The number of earlier events in the range that led to it.
    pub before: usize,
    /// The number of later events in the range that it led to.
    pub after: usize,
    /// Whether events before the range led to it too.
    pub reaches_back: bool,
    /// For each process: records before this one are in the past.
    past: Vec<u32>,
    /// For each process: this record and all later ones are in the future.
    future: Vec<u32>,
    /// The direct causes within the range, from the first one to the event.
    line: Vec<u32>,
}

/// The relation of a record to the selected event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// It is part of that event.
    Itself,
    /// It is a direct or indirect cause.
    Cause,
    /// It is in the causal past, so it may have influenced the event.
    Past,
    /// It is in the causal future, so the event may have influenced it.
    Future,
    /// They are concurrent.
    Apart,
}

impl Cone {
    /// The past and future of an event within a range of records.
    pub fn of(records: &Records, event: Range<u32>, range: Range<u32>, nodes: usize) -> Cone {
        let mut cone = Cone {
            past: vec![0; nodes + 1],
            future: vec![u32::MAX; nodes + 1],
            line: Vec::new(),
            before: 0,
            after: 0,
            reaches_back: false,
            event,
        };
        cone.look_back(records, &range, nodes);
        cone.extend(records, &range, nodes);
        cone.trace(records, range.start);
        cone
    }

    /// The relation of a record to the event.
    pub fn relation(&self, id: u32, record: &Record) -> Relation {
        let Some(here) = process(record, self.past.len() - 1) else { return Relation::Apart };
        if self.event.contains(&id) {
            Relation::Itself
        } else if self.is_in_line(id) {
            Relation::Cause
        } else if id < self.past[here] {
            Relation::Past
        } else if id >= self.future[here] {
            Relation::Future
        } else {
            Relation::Apart
        }
    }

    /// The direct causes within the range, from the first one to the event.
    pub fn line(&self) -> &[u32] {
        &self.line
    }

    /// The first record of a process after the past, and the first one of the future.
    pub fn reach(&self, process: usize) -> (Option<u32>, Option<u32>) {
        let past = self.past.get(process).copied().filter(|it| *it > 0).map(|it| it - 1);
        (past, self.future.get(process).copied().filter(|it| *it < u32::MAX))
    }

    fn is_in_line(&self, id: u32) -> bool {
        self.line.binary_search(&id).is_ok()
    }

    fn look_back(&mut self, records: &Records, range: &Range<u32>, nodes: usize) {
        let event = self.event.clone();
        if let Some(here) = at(records, event.start).and_then(|it| process(it, nodes)) {
            self.past[here] = event.end;
        }
        for id in (range.start..event.end).rev() {
            let Some(record) = at(records, id) else { continue };
            let Some(here) = process(record, nodes) else { continue };
            if id >= self.past[here] {
                continue;
            }
            if !event.contains(&id) && begins(records, id) {
                self.before += 1;
            }
            let cause = record.cause;
            let Some(there) = known(records, cause).and_then(|it| process(it, nodes)) else {
                continue;
            };
            self.past[there] = self.past[there].max(cause.0 + 1);
            self.reaches_back |= cause.0 < range.start;
        }
        // Earlier records of the same process count as well. The search is short, because each node
        // boots at the beginning.
        let mut early = records.range(0..range.start as usize);
        let led = |record: &Record| process(record, nodes).is_some_and(|it| self.past[it] > 0);
        self.reaches_back |= early.any(led);
    }

    fn extend(&mut self, records: &Records, range: &Range<u32>, nodes: usize) {
        let event = self.event.clone();
        if let Some(here) = at(records, event.start).and_then(|it| process(it, nodes)) {
            self.future[here] = event.start;
        }
        for id in event.start..range.end {
            let Some(record) = at(records, id) else { break };
            let Some(here) = process(record, nodes) else { continue };
            let cause = record.cause;
            let led = known(records, cause).and_then(|it| process(it, nodes));
            if led.is_some_and(|there| cause.0 >= self.future[there]) {
                self.future[here] = self.future[here].min(id);
            }
            if id >= self.future[here] && !event.contains(&id) && ends(records, id) {
                self.after += 1;
            }
        }
    }

    /// Follows the direct causes back.
    fn trace(&mut self, records: &Records, first: u32) {
        let mut next = self.event.start;
        while next >= first && self.line.len() < 1_000 {
            self.line.push(next);
            let Some(record) = at(records, next) else { break };
            match known(records, record.cause) {
                Some(_) if record.cause.0 < next => next = record.cause.0,
                Some(_) | None => break,
            }
        }
        self.line.reverse();
    }
}

/// The range of records around `id` that belong to the same process and time: one step of a node.
pub fn event_of(records: &Records, id: u32) -> Range<u32> {
    let mut event = id..id + 1;
    while event.start > 0 && !begins(records, event.start) {
        event.start -= 1;
    }
    while !ends(records, event.end - 1) {
        event.end += 1;
    }
    event
}

/// The process of a record: a node, by its id, or the number after all nodes for actions from
/// outside. `None` for a lost message, because no process notices the loss.
pub fn process(record: &Record, nodes: usize) -> Option<usize> {
    match record.what {
        EventKind::Acted(_) => Some(nodes),
        EventKind::Lost { .. } => None,
        _ => Some(record.node.index()),
    }
}

fn at(records: &Records, id: u32) -> Option<&Record> {
    records.get(id as usize)
}

fn known(records: &Records, id: RecordId) -> Option<&Record> {
    if id == RecordId::NONE { None } else { records.get(id.index()) }
}

fn begins(records: &Records, id: u32) -> bool {
    id == 0 || !together(records, id - 1)
}

fn ends(records: &Records, id: u32) -> bool {
    !together(records, id)
}

/// Whether a record and the next one belong to one event.
fn together(records: &Records, id: u32) -> bool {
    let (Some(a), Some(b)) = (at(records, id), at(records, id + 1)) else { return false };
    let whose = |record: &Record| process(record, usize::from(u16::MAX));
    a.at == b.at && whose(a).is_some() && whose(a) == whose(b)
}

#[cfg(test)]
mod tests;
