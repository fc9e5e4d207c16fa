//! The typed events that the nodes of a design report to a tracer.
//!
//! The released [`tracing::Event`] has operations and errors as text, in which a service's operation `acquire` looks
//! like the statement that takes a lease. An [`Event`] has an [`Operation`] and a [`Reason`] instead. Both kinds go
//! through the same [`Tracer`]: [`drain`] passes on the typed events, and [`Tracer::drain`] turns them into text.

mod operation;
mod reason;

use kernel::ids::NodeId;
use kernel::time::Time;

use crate::tracing::{self, Activity, Change, Effect, Pool, Source, Tracer};
use crate::{Cx, Pattern};
pub use operation::{Operation, OperationKind};
pub use reason::Reason;

/// Something that has happened at a node. See [`tracing::Event`] for the variants that both have.
/// `Damaged` reports each count of a broken promise about data.
#[derive(Clone, Debug)]
pub enum Event {
    Received { span: u32, request: Option<u32>, key: u32, operation: Operation, source: Source },
    Called { span: u32, request: Option<u32>, parent: Option<u32>, operation: Operation },
    Sent { span: u32, attempt: u16, to: NodeId, is_hedged: bool },
    Settled { span: u32, error: Option<Reason> },
    Entered { span: u32, activity: Activity },
    Took { span: u32, pool: Pool, slot: u16 },
    Ended { span: u32, error: Option<Reason>, is_miss: bool },
    Affected { request: u32, span: Option<u32>, effect: Effect },
    Changed(Change),
    Violated { property: usize, witness: Witness },
    Damaged { property: usize, request: Option<u32>, cases: u64 },
    Data(DataFlow),
}

/// How a value gets from one request to another, and decides what that does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataFlow {
    /// A store has applied a commit, so that readers of this node see it. It may not be acknowledged yet.
    Stored { request: u32, key: u32, version: u64 },
    /// A span has put the result of a call into a variable. The result rests on this row, if on any.
    Loaded { span: u32, variable: u8, value: i64, row: Option<RowVersion> },
    /// A span has evaluated a condition that depends on these variables, one bit for each.
    Branched { span: u32, variables: u64 },
}

/// A version of a row of the store with this index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RowVersion {
    pub store: u8,
    pub key: u32,
    pub version: u64,
}

/// The requests and the key that show a violation, as far as its promise is about any.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Witness {
    /// The request that has broken the promise.
    pub request: Option<u32>,
    /// The request whose write it has overwritten, or that has overtaken it.
    pub rival: Option<u32>,
    /// The key of the row or of the events.
    pub key: Option<u32>,
}

/// How much a tracer asks the nodes to report.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    Nothing,
    /// What the monitors of promises count.
    Damage,
    /// Also the effects of each request, and where it begins, is repeated, is consumed and ends.
    Effects,
    /// Every span too.
    #[default]
    Spans,
}

impl Detail {
    #[inline]
    pub fn of(tracer: &Tracer) -> Detail {
        tracer.detail()
    }

    pub fn tracer(self) -> Tracer {
        Tracer::with_detail(self)
    }
}

/// What a tracer keeps until it is drained.
#[derive(Debug)]
pub(crate) enum Report {
    Text(tracing::Event),
    Typed(Time, Event),
}

/// Adds a typed event of a node.
pub fn report(tracer: &Tracer, at: Time, node: NodeId, event: Event) {
    tracer.reports().push((node, Report::Typed(at, event)));
}

/// Adds a typed event from within a handler, which cannot read the true time.
pub fn report_from<P: Pattern>(tracer: &Tracer, cx: &Cx<P>, event: Event) {
    report(tracer, cx.at, cx.me, event);
}

/// Empties a tracer, and passes on its typed events in order.
pub fn drain(tracer: &Tracer, each: &mut dyn FnMut(Time, NodeId, Event)) {
    for (node, report) in tracer.reports().drain(..) {
        if let Report::Typed(at, event) = report {
            each(at, node, event);
        }
    }
}

impl Report {
    /// Its released form, which violations and the flow of data lack.
    pub(crate) fn into_text(self) -> Option<tracing::Event> {
        use tracing::Event as Text;

        let event = match self {
            Report::Text(event) => return Some(event),
            Report::Typed(_, event) => event,
        };
        Some(match event {
            Event::Received { span, request, key, operation, source } => {
                Text::Received { span, request, key, operation: operation.to_string(), source }
            }
            Event::Called { span, request, parent, operation } => {
                let callee = operation.block();
                Text::Called { span, request, parent, callee, operation: operation.to_string() }
            }
            Event::Sent { span, attempt, to, is_hedged } => {
                Text::Sent { span, attempt, to, is_hedged }
            }
            Event::Settled { span, error } => {
                Text::Settled { span, error: error.map(Reason::word) }
            }
            Event::Entered { span, activity } => Text::Entered { span, activity },
            Event::Took { span, pool, slot } => Text::Took { span, pool, slot },
            Event::Ended { span, error, is_miss } => {
                Text::Ended { span, error: error.map(Reason::word), is_miss }
            }
            Event::Affected { request, span, effect } => Text::Affected { request, span, effect },
            Event::Changed(change) => Text::Changed(change),
            Event::Violated { .. } | Event::Damaged { .. } | Event::Data(_) => return None,
        })
    }
}
