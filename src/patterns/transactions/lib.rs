//! The patterns of the family “Distributed transactions”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod cqrs;
pub mod event_sourcing;
pub mod isolation;
pub mod outbox;
pub mod saga_choreography;
pub mod saga_orchestration;
pub mod shared;
pub mod tcc;
pub mod three_phase_commit;
pub mod two_phase_commit;
