//! The patterns of the family “Scalability and discovery”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod raft_kv_shards;
pub mod service_discovery;
pub mod sharding;
pub mod tracing;
