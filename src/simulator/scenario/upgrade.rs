//! Statements that were written for version 2 of the text. The pattern's own parser rewrites them.

use super::Scenario;
use super::line::{self, Statement, texts};
use pattern::language::UPGRADE_MARK;

/// Rewrites statements that were stored apart from their scenario. They need not be valid.
pub fn draft(scenario: &Scenario, statements: &str) -> String {
    let Some(language) = scenario.pattern.language else { return statements.into() };
    let text = scenario.to_text();
    let actions = actions(&line::split(&text).unwrap_or_default());
    let lines: Vec<&str> = statements.split('\n').collect();
    language.upgrade_version_2(&lines, &texts(&actions)).join("\n")
}

/// The lines that begin with a time, which becomes one word. An upgrade can depend on their actions.
pub(super) fn actions<'a>(lines: &[Statement<'a>]) -> Vec<Statement<'a>> {
    let timed = lines.iter().filter(|statement| statement.word(0) == "at");
    timed
        .map(|statement| Statement {
            line: statement.line,
            text: line::join_units(&statement.text).into(),
        })
        .collect()
}

/// Whether an upgrade has added settings to the statements of a scenario.
pub(super) fn has_old_defaults(scenario: &Scenario) -> bool {
    scenario.setup.statements.iter().any(|line| line.contains(UPGRADE_MARK))
}
