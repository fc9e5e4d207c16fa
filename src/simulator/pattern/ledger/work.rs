//! Work that was accepted and is not done, and whether it keeps growing.
//!
//! The time since a backlog was last empty is divided into at most 16 intervals, which double in length when they run
//! out. Each keeps the smallest size in it, its floor. A burst does not raise the floors; a slow consumer does.

use std::cmp::Reverse;

use kernel::ids::NodeId;
use kernel::time::{Duration, Time};
use kernel::vec_map::VecMap;

const INTERVALS_MAX: usize = 16;
/// The first length of an interval. Growth is judged from half of the intervals on, so after two seconds.
const INTERVAL_MIN: Duration = Duration::millis(250);
/// Over four intervals the floor must rise by one part in this many. Steady growth from zero gives at least one in three.
const GROWTH_PARTS: u64 = 5;
/// It must rise by this much on top, because small queues wander.
const GROWTH_MIN: u64 = 4;

/// The backlog of replication: one for each write and each replica that lacks it. The low half of a lane is the replica.
pub const REPLICA_UPDATE: &str = "pending replica update";

/// The lane of the writes that a replica gets from one of several origins.
pub fn replica_lane(origin: NodeId, replica: NodeId) -> u32 {
    u32::from(origin.0) << 16 | u32::from(replica.0)
}

#[derive(Clone, Copy, Default)]
struct Lane {
    accepted: u64,
    processed: u64,
    /// The node that has all of it, if one does.
    holder: Option<NodeId>,
}

impl Lane {
    fn size(self) -> u64 {
        self.accepted.saturating_sub(self.processed)
    }
}

/// One kind of outstanding work.
#[derive(Clone)]
pub struct Backlog {
    /// One piece of it: `unprocessed message`.
    pub noun: &'static str,
    pub size: u64,
    /// When it last shrank, or was empty.
    pub progressed_at: Time,
    /// The start and the end of the longest time that it has stood still before it shrank again.
    pub longest_stall: (Time, Time),
    /// The same for the longest time after which it was empty again.
    pub longest_spell: (Time, Time),
    lanes: VecMap<u32, Lane>,
    grew_at: Time,
    empty_at: Time,
    /// How much was done since then.
    done: u64,
    interval: Duration,
    /// The floors of the past intervals, and that of the current one so far.
    floors: Vec<u64>,
    floor: u64,
}

impl Backlog {
    pub(super) fn of(noun: &'static str) -> Backlog {
        Backlog {
            noun,
            size: 0,
            progressed_at: Time::ZERO,
            longest_stall: (Time::ZERO, Time::ZERO),
            longest_spell: (Time::ZERO, Time::ZERO),
            lanes: VecMap::default(),
            grew_at: Time::ZERO,
            empty_at: Time::ZERO,
            done: 0,
            interval: INTERVAL_MIN,
            floors: Vec::new(),
            floor: 0,
        }
    }

    /// Whether it has grown steadily up to now.
    pub fn is_growing(&self, now: Time) -> bool {
        let mut current = self.clone();
        current.resize(now, self.size);
        let [.., early, _, middle, _, late] = current.floors[..] else { return false };

        current.floors.len() >= INTERVALS_MAX / 2
            && early < middle
            && middle < late
            && late <= self.size
            && late >= early + early / GROWTH_PARTS + GROWTH_MIN
    }

    /// How far behind the work is: the time to clear it at the pace so far, but no longer than it has existed.
    pub fn lag(&self, now: Time) -> Duration {
        let age = now.since(self.empty_at);
        let to_clear = Duration(age.0 / self.done.max(1)) * self.size;
        // Even the newest piece has waited since the backlog last grew.
        if self.size == 0 { Duration::ZERO } else { to_clear.max(now.since(self.grew_at)).min(age) }
    }

    /// Of the backlog of replication: the first of the replicas that lack the most writes, and how many.
    pub fn furthest_replica(&self) -> Option<(NodeId, u64)> {
        if self.noun != REPLICA_UPDATE {
            return None;
        }
        let mut lags: VecMap<NodeId, u64> = VecMap::default();
        for (key, lane) in self.lanes.iter() {
            *lags.get_or_insert_with(NodeId(*key as u16), || 0) += lane.size();
        }
        lags.iter().copied().min_by_key(|(id, lag)| (Reverse(*lag), id.0))
    }

    pub(super) fn set_held(&mut self, now: Time, lane: u32, holder: NodeId, size: u64) {
        let held = Lane { accepted: size, processed: 0, holder: Some(holder) };
        self.change(now, lane, |lane| *lane = held);
    }

    pub(super) fn drop_held_by(&mut self, now: Time, node: NodeId) {
        self.lanes.retain(|_, lane| lane.holder != Some(node));
        self.resize(now, self.lanes.iter().map(|(_, lane)| lane.size()).sum());
    }

    pub(super) fn set_accepted(&mut self, now: Time, lane: u32, total: u64) {
        self.change(now, lane, |lane| lane.accepted = total);
    }

    pub(super) fn set_processed(&mut self, now: Time, lane: u32, total: u64) {
        self.change(now, lane, |lane| lane.processed = total);
    }

    fn change(&mut self, now: Time, lane: u32, change: impl FnOnce(&mut Lane)) {
        let lane = self.lanes.get_or_insert_with(lane, Lane::default);
        let others = self.size - lane.size();
        change(lane);
        let size = others + lane.size();
        self.resize(now, size);
    }

    pub(super) fn resize(&mut self, now: Time, size: u64) {
        if self.size == 0 {
            self.empty_at = now;
            self.done = 0;
            self.interval = INTERVAL_MIN;
            self.floors.clear();
        }
        let (from, to) = self.longest_stall;
        if size < self.size && now.since(self.progressed_at) > to.since(from) {
            self.longest_stall = (self.progressed_at, now);
        }
        let (from, to) = self.longest_spell;
        if size == 0 && now.since(self.empty_at) > to.since(from) {
            self.longest_spell = (self.empty_at, now);
        }
        if self.size == 0 || size < self.size {
            self.progressed_at = now;
        }
        if size > self.size {
            self.grew_at = now;
        }

        while now.since(self.empty_at) >= self.interval * (self.floors.len() as u64 + 1) {
            self.floors.push(std::mem::replace(&mut self.floor, self.size));
            if self.floors.len() == INTERVALS_MAX {
                self.floors = self.floors.chunks(2).map(|pair| pair[0].min(pair[1])).collect();
                self.interval = self.interval * 2;
            }
        }
        self.done += self.size.saturating_sub(size);
        self.size = size;
        self.floor = self.floor.min(size);
    }
}
