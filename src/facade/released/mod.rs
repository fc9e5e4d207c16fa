//! The internals that version 0.3.0 exported, name by name.
//!
//! These lists never grow. Whatever else is `pub` in those crates is private to the workspace, and changes freely.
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
