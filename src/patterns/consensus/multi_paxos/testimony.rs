//! What Multi-Paxos tells the observer, which judges a run from the clients' side: which values the store holds, so
//! that it can count lost writes, and whether a majority is connected, so that it can explain an outage.
//!
//! The store is that of the latest leader, once it has executed its whole log. Until then, the disks may prove what the
//! next leader will find. Each `count` names a harm, the rule that finds it, and the properties that forbid it.

use super::server::Server;
use super::{MultiPaxos, Node};
use common::quorum::{first, majority, testify_majority};
use kernel::history::Key;
use pattern::clients::{Evidence, Rule, Testimony};
use pattern::view::collect;

/// The state that a leader has or will reach, and the number of slots that it has executed by then.
struct Settled {
    server: Server,
    slots: usize,
}

pub(super) fn give(
    params: &MultiPaxos,
    evidence: &Evidence<MultiPaxos>,
    testimony: &mut Testimony,
) {
    // Keys are single letters. Without a settled store, no key has a known value, and no write counts as lost.
    let settled = current_leader(evidence).or_else(|| next_leader(params, evidence));
    let value = |key| Some((key, settled.as_ref()?.server.store.get(&key).copied()));
    let stored_values = collect((b'a'..=b'z').map(Key).filter_map(value));

    // A leader that lacks a decided slot breaks agreement only when it decides that slot again.
    let lacks_slot = settled.is_some_and(|leader| leader.slots < slots_ever_decided(evidence));
    let properties: &[&str] = if lacks_slot { &[] } else { &["one-command"] };
    // A client that has lost its disk reuses serial numbers, so a decided write can be taken for a retry.
    testimony.count("write", Rule::LostWrites(stored_values), properties).assumes_disks();
    testimony.count("read", Rule::StaleValues { tombstone: None }, &["linearizable"]);
    if params.majorities {
        testify_majority(evidence.cluster, first(params.servers), testimony);
    }
}

/// The audit, which is the memory of the property checks, has an item for each slot that any server has decided.
fn slots_ever_decided(evidence: &Evidence<MultiPaxos>) -> usize {
    evidence.audit.items().count()
}

/// The leader with the highest ballot, if it has executed its whole log.
fn current_leader(evidence: &Evidence<MultiPaxos>) -> Option<Settled> {
    let cluster = evidence.cluster;
    let highest = cluster.ids().map(|id| cluster.disk(id).promised).max()?;
    cluster.ids().find_map(|id| {
        let Node::Server(server) = cluster.node(id)? else { return None };
        let disk = cluster.disk(id);
        let slots = disk.log.len();
        let is_settled =
            server.leads() && disk.promised == highest && disk.decided as usize == slots;
        is_settled.then(|| Settled { server: server.clone(), slots })
    })
}

/// The state that any next leader will reach, if the disks leave no doubt about it.
fn next_leader(params: &MultiPaxos, evidence: &Evidence<MultiPaxos>) -> Option<Settled> {
    let disks = collect(first(params.servers).iter().map(|id| evidence.cluster.disk(id)));
    let furthest = disks.iter().max_by_key(|disk| disk.decided)?;
    let decided = furthest.decided as usize;

    // A new leader's phase 1 finds every command that a majority has, and keeps it if the safeguard `adopts` is on.
    let survives = |slot: usize| {
        let command = furthest.log[slot].as_ref().map(|proposal| &proposal.command);
        let accepted = disks.iter().filter_map(|disk| disk.log.get(slot)?.as_ref());
        let copies = accepted.filter(|proposal| Some(&proposal.command) == command).count();
        params.adopts && copies >= majority(params.servers).into()
    };
    // A server that has lost its disk may have been the only one to know that a later slot is decided.
    let is_complete = decided >= slots_ever_decided(evidence)
        || disks.iter().all(|disk| disk.log.len() <= decided);
    (is_complete && (0..decided).all(survives))
        .then(|| Settled { server: Server::recovered(furthest), slots: decided })
}
