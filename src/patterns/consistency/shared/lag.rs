//! For the ledger and the observer: writes that one node acknowledges, and the others apply later.
//!
//! The ledger has a lane from each replica to each other one. Its lag is what the first has accepted, less what the
//! second has processed.

use std::hash::Hash;

use super::gossip::{Operation, OperationId};
use super::versions::VersionVector;
use common::digest::digest_of;
use kernel::history::Key;
use kernel::order::by_key;
use pattern::clients::{Rule, Testimony};
use pattern::ledger::{self, Class, Outcome, REPLICA_UPDATE, replica_lane};
use pattern::prelude::*;

/// Enters a write that succeeds locally. `applied` includes it.
pub(crate) fn accept_write<P: Pattern>(cx: &mut Cx<P>, applied: &VersionVector) {
    ledger::immediate(cx, Class::Write, Outcome::Succeeded);
    let me = cx.me();
    for peer in cx.peers() {
        ledger::accepted(cx, REPLICA_UPDATE, replica_lane(me, peer), applied.get(me).into());
    }
}

/// Reports which writes of its peers a replica has applied.
pub(crate) fn report_applied<P: Pattern>(cx: &mut Cx<P>, applied: &VersionVector) {
    let me = cx.me();
    for peer in cx.peers() {
        ledger::processed(cx, REPLICA_UPDATE, replica_lane(peer, me), applied.get(peer).into());
    }
}

/// The number of different operations among these copies. Their ids do not tell, because a wiped replica reuses them.
pub(crate) fn distinct<'a, T: Hash + 'a>(copies: impl Iterator<Item = &'a Operation<T>>) -> u32 {
    let mut digests = collect(copies.map(digest_of));
    // Sorts them, so that equal ones are adjacent.
    by_key(&mut digests, |digest| *digest);
    digests.dedup();
    digests.len() as u32
}

/// The rule that counts each of these operations once, however many replicas it was found at. Without any, it makes no
/// claim.
pub(crate) fn skipped(harmed: impl Iterator<Item = OperationId>) -> Rule {
    let due = collect(harmed.map(|id| (Key(b'a' + id.node.0 as u8), id.number)));
    Rule::Skipped { due, done: Vec::new() }
}

/// Counts the writes of which no copy is left. If all are `kept`, it makes no claim, because a merge can still have
/// discarded their effect.
pub(crate) fn count_destroyed(testimony: &mut Testimony, noun: &'static str, kept: u32) {
    if u64::from(kept) < ledger::of(testimony).outcomes().served() {
        // The rule treats the writes as increments of a counter that has only reached `kept`.
        testimony.count(noun, Rule::LostIncrements(kept), &[]);
    }
}
