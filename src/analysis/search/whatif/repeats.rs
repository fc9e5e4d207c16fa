//! The engine of all tables: repeats a run under five seeds, and counts what comes of each.
//!
//! A [`Study`](super::Study) asks for the runs of one fault under each change, and a design's table for those of each
//! question under each option. Both get their numbers, and the moment at which to show a run, from here.

use kernel::action::Action;
use kernel::ids::Seed;
use kernel::time::Time;
use observer::harms::Harms;
use observer::story::{final_results, report_of};
use observer::{Story, Summary};
use run::Sim;
use run::assessment::{Assessment, ongoing_results};
use scenario::Scenario;

/// The run's own seed is one of them.
pub const SEEDS: usize = 5;

/// When a run is asked whether its harm is complete, in milliseconds after its last action. Just before a repair, the
/// picture still shows the fault.
const LOOKS: &[i64] = &[-1, 300, 600, 1_000, 2_000];
/// A design has longer timeouts.
const DESIGN_LOOKS: &[i64] = &[-1, 1_000, 3_000, 6_000];

/// The runs of a scenario under the [`SEEDS`].
pub struct Repeats<'a> {
    scenario: &'a Scenario,
    /// The beginning that they all have.
    shared: Option<Box<dyn Sim>>,
}

/// What has come of a run up to its cursor.
pub struct Counts {
    pub results: Vec<Assessment>,
    /// As numbers that can be compared.
    pub harms: Harms,
    /// In the words of the page's tally.
    pub tally: Summary,
}

/// A run at the end of its scenario.
pub struct Ended {
    pub sim: Box<dyn Sim>,
    pub counts: Counts,
}

impl<'a> Repeats<'a> {
    /// Runs that differ from their start, so that each is a scenario which a link can open: see [`seeded`].
    pub fn whole(scenario: &'a Scenario) -> Repeats<'a> {
        Repeats { scenario, shared: None }
    }

    /// Runs that differ only after the cursor of this one, so that a later fault strikes the same state in all.
    pub fn after(scenario: &'a Scenario, shared: Box<dyn Sim>) -> Repeats<'a> {
        Repeats { scenario, shared: Some(shared) }
    }

    pub fn shared_records(&self) -> u32 {
        self.shared.as_ref().map_or(0, |shared| shared.position())
    }

    /// The run with the seed of this index, where that takes over.
    pub fn begin(&self, index: usize) -> Result<Box<dyn Sim>, String> {
        match &self.shared {
            None => start(&seeded(self.scenario, index)),
            Some(shared) if index == 0 => Ok(shared.fork()),
            Some(shared) => Ok(shared.fork_with_seed(seed(self.scenario, index))),
        }
    }

    pub fn end(&self, index: usize) -> Result<Ended, String> {
        self.finish(self.begin(index)?)
    }

    /// Also finds the moment of the harm: an early time whose counts show what the caller quotes of those at the end. By
    /// that end, a figure has scrolled past what has happened.
    pub fn watch(
        &self,
        index: usize,
        shows: fn(early: &Counts, end: &Counts) -> bool,
    ) -> Result<(Ended, Time), String> {
        let (mut sim, mut looks) = (self.begin(index)?, Vec::new());
        for at in self::looks(self.scenario) {
            sim.seek(at)?;
            // What a design still owes is not counted yet, since the page would not show it.
            looks.push((at, Counts::of(&*sim, ongoing_results(&*sim))));
        }
        let ended = self.finish(sim)?;
        let complete = looks.iter().find(|(_, early)| shows(early, &ended.counts));
        Ok((ended, complete.map_or(self.scenario.until, |(at, _)| *at)))
    }

    fn finish(&self, mut sim: Box<dyn Sim>) -> Result<Ended, String> {
        sim.seek(self.scenario.until)?;
        Ok(Ended { counts: Counts::at_end(self.scenario, &*sim), sim })
    }
}

impl Counts {
    /// The counts of a scenario's run that is not continued.
    pub fn at_end(scenario: &Scenario, sim: &dyn Sim) -> Counts {
        Counts::of(sim, final_results(scenario, sim))
    }

    fn of(sim: &dyn Sim, results: Vec<Assessment>) -> Counts {
        let report = report_of(sim);
        let story = Story::of(sim, &results, report.as_ref());
        let harms = Harms::of(sim, &story, &results, report.as_ref());
        Counts { tally: story.tally(sim), harms, results }
    }
}

/// The times at which a run is asked whether its harm is complete.
pub(super) fn looks(scenario: &Scenario) -> Vec<Time> {
    let Some(last) = scenario.setup.actions.last() else { return Vec::new() };
    let offsets = match last.action {
        _ if scenario.pattern.language().is_some() => DESIGN_LOOKS,
        Action::Heal(_) => LOOKS,
        // What a node does when it restarts or resumes is usually the point.
        _ => &LOOKS[1..],
    };
    // A slow node shows only in requests that begin after it, and those take longer.
    let is_slowed = matches!(last.action, Action::Slow(_, by) if by.0 > 0);
    let least = if is_slowed { 1_000 } else { i64::MIN };
    let times =
        offsets.iter().map(|offset| last.at.0.saturating_add_signed(least.max(*offset) * 1_000));
    times.map(Time).filter(|at| *at < scenario.until).collect()
}

/// A scenario's run alone, with one of its [`SEEDS`].
pub fn seeded(scenario: &Scenario, index: usize) -> Scenario {
    let mut run = scenario.alone();
    run.setup.seed = seed(scenario, index);
    run
}

fn seed(scenario: &Scenario, index: usize) -> Seed {
    Seed(scenario.setup.seed.0.wrapping_add(index as u64))
}

/// Starts a run as the page does, unless it is certain to get too long.
pub(super) fn start(scenario: &Scenario) -> Result<Box<dyn Sim>, String> {
    let mut sim = scenario.start()?;
    if scenario.pattern.language().is_some() {
        sim.keep_window();
    }
    sim.refusal(scenario.until).map_or(Ok(sim), Err)
}
