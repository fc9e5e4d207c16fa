//! Compares two branches: where they diverge, and why.

use crate::session::Session;
use crate::session::runs::Run;
use compare::{Comparison, compare};
use kernel::time::{Duration, Time};
use scenario::{BranchId, shared_until};
use std::rc::Rc;

/// How far beyond their first different action two branches are compared.
const BEYOND: Duration = Duration::secs(60);

/// The result of comparing two branches. The first side is the other branch, the second side the
/// shown one.
#[derive(Clone, Debug)]
pub struct Compared {
    /// The name of the other branch.
    pub name: String,
    /// The time up to which they were compared.
    pub until: Time,
    /// The first difference.
    pub found: Comparison,
    /// The edition of the session when they were compared. After a change, the result is outdated.
    pub edition: u32,
}

impl Session {
    /// Compares the shown branch with another. The cursor does not move.
    pub fn compare(&mut self, other: BranchId) -> Result<Compared, String> {
        let document = self.document();
        let name = document.branch_name(other).to_string();
        let scenario = Rc::new(document.branch(other).ok_or("There is no such branch")?.clone());
        let ends = self.shown.until.min(scenario.until);
        let until = (shared_until(&self.shown, &scenario).min(ends) + BEYOND).min(ends);
        let mut theirs = self.runs.run(&scenario, (&self.shown, &*self.sim))?;
        let found = compare(&mut *theirs, &mut *self.sim.fork(), until);
        self.runs.keep(Run { scenario, sim: theirs });
        Ok(Compared { name, until, found: found?, edition: self.edition })
    }
}
