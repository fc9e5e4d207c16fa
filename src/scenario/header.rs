//! Parses the header lines: title, pattern, without, network, seed, until.
//!
//! Names of nodes, actions and notes can only be parsed after the header, because it determines the nodes.

use super::end::{self, End};
use super::script::ScriptError;
use super::versions::Statement;
use super::{Scenario, limits};
use kernel::action::LinkSettings;
use kernel::order::by_key;
use kernel::time::Time;
use pattern::declare::StatementSpec;
use pattern::value::Value;
use run::entry::{Entry, Setup};
use run::syntax;
use run::syntax::{SyntaxError, Token, Tokens};

/// The statements of a trunk or a block, by kind.
#[derive(Default)]
pub struct Header<'a> {
    pub title: Option<&'a Statement<'a>>,
    pub pattern: Option<&'a Statement<'a>>,
    pub without: Option<&'a Statement<'a>>,
    pub network: Option<&'a Statement<'a>>,
    pub seed: Option<&'a Statement<'a>>,
    pub until: Option<&'a Statement<'a>>,
    /// The statements with other keywords, which only some patterns have.
    pub others: Vec<&'a Statement<'a>>,
    /// The names of nodes.
    pub names: Vec<&'a Statement<'a>>,
    /// The actions and notes.
    pub timed: Vec<&'a Statement<'a>>,
}

const KEYWORDS: [&str; 9] =
    ["title", "pattern", "without", "network", "seed", "name", "at", "until", "branch"];

impl<'a> Header<'a> {
    /// Sorts statements by kind. Header lines may occur only once.
    pub fn gather(statements: &'a [Statement<'a>]) -> Result<Header<'a>, ScriptError> {
        let mut header = Header::default();
        for statement in statements {
            let word = Tokens::of(&statement.text).word("a statement");
            let word = word.map_err(|mistake| statement.mistaken(mistake))?;
            let slot = match word.text {
                "title" => &mut header.title,
                "pattern" => &mut header.pattern,
                "without" => &mut header.without,
                "network" => &mut header.network,
                "seed" => &mut header.seed,
                "until" => &mut header.until,
                "at" => {
                    header.timed.push(statement);
                    continue;
                }
                "name" => {
                    header.names.push(statement);
                    continue;
                }
                verb if verb == "note" || syntax::VERBS.contains(&verb) => {
                    let message = format!("Expected a time first, like: at 1s {verb} …");
                    return Err(statement.error(word.at, message));
                }
                _ => {
                    header.others.push(statement);
                    continue;
                }
            };
            if let Some(first) = slot {
                let (keyword, line) = (word.text, first.line);
                let message = format!("“{keyword}” is in line {line} already");
                return Err(statement.error(word.at, message));
            }
            *slot = Some(statement);
        }
        Ok(header)
    }

    /// The scenario without actions and notes. Missing lines are inherited from the trunk, if there
    /// is one; safeguards only if the pattern is the same.
    pub fn read(
        &self,
        trunk: Option<&Scenario>,
        catalog: &'static [&'static Entry],
    ) -> Result<Scenario, ScriptError> {
        let mut scenario = match (self.pattern, trunk) {
            (Some(pattern), _) => {
                let (entry, params) = pattern.read(|words| read_pattern(words, catalog))?;
                let mut scenario = inherited(entry, trunk);
                scenario.setup.params = params;
                scenario
            }
            (None, Some(trunk)) => inherited(trunk.pattern, Some(trunk)),
            (None, None) => {
                self.read_others(&[])?;
                return Err(missing_pattern());
            }
        };
        let Scenario { title, pattern: entry, setup, .. } = &mut scenario;
        let lines = self.read_others(entry.statements)?;
        if !lines.is_empty() {
            setup.statements = (entry.read)(&lines)
                .map_err(|it| self.others[it.statement].error(it.at, it.message))?;
        }
        if let Some(line) = self.title {
            *title = line.read(|words| words.text("the title", limits::TITLE_CHARS))?.1;
        }
        if let Some(line) = self.without {
            setup.without = line.read(|words| read_without(words, entry))?;
        }
        if let Some(line) = self.network {
            setup.network = line.read(|words| read_network(words, setup.network))?;
        }
        if let Some(line) = self.seed {
            setup.seed = line.read(|words| words.word("a seed, like k3f9")?.parse())?;
        }
        Ok(scenario)
    }

    /// The pattern's own statements. The error names the first one that the pattern does not know.
    fn read_others(&self, known: &[StatementSpec]) -> Result<Vec<&str>, ScriptError> {
        let keywords = KEYWORDS.into_iter().chain(known.iter().map(StatementSpec::word));
        let keywords: Vec<&str> = keywords.collect();
        for statement in &self.others {
            let word = Tokens::of(&statement.text).word("a statement");
            let word = word.map_err(|mistake| statement.mistaken(mistake))?;
            if !keywords[KEYWORDS.len()..].contains(&word.text) {
                return Err(statement.mistaken(syntax::unknown(word, "statement", keywords)));
            }
        }
        Ok(self.others.iter().map(|statement| &*statement.text).collect())
    }

    /// Parses the end of the run, once the nodes are known.
    pub fn read_end(&self, implied: End, scenario: &mut Scenario) -> Result<(), ScriptError> {
        let end = match self.until {
            Some(line) => line.read(|words| end::read(words, scenario, implied.until))?,
            None => implied,
        };
        scenario.end_at(end);
        Ok(())
    }
}

/// The header that a block inherits: everything except the title.
fn inherited(entry: &'static Entry, trunk: Option<&Scenario>) -> Scenario {
    let mut scenario = Scenario::new(entry);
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
            network: trunk.setup.network,
            seed: trunk.setup.seed,
            actions: Vec::new(),
        };
    }
    scenario
}

/// The error for a missing pattern.
pub fn missing_pattern() -> ScriptError {
    let message = "No line says which pattern to run: write one like pattern raft".into();
    ScriptError { line: 1, column: 1, message }
}

type Params = Vec<(&'static str, Value)>;

fn read_pattern(
    words: &mut Tokens,
    catalog: &'static [&'static Entry],
) -> Result<(&'static Entry, Params), SyntaxError> {
    let id = words.word("the name of a pattern")?;
    let entry = catalog.iter().find(|entry| entry.info.id == id.text);
    let entry = entry
        .ok_or_else(|| syntax::unknown(id, "pattern", catalog.iter().map(|entry| entry.info.id)))?;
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
