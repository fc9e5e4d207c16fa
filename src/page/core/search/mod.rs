//! The search for violations: its panel, the distribution of work, and the results.

pub mod command;
pub mod panel;
pub mod seed_queue;
pub mod state;
#[cfg(test)]
mod tests;
pub mod update;
