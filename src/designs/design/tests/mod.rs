//! Tests of the engine, through scenarios, their metrics and their verdicts.
//!
//! Expected figures follow from theory, or from the reasoning in each test's comment. Messages take no time unless a
//! scenario says so. By default a read takes 1 ms, a write 5 ms, and a request to a cache or a broker 1 ms.
//!
//! # Results
//!
//! A measured value is that of one seed, and may differ from theory by four standard errors. Times are in mean service
//! times, unless they have a unit. `cargo test --lib -- --show-output` prints the
//! results with their tolerances; `FAULTLINE_SEEDS=250` makes the runs of queueing theory ten times as long.
//!
//! | what | theory | measured |
//! |---|---|---|
//! | M/M/1 at a load of .5, .8, .9, .95: time in the system | 2, 5, 10, 20 | 2.00, 5.18, 10.3, 20.1 |
//! | M/M/1 at .8, .9: p99 | 23.03, 46.05 | 21.6, 45.8 |
//! | M/M/c, 2 and 10 workers at .8, 10 and 50 at .9: share that waits | .711, .409, .669, .364 | .715, .416, .678, .362 |
//! | the same: mean wait | 1.778, .205, .669, .0728 | 1.89, .220, .700, .0721 |
//! | M/G/1 at .8, squared coefficient of variation 0 and 4: wait | 2, 10 | 2.09, 10.2 |
//! | M/M/1/10 at .8, 1, 1.2, 2: rejected | .0235, .0909, .1926, .5002 | .0243, .0914, .1918, .4954 |
//! | Erlang B(10, 8) and B(20, 15): rejected | .1217, .0456 | .1205, .0457 |
//! | 50, 100, 200 users who think for 1 s, work of 10 ms: requests per second | 49.07, 92.43, 100 | 48.96, 92.14, 99.80 |
//! | the same: latency | 18.96, 81.9, 1,000 ms | 19.1, 83.0, 1,002 ms |
//! | three M/M/1 queues in tandem, at .8, .4 and .64: time | 8.06 | 8.24 |
//! | fork-join of two M/M/1 queues at .5: time | 2.875 | 2.90 |
//! | the better of two servers at .9, .95, .99: time with infinitely many, and measured with 100 | 2.614, 3.383, 5.432 | 2.60, 3.51, 5.86 |
//! | fan-out to 100 calls of which 1 % are slow, and to 2,000 with 0.1 %: slow among 1,000 and 150 requests | .634, .865 | .661, .800 |
//! | three retries of calls of which 50, 90, 100 % fail: attempts a call | 1.875, 3.439, 4 | 1.875, 3.426, 4 |
//! | the same: calls that succeed | .9375, .3439, 0 | .9375, .3464, 0 |
//! | three layers of four attempts; a retry budget of 10 %: attempts a call | 64; 1.1 | 64; 1.101 |
//! | adaptive throttling with K = 2 and 4, 100 accepted a second: sent | 200, 400 | 202, 403 |
//! | ten requests a second during a computation of 3 s: computations without and with a single flight | 30, 1 | 30, 1 |
//! | early refresh, once and twice its mean before the expiry: share of requests | .368, .135 | .364, .159 |
//! | a cache of 100 among 1,000 Zipf keys, LRU and FIFO: hits | 57.8 %, 52.2 % | 57.9 %, 52.3 % |
//! | one of two servers is unreachable for 7 s of 10 s (dialogue (<https://github.com/palantir/dialogue>)): answered | 65 % | 65 % |
//! | hedging after the p95 of an exponential time: more load; p99.9 without and with it | 5 %; 6.91, 4.95 | 4.9 %; 6.71, 4.84 |
//! | twice the capacity, with FIFO and with CoDel and adaptive LIFO: goodput as a share of the capacity | 0, 1 | 0, .9995 |
//!
//! Metastable failures, which persist after their cause is gone (N. Bronson and others, HotOS 2021), occur in designs
//! with retries, with garbage collection and with a lost cache, and end without these. With one retry, a server for 10
//! requests a second stays stuck at 9 and at 6, and recovers at 4. The outage of a fleet whose leases have expired ends
//! when fewer machines are admitted at a time.
//!
//! Little's law holds exactly in services, stores, pools and brokers: the requests in one, summed over the time, are
//! the times that all requests spend there.
//!
//! The promises about data are compared with Faultline's own history checkers, on histories that are made of the
//! messages alone. In 30 seeds of each design, a promise is violated exactly when its checker finds an anomaly.
//!
//! | promise | checker | where the definitions differ |
//! |---|---|---|
//! | `no lost update` | rw-register, snapshot isolation | Each request reads and writes one row, so that no other anomaly can occur. |
//! | `reads … at most 0.1ms stale` | linearizability | The promise judges each read by itself, and knows the order of the writes. |
//! | `own writes are read` | read your writes | A session is one request. |
//!
//! With two rows, the transaction checker confirms that each isolation level satisfies its own consistency model, and
//! not the next stronger one.
#![allow(clippy::float_arithmetic, reason = "formulas of queueing theory have fractions")]

mod atomicity;
mod balancers;
mod brokers;
mod caches;
mod clients;
mod clusters;
mod consumers;
mod databases;
mod deploys;
mod edges;
mod failover;
mod fidelity;
mod flights;
#[cfg(feature = "planted-bugs")]
mod histories;
mod kills;
mod lifecycle;
mod model;
mod networks;
pub(crate) mod outcome;
mod overload;
mod product_defaults;
mod products;
mod promises;
mod protections;
mod queues;
mod recovery;
mod replicas;
mod retransmissions;
mod routing;
mod sagas;
mod settings;
mod shared_queues;
mod steps;
mod sweeps;
mod texts;
mod traffic;
mod transactions;
mod version_1;
