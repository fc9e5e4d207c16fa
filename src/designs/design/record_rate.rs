//! A lower bound on the records of a run, so that one beyond the limit is rejected before it starts.

use language::model::{Arrivals, Block, Instruction, Kind, Model, Request};

/// The records per second that the requests of a block cause however they end.
pub fn least(model: &Model, block: &Block) -> u64 {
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
