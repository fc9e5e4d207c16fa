//! What two-phase commit guarantees, and that it blocks.
//!
//! AC1 to AC5 are the conditions of atomic commitment in Babaoglu and Toueg, *Understanding Non-Blocking Atomic
//! Commitment* (1993). Bernstein et al. (7.3) number theirs differently. Two-phase commit meets AC1 to AC4. In place of
//! AC5, it only promises a decision once all failures are repaired.
//!
//! Handlers record what they do as [`Step`]s. After each event, the [`Audit`] takes in the steps of the node that has
//! handled it, and then each safety check compares that node, `id`, with the audit.

use super::message::Kind;
use super::participant::{Job, Participant, Stage};
use super::sets::{Members, Rows};
use super::wal::Record;
use super::{Cluster, Decision, Node, Timer, TwoPhaseCommit};
use common::row_locks::Rows as _;
use common::transaction::Tid;
use kernel::vec_map::VecMap;
use pattern::prelude::*;

const NO_DECISION: &str = "no participant has decided";
const NO_COMMIT: &str = "no participant has committed";

// `always` is a safety property; `eventually` and `each` are liveness properties. `Scope` explains the clauses after a dot.
properties! {
    pub const ALL: [Property<TwoPhaseCommit>];

    /// Agreement (AC1): all nodes that decide a transaction reach the same decision
    "ac1-agreement" from "Babaoglu and Toueg 1993, AC1; Bernstein et al. 1987, 7.3, AC1":
        always(agreement).exercised_when(has_decided).until_then(NO_DECISION);

    /// Commit validity (AC2): a transaction commits only if every participant voted Yes
    "ac2-commit-validity" from "Babaoglu and Toueg 1993, AC2; Bernstein et al. 1987, 7.3, AC3":
        always(commit_validity).exercised_when(has_decided).until_then(NO_DECISION);

    /// Abort validity (AC3): if all vote Yes in time and none crashes, none aborts
    "ac3-abort-validity" from "Babaoglu and Toueg 1993, AC3; Bernstein et al. 1987, 7.3, AC4":
        always(abort_validity).exercised_when(has_decided).until_then(NO_DECISION);

    /// Stability (AC4): no decision is reversed
    "ac4-stability" from "Babaoglu and Toueg 1993, AC4; Bernstein et al. 1987, 7.3, AC2":
        always(stability).exercised_when(has_decided).until_then(NO_DECISION);

    /// Termination: once all failures are repaired, every transaction is decided
    "decided" from "Bernstein et al. 1987, 7.3, AC5":
        each(outstanding: undecided, sentence: awaited_decision, within: time_to_decide, backlog: time_to_ask_again);

    /// Non-blocking (AC5): a running participant decides even if others have failed
    "ac5-non-blocking" from "Babaoglu and Toueg 1993, AC5; Skeen 1981":
        always(non_blocking)
        .exercised_when(is_decision_overdue).until_then("no participant has had to ask for a decision"),
        limitation "two-phase commit blocks: a participant that has voted Yes can neither commit nor abort until it learns the decision",
        until non_blocking;

    /// At most once: a duplicated request begins only one transaction
    "begun-once" from "Birrell and Nelson 1984: call identifiers, by which duplicates are known":
        always(begun_once)
        .exercised_when(|_, _, cluster, _| cluster.received(Kind::Begin)).until_then("no request has arrived");

    /// Durability: each row has the value of the last transaction that committed it
    "durable" from "Gray 1978": always(durable)
        .exercised_when(has_committed).until_then(NO_COMMIT)
        .after_crashes();

    /// A client is told what its coordinator has decided
    "reported" from "Gray 1978": always(reported)
        .exercised_when(|_, _, cluster, id| outcome(cluster, id).is_some())
        .until_then("no client has received an outcome");

    /// Transactions keep committing, unless they wait for locks or get a No vote
    "progress" from "Bernstein et al. 1987, 7.3, AC4":
        eventually(unmet: last_failure, sentence: awaited_commit, within: time_to_commit, backlog: time_to_retry)
        .only_if("only with its own workload", |params| params.request_every > Duration::ZERO)
        .exercised_when(has_committed).until_then(NO_COMMIT)
        .assumes(|params, network| network.outlasts("vote_timeout", params.vote_timeout, 1));
}

// What the checks remember.

/// Something that a node did in an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Step {
    /// The node started or restarted.
    Booted,
    /// A coordinator began a transaction with these participants, for this client and request number.
    Began(Tid, Members, (NodeId, u32)),
    /// A participant voted: true is Yes.
    Voted(Tid, bool),
    /// A coordinator did not get all votes in time.
    GaveUp(Tid),
    /// A coordinator or a participant decided.
    Decided(Tid, Decision),
}

/// What the checks remember of the run. Handlers never see it, and it outlives crashes and lost disks.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// The first transaction that each request began, by client and request number.
    begun: VecMap<(NodeId, u32), Begun>,
    /// The first decision on each transaction: by any node under `None`, and by each node under its id.
    first_decisions: VecMap<(Tid, Option<NodeId>), Decided>,
    /// The participants that have not voted Yes on each transaction.
    missing_votes: VecMap<Tid, Members>,
    /// The transactions that have no reason to abort: no No vote, vote timeout or restart since they began.
    undisturbed: VecMap<Tid, ()>,
    /// The last committed write to each row, by participant and slot.
    writes: VecMap<(NodeId, u16), Write>,
    /// The transactions that may abort without failing `progress`: they waited for a lock, or got a random No.
    excused: VecMap<Tid, ()>,
    /// If the last transaction timed out, or aborted without an excuse: the node at which it did.
    failed_at: Option<NodeId>,
}

// Each of these has the `record` of its event in the run, to which a violation can point back.
#[derive(Clone, Copy, Debug, Hash)]
struct Begun {
    tid: Tid,
    record: RecordId,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Decided {
    decision: Decision,
    node: NodeId,
    record: RecordId,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Write {
    value: u32,
    record: RecordId,
}

impl Audit {
    pub(super) fn observe(&mut self, params: &TwoPhaseCommit, cluster: &Cluster, id: NodeId) {
        for step in steps(cluster, id) {
            self.observe_step(params, cluster, id, *step);
        }
        for (tid, job) in jobs(cluster, id) {
            if job.stage == Stage::Waiting {
                self.excused.insert(*tid, ());
            }
        }
        // `expired` compares only the kind of timer, so this is the timeout of any request.
        if cluster.expired(Timer::Request(0)) {
            self.failed_at = Some(id);
        }
    }

    fn observe_step(&mut self, params: &TwoPhaseCommit, cluster: &Cluster, id: NodeId, step: Step) {
        let record = cluster.record;
        match step {
            // The crash before a restart may have affected any running transaction.
            Step::Booted => self.undisturbed = VecMap::default(),
            Step::Began(tid, members, request) => {
                self.begun.get_or_insert_with(request, || Begun { tid, record });
                self.missing_votes.insert(tid, members);
                self.undisturbed.insert(tid, ());
            }
            Step::Voted(tid, true) => {
                if let Some(voter) = params.participant_index(id)
                    && let Some(missing) = self.missing_votes.get_mut(&tid)
                {
                    *missing = missing.without(Members::of(voter));
                }
            }
            Step::Voted(tid, false) => {
                self.undisturbed.remove(&tid);
                if params.no_votes > percent(0) {
                    self.excused.insert(tid, ());
                }
            }
            Step::GaveUp(tid) => _ = self.undisturbed.remove(&tid),
            Step::Decided(tid, decision) => {
                let decided = Decided { decision, node: id, record };
                self.first_decisions.get_or_insert_with((tid, None), || decided);
                self.first_decisions.get_or_insert_with((tid, Some(id)), || decided);

                if id == params.coordinator(tid) {
                    let is_excused = self.excused.remove(&tid).is_some();
                    self.failed_at = (decision == Decision::Abort && !is_excused).then_some(id);
                } else if decision == Decision::Commit {
                    self.observe_writes(params, cluster, id, tid);
                }
            }
        }
    }

    /// A participant has committed. Its prepared record says what it must have written.
    fn observe_writes(&mut self, params: &TwoPhaseCommit, cluster: &Cluster, id: NodeId, tid: Tid) {
        let Some(index) = params.participant_index(id) else { return };
        let prepared = records(cluster, id).rev().find_map(|record| match record {
            Record::Prepared(logged, work) if *logged == tid => Some(work),
            _ => None,
        });
        let Some(work) = prepared else { return };
        for slot in 0..params.rows {
            if Rows::one(params, index, slot).meets(work.rows) {
                self.writes.insert((id, slot), Write { value: work.value, record: cluster.record });
            }
        }
    }
}

// Safety.

/// AC1: each decision equals the first that any node made on the transaction.
fn agreement(_: &TwoPhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for (tid, decision) in decisions(cluster, id) {
        let Some(first) = audit.first_decisions.get(&(tid, None)) else { continue };
        if decision != first.decision {
            let (name, other) = (cluster.name(id), cluster.name(first.node));
            let (now, then) = (decision.verb(), first.decision.verb());
            let reason =
                format!("{name} decided to {now} {tid}, but {other} had decided to {then} it");
            return cluster.violation_since(reason, Some(first.record));
        }
    }
    Ok(())
}

/// AC2: a node commits only if no Yes vote is missing.
fn commit_validity(
    params: &TwoPhaseCommit,
    audit: &mut Audit,
    cluster: &Cluster,
    id: NodeId,
) -> Verdict {
    for (tid, decision) in decisions(cluster, id) {
        let Some(missing) = audit.missing_votes.get(&tid) else { continue };
        if decision == Decision::Commit && !missing.is_empty() {
            let name = cluster.name(id);
            let voters = missing.iter().map(|index| cluster.name(params.participant(index)));
            let voters = join(voters, " ");
            let reason = format!("{name} committed {tid} without a Yes from {voters}");
            return cluster.violation(reason);
        }
    }
    Ok(())
}

/// AC3: a node aborts only if a vote was No, missing or late, or a node crashed. This is stricter than the paper, in
/// which any lost message also justifies an abort.
fn abort_validity(_: &TwoPhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for (tid, decision) in decisions(cluster, id) {
        let is_needless = decision == Decision::Abort
            && audit.missing_votes.get(&tid).is_some_and(|missing| missing.is_empty())
            && audit.undisturbed.get(&tid).is_some();
        // The audit learns of a crash only at the restart, so nodes that are still down are looked for here.
        if is_needless && cluster.ids().all(|node| cluster.node(node).is_some()) {
            let name = cluster.name(id);
            let reason = format!("{name} aborted {tid}, although all voted Yes and none failed");
            return cluster.violation(reason);
        }
    }
    Ok(())
}

/// AC4: each decision equals the node's own first one, even if it has restarted since.
fn stability(_: &TwoPhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for (tid, decision) in decisions(cluster, id) {
        let Some(first) = audit.first_decisions.get(&(tid, Some(id))) else { continue };
        if decision != first.decision {
            let name = cluster.name(id);
            let (now, then) = (decision.verb(), first.decision.verb());
            let reason = format!("{name} decided to {now} {tid} after it had decided to {then} it");
            return cluster.violation_since(reason, Some(first.record));
        }
    }
    Ok(())
}

/// AC5: no participant has asked the coordinator and its peers in vain.
fn non_blocking(params: &TwoPhaseCommit, _: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for (tid, job) in jobs(cluster, id) {
        let Stage::Blocked(peers) = job.stage else { continue };
        let (name, coordinator) = (cluster.name(id), cluster.name(params.coordinator(*tid)));
        let rows = job.work.rows;
        let noun = if rows.count() == 1 { "row" } else { "rows" };
        let others = if peers.is_empty() { "" } else { ", and no peer knows the decision" };
        return cluster.violation(format!(
            "{name} keeps {noun} {rows} locked for {tid}: {coordinator} does not respond{others}"
        ));
    }
    Ok(())
}

/// A transaction that a coordinator begins is the first for its request.
fn begun_once(_: &TwoPhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    for step in steps(cluster, id) {
        let Step::Began(tid, _, (client, request)) = *step else { continue };
        if let Some(&Begun { tid: first, record }) = audit.begun.get(&(client, request))
            && tid != first
        {
            let (name, client) = (cluster.name(id), cluster.name(client));
            let reason =
                format!("{name} runs request {request} of {client} twice, as {first} and as {tid}");
            return cluster.violation_since(reason, Some(record));
        }
    }
    Ok(())
}

/// Each row of a participant has the value that was last committed to it.
fn durable(params: &TwoPhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some(index) = params.participant_index(id) else { return Ok(()) };
    for slot in 0..params.rows {
        let Some(&Write { value, record }) = audit.writes.get(&(id, slot)) else { continue };
        let row = Rows::one(params, index, slot);
        let is_lost = match participant(cluster, id) {
            // A locked row is not judged: a crash can put a committed transaction in doubt again, and hide its write.
            Some(running) => {
                running.values[usize::from(slot)] != value
                    && lock_holder(cluster, id, row).is_none()
            }
            // A participant that is down needs its log to recover the row.
            None => cluster.disk(id).log.is_empty(),
        };
        if is_lost {
            let reason = format!("{} has lost the committed write {row}={value}", cluster.name(id));
            let earlier = (record != cluster.record).then_some(record);
            return cluster.violation_since(reason, earlier);
        }
    }
    Ok(())
}

/// The outcome that a client receives is its coordinator's decision, or an abort if there was none.
fn reported(params: &TwoPhaseCommit, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    let Some((request, told)) = outcome(cluster, id) else { return Ok(()) };
    let decided = audit.begun.get(&(id, request)).and_then(|begun| {
        audit.first_decisions.get(&(begun.tid, Some(params.coordinator(begun.tid))))
    });
    if told == decided.map_or(Decision::Abort, |decided| decided.decision) {
        return Ok(());
    }
    let name = cluster.name(id);
    let reason = format!("{name} was wrongly told that request {request} is {}", told.participle());
    cluster.violation_since(reason, decided.map(|decided| decided.record))
}

// When a property has been exercised.

fn has_decided(params: &TwoPhaseCommit, _: &Audit, cluster: &Cluster, id: NodeId) -> bool {
    params.participant_index(id).is_some() && decisions(cluster, id).next().is_some()
}

fn has_committed(_: &TwoPhaseCommit, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    !audit.writes.is_empty()
}

fn is_decision_overdue(_: &TwoPhaseCommit, _: &Audit, cluster: &Cluster, _: NodeId) -> bool {
    cluster.expired(Timer::Decision(Tid::default()))
}

// Liveness: every transaction is decided.

/// Each transaction that a running node has yet to decide, with that node.
fn undecided(_: &TwoPhaseCommit, _: &Audit, cluster: &Cluster) -> Vec<(NodeId, Tid)> {
    let mut undecided = Vec::new();
    for id in cluster.ids() {
        undecided.extend(undecided_at_coordinator(cluster, id).map(|tid| (id, tid)));
        undecided.extend(jobs(cluster, id).map(|(tid, _)| (id, *tid)));
    }
    undecided
}

fn awaited_decision(
    params: &TwoPhaseCommit,
    cluster: &Cluster,
    (id, tid): (NodeId, Tid),
) -> String {
    let name = cluster.name(id);
    let coordinator = params.coordinator(tid);
    if id == coordinator {
        format!("{name} awaits the votes on {tid}")
    } else {
        format!("{name} awaits the decision of {} on {tid}", cluster.name(coordinator))
    }
}

/// How long a decision may take without failures, even if all transactions wait for the same row: twice the timeouts
/// for the votes, for the locks, and for asking the coordinator and then the peers.
fn time_to_decide(params: &TwoPhaseCommit) -> Duration {
    let timeouts = params.vote_timeout + params.lock_timeout + params.decision_timeout * 2;
    (timeouts * 2).max(ms(200))
}

/// An inquiry needs two messages to arrive: the request and the response.
fn time_to_ask_again(params: &TwoPhaseCommit, cluster: &Cluster) -> Duration {
    params.decision_timeout * cluster.network().retries(2)
}

// Liveness: transactions keep committing.

fn last_failure(_: &TwoPhaseCommit, audit: &Audit, _: &Cluster) -> Option<NodeId> {
    audit.failed_at
}

fn awaited_commit(_: &TwoPhaseCommit, cluster: &Cluster, id: NodeId) -> String {
    format!("no transaction commits: the last one was aborted or timed out at {}", cluster.name(id))
}

/// The request in flight may fail, and so may one that a participant is told to refuse. The third must commit.
fn time_to_commit(params: &TwoPhaseCommit) -> Duration {
    time_per_request(params) * 3
}

/// A commit needs Begin to arrive, and a Prepare and a vote for each participant.
fn time_to_retry(params: &TwoPhaseCommit, cluster: &Cluster) -> Duration {
    time_per_request(params) * cluster.network().retries(1 + 2 * params.participants)
}

/// A client waits for its turn, and then at most for its timeout.
fn time_per_request(params: &TwoPhaseCommit) -> Duration {
    params.request_every + params.vote_timeout * 2
}

// Reading a node. These find nothing in the memory of a node that is down or has another role.

fn steps<'a>(cluster: &'a Cluster, id: NodeId) -> &'a [Step] {
    cluster.node(id).map_or(&[], Node::steps)
}

/// The decisions that the node made in this event.
fn decisions(cluster: &Cluster, id: NodeId) -> impl Iterator<Item = (Tid, Decision)> {
    steps(cluster, id).iter().filter_map(|step| match *step {
        Step::Decided(tid, decision) => Some((tid, decision)),
        _ => None,
    })
}

/// If this event has brought a client an outcome: the number of the request that ended last, and its decision.
fn outcome(cluster: &Cluster, id: NodeId) -> Option<(u32, Decision)> {
    let Node::Client(client) = cluster.node(id)? else { return None };
    if !cluster.received(Kind::Committed) && !cluster.received(Kind::Aborted) {
        return None;
    }
    let ended = client.ended.0?;
    Some((ended.request, ended.decision?))
}

pub(super) fn undecided_at_coordinator(cluster: &Cluster, id: NodeId) -> impl Iterator<Item = Tid> {
    let coordinator = match cluster.node(id) {
        Some(Node::Coordinator(coordinator)) => Some(coordinator),
        _ => None,
    };
    coordinator.into_iter().flat_map(|coordinator| coordinator.undecided())
}

pub(super) fn participant<'a>(cluster: &'a Cluster, id: NodeId) -> Option<&'a Participant> {
    match cluster.node(id)? {
        Node::Participant(participant) => Some(participant),
        Node::Coordinator(_) | Node::Client(_) => None,
    }
}

/// The transactions that a participant has not decided.
pub(super) fn jobs<'a>(cluster: &'a Cluster, id: NodeId) -> impl Iterator<Item = &'a (Tid, Job)> {
    participant(cluster, id).into_iter().flat_map(|running| running.open.iter())
}

/// A transaction that has locked one of these rows at a participant.
pub(super) fn lock_holder(cluster: &Cluster, id: NodeId, rows: Rows) -> Option<Tid> {
    let mut in_doubt = jobs(cluster, id).filter(|(_, job)| job.in_doubt());
    in_doubt.find(|(_, job)| job.work.rows.meets(rows)).map(|(tid, _)| *tid)
}

/// A participant's whole log: the records on disk, and then those in memory.
pub(super) fn records<'a>(
    cluster: &'a Cluster,
    id: NodeId,
) -> impl DoubleEndedIterator<Item = &'a Record> {
    let unforced = participant(cluster, id).into_iter().flat_map(|running| &running.unforced);
    cluster.disk(id).log.iter().chain(unforced)
}
