//! Reads the lines of a run in portions, grouped by time.

use std::collections::VecDeque;

use kernel::narrate::Line;
use kernel::record::EventKind;
use kernel::time::Time;
use run::Sim;
use run::line_reader::LineReader;

/// A run that is being read.
pub struct Reader<'a> {
    sim: &'a dyn Sim,
    reader: LineReader,
    last_lines: VecDeque<Line>,
    /// The index after the last computed line.
    next: u32,
    end: u32,
}

/// The number of records whose lines are computed at once.
const PORTION: u32 = 8_192;

impl<'a> Reader<'a> {
    /// Reads a run between two times, up to which it has been computed.
    pub fn new(sim: &'a dyn Sim, from: Time, until: Time) -> Reader<'a> {
        let records = sim.records();
        let next = records.partition_point(|record| record.at < from) as u32;
        let end = records.partition_point(|record| record.at <= until) as u32;
        Reader { sim, reader: sim.line_reader(next), last_lines: VecDeque::new(), next, end }
    }

    /// The time of the next line.
    pub fn next_at(&self) -> Option<Time> {
        match self.last_lines.front() {
            Some(line) => Some(line.at),
            None if self.next < self.end => Some(self.sim.records()[self.next as usize].at),
            None => None,
        }
    }

    /// The lines of this time, if they are the next ones.
    pub fn instant(&mut self, at: Time) -> Vec<Line> {
        let mut lines = Vec::new();
        while self.next_at() == Some(at) {
            match self.last_lines.pop_front() {
                Some(line) => lines.push(line),
                None => {
                    self.last_lines = self.reader.read(self.end, PORTION).into();
                    self.next = self.last_lines.back().map_or(self.next, |it| it.record.0 + 1);
                }
            }
        }
        lines
    }

    /// The lines of events that a node can notice. Actions on the node and lost messages are left
    /// out.
    pub fn noticed(&self, node: &str, lines: &[Line]) -> Vec<Line> {
        let records = self.sim.records();
        let own = |line: &&Line| {
            let record = &records[line.record.index()];
            !matches!(record.what, EventKind::Acted(_) | EventKind::Lost { .. })
                && self.sim.names().of(record.node) == node
        };
        lines.iter().filter(own).cloned().collect()
    }
}
