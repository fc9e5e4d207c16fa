//! Runs the faults of a plan, each for no longer than it takes to decide the promises.
//!
//! ```text
//! warm-up ──► fault ──► repair, under load ──► without load
//!  shared     window     until it is quiet      until it is idle
//! ```
//!
//! All runs of a seed are the same up to their fault, so they are copies of one warm run. The loads stop once new requests
//! fare as usual again, since what still hangs ends just as well without them. Runs thus differ in length, and a long one
//! has a larger error budget. So budgets are also judged on the requests up to the end of the fault alone, however late
//! those fail: that window is the same for all faults.

use std::ops::Range;

use kernel::time::{Duration, Time};
use language::model::{Claim, Facts};
use language::promises::PromiseId;
use run::Sim;
use scenario::{Scenario, drain, limits};

use super::fault::Fault;
use super::meter::Meter;
use super::plan::Plan;
use super::run::Run;
use super::survey::{self, AFTERMATH, DEADLINE_MAX, POLL, longest};
use super::toll;

/// How long a run has to be quiet after the repair. Recovery looks at the last second, and needs one without failures.
const SETTLING: Duration = Duration::millis(1_500);
/// The longest time that a run waits for recovery, which takes load and is therefore not cheap.
const RECOVERY_MAX: Duration = Duration::secs(660);
/// The most warm runs that are kept: those of the default seeds.
const WARM_RUNS: usize = 5;
/// The index of the property of recovery.
const RECOVERY: usize = PromiseId::RECOVERY.0;

/// Runs experiments one after the other. What it has run before changes no result.
pub struct Runner<'a> {
    plan: &'a Plan,
    warm: Vec<WarmRun>,
}

/// A run without faults, just before they begin.
struct WarmRun {
    seed: u64,
    onset: Time,
    sim: Box<dyn Sim>,
}

/// A run with faults, while it goes on.
struct Trial<'a> {
    plan: &'a Plan,
    sim: Box<dyn Sim>,
    meter: Meter<'a>,
    run: Run,
    /// When the last fault is repaired.
    repaired: Time,
    /// A copy of the run at the end of the window.
    window: Option<Box<dyn Sim>>,
}

impl<'a> Runner<'a> {
    /// A runner that has simulated nothing yet.
    pub fn new(plan: &'a Plan) -> Runner<'a> {
        Runner { plan, warm: Vec::new() }
    }

    /// Runs faults under each seed. A pair that breaks nothing under the first seed gets no others.
    pub fn run(&mut self, faults: &[Fault]) -> Result<Vec<Run>, String> {
        self.run_seeds(faults, self.plan.seeds())
    }

    pub(crate) fn run_seeds(
        &mut self,
        faults: &[Fault],
        seeds: Range<u64>,
    ) -> Result<Vec<Run>, String> {
        let plan = self.plan;
        let mut runs = Vec::new();
        for seed in seeds {
            runs.push(self.run_seed(faults, seed)?);
            toll::count(&plan.model, &mut runs, &|run| plan.scenario(faults, run))?;
            if faults.len() > 1 && runs[0].broken.is_empty() {
                break;
            }
        }
        Ok(runs)
    }

    pub(super) fn run_seed(&mut self, faults: &[Fault], seed: u64) -> Result<Run, String> {
        let plan = self.plan;
        let onset = plan.onset(faults, seed);
        let endless = plan.scenario(faults, &Run { seed, end: limits::UNTIL.0, ..Run::default() });
        let mut sim = self.warm_run(seed, onset)?;
        sim.set_actions(endless.setup.actions.clone())?;

        let baseline = &plan.baseline()[0].impacts;
        let mut trial = Trial {
            plan,
            meter: Meter::new(&plan.model, &plan.survey.parts, baseline, sim.statistics()),
            sim,
            run: Run { seed, ..Run::default() },
            repaired: faults
                .iter()
                .map(|fault| plan.repaired_at(fault, onset))
                .max()
                .unwrap_or(onset),
            window: None,
        };
        if trial.run_under_load(onset, plan.window_end(faults, seed)) {
            trial.run_out(&plan.scenario(faults, &trial.run))?;
        }
        trial.judge_window(&endless);

        let Trial { mut run, meter, .. } = trial;
        (run.impacts, run.strains) = meter.finish();
        if run.broken.is_empty() {
            run.strains.clear();
        }
        Ok(run)
    }

    /// A copy of the run of a seed just before a time.
    fn warm_run(&mut self, seed: u64, onset: Time) -> Result<Box<dyn Sim>, String> {
        self.warm.retain(|warm| warm.seed != seed || warm.onset == onset);
        if let Some(warm) = self.warm.iter().find(|warm| warm.seed == seed) {
            return Ok(warm.sim.fork());
        }

        let mut sim = survey::start(&self.plan.base, seed)?;
        if onset > Time::ZERO {
            // A run that reaches a limit reaches it again at its first poll.
            let _ = sim.seek(onset - Duration::micros(1));
        }
        if self.warm.len() < WARM_RUNS {
            self.warm.push(WarmRun { seed, onset, sim: sim.fork() });
        }
        Ok(sim)
    }
}

impl Trial<'_> {
    /// The properties that count, and are not broken yet.
    fn open(&self) -> Vec<usize> {
        let is_open =
            |property: &usize| self.plan.counts(*property) && self.run.broke(*property).is_none();
        (0..self.plan.properties.len()).filter(is_open).collect()
    }

    /// Goes on until the loads can stop. Returns false if the run has reached a limit instead.
    fn run_under_load(&mut self, onset: Time, window_end: Time) -> bool {
        let (plan, repaired) = (self.plan, self.repaired);
        let mut now = onset;
        let mut quiet_since = repaired;
        loop {
            let next = (now + POLL).min(limits::UNTIL);
            now = if now < window_end { next.min(window_end) } else { next };
            let is_cut_short = self.sim.seek(now).is_err() || now == limits::UNTIL;
            if !self.meter.poll(now, self.sim.statistics()) {
                quiet_since = now.max(repaired);
            }

            // Nothing has to recover while the fault lasts.
            let was_stuck = self.run.broke(RECOVERY).is_some();
            let counts =
                |property| plan.counts(property) && (property != RECOVERY || now > repaired);
            self.run.observe(self.sim.as_ref(), &counts);
            if !was_stuck && self.run.broke(RECOVERY).is_some() {
                self.meter.mark_lingering();
            }

            if is_cut_short {
                self.run.undecided = self.open();
                return false;
            }
            let may_end = now >= window_end.max(repaired + SETTLING);
            if may_end && self.is_decided(now, now >= quiet_since + SETTLING) {
                return true;
            }
            if now == window_end {
                self.window = Some(self.sim.fork());
            }
        }
    }

    /// Whether more requests would show nothing new.
    fn is_decided(&self, now: Time, is_quiet: bool) -> bool {
        let Trial { plan, repaired, run, .. } = self;
        let open = self.open();
        // The allowance of recovery can be longer than the aftermath.
        let patience = (plan.deadlines[RECOVERY] + AFTERMATH).clamp(DEADLINE_MAX, RECOVERY_MAX);
        if run.undecided.contains(&RECOVERY) && now < *repaired + patience {
            return false;
        }

        // Waiting does not decide what is undecided without any fault too.
        let is_pending =
            run.undecided.iter().any(|property| !plan.survey.undecided.contains(property));
        // A stale value only shows when a request reads it.
        let needs_reads =
            open.iter().any(|property| matches!(plan.claim(*property), Some(Claim::Staleness(..))));
        let deadline = longest(open.iter().map(|property| plan.deadlines[*property]));
        let is_overdue = now >= *repaired + deadline;

        let is_over = is_quiet && !needs_reads || is_overdue && self.meter.is_calm();
        open.is_empty() || is_over && !is_pending || is_overdue && now >= *repaired + AFTERMATH
    }

    /// Stops the loads, waits for what still hangs, and decides the obligations that are left.
    fn run_out(&mut self, scenario: &Scenario) -> Result<(), String> {
        let last = (self.repaired + AFTERMATH).min(limits::UNTIL);
        let mut now = self.sim.now();
        if now < last {
            self.sim.set_actions(drain::spelled_out(scenario, last).setup.actions)?;
        }

        while now < last && !self.meter.is_idle() {
            now = (now + POLL).min(last);
            if self.sim.seek(now).is_err() {
                break;
            }
            self.meter.poll(now, self.sim.statistics());
        }

        self.run.idle = self.meter.is_idle().then_some(now.0);

        // Recovery is about new requests, so its verdict is the last one under load.
        let plan = self.plan;
        let counts = |property| plan.counts(property) && property != RECOVERY;
        self.run.conclude(scenario, self.sim.as_ref(), &counts);

        let is_owed = |property: usize| match plan.claim(property) {
            None | Some(Claim::Objective(_)) => true,
            Some(Claim::Facts(Facts::ExactlyOnce(..))) => false,
            Some(_) => plan.deadlines[property] > Duration::ZERO,
        };
        let broken = self.run.broken.iter().map(|&(property, _)| property);
        self.run.after_draining = broken.filter(|property| !is_owed(*property)).collect();
        Ok(())
    }

    /// Judges the error budgets that have lasted on the requests of the window alone.
    fn judge_window(&mut self, scenario: &Scenario) {
        let Some(window) = self.window.take() else { return };
        let owed = window.assess();
        let mut budgets = self.open();
        budgets.retain(|property| {
            matches!(self.plan.claim(*property), Some(Claim::Objective(_)))
                && owed[*property].obligation.is_some()
        });
        if budgets.is_empty() {
            return;
        }

        let results = drain::obligations(
            &Scenario { until: window.now(), ..scenario.clone() },
            window.as_ref(),
        );
        for property in budgets {
            if let Some(at) = results[property].broken_at() {
                self.run.add_breach(property, at, &results[property]);
                self.run.in_window.push(property);
            }
        }
    }
}
