//! For the observer: what the store holds, and whether a majority is connected.
//!
//! The store is that of the latest leader, once it has executed its whole log. Until then, the disks may prove what the
//! next leader will find.

use super::server::{Server, State};
use super::{MultiPaxos, Node};
use common::quorum::{first, majority, testify_majority};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

pub(super) fn give(rules: &MultiPaxos, evidence: &Evidence<MultiPaxos>, testimony: &mut Testimony) {
    let cluster = evidence.cluster;
    let latest = cluster.ids().map(|id| cluster.disk(id).promised).max();
    let leader = cluster.ids().find_map(|id| {
        let (Node::Server(server), disk) = (cluster.node(id)?, cluster.disk(id)) else {
            return None;
        };
        let is_latest = server.state == State::Leading && Some(disk.promised) == latest;
        (is_latest && disk.decided as usize == disk.log.len())
            .then(|| (server.clone(), disk.log.len()))
    });
    let (leader, slots) = leader.or_else(|| successor(rules, evidence)).unzip();
    let held = collect(
        (b'a'..=b'z')
            .map(Key)
            .filter_map(|key| Some((key, leader.as_ref()?.store.get(&key).copied()))),
    );

    // A leader that lacks a decided slot breaks agreement only when it decides that again.
    let lacks_slot = slots.is_some_and(|slots| slots < evidence.audit.items().count());
    let properties: &[&str] = if lacks_slot { &[] } else { &["one-command"] };
    // A client that has lost its disk reuses serial numbers, so a decided write can be taken for a retry.
    testimony.count("write", Rule::LostWrites(held), properties).assumes_disks();
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
    if rules.majorities {
        testify_majority(cluster, first(rules.servers), testimony);
    }
}

/// The state that any next leader will reach, with its number of slots, if the disks leave no doubt about it.
fn successor(rules: &MultiPaxos, evidence: &Evidence<MultiPaxos>) -> Option<(Server, usize)> {
    let disks = collect(first(rules.servers).iter().map(|id| evidence.cluster.disk(id)));
    let furthest = disks.iter().max_by_key(|disk| disk.decided)?;
    let decided = furthest.decided as usize;

    // Phase 1 finds every command that a majority has.
    let survives = |slot: usize| {
        let command = furthest.log[slot].as_ref().map(|proposal| &proposal.command);
        let accepted = disks.iter().filter_map(|disk| disk.log.get(slot)?.as_ref());
        let copies = accepted.filter(|proposal| Some(&proposal.command) == command).count();
        rules.adopts && copies >= majority(rules.servers).into()
    };
    // A server that has lost its disk may have been the only one to know that a later slot is decided.
    let is_complete = decided >= evidence.audit.items().count()
        || disks.iter().all(|disk| disk.log.len() <= decided);
    (is_complete && (0..decided).all(survives)).then(|| (Server::recovered(furthest), decided))
}
