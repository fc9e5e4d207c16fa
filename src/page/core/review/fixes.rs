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
    /// A search in a run, which may be the beginning of that of `setup`. It waits for workers.
    pub fn new(run: &Scenario, setup: Setup, property: usize) -> Fixes {
        let search = Search::new(run, Options { property: Some(property), ..Options::default() });
        let mut crew = Crew::default();
        crew.status = search.as_ref().err().cloned().map_or(Status::Waiting, Status::Failed);

        let mut work = search.ok();
        work.iter_mut().for_each(|search| search.pause_at_first(true));
        Fixes { setup, property, cells: Vec::new(), crew, work }
    }

    /// The same with the runs that the design's review has made.
    pub fn with_review(self, review: Option<&Table>) -> Fixes {
        let work = self.work.map(|search| review.into_iter().fold(search, Search::with_review));
        Fixes { work, ..self }
    }

    /// Whether it has work for workers, and the user has not stopped it.
    pub fn is_due(&self) -> bool {
        !self.crew.status.is_halted() && self.work.as_ref().is_some_and(|work| !work.is_done())
    }
}
