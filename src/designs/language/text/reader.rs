//! Reads statements into a tree, and goes on after errors.

use std::iter::Peekable;
use std::vec;

use kernel::time::Duration;
use pattern::diagnostic::{Located, Message};

use super::lines::{self, Indent, Line};
use super::options::{Repeated, is_key};
use super::scan::{ARROWS, Cursor, Read};
use super::settings::Settings;
use super::tree::{
    Act, Arrivals, Block, Comments, DecisionLine, Distance, Edge, Kind, Name, Operation, Position,
    Promise, Region, Step, Tree,
};
use super::{STATEMENTS, claims, decisions, steps, tables, units};
use crate::decisions::DecisionKind;
use crate::keys;
use crate::limits;
use crate::quantity::Rate;

/// The keywords of blocks. The first of each kind is the canonical one.
const KINDS: [(&str, Kind); 13] = [
    ("load", Kind::Load),
    ("cron", Kind::Cron),
    ("service", Kind::Service),
    ("external", Kind::External),
    ("balancer", Kind::Balancer),
    ("load-balancer", Kind::Balancer),
    ("store", Kind::Store),
    ("database", Kind::Store),
    ("db", Kind::Store),
    ("cache", Kind::Cache),
    ("broker", Kind::Broker),
    ("queue", Kind::Broker),
    ("topic", Kind::Broker),
];

impl Kind {
    /// The kind that a keyword declares.
    pub fn of(keyword: &str) -> Option<Kind> {
        KINDS.iter().find(|it| it.0 == keyword).map(|it| it.1)
    }

    /// Its canonical keyword.
    pub fn keyword(self) -> &'static str {
        KINDS.iter().find(|it| it.1 == self).map_or("", |it| it.0)
    }

    /// Whether requests begin there.
    pub fn is_load(self) -> bool {
        matches!(self, Kind::Load | Kind::Cron)
    }
}

/// What has been read, as it was written: with default values, and with an edge for each of its lines.
pub struct Reader<'a> {
    pub tree: Tree,
    pub errors: Vec<Located>,
    /// They are errors, except in version 1.
    pub repeated: Vec<Repeated>,
    lines: Peekable<vec::IntoIter<Line<'a>>>,
    /// Whether the last block could not be read, so that its operations belong to none.
    lost_block: bool,
    /// The number of steps of the current operation.
    pub step_count: usize,
    /// The indentation of each list of steps that is being read, from the outermost.
    pub levels: Vec<Indent>,
}

/// Reads all statements.
pub fn read<'a>(text: &[&'a str], keywords: &[&str]) -> Reader<'a> {
    let (mut lines, comments) = lines::split(text);
    let preamble = lines.first_mut().map_or(Vec::new(), |first| {
        let above = &mut first.comments.above;
        above.drain(..above.iter().rposition(String::is_empty).map_or(0, |it| it + 1)).collect()
    });
    let mut reader = Reader {
        tree: Tree { preamble, comments, ..Tree::default() },
        errors: Vec::new(),
        repeated: Vec::new(),
        lines: lines.into_iter().peekable(),
        lost_block: false,
        step_count: 0,
        levels: Vec::new(),
    };
    while let Some(line) = reader.lines.next() {
        let statement = reader.statement(line, keywords);
        reader.report(statement);
    }
    reader
}

/// Takes the keyword of a statement if one is next.
fn keyword<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    cursor.attempt(|it| {
        let word = it.word();
        let known = Kind::of(word).is_some() || STATEMENTS.iter().any(|it| it.word() == word);
        (known && !it.is_at_dot() && !it.is_at_equals()).then_some(word)
    })
}

/// The keyword of the statement that a line begins, if it begins one.
pub fn keyword_of(line: &str) -> Option<&str> {
    keyword(&mut Cursor::new(line, Position::default()))
}

impl<'a> Reader<'a> {
    /// What was read. An error is noted.
    pub fn report<T>(&mut self, read: Read<T>) -> Option<T> {
        read.map_err(|error| self.errors.push(error)).ok()
    }

    /// Whether the line of a cursor has an error, or a later one.
    pub fn has_error_from(&self, cursor: Cursor) -> bool {
        self.errors.last().is_some_and(|it| it.statement >= cursor.position().line)
    }

    /// The next line, unless it is a statement.
    pub fn next_steps(&mut self) -> Option<&Line<'a>> {
        self.lines.peek().filter(|line| line.code.peek(keyword).is_none())
    }

    /// Takes the next line if it is indented deeper, and no statement.
    pub fn line_below(&mut self, indent: Indent) -> Option<Line<'a>> {
        let is_deeper = self.next_steps()?.indent.column() > indent.column();
        self.lines.next_if(|_| is_deeper)
    }

    /// Skips up to the first of these marks, and notes the facts and operations on the way as unread.
    pub fn skip_to(&mut self, cursor: &mut Cursor, marks: &[char]) {
        let mut is_fact = false;
        while !cursor.is_empty() && !cursor.is_at(marks) {
            let word = cursor.word();
            if word.is_empty() {
                cursor.advance(cursor.rest().chars().next().map_or(0, char::len_utf8));
            } else if cursor.is_at_dot() && cursor.eat(".") {
                self.tree.unread.push(format!("{word}.{}", cursor.word()));
            } else if is_fact {
                self.tree.unread.push(word.into());
            }
            is_fact = word == "fact";
        }
    }

    /// Skips the rest of a line, and the lines that belong to it.
    pub fn skip_all(&mut self, cursor: &mut Cursor, indent: Indent) {
        self.skip_to(cursor, &[]);
        while let Some(mut line) = self.line_below(indent) {
            self.skip_to(&mut line.code, &[]);
        }
    }

    fn statement(&mut self, line: Line<'a>, keywords: &[&str]) -> Read<()> {
        let mut after = line.code;
        let Some(word) = keyword(&mut after) else { return Err(self.unknown(line, keywords)) };
        let (cursor, comments) = (&mut after, line.comments);
        if let Some(kind) = Kind::of(word) {
            return self.block(kind, cursor, comments);
        }
        match word {
            "region" => {
                let name = self.declared(cursor)?;
                let settings = self.settings(cursor, tables::REGION);
                self.tree.regions.push(Region { name, settings, comments });
            }
            "distance" => {
                let first = cursor.name("two regions and a time, like eu us 40ms")?;
                let _ = cursor.eat_any(&ARROWS) || cursor.eat_any(&["<->", "↔", ","]);
                let regions = [first, cursor.name("the second region")?];
                cursor.keyword("latency");
                cursor.eat_any(&["=", ":"]);
                let latency = units::span(cursor)?;
                self.tree.distances.push(Distance { regions, latency, comments });
                cursor.end()?;
            }
            "edge" => {
                let from = cursor.name("two blocks, like api -> pay")?;
                if !cursor.eat_any(&ARROWS) {
                    return Err(cursor.expected("“->” as in edge api -> pay"));
                }
                let to = cursor.name("the block that is called")?;
                cursor.eat(":");
                let settings = self.settings(cursor, tables::EDGE);
                self.tree.edges.push(Edge { from, to, settings, comments });
            }
            "promise" => {
                let (position, claim) = (cursor.position(), claims::read(*cursor)?);
                self.tree.promises.push(Promise { position, claim, comments });
            }
            "accept" | "comment" => {
                let kind =
                    if word == "accept" { DecisionKind::Accept } else { DecisionKind::Comment };
                let position = cursor.position();
                let decision = decisions::read(kind, cursor)?;
                self.tree.decisions.push(DecisionLine { position, decision, comments });
            }
            _ => self.operation(Line { comments, ..line })?,
        }
        Ok(())
    }

    /// The error of a line without a keyword. What the line may have declared is unread.
    fn unknown(&mut self, Line { code: start, indent, .. }: Line, keywords: &[&str]) -> Located {
        let mut cursor = start;
        let word = cursor.word();
        let name = cursor.peek(Cursor::word);
        let block = self.tree.blocks.last();
        let error = if steps::is_step(start) {
            cursor = start;
            start.error("A step belongs after “on …:” or “do”, or on a line below it that is indented deeper")
        } else if word.is_empty() {
            start.expected("a statement like service api")
        } else {
            match block.filter(|_| indent.column() > 0) {
                Some(block) if block.kind.is_load() => {
                    self.tree.unread.push(block.name.text.clone())
                }
                Some(block) => self.tree.unread.push(format!("{}.{name}", block.name.text)),
                None => {
                    self.tree.unread.extend((!name.is_empty()).then(|| name.into()));
                    self.lost_block = true;
                }
            }
            let known = STATEMENTS.iter().map(|it| it.word()).chain(keywords.iter().copied());
            start.error(Message::unknown("statement", word, known))
        };
        self.skip_all(&mut cursor, indent);
        error
    }

    /// Reads the name that a statement declares.
    fn declared(&mut self, cursor: &mut Cursor) -> Read<Name> {
        let word = cursor.peek(Cursor::word);
        let name = cursor.name("a name").and_then(|name| {
            let ends = !cursor.touches() || cursor.eat_any(&[":", ",", ";"]);
            ends.then_some(name).ok_or_else(|| cursor.expected("a space after the name"))
        });
        if name.is_err() && !word.is_empty() {
            self.tree.unread.push(word.into());
        }
        name
    }

    fn block(&mut self, kind: Kind, cursor: &mut Cursor, comments: Comments) -> Read<()> {
        let name = self.declared(cursor);
        self.lost_block = name.is_err();
        let (name, table) = (name?, tables::of(kind));
        let arrivals = kind.is_load().then(|| {
            let start = *cursor;
            self.report(arrivals(cursor)).or_else(|| {
                *cursor = start;
                while !cursor.is_empty() && !is_key(*cursor, table) {
                    cursor.take(|c| !c.is_whitespace());
                }
                None
            })
        });
        let settings = self.settings(cursor, table);
        // Wrong arrivals are replaced by some that suit the settings, so that these are no further errors.
        let stand_in = match settings.written(keys::THINK) {
            Some(_) => Arrivals::Closed(1),
            None => Arrivals::Open(Rate(1_000)),
        };
        let arrivals = arrivals.map(|it| it.unwrap_or(stand_in));
        self.tree.blocks.push(Block {
            kind,
            name,
            arrivals,
            settings,
            operations: Vec::new(),
            comments,
        });
        Ok(())
    }

    /// Reads `do …` or `on …: …` with its steps, and adds it to the last block.
    fn operation(&mut self, Line { indent, code: start, comments }: Line<'a>) -> Read<()> {
        let mut cursor = start;
        let is_do = cursor.word() == "do";
        let unnamed = Name { text: String::new(), position: start.position() };
        let head = if is_do { Ok((None, unnamed)) } else { head(&mut cursor) };
        let (broker, name) = head.inspect_err(|_| self.skip_all(&mut cursor, indent))?;
        let settings =
            if is_do { Settings::none(tables::OPERATION) } else { self.head_settings(&mut cursor) };
        while cursor.eat(":") {}
        let mut steps = self.steps(cursor, indent);
        if steps.is_empty() {
            if !self.has_error_from(start) {
                self.errors.push(start.error(Message::with_advice(
                    "An operation needs a step",
                    "write skip if it does nothing",
                )));
            }
            steps.push(Step::new(Act::Skip));
        }
        let operation = Operation { broker, name, settings, steps, comments };
        let fits = |kind: Kind| match is_do {
            true => kind.is_load(),
            false => matches!(kind, Kind::Service | Kind::External),
        };
        let wrong = match self.tree.blocks.last_mut().map(|it| (it.kind, &mut it.operations)) {
            _ if self.lost_block => None,
            Some((Kind::Load | Kind::Cron, known)) if is_do && !known.is_empty() => {
                Some(Message::with_advice(
                    "A load has one “do”",
                    "write all its steps there, separated by “;”, or a mix like do 90%: api.get; 10%: api.put",
                ))
            }
            Some((kind, known)) if fits(kind) => {
                known.push(operation);
                return Ok(());
            }
            _ if is_do => {
                Some("“do” belongs below a load or a cron job; a service has “on name:”".into())
            }
            _ => Some("“on” belongs below a service or an external; a load has “do”".into()),
        };
        let facts = operation.all_steps().into_iter().flat_map(Step::facts);
        self.tree.unread.extend(facts.map(|it| it.text.clone()));
        wrong.map_or(Ok(()), |message| Err(start.error(message)))
    }

    /// Reads the settings before the first colon. Without a colon there are either settings or steps.
    fn head_settings(&mut self, cursor: &mut Cursor) -> Settings {
        let (rest, position) = (cursor.rest(), cursor.position());
        let without_colon = if steps::is_step(*cursor) && !is_key(*cursor, tables::OPERATION) {
            0
        } else {
            rest.len()
        };
        let head = cursor.advance(rest.find(':').unwrap_or(without_colon));
        self.settings(&mut Cursor::new(head, position), tables::OPERATION)
    }
}

/// Reads `checkout`, or `events.placed` with its broker.
fn head(cursor: &mut Cursor) -> Read<(Option<Name>, Name)> {
    let first = cursor.name("the name of an operation")?;
    if cursor.touches() && cursor.eat(".") {
        return Ok((Some(first), cursor.name("the name of an event")?));
    }
    Ok((None, first))
}

/// Reads `open 80/s` or `80/s`, `every 10ms`, `closed 50` or `once at 10s`.
fn arrivals(cursor: &mut Cursor) -> Read<Arrivals> {
    if cursor.rest().starts_with(|c: char| c.is_ascii_digit()) {
        return units::rate(cursor).map(Arrivals::Open);
    }
    if cursor.is_empty() || is_key(*cursor, tables::of(Kind::Load)) {
        return Err(cursor.expected("open 80/s, every 10ms, closed 50 or once at 10s"));
    }
    let kind = ARRIVALS[cursor.choice("kind of load", &ARRIVALS)?];
    cursor.eat_any(&["=", ":"]);
    Ok(match kind {
        "open" => Arrivals::Open(units::rate(cursor)?),
        "every" => Arrivals::Every(units::span(cursor)?),
        "closed" => {
            let users = units::count(cursor, limits::COUNT)?;
            cursor.keyword("users");
            Arrivals::Closed(users)
        }
        _ if cursor.keyword("at") => Arrivals::Once(units::moment(cursor)?),
        _ => Arrivals::Once(Duration::ZERO),
    })
}

/// The words for the kinds of [`Arrivals`].
const ARRIVALS: [&str; 4] = ["open", "every", "closed", "once"];
