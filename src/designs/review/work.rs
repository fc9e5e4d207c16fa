//! The form that a review, a search for repairs and a search for the capacity share, so that one loop can drive them all.

use std::sync::Arc;

use scenario::Scenario;

/// A question that is answered by trials.
///
/// It simulates nothing itself. It hands out [`Trial`]s, which [`Work::perform`] carries out anywhere, and its answer must not
/// depend on the order in which their outcomes arrive. `operations::parallel::drive` runs it on threads, and the page's
/// `Crew::drive` on web workers. Orders and outcomes are plain values, which only web workers have to serialize.
pub trait Work {
    /// What a trial is to do with its scenario.
    type Order;
    /// What a trial has found.
    type Outcome;
    /// Why the work cannot go on.
    type Error;

    /// A trial that can run now. After `None`, there may be more once an outcome has been accepted. Each trial is handed out
    /// once, so a driver that loses one has to repeat it.
    fn next(&mut self) -> Option<Trial<Self::Order>>;

    /// Carries out a trial. The result is a function of the arguments.
    fn perform(order: &Self::Order, scenario: &Scenario) -> Result<Self::Outcome, Self::Error>;

    /// Takes in the outcome of the trial with this id.
    fn accept(&mut self, id: usize, outcome: Self::Outcome) -> Result<(), Self::Error>;

    /// Whether the answer is final. Trials that are still running are then no longer needed.
    fn is_done(&self) -> bool;
}

/// Some runs that depend on nothing else.
pub struct Trial<Order> {
    /// Identifies its outcome to [`Work::accept`].
    pub id: usize,
    /// What to do.
    pub order: Order,
    /// The scenario to do it with.
    pub scenario: Arc<Scenario>,
}

/// Performs all trials that can run now, and accepts their outcomes in that order or in the opposite one.
#[cfg(test)]
pub(crate) fn perform_round<W: Work<Error: std::fmt::Debug>>(work: &mut W, backwards: bool) {
    let mut trials: Vec<_> = std::iter::from_fn(|| work.next()).collect();
    assert!(!trials.is_empty(), "work that is not done has a trial");
    if backwards {
        trials.reverse();
    }
    for Trial { id, order, scenario } in trials {
        work.accept(id, W::perform(&order, &scenario).unwrap()).unwrap();
    }
}

/// Performs rounds of trials until the work is done.
#[cfg(test)]
pub(crate) fn finish<W: Work<Error: std::fmt::Debug>>(mut work: W, backwards: bool) -> W {
    while !work.is_done() {
        perform_round(&mut work, backwards);
    }
    work
}
