//! Web workers: the messages to and from them, their pool, and the tasks that they run.

pub mod job;
pub mod messages;
pub mod pool;
pub mod task;
#[cfg(test)]
pub(crate) mod testing;
