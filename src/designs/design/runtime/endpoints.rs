//! What a caller knows of the replicas of a block, and which of them it calls.

use std::collections::BTreeMap;

use common::{balance, placement};
use kernel::action::Ppm;
use kernel::time::{Duration, Time};

use super::context::Context;
use super::health::{Channel, Checked, Outlier};
use super::message::{Message, Outcome};
use crate::model::{
    AllUnhealthy, Balance, Block, EdgeId, Ejection, FailureClass, Key, Kind, Policy, Route,
};

/// How often a caller asks a replica that is not ready whether it still is not. It may have missed the news.
const REDISCOVER: Duration = Duration::secs(10);

/// Which nodes of a block can take a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Aim {
    /// Any replica of this shard.
    Any(u16),
    /// Its primary, or the leader of a service.
    Primary(u16),
    /// One of the others.
    Replica(u16),
    /// The node with this index.
    Node(u16),
}

#[derive(Clone, Debug, Hash)]
pub struct Endpoints {
    all: Vec<Endpoint>,
    /// For each shard.
    primaries: Vec<Primary>,
    /// For each shard: the replica that is next in turn.
    turns: Vec<u16>,
    /// With active-passive routing: the index of a node in the active region.
    active: u16,
    /// With sticky sessions: the replica of each key.
    sessions: BTreeMap<Key, u16>,
    /// The nodes among which the current choice is made. It only keeps its memory.
    candidates: Vec<u16>,
}

/// What a caller knows of the primary of a shard. Nodes are counted within the shard.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Primary {
    /// The last node that has announced itself as the primary, or has served as it. The others get the replica reads.
    known: u16,
    /// The node that gets the next call for the primary. After a failure or a redirect, this is only a guess.
    presumed: u16,
    /// The highest term that was announced.
    term: u32,
}

#[derive(Clone, Copy, Debug, Default, Hash)]
struct Endpoint {
    outstanding: u16,
    is_ready: bool,
    checked: Checked,
    outlier: Outlier,
    channel: Channel,
    /// Since when it is ready or not, on its own clock.
    announced: Time,
    /// When it is asked again whether it is ready.
    rediscover: Time,
    /// Until when it gets fewer calls, because it has come back.
    slow_until: Time,
}

impl Endpoint {
    fn is_healthy(&self, now: Time) -> bool {
        !self.checked.is_down && !self.outlier.is_ejected(now)
    }
}

impl Endpoints {
    pub fn new(called: &Block, me: u16, now: Time) -> Endpoints {
        let running = match &called.kind {
            Kind::Service(service) => service.replicas,
            _ => called.node_count(),
        };
        // A caller that has started late has missed how the block was scaled.
        let rediscover = if now == Time::ZERO { now + REDISCOVER } else { now };
        let endpoint =
            |index| Endpoint { is_ready: index < running, rediscover, ..Endpoint::default() };
        let shards = usize::from(called.node_count() / called.replicas());
        Endpoints {
            all: (0..called.node_count()).map(endpoint).collect(),
            primaries: vec![Primary::default(); shards],
            turns: vec![me % called.replicas(); shards],
            active: 0,
            sessions: BTreeMap::new(),
            candidates: Vec::new(),
        }
    }

    fn at(&mut self, index: u16) -> &mut Endpoint {
        &mut self.all[usize::from(index)]
    }

    pub fn is_ready(&self, index: u16) -> bool {
        self.all[usize::from(index)].is_ready
    }

    /// The indexes of the nodes that take requests.
    pub fn ready(&self) -> impl Iterator<Item = u16> {
        (0..).zip(&self.all).filter(|(_, it)| it.is_ready).map(|(index, _)| index)
    }

    /// The index of the node for an attempt. `other` has the same attempt already, or has just failed.
    /// The nodes in `excluded` are not chosen even if there is no other.
    pub fn choose(
        &mut self,
        aim: Aim,
        key: Key,
        other: Option<u16>,
        excluded: &[u16],
        edge: EdgeId,
        cx: &mut Context,
    ) -> Option<u16> {
        let (called, policy, now) = (cx.callee(edge), cx.policy(edge), cx.now);
        let replicas = called.replicas();
        let shard = match aim {
            Aim::Node(index) => return Some(index),
            Aim::Any(shard) | Aim::Primary(shard) | Aim::Replica(shard) => shard,
        };
        let first = shard * replicas;
        let primary = if policy.keeps_primary {
            Primary::default()
        } else {
            self.primaries[usize::from(shard)]
        };
        let is_candidate = |index: &u16| match aim {
            Aim::Replica(_) => replicas == 1 || *index != first + primary.known,
            Aim::Primary(_) if policy.keeps_primary => *index == first,
            _ => true,
        };
        self.candidates.clear();
        for index in (first..first + replicas).filter(is_candidate) {
            let endpoint = &mut self.all[usize::from(index)];
            if endpoint.is_ready {
                self.candidates.push(index);
            } else if endpoint.rediscover <= now {
                endpoint.rediscover = now + REDISCOVER;
                cx.send(called.node(index), Message::Discover);
            }
        }
        let panics = policy.panic.is_some_and(|threshold| {
            let is_healthy = |index: &&u16| self.all[usize::from(**index)].is_healthy(now);
            let healthy = self.candidates.iter().filter(is_healthy).count();
            is_below(healthy, self.candidates.len(), threshold)
        });
        if (policy.reconnect.is_some() || !excluded.is_empty())
            && !self.prefer(|index, endpoint| {
                endpoint.channel.is_usable(now) && !excluded.contains(&index)
            })
        {
            return None;
        }
        if !panics
            && !self.prefer(|_, it| it.is_healthy(now))
            && policy.all_unhealthy == AllUnhealthy::Fail
        {
            return None;
        }
        if aim == Aim::Primary(shard) {
            return self.next_from(first + primary.presumed);
        }
        // Also the only candidate makes its region the active one.
        if cx.model.placement.is_spread() && !self.candidates.is_empty() {
            self.route(called, policy, cx);
        }
        if let [] | [_] = self.candidates[..] {
            return self.candidates.first().copied();
        }
        if let Some(time) = policy.slow_start {
            // A replica that has come back takes part in a tenth of the choices at first, and then in more and more.
            let draw = cx.rng().below(time.0 * 10);
            self.prefer(|_, it| draw >= it.slow_until.since(now).0 * 9);
        }
        if !matches!(policy.balance, Balance::Hash | Balance::Modulo | Balance::Sticky) {
            self.prefer(|index, _| Some(index) != other);
        }
        self.balance((shard, first), key, policy, cx)
    }

    /// Keeps only the candidates for which something is true, if there are any. Returns whether there are.
    fn prefer(&mut self, is: impl Fn(u16, &Endpoint) -> bool) -> bool {
        let is = |index: &u16| is(*index, &self.all[usize::from(*index)]);
        let found = self.candidates.iter().any(is);
        if found {
            self.candidates.retain(is);
        }
        found
    }

    /// The first candidate from an index on, in a circle.
    fn next_from(&self, index: u16) -> Option<u16> {
        self.candidates.iter().find(|it| **it >= index).or(self.candidates.first()).copied()
    }

    fn route(&mut self, called: &Block, policy: &Policy, cx: &Context) {
        let (placement, me) = (&cx.model.placement, cx.me());
        let region = |index: u16| placement.region(called.node(index));
        match policy.route {
            Route::Any => {}
            Route::Zone
                if self.prefer(|index, _| placement.are_together(called.node(index), me)) => {}
            Route::Zone | Route::Region => {
                _ = self.prefer(|index, _| region(index) == placement.region(me))
            }
            Route::ActivePassive => {
                // The regions are in the order in which the block names them, as its first nodes are.
                let rank = |index: u16| (0..=index).find(|first| region(*first) == region(index));
                let stays = !policy.fails_back
                    && self.candidates.iter().any(|it| region(*it) == region(self.active));
                if !stays {
                    self.active =
                        self.candidates.iter().filter_map(|it| rank(*it)).min().unwrap_or(0);
                }
                let active = region(self.active);
                self.prefer(|index, _| region(index) == active);
            }
        }
    }

    fn balance(
        &mut self,
        (shard, first): (u16, u16),
        key: Key,
        policy: &Policy,
        cx: &mut Context,
    ) -> Option<u16> {
        let (count, hash) = (self.candidates.len(), placement::hash(key.into()));
        let outstanding = |nth: usize| self.all[usize::from(self.candidates[nth])].outstanding;
        let in_turn = self
            .candidates
            .iter()
            .position(|it| *it >= first + self.turns[usize::from(shard)])
            .unwrap_or(0);
        let nth = match policy.balance {
            Balance::RoundRobin => in_turn,
            Balance::Random => cx.rng().below(count as u64) as usize,
            Balance::Least => balance::least(count, in_turn, outstanding),
            Balance::TwoChoices => balance::two_choices(count, cx.rng(), outstanding),
            Balance::Modulo => placement::modulo(hash, count),
            Balance::Hash => {
                let (before, after) = policy
                    .ring
                    .split_at(policy.ring.partition_point(|it| it.0 < placement::position(hash)));
                after
                    .iter()
                    .chain(before)
                    .find_map(|it| self.candidates.binary_search(&(first + it.1)).ok())?
            }
            Balance::Sticky => {
                match self.sessions.get(&key).filter(|it| self.candidates.contains(it)) {
                    Some(index) => return Some(*index),
                    None => {
                        self.sessions.insert(key, self.candidates[in_turn]);
                        in_turn
                    }
                }
            }
        };
        self.turns[usize::from(shard)] = self.candidates[nth] - first + 1;
        Some(self.candidates[nth])
    }

    /// An attempt was sent to a node.
    pub fn begin(&mut self, index: u16, policy: &Policy, now: Time) {
        let endpoint = self.at(index);
        endpoint.outstanding = endpoint.outstanding.saturating_add(1);
        if let Some(ejection) = &policy.eject {
            endpoint.outlier.begin(ejection, now);
        }
    }

    /// An attempt has ended. It has no result if the caller has stopped waiting before its timeout.
    pub fn end(&mut self, index: u16, result: Option<&Outcome>, policy: &Policy, now: Time) {
        let endpoint = self.at(index);
        endpoint.outstanding = endpoint.outstanding.saturating_sub(1);
        let Some(result) = result else { return };
        let failure = result.err().filter(|failure| !failure.reason.is_healthy());
        let class = failure.map(|failure| failure.class());

        match (policy.reconnect, class) {
            (None, _) => {}
            (Some(backoff), Some(FailureClass::Refused)) => endpoint.channel.back_off(backoff, now),
            (Some(_), _) => endpoint.channel = Channel::default(),
        }

        let Some(ejection) = &policy.eject else { return };
        let is_error = class.is_some_and(|class| ejection.on.contains(&class));
        if endpoint.outlier.record(is_error, ejection, now) && self.may_eject(index, ejection, now)
        {
            let endpoint = self.at(index);
            endpoint.slow_until =
                endpoint.outlier.eject(ejection, now) + policy.slow_start.unwrap_or_default();
        }
    }

    /// Whether the limits on ejection allow that of a node.
    fn may_eject(&self, index: u16, ejection: &Ejection, now: Time) -> bool {
        let others = || self.ready().filter(|other| *other != index);
        let replicas = others().count() + 1;
        let ejected =
            others().filter(|other| self.all[usize::from(*other)].outlier.is_ejected(now)).count();
        let has_room = match ejection.is_max_strict {
            true => {
                (ejected as u64)
                    < replicas as u64 * u64::from(ejection.max_share.0) / u64::from(Ppm::ONE.0)
            }
            false => is_below(ejected, replicas, ejection.max_share),
        };
        has_room && replicas >= ejection.min_replicas.into()
    }

    /// A health check has ended.
    pub fn checked(&mut self, index: u16, has_passed: bool, policy: &Policy, now: Time) {
        let endpoint = self.at(index);
        if policy.check.is_some_and(|checks| endpoint.checked.record(has_passed, &checks)) {
            endpoint.slow_until = now + policy.slow_start.unwrap_or_default();
        }
    }

    /// A node has announced whether it takes requests.
    pub fn announced(
        &mut self,
        index: u16,
        is_ready: bool,
        since: Time,
        policy: &Policy,
        now: Time,
    ) {
        let endpoint = self.at(index);
        if since >= endpoint.announced {
            if is_ready && !endpoint.is_ready {
                endpoint.channel = Channel::default();
                endpoint.slow_until = now + policy.slow_start.unwrap_or_default();
            }
            (endpoint.is_ready, endpoint.announced, endpoint.rediscover) =
                (is_ready, since, now + REDISCOVER);
        }
    }

    /// The primary of a node's shard, and the node's place in that shard.
    fn shard_of(&mut self, index: u16, called: &Block) -> (&mut Primary, u16) {
        (&mut self.primaries[usize::from(index / called.replicas())], index % called.replicas())
    }

    /// A node has announced that it is the primary of a term.
    pub fn promoted(&mut self, index: u16, term: u32, called: &Block) {
        let (primary, replica) = self.shard_of(index, called);
        if term >= primary.term {
            *primary = Primary { known: replica, presumed: replica, term };
        }
    }

    /// Another replica takes a node for the primary.
    pub fn presume_primary(&mut self, index: u16, called: &Block) {
        let (primary, replica) = self.shard_of(index, called);
        primary.presumed = replica;
    }

    /// A node has served a call for the primary. A late response from its predecessor changes nothing.
    pub fn confirm_primary(&mut self, index: u16, called: &Block) {
        let (primary, replica) = self.shard_of(index, called);
        if primary.presumed == replica {
            primary.known = replica;
        }
    }

    /// A node that was taken for the primary seems to be gone, so the next one is tried.
    pub fn doubt_primary(&mut self, index: u16, called: &Block) {
        let (primary, replica) = self.shard_of(index, called);
        if primary.presumed == replica {
            primary.presumed = (replica + 1) % called.replicas();
        }
    }

    /// The number of nodes that are ready, and not taken for healthy.
    pub fn unhealthy(&self, now: Time) -> usize {
        self.all.iter().filter(|it| it.is_ready && !it.is_healthy(now)).count()
    }

    /// About how many bytes it takes.
    pub fn size(&self) -> u64 {
        80 * self.all.len() as u64 + 16 * self.sessions.len() as u64
    }
}

/// Whether a part is less than a share of the whole.
fn is_below(part: usize, whole: usize, share: Ppm) -> bool {
    part as u64 * u64::from(Ppm::ONE.0) < whole as u64 * u64::from(share.0)
}
