//! Sorts broken cells by what was observed: the harm, and what the fault took away. That takes no run, and only decides
//! which cells are explained. It puts no mechanism into a title.
//!
//! Blocks and edges are named by their index among the metrics, which is called a part.

use language::assumptions::Aspect;
use language::model::{self, Claim, Edge, Kind};
use pattern::architecture;
use serde::{Deserialize, Serialize};

use super::{Harm, coverage};
use crate::faults::{
    Cell, Fault, Lapse, Length, Mode, Plan, Run, Scope, Size, Strain, Table, Target, is_about_data,
};
use crate::need::{self, ALL};

/// A failure has spread within a load if this many times as many requests suffer as need the failed part, plus a few for
/// chance.
const SPREAD_FACTOR: u64 = 2;
const SPREAD_SLACK: u64 = 5;

/// What some broken cells have in common. Those without a block share a finding wherever they occur.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cause {
    /// This property breaks without any fault.
    Baseline(usize),
    /// This property is about data, and requests break it in this way.
    Data(usize, Option<Lapse>),
    /// Calls without a response wait for longer than recovery may take.
    Hang,
    /// Recovery is overdue, perhaps with a queue at this block.
    Lingers(Option<usize>),
    /// A needed block has one node.
    Unreplicated,
    /// A needed block has all its nodes in one zone, or in one of several regions.
    OneZone,
    /// A shard of a needed block has one node.
    LoneShard,
    /// This block loses its primary or leader.
    Failover(usize),
    /// A follower of this store fails.
    Follower(usize),
    /// This block loses a node, and requests queue at the others.
    NoHeadroom(usize),
    /// Any other replica fails.
    BadReplica,
    /// Work that this property gives a deadline or a bound falls behind.
    Backlog(usize),
    /// Requests call this block and it is slow to respond, although they can do without it.
    OptionalWait(usize),
    /// Other requests suffer that do not need the failed block.
    Spreads,
    /// A rollout fails or delays requests.
    Deploy,
    /// This load grows.
    Traffic(usize),
    /// The scenario's own actions break a promise that is not about data.
    Story,
}

/// A broken cell, classified by what was observed.
pub struct CellSymptom<'a> {
    pub plan: &'a Plan,
    pub cell: Cell,
    pub property: usize,
    pub faults: &'a [Fault],
    /// The run that stands for the cell.
    pub run: &'a Run,
    pub size: Option<Size>,
    pub cause: Cause,
    /// The block that the cause is about.
    pub block: Option<usize>,
    /// The block to which its calls hang.
    pub callee: Option<usize>,
    pub reliance: Reliance,
}

/// Which requests of a load need the part from which a failure has spread.
#[derive(Clone, Copy, Debug)]
pub enum Reliance {
    None,
    Few,
    /// Those for which another call has failed.
    Fallback,
    /// None by its steps, but the cache may keep a load off what is behind it.
    Cache,
}

impl Cause {
    pub fn is_lack_of_replicas(self) -> bool {
        matches!(self, Cause::Unreplicated | Cause::OneZone | Cause::LoneShard)
    }

    /// Whether its block is always one that the fault has struck.
    pub(crate) fn is_at_struck_block(self) -> bool {
        use Cause::*;
        self.is_lack_of_replicas()
            || matches!(self, Failover(_) | Follower(_) | NoHeadroom(_) | BadReplica)
    }

    /// Whether it may be a matter of how much work there is, and how many workers.
    pub fn depends_on_load(self) -> bool {
        use Cause::*;
        matches!(
            self,
            Baseline(_) | Lingers(_) | NoHeadroom(_) | Backlog(_) | Spreads | Traffic(_) | Story
        )
    }

    pub fn harm(self) -> Harm {
        use Cause::*;
        match self {
            Baseline(_) => Harm::WithoutFault,
            Data(..) => Harm::Data,
            Story => Harm::Story,
            Deploy => Harm::Deploy,
            Traffic(_) => Harm::Capacity,
            Hang | Lingers(_) => Harm::NoRecovery,
            Unreplicated | OneZone | LoneShard | Failover(_) | Follower(_) | NoHeadroom(_)
            | BadReplica | Backlog(_) => Harm::SinglePoint,
            OptionalWait(_) | Spreads => Harm::Spreads,
        }
    }
}

/// The edge that a part is, if it is one.
fn edge_of(plan: &Plan, part: usize) -> Option<&Edge> {
    plan.model.declared_edges().nth(part.checked_sub(plan.design.blocks.len())?)
}

/// Whether a block is somebody else's, or stands for a cluster. Its replicas are then not the design's to choose.
pub fn is_opaque(plan: &Plan, block: usize) -> bool {
    // An import marks the number of nodes as assumed, unless a file states it.
    let model::Block { assumed, confirmed, .. } = plan.model.blocks[block];
    let is_imported = !assumed.is_empty() || !confirmed.is_empty();
    let is_counted = is_imported && !assumed.has(Aspect::Replicas);

    let block = &plan.design.blocks[block];
    let may_be_cluster = block.kind == architecture::Kind::Broker && !is_counted;
    (block.kind == architecture::Kind::External || may_be_cluster) && block.nodes.len() == 1
}

/// Whether nodes that fail in this way do no work at all.
pub fn is_loss(mode: Mode) -> bool {
    use Mode::*;
    matches!(mode, Down | CutOff | Restarted | Killed | Paused | Split)
}

/// The blocks with traffic that have no running node outside a target.
pub fn lost_blocks(plan: &Plan, target: &Target) -> Vec<usize> {
    let is_lost = |block: &usize| {
        let part = &plan.survey.parts[*block];
        part.onset.is_some() && part.running.iter().all(|(node, _)| has_node(target, *node))
    };
    target.blocks.iter().copied().filter(is_lost).collect()
}

impl<'a> CellSymptom<'a> {
    /// `None` if the outage is expected.
    pub fn of(table: &'a Table, cell: Cell) -> Option<CellSymptom<'a>> {
        let (plan, property, run) = (&table.plan, cell.property?, table.run_of(&cell)?);
        let faults = table.faults(cell.experiment);
        let mut symptom = CellSymptom {
            plan,
            cell,
            property,
            faults,
            run,
            size: Size::of(plan, run, property),
            cause: Cause::Baseline(property),
            block: subject(plan.claim(property)),
            callee: None,
            reliance: Reliance::None,
        };

        let lapse = run.toll(property).map(|toll| toll.lapse);
        let stalled = symptom.stalled_block(lapse);
        symptom.cause = match (plan.claim(property), faults) {
            (_, []) => Cause::Baseline(symptom.first_alike()),
            (_, [fault]) if stalled.is_some() => {
                symptom.block = stalled;
                symptom.of_lost_block(stalled?, &plan.targets[fault.target])?
            }
            (claim, _) if is_about_data(claim) && lapse != Some(Lapse::Late) => {
                symptom.of_data(lapse)
            }
            (_, [Fault { mode: Mode::Story, .. }]) => Cause::Story,
            (None, _) => symptom.of_recovery(),
            (_, [fault])
                if matches!(fault.mode, Mode::Deployed | Mode::Surging | Mode::Growing) =>
            {
                let block = plan.targets[fault.target].blocks[0];
                symptom.block = Some(block);
                if fault.mode == Mode::Deployed { Cause::Deploy } else { Cause::Traffic(block) }
            }
            (Some(Claim::Objective(objective)), [fault]) => {
                symptom.of_outage(usize::from(objective.load), *fault)?
            }
            (Some(_), [Fault { mode: Mode::Flushed, .. }]) => Cause::Backlog(property),
            (Some(_), [fault]) => symptom.of_backlog(&plan.targets[fault.target])?,
            // A design that survives each of two faults is not expected to survive both.
            (Some(_), _) => return None,
        };
        Some(symptom)
    }

    /// The block that is gone for good, if it had to do the work that the promise waits for. That is an outage, and no loss of data.
    fn stalled_block(&self, lapse: Option<Lapse>) -> Option<usize> {
        let plan = self.plan;
        let [Fault { length: Length::ForGood, target, .. }] = *self.faults else { return None };
        if matches!(lapse, Some(Lapse::Repeated(_)))
            || matches!(plan.claim(self.property)?, Claim::Objective(_))
        {
            return None;
        }
        let lost = lost_blocks(plan, &plan.targets[target]).into_iter();
        // A lost broker explains it all, and any other block has faults of its own to show that it is needed.
        lost.filter(|block| coverage::stalls(plan, self.property, *block))
            .max_by_key(|block| is_opaque(plan, *block))
    }

    /// The cause if a needed block loses all its nodes.
    fn of_lost_block(&self, block: usize, target: &Target) -> Option<Cause> {
        // A design that replicates anything across regions is meant to outlive one.
        let spans_regions = || target.blocks.iter().any(|own| !self.is_lost_whole(*own, target));
        match target.scope {
            _ if is_opaque(self.plan, block) => None,
            Scope::Node | Scope::Zone if self.running(block).count() < 2 => {
                Some(Cause::Unreplicated)
            }
            Scope::Zone => Some(Cause::OneZone),
            Scope::Region if self.running(block).count() > 1 && spans_regions() => {
                Some(Cause::OneZone)
            }
            _ => None,
        }
    }

    /// Whether requests fail simply because all nodes that could serve them are gone.
    pub fn is_plain_outage(&self) -> bool {
        self.cause.is_lack_of_replicas()
            && matches!(self.plan.claim(self.property), Some(Claim::Objective(_)))
            && self.faults.iter().all(|fault| is_loss(fault.mode))
    }

    pub fn victims(&self) -> u64 {
        self.size.as_ref().map_or(0, |size| size.requests)
    }

    fn failed_block(&self) -> Option<usize> {
        self.plan.targets[self.faults.first()?.target].blocks.last().copied()
    }

    /// The edges whose calls have suffered.
    fn strained_edges(&self) -> impl Iterator<Item = (&'a Edge, &'a Strain)> + use<'a> {
        let plan = self.plan;
        self.run
            .strains
            .iter()
            .filter_map(move |strain| Some((edge_of(plan, strain.part)?, strain)))
    }

    fn of_data(&mut self, lapse: Option<Lapse>) -> Cause {
        self.block = match lapse {
            Some(Lapse::Repeated(Some((_, callee)))) => Some(usize::from(callee)),
            _ => self.block.or(self.failed_block()),
        };
        Cause::Data(self.first_alike(), lapse)
    }

    /// The first property that the same requests have broken, as when one abandoned operation leaves two bookings behind.
    fn first_alike(&self) -> usize {
        let own = self.run.toll(self.property).filter(|toll| toll.witness.is_some());
        let Some(own) = own else { return self.property };
        let alike = self.run.tolls.iter().filter(|toll| {
            (toll.lapse, toll.witness, toll.requests) == (own.lapse, own.witness, own.requests)
        });
        alike.map(|toll| toll.property).min().unwrap_or(self.property)
    }

    fn of_recovery(&mut self) -> Cause {
        let plan = self.plan;
        let loses_messages = |fault: &Fault| match fault.mode {
            Mode::Down | Mode::CutOff | Mode::Restarted | Mode::Split | Mode::Deployed => true,
            Mode::Failing => plan.targets[fault.target].scope == Scope::Edge,
            _ => false,
        };
        let hanging = self.strained_edges().filter(|(edge, strain)| {
            let mut silent = self.faults.iter().filter(|fault| loses_messages(fault));
            edge.policy.timeout > plan.model.recovery
                && strain.slowest >= edge.policy.timeout.0
                && silent.any(|fault| severs(&plan.targets[fault.target], edge))
        });
        if let Some((edge, _)) = hanging.last() {
            (self.block, self.callee) = (Some(edge.from.into()), Some(edge.to.into()));
            return Cause::Hang;
        }

        // A queue spreads from a block to its callers, so it begins at the one that most of the others need.
        let queues = self.run.strains.iter().filter(|strain| strain.lingers && strain.queue > 0);
        let blocks = queues
            .map(|strain| edge_of(plan, strain.part).map_or(strain.part, |edge| edge.to.into()));
        let origin = blocks.clone().max_by_key(|block| {
            blocks
                .clone()
                .filter(|caller| need::is_needed_by(&plan.model, *caller, *block, None))
                .count()
        });
        self.block = origin.or(self.failed_block());
        Cause::Lingers(origin)
    }

    fn of_backlog(&mut self, target: &Target) -> Option<Cause> {
        if let Some(callee) = self.optional_callee(target) {
            self.block = Some(callee);
            return Some(Cause::OptionalWait(callee));
        }

        let block = *target.blocks.first()?;
        if target.scope == Scope::Node {
            self.block = Some(block);
        }
        match target.scope {
            Scope::Node if is_opaque(self.plan, block) => None,
            Scope::Node if self.running(block).count() < 2 => Some(Cause::Unreplicated),
            Scope::Node | Scope::Zone => Some(Cause::Backlog(self.property)),
            _ => None,
        }
    }

    /// The block of a target, if all its callers can do without it, and so can the promise.
    fn optional_callee(&self, target: &Target) -> Option<usize> {
        let (plan, model) = (self.plan, &*self.plan.model);
        let block = *target
            .blocks
            .last()
            .filter(|_| matches!(target.scope, Scope::Node | Scope::Block | Scope::Edge))?;
        let mut inbound = model.blocks[block].callers.iter().map(|edge| model.edge(*edge));
        let is_called = matches!(model.blocks[block].kind, Kind::Service(_))
            && inbound.all(|edge| edge.call.is_some());
        let is_promised = match plan.claim(self.property)? {
            Claim::LevelBelow(level, _) | Claim::AgeBelow(level, _) => usize::from(*level) == block,
            _ => coverage::stalls(plan, self.property, block),
        };
        (is_called && !is_promised && !need::is_indispensable(model, &[block])).then_some(block)
    }

    /// Whether it says no more than what an import has made up: a number of nodes, or a promise.
    pub fn is_invented(&self) -> bool {
        let has_assumed_nodes =
            |block: usize| self.plan.model.blocks[block].assumed.has(Aspect::Replicas);
        match self.cause.is_lack_of_replicas() {
            true => self.block.is_some_and(has_assumed_nodes),
            false => self.plan.is_placeholder(self.property),
        }
    }

    /// The cause for which the requests of a load fail or are late.
    fn of_outage(&mut self, load: usize, fault: Fault) -> Option<Cause> {
        let plan = self.plan;
        let target = &plan.targets[fault.target];
        let block = match target.scope {
            Scope::Zone | Scope::Region => self.culprit(load, target)?,
            _ => *target.blocks.last()?,
        };
        let is_failed = |edge: &Edge| match target.scope {
            Scope::Edge => severs(target, edge),
            _ => usize::from(edge.to) == block,
        };
        self.block = Some(block);

        // If requests fail without a call that the design marks as optional, that is a flaw, and no expected outage.
        let is_one_part = !matches!(target.scope, Scope::Zone | Scope::Region);
        let is_optional = |edge: &Edge| is_one_part && edge.policy.is_optional;
        let need = need::needing(&plan.model, load, &|edge| is_failed(edge) && !is_optional(edge));
        if need == 0 || fault.mode == Mode::Flushed || is_one_part && self.exceeds(need) {
            self.reliance = match need {
                0 if need::falls_back_on(&plan.model, load, &is_failed) => Reliance::Fallback,
                0 if matches!(plan.model.blocks[block].kind, Kind::Cache(_)) => Reliance::Cache,
                0 => Reliance::None,
                _ => Reliance::Few,
            };
            let is_slow =
                self.strained_edges().any(|(edge, strain)| is_failed(edge) && strain.slow > 0);
            let waits = need == 0 && is_slow && need::using(&plan.model, load, &is_failed) > 0;
            return Some(if waits { Cause::OptionalWait(block) } else { Cause::Spreads });
        }

        let is_whole = self.is_lost_whole(block, target);
        match target.scope {
            Scope::Block | Scope::Edge => None,
            // No failover replaces a primary that keeps running, so nothing stands in for it.
            _ if !is_whole && !is_loss(fault.mode) && self.has_leader(block, target) => None,
            _ if !is_whole => Some(self.of_replica(block, target, fault.mode)),
            _ => self.of_lost_block(block, target),
        }
    }

    /// The nodes of a block that run without faults, and whether each leads.
    fn running(&self, block: usize) -> impl Iterator<Item = (u16, bool)> + use<'a> {
        self.plan.survey.parts[block].running.iter().copied()
    }

    fn has_leader(&self, block: usize, target: &Target) -> bool {
        self.running(block).any(|(node, leads)| leads && has_node(target, node))
    }

    fn is_lost_whole(&self, block: usize, target: &Target) -> bool {
        self.running(block).all(|(node, _)| has_node(target, node))
    }

    /// The block to blame among those of a zone or a region: one that is needed and lost as a whole, or else the one whose
    /// callers suffer most beyond what its own calls do.
    fn culprit(&self, load: usize, target: &Target) -> Option<usize> {
        let plan = self.plan;
        let suffering_of = |is_counted: &dyn Fn(&Edge) -> bool| -> u64 {
            let own = self.strained_edges().filter(|(edge, _)| {
                is_counted(edge)
                    && need::using(&plan.model, load, &|used| std::ptr::eq(used, *edge)) > 0
            });
            own.map(|(_, strain)| strain.failed.max(strain.slow)).sum()
        };
        target.blocks.iter().rev().copied().max_by_key(|&block| {
            let is_inbound = |edge: &Edge| usize::from(edge.to) == block;
            let is_needed = need::needing(&plan.model, load, &is_inbound) > 0;
            let passed_on = suffering_of(&|edge| usize::from(edge.from) == block);
            let own = suffering_of(&is_inbound).saturating_sub(passed_on);
            (is_needed && self.is_lost_whole(block, target), is_needed && own > 0, own, is_needed)
        })
    }

    /// Whether far more of a load's requests have suffered than this share.
    fn exceeds(&self, need: u64) -> bool {
        self.plan.impact(self.run, self.property).is_some_and(|impact| {
            impact.requests - impact.hanging
                > SPREAD_FACTOR * need * impact.sent / ALL + SPREAD_SLACK
        })
    }

    /// The cause if a needed block loses some of its nodes.
    fn of_replica(&self, block: usize, target: &Target, mode: Mode) -> Cause {
        let has_queue = self.run.strain(block).is_some_and(|strain| strain.queue > 0);
        match &self.plan.model.blocks[block].kind {
            Kind::Store(store) if store.replicas == 1 => Cause::LoneShard,
            Kind::Cache(_) => Cause::LoneShard,
            _ if self.has_leader(block, target) => Cause::Failover(block),
            // In a zone, the queue may be that of workers who wait for another block.
            _ if has_queue && is_loss(mode) && target.scope == Scope::Node => {
                Cause::NoHeadroom(block)
            }
            Kind::Store(_) => Cause::Follower(block),
            _ => Cause::BadReplica,
        }
    }
}

/// The block that a claim names.
pub fn subject(claim: Option<&Claim>) -> Option<usize> {
    let block = match claim? {
        Claim::Facts(_) | Claim::InOrder(_) => return None,
        Claim::Objective(objective) => objective.load,
        Claim::ConstantSum(stores, _) => *stores.first()?,
        Claim::Follows(projection) => projection.view,
        Claim::OwnWrites(block)
        | Claim::NoOldLeader(block)
        | Claim::NoLostUpdate(block)
        | Claim::WritesStay(block)
        | Claim::Bound(block, ..)
        | Claim::Staleness(block, _)
        | Claim::LevelBelow(block, _)
        | Claim::AgeBelow(block, _) => *block,
    };
    Some(usize::from(block))
}

fn has_node(target: &Target, node: u16) -> bool {
    target.nodes.iter().any(|id| id.0 == node)
}

/// Whether calls along an edge go to a target, or over it.
fn severs(target: &Target, edge: &Edge) -> bool {
    let has = |block: u8| target.blocks.contains(&usize::from(block));
    has(edge.to) && (target.scope != Scope::Edge || has(edge.from))
}
