//! The limits of a design.

/// The maximum number of blocks.
pub const BLOCKS: usize = 200;
/// The maximum number of nodes.
pub const NODES: usize = 1_000;
/// The maximum number of promises, besides recovery.
pub const PROMISES: usize = 64;
/// The maximum number of operations of a block, of steps of an operation, of calls of a step, and of variables.
pub const PARTS: usize = 64;
/// How deep steps can be nested.
pub const DEPTH: usize = 8;
/// The maximum number of repetitions of steps.
pub const REPETITIONS: u16 = 1_000;
/// The maximum number of users of a load, and of workers and waiting requests of a node.
pub const COUNT: u16 = 10_000;
/// The maximum number of keys of a load, and of entries of a cache's node.
pub const KEYS: u32 = 1_000_000;
/// The maximum number of replicas of a store's shard or a broker: that of MongoDB, which allows the most.
pub const REPLICAS: u16 = 50;
const _: () = assert!(REPLICAS <= common::quorum::NodeSet::MAX, "votes are counted in a NodeSet");
/// The maximum number of regions.
pub const REGIONS: usize = 16;
/// The maximum number of zones of a region.
pub const ZONES: u16 = 6;
/// The maximum number of characters of a name or a label.
pub const NAME: usize = 63;
/// The maximum number of characters of the reason for an acceptance, or of a note on a finding.
pub const REASON: usize = 2_000;
/// The largest number in an expression, with either sign.
pub const NUMBER: i64 = 1_000_000_000_000;
/// The maximum number of blocks with the autoscalers, key stores and arbiters that they imply.
pub const ROLES: usize = 250;
/// The maximum number of times that nested repetitions carry out a step.
pub const ITERATIONS: u32 = 10_000;
/// The maximum number of records of a run that does not keep them.
pub const RECORDS: u32 = 3_000_000_000;
