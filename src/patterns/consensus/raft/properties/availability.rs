//! When Raft promises progress: under which timing (5.6), and under which lasting faults.
//!
//! It always needs a quorum of servers that are all connected with each other. The paper's Raft also needs
//! the other servers to be silent: down, paused, or with their links to the quorum cut. One that is heard
//! but does not hear keeps deposing leaders, or stays a leader that commits nothing. Only with both PreVote and
//! CheckQuorum may the other links be cut in any way (Howard and Abraham 2020).
//!
//! If some server reaches a quorum and there is no progress all the same, that is a known limitation.

use super::{Audit, Cluster, PerServer, is_leader, progress, running_servers};
use crate::raft::{Raft, Switch};
use common::quorum::NodeSet;
use common::replicated;
use pattern::prelude::*;

/// The paper's timing requirement: messages are fast against election timeouts, and those are random.
pub fn timing(params: &Raft, network: Network) -> Result<(), String> {
    let (shortest, longest) = params.election_timeout;
    let exceeds = |what: &str, value: Duration, other: &str, bound: Duration| {
        if value > bound {
            return Ok(());
        }
        Err(format!("{what} ({value}) is not longer than {other} ({bound})"))
    };

    let minimum = "the minimum election timeout";
    let round_trip = network.round_trip();
    exceeds(minimum, shortest, "a round trip", round_trip)?;
    exceeds(minimum, shortest, "a heartbeat and its delay", params.heartbeat + network.delay())?;

    let range = Duration(longest.0 - shortest.0);
    exceeds("the range of election timeouts", range, "a round trip", round_trip)
        .map_err(|narrow| format!("{narrow}, so votes keep being split"))
}

/// What responses assume beyond [`timing`]: with CheckQuorum, a leader has to get acknowledgements that wait for
/// fsyncs within an election timeout.
pub fn response_timing(params: &Raft, network: Network) -> Result<(), String> {
    timing(params, network)?;
    if params.check_quorum == Switch::Off || params.fsync == Duration::ZERO {
        return Ok(());
    }
    let (shortest, _) = params.election_timeout;
    let needed = params.fsync * 2 + network.round_trip();
    longer("the minimum election timeout", shortest, "a round trip and two fsyncs", needed)
}

/// Whether a leader has to be elected in spite of the current faults.
pub fn can_elect(params: &Raft, audit: &Audit, cluster: &Cluster) -> bool {
    has_working_quorum(params, audit, cluster, NodeSet::default())
}

/// Whether the commands that wait have to get their responses in spite of the current faults.
pub fn can_respond(params: &Raft, audit: &Audit, cluster: &Cluster) -> bool {
    has_working_quorum(params, audit, cluster, callers(params, audit, cluster))
}

/// The known limitation that keeps a connected quorum without a leader.
pub fn why_no_leader(params: &Raft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    limitation(params, audit, cluster, NodeSet::default())
}

/// The known limitation that keeps a connected quorum from responding to the callers that reach it.
pub fn why_no_response(params: &Raft, audit: &Audit, cluster: &Cluster) -> Option<&'static str> {
    limitation(params, audit, cluster, callers(params, audit, cluster))
}

/// Names the reason for a stall in which all callers reach a member that is connected with a quorum.
fn limitation(
    params: &Raft,
    audit: &Audit,
    cluster: &Cluster,
    callers: NodeSet,
) -> Option<&'static str> {
    // A hub is a member that is connected with a quorum. If the callers reach none, no progress is expected.
    let neighbours = |hub| params.servers().filter(|id| cluster.are_connected(hub, *id)).collect();
    let is_hub = |id: &NodeId| is_quorum(params, audit, cluster, neighbours(*id));
    let voters = audit.committed_config(params).voters();
    let hubs: NodeSet = voters.iter().filter(is_hub).collect();
    let is_reached = |hub| callers.iter().all(|caller| cluster.are_connected(caller, hub));
    if !hubs.iter().any(is_reached) {
        return None;
    }

    if hubs.iter().any(|hub| is_leader(cluster, hub) && !is_reached(hub)) {
        Some("only the leader serves commands, and it is not replaced when clients cannot reach it")
    } else if cluster.has_gray_failure() {
        Some("Raft does not guarantee progress while a server or a link works, but badly")
    } else if !has_pre_vote_and_check_quorum(params) {
        Some(
            "a server that is only partly connected can stall a majority, unless PreVote and CheckQuorum are both on",
        )
    } else {
        replicated::limitation(cluster, voters, &[])
    }
}

/// The nodes that wait for a response.
fn callers(params: &Raft, audit: &Audit, cluster: &Cluster) -> NodeSet {
    progress::unanswered(params, audit, cluster).into_iter().map(|(id, _)| id).collect()
}

fn has_pre_vote_and_check_quorum(params: &Raft) -> bool {
    params.pre_vote == Switch::On && params.check_quorum == Switch::On
}

/// While members change, servers go by different configurations. Any of them may prevail, so a quorum must suit all.
fn is_quorum(params: &Raft, audit: &Audit, cluster: &Cluster, group: NodeSet) -> bool {
    let committed = audit.committed_config(params);
    let mut voters = running_servers(cluster).filter(|(id, _)| committed.voters().contains(*id));
    committed.elects(params, group) && voters.all(|(_, voter)| voter.config.elects(params, group))
}

/// Whether some quorum is fully connected, reached by these callers, and not disturbed by the other servers.
fn has_working_quorum(params: &Raft, audit: &Audit, cluster: &Cluster, callers: NodeSet) -> bool {
    if cluster.has_gray_failure() {
        return false;
    }

    // For each healthy server, the healthy servers whose messages reach it.
    let healthy: NodeSet = params.servers().filter(|id| cluster.is_healthy(*id)).collect();
    let mut senders_to = PerServer::<NodeSet>::default();
    for to in healthy.iter() {
        senders_to[to.index()] = healthy.iter().filter(|from| !cluster.is_cut(*from, to)).collect();
    }
    let is_reached = |id: &NodeId| callers.iter().all(|caller| cluster.are_connected(caller, *id));
    let reached: NodeSet = healthy.iter().filter(is_reached).collect();

    // An outsider that a member of the quorum hears is only harmless with PreVote and CheckQuorum. If it hears that
    // member too, it may be the leader, and so the callers must reach it.
    let is_harmless = |outsider: NodeId, member: NodeId| {
        let hears_member = senders_to[outsider.index()].contains(member);
        has_pre_vote_and_check_quorum(params) && (reached.contains(outsider) || !hears_member)
    };
    let works_in = |group: NodeSet, member: NodeId| {
        let heard = senders_to[member.index()];
        let hears_group = group.without(heard).is_empty();
        hears_group && heard.without(group).iter().all(|outsider| is_harmless(outsider, member))
    };

    // There are few servers, so every group of those that the callers reach is tried.
    reached.subsets().any(|group| {
        group.iter().all(|member| works_in(group, member))
            && is_quorum(params, audit, cluster, group)
    })
}
