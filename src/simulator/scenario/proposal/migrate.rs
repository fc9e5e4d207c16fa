//! Before version 8, options and questions were branches with a whole design each, whose names began with `Option:` or
//! `Question:`. They become the parts of a proposal. A branch that has more than its part, such as an option with notes,
//! also stays a branch, so that its links open the same run.

use kernel::action::LinkSettings;

use super::text::{design_of, idle};
use super::{OptionId, Question, patch};
use crate::{Branch, BranchId, Scenario};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Role {
    Option,
    Question,
}

/// The role that the name of a branch states, and the rest of the name. People have also written `option 2:Name`.
pub fn role_in_name(name: &str) -> Option<(Role, &str)> {
    let (prefix, rest) = name.split_once(':')?;
    let word = prefix.trim_end_matches(|character: char| !character.is_alphabetic());
    let role = match &*word.to_ascii_lowercase() {
        "option" => Role::Option,
        "question" => Role::Question,
        _ => return None,
    };
    Some((role, if rest.trim().is_empty() { prefix } else { rest.trim() }))
}

pub fn migrate(document: &mut Scenario) {
    let has_role = |branch: &Branch| role_in_name(&branch.name).is_some();
    if document.pattern.language().is_none() || !document.branches.iter().any(has_role) {
        return;
    }

    let branches = std::mem::take(&mut document.branches);
    let mut parts = vec![None; branches.len()];
    // Questions may be about a block that only an option has.
    for wanted in [Role::Option, Role::Question] {
        for (Branch { name, scenario, .. }, part) in branches.iter().zip(&mut parts) {
            let is_alike = std::ptr::eq(scenario.pattern, document.pattern);
            match role_in_name(name).filter(|(role, _)| *role == wanted && is_alike) {
                Some((Role::Option, name)) => *part = add_option(name, scenario, document),
                Some((Role::Question, name)) => *part = add_question(name, scenario, document),
                None => {}
            }
        }
    }

    for (branch, part) in branches.into_iter().zip(parts) {
        let is_whole = |id: &BranchId| {
            document.branch(*id).is_some_and(|run| is_same_run(run, &branch.scenario))
        };
        let part = part.filter(is_whole);
        let id = part.unwrap_or(BranchId::Branch(document.branches.len()));
        document.proposal.former_branches.push((branch.name.clone(), id));
        document.branches.extend(part.is_none().then_some(branch));
    }
}

fn add_option(name: &str, branch: &Scenario, document: &mut Scenario) -> Option<BranchId> {
    // A copy that left out a promise has looked like its cure.
    let mut design = idle(branch);
    let mut lines = patch::between(&design_of(document), &design.setup.statements);
    lines.retain(|line| !line.starts_with("remove promise "));
    let promised = super::Variant::new(String::new(), lines, document).run.ok();
    if let Some(promised) = promised {
        design.setup.statements = promised.setup.statements;
    }

    let OptionId::Variant(index) = document.add_option(name, &design).ok()? else { return None };
    Some(BranchId::Option(index))
}

fn add_question(name: &str, branch: &Scenario, document: &mut Scenario) -> Option<BranchId> {
    // It has kept the design on which it was asked, which may be older than all that the document has now.
    let mut own = idle(branch);
    own.setup.network = unstated_network(branch, document);
    let designs = Vec::from_iter(
        document.proposal.option_ids().filter_map(|id| Some((id, document.option(id).ok()?))),
    );
    let same = designs.iter().filter(|(_, design)| is_same_design(design, branch));
    let mut runs = same.chain(&designs).map(|(id, design)| (*id, branch.carried(&own, design)));
    let (option, run) = runs.find_map(|(id, run)| Some((id, run.ok()?)))?;

    document.proposal.check_room_for_question(false).ok()?;
    let name = document.proposal.valid_question_name(name, None).ok()?;
    let question = Question::of(name, option, &run, document).ok()?;
    document.proposal.questions.push(question);
    Some(BranchId::Question(document.proposal.questions.len() - 1))
}

/// The network of a question without the settings that it has stated for itself. One that is older than a setting of the
/// trunk has the default in its place.
fn unstated_network(question: &Scenario, trunk: &Scenario) -> LinkSettings {
    fn inherited<T: PartialEq>(asked: T, usual: T, trunk: T) -> T {
        if asked == usual { usual } else { trunk }
    }
    let (asked, trunk) = (question.setup.network, trunk.setup.network);
    let usual = Scenario::new(question.pattern).setup.network;
    LinkSettings {
        latency: inherited(asked.latency, usual.latency, trunk.latency),
        loss: inherited(asked.loss, usual.loss, trunk.loss),
        duplication: inherited(asked.duplication, usual.duplication, trunk.duplication),
        order: inherited(asked.order, usual.order, trunk.order),
    }
}

fn is_same_design(one: &Scenario, other: &Scenario) -> bool {
    patch::between(&design_of(one), &design_of(other)).is_empty()
}

fn is_same_run(part: &Scenario, branch: &Scenario) -> bool {
    let statements = branch.setup.statements.clone();
    // A digest depends on the order of the promises, but not on that of the edges.
    let [own, stored] = [part, branch].map(|run| {
        Vec::from_iter(run.setup.statements.iter().filter(|line| line.starts_with("promise ")))
    });
    is_same_design(part, branch)
        && own == stored
        && branch.setup == run::entry::Setup { statements, ..part.setup.clone() }
        && (&part.title, &part.notes) == (&branch.title, &branch.notes)
}
