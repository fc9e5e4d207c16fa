//! The results of a run's properties at its cursor.

use super::Run;
use crate::assessment::{Assessment, Obligation, PropertyResult};
use crate::checkpoint::Checkpoint;
use crate::circumstances::Past;
use crate::frame::{PropertyFrame, PropertyStatus};
use kernel::liveness::Wait;
use kernel::verdicts::Violation;
use pattern::instance::Progress;

impl Run {
    /// All declared properties, and that of the state diagrams if it is violated. Broken ones lack their reasons.
    pub(super) fn results(&self) -> impl Iterator<Item = Assessment> {
        let verdicts = &self.here.world.verdicts;
        let undeclared = verdicts.breach(verdicts.diagrams()).map(PropertyFrame::undeclared);
        let declared = (0..self.config.properties.len()).map(|index| self.tested_result(index));
        declared.chain(undeclared.map(Assessment::from))
    }

    /// The same with the reasons why broken properties are excused.
    pub(super) fn explained_results(&self) -> Vec<Assessment> {
        let mut results: Vec<Assessment> = self.results().collect();
        for (index, it) in results.iter_mut().enumerate() {
            match it.result {
                PropertyResult::Limitation => it.reason = self.limitation(index, it),
                PropertyResult::OutsideFaultModel if it.reason.is_none() => {
                    it.reason = self.outside(index)
                }
                _ => {}
            }
        }
        results
    }

    /// The result of a property if every excuse stands.
    pub(super) fn result(&self, index: usize) -> Assessment {
        let Checkpoint { world, protocol, .. } = &self.here;
        let (verdicts, heading) = (&world.verdicts, &self.config.properties[index]);
        let beyond = self.config.is_beyond(world.acted) || verdicts.is_excused(index);
        let assess = |status, beyond: bool, over| {
            let beyond = beyond && self.required & kernel::verdicts::only(index) == 0;
            let (id, name, source, limit) =
                (heading.id, heading.name, heading.source, heading.limit);
            Assessment::from(PropertyFrame { id, name, source, limit, beyond, over, status })
        };
        if let Some(breach) = verdicts.breach(index) {
            let over = protocol.is_over(world, self.cursor, index);
            let violation = verdicts.violation(index).map(|(violation, _)| violation);
            let lasted = protocol.limitation_time(index, self.cursor).filter(|_| over);
            return Assessment {
                violation,
                lasted,
                ..assess(breach.clone().into(), breach.beyond, over)
            };
        }
        let untested = |result, reason: &str| Assessment {
            result,
            reason: Some(reason.into()),
            ..assess(PropertyStatus::Holds, beyond, false)
        };
        let waiting = |violation: Violation, wait: Option<Wait>| {
            let awaited = violation.message.clone();
            let (status, deadline) = match wait {
                Some(wait) if wait.deadline() <= self.cursor => {
                    (PropertyStatus::Stuck { awaited, since: wait.since }, None)
                }
                _ => (PropertyStatus::Pending(awaited), wait.map(|wait| wait.deadline())),
            };
            let over = matches!(status, PropertyStatus::Stuck { .. })
                && protocol.is_over(world, self.cursor, index);
            Assessment { violation: Some(violation), deadline, ..assess(status, beyond, over) }
        };
        match protocol.progress(world, self.cursor, index) {
            Progress::NotApplicable(reason) => untested(PropertyResult::NotApplicable, reason),
            Progress::NotExercised(reason) => untested(PropertyResult::NotExercised, reason),
            Progress::Undecided(violation) => Assessment {
                result: PropertyResult::Pending,
                violation: Some(violation),
                ..assess(PropertyStatus::Holds, beyond, false)
            },
            Progress::Owes(violation, since) => Assessment {
                result: PropertyResult::Pending,
                violation: Some(violation),
                obligation: Some(Obligation { since, is_exercised: verdicts.is_exercised(index) }),
                ..assess(PropertyStatus::Holds, beyond, false)
            },
            Progress::Waits(violation, wait) if verdicts.awaits(index) => waiting(violation, wait),
            Progress::Waits(violation, wait) => Assessment {
                blocked_since: wait.and_then(|wait| wait.overdue_since(self.cursor)),
                ..waiting(violation, None)
            },
            Progress::Limited(violation, wait, reason) => {
                let Assessment { mut property, violation, .. } = waiting(violation, Some(wait));
                // A scenario that requires the property accepts no limitation.
                let is_required = self.required & kernel::verdicts::only(index) != 0;
                property.limit = (!is_required).then_some(reason);
                Assessment { violation, ..property.into() }
            }
            Progress::SurvivorsWait(violation, wait) => waiting(violation, Some(wait)),
            Progress::Holds => assess(PropertyStatus::Holds, beyond, false),
        }
    }

    /// The number of actions up to the violation of a property, or up to the cursor.
    pub(super) fn acted(&self, index: usize) -> usize {
        let world = &self.here.world;
        world.verdicts.violation(index).map_or(world.acted, |(_, acted)| acted) as usize
    }

    /// Why the protocol does not guarantee a property, and what has broken it in this run.
    fn limitation(&self, index: usize, broken: &Assessment) -> Option<String> {
        let (limit, nodes) = (broken.property.limit?, &broken.violation.as_ref()?.nodes);
        let violated_at = self.here.world.verdicts.breach(index).map(|violation| violation.at);
        let past = Past {
            names: &self.config.names,
            sides: &crate::Sim::labels(self).sides,
            without: &self.without,
            network: self.here.world.links.usual(),
            actions: &self.config.actions,
            episodes: crate::faults::up_to(
                self,
                self.acted(index),
                violated_at.unwrap_or(self.cursor),
            ),
        };
        Some(format!("{}; {}", limit.trim_end_matches('.'), past.describe(nodes)))
    }

    /// Which fault before the violation of a property is outside the fault model.
    fn outside(&self, index: usize) -> Option<String> {
        let actions = &self.config.actions[..self.acted(index)];
        let fault = self.fault_model.first_outside(self.here.world.links.usual(), actions);
        fault.map(|(_, reason)| reason)
    }
}
