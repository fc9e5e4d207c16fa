//! Hands out the trials that the analysis asks for, and keeps their results.
//!
//! The analysis is written as if all results were there. It is repeated after each one, and stops where one is missing.

use std::cell::RefCell;
use std::convert::Infallible;
use std::sync::Arc;

use kernel::lists::PushNew;
use scenario::Scenario;

use super::load::Workload;
use super::order::{self, Measurement, Order};
use super::report::Report;
use super::{Options, analysis};
use crate::work::{Trial, Work};

/// A search for the capacity of a design.
pub struct Search {
    workload: Workload,
    options: Options,
    scenario: Arc<Scenario>,
    /// The index of a trial is its id.
    trials: Vec<Entry>,
    handed_out: usize,
    report: Report,
}

struct Entry {
    order: Order,
    result: Option<Measurement>,
}

/// The results so far, which notes those that are asked for and missing.
pub(super) struct Results<'a> {
    trials: &'a [Entry],
    missing: RefCell<Vec<Order>>,
}

impl<'a> Results<'a> {
    pub fn get(&self, order: Order) -> Option<&'a Measurement> {
        if let Some(entry) = self.trials.iter().find(|entry| entry.order == order) {
            return entry.result.as_ref();
        }
        self.missing.borrow_mut().push_new(order);
        None
    }
}

impl Search {
    /// Begins a search. The scenario's own faults are left out. The error says why it has no capacity.
    pub fn new(scenario: &Scenario, options: Options) -> Result<Search, String> {
        let mut search = Search {
            workload: Workload::of(scenario)?,
            options,
            scenario: Arc::new(scenario.clone()),
            trials: Vec::new(),
            handed_out: 0,
            report: Report::default(),
        };
        search.analyse();
        Ok(search)
    }

    /// What is known so far. Each part appears when it is final, and curves gain points.
    pub fn report(&self) -> &Report {
        &self.report
    }

    fn analyse(&mut self) {
        let results = Results { trials: &self.trials, missing: RefCell::default() };
        self.report = analysis::report(&self.workload, self.options, &results);
        let missing = results.missing.into_inner();

        let measurements = self.trials.iter().filter_map(|entry| entry.result.as_ref());
        self.report.runs = measurements.clone().count() as u64;
        self.report.records = measurements.map(|measurement| measurement.records).sum();
        let entries = missing.into_iter().map(|order| Entry { order, result: None });
        self.trials.extend(entries);
    }
}

impl Work for Search {
    type Order = Order;
    /// A failed trial ends the search, and is the error of the report.
    type Outcome = Result<Measurement, String>;
    type Error = Infallible;

    fn next(&mut self) -> Option<Trial<Order>> {
        let id = self.handed_out;
        let order = self.trials.get(id).filter(|_| self.report.error.is_none())?.order.clone();
        self.handed_out += 1;
        Some(Trial { id, order, scenario: Arc::clone(&self.scenario) })
    }

    fn perform(order: &Order, scenario: &Scenario) -> Result<Self::Outcome, Infallible> {
        Ok(order::perform(order, scenario))
    }

    fn accept(&mut self, id: usize, outcome: Self::Outcome) -> Result<(), Infallible> {
        match outcome {
            _ if self.report.error.is_some() => {}
            Ok(measurement) => {
                self.trials[id].result = Some(measurement);
                self.analyse();
            }
            Err(reason) => self.report.error = Some(reason),
        }
        Ok(())
    }

    fn is_done(&self) -> bool {
        self.report.error.is_some() || self.trials.iter().all(|entry| entry.result.is_some())
    }
}
