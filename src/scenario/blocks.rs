//! Parses the blocks of branches. The first line has the name; the others replace lines of the
//! trunk.
//!
//! ```text
//! branch No heal from 2s
//! at 2.5s crash n0
//! until 8s
//! ```

use super::branch::{self, Branch};
use super::header::{Header, read_time};
use super::line::Statement;
use super::script::{Context, ScriptError};
use super::timed;
use super::timed::Totals;
use super::{Scenario, comments, end, limits, naming};
use kernel::time::Time;
use run::syntax::{SyntaxError, Tokens};

/// Whether a statement begins a block.
pub fn opens(statement: &Statement) -> bool {
    statement.word(0) == "branch" && !statement.is_assignment()
}

/// Parses a block. `trunk` has the trunk and the previous blocks.
pub fn read(
    block: &[Statement],
    trunk: &Scenario,
    room: &mut Totals,
    context: Context,
) -> Result<Branch, ScriptError> {
    let (opening, rest) = block.split_first().expect("a block has its opening line");
    let header = Header::gather(rest, Some(trunk), context)?;
    let mut scenario = header.read(Some(trunk), context)?;
    let (name, from) = opening.read(|words| read_opening(words, trunk, &mut scenario))?;
    let names = scenario.names();
    let names = names.map_err(|it| header.pattern.as_ref().unwrap_or(opening).error(0, it))?;
    if let Some(line) = header.names.first()
        && scenario.pattern.info.id == trunk.pattern.info.id
    {
        return Err(line.error(0, "Nodes are named before the first branch"));
    }
    naming::read(&header.names, &names, &mut scenario)?;
    if from > Time::ZERO {
        let (actions, notes) = trunk.up_to(from);
        scenario.setup.actions = actions.to_vec();
        scenario.notes = notes.to_vec();
    }
    timed::read(&header.timed, &names, from, room, &mut scenario)?;
    header.read_end(end::implied_by(trunk, &scenario), &mut scenario)?;
    Ok(Branch { name, from, scenario })
}

/// Parses the name of a branch, which can have several words, and its start time.
fn read_opening(
    words: &mut Tokens,
    trunk: &Scenario,
    branch: &mut Scenario,
) -> Result<(String, Time), SyntaxError> {
    let mut all = vec![words.word("the branch's name")?];
    while !words.is_empty() {
        all.push(words.word("a word")?);
    }
    let (name, leaves) = all.split_at(all.len().saturating_sub(2));
    let from = match leaves {
        [keyword, time] if keyword.text == "from" => time,
        _ => return Err(words.mistake("Expected from and a time here, like from 2s")),
    };
    let [first, ..] = name else { return Err(all[0].mistake("Expected the branch's name here")) };
    if trunk.branches.len() >= limits::BRANCHES {
        let limit = limits::BRANCHES;
        return Err(first.mistake(format!("A scenario has at most {limit} branches")));
    }
    let time = read_time(*from)?;
    // Other comments are no reason to begin at 0s.
    if time > Time::ZERO
        && comments::is_same_code(&trunk.setup.statements, &branch.setup.statements)
    {
        branch.setup.statements.clone_from(&trunk.setup.statements);
    }
    if let Some(what) = branch::initial_difference(trunk, branch).filter(|_| time > Time::ZERO) {
        return Err(from.mistake(format!("A branch with {what} has to begin at 0s")));
    }
    let name: Vec<&str> = name.iter().map(|word| word.text).collect();
    let name = trunk.valid_branch_name(&name.join(" "), None);
    Ok((name.map_err(|message| first.mistake(message))?, time))
}
