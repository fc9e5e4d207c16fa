//! Quorums: which sets of servers can elect a leader or commit an entry.
//!
//! In the core algorithm that is any majority. During a membership change it takes a majority of the old members
//! and one of the new (section 6). The argument `ranking` is empty unless quorums are weighted
//! (`extensions/weights.rs`).

use super::extensions::weights;
use crate::raft::Raft;
use common::quorum::{NodeSet, majority};
use pattern::prelude::*;

/// A configuration: the servers that vote.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    /// The members; in joint consensus the old ones, C_old.
    pub members: NodeSet,
    /// In joint consensus the new members, C_new; otherwise empty.
    pub next: NodeSet,
}

impl Config {
    /// A configuration that is not joint.
    pub fn of(members: NodeSet) -> Config {
        Config { members, next: NodeSet::default() }
    }

    /// Whether old and new members both have to agree.
    pub fn is_joint(self) -> bool {
        !self.next.is_empty()
    }

    /// All members, old and new.
    pub fn voters(self) -> NodeSet {
        self.members.or(self.next)
    }

    /// Whether these votes elect a leader.
    pub fn elects(self, params: &Raft, votes: NodeSet) -> bool {
        self.groups().all(|group| votes.and(group).len() >= params.votes_needed(group.len()))
    }

    /// Whether an entry that these servers have stored is on a quorum.
    pub fn commits(self, params: &Raft, ranking: &[NodeId], holders: NodeSet) -> bool {
        self.groups().all(|group| is_commit_quorum(params, group, ranking, holders))
    }

    /// The highest value that a quorum has reached: with `matchIndex` values of 9, 7, 5, 3 and 1, it is 5.
    pub fn reached(self, params: &Raft, ranking: &[NodeId], value: &dyn Fn(NodeId) -> u64) -> u64 {
        let reached_by = |group: NodeSet| {
            if group.is_empty() {
                return u64::MAX;
            }
            let at_least = |least| group.iter().filter(|id| value(*id) >= least).collect();
            let mut highest = 0;
            for least in group.iter().map(value) {
                if least > highest && is_commit_quorum(params, group, ranking, at_least(least)) {
                    highest = least;
                }
            }
            highest
        };
        self.groups().map(reached_by).min().unwrap_or_default()
    }

    /// The groups that each need their own quorum: the members, and in joint consensus the new members too.
    pub(crate) fn groups(self) -> impl Iterator<Item = NodeSet> {
        std::iter::once(self.members).chain(self.is_joint().then_some(self.next))
    }
}

fn is_commit_quorum(params: &Raft, group: NodeSet, ranking: &[NodeId], holders: NodeSet) -> bool {
    let tolerated = params.failure_threshold(group.len());
    if tolerated == 0 || ranking.is_empty() {
        holders.and(group).len() >= params.quorum_size(group.len())
    } else {
        weights::outweigh_the_rest(holders, group, ranking, tolerated)
    }
}

impl Raft {
    /// The initial configuration: the first `voters` servers, or all of them if that is 0.
    pub(crate) fn first_config(&self) -> Config {
        let members = if self.voters == 0 { self.nodes } else { self.voters };
        Config::of((0..members).map(NodeId).collect())
    }

    /// A majority. Without that safeguard it is half of the members, rounded down, so quorums need not intersect.
    pub(crate) fn quorum_size(&self, members: u16) -> u16 {
        if self.majority { majority(members) } else { (members / 2).max(1) }
    }

    /// The number of votes that win an election. Weighted commit quorums can be smaller than a majority, so it
    /// then takes more votes to intersect all of them.
    pub(crate) fn votes_needed(&self, members: u16) -> u16 {
        match self.failure_threshold(members) {
            0 => self.quorum_size(members),
            tolerated => members - tolerated,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::raft::MAX_SERVERS;

    fn servers(numbers: impl IntoIterator<Item = u16>) -> NodeSet {
        numbers.into_iter().map(NodeId).collect()
    }

    #[test]
    fn in_a_transition_both_majorities_have_to_agree() {
        let params = Raft::default();
        let config = Config { members: servers([0, 1, 2]), next: servers([2, 3, 4]) };
        assert!(config.elects(&params, servers([1, 2, 3])));
        assert!(!config.elects(&params, servers([0, 1, 2])), "one of the new alone");
        assert!(!config.elects(&params, servers([2, 3, 4])), "one of the old alone");
        let stored = |node: NodeId| [9, 7, 5, 8, 1][node.index()];
        assert_eq!(config.reached(&params, &[], &stored), 5, "the new have 5 and 8");
    }

    /// The two invariants of the paper on Cabinet, for every size and every threshold: the
    /// heaviest `t + 1` decide, and no `t` servers do.
    #[test]
    fn the_heaviest_servers_decide_and_no_fewer() {
        for nodes in 3..=MAX_SERVERS as u16 {
            for tolerated in 1..=(nodes - 1) / 2 {
                let params = Raft { nodes, cabinet: tolerated, ..Raft::default() };
                let config = params.first_config();
                let ranking: Vec<NodeId> = (0..nodes).map(NodeId).collect();
                let commits = |holders| config.commits(&params, &ranking, holders);
                assert!(commits(servers(0..=tolerated)), "{tolerated} of {nodes}");
                assert!(!commits(servers(0..tolerated)), "{tolerated} of {nodes}");
                let others = servers(tolerated..nodes);
                assert!(commits(others), "{tolerated} of {nodes} have failed");
                // Every election quorum intersects every commit quorum.
                assert!(config.elects(&params, others));
                assert!(!config.elects(&params, servers(tolerated..nodes - 1)));
            }
        }
    }
}
