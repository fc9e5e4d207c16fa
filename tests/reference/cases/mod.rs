//! Small scenarios beside the stories, each with the verdict that an expert expects.

mod consensus;
mod locks;
mod replication;
mod resilience;
mod transactions;
