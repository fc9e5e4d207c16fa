//! Hands out the trials that the analysis asks for, and keeps their results.
//!
//! The analysis is written as if all results were there. It is repeated after each one, and stops where one is missing.

use std::cell::RefCell;

use scenario::Scenario;

use super::analysis;
use super::load::Workload;
use super::order::{Measurement, Order};
use super::report::Report;
use super::{Options, Trial};

/// A search for the capacity of a design.
pub struct Search {
    workload: Workload,
    options: Options,
    text: String,
    /// The index of a trial is its id.
    trials: Vec<Entry>,
    report: Report,
}

struct Entry {
    order: Order,
    is_handed_out: bool,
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
        let mut missing = self.missing.borrow_mut();
        if !missing.contains(&order) {
            missing.push(order);
        }
        None
    }
}

impl Search {
    /// Begins a search. The scenario's own faults are left out. The error says why it has no capacity.
    pub fn new(scenario: &Scenario, options: Options) -> Result<Search, String> {
        let workload = Workload::of(scenario)?;
        let (text, report) = (workload.scenario.to_text(), Report::default());
        let mut search = Search { workload, options, text, trials: Vec::new(), report };
        search.analyse();
        Ok(search)
    }

    /// A trial that can run now. After `None`, there may be more once a result has been taken.
    pub fn next_trial(&mut self) -> Option<Trial> {
        let has_failed = self.report.error.is_some();
        let index = self.trials.iter().position(|entry| !entry.is_handed_out && !has_failed)?;
        self.trials[index].is_handed_out = true;
        let order = serde_json::to_string(&self.trials[index].order).ok()?;
        Some(Trial { id: index as u64, order, text: self.text.clone() })
    }

    /// Takes in what [`super::perform`] has returned for a trial. Any other text ends the search with it as the error.
    pub fn take(&mut self, id: u64, result: &str) {
        let is_open = |entry: &&mut Entry| entry.result.is_none() && self.report.error.is_none();
        let Some(entry) = self.trials.get_mut(id as usize).filter(is_open) else { return };
        match serde_json::from_str(result).unwrap_or_else(|_| Err(result.to_string())) {
            Ok(measurement) => {
                entry.result = Some(measurement);
                self.analyse();
            }
            Err(reason) => self.report.error = Some(reason),
        }
    }

    /// Hands out again the trials whose results have not come, as after their workers were stopped.
    pub fn rewind(&mut self) {
        self.trials.iter_mut().for_each(|entry| entry.is_handed_out = entry.result.is_some());
    }

    /// Whether the report is final.
    pub fn is_done(&self) -> bool {
        self.report.error.is_some() || self.trials.iter().all(|entry| entry.result.is_some())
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
        let entries =
            missing.into_iter().map(|order| Entry { order, is_handed_out: false, result: None });
        self.trials.extend(entries);
    }
}
