//! Parsers for the histories of other testing tools.
//!
//! * [`edn`] reads the format of Jepsen and Knossos: maps in EDN or JSON.
//! * [`jepsen_log`] reads the logs of early Jepsen versions, such as the etcd histories in
//!   Porcupine's tests.
//! * [`kv_log`] reads Porcupine's key-value histories.
//!
//! All formats consist of events, which [`pairing`] combines into operations. They differ in the
//! meaning of responses, which each module documents. An error is reported in one sentence. Nothing
//! that could be an operation is skipped, because a checker cannot accept a history that it has
//! only partly read.
//!
//! These parsers are native only: the page checks only the histories of its own runs.

pub mod edn;
mod forms;
pub mod jepsen_log;
mod keys;
pub mod kv_log;
mod literals;
pub mod pairing;
mod words;

pub use pairing::History;
