//! Runs the scenario again without something, to see whether the violation needs it: a fault, or a suspected cause.

use std::collections::BTreeMap;

use kernel::action::{Action, Timed};
use kernel::ids::{NodeId, Seed};
use kernel::time::{Duration, Time};
use language::edit::{self, Edit, Effect, OperationPath, Target};
use language::promises::PromiseId;
use language::text::tree::Kind;
use pattern::language::Subject;
use pattern::telemetry::{self, Event, Source};
use run::Sim;
use run::faults::injected;
use scenario::{Scenario, drain, limits};

use super::case::{self, Case};
use super::evidence::{BlockId, Evidence, Processes};
use super::faults::Fault;
use super::recording::horizon;
use super::removal::{Owner, Removal, Setting};
use super::system::System;
use crate::restate::restate;
use crate::trial::{self, Verdict};

/// How often a run looks whether the promise is broken.
const POLL: Duration = Duration::millis(500);
/// The most runs of one attempt to find the faults that are needed.
const RUNS: usize = 24;
/// The number of seeds under which a fault is left out, if the violation comes after up to so many records.
const SEEDS: [(u32, u64); 3] = [(500_000, 5), (2_000_000, 3), (u32::MAX, 1)];
/// Up to so many records before the violation, runs that break the promise are repeated to count their misses.
const COUNTED: u32 = 500_000;
/// How long after the violation a stuck load may still work off its backlog.
const DRAIN_TIME: Duration = Duration::secs(60);
/// For how long no request may fail before a load counts as recovered.
const CALM: Duration = Duration::secs(10);

/// What a run without a suspected cause shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The promise does not break.
    Holds,
    /// It breaks, but until a time at most half as many requests count against it.
    Eased {
        at: Time,
        misses: usize,
        instead_of: usize,
        until: Time,
    },
    /// The load misses its time for recovery, but does recover, while the unchanged design stays stuck.
    RecoversLate {
        at: Time,
        recovered: Time,
    },
    /// The request misses its deadline as before, but gets the fact that it never gets in the unchanged design.
    OnlyLate(Time),
    Breaks(Time),
}

/// The scenario of a case without some of its faults.
fn without<'a>(case: &Case, faults: impl Iterator<Item = &'a Fault>) -> Scenario {
    let removed = Vec::from_iter(faults.flat_map(|fault| &fault.parts));
    let mut scenario = case.scenario.clone();
    let sides = scenario::sides::of(&scenario);
    scenario.setup.actions = injected::without(&scenario.setup.actions, &sides, &removed);
    scenario
}

/// Runs a scenario until a property is broken for good. A load that is stuck before the last action can still recover.
pub fn run_until_broken(
    scenario: &Scenario,
    seed: Seed,
    property: usize,
) -> Result<trial::Trial, String> {
    let last = scenario.setup.actions.last().filter(|_| PromiseId(property) == PromiseId::RECOVERY);
    trial::run(scenario, seed, &|verdicts| match verdicts.get(property) {
        Some(Verdict::Broken(since)) => last.is_none_or(|last| last.at <= *since),
        verdict => verdict.is_none(),
    })
}

/// When the promise of a case breaks in a scenario, if it does.
fn broken(case: &Case, scenario: &Scenario, seed: Seed) -> Result<Option<Time>, String> {
    let property = case.symptom.property;
    let verdict = if case.symptom.is_recovery() {
        run_until_broken(scenario, seed, property)?.verdicts[property]
    } else {
        // Other promises need not wait until recovery is decided.
        let mut sim = trial::start(scenario, seed)?;
        let verdict = |sim: &dyn Sim| trial::verdicts(sim)[property];
        while sim.now() < scenario.until
            && !verdict(sim.as_ref()).is_broken()
            && sim.seek((sim.now() + POLL).min(scenario.until)).is_ok()
        {}
        match verdict(sim.as_ref()) {
            Verdict::Pending => Verdict::of(&drain::obligations(scenario, sim.as_ref())[property]),
            decided => decided,
        }
    };
    Ok(if let Verdict::Broken(at) = verdict { Some(at) } else { None })
}

/// Some faults that break the promise by about the same time, and of which none can be left out, as far as a limited
/// number of runs shows. Those after the violation are left out in all runs.
pub fn needed_faults(case: &Case) -> Result<Vec<Fault>, String> {
    let (faults, drift) = shrink(case, Duration(u64::MAX))?;
    if faults.is_empty() || drift == Duration::ZERO {
        return Ok(faults);
    }
    // If several faults are each enough, these may cause another violation than the one to explain.
    let (nearer, _) = shrink(case, Duration(drift.0 / 2))?;
    Ok(if nearer.len() <= faults.len() { nearer } else { faults })
}

/// Leaves out faults while the violation moves by at most `tolerance`. Returns the rest, and how far it has moved.
fn shrink(case: &Case, tolerance: Duration) -> Result<(Vec<Fault>, Duration), String> {
    let (faults, later) = case.split_faults();
    let at = case.symptom.at;
    // With fewer faults, the same violation can come a little later.
    let until = match case.symptom.is_recovery() {
        true => case.scenario.until.max(at),
        false => case.scenario.until.min(at + Duration(at.0 / 4) + Duration::secs(1)),
    };

    let mut kept: Vec<usize> = (0..faults.len()).collect();
    let (mut size, mut runs, mut drift) = (faults.len(), 0, Duration::ZERO);
    let moved = |to: Time| Duration(to.0.abs_diff(case.broken_at.0));
    while size > 0 {
        let mut start = 0;
        while start < kept.len() && runs < RUNS {
            let mut fewer = kept.clone();
            fewer.drain(start..kept.len().min(start + size));
            let removed = (0..faults.len()).filter(|index| !fewer.contains(index));
            let removed = removed.map(|index| &faults[index]).chain(later);
            let scenario = Scenario { until, ..without(case, removed) };
            runs += 1;
            match broken(case, &scenario, scenario.setup.seed)? {
                Some(at) if at <= until && moved(at) <= tolerance => {
                    (kept, drift) = (fewer, moved(at))
                }
                _ => start += size,
            }
        }
        size = if size == 1 { 0 } else { size.div_ceil(2) };
    }
    Ok((kept.into_iter().map(|index| faults[index].clone()).collect(), drift))
}

/// When the promise breaks without some faults, and perhaps with a further change: under the scenario's seed, and under
/// the next ones.
pub fn across_seeds(
    case: &Case,
    faults: &[&Fault],
    removal: Option<&Removal>,
) -> Result<Vec<Option<Time>>, String> {
    let mut scenario = without(case, faults.iter().copied());
    if let Some(removal) = removal {
        apply(&mut scenario, removal, case)?;
    }

    let seeds = SEEDS.iter().find(|(records, _)| case.records <= *records);
    let seed = |nth| Seed(scenario.setup.seed.0.wrapping_add(nth));
    (0..seeds.map_or(1, |(_, seeds)| *seeds))
        .map(|nth| broken(case, &scenario, seed(nth)))
        .collect()
}

/// Runs without suspected causes, under the scenario's seed and its faults up to the violation.
pub struct Laboratory<'a> {
    case: &'a Case,
    scenario: Scenario,
    /// How many requests count against the promise without any change, once that is known.
    misses: Option<usize>,
    /// The one block that the faults hit in its runs, if they spare the others.
    pub only: Option<BlockId>,
}

impl<'a> Laboratory<'a> {
    pub fn new(case: &'a Case) -> Laboratory<'a> {
        // A later input that replaces an earlier one is also its repair.
        let (faults, later) = case.split_faults();
        let is_new =
            |fault: &&Fault| faults.iter().all(|earlier| earlier.until() != Some(fault.at));
        Laboratory {
            case,
            scenario: without(case, later.iter().filter(is_new)),
            misses: None,
            only: None,
        }
    }

    /// One in which the fault of a zone or a region hits only one of its blocks, if that breaks the promise too. Such a
    /// fault often meets several weaknesses, and each would hide the removal of another.
    pub fn focused(case: &'a Case, block: BlockId) -> Result<Option<Laboratory<'a>>, String> {
        let [fault] = &case.causes[..] else { return Ok(None) };
        let (nodes, senders) = fault.sides();
        let hits_others = nodes.iter().any(|node| case.system.block_of(*node) != block);
        if !(senders.is_empty() && hits_others && case.is_hit(block)) {
            return Ok(None);
        }

        let laboratory = Laboratory { only: Some(block), ..Laboratory::new(case) };
        let control = laboratory.focus(laboratory.scenario.clone());
        Ok(broken(case, &control, control.setup.seed)?.map(|_| laboratory))
    }

    fn focus(&self, mut scenario: Scenario) -> Scenario {
        let Some((only, architecture)) = self.only.zip(scenario.architecture()) else {
            return scenario;
        };
        let is_hit = |node: &NodeId| architecture.block_of(*node) == Some(only);
        let is_load = |block| self.case.system.load(block).is_some();

        let known = scenario::sides::of(&scenario);
        scenario.setup.actions.retain_mut(|Timed { at, action }| match action {
            Action::Input(node, _) => {
                is_hit(node) || architecture.block_of(*node).is_some_and(is_load)
            }
            Action::Partition(sides) => {
                let (all, cut_off) = (sides.concat(), known.cut_off(*at, sides));
                let (own, rest): (Vec<_>, _) =
                    all.into_iter().partition(|node| is_hit(node) && cut_off.contains(node));
                let is_left = !own.is_empty();
                *action = Action::Partition(vec![rest, own]);
                is_left
            }
            _ => action.nodes_mut().is_none_or(|nodes| {
                nodes.retain(is_hit);
                !nodes.is_empty()
            }),
        });
        scenario
    }

    /// `None` if the design does not allow the change. `harmed` is the request that shows the violation.
    pub fn test(
        &mut self,
        suspect: &Evidence,
        removal: &Removal,
        harmed: Option<u32>,
    ) -> Result<Option<Outcome>, String> {
        let (case, mut changed) = (self.case, self.scenario.clone());
        if apply(&mut changed, removal, case).is_err() {
            return Ok(None);
        }
        let changed = self.focus(changed);
        let Some(at) = broken(case, &changed, changed.setup.seed)? else {
            return Ok(Some(Outcome::Holds));
        };
        // Without a retry storm, its backlog alone can outlast the time for recovery. That does not acquit the retries,
        // nor do calls that still hang acquit a probe.
        if case.outlasts_faults()
            && matches!(
                suspect,
                Evidence::Demand(_) | Evidence::Processes(Processes::Liveness { .. })
            )
            && let Some(recovered) = self.late_recovery(&changed)?
        {
            return Ok(Some(Outcome::RecoversLate { at, recovered }));
        }
        if case.is_same_violation(at) && self.makes_up(&changed, harmed)? {
            return Ok(Some(Outcome::OnlyLate(at)));
        }
        if !matches!(case.symptom.subject, Subject::Objective { .. }) || case.records > COUNTED {
            return Ok(Some(Outcome::Breaks(at)));
        }

        let until = horizon(case);
        let count = |scenario: &Scenario| misses(case, scenario, until).map(|times| times.len());
        let instead_of = match self.misses {
            Some(known) => known,
            None => *self.misses.insert(count(&self.focus(self.scenario.clone()))?),
        };
        let misses = count(&changed)?;
        let is_eased = misses * 2 <= instead_of;
        Ok(Some(if is_eased {
            Outcome::Eased { at, misses, instead_of, until }
        } else {
            Outcome::Breaks(at)
        }))
    }

    /// Whether the harmed request gets its missing fact after the faults are over, and only thanks to a change.
    fn makes_up(&self, changed: &Scenario, harmed: Option<u32>) -> Result<bool, String> {
        let case = self.case;
        let (Subject::Facts { second, within: Some(_), .. }, Some(harmed), [_, ..]) =
            (&case.symptom.subject, harmed, &case.causes[..])
        else {
            return Ok(false);
        };
        // A fault that nobody repairs is watched until the timeouts behind it have expired.
        let settled = case.causes_ended(Time::NEVER).unwrap_or(case.symptom.at + DRAIN_TIME);
        let end = (settled.max(case.symptom.at) + CALM).min(limits::UNTIL);
        let gets_fact = |scenario: &Scenario| -> Result<bool, String> {
            let mut has_fact = false;
            case::replay(scenario)?.advance(end, u32::MAX, &mut |_, _, event| {
                has_fact |= matches!(event, Event::Affected { request, effect: telemetry::Effect::Fact { name, .. }, .. } if request == harmed && name == *second);
            });
            Ok(has_fact)
        };
        Ok(gets_fact(changed)? && !gets_fact(&self.focus(self.scenario.clone()))?)
    }

    /// When the last request fails in a changed scenario, if the unchanged one still fails them well after that.
    fn late_recovery(&self, changed: &Scenario) -> Result<Option<Time>, String> {
        let case = self.case;
        let last_miss = |scenario: &Scenario, until: Time| {
            misses(case, scenario, until).map(|times| times.into_iter().max())
        };
        let end = (case.symptom.at + DRAIN_TIME).min(limits::UNTIL);
        let Some(recovered) = last_miss(changed, end)?.filter(|last| *last + CALM <= end) else {
            return Ok(None);
        };
        let unchanged = self.focus(self.scenario.clone());
        let later = recovered + CALM;
        let stays_stuck = last_miss(&unchanged, later)? > Some(later - POLL);
        Ok(stays_stuck.then_some(recovered))
    }
}

/// The times, up to an end, at which requests of the promise's load count against it.
fn misses(case: &Case, scenario: &Scenario, until: Time) -> Result<Vec<Time>, String> {
    let mut symptom = case.symptom.clone();
    symptom.at = until;
    let load = symptom.load.and_then(|load| scenario.architecture()?.blocks[load].ids().next());

    let (mut open, mut misses) = (BTreeMap::new(), Vec::new());
    case::replay(scenario)?.advance(until, u32::MAX, &mut |at, node, event| match event {
        _ if Some(node) != load => {}
        Event::Received { span, source: Source::Load, .. } => _ = open.insert(span, at),
        Event::Ended { span, error, .. } => {
            misses.extend(open.remove(&span).and_then(|start| symptom.missed(start, at, error)));
        }
        _ => {}
    });
    misses.extend(open.values().filter_map(|start| symptom.missed(*start, Time::NEVER, None)));
    Ok(misses)
}

/// Changes a scenario. Its faults stay.
pub fn apply(scenario: &mut Scenario, removal: &Removal, case: &Case) -> Result<(), String> {
    let system = &case.system;
    match removal {
        Removal::Load(load) => {
            scenario.act(Time::ZERO, Action::Crash(system.nodes(*load).collect()))
        }
        Removal::Latency { block, operation } => {
            let of = operation.as_ref().map(|name| format!(" on {name}")).unwrap_or_default();
            let input = |node| Action::Input(node, format!("latency 1us{of}"));
            system.nodes(*block).try_for_each(|node| scenario.act(Time::ZERO, input(node)))
        }
        Removal::Settings(settings) | Removal::Supposing(_, settings) => {
            let effects = settings.iter().map(|setting| effect_of(setting, system));
            change_design(scenario, effects.collect())
        }
        Removal::Altered(_, block, alteration) => {
            let effect = declared(*block, system).map(|(kind, name)| {
                vec![Effect::Alter { kind, block: name.into(), alteration: alteration.clone() }]
            });
            change_design(scenario, effect)
        }
    }
}

/// `effects` is `None` if a block has no statement to edit.
fn change_design(scenario: &mut Scenario, effects: Option<Vec<Effect>>) -> Result<(), String> {
    let effects = effects.ok_or("This design cannot be edited")?.into_iter();
    let edits: Vec<Edit> = effects.map(|effect| Edit::new(effect, String::new())).collect();
    *scenario = restate(scenario, &edits)?;
    Ok(())
}

/// The keyword and the name of a block's statement.
fn declared(block: usize, system: &System) -> Option<(Kind, &str)> {
    let block = &system.model.blocks[block];
    Some((Kind::of(block.keyword)?, &block.name))
}

fn effect_of(Setting { owner, key, value }: &Setting, system: &System) -> Option<Effect> {
    let target = match owner {
        Owner::Edge(edge) => {
            let [from, to] = [edge.from, edge.to].map(|end| system.model.blocks[end].name.clone());
            Target::Edge { from, to }
        }
        Owner::Block(block) => {
            let (kind, name) = declared(*block, system)?;
            Target::Block(kind, name.into())
        }
        Owner::Operation(block, operation) => {
            let (kind, name) = declared(*block, system)?;
            Target::Operation(OperationPath::named(kind, name, operation))
        }
    };
    Some(Effect::Set(target, edit::Setting { key: (*key).into(), value: value.clone() }))
}
