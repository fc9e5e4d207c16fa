//! The statements of transactions: their text, and the random ones of the workload.

use std::fmt;

use super::{CLIENT, DATABASE};
use check::versioned::{Key, Predicate};
use kernel::rng::Rng;
use pattern::prelude::*;

pub(super) const INPUTS: &[InputSpec] = &[
    of_client(
        "get x",
        "Reads rows: by name (get x y), by value (get where value>5), or all (get all).",
    ),
    of_client("get x for update", "Reads rows and locks them until the transaction ends."),
    of_client("put x=1", "Updates a row, or inserts it."),
    of_client("add 1 to x", "Adds a number to the value of rows, in one statement."),
    of_client("delete x", "Deletes the rows, which are selected as for get."),
    of_client("begin", "Optional: as in PostgreSQL, the first statement takes the snapshot."),
    of_client("commit", "Commits the transaction, which began with its first statement."),
    of_client("rollback", "Discards the writes of the transaction."),
    of_client("get x, put y=1, commit", "Queues several statements, which are sent one at a time."),
    InputSpec {
        example: "load x=10 y=20",
        help: "Fills the table, before the first transaction.",
        roles: &[DATABASE],
    },
];

const fn of_client(example: &'static str, help: &'static str) -> InputSpec {
    InputSpec { example, help, roles: &[CLIENT] }
}

/// The words with which a client's statements begin. No row has such a name, so a missing comma is noticed.
const KEYWORDS: [&str; 6] = ["get", "put", "add", "delete", "commit", "rollback"];

/// An input.
#[derive(Clone, Debug)]
pub enum Input {
    /// The first rows of the table.
    Load(Values),
    /// Statements for a client to send.
    Run(Vec<Statement>),
}

/// A statement.
#[derive(Clone, Debug, Hash)]
pub enum Statement {
    /// It reads or changes rows.
    On(Rows, Verb),
    /// It commits the transaction.
    Commit,
    /// It aborts the transaction.
    Rollback,
}

/// What a statement does with each of its rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verb {
    Get,
    GetForUpdate,
    Put(i32),
    Add(i32),
    Delete,
}

/// The rows that a statement selects.
#[derive(Clone, Debug, Hash)]
pub enum Rows {
    /// Those with these keys, in ascending order.
    Named(Vec<Key>),
    Where(Condition),
}

/// A condition on the value of a row.
#[derive(Clone, Copy, Debug, Hash)]
pub enum Condition {
    All,
    Below(i32),
    Equal(i32),
    Above(i32),
}

/// Rows with their values.
#[derive(Clone, Debug, Default, Hash)]
pub struct Values(pub(super) Vec<(Key, i32)>);

impl Predicate for Condition {
    fn matches(&self, value: i32) -> bool {
        match *self {
            Condition::All => true,
            Condition::Below(bound) => value < bound,
            Condition::Equal(other) => value == other,
            Condition::Above(bound) => value > bound,
        }
    }
}

impl Rows {
    /// Whether they include a row with this value. One that is named is included even if it does not exist.
    pub(super) fn include(&self, key: Key, value: Option<i32>) -> bool {
        match self {
            Rows::Named(keys) => keys.contains(&key),
            Rows::Where(condition) => value.is_some_and(|it| condition.matches(it)),
        }
    }

    /// Whether a statement examines a row in order to find them. There is no index on values.
    pub(super) fn scan(&self, key: Key) -> bool {
        matches!(self, Rows::Where(_)) || self.include(key, None)
    }

    fn parse(words: &[&str]) -> Option<Rows> {
        match words {
            [] => None,
            ["all"] => Some(Rows::Where(Condition::All)),
            ["where", condition @ ..] => {
                let condition = condition.concat();
                let (sign, number) = condition.strip_prefix("value")?.split_at_checked(1)?;
                let compare = match sign {
                    "<" => Condition::Below,
                    "=" => Condition::Equal,
                    ">" => Condition::Above,
                    _ => return None,
                };
                Some(Rows::Where(compare(number.parse().ok()?)))
            }
            names => {
                let mut keys: Vec<Key> = names.iter().map(|it| key(it)).collect::<Option<_>>()?;
                kernel::order::by_key(&mut keys, |it| *it);
                keys.dedup();
                Some(Rows::Named(keys))
            }
        }
    }
}

/// The key of a row: the letters of its name, so that keys are in alphabetical order.
fn key(name: &str) -> Option<Key> {
    let mut letters = [0; 8];
    letters.get_mut(..name.len())?.copy_from_slice(name.as_bytes());
    let is_name = name.bytes().all(|it| it.is_ascii_lowercase()) && !KEYWORDS.contains(&name);
    (is_name && !["", "all", "where", "for"].contains(&name)).then_some(Key::from_be_bytes(letters))
}

/// The name of a row.
pub(super) fn name(key: Key) -> String {
    key.to_be_bytes().into_iter().take_while(|it| *it > 0).map(char::from).collect()
}

fn assignment(text: &str) -> Option<(Key, i32)> {
    let (name, value) = text.split_once('=')?;
    Some((key(name)?, value.parse().ok()?))
}

impl Input {
    pub(super) fn parse(text: &str) -> Result<Input, String> {
        let unknown = |text: &str| {
            let mut words = text.split([' ', '=']).filter(|it| !it.is_empty()).skip(1);
            if let Some(word) = words.find(|it| KEYWORDS.contains(it)) {
                return format!(
                    "“{}” is not a statement, because “{word}” cannot name a row: separate statements with \
                     commas, as in “get x, commit”",
                    text.trim()
                );
            }
            format!(
                "“{}” is not a statement: write get ROWS, get ROWS for update, put x=1, add 1 to ROWS, delete \
                 ROWS, begin, commit, rollback or load x=1, where ROWS is all, where value>5, or names of up to 8 \
                 lower-case letters",
                text.trim()
            )
        };
        if let Some(rows) = text.strip_prefix("load ") {
            let rows = rows.split_whitespace().map(assignment).collect::<Option<_>>();
            return rows.map(|it| Input::Load(Values(it))).ok_or_else(|| unknown(text));
        }

        // `begin` takes neither a snapshot nor a lock, so the database need not hear of it.
        let sent = text.split(',').filter(|part| part.trim() != "begin");
        let statements = sent.map(|part| Statement::parse(part).ok_or_else(|| unknown(part)));
        statements.collect::<Result<_, _>>().map(Input::Run)
    }
}

impl Statement {
    fn parse(text: &str) -> Option<Statement> {
        let (rows, verb) = match &collect(text.split_whitespace())[..] {
            ["commit"] => return Some(Statement::Commit),
            ["rollback"] => return Some(Statement::Rollback),
            ["put", row] => {
                let (key, value) = assignment(row)?;
                (Rows::Named(vec![key]), Verb::Put(value))
            }
            ["get", rows @ .., "for", "update"] => (Rows::parse(rows)?, Verb::GetForUpdate),
            ["get", rows @ ..] => (Rows::parse(rows)?, Verb::Get),
            ["add", amount, "to", rows @ ..] => {
                (Rows::parse(rows)?, Verb::Add(amount.parse().ok()?))
            }
            ["delete", rows @ ..] => (Rows::parse(rows)?, Verb::Delete),
            _ => return None,
        };
        Some(Statement::On(rows, verb))
    }

    /// Whether it is the last of its transaction.
    pub(super) fn is_end(&self) -> bool {
        !matches!(self, Statement::On(..))
    }
}

/// A transaction of two or three random statements on so many rows.
pub(super) fn random_transaction(rows: u16, rng: &mut Rng) -> Vec<Statement> {
    let statement = |rng: &mut Rng| {
        let letter = b"xyzuvwst"[rng.below(rows.into()) as usize];
        let named = Rows::Named(vec![Key::from(letter) << 56]);
        let value = rng.below(100) as i32;
        let matching = Rows::Where(Condition::Above(value));
        match rng.below(16) {
            0..5 => Statement::On(named, Verb::Get),
            5..11 => Statement::On(named, Verb::Put(value)),
            11 => Statement::On(named, Verb::GetForUpdate),
            12 => Statement::On(named, Verb::Add(1)),
            13 => Statement::On(matching, Verb::Delete),
            _ => Statement::On(matching, Verb::Get),
        }
    };
    let mut all = collect((0..2 + rng.below(2)).map(|_| statement(rng)));
    all.push(if rng.below(10) == 0 { Statement::Rollback } else { Statement::Commit });
    all
}

impl fmt::Display for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Statement::On(rows, Verb::Get) => write!(f, "get {rows}"),
            Statement::On(rows, Verb::GetForUpdate) => write!(f, "get {rows} for update"),
            Statement::On(rows, Verb::Put(value)) => write!(f, "put {rows}={value}"),
            Statement::On(rows, Verb::Add(amount)) => write!(f, "add {amount} to {rows}"),
            Statement::On(rows, Verb::Delete) => write!(f, "delete {rows}"),
            Statement::Commit => f.write_str("commit"),
            Statement::Rollback => f.write_str("rollback"),
        }
    }
}

impl fmt::Display for Rows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Rows::Named(keys) => f.write_str(&join(keys.iter().map(|it| name(*it)), " ")),
            Rows::Where(Condition::All) => f.write_str("all"),
            Rows::Where(Condition::Below(bound)) => write!(f, "where value<{bound}"),
            Rows::Where(Condition::Equal(value)) => write!(f, "where value={value}"),
            Rows::Where(Condition::Above(bound)) => write!(f, "where value>{bound}"),
        }
    }
}

impl fmt::Display for Values {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rows = join(self.0.iter().map(|(key, value)| format!("{}={value}", name(*key))), " ");
        f.write_str(if rows.is_empty() { "no rows" } else { &rows })
    }
}
