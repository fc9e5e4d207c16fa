//! Parses a scenario: a version line, the statements of the trunk, and the blocks of branches.
//!
//! The text can come from anyone. Limits are checked before anything is stored, and the first error
//! ends parsing; for a pattern with a language, all errors of its statements or of the actions are
//! reported together. `header`, `statements` and `timed` parse the statements.

use std::fmt;

use super::header::{Header, missing_pattern};
use super::line::{self, Statement};
use super::timed;
use super::timed::Totals;
use super::{Scenario, blocks, comments, end, naming, versions};
use kernel::time::Time;
use run::entry::Entry;
use run::syntax::{SyntaxError, Tokens};

/// An error in the text of a scenario, with its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScriptError {
    /// The line number, beginning with 1.
    pub line: u32,
    /// The column in characters, beginning with 1.
    pub column: u32,
    /// The error, as a sentence. Further errors may follow, each on a line with its position.
    pub message: String,
}

impl fmt::Display for ScriptError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Line {}, column {}: {}", self.line, self.column, self.message)
    }
}

impl std::error::Error for ScriptError {}

/// The maximum number of errors that are listed after the first one.
const FURTHER_ERRORS: usize = 20;

impl ScriptError {
    /// An error of the whole text.
    pub(crate) fn at_start(message: impl Into<String>) -> ScriptError {
        ScriptError { line: 1, column: 1, message: message.into() }
    }

    /// The first of these errors, with a line for each other one. Unless they are complete, the text may have more.
    pub(crate) fn of_all(errors: &[ScriptError], are_complete: bool) -> Option<ScriptError> {
        let (first, others) = errors.split_first()?;
        let mut all = first.clone();
        for error in others.iter().take(FURTHER_ERRORS) {
            all.message += &format!("\n{error}");
        }
        if others.len() > FURTHER_ERRORS {
            let bound = if are_complete { "" } else { "at least " };
            all.message += &format!("\nand {bound}{} more", others.len() - FURTHER_ERRORS);
        }
        Some(all)
    }
}

/// What holds for the whole text.
#[derive(Clone, Copy)]
pub struct Context {
    /// Its version.
    pub version: u32,
    /// The patterns that it can name.
    pub catalog: &'static [&'static Entry],
}

/// Reads a scenario.
pub fn parse(text: &str, catalog: &'static [&'static Entry]) -> Result<Scenario, ScriptError> {
    // Some editors write a byte order mark.
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut above = line::split(text)?;
    let is_statement = |line: &Statement| !line.is_comment();
    let ends = above.iter().position(is_statement).zip(above.iter().rposition(is_statement));
    let Some((first, last)) = ends else {
        return Err(ScriptError::at_start("There is no scenario here: it begins with faultline 1"));
    };
    let (below, mut trunk) = (above.split_off(last + 1), above.split_off(first + 1));
    let opening = above.remove(first);
    let version = read_version(&opening).map_err(|mistake| opening.mistaken(mistake))?;
    // Version 1 had no variables, so `  title = x` was a title.
    for line in trunk.iter_mut().filter(|it| version == 1 && it.is_assignment()) {
        if matches!(line.word(0), "title" | "branch") {
            line.text = line.text.trim_start().to_string().into();
        }
    }
    let context = Context { version, catalog };
    let blocks = trunk.split_off(trunk.iter().position(blocks::opens).unwrap_or(trunk.len()));
    let trunk = comments::around(above, trunk, below);
    let mut room = Totals::default();
    let mut scenario = read_trunk(&trunk, &mut room, context)?;
    for block in blocks.chunk_by(|_, next| !blocks::opens(next)) {
        let branch = blocks::read(block, &scenario, &mut room, context)?;
        scenario.branches.push(branch);
    }
    Ok(scenario)
}

fn read_trunk(
    statements: &[Statement],
    room: &mut Totals,
    context: Context,
) -> Result<Scenario, ScriptError> {
    let header = Header::gather(statements, None, context)?;
    let mut scenario = header.read(None, context)?;
    let names = scenario.names().map_err(|message| match &header.pattern {
        Some(pattern) => pattern.error(0, message),
        None => missing_pattern(),
    })?;
    naming::read(&header.names, &names, &mut scenario)?;
    timed::read(&header.timed, &names, Time::ZERO, room, &mut scenario)?;
    header.read_end(end::implied(&scenario), &mut scenario)?;
    Ok(scenario)
}

fn read_version(statement: &Statement) -> Result<u32, SyntaxError> {
    const CURRENT: u32 = versions::CURRENT;
    let mut words = Tokens::of(&statement.text);
    let keyword = words.word("faultline 1")?;
    if keyword.text != "faultline" {
        return Err(keyword.mistake("A scenario begins with the line “faultline 1”"));
    }
    let word = words.word("the version, like 1")?;
    words.end()?;
    match word.text.parse() {
        Ok(0) | Err(_) => Err(word.mistake(format!("{} is not a version", word.quoted()))),
        Ok(version) if version > CURRENT => Err(word.mistake(format!(
            "This scenario was made for a newer Faultline (version {version}; this one reads up \
             to {CURRENT})"
        ))),
        Ok(version) => Ok(version),
    }
}
