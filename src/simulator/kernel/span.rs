//! Spans: pieces of work with a beginning, an end and a parent, as in distributed tracing.
//!
//! A span belongs to a trace. Protocols pass the trace and the parent in their messages, and may
//! lose them. See Sigelman et al., *Dapper* (2010), section 2.1.

use crate::ids::{NodeId, RecordId, SpanId};

/// How a span ended. The numbers are part of digests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SpanStatus {
    /// It ended without a status.
    Unset = 0,
    /// It succeeded.
    Ok = 3,
    /// It failed.
    Error = 4,
}

/// A span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TraceSpan {
    /// The trace, as known to the node that began the span.
    pub trace: u32,
    /// The parent, as known to that node.
    pub parent: Option<SpanId>,
    /// The name of the work, such as `GET /profile`.
    pub name: String,
    /// The node that does it.
    pub node: NodeId,
    /// The record of its beginning.
    pub opened: RecordId,
    /// The record of its end, and its status; `None` while it is open, and forever if its node
    /// crashed.
    pub closed: Option<(RecordId, SpanStatus)>,
}
