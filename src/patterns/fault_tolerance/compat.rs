//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.

use crate::shared::blocking::{Blocking, Service};
use pattern::prelude::*;

impl Service {
    /// A request that has a thread, and whose user had asked before the last action of the scenario.
    #[deprecated(note = "list all outstanding work, with `each` in `properties!`")]
    pub fn open<P: Blocking>(&self, cluster: &Cluster<P>) -> Option<u32> {
        self.running().find(|job| cluster.counts(job.request.origin.0.op)).map(|job| job.id)
    }
}
