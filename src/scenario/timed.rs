//! Parses actions and notes.

use super::header::read_time;
use super::script::ScriptError;
use super::versions::Statement;
use super::{Note, Scenario, limits};
use kernel::action::Timed;
use kernel::ids::{Names, NodeId};
use kernel::time::Time;
use run::entry::{Entry, Setup};
use run::syntax;
use run::syntax::{Declarations, SyntaxError, Tokens};

/// The numbers of actions and notes so far, and of the nodes that they name, in the trunk and all
/// blocks.
#[derive(Default)]
pub struct Totals {
    actions: usize,
    notes: usize,
    named: usize,
}

/// Parses actions and notes. None may be before `earliest`.
pub fn read(
    statements: &[&Statement],
    names: &Names,
    earliest: Time,
    room: &mut Totals,
    scenario: &mut Scenario,
) -> Result<(), ScriptError> {
    for statement in statements {
        let read = read_one(statement, names, earliest, room, scenario);
        read.map_err(|mistake| statement.mistaken(mistake))?;
    }
    scenario.sort();
    Ok(())
}

fn read_one(
    statement: &Statement,
    names: &Names,
    earliest: Time,
    room: &mut Totals,
    scenario: &mut Scenario,
) -> Result<(), SyntaxError> {
    let mut words = Tokens::of(&statement.text);
    let keyword = words.word("at")?;
    let word = words.word("a time, like 1.5s")?;
    let at = read_time(word)?;
    if at < earliest {
        let message = format!("This branch begins at {earliest}, and this is earlier");
        return Err(word.mistake(message));
    }
    let verb = words.clone().word("what happens at that time")?;
    if verb.text == "note" {
        let note = read_note(&mut words, at, names)?;
        if room.notes >= limits::NOTES {
            let limit = limits::NOTES;
            return Err(keyword.mistake(format!("A scenario has at most {limit} notes")));
        }
        room.notes += 1;
        scenario.notes.push(note);
        return Ok(());
    }
    if !syntax::VERBS.contains(&verb.text) {
        return Err(syntax::unknown(verb, "action", syntax::VERBS.into_iter().chain(["note"])));
    }
    if room.actions >= limits::ACTIONS {
        let limit = limits::ACTIONS;
        return Err(keyword.mistake(format!("A scenario has at most {limit} actions")));
    }
    let (entry, setup) = (scenario.pattern, &scenario.setup);
    let check_input = |node, text: &str| check_input(entry, setup, (node, names.of(node)), text);
    let lexicon = Declarations { names, timers: entry.info.timers, check_input: &check_input };
    let action = syntax::parse(&mut words, &lexicon)?;
    room.named += action.named();
    if room.named > limits::NAMED {
        let limit = limits::NAMED;
        return Err(keyword.mistake(format!("A scenario names at most {limit} nodes in all")));
    }
    room.actions += 1;
    scenario.setup.actions.push(Timed { at, action });
    Ok(())
}

fn read_note(words: &mut Tokens, at: Time, names: &Names) -> Result<Note, SyntaxError> {
    words.word("note")?;
    let subject = words.word("a node, or - for none")?;
    let node: Option<NodeId> = match subject.text {
        "-" => None,
        _ => Some(syntax::node(subject, names)?),
    };
    let (_, text) = words.text("the text of the note", limits::NOTE_CHARS)?;
    Ok(Note { at, node, text })
}

/// Checks that a pattern accepts an input, and that the node can receive it.
pub(super) fn check_input(
    entry: &Entry,
    setup: &Setup,
    (node, name): (NodeId, &str),
    text: &str,
) -> Result<(), String> {
    (entry.check_input)(setup, node, text)?;
    let roles = entry.info.roles;
    let Some(role) = roles.iter().position(|role| role.has(name)) else {
        return Ok(());
    };
    let verb = |text: &'static str| text.split_whitespace().next();
    let asked = text.split_whitespace().next();
    let specs: Vec<_> = entry.inputs.iter().filter(|spec| verb(spec.example) == asked).collect();
    let takes = |roles: &[u8]| roles.is_empty() || roles.iter().any(|it| usize::from(*it) == role);
    // Inputs without a declaration are accepted by all nodes.
    if specs.is_empty() || specs.iter().any(|spec| takes(spec.roles)) {
        return Ok(());
    }
    Err(format!("{name} is a {}, which takes no such input", roles[role].name))
}
