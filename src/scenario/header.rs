//! Parses the header lines: title, pattern, without, network, seed, until.
//!
//! Names of nodes, actions and notes can only be parsed after the header, because it determines the nodes.

use super::end::{self, End};
use super::line::{Statement, join_units};
use super::script::{Context, ScriptError};
use super::{Scenario, limits, statements, versions};
use kernel::action::LinkSettings;
use kernel::order::by_key;
use kernel::time::Time;
use pattern::language::Language;
use pattern::value::Value;
use run::entry::{Entry, Setup};
use run::syntax;
use run::syntax::{Groups, SyntaxError, Token, Tokens};

/// The statements of a trunk or a block, by kind.
#[derive(Default)]
pub struct Header<'a> {
    pub title: Option<Statement<'a>>,
    pub pattern: Option<Statement<'a>>,
    pub without: Option<Statement<'a>>,
    pub network: Option<Statement<'a>>,
    pub seed: Option<Statement<'a>>,
    pub until: Option<Statement<'a>>,
    /// The statements that only some patterns have, and the comments if the pattern has a language.
    pub others: Vec<Statement<'a>>,
    /// The names of nodes.
    pub names: Vec<Statement<'a>>,
    /// The actions and notes.
    pub timed: Vec<Statement<'a>>,
}

const KEYWORDS: [&str; 9] =
    ["title", "pattern", "without", "network", "seed", "name", "at", "until", "branch"];

impl<'a> Header<'a> {
    /// Sorts statements by kind. Header lines may occur only once.
    pub fn gather(
        statements: &[Statement<'a>],
        trunk: Option<&Scenario>,
        context: Context,
    ) -> Result<Header<'a>, ScriptError> {
        let entry = named_pattern(statements, context)?.or(trunk.map(|trunk| trunk.pattern));
        let mut header = Header::default();
        match entry.and_then(Entry::language) {
            Some(language) => {
                header.add_all(statements, language)?;
                if let Some(until) = header.until.as_mut().filter(|_| context.version == 1) {
                    until.text = language.upgrade(&[&until.text]).concat().into();
                }
            }
            None => {
                for statement in statements.iter().filter(|line| !line.is_comment()) {
                    header.add(statement.clone(), syntax::VERBS.contains(&statement.word(0)))?;
                }
            }
        }
        Ok(header)
    }

    /// Adds the lines for a pattern with a language, whose statements can span lines and have comments.
    fn add_all(
        &mut self,
        statements: &[Statement<'a>],
        language: &dyn Language,
    ) -> Result<(), ScriptError> {
        let mut comments = Vec::new();
        // The indentation of the pattern's last statement, and whether a line of the scenario has followed it.
        let (mut margin, mut has_ended) = (usize::MAX, true);
        for mut statement in statements.iter().cloned() {
            if statement.is_comment() {
                self.others.push(statement);
                continue;
            }
            let keyword = statement.word(0);
            let is_step = !has_ended && statement.indentation() > margin;
            let is_action =
                keyword == "note" || Groups::verbs(language.commands()).any(|it| it == keyword);
            let is_header = KEYWORDS.contains(&keyword) && !statement.is_assignment();
            has_ended = is_header || is_action && !is_step;
            if !has_ended {
                margin = margin.min(statement.indentation());
                self.others.push(statement);
                continue;
            }
            comments.extend(normalize(&mut statement));
            self.add(statement, is_action)?;
        }
        self.others.append(&mut comments);
        Ok(())
    }

    fn add(&mut self, statement: Statement<'a>, is_action: bool) -> Result<(), ScriptError> {
        let word = Tokens::of(&statement.text).word("a statement");
        let word = word.map_err(|mistake| statement.mistaken(mistake))?;
        let slot = match word.text {
            "title" => &mut self.title,
            "pattern" => &mut self.pattern,
            "without" => &mut self.without,
            "network" => &mut self.network,
            "seed" => &mut self.seed,
            "until" => &mut self.until,
            verb if is_action || verb == "note" => {
                let message = format!("Expected a time first, like: at 1s {verb} …");
                return Err(statement.error(word.at, message));
            }
            keyword => {
                let list = match keyword {
                    "at" => &mut self.timed,
                    "name" => &mut self.names,
                    _ => &mut self.others,
                };
                list.push(statement);
                return Ok(());
            }
        };
        if let Some(first) = slot {
            let (keyword, line) = (word.text, first.line);
            let message = format!("“{keyword}” already appears on line {line}");
            return Err(statement.error(word.at, message));
        }
        *slot = Some(statement);
        Ok(())
    }

    /// The scenario without actions and notes. Missing lines are inherited from the trunk, if there
    /// is one; safeguards only if the pattern is the same.
    pub fn read(
        &self,
        trunk: Option<&Scenario>,
        context: Context,
    ) -> Result<Scenario, ScriptError> {
        let Context { version, catalog } = context;
        let mut scenario = match (&self.pattern, trunk) {
            (Some(pattern), _) => {
                let (entry, params) = pattern.read(|words| read_pattern(words, catalog))?;
                let mut scenario = inherited(entry, trunk, version);
                scenario.setup.params = params;
                scenario
            }
            (None, Some(trunk)) => inherited(trunk.pattern, Some(trunk), version),
            (None, None) => {
                statements::check_keywords(&self.others, &[], &KEYWORDS)?;
                return Err(missing_pattern());
            }
        };
        let Scenario { title, pattern: entry, setup, .. } = &mut scenario;
        // Comments alone must not give a branch other statements than its trunk, or it could share nothing.
        let inherits = trunk.is_some_and(|trunk| trunk.pattern.info.id == entry.info.id);
        if self.others.iter().any(|line| !inherits || !line.is_comment()) {
            setup.statements = statements::read(entry, &self.others, version, &KEYWORDS)?;
        }
        if let Some(line) = &self.title {
            *title = line.read(|words| words.text("the title", limits::TITLE_CHARS))?.1;
        }
        if let Some(line) = &self.without {
            setup.without = line.read(|words| read_without(words, entry))?;
        }
        if let Some(line) = &self.network {
            setup.network = line.read(|words| read_network(words, setup.network))?;
        }
        if let Some(line) = &self.seed {
            setup.seed = line.read(|words| words.word("a seed, like k3f9")?.parse())?;
        }
        Ok(scenario)
    }

    /// Parses the end of the run, once the nodes are known.
    pub fn read_end(&self, implied: End, scenario: &mut Scenario) -> Result<(), ScriptError> {
        let end = match &self.until {
            Some(line) => line.read(|words| end::read(words, scenario, implied.until))?,
            None => implied,
        };
        scenario.end_at(end);
        Ok(())
    }
}

/// Joins the numbers of a header line or an action with their units, and takes the comment from its end. The
/// text of a title, a name or a note stays as it is.
fn normalize<'a>(statement: &mut Statement<'a>) -> Option<Statement<'a>> {
    if matches!(statement.word(0), "title" | "name") {
        return None;
    }
    let (text, joined) = (&statement.text, join_units(&statement.text));
    if statement.word(0) == "at" && joined.split_whitespace().nth(2) == Some("note") {
        let (time, note) = text.split_at(text.find("note").unwrap_or(0));
        statement.text = (join_units(time) + note).into();
        return None;
    }
    let comment = statement.take_comment();
    statement.text = join_units(&statement.text).into();
    comment
}

/// The pattern that these lines name, which determines how the others are read.
fn named_pattern(
    statements: &[Statement],
    context: Context,
) -> Result<Option<&'static Entry>, ScriptError> {
    let line = statements.iter().find(|it| it.word(0) == "pattern" && !it.is_assignment());
    let read = |line: &Statement| {
        let mut words = Tokens::of(&line.text);
        let entry = words.word("pattern").and_then(|_| read_id(&mut words, context.catalog));
        entry.map_err(|mistake| line.mistaken(mistake))
    };
    line.map(read).transpose()
}

/// The header that a block inherits: everything except the title.
fn inherited(entry: &'static Entry, trunk: Option<&Scenario>, version: u32) -> Scenario {
    let mut scenario = Scenario::new(entry);
    scenario.setup.network = versions::network(entry, version);
    if let Some(trunk) = trunk {
        let same = entry.info.id == trunk.pattern.info.id;
        if same {
            scenario.given_names = trunk.given_names.clone();
        }
        scenario.setup = Setup {
            params: if same { trunk.setup.params.clone() } else { Vec::new() },
            statements: if same {
                trunk.setup.statements.clone()
            } else {
                scenario.setup.statements
            },
            without: if same { trunk.setup.without.clone() } else { Vec::new() },
            network: versions::inherited_network(trunk, entry, version),
            seed: trunk.setup.seed,
            actions: Vec::new(),
        };
    }
    scenario
}

/// The error for a missing pattern.
pub fn missing_pattern() -> ScriptError {
    ScriptError::at_start("The pattern is missing: add a line like pattern raft")
}

type Params = Vec<(&'static str, Value)>;

fn read_id(
    words: &mut Tokens,
    catalog: &'static [&'static Entry],
) -> Result<&'static Entry, SyntaxError> {
    let id = words.word("the name of a pattern")?;
    let entry = catalog.iter().find(|entry| entry.info.id == id.text).copied();
    entry.ok_or_else(|| syntax::unknown(id, "pattern", catalog.iter().map(|entry| entry.info.id)))
}

fn read_pattern(
    words: &mut Tokens,
    catalog: &'static [&'static Entry],
) -> Result<(&'static Entry, Params), SyntaxError> {
    let entry = read_id(words, catalog)?;
    let known = (entry.params)();
    let mut given: Vec<Option<Value>> = vec![None; known.len()];
    while !words.is_empty() {
        let word = words.word("a parameter")?;
        let Some((key, value)) = word.split('=') else {
            let quoted = word.quoted();
            return Err(word.mistake(format!("Expected a parameter like key=value, not {quoted}")));
        };
        let index = known.iter().position(|param| param.key == key.text);
        let index = index.ok_or_else(|| {
            syntax::unknown(key, "parameter", known.iter().map(|param| param.key))
        })?;
        let value = known[index].kind.parse(value.text).map_err(|it| value.mistake(it))?;
        if given[index].replace(value).is_some() {
            return Err(key.mistake(format!("{} is set twice", key.quoted())));
        }
    }
    let params = known.iter().zip(given);
    let params = params.filter_map(|(param, value)| Some((param.key, param.default, value?)));
    let params = params.filter(|(_, default, value)| value != default);
    Ok((entry, params.map(|(key, _, value)| (key, value)).collect()))
}

/// The word that switches all safeguards on in a branch.
pub const NOTHING: &str = "nothing";

/// The safeguards that are switched off, in the order of their declaration.
fn read_without(words: &mut Tokens, entry: &Entry) -> Result<Vec<&'static str>, SyntaxError> {
    let known = (entry.safeguards)();
    let mut off = Vec::new();
    // In a branch, this word switches the safeguards of the trunk on again.
    let mut ahead = words.clone();
    if ahead.word("a safeguard")?.text == NOTHING {
        *words = ahead;
        return Ok(Vec::new());
    }
    while off.is_empty() || !words.is_empty() {
        let word = words.word("a safeguard")?;
        let index = known.iter().position(|guard| guard.id == word.text);
        let index = index.ok_or_else(|| {
            syntax::unknown(word, "safeguard", known.iter().map(|guard| guard.id))
        })?;
        if off.contains(&index) {
            return Err(word.mistake(format!("{} is listed twice", word.quoted())));
        }
        off.push(index);
    }
    by_key(&mut off, |index| *index as u64);
    Ok(off.into_iter().map(|index| known[index].id).collect())
}

/// Parses changes of the network settings.
fn read_network(words: &mut Tokens, before: LinkSettings) -> Result<LinkSettings, SyntaxError> {
    if words.is_empty() {
        return Err(words.mistake(syntax::NO_SETTING));
    }
    Ok(before.with(syntax::parse_change(words)?))
}

/// Parses a time within the maximum length of a run.
pub fn read_time(word: Token) -> Result<Time, SyntaxError> {
    let time: Time = word.parse()?;
    if time > limits::UNTIL {
        return Err(word.mistake(format!("A run is at most {} long", limits::UNTIL)));
    }
    Ok(time)
}
