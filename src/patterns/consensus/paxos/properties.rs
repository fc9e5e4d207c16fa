//! The properties of Paxos: agreement on one value, that it was proposed, and that proposers learn it.
//!
//! A value is *chosen* once a majority of the acceptors has accepted it in one ballot. No node can see that by itself,
//! so the checks record all acceptances in the `Audit`.

use super::protocol::{Value, own_value};
use super::{Cluster, Node, Paxos, Proposal, Proposing};
use common::ballot::Ballot;
use common::quorum::{NodeSet, majority};
use kernel::vec_map::VecMap;
use pattern::prelude::*;

/// What the checks remember. They run after every event, so they search the proposals only to describe a violation.
#[derive(Clone, Debug, Default, Hash)]
pub struct Audit {
    /// All proposals, each with the acceptors that have ever accepted it. An acceptor only remembers its last one.
    proposals: Vec<(Proposal, NodeSet)>,
    highest_ballot: Ballot,
    values: VecMap<Value, ValueStatus>,
}

/// What has happened to a value in any of its proposals.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct ValueStatus {
    /// An acceptor has accepted it from the proposer that wants it. Only then can others adopt it.
    is_proposed: bool,
    is_chosen: bool,
}

// `always` declares safety and `each` liveness, which must also hold during the faults that
// `also_under_faults_if` admits. `exercised_when` says when a run has tested a property. See `Scope` for all clauses.
properties! {
    pub(super) const PROPERTIES: [Property<Paxos>];

    /// Agreement: at most one value is chosen
    "one-value" from "Lamport 2001, section 2.1: a single value is chosen": always(one_value)
        .exercised_when(has_chosen).until_then("no value has been chosen");

    /// A proposer learns only a value that is chosen
    "learned-chosen" from "Lamport 2001, section 2.1": always(learned_is_chosen)
        .exercised_when(|_, _, cluster, id| learned(cluster, id).is_some())
        .until_then("no proposer has learned a value");

    /// Every proposer that reaches a majority of the acceptors learns the chosen value
    "value-learned" from "Lamport 2001, section 2.4":
        each(outstanding: uninformed, sentence: describe_uninformed, within: time_to_learn, backlog: retry_time)
        .exercised_when(|_, _, cluster, id| learned(cluster, id).is_some())
        .until_then("no proposer has learned a value")
        .also_under_faults_if(|params, _, cluster| can_some_proposer_finish(params, cluster))
        .assumes(has_time_to_finish);

    /// Validity: only a value that has been proposed is chosen
    "validity" from "Lamport 2001, section 2.1": always(validity)
        .exercised_when(has_chosen).until_then("no value has been chosen");
}

/// Records the proposal that the node of the current event has accepted.
fn observe(params: &Paxos, audit: &mut Audit, cluster: &Cluster, id: NodeId) {
    let Some(accepted) = cluster.disk(id).accepted else { return };
    let known = if accepted.ballot > audit.highest_ballot {
        None
    } else {
        audit.proposals.iter().rposition(|(proposal, _)| *proposal == accepted)
    };
    let index = known.unwrap_or(audit.proposals.len());
    if known.is_none() {
        audit.proposals.push((accepted, NodeSet::of(id)));
        audit.highest_ballot = audit.highest_ballot.max(accepted.ballot);
    }
    let (_, acceptors) = &mut audit.proposals[index];
    acceptors.insert(id);

    let status = audit.values.get_or_insert_with(accepted.value, ValueStatus::default);
    status.is_proposed |= own_value(params.proposer_of(accepted.ballot)) == accepted.value;
    status.is_chosen |= acceptors.len() >= majority(params.acceptors);
}

fn chosen_values(audit: &Audit) -> impl Iterator<Item = (Value, ValueStatus)> {
    audit.values.iter().copied().filter(|(_, status)| status.is_chosen)
}

/// The proposals that a majority has accepted.
fn chosen(params: &Paxos, audit: &Audit) -> impl Iterator<Item = Proposal> {
    let quorum = majority(params.acceptors);
    audit
        .proposals
        .iter()
        .filter(move |(_, acceptors)| acceptors.len() >= quorum)
        .map(|(proposal, _)| *proposal)
}

fn has_chosen(_: &Paxos, audit: &Audit, _: &Cluster, _: NodeId) -> bool {
    chosen_values(audit).next().is_some()
}

fn one_value(params: &Paxos, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    observe(params, audit, cluster, id);
    if chosen_values(audit).count() <= 1 {
        return Ok(());
    }

    let mut chosen = chosen(params, audit);
    let Some(first) = chosen.next() else { return Ok(()) };
    cluster.violation_if(chosen.find(|other| other.value != first.value), |second| {
        let [first, second] = [first, second].map(|proposal| in_words(params, cluster, proposal));
        format!("majorities have accepted both {first} and {second}")
    })
}

fn learned_is_chosen(params: &Paxos, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    observe(params, audit, cluster, id);
    let is_chosen = |value| audit.values.get(&value).is_some_and(|status| status.is_chosen);
    cluster.violation_if(learned(cluster, id).filter(|value| !is_chosen(*value)), |value| {
        format!("{} has learned {value}, which no majority has accepted", cluster.name(id))
    })
}

/// A value can be adopted only after an acceptor has accepted it. So a valid one was first accepted in a ballot of the
/// proposer that wants it.
fn validity(params: &Paxos, audit: &mut Audit, cluster: &Cluster, id: NodeId) -> Verdict {
    observe(params, audit, cluster, id);
    if chosen_values(audit).all(|(_, status)| status.is_proposed) {
        return Ok(());
    }

    let was_proposed = |value| audit.values.get(&value).is_some_and(|status| status.is_proposed);
    let invalid = chosen(params, audit).find(|proposal| !was_proposed(proposal.value));
    cluster.violation_if(invalid, |proposal| {
        let proposal = in_words(params, cluster, proposal);
        format!("a majority has accepted {proposal}, which no proposer has put forward")
    })
}

fn in_words(params: &Paxos, cluster: &Cluster, proposal: Proposal) -> String {
    let Proposal { ballot, value } = proposal;
    format!("{value} (ballot {ballot} of {})", cluster.name(params.proposer_of(ballot)))
}

/// The value that a proposer has learned.
fn learned(cluster: &Cluster, id: NodeId) -> Option<Value> {
    let Node::Proposer(proposer) = cluster.node(id)? else { return None };
    (proposer.state == Proposing::Informed).then_some(proposer.value)
}

fn reaches_majority(params: &Paxos, cluster: &Cluster, proposer: NodeId) -> bool {
    let reached = params.acceptor_ids().filter(|id| cluster.are_connected(proposer, *id));
    reached.count() >= majority(params.acceptors).into()
}

fn can_some_proposer_finish(params: &Paxos, cluster: &Cluster) -> bool {
    params.proposer_ids().any(|id| reaches_majority(params, cluster, id))
}

/// The proposers that know no value although they reach a majority. While none reaches one, all are waited for.
fn uninformed(params: &Paxos, _: &Audit, cluster: &Cluster) -> Vec<NodeId> {
    let is_awaited =
        |id| reaches_majority(params, cluster, id) || !can_some_proposer_finish(params, cluster);
    collect(params.proposer_ids().filter(|id| learned(cluster, *id).is_none() && is_awaited(*id)))
}

fn describe_uninformed(_: &Paxos, cluster: &Cluster, id: NodeId) -> String {
    format!("{} does not know a chosen value", cluster.name(id))
}

/// The deadline of `value-learned`. Each proposer may need several ballots until the others back off for long enough.
fn time_to_learn(params: &Paxos) -> Duration {
    let ballot = params.answer_timeout + params.back_off;
    (params.stagger + ballot * 4) * params.proposers.into() + secs(1)
}

/// Extra time on a lossy network. Nothing is resent within a ballot, so losing one of its four messages can fail it.
fn retry_time(params: &Paxos, cluster: &Cluster) -> Duration {
    (params.answer_timeout + params.back_off) * cluster.network().retries(4)
}

/// A phase has to fit into the timeout, and both phases into the back-off of the other proposers.
fn has_time_to_finish(params: &Paxos, network: Network) -> Result<(), String> {
    network.outlasts("answer_timeout", params.answer_timeout, 1)?;
    if params.proposers == 1 { Ok(()) } else { network.outlasts("back_off", params.back_off, 2) }
}
