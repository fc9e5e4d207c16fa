//! What if: runs the same faults with one change, and finds the changes that matter.
//!
//! Say the primary is cut off, and 8 acknowledged writes are lost. A [`Study`] repeats that run with each safeguard
//! switched, in each other mode (`changes`), with rival patterns (`rivals`), and with the cut at other moments (`moments`).
//! Where the harms differ, it [repeats](Repeats) both runs with other seeds from the first fault on, and measures their price without
//! faults. A difference that holds makes a row of the [`Table`], and the most telling row is its [`Offer`]: with
//! `mode=semi-sync` no write is lost, but a request takes 20 ms longer.
//!
//! Budgets count records, so every reader of a link gets the same table.

mod changes;
mod difference;
mod moments;
mod offer;
mod pause;
mod repeats;
mod rivals;
mod table;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use observer::harms::{Gravity, Harms};
use run::Sim;
use run::entry::Entry;
use run::faults::injected::{self, Fault};
use scenario::Scenario;
use scenario::sandbox::Mode;

pub use changes::{Change, ChangeKind};
use difference::Difference;
pub use offer::{Advice, Offer};
pub use repeats::{Counts, Ended, Repeats, SEEDS, seeded};
pub use rivals::rivals_of;
pub use table::{Cell, Row, Table};

/// How long a run goes on after its last action. That outlasts the timeouts and leases of the live runs.
const EXPOSURE: Duration = Duration::secs(4);
/// Designs have real timeouts, and promises such as “within 10s”.
const DESIGN_EXPOSURE: Duration = Duration::secs(15);
/// The most records of one run: about half an hour of a live run.
const RUN_RECORDS_MAX: u32 = 1_000_000;
/// No further change is tried after this many records, which take some seconds in a browser.
const RECORDS_MAX: u64 = 12_000_000;

/// A table in the making.
pub struct Study {
    /// The run as it is, with a result for each seed.
    own: Trial,
    /// That run at its end, from which the other moments of its last fault branch off.
    run: Box<dyn Sim>,
    faults: Vec<Fault>,
    pending: VecDeque<Change>,
    tried: Vec<Trial>,
    /// The worst of the moments that have been tried with the run's own seed.
    worst_moment: Option<(Change, Harms)>,
    total: usize,
    records: u64,
}

/// A change with its results.
struct Trial {
    change: Change,
    /// The harms under the run's own seed, and under the others if those of the first differ.
    seeds: Vec<Harms>,
    /// The gravest first.
    differences: Vec<Difference>,
    /// The harms under the run's own seed without its faults, if the others were measured.
    healthy: Harms,
    /// Why its run says nothing about these faults.
    obstacle: Option<Obstacle>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Obstacle {
    /// It cannot start, or gets out of hand.
    Failure,
    /// Another node leads, so the same cut would be another fault.
    OtherLeader,
}

impl Trial {
    fn new(change: Change) -> Trial {
        let healthy = Harms::default();
        Trial { change, seeds: Vec::new(), differences: Vec::new(), healthy, obstacle: None }
    }

    fn is_rival(&self) -> bool {
        matches!(self.change.kind, ChangeKind::Rival { .. })
    }
}

/// The run that a study is about: without branches and notes, and up to the time at which its harms are counted.
pub fn subject(scenario: &Scenario) -> Scenario {
    let last = scenario.setup.actions.last();
    let exposure = if scenario.pattern.language().is_some() { DESIGN_EXPOSURE } else { EXPOSURE };
    let exposed = last.map_or(Time::ZERO, |timed| timed.at) + exposure;

    // The page extends a live run as it plays, so its end says nothing.
    let is_open_ended = Mode::with_title(&scenario.title).is_some();
    let until = if is_open_ended { exposed } else { exposed.max(scenario.until) };
    Scenario { until, goal: None, notes: Vec::new(), ..scenario.alone() }
}

impl Study {
    /// Begins the study of a [`subject`]. Its rivals are taken from `patterns`.
    pub fn new(subject: Scenario, patterns: &'static [&'static Entry]) -> Result<Study, String> {
        let mut run = start(&subject)?;
        run.seek(subject.until).map_err(|_| "This run is too long to repeat with each change")?;

        let mut pending = VecDeque::from(changes::settings(&subject));
        pending.extend(rivals::changes(&subject, patterns));
        pending.extend(moments::changes(&subject, &*run)?);
        let own = Trial::new(Change::none(subject));
        let total = pending.len();
        let faults = injected::injected(&*run);
        let mut study = Study {
            own,
            run,
            faults,
            pending,
            tried: Vec::new(),
            worst_moment: None,
            total,
            records: 0,
        };

        let own = study.own.change.clone();
        let repeats = study.repeats(&own)?;
        let counts = Counts::at_end(&own.scenario, &*study.run);
        let first = Ended { sim: study.run.fork(), counts };
        study.own = study.under_all_seeds(&own, &repeats, first)?;
        Ok(study)
    }

    /// Adds changes that only the caller knows, such as those of a design.
    pub fn add(&mut self, changes: Vec<Change>) {
        self.total += changes.len();
        self.pending.extend(changes);
    }

    /// How many changes have been tried, and how many there are.
    pub fn progress(&self) -> (usize, usize) {
        (self.total - self.pending.len(), self.total)
    }

    /// Tries the next change; false if none is left, or the budget is spent.
    pub fn try_next(&mut self) -> bool {
        let next = if self.records < RECORDS_MAX { self.pending.pop_front() } else { None };
        match next {
            Some(change) if change.kind.is_moment() => self.try_moment(change),
            Some(change) => self.try_change(change),
            None => {
                let Some((change, _)) = self.worst_moment.take() else { return false };
                self.try_change(change);
            }
        }
        true
    }

    pub fn table(&self) -> Table {
        let untried = self.pending.iter().filter(|change| !change.kind.is_moment());
        Table::new(&self.own, &self.tried, untried.count())
    }

    fn try_change(&mut self, change: Change) {
        let failed = || Trial { obstacle: Some(Obstacle::Failure), ..Trial::new(change.clone()) };
        let mut trial = self.measure(&change).unwrap_or_else(|_| failed());
        trial.differences = difference::lasting(&self.own.seeds, &trial.seeds);
        if !trial.change.kind.is_moment() || !trial.differences.is_empty() {
            self.tried.push(trial);
        }
    }

    fn try_moment(&mut self, change: Change) {
        let first = self.repeats(&change).and_then(|repeats| self.end(&change, &repeats, 0));
        let Ok(Ended { counts: Counts { harms, .. }, .. }) = first else { return };
        let worst = self.worst_moment.as_ref().map_or(&self.own.seeds[0], |(_, worst)| worst);
        if difference::between(worst, &harms).first().is_some_and(|gravest| gravest.is_worse) {
            self.worst_moment = Some((change, harms));
        }
    }

    fn measure(&mut self, change: &Change) -> Result<Trial, String> {
        let repeats = self.repeats(change)?;
        let (trial, first) = (Trial::new(change.clone()), self.end(change, &repeats, 0)?);
        // A rival is a row even if it does the same.
        if !trial.is_rival() && !change.kind.is_moment() {
            if self.misses(&*repeats.begin(0)?)? {
                return Ok(Trial { obstacle: Some(Obstacle::OtherLeader), ..trial });
            }
            if difference::between(&self.own.seeds[0], &first.counts.harms).is_empty() {
                return Ok(trial);
            }
        }
        self.under_all_seeds(change, &repeats, first)
    }

    /// Whether a change has made another node the leader, so that a cut of the same node would be another fault.
    fn misses(&mut self, changed: &dyn Sim) -> Result<bool, String> {
        let leading = changed.info().leading;
        let Some(first) = self.faults.first().filter(|_| !leading.is_empty()) else {
            return Ok(false);
        };
        let mut own = self.run.fork();
        own.seek(changed.now())?;
        let leads = |sim: &dyn Sim, node: NodeId| {
            let node = sim.node(node);
            leading.contains(&(node.role, node.state))
        };
        let struck = first.struck(&*self.run);
        Ok(struck.into_iter().any(|node| leads(&*own, node) != leads(changed, node)))
    }

    /// The changed run, whose other seeds take over just before its first fault, or before the one that has moved.
    fn repeats<'a>(&mut self, change: &'a Change) -> Result<Repeats<'a>, String> {
        let faults = &self.faults;
        let ChangeKind::Moment(moment) = change.kind else {
            let mut sim = start(&change.scenario)?;
            sim.seek(faults.first().map_or(Time::ZERO, |fault| fault.from() - Duration(1)))?;
            self.records += u64::from(sim.position());
            return Ok(Repeats::after(&change.scenario, sim));
        };

        let mut sim = self.run.fork();
        sim.seek(faults.last().map_or(moment, |fault| fault.from().min(moment)) - Duration(1))?;
        sim.set_actions(change.scenario.setup.actions.clone())?;
        sim.seek(moment - Duration(1))?;
        Ok(Repeats::after(&change.scenario, sim))
    }

    /// `first` is the finished run with the scenario's own seed.
    fn under_all_seeds(
        &mut self,
        change: &Change,
        repeats: &Repeats,
        first: Ended,
    ) -> Result<Trial, String> {
        let (mut trial, mut first) = (Trial::new(change.clone()), Some(first));
        for index in 0..SEEDS {
            let ended = first.take().map_or_else(|| self.end(change, repeats, index), Ok)?;
            let mut harms = ended.counts.harms;
            match change.kind {
                // Without faults, this is the run as it is.
                ChangeKind::Moment(_) => {
                    let own = self.own.seeds[index].readings.iter();
                    harms.readings.extend(own.filter(|own| own.gravity == Gravity::Price).cloned());
                }
                _ => {
                    let healthy = self.without_faults(&*ended.sim, repeats.begin(index)?)?;
                    harms.add_price(&*healthy, change.kind.client_round_trip());
                    if index == 0 {
                        trial.healthy = Counts::at_end(&change.scenario, &*healthy).harms;
                    }
                }
            }
            trial.seeds.push(harms);
        }
        Ok(trial)
    }

    /// Runs one of the repeats of a change, at the cost of the budget.
    fn end(&mut self, change: &Change, repeats: &Repeats, index: usize) -> Result<Ended, String> {
        let ended = repeats.end(index);
        let records = ended.as_ref().map_or(RUN_RECORDS_MAX, |ended| ended.sim.position());
        self.records += u64::from(records.saturating_sub(repeats.shared_records()));

        let mut ended = ended?;
        if matches!(change.kind, ChangeKind::Rival { .. }) {
            rivals::translate(&mut ended.counts.harms, &self.own.seeds[0]);
        }
        Ok(ended)
    }

    fn without_faults(
        &mut self,
        ended: &dyn Sim,
        mut fork: Box<dyn Sim>,
    ) -> Result<Box<dyn Sim>, String> {
        let (faults, before) = (injected::injected(ended), fork.position());
        fork.set_actions(injected::actions_without(ended, &Vec::from_iter(&faults)))?;
        let result = fork.seek(ended.now());
        self.records += u64::from(fork.position().saturating_sub(before));
        result.map(|()| fork)
    }
}

fn start(scenario: &Scenario) -> Result<Box<dyn Sim>, String> {
    let mut sim = repeats::start(scenario)?;
    sim.limit(RUN_RECORDS_MAX);
    Ok(sim)
}
