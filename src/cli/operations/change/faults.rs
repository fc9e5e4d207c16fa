//! Tries the single faults on both versions of a design, and finds those whose result differs.
//!
//! The failure of one node is compared with that of one node of the same block, so removing a replica shows up as a new
//! single point of failure. A block's only node is compared with the worst of its replicas in the other version. A
//! fault of a new block or edge that breaks a promise is a *new failure mode*. Pairs of faults are not tried.
//!
//! The count of single faults that break a promise leaves out removed promises, and those that break without any fault
//! in either version.

use super::findings::SingleFaults;
use super::lab::Lab;
use super::noise::{Tally, Trend};
use super::promises::{Match, Promise};
use crate::problems::Problems;
use review::faults::{Fault, Mode, Options, Plan, Run, Scope, Table, Target};
use scenario::Scenario;

/// The runs of a version without any fault, and with each single fault.
pub struct Trials {
    pub plan: Plan,
    pub scenario: Scenario,
    runs: Vec<Vec<Run>>,
    /// For each target that is a single node, the name of its block.
    blocks: Vec<Option<String>>,
}

/// A fault, by its index in a plan; `None` is the design without any.
type Experiment = Option<usize>;

/// A promise whose result under a fault differs between the versions.
pub struct Difference {
    /// The index of the promise among the matches.
    pub promise: usize,
    experiment: Experiment,
    /// The fault in words; `None` without any.
    pub fault: Option<String>,
    pub trend: Trend,
    /// `None` if the part that fails is new, or the promise is.
    pub before: Option<Tally>,
    pub after: Tally,
    /// Whether the promise held before: under this fault or, if the part is new, under [all like it](Trials::survives).
    pub held: bool,
    /// A run that breaks it now, and the same run of the earlier version.
    pub example: Option<(Scenario, Option<Scenario>)>,
}

impl Lab<'_> {
    /// Tries each single fault, under the seeds of the other version if that has been tried.
    pub fn trials(&self, scenario: &Scenario, other: Option<&Trials>) -> Result<Trials, Problems> {
        let seeds = other.map(|it| it.plan.seeds()).or(self.options.seeds.clone());
        let plan = Plan::new(scenario, &Options { seeds, ..self.options.clone() })?;
        let runs =
            self.each(0..plan.faults.len() as u64, |it| plan.run(&[plan.faults[it as usize]]))?;
        let (design, names) = (scenario.architecture().unwrap_or_default(), scenario.names()?);
        let block = |target: &Target| {
            let block = design.blocks.iter().find(|block| {
                block.name == target.name || block.ids().any(|id| names.of(id) == target.name)
            });
            block.filter(|_| target.scope == Scope::Node).map(|it| it.name.clone())
        };
        let blocks = plan.targets.iter().map(block).collect();
        Ok(Trials { plan, scenario: scenario.clone(), runs, blocks })
    }

    /// The differences, in the order of the later version's faults.
    pub fn differences(
        &self,
        before: Option<&Trials>,
        after: &Trials,
        promises: &[Match],
    ) -> Result<Vec<Difference>, Problems> {
        let experiments = [None].into_iter().chain((0..after.runs.len()).map(Some));
        let experiments: Vec<Experiment> = experiments.collect();
        let of_experiment = |index: u64| {
            let experiment = experiments[index as usize];
            let mut new = Side::of(after, experiment);
            let sides = |old| {
                counterparts(old, after, experiment).into_iter().map(move |it| Side::of(old, it))
            };
            let mut olds: Vec<Side> = before.into_iter().flat_map(sides).collect();
            let mut found = Vec::new();
            for (promise, it) in promises.iter().enumerate() {
                let Some(property) = it.after.as_ref().map(|it| it.index) else { continue };
                let earlier = before.zip(it.before.as_ref().map(|it| it.index));
                // No fault is blamed for a promise that breaks, or broke, without any.
                let counts = after.plan.counts(property)
                    && earlier.is_none_or(|(trials, it)| trials.plan.counts(it));
                if experiment.is_some() && !counts {
                    continue;
                }
                // Of several replicas, the one whose failure did the most harm.
                let harm = |it: &&mut Side| earlier.map(|(_, earlier)| it.tally(earlier).broken);
                let mut old = olds.iter_mut().rev().max_by_key(harm);
                let tallies = match (&mut old, earlier) {
                    (Some(old), Some((_, earlier))) => {
                        old.confirm(earlier, new.tally(property))?;
                        new.confirm(property, old.tally(earlier))?;
                        Some(old.tally(earlier))
                    }
                    _ => None,
                };
                let (before, after) = (tallies, new.tally(property));
                let never_broke = before.map(|tally| tally.broken == 0);
                let trend = match Trend::of(before.unwrap_or_default(), after) {
                    Trend::Same => continue,
                    // Having been undecided is no licence to break.
                    Trend::Worse if never_broke == Some(true) => Trend::Broke,
                    trend => trend,
                };
                let held = never_broke.unwrap_or_else(|| {
                    earlier.zip(new.faults.first()).is_some_and(|((trials, property), fault)| {
                        trials.survives(
                            property,
                            new.trials.plan.targets[fault.target].scope,
                            fault.mode,
                        )
                    })
                });
                let run = new.runs.iter().find(|it| breaks(it, property));
                let example = run.map(|run| {
                    let earlier = old.as_ref().map(|side| side.scenario(run, property));
                    (new.scenario(run, property), earlier)
                });
                let fault = experiment.map(|_| new.trials.plan.describe(&new.faults));
                found.push(Difference {
                    promise,
                    experiment,
                    fault,
                    trend,
                    before,
                    after,
                    held,
                    example,
                });
            }
            Ok(found)
        };
        let found = self.each(0..experiments.len() as u64, of_experiment)?;
        let mut found: Vec<Difference> = found.into_iter().flatten().collect();
        // Where one node has become several, a promise has only improved as much as it has for the worst of them.
        let trends: Vec<_> = found.iter().map(|it| (it.promise, it.experiment, it.trend)).collect();
        found.retain(|it| {
            let has_improved = |other: usize| {
                let trend = trends.iter().find(|one| (one.0, one.1) == (it.promise, Some(other)));
                trend.is_some_and(|one| (Trend::Fixed..=it.trend).contains(&one.2))
            };
            let siblings =
                before.zip(it.experiment).map(|(old, index)| siblings(old, after, index));
            it.trend < Trend::Fixed || siblings.into_iter().flatten().all(has_improved)
        });
        Ok(found)
    }
}

/// Counts the single faults that break one of the later version's promises. A promise that breaks without any fault in
/// one version is left out of both counts, so that they can be compared.
pub fn count(before: Option<&Trials>, after: &Trials, promises: &[Match]) -> SingleFaults {
    let counts = |trials: Option<&Trials>, promise: &Option<Promise>| {
        trials.zip(promise.as_ref()).is_none_or(|(trials, it)| trials.plan.counts(it.index))
    };
    let (counted, others): (Vec<&Match>, Vec<&Match>) = promises
        .iter()
        .filter(|it| it.after.is_some())
        .partition(|it| counts(before, &it.before) && counts(Some(after), &it.after));
    let earlier: Vec<usize> = counted.iter().flat_map(|it| &it.before).map(|it| it.index).collect();
    let later: Vec<usize> = counted.iter().flat_map(|it| &it.after).map(|it| it.index).collect();
    SingleFaults {
        tried: [before, Some(after)].map(|it| it.map(|it| it.plan.faults.len())),
        breaking: [before.map(|it| it.breaking(&earlier)), Some(after.breaking(&later))],
        not_counted: others.iter().flat_map(|it| &it.after).map(|it| it.name).collect(),
    }
}

impl Trials {
    /// The same runs as the table of a review.
    pub fn table(&self) -> Table {
        let mut table = Table::new(self.plan.clone());
        (0..table.singles()).for_each(|index| table.set(index, Some(self.runs[index].clone())));
        table
    }

    /// How many single faults break one of these properties.
    fn breaking(&self, properties: &[usize]) -> usize {
        let is_broken = |run: &Run| properties.iter().any(|it| breaks(run, *it));
        self.runs.iter().filter(|runs| runs.iter().any(is_broken)).count()
    }

    /// Whether a property survived every single fault; or, for a node or a zone, had no such single point of failure: it
    /// survived both the loss of each one and its failure in this mode.
    fn survives(&self, property: usize, scope: Scope, mode: Mode) -> bool {
        let Plan { targets, faults, .. } = &self.plan;
        let is_point = matches!(scope, Scope::Node | Scope::Zone)
            && targets.iter().any(|target| target.scope == scope);
        let is_alike = |fault: &Fault| {
            !is_point
                || targets[fault.target].scope == scope && [Mode::Down, mode].contains(&fault.mode)
        };

        let alike = faults.iter().zip(&self.runs).filter(|(fault, _)| is_alike(fault));
        self.plan.counts(property)
            && !alike.flat_map(|(_, runs)| runs).any(|run| breaks(run, property))
    }
}

/// The earlier experiments that correspond to a later one. A single node corresponds to the node with the same role in
/// its block, or else to all single nodes of that block: losing `db` is compared with losing `db0` or `db1`.
fn counterparts(before: &Trials, after: &Trials, experiment: Experiment) -> Vec<Experiment> {
    let Some(index) = experiment else { return vec![None] };
    let fault = after.plan.faults[index];
    let (target, block) = (&after.plan.targets[fault.target], &after.blocks[fault.target]);
    let find = |fits: &dyn Fn(usize, &Target) -> bool| -> Vec<Experiment> {
        let fits =
            |it: &Fault| it.mode == fault.mode && fits(it.target, &before.plan.targets[it.target]);
        (0..before.runs.len()).filter(|it| fits(&before.plan.faults[*it])).map(Some).collect()
    };
    if block.is_none() {
        return find(&|_, it| it.name == target.name);
    }
    let same_role = find(&|at, it| before.blocks[at] == *block && it.detail == target.detail);
    if same_role.is_empty() { find(&|at, _| before.blocks[at] == *block) } else { same_role }
}

/// The later faults of single nodes that have the same counterparts as this one.
fn siblings(before: &Trials, after: &Trials, index: usize) -> Vec<usize> {
    let block = |it: usize| after.blocks[after.plan.faults[it].target].as_ref();
    let own = counterparts(before, after, Some(index));
    let nodes =
        (0..after.runs.len()).filter(|it| block(*it).is_some() && block(*it) == block(index));
    nodes.filter(|it| counterparts(before, after, Some(*it)) == own).collect()
}

/// The runs of one version in one experiment.
struct Side<'a> {
    trials: &'a Trials,
    faults: Vec<Fault>,
    runs: Vec<Run>,
}

impl Side<'_> {
    fn of(trials: &Trials, experiment: Experiment) -> Side<'_> {
        let runs = experiment.map_or(trials.plan.baseline(), |it| &trials.runs[it]).to_vec();
        Side { trials, faults: experiment.iter().map(|it| trials.plan.faults[*it]).collect(), runs }
    }

    fn tally(&self, property: usize) -> Tally {
        Tally::of(
            self.runs.iter().map(|it| (breaks(it, property), it.undecided.contains(&property))),
        )
    }

    /// If only the other version has broken a property, looks for a violation under further seeds.
    fn confirm(&mut self, property: usize, other: Tally) -> Result<(), String> {
        let Trials { plan, scenario, .. } = self.trials;
        while (self.runs.len() as u64) < self.tally(property).runs_needed(other) {
            let seed = plan.seeds().start.saturating_add(self.runs.len() as u64);
            if self.faults.is_empty() {
                let options = Options { seeds: Some(seed..seed.saturating_add(1)), outage: None };
                self.runs.extend_from_slice(Plan::new(scenario, &options)?.baseline());
            } else {
                self.runs.push(plan.run_seed(&self.faults, seed)?);
            }
        }
        Ok(())
    }

    /// Its scenario for a run of either version, as long as that takes to break one of its properties.
    fn scenario(&self, run: &Run, property: usize) -> Scenario {
        self.trials.plan.scenario_for(&self.faults, run, property)
    }
}

fn breaks(run: &Run, property: usize) -> bool {
    run.broken.iter().any(|it| it.0 == property)
}
