//! A fenced block, and its scenario with errors at the document's lines and columns.

use std::ops::Range;
use std::path::Path;

use super::attributes::Attributes;
use super::expected::Expected;
use super::includes::{Includes, LineSource};
use super::syntax::first_statement;
use crate::environment::Patterns;
use crate::problems::{Position, Problem, Problems};
use run::syntax::unknown_name_error;
use scenario::diagnostics::{Diagnostic, Diagnostics};
use scenario::{Scenario, diagnostics, limits};

/// A fenced `faultline` block.
#[derive(Clone, Default)]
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
    /// Its attributes as they are written, if it has any and its language is not in braces.
    pub(crate) bare_attributes: Option<String>,
    /// Where each line of the text comes from; empty unless the block includes files.
    pub(super) sources: Vec<LineSource>,
    /// The column of the opening fence, from 1.
    pub(super) column: u32,
    /// For each line of the text, how much further right it is in the document.
    pub(super) shifts: Vec<i32>,
    /// The first error in its fences: a column on the line of the opening one, and a sentence.
    pub(super) error: Option<(u32, String)>,
}

impl Block {
    /// What is meant as a block and is none, for the reason in `sentence`. `before` precedes its opening fence.
    pub(super) fn unreadable(line: u32, before: &str, text: String, sentence: String) -> Block {
        let column = before.chars().count() as u32 + 1;
        Block { text, line, column, error: Some((column, sentence)), ..Block::default() }
    }

    /// Replaces each `{{#include}}` in its text.
    pub(super) fn include(&mut self, includes: Includes) {
        if self.error.is_some() || includes.paths(&self.text).next().is_none() {
            return;
        }
        match includes.expand(&self.text) {
            Ok(expansion) => (self.text, self.sources) = (expansion.text, expansion.sources),
            Err(_) if self.attributes.ignore => {}
            Err(reason) => {
                let sentence = format!("This fence's include cannot be followed: {reason}");
                self.error = Some((self.column, sentence));
            }
        }
    }

    /// Whether some of its text comes from other files.
    pub(crate) fn has_includes(&self) -> bool {
        !self.sources.is_empty()
    }

    /// Whether some of its text comes from a file that fits.
    pub(crate) fn includes(&self, fits: impl Fn(&Path) -> bool) -> bool {
        let mut sources = self.sources.iter();
        sources.any(|source| matches!(source, LineSource::File { path, .. } if fits(path)))
    }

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
                "This fence lacks its version: begin it with the line “faultline {version}”"
            );
            return Err(self.error_at(file, self.column, &sentence));
        }
        let scenario = diagnostics::parse(text, patterns).map_err(|error| {
            if self.has_includes() {
                return self.errors_at_sources(&error, file);
            }
            // Messages refer to other lines too, so the parser has to count as the document does.
            let padding = (self.line as usize).min(limits::TEXT_BYTES.saturating_sub(text.len()));
            let padded = "\n".repeat(padding) + text;
            let error = diagnostics::parse(&padded, patterns).err().unwrap_or(error);
            Problems::of_scenario(&error, file, |Position { line, column }| {
                // An error of the whole text is reported on its first line, here one of the padding.
                let Some(index) = (line as usize).checked_sub(padding + 1) else {
                    return Position { line: self.line, column: self.column };
                };
                self.position(index, column)
            })
        })?;
        self.check_expected(&scenario, file)?;
        Ok(scenario)
    }

    /// The place in the document of a column on the line with this index.
    fn position(&self, index: usize, column: u32) -> Position {
        let shift = self.shifts.get(index).copied().unwrap_or(0);
        Position {
            line: self.line + 1 + index as u32,
            column: column.saturating_add_signed(shift).max(1),
        }
    }

    /// The errors of a block with includes. One in another file is reported on the fence, with its own place.
    fn errors_at_sources(&self, errors: &Diagnostics, file: &str) -> Problems {
        let fence = Position { line: self.line, column: self.column };
        let located = errors.listed().iter().map(|Diagnostic { span, message, .. }| {
            match self.sources.get(span.line.saturating_sub(1) as usize) {
                Some(LineSource::Block(index)) => {
                    Problem::at(file, self.position(*index, span.column), message.to_string())
                }
                Some(LineSource::File { path, line }) => {
                    let place = format!("{}:{line}:{}", path.display(), span.column);
                    Problem::at(file, fence, format!("In {place}: {message}"))
                }
                None => Problem::at(file, fence, message.to_string()),
            }
        });
        let omitted = errors.omitted().map(|omitted| omitted.to_string().into());
        Problems(located.chain(omitted).collect()).about(file)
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
