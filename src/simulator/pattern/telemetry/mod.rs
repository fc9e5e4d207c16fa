//! What the nodes of a design report while its run is replayed with a [`Tracer`]: the spans of all requests, as in
//! distributed tracing, their effects, and the changes of processes and replicas.
//!
//! Tracing changes no record and no digest. A run without a tracer reports nothing.

mod event;
mod operation;
mod reason;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use kernel::ids::NodeId;
use kernel::time::Time;

use crate::{Cx, Pattern};
pub use event::{Activity, Change, DataFlow, Effect, Event, Pool, RowVersion, Source, Witness};
pub use operation::{Operation, OperationKind};
pub use reason::Reason;

/// How much a tracer asks the nodes to report.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Detail {
    Nothing,
    /// What the monitors of promises count.
    Damage,
    /// Also the effects of each request, and where it begins, is repeated, is consumed and ends.
    Effects,
    /// Every span too.
    Spans,
}

/// Collects what nodes report. Its clones share their events.
#[derive(Clone, Debug)]
pub struct Tracer {
    events: Arc<Mutex<Vec<(Time, NodeId, Event)>>>,
    detail: Detail,
}

impl Tracer {
    pub fn new(detail: Detail) -> Tracer {
        Tracer { events: Arc::default(), detail }
    }

    #[inline]
    pub fn detail(&self) -> Detail {
        self.detail
    }

    pub fn report(&self, at: Time, node: NodeId, event: Event) {
        self.events().push((at, node, event));
    }

    /// Adds an event from within a handler, which cannot read the true time.
    pub fn report_from<P: Pattern>(&self, cx: &Cx<P>, event: Event) {
        self.report(cx.at, cx.me, event);
    }

    /// Passes on the events since the last call, in order.
    pub fn drain(&self, each: &mut dyn FnMut(Time, NodeId, Event)) {
        for (at, node, event) in self.events().drain(..) {
            each(at, node, event);
        }
    }

    fn events(&self) -> MutexGuard<'_, Vec<(Time, NodeId, Event)>> {
        self.events.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
