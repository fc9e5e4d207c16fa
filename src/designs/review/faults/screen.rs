//! Runs the faults of a busy design at a low rate, where most of them do the same as at the real one.
//!
//! Two things depend on the rate. One is whether a pool fills: a screened run therefore has a
//! [pressure](Run::pressure), which scales its busiest pool up to the real rate. The other is what is in flight at the
//! moment of a crash: a short second run has the real rate up to that moment, and no load afterwards. If either run leaves
//! a doubt, the fault runs at the real rate right away. Of the others, those that a finding quotes are confirmed later.

use kernel::action::{Action, Timed};
use kernel::order::by_key;
use kernel::prose::{self, list};
use kernel::time::Duration;
use language::model::{Arrivals, Block, Claim, Kind, Load};
use pattern::editor::{Change, Part};
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::fault::{Fault, Mode};
use super::plan::Plan;
use super::run::Run;
use super::survey::Survey;
use crate::findings::cause::is_about_data;
use crate::restate::lines;

/// The requests a second of a screened load. An outage still hits 50 of them.
const RATE: u64 = 10;
/// A review of fewer records takes only a few seconds at the real rate.
const RECORDS_MIN: u64 = 5_000_000;
/// Screening pays only if it divides the records of a run by at least this.
const SAVING_MIN: u64 = 3;
/// A fault is screened only if its parts still get this many requests a second.
const PART_RATE_MIN: u64 = 2;
/// With fewer bad requests, chance decides whether an error budget is used up.
const VICTIMS_MIN: u64 = 8;
/// For how long the real load goes on after the onset, so that requests meet the fault before anything reacts to it.
const GLIMPSE: Duration = Duration::millis(50);
/// The pressure of a pool that is just full, in percent.
pub(super) const FULL: u64 = 100;
/// The pressure from which a pool could fill. Arrivals come in bursts, and a low rate measures them roughly.
const HIGH: u64 = FULL / 2;

/// A design at the low rate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Screen {
    statements: Vec<String>,
    survey: Survey,
}

/// The setting that lowers the rate of a load, if that is steady and higher.
fn lowering(block: &Block) -> Option<(&'static str, String)> {
    let Kind::Load(Load { arrivals, is_job: false, ramp: None, daily: None, burst: None, .. }) =
        &block.kind
    else {
        return None;
    };
    let interval = Duration(1_000_000 / RATE);
    match arrivals {
        Arrivals::Open(rate) if rate.0 > RATE * 1_000 => Some(("open", format!("{RATE}/s"))),
        Arrivals::Every(own) if *own < interval => Some(("every", interval.to_string())),
        _ => None,
    }
}

impl Plan {
    /// Surveys the design at the low rate too, if screening pays and that design is the same in all else.
    pub(crate) fn prepare_screening(&mut self) -> Result<(), String> {
        let records = self.records_per_seed().saturating_mul(self.baseline().len() as u64);
        // An autoscaler runs other nodes at another rate, and a placeholder is not worth the saving.
        let has_autoscaler =
            self.model.blocks.iter().any(|block| matches!(block.kind, Kind::Autoscaler(..)));
        let is_sound = self.baseline().iter().all(|run| run.broken.is_empty());
        if records < RECORDS_MIN || has_autoscaler || !is_sound || self.model.has_assumptions() {
            return Ok(());
        }
        let Some(base) = self.at_low_rate() else { return Ok(()) };

        let mut survey = Survey::begin(&base, self.seeds().start, self.outage(), u32::MAX)?;
        let per_hour = |requests: u64, survey: &Survey| {
            requests * 3_600_000 / (survey.runs[0].end / 1_000).max(1)
        };
        for index in 0..survey.parts.len() {
            let real = per_hour(self.survey.parts[index].requests, &self.survey);
            let low = per_hour(survey.parts[index].requests, &survey);
            survey.parts[index].scale = (real * 100 / low.max(1)).max(100);
        }
        if survey.runs[0].broken.is_empty() && survey.cost * SAVING_MIN <= self.survey.cost {
            let statements = base.setup.statements;
            self.survey.screen = Some(Box::new(Screen { statements, survey }));
        }
        Ok(())
    }

    fn at_low_rate(&self) -> Option<Scenario> {
        let (mut low, editor) = (self.base.clone(), self.base.pattern.editor?);
        for block in self.model.declared_blocks() {
            let Some((key, value)) = lowering(block) else { continue };
            let part = Part::Block(block.name.clone());
            let change = Change::Set { part, key: key.into(), value, everywhere: false };
            low.setup.statements = (editor.change)(&lines(&low), &change).ok()?;
        }
        (low.setup.statements != self.base.setup.statements).then_some(low)
    }

    /// The screened run of a fault, or else its runs at the real rate.
    pub(crate) fn screen(&self, faults: &[Fault]) -> Result<Vec<Run>, String> {
        let (Some(screen), [fault]) = (&self.survey.screen, faults) else {
            return self.run_sparingly(faults);
        };
        if !self.can_screen(fault, &screen.survey) || self.reacts_to_rate(fault) {
            return self.run_sparingly(faults);
        }

        let mut low = self.clone();
        low.survey.clone_from(&screen.survey);
        low.base.setup.statements.clone_from(&screen.statements);
        let mut run = low.measure(faults, self.seeds().start)?.remove(0);
        let is_doubtful = run.pressure >= HIGH || !low.is_beyond_doubt(fault, &run);
        if is_doubtful || self.has_hidden_race(fault, &run)? {
            return self.run_sparingly(faults);
        }

        run.is_screened = true;
        Ok(vec![run])
    }

    fn can_screen(&self, fault: &Fault, low: &Survey) -> bool {
        let has_traffic = |block: &usize| {
            let part = &low.parts[*block];
            part.requests * 1_000_000 >= PART_RATE_MIN * low.runs[0].end
                || self.survey.parts[*block].onset.is_none()
        };
        Mode::ALL.contains(&fault.mode) && self.targets[fault.target].blocks.iter().all(has_traffic)
    }

    /// Whether each promise about requests has held with none of them harmed, or has broken with many.
    fn is_beyond_doubt(&self, fault: &Fault, run: &Run) -> bool {
        let is_clear = |property: usize| {
            let victims = self.impact(run, property).map_or(0, |impact| impact.requests);
            match (self.claim(property), run.broke(property)) {
                (Some(Claim::Objective(_)), Some(_)) => victims >= VICTIMS_MIN,
                (Some(Claim::Objective(_)), None) => victims == 0,
                _ => !run.undecided.contains(&property),
            }
        };
        (0..self.properties.len())
            .filter(|property| self.judges(&[*fault], *property))
            .all(is_clear)
    }

    /// Whether the requests that are in flight at the real rate break a promise about data that the screened run has kept.
    fn has_hidden_race(&self, fault: &Fault, screened: &Run) -> Result<bool, String> {
        let faults = [*fault];
        let mut kept = Vec::from_iter(0..self.properties.len());
        kept.retain(|property| {
            is_about_data(self.claim(*property))
                && self.judges(&faults, *property)
                && screened.broke(*property).is_none()
        });
        if kept.is_empty() || !self.may_race(fault) {
            return Ok(false);
        }

        for seed in self.seeds() {
            let mut brief = self.clone();
            let at = self.onset(&faults, seed) + GLIMPSE;
            let busy = self.model.declared_blocks().filter(|block| lowering(block).is_some());
            let actions = &mut brief.base.setup.actions;
            actions.extend(
                busy.map(|load| Timed { at, action: Action::Input(load.node(0), "stop".into()) }),
            );
            by_key(actions, |timed| timed.at.0);

            let run = brief.run_seed(&faults, seed)?;
            if kept.iter().any(|property| run.broke(*property).is_some()) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether the rate may matter although no pool shows it: a slow node fills up alone, a cache has another hit rate,
    /// and breakers, limits and budgets count requests.
    fn reacts_to_rate(&self, fault: &Fault) -> bool {
        let counts_calls = self.model.declared_edges().map(|edge| &edge.policy).any(|policy| {
            policy.breaker.is_some()
                || policy.eject.is_some()
                || policy.limit.is_some()
                || policy.budget.is_some()
                || policy.throttle.or(policy.concurrent_retries).is_some()
        });
        let has_limit = self.model.declared_blocks().any(|block| {
            block.reliability().limit.is_some()
                || block.operations.iter().any(|operation| {
                    operation.reliability.limit.is_some() || operation.concurrency.is_some()
                })
        });
        let mut blocks = self.targets[fault.target].blocks.iter();
        let hits_cache =
            blocks.any(|block| matches!(self.model.blocks[*block].kind, Kind::Cache(_)));
        fault.mode == Mode::Slow || hits_cache || counts_calls || has_limit
    }

    /// The rate of the screened runs: `10/s from buyers and visitors`.
    pub(super) fn screened_traffic(&self) -> String {
        let lowered = self.model.declared_blocks().filter(|block| lowering(block).is_some());
        let names = Vec::from_iter(lowered.map(|block| &block.name));
        format!("{} from {}", prose::rate(RATE * 1_000), list(&names))
    }
}
