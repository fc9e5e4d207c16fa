//! Parses actions and notes.

use super::diagnostics::Errors;
use super::doubt::Doubt;
use super::header::read_time;
use super::line::{Mistake, Statement};
use super::{Note, Scenario, limits, sides};
use kernel::action::{Action, Timed};
use kernel::demand;
use kernel::ids::{Names, NodeId};
use kernel::time::Time;
use pattern::language::Language;
use pattern::sides::Sides;
use run::entry::{Entry, Setup};
use run::syntax;
use run::syntax::{Declarations, Groups, SyntaxError, Tokens};

const MISPLACED_LENGTH: &str =
    "Only in a question can a fault have a length: repair it in a line of its own";

/// The numbers of actions and notes so far, and of the nodes that they name, in the trunk and all
/// blocks.
#[derive(Default)]
pub struct Totals {
    actions: usize,
    notes: usize,
    named: usize,
}

/// What actions and notes can name in a scenario.
pub struct Grammar<'a> {
    names: &'a Names,
    /// The groups and the commands, if the pattern has a language.
    groups: Option<Groups<'a>>,
    commands: &'static [&'static str],
}

impl<'a> Grammar<'a> {
    /// The grammar for a scenario with these nodes.
    pub fn of(scenario: &Scenario, names: &'a Names) -> Grammar<'a> {
        let language = scenario.pattern.language();
        let commands = language.map_or(&[][..], Language::commands);
        let groups = language.map(|language| {
            let lines: Vec<&str> = scenario.setup.statements.iter().map(String::as_str).collect();
            Groups::new(names, language.groups(&lines), commands)
        });
        Grammar { names, groups, commands }
    }

    /// Parses the actions that the rest of a line stands for.
    pub fn parse(
        &self,
        words: &mut Tokens,
        scenario: &Scenario,
    ) -> Result<Vec<Action>, SyntaxError> {
        let (entry, setup, names) = (scenario.pattern, &scenario.setup, self.names);
        let check_input =
            |node, text: &str| check_input(entry, setup, (node, names.of(node)), text);
        let lexicon = Declarations { names, timers: entry.info.timers, check_input: &check_input };
        let mut line = words.clone();
        let actions = match &self.groups {
            Some(groups) => groups.parse(words, &lexicon),
            None => {
                let parse = |words: &mut Tokens| syntax::parse(words, &lexicon);
                super::naming::parse_with_labels(words, scenario, &parse).map(|action| vec![action])
            }
        };
        actions.map_err(|error| {
            let mut all = std::iter::from_fn(|| line.word("a word").ok());
            let length = all.find(|word| word.at == error.at && word.text == "for");
            length.map_or(error, |word| word.mistake(MISPLACED_LENGTH))
        })
    }

    /// Writes actions, each text with its time.
    pub fn write(&self, actions: &[Timed]) -> Vec<(Time, String)> {
        self.lines(actions, None)
    }

    /// The same for the text of a scenario, in which `isolate` names only what is cut off.
    pub(crate) fn write_for(&self, scenario: &Scenario, actions: &[Timed]) -> Vec<(Time, String)> {
        self.lines(actions, Some(&sides::for_actions(scenario, actions)))
    }

    fn lines(&self, mut actions: &[Timed], known: Option<&Sides>) -> Vec<(Time, String)> {
        let mut lines = Vec::new();
        while let Some(first) = actions.first() {
            let (text, count) = match (&self.groups, &first.action, known) {
                // The shorter of the two forms would be read with another main side.
                (Some(groups), Action::Partition(all), Some(known))
                    if known.stated_at(first.at).is_some() || known.usual(all) != 0 =>
                {
                    let main = known.main(first.at, all);
                    let isolates = sides::is_isolation(all, main, self.names.0.len());
                    (syntax::write_partition(groups, all, isolates), 1)
                }
                (Some(groups), ..) => groups.write(actions),
                (None, action, _) => (syntax::write(action, self.names), 1),
            };
            lines.push((first.at, text));
            actions = &actions[count..];
        }
        lines
    }

    fn verbs(&self) -> Vec<&'static str> {
        match self.groups {
            Some(_) => Groups::verbs(self.commands).collect(),
            None => syntax::VERBS.to_vec(),
        }
    }

    /// How much an action counts toward [`limits::NAMED`].
    fn named(&self, action: &Action) -> usize {
        match action {
            Action::Cut(links) | Action::Heal(links) if self.groups.is_some() => links.len(),
            _ => action.named(),
        }
    }

    fn read_note(&self, words: &mut Tokens, at: Time) -> Result<Note, SyntaxError> {
        words.word("note")?;
        let subject = words.word("a node, or - for none")?;
        let node = match &self.groups {
            _ if subject.text == "-" => None,
            Some(groups) => groups.resolve(subject, words)?.first().copied(),
            None => Some(syntax::node(subject, self.names)?),
        };
        let (_, text) = words.text("the text of the note", limits::NOTE_CHARS)?;
        Ok(Note { at, node, text })
    }
}

impl Totals {
    /// The error for the limit that is exceeded, if one is.
    fn excess(&self) -> Option<String> {
        let (actions, notes, named) = (limits::ACTIONS, limits::NOTES, limits::NAMED);
        if self.actions > actions {
            return Some(format!("A scenario has at most {actions} actions"));
        }
        if self.notes > notes {
            return Some(format!("A scenario has at most {notes} notes"));
        }
        (self.named > named).then(|| format!("A scenario names at most {named} nodes in all"))
    }
}

/// Parses actions and notes. None may be before `earliest`. Returns the times of the partitions that are written as `isolate`.
pub fn read(
    statements: &[Statement],
    names: &Names,
    earliest: Time,
    room: &mut Totals,
    scenario: &mut Scenario,
    doubt: &Doubt,
    errors: &mut Errors,
) -> Vec<Time> {
    let mut isolations = Vec::new();
    if statements.is_empty() {
        return isolations;
    }
    let grammar = Grammar::of(scenario, names);
    for statement in statements {
        if errors.gives_up() {
            break;
        }
        let read = read_one(statement, &grammar, earliest, room, scenario, doubt);
        isolations
            .extend(errors.report(read.map_err(|mistake| statement.mistaken(mistake))).flatten());
        if let Some(message) = room.excess() {
            errors.push(statement.error(statement.indentation(), message));
            errors.stop();
        }
    }
    scenario.sort();
    isolations
}

/// Returns the time of the line if it isolates something.
fn read_one(
    statement: &Statement,
    grammar: &Grammar,
    earliest: Time,
    room: &mut Totals,
    scenario: &mut Scenario,
    doubt: &Doubt,
) -> Result<Option<Time>, Mistake> {
    let mut words = Tokens::of(&statement.text);
    words.word("at")?;
    let word = words.word("a time, like 1.5s")?;
    let at = read_time(word)?;
    if at < earliest {
        let message = format!("This branch begins at {earliest}, and this is earlier");
        return Err(word.mistake(message).into());
    }
    let verb = words.clone().word("what happens at that time")?;
    let mut verbs = grammar.verbs();
    verbs.push("note");
    if !verbs.contains(&verb.text) {
        return Err(Mistake::unknown(verb, "action", verbs));
    }
    if doubt.covers(statement) {
        return Ok(None);
    }

    if verb.text == "note" {
        scenario.notes.push(grammar.read_note(&mut words, at)?);
        room.notes += 1;
        return Ok(None);
    }
    let mut isolates = false;
    for action in grammar.parse(&mut words, scenario)? {
        room.named += grammar.named(&action);
        room.actions += 1;
        isolates = matches!(action, Action::Partition(_)) && verb.text != "partition";
        scenario.setup.actions.push(Timed { at, action });
    }
    Ok(isolates.then_some(at))
}

/// Checks that a pattern accepts an input, and that the node can receive it.
pub(super) fn check_input(
    entry: &Entry,
    setup: &Setup,
    (node, name): (NodeId, &str),
    text: &str,
) -> Result<(), String> {
    (entry.check_input)(setup, node, text)?;
    demand::check_input(text, &|input| check_role(entry, name, input))
}

fn check_role(entry: &Entry, name: &str, text: &str) -> Result<(), String> {
    // The statements of a language declare the roles, so only the pattern knows what they take.
    let roles = if entry.language().is_some() { &[] } else { entry.info.roles };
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
