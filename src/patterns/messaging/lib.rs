//! The patterns of the family “Idempotency and delivery”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod delivery;
pub mod idempotency;
pub mod kafka;
