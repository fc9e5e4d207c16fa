//! Superseded items, for programs written against earlier releases.
//!
//! Each module here has the former names of the module of the same name, which re-exports them.
#![allow(deprecated)]

use crate::shared::blocking::{Blocking, Job, Service};
use common::pool::Pool;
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

pub(crate) mod blocking {
    /// The former name of `RequestPolicy`.
    #[deprecated(note = "use `RequestPolicy`")]
    pub type Terms = crate::shared::blocking::RequestPolicy;

    /// The former name of `LastEvent`.
    #[deprecated(note = "use `LastEvent`")]
    pub type Trail = crate::shared::blocking::LastEvent;
}

pub(crate) mod caller {
    /// The former name of `LastEvent`.
    #[deprecated(note = "use `LastEvent`")]
    pub type Trail = crate::circuit_breaker::caller::LastEvent;
}
