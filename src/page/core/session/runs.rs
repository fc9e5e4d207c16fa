//! A cache of runs of branches that are not shown at the moment, so that switching back is fast.
//!
//! Runs are found by the scenario that determines them, not by a name. So nothing has to be updated
//! when branches are renamed, removed or restored. The cache is small, because a run can always be
//! computed again.

use crate::stage::Stage;
use kernel::action::Timed;
use run::Sim;
pub use run::assessment::ongoing_results as results;
use scenario::Scenario;
use std::rc::Rc;

/// The maximum number of runs.
const KEPT: usize = 4;

/// The maximum number of records in all runs. Each takes 28 bytes, and a few more for checkpoints.
const RECORDS: usize = 1_000_000;

/// The maximum number of a design's records that are computed again at once when its actions change.
const REDIRECTED: u32 = 32_768;

/// A run with the scenario of its branch.
pub struct Run {
    /// The scenario that determines it.
    pub scenario: Rc<Scenario>,
    /// The simulation.
    pub sim: Box<dyn Sim>,
}

/// The runs; the one that was shown last is at the end.
#[derive(Default)]
pub struct Runs(Vec<Run>);

impl Runs {
    /// The run of a scenario: a cached one, an adapted copy of a similar one, or a new one. `shown`
    /// is the run on the page, which stays as it is.
    pub fn run(
        &mut self,
        scenario: &Scenario,
        shown: (&Scenario, &dyn Sim),
    ) -> Result<Box<dyn Sim>, String> {
        let actions = &scenario.setup.actions;
        let kept = self.0.iter().position(|run| {
            same_start(&run.scenario, scenario) && run.scenario.setup.actions == *actions
        });
        if let Some(index) = kept {
            return Ok(self.0.remove(index).sim);
        }
        if !same_start(shown.0, scenario) {
            return start(scenario);
        }
        // Both runs are equal up to the first different action.
        let mut sim = shown.1.fork();
        redirect(&mut *sim, actions)?;
        Ok(sim)
    }

    /// Adds a run, and removes the oldest if there are too many or they are too long.
    pub fn keep(&mut self, run: Run) {
        self.0.push(run);
        while self.0.len() > KEPT || self.records() > RECORDS {
            self.0.remove(0);
        }
    }

    fn records(&self) -> usize {
        self.0.iter().map(|run| run.sim.records().len()).sum()
    }
}

/// A new run to be shown. That of a design is monitored, because its diagram and its charts show time series, and keeps
/// only a window of its records.
pub fn start(scenario: &Scenario) -> Result<Box<dyn Sim>, String> {
    let mut sim = scenario.start()?;
    if Stage::of(scenario.pattern).is_design() {
        sim.keep_window();
        sim.monitor()?;
    }
    sim.illustrate()?;
    sim.refusal(scenario.until).filter(|_| scenario.goal.is_none()).map_or(Ok(sim), Err)
}

/// Replaces the actions of a run. If the cursor is beyond the first difference, it moves back to
/// there. On failure nothing changes.
pub fn redirect(sim: &mut dyn Sim, actions: &[Timed]) -> Result<(), String> {
    let (old, now) = (sim.actions(), sim.now());
    let same = old.iter().zip(actions).take_while(|(old, new)| old == new).count();
    let times = [old.get(same), actions.get(same)];
    let divergence = times.into_iter().flatten().map(|timed| timed.at).min().unwrap_or(now);
    if divergence < now && sim.has_window() {
        // The checkpoints of a long run are far apart. The session moves on from there in portions.
        sim.seek_bounded(divergence, REDIRECTED)?;
    } else if divergence < now {
        sim.seek(divergence)?;
    }
    let changed = sim.set_actions(actions.to_vec());
    if changed.is_err() {
        sim.seek(now)?;
    }
    changed
}

/// Whether two scenarios differ only in their actions, notes and pins.
pub fn same_start(a: &Scenario, b: &Scenario) -> bool {
    let (old, new) = (&a.setup, &b.setup);
    old.params == new.params
        && scenario::pins::same_design(&old.statements, &new.statements)
        && old.without == new.without
        && old.network == new.network
        && old.seed == new.seed
        && std::ptr::eq(a.pattern, b.pattern)
}
