//! A trial: what it is asked, what it answers, and how its run is brought into a steady state.

use kernel::action::{Action, Timed};
use kernel::ids::{NodeId, Seed};
use kernel::order::by_key;
use kernel::time::{Duration, Time};
use language::keys::key_name;
use language::model::{Block, Kind, Model, Operation, Query, Request};
use language::quantity::Rate;
use run::Sim;
use scenario::Scenario;
use serde::{Deserialize, Serialize};

use super::demand::Profile;
use super::load::{Level, StreamKind, Workload, scale, set};
use super::outcomes::Share;
use super::{burst, outage, steady};
use crate::trial;

/// The steps in which open loads rise to their rates, so that cold caches are not overrun.
const RAMP_STEPS: u64 = 8;
/// The requests of a warm-up, at least and at most.
const WARM_UP_REQUESTS: (u64, u64) = (100, 10_000);
/// Its length, at least and at most.
const WARM_UP: (Duration, Duration) = (Duration::secs(1), Duration::secs(120));

/// What a trial is asked. Times are in microseconds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Order {
    pub(super) purpose: Purpose,
    pub(super) level: Level,
    pub(super) seed: u64,
    /// About how many records it measures.
    pub(super) records: u32,
    /// The nodes that are down.
    pub(super) down: Vec<u16>,
    /// For each block, the replicas that its autoscaler has arrived at; 0 if it has none.
    pub(super) replicas: Vec<u16>,
    /// The promises that do not count.
    pub(super) ignored: Vec<usize>,
    /// The failures of each scaled load while it is light; empty if they are not known yet.
    pub(super) usual_failures: Vec<Share>,
    /// How long the slowest requests and events take.
    pub(super) residence: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Purpose {
    /// A short run that stops when it is decided, and guesses the ceilings if it holds.
    Probe,
    /// A long run that stops when it is decided.
    Confirm,
    /// A short run to its end, for the plot.
    Sample,
    /// The same, and it measures the ceilings.
    Profile,
    /// The load rises to this level for so long, and falls back.
    Burst { peak: Level, length: u64 },
}

/// What a trial has found. Rates are in requests per 1,000 s, and times in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Measurement {
    /// Why the load does not hold, the most telling reason first.
    pub(super) symptoms: Vec<Symptom>,
    /// The promises that races have broken, which are not symptoms.
    pub(super) races: Vec<Symptom>,
    /// The promises that the run could not decide, or did not exercise.
    pub(super) unchecked: Vec<usize>,
    /// The caches whose misses were still getting fewer.
    pub(super) cold_caches: Vec<usize>,
    /// The requests that the scaled loads sent.
    pub(super) offered: u64,
    /// Those that succeeded, or were rejected by the design's own steps.
    pub(super) goodput: u64,
    pub(super) p99: Option<u64>,
    /// The failures of each scaled load.
    pub(super) failures: Vec<Share>,
    /// The most frequent reason for a failure, as an index of `Reason::ALL`.
    pub(super) main_error: Option<usize>,
    /// The highest p99 of any block.
    pub(super) residence: u64,
    pub(super) profile: Option<Profile>,
    /// When the run ended.
    pub(super) end: u64,
    /// The records of a simulated second.
    pub(super) record_rate: u64,
    /// The records that the trial took.
    pub(super) records: u64,
}

/// Why a load does not hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Symptom {
    /// The property with this index is broken.
    Promise(usize),
    /// The load with this block's index fails more often than a light one.
    Failures(usize),
    /// The backlog of the block or edge with this index among the metrics grows.
    Backlog(usize),
    /// Its workers or connections are never idle.
    Saturation(usize),
    /// The overload outlasts the burst.
    Stuck,
}

impl Measurement {
    pub fn holds(&self) -> bool {
        self.symptoms.is_empty()
    }
}

pub(super) fn perform(order: &Order, scenario: &Scenario) -> Result<Measurement, String> {
    let workload = Workload::of(scenario)?;
    let run = WarmRun::start(&workload, order)?;
    match order.purpose {
        Purpose::Burst { peak, length } => burst::measure(run, peak, Duration(length)),
        _ => steady::measure(run),
    }
}

/// A run that has reached its steady state.
pub(super) struct WarmRun<'a> {
    pub workload: &'a Workload,
    pub order: &'a Order,
    /// The design at the level of the order.
    pub scenario: Scenario,
    pub sim: Box<dyn Sim>,
    /// The end of the warm-up, if that had requests during a failover.
    pub failover_until: Option<Time>,
    /// The records of a simulated second.
    pub record_rate: u64,
}

impl<'a> WarmRun<'a> {
    fn start(workload: &'a Workload, order: &'a Order) -> Result<WarmRun<'a>, String> {
        let settled = Time::ZERO + outage::settling(&workload.model, &order.down);
        let ramp = warm_up(workload, order.level);
        let mut scenario = prepared(workload, order)?;
        scenario.setup.actions.extend(ramp_up(workload, order.level, settled, ramp));
        by_key(&mut scenario.setup.actions, |timed| timed.at.0);

        let mut sim = trial::start(&scenario, Seed(order.seed))?;
        sim.limit(u32::MAX / 2);
        sim.seek(settled + ramp)?;

        // The last part has the full load, and fills the workers with the slowest requests.
        let (before, rest) = (sim.position(), Duration((ramp.0 / 2).max(order.residence)));
        sim.seek(sim.now() + rest)?;
        let record_rate = scale((sim.position() - before).into(), 1_000_000, rest.0).max(1);

        let is_held_back = workload.streams.iter().all(|stream| stream.kind == StreamKind::Open);
        let failover_until = (!order.down.is_empty() && !is_held_back).then_some(sim.now());
        Ok(WarmRun { workload, order, scenario, sim, failover_until, record_rate })
    }

    /// The simulated time that so many records take.
    pub fn time_for(&self, records: u32) -> Duration {
        Duration(scale(records.into(), 1_000_000, self.record_rate))
    }
}

/// Adds actions to the future of a run.
pub(super) fn schedule(sim: &mut dyn Sim, added: Vec<Timed>) -> Result<(), String> {
    let mut actions = [sim.actions(), &added].concat();
    by_key(&mut actions, |timed| timed.at.0);
    sim.set_actions(actions)
}

pub(super) fn input(at: Time, node: NodeId, text: &str) -> Timed {
    Timed { at, action: Action::Input(node, text.into()) }
}

/// The actions that end all scaled loads.
pub(super) fn stops(workload: &Workload, at: Time) -> Vec<Timed> {
    workload.streams.iter().map(|stream| input(at, workload.node(stream), "stop")).collect()
}

/// The actions that set the open loads to a level, or with `None` to what the design declares.
pub(super) fn rates(workload: &Workload, level: Option<Level>, at: Time) -> Vec<Timed> {
    let open = workload.streams.iter().filter(|stream| stream.kind == StreamKind::Open);
    let actions = open.map(|stream| {
        let rate = level.map(|level| Rate(workload.amount(stream, level).min(Rate::MAX.0)));
        let text = rate.map_or("reset".into(), |rate| format!("rate {rate}"));
        input(at, workload.node(stream), &text)
    });
    actions.collect()
}

/// The design with the load, the replicas and the outage of an order.
fn prepared(workload: &Workload, order: &Order) -> Result<Scenario, String> {
    let mut scenario = workload.at(order.level)?;
    for (block, replicas) in workload.model.blocks.iter().zip(&order.replicas) {
        if *replicas > 0 {
            set(&mut scenario, block, key_name::REPLICAS, replicas.to_string())?;
        }
        if workload.model.can_start_warm(block) {
            scenario.setup.actions.extend(block.ids().map(|node| input(Time::ZERO, node, "warm")));
        }
        let is_hit = order.down.iter().any(|node| block.nodes.contains(node));
        if is_hit && block.supervision.restarts_killed {
            set(&mut scenario, block, key_name::SUPERVISED, "off".into())?;
        }
    }

    let kills = order.down.iter().map(|node| input(Time::ZERO, NodeId(*node), "kill"));
    scenario.setup.actions.extend(kills);
    Ok(scenario)
}

/// Whether a cache has entries that only a run can fill.
fn needs_filling(model: &Model, cache: &Block) -> bool {
    !model.can_start_warm(cache)
        || awaited(model).any(|request| {
            matches!(request.query, Query::Get) && cache.callers.contains(&request.edge)
        })
}

/// The requests that the steps of a design send and wait for.
pub(super) fn awaited(model: &Model) -> impl Iterator<Item = &Request> {
    model.blocks.iter().flat_map(|block| &block.operations).flat_map(Operation::awaited)
}

/// How long the load needs to fill the caches.
fn warm_up(workload: &Workload, level: Level) -> Duration {
    let Some(rate) = workload.load(level).rate else { return WARM_UP.0 * 2 };
    let keys = workload.streams.iter().map(|stream| workload.declared(stream).keys.count());
    let keys = u64::from(keys.max().unwrap_or(0));
    let entries = workload.model.blocks.iter().filter_map(|block| match &block.kind {
        Kind::Cache(cache) if needs_filling(&workload.model, block) => {
            Some(keys.min(cache.size as u64 * u64::from(block.node_count())))
        }
        _ => None,
    });

    // After four requests for each entry, 2 % of uniform keys are still missing.
    let requests = (4 * entries.max().unwrap_or(0)).clamp(WARM_UP_REQUESTS.0, WARM_UP_REQUESTS.1);
    Duration(scale(requests, 1_000_000_000, rate)).clamp(WARM_UP.0, WARM_UP.1)
}

/// Holds the open loads back until a time, and then raises them. Other loads have no rate that can be set.
fn ramp_up(workload: &Workload, level: Level, from: Time, length: Duration) -> Vec<Timed> {
    let mut actions = rates(workload, Some(Level(0)), Time::ZERO);
    for step in 1..=RAMP_STEPS {
        let at = from + Duration(length.0 * (step - 1) / RAMP_STEPS);
        let partial = (step < RAMP_STEPS).then(|| level.times(step, RAMP_STEPS));
        actions.extend(rates(workload, partial, at));
    }
    actions
}
