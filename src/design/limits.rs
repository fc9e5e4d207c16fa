//! The limits of a design.

use crate::model::{Arrivals, Block, Instruction, Kind, Model, Request};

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
/// The maximum number of replicas of a store.
pub const REPLICAS: u16 = 9;
/// The maximum number of regions.
pub const REGIONS: usize = 16;
/// The maximum number of zones of a region.
pub const ZONES: u16 = 6;
/// The maximum number of characters of a name or a label.
pub const NAME: usize = 63;
/// The largest number in an expression, with either sign.
pub const NUMBER: i64 = 1_000_000_000_000;
/// The maximum number of blocks with the autoscalers and key stores that they imply.
pub const ROLES: usize = 250;
/// The maximum number of times that nested repetitions carry out a step.
pub const ITERATIONS: u32 = 10_000;
/// The maximum number of records of a run that does not keep them.
pub const RECORDS: u32 = 3_000_000_000;

/// The records per second that the requests of a block cause however they end.
pub(crate) fn least_record_rate(model: &Model, block: &Block) -> u64 {
    let Kind::Load(load) = &block.kind else { return 0 };
    let (Arrivals::Open(base), false) = (load.arrivals, load.no_overlap) else { return 0 };
    let others =
        [load.ramp.map(|it| it.0), load.daily.map(|it| it.0), load.burst.map(|it| it.rate)];
    let thousandths = others.into_iter().flatten().fold(base.0, |least, it| least.min(it.0));
    let is_always_sent = |request: &&Request| {
        let it = &model.edge(request.edge).policy;
        (it.breaker.is_none() && it.bulkhead.is_none() && it.pool.is_none() && it.limit.is_none())
            && (it.throttle.is_none() && it.check.is_none() && it.eject.is_none())
    };
    let calls = match block.operations.first().and_then(|it| it.program.first()) {
        Some(Instruction::Call(call)) => {
            call.requests.first().filter(is_always_sent).iter().count()
        }
        _ => 0,
    };
    // A request has its arrival and two metrics. A call is sent, arrives or is lost, and is answered or times out.
    thousandths * (3 + 3 * calls as u64) / 1_000
}
