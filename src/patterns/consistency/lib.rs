//! The patterns of the family “Consistency and replication”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod cache_invalidation;
pub mod cap;
pub mod causal;
pub mod clocks;
pub mod crdt;
pub mod eventual;
pub mod quorum;
pub mod replication;
pub mod session;
pub mod shared;
pub mod strong;
pub mod write_ahead_log;
