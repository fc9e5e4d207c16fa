//! Which blocks a promise needs at work.
//!
//! A promise such as `charged at most once` holds best while nothing runs. So only a promise that something gets done
//! covers a block: an objective, a deadline, or a bound on a backlog.

use language::model::{Block, CallMode, Claim, Edge, FactId, Facts, Instruction, Kind, Model};

use crate::faults::{Plan, timers};
use crate::need;

/// The indices of the blocks that a property covers.
pub fn of(plan: &Plan, property: usize) -> Vec<usize> {
    if let Some(Claim::Objective(objective)) = plan.claim(property) {
        let is_used = |block: &usize| {
            need::using(&plan.model, objective.load.into(), &|edge| usize::from(edge.to) == *block)
                > 0
        };
        return (0..plan.design.blocks.len()).filter(is_used).collect();
    }

    // The work comes through their callers, each of which waits for calls of its own.
    let carriers =
        follow(&plan.model, &finishers(plan, property), &|edge| Some((edge.to, edge.from)));
    follow(&plan.model, &carriers, &|edge| {
        edge.call.filter(|mode| *mode != CallMode::Async).map(|_| (edge.from, edge.to))
    })
}

/// Whether the work that a property waits for cannot get done without a block. That leaves out caches, optional calls, and
/// what only other operations of the same services need.
pub fn stalls(plan: &Plan, property: usize, block: usize) -> bool {
    let (model, finishers) = (&plan.model, finishers(plan, property));
    let carriers = follow(model, &finishers, &|edge| Some((edge.to, edge.from)));

    let is_service = |block: usize| matches!(model.blocks[block].kind, Kind::Service(_));
    let hands_over = |edge: &Edge| {
        let to = usize::from(edge.to);
        finishers.contains(&to) || carriers.contains(&to) && !is_service(to)
    };
    carriers.contains(&block)
        || carriers.iter().any(|&carrier| match finishers.contains(&carrier) {
            true => need::is_needed_by(model, carrier, block, None),
            false => {
                is_service(carrier) && need::is_needed_by(model, carrier, block, Some(&hands_over))
            }
        })
}

/// The blocks at which the work ends that a property waits for.
fn finishers(plan: &Plan, property: usize) -> Vec<usize> {
    let model = &plan.model;
    let all = 0..plan.design.blocks.len();
    let stating = |facts: &[FactId]| {
        all.clone().filter(|block| states(&model.blocks[*block], facts)).collect()
    };

    match plan.claim(property) {
        Some(Claim::Facts(Facts::LeadsTo(_, owed, _) | Facts::ExactlyOnce(_, owed, _))) => {
            stating(&[*owed])
        }
        Some(Claim::Facts(Facts::Equal(first, second, _))) => stating(&[*first, *second]),
        Some(Claim::Follows(projection)) => vec![projection.view.into()],
        Some(Claim::ConstantSum(stores, Some(_))) => {
            stores.iter().map(|store| (*store).into()).collect()
        }
        Some(Claim::LevelBelow(block, _) | Claim::AgeBelow(block, _)) => {
            let deliveries = model.declared_edges().filter(|edge| {
                matches!(model.block(edge.from).kind, Kind::Broker(_))
                    && [edge.from, edge.to].contains(block)
            });
            deliveries.map(|edge| edge.to.into()).collect()
        }
        _ => Vec::new(),
    }
}

/// Whether a block has a step with one of these facts.
pub fn states(block: &Block, facts: &[FactId]) -> bool {
    let in_steps = block.steps().filter_map(|step| match step {
        Instruction::Fact(fact, _) => Some(fact),
        _ => None,
    });
    let as_events = block.operations.iter().flat_map(|operation| &operation.fact);
    in_steps.chain(as_events).chain(&block.facts).any(|fact| facts.contains(fact))
}

/// Some blocks and those that edges lead to, each taken in the direction that `step` gives it.
pub fn follow(
    model: &Model,
    roots: &[usize],
    step: &dyn Fn(&Edge) -> Option<(u8, u8)>,
) -> Vec<usize> {
    timers::breadth_first(roots, |block| {
        let steps = model.declared_edges().filter_map(step);
        steps.filter(move |(from, _)| usize::from(*from) == block).map(|(_, to)| to.into())
    })
}
