//! The workers of a search.

pub mod tasks;
pub mod thread;
pub mod web_workers;
