//! For the observer: why no value can be chosen now.

use super::{Edition, Paxos};
use common::quorum::{is_reached_by, majority};
use pattern::clients::{Evidence, Testimony, obstacle};

pub(super) fn give(params: &Paxos, evidence: &Evidence<impl Edition>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let acceptors = params.acceptor_ids().collect();
    let quorum = majority(params.acceptors);
    let may_finish = |id| cluster.is_paused(id) || is_reached_by(cluster, id, acceptors, quorum);
    if params.majorities && !params.proposer_ids().any(may_finish) {
        obstacle(testimony, "no proposer reaches a majority");
    }
}
