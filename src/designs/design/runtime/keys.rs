//! Idempotency keys: the calls that were carried out, with their results, and those that are being carried out.

use std::collections::{BTreeMap, VecDeque};

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};

use super::failure::Reason;
use super::message::Caller;

/// The number of a request, and a hash of the steps that have led to a call.
pub type IdempotencyKey = (u32, u32);

/// The response that is kept under a key.
pub type Stored = Result<i64, Reason>;

/// How long a key stays claimed by a replica that may have crashed.
const CLAIM: Duration = Duration::secs(30);

/// The keys of the calls that were carried out.
#[derive(Clone, Debug, Default, Hash)]
pub struct Keys {
    done: BTreeMap<IdempotencyKey, (Time, Stored)>,
    /// The keys in the order of their expiry, if all are kept equally long.
    expiries: VecDeque<(Time, IdempotencyKey)>,
}

impl Keys {
    pub fn get(&self, key: IdempotencyKey, now: Time) -> Option<Stored> {
        self.done.get(&key).filter(|(until, _)| *until > now).map(|(_, stored)| *stored)
    }

    pub fn insert(&mut self, key: IdempotencyKey, until: Time, stored: Stored, now: Time) {
        while let Some((_, old)) = self.expiries.pop_front_if(|(until, _)| *until <= now) {
            if self.get(old, now).is_none() {
                self.done.remove(&old);
            }
        }
        self.done.insert(key, (until, stored));
        // No run is longer.
        if until.since(now) < Duration::secs(3_600) {
            self.expiries.push_back((until, key));
        }
    }

    pub fn len(&self) -> usize {
        self.done.len()
    }

    /// About how many bytes they take.
    pub fn size(&self) -> u64 {
        64 * self.done.len() as u64 + 24 * self.expiries.len() as u64
    }
}

/// What a replica asks of the keys that it shares with the others.
#[derive(Clone, Debug, Hash)]
pub enum KeyQuery {
    /// Claims the key of the request. The claim of a saga does not expire.
    Claim { is_saga: bool },
    /// Ends that claim, with the response if it is to be kept for this long.
    Finish(Option<(Stored, Duration)>),
    /// The replica has started again, and has lost all its claims but these.
    Restarted(Vec<IdempotencyKey>),
}

/// The keys of a service, with the claims of the requests that it is handling. A repeated request waits for the
/// first one.
#[derive(Clone, Debug, Default, Hash)]
pub struct KeyTable {
    pub keys: Keys,
    claims: BTreeMap<IdempotencyKey, Claim>,
}

#[derive(Clone, Debug, Hash)]
struct Claim {
    /// The holder, then those that wait, each with how long it may hold the claim.
    queue: Vec<(Caller, Option<Duration>)>,
    since: Time,
}

/// The response to a claim: what is stored, or else that the key is the caller's.
pub type Grant = (Caller, Option<Stored>);

impl KeyTable {
    /// Claims a key. There is no response yet if somebody else holds it.
    pub fn claim(
        &mut self,
        key: IdempotencyKey,
        caller: Caller,
        expires: bool,
        now: Time,
    ) -> Option<Grant> {
        if let Some(stored) = self.keys.get(key, now) {
            return Some((caller, Some(stored)));
        }
        let claim =
            self.claims.entry(key).or_insert_with(|| Claim { queue: Vec::new(), since: now });
        let is_same = |(it, _): &(Caller, _)| (it.node, it.call) == (caller.node, caller.call);
        match claim.queue.iter_mut().find(|it| is_same(it)) {
            Some((known, _)) => *known = caller,
            None => claim.queue.push((caller, expires.then_some(CLAIM))),
        }
        if claim.queue.len() > 1 && claim.queue[0].1.is_some_and(|it| claim.since + it <= now) {
            claim.queue.remove(0);
            claim.since = now;
        }
        is_same(&claim.queue[0]).then_some((caller, None))
    }

    /// Ends the claim of a node. If a response is kept, all that wait get it; otherwise the next one gets the key.
    pub fn finish(
        &mut self,
        key: IdempotencyKey,
        node: NodeId,
        kept: Option<(Stored, Duration)>,
        now: Time,
    ) -> Vec<Grant> {
        if let Some((stored, ttl)) = kept {
            self.keys.insert(key, now + ttl, stored, now);
            let waiting = self.claims.remove(&key).into_iter().flat_map(|it| it.queue).skip(1);
            return waiting.map(|(caller, _)| (caller, Some(stored))).collect();
        }
        let Some(claim) = self.claims.get_mut(&key).filter(|it| it.queue[0].0.node == node) else {
            return Vec::new();
        };
        claim.queue.remove(0);
        claim.since = now;
        let next = claim.queue.first().map(|(caller, _)| (*caller, None));
        if next.is_none() {
            self.claims.remove(&key);
        }
        next.into_iter().collect()
    }

    /// Forgets the claims of a node that has lost its requests, except those of its sagas.
    pub fn restart(&mut self, node: NodeId, kept: &[IdempotencyKey], now: Time) -> Vec<Grant> {
        for claim in self.claims.values_mut() {
            let holder = claim.queue[0].0;
            claim.queue.retain(|(it, _)| it.node != node || *it == holder);
        }
        let lost: Vec<_> = self.claims.keys().copied().filter(|key| !kept.contains(key)).collect();
        lost.into_iter().flat_map(|key| self.finish(key, node, None, now)).collect()
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        self.keys.size() + 200 * self.claims.len() as u64
    }
}
