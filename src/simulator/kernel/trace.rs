//! Everything that a run has recorded so far: records, notes, the history of clients, and spans.
//!
//! It only grows when a world moves beyond its end. If a world was restored and runs through the
//! recorded part again, all records are already there.

use crate::config::Config;
use crate::history::{Operation, Outcome, WorkloadRequest};
use crate::ids::{Numbers, OpId, RecordId, SpanId};
use crate::narrate::Narrator;
use crate::record::{Record, Records};
use crate::span::{SpanStatus, TraceSpan};

/// The records of a run, and the data that they refer to.
#[derive(Clone, Debug, Default)]
pub struct Trace {
    /// All records, by id.
    pub records: Records,
    /// The log messages of nodes, by the number in [`crate::record::EventKind::Noted`].
    pub notes: Vec<String>,
    /// The requests of the automatic workload, in order.
    pub workload: Vec<WorkloadRequest>,
    /// The operations of clients, by id.
    pub history: Vec<Operation>,
    /// The spans, by id.
    pub spans: Vec<TraceSpan>,
    /// What actions did not find, in order.
    pub misses: Vec<NoOpAction>,
    /// Describes records as text while the run passes them, if someone needs the texts.
    pub narrator: Option<Narrator>,
}

/// An action that had no effect, or none on one of its nodes or links, because what it was meant for was
/// not there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NoOpAction {
    /// The index of the action.
    pub action: u32,
    /// The reason: `n0 is already down`.
    pub why: String,
}

/// Writes the records, with the names that are needed for their texts.
pub struct Recorder<'a> {
    /// The constant data of the run.
    pub plan: &'a Config,
    /// The recorded data.
    pub trace: &'a mut Trace,
}

impl Recorder<'_> {
    /// Describes a record as text, with these words for what only its protocol knows.
    #[cold]
    pub fn write_record(&mut self, id: RecordId, record: &Record, words: String) {
        if let Some(narrator) = &mut self.trace.narrator {
            narrator.write_record(id, record, self.plan.words(), words);
        }
    }
}

impl Trace {
    /// Adds the record with this id.
    #[inline(always)]
    pub fn record(&mut self, id: RecordId, record: Record) {
        if id.index() >= self.records.len() {
            self.records.push(record);
        } else {
            let is_same = |known: &Record| *known == record;
            debug_assert!(
                self.records.get(id.index()).is_none_or(is_same),
                "a replay must not differ"
            );
        }
    }

    /// Whether the text of a record is needed.
    #[inline]
    pub fn wants(&self, id: RecordId) -> bool {
        self.narrator.as_ref().is_some_and(|narrator| narrator.wants(id))
    }

    /// Adds the note with this number.
    pub fn note(&mut self, index: u32, text: String) {
        if self.notes.len() == index as usize {
            self.notes.push(text);
        }
    }

    /// Adds the miss with this number.
    pub fn miss(&mut self, index: u32, miss: NoOpAction) {
        if self.misses.len() == index as usize {
            self.misses.push(miss);
        }
    }

    /// Adds the request of the automatic workload with this number.
    pub fn workload(&mut self, index: u32, request: WorkloadRequest) {
        if self.workload.len() == index as usize {
            self.workload.push(request);
        }
    }

    /// Adds an operation.
    pub fn invoke(&mut self, op: OpId, operation: Operation) {
        if self.history.len() == op.0 as usize {
            self.history.push(operation);
        }
    }

    /// Adds the answer to an operation.
    pub fn complete(&mut self, op: OpId, record: RecordId, outcome: Outcome) {
        if let Some(operation) = self.history.get_mut(op.0 as usize) {
            operation.answer.get_or_insert((record, outcome));
        }
    }

    /// Adds a span.
    pub fn open(&mut self, span: SpanId, work: TraceSpan) {
        if self.spans.len() == span.0 as usize {
            self.spans.push(work);
        }
    }

    /// Adds the end of a span.
    pub fn close(&mut self, span: SpanId, record: RecordId, how: SpanStatus) {
        if let Some(work) = self.spans.get_mut(span.0 as usize) {
            work.closed.get_or_insert((record, how));
        }
    }

    /// Keeps only so many records, notes, operations and spans.
    pub fn truncate(&mut self, records: u32, notes: u32, numbers: Numbers) {
        self.records.truncate(records as usize);
        self.notes.truncate(notes as usize);
        let passed = self.workload.partition_point(|request| request.record.0 < records);
        self.workload.truncate(passed);
        self.history.truncate(numbers.operations as usize);
        for operation in &mut self.history {
            operation.answer.take_if(|(record, _)| record.0 >= records);
        }
        self.spans.truncate(numbers.spans as usize);
        for work in &mut self.spans {
            work.closed.take_if(|(record, _)| record.0 >= records);
        }
    }
}
