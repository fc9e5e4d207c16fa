//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.

use crate::shared::blocking::{Blocking, Job, Service};
use common::pool::Pool;
use pattern::prelude::*;

impl Service {
    /// A request that has a thread, and whose user had asked before the last action of the scenario.
    #[deprecated(note = "list all outstanding work, with `each` in `properties!`")]
    pub fn open<P: Blocking>(&self, cluster: &Cluster<P>) -> Option<u32> {
        let mut busy = self.pools.iter().flat_map(Pool::busy);
        let counts = |job: &Job| cluster.counts(job.request.origin.0.op);
        busy.find(|(_, job)| counts(job)).map(|(_, job)| job.id)
    }
}
