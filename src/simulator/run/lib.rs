//! Runs of patterns: the records, a cursor that can move to any time, and the state there.
//!
//! An [`entry::Entry`] is a pattern without its types. With an [`entry::Setup`] (parameters, seed,
//! network, actions) it starts a [`Run`]. Other crates use runs through the trait [`Sim`], and the
//! state at the cursor as a [`frame::Frame`]. [`syntax`] has the grammar of actions, and
//! [`condition`] that of conditions. [`watch`] searches for the time at which a condition becomes
//! true.
//!
//! The syntax of complete scenarios and all drawing are in other crates.
//!
//! # Design
//!
//! - **Faults are episodes** (`run::faults`). Verdicts, timelines and explanations read there what is a fault, and when
//!   it ends.
//! - **An excuse is tested by control runs** (`run/excuses.rs`), which lack the excusing faults and follow the cursor.
//!   They start only when a property is broken after such a fault, and every reader of results gets the tested one.
//! - **In the page, a design keeps a window of its records** (`run/window.rs`). Records keep their numbers, rare ones
//!   stay when the window leaves them, and replay refills it. So a reader of records starts at `Records::start`, and
//!   expects a cause to be missing. Whatever covers the whole run reads the samples of the metrics (`run::monitor`).
//! - **Spans of all requests exist only in a replay** (`pattern::telemetry`, `run::replay`). Nodes report them to a
//!   tracer that ordinary runs lack, so explaining a violation or following a request changes no record.
//! - **Text is produced in portions** (`Sim::line_reader`), so tables and searches of long runs never block the page.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod assessment;
mod checkpoint;
mod circumstances;
pub mod condition;
mod earlier_states;
pub mod entry;
#[cfg(not(target_arch = "wasm32"))]
pub mod exploration;
pub mod faults;
pub mod frame;
pub mod idle;
mod last_operation;
pub mod line_reader;
pub mod monitor;
pub mod panic;
pub mod replay;
pub mod requirements;
#[allow(clippy::module_inception, reason = "the file is named for the type in it")]
mod run;
mod sim;
pub mod syntax;
pub mod watch;

pub use run::{Run, config};
pub use sim::Sim;

#[cfg(test)]
mod tests;
#[cfg(any(test, feature = "toy"))]
pub mod toy;
