//! Promises about the facts of each request: at most once, one leads to another, equal amounts, never both.

use std::collections::VecDeque;

use super::last_event;
use crate::Design;
use crate::blueprint::{Blueprint, Promise};
use kernel::ids::{NodeId, RecordId};
use kernel::time::Time;
use kernel::vec_map::VecMap;
use kernel::verdicts::{CheckFailure, Verdict};
use pattern::declare::Cluster;

/// The memory of one such promise.
#[derive(Clone, Debug, Default, Hash)]
pub struct Facts {
    /// The requests whose amounts matter.
    requests: VecMap<u32, Amounts>,
    /// For `a => b`: a bit for each request that has had `b`. A redelivery can repeat `a` at any later time.
    fulfilled: Vec<u64>,
    /// The deadlines that the facts at each node have started, in order. The checker has a timer for the first.
    deadlines: VecMap<NodeId, VecDeque<Deadline>>,
    /// Whether each of the two facts has occurred.
    seen: [bool; 2],
    pub is_exercised: bool,
}

/// The sums of both facts of a request, and the first event that counts towards them.
#[derive(Clone, Copy, Debug, Hash)]
struct Amounts {
    sums: [i64; 2],
    record: RecordId,
    node: NodeId,
}

#[derive(Clone, Copy, Debug, Hash)]
struct Deadline {
    at: Time,
    request: u32,
    /// The event that started it.
    record: RecordId,
}

impl Facts {
    pub fn check(
        &mut self,
        design: &Blueprint,
        promise: &Promise,
        cluster: &Cluster<Design>,
        id: NodeId,
    ) -> Verdict {
        let facts = match *promise {
            Promise::Once(a) => [a, a],
            Promise::Leads(a, b, _) | Promise::Equal(a, b, _) | Promise::Never(a, b) => [a, b],
            _ => return Ok(()),
        };
        let names = || facts.map(|fact| &design.facts[usize::from(fact)]);
        if cluster.is_deadline() {
            return self.expire(promise, names(), cluster, id);
        }
        for &(fact, request, amount) in last_event(cluster, id).into_iter().flat_map(|it| &it.facts)
        {
            if !facts.contains(&fact) || amount == 0 {
                continue;
            }
            let added = facts.map(|it| if it == fact { i64::from(amount) } else { 0 });
            self.seen = [0, 1].map(|side| self.seen[side] || added[side] != 0);
            self.is_exercised = self.seen == [true; 2];
            if let Promise::Leads(.., within) = *promise {
                if added[1] != 0 {
                    self.fulfil(request);
                } else if !self.is_fulfilled(request) {
                    self.start(cluster.now + within, request, cluster, id);
                }
                continue;
            }
            let nothing = || Amounts { sums: [0; 2], record: cluster.record, node: id };
            let amounts = self.requests.get_or_insert_with(request, nothing);
            let before = *amounts;
            amounts.sums = [0, 1].map(|side| before.sums[side] + added[side]);
            let [a, b] = amounts.sums;
            let reason = match *promise {
                // An amount of the other sign takes a fact back.
                Promise::Once(_) if before.sums[0].signum() == added[0].signum() => {
                    format!("request {request} was {} twice", names()[0])
                }
                Promise::Never(..) if a != 0 && b != 0 => {
                    format!("request {request} was both {} and {}", names()[0], names()[1])
                }
                Promise::Equal(.., within) if a != b => {
                    if before.sums[0] == before.sums[1] {
                        self.start(cluster.now + within, request, cluster, id);
                    }
                    continue;
                }
                _ if a == 0 && b == 0 || matches!(promise, Promise::Equal(..)) => {
                    self.requests.remove(&request);
                    continue;
                }
                _ => continue,
            };
            let reason = match before.node {
                first if first == id => format!("{reason} at {}", cluster.name(id)),
                first => {
                    format!("{reason}, at {} and at {}", cluster.name(first), cluster.name(id))
                }
            };
            return cluster.violation_since(reason, Some(before.record));
        }
        Ok(())
    }

    fn fulfil(&mut self, request: u32) {
        let word = request as usize / 64;
        self.fulfilled.resize(self.fulfilled.len().max(word + 1), 0);
        self.fulfilled[word] |= 1 << (request % 64);
    }

    fn is_fulfilled(&self, request: u32) -> bool {
        self.fulfilled.get(request as usize / 64).is_some_and(|it| it >> (request % 64) & 1 > 0)
    }

    fn start(&mut self, at: Time, request: u32, cluster: &Cluster<Design>, id: NodeId) {
        let deadlines = self.deadlines.get_or_insert_with(id, VecDeque::new);
        if deadlines.is_empty() {
            cluster.check_at(at);
        }
        deadlines.push_back(Deadline { at, request, record: cluster.record });
    }

    /// Drops the deadlines of a node that were met. The first that was not is either missed, or awaited.
    fn expire(
        &mut self,
        promise: &Promise,
        [a, b]: [&String; 2],
        cluster: &Cluster<Design>,
        id: NodeId,
    ) -> Verdict {
        while let Some(&deadline) = self.deadlines.get(&id).and_then(VecDeque::front) {
            let Deadline { at, request, record } = deadline;
            let unequal = self.requests.get(&request).filter(|it| it.record == record);
            let why = match (promise, unequal) {
                (Promise::Leads(..), _) if self.is_fulfilled(request) => None,
                (Promise::Leads(..), _) | (_, Some(_)) if at > cluster.now => {
                    cluster.check_at(at);
                    break;
                }
                (Promise::Leads(.., within), _) => {
                    let node = cluster.name(id);
                    Some(format!(
                        "request {request} was {a} at {node}, and not {b} within {within}"
                    ))
                }
                (Promise::Equal(.., within), Some(Amounts { sums: [x, y], .. })) => Some(format!(
                    "{a} and {b} of request {request} still differ by {}, {within} after a change at {}",
                    x.abs_diff(*y),
                    cluster.name(id)
                )),
                _ => None,
            };
            if let Some(why) = why {
                return Err(CheckFailure { why, blame: vec![record] });
            }
            self.deadlines.get_mut(&id).and_then(VecDeque::pop_front);
        }
        Ok(())
    }
}
