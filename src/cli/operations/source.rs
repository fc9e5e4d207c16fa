//! A scenario together with where it comes from.

use crate::document::{Block, Expected};
use crate::environment::Patterns;
use crate::problems::{Position, Problems};
use scenario::link::LinkTarget;
use scenario::{BranchId, Scenario, diagnostics};
use serde::Serialize;

/// A scenario, its source, and the time in its link.
#[derive(Clone)]
pub struct Source {
    /// Its name in messages: the file's name, `link` or `-`; for a block of a document, `file:line`.
    pub name: String,
    /// The file's name, `link` or `-`.
    pub file: String,
    /// Its block, if it is in a document.
    pub block: Option<Block>,
    /// The scenario, with its branches.
    pub scenario: Scenario,
    /// The time and the branch that the link selects.
    pub moment: Option<LinkTarget>,
    /// Whether its run differs from the one that the link was made with.
    pub differs: bool,
}

/// Where the scenario of a run is written.
#[derive(Serialize)]
pub struct Origin {
    file: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    block: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<u32>,
    branch: Option<String>,
}

impl Source {
    /// A scenario that is in no document, and selects no time.
    pub fn named(name: &str, scenario: Scenario) -> Source {
        Source {
            name: name.into(),
            file: name.into(),
            block: None,
            scenario,
            moment: None,
            differs: false,
        }
    }

    /// The violation that its block expects.
    pub(crate) fn expected(&self) -> Option<&Expected> {
        self.block.as_ref()?.attributes.expected.as_ref()
    }

    /// The branch with this name or number.
    pub fn find_branch(&self, word: &str) -> Result<BranchId, Problems> {
        self.scenario.find(word).map_err(|sentence| Problems::from(sentence).about(&self.name))
    }

    /// Fails if an option or a question does not fit the design, and so has no run.
    pub fn check_proposal(&self) -> Result<(), Problems> {
        let misfit = self.scenario.proposal.misfits().into_iter().next();
        misfit.map_or(Ok(()), |sentence| Err(Problems::from(sentence).about(&self.name)))
    }

    /// Where a branch is written.
    pub fn origin(&self, branch: BranchId) -> Origin {
        Origin {
            file: self.file.clone(),
            block: self.block.as_ref().map(|block| block.name.clone()),
            line: self.block.as_ref().map(|block| block.line),
            branch: (branch != BranchId::Trunk).then(|| self.scenario.branch_name(branch)),
        }
    }

    /// The scenario of a branch, and its name in messages.
    pub fn scenario(&self, branch: BranchId) -> (String, &Scenario) {
        let scenario = self.scenario.branch(branch).unwrap_or(&self.scenario);
        let name = match branch {
            BranchId::Trunk => self.name.clone(),
            _ => format!("{} ({})", self.name, self.scenario.run_name(branch)),
        };
        (name, scenario)
    }
}

/// Reads a scenario that follows `line_offset` lines of a file.
pub fn parse(
    text: &str,
    file: &str,
    line_offset: u32,
    patterns: Patterns,
) -> Result<Scenario, Problems> {
    let in_file = |at: Position| Position { line: at.line.saturating_add(line_offset), ..at };
    diagnostics::parse(text, patterns).map_err(|error| Problems::of_scenario(&error, file, in_file))
}
