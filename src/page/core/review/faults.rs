//! The table of the faults that break a design, while workers fill it.

use crate::review::crew::{Crew, Work};
use crate::review::work::{Order, bare, read};
use crate::workers::messages::Request;
use review::faults::{Cell, Plan, Table, workload};
use run::entry::Setup;
use scenario::Scenario;

/// The ticket of the runs without faults. Those of experiments are their indices.
const SURVEY: u64 = u64::MAX;

/// A table, its workers, and how the user looks at it.
pub struct Faults {
    /// The workers.
    pub crew: Crew,
    /// The table.
    pub work: Experiments,
    /// The index of the property that is shown; `None` for any.
    pub property: Option<usize>,
    /// Whether all rows are shown.
    pub is_expanded: bool,
    /// The cell that was opened last, and its run.
    pub opened: Option<(Cell, Setup)>,
}

/// The experiments on a design.
pub struct Experiments {
    scenario: Scenario,
    text: String,
    /// The results; `None` until the design has run without faults.
    pub table: Option<Table>,
    /// The index of the first experiment that may have to be handed out.
    next: usize,
    is_surveying: bool,
}

impl Faults {
    /// A table for the design of a scenario, without workers.
    pub fn new(scenario: &Scenario) -> Faults {
        let scenario = bare(scenario, scenario.until);
        let text = scenario.to_text();
        let work = Experiments { scenario, text, table: None, next: 0, is_surveying: false };
        Faults { crew: Crew::default(), work, property: None, is_expanded: false, opened: None }
    }

    /// Whether a scenario has this design and workload, whatever its faults and its seed.
    pub fn is_about(&self, scenario: &Scenario) -> bool {
        let own = &self.work.scenario;
        // The run of a cell lacks the requests after its end.
        let is_opened = self.opened.as_ref().is_some_and(|it| it.1 == scenario.setup);
        std::ptr::eq(own.pattern, scenario.pattern)
            && (is_opened || workload(own).setup == workload(scenario).setup)
    }
}

impl Experiments {
    /// Hands out again what stopped workers have not finished.
    pub fn rewind(&mut self) {
        (self.next, self.is_surveying) = (0, false);
    }
}

impl Work for Experiments {
    fn next_request(&mut self) -> Option<(u64, Request)> {
        let Some(table) = &self.table else {
            let is_first = !std::mem::replace(&mut self.is_surveying, true);
            return is_first.then(|| (SURVEY, Order::Survey.on(&self.text)));
        };
        let index = (self.next..table.size()).find(|it| table.cell(Some(*it), None).is_none())?;
        self.next = index + 1;
        let order = Order::Faults(table.plan.survey.clone(), table.faults(Some(index)).to_vec());
        Some((index as u64, order.on(&self.text)))
    }

    fn accept(&mut self, ticket: u64, result: &str) -> Result<(), String> {
        match &mut self.table {
            Some(table) => table.set(ticket as usize, Some(read(result)?)),
            None => {
                self.table = Some(Table::new(Plan::from_survey(&self.scenario, read(result)?)?))
            }
        }
        Ok(())
    }
}
