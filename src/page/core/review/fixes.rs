//! The search for changes that keep the promises in the open run.

use crate::review::crew::{Crew, Work};
use crate::review::work::Order;
use crate::workers::messages::Request;
use review::fix::{Repair, Search};

/// A search and its workers.
pub struct Fixes {
    /// The ticket of the question about its run.
    pub run: u64,
    /// The workers.
    pub crew: Crew,
    /// The search; `None` if it could not begin.
    pub search: Option<Search>,
    /// The fixes in the order in which the panel shows them.
    pub shown: Vec<Repair>,
    /// The id of the pane that shows one of them beside the run.
    pub beside: Option<u32>,
}

impl Work for Search {
    fn next_request(&mut self) -> Option<(u64, Request)> {
        self.next_trial().map(|trial| (trial.id, Order::Fix(trial.order).on(&trial.text)))
    }

    fn accept(&mut self, ticket: u64, result: &str) -> Result<(), String> {
        self.take(ticket, result);
        Ok(())
    }
}
