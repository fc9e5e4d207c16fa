//! Promises about what stores commit.

use kernel::prose::exact_duration;
use std::collections::BTreeMap;

use common::unhashed::Unhashed;
use kernel::ids::{NodeId, RecordId};
use kernel::time::{Duration, Time};
use kernel::verdicts::Verdict;

use super::durability::{History, Losses, log_of};
use super::ledger::Deadlines;
use super::{Checks, Occasion, damage};
use crate::model::{self, BlockId, Comparison, Key, Kind, Model};
use crate::runtime::observation::Observation;
use crate::runtime::statement::{Commit, TransactionId};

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
                let mut present = commit.writes.iter().filter(|it| !it.is_deleted);
                let beyond = present.find(|it| !model::compare(it.after, comparison, bound));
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

/// Acknowledged writes stay.
#[derive(Clone, Debug, Hash)]
pub struct Durability {
    store: BlockId,
    losses: Losses,
}

impl Durability {
    pub fn new(store: BlockId) -> Durability {
        Durability { store, losses: Losses::default() }
    }
}

impl Checks for Durability {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        if at.block_id() != self.store {
            return Ok(());
        }
        *at.is_exercised |= matches!(news, Observation::Committed { .. });
        let lost = self.losses.observe(news, at.block(), at.cluster.record);
        at.damage_at(at.node, damage::LOST_WRITE, lost.count);

        let Some((request, record)) = lost.example else { return Ok(()) };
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
        if at.block_id() != self.store {
            return Ok(());
        }
        let wiped = self.losses.wiped_keys(at.block(), at.cluster, at.node);
        at.cluster.violation_if(wiped.first(), |key| {
            at.blame_key(*key);
            format!("{} had the last copy of an acknowledged write of key {key}", at.name())
        })
    }

    fn count_missing(&mut self, at: &Occasion) {
        if at.block_id() == self.store {
            let lost = self.losses.forget_wiped(at.block(), at.cluster, at.node);
            at.damage_at(at.node, damage::LOST_WRITE, lost);
        }
    }

    fn size(&self) -> u64 {
        self.losses.size()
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
            let (request, node) = (missed.subject, at.cluster.name(missed.node));
            let within = exact_duration(self.within.unwrap_or_default());
            let sum = self.unbalanced.get(&request).unwrap_or(&0);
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
