//! For the observer: the store of a leader that has applied all committed entries.

use super::{Node, Raft};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(evidence: &Evidence<Raft>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let latest = cluster.ids().map(|id| cluster.disk(id).term).max();
    let leader = cluster.ids().find_map(|id| match cluster.node(id)? {
        Node::Server(server)
            if server.leads() && cluster.disk(id).log.term(server.applied) == latest =>
        {
            Some(server)
        }
        Node::Server(_) | Node::Client(_) => None,
    });
    let held =
        collect((b'a'..=b'z').map(Key).filter_map(|key| Some((key, leader?.machine.get(key)))));

    // A client that has lost its disk reuses serial numbers. Its write is then in every log, but is taken for a retry.
    testimony
        .count("write", Rule::LostWrites(held), &["leader-completeness", "state-machine-safety"])
        .assumes_disks();
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
}
