//! A fenced block, and its scenario with errors at the document's lines and columns.

use std::ops::Range;

use super::attributes::Attributes;
use super::expected::Expected;
use crate::environment::Patterns;
use crate::problems::{Position, Problem, Problems};
use run::syntax::unknown_name_error;
use scenario::{Scenario, diagnostics, limits};

/// A fenced `faultline` block.
#[derive(Clone)]
pub struct Block {
    /// The text between the fences, without the prefix of its container, and with `\n` as line ends.
    pub text: String,
    /// The line of the opening fence, from 1.
    pub line: u32,
    /// The bytes from the first character of the opening fence to the end of the closing fence's line, without
    /// the line break.
    pub range: Range<usize>,
    /// What a further line needs at its start to be in the same list item or quotation.
    pub prefix: String,
    /// Its `id`, else its title in lower case with hyphens, else its number. It has only letters, digits, `-` and `_`.
    pub name: String,
    /// What its opening fence says.
    pub attributes: Attributes,
    /// The column of the opening fence, from 1.
    pub(super) column: u32,
    /// For each line of the text, how much further right it is in the document.
    pub(super) shifts: Vec<i32>,
    /// The first error in its fences: a column on the line of the opening one, and a sentence.
    pub(super) error: Option<(u32, String)>,
}

impl Block {
    /// Reads the scenario. Errors, also those of the fence, have the document's lines and columns.
    pub fn parse(&self, file: &str, patterns: Patterns) -> Result<Scenario, Problems> {
        self.parse_text(&self.text, file, patterns)
    }

    /// Like [`Block::parse`], for a text that is made from the block's own and has the same lines.
    pub fn parse_text(
        &self,
        text: &str,
        file: &str,
        patterns: Patterns,
    ) -> Result<Scenario, Problems> {
        self.check_fence(file)?;
        if first_statement(text).is_none_or(|line| !line.starts_with("faultline")) {
            let version = scenario::VERSION;
            let sentence = format!(
                "This block lacks its version: begin it with the line “faultline {version}”"
            );
            return Err(self.error_at(file, self.column, &sentence));
        }
        let scenario = diagnostics::parse(text, patterns).map_err(|error| {
            // Messages refer to other lines too, so the parser has to count as the document does.
            let padding = (self.line as usize).min(limits::TEXT_BYTES.saturating_sub(text.len()));
            let padded = "\n".repeat(padding) + text;
            let error = diagnostics::parse(&padded, patterns).err().unwrap_or(error);
            Problems::of_scenario(&error, file, |Position { line, column }| {
                // An error of the whole text is reported on its first line, here one of the padding.
                let Some(index) = (line as usize).checked_sub(padding + 1) else {
                    return Position { line: self.line, column: self.column };
                };
                let shift = self.shifts.get(index).copied().unwrap_or(0);
                Position {
                    line: self.line + 1 + index as u32,
                    column: column.saturating_add_signed(shift).max(1),
                }
            })
        })?;
        self.check_expected(&scenario, file)?;
        Ok(scenario)
    }

    /// Fails if a fence is missing, an attribute is wrong, or the name is taken.
    pub fn check_fence(&self, file: &str) -> Result<(), Problems> {
        let error = self.error.as_ref();
        error.map_or(Ok(()), |(column, sentence)| Err(self.error_at(file, *column, sentence)))
    }

    /// Fails if `expect` names a property that the scenario does not have.
    fn check_expected(&self, scenario: &Scenario, file: &str) -> Result<(), Problems> {
        let Some(Expected::Properties(expected)) = &self.attributes.expected else { return Ok(()) };
        // Whoever runs the scenario reports that it does not start.
        let Ok(sim) = scenario.start() else { return Ok(()) };
        let ids: Vec<&str> = sim.assess().iter().map(|it| it.property.id).collect();
        let Some(unknown) = expected.iter().find(|id| !ids.contains(&id.as_str())) else {
            return Ok(());
        };
        let sentence =
            unknown_name_error("property", unknown, ids.into_iter().chain(["violation"]));
        Err(self.error_at(file, self.attributes.expected_column, &sentence))
    }

    fn error_at(&self, file: &str, column: u32, sentence: &str) -> Problems {
        Problems(vec![Problem::at(file, Position { line: self.line, column }, sentence.into())])
    }
}

/// The first line that is neither empty nor a comment.
pub(super) fn first_statement(text: &str) -> Option<&str> {
    let mut lines = text.trim_start_matches('\u{feff}').split(['\n', '\r']).map(str::trim);
    lines.find(|line| !line.is_empty() && !line.starts_with('#'))
}
