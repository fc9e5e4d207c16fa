//! Changes to all operations of a block that take a suspected cause away. They are experiments, and no repairs.

use kernel::time::Duration;

use super::Rewrite;
use super::steps::{self, in_each_step};
use crate::text::tree::{Act, Block, Expression, Request, Row, Source, Step};

/// What the operations of a block do differently in an experiment.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Alteration {
    /// Of the requests to this block in a loop, in a row or side by side, only the first is made, and to one node.
    SingleCall(String),
    NoFail,
    NoReject,
    NoCrash,
    /// The first write to this block is left out.
    NoMarker(String),
    /// There are no transactions, locks, leases or conditional writes.
    NoLocks,
    /// Steps of work and waits take no time.
    NoWork,
    /// Leases last longer than any run.
    LastingLeases,
    /// The rewrite of a repair, in each operation to which it applies.
    Rewrite(Rewrite),
}

impl Alteration {
    /// Changes each operation to which it applies; `None` if there is none.
    pub(super) fn carry_out(&self, block: &mut Block) -> Option<()> {
        let mut has_changed = false;
        for operation in &mut block.operations {
            has_changed |= self.change(&mut operation.steps);
        }
        has_changed.then_some(())
    }

    fn change(&self, steps: &mut Vec<Step>) -> bool {
        match self {
            Alteration::SingleCall(callee) => call_once(steps, callee),
            Alteration::NoFail => skip(steps, |act| matches!(act, Act::Fail)),
            Alteration::NoReject => skip(steps, |act| matches!(act, Act::Reject)),
            Alteration::NoCrash => skip(steps, |act| matches!(act, Act::Crash)),
            Alteration::NoWork => skip(steps, |act| matches!(act, Act::Work(_) | Act::Wait(_))),
            Alteration::NoLocks => unlock(steps),
            Alteration::NoMarker(store) => {
                let mut is_gone = false;
                in_each_step(steps, |step| {
                    retain_requests(step, |request| {
                        let writes =
                            matches!(request, Request::Write(_)) && request.block().text == *store;
                        !writes || std::mem::replace(&mut is_gone, true)
                    })
                })
            }
            Alteration::LastingLeases => in_each_step(steps, |step| {
                let Act::Lease(_, length, _) = &mut step.act else { return false };
                *length = Duration::secs(3_600);
                true
            }),
            Alteration::Rewrite(rewrite) => steps::rewrite(steps, rewrite).is_some(),
        }
    }
}

/// Skips some steps. Their conditions stay, so the run draws the same random numbers.
fn skip(steps: &mut [Step], is_meant: fn(&Act) -> bool) -> bool {
    in_each_step(steps, |step| {
        let is_skipped = is_meant(&step.act);
        if is_skipped {
            step.act = Act::Skip;
        }
        is_skipped
    })
}

/// Keeps only some requests of a step, and says whether it has lost any. The result of a call that is gone is 0.
fn retain_requests(step: &mut Step, mut is_kept: impl FnMut(&Request) -> bool) -> bool {
    let Act::Call { into, requests, .. } = &mut step.act else { return false };
    let before = requests.len();
    requests.retain(&mut is_kept);

    let has_lost = requests.len() < before;
    if requests.is_empty() {
        step.act = into.take().map_or(Act::Skip, |name| Act::Assign(name, Expression::number(0)));
    }
    has_lost
}

/// Leaves one request to a block in each list of steps, and in the first turn of each loop. All other steps stay.
fn call_once(steps: &mut Vec<Step>, callee: &str) -> bool {
    let is_other = |request: &Request| request.block().text != callee;
    let (mut has_changed, mut has_called) = (false, false);

    for mut step in std::mem::take(steps) {
        has_changed |= retain_requests(&mut step, |request| {
            is_other(request) || !std::mem::replace(&mut has_called, true)
        });
        for request in step.act.requests_mut().into_iter().filter(|request| !is_other(request)) {
            has_changed |= to_one_node(request);
        }
        for body in step.act.bodies_mut() {
            has_changed |= call_once(body, callee);
        }

        if let Act::Repeat(times @ 2.., body) = &mut step.act {
            let first_turn = body.clone();
            if in_each_step(body, |inner| retain_requests(inner, is_other)) {
                has_changed = true;
                *times -= 1;
                steps.push(Step::new(Act::Repeat(1, first_turn)));
            }
        }
        steps.push(step);
    }
    has_changed
}

/// Sends a request for all shards or replicas to only one.
fn to_one_node(request: &mut Request) -> bool {
    *request = match request {
        Request::Scan(block, source) => {
            Request::Read(Row { block: block.clone(), key: None }, *source)
        }
        Request::Broadcast(call) => Request::Operation(call.clone()),
        _ => return false,
    };
    true
}

/// Makes each statement commit by itself, and whatever has happened to its row.
fn unlock(steps: &mut Vec<Step>) -> bool {
    let mut has_changed = false;

    for mut step in std::mem::take(steps) {
        for body in step.act.bodies_mut() {
            has_changed |= unlock(body);
        }
        has_changed |=
            retain_requests(&mut step, |request| !matches!(request, Request::LockTable(_)));
        for request in step.act.requests_mut() {
            match request {
                Request::Lock { row, .. } => {
                    *request = Request::Read(row.clone(), Some(Source::Primary));
                    has_changed = true;
                }
                Request::Write(write) => has_changed |= std::mem::take(&mut write.if_unchanged),
                _ => {}
            }
        }

        match step.act {
            Act::Transaction(_, body) | Act::Lease(_, _, body) => {
                steps.extend(body);
                has_changed = true;
            }
            Act::Unlock(_) => steps.push(Step::new(Act::Skip)),
            _ => steps.push(step),
        }
    }
    has_changed
}
