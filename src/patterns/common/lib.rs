//! Parts that designs and the patterns of several families share, each with its own tests.
//!
//! | Part | What it is for |
//! |---|---|
//! | [`client`] | requests of a client, one at a time |
//! | [`spans`] | the trace of a call: attempts and waits, and the server's work below them |
//! | [`queue`] | a queue |
//! | [`pool`] | workers with a queue |
//! | [`pool_figure`] | for figures: pools as rows, and a time axis that grows |
//! | [`balance`] | which of several servers gets a request |
//! | [`placement`] | which server a key belongs to, by its hash |
//! | [`broker`] | the topic of a message broker, with groups of consumers and dead letters |
//! | [`backoff`] | how long to wait before a retry |
//! | [`budget`] | retries as a share of the calls |
//! | [`breaker`], [`window`] | a circuit breaker and its counts |
//! | [`limiter`] | rate limiters |
//! | [`goodput`] | for checks: the load that workers can take, and the tries that a success may need |
//! | [`lease`] | a lock that expires |
//! | [`tenure`] | for figures: who holds a lock over time, as servers and clients see it |
//! | [`quorum`] | majorities and sets of nodes |
//! | [`ballot`] | the numbers of Paxos |
//! | [`checked`] | for checks: the new part of a list, and whether the lists of several nodes agree |
//! | [`voting`] | Raft's rules for votes and pre-votes |
//! | [`allowance`] | for checks: how many retries to allow for, and when replicas fail over |
//! | [`replicated`] | a replicated log, for services on several servers |
//! | [`shared_log`] | a log that messages carry without copying it |
//! | [`logs`] | the figure of replicated logs, aligned by index |
//! | [`digest`] | the digest of a value, for checksums and fingerprints |
//! | [`disk`] | a disk behind a page cache: fsync, power failures, torn writes, stalls and bit flips |
//! | [`row_locks`] | the row locks of a database, and who waits for them |
//! | [`transaction`] | the numbers of distributed transactions |
//! | [`facts`] | for views: the facts and the log tail on a card |
//! | [`steps`] | for figures: which transaction is shown |
//! | [`truetime`] | a clock that returns an uncertainty interval |
//! | [`unhashed`] | data that does not influence the protocol |
#![deny(clippy::disallowed_types, clippy::disallowed_methods, clippy::float_arithmetic)]

pub mod allowance;
pub mod backoff;
pub mod balance;
pub mod ballot;
pub mod breaker;
pub mod broker;
pub mod budget;
pub mod checked;
pub mod client;
pub mod digest;
pub mod disk;
mod entry;
pub mod facts;
pub mod goodput;
pub mod lease;
pub mod limiter;
pub mod logs;
pub mod placement;
pub mod pool;
pub mod pool_figure;
pub mod queue;
pub mod quorum;
pub mod replicated;
pub mod row_locks;
pub mod shared_log;
pub mod spans;
pub mod steps;
pub mod tenure;
pub mod transaction;
pub mod truetime;
pub mod unhashed;
pub mod voting;
pub mod window;

pub use pattern::context;

#[cfg(test)]
mod tests;
