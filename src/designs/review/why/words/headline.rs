//! The headline: the tested cause, and what links it to the rest of the chain.

use pattern::telemetry::Pool;

use super::Writer;
use super::figures::list;
use crate::need;
use crate::why::case::Case;
use crate::why::diagnosis::{Cause, Diagnosis};
use crate::why::evidence::*;
use crate::why::removal::Removal;
use crate::why::rules::HOG;

impl Writer<'_> {
    /// The cause as a clause that can follow “because”.
    pub fn headline(&self, case: &Case, diagnosis: &Diagnosis) -> String {
        match (diagnosis.cause, self.trigger(case)) {
            (Cause::Finding(index), _) => {
                let cause =
                    self.evidence(&diagnosis.findings[index].evidence).into_cause().to_string();
                self.in_context(&cause, index, case, diagnosis).unwrap_or(cause)
            }
            (Cause::Unconfirmed(_), _) => "of something that no experiment could confirm".into(),
            (Cause::Fault(_), Some(fault)) => fault,
            _ => "of something that the trace does not show".into(),
        }
    }

    fn trigger(&self, case: &Case) -> Option<String> {
        Some(self.fault(case.causes.first()?, &case.scenario).into_cause().to_string())
    }

    /// The words for the finding with this index, if the others add to its own.
    fn in_context(
        &self,
        cause: &str,
        index: usize,
        case: &Case,
        diagnosis: &Diagnosis,
    ) -> Option<String> {
        use Evidence as E;

        let system = self.system;
        let mut all = diagnosis.findings.iter().map(|finding| &finding.evidence);
        let mut behind = all.clone().skip(index + 1);
        let evidence = &diagnosis.findings[index].evidence;
        let block = evidence.site(system).block;
        let declared = &system.model.blocks[block];

        let operation = match *evidence {
            // These flaws mean nothing without the fault that they let through.
            E::Flaw(Flaw::NoRetry(_) | Flaw::HardDependency(_) | Flaw::TightTimeout(_)) => {
                return Some(format!("{}, and {cause}", self.trigger(case)?));
            }
            E::Flaw(Flaw::NoQuota(..)) => {
                let limit = all.find(|other| matches!(other, E::Calls(Calls::Rejected { .. })))?;
                return Some(format!("{cause}, and {}", self.evidence(limit).text));
            }
            E::Pools(Pools::Full(ref full)) => {
                // The calls at their usual speed are not to blame if only a larger pool helps.
                let is_size = matches!(full.state, Saturation::Held { is_plain: true, .. })
                    && matches!(diagnosis.experiment(index)?.removal, Removal::Supposing(..));
                let size = is_size.then(|| self.too_small(full.members).to_string());
                return size.or(self
                    .with_holders(cause, full)
                    .filter(|_| full.state == Saturation::Overloaded));
            }
            E::Pools(Pools::Neighbour { members, .. }) => {
                return all.find_map(|other| match other {
                    E::Pools(Pools::Full(full)) if full.members == members => {
                        self.with_holders(cause, full)
                    }
                    _ => None,
                });
            }
            E::Demand(Demand::Retries { loaded, .. }) => {
                let layers =
                    all.rev().filter(|other| matches!(other, E::Demand(Demand::Retries { .. })));
                let layers =
                    Vec::from_iter(layers.map(|layer| self.block(layer.site(system).block)));
                let (names, loaded) = (list(&layers), self.block(loaded));
                return (layers.len() > 1).then(|| {
                    format!("retries from {names} multiply, and keep {loaded} overloaded")
                });
            }
            E::Events(Events::Full { .. }) => {
                let &E::Events(Events::Backlog { edge, .. }) = behind.next()? else { return None };
                let full = self.evidence(evidence).text;
                return Some(format!("events for {} pile up until {full}", self.block(edge.to)));
            }
            E::Processes(Processes::OutOfMemory { .. }) => {
                let waits = behind.filter(|other| matches!(other, E::Calls(_) | E::Pools(_)));
                let edge = waits
                    .filter_map(|wait| wait.site(system).edge)
                    .find(|edge| edge.to != block)?;
                return Some(format!(
                    "{cause} as requests pile up waiting for {}",
                    self.block(edge.to)
                ));
            }
            E::Processes(Processes::Startup { ref operation, .. }) => {
                system.declared(block, operation)?
            }
            E::Processes(Processes::Liveness { probe, .. }) if probe != Probe::TooEarly => {
                &declared.operations[usize::from(declared.liveness()?.0)]
            }
            E::Processes(Processes::Ejected { edge, .. }) => {
                &declared.operations[usize::from(system.policy(edge)?.probe?)]
            }
            _ => return None,
        };

        // A probe or a start-up operation ties the process to a block that is in trouble.
        let hit = (0..system.architecture.blocks.len()).filter(|other| case.is_hit(*other));
        let mut troubled = hit.chain(behind.map(|other| other.site(system).target()));
        let callee = troubled.find(|other| need::waits_for(&system.model, operation, *other))?;
        Some(format!(
            "{cause}: it runs “{}”, which depends on {}",
            operation.name,
            self.block(callee)
        ))
    }

    /// Adds the block for which the holders of a pool mostly wait, unless the pool is that of its connections.
    fn with_holders(&self, cause: &str, full: &FullPool) -> Option<String> {
        let Wait::Call(role) = full.holders.wait else { return None };
        let (holder, callee) = (self.block(full.holders.block), self.system.role(role));
        (full.holders.percent >= HOG && full.members.pool != Pool::Connections(role))
            .then(|| format!("{cause}, and {holder} holds them while it waits for {callee}"))
    }
}
