//! Superseded methods of released types. Rust keeps them in the crate of their type; other superseded items are in
//! `src/facade/released`.

use std::ops::Range;

use crate::reruns::{RerunAnalysis, ViolationRate};
use kernel::time::Time;

impl RerunAnalysis {
    /// Renamed to `rate_at`.
    #[deprecated(note = "use `rate_at`")]
    pub fn share(&self, at: Time, seeds: Range<u64>) -> Result<ViolationRate, String> {
        self.rate_at(at, seeds)
    }
}
