//! Parses the header lines: title, pattern, without, require, network, seed, until.
//!
//! Names of nodes, actions and notes can only be parsed after the header, because it determines the nodes.

use super::diagnostics::{Diagnostic, Errors};
use super::doubt::Doubt;
use super::end::{self, End};
use super::line::{Mistake, Statement, join_units};
use super::script::Context;
use super::{Scenario, limits, requirements, statements, versions};
use kernel::action::LinkSettings;
use kernel::ids::Names;
use kernel::order::by_key;
use kernel::time::Time;
use pattern::diagnostic::Message;
use pattern::language::Language;
use pattern::value::Value;
use run::entry::{Entry, ParamInfo};
use run::syntax;
use run::syntax::{Groups, SyntaxError, Token, Tokens};

/// The statements of a trunk or a block, by kind.
pub struct Header<'a> {
    /// The pattern that it names or inherits.
    entry: &'static Entry,
    pub title: Option<Statement<'a>>,
    pub pattern: Option<Statement<'a>>,
    pub without: Option<Statement<'a>>,
    pub require: Option<Statement<'a>>,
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
    /// Sorts statements by kind. Header lines may occur only once. It fails only without a known pattern.
    pub fn gather(
        statements: &[Statement<'a>],
        trunk: Option<&Scenario>,
        context: Context,
        errors: &mut Errors,
    ) -> Result<Header<'a>, Diagnostic> {
        let entry = named_pattern(statements, context)?.or(trunk.map(|trunk| trunk.pattern));
        let entry = entry.ok_or_else(|| missing_pattern(statements))?;
        let mut header = Header {
            entry,
            title: None,
            pattern: None,
            without: None,
            require: None,
            network: None,
            seed: None,
            until: None,
            others: Vec::new(),
            names: Vec::new(),
            timed: Vec::new(),
        };

        match entry.language() {
            Some(language) => {
                header.add_all(statements, language, errors);
                if let Some(until) = header.until.as_mut().filter(|_| context.version == 1) {
                    until.text = language.upgrade_version_1(&[&until.text]).concat().into();
                }
            }
            None => {
                for statement in statements.iter().filter(|line| !line.is_comment()) {
                    let is_action = syntax::VERBS.contains(&statement.word(0));
                    errors.report(header.add(statement.clone(), is_action));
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
        errors: &mut Errors,
    ) {
        let mut comments = Vec::new();
        // The indentation of the pattern's last statement, and whether a line of the scenario has followed it.
        let (mut margin, mut has_ended) = (usize::MAX, true);
        for mut statement in statements.iter().cloned() {
            if statement.is_comment() {
                if !super::places::is_place_in_design(&statement.text) {
                    self.others.push(statement);
                }
                continue;
            }
            let keyword = statement.word(0);
            let is_step = !has_ended && statement.indentation() > margin;
            if keyword == requirements::KEYWORD && !is_step && !statement.word(1).starts_with('=') {
                errors.push(statement.error(statement.indentation(), requirements::USE_PROMISE));
                continue;
            }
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
            errors.report(self.add(statement, is_action));
        }
        self.others.append(&mut comments);
    }

    fn add(&mut self, statement: Statement<'a>, is_action: bool) -> Result<(), Diagnostic> {
        let word = Tokens::of(&statement.text).word("a statement");
        let word = word.map_err(|mistake| statement.mistaken(mistake))?;
        let slot = match word.text {
            "title" => &mut self.title,
            "pattern" => &mut self.pattern,
            "without" => &mut self.without,
            requirements::KEYWORD if requirements::are_accepted(self.entry) => &mut self.require,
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
    /// is one; safeguards and requirements only if the pattern is the same.
    pub fn read(
        &self,
        trunk: Option<&Scenario>,
        context: Context,
        doubt: &mut Doubt,
        errors: &mut Errors,
    ) -> Scenario {
        let entry = self.entry;
        let mut scenario = inherited(entry, trunk, context.version);
        let Scenario { title, setup, .. } = &mut scenario;
        let earlier_errors = errors.count();

        if let Some(line) = &self.pattern {
            setup.params = read_params(line, entry, errors);
            if errors.count() > earlier_errors {
                doubt.raise(Doubt::Nodes);
            }
        }

        // Comments alone must not give a branch other statements than its trunk, or it could share nothing.
        let inherits = trunk.is_some_and(|trunk| trunk.pattern.info.id == entry.info.id);
        if self.others.iter().any(|line| !inherits || !line.is_comment()) {
            let mut keywords = KEYWORDS.to_vec();
            keywords.extend(requirements::are_accepted(entry).then_some(requirements::KEYWORD));
            match statements::read(entry, &self.others, context, &keywords, errors) {
                Ok(canonical) => setup.statements = canonical,
                // In a branch without a pattern of its own, a mistyped keyword may be `pattern`.
                Err(Some(stand_in)) if self.pattern.is_some() || entry.language().is_some() => {
                    setup.statements = stand_in.statements;
                    doubt.raise(Doubt::Words(stand_in.doubtful));
                }
                Err(_) => doubt.raise(Doubt::Nodes),
            }
        }

        let network = setup.network;
        assign(title, &self.title, errors, |words| {
            Ok(words.text("the title", limits::TITLE_CHARS)?.1)
        });
        assign(&mut setup.without, &self.without, errors, |words| read_without(words, entry));
        if let Some(line) = &self.require {
            let required = line.read(|words| requirements::read(words, entry, setup));
            run::requirements::store(setup, errors.report(required).unwrap_or_default());
        }
        assign(&mut setup.network, &self.network, errors, |words| {
            Ok(read_network(words, network)?)
        });
        assign(&mut setup.seed, &self.seed, errors, |words| {
            Ok(words.word("a seed, like k3f9")?.parse()?)
        });

        if errors.count() > earlier_errors {
            doubt.raise(Doubt::Words(Vec::new()));
        }
        scenario
    }

    /// The nodes of the scenario. Parameters that contradict each other are an error in the line of the pattern, or
    /// else in `first`.
    pub fn nodes(
        &self,
        scenario: &Scenario,
        first: &Statement,
        doubt: &mut Doubt,
        errors: &mut Errors,
    ) -> Names {
        if *doubt == Doubt::Nodes {
            return Names::default();
        }
        scenario.names().unwrap_or_else(|message| {
            errors.push(self.pattern.as_ref().unwrap_or(first).error(0, message));
            doubt.raise(Doubt::Nodes);
            Names::default()
        })
    }

    /// Parses the end of the run, once the nodes are known.
    pub fn read_end(
        &self,
        implied: End,
        scenario: &mut Scenario,
        doubt: &Doubt,
        errors: &mut Errors,
    ) {
        // A condition can also name properties, which the statements of a pattern declare.
        let are_properties_known = *doubt == Doubt::None || self.entry.statements.is_empty();
        let can_judge = |line: &&Statement| {
            end::is_time(line.word(1)) || are_properties_known && !doubt.covers(line)
        };

        let read = |line: &Statement| {
            errors.report(line.read(|words| end::read(words, scenario, implied.until)))
        };
        let end = self.until.as_ref().filter(can_judge).and_then(read);
        scenario.end_at(end.unwrap_or(implied));
    }
}

/// Gives a field the value of its line, if there is one without an error.
fn assign<T>(
    field: &mut T,
    line: &Option<Statement>,
    errors: &mut Errors,
    reader: impl FnOnce(&mut Tokens) -> Result<T, Mistake>,
) {
    if let Some(value) = line.as_ref().and_then(|line| errors.report(line.read(reader))) {
        *field = value;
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
) -> Result<Option<&'static Entry>, Diagnostic> {
    let line = statements.iter().find(|it| it.word(0) == "pattern" && !it.is_assignment());
    let read = |line: &Statement| {
        read_id(&mut Tokens::of(&line.text), context.catalog)
            .map_err(|mistake| line.mistaken(mistake))
    };
    line.map(read).transpose()
}

/// The header that a block inherits: everything except the title.
fn inherited(entry: &'static Entry, trunk: Option<&Scenario>, version: u32) -> Scenario {
    let mut scenario = Scenario::new(entry);
    scenario.setup.network = versions::network(entry, version);
    if let Some(trunk) = trunk {
        scenario.setup.network = versions::inherited_network(trunk, entry, version);
        scenario.setup.seed = trunk.setup.seed;
        if entry.info.id == trunk.pattern.info.id {
            scenario.given_names = trunk.given_names.clone();
            scenario.setup.params = trunk.setup.params.clone();
            scenario.setup.statements = trunk.setup.statements.clone();
            scenario.setup.without = trunk.setup.without.clone();
        }
    }
    scenario
}

/// The error of a trunk without a pattern. An unknown keyword comes first, since it may be a mistyped `pattern`.
fn missing_pattern(lines: &[Statement]) -> Diagnostic {
    let is_action = |word| word == "note" || syntax::VERBS.contains(&word);
    let mut others = lines.iter().filter(|line| {
        !line.is_comment()
            && !KEYWORDS.contains(&line.word(0))
            && line.word(0) != requirements::KEYWORD
            && !is_action(line.word(0))
    });
    let unknown = others.find_map(|line| statements::check_keyword(line, &[], &KEYWORDS).err());
    unknown.unwrap_or_else(|| {
        Diagnostic::at_start(Message::with_advice(
            "The pattern is missing",
            "add a line like pattern raft",
        ))
    })
}

type Params = Vec<(&'static str, Value)>;

fn read_id(words: &mut Tokens, catalog: &[&'static Entry]) -> Result<&'static Entry, Mistake> {
    words.word("pattern")?;
    let id = words.word("the name of a pattern")?;
    let entry = catalog.iter().find(|entry| entry.info.id == id.text).copied();
    entry.ok_or_else(|| Mistake::unknown(id, "pattern", catalog.iter().map(|entry| entry.info.id)))
}

/// The parameters in the line of a pattern that are valid, and differ from their defaults.
fn read_params(line: &Statement, entry: &Entry, errors: &mut Errors) -> Params {
    let known = (entry.params)();
    let mut given: Vec<Option<Value>> = vec![None; known.len()];
    let result = line.read(|words| {
        words.word("the name of a pattern")?;
        while !words.is_empty() {
            let word = words.word("a parameter")?;
            let Some((key, value)) = word.split('=') else {
                let quoted = word.quoted();
                return Err(word
                    .mistake(format!("Expected a parameter like key=value, not {quoted}"))
                    .into());
            };
            match set_param(key, value, &known, &mut given) {
                Err(mistake) if !is_at_param(words) || errors.gives_up() => return Err(mistake),
                Err(mistake) => errors.push(line.mistaken(mistake)),
                Ok(()) => {}
            }
        }
        Ok(())
    });
    errors.report(result);

    let params = known.iter().zip(given);
    let params = params.filter_map(|(param, value)| Some((param.key, param.default, value?)));
    let params = params.filter(|(_, default, value)| value != default);
    params.map(|(key, _, value)| (key, value)).collect()
}

/// Whether `key=value` is next. Any other word after a wrong parameter is a part of it, as in `timeout=5 ms`.
fn is_at_param(words: &Tokens) -> bool {
    words.clone().word("").is_ok_and(|word| word.text.contains('='))
}

fn set_param(
    key: Token,
    value: Token,
    known: &[ParamInfo],
    given: &mut [Option<Value>],
) -> Result<(), Mistake> {
    let keys = || known.iter().map(|param| param.key);
    let index = keys().position(|known| known == key.text);
    let index = index.ok_or_else(|| Mistake::unknown(key, "parameter", keys()))?;

    let value = known[index].kind.parse(value.text).map_err(|message| value.mistake(message))?;
    if given[index].replace(value).is_some() {
        return Err(key.mistake(format!("{} is set twice", key.quoted())).into());
    }
    Ok(())
}

/// The word that switches all safeguards on in a branch, or drops all requirements.
pub const NOTHING: &str = "nothing";

/// The safeguards that are switched off, in the order of their declaration.
fn read_without(words: &mut Tokens, entry: &Entry) -> Result<Vec<&'static str>, Mistake> {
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
            Mistake::unknown(word, "safeguard", known.iter().map(|guard| guard.id))
        })?;
        if off.contains(&index) {
            return Err(word.mistake(format!("{} is listed twice", word.quoted())).into());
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
    limits::check_time(time).map_err(|message| word.mistake(message))?;
    Ok(time)
}
