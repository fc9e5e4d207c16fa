//! What a pattern is: the trait [`Pattern`], which every protocol implements, and the types of its
//! declaration.
//!
//! [`macros`] has macros for declarations. [`declare`] has roles, state diagrams, kinds of messages,
//! parameters, safeguards, properties and charts. [`view`] and [`widget`] define what is shown of a
//! node, and [`fault`] the kinds of faults. [`instance::Instance`] connects a pattern with the
//! kernel's [`Protocol`](kernel::protocol::Protocol).
//!
//! Runs with a cursor, scenarios and drawing are in other crates.
//!
//! # Design
//!
//! - **A safety check looks at one node**, the one that the event changed, and keeps what it needs of the others in the
//!   `Audit`. So checks can run after every event. A pattern can declare a fingerprint to skip them when nothing
//!   relevant changed.
//! - **A property has a scope** (`pattern::scope`): when it applies, what exercises it and what it assumes.
//!   `Sim::assess` turns that into verdicts. Frames carry only the status, which is cheaper: it has no reasons.
//! - **A pattern declares its fault model** (`pattern::fault_model`). `Info::tolerates` lists the kinds of fault,
//!   `Pattern::excludes` bounds them, and `Role::fails` says which nodes a search may fail.
//! - **Nothing is ignored in silence.** The kernel compares a node's hash before and after an input, and
//!   `Pattern::UNUSED` lists the settings that a mode does not use.
//! - **A violation takes node names from `Cluster::name`**, which records the node, so its message and the marks on the
//!   stage agree.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod adjacency;
pub mod architecture;
pub mod assist;
pub mod bugs;
mod checker;
pub mod clients;
mod cluster;
pub mod config;
pub mod context;
pub mod declare;
pub mod diagnostic;
pub mod doc;
pub mod dyn_pattern;
pub mod editor;
#[doc(hidden)]
pub mod fault;
pub mod fault_model;
pub mod figure;
pub mod handler;
mod inputs;
pub mod instance;
pub mod labels;
pub mod language;
pub mod ledger;
mod limitations;
pub mod loss;
pub mod macros;
pub mod names;
pub mod odds;
#[allow(clippy::module_inception, reason = "the file is named for the trait in it")]
mod pattern;
pub mod prelude;
mod rewordings;
pub mod scope;
pub mod sides;
pub mod statistics;
mod survivors;
pub mod telemetry;
pub mod unused;
pub mod value;
mod variant;
pub mod view;
pub mod widget;

pub use inputs::InputKind;
pub use pattern::{Cx, HasKind, Pattern};
pub use variant::Variant;
