//! Parses transactions as Jepsen writes them: `[[:append :x 1] [:r :y [2 3]]]`, with `nil` for a
//! read that has no result yet.

use crate::history::{NEVER, Value};
use crate::import::pairing::{Completion, Recorded};
use std::fmt::{self, Arguments};

/// A transaction.
pub struct Transaction<'a> {
    /// The line of its completion, or else of its invocation.
    pub line: usize,
    /// Whether it took effect.
    pub end: End,
    /// What it did, in order.
    pub accesses: Vec<Access<'a>>,
    pub process: u64,
    /// The position of its invocation; [`NEVER`] if the history has none.
    pub invoked: u32,
    /// The position of its completion; [`NEVER`] if its outcome is unknown.
    pub returned: u32,
    /// Whether its line does not identify it, as in JSON without line breaks.
    shares_line: bool,
}

/// Its name in explanations.
impl fmt::Display for Transaction<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let event = if self.returned == NEVER { self.invoked } else { self.returned };
        match self.shares_line && event != NEVER {
            true => write!(f, "event {event}"),
            false => write!(f, "line {}", self.line),
        }
    }
}

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// It took effect.
    Committed,
    /// It did not take effect.
    Aborted,
    /// Its outcome and the results of its reads are unknown.
    Unknown,
}

/// Whether a write replaces an earlier write of the same value by `first`. An aborted write may be
/// retried. Two writes that may both have taken effect are an error, because a reader could have
/// seen either. `what` describes the write, such as `appends 1 to x`.
pub fn supersedes(
    it: &Transaction,
    first: Option<&Transaction>,
    what: Arguments,
) -> Result<bool, String> {
    match first {
        Some(_) if it.end == End::Aborted => Ok(false),
        Some(first) if first.end != End::Aborted => {
            Err(format!("{it} {what}, which duplicates {first}"))
        }
        _ => Ok(true),
    }
}

/// An access to a key.
pub struct Access<'a> {
    /// The key.
    pub key: &'a Value,
    /// What was written or seen.
    pub value: &'a Value,
    /// Whether it changed the key.
    pub writes: bool,
}

/// Parses the transactions of a history. `writes` has the names of the operations that write.
pub fn all<'a>(recorded: &'a [Recorded], writes: &[&str]) -> Result<Vec<Transaction<'a>>, String> {
    let mut lines: Vec<usize> = recorded.iter().map(|it| it.answered).collect();
    lines.sort_unstable();
    let shares_line = lines.windows(2).any(|pair| pair[0] == pair[1]);
    recorded.iter().map(|it| transaction(it, writes, shares_line)).collect()
}

fn transaction<'a>(
    recorded: &'a Recorded,
    writes: &[&str],
    shares_line: bool,
) -> Result<Transaction<'a>, String> {
    let (end, value) = match &recorded.told {
        Completion::Ok(value) => (End::Committed, value),
        Completion::Fail(_) => (End::Aborted, &recorded.asked),
        Completion::Unknown => (End::Unknown, &recorded.asked),
    };
    let line = recorded.answered;
    let expected = || format!("line {line}: “{value}” is not a transaction of r and {}", writes[0]);
    let Value::List(parts) = value else { return Err(expected()) };
    let access = |part: &'a Value| {
        let Value::List(part) = part else { return Err(expected()) };
        match part.as_slice() {
            [Value::Text(name), key, value] if matches!(&**name, "r" | "read") => {
                Ok(Access { key, value, writes: false })
            }
            [Value::Text(name), key, value] if writes.contains(&&**name) => {
                Ok(Access { key, value, writes: true })
            }
            _ => Err(expected()),
        }
    };
    let accesses = parts.iter().map(access).collect::<Result<_, _>>()?;
    let Recorded { process, invoked, returned, .. } = *recorded;
    Ok(Transaction { line, end, accesses, process, invoked, returned, shares_line })
}
