//! Records what handlers report of their work: requests of the workload, operations of clients, and spans.

use std::borrow::Cow;
use std::hash::Hash;

use crate::history::{self, Operation, Outcome, WorkloadRequest};
use crate::ids::{NodeId, OpId, RecordId, SpanId};
use crate::limits;
use crate::record::EventKind;
use crate::span::{SpanStatus, TraceSpan};
use crate::trace::{Recorder, Trace};
use crate::verdicts::Violation;
use crate::world::World;

impl World {
    /// A node makes a request of the automatic workload. The effects are recorded, so the request
    /// itself is not.
    pub(crate) fn workload(
        &mut self,
        recorder: &mut Recorder,
        node: NodeId,
        record: RecordId,
        input: Cow<'static, str>,
    ) {
        self.told += limits::of_text(&input);
        recorder.trace.workload(self.requests, WorkloadRequest { node, record, input });
        self.requests += 1;
    }

    /// An operation of a client begins.
    pub(crate) fn invoke(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        op: OpId,
        call: history::Call,
    ) {
        call.hash(&mut self.digest);
        let words = |_: &Trace| format!("asks: {call}");
        let invoked = self.record(recorder, cause, id, EventKind::Invoked(op.0), &words);
        let operation = Operation { client: id, call, invoked, answer: None };
        self.verdicts.invoked(op, &operation);
        recorder.trace.invoke(op, operation);
    }

    /// An operation of a client ends.
    pub(crate) fn complete(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        op: OpId,
        outcome: Outcome,
    ) {
        outcome.hash(&mut self.digest);
        self.told += limits::of_answer(&outcome);
        let words = |trace: &Trace| match trace.history.get(op.0 as usize) {
            Some(operation) => format!("{}: {outcome}", operation.call),
            None => outcome.to_string(),
        };
        let record = self.record(recorder, cause, id, EventKind::Completed(op.0), &words);
        recorder.trace.complete(op, record, outcome);
        let Some(answered) = recorder.trace.history.get(op.0 as usize) else { return };
        for (index, failure) in self.verdicts.completed(op, answered) {
            let nodes = clients(&recorder.trace.history, id, &failure.blame);
            self.violate(recorder, id, record, index, Violation::new(failure, nodes));
        }
    }

    /// A span begins.
    pub(crate) fn open(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        span: SpanId,
        (trace, parent, name): (u32, Option<SpanId>, String),
    ) {
        (trace, parent, &name).hash(&mut self.digest);
        self.told += limits::of_text(&name);
        let words = |_: &Trace| format!("begins {name}");
        let opened = self.record(recorder, cause, id, EventKind::Opened(span.0), &words);
        recorder
            .trace
            .open(span, TraceSpan { trace, parent, name, node: id, opened, closed: None });
    }

    /// A span ends.
    pub(crate) fn close(
        &mut self,
        recorder: &mut Recorder,
        id: NodeId,
        cause: RecordId,
        span: SpanId,
        how: SpanStatus,
    ) {
        (how as u8).hash(&mut self.digest);
        let ended = if how == SpanStatus::Error { "fails at" } else { "ends" };
        let words = |trace: &Trace| {
            let work = trace.spans.get(span.0 as usize);
            format!("{ended} {}", work.map_or("", |work| &work.name))
        };
        let record = self.record(recorder, cause, id, EventKind::Closed(span.0), &words);
        recorder.trace.close(span, record, how);
    }
}

/// A client, and the other clients of the operations that begin or end with these records.
fn clients(history: &[Operation], client: NodeId, records: &[RecordId]) -> Vec<NodeId> {
    let mut clients = vec![client];
    for operation in history {
        let ended = operation.answer.as_ref().map(|(record, _)| *record);
        let blamed = records.iter().any(|it| *it == operation.invoked || Some(*it) == ended);
        if blamed && !clients.contains(&operation.client) {
            clients.push(operation.client);
        }
    }
    clients
}
