//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

use crate::common::blocking::{Blocking, Job, Service};
use crate::common::pool::Pool;
use pattern::prelude::*;

/// A service with a thread that is busy with a request, and the number of that.
#[deprecated(note = "list all outstanding work, with `each` in `properties!`")]
pub fn blocked<P: Blocking>(_: &P, (): &(), cluster: &Cluster<P>) -> Option<(NodeId, u32)> {
    cluster.ids().find_map(|id| Some((id, Service::of(cluster, id)?.open(cluster)?)))
}

impl Service {
    /// A request that has a thread, and whose user had asked before the last action of the scenario.
    #[deprecated(note = "list all outstanding work, with `each` in `properties!`")]
    pub fn open<P: Blocking>(&self, cluster: &Cluster<P>) -> Option<u32> {
        let mut busy = self.pools.iter().flat_map(Pool::busy);
        let counts = |job: &Job| cluster.counts(job.request.origin.0.op);
        busy.find(|(_, job)| counts(job)).map(|(_, job)| job.id)
    }
}

pub(crate) mod common {
    /// The former module of the handler context.
    #[deprecated(note = "use `common::context`")]
    pub mod turn {
        /// The former name of the handler context.
        #[deprecated(note = "use `common::context::Context`")]
        pub type Turn<'a, 'w, P, D = <P as pattern::Pattern>::Disk> =
            crate::common::context::Context<'a, 'w, P, D>;
    }
}

pub(crate) mod spans {
    /// The former name of `SpanContext`.
    #[deprecated(note = "use `SpanContext`")]
    pub type Context = crate::common::spans::SpanContext;
}

pub(crate) mod tracing {
    /// The former name of `TraceContext`.
    #[deprecated(note = "use `TraceContext`")]
    pub type Context = crate::tracing::TraceContext;
}

pub(crate) mod saga_orchestration {
    /// The former name of the handler context.
    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w> =
        crate::common::context::Context<'a, 'w, crate::saga_orchestration::SagaOrchestration>;
}

pub(crate) mod two_phase_commit {
    /// The former name of the handler context.
    #[deprecated(note = "use `common::context::Context`")]
    pub type Turn<'a, 'w> =
        crate::common::context::Context<'a, 'w, crate::two_phase_commit::TwoPhaseCommit>;
}

pub(crate) mod raft_message {
    /// The former name of `Extension`.
    #[deprecated(note = "use `Extension`")]
    pub use crate::raft::message::Extension as Rider;
}

pub(crate) mod swim {
    /// The former name of `MemberState`.
    #[deprecated(note = "use `MemberState`")]
    pub use crate::swim::MemberState as Knows;
}

pub(crate) mod connection {
    /// The former name of `SessionEvent`.
    #[deprecated(note = "use `SessionEvent`")]
    pub use crate::common::connection::SessionEvent as News;
}

pub(crate) mod service {
    /// The former name of `SessionConfig`.
    #[deprecated(note = "use `SessionConfig`")]
    pub type Terms = crate::common::service::SessionConfig;
}

pub(crate) mod blocking {
    /// The former name of `RequestPolicy`.
    #[deprecated(note = "use `RequestPolicy`")]
    pub type Terms = crate::common::blocking::RequestPolicy;

    /// The former name of `LastEvent`.
    #[deprecated(note = "use `LastEvent`")]
    pub type Trail = crate::common::blocking::LastEvent;
}

pub(crate) mod caller {
    /// The former name of `LastEvent`.
    #[deprecated(note = "use `LastEvent`")]
    pub type Trail = crate::circuit_breaker::caller::LastEvent;
}

pub(crate) mod replicated {
    /// The former name of `Timeout`.
    #[deprecated(note = "use `Timeout`")]
    pub use crate::common::replicated::Timeout as Due;
}
