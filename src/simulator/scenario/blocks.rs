//! Parses the blocks of branches. The first line has the name; the others replace lines of the
//! trunk.
//!
//! ```text
//! branch No heal from 2s
//! at 2.5s crash n0
//! until 8s
//! ```

use super::branch::{self, Branch};
use super::diagnostics::{Diagnostic, Errors};
use super::doubt::Doubt;
use super::header::{Header, read_time};
use super::line::Statement;
use super::script::Context;
use super::timed;
use super::timed::Totals;
use super::{Scenario, comments, end, limits, naming, places, proposal, sides};
use kernel::time::Time;
use pattern::diagnostic::Message;
use run::syntax::{SyntaxError, Tokens, nearest};

const KEYWORD: &str = "branch";

/// Whether a statement begins a block. One with a mistyped keyword does, or its lines would repeat those of the trunk.
pub fn opens(statement: &Statement, context: Context) -> bool {
    let keyword = statement.word(0);
    if keyword == KEYWORD || proposal::KEYWORDS.contains(&keyword) {
        return !statement.is_assignment();
    }

    let mut known = context.catalog.iter().flat_map(|entry| entry.statements);
    statement.indentation() == 0
        && !statement.is_comment()
        && statement.text.split_whitespace().nth_back(1) == Some("from")
        && nearest(keyword, &[KEYWORD]).is_some()
        && known.all(|spec| spec.word() != keyword)
}

/// A block as far as it can be read. It fails only without a known pattern. `trunk` has the trunk and the previous
/// blocks, and `doubt` is that of the trunk.
pub fn read(
    block: &[Statement],
    trunk: &Scenario,
    mut doubt: Doubt,
    room: &mut Totals,
    context: Context,
    errors: &mut Errors,
) -> Result<Branch, Diagnostic> {
    let (opening, rest) = block.split_first().expect("a block has its opening line");
    if opening.word(0) != KEYWORD {
        errors.push(opening.error(0, Message::unknown("statement", opening.word(0), [KEYWORD])));
    }

    let header = Header::gather(rest, Some(trunk), context, errors)?;
    let earlier_errors = errors.count();
    let mut scenario = header.read(Some(trunk), context, &mut doubt, errors);
    if errors.count() > earlier_errors && opening.word(1).starts_with("Option") {
        let advice = "to state only a difference, begin with “option” and its name instead";
        errors.push(
            opening.error(0, Message::with_advice("A branch repeats the whole design", advice)),
        );
    }
    let names = header.nodes(&scenario, opening, &mut doubt, errors);
    let opened = opening.read(|words| read_opening(words, trunk, &mut scenario, &doubt));
    let (name, from) = errors.report(opened).unwrap_or_default();

    match header.names.first() {
        Some(line) if scenario.pattern.info.id == trunk.pattern.info.id => {
            errors.push(line.error(0, "Nodes are named before the first branch"));
        }
        _ => naming::read(&header.names, &names, &mut scenario, &doubt, errors),
    }

    if from > Time::ZERO {
        let (actions, notes) = trunk.up_to(from);
        scenario.setup.actions = actions.to_vec();
        scenario.notes = notes.to_vec();
    }
    let isolations = timed::read(&header.timed, &names, from, room, &mut scenario, &doubt, errors);
    let mut comments = places::read(rest, &scenario);
    comments.extend(sides::inherited(trunk, from, &comments));
    sides::complete(&mut scenario, comments, &isolations);
    header.read_end(end::implied_by(trunk, &scenario), &mut scenario, &doubt, errors);
    Ok(Branch { name, from, scenario })
}

/// Parses the name of a branch, which can have several words, and its start time.
fn read_opening(
    words: &mut Tokens,
    trunk: &Scenario,
    branch: &mut Scenario,
    doubt: &Doubt,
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
    if time > Time::ZERO
        && *doubt == Doubt::None
        && let Some(what) = branch::initial_difference(trunk, branch)
    {
        return Err(from.mistake(format!("A branch with {what} has to begin at 0s")));
    }
    let name: Vec<&str> = name.iter().map(|word| word.text).collect();
    let name = trunk.valid_branch_name(&name.join(" "), None);
    Ok((name.map_err(|message| first.mistake(message))?, time))
}
