//! The kernel: a deterministic discrete-event simulator for all patterns.
//!
//! A [`world::World`] is the state of all nodes and the network at one moment. It takes the
//! earliest event from its queue and passes it to the [`protocol::Protocol`]. The protocol's
//! handler changes a node and asks for effects. The world carries them out, and records everything
//! with its cause in a [`trace::Trace`]. A [`config::Config`] has the constant data of a run: names, roles
//! and actions.
//!
//! # Rules of the kernel
//!
//! * The same configuration and seed give the same records on every machine, natively and in WebAssembly.
//!   There are no floats, no hash maps, no wall clock, and no random numbers except those of
//!   [`rng`].
//! * Events are ordered by time, and at the same time by the order in which they were scheduled.
//!   Actions come after all events of their time, so that a user who acts at a time has seen
//!   everything up to then.
//! * Each purpose has its own stream of random numbers, and each message draws the same number of
//!   values. So a fault changes only what it causes.
//! * Mistakes of a protocol become violations in the records, never panics.
//!
//! The kernel does not depend on patterns, scenarios, pictures or browsers. Kinds of messages,
//! timers, states and properties are numbers here; [`narrate::Vocabulary`] has their names.
//!
//! # Design
//!
//! - **The digest hashes the records' numbers**, with the same widths on all machines. A new kind of record would
//!   change the digests of existing links, so an action without effect is listed beside the records. It also hashes the
//!   texts of log messages and the names of spans, so a reworded log message needs a row in `pattern::rewordings`.
//! - **A cut loses the messages that cross its middle.** This is exact, needs no extra event, and is what the picture
//!   shows. Events that wait at a slow, paused or held node keep their order, and none is lost.
//! - **A node has one entry in the event queue for all its timers**, never later than the earliest. Protocols reset
//!   timers with every message, and this leaves the queue untouched. Events still have the order of a plain queue.
//! - **Disks are changed in place**, because replacing one would copy a log for each entry. A pattern that models lost
//!   writes keeps the value in its node until it is flushed, or tracks its writes with `common::disk` and discards the
//!   unsynced ones when it boots.
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

/// The revision of the simulator. It must be increased whenever an existing scenario gives other
/// records than before. Links contain it, so that the page can explain why the run of an old link
/// differs.
pub const REVISION: u32 = 9;

mod act;
pub mod action;
mod alarms;
pub mod blocks;
pub mod clock;
pub mod clogs;
pub mod config;
pub mod cuts;
pub mod demand;
pub mod digest;
pub mod dist;
pub mod effect;
pub mod epoch;
pub mod flights;
pub mod geography;
pub mod history;
pub mod host;
pub mod ids;
pub mod limits;
pub mod links;
pub mod lists;
pub mod liveness;
mod messages;
pub mod narrate;
pub mod order;
pub mod prose;
pub mod protocol;
pub mod quantity;
pub mod queue;
pub mod record;
mod reports;
mod retransmissions;
pub mod rng;
pub mod span;
pub mod time;
mod timers;
pub mod trace;
pub mod users;
pub mod vec_map;
pub mod verdicts;
pub mod world;
