//! Superseded items, for programs written against earlier releases.

/// Four of the [`patterns`], under their path in version 0.1.0.
#[deprecated(note = "use the same modules of `faultline::patterns`")]
pub mod compact {
    pub use crate::patterns::{outbox, session, sharding, two_phase_commit};
}
