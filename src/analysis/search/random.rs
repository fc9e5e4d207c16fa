//! Random search: runs one scenario under random faults, once for each seed, and reports which
//! properties are violated.
//!
//! Each seed gives one trial. In the first half of a trial, faults drawn from the seed are added to
//! the scenario's own actions. Then every fault is repaired, and every input with a lasting effect
//! is undone. If the pattern promises progress with a majority, one trial in three then gets
//! lasting faults. A trial continues past its end until each pending property either holds or is
//! stuck.
//!
//! A trial depends on the scenario and its seed alone, so seeds can be divided among threads and machines
//! without changing what is found.

use std::ops::Range;

use super::Counterexample;
use super::lasting::lasting_faults;
use super::schedule::{Targets, schedule};
use super::stretch::Stretch;
use super::violation::{CheckReport, ViolatedProperty, check_properties, run_until_decided};
use kernel::action::{Action, Timed};
use kernel::clock::{ClockChange, Drift, Offset};
use kernel::ids::{NodeId, Seed};
use kernel::lists::distinct;
use kernel::order::by_key;
use kernel::rng::{Purpose, Rng};
use kernel::time::Time;
use pattern::adjacency::Adjacency;
use pattern::fault::Fault;
use pattern::fault_model::FaultModel;
use run::Sim;
use run::assessment::Assessment;
use scenario::repair::ActiveFaults;
use scenario::{Scenario, drain, limits};

/// A search through a range of seeds: an iterator that runs one trial at a time.
pub struct RandomSearch {
    /// The scenario that faults are added to.
    base: Scenario,
    targets: Targets,
    fault_model: FaultModel,
    /// The role of each node.
    roles: Vec<u8>,
    /// The only property to look for; none means all that the pattern guarantees.
    property: Option<&'static str>,
    seeds: Range<u64>,
    /// The factor for the times of faults.
    time_scale: u64,
}

/// What to look for, and under which faults.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// The kinds of fault to inject; if empty, those that the pattern declares to tolerate.
    pub faults: Vec<Fault>,
    /// The property to violate; none means all that the pattern guarantees.
    pub property: Option<String>,
    /// The length of each run; none means that of the scenario.
    pub length: Option<Time>,
}

/// The result of one seed.
#[derive(Clone, Debug, PartialEq)]
pub struct Trial {
    /// The seed.
    pub seed: u64,
    /// The length of the run.
    pub simulated: Time,
    /// The violations, earliest first.
    pub found: Vec<Counterexample>,
    /// Whether a property was violated outside the fault model: see [`CheckReport::beyond`].
    pub beyond: bool,
    /// Whether the run reached the maximum number of records, and was only checked up to there.
    pub stopped: bool,
}

/// What looks at a finished trial.
type Observe<'a> = dyn FnMut(&Trial, &dyn Sim, &[Assessment]) + 'a;

/// The number of actions that are reserved for lasting faults, and for repairs of several faults
/// together, such as one restart of all nodes.
const REPAIRS: usize = 32;
/// One in this many trials has lasting faults.
const LASTING_EVERY: u64 = 3;

impl RandomSearch {
    /// A search through these seeds; the error says what is wrong with the options.
    pub fn new(
        mut base: Scenario,
        seeds: Range<u64>,
        options: Options,
    ) -> Result<RandomSearch, String> {
        let pattern = base.pattern;
        // The title, notes, branches and goal describe the run without these faults.
        base = Scenario { title: String::new(), notes: Vec::new(), goal: None, ..base.alone() };
        if let Some(length) = options.length {
            base.until = length;
        }
        if base.until == Time::ZERO {
            return Err("A search needs runs that are longer than 0s".into());
        }
        if base.until > limits::UNTIL {
            return Err(format!("A run is at most {} long", limits::UNTIL));
        }
        let known = (pattern.properties)(&base.setup);
        let property = match options.property {
            None => None,
            Some(id) => {
                let found = known.iter().find(|(known, _)| *known == id);
                let missing = || format!("{} has no property “{id}”", pattern.info.id);
                Some(found.ok_or_else(missing)?.0)
            }
        };
        let mut faults = options.faults;
        if faults.is_empty() {
            faults = base.info().tolerates.to_vec();
        }
        let sim = base.start()?;
        let (targets, roles) = (targets(&base, sim.as_ref(), faults), sim.roles().to_vec());
        Ok(RandomSearch {
            targets,
            fault_model: sim.fault_model(),
            roles,
            base,
            property,
            seeds,
            time_scale: 1,
        })
    }

    /// The same search with longer runs and faults.
    pub(crate) fn stretched(mut self, stretch: &Stretch) -> RandomSearch {
        self.base.until = stretch.length;
        self.time_scale = stretch.factor;
        self
    }

    /// The same search, in which clients fail too.
    pub fn with_failing_clients(mut self) -> RandomSearch {
        self.targets.failing.clone_from(&self.targets.all);
        self
    }

    /// Tries one seed, which need not be in the range.
    pub fn trial(&self, seed: u64) -> Trial {
        self.observed_trial(seed, &mut |_, _, _| {})
    }

    /// The same, which shows its finished run and the results of the properties that it looks for.
    pub(crate) fn observed_trial(&self, seed: u64, observe: &mut Observe) -> Trial {
        let mut scenario = self.scenario(seed);
        let Ok(mut sim) = scenario.start() else {
            return Trial {
                seed,
                simulated: scenario.until,
                found: Vec::new(),
                beyond: false,
                stopped: false,
            };
        };
        sim.check_only();
        let stopped = run_until_decided(sim.as_mut(), scenario.until).is_err();
        scenario.until = scenario.until.max(sim.now());

        let mut results = drain::obligations(&scenario, sim.as_ref());
        let properties = results.iter().map(|result| result.property.clone()).collect();
        let CheckReport { violations, beyond, .. } =
            check_properties(sim.as_ref(), properties, self.property, stopped);
        let counterexample = |violation: ViolatedProperty| {
            let drained =
                (violation.at > sim.now()).then(|| drain::spelled_out(&scenario, violation.at));
            Counterexample::new(seed, drained.as_ref().unwrap_or(&scenario), violation)
        };
        let found = violations.into_iter().map(counterexample).collect();
        let trial = Trial { seed, simulated: scenario.until, found, beyond, stopped };

        results.retain(|result| self.property.is_none_or(|id| id == result.property.id));
        observe(&trial, sim.as_ref(), &results);
        trial
    }

    /// The scenario with the faults of a seed. They are repaired half-way, and lasting ones may follow.
    pub fn scenario(&self, seed: u64) -> Scenario {
        let mut scenario = self.base.clone();
        let calm = Time(scenario.until.0 / 2);
        let Scenario { setup, until, .. } = &mut scenario;
        setup.seed = Seed(seed);
        let window = Time::ZERO..Time(calm.0 / self.time_scale);
        let mut faults = schedule(setup.seed, &self.targets, window);
        // Each fault may need a repair, and a scenario holds a limited number of actions.
        let room = limits::ACTIONS.saturating_sub(setup.actions.len() + REPAIRS);
        faults.truncate(room / 2);
        for Timed { at, mut action } in faults {
            let at = Time(at.0 * self.time_scale);
            if let Action::Swizzle(_, over) = &mut action {
                over.0 *= self.time_scale;
            }
            let action = self.bounded(&setup.actions, action);
            setup.actions.extend(action.map(|action| Timed { at, action }));
        }
        by_key(&mut setup.actions, |timed| timed.at.0);
        let before = setup.actions.partition_point(|timed| timed.at <= calm);
        let mut repairs = ActiveFaults::after(&setup.actions[..before], setup.network).repairs();
        repairs.extend(self.undoing(&setup.actions[..before]));
        let repairs = repairs.into_iter().map(|action| Timed { at: calm, action });
        setup.actions.splice(before..before, repairs);
        if seed % LASTING_EVERY == LASTING_EVERY - 1
            && self.fault_model.promises_progress_under_faults()
        {
            // By then there is usually a leader for them to affect.
            let at = Time(calm.0 + until.0 / 8);
            let mut rng = Rng::stream(Seed(!seed), Purpose::Faults);
            let faults = lasting_faults(&mut rng, &self.targets, &self.roles);
            setup.actions.extend(faults.into_iter().map(|action| Timed { at, action }));
            by_key(&mut setup.actions, |timed| timed.at.0);
        }
        scenario
    }

    /// Limits a fault to the bounds that the pattern declares. A clock error is halved until it
    /// fits; other faults beyond the bounds are dropped.
    fn bounded(&self, earlier: &[Timed], fault: Action) -> Option<Action> {
        let fits = |fault: &Action| self.fault_model.excludes_after(earlier, fault).is_none();
        let Action::Clock(node, ClockChange { offset: Some(offset), drift: Some(drift) }) = fault
        else {
            return Some(fault).filter(fits);
        };
        let clock = |offset, drift| Action::Clock(node, ClockChange { offset, drift });
        let mut offsets = (0..32).map(|halvings| Offset(offset.0 / (1 << halvings)));
        let drifts = (0..31).map(|halvings| Drift(drift.0 / (1 << halvings)));
        let offset = offsets.find(|it| fits(&clock(Some(*it), None)))?;
        drifts.map(|drift| clock(Some(offset), Some(drift))).find(fits)
    }

    /// The inputs that undo the lasting effects of the inputs among these actions.
    fn undoing(&self, actions: &[Timed]) -> Vec<Action> {
        distinct(actions.iter().filter_map(|timed| {
            let Action::Input(node, input) = &timed.action else { return None };
            Some(Action::Input(*node, self.fault_model.undo(*node, input)?))
        }))
    }
}

impl Iterator for RandomSearch {
    type Item = Trial;

    /// Tries the next seed.
    fn next(&mut self) -> Option<Trial> {
        self.seeds.next().map(|seed| self.trial(seed))
    }
}

/// The targets of faults in a scenario and its run.
fn targets(scenario: &Scenario, sim: &dyn Sim, faults: Vec<Fault>) -> Targets {
    let (entry, setup, info) = (scenario.pattern, &scenario.setup, scenario.info());
    let all: Vec<_> = sim.names().ids().collect();
    let role = |node: &NodeId| usize::from(sim.roles()[node.index()]);
    let fails = |node: &&_| info.roles[role(node)].fails;
    let failing = all.iter().filter(fails).copied().collect();
    let mut inputs = Vec::new();
    for spec in entry.inputs {
        // Some inputs exist only with certain parameters.
        let is_valid = |node| (entry.check_input)(setup, node, spec.example).is_ok();
        let has_role = |node: &&_| spec.roles.iter().any(|it| usize::from(*it) == role(node));
        let is_usable = all.iter().filter(has_role).any(|node| is_valid(*node));
        let takes = |node: &&_| match spec.roles {
            [] => is_valid(**node),
            _ => is_usable && has_role(node),
        };
        inputs.extend(all.iter().filter(takes).map(|node| (*node, spec.example)));
    }
    // Timers drawn as rings are the protocol's timeouts; the others are periodic.
    let kinds = info.timers;
    let drawn = kinds.iter().any(|kind| kind.ring);
    let timers = kinds.iter().filter(|kind| kind.ring || !drawn).map(|kind| kind.name).collect();
    let adjacency = Adjacency::of(info, sim.roles());
    Targets { faults, failing, inputs, timers, network: setup.network, all, adjacency }
}
