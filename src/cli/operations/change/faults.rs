//! Tries the same single faults on both versions of a design, and finds those whose result differs.
//!
//! The failure of one node is compared with that of one node of the same block, so removing a replica shows up as a new
//! single point of failure. A block's only node is compared with the worst of its replicas in the other version. A
//! fault of a new block or edge that breaks a promise is a *new failure mode*. Pairs of faults are not tried.
//!
//! A fault that breaks a promise in both versions can still do far more damage in one: a failover of two seconds becomes
//! an outage without end, or late events become lost ones. Then only the runs with such damage are counted.
//!
//! The count of single faults that break a promise leaves out removed promises, and those that break without any fault
//! in either version.

use super::findings::SingleFaults;
use super::lab::Lab;
use super::noise::{SEEDS_MIN, Tally, Trend};
use super::promises::{Match, Promise};
use crate::problems::Problems;
use kernel::time::Duration;
use review::faults::{Damage, Fault, Length, Mode, OUTAGE, Options, Plan, Run, Scope, Table};
use scenario::Scenario;

/// An outage is far longer than another if it lasts this many times as long, and a brief fault more.
const FAR_LONGER: u64 = 3;

/// The runs of a version without any fault, and with each single fault.
#[derive(Clone)]
pub struct Trials {
    pub plan: Plan,
    pub scenario: Scenario,
    runs: Vec<Vec<Run>>,
    /// The scenario as written, which the plan leaves out.
    story: Option<Fault>,
}

/// A fault, by its index in a plan; `None` is the design without any.
type Experiment = Option<usize>;

/// A promise whose result under a fault differs between the versions.
pub struct Difference {
    /// The index of the promise among the matches.
    pub promise: usize,
    pub experiment: Experiment,
    /// The fault in words; `None` without any.
    pub fault: Option<String>,
    pub trend: Trend,
    /// `None` if the part that fails is new, or the promise is.
    pub before: Option<Tally>,
    pub after: Tally,
    /// Whether the promise held before: under this fault or, if the part is new, under [all like it](Trials::survives).
    pub held: bool,
    /// Whether both versions break it, and the tallies are of the runs with far more damage than before.
    pub is_graver: bool,
    /// A run that breaks it now.
    pub run: Option<Run>,
    /// Its scenario, and the same run of the earlier version.
    pub example: Option<(Scenario, Option<Scenario>)>,
}

impl Lab<'_> {
    /// Tries the single faults of either version on both, under the same seeds.
    pub fn trials(
        &self,
        before: Option<&Scenario>,
        after: &Scenario,
    ) -> Result<(Option<Trials>, Trials), Problems> {
        let mut new = Plan::new(after, self.options)?;
        let options = Options { seeds: Some(new.seeds()), ..self.options.clone() };
        let mut old = before.map(|scenario| Plan::new(scenario, &options)).transpose()?;
        if let Some(old) = &mut old {
            Plan::align(old, &mut new);
        }

        let run = |(mut plan, scenario): (Plan, &Scenario)| -> Result<Trials, Problems> {
            // The scenarios as written are compared under more seeds.
            let story = plan.faults.extract_if(.., |fault| fault.mode == Mode::Story).last();
            let runs = self.each(0..plan.faults.len() as u64, |index| {
                plan.run(&[plan.faults[index as usize]])
            })?;
            Ok(Trials { plan, scenario: scenario.clone(), runs, story })
        };
        Ok((old.zip(before).map(run).transpose()?, run((new, after))?))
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
                let counts = after.plan.judges(&new.faults, property)
                    && earlier.is_none_or(|(trials, it)| trials.plan.counts(it));
                if experiment.is_some() && !counts {
                    continue;
                }

                // Of several replicas, the one whose failure did the most harm.
                let harm = |side: &&mut Side| {
                    earlier.map(|(_, earlier)| {
                        (
                            side.tally(earlier).broken > 0,
                            side.damage(earlier),
                            side.tally(earlier).broken,
                        )
                    })
                };
                let mut old = olds.iter_mut().rev().max_by_key(harm);
                let (mut before, mut graver) = (None, None);
                if let (Some(old), Some((trials, earlier))) = (&mut old, earlier) {
                    // A promise has not held under a fault that it was never judged by.
                    if experiment.is_some() && !trials.plan.judges(&old.faults, earlier) {
                        continue;
                    }
                    // The further runs of one version can call for more of the other.
                    for _ in 0..2 {
                        old.confirm(earlier, new.tally(property))?;
                        new.confirm(property, old.tally(earlier))?;
                    }
                    before = Some(old.tally(earlier));
                    graver = new.graver_than(property, old, earlier)?;
                }
                let (before, after, runs) = match &graver {
                    Some(graver) => (Some(graver.before), graver.after, &graver.runs),
                    None => (before, new.tally(property), &new.runs),
                };

                let trend = match Trend::of(before.unwrap_or_default(), after) {
                    Trend::Same => continue,
                    // Having been undecided, or broken now and then, is no licence to break.
                    Trend::Worse if before.is_some_and(Tally::is_rare) => Trend::Broke,
                    trend => trend,
                };
                let held = before.map(Tally::is_rare).unwrap_or_else(|| {
                    earlier.zip(new.faults.first()).is_some_and(|((trials, property), fault)| {
                        trials.survives(
                            property,
                            new.trials.plan.targets[fault.target].scope,
                            fault,
                        )
                    })
                });
                let run = runs.iter().find(|run| breaks(run, property));
                let example = run.map(|run| {
                    let replay = |side: &Side| {
                        side.trials.plan.scenario_like(
                            &side.faults,
                            &new.trials.plan,
                            run,
                            property,
                        )
                    };
                    (replay(&new), old.as_deref().map(replay))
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
                    is_graver: graver.is_some(),
                    run: run.cloned(),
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

    /// The same with the scenario as written as its last fault.
    pub fn table_with_story(&self) -> Result<Table, String> {
        let Some(story) = self.story else { return Ok(self.table()) };
        let mut all = self.clone();
        all.plan.faults.push(story);
        all.runs.push(self.plan.run(&[story])?);
        Ok(all.table())
    }

    /// How many single faults break one of these properties.
    fn breaking(&self, properties: &[usize]) -> usize {
        let is_broken = |run: &Run| properties.iter().any(|it| breaks(run, *it));
        self.runs.iter().filter(|runs| runs.iter().any(is_broken)).count()
    }

    /// Whether a property survived every basic fault and all like a new one; or, for a node or a zone, had no such single
    /// point of failure: it survived both the crash of each one and its failure in this way.
    fn survives(&self, property: usize, scope: Scope, new: &Fault) -> bool {
        let Plan { targets, faults, .. } = &self.plan;
        let is_point = matches!(scope, Scope::Node | Scope::Zone)
            && targets.iter().any(|target| target.scope == scope);
        let kind = |fault: &Fault| (fault.mode, fault.is_basic(), fault.length == Length::ForGood);
        let is_alike = |fault: &Fault| {
            let is_required = fault.is_basic() && (!is_point || fault.mode == Mode::Down);
            (!is_point || targets[fault.target].scope == scope)
                && (is_required || kind(fault) == kind(new))
        };

        let alike = faults.iter().zip(&self.runs).filter(|(fault, _)| is_alike(fault));
        self.plan.counts(property)
            && !alike.flat_map(|(_, runs)| runs).any(|run| breaks(run, property))
    }
}

/// The earlier experiments that correspond to a later one.
fn counterparts(before: &Trials, after: &Trials, experiment: Experiment) -> Vec<Experiment> {
    let Some(index) = experiment else { return vec![None] };
    before.plan.equivalents(&after.plan, &after.plan.faults[index]).into_iter().map(Some).collect()
}

/// The later faults of the same scope that have the same counterparts as this one.
fn siblings(before: &Trials, after: &Trials, index: usize) -> Vec<usize> {
    let Plan { targets, faults, .. } = &after.plan;
    let kind = |index: usize| (targets[faults[index].target].scope, faults[index].mode);
    let own = counterparts(before, after, Some(index));
    let alike = (0..faults.len()).filter(|other| kind(*other) == kind(index));
    alike.filter(|other| counterparts(before, after, Some(*other)) == own).collect()
}

/// How often each version has far more damage than the earlier one had at first, and those runs of the later one.
struct Graver {
    before: Tally,
    after: Tally,
    runs: Vec<Run>,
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

    /// The worst that was measured.
    fn damage(&self, property: usize) -> Option<Damage> {
        self.runs
            .iter()
            .filter_map(|run| self.trials.plan.damage(&self.faults, run, property))
            .max()
    }

    /// The evidence that this version does far more damage than an earlier one ever does, if there is any.
    fn graver_than(
        &self,
        property: usize,
        old: &Side,
        earlier: usize,
    ) -> Result<Option<Graver>, String> {
        let Some(Damage::Passing(Duration(usual))) = old.damage(earlier) else { return Ok(None) };
        let bound = Some(Damage::Passing(Duration(usual * FAR_LONGER) + OUTAGE));
        if self.faults.is_empty() || self.damage(property) <= bound {
            return Ok(None);
        }

        let beyond = |side: &Side, property: usize, seeds: u64| -> Result<_, String> {
            let plan = &side.trials.plan;
            let mut runs = Vec::new();
            for offset in 0..seeds {
                runs.extend(plan.measure(&side.faults, plan.seeds().start.saturating_add(offset))?);
            }
            runs.retain(|run| plan.damage(&side.faults, run, property) > bound);
            Ok((Tally { broken: runs.len() as u64, undecided: 0, runs: seeds }, runs))
        };
        let (after, runs) = beyond(self, property, SEEDS_MIN as u64)?;
        let (before, _) = beyond(old, earlier, Tally::default().runs_needed(after))?;
        Ok((Trend::of(before, after) == Trend::Broke).then_some(Graver { before, after, runs }))
    }

    /// Runs further seeds, if it takes them to tell whether a property fares differently in the other version.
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
}

fn breaks(run: &Run, property: usize) -> bool {
    run.broken.iter().any(|it| it.0 == property)
}
