//! What three-phase commit guarantees. All processes decide alike if only crashed ones are presumed to have crashed
//! (`agreement`); otherwise they may not (`atomicity`).
//!
//! A safety check (`always`) runs after an event at node `id`, and the [`Audit`] is its memory of earlier events. A
//! liveness property (`each`, `eventually`) must be met by a deadline, which is `within` plus `backlog`.

use super::protocol::Transaction;
use super::{Cluster, THE_COORDINATOR, ThreePhaseCommit, Timer};
use common::allowance::fails_over;
use common::quorum::NodeSet;
use common::transaction::Tid;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const ONE_DECISION: &str = "no two processes have decided on a transaction";

/// After this many timeouts a process counts as blocked. With the termination protocol, it leads after the first.
const BLOCKED_AFTER: u32 = 10;

properties! {
    pub(super) const PROPERTIES: [Property<ThreePhaseCommit>];

    /// Agreement (AC1): processes decide alike, unless a timeout mistakes a running one for crashed
    "agreement" from "Bernstein, Hadzilacos and Goodman 1987, section 7.5: AC1": always(agreement)
        .exercised_when(is_second_decision).until_then(ONE_DECISION);

    /// Non-blocking: a process that stays up does not wait for others forever
    "non-blocking" from "Skeen 1981": always(non_blocking)
        .exercised_when(|_, _, cluster, _| {
            cluster.expired(Timer::Silence) || cluster.expired(Timer::Answer)
        })
        .until_then("no process has timed out");

    /// Termination (AC5): every running process that voted Yes eventually decides
    "decided" from "Bernstein, Hadzilacos and Goodman 1987, section 7.3: AC5":
        each(outstanding: undecided, sentence: describe_undecided, within: time_to_decide, backlog: inquiry_time)
        .also_under_faults_if(only_crashes);

    /// Atomicity: no process commits a transaction that another one aborts
    "atomicity" from "Skeen 1981": always(atomicity).exercised_when(is_second_decision).until_then(ONE_DECISION),
        limitation "a process that does not respond in time is presumed to have crashed, and the others decide without it";

    /// Commit validity (AC3): a transaction commits only if every process voted Yes
    "commit-validity" from "Bernstein, Hadzilacos and Goodman 1987, section 7.3: AC3":
        always(commit_validity)
        .exercised_when(has_committed).until_then("no transaction has committed");

    /// Durability: a process does not lose its last commit
    "durable" from "Bernstein, Hadzilacos and Goodman 1987, section 7.3: AC2": always(durable)
        .exercised_when(has_committed).until_then("no transaction has committed")
        .after_crashes();

    /// Transactions keep committing
    "progress" from "Bernstein, Hadzilacos and Goodman 1987, section 7.3: AC4":
        eventually(
            unmet: |_, audit: &Audit, _| audit.aborted,
            sentence: awaited_commit,
            within: time_to_commit,
            backlog: retry_time,
        )
        .only_if("only with its own workload", |params| params.every > Duration::ZERO)
        .exercised_when(has_committed).until_then("no transaction has committed")
        .assumes(|params, network| {
            network.outlasts("timeout", params.timeout, 1)?;
            // A participant votes No until the decision on the previous transaction has arrived.
            longer("every", params.every, "the five messages of a transaction", network.delay() * 5)
        });
}

/// What the checks remember of the run, even if a disk is lost.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    transactions: VecMap<Tid, TransactionAudit>,
    /// How often each process has timed out waiting for a leader of its open transaction.
    silences: VecMap<NodeId, u32>,
    /// The last commit of each process.
    commits: VecMap<NodeId, (Tid, RecordId)>,
    /// The coordinator's last transaction, if it was aborted.
    aborted: Option<Tid>,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct TransactionAudit {
    voted_yes: NodeSet,
    /// The first process to abort it (index 0) and the first to commit it (index 1), each with the record of that.
    first: [Option<(NodeId, RecordId)>; 2],
    /// Whether a leader has decided after a timeout, without a process that was running and undecided.
    had_false_suspicion: bool,
}

/// A decision that a process has made or learned in its latest event.
struct Decision {
    tid: Tid,
    commit: bool,
    presumed_crashed: NodeSet,
}

impl Audit {
    pub(super) fn observe(&mut self, _: &ThreePhaseCommit, cluster: &Cluster, id: NodeId) {
        if let Some(tid) = cluster.disk(id).undecided() {
            self.transactions.get_or_insert_with(tid, Default::default).voted_yes.insert(id);
        }

        let Some(Decision { tid, commit, presumed_crashed }) = decision(cluster, id) else {
            return;
        };
        let transaction = self.transactions.get_or_insert_with(tid, Default::default);
        transaction.first[usize::from(commit)].get_or_insert((id, cluster.record));
        // A leader that has timed out was mistaken if a process that it presumed crashed still waits for the decision.
        let is_waiting =
            |id| open(cluster, id).is_some_and(|own| own.tid == tid && !own.recovering);
        if cluster.expired(Timer::Answer) && presumed_crashed.iter().any(is_waiting) {
            transaction.had_false_suspicion = true;
        }

        if commit {
            self.commits.insert(id, (tid, cluster.record));
        }
        if id == THE_COORDINATOR {
            self.aborted = if commit { None } else { Some(tid) };
        }
    }

    fn transaction(&self, tid: Tid) -> TransactionAudit {
        self.transactions.get(&tid).copied().unwrap_or_default()
    }
}

fn open<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Transaction> {
    cluster.node(id)?.open.as_ref()
}

fn decision(cluster: &Cluster, id: NodeId) -> Option<Decision> {
    let (tid, presumed_crashed) = cluster.node(id)?.decided.0?;
    Some(Decision { tid, commit: *cluster.disk(id).decisions.get(&tid)?, presumed_crashed })
}

fn is_second_decision(_: &ThreePhaseCommit, audit: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    let Some(Decision { tid, .. }) = decision(cluster, id) else { return false };
    audit.transaction(tid).first.iter().flatten().any(|(first, _)| *first != id)
}

fn has_committed(_: &ThreePhaseCommit, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    !audit.commits.is_empty()
}

fn atomicity(_: &ThreePhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(Decision { tid, commit, .. }) = decision(cluster, id) else { return Ok(()) };
    let [first_abort, first_commit] = audit.transaction(tid).first;
    let opposite = if commit { first_abort } else { first_commit };
    let Some((other, record)) = opposite else { return Ok(()) };

    let (committer, aborter) = if commit { (id, other) } else { (other, id) };
    let [committer, aborter] = [committer, aborter].map(|id| cluster.name(id));
    let reason = format!("{committer} committed {tid}, but {aborter} aborted it");
    cluster.violation_since(reason, Some(record))
}

/// Atomicity, except for transactions in which a timeout has mistaken a running process for crashed.
fn agreement(
    params: &ThreePhaseCommit,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    match decision(cluster, id) {
        Some(Decision { tid, .. }) if audit.transaction(tid).had_false_suspicion => Ok(()),
        _ => atomicity(params, audit, cluster, id),
    }
}

fn commit_validity(
    _: &ThreePhaseCommit,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    let Some(Decision { tid, commit: true, .. }) = decision(cluster, id) else { return Ok(()) };
    let voted_yes = audit.transaction(tid).voted_yes;
    cluster.violation_if(cluster.ids().find(|id| !voted_yes.contains(*id)), |silent| {
        let [name, silent] = [id, silent].map(|id| cluster.name(id));
        format!("{name} has committed {tid} without a Yes from {silent}")
    })
}

fn durable(_: &ThreePhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    match audit.commits.get(&id) {
        Some((tid, record)) if cluster.disk(id).decisions.get(tid) != Some(&true) => {
            let reason = format!("{} committed {tid} and then lost the commit", cluster.name(id));
            cluster.violation_since(reason, Some(*record))
        }
        _ => Ok(()),
    }
}

fn non_blocking(_: &ThreePhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    // A recovering process may have to wait for all others, so the property excludes it.
    let Some(Transaction { tid, recovering: false, .. }) = open(cluster, id) else {
        audit.silences.remove(&id);
        return Ok(());
    };
    let times = audit.silences.get_or_insert_with(id, || 0);
    *times += u32::from(cluster.expired(Timer::Silence));
    if *times < BLOCKED_AFTER {
        return Ok(());
    }
    let name = cluster.name(id);
    cluster
        .violation(format!("{name} has timed out {times} times waiting for the decision on {tid}"))
}

fn undecided(_: &ThreePhaseCommit, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Tid)> {
    collect(cluster.ids().filter_map(|id| Some((id, open(cluster, id)?.tid))))
}

fn describe_undecided(_: &ThreePhaseCommit, cluster: &Cluster, (id, tid): (NodeId, Tid)) -> String {
    format!("{} has not learned the decision on {tid}", cluster.name(id))
}

/// Any processes may be down, if the others are connected and none is recovering, because that one may need them all.
fn only_crashes(_: &ThreePhaseCommit, _: &Audit, cluster: &Cluster) -> bool {
    let running = collect(cluster.ids().filter(|id| cluster.node(*id).is_some()));
    let recovers = |id: &NodeId| open(cluster, *id).is_some_and(|open| open.recovering);
    !running.iter().any(recovers) && fails_over(cluster, running.iter().copied(), &running)
}

/// Each process may time out once, and lead.
fn time_to_decide(params: &ThreePhaseCommit) -> Duration {
    params.timeout * (4 * u64::from(params.processes()) + 4) + ms(200)
}

/// Further time on a lossy network: after all were down, one process needs all responses to the same request.
fn inquiry_time(params: &ThreePhaseCommit, cluster: &Cluster) -> Duration {
    params.timeout * cluster.network().retries(2 * params.participants)
}

fn awaited_commit(_: &ThreePhaseCommit, cluster: &Cluster, tid: Tid) -> String {
    let coordinator = cluster.name(THE_COORDINATOR);
    format!("no transaction commits: {coordinator} aborted the latest one, {tid}")
}

/// Processes vote No until they have finished their previous transaction, and then an input may have told one to.
fn time_to_commit(params: &ThreePhaseCommit) -> Duration {
    time_to_decide(params) + (params.every + params.timeout) * 3
}

/// Further time on a lossy network: a participant that misses a decision votes No until it has timed out.
fn retry_time(params: &ThreePhaseCommit, cluster: &Cluster) -> Duration {
    let silence = params.timeout * (u64::from(params.processes()) + 4);
    (params.every + silence) * cluster.network().retries(2 * params.participants)
}
