//! Finds the moment at which a node holds something: a lease, a lock, an event, a request as the leader, or a call
//! after which a crash breaks a promise. Those calls are the ones that the sequence diagram marks ([`dangers`]).
//!
//! A job that holds its lease for 50 ms in each minute would hardly ever be hit by a fault at a fixed time. A run with a
//! fault is the same as one without until the fault begins, so a traced run without faults shows when to strike.

use std::ops::Range;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use language::model::{Instruction, Kind, Query};
use language::step_fault::{Step, operation_name};
use pattern::telemetry::{Event, OperationKind, Source};

use super::derive::is_about_data;
use super::fault::{LONGEST, Scope};
use super::plan::Plan;
use super::survey::{self, Hold, POLL, WARM_UP};
use super::timers;
use crate::sequence::dangers;

/// The most records between two looks at the run, and about the most in all. The node may never hold anything.
const RECORDS: u32 = 300_000;

/// What a node is caught with.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Grip<'a> {
    /// The grant that a call of this kind returns.
    Grant(OperationKind),
    Request,
    Event,
    /// This call, which takes effect although its caller never learns of that.
    Call(&'a Step),
}

impl Plan {
    /// Finds the moments under some seeds.
    pub(super) fn aim(&mut self, seeds: Range<u64>) -> Result<(), String> {
        let fatal = match self.model.promises.iter().any(|own| is_about_data(Some(&own.claim))) {
            true => dangers::fatal_steps(&self.base)?,
            false => Vec::new(),
        };

        let holders = self.targets.iter().filter(|target| target.scope == Scope::Node);
        let holders: Vec<(NodeId, Grip)> = holders
            .filter_map(|target| Some((target.nodes[0], self.grip(target.blocks[0], &fatal)?)))
            // A follower gets no requests, so the search for one would never end.
            .filter(|&(node, _)| {
                timers::failover(self.model.block_of(node)).is_none() || self.survey.leads(node)
            })
            .collect();
        for seed in seeds.filter(|_| !holders.is_empty()) {
            let holds = self.holds(seed, holders.clone())?;
            self.survey.holds.extend(holds);
        }
        Ok(())
    }

    fn grip<'a>(&self, index: usize, fatal: &'a [(String, Step)]) -> Option<Grip<'a>> {
        let block = &self.model.blocks[index];
        let Kind::Service(service) = &block.kind else { return None };
        self.survey.parts[index].onset?;

        let mut requests = block.steps().flat_map(timers::requests);
        if block.steps().any(|step| matches!(step, Instruction::Acquire(..))) {
            Some(Grip::Grant(OperationKind::Acquire))
        } else if timers::lease(&self.model, block).is_some() {
            Some(Grip::Grant(OperationKind::Put))
        } else if service.leader.is_some() {
            Some(Grip::Request)
        } else if requests.any(|request| matches!(request.query, Query::Lock { .. })) {
            Some(Grip::Grant(OperationKind::Lock))
        } else if timers::session(&self.model, block).is_some() {
            Some(Grip::Event)
        } else {
            let mut own = fatal.iter().filter(|(name, _)| *name == block.name);
            own.find(|(_, step)| !step.is_delivery(block, &self.model))
                .map(|(_, step)| Grip::Call(step))
        }
    }

    /// Whether the long faults of a target begin at such a moment. Its brief ones do not.
    pub(crate) fn is_aimed_at(&self, target: usize) -> bool {
        self.survey.holds.iter().any(|hold| self.targets[target].nodes == [NodeId(hold.node)])
    }

    fn holds(&self, seed: u64, mut holders: Vec<(NodeId, Grip)>) -> Result<Vec<Hold>, String> {
        let sim = survey::start(&self.base, seed)?;
        let Some(mut replay) = sim.replay(Time::ZERO) else {
            return Ok(Vec::new());
        };

        let affordable = Duration::secs(u64::from(RECORDS) / self.survey.cost.max(1));
        let (mut holds, mut asked, mut now) = (Vec::new(), Vec::new(), WARM_UP);
        let mut calls = Vec::new();
        while !holders.is_empty() && now <= WARM_UP + affordable.min(LONGEST) {
            now += POLL;
            replay.advance(now, RECORDS, &mut |at, node, event| {
                let index = holders.iter().position(|(holder, _)| *holder == node);
                let Some(index) = index.filter(|_| at >= WARM_UP) else { return };
                let at = match (holders[index], event) {
                    ((_, Grip::Grant(kind)), Event::Called { span, operation, .. }) => {
                        return asked.extend((operation.kind() == kind).then_some((node, span)));
                    }
                    ((_, Grip::Call(step)), Event::Called { operation, .. }) => {
                        let callee = self.model.block(operation.block());
                        let name = operation_name(callee, operation.kind());
                        if callee.name != step.peer || name != Some(&step.operation) {
                            return;
                        }
                        calls.push(node);
                        if calls.iter().filter(|own| **own == node).count() < step.nth.into() {
                            return;
                        }
                        at + Duration::micros(1)
                    }
                    // Just before the grant arrives, since the node may use it in the same instant.
                    (_, Event::Ended { span, error: None, .. })
                        if asked.contains(&(node, span)) =>
                    {
                        at - Duration::micros(1)
                    }
                    ((_, Grip::Request), Event::Received { request: Some(_), .. })
                    | ((_, Grip::Event), Event::Received { source: Source::Broker(_), .. }) => at,
                    _ => return,
                };
                holders.swap_remove(index);
                holds.push(Hold { seed, node: node.0, at: at.0 });
            });
        }
        Ok(holds)
    }
}
