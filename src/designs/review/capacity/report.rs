//! What a search has found, as plain data. Rates are in requests per 1,000 s. The sentences are in `words`.

use kernel::ids::Names;
use kernel::time::Duration;
use language::assumptions::Aspects;
use language::model::Model;
use language::promises::PromiseId;

use super::demand::Demand;
use super::load::{Level, Load, Workload};
use super::order::{Measurement, Symptom};
use super::resource::ResourceKind;
use super::words;
use crate::faults::is_about_data;

/// The capacity of a design.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The load that the design declares.
    pub today: Load,
    /// Whether it has promises besides recovery.
    pub has_promises: bool,
    /// What the design only assumes. Unless that is nothing, the limits are not those of a real system.
    pub assumed: Aspects,
    /// The blocks whose service times or workers are placeholders. Any limit rests on them.
    pub placeholders: Vec<String>,
    /// Whether its runs begin with warm caches, whereas those of a review begin with empty ones.
    pub has_warm_caches: bool,
    /// The promises that break without any overload. The limits are those of the others.
    pub unrelated: Vec<Unrelated>,
    /// The limit with all nodes up; `None` until it is known.
    pub limit: Option<Limit>,
    /// The same with one replica down; `None` until it is known, and if no block has replicas.
    pub replica: Option<Degraded>,
    /// The same with one zone down.
    pub zone: Option<Degraded>,
    /// The recovery from a burst; `None` until it is known, and without a limit or an open load.
    pub burst: Option<Burst>,
    /// What the runs have changed in the design, and what they have not seen.
    pub remarks: Vec<Remark>,
    /// The number of runs so far.
    pub runs: u64,
    /// Their simulated records.
    pub records: u64,
    /// Why the search has ended without a result.
    pub error: Option<String>,
}

/// Up to which load a design holds in one condition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Limit {
    /// The highest load that has held; `None` if even the lightest has not.
    pub holds: Option<Load>,
    /// The lowest that has not; `None` if the limit was not reached.
    pub breaks: Option<Load>,
    /// What goes wrong there.
    pub breach: Option<Breach>,
    /// The requests that succeed at the highest load that holds.
    pub goodput: Option<u64>,
    /// The resource that sets the limit, if one does.
    pub bottleneck: Option<Resource>,
    /// The one that is saturated next.
    pub next: Option<Resource>,
    /// Goodput and p99, by rising load.
    pub curve: Vec<Point>,
}

/// What goes wrong beyond a limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Breach {
    /// A promise breaks.
    Promise {
        /// Its id: `promise-1`.
        property: &'static str,
        /// Its sentence.
        name: String,
    },
    /// The requests of this load, whose failures no promise bounds, fail more often than under a light load.
    Failures(String),
    /// The backlog of this block or edge grows.
    Backlog(String),
    /// The workers or connections of this block or edge are never idle.
    Saturation(String),
}

/// Something that a design has a limited amount of.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Resource {
    /// Its kind.
    pub kind: ResourceKind,
    /// It in words: `the connections of links`.
    pub name: String,
    /// The index of the block to mark in a diagram.
    pub block: usize,
    /// The rate of all loads at which it is saturated, by the utilisation law.
    pub ceiling: u64,
    /// How much of that the limit is, in percent.
    pub utilisation: u64,
}

/// A run at one load.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Point {
    /// The load.
    pub load: Load,
    /// The requests that succeed.
    pub goodput: u64,
    /// The p99 of the requests that have ended or are overdue, of all scaled loads together.
    pub p99: Option<Duration>,
}

/// The capacity with one of several replicas or zones down. They are named as in actions: `api0`, `zone eu-a`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Degraded {
    /// The one that lowers the limit most, unless none lowers it by more than 5 %.
    pub worst: Option<(String, Limit)>,
    /// A load that has held with each of the `survived` down.
    pub at_least: Option<Load>,
    /// Those without which some load holds.
    pub survived: Vec<String>,
    /// Those without which not even the `lightest` does.
    pub fatal: Vec<String>,
    /// Those that the budget left out.
    pub untried: Vec<String>,
    /// The lowest load that was tried.
    pub lightest: Load,
}

/// Below which load a design recovers from a burst.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Burst {
    /// The load during the burst.
    pub peak: Load,
    /// How long the burst lasts.
    pub length: Duration,
    /// The time for recovery, if the design promises one.
    pub allowance: Option<Duration>,
    /// The highest load before and after the burst at which it has recovered.
    pub recovers: Option<Load>,
    /// The lowest at which it has not.
    pub stuck: Option<Load>,
}

/// A promise that breaks although nothing is overloaded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unrelated {
    /// Its id: `promise-1`.
    pub property: &'static str,
    /// Its sentence.
    pub name: String,
    /// The lowest load at which it was seen to break.
    pub load: Load,
    /// Whether it is about data, so that a single unlucky request breaks it, at any load.
    pub is_about_data: bool,
}

/// Something to know about the runs. It is displayed as a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Remark {
    /// This load has a ramp or a day, and was held at its peak.
    Peak(String),
    /// This load has bursts, which its rate does not include.
    Bursts(String),
    /// This service has an autoscaler, and so many replicas at the limit.
    Scaled(String, u16),
    /// The run at the limit ended before the jobs or bursts of this load had their effect.
    Unseen(String),
    /// This cache was still filling in the run at the limit.
    Cold(String),
    /// No promise bounds the latency of a load.
    AnyLatency,
    /// The runs with an outage leave out the failover.
    AfterFailover,
    /// The run at the limit did not exercise or decide this promise.
    Unchecked(String),
}

impl Report {
    /// Whether its limits rest on guesses.
    pub fn has_guesses(&self) -> bool {
        !self.assumed.is_empty()
    }

    /// Whether all promises hold at today's load; `None` until that is known.
    pub fn holds_today(&self) -> Option<bool> {
        let holds = self.limit.as_ref()?.holds;
        Some(
            self.unrelated.is_empty()
                && holds.is_some_and(|load| load.amount() >= self.today.amount()),
        )
    }
}

impl Unrelated {
    pub(super) fn of(workload: &Workload, id: PromiseId, level: Level) -> Option<Unrelated> {
        let promise = workload.model.promise(id)?;
        Some(Unrelated {
            property: workload.property(id),
            name: promise.sentence.clone(),
            load: workload.load(level),
            is_about_data: is_about_data(Some(&promise.claim)),
        })
    }
}

impl Breach {
    pub(super) fn of(workload: &Workload, symptom: Symptom) -> Option<Breach> {
        let model = &workload.model;
        let edges = model.declared_edges().map(|edge| {
            format!("{} -> {}", model.block(edge.from).name, model.block(edge.to).name)
        });
        let mut parts = model.declared_blocks().map(|block| block.name.clone()).chain(edges);
        Some(match symptom {
            Symptom::Promise(index) => {
                let property = workload.property(PromiseId(index));
                Breach::Promise {
                    property,
                    name: model.promise(PromiseId(index))?.sentence.clone(),
                }
            }
            Symptom::Failures(load) => Breach::Failures(parts.nth(load)?),
            Symptom::Backlog(part) => Breach::Backlog(parts.nth(part)?),
            Symptom::Saturation(part) => Breach::Saturation(parts.nth(part)?),
            Symptom::Stuck => return None,
        })
    }
}

impl Resource {
    pub(super) fn of(model: &Model, names: &Names, demand: &Demand, utilisation: u64) -> Resource {
        let resource = demand.resource;
        let broker = resource.broker(model).filter(|_| resource.kind == ResourceKind::Partition);
        Resource {
            kind: resource.kind,
            name: words::resource(model, names, demand),
            block: broker.unwrap_or(resource.block).into(),
            ceiling: demand.ceiling,
            utilisation,
        }
    }
}

impl Point {
    pub(super) fn of(load: Load, run: &Measurement) -> Point {
        Point { load, goodput: run.goodput, p99: run.p99.map(Duration) }
    }
}
