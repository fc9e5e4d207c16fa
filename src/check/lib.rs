//! Judges of what clients were told: whether one store, taking one operation after the other,
//! could have given these answers.
//!
//! * [`history`] is what they judge: operations, each with its process, its call, what came of it,
//!   and when it began and ended.
//! * [`model`] says what the objects do that clients use: registers, locks, queues, sets.
//! * [`linearizability`] judges linearizability: one order of all operations, in which each stands between
//!   its invocation and its return. [`online`] judges the same of a run while it is made.
//! * [`session`], [`causal`] and [`convergence`] judge what weaker stores promise, of histories in
//!   which every value tells who wrote it ([`unique_writes`]). [`offline`] judges runs by them, and
//!   [`session::SessionChecker`] judges a run's sessions while it is made.
//! * [`workloads`] judges transactions, and what else Jepsen tests databases with.
//!
//! Knows runs only as far as their histories ([`kernel::history`]); histories of other
//! systems come in by [`import`]. The page contains neither that nor [`workloads`].
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod causal;
mod collections;
mod compat;
pub mod convergence;
pub mod history;
#[cfg(not(target_arch = "wasm32"))]
pub mod import;
pub mod linearizability;
pub mod model;
pub mod offline;
pub mod online;
mod search;
pub mod session;
pub mod unique_writes;
#[cfg(not(target_arch = "wasm32"))]
pub mod workloads;

pub use compat::root::*;
