//! Shrinking: from a scenario that violates a property to a small one that violates the same.
//!
//! Passes propose variations of the best scenario so far, each smaller in one respect: fewer
//! actions (delta debugging, Zeller and Hildebrandt 2002), fewer nodes, parameters at their defaults,
//! rounder times. A variation that still violates the property becomes the best. Each call of
//! [`Shrink::next`] runs one variation. The number of calls is limited, and so is the number of records
//! that they simulate together.
//!
//! A design stays as it is written, unless [`Shrink::with_design`] asks for a smaller one.
//!
//! The automatic workload is replaced by inputs first, so that all requests are actions and are
//! removed like them.
//!
//! Removing an action changes what happens after it, so that later actions often come at the wrong
//! time for a violation. That is why variations are run with other seeds too.

mod caption;
mod removal;
mod simpler;
mod size;
mod statements;
mod times;
mod workload;

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use super::violation::{self, ViolatedProperty};
use kernel::action::Action;
use kernel::ids::Seed;
use kernel::record::EventKind;
use kernel::time::{Duration, Time};
use run::Sim;
use scenario::Scenario;
use size::Size;

/// A search for a smaller scenario, one attempt at a time.
pub struct Shrink {
    best: Case,
    size: Size,
    /// The property's index in a run's records; `None` if its violations are not recorded, as for
    /// liveness properties.
    property_index: Option<u8>,
    /// Later violations are not looked for.
    horizon: Time,
    attempts: u32,
    limit: u32,
    /// The records that were simulated so far, and their limit. A `Cell` would cost the type its `Sync`.
    work: AtomicU64,
    work_limit: u64,
    shrinks_design: bool,
    /// The parts that the design has lost.
    removed: Vec<String>,
    /// The current pass, and the index of its next variation and seed.
    pass: usize,
    turn: u32,
    /// Whether this round of passes has found a smaller scenario.
    gained: bool,
}

/// A scenario that violates the property.
struct Case {
    scenario: Scenario,
    violation: ViolatedProperty,
    /// How many requests of the automatic workload come before the violation.
    requests: usize,
}

/// The progress after an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// How many variations were run.
    pub attempts: u32,
    /// How many are run at most.
    pub limit: u32,
    /// The number of actions of the best scenario.
    pub actions: usize,
}

/// What a pass proposes.
enum Variation {
    /// A scenario to run.
    Try(Box<Scenario>),
    /// A scenario to run, whose design lacks the part with this description.
    Without(Box<Scenario>, String),
    /// No variation has this index, but one with a higher index may follow.
    Skip,
    /// No variation has an index from this one to before the given one.
    SkipTo(u32),
    /// The pass has no more variations.
    Over,
}

/// A pass: the variations of a scenario by index, and how many other seeds each is run with.
struct Pass {
    vary: fn(&Scenario, u32) -> Variation,
    seeds: u32,
}

/// The passes for faults and requests.
const ACTIONS: &[Pass] = &[
    Pass { vary: workload::as_inputs, seeds: 0 },
    Pass { vary: workload::as_inputs, seeds: 50 },
    Pass { vary: |it, n| removal::part(it, 2, n), seeds: 0 },
    Pass { vary: |it, n| removal::part(it, 4, n), seeds: 0 },
    Pass { vary: |it, n| removal::part(it, 8, n), seeds: 0 },
    Pass { vary: |it, n| removal::part(it, 16, n), seeds: 0 },
    Pass { vary: removal::single, seeds: 0 },
    Pass { vary: removal::pair, seeds: 0 },
    Pass { vary: simpler::merged, seeds: 0 },
    Pass { vary: |it, n| removal::sample(it, n, 300), seeds: 0 },
    Pass { vary: removal::closing, seeds: 10 },
    Pass { vary: removal::single, seeds: 40 },
    Pass { vary: workload::moved, seeds: 4 },
    Pass { vary: workload::with_example, seeds: 4 },
    Pass { vary: simpler::shorter, seeds: 2 },
    Pass { vary: times::all, seeds: 20 },
    Pass { vary: times::single, seeds: 8 },
    Pass { vary: times::earlier, seeds: 0 },
];

/// The passes that change a design. They come after those for actions, so that a smaller design does not make
/// other faults necessary.
const DESIGN: &[Pass] = &[
    Pass { vary: statements::fewer_blocks, seeds: 20 },
    Pass { vary: statements::fewer_calls, seeds: 20 },
    Pass { vary: statements::fewer_steps, seeds: 20 },
    Pass { vary: statements::fewer_promises, seeds: 20 },
];

/// The passes for the network and the parameters.
const SETTINGS: &[Pass] = &[
    Pass { vary: removal::network, seeds: 10 },
    Pass { vary: removal::params, seeds: 10 },
    Pass { vary: removal::nodes, seeds: 40 },
];

/// The passes for when a round of those above has found nothing smaller: more samples and seeds.
const LAST_RESORTS: &[Pass] = &[
    Pass { vary: |it, n| removal::sample(it, n, 2_000), seeds: 0 },
    Pass { vary: removal::single, seeds: 200 },
    Pass { vary: removal::nodes, seeds: 200 },
    Pass { vary: removal::pair, seeds: 10 },
];

/// The default limit of attempts, which takes a few seconds.
pub const ATTEMPTS: u32 = 15_000;

/// The default limit of the records of all attempts together, which only large systems reach.
pub const RECORDS: u64 = 200_000_000;

/// Reading a word of a design counts as this many records.
const RECORDS_PER_WORD: u64 = 10;

/// How much later than in the given scenario a violation may come.
const SLACK: Duration = Duration::secs(1);

/// A run is advanced by this much at a time, and ends at the violation.
const SLICE: Duration = Duration::millis(250);

impl Shrink {
    /// Begins to shrink a scenario that violates this property; the error says why it cannot.
    pub fn new(scenario: &Scenario, property: &str) -> Result<Shrink, String> {
        scenario.start()?;
        let found = violation::find_violations(scenario, Some(property)).into_iter().next();
        let violation = found.ok_or_else(|| format!("The scenario does not violate {property}"))?;
        let known = (scenario.pattern.properties)(&scenario.setup);
        let property_index =
            known.iter().position(|(id, _)| *id == property).unwrap_or(known.len());
        let mut shortened = violation::up_to(scenario, violation.at);
        let recorded = is_recorded(&shortened, property_index as u8);
        // Notes, branches and the goal describe the run before shrinking.
        shortened.notes.clear();
        shortened = shortened.alone();
        shortened.goal = None;
        let best =
            Case { requests: requests(scenario, violation.at).0, scenario: shortened, violation };
        Ok(Shrink {
            size: Size::of(&best),
            horizon: best.violation.at + SLACK,
            best,
            property_index: recorded.then_some(property_index as u8),
            attempts: 0,
            limit: ATTEMPTS,
            work: AtomicU64::new(0),
            work_limit: RECORDS,
            shrinks_design: false,
            removed: Vec::new(),
            pass: 0,
            turn: 0,
            gained: false,
        })
    }

    /// The same with at most this many attempts.
    pub fn limited_to(mut self, attempts: u32) -> Shrink {
        self.limit = attempts;
        self
    }

    /// The same, which makes no further attempt after it has simulated this many records.
    pub fn limited_to_records(mut self, records: u64) -> Shrink {
        self.work_limit = records;
        self
    }

    /// The same, which also removes blocks, calls, steps and promises of a design: see [`Shrink::removed`].
    pub fn with_design(mut self) -> Shrink {
        self.shrinks_design = self.best.scenario.pattern.editor.is_some();
        self
    }

    /// The parts that were removed from the design so far, in that order: `block price`, `call api -> pay`,
    /// `operation “on list: read db” of api`, `step “work 1ms” of api`, `promise paid at most once`. The calls
    /// to a block, and its operations, go with it.
    pub fn removed(&self) -> &[String] {
        &self.removed
    }

    /// Whether the limit of records is reached.
    pub fn is_out_of_records(&self) -> bool {
        self.work.load(Relaxed) >= self.work_limit
    }

    /// The smallest scenario so far, with a title and a note that explain the violation.
    pub fn best(&self) -> Scenario {
        caption::captioned(&self.best.scenario, &self.best.violation)
    }

    /// The violation in the smallest scenario so far.
    pub fn violation(&self) -> &ViolatedProperty {
        &self.best.violation
    }

    /// The passes of a round, and after them the last resorts.
    fn passes(&self) -> impl Iterator<Item = &'static Pass> + use<> {
        let design = if self.shrinks_design { DESIGN } else { &[] };
        ACTIONS.iter().chain(design).chain(SETTINGS).chain(LAST_RESORTS)
    }

    /// Counts simulated records.
    fn spend(&self, records: u64) {
        self.work.fetch_add(records, Relaxed);
    }

    /// Counts the work of reading the design.
    fn spend_on_reading(&self) {
        self.spend(RECORDS_PER_WORD * statements::words(&self.best.scenario) as u64);
    }

    /// The next variation to run, with the part that its design lacks; none when all passes are over, or at the
    /// limit of records.
    fn propose(&mut self) -> Option<(Scenario, Option<String>)> {
        while !self.is_out_of_records() {
            if self.gained && self.pass + LAST_RESORTS.len() >= self.passes().count() {
                (self.pass, self.turn, self.gained) = (0, 0, false);
            }
            let pass = self.passes().nth(self.pass)?;
            if self.shrinks_design
                && (ACTIONS.len()..ACTIONS.len() + DESIGN.len()).contains(&self.pass)
            {
                self.spend_on_reading();
            }
            let turns = pass.seeds + 1;
            let (variation, seed) = (self.turn / turns, u64::from(self.turn % turns));
            self.turn += 1;
            let (mut scenario, part) = match (pass.vary)(&self.best.scenario, variation) {
                Variation::Try(scenario) => (scenario, None),
                Variation::Without(scenario, part) => (scenario, Some(part)),
                Variation::Skip => {
                    self.turn = (variation + 1) * turns;
                    continue;
                }
                Variation::SkipTo(next) => {
                    self.turn = next * turns;
                    continue;
                }
                Variation::Over => {
                    (self.pass, self.turn) = (self.pass + 1, 0);
                    continue;
                }
            };
            if seed > 0 {
                scenario.setup.seed = Seed(seed);
            }
            self.spend_on_reading();
            // No run could make this one smaller than the best.
            if Size::at_least(&scenario) < self.size {
                return Some((*scenario, part));
            }
        }
        None
    }

    /// Whether a simpler design is violated for the same reason. If the violation needed faults, it must not happen
    /// without them: a design that waits before it reads is not refuted by one that does not wait.
    fn is_same_cause(&self, case: &Case) -> bool {
        let (old, new) = (&self.best.scenario, &case.scenario);
        old.setup.statements == new.setup.statements
            || self.run(without_faults(new)).is_none()
            || self.run(without_faults(old)).is_some()
    }

    /// Runs a scenario up to its violation; none if it does not violate the property.
    fn run(&self, scenario: Scenario) -> Option<Case> {
        let mut sim = scenario.start().ok()?;
        let case = self.advance(&scenario, sim.as_mut());
        self.spend(sim.position().into());
        case
    }

    fn advance(&self, scenario: &Scenario, sim: &mut dyn Sim) -> Option<Case> {
        let property = self.best.violation.property;
        let Some(property_index) = self.property_index else {
            sim.check_only();
            // Unlike a stuck property, a loss happens in an event of a node, which a variation may delay.
            let is_loss = self.best.violation.node.is_some();
            // A run that reaches a limit is checked up to there.
            let _ = sim.seek(if is_loss { self.horizon } else { scenario.until });
            let violation = violation::violation_of(sim, property)
                .filter(|found| !is_loss || found.node.is_some())?;
            let (requests, records) = requests(scenario, violation.at);
            self.spend(records.into());
            return Some(Case {
                scenario: violation::up_to(scenario, violation.at),
                violation,
                requests,
            });
        };
        let mut seen = 0;
        let mut to = Time::ZERO;
        while to < self.horizon {
            to = self.horizon.min(to + SLICE);
            sim.seek(to).ok()?;
            let known = sim.records().len();
            let mut new = sim.records().range(std::mem::replace(&mut seen, known)..known);
            let Some(record) = new.find(|it| it.what == EventKind::Violated(property_index)) else {
                continue;
            };
            let at = record.at;
            let violation = violation::violation_of(sim, property)?;
            let requests = workload::requests(sim, at).count();
            return Some(Case { scenario: violation::up_to(scenario, at), violation, requests });
        }
        None
    }
}

impl Iterator for Shrink {
    type Item = Progress;

    /// Runs one variation; none when nothing is left to try.
    fn next(&mut self) -> Option<Progress> {
        if self.attempts >= self.limit {
            return None;
        }
        let (proposed, part) = self.propose()?;
        self.attempts += 1;
        // A violation inside the fault model must not shrink to one outside it.
        let counts =
            |it: &Case| it.violation.beyond <= self.best.violation.beyond && self.is_same_cause(it);
        let smaller = self.run(proposed).filter(|it| Size::of(it) < self.size && counts(it));
        let progress = Progress {
            attempts: self.attempts,
            limit: self.limit,
            actions: smaller.as_ref().unwrap_or(&self.best).scenario.setup.actions.len(),
        };
        if let Some(smaller) = smaller {
            if let Some(part) = part {
                self.removed.extend(statements::removed(
                    &self.best.scenario,
                    &smaller.scenario,
                    part,
                ));
            }
            self.size = Size::of(&smaller);
            self.best = smaller;
            self.gained = true;
            // In the smaller scenario, the next variation has the index of this one.
            let seeds = self.passes().nth(self.pass).map_or(1, |pass| pass.seeds + 1);
            self.turn = (self.turn - 1) / seeds * seeds;
        }
        Some(progress)
    }
}

/// A scenario with its inputs only.
fn without_faults(scenario: &Scenario) -> Scenario {
    let mut calm = scenario.clone();
    calm.setup.actions.retain(|timed| matches!(timed.action, Action::Input(..)));
    calm
}

/// How many requests of the automatic workload a run makes up to a time, and how many records.
fn requests(scenario: &Scenario, at: Time) -> (usize, u32) {
    let Ok(mut sim) = scenario.start() else { return (0, 0) };
    // A run that reaches a limit counts up to there.
    let _ = sim.seek(at);
    (workload::requests(sim.as_ref(), at).count(), sim.position())
}

/// Whether a violation of the property is recorded.
fn is_recorded(scenario: &Scenario, property_index: u8) -> bool {
    let Ok(mut sim) = scenario.start() else { return false };
    // A run that reaches a limit may have recorded it before.
    let _ = sim.seek(scenario.until);
    sim.records().iter().any(|record| record.what == EventKind::Violated(property_index))
}
