//! Computes the texts of records in portions.
//!
//! It uses its own copy of the world and does not change the run. So long lists and searches can be
//! processed without moving the cursor. [`kernel::narrate`] creates the texts.

use crate::checkpoint::Checkpoint;
use kernel::config::Config;
use kernel::narrate::{Line, Narrator};
use kernel::trace::Trace;

/// A reader of texts.
pub struct LineReader {
    moment: Checkpoint,
    config: Config,
    trace: Trace,
    /// Lines that come before the state of the world.
    before: Vec<Line>,
}

impl LineReader {
    /// Starts at a checkpoint and returns lines from `from` on. `before` has the lines from that
    /// record to the checkpoint, if the checkpoint is later. `trace` has the data that records
    /// refer to.
    pub(crate) fn new(
        moment: Checkpoint,
        config: Config,
        trace: Trace,
        from: u32,
        before: Vec<Line>,
    ) -> LineReader {
        let trace = Trace { narrator: Some(Narrator::of(from..u32::MAX)), ..trace };
        LineReader { moment, config, trace, before }
    }

    /// The index of the next record.
    pub fn at(&self) -> u32 {
        self.moment.records()
    }

    /// Leaves out the lines before a record, because writing them takes most of the time.
    pub fn omit_until(&mut self, from: u32) {
        if let Some(narrator) = &mut self.trace.narrator {
            narrator.wanted.start = from;
        }
    }

    /// The current state.
    pub(crate) fn moment(&self) -> &Checkpoint {
        &self.moment
    }

    /// Reads up to the record `until`, but at most about `most` records, and returns their lines.
    /// The last event is always read completely.
    pub fn read(&mut self, until: u32, most: u32) -> Vec<Line> {
        let end = until.min(self.at().saturating_add(most));
        while self.at() < end {
            // The records are known already; only the texts are needed.
            self.trace.records.truncate(0);
            if !self.moment.step(&self.config, &mut self.trace) {
                break;
            }
        }
        let mut lines = std::mem::take(&mut self.before);
        if let Some(narrator) = &mut self.trace.narrator {
            lines.append(&mut narrator.lines);
        }
        lines
    }
}
