//! The manual is true: its examples run, and its outputs, tables and links are current.
//!
//! `cargo xtask manual` rewrites everything that is generated. `tests/e2e/manual.spec.mjs` covers
//! the steps and pictures that need a browser.

mod checklist;
mod constructs;
mod measurements;
pub mod pages;
mod references;
mod tables;
mod transcripts;
