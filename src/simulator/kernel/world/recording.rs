//! Writes what happens into the trace, and hashes it into the digest by which two runs are compared.

use std::hash::Hasher;

use super::World;
use crate::ids::{NodeId, RecordId};
use crate::limits;
use crate::record::{EventKind, Record};
use crate::trace::{NoOpAction, Recorder, Trace};

/// For records that need no further description.
pub(crate) const NO_WORDS: &dyn Fn(&Trace) -> String = &|_| String::new();

impl World {
    /// Adds a record, and includes it in the digest.
    #[inline(never)]
    pub(crate) fn record(
        &mut self,
        recorder: &mut Recorder,
        cause: RecordId,
        node: NodeId,
        what: EventKind,
        words: &dyn Fn(&Trace) -> String,
    ) -> RecordId {
        self.record_here(recorder, cause, node, what, words)
    }

    /// [`World::record`], compiled into its caller. That is faster and takes more code, so it is for messages and timers.
    #[inline(always)]
    pub(crate) fn record_here(
        &mut self,
        recorder: &mut Recorder,
        cause: RecordId,
        node: NodeId,
        what: EventKind,
        words: impl Fn(&Trace) -> String,
    ) -> RecordId {
        let id = RecordId(self.records);
        let record = Record { at: self.now, cause, node, what };
        self.records += 1;
        // A search only wants verdicts, so it neither keeps nor hashes its records.
        if !recorder.plan.forgets || self.has_window && !recorder.plan.is_only_judged {
            recorder.trace.record(id, record);
        } else if recorder.plan.is_only_judged {
            return id;
        }
        for word in record.words() {
            self.digest.word(word);
        }
        // Texts are expensive, so they are made only for the lines that somebody reads.
        if recorder.trace.wants(id) {
            let words = words(recorder.trace);
            recorder.write_record(id, &Record { at: self.now, cause, node, what }, words);
        }
        id
    }

    /// Adds a note without including its text in the digest.
    pub(crate) fn note(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        text: String,
    ) {
        let index = self.notes;
        self.notes += 1;
        self.told += limits::of_text(&text);
        self.record(recorder, cause, id, EventKind::Noted(index), &|_| text.clone());
        recorder.trace.note(index, text);
    }

    /// The current action has found nothing to act on at a node. The digest does not need the note,
    /// because it follows from what is already included.
    pub(crate) fn miss(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        acted: RecordId,
        text: &str,
    ) {
        self.miss_silently(recorder, format!("{} {text}", recorder.plan.names.of(id)));
        self.note(recorder, id, acted, text.into());
    }

    /// Reports that the current action had no effect, without a note. A new record would change the digests of old links.
    pub(crate) fn miss_silently(&mut self, recorder: &mut Recorder, reason: String) {
        self.miss_action(recorder, self.acted - 1, reason);
    }

    /// Reports that an action had no effect. It need not be the current one, since it may have waited at its node.
    pub(crate) fn miss_action(&mut self, recorder: &mut Recorder, action: u32, reason: String) {
        recorder.trace.miss(self.misses, NoOpAction { action, why: reason });
        self.misses += 1;
    }

    /// The digest of everything so far.
    pub fn digest(&self) -> u64 {
        self.digest.finish()
    }
}
