//! Changes branches: creates, renames, removes and promotes them.
//!
//! The result can always be printed and parsed again. On failure the scenario does not change.

use super::branch::{Branch, BranchId, shared_until};
use super::{Scenario, limits, places};
use kernel::action::Action;
use kernel::prose::{agree, list};
use kernel::time::Time;
use run::syntax;

impl Scenario {
    /// Creates a branch from another one at a time, and returns its index. At first, both continue
    /// in the same way.
    pub fn fork(&mut self, at: Time, of: BranchId, name: &str) -> Result<usize, String> {
        let branch = self.branch(of).ok_or("There is no such branch")?;
        let copy = Scenario { title: String::new(), ..branch.alone() };
        let from = match of {
            BranchId::Trunk => at,
            // It shares only what the other branch shares with the trunk.
            BranchId::Branch(index) => at.min(self.branches[index].from),
            _ => Time::ZERO,
        };
        self.push(name, from, copy)
    }

    /// Adds a scenario as a branch, such as a counter-example or another file.
    pub fn adopt(&mut self, name: &str, scenario: Scenario) -> Result<usize, String> {
        let from = shared_until(self, &scenario).min(limits::UNTIL);
        self.push(name, from, scenario.alone())
    }

    /// Changes one run. If that affects what branches share, they leave the trunk earlier. Options and questions follow
    /// the design.
    pub fn edit<T>(
        &mut self,
        branch: BranchId,
        change: impl FnOnce(&mut Scenario) -> Result<T, String>,
    ) -> Result<T, String> {
        let mut changed = self.clone();
        let result = match branch {
            BranchId::Trunk | BranchId::Branch(_) => {
                let result = changed.change_branch(branch, change)?;
                changed.follow_design(self);
                result
            }
            _ => changed.edit_in_proposal(branch, change)?,
        };
        changed.settle()?;
        *self = changed;
        Ok(result)
    }

    /// The same for a document without options and questions, such as that of a pattern.
    pub fn edit_branch<T>(
        &mut self,
        branch: BranchId,
        change: impl FnOnce(&mut Scenario) -> Result<T, String>,
    ) -> Result<T, String> {
        let mut changed = self.clone();
        let result = changed.change_branch(branch, change)?;
        changed.settle()?;
        *self = changed;
        Ok(result)
    }

    /// Leaves the document half changed if it fails, so it is for a copy.
    fn change_branch<T>(
        &mut self,
        branch: BranchId,
        change: impl FnOnce(&mut Scenario) -> Result<T, String>,
    ) -> Result<T, String> {
        let run = self.branch_mut(branch).ok_or("There is no such branch")?;
        let result = change(run)?;
        places::prune(run);
        Ok(result)
    }

    /// Lets a run end later. That affects no other, so the page can play without the code for edits.
    pub fn extend(&mut self, branch: BranchId, until: Time) {
        match (self.branch_mut(branch), branch) {
            (Some(run), _) => run.until = until,
            (None, BranchId::Trial(index)) => {
                self.proposal.trials.get_mut(index).into_iter().for_each(|own| own.extend(until));
            }
            // Watching changes no option or question.
            (None, _) => {}
        }
    }

    pub(super) fn branch_mut(&mut self, branch: BranchId) -> Option<&mut Scenario> {
        match branch {
            BranchId::Trunk => Some(self),
            BranchId::Branch(index) => self.branches.get_mut(index).map(|it| &mut it.scenario),
            _ => None,
        }
    }

    /// Renames a branch.
    pub fn rename_branch(&mut self, index: usize, name: &str) -> Result<(), String> {
        let name = self.valid_branch_name(name, Some(index))?;
        let branch = self.branches.get_mut(index).ok_or("There is no such branch")?;
        branch.name = name;
        Ok(())
    }

    /// Removes a branch; the indexes of later ones decrease.
    pub fn remove_branch(&mut self, index: usize) -> Result<(), String> {
        if index >= self.branches.len() {
            return Err("There is no such branch".into());
        }
        self.branches.remove(index);
        Ok(())
    }

    /// Swaps a branch with the trunk.
    pub fn promote(&mut self, index: usize) -> Result<(), String> {
        let mut branches = self.branches.clone();
        let branch = branches.get_mut(index).ok_or("There is no such branch")?;
        let before = std::mem::replace(&mut branch.scenario, self.alone());
        let mut trunk = before;
        if trunk.title.is_empty() {
            trunk.title = std::mem::take(&mut branch.scenario.title);
        }
        branch.name.clear();
        trunk.branches = branches;
        trunk.branches[index].name = trunk.free_name("Former trunk");
        // It can have fewer nodes than the former trunk.
        let names = trunk.names()?;
        trunk.given_names.retain(|(node, _)| names.find(node).is_some());
        if !self.proposal.is_empty() && !std::ptr::eq(trunk.pattern, self.pattern) {
            return Err("The options and questions of this design need it as the trunk".into());
        }
        trunk.proposal = self.proposal.clone();
        trunk.follow_design(self);
        trunk.settle()?;
        *self = trunk;
        Ok(())
    }

    /// A name for a branch that begins with an action: `What if n0 crashes at 1.2s`.
    pub fn what_if(&self, of: BranchId, at: Time, action: &Action) -> String {
        let names = self.branch(of).and_then(|branch| branch.names().ok()).unwrap_or_default();
        let done = clause(&syntax::write(action, &names));
        self.free_name(&format!("What if {done} at {at}"))
    }

    /// A name with these words that no other branch has.
    pub fn free_name(&self, words: &str) -> String {
        let taken = |name: &str| self.branches.iter().any(|branch| branch.name == name);
        numbered(words, limits::BRANCH_CHARS).find(|name| !taken(name)).unwrap_or_default()
    }

    /// The numbers of actions and notes in the text: those of the trunk, and those that only
    /// branches have.
    pub(super) fn listed(&self) -> (usize, usize) {
        let trunk = (self.setup.actions.len(), self.notes.len());
        self.branches.iter().fold(trunk, |(actions, notes), branch| {
            let own = self.own(branch);
            (actions + own.0.len(), notes + own.1.len())
        })
    }

    fn push(&mut self, name: &str, from: Time, scenario: Scenario) -> Result<usize, String> {
        let limit = limits::BRANCHES;
        if self.branches.len() >= limit {
            return Err(format!("A scenario has at most {limit} branches"));
        }
        limits::check_time(from)?;
        let name = self.valid_branch_name(name, None)?;
        let mut changed = self.clone();
        changed.branches.push(Branch { name, from, scenario });
        changed.settle()?;
        *self = changed;
        Ok(self.branches.len() - 1)
    }

    /// Updates the time at which each branch leaves the trunk to the first difference.
    pub(super) fn realign_branches(&mut self) {
        let mut branches = std::mem::take(&mut self.branches);
        for branch in &mut branches {
            branch.scenario.branches.clear();
            if branch.scenario.pattern.info.id == self.pattern.info.id {
                branch.scenario.given_names.clone_from(&self.given_names);
            }
            branch.from = branch.from.min(shared_until(self, &branch.scenario));
        }
        self.branches = branches;
    }

    /// Realigns the branches after a change. The error says which limit is exceeded.
    pub(super) fn settle(&mut self) -> Result<(), String> {
        self.realign_branches();

        let (actions, notes) = self.listed();
        for (count, limit, what) in
            [(actions, limits::ACTIONS, "actions"), (notes, limits::NOTES, "notes")]
        {
            if count > limit {
                return Err(format!("A scenario with its branches has at most {limit} {what}"));
            }
        }
        Ok(())
    }
}

/// Describes an action as a clause: `n0 crashes`.
fn clause(written: &str) -> String {
    let (verb, rest) = written.split_once(' ').unwrap_or((written, ""));
    let nodes: Vec<&str> = rest.split(' ').collect();
    let (singular, plural) = match verb {
        "crash" => ("crashes", "crash"),
        "restart" => ("restarts", "restart"),
        "pause" => ("pauses", "pause"),
        "resume" => ("goes on", "go on"),
        "input" => return format!("{} gets {}", nodes[0], nodes[1..].join(" ")),
        "partition" => return format!("the network splits {rest}"),
        "heal" if rest.is_empty() => return "everything heals".into(),
        // Actions on messages, links or nodes are described with a subject.
        _ => return format!("we {written}"),
    };
    match nodes.as_slice() {
        [] => format!("nobody {singular}"),
        _ => format!("{} {}", list(&nodes), agree(nodes.len(), singular, plural)),
    }
}

/// The names with these words, of at most `length` characters: without a number, and then with 2, 3 and so on.
pub(super) fn numbered(words: &str, length: usize) -> impl Iterator<Item = String> {
    (1..).map(move |number| match number {
        1 => shortened(words, "", length),
        number => shortened(words, &format!(" ({number})"), length),
    })
}

fn shortened(words: &str, ending: &str, length: usize) -> String {
    let room = length - ending.chars().count();
    if words.chars().count() <= room {
        return format!("{words}{ending}");
    }
    let kept: String = words.chars().take(room - 1).collect();
    format!("{}…{ending}", kept.trim_end())
}
