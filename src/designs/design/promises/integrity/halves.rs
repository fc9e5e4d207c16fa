//! Finds the requests that are half done: they have failed with an effect in one block, and none in another that they require.
//!
//! A block is required if every request of that kind has an effect there. So nothing under a further condition, a `try` or a fallback
//! is. A saga, a compensation and a cron job may each set a request right, so those leave nothing half done. A job with a
//! sweep is the exception: its effects are the request's own, so a request counts if it still lacks one after the job's turn.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use kernel::lists::PushNew;
use kernel::time::{Duration, Time};
use pattern::declare::Cluster;

use super::IN_FLIGHT_MAX;
use crate::Design;
use crate::blocks::State;
use crate::model::{
    Address, Arrivals, BlockId, Instruction, Kind, Load, Model, Operation, Query, Request,
};
use crate::promises::marks::Marks;

/// Calls can form a cycle.
const CALLS_MAX: usize = 1_000;

/// For each step of a load, the blocks that a request which gets there requires, in their order, if there are several.
type Required = BTreeMap<Address, Vec<BlockId>>;

#[derive(Clone, Debug, Default)]
pub struct Halves {
    required: Option<Arc<[Required]>>,
    /// How long after a failure the missing effect may still come.
    grace: Duration,
    affected: Marks<BlockId>,
    /// By the step of the load at which they have failed.
    failed: Marks<Address>,
    compensated: Marks<()>,
    /// The latest failures, whose calls may still be on their way.
    recent: VecDeque<(Time, u32)>,
}

impl Halves {
    fn is_followed(&mut self, request: u32, model: &Model) -> bool {
        let required = self.required.get_or_insert_with(|| {
            let (required, turn) = required(model);
            self.grace = IN_FLIGHT_MAX + turn;
            required
        });
        !required.is_empty() && !required[request as usize % required.len()].is_empty()
    }

    pub fn affect(&mut self, request: u32, block: BlockId, model: &Model) {
        if self.is_followed(request, model) {
            self.affected.insert(request, block);
        }
    }

    pub fn compensate(&mut self, request: u32) {
        self.compensated.insert(request, ());
    }

    pub fn fail(&mut self, request: u32, step: Address, now: Time, model: &Model) {
        if self.is_followed(request, model) {
            self.failed.insert(request, step);
            self.recent.push_back((now, request));
            while self.recent.pop_front_if(|(at, _)| now.since(*at) >= self.grace).is_some() {}
        }
    }

    /// Each such request, with the first block that lacks its effect.
    pub fn lacking(&self, cluster: &Cluster<Design>) -> Vec<(u32, BlockId)> {
        let Some(required) = self.required.as_ref().filter(|_| !self.recent.is_empty()) else {
            return Vec::new();
        };
        // A paused node may yet do anything.
        if cluster.ids().any(|id| cluster.is_paused(id)) {
            return Vec::new();
        }
        let recent = self.recent.iter().filter(|(at, _)| cluster.now.since(*at) < self.grace);
        let mut open = BTreeSet::from_iter(recent.map(|(_, request)| *request));
        for id in cluster.ids() {
            if let Some(State::Service(service)) = cluster.node(id).map(|node| &node.state) {
                open.extend(service.requests());
            }
        }

        let lacks = |(request, step): (u32, Address)| {
            let has = |block: &&BlockId| self.affected.contains(request, **block);
            let mut blocks = required[request as usize % required.len()].get(&step)?.iter();
            let is_left = blocks.clone().any(|block| has(&block))
                && !open.contains(&request)
                && !self.compensated.contains(request, ());
            blocks.find(|block| is_left && !has(block)).map(|block| (request, *block))
        };
        self.failed.iter().filter_map(lacks).collect()
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        self.affected.size() + self.failed.size() + self.compensated.size()
    }
}

/// The blocks that each load requires, and the longest that a request waits for a sweep.
fn required(model: &Model) -> (Arc<[Required]>, Duration) {
    let mut required = Vec::new();
    let mut turn = Duration::ZERO;
    let mut has_job = false;
    for &id in &model.loads {
        let load = model.block(id);
        let (mut steps, mut age) = (Required::new(), None);
        for operation in load.operations.iter().take(1) {
            for step in 0..=operation.program.len() {
                let mut walk = Walk { model, blocks: Vec::new(), calls: 0, age: None };
                walk.operation(id, operation, Some(step));
                age = age.or(walk.age);
                steps.extend((walk.blocks.len() > 1).then_some((step as Address, walk.blocks)));
            }
        }
        if let Kind::Load(Load { arrivals: Arrivals::Every(period), .. }) = load.kind {
            match age {
                Some(age) => turn = turn.max(age + period),
                None => has_job = true,
            }
        }
        required.push(steps);
    }
    (if has_job { Arc::default() } else { required.into() }, turn)
}

/// Follows the steps that every request takes. Its methods return `None` where the rest is uncertain.
struct Walk<'a> {
    model: &'a Model,
    blocks: Vec<BlockId>,
    calls: usize,
    /// The age that a sweep waits for, if the steps lead to one.
    age: Option<Duration>,
}

impl Walk<'_> {
    /// The branches that lead to the step `reached` are taken, as those of a load that sends several kinds of request.
    fn operation(
        &mut self,
        block: BlockId,
        operation: &Operation,
        reached: Option<usize>,
    ) -> Option<()> {
        self.calls += 1;
        if operation.is_saga || self.calls > CALLS_MAX {
            return None;
        }
        let program = &operation.program;

        let mut address = 0;
        while let Some(step) = program.get(address) {
            address += 1;
            match step {
                Instruction::Fact(..) if operation.changes().next().is_none() => {
                    self.require(block)
                }
                Instruction::Call(call) => {
                    call.requests.iter().try_for_each(|request| self.request(request))?;
                }
                Instruction::Unless(_, to) | Instruction::Try(to) => {
                    let to = usize::from(*to);
                    let end = match program[to - 1] {
                        Instruction::Jump(over) => usize::from(over),
                        _ => to,
                    };
                    if let Some(reached) = reached.filter(|own| (address..end).contains(own))
                        && matches!(step, Instruction::Unless(..))
                    {
                        address = if reached < to { address } else { to };
                        continue;
                    }
                    // A handler with a call may be a compensation.
                    let is_call = |it: &Instruction| {
                        matches!(
                            it,
                            Instruction::Call(_) | Instruction::Send(_) | Instruction::Fact(..)
                        )
                    };
                    if matches!(step, Instruction::Try(_)) && program[to..end].iter().any(is_call) {
                        self.blocks.clear();
                        return None;
                    }
                    address = end;
                }
                // Its writes take effect together.
                Instruction::Begin(.., end) => {
                    let inside = &program[address..usize::from(*end)];
                    let store = inside.iter().map_while(|step| match step {
                        Instruction::Unless(..) | Instruction::Try(_) => None,
                        Instruction::Call(call) => Some(&call.requests[..]),
                        _ => Some(&[][..]),
                    });
                    let first = store.flatten().find(|it| matches!(it.query, Query::Write(_)));
                    first.into_iter().try_for_each(|write| self.request(write))?;
                    address = usize::from(*end);
                }
                Instruction::Sweep(age) => {
                    self.age = Some(*age);
                    return None;
                }
                Instruction::Jump(_) | Instruction::Fail | Instruction::Reject => return None,
                _ => {}
            }
        }
        Some(())
    }

    fn request(&mut self, request: &Request) -> Option<()> {
        let edge = self.model.edge(request.edge);
        let callee = self.model.block(edge.to);
        match (&request.query, &callee.kind) {
            _ if edge.policy.has_fallback => {}
            (Query::Operation(index, _), _) => {
                self.operation(edge.to, &callee.operations[usize::from(*index)], None)?;
            }
            (Query::Write(_), Kind::Store(_)) => self.require(edge.to),
            (Query::Publish(topic, _), Kind::Broker(broker))
                if broker.groups_of(*topic).next().is_some() =>
            {
                self.require(edge.to);
            }
            _ => {}
        }
        Some(())
    }

    fn require(&mut self, block: BlockId) {
        self.blocks.push_new(block);
    }
}
