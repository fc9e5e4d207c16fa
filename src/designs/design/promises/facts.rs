//! Promises about the facts of each request: how often they occur, what follows them, and in which order.

use kernel::prose::exact_duration;
use std::collections::{BTreeMap, VecDeque};

use common::unhashed::Unhashed;
use kernel::ids::{NodeId, RecordId};
use kernel::time::Time;
use kernel::verdicts::Verdict;

use super::ledger::{Deadlines, Ledger};
use super::{Checks, Occasion, damage};
use crate::model::{FactId, Facts, Key, Model};
use crate::runtime::observation::{Fact, Observation};

/// For how many of the last facts a violation can say where they occurred.
const RECENT: usize = 2_000;

/// The sums of two facts for each request.
#[derive(Clone, Debug, Hash)]
pub struct Amounts {
    promise: Unhashed<Facts>,
    ledgers: [Ledger; 2],
    deadlines: Deadlines,
    recent: Unhashed<VecDeque<(u32, NodeId, RecordId)>>,
    /// Whether each of the two has occurred.
    seen: [bool; 2],
}

impl Amounts {
    pub fn new(promise: Facts) -> Amounts {
        let (ledgers, deadlines, recent, seen) = Default::default();
        Amounts { promise: Unhashed(promise), ledgers, deadlines, recent, seen }
    }

    /// The two facts. Without the first, it is the success of the request.
    fn facts(&self) -> (Option<FactId>, FactId) {
        match self.promise.0 {
            Facts::AtMostOnce(fact) => (Some(fact), fact),
            Facts::ExactlyOnce(first, second, _) => (first, second),
            Facts::LeadsTo(a, b, _) | Facts::Equal(a, b, _) | Facts::Never(a, b) => (Some(a), b),
        }
    }

    fn names<'a>(&self, model: &'a Model) -> [&'a str; 2] {
        let (first, second) = self.facts();
        [first, Some(second)].map(|it| it.map_or("answered", |it| &model.facts[usize::from(it)]))
    }

    /// A violation by a fact and an earlier one of the same request.
    fn clash(&self, request: u32, what: String, at: &Occasion) -> Verdict {
        match self.promise.0 {
            Facts::Never(..) => at.damage_to(request, at.node, damage::FORBIDDEN),
            _ => at.repeat(request, self.facts().1),
        }
        at.blame_request(request);
        let earlier = self.recent.0.iter().rev().find(|it| it.0 == request);
        let reason = match earlier {
            Some((_, first, _)) if *first != at.node => {
                format!(
                    "request {request} was {what}, at {} and at {}",
                    at.cluster.name(*first),
                    at.name()
                )
            }
            _ => format!("request {request} was {what} at {}", at.name()),
        };
        at.cluster.violation_since(reason, earlier.map(|it| it.2))
    }

    fn add(&mut self, request: u32, [first, second]: [i64; 2], at: &mut Occasion) -> Verdict {
        let before = self.ledgers.each_ref().map(|it| it.get(request));
        let after = [before[0].saturating_add(first), before[1].saturating_add(second)];
        // An amount of the other sign takes a fact back.
        let is_repeated = second != 0 && before[1].signum() == second.signum();
        match self.promise.0 {
            Facts::AtMostOnce(_) | Facts::ExactlyOnce(..) if is_repeated => {
                return self.clash(request, format!("{} twice", self.names(at.model)[1]), at);
            }
            Facts::AtMostOnce(_) => self.ledgers[1].set(request, after[1]),
            Facts::LeadsTo(..) | Facts::ExactlyOnce(..) if second != 0 => {
                let is_sum = matches!(self.promise.0, Facts::ExactlyOnce(..));
                self.ledgers[1].set(request, if is_sum { after[1] } else { 1 });
                self.deadlines.settle(request);
            }
            Facts::LeadsTo(.., within) | Facts::ExactlyOnce(.., within) => {
                if before[1] == 0 {
                    self.deadlines.start(request, within, at);
                }
                return Ok(());
            }
            Facts::Equal(.., within) => {
                self.ledgers.iter_mut().zip(after).for_each(|(it, sum)| it.set(request, sum));
                match after[0] == after[1] {
                    true => self.deadlines.settle(request),
                    false => self.deadlines.start(request, within, at),
                }
                return Ok(());
            }
            Facts::Never(a, b) if a == b => {
                return self.clash(request, self.names(at.model)[0].into(), at);
            }
            Facts::Never(..) if !after.contains(&0) => {
                let [a, b] = self.names(at.model);
                return self.clash(request, format!("both {a} and {b}"), at);
            }
            Facts::Never(..) => {
                self.ledgers.iter_mut().zip(after).for_each(|(it, sum)| it.set(request, sum))
            }
        }
        self.recent.0.drain(..self.recent.0.len().saturating_sub(RECENT));
        self.recent.0.push_back((request, at.node, at.cluster.record));
        Ok(())
    }
}

impl Checks for Amounts {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let (first, second) = self.facts();
        let (request, added) = match *news {
            Observation::Fact(Fact { fact, amount, request, .. }) => {
                (request, [first, Some(second)].map(|it| if it == Some(fact) { amount } else { 0 }))
            }
            // The facts that a store has committed are gone with its rows.
            Observation::Truncated => {
                for (ledger, fact) in self.ledgers.iter_mut().zip([first, Some(second)]) {
                    if fact.is_some_and(|it| at.block().facts.contains(&it)) {
                        *ledger = Ledger::default();
                    }
                }
                return Ok(());
            }
            Observation::Ended { request, error: None } if first.is_none() => (request, [1, 0]),
            // Any request could have had a fact that is forbidden by itself, if the design can state that.
            Observation::Ended { .. } if matches!(self.promise.0, Facts::Never(a, b) if a == b) => {
                *at.is_exercised = !at.model.unstated.contains(&second);
                return Ok(());
            }
            _ => return Ok(()),
        };
        if added == [0; 2] {
            return Ok(());
        }
        self.seen = [0, 1].map(|side| self.seen[side] || added[side] != 0);
        *at.is_exercised = self.seen == [true; 2];
        self.add(request, added, at)
    }

    fn conclude(&mut self, at: &mut Occasion) -> Verdict {
        let (promise, [a, b], [first, second]) =
            (self.promise.0, self.names(at.model), &self.ledgers);
        self.deadlines.check(at, |missed| {
            let (request, node) = (missed.subject, at.cluster.name(missed.node));
            match promise {
                Facts::Equal(.., within) => {
                    let by = first.get(request).abs_diff(second.get(request));
                    format!("{a} and {b} of request {request} still differ by {by}, {} after a change at {node}", exact_duration(within))
                }
                Facts::LeadsTo(.., within) | Facts::ExactlyOnce(.., within) => {
                    format!("request {request} was {a} at {node}, and not {b} within {}", exact_duration(within))
                }
                Facts::AtMostOnce(_) | Facts::Never(..) => String::new(),
            }
        })
    }

    fn count_missing(&mut self, at: &Occasion) {
        let is_equation = matches!(self.promise.0, Facts::Equal(..));
        self.deadlines
            .count_missed(if is_equation { damage::MISMATCH } else { damage::OVERDUE }, at);
    }

    fn owes(&self, model: &Model) -> Option<(Time, String)> {
        let [first, second] = self.names(model);
        match self.promise.0 {
            Facts::Equal(.., within) => self.deadlines.oldest(within).map(|(request, since)| {
                (since, format!("{first} and {second} of request {request} still differ"))
            }),
            Facts::LeadsTo(.., within) | Facts::ExactlyOnce(.., within) => {
                let (request, since) = self.deadlines.oldest(within)?;
                Some((since, format!("request {request} was {first}, and is not {second} yet")))
            }
            Facts::AtMostOnce(_) | Facts::Never(..) => None,
        }
    }

    fn size(&self) -> u64 {
        self.ledgers.iter().map(Ledger::size).sum::<u64>()
            + self.deadlines.size()
            + 12 * self.recent.0.len() as u64
    }
}

/// The order of a fact for each key: that in which a broker got the events, or else that of the requests. Only its
/// first occurrence for a request counts, so that a redelivery is no disorder.
#[derive(Clone, Debug, Hash)]
pub struct Order {
    fact: FactId,
    seen: Ledger,
    /// For each key: the last place, its request, and its record.
    last: BTreeMap<Key, (u32, u32, Unhashed<RecordId>)>,
}

impl Order {
    pub fn new(fact: FactId) -> Order {
        Order { fact, seen: Ledger::default(), last: BTreeMap::new() }
    }
}

impl Checks for Order {
    fn observe(&mut self, news: &Observation, at: &mut Occasion) -> Verdict {
        let Observation::Fact(Fact { fact, request, key, order, .. }) = *news else {
            return Ok(());
        };
        if fact != self.fact || self.seen.get(request) != 0 {
            return Ok(());
        }
        self.seen.set(request, 1);
        let Some((last, other, record)) =
            self.last.insert(key, (order, request, Unhashed(at.cluster.record)))
        else {
            return Ok(());
        };
        at.exercise();
        if order >= last {
            return Ok(());
        }
        self.last.insert(key, (last, other, record));
        at.damage(damage::REORDERED);
        at.blame_request(request);
        at.blame_request(other);
        at.blame_key(key);
        let fact = &at.model.facts[usize::from(fact)];
        let reason = format!(
            "request {request} was {fact} at {} after request {other}, which came later for key {key}",
            at.name()
        );
        at.cluster.violation_since(reason, Some(record.0))
    }

    fn size(&self) -> u64 {
        self.seen.size() + 32 * self.last.len() as u64
    }
}
