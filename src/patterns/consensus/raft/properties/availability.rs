//! When Raft promises progress: under which timing (5.6), and under which lasting faults.
//!
//! It always needs a quorum of servers that are all connected with each other. The paper's Raft also needs
//! the other servers to be silent: down, paused, or with their links to the quorum cut. One that is heard
//! but does not hear keeps deposing leaders, or stays a leader that commits nothing. Only with both PreVote and
//! CheckQuorum may the other links be cut in any way (Howard and Abraham 2020).

use super::super::{Raft, Switch};
use super::{Audit, Cluster, PerServer, progress, servers};
use common::quorum::{NodeSet, NodeSetExt};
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
    let callers = progress::unanswered(rules, audit, cluster).into_iter().map(|(id, _)| id);
    has_working_quorum(rules, audit, cluster, callers.collect())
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

    // While members change, servers go by different configurations, and any of them may prevail.
    let members = audit.members(rules);
    let is_quorum = |group: NodeSet| {
        let mut voters = servers(cluster).filter(|(id, ..)| members.voters().contains(*id));
        members.elects(rules, group) && voters.all(|(_, it, _)| it.config.elects(rules, group))
    };
    let is_hardened = rules.pre_vote == Switch::On && rules.check_quorum == Switch::On;
    let works = |id: NodeId, group: NodeSet| {
        let mut outsiders = senders[id.index()].without(group).iter();
        // One that exchanges messages with the quorum may be the leader, and clients talk only to that.
        group.without(senders[id.index()]).is_empty()
            && outsiders.all(|it| is_hardened && (reached.contains(it) || !hears(it, id)))
    };
    reached.subsets().any(|group| group.iter().all(|id| works(id, group)) && is_quorum(group))
}
