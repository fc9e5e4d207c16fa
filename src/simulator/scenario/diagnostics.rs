//! The errors of a scenario's text, each with its span, its message and its hint.

use std::fmt;

use kernel::order::by_key;
use pattern::diagnostic::Message;

use crate::ScriptError;
pub use crate::script::parse;

/// The maximum number of errors that are listed: the first, and twenty more.
const LISTED_MAX: usize = 21;
/// The number of errors after which no further lines are read, because suggesting names takes time.
const ERRORS_MAX: usize = 100;

/// A part of one line. Lines and columns begin with 1, and columns count characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// The line.
    pub line: u32,
    /// The first column.
    pub column: u32,
    /// The column after the last. It equals the first where something is missing.
    pub end_column: u32,
}

/// One error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The token at which it was found.
    pub span: Span,
    /// What is wrong, and how to correct it.
    pub message: Message,
}

/// The errors of a text in their order; at least one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostics {
    listed: Vec<Diagnostic>,
    omitted: Option<Omitted>,
}

/// The errors beyond those that are listed. It is displayed as `and 3 more`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Omitted {
    count: usize,
    is_lower_bound: bool,
}

impl Diagnostic {
    /// An error of the whole text.
    pub(crate) fn at_start(message: impl Into<Message>) -> Diagnostic {
        Diagnostic { span: Span { line: 1, column: 1, end_column: 1 }, message: message.into() }
    }
}

impl Diagnostics {
    /// The first errors.
    pub fn listed(&self) -> &[Diagnostic] {
        &self.listed
    }

    /// The others, if there are too many to list.
    pub fn omitted(&self) -> Option<Omitted> {
        self.omitted
    }

    /// The first error, with a line in its message for each other one.
    pub fn to_script_error(&self) -> ScriptError {
        let first = &self.listed[0];
        let mut lines = vec![first.message.to_string()];
        lines.extend(self.listed[1..].iter().map(Diagnostic::to_string));
        lines.extend(self.omitted.map(|omitted| omitted.to_string()));
        ScriptError { line: first.span.line, column: first.span.column, message: lines.join("\n") }
    }
}

impl From<Diagnostic> for Diagnostics {
    fn from(only: Diagnostic) -> Diagnostics {
        Diagnostics { listed: vec![only], omitted: None }
    }
}

impl fmt::Display for Diagnostic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Span { line, column, .. } = self.span;
        ScriptError { line, column, message: self.message.to_string() }.fmt(f)
    }
}

impl fmt::Display for Diagnostics {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_script_error().fmt(f)
    }
}

impl fmt::Display for Omitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bound = if self.is_lower_bound { "at least " } else { "" };
        write!(f, "and {bound}{} more", self.count)
    }
}

impl std::error::Error for Diagnostics {}

/// Collects errors while the parser continues.
#[derive(Default)]
pub(crate) struct Errors {
    found: Vec<Diagnostic>,
    is_stopped: bool,
    has_skipped: bool,
}

impl Errors {
    pub fn push(&mut self, error: Diagnostic) {
        self.found.push(error);
    }

    /// What was read. An error is recorded.
    pub fn report<T>(&mut self, result: Result<T, Diagnostic>) -> Option<T> {
        result.map_err(|error| self.push(error)).ok()
    }

    pub fn count(&self) -> usize {
        self.found.len()
    }

    /// Ends parsing, because every further line would exceed the same limit.
    pub fn stop(&mut self) {
        self.is_stopped = true;
    }

    /// Whether the next piece of the text is to be skipped. The number of errors is then only a lower bound.
    pub fn gives_up(&mut self) -> bool {
        self.has_skipped = self.is_stopped || self.count() >= ERRORS_MAX;
        self.has_skipped
    }

    /// Fails if there was any error.
    pub fn finish(self) -> Result<(), Diagnostics> {
        let mut listed = self.found;
        if listed.is_empty() {
            return Ok(());
        }
        by_key(&mut listed, |error| {
            u64::from(error.span.line) << 32 | u64::from(error.span.column)
        });

        let count = listed.len().saturating_sub(LISTED_MAX);
        listed.truncate(LISTED_MAX);
        let omitted = (count > 0).then_some(Omitted { count, is_lower_bound: self.has_skipped });
        Err(Diagnostics { listed, omitted })
    }
}
