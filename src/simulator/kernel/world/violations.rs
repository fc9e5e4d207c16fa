//! Records violations: of a pattern's properties, and of the implicit one, which is that nodes follow their state diagrams
//! and keep their own invariants.

use super::{NO_WORDS, World};
use crate::ids::{NodeId, RecordId};
use crate::record::EventKind;
use crate::trace::{Recorder, Trace};
use crate::verdicts::{CheckFailure, Violation, ViolationEvent};

/// What is said of a property that broke under conditions for which the protocol does not guarantee it.
pub const BEYOND: &str = "outside the fault model";
/// What is said of a property that broke under parameters for which the protocol does not guarantee it.
pub const WEAK: &str = "weak configuration";

impl World {
    /// Reports that the running handler has found one of its invariants broken.
    pub fn report_bug(&mut self, reason: &'static str) {
        self.bug = Some(reason);
    }

    /// Records a broken invariant as a violation of the implicit property.
    #[cold]
    pub(super) fn record_bug(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        reason: &str,
    ) {
        self.bug = None;
        let why = recorder.plan.describe_bug(id, reason);
        self.violate_implicit(recorder, id, cause, why);
    }

    /// A node has changed its state. This is a violation if its state diagram has no such
    /// transition.
    #[cold]
    pub(super) fn moved(&mut self, recorder: &mut Recorder, id: NodeId, cause: RecordId, to: u8) {
        let host = &mut self.hosts[id.index()];
        let from = std::mem::replace(&mut host.state, to);
        host.moved = Some((from, self.now));
        self.record(recorder, cause, id, EventKind::Moved { from, to }, NO_WORDS);
        if let Some(why) = recorder.plan.undeclared(id, from, to) {
            self.violate_implicit(recorder, id, cause, why);
        }
    }

    /// The event of the record `cause` has violated the implicit property. Only the first violation is recorded.
    fn violate_implicit(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        why: String,
    ) {
        let index = self.verdicts.diagrams();
        if self.verdicts.breach(index).is_none() {
            let violation = Violation::new(CheckFailure { why, blame: Vec::new() }, Vec::new());
            self.violate(recorder, id, cause, index, violation);
        }
    }

    /// The event of the record `cause` has violated a property. A violation without nodes concerns the
    /// node of the event.
    #[cold]
    pub fn violate(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        index: usize,
        Violation { mut nodes, records: blame, message: reason }: Violation,
    ) {
        let heading = recorder.plan.properties.get(index);
        let what = EventKind::Violated(index as u8);
        // A move that no diagram has is a mistake after any fault.
        let follows_fault = recorder.plan.is_beyond(self.acted);
        let beyond = heading.is_some() && (follows_fault || self.verdicts.is_excused(index));
        let words = |_: &Trace| match heading.and_then(|heading| heading.limit) {
            Some(_) => format!("known limitation: {reason}"),
            // Only another run can tell whether that fault is the cause.
            None if beyond && follows_fault => format!("broken after a fault {BEYOND}: {reason}"),
            None if beyond => format!("{WEAK}: {reason}"),
            None => format!("violation: {reason}"),
        };
        let record = self.record(recorder, cause, id, what, &words);
        if nodes.is_empty() {
            nodes.push(id);
        }
        let breach = ViolationEvent { at: self.now, record, node: id, why: reason, beyond, blame };
        self.verdicts.violated(index, breach, nodes, self.acted);
    }
}
