//! For the ledger and the observer: writes that one node acknowledges, and the others apply later.

use std::hash::{Hash, Hasher};

use super::gossip::Operation;
use super::versions::VersionVector;
use kernel::digest::Digest;
use kernel::order::by_key;
use pattern::clients::{Rule, Testimony};
use pattern::ledger::{self, Class, Outcome};
use pattern::prelude::*;

/// The backlog of replication: one for each write and each replica that lacks it.
pub(crate) const UPDATE: &str = "pending replica update";

pub(crate) fn lane(origin: NodeId, replica: NodeId) -> u32 {
    u32::from(origin.0) << 16 | u32::from(replica.0)
}

/// Enters a write that succeeds locally. `applied` includes it.
pub(crate) fn accept_write<P: Pattern>(cx: &mut Cx<P>, applied: &VersionVector) {
    ledger::immediate(cx, Class::Write, Outcome::Succeeded);
    let me = cx.me();
    for peer in cx.peers() {
        ledger::accepted(cx, UPDATE, lane(me, peer), applied.get(me).into());
    }
}

/// Reports which writes of its peers a replica has applied.
pub(crate) fn report_applied<P: Pattern>(cx: &mut Cx<P>, applied: &VersionVector) {
    let me = cx.me();
    for peer in cx.peers() {
        ledger::processed(cx, UPDATE, lane(peer, me), applied.get(peer).into());
    }
}

/// The number of different operations among these copies. Their ids do not tell, because a wiped replica reuses them.
pub(crate) fn distinct<'a, T: Hash + 'a>(copies: impl Iterator<Item = &'a Operation<T>>) -> u32 {
    let mut digests = collect(copies.map(|operation| {
        let mut digest = Digest::EMPTY;
        operation.hash(&mut digest);
        digest.finish()
    }));
    by_key(&mut digests, |digest| *digest);
    digests.dedup();
    digests.len() as u32
}

/// Counts the writes of which no copy is left. If all are `kept`, it makes no claim, because a merge can still have
/// discarded their effect.
pub(crate) fn count_destroyed(testimony: &mut Testimony, noun: &'static str, kept: u32) {
    if u64::from(kept) < ledger::of(testimony).outcomes().served() {
        testimony.count(noun, Rule::LostIncrements(kept), &[]);
    }
}
