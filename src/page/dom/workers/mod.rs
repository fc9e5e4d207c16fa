//! The workers of a search.

pub mod tasks;
pub mod web_workers;
