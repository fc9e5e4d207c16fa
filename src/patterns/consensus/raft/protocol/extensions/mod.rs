//! What Raft works without; `../mod.rs` lists what each file adds. The core calls an extension by name where it
//! comes into play.

pub(super) mod check_quorum;
mod pre_vote;
pub mod reads;
mod reconfiguration;
pub(super) mod rounds;
pub mod snapshot;
pub(crate) mod storage;
mod transfer;
pub mod tuning;
pub(super) mod weights;
