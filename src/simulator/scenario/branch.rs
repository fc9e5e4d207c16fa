//! Branches: named alternative continuations of a scenario.
//!
//! A branch is a complete scenario that shares its beginning with the trunk: everything up to and
//! including the time at which it starts. A branch that starts at 0s shares no actions, only the
//! header lines that it does not replace. An example is a counter-example with another seed and
//! fewer nodes. The text of a branch is its difference to the trunk.
//!
//! This module reads branches; `fork` creates and changes them.

use super::requirements::other_statements;
use super::{Note, Proposal, Scenario, limits};
use kernel::action::Timed;
use kernel::time::{Duration, Time};
use run::syntax;

/// An alternative continuation of the trunk.
#[derive(Clone, Debug, PartialEq)]
pub struct Branch {
    /// Its unique name.
    pub name: String,
    /// When it leaves the trunk. Everything up to and including this time is shared.
    pub from: Time,
    /// The complete scenario. It has no branches, and a title only if that differs from the
    /// trunk's.
    pub scenario: Scenario,
}

/// Identifies a run of a document.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum BranchId {
    /// The trunk.
    #[default]
    Trunk,
    /// A branch, by its index.
    Branch(usize),
    /// An option of a design, without faults.
    Option(usize),
    /// A question, on the option that it was asked of.
    Question(usize),
    /// An option under faults that someone is looking at.
    Trial(usize),
}

/// The name of the trunk where a branch can be named.
pub const TRUNK: &str = "trunk";

impl Scenario {
    /// The trunk and all branches, in order.
    pub fn branch_ids(&self) -> impl Iterator<Item = BranchId> + use<> {
        std::iter::once(BranchId::Trunk).chain((0..self.branches.len()).map(BranchId::Branch))
    }

    /// The same, followed by the options, questions and trials that fit the design.
    pub fn run_ids(&self) -> impl Iterator<Item = BranchId> {
        let Proposal { options, questions, trials, .. } = &self.proposal;
        let parts = (0..options.len())
            .map(BranchId::Option)
            .chain((0..questions.len()).map(BranchId::Question))
            .chain((0..trials.len()).map(BranchId::Trial));
        self.branch_ids().chain(parts.filter(|id| self.branch(*id).is_some()))
    }

    /// The scenario of a run; the trunk is the scenario itself. `None` if there is no such run.
    pub fn branch(&self, branch: BranchId) -> Option<&Scenario> {
        match branch {
            BranchId::Trunk => Some(self),
            BranchId::Branch(index) => self.branches.get(index).map(|branch| &branch.scenario),
            BranchId::Option(index) => self.proposal.options.get(index)?.run.as_ref().ok(),
            _ => self.proposal.question(branch)?.run.as_ref().ok(),
        }
    }

    /// The name by which [`Scenario::find`] finds a run.
    pub fn branch_name(&self, branch: BranchId) -> String {
        let question = self.proposal.question(branch).map_or("?", |question| &question.name);
        match branch {
            BranchId::Trunk => TRUNK.into(),
            BranchId::Branch(index) => self.branches.get(index).map_or("?", |it| &it.name).into(),
            BranchId::Option(_) => {
                format!("Option: {}", self.proposal.option_name(self.proposal.option_of(branch)))
            }
            BranchId::Question(_) => format!("Question: {question}"),
            BranchId::Trial(index) => format!("Trial-{}", index + 1),
        }
    }

    /// What a reader calls a run. That of a trial names its option.
    pub fn run_name(&self, branch: BranchId) -> String {
        let (BranchId::Trial(_), Some(trial)) = (branch, self.proposal.question(branch)) else {
            return self.branch_name(branch);
        };
        let option = format!("Option: {}", self.proposal.option_name(trial.option));
        format!("{option}, {}", if trial.name.is_empty() { "as last seen" } else { &trial.name })
    }

    /// The value of the parameter `b` in a link to a run.
    pub fn link_parameter(&self, branch: BranchId) -> Option<String> {
        match branch {
            BranchId::Trunk => None,
            BranchId::Branch(index) => Some((index + 1).to_string()),
            _ => Some(self.branch_name(branch)),
        }
    }

    /// The run with a name, the branch with a number from 1, or `trunk`. The error lists the existing ones.
    pub fn find(&self, word: &str) -> Result<BranchId, String> {
        let former = &self.proposal.former_branches;
        let index = word.parse::<usize>().ok().and_then(|index| index.checked_sub(1));
        let numbered = index.and_then(|index| match former.get(index) {
            Some((_, id)) => Some(*id),
            None => (index < self.branches.len()).then_some(BranchId::Branch(index)),
        });
        let named = self.run_ids().find(|id| self.branch_name(*id) == word);
        let renamed = former.iter().find(|(name, _)| name == word).map(|(_, id)| *id);
        if let Some(id) = named.or(renamed).or(numbered) {
            return Ok(id);
        }

        let word = syntax::quoted(word);
        let names = self.run_ids().skip(1).map(|id| syntax::quoted(&self.branch_name(id)));
        Err(match Vec::from_iter(names).as_slice() {
            [] => format!("There is no branch {word}; this scenario has none"),
            names => format!("There is no branch {word}; there are {}", names.join(", ")),
        })
    }

    /// Normalises the name of a branch. The error says what is wrong, such as that another branch
    /// than `except` has it.
    pub(super) fn valid_branch_name(
        &self,
        text: &str,
        except: Option<usize>,
    ) -> Result<String, String> {
        let name = syntax::plain(text, limits::BRANCH_CHARS)?;
        let alike = |other: &str| syntax::visible(other).eq(syntax::visible(&name));
        let named = self.branches.iter().position(|branch| alike(&branch.name));
        if name.is_empty() {
            return Err("A branch needs a name".into());
        }
        if alike(TRUNK) || syntax::visible(&name).all(|c| c.is_ascii_digit()) {
            return Err(format!("A branch cannot be called {}", syntax::quoted(&name)));
        }
        if named.is_some_and(|index| Some(index) != except) {
            return Err(format!("A branch {} already exists", syntax::quoted(&name)));
        }
        Ok(name)
    }

    /// The actions and notes up to and including a time.
    pub(super) fn up_to(&self, time: Time) -> (&[Timed], &[Note]) {
        let actions = &self.setup.actions;
        let acted = actions.partition_point(|timed| timed.at <= time);
        let noted = self.notes.partition_point(|note| note.at <= time);
        (&actions[..acted], &self.notes[..noted])
    }

    /// The actions and notes that the text of a branch lists, because the trunk does not have them.
    pub(super) fn own<'a>(&self, branch: &'a Branch) -> (&'a [Timed], &'a [Note]) {
        let from = branch.from.min(shared_until(self, &branch.scenario));
        let (actions, notes) = match from {
            Time::ZERO => (0, 0),
            from => {
                let (actions, notes) = self.up_to(from);
                (actions.len(), notes.len())
            }
        };
        (&branch.scenario.setup.actions[actions..], &branch.scenario.notes[notes..])
    }
}

/// The latest time up to which a branch can share everything with its trunk.
pub fn shared_until(trunk: &Scenario, branch: &Scenario) -> Time {
    let notes = first_difference(&trunk.notes, &branch.notes, |note| note.at);
    notes.min(same_run_until(trunk, branch))
}

/// The time up to which two scenarios have the same run; [`Time::NEVER`] if it is the same to the end.
pub fn same_run_until(a: &Scenario, b: &Scenario) -> Time {
    match initial_difference(a, b) {
        Some(_) => Time::ZERO,
        None => first_difference(&a.setup.actions, &b.setup.actions, |timed| timed.at),
    }
}

/// The end of the shared part: just before the first item that the branch lacks, or at the first
/// one that only the branch has.
fn first_difference<T: PartialEq>(trunk: &[T], branch: &[T], at: impl Fn(&T) -> Time) -> Time {
    let same = trunk.iter().zip(branch).take_while(|(ours, theirs)| ours == theirs).count();
    let lacking = trunk.get(same).map_or(Time::NEVER, |item| at(item) - Duration(1));
    let beyond = branch.get(same).map_or(Time::NEVER, at);
    lacking.min(beyond)
}

/// Describes the settings in which two scenarios differ.
pub fn initial_difference(trunk: &Scenario, branch: &Scenario) -> Option<&'static str> {
    let (ours, theirs) = (&trunk.setup, &branch.setup);
    let differences = [
        (trunk.pattern.info.id != branch.pattern.info.id, "another pattern"),
        (ours.params != theirs.params, "other parameters"),
        (other_statements(trunk) != other_statements(branch), "another design"),
        (ours.without != theirs.without, "other safeguards"),
        (ours.network != theirs.network, "another network"),
        (ours.seed != theirs.seed, "another seed"),
    ];
    differences.into_iter().find_map(|(differs, what)| differs.then_some(what))
}
