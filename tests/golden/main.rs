//! Exact outputs of Faultline: golden runs, exports, links, the scenario language, faults,
//! comparisons, searches and the command line; and rules for the project's own files.
//!
//! `UPDATE_GOLDEN=1 cargo test --test golden` writes the golden files.

mod command_line;
#[path = "../common/mod.rs"]
mod common;
mod comparison;
mod corpus;
mod drawing;
mod faults;
mod formats;
mod language;
mod library;
mod library_reviews;
mod links;
mod manual;
mod partitions;
mod project;
mod rewriting;
mod runs;
mod search;
mod shell;
mod whatif;
