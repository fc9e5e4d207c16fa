//! The status of a pattern's properties: violations, which properties were exercised, what liveness
//! properties wait for, and the checkers of the clients' history.
//!
//! It is part of the world. Properties are only numbers here, and sets of them are bits.

use crate::history::{Call, HistoryChecker, Operation, Outcome};
use crate::ids::{NodeId, OpId, RecordId};
use crate::liveness::{Wait, Waits};
use crate::time::{Duration, Time};

/// The result of a check.
pub type Verdict = Result<(), CheckFailure>;

/// Why a check failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckFailure {
    /// The reason, in a sentence.
    pub why: String,
    /// The earlier records that caused it.
    pub blame: Vec<RecordId>,
}

impl CheckFailure {
    /// A failure because of an event, and of an earlier one if there is one. It is compiled once, not into
    /// each check.
    #[inline(never)]
    pub fn of(reason: String, earlier: Option<RecordId>, record: RecordId) -> CheckFailure {
        CheckFailure { why: reason, blame: earlier.into_iter().chain([record]).collect() }
    }
}

/// What is wrong with a property, as data.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    /// The nodes that it concerns.
    pub nodes: Vec<NodeId>,
    /// The records that caused it, in order.
    pub records: Vec<RecordId>,
    /// What happened, as a sentence.
    pub message: String,
}

impl Violation {
    /// The violation of a failed check that concerns these nodes.
    pub fn new(CheckFailure { why: reason, blame }: CheckFailure, nodes: Vec<NodeId>) -> Violation {
        Violation { nodes, records: blame, message: reason }
    }
}

/// When and where a property was violated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationEvent {
    /// Its time.
    pub at: Time,
    /// The record of the violation.
    pub record: RecordId,
    /// The node whose event violated the property.
    pub node: NodeId,
    /// The reason, as a sentence.
    pub why: String,
    /// Whether that was outside the fault model.
    pub beyond: bool,
    /// The records that caused it, in order.
    pub blame: Vec<RecordId>,
}

/// A violated property.
#[derive(Clone, Debug)]
struct Broken {
    breach: ViolationEvent,
    nodes: Vec<NodeId>,
    /// The number of actions up to the violation.
    acted: u32,
}

/// The status of all properties, without the memory of the pattern's own checks.
#[derive(Clone, Debug)]
pub struct Verdicts {
    /// For each property, and for the state diagrams as the last one: its violation.
    broken: Vec<Option<Broken>>,
    /// The properties that apply and were not violated.
    open: PropertySet,
    /// The properties whose assumptions the parameters or the network do not meet.
    excused: PropertySet,
    /// The properties whose subject has occurred.
    exercised: PropertySet,
    /// The history properties that have judged a response.
    observed: PropertySet,
    /// The liveness properties that the current faults allow to be met.
    judged: PropertySet,
    /// The liveness properties that wait for something.
    waiting: PropertySet,
    waits: Vec<Waits>,
    /// The history checkers, each with the index of its property. After a violation, a checker is
    /// removed.
    checkers: Vec<(usize, Box<dyn HistoryChecker>)>,
    /// The time of the last action, and the number of operations before it.
    calm_since: Time,
    asked: u32,
    /// The time of the first action.
    first_disturbed: Option<Time>,
    /// The time at which new waits begin.
    polled: Time,
}

/// A set of properties, with a bit for each. So a pattern has at most 128.
pub type PropertySet = u128;

/// The set of one property. Such a shift is long in WebAssembly, so it is compiled once.
#[inline(never)]
pub fn only(index: usize) -> PropertySet {
    (1 as PropertySet).checked_shl(index as u32).unwrap_or(0)
}

/// The set of the first so many properties.
fn all(properties: usize) -> PropertySet {
    only(properties).wrapping_sub(1)
}

/// Adds a property to a set, or removes it.
fn put(set: &mut PropertySet, index: usize, is_member: bool) {
    let property = only(index);
    *set = if is_member { *set | property } else { *set & !property };
}

impl Verdicts {
    /// The initial status of so many properties.
    pub fn none(properties: usize, checkers: Vec<(usize, Box<dyn HistoryChecker>)>) -> Verdicts {
        Verdicts {
            broken: vec![None; properties + 1],
            open: all(properties),
            excused: 0,
            exercised: 0,
            observed: 0,
            judged: all(properties),
            waiting: 0,
            waits: vec![Waits::default(); properties],
            checkers,
            calm_since: Time::ZERO,
            asked: 0,
            first_disturbed: None,
            polled: Time::ZERO,
        }
    }

    /// Leaves out the properties that do not apply, and names those whose assumptions are not met.
    pub fn restrict(&mut self, applicable: PropertySet, excused: PropertySet) {
        self.open &= applicable;
        self.excused = excused;
        self.checkers.retain(|(index, _)| applicable & only(*index) != 0);
    }

    /// The index of the implicit property that nodes follow their state diagrams.
    pub fn diagrams(&self) -> usize {
        self.broken.len() - 1
    }

    /// The properties that apply and were not violated.
    #[inline]
    pub fn open(&self) -> PropertySet {
        self.open
    }

    /// Whether the parameters or the network do not meet the assumptions of a property.
    pub fn is_excused(&self, index: usize) -> bool {
        self.excused & only(index) != 0
    }

    /// The properties whose subject has occurred.
    #[inline]
    pub fn exercised(&self) -> PropertySet {
        self.exercised
    }

    /// Whether the subject of a property has occurred.
    pub fn is_exercised(&self, index: usize) -> bool {
        self.exercised & only(index) != 0
    }

    /// The subject of a property has occurred.
    pub fn exercise(&mut self, index: usize) {
        self.exercised |= only(index);
    }

    /// Whether a history property has judged a response that could have been wrong.
    pub fn has_observed(&self, index: usize) -> bool {
        self.observed & only(index) != 0
    }

    /// When and where a property was violated.
    pub fn breach(&self, index: usize) -> Option<&ViolationEvent> {
        self.broken[index].as_ref().map(|broken| &broken.breach)
    }

    /// The violation of a property, and the number of actions up to it.
    pub fn violation(&self, index: usize) -> Option<(Violation, u32)> {
        let Broken { breach, nodes, acted } = self.broken[index].clone()?;
        Some((Violation { nodes, records: breach.blame, message: breach.why }, acted))
    }

    /// Stores the first violation of a property, after so many actions.
    pub(crate) fn violated(
        &mut self,
        index: usize,
        breach: ViolationEvent,
        nodes: Vec<NodeId>,
        acted: u32,
    ) {
        self.store(index, breach, nodes, acted);
        self.open &= !only(index);
    }

    /// The same, but the property is still checked.
    pub(crate) fn store(
        &mut self,
        index: usize,
        breach: ViolationEvent,
        nodes: Vec<NodeId>,
        acted: u32,
    ) {
        self.broken[index].get_or_insert(Broken { breach, nodes, acted });
    }

    /// An action was carried out, so the allowances of liveness properties start again.
    pub fn disturbed(&mut self, now: Time, asked: u32, troubled: bool) {
        self.waits.iter_mut().for_each(Waits::restart);
        self.waiting = 0;
        self.judged = if troubled { 0 } else { all(self.waits.len()) };
        (self.asked, self.calm_since, self.polled) = (asked, now, now);
        self.first_disturbed.get_or_insert(now);
    }

    /// The time of the first action, if there was one.
    pub fn first_disturbed(&self) -> Option<Time> {
        self.first_disturbed
    }

    /// The time of the last action.
    pub fn calm_since(&self) -> Time {
        self.calm_since
    }

    /// The number of operations before the last action.
    pub fn asked(&self) -> u32 {
        self.asked
    }

    /// Waits that are found from now on begin at this time.
    pub fn begin_poll(&mut self, now: Time) {
        self.polled = now;
    }

    /// Says whether the current faults allow a liveness property to be met. Its allowance starts when
    /// they do.
    pub fn set_judged(&mut self, index: usize, judged: bool) {
        if judged && !self.awaits(index) {
            self.waits[index].restart();
            put(&mut self.waiting, index, false);
        }
        put(&mut self.judged, index, judged);
    }

    /// Whether the current faults allow a liveness property to be met.
    pub fn awaits(&self, index: usize) -> bool {
        self.judged & only(index) != 0
    }

    /// The liveness properties that wait for something.
    #[inline]
    pub fn awaited(&self) -> PropertySet {
        self.waiting
    }

    /// A liveness property waits for nothing at present.
    pub fn has_met(&mut self, index: usize) {
        self.wait_for(index, &[], Duration::ZERO);
    }

    /// This work is outstanding for a liveness property. What is new of it may take so long.
    pub fn wait_for(&mut self, index: usize, keys: &[u64], allowance: Duration) {
        self.waits[index].update(keys, self.polled, allowance);
        put(&mut self.waiting, index, !keys.is_empty());
    }

    /// Whether this poll has to list what a liveness property waits for. Most polls skip a long backlog.
    pub fn is_listing_due(&self, index: usize) -> bool {
        self.waits[index].next_listing <= self.polled
    }

    /// Makes the next poll list all work, even a long backlog.
    pub(crate) fn make_listings_due(&mut self) {
        self.waits.iter_mut().for_each(|waits| waits.next_listing = Time::ZERO);
    }

    /// What a liveness property waited for at the last poll.
    pub fn waits(&self, index: usize) -> &[Wait] {
        self.waits[index].all()
    }

    /// The one of these waits that has a key.
    pub fn wait_of(&self, index: usize, key: u64) -> Option<Wait> {
        self.waits[index].get(key)
    }

    /// Why the history checker of a property has no verdict, if it has none.
    pub fn undecided(&self, index: usize) -> Option<String> {
        let (_, checker) = self.checkers.iter().find(|(property, _)| *property == index)?;
        checker.undecided()
    }

    /// Passes the beginning of an operation to the history checkers.
    #[inline(never)]
    pub fn invoked(&mut self, id: OpId, operation: &Operation) {
        for (_, checker) in &mut self.checkers {
            checker.invoke(id, operation);
        }
    }

    /// Passes an answer to the history checkers, and returns the violated properties.
    #[inline(never)]
    pub fn completed(&mut self, id: OpId, operation: &Operation) -> Vec<(usize, CheckFailure)> {
        if is_observation(operation) {
            self.observed |=
                self.checkers.iter().map(|(index, _)| only(*index)).sum::<PropertySet>();
        }
        let mut found = Vec::new();
        self.checkers.retain_mut(|(index, checker)| match checker.complete(id, operation) {
            Ok(()) => true,
            Err(failure) => {
                found.push((*index, failure));
                false
            }
        });
        found
    }
}

/// Whether the response to an operation says something about the state of the system.
fn is_observation(operation: &Operation) -> bool {
    let blind = matches!(
        operation.call,
        Call::Write(..) | Call::Append(..) | Call::Enqueue(..) | Call::Add(..)
    );
    !blind && !matches!(operation.answer, None | Some((_, Outcome::Failed | Outcome::Unknown)))
}
