//! The status of a pattern's properties: violations, liveness properties that were satisfied since
//! the last action, and the checkers of the clients' history.
//!
//! It is part of the world. Properties are only numbers here.

use crate::history::{HistoryChecker, Operation};
use crate::ids::{NodeId, OpId, RecordId};
use crate::time::{Span, Time};

/// The result of a check.
pub type Verdict = Result<(), Suspicion>;

/// Why a check failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suspicion {
    /// The reason, in a sentence.
    pub why: String,
    /// The earlier records that caused it.
    pub blame: Vec<RecordId>,
}

impl Suspicion {
    /// A suspicion because of an event, and of an earlier one if there is one. It is compiled once, not into
    /// each check.
    #[inline(never)]
    pub fn of(why: String, earlier: Option<RecordId>, record: RecordId) -> Suspicion {
        Suspicion { why, blame: earlier.into_iter().chain([record]).collect() }
    }
}

/// A violation of a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Breach {
    /// Its time.
    pub at: Time,
    /// The record of the violation.
    pub record: RecordId,
    /// The node whose event violated the property.
    pub node: NodeId,
    /// The reason, as a sentence.
    pub why: String,
    /// Whether that was after a fault that the protocol does not claim to survive.
    pub beyond: bool,
    /// The records that caused it, in order.
    pub blame: Vec<RecordId>,
}

/// The status of all properties, without the memory of the pattern's own checks.
#[derive(Clone, Debug)]
pub struct Verdicts {
    /// For each property, and for the state diagrams as the last one: its violation.
    breaches: Vec<Option<Breach>>,
    /// The properties that are checked after each event, as bits: those that were not violated, and not
    /// satisfied since the last action if they are about liveness.
    open: u64,
    /// How long that may take, by what was outstanding at the first event after the last action: what
    /// is outstanding later says nothing about how long it has taken to get there.
    patience: Vec<Option<Span>>,
    /// The history checkers, each with the index of its property. After a violation, a checker is
    /// removed.
    judges: Vec<(usize, Box<dyn HistoryChecker>)>,
    /// The time of the last action, and the number of operations before it.
    calm_since: Time,
    asked: u32,
    /// Whether a node or the network is impaired.
    troubled: bool,
}

/// A bit for each of so many properties.
fn all(properties: usize) -> u64 {
    (1 << properties) - 1
}

impl Verdicts {
    /// The initial status of so many properties.
    pub fn none(properties: usize, judges: Vec<(usize, Box<dyn HistoryChecker>)>) -> Verdicts {
        Verdicts {
            breaches: vec![None; properties + 1],
            open: all(properties),
            patience: vec![None; properties],
            judges,
            calm_since: Time::ZERO,
            asked: 0,
            troubled: false,
        }
    }

    /// The index of the implicit property that nodes follow their state diagrams.
    pub fn diagrams(&self) -> usize {
        self.breaches.len() - 1
    }

    /// The properties that have to be checked after an event, as bits. Some of them may be judged by the
    /// history alone.
    #[inline]
    pub fn open(&self) -> u64 {
        self.open
    }

    /// Those of them that wait for something now, if they are about liveness.
    #[inline]
    pub fn awaited(&self) -> u64 {
        if self.troubled { 0 } else { self.open }
    }

    /// The violation of a property.
    pub fn breach(&self, number: usize) -> Option<&Breach> {
        self.breaches[number].as_ref()
    }

    /// Stores the first violation of a property.
    pub fn broken(&mut self, number: usize, breach: Breach) {
        self.breaches[number].get_or_insert(breach);
        self.open &= !(1 << number);
    }

    /// An action was carried out, so the time limits of liveness properties start again.
    pub fn disturbed(&mut self, now: Time, asked: u32, troubled: bool) {
        let held = (0..self.diagrams()).filter(|number| self.breaches[*number].is_none());
        self.open = held.map(|number| 1 << number).sum();
        self.patience.fill(None);
        self.asked = asked;
        self.calm_since = now;
        self.troubled = troubled;
    }

    /// The number of operations before the last action.
    pub fn asked(&self) -> u32 {
        self.asked
    }

    /// Whether a liveness property still has to be checked.
    pub fn awaits(&self, number: usize) -> bool {
        self.awaited() >> number & 1 > 0
    }

    /// A liveness property is satisfied.
    pub fn has_met(&mut self, number: usize) {
        self.open &= !(1 << number);
    }

    /// What a property awaits has not happened yet, and may take so long from the last action on.
    pub fn wait(&mut self, number: usize, within: &dyn Fn() -> Span) {
        self.patience[number].get_or_insert_with(within);
    }

    /// Since when a property waits in vain for what was to happen within a span, unless another one was
    /// found right after the last action.
    pub fn stuck(&self, number: usize, within: Span, now: Time) -> Option<Time> {
        let within = self.patience[number].unwrap_or(within);
        let late = self.awaits(number) && now >= self.calm_since + within;
        late.then_some(self.calm_since)
    }

    /// Passes the beginning of an operation to the history checkers.
    #[inline(never)]
    pub fn invoked(&mut self, id: OpId, operation: &Operation) {
        for (_, judge) in &mut self.judges {
            judge.invoke(id, operation);
        }
    }

    /// Passes an answer to the history checkers, and returns the violated properties.
    #[inline(never)]
    pub fn completed(&mut self, id: OpId, operation: &Operation) -> Vec<(usize, Suspicion)> {
        let mut found = Vec::new();
        self.judges.retain_mut(|(number, judge)| match judge.complete(id, operation) {
            Ok(()) => true,
            Err(suspicion) => {
                found.push((*number, suspicion));
                false
            }
        });
        found
    }
}
