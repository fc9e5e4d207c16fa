//! Who decides: configurations (section 6), and when those who agree are enough. Knows no logs and no
//! terms.

use std::fmt;

use super::{MAX_SERVERS, Raft};
use common::quorum::{NodeSet, majority};
use pattern::prelude::*;

/// The voters. During a membership change both the old and the new ones have to agree: joint consensus (section
/// 6).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Config {
    /// The members: Cold of the paper in a transition.
    pub members: NodeSet,
    /// In a transition the members to come, Cnew; otherwise empty.
    pub next: NodeSet,
}

impl Raft {
    /// The configuration in which the cluster begins.
    pub(super) fn first_config(&self) -> Config {
        let members = if self.voters == 0 { self.nodes } else { self.voters };
        Config::of((0..members).map(NodeId).collect())
    }

    /// The quorum size for elections and commits. Without the majority safeguard it is half of the members,
    /// rounded down, so two quorums need not intersect.
    pub(super) fn majority_of(&self, members: u16) -> u16 {
        if self.majority { majority(members) } else { (members / 2).max(1) }
    }

    /// The number of failures that weighted quorums tolerate; 0 if quorums are not weighted.
    pub(super) fn failure_threshold(&self, members: u16) -> u16 {
        self.cabinet.min(members.saturating_sub(1) / 2)
    }

    /// The number of votes that win an election. With weighted quorums it is all members but the tolerated
    /// failures, so that some voter has each committed entry.
    pub(super) fn votes_needed(&self, members: u16) -> u16 {
        match self.failure_threshold(members) {
            0 => self.majority_of(members),
            spare => members - spare,
        }
    }
}

impl Config {
    /// A configuration outside of any transition.
    pub fn of(members: NodeSet) -> Config {
        Config { members, next: NodeSet::default() }
    }

    /// Whether two majorities have to agree.
    pub fn is_joint(self) -> bool {
        !self.next.is_empty()
    }

    /// All servers that have a say.
    pub fn voters(self) -> NodeSet {
        self.members.or(self.next)
    }

    /// Whether these votes elect a leader: a majority of the old and of the new members. Weighted quorums
    /// ([`Raft::cabinet`]) need enough votes to intersect every commit quorum.
    pub fn elects(self, rules: &Raft, votes: NodeSet) -> bool {
        self.halves().all(|half| votes.and(half).len() >= rules.votes_needed(half.len()))
    }

    /// Whether these servers, having stored an entry, commit it. The ranking puts those first who
    /// weigh most; it is looked at only where servers weigh differently.
    pub fn commits(self, rules: &Raft, ranking: &[NodeId], having: NodeSet) -> bool {
        self.halves().all(|half| half_commits(rules, half, ranking, having))
    }

    /// The highest value that a quorum has reached.
    pub fn reached(self, rules: &Raft, ranking: &[NodeId], value: &dyn Fn(NodeId) -> u64) -> u64 {
        let halves = self.halves().map(|half| {
            let having = |least| half.iter().filter(|it| value(*it) >= least).collect();
            let commits = |it| half_commits(rules, half, ranking, having(it));
            let higher = |best, it| if it > best && commits(it) { it } else { best };
            if half.is_empty() { u64::MAX } else { half.iter().map(value).fold(0, higher) }
        });
        halves.min().unwrap_or_default()
    }

    /// The sets that have to agree, each by itself.
    fn halves(self) -> impl Iterator<Item = NodeSet> {
        [Some(self.members), self.is_joint().then_some(self.next)].into_iter().flatten()
    }

    /// How many votes elect a leader: `3`, or in a transition `3, and 2 of n2 n3 n4`.
    pub(super) fn votes_in_words(self, rules: &Raft) -> String {
        let needed = rules.votes_needed(self.members.len());
        if !self.is_joint() {
            return needed.to_string();
        }
        let next = rules.votes_needed(self.next.len());
        format!("{needed}, and {next} of {}", rules.names(self.next.iter()))
    }
}

/// `members n0 n1 n2`, or in a transition `members n0 n1 n2 and n2 n3 n4`.
impl fmt::Display for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |half: NodeSet| join(half.iter().map(|it| format!("n{}", it.0)), " ");
        write!(f, "members {}", join(self.halves().map(names), " and "))
    }
}

/// Whether enough of a set are among these.
fn half_commits(rules: &Raft, half: NodeSet, ranking: &[NodeId], having: NodeSet) -> bool {
    let spare = rules.failure_threshold(half.len());
    if spare == 0 || ranking.is_empty() {
        return having.and(half).len() >= rules.majority_of(half.len());
    }
    let ranked = ranking.iter().filter(|it| half.contains(**it));
    let (mut all, mut heard) = (0, 0);
    for (server, weight) in ranked.zip(weights(half.len(), spare)) {
        all += weight;
        heard += if having.contains(*server) { weight } else { 0 };
    }
    heard * 2 > all
}

/// What the servers of Cabinet weigh, the first of the ranking most: each by the same ratio more
/// than the next, so that the first `spare + 1` outweigh all others, and `failure_threshold` of them do not.
/// So any set that commits has more than `failure_threshold` servers, and any `failure_threshold` may fail.
///
/// The ratio is looked for in hundredths; there is one for any minority of up to nine servers.
fn weights(servers: u16, spare: u16) -> [u64; MAX_SERVERS] {
    let by = |ratio: u64| {
        let mut weights = [0; MAX_SERVERS];
        for (index, weight) in (0..servers).zip(&mut weights) {
            *weight = ratio.pow((servers - 1 - index).into()) * 100_u64.pow(index.into());
        }
        weights
    };
    let fits = |weights: &[u64; MAX_SERVERS]| {
        let heaviest = |count: u16| weights[..usize::from(count)].iter().sum::<u64>();
        let all = heaviest(servers);
        heaviest(spare) * 2 < all && heaviest(spare + 1) * 2 > all
    };
    (101..200).map(by).find(fits).unwrap_or([1; MAX_SERVERS])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn servers(numbers: impl IntoIterator<Item = u16>) -> NodeSet {
        numbers.into_iter().map(NodeId).collect()
    }

    #[test]
    fn in_a_transition_both_majorities_have_to_agree() {
        let rules = Raft::default();
        let config = Config { members: servers([0, 1, 2]), next: servers([2, 3, 4]) };
        assert!(config.elects(&rules, servers([1, 2, 3])));
        assert!(!config.elects(&rules, servers([0, 1, 2])), "one of the new alone");
        assert!(!config.elects(&rules, servers([2, 3, 4])), "one of the old alone");
        let stored = |node: NodeId| [9, 7, 5, 8, 1][node.index()];
        assert_eq!(config.reached(&rules, &[], &stored), 5, "the new have 5 and 8");
    }

    /// The two invariants of the paper on Cabinet, for every size and every threshold: the
    /// heaviest `t + 1` decide, and no `t` servers do.
    #[test]
    fn the_heaviest_servers_decide_and_no_fewer() {
        for nodes in 3..=MAX_SERVERS as u16 {
            for spare in 1..=(nodes - 1) / 2 {
                let rules = Raft { nodes, cabinet: spare, ..Raft::default() };
                let config = rules.first_config();
                let ranking: Vec<NodeId> = (0..nodes).map(NodeId).collect();
                let commits = |having| config.commits(&rules, &ranking, having);
                assert!(commits(servers(0..=spare)), "{spare} of {nodes}");
                assert!(!commits(servers(0..spare)), "{spare} of {nodes}");
                let others = servers(spare..nodes);
                assert!(commits(others), "{spare} of {nodes} have failed");
                // Every election quorum intersects every commit quorum.
                assert!(config.elects(&rules, others));
                assert!(!config.elects(&rules, servers(spare..nodes - 1)));
            }
        }
    }
}
