//! The patterns of the family “Fault tolerance”, with a folder for each.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod bulkhead;
pub mod cascading_failure;
pub mod circuit_breaker;
pub mod load_balancer;
pub mod rate_limiter;
pub mod retry;
pub mod shared;
pub mod timeout;
