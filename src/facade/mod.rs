//! The documented interface of the library: small types around the crates' own, with typed errors.

pub mod check;
pub mod error;
pub mod fix;
pub mod review;
pub mod scenario;
pub mod search;
pub mod simulation;
pub mod why;
