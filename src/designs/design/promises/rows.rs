//! Promises about what stores commit.

use kernel::prose::exact_duration;
use std::collections::BTreeMap;

use common::unhashed::Unhashed;
use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;

use super::ledger::Deadlines;
use super::{Checks, Occasion, damage};
use crate::model::{self, BlockId, Comparison, Key, Kind, Model};
use crate::runtime::observation::Observation;
use crate::runtime::statement::{Commit, TransactionId, Version};

/// A rule for each commit of a store.
#[derive(Clone, Debug, Hash)]
pub struct Writes {
    store: BlockId,
    rule: Unhashed<Rule>,
    /// The highest fencing token that has written, for each leadership and lease.
    tokens: BTreeMap<(BlockId, Key), (u32, Unhashed<RecordId>)>,
}

#[derive(Clone, Copy, Debug)]
pub enum Rule {
    NoLostUpdate,
    NoOldLeader,
    Bound(Comparison, i64),
}

impl Writes {
    pub fn new(store: BlockId, rule: Rule) -> Writes {
        Writes { store, rule: Unhashed(rule), tokens: BTreeMap::new() }
    }

    fn check_token(&mut self, commit: &Commit, at: &mut Occasion) -> Verdict {
        let Some(fence) = commit.fence else { return Ok(()) };
        let Some((highest, record)) =
            self.tokens.insert(fence.of, (fence.token, Unhashed(at.cluster.record)))
        else {
            return Ok(());
        };
        *at.is_exercised |= highest != fence.token;
        if highest <= fence.token {
            return Ok(());
        }
        self.tokens.insert(fence.of, (highest, record));
        at.damage(damage::STALE_WRITE);

        let (of, token, store) = (at.model.block(fence.of.0), fence.token, at.name());
        let reason = match of.kind {
            Kind::Store(_) => format!(
                "the holder of lease {token} of {} has written to {store} after that of lease {highest}",
                of.name
            ),
            _ => format!(
                "leader {token} of {} has written to {store} after leader {highest}",
                of.name
            ),
        };
        at.cluster.violation_since(reason, Some(record.0))
    }
}

impl Checks for Writes {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        // An old leader whose write is rejected has put the promise to the test, although it commits nothing.
        if let (Observation::Fenced, Rule::NoOldLeader) = (news, self.rule.0) {
            *at.is_exercised |= at.block_id() == self.store;
        }
        let Observation::Committed { commit, .. } = news else { return Ok(()) };
        let request = commit.request;
        match self.rule.0 {
            _ if at.block_id() != self.store => Ok(()),
            Rule::NoOldLeader => self.check_token(commit, at),
            Rule::NoLostUpdate => {
                *at.is_exercised |= commit.writes.iter().any(|it| it.is_update || it.is_atomic.0);
                let lost = commit.writes.iter().find_map(|it| Some((it.key, it.overwrites?)));
                at.cluster.violation_if(lost, |(key, other)| {
                    at.damage(damage::LOST_UPDATE);
                    at.blame_request(request);
                    at.blame_request(other);
                    at.blame_key(key);
                    format!("lost update: request {request} overwrote key {key} at {} without having read the write of request {other}", at.name())
                })
            }
            Rule::Bound(comparison, bound) => {
                *at.is_exercised |= !commit.writes.is_empty();
                let beyond = commit
                    .writes
                    .iter()
                    .find(|it| !it.is_deleted && !model::compare(it.after, comparison, bound));
                at.cluster.violation_if(beyond, |it| {
                    at.damage(damage::OUT_OF_BOUNDS);
                    at.blame_request(request);
                    at.blame_key(it.key);
                    format!("request {request} set key {} at {} to {}", it.key, at.name(), it.after)
                })
            }
        }
    }

    fn size(&self) -> u64 {
        32 * self.tokens.len() as u64
    }
}

/// Follows the primaries of a shard, to tell when an acknowledged commit is not in the log of the latest one.
#[derive(Clone, Debug, Default, Hash)]
struct History {
    /// The last commit that was acknowledged, with its request.
    acknowledged: Option<(Version, u32, Unhashed<RecordId>)>,
    /// The latest term, and the last entry that its primary had when it took over.
    latest: (u32, Version),
}

impl History {
    /// The request whose acknowledged commit is lost by this news, and the record of that commit.
    fn loses(&mut self, news: &Observation, record: RecordId) -> Option<(u32, RecordId)> {
        match news {
            Observation::Committed { version, commit, .. }
                if version.term() < self.latest.0 && *version > self.latest.1 =>
            {
                return Some((commit.request, record));
            }
            Observation::Committed { version, commit, .. }
                if self.acknowledged.is_none_or(|it| it.0 < *version) =>
            {
                self.acknowledged = Some((*version, commit.request, Unhashed(record)));
            }
            Observation::Promoted { term, last, .. } if *term >= self.latest.0 => {
                if *term > self.latest.0 {
                    self.latest = (*term, *last);
                }
                return self
                    .acknowledged
                    .take_if(|it| it.0 > *last)
                    .map(|(_, request, record)| (request, record.0));
            }
            _ => {}
        }
        None
    }
}

/// The log that news are about.
fn log_of(news: &Observation) -> Option<NodeId> {
    if let Observation::Committed { log, .. } | Observation::Promoted { log, .. } = news {
        Some(*log)
    } else {
        None
    }
}

/// Acknowledged writes stay.
#[derive(Clone, Debug, Hash)]
pub struct Durability {
    store: BlockId,
    logs: BTreeMap<NodeId, History>,
    acknowledged: Unhashed<BTreeMap<NodeId, damage::Acknowledged>>,
    /// Without a primary: the latest acknowledged version of each row.
    rows: BTreeMap<Key, Version>,
}

impl Durability {
    pub fn new(store: BlockId) -> Durability {
        Durability {
            store,
            logs: BTreeMap::new(),
            acknowledged: Unhashed::default(),
            rows: BTreeMap::new(),
        }
    }

    /// Without a primary, a write is lost with the last disk that has it. These are the keys of such writes.
    fn wiped_keys(&self, at: &Occasion) -> Vec<Key> {
        let disk = at.cluster.disk(at.node);
        let is_wiped =
            disk.boots == 0 || disk.kept.has_lost_data && disk.kept.data.row_count() == 0;
        if at.block_id() != self.store || !is_wiped {
            return Vec::new();
        }
        let has = |node: NodeId, key: Key, version: Version| {
            at.cluster.disk(node).kept.data.row(key, 0).version >= version
        };
        let is_lost = |(key, version): &(&Key, &Version)| {
            !at.block().ids().any(|node| has(node, **key, **version))
        };
        self.rows.iter().filter(is_lost).map(|(key, _)| *key).collect()
    }
}

impl Checks for Durability {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let Some(log) = log_of(news).filter(|_| at.block_id() == self.store) else { return Ok(()) };
        if let Observation::Committed { commit, .. } = news {
            at.exercise();
            if let Some(version) = commit.timestamp {
                commit.writes.iter().for_each(|write| {
                    _ = self
                        .rows
                        .entry(write.key)
                        .and_modify(|it| *it = version.max(*it))
                        .or_insert(version)
                });
            }
        }
        if matches!(&at.block().kind, Kind::Store(it) if it.is_leaderless()) {
            return Ok(());
        }

        let history = self.logs.entry(log).or_default();
        let lost = history.loses(news, at.cluster.record);
        let acknowledged = self.acknowledged.0.entry(log).or_default();
        match *news {
            Observation::Committed { .. } if lost.is_some() => at.damage(damage::LOST_WRITE),
            Observation::Committed { version, .. } => acknowledged.add(version),
            Observation::Promoted { term, last, .. } if term == history.latest.0 => {
                at.damage_at(at.node, damage::LOST_WRITE, acknowledged.truncate(last));
            }
            _ => {}
        }

        let Some((request, record)) = lost else { return Ok(()) };
        at.blame_request(request);
        let reason = match news {
            Observation::Promoted { .. } => format!(
                "{} is the primary, and lacks the acknowledged write of request {request}",
                at.name()
            ),
            _ => format!(
                "{} has acknowledged the write of request {request}, which a newer primary will never get",
                at.name()
            ),
        };
        at.cluster.violation_since(reason, Some(record))
    }

    fn conclude(&mut self, at: &mut Occasion) -> Verdict {
        at.cluster.violation_if(self.wiped_keys(at).first(), |key| {
            at.blame_key(*key);
            format!("{} had the last copy of an acknowledged write of key {key}", at.name())
        })
    }

    fn count_missing(&mut self, at: &Occasion) {
        for key in self.wiped_keys(at) {
            self.rows.remove(&key);
            at.damage(damage::LOST_WRITE);
        }
    }

    fn size(&self) -> u64 {
        24 * self.rows.len() as u64
            + self.acknowledged.0.values().map(damage::Acknowledged::size).sum::<u64>()
    }
}

/// The rows of some stores have a constant sum: the changes of each request add up to nothing.
#[derive(Clone, Debug, Hash)]
pub struct Sum {
    stores: Vec<BlockId>,
    within: Option<Duration>,
    /// The requests whose changes do not add up yet.
    unbalanced: BTreeMap<u32, i64>,
    deadlines: Deadlines,
    /// The transactions that some participants have committed: their logs, the number of all, and their changes.
    /// They count as a whole.
    partial: BTreeMap<TransactionId, (Vec<NodeId>, u16, i64)>,
    /// The history of each log, and the sum of its changes.
    logs: BTreeMap<NodeId, (History, i64)>,
}

impl Sum {
    pub fn new(stores: Vec<BlockId>, within: Option<Duration>) -> Sum {
        let (unbalanced, deadlines, partial, logs) = Default::default();
        Sum { stores, within, unbalanced, deadlines, partial, logs }
    }

    fn add(&mut self, request: u32, change: i64, at: &Occasion) -> Verdict {
        let before = self.unbalanced.remove(&request);
        let sum = before.unwrap_or(0).wrapping_add(change);
        match self.within {
            _ if sum == 0 => self.deadlines.settle(request),
            None => {
                // The request counts once, however many of its writes follow.
                self.unbalanced.insert(request, sum);
                at.damage_at(at.node, damage::IMBALANCE, before.is_none().into());
                at.blame_request(request);
                return at.violation(format!(
                    "request {request} changed the sum by {sum} at {}",
                    at.name()
                ));
            }
            Some(within) => {
                self.unbalanced.insert(request, sum);
                self.deadlines.start(request, within, at);
            }
        }
        Ok(())
    }
}

impl Checks for Sum {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let Some(log) = log_of(news) else { return Ok(()) };
        let is_ours = self.stores.contains(&at.block_id());
        let (history, known) = self.logs.entry(log).or_default();
        let is_lost = is_ours && history.loses(news, at.cluster.record).is_some();
        match news {
            Observation::Promoted { sum, .. } if is_lost && sum != known => {
                let change = sum.wrapping_sub(std::mem::replace(known, *sum));
                at.damage(damage::IMBALANCE);
                at.violation(format!(
                    "{} is the primary, and lacks writes without which the sum changes by {change}",
                    at.name()
                ))
            }
            Observation::Committed { commit, .. } => {
                let writes = || commit.writes.iter().filter(|_| is_ours);
                let mut change = writes()
                    .fold(0_i64, |sum, it| sum.wrapping_add(it.after.wrapping_sub(it.before)));
                *at.is_exercised |= writes().any(|it| it.after != it.before);
                *known = known.wrapping_add(change);
                if let Some((id, participants)) = commit.part_of {
                    let (mut logs, all, earlier) = self.partial.remove(&id).unwrap_or_default();
                    let all = all.max(participants);
                    logs.retain(|it| *it != log);
                    logs.push(log);
                    change = change.wrapping_add(earlier);
                    if logs.len() != usize::from(all) {
                        self.partial.insert(id, (logs, all, change));
                        return Ok(());
                    }
                }
                self.add(commit.request, change, at)
            }
            _ => Ok(()),
        }
    }

    fn conclude(&mut self, at: &mut Occasion) -> Verdict {
        self.deadlines.check(at, |missed| {
            let (request, within) =
                (missed.subject, exact_duration(self.within.unwrap_or_default()));
            let (sum, node) =
                (self.unbalanced.get(&request).unwrap_or(&0), at.cluster.name(missed.node));
            format!(
                "request {request} has changed the sum by {sum}, {within} after its write at {node}"
            )
        })
    }

    fn count_missing(&mut self, at: &Occasion) {
        self.deadlines.count_missed(damage::IMBALANCE, at);
    }

    fn owes(&self, _: &Model) -> Option<(Time, String)> {
        let (request, since) = self.deadlines.oldest(self.within?)?;
        Some((since, format!("the changes of request {request} do not add up to zero yet")))
    }

    fn size(&self) -> u64 {
        32 * (self.unbalanced.len() + self.partial.len()) as u64 + self.deadlines.size()
    }
}
