//! Charts of a run over time: metrics, traces, and the histories of clients.

pub mod bands;
mod columns;
pub mod history;
pub mod plot;
mod sampled;
pub mod series;
pub mod waterfall;
