//! What the election guarantees: leases do not overlap, one result of each job is stored, and workers never return to
//! an old term. Two instances can still believe they lead, and run the same job.
//!
//! Instances compete for one database row, which holds a lease and a term. After the list of properties come the checks
//! of the election and the jobs, those of the partitions that the leader assigns to workers, and last the accessors.

use super::protocol::{Duty, Job, JobResult, Leader, NO_TERM, Term, Worker};
use super::{Cluster, DbLockElection, Instance, Kind, Leading, Message, Node, THE_DATABASE};
use crate::shared::lock::{Holders, is_silent, serves_those_it_hears};
use common::lease::Lease;
use kernel::prose::exact_duration;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// What the checks remember of the run. A `RecordId` is the earlier event that a violation points to.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    leaders: Holders,
    /// The last lease that was granted or renewed.
    lease: Option<(Lease<NodeId>, RecordId)>,
    results_checked: usize,
    /// Whose result of each job was stored.
    stored: VecMap<Job, (NodeId, RecordId)>,
    /// The job that each instance was running after its last event.
    running: VecMap<NodeId, Option<Job>>,
    /// Who has started each job.
    started: VecMap<Job, (NodeId, RecordId)>,
    /// The highest term whose assignment each worker has followed.
    followed: VecMap<NodeId, (Term, RecordId)>,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &DbLockElection, cluster: &Cluster, id: NodeId) {
        self.leaders.update(cluster, id, leader_term(cluster, id).is_some());
    }
}

properties! {
    pub(super) const PROPERTIES: [Property<DbLockElection>];

    /// Mutual exclusion: the row gets a new owner only after the previous lease has expired
    "leases-disjoint" from "Gray and Cheriton 1989, section 2": always(leases_disjoint)
        .only_if("only with several instances", |params| params.instances > 1)
        .exercised_when(is_contended).until_then("no instance has asked for the row of another");

    /// A leader whose renewal or result changes no row steps down
    "steps-down" from "PostgreSQL, UPDATE: outputs": always(steps_down)
        .exercised_when(|_, _, cluster, id| is_denied(cluster, id)).until_then("no leader has lost its lease");

    /// At most one result of each job is stored
    "job-once" from "Kleppmann 2016, How to do distributed locking": always(stored_once)
        .exercised_when(has_stored).until_then("no result has been stored");

    /// An instance owns the row and leads
    "leader-found" from "Gray and Cheriton 1989, section 2":
        eventually(unmet: vacant, sentence: no_leader, within: elected_within, backlog: overhang)
        .exercised_when(|_, audit, _, _| !audit.leaders.is_empty()).until_then("no instance has led")
        .assumes(|params, network| network.outlasts("lease", params.lease, 1))
        .also_under_faults_if(is_served);

    /// At most one instance believes it is the leader
    "one-leader" from "Kleppmann 2016, How to do distributed locking": always(one_leader)
        .only_if("only with several instances", |params| params.instances > 1)
        .exercised_when(is_contended).until_then("no instance has asked for the row of another"),
        limitation "losing the row does not stop a leader, so the database has to reject its results",
        until one_leader;

    /// No job is run twice
    "job-runs-once" from "Kleppmann 2016, How to do distributed locking": always(runs_once)
        .exercised_when(|_, audit, _, _| !audit.started.is_empty()).until_then("no job has run"),
        limitation "the database can reject the result of a job, but cannot stop or undo its work, so jobs \
                    have to be idempotent";

    /// Results keep being stored while jobs are due
    "jobs-finish" from "Gray and Cheriton 1989, section 2":
        each(outstanding: due, sentence: no_result, within: finished_within, backlog: overhang)
        .exercised_when(has_stored).until_then("no result has been stored")
        .assumes(keeps_its_lease)
        .also_under_faults_if(is_served);

    /// A worker never returns to the assignment of an earlier term
    "assignments-fenced" from "Kleppmann 2016, How to do distributed locking": always(assignments_fenced)
        .only_if("only with workers", |params| params.workers > 0)
        .exercised_when(is_assigned).until_then("no partition has been assigned");

    /// Every partition ends up with exactly one worker
    "partitions-assigned" from "Gray and Cheriton 1989, section 2":
        eventually(unmet: misassigned, sentence: describe_ownership, within: assigned_within, backlog: overhang)
        .only_if("only with workers", |params| params.workers > 0)
        .exercised_when(is_assigned).until_then("no partition has been assigned")
        .assumes(keeps_its_lease)
        .also_under_faults_if(can_assign);

    /// No partition is processed by two workers at once
    "one-worker" from "Kleppmann 2016, How to do distributed locking": always(one_worker)
        .only_if("only with several workers", |params| params.workers > 1)
        .exercised_when(is_assigned).until_then("no partition has been assigned"),
        limitation "a worker keeps its partitions until a new assignment reaches it, so whatever it writes to \
                    has to check the term too",
        until one_worker;
}

// The election and the jobs.

/// Fails if the row changes owner while the previous lease has time left by the database's clock.
fn leases_disjoint(
    _: &DbLockElection,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some(row) = cluster.disk(id).row else { return Ok(()) };
    if audit.lease.is_some_and(|(last, _)| last == row) {
        return Ok(());
    }
    let Some((last, record)) = audit.lease.replace((row, cluster.record)) else { return Ok(()) };
    match last.left(cluster.clock(id)) {
        Some(left) if last.holder != row.holder => {
            let (owner, last) = (cluster.name(row.holder), cluster.name(last.holder));
            let left = exact_duration(left);
            let reason = format!("{owner} got the row {left} before the lease of {last} expires");
            cluster.violation_since(reason, Some(record))
        }
        _ => Ok(()),
    }
}

fn is_contended(_: &DbLockElection, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    let disk = cluster.disk(id);
    let sender = cluster.message().map(|(from, _)| from);
    cluster.received(Kind::Insert) && (disk.term > 1 || disk.row.map(|row| row.holder) != sender)
}

fn steps_down(_: &DbLockElection, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    match leader_term(cluster, id) {
        Some(term) if is_denied(cluster, id) => cluster.violation(format!(
            "{} is still leader, although it was told that term {term} is over",
            cluster.name(id)
        )),
        _ => Ok(()),
    }
}

/// Whether an instance has just heard that a statement of its last term as the leader has changed no row.
fn is_denied(cluster: &Cluster, id: NodeId) -> bool {
    let Some((_, &Message::NoRow(term))) = cluster.message() else { return false };
    term != NO_TERM && instance(cluster, id).is_some_and(|instance| instance.term == term)
}

fn stored_once(_: &DbLockElection, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    if id != THE_DATABASE {
        return Ok(());
    }
    let results = &cluster.disk(id).results;
    let checked = std::mem::replace(&mut audit.results_checked, results.len());
    for &JobResult { job, by, .. } in results.iter().skip(checked) {
        if let Some((first, record)) = audit.stored.insert(job, (by, cluster.record)) {
            let (name, first, by) = (cluster.name(id), cluster.name(first), cluster.name(by));
            let reason =
                format!("{name} has stored two results of job {job}, from {first} and from {by}");
            return cluster.violation_since(reason, Some(record));
        }
    }
    Ok(())
}

fn has_stored(_: &DbLockElection, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    !cluster.disk(id).results.is_empty()
}

fn one_leader(_: &DbLockElection, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    audit.leaders.at_most_one(cluster, id, "believe they are the leader")
}

fn runs_once(_: &DbLockElection, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let running = running_job(cluster, id);
    let before = audit.running.insert(id, running).flatten();
    let Some(job) = running.filter(|job| Some(*job) != before) else { return Ok(()) };
    let Some((first, record)) = audit.started.insert(job, (id, cluster.record)) else {
        return Ok(());
    };

    let name = cluster.name(id);
    let reason = if first == id {
        format!("{name} runs job {job} twice")
    } else if running_job(cluster, first) == Some(job) {
        format!("{name} and {} both run job {job}", cluster.name(first))
    } else {
        format!("job {job} runs twice: {name} starts it after {} did", cluster.name(first))
    };
    cluster.violation_since(reason, Some(record))
}

/// `Some` while no instance leads with a valid lease. One that only believes it is the leader does not count.
fn vacant(_: &DbLockElection, _: &Audit, cluster: &Cluster) -> Option<()> {
    let owner_term = valid_lease(cluster).and_then(|lease| leader_term(cluster, lease.holder));
    (owner_term != Some(cluster.disk(THE_DATABASE).term)).then_some(())
}

fn no_leader(_: &DbLockElection, cluster: &Cluster, (): ()) -> String {
    format!("no instance leads with a valid lease from {}", cluster.name(THE_DATABASE))
}

/// The last lease has to expire, and then one whose grant was lost. A replaced leader needs one statement to find
/// out, and another to ask again.
fn elected_within(params: &DbLockElection) -> Duration {
    params.lease * 2 + params.renew * 2 + secs(1)
}

/// How much longer the lease lasts because the database's clock was set back.
fn overhang(params: &DbLockElection, cluster: &Cluster) -> Duration {
    let row = cluster.disk(THE_DATABASE).row;
    row.map_or(Duration::ZERO, |row| row.overhang(cluster.clock(THE_DATABASE), params.lease))
}

fn is_served(params: &DbLockElection, _: &Audit, cluster: &Cluster) -> bool {
    // The database and the instances have the first ids. Workers do not use the database.
    serves_those_it_hears(cluster, THE_DATABASE, 1 + params.instances)
}

/// The job of the last result, if a later one is due by the clocks of all instances that could run it.
fn due(params: &DbLockElection, _: &Audit, cluster: &Cluster) -> Option<Job> {
    let last = cluster.disk(THE_DATABASE).results.last().map_or(0, |result| result.job);
    let heard = params.instance_ids().filter(|id| !is_silent(cluster, *id, THE_DATABASE));
    let now = heard.map(|id| cluster.clock(id)).min().unwrap_or(cluster.now);
    let current_job = now.0 / params.job_every.0;
    (current_job > last.into()).then_some(last)
}

fn no_result(_: &DbLockElection, cluster: &Cluster, _: Job) -> String {
    format!("a job is due, and {} stores no result", cluster.name(THE_DATABASE))
}

/// A leader that is still busy when a job is due waits for the next one.
fn finished_within(params: &DbLockElection) -> Duration {
    elected_within(params) + params.job_time * 2 + params.job_every + params.renew
}

/// Assumes that a leader keeps its lease for as long as a job takes.
fn keeps_its_lease(params: &DbLockElection, network: Network) -> Result<(), String> {
    longer("lease", params.lease, "renew plus a round trip", params.renew + network.round_trip())?;
    if network.settings().loss.0 == 0 {
        return Ok(());
    }
    longer("lease", params.lease, "job_time", params.job_time)
        .map_err(|short| format!("renewals get lost, and {short}"))
}

// Partition assignment.

fn assignments_fenced(
    _: &DbLockElection,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some(Leader { id: from, term }) = followed(cluster, id) else { return Ok(()) };
    let (highest, since) = *audit.followed.get_or_insert_with(id, || (term, cluster.record));
    if term > highest {
        audit.followed.insert(id, (term, cluster.record));
    }
    if term >= highest {
        return Ok(());
    }
    let (name, from) = (cluster.name(id), cluster.name(from));
    let reason = format!(
        "{name} has accepted an assignment of term {term} from {from} after one of term {highest}"
    );
    cluster.violation_since(reason, Some(since))
}

fn is_assigned(_: &DbLockElection, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    followed(cluster, id).is_some()
}

/// A partition, and the workers that believe it is theirs.
pub(super) struct Ownership {
    pub(super) partition: u16,
    pub(super) owners: Vec<NodeId>,
}

pub(super) fn ownerships(
    params: &DbLockElection,
    cluster: &Cluster,
) -> impl Iterator<Item = Ownership> {
    (0..params.partitions).map(|partition| {
        let owns = |id: &NodeId| {
            worker(cluster, *id).is_some_and(|worker| worker.partitions.contains(partition))
        };
        Ownership { partition, owners: collect(workers(params).filter(owns)) }
    })
}

fn misassigned(params: &DbLockElection, _: &Audit, cluster: &Cluster) -> Option<Ownership> {
    ownerships(params, cluster).find(|ownership| ownership.owners.len() != 1)
}

fn one_worker(params: &DbLockElection, _: &mut Audit, cluster: &Cluster, _: NodeId) -> Verdict {
    let shared = ownerships(params, cluster).find(|ownership| ownership.owners.len() > 1);
    cluster.violation_if(shared, |shared| describe_ownership(params, cluster, shared))
}

pub(super) fn describe_ownership(
    params: &DbLockElection,
    cluster: &Cluster,
    wrong: Ownership,
) -> String {
    let Ownership { partition, owners } = wrong;
    if let [a, b, ..] = owners[..] {
        let (a, b) = (cluster.name(a), cluster.name(b));
        return format!("{a} and {b} both process partition {partition}");
    }
    workers(params).for_each(|id| cluster.blame(id));
    format!("no worker processes partition {partition}")
}

/// A new leader waits a lease for a failed worker, and assigns its partitions with the next renewal.
fn assigned_within(params: &DbLockElection) -> Duration {
    elected_within(params) + params.lease + params.renew
}

/// Whether the only faults are crashes, and they have spared the database, an instance and a worker.
fn can_assign(params: &DbLockElection, _: &Audit, cluster: &Cluster) -> bool {
    let is_up = |id| cluster.node(id).is_some();
    cluster.has_only_crashes()
        && is_up(THE_DATABASE)
        && params.instance_ids().any(is_up)
        && workers(params).any(is_up)
}

// The state of the nodes, for the checks and the figure.

pub(super) fn valid_lease(cluster: &Cluster) -> Option<Lease<NodeId>> {
    cluster.disk(THE_DATABASE).row.filter(|row| !row.is_over(cluster.clock(THE_DATABASE)))
}

fn instance<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Instance> {
    let Node::Instance(instance) = cluster.node(id)? else { return None };
    Some(instance)
}

/// The term of an instance that believes it is the leader.
pub(super) fn leader_term(cluster: &Cluster, id: NodeId) -> Option<Term> {
    let instance = instance(cluster, id)?;
    (instance.state == Leading::Leader).then_some(instance.term)
}

pub(super) fn running_job(cluster: &Cluster, id: NodeId) -> Option<Job> {
    Some(instance(cluster, id)?.running?.job)
}

pub(super) fn worker<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Worker> {
    let Duty::Worker(worker) = &instance(cluster, id)?.duty else { return None };
    Some(worker)
}

/// The workers, which are the last nodes.
pub(super) fn workers(params: &DbLockElection) -> impl Iterator<Item = NodeId> + use<> {
    (params.instances + 1..=params.instances + params.workers).map(NodeId)
}

/// The leader whose assignment a worker follows.
pub(super) fn followed(cluster: &Cluster, id: NodeId) -> Option<Leader> {
    worker(cluster, id)?.leader
}
