//! For the observer: all copies of the register, and which writes have lost to which.

use super::options::Mode;
use super::{Cap, Message, Node, REGISTER, Version};
use common::quorum::majority;
use common::steps::obstacle;
use pattern::clients::{self, Evidence, Rule, Sighting, Testimony, witness};
use pattern::ledger;
use pattern::prelude::*;

pub(super) fn give(rules: &Cap, evidence: &Evidence<Cap>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let allowance = (cluster.options().mode == Mode::Ap).then_some("mode=ap");

    let stored = cluster.ids().map(|id| cluster.disk(id).copy);
    let in_memory = cluster.ids().map(|id| match cluster.node(id)? {
        Node::Replica(replica) => replica.requests.waiting()?.newest,
        Node::Client(_) => None,
    });
    let in_flight = evidence.in_flight.iter().map(|message| match message {
        Message::State(_, copy) | Message::Store(_, copy) => *copy,
        _ => None,
    });
    let copies = stored.chain(in_memory).chain(in_flight);
    let held = collect(copies.map(|copy| (REGISTER, copy.map(|copy| copy.value))));

    // Linearizability does not deny a loss that nobody has read.
    testimony.count("write", Rule::LostWrites(held), &[]).allowed_by(allowance);
    testimony
        .count("read", Rule::StaleValues { tombstone: None }, &["linearizable", "ap-linearizable"])
        .allowed_by(allowance);

    let lacks_majority = |client| {
        let node = rules.node_of(client);
        let reached =
            (0..rules.nodes).filter(|other| obstacle(cluster, node, NodeId(*other)).is_none());
        obstacle(cluster, client, node).is_none() && reached.count() < majority(rules.nodes).into()
    };
    let is_explained = cluster.ids().skip(rules.nodes.into()).any(lacks_majority)
        && ledger::of(testimony).waiting().all(|request| lacks_majority(request.client));
    if rules.majority && is_explained {
        clients::obstacle(testimony, "a client's node cannot reach a majority");
    }
}

/// A node is about to keep the newer of two copies.
pub(super) fn witness_choice(cx: &mut Cx<Cap>, copies: [Option<Version>; 2]) {
    if let [Some(own), Some(other)] = copies
        && own != other
    {
        let (loser, winner) = (own.min(other).value, own.max(other).value);
        witness(cx, Sighting::Outranked { key: REGISTER, loser, winner });
    } else if let [None, Some(first)] = copies {
        witness(cx, Sighting::Held(REGISTER, first.value));
    }
}
