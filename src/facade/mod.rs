//! The documented interface of the library: small types around the crates' own, with typed errors.
//! `released` has the rest of what programs can reach.

pub mod check;
pub mod error;
pub mod fix;
pub mod released;
pub mod review;
pub mod scenario;
pub mod search;
pub mod simulation;
pub mod why;
