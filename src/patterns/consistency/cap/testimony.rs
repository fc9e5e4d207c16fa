//! Tells the observer, which counts the harm to clients, which copies of the register exist and which writes have lost
//! to which, so that it can find lost writes and stale reads. Each `count` names a harm, the rule that finds it, and
//! the properties that deny it. `allowed_by` names a setting that accepts the harm.

use super::{Cap, Cluster, Context, Message, Mode, Node, REGISTER, Version};
use common::logs::talk;
use common::quorum::{is_reached_by, majority};
use pattern::clients::{Evidence, Rule, Sighting, Testimony, witness};
use pattern::ledger;
use pattern::prelude::*;

pub(super) fn give(params: &Cap, evidence: &Evidence<Cap>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let allowance = (params.mode == Mode::Ap).then_some("mode=ap");

    // A write is not lost while a disk, a running request or a message has it.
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

    // No property denies a lost write: linearizability holds until somebody reads.
    testimony.count("write", Rule::LostWrites(held), &[]).allowed_by(allowance);
    testimony
        .count("read", Rule::StaleValues { tombstone: None }, &["linearizable", "ap-linearizable"])
        .allowed_by(allowance);

    if params.majority && waits_for_majority(params, cluster, testimony) {
        testimony.obstacle = Some("a client's node cannot reach a majority");
    }
}

/// Whether some client reaches its node while that node reaches no majority, and every waiting client is such a one.
fn waits_for_majority(params: &Cap, cluster: &Cluster, testimony: &Testimony) -> bool {
    let lacks_majority = |client| {
        let node = params.node_of(client);
        talk(cluster, client, node)
            && !is_reached_by(cluster, node, params.replicas().collect(), majority(params.nodes))
    };
    let mut clients = cluster.ids().skip(params.nodes.into());
    clients.any(lacks_majority)
        && ledger::of(testimony).waiting().all(|request| lacks_majority(request.client))
}

/// A node is about to keep the newer of two copies. Reports which one loses, or else that the node gets its first.
pub(super) fn witness_choice(own: Option<Version>, other: Option<Version>, cx: &mut Context) {
    if let (Some(own), Some(other)) = (own, other)
        && own != other
    {
        let loser = own.min(other).value;
        let winner = own.max(other).value;
        witness(cx, Sighting::Outranked { key: REGISTER, loser, winner });
    } else if let (None, Some(first)) = (own, other) {
        witness(cx, Sighting::Held(REGISTER, first.value));
    }
}
