//! For the observer: the store of the latest leader, once it has executed its whole log.

use super::server::State;
use super::{MultiPaxos, Node};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(evidence: &Evidence<MultiPaxos>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let latest = cluster.ids().map(|id| cluster.disk(id).promised).max();
    let leader = cluster.ids().find_map(|id| {
        let (Node::Server(server), disk) = (cluster.node(id)?, cluster.disk(id)) else {
            return None;
        };
        let is_latest = server.state == State::Leading && Some(disk.promised) == latest;
        (is_latest && disk.decided as usize == disk.log.len()).then_some((server, disk.log.len()))
    });
    let (leader, slots) = leader.unzip();
    let held = collect(
        (b'a'..=b'z').map(Key).filter_map(|key| Some((key, leader?.store.get(&key).copied()))),
    );

    // A leader that lacks a decided slot breaks agreement only when it decides that again.
    let lacks_slot = slots.is_some_and(|slots| slots < evidence.audit.items().count());
    let properties: &[&str] = if lacks_slot { &[] } else { &["one-command"] };
    // A client that has lost its disk reuses serial numbers, so a decided write can be taken for a retry.
    testimony.count("write", Rule::LostWrites(held), properties).assumes_disks();
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
}
