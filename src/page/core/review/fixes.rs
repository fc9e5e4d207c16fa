//! The search for changes that keep one promise in one run.
//!
//! The card of a finding needs only one fix. So its search pauses at the first.

use crate::review::crew::{Crew, Status};
use review::Work;
use review::faults::{Cell, Table};
use review::fix::{Options, Search};
use run::entry::Setup;
use scenario::Scenario;

/// A search and its workers.
pub struct Fixes {
    /// Identifies its run.
    pub setup: Setup,
    /// The index of the promise. One run can show several findings, and each has its own fixes.
    pub property: usize,
    /// The cells of the table that have this run.
    pub cells: Vec<Cell>,
    /// The workers.
    pub crew: Crew,
    /// The search; `None` if it could not begin.
    pub work: Option<Search>,
}

impl Fixes {
    /// A search in a run, which reuses the runs of the design's table. It waits for workers.
    pub fn new(run: &Scenario, property: usize, table: &Table) -> Fixes {
        let search = Search::new(run, Options { property: Some(property), ..Options::default() });
        let work = search.ok().map(|mut search| {
            search.pauses_at_first = true;
            search.with_review(table)
        });
        let mut crew = Crew::default();
        crew.status = Status::Waiting;
        Fixes { setup: run.setup.clone(), property, cells: Vec::new(), crew, work }
    }

    /// Whether it has work for workers, and none of them has failed.
    pub fn is_due(&self) -> bool {
        !self.crew.status.is_halted() && self.work.as_ref().is_some_and(|work| !work.is_done())
    }
}
