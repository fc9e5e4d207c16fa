//! Consistency checkers for client histories: they decide whether a correct store could have given
//! the responses that its clients received.
//!
//! * [`history`] defines their input: operations, each with its process, call, outcome, invocation
//!   and return.
//! * [`model`] has the sequential specifications of registers, locks, queues and sets.
//! * [`linearizability`] checks that a complete history is linearizable. [`online`] checks a run
//!   incrementally.
//! * [`session`] checks weaker guarantees, in histories in which each value identifies its write
//!   ([`unique_writes`]).
//! * [`workloads`] checks transactions and the other workloads of Jepsen. [`versioned`] looks for the
//!   same cycles during a run, where the version that each read saw is known.
//!
//! The checkers see a run only through its history ([`kernel::history`]). [`import`] reads the
//! histories of other systems. The page contains neither [`import`] nor [`workloads`].
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

mod collections;
#[cfg_attr(target_arch = "wasm32", allow(dead_code, reason = "the workloads use the rest"))]
mod graph;
pub mod history;
#[cfg(not(target_arch = "wasm32"))]
pub mod import;
pub mod linearizability;
pub mod model;
pub mod online;
mod search;
pub mod session;
pub mod unique_writes;
pub mod versioned;
#[cfg(not(target_arch = "wasm32"))]
pub mod workloads;
