//! The statements of transactions: a small subset of SQL on one table, whose rows are a key and an integer.

use check::versioned::{Key, Predicate};
use kernel::rng::Rng;
use pattern::prelude::*;

#[derive(Clone, Debug, Hash)]
pub enum Statement {
    /// Reads or changes rows.
    On(Rows, Verb),
    Commit,
    Rollback,
}

/// What a statement does with each of its rows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verb {
    Get,
    /// Reads a row and locks it like a write.
    GetForUpdate,
    /// Updates or inserts a row without reading it: a *blind write*.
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
pub struct Values(pub(crate) Vec<(Key, i32)>);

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
    /// Whether a row with this value is selected. A named row is, even if it does not exist.
    pub(super) fn include(&self, key: Key, value: Option<i32>) -> bool {
        match self {
            Rows::Named(keys) => keys.contains(&key),
            Rows::Where(condition) => value.is_some_and(|value| condition.matches(value)),
        }
    }

    /// Whether finding these rows examines that one. There is no index on values, so a condition scans the table.
    pub(super) fn scan(&self, key: Key) -> bool {
        matches!(self, Rows::Where(_)) || self.include(key, None)
    }
}

impl Statement {
    /// Whether the statement ends its transaction.
    pub(crate) fn is_end(&self) -> bool {
        !matches!(self, Statement::On(..))
    }
}

/// The workload: two or three random statements on this many rows. One transaction in ten rolls back.
pub(super) fn random_transaction(rows: u16, rng: &mut Rng) -> Vec<Statement> {
    let mut statements = collect((0..2 + rng.below(2)).map(|_| random_statement(rows, rng)));
    statements.push(if rng.below(10) == 0 { Statement::Rollback } else { Statement::Commit });
    statements
}

fn random_statement(rows: u16, rng: &mut Rng) -> Statement {
    let letter = b"xyzuvwst"[rng.below(rows.into()) as usize];
    let named = Rows::Named(vec![Key::from_be_bytes([letter, 0, 0, 0, 0, 0, 0, 0])]);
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
}
