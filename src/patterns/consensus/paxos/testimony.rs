//! What Paxos tells the observer, which judges a run from the clients' side: the *obstacle* that explains an outage.
//! The only one is that no proposer can exchange messages with a majority of the acceptors.

use super::Paxos;
use common::quorum::{is_reached_by, majority};
use pattern::clients::{Evidence, Testimony};

pub(super) fn give(params: &Paxos, evidence: &Evidence<Paxos>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let acceptors = params.acceptor_ids().collect();
    let quorum = majority(params.acceptors);
    // A paused proposer exchanges no messages now, but may finish when it resumes.
    let may_finish = |id| cluster.is_paused(id) || is_reached_by(cluster, id, acceptors, quorum);
    // Without the safeguard `majorities`, a proposer needs no majority.
    if params.majorities && !params.proposer_ids().any(may_finish) {
        testimony.obstacle = Some("no proposer reaches a majority");
    }
}
