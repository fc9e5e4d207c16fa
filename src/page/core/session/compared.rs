//! Compares two branches: where they diverge, and why.

use crate::session::Session;
use crate::session::runs::Run;
use compare::{Comparison, compare};
use kernel::time::{Duration, Time};
use run::Sim;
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
        let name = document.branch_name(other);
        let scenario = Rc::new(document.branch(other).ok_or("There is no such branch")?.clone());
        let ends = self.shown.until.min(scenario.until);
        let until = (shared_until(&self.shown, &scenario).min(ends) + BEYOND).min(ends);
        let mut theirs = self.runs.run(&scenario, (&self.shown, &*self.sim))?;
        scenario::sides::label(&mut *theirs, &scenario);
        let found = compare(&mut *theirs, &mut *self.sim.fork(), until);
        let found = found.map(|it| labelled(it, [&*theirs, &*self.sim]));
        self.runs.keep(Run { scenario, sim: theirs });
        Ok(Compared { name, until, found: found?, edition: self.edition })
    }
}

/// A comparison of two runs with the labels of their nodes instead of the names.
pub fn labelled(mut found: Comparison, runs: [&dyn Sim; 2]) -> Comparison {
    let labels = runs.map(|it| it.labels());
    for (side, _, action) in &mut found.actions {
        *action = labels[side.index()].substitute(action);
    }
    for node in &mut found.nodes {
        node.node = labels[0].of_name(&node.node).into();
        node.chain.iter_mut().for_each(|it| it.line = labels[it.side.index()].line(&it.line));
    }
    for divergence in
        found.first.iter_mut().chain(found.nodes.iter_mut().map(|it| &mut it.divergence))
    {
        for (line, labels) in divergence.lines.iter_mut().zip(labels) {
            *line = line.as_ref().map(|it| labels.line(it));
        }
    }
    found
}
