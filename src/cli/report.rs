//! A run as text: the kinds of its records, the statuses of its properties, and its ending.

#[allow(deprecated)]
pub use crate::compat::{named_status, status};
pub use export::jsonl::kind;
pub use operations::verdicts::{ending, idle, is_violated, named_result, result};
