//! The names that users give to nodes, so that a picture shows their own system.
//!
//! They change what is shown, and neither the run nor its digest.

use super::branch::BranchId;
use super::diagnostics::Errors;
use super::doubt::Doubt;
use super::line::Statement;
use super::{Scenario, limits};
use kernel::ids::{Names, NodeId};
use kernel::order::by_key;
use run::syntax;

/// Parses the lines with names, such as `name p0 payments`.
pub fn read(
    statements: &[Statement],
    names: &Names,
    scenario: &mut Scenario,
    doubt: &Doubt,
    errors: &mut Errors,
) {
    for statement in statements.iter().filter(|line| !doubt.covers(line)) {
        if errors.gives_up() {
            break;
        }
        let named = statement.read(|words| {
            let word = words.word("a node")?;
            let node = syntax::node(word, names)?;
            if scenario.given_names.iter().any(|(known, _)| known == word.text) {
                return Err(word.mistake(format!("{} is named twice", word.quoted())));
            }
            let (at, name) = words.text("the name of the node", limits::NODE_CHARS)?;
            let given = scenario.give_name(names, node, name);
            given.map_err(|message| syntax::SyntaxError { at, message })
        });
        errors.report(named);
    }
}

impl Scenario {
    /// Names a node of a branch; an empty text takes the name away. All branches with the same pattern
    /// have the same names.
    pub fn name_node(&mut self, branch: BranchId, node: &str, text: &str) -> Result<(), String> {
        let text = syntax::plain(text, limits::NODE_CHARS)?;
        let pattern = self.branch(branch).ok_or("There is no such branch")?.pattern.info.id;
        let shared = pattern == self.pattern.info.id;
        self.edit(if shared { BranchId::Trunk } else { branch }, |scenario| {
            let names = scenario.names()?;
            let id = names.find(node).ok_or_else(|| format!("The trunk has no node {node}"))?;
            scenario.give_name(&names, id, text)
        })
    }

    /// Names a node, or takes its name away if the new one is empty.
    fn give_name(&mut self, names: &Names, node: NodeId, name: String) -> Result<(), String> {
        let id = names.of(node);
        if names.find(&name).is_some_and(|other| other != node) {
            return Err(format!("“{name}” is another node"));
        }
        let given = &mut self.given_names;
        given.retain(|(known, _)| known != id);
        if let Some((other, _)) = given.iter().find(|(_, known)| *known == name) {
            return Err(format!("{other} already has this name"));
        }
        if !name.is_empty() && name != id {
            given.push((id.into(), name));
            by_key(given, |(known, _)| names.find(known).map_or(0, |id| u64::from(id.0)));
        }
        Ok(())
    }
}
