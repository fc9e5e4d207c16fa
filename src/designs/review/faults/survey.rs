//! The baseline of a review: runs of the design without any fault. They show which promises are broken anyway, when
//! each part has work, how full it normally is, and what a run costs.

use std::ops::Range;
use std::sync::Arc;

use kernel::action::{Action, Timed};
use kernel::ids::{NodeId, Seed};
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::input::Input;
use language::model::{self, Arrivals, Block, Load, Model};
use pattern::architecture::{Architecture, Kind};
use pattern::statistics::{NodeStatus, Phase, Statistics};
use run::Sim;
use scenario::{Scenario, limits};
use serde::{Deserialize, Serialize};

use super::meter::{self, Meter};
use super::run::Run;
use super::toll::{self, WatchedSim};
use crate::trial::{self, Verdict};

/// How long a fault lasts, unless the options say otherwise.
pub const OUTAGE: Duration = Duration::secs(5);
/// How long a design runs before a fault.
pub(super) const WARM_UP: Time = Time(2_000_000);
/// When a review starts a job: soon after the faults of its blocks have begun.
const JOB_START: Time = Time(2_250_000);
/// How often a run is looked at.
pub(crate) const POLL: Duration = Duration::millis(500);
/// How long a run goes on after the repair while requests hang: a little more than the default timeout.
pub(super) const AFTERMATH: Duration = Duration::secs(32);
/// The longest deadline of a promise that runs wait for under load. Draining decides longer ones.
pub(super) const DEADLINE_MAX: Duration = Duration::secs(120);
/// The records after which the survey no longer waits for the first request of a part.
const PATIENCE: u32 = 5_000_000;

/// What a user can choose.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Options {
    /// The seeds under which each fault runs; by default up to five, fewer for a design that takes long.
    pub seeds: Option<Range<u64>>,
    /// How long a fault lasts; by default [`OUTAGE`].
    pub outage: Option<Duration>,
}

/// What a design does without faults. Times are in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Survey {
    pub(super) seeds: Range<u64>,
    /// Whether a fault may run under fewer than all seeds.
    pub(super) spares_seeds: bool,
    pub(crate) outage: u64,
    /// The blocks, then the edges.
    pub(crate) parts: Vec<Part>,
    /// The properties that were undecided at the end of a run.
    pub(super) undecided: Vec<usize>,
    /// The properties that some run has exercised.
    pub(crate) exercised: Vec<usize>,
    /// The records of a simulated second.
    pub(super) cost: u64,
    /// One run for each seed.
    pub(super) runs: Vec<Run>,
    pub(super) holds: Vec<Hold>,
}

/// A moment at which a node holds a lease, a lock, an event or the lead.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Hold {
    pub seed: u64,
    pub node: u16,
    pub at: u64,
}

/// A block or an edge without faults.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Part {
    /// When it first has work after the warm-up, or else during it; `None` if it never has any.
    pub onset: Option<u64>,
    /// The most work that it had at a time.
    pub backlog: u32,
    /// The longest queue of one node.
    pub queue: u64,
    /// Its requests or calls.
    pub requests: u64,
    /// The share of them that failed, in millionths.
    pub failure_share: u64,
    /// Its median latency.
    pub median: u64,
    /// Its highest latency.
    pub slowest: u64,
    /// The nodes that run after the warm-up, and whether each leads.
    pub running: Vec<(u16, bool)>,
}

impl Part {
    /// Whether these metrics of the same part show no more work than it has without faults.
    pub fn is_calm(&self, now: &Statistics) -> bool {
        backlog(now) <= self.backlog + 1
    }

    /// Takes in its metrics at the end of the run.
    fn finish(&mut self, end: &Statistics) {
        self.requests = end.requests;
        self.failure_share = meter::share(meter::failures(end), end.latency.count());
        self.median = end.latency.quantile(500).unwrap_or_default().0;
        self.slowest = end.latency.max().0;
        self.queue = end.queue.map_or(0, |level| level.max);
    }
}

/// What an action tells its node, if it is an input.
pub(crate) fn input_of(action: &Action, scenario: &Scenario) -> Option<Input> {
    let Action::Input(_, text) = action else { return None };
    language::input_of(scenario.pattern, text)
}

/// A design with its workload and nothing else. Of the scenario's actions, only single requests stay, and rates that
/// are set at the start.
pub fn workload(scenario: &Scenario) -> Scenario {
    let mut base = scenario.alone();
    base.setup.actions.retain(|timed| match input_of(&timed.action, scenario) {
        Some(Input::Request) => true,
        Some(Input::Rate(_)) => timed.at == Time::ZERO,
        _ => false,
    });
    base.setup.seed = Seed(0);
    base.notes.clear();
    base.goal = None;
    base
}

/// The [`workload`], with one run of each job that would not be due in time.
pub(super) fn with_jobs(scenario: &Scenario) -> Scenario {
    let mut base = workload(scenario);
    let Some(model) = language::model_of(scenario.pattern, &scenario.setup) else { return base };
    let jobs = model.loads.iter().map(|load| model.block(*load));
    for job in jobs.filter(|job| is_due_late(job, scenario)) {
        let action = Action::Input(job.node(0), "request".into());
        if base.setup.actions.iter().all(|timed| timed.action != action) {
            base.setup.actions.push(Timed { at: JOB_START, action });
        }
    }
    by_key(&mut base.setup.actions, |timed| timed.at.0);
    base
}

pub(super) fn is_due_late(block: &Block, scenario: &Scenario) -> bool {
    let model::Kind::Load(Load { is_job: true, arrivals: Arrivals::Every(period), .. }) =
        &block.kind
    else {
        return false;
    };
    *period > AFTERMATH && Time::ZERO + *period > scenario.until
}

/// How long each fault lasts.
pub(super) fn outage(options: &Options) -> Result<Duration, String> {
    let outage = options.outage.unwrap_or(OUTAGE);
    if outage == Duration::ZERO || outage > Duration::secs(600) {
        return Err("A fault must last longer than 0s, and at most 10min".into());
    }
    Ok(outage)
}

/// The blocks and edges of a scenario, and its model; the error says that it is not a design.
pub(super) fn design_of(scenario: &Scenario) -> Result<(Architecture, Arc<Model>), String> {
    let id = scenario.pattern.info.id;
    let model = language::model_of(scenario.pattern, &scenario.setup);
    scenario.architecture().zip(model).ok_or_else(|| {
        format!("A review needs a design, and this scenario has the pattern {id}; try a search")
    })
}

/// For each property, how long after a fault it can take to show a violation.
pub(super) fn deadlines(model: &Model) -> Vec<Duration> {
    model.promise_ids().map(|id| model.deadline(id).unwrap_or_default()).collect()
}

/// The longest of some deadlines that runs wait for.
pub(super) fn longest(deadlines: impl Iterator<Item = Duration>) -> Duration {
    deadlines.filter(|it| *it <= DEADLINE_MAX).max().unwrap_or_default()
}

/// The work that a part has begun or queued.
pub(super) fn backlog(part: &Statistics) -> u32 {
    part.gauges().in_flight + lag(part)
}

/// The events or writes that a part has to catch up with. A store's replica that is down never does, and nobody waits for it.
pub(super) fn lag(part: &Statistics) -> u32 {
    // Of the parts that lag, only a store has workers.
    let is_store = part.utilisation.is_some();
    let is_down = |node: &NodeStatus| matches!(node.phase, Phase::Stopped | Phase::Crashed);
    if is_store && part.nodes.iter().any(is_down) { 0 } else { part.gauges().lag }
}

/// Starts a run whose length only its time limits.
pub(super) fn start(scenario: &Scenario, seed: u64) -> Result<Box<dyn Sim>, String> {
    let mut sim = trial::start(scenario, Seed(seed))?;
    sim.limit(u32::MAX / 2);
    Ok(sim)
}

impl Survey {
    /// About how many records a run has taken.
    pub(crate) fn records_of(&self, run: &Run) -> u64 {
        self.cost * run.end / 1_000_000
    }

    /// Runs a design under one seed, and returns a survey that has yet to run the other seeds. It is cut short after
    /// `records_max` records.
    pub(super) fn begin(
        base: &Scenario,
        seed: u64,
        outage: Duration,
        records_max: u32,
    ) -> Result<Survey, String> {
        let (design, model) = design_of(base)?;
        let parts = vec![Part::default(); design.blocks.len() + design.edges.len()];
        let mut survey =
            Survey { seeds: seed..seed + 1, outage: outage.0, parts, ..Survey::default() };
        let after = outage + AFTERMATH.max(longest(deadlines(&model).into_iter()));
        let (mut sim, mut run) = (start(base, seed)?, Run { seed, ..Run::default() });
        let mut meter = Meter::new(&model, &[], &[], sim.statistics());
        let mut requests = vec![0; survey.parts.len()];
        loop {
            let before = sim.now();
            let is_cut_short = sim.seek(before + POLL).is_err() || sim.position() > records_max;
            run.observe(sim.as_ref(), &|_| true);
            let statistics = sim.statistics();
            for (index, (part, now)) in survey.parts.iter_mut().zip(&statistics).enumerate() {
                let has_work = std::mem::replace(&mut requests[index], now.requests) < now.requests;
                if has_work && part.onset.is_none_or(|it| it < WARM_UP.0) {
                    part.onset = Some(before.0);
                }
                part.backlog = part.backlog.max(backlog(now));
                if let Some(block) = design.blocks.get(index).filter(|_| before < WARM_UP) {
                    let nodes = block.nodes.clone().zip(&now.nodes);
                    let running = nodes.filter(|(_, it)| it.phase != Phase::Stopped);
                    part.running = running.map(|(id, it)| (id, it.leads)).collect();
                }
            }
            let onsets = || survey.parts.iter().map(|it| it.onset);
            let last = Time(onsets().flatten().max().unwrap_or_default()).max(WARM_UP);
            let waits = onsets().any(|it| it.is_none())
                && sim.now() < base.until
                && sim.position() < PATIENCE;
            meter.poll(sim.now(), statistics);
            if is_cut_short || !waits && sim.now() >= (last + after).min(limits::UNTIL) {
                break;
            }
        }

        survey.parts.iter_mut().zip(sim.statistics()).for_each(|(part, end)| part.finish(&end));
        (run.impacts, _) = meter.finish();
        survey.cost = u64::from(sim.position()) * 1_000_000 / sim.now().0.max(1);
        survey.add(base, sim.as_ref(), run);
        Ok(survey)
    }

    /// Runs the seeds after the first, for as long as that one, and counts what they do to data.
    pub(super) fn extend(
        &mut self,
        base: &Scenario,
        model: &Arc<Model>,
        seeds: Range<u64>,
    ) -> Result<(), String> {
        self.count_victims(base, model)?;

        for seed in seeds.clone().skip(1) {
            let (mut sim, mut run) = (start(base, seed)?, Run { seed, ..Run::default() });
            let mut meter = Meter::new(model, &[], &[], sim.statistics());
            while run.end < self.runs[0].end && sim.seek(Time(run.end) + POLL).is_ok() {
                run.observe(sim.as_ref(), &|_| true);
                meter.poll(sim.now(), sim.statistics());
            }
            (run.impacts, _) = meter.finish();
            self.add(base, sim.as_ref(), run);
            self.count_victims(base, model)?;
        }
        self.seeds = seeds;
        Ok(())
    }

    /// Repeats the latest run if it has damaged data. Few designs do without a fault, so the first pass notes no effects.
    fn count_victims(&mut self, base: &Scenario, model: &Arc<Model>) -> Result<(), String> {
        if let Some((run, earlier)) = self.runs.split_last_mut()
            && !run.broken.is_empty()
        {
            let watched =
                WatchedSim::new(start(base, run.seed)?, model, toll::uncounted(model, earlier));
            run.tolls = watched.tolls(run, &Scenario { until: Time(run.end), ..base.clone() })?;
        }
        Ok(())
    }

    fn add(&mut self, base: &Scenario, sim: &dyn Sim, mut run: Run) {
        let results = run.conclude(base, sim, &|_| true);
        let is_exercised =
            |property: &usize| Verdict::of(&results[*property]) != Verdict::NotExercised;
        self.exercised.extend((0..results.len()).filter(is_exercised));
        self.undecided.extend(&run.undecided);
        self.runs.push(run);
    }

    /// Whether a node leads after the warm-up.
    pub(crate) fn leads(&self, node: NodeId) -> bool {
        self.parts
            .iter()
            .any(|part| part.running.len() > 1 && part.running.contains(&(node.0, true)))
    }

    /// The names of the blocks that never get a request.
    pub(crate) fn idle<'a>(&self, design: &'a Architecture) -> Vec<&'a str> {
        let blocks = design.blocks.iter().zip(&self.parts);
        let idle = blocks.filter(|(block, part)| block.kind != Kind::Load && part.onset.is_none());
        idle.map(|(block, _)| block.name.as_str()).collect()
    }
}
