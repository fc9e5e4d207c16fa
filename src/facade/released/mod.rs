//! The internals that version 0.3.0 exported, name by name.
//!
//! These lists never grow. Whatever else is `pub` in those crates is private to the workspace, and changes freely.
//!
//! What only older programs call is defined here: former names, superseded functions, and the released form of types
//! that have changed. A former name of an enum or a tuple struct is a re-export, since a type alias has no constructor
//! and no variants to import.
#![allow(deprecated)]

pub mod catalogue;
pub mod check;
pub mod cli;
pub mod compare;
pub mod explore;
pub mod export;
pub mod import;
pub mod kernel;
pub mod pattern;
pub mod patterns;
pub mod run;
pub mod scenario;
pub mod search;
pub mod view;

/// Four of the patterns, under their path in version 0.1.0.
#[deprecated(note = "use the same modules of `faultline::patterns`")]
pub mod compact {
    pub use super::patterns::{outbox, session, sharding, two_phase_commit};
}
