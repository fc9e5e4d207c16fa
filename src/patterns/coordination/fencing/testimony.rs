//! Tells the observer, which counts the harm to clients, how to find lost updates: those that were reported as
//! successful, although the storage lacks their writes, or a stale write has overwritten them.

use super::{Cluster, Fencing, Kind, THE_SERVICE, THE_STORAGE};
use crate::shared::lock::{Fence as Token, testify_losses};
use kernel::vec_map::VecMap;
use pattern::clients::{Evidence, Testimony};
use pattern::ledger;
use pattern::prelude::*;

/// Counts the acknowledged updates that a former holder has overwritten. The storage only remembers its latest writes.
#[derive(Clone, Debug, Default)]
pub(super) struct Overwrites {
    /// The token of each worker that believes it holds the lock.
    tokens: VecMap<NodeId, Token>,
    /// The token of the storage's last write, if that has ended an acknowledged update.
    acknowledged: Option<Token>,
    count: u32,
}

impl Overwrites {
    /// Follows an event of a node, which believes it holds the token `held` afterwards.
    pub(super) fn observe(&mut self, cluster: &Cluster, id: NodeId, held: Option<Token>) {
        let stored = cluster.disk(THE_STORAGE).storage.latest.last().map(|(token, _)| *token);
        if let Some(replaced) = self.acknowledged.take_if(|token| Some(*token) != stored) {
            // A lock service that has lost its disk gives lower tokens to later holders.
            let is_ordered = cluster.disk(THE_SERVICE).granted >= replaced;
            self.count += u32::from(is_ordered && stored.is_some_and(|token| token < replaced));
        }

        if let Some(token) = held {
            self.tokens.insert(id, token);
        } else if let Some(token) = self.tokens.remove(&id)
            && cluster.received(Kind::Accepted)
            && stored == Some(token)
        {
            self.acknowledged = stored;
        }
    }
}

pub(super) fn give(params: &Fencing, evidence: &Evidence<Fencing>, testimony: &mut Testimony) {
    testimony.locks_expire = true;

    // An update takes `params.writes` writes, so the storage has at most this many updates.
    let stored = evidence.cluster.disk(THE_STORAGE).storage.count / u32::from(params.writes);
    let succeeded = ledger::of(testimony).outcomes().succeeded as u32;
    let kept = stored.min(succeeded.saturating_sub(evidence.audit.overwrites.0.count));
    testify_losses("update", kept, params.token_check, evidence.journal, testimony);
}
