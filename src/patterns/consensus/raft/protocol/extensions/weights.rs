//! Weighted quorums (Cabinet; Zhang et al. 2025): a commit need not wait for slow servers.
//!
//! The leader ranks the servers by how fast they responded, and gives the first ones the most weight. An entry is
//! committed when its holders have more than half of the weight. To tolerate t failures, the weights are chosen
//! so that the t + 1 heaviest servers are enough, and no t servers are. An election then needs all but t votes,
//! so that some voter has each committed entry.

use crate::raft::protocol::leader::Leader;
use crate::raft::{Context, MAX_SERVERS, Raft, SERVER};
use common::quorum::NodeSet;
use kernel::lists::PushNew;
use pattern::prelude::*;

impl Raft {
    /// The number of failures t that weighted quorums tolerate, at most a minority; 0 without weights.
    pub(crate) fn failure_threshold(&self, members: u16) -> u16 {
        self.cabinet.min(members.saturating_sub(1) / 2)
    }
}

impl Leader {
    /// A new leader ranks itself first, and the others by their numbers.
    pub(crate) fn assign_weights(&mut self, cx: &Context) {
        if cx.params().cabinet > 0 {
            self.ranking = cx.nodes(SERVER).collect();
            self.reassign_weights(cx.me());
        }
    }

    pub(crate) fn record_responder(&mut self, follower: NodeId) {
        if !self.ranking.is_empty() {
            self.responders.push(follower);
        }
    }

    /// After a commit the leader comes first, then the followers in order of response, then the others as before.
    pub(crate) fn reassign_weights(&mut self, me: NodeId) {
        if self.ranking.is_empty() {
            return;
        }
        let previous = std::mem::replace(&mut self.ranking, vec![me]);
        self.ranking.extend_new(std::mem::take(&mut self.responders).into_iter().chain(previous));
    }
}

/// Whether the holders of an entry have more than half of a group's weight.
pub(crate) fn outweigh_the_rest(
    holders: NodeSet,
    group: NodeSet,
    ranking: &[NodeId],
    tolerated: u16,
) -> bool {
    let ranked = ranking.iter().filter(|id| group.contains(**id));
    let mut total = 0;
    let mut held = 0;
    for (server, weight) in ranked.zip(weights(group.len(), tolerated)) {
        total += weight;
        if holders.contains(*server) {
            held += weight;
        }
    }
    held * 2 > total
}

/// The weights by rank: a geometric sequence in which the `tolerated + 1` heaviest have more than half of the
/// total, and the `tolerated` heaviest have less.
fn weights(servers: u16, tolerated: u16) -> [u64; MAX_SERVERS] {
    // Each weight is `percent`% of the next. All are scaled by a power of 100, so that they are integers.
    let with_ratio = |percent: u64| {
        let mut weights = [0; MAX_SERVERS];
        for (rank, weight) in (0..servers).zip(&mut weights) {
            *weight = percent.pow((servers - 1 - rank).into()) * 100_u64.pow(rank.into());
        }
        weights
    };
    let fits = |weights: &[u64; MAX_SERVERS]| {
        let heaviest = |count: u16| weights[..usize::from(count)].iter().sum::<u64>();
        let total = heaviest(servers);
        heaviest(tolerated) * 2 < total && heaviest(tolerated + 1) * 2 > total
    };

    // Some ratio between 1.01 and 1.99 fits every minority of up to nine servers.
    (101..200).map(with_ratio).find(fits).unwrap_or([1; MAX_SERVERS])
}
