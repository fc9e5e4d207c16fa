//! Parses a scenario: a version line, the statements of the trunk, and the blocks of branches, options and questions.
//!
//! The text can come from anyone, so limits are checked before anything is stored. `header`, `statements` and `timed`
//! parse the statements. They record an error and continue, and `doubt` says which lines cannot be judged after it.
//! Only what decides how all lines are read ends parsing: the size and the characters, the version, and the pattern.

use std::fmt;

use super::diagnostics::{Diagnostic, Diagnostics, Errors};
use super::doubt::Doubt;
use super::header::Header;
use super::line::{self, Statement};
use super::timed;
use super::timed::Totals;
use super::{
    Scenario, blocks, comments, end, limits, naming, places, proposal, sides, upgrade, versions,
};
use kernel::time::Time;
use pattern::diagnostic::Message;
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

/// What holds for the whole text.
#[derive(Clone, Copy)]
pub struct Context<'a> {
    /// Its version.
    pub version: u32,
    /// The lines of the actions in all its branches, on which an upgrade can depend.
    pub actions: &'a [Statement<'a>],
    /// The patterns that it can name.
    pub catalog: &'a [&'static Entry],
}

/// Parses a scenario whose pattern is one of `catalog`, or returns all its errors.
pub fn parse(text: &str, catalog: &[&'static Entry]) -> Result<Scenario, Diagnostics> {
    // Some editors write a byte order mark.
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let mut above = line::split(text)?;
    let is_statement = |line: &Statement| !line.is_comment();
    let ends = above.iter().position(is_statement).zip(above.iter().rposition(is_statement));
    let Some((first, last)) = ends else {
        let message =
            Message::with_advice("There is no scenario here", "it begins with faultline 1");
        return Err(Diagnostic::at_start(message).into());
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
    let actions = upgrade::actions(&trunk);
    let context = Context { version, actions: &actions, catalog };
    let opens = |line: &Statement| blocks::opens(line, context);
    let blocks = trunk.split_off(trunk.iter().position(opens).unwrap_or(trunk.len()));
    let trunk = comments::around(above, trunk, below);

    let mut room = Totals::default();
    let mut errors = Errors::default();
    let (mut scenario, doubt) = read_trunk(&trunk, &mut room, context, &mut errors)?;
    let (parts, branches): (Vec<_>, Vec<_>) = blocks
        .chunk_by(|_, next| !opens(next))
        .partition(|block| proposal::KEYWORDS.contains(&block[0].word(0)));
    for block in branches {
        if errors.gives_up() {
            break;
        }
        let branch = blocks::read(block, &scenario, doubt.clone(), &mut room, context, &mut errors);
        scenario.branches.extend(errors.report(branch));
        if scenario.branches.len() > limits::BRANCHES {
            errors.stop();
        }
    }

    // Options and questions follow from the design, so they would repeat its errors.
    if errors.count() == 0 {
        if version < versions::PROPOSALS {
            proposal::migrate(&mut scenario);
        }
        proposal::read(&parts, &mut scenario, &mut errors);
    }
    errors.finish().map(|()| scenario)
}

/// The trunk as far as it can be read. It fails only without a known pattern.
fn read_trunk(
    statements: &[Statement],
    room: &mut Totals,
    context: Context,
    errors: &mut Errors,
) -> Result<(Scenario, Doubt), Diagnostic> {
    let header = Header::gather(statements, None, context, errors)?;
    let mut doubt = Doubt::None;
    let mut scenario = header.read(None, context, &mut doubt, errors);
    let names = header.nodes(&scenario, &statements[0], &mut doubt, errors);

    naming::read(&header.names, &names, &mut scenario, &doubt, errors);
    let isolations =
        timed::read(&header.timed, &names, Time::ZERO, room, &mut scenario, &doubt, errors);
    let comments = places::read(statements, &scenario);
    sides::complete(&mut scenario, comments, &isolations);
    header.read_end(end::implied(&scenario), &mut scenario, &doubt, errors);
    Ok((scenario, doubt))
}

fn read_version(statement: &Statement) -> Result<u32, SyntaxError> {
    use versions::NEWEST;
    let mut words = Tokens::of(&statement.text);
    let keyword = words.word("faultline 1")?;
    if keyword.text != "faultline" {
        return Err(keyword.mistake("A scenario begins with the line “faultline 1”"));
    }
    let word = words.word("the version, like 1")?;
    words.end()?;
    match word.text.parse() {
        Ok(0) | Err(_) => Err(word.mistake(format!("{} is not a version", word.quoted()))),
        Ok(version) if version > NEWEST => Err(word.mistake(format!(
            "This scenario was made for a newer Faultline (version {version}; this one reads up \
             to {NEWEST})"
        ))),
        Ok(version) => Ok(version),
    }
}
