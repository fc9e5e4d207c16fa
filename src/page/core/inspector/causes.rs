//! The chain of causes of a record.

use crate::pane::Pane;
use kernel::ids::RecordId;
use kernel::narrate::Line;
use run::Sim;

/// The maximum length of a chain of causes.
const CHAIN_MAX: usize = 6;

/// The maximum number of records that are replayed for a text of a run that has discarded some.
const REPLAYED_MAX: u32 = 100_000;

impl Pane {
    /// A record and its causes, each the cause of the one before.
    pub fn chain(&mut self, from: RecordId) -> Vec<Line> {
        let mut chain = Vec::new();
        let mut next = Some(from);
        while let Some(record) = next.filter(|_| chain.len() < CHAIN_MAX) {
            chain.extend(self.line(record));
            next = cause(self.session.sim(), record);
        }
        chain
    }

    /// The text of a record. Each is computed once. In a long run of a design, only those near the cursor are.
    pub fn line(&mut self, record: RecordId) -> Option<Line> {
        let texts = self.inspector.lines.get(self.session.edition(), Vec::new);
        if texts.len() > 400 {
            texts.clear();
        }
        let known = texts.iter().find(|line| line.record == record).cloned();
        known.or_else(|| {
            let most = if self.session.has_discarded() { REPLAYED_MAX } else { u32::MAX };
            let sim = self.session.sim();
            (sim.position().abs_diff(record.0) <= most).then_some(())?;
            let mut walk = Some(sim.line_reader(record.0))
                .filter(|it| record.0.saturating_sub(it.at()) <= most)?;
            let lines = walk.read(record.0 + 1, u32::MAX).into_iter();
            let line = lines.into_iter().find(|line| line.record == record)?;
            texts.push(line.clone());
            Some(line)
        })
    }
}

/// The cause of a record, if it has one.
pub fn cause(sim: &dyn Sim, record: RecordId) -> Option<RecordId> {
    let cause = sim.records().get(record.index())?.cause;
    (cause != RecordId::NONE && cause.0 < record.0).then_some(cause)
}
