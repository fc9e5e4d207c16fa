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
//! those fail: that window is the same for all basic faults.
//!
//! A fault that is never repaired is watched for that window, and then until the run is steady or the timers that the fault
//! has started are over. It stays in force while the run drains.

use std::ops::Range;

use kernel::time::{Duration, Time};
use language::model::{Claim, Facts};
use language::promises::PromiseId;
use run::Sim;
use scenario::{Scenario, drain, limits};

use super::fault::{Fault, Mode};
use super::meter::Meter;
use super::plan::Plan;
use super::run::Run;
use super::survey::{AFTERMATH, DEADLINE_MAX, POLL, longest};
use super::toll::{self, WatchedSim};
use super::{timers, warm};

/// How long a run has to be quiet after the repair. Recovery looks at the last second, and needs one without failures.
const SETTLING: Duration = Duration::millis(1_500);
/// The longest time that a run waits for recovery, which takes load and is therefore not cheap.
const RECOVERY_MAX: Duration = Duration::secs(660);
/// The index of the property of recovery.
const RECOVERY: usize = PromiseId::RECOVERY.0;

/// A run with faults, while it goes on.
struct Trial<'a> {
    plan: &'a Plan,
    faults: &'a [Fault],
    watched: WatchedSim,
    meter: Meter<'a>,
    run: Run,
    /// When the last fault is repaired, or else when its timers are over.
    repaired: Time,
    /// A copy of the run at the end of the window.
    window: Option<Box<dyn Sim>>,
}

impl Plan {
    /// Runs faults under each seed. A pair that breaks nothing under the first seed gets no others.
    pub fn run(&self, faults: &[Fault]) -> Result<Vec<Run>, String> {
        self.run_until(faults, self.seeds(), &|_| false)
    }

    /// The same, without the seeds that would tell too little for their cost.
    pub(crate) fn run_sparingly(&self, faults: &[Fault]) -> Result<Vec<Run>, String> {
        self.run_until(faults, self.seeds(), &|runs| self.has_enough(faults, runs))
    }

    /// Runs faults under some seeds, until the runs so far are enough.
    pub(crate) fn run_until(
        &self,
        faults: &[Fault],
        seeds: Range<u64>,
        are_enough: &dyn Fn(&[Run]) -> bool,
    ) -> Result<Vec<Run>, String> {
        let mut runs = Vec::new();
        for seed in seeds {
            let mut counted = toll::uncounted(&self.model, &runs);
            counted.retain(|property| self.judges(faults, *property));
            runs.push(self.run_counting(faults, seed, counted)?);
            if faults.len() > 1 && runs[0].broken.is_empty() || are_enough(&runs) {
                break;
            }
        }
        Ok(runs)
    }

    /// Runs faults under one seed. What has run before changes no result.
    pub fn run_seed(&self, faults: &[Fault], seed: u64) -> Result<Run, String> {
        self.run_counting(faults, seed, Vec::new())
    }

    /// Runs faults under one seed, and counts the victims of these properties.
    fn run_counting(
        &self,
        faults: &[Fault],
        seed: u64,
        counted: Vec<usize>,
    ) -> Result<Run, String> {
        let seed = self.seed_for(faults, seed);
        let onset = self.onset(faults, seed);
        let endless = self.scenario(faults, &Run { seed, end: limits::UNTIL.0, ..Run::default() });
        let mut watched = warm::run(self, seed, onset, counted)?;
        watched.set_actions(endless.setup.actions.clone())?;

        let baseline = &self.baseline()[0].impacts;
        let is_unrepaired = faults.iter().any(|fault| self.repaired_at(fault, onset).is_none());
        let mut trial = Trial {
            plan: self,
            faults,
            meter: Meter::new(
                &self.model,
                &self.survey.parts,
                baseline,
                watched.sim().statistics(),
            ),
            watched,
            run: Run { seed, is_unrepaired, ..Run::default() },
            repaired: faults
                .iter()
                .map(|fault| self.repaired_at(fault, onset).unwrap_or(onset + self.horizon(faults)))
                .max()
                .unwrap_or(onset),
            window: None,
        };
        if trial.run_under_load(onset, self.window_end(faults, seed)) {
            trial.run_out(&self.scenario(faults, &trial.run))?;
        }
        trial.judge_window(&endless);

        let Trial { mut run, meter, watched, .. } = trial;
        run.tolls = watched.tolls(&run, &self.scenario(faults, &run))?;
        (run.impacts, run.strains) = meter.finish();
        if run.broken.is_empty() {
            run.strains.clear();
        }
        Ok(run)
    }
}

impl Trial<'_> {
    /// The properties that count, and are not broken yet.
    fn open(&self) -> Vec<usize> {
        let is_open = |property: &usize| {
            self.plan.judges(self.faults, *property) && self.run.broke(*property).is_none()
        };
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
            let is_cut_short = self.watched.seek(now).is_err() || now == limits::UNTIL;
            if !self.meter.poll(now, self.watched.sim().statistics()) {
                quiet_since = now.max(repaired);
            }

            // Nothing has to recover while the fault lasts.
            let was_stuck = self.run.broke(RECOVERY).is_some();
            let counts = |property| {
                plan.judges(self.faults, property) && (property != RECOVERY || now > repaired)
            };
            self.run.observe(self.watched.sim(), &counts);
            if !was_stuck && self.run.broke(RECOVERY).is_some() {
                self.meter.mark_lingering();
            }

            if is_cut_short {
                self.run.undecided = self.open();
                return false;
            }
            let is_quiet = now >= quiet_since + SETTLING;
            let may_end = match self.run.is_unrepaired {
                true => now >= window_end && self.has_settled(now, window_end),
                false if now < window_end => {
                    is_quiet && self.is_restart_over() && self.is_decided(now, true)
                }
                false => now >= repaired + SETTLING && self.is_decided(now, is_quiet),
            };
            if may_end {
                return true;
            }
            if now == window_end {
                self.window = Some(self.watched.sim().fork());
            }
        }
    }

    /// Whether the faults have left a promise undecided. Waiting does not decide what is undecided without them too.
    fn is_pending(&self) -> bool {
        self.run.undecided.iter().any(|property| !self.plan.survey.undecided.contains(property))
    }

    /// Whether a restart has left no trace, so that no error budget needs the rest of the window.
    fn is_restart_over(&self) -> bool {
        let is_at_stake = |property: usize| {
            matches!(self.plan.claim(property), Some(Claim::Objective(_)))
                && self.watched.sim().assess()[property].obligation.is_some()
        };
        self.faults.iter().all(|fault| fault.mode == Mode::Restarted)
            && self.meter.is_steady()
            && self.meter.is_calm()
            && !self.open().into_iter().any(is_at_stake)
    }

    /// Whether more requests would show nothing new of a fault that is never repaired.
    fn has_settled(&self, now: Time, window_end: Time) -> bool {
        let Trial { plan, faults, meter, .. } = self;
        let nodes = || faults.iter().flat_map(|fault| &plan.targets[fault.target].nodes).copied();
        let are_timers_over = now >= self.repaired;
        let open = self.open();
        if open.is_empty() {
            // Only the size is left to measure, which a failover limits.
            let leaders = nodes().filter(|node| plan.survey.leads(*node));
            let mut failovers =
                leaders.filter_map(|node| timers::failover(plan.model.block_of(node)));
            let awaits_failover = failovers.any(|failover| now < window_end + failover);
            return are_timers_over || meter.is_steady() || !awaits_failover;
        }

        // The survivors may be a little too few, or fail a little too often, which takes a while to show.
        if (self.is_pending() || meter.is_growing()) && now < window_end + AFTERMATH {
            return false;
        }

        // All can look well while a cache stands in for a lost block, a lease runs out, or data grows old.
        let may_hide = nodes().map(|node| plan.model.block_of(node)).any(|block| {
            block.ids().all(|own| nodes().any(|lost| lost == own))
                || timers::lease(&plan.model, block).is_some()
        });
        let may_age = open.iter().any(|property| match plan.claim(*property) {
            Some(Claim::Objective(objective)) => objective.rto.is_some(),
            claim => matches!(claim, Some(Claim::Staleness(..) | Claim::AgeBelow(..))),
        });
        are_timers_over || meter.is_steady() && !may_hide && !may_age
    }

    /// Whether more requests would show nothing new after the repair.
    fn is_decided(&self, now: Time, is_quiet: bool) -> bool {
        let Trial { plan, repaired, run, .. } = self;
        let open = self.open();
        // The allowance of recovery can be longer than the aftermath.
        let patience = (plan.deadlines[RECOVERY] + AFTERMATH).clamp(DEADLINE_MAX, RECOVERY_MAX);
        if run.undecided.contains(&RECOVERY) && now < *repaired + patience {
            return false;
        }

        // A stale value only shows when a request reads it.
        let needs_reads =
            open.iter().any(|property| matches!(plan.claim(*property), Some(Claim::Staleness(..))));
        let deadline = longest(open.iter().map(|property| plan.deadlines[*property]));
        let is_overdue = now >= *repaired + deadline;

        let is_over = is_quiet && !needs_reads || is_overdue && self.meter.is_calm();
        open.is_empty()
            || is_over && !self.is_pending()
            || is_overdue && now >= *repaired + AFTERMATH
    }

    /// Stops the loads, waits for what still hangs, and decides the obligations that are left.
    fn run_out(&mut self, scenario: &Scenario) -> Result<(), String> {
        let mut now = self.watched.sim().now();
        let last_harm = if self.run.is_unrepaired { now.max(self.repaired) } else { self.repaired };
        let last = (last_harm + AFTERMATH).min(limits::UNTIL);
        if now < last {
            self.watched.set_actions(drain::spelled_out(scenario, last).setup.actions)?;
        }

        while now < last && !self.meter.is_idle() {
            now = (now + POLL).min(last);
            if self.watched.seek(now).is_err() {
                break;
            }
            self.meter.poll(now, self.watched.sim().statistics());
        }

        self.run.idle = self.meter.is_idle().then_some(now.0);

        // Recovery is about new requests, so its verdict is the last one under load.
        let plan = self.plan;
        let counts = |property| plan.judges(self.faults, property) && property != RECOVERY;
        self.run.conclude(scenario, self.watched.sim(), &counts);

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
