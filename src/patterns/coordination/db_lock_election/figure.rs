//! The figure: a timeline of the row's leases, of the instances that believe they lead, and of the jobs' results.
//! With workers, a grid shows who processes each partition. In a label, `|` separates a long and a short form.

use super::properties::{
    Ownership, describe_ownership, followed, leader_term, ownerships, running_job, valid_lease,
    worker, workers,
};
use super::protocol::{Job, Leader};
use super::{Cluster, DbLockElection, Message, THE_DATABASE};
use common::steps::stopped;
use common::tenure::{self, Tenures, Terms};
use kernel::vec_map::VecMap;
use pattern::figure::grid::{Cell, Column, Grid, Row};
use pattern::figure::timeline::{Lane, LaneId};
use pattern::figure::{Chip, Content, Figure, Fill, Hue, Illustrator, Step};
use pattern::prelude::*;

const TERMS: Terms = Terms { grant: "lease", holders: "leaders", first_client: 1 };
const TITLE: &str = "The leader row and the jobs";
const RESULTS_LANE: LaneId = LaneId(THE_DATABASE, 1);
/// How many earlier results are searched for one of the same job.
const RECENT_RESULTS: usize = 16;

#[derive(Clone, Default)]
pub(super) struct LeaderRow {
    tenures: Tenures,
    /// When the lease is due to end, in true time.
    expiry: Option<Time>,
    /// The last job that each instance has started.
    jobs: VecMap<NodeId, Job>,
    results_seen: usize,
    /// The caption, if something has gone wrong with the last job.
    incident: Option<String>,
}

impl Illustrator<DbLockElection> for LeaderRow {
    fn observe(&mut self, params: &DbLockElection, cluster: &Cluster, step: &Step<DbLockElection>) {
        self.observe_lease(cluster);
        // The ids are in this order: the database, the instances, the workers. Workers have no lane.
        if step.node == THE_DATABASE {
            self.observe_result(cluster, step);
        } else if step.node.0 <= params.instances {
            self.observe_leadership(cluster, step);
            self.observe_job(cluster, step.node);
        }
    }

    fn figure(&self, params: &DbLockElection, cluster: &Cluster) -> Figure {
        let owner = valid_lease(cluster).map(|lease| lease.holder);
        let caption = shared_partition(params, cluster)
            .or_else(|| workers(params).find_map(|id| worker_trouble(params, cluster, id)))
            .or_else(|| self.incident.clone())
            .unwrap_or_else(|| {
                tenure::sentence(&self.tenures, cluster, (THE_DATABASE, owner), "lease")
            });

        let nodes = [THE_DATABASE].into_iter().chain(params.instance_ids());
        let mut lanes = collect(nodes.map(|id| Lane::new(id, cluster.name(id))));
        lanes.push(Lane::new(RESULTS_LANE, "results"));
        let timeline = self.tenures.timeline.show(lanes, params.lease * 2);
        if params.workers == 0 {
            return Figure::new(TITLE, timeline, caption);
        }
        Figure::new("Partitions, and who assigned them", grid(params, cluster), caption)
            .and(TITLE, timeline)
    }
}

impl LeaderRow {
    fn observe_lease(&mut self, cluster: &Cluster) {
        let lease = valid_lease(cluster);
        let holder = lease.map(|lease| (lease.holder, cluster.name(lease.holder)));
        let expiry = lease.map(|lease| cluster.when(THE_DATABASE, lease.until));
        let old_expiry = std::mem::replace(&mut self.expiry, expiry);

        // The database has no timer, so the end of a lease is noticed at the next event of any node, and backdated.
        let here = match old_expiry {
            Some(ended) if lease.is_none() => (THE_DATABASE, ended.min(cluster.now)),
            _ => (THE_DATABASE, cluster.now),
        };
        let replaced = self.tenures.grant(TERMS, here, holder, expiry);
        if holder.is_some() && replaced.is_some() && old_expiry > Some(cluster.now) {
            self.tenures.mark(here, "taken before expiry|taken early", Hue::Violation);
        }
    }

    fn observe_result(&mut self, cluster: &Cluster, step: &Step<DbLockElection>) {
        let Some((by, &Message::Result(term, job))) = step.received() else { return };
        let name = cluster.name(by);
        let results = &cluster.disk(THE_DATABASE).results;
        let is_new = std::mem::replace(&mut self.results_seen, results.len()) != results.len();
        let is_rejected = step.sent().any(|(_, response)| matches!(response, Message::NoRow(_)));
        let mut earlier = results.iter().rev().skip(1).take(RECENT_RESULTS);

        let (text, hue) = if is_rejected {
            self.incident = Some(format!(
                "The database rejected the result of {name}, because term {term} is over"
            ));
            (format!("term {term} rejected|rejected"), Hue::Bad)
        } else if !is_new {
            return;
        } else if earlier.any(|result| result.job == job) {
            self.incident =
                Some(format!("The database stored a second result of job {job}, from {name}"));
            (format!("job {job} stored twice|stored twice"), Hue::Violation)
        } else {
            (format!("job {job} stored|job {job}"), hue_of(by))
        };
        let chip = Chip::new(text, hue, Fill::Solid);
        self.tenures.timeline.arrow((by.into(), step.sent_at), (RESULTS_LANE, cluster.now), chip);
    }

    fn observe_leadership(&mut self, cluster: &Cluster, step: &Step<DbLockElection>) {
        let here = (step.node, cluster.now);
        let term = leader_term(cluster, step.node);
        let text = term.map(|term| format!("leader, term {term}|term {term}"));
        self.tenures.believe(TERMS, here, text, None);
        // It still leads, although the database has just said that its statement changed no row.
        if matches!(step.received(), Some((_, &Message::NoRow(denied))) if Some(denied) == term) {
            self.tenures.mark(here, "ignores 0 rows", Hue::Violation);
        }
    }

    /// Marks the start of a job.
    fn observe_job(&mut self, cluster: &Cluster, id: NodeId) {
        let Some(job) = running_job(cluster, id) else { return };
        if self.jobs.insert(id, job) == Some(job) {
            return;
        }
        let here = (id, cluster.now);
        let rival = self.jobs.iter().find(|(other, started)| *other != id && *started == job);
        if let Some(&(rival, _)) = rival {
            let (rival, name) = (cluster.name(rival), cluster.name(id));
            self.incident =
                Some(format!("Job {job} runs twice: {rival} and {name} both started it"));
            self.tenures.mark(here, &format!("job {job} runs twice|runs twice"), Hue::Violation);
        } else {
            self.incident = None;
            self.tenures.mark(here, &format!("starts job {job}|job {job}"), Hue::Quiet);
        }
    }
}

fn hue_of(instance: NodeId) -> Hue {
    TERMS.chip(instance, "").hue
}

/// A row for each worker and a column for each partition. A partition without exactly one worker is outlined.
fn grid(params: &DbLockElection, cluster: &Cluster) -> Content {
    let column = |partition: u16| Column::new(partition.into(), format_args!("p{partition}"));
    let mut grid = Grid {
        columns: collect((0..params.partitions).map(column)),
        letters: 2,
        rows: collect(workers(params).map(|id| worker_row(params, cluster, id))),
        ..Grid::default()
    };
    for Ownership { partition, owners } in ownerships(params, cluster) {
        let (text, hue) = match owners.len() {
            0 => ("no worker|none", Hue::Bad),
            1 => continue,
            _ => ("processed twice|twice", Hue::Violation),
        };
        let rows =
            workers(params).enumerate().filter(|(_, id)| owners.is_empty() || owners.contains(id));
        grid.outline(partition.into(), collect(rows.map(|(row, _)| row)), text, hue);
    }
    Content::Grid(grid)
}

/// Each partition of the worker shows the leader that has assigned it.
fn worker_row(params: &DbLockElection, cluster: &Cluster, id: NodeId) -> Row {
    let worker = worker(cluster, id);
    let cell = |partition| {
        let leader = worker?.leader?.id;
        let owns = worker?.partitions.contains(partition);
        owns.then(|| Cell::new(cluster.name(leader), hue_of(leader), Fill::Light))
    };
    let status = followed(cluster, id).map(|Leader { term, .. }| {
        if term < cluster.disk(id).highest_term {
            (format!("stale term {term}|stale"), Hue::Violation)
        } else {
            (format!("term {term}"), Hue::Quiet)
        }
    });
    let rejected = worker.and_then(|worker| worker.rejected);
    let note =
        rejected.map(|leader| (format!("term {} rejected|rejected", leader.term), Hue::Good));
    let cells = collect((0..params.partitions).map(cell));
    Row { status, note, ..Row::of(id, cluster.name(id), cells) }
}

/// The caption if two workers process the same partition.
fn shared_partition(params: &DbLockElection, cluster: &Cluster) -> Option<String> {
    let shared = ownerships(params, cluster).find(|ownership| ownership.owners.len() > 1)?;
    let first = followed(cluster, shared.owners[0])?.id;
    let second = followed(cluster, shared.owners[1])?.id;
    let shared = describe_ownership(params, cluster, shared);
    if first == second {
        return Some(format!("{shared}: one of them has not received the new assignment"));
    }
    let (first, second) = (cluster.name(first), cluster.name(second));
    Some(format!("{shared}: {first} assigned it to one, and {second} to the other"))
}

/// The caption if a worker rejects a replaced leader, or is about to lose its partitions.
fn worker_trouble(params: &DbLockElection, cluster: &Cluster, id: NodeId) -> Option<String> {
    let name = cluster.name(id);
    let worker = worker(cluster, id);
    if let Some(Leader { id: from, term }) = worker.and_then(|worker| worker.rejected)
        && leader_term(cluster, from) == Some(term)
    {
        let from = cluster.name(from);
        return Some(format!(
            "{from} still believes it is the leader, but {name} rejects its term {term}"
        ));
    }

    let owner = cluster.disk(THE_DATABASE).row.map(|row| row.holder);
    let unreachable =
        owner.filter(|to| cluster.is_cut(id, *to) && cluster.are_connected(*to, THE_DATABASE));
    let reason = match stopped(cluster, id) {
        Some(state) => state.into(),
        None => format!("cannot reach {}", cluster.name(unreachable?)),
    };
    let has_partitions = match worker {
        Some(worker) => worker.partitions.count() > 0,
        // A worker that is down has forgotten its partitions, which have no owner until they move.
        None => ownerships(params, cluster).any(|ownership| ownership.owners.is_empty()),
    };
    let outcome = "its partitions will move after a lease without heartbeats";
    has_partitions.then(|| format!("{name} {reason}, so {outcome}"))
}
