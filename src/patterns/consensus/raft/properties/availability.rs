//! When Raft promises progress: under which timing (5.6), and under which lasting faults.
//!
//! It always needs a quorum of servers that are all connected with each other. The paper's Raft also needs
//! the other servers to be silent: down, paused, or with their links to the quorum cut. One that is heard
//! but does not hear keeps deposing leaders, or stays a leader that commits nothing. Only with both PreVote and
//! CheckQuorum may the other links be cut in any way (Howard and Abraham 2020).
//!
//! If some server reaches a quorum and there is no progress all the same, that is a known limitation.

use super::super::{Raft, Switch};
use super::{Audit, Cluster, PerServer, leader, progress, servers};
use common::quorum::{NodeSet, NodeSetExt, first};
use common::replicated;
use pattern::extension::Options;
use pattern::prelude::*;
use pattern::scope::longer;

/// The paper's timing requirement: messages are fast against election timeouts, and those are random.
pub fn timing(rules: &Raft, network: Network) -> Result<(), String> {
    let (shortest, longest) = rules.election_timeout;
    let needs = |value: Duration, what: &str, than: Duration, other: &str| match value > than {
        true => Ok(()),
        false => Err(format!("{what} ({value}) is not longer than {other} ({than})")),
    };
    let (minimum, round_trip) = ("the minimum election timeout", network.round_trip());
    needs(shortest, minimum, round_trip, "a round trip")?;
    needs(shortest, minimum, rules.heartbeat + network.delay(), "a heartbeat and its delay")?;
    needs(
        Duration(longest.0 - shortest.0),
        "the range of election timeouts",
        round_trip,
        "a round trip",
    )
    .map_err(|narrow| format!("{narrow}, so votes keep being split"))
}

/// With CheckQuorum, a leader also has to get acknowledgements that wait for fsyncs within an election timeout.
pub fn disk_timing(rules: &Raft, options: Options<Raft>, network: Network) -> Result<(), String> {
    if rules.check_quorum == Switch::Off || options.fsync == Duration::ZERO {
        return Ok(());
    }
    let needed = options.fsync * 2 + network.round_trip();
    longer(
        "the minimum election timeout",
        rules.election_timeout.0,
        "a round trip and two fsyncs",
        needed,
    )
}

/// Whether a leader has to be elected in spite of the current faults.
pub fn can_elect(rules: &Raft, audit: &Audit, cluster: &Cluster) -> bool {
    has_working_quorum(rules, audit, cluster, NodeSet::default())
}

/// Whether the commands that wait have to get their responses in spite of the current faults.
pub fn can_respond(rules: &Raft, audit: &Audit, cluster: &Cluster) -> bool {
    has_working_quorum(rules, audit, cluster, callers(rules, audit, cluster))
}

/// The known limitation that keeps a connected quorum without a leader.
pub fn why_no_leader(rules: &Raft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    limitation(rules, audit, cluster, NodeSet::default())
}

/// The known limitation that keeps a connected quorum from responding to the callers that reach it.
pub fn why_no_response(rules: &Raft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    limitation(rules, audit, cluster, callers(rules, audit, cluster))
}

fn limitation(
    rules: &Raft,
    audit: &Audit,
    cluster: &Cluster,
    callers: NodeSet,
) -> Option<&'static str> {
    let around = |hub| first(rules.nodes).iter().filter(move |id| cluster.are_connected(hub, *id));
    let has_quorum = |hub: &NodeId| is_quorum(rules, audit, cluster, around(*hub).collect());
    let is_reached = |hub| callers.iter().all(|caller| cluster.are_connected(caller, hub));
    let voters = audit.members(rules).voters();
    let hubs: NodeSet = voters.iter().filter(has_quorum).collect();
    if !hubs.iter().any(is_reached) {
        return None;
    }

    if hubs.iter().any(|hub| leader(cluster, hub).is_some() && !is_reached(hub)) {
        Some("only the leader serves commands, and it is not replaced when clients cannot reach it")
    } else if cluster.has_gray_failure() {
        Some("Raft does not guarantee progress while a server or a link works, but badly")
    } else if !is_hardened(rules) {
        Some(
            "a server that is only partly connected can stall a majority, unless PreVote and CheckQuorum are both on",
        )
    } else {
        replicated::limitation(cluster, voters, &[])
    }
}

/// The nodes that wait for a response.
fn callers(rules: &Raft, audit: &Audit, cluster: &Cluster) -> NodeSet {
    progress::unanswered(rules, audit, cluster).into_iter().map(|(id, _)| id).collect()
}

fn is_hardened(rules: &Raft) -> bool {
    rules.pre_vote == Switch::On && rules.check_quorum == Switch::On
}

/// While members change, servers go by different configurations. Any of them may prevail, so a quorum must suit all.
fn is_quorum(rules: &Raft, audit: &Audit, cluster: &Cluster, group: NodeSet) -> bool {
    let members = audit.members(rules);
    let mut voters = servers(cluster).filter(|(id, ..)| members.voters().contains(*id));
    members.elects(rules, group) && voters.all(|(_, voter, _)| voter.config.elects(rules, group))
}

/// Whether a quorum is connected, undisturbed, and reached by these callers.
fn has_working_quorum(rules: &Raft, audit: &Audit, cluster: &Cluster, callers: NodeSet) -> bool {
    if cluster.has_gray_failure() {
        return false;
    }
    let up: NodeSet = (0..rules.nodes).map(NodeId).filter(|id| cluster.is_healthy(*id)).collect();
    let mut senders = PerServer::<NodeSet>::default();
    for to in up.iter() {
        senders[to.index()] = up.iter().filter(|from| !cluster.is_cut(*from, to)).collect();
    }
    let hears = |to: NodeId, from| senders[to.index()].contains(from);
    let is_reached = |id: &NodeId| callers.iter().all(|caller| cluster.are_connected(caller, *id));
    let reached: NodeSet = up.iter().filter(is_reached).collect();

    let works = |id: NodeId, group: NodeSet| {
        let mut outsiders = senders[id.index()].without(group).iter();
        // One that exchanges messages with the quorum may be the leader, and clients talk only to that.
        group.without(senders[id.index()]).is_empty()
            && outsiders.all(|it| is_hardened(rules) && (reached.contains(it) || !hears(it, id)))
    };
    reached.subsets().any(|group| {
        group.iter().all(|id| works(id, group)) && is_quorum(rules, audit, cluster, group)
    })
}
