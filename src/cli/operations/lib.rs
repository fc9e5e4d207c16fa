//! What users ask of Faultline, independent of how they ask: [`check`], [`review`], [`why`], [`fix`], the review of
//! a [`change`], and the rendering of documents ([`render`]).
//!
//! Each of these modules has a `Request`, a `Report`, and a function `run` from one to the other. An
//! operation prints nothing and knows no flag. The command line, the server for assistants and the library build
//! the request and present the report. So `faultline why shop.md#retries --json` is three steps:
//!
//! 1. [`contents`] finds the block in the document, and parses it into a [`source::Source`].
//! 2. [`why::run`] explains each broken promise, on the threads of an [`environment::Environment`].
//! 3. The command serializes each chain of the report as a line.
//!
//! Serialized fields are the JSON output, with times in microseconds. Fields that only the text needs are
//! skipped.
//!
//! The patterns are a parameter, so editing one does not rebuild this crate. It uses threads and files, and is
//! compiled natively only; the page fills the same tables, chains and repairs of the crate `review` with its workers.
//!
//! # Design
//!
//! - **An operation decides, and its callers present.** It prints nothing and names no flag. An error that callers word
//!   differently is an enum, and errors for users keep their file, line and column as fields (`operations::problems`).
//! - **No module of `cli` or `operations` imports from one above it, or in a cycle.** `tests/golden/project/imports.rs`
//!   checks that.
//! - **The library copies reports into types of its own** (`src/facade`), so reports can change while its API cannot.

pub mod capacity;
pub mod change;
pub mod check;
pub mod fix;
pub mod render;
pub mod review;
pub mod review_document;
pub mod why;

// Reading and writing.
pub mod contents;
pub mod document;
pub mod files;
pub mod save;
pub mod source;
pub mod stamp;

// Running.
pub mod crash;
pub mod environment;
pub mod error;
pub mod parallel;
pub mod problems;
pub mod progress;
pub mod runs;

// Parts of reports.
pub mod address;
pub mod exported;
pub mod link;
pub mod picture;
pub mod verdicts;
