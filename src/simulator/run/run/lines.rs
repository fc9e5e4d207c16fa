//! The records of a run as text, one *line* for each.
//!
//! A record has no text, and only the pattern can describe a message while it exists. So lines come from a replay with a
//! narrator. Once somebody has read lines, the narrator also runs along with the cursor, and the latest lines are cached.

use std::ops::Range;

use kernel::history::Operation;
use kernel::narrate::{Line, Narrator};
use kernel::time::Duration;
use kernel::trace::Trace;

use super::Run;
use crate::line_reader::LineReader;

/// The maximum number of cached lines.
const CACHED_LINES_MAX: usize = 4_096;
/// For longer moves of the cursor, only the lines of the last part are computed.
pub(super) const LINES_SPAN: Duration = Duration::secs(2);

impl Run {
    pub(super) fn read_lines(&mut self, range: Range<u32>) -> Vec<Line> {
        let range = range.start..range.end.min(self.trace.records.len() as u32);
        if range.is_empty() {
            return Vec::new();
        }
        self.are_lines_read = !self.here.world.has_window();

        let cached_from = self.cached_lines.first().map_or(u32::MAX, |line| line.record.0);
        if cached_from > range.start || self.cached_until() < range.end {
            self.cached_lines = self.read_from(range.start).read(range.end, u32::MAX);
            // A reader finishes its last event, which can go beyond the range.
            self.cached_lines.retain(|line| line.record.0 < range.end);
        }
        let cached_from = self.cached_lines.first().map_or(0, |line| line.record.0);
        let offset = (range.start - cached_from) as usize;
        self.cached_lines[offset..].iter().take(range.len()).cloned().collect()
    }

    /// A replay that yields the lines from the record with this index on.
    pub(super) fn read_from(&self, from: u32) -> LineReader {
        let start = self.latest(&|checkpoint| checkpoint.world.records <= from).clone();
        // Texts need the answers that they tell, which the reader computes again.
        let unanswered = self.trace.history.iter().map(|operation| Operation {
            client: operation.client,
            call: operation.call.clone(),
            invoked: operation.invoked,
            answer: None,
        });
        let history = unanswered.collect();
        let trace = Trace { history, spans: self.trace.spans.clone(), ..Trace::default() };
        let boots = self.boots.get(from as usize..).unwrap_or_default();
        LineReader::new(start, self.config.clone(), trace, from, boots.to_vec())
    }

    /// Computes lines while `body` moves the world, and adds them to the cache.
    #[inline(never)]
    pub(super) fn with_lines<T>(&mut self, body: impl FnOnce(&mut Self) -> T) -> T {
        self.trace.narrator = Some(Narrator::of(self.cached_until()..u32::MAX));
        let result = body(self);
        if let Some(narrator) = self.trace.narrator.take() {
            self.cache(narrator.lines);
        }
        result
    }

    /// The index after the last cached line, or the cursor's position if there is none.
    fn cached_until(&self) -> u32 {
        self.cached_lines.last().map_or(self.here.world.records, |line| line.record.0 + 1)
    }

    fn cache(&mut self, lines: Vec<Line>) {
        let Some(first) = lines.first() else { return };
        // The cache has no gaps, so that a record's index gives its place.
        if first.record.0 != self.cached_until() {
            self.cached_lines.clear();
        }
        self.cached_lines.extend(lines);
        let surplus = self.cached_lines.len().saturating_sub(CACHED_LINES_MAX);
        self.cached_lines.drain(..surplus);
    }
}
