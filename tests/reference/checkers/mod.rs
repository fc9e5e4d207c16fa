//! The checks of histories, with known results, and with histories that are correct or wrong by
//! construction.

mod collections;
mod database;
mod guarantees;
mod isolation;
mod linearizable;
mod published;
mod store;
mod workloads;
