//! The patterns of the family “Consensus”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod kraft;
mod leaderships;
pub mod multi_paxos;
pub mod paxos;
pub mod raft;
