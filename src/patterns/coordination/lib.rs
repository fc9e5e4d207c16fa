//! The patterns of the family “Leader election and coordination”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod bully;
pub mod db_lock_election;
pub mod etcd_election;
pub mod fencing;
pub mod heartbeat;
pub mod lease;
pub mod phi_accrual;
pub mod redis_lock;
pub mod redlock;
pub mod shared;
pub mod split_brain;
pub mod swim;
pub mod zookeeper_election;
