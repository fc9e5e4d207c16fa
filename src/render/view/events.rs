//! The data of the table of events: the records that match a filter, their texts, and a text
//! search.
//!
//! All work is done in portions, so that runs with millions of records never block the page.

use kernel::ids::{MessageId, NodeId, RecordId};
use kernel::narrate::Line;
use kernel::record::{EventKind as RecordKind, Record, Records};
use pattern::declare::{Glyph, Info};
use pattern::labels::Labels;
use run::Sim;
use run::line_reader::LineReader;

/// The filter of the table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// Only records that concern this node.
    pub node: Option<NodeId>,
    /// Only records of this kind.
    pub kind: EventCategory,
    /// Whether heartbeats are included, which would otherwise hide everything else.
    pub all: bool,
}

/// The kinds of records that can be chosen.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EventCategory {
    /// All records that have a row.
    #[default]
    Any,
    /// State transitions of nodes.
    Moves,
    /// Faults, violations and lost messages.
    Faults,
    /// Calls and answers of clients.
    Operations,
    /// Messages that nodes log.
    Notes,
    /// Expired timers. They have no row otherwise, because the reaction of the node shows them.
    Timers,
    /// Messages of one kind, sent and received.
    Message(u8),
}

impl Filter {
    /// Whether a record matches the filter.
    pub fn passes(&self, record: &Record, info: &Info) -> bool {
        self.node.is_none_or(|node| nodes_of(record).contains(&node))
            && match self.kind {
                EventCategory::Any => has_row(record, info, self.all),
                EventCategory::Moves => matches!(record.what, RecordKind::Moved { .. }),
                EventCategory::Faults => is_fault(record),
                EventCategory::Operations => {
                    matches!(record.what, RecordKind::Invoked(_) | RecordKind::Completed(_))
                }
                EventCategory::Notes => matches!(record.what, RecordKind::Noted(_)),
                EventCategory::Timers => matches!(record.what, RecordKind::Expired { .. }),
                EventCategory::Message(wanted) => matches!(record.what,
                    RecordKind::Sent { kind, .. } | RecordKind::Delivered { kind, .. } | RecordKind::Lost { kind, .. }
                        if kind == wanted),
            }
    }
}

/// The nodes that a record concerns.
pub fn nodes_of(record: &Record) -> Vec<NodeId> {
    match record.message() {
        Some(MessageId { from, to, .. }) => vec![from, to],
        None => vec![record.node],
    }
}

/// The kinds of messages that are hidden by default, because there are too many of them.
pub fn heartbeats(info: &Info) -> impl Iterator<Item = &'static str> + '_ {
    info.messages.iter().filter(|it| it.glyph == Glyph::Dot).map(|it| it.name)
}

/// The style of a record in the table: `moved`, `fault`, `noted`, or empty.
pub fn class(record: &Record) -> &'static str {
    match record.what {
        RecordKind::Moved { .. } => "moved",
        RecordKind::Noted(_) | RecordKind::Completed(_) => "noted",
        RecordKind::Violated(_) => "violated",
        _ if is_fault(record)
            && record.what != RecordKind::Booted
            && record.what != RecordKind::Resumed =>
        {
            "fault"
        }
        _ => "plain",
    }
}

/// A message has one row, at its end; a timer has none if its node reacts.
fn has_row(record: &Record, info: &Info, all: bool) -> bool {
    match record.what {
        RecordKind::Sent { .. }
        | RecordKind::Expired { .. }
        | RecordKind::Measured { .. }
        | RecordKind::Opened(_)
        | RecordKind::Closed(_) => false,
        RecordKind::Delivered { kind, .. } => {
            all || info.messages.get(usize::from(kind)).is_none_or(|it| it.glyph != Glyph::Dot)
        }
        _ => true,
    }
}

fn is_fault(record: &Record) -> bool {
    matches!(
        record.what,
        RecordKind::Booted
            | RecordKind::Crashed
            | RecordKind::Paused
            | RecordKind::Resumed
            | RecordKind::Lost { .. }
            | RecordKind::Acted(_)
            | RecordKind::Violated(_)
            | RecordKind::Slowed(_)
            | RecordKind::Wiped
            | RecordKind::Clogged
            | RecordKind::Unclogged
    )
}

/// The records that match a filter, by their ids.
#[derive(Clone, Debug, Default)]
pub struct EventRows {
    filter: Filter,
    ids: Vec<u32>,
    /// The number of records that have been checked.
    checked: usize,
    /// The first record that the run had kept then.
    start: usize,
}

impl EventRows {
    /// An empty list for a filter.
    pub fn of(filter: Filter) -> EventRows {
        EventRows { filter, ..EventRows::default() }
    }

    /// Checks up to `most` further records; true when all have been checked. Requests are not listed as faults.
    pub fn extend(&mut self, sim: &dyn Sim, most: usize) -> bool {
        let records = sim.records();
        if follow_window(&mut self.start, records, &mut self.ids) {
            self.checked = 0;
        }
        self.checked = self.checked.max(records.start());
        let end = records.len().min(self.checked.saturating_add(most));
        let new = records.range(self.checked..end).zip(self.checked as u32..);
        let of_faults = self.filter.kind == EventCategory::Faults;
        let new =
            new.filter(|(record, _)| !(of_faults && run::faults::is_request_record(record, sim)));
        self.ids.extend(new.filter(|(it, _)| self.filter.passes(it, sim.info())).map(|(_, id)| id));
        self.checked = end.max(self.checked);
        self.checked >= records.len()
    }

    /// The ids of the records, in order.
    pub fn ids(&self) -> &[u32] {
        &self.ids
    }

    /// The filter.
    pub fn filter(&self) -> Filter {
        self.filter
    }
}

/// Removes the ids of records that a run has discarded since its first one was `start`. True if it has gone back and
/// lost them all.
fn follow_window(start: &mut usize, records: &Records, ids: &mut Vec<u32>) -> bool {
    let went_back = records.start() < std::mem::replace(start, records.start());
    ids.drain(..ids.partition_point(|id| went_back || (*id as usize) < *start));
    went_back
}

/// The number of records that are read before the time is checked.
const STRIDE: u32 = 256;
/// If the next record is further away than this, reading restarts there.
const REACH: u32 = 8_192;
/// The maximum number of cached texts.
const KEPT: usize = 3_000;

/// The texts of records, computed on demand.
#[derive(Default)]
pub struct EventText {
    /// In the order of their records.
    lines: Vec<Line>,
    reading: Option<LineReader>,
    /// The record for which the reader was started, at a checkpoint that can be far before it.
    aim: u32,
}

impl EventText {
    /// The text of a record, if it has been computed.
    pub fn of(&self, record: u32) -> Option<&Line> {
        let index = self.lines.binary_search_by_key(&record, |line| line.record.0).ok()?;
        self.lines.get(index)
    }

    /// Computes the texts of these records, in order, until `late` returns true. Returns whether
    /// all are finished.
    pub fn want(&mut self, sim: &dyn Sim, wanted: &[u32], late: &dyn Fn() -> bool) -> bool {
        let count = sim.records().len() as u32;
        for &record in wanted.iter().filter(|it| **it < count) {
            while self.of(record).is_none() {
                if late() {
                    return false;
                }
                let near = |it: &LineReader| {
                    it.at() <= record && record.abs_diff(it.at().max(self.aim)) < REACH
                };
                let reading = match self.reading.take().filter(near) {
                    Some(reading) => self.reading.insert(reading),
                    None => {
                        self.aim = record;
                        self.reading.insert(sim.line_reader(record))
                    }
                };
                let before = reading.at();
                reading.omit_until(record);
                let text = reading.read(record + 1, STRIDE);
                let stuck = text.is_empty() && reading.at() == before;
                self.keep(text);
                if stuck {
                    // After a change, the run may not have been computed up to this record yet.
                    self.reading = None;
                    break;
                }
            }
        }
        true
    }

    fn keep(&mut self, text: Vec<Line>) {
        let (Some(first), Some(last)) = (text.first(), text.last()) else { return };
        let (first, last) = (first.record.0, last.record.0);
        if self.lines.len() > KEPT {
            self.lines.clear();
        }
        let from = self.lines.partition_point(|line| line.record.0 < first);
        let to = self.lines.partition_point(|line| line.record.0 <= last);
        self.lines.splice(from..to, text);
    }
}

/// A text search in the rows of the table.
pub struct TextSearch {
    wanted: String,
    filter: Filter,
    reading: Option<LineReader>,
    found: Vec<u32>,
    checked: u32,
    /// The first record that the run had kept when it was last searched.
    start: usize,
}

impl TextSearch {
    /// Starts a case-insensitive search in the records that match a filter.
    pub fn of(wanted: &str, filter: Filter) -> TextSearch {
        let wanted = wanted.to_lowercase();
        TextSearch { wanted, filter, reading: None, found: Vec::new(), checked: 0, start: 0 }
    }

    /// Continues until all records have been searched or `late` returns true. Returns whether the
    /// search is finished.
    pub fn resume(&mut self, sim: &dyn Sim, late: &dyn Fn() -> bool) -> bool {
        let (records, info) = (sim.records(), sim.info());
        let count = records.len() as u32;
        let went_back = follow_window(&mut self.start, records, &mut self.found);
        if went_back || (self.checked as usize) < self.start {
            (self.checked, self.reading) = (self.start as u32, None);
        }
        while self.checked < count {
            if late() {
                return false;
            }
            let reading = self.reading.get_or_insert_with(|| sim.line_reader(self.checked));
            let before = reading.at();
            for line in reading.read(count, STRIDE) {
                let passes =
                    records.get(line.record.index()).is_some_and(|it| self.filter.passes(it, info));
                if passes && contains(&line, sim.labels(), &self.wanted) {
                    self.found.push(line.record.0);
                }
            }
            if reading.at() == before {
                break;
            }
            self.checked = self.checked.max(reading.at());
        }
        true
    }

    /// The matches so far, in order.
    pub fn found(&self) -> &[u32] {
        &self.found
    }

    /// The number of records that have been searched.
    pub fn checked(&self) -> u32 {
        self.checked
    }

    /// The next or previous match from a record; wraps around at the ends.
    pub fn next(&self, from: u32, forward: bool) -> Option<RecordId> {
        let found = &self.found;
        let next = if forward {
            found.get(found.partition_point(|it| *it <= from)).or(found.first())
        } else {
            let before = found.partition_point(|it| *it < from);
            found[..before].last().or(found.last())
        };
        next.map(|id| RecordId(*id))
    }
}

/// Whether a line contains a text, with the names of the nodes or with their labels.
fn contains(line: &Line, labels: &Labels, wanted: &str) -> bool {
    let has = |text: &str| {
        text.to_lowercase().contains(wanted)
            || labels.substitute(text).to_lowercase().contains(wanted)
    };
    has(&line.text) || has(&line.place)
}

/// A line with the labels of nodes instead of their names. It is cut if it is too long to read, as that of an action on
/// thousands of nodes is, because a browser would take long to lay it out.
pub fn labelled(line: &Line, labels: &Labels) -> Line {
    const LETTERS_MAX: usize = 2_000;

    let mut line = labels.line(line);
    if let Some((end, _)) = line.text.char_indices().nth(LETTERS_MAX) {
        line.text.replace_range(end.., "…");
    }
    line
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_cluster::{run_to, run_to_end};

    use kernel::time::Time;

    const ELECTION: &str = "faultline 1\npattern raft\nseed k3f9\n\
                            at 1s crash n0\nat 1.5s restart n0\nuntil 3s\n";

    #[test]
    fn a_line_that_is_too_long_to_read_is_cut() {
        let mut sim = run_to_end(ELECTION);
        let line = Line { text: "é".repeat(9_000), ..sim.lines(0..1).remove(0) };
        assert_eq!(labelled(&line, sim.labels()).text, "é".repeat(2_000) + "…");
    }

    fn rows(sim: &dyn Sim, filter: Filter) -> Vec<u32> {
        let mut rows = EventRows::of(filter);
        // Small portions give the same result.
        while !rows.extend(sim, 7) {}
        rows.ids().to_vec()
    }

    #[test]
    fn the_table_has_every_kind_it_is_asked_for() {
        let sim = run_to_end(ELECTION);
        let count = |kind| rows(&*sim, Filter { kind, ..Filter::default() }).len();
        let any = rows(&*sim, Filter::default());
        let life = rows(&*sim, Filter { all: true, ..Filter::default() });
        assert!(life.len() > 2 * any.len(), "heartbeats are passed over");
        assert!(count(EventCategory::Moves) >= 2, "somebody stood and won");
        assert!(count(EventCategory::Timers) > 0 && count(EventCategory::Notes) > 0);
        let faults = rows(&*sim, Filter { kind: EventCategory::Faults, ..Filter::default() });
        let acted = |id: &&u32| matches!(sim.records()[**id as usize].what, RecordKind::Acted(_));
        assert_eq!(faults.iter().filter(acted).count(), 2);
        let own = rows(&*sim, Filter { node: Some(NodeId(2)), all: true, ..Filter::default() });
        let concerns = |id: &u32| nodes_of(&sim.records()[*id as usize]).contains(&NodeId(2));
        assert!(!own.is_empty() && own.iter().all(concerns));
    }

    #[test]
    fn texts_computed_in_portions_are_the_same() {
        let mut sim = run_to_end(ELECTION);
        let all = sim.lines(0..u32::MAX);
        let shown: Vec<u32> = rows(&*sim, Filter::default());
        let mut words = EventText::default();
        for window in shown.chunks(30).rev().chain(shown.chunks(30)) {
            let late = std::cell::Cell::new(false);
            // Every second portion is interrupted.
            while !words.want(&*sim, window, &|| late.replace(!late.get())) {}
            for id in window {
                assert_eq!(words.of(*id), Some(&all[*id as usize]));
            }
        }
    }

    #[test]
    fn what_is_looked_for_is_found_wherever_it_is() {
        let mut sim = run_to_end(ELECTION);
        let all = sim.lines(0..u32::MAX);
        let mut search = TextSearch::of("STARTS an election", Filter::default());
        let late = std::cell::Cell::new(false);
        while !search.resume(&*sim, &|| late.replace(!late.get())) {}
        let expected = all.iter().filter(|line| line.text.contains("starts an election"));
        let expected: Vec<u32> = expected.map(|line| line.record.0).collect();
        assert_eq!(search.found(), expected);
        assert!(!expected.is_empty());
        let (first, last) = (expected[0], expected[expected.len() - 1]);
        assert_eq!(search.next(0, true), Some(RecordId(first)));
        assert_eq!(search.next(last, true), Some(RecordId(first)), "round the end");
        assert_eq!(search.next(first, false), Some(RecordId(last)), "round the start");
    }

    #[test]
    fn a_search_goes_on_when_the_run_does() {
        let mut sim = run_to(ELECTION, Time(500_000));
        let mut search = TextSearch::of("crashes", Filter::default());
        assert!(search.resume(&*sim, &|| false) && search.found().is_empty());
        sim.seek(Time(2_000_000)).expect("two seconds");
        assert!(search.resume(&*sim, &|| false));
        assert_eq!(search.found().len(), 1);
    }
}
