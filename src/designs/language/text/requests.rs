//! Reads the parts of steps: requests, facts, expressions and conditions.

use pattern::diagnostic::Message;

use super::scan::{Cursor, Read, check_name};
use super::tree::{Call, Condition, Expression, Fact, Name, Request, Row, Source, Verb, Write};
use super::units;
use crate::limits;

/// The first words of requests.
pub const VERBS: [&str; 11] = [
    "read",
    "write",
    "add",
    "insert",
    "delete",
    "scan",
    "lock",
    "invalidate",
    "publish",
    "broadcast",
    "scatter",
];

/// The words that can stand where an expression may. No variable has their names.
pub const FOLLOWERS: [&str; 10] =
    ["if", "for", "then", "else", "via", "undo", "through", "fact", "publish", "unchanged"];

/// Whether a request is next, rather than an expression.
pub fn is_request(mut cursor: Cursor) -> bool {
    let word = cursor.word();
    cursor.is_at_dot() || word == "via" || (VERBS.contains(&word) && is_name(cursor))
}

/// Whether a name is next, rather than a further part of the step.
fn is_name(mut cursor: Cursor) -> bool {
    let word = cursor.word();
    let is_last = cursor.is_empty() || cursor.is_at(&[';']);
    word.starts_with(char::is_alphabetic) && (is_last || !FOLLOWERS.contains(&word))
}

pub fn request(cursor: &mut Cursor) -> Read<Request> {
    Ok(match cursor.keyword_of(&VERBS) {
        None | Some("publish") => Request::Operation(call(cursor)?),
        Some("broadcast" | "scatter") => Request::Broadcast(call(cursor)?),
        Some("read") => Request::Read(row(cursor)?, source(cursor)?),
        Some("scan") => Request::Scan(cursor.name("a store")?, source(cursor)?),
        Some("invalidate") => Request::Invalidate(row(cursor)?),
        Some("lock") => lock(cursor)?,
        Some("add") => write(cursor, Verb::Add)?,
        Some("insert") => write(cursor, Verb::Insert)?,
        Some("delete") => write(cursor, Verb::Delete)?,
        Some(_) => write(cursor, Verb::Write)?,
    })
}

fn call(cursor: &mut Cursor) -> Read<Call> {
    let (block, operation) = cursor.dotted("a call like pay.charge")?;
    let with = cursor.keyword("with").then(|| expression(cursor)).transpose()?;
    Ok(Call { block, operation, with })
}

pub fn row(cursor: &mut Cursor) -> Read<Row> {
    let block = cursor.name("the name of a store or a cache")?;
    let key = cursor.eat("[").then(|| expression(cursor)).transpose()?;
    if key.is_some() {
        cursor.expect("]")?;
    }
    Ok(Row { block, key })
}

fn source(cursor: &mut Cursor) -> Read<Option<Source>> {
    let source =
        cursor.keyword("from").then(|| cursor.choice("source", Source::WORDS)).transpose()?;
    Ok(source.map(|it| Source::ALL[it]))
}

fn lock(cursor: &mut Cursor) -> Read<Request> {
    const MODES: [&str; 2] = ["shared", "exclusive"];
    // A store can be called `table`.
    let names_table =
        |it: &mut Cursor| it.keyword("table") && is_name(*it) && it.keyword_of(&MODES).is_none();
    if cursor.peek(names_table) && cursor.keyword("table") {
        return cursor.name("a store").map(Request::LockTable);
    }
    Ok(Request::Lock { row: row(cursor)?, shared: cursor.keyword_of(&MODES) == Some("shared") })
}

fn write(cursor: &mut Cursor, verb: Verb) -> Read<Request> {
    let mut write = Write::new(verb, row(cursor)?);
    loop {
        let start = *cursor;
        let is_repeated = if cursor
            .attempt(|it| (it.keyword("if") && it.keyword("unchanged")).then_some(()))
            .is_some()
        {
            std::mem::replace(&mut write.if_unchanged, true)
        } else if cursor.keyword("through") {
            write.through.replace(cursor.name("a cache after “through”")?).is_some()
        } else if cursor.keyword("fact") {
            write.fact.replace(fact(cursor)?).is_some()
        } else if cursor.keyword("publish") {
            write.publish.replace(call(cursor)?).is_some()
        } else if write.value.is_none() && (cursor.eat("=") || is_expression(*cursor)) {
            if verb == Verb::Delete {
                return Err(start.error(Message::with_advice(
                    "“delete” takes no value",
                    "write delete orders",
                )));
            }
            write.value.replace(expression(cursor)?).is_some()
        } else if verb == Verb::Add && write.value.is_none() {
            return Err(cursor.expected("an amount as in add stock -1"));
        } else {
            return Ok(Request::Write(write));
        };
        if is_repeated {
            let repeated = format!("A write has one “{}”", start.peek(Cursor::word));
            return Err(start.error(Message::with_advice(repeated, "remove the other")));
        }
    }
}

/// Reads what follows the word `fact`.
pub fn fact(cursor: &mut Cursor) -> Read<Fact> {
    let name = cursor.name("the name of a fact")?;
    let is_one = |it: &Expression| it.variables.is_empty() && it.constant == 1;
    Ok(Fact { name, amount: optional_expression(cursor)?.filter(|it| !is_one(it)) })
}

/// Reads what follows the word `if`. `and` binds more tightly than `or`.
pub fn condition(cursor: &mut Cursor) -> Read<Condition> {
    let (mut alternatives, mut terms) = (Vec::new(), Vec::new());
    for _ in 0..limits::PARTS {
        let term = simple_condition(cursor)?;
        let is_and = cursor.keyword("and") || cursor.eat("&&");
        let is_or = !is_and && (cursor.keyword("or") || cursor.eat("||"));
        if !is_and && !is_or && terms.is_empty() && alternatives.is_empty() {
            return Ok(term);
        }
        terms.push(term);
        if !is_and {
            alternatives.push(std::mem::take(&mut terms));
        }
        if !is_and && !is_or {
            return Ok(Condition::AnyOf(alternatives));
        }
    }
    Err(cursor.error(format!("A condition has at most {} parts", limits::PARTS)))
}

fn simple_condition(cursor: &mut Cursor) -> Read<Condition> {
    if units::is_share(*cursor) {
        return units::share(cursor).map(Condition::Chance);
    }
    if cursor.peek(|it| it.keyword("unchanged")) {
        return Err(
            cursor.error("“if unchanged” belongs to a write, like write accounts 5 if unchanged")
        );
    }
    if !is_expression(*cursor) {
        return Err(cursor.expected("a condition like 5% or balance < 10"));
    }
    let left = expression(cursor)?;
    let comparison = cursor.comparison().ok_or_else(|| cursor.expected("<, <=, =, !=, >= or >"))?;
    Ok(Condition::Compare(left, comparison, expression(cursor)?))
}

/// Takes a variable if one is next. A hyphen after it subtracts.
fn variable<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    cursor.attempt(|it| {
        let word = it.take(|c| c.is_alphanumeric() || c == '_');
        (word.starts_with(char::is_alphabetic) && !FOLLOWERS.contains(&word) && !it.is_at_dot())
            .then_some(word)
    })
}

fn is_expression(mut cursor: Cursor) -> bool {
    let is_number =
        cursor.rest().starts_with(|c: char| c.is_ascii_digit() || matches!(c, '+' | '-' | '−'));
    is_number
        || (!cursor.peek(|it| !it.word().is_empty() && it.is_at_dot())
            && variable(&mut cursor).is_some())
}

pub fn optional_expression(cursor: &mut Cursor) -> Read<Option<Expression>> {
    is_expression(*cursor).then(|| expression(cursor)).transpose()
}

/// Reads a sum of numbers and variables.
pub fn expression(cursor: &mut Cursor) -> Read<Expression> {
    let (start, mut sum) = (*cursor, Expression::number(0));
    for _ in 0..limits::PARTS {
        cursor.eat("+");
        let subtracts = cursor.eat_any(&["-", "−"]);
        let term = *cursor;
        if let Some(text) = variable(cursor) {
            check_name(text).map_err(|message| term.error(message))?;
            sum.variables.push((subtracts, Name { text: text.into(), position: term.position() }));
        } else if cursor.rest().starts_with(|c: char| c.is_ascii_digit()) {
            let number = units::integer(cursor, 0, limits::NUMBER)?;
            sum.constant += if subtracts { -number } else { number };
        } else {
            return Err(cursor.expected("a number or a variable"));
        }
        if cursor.is_at(&['*', '/', '×', '(']) {
            return Err(cursor.error("An expression can only add and subtract, like balance - 10"));
        }
        if !cursor.is_at(&['+', '-', '−']) {
            let wrong =
                || start.error(format!("These numbers add up to more than {}", limits::NUMBER));
            return (sum.constant.abs() <= limits::NUMBER).then_some(sum).ok_or_else(wrong);
        }
    }
    Err(start.error(format!("An expression has at most {} terms", limits::PARTS)))
}
