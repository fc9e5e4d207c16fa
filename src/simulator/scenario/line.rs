//! The lines of a text: their words, their comments, and errors in them.

use std::borrow::Cow;

use super::diagnostics::{Diagnostic, Span};
use super::limits;
use pattern::diagnostic::{Message, token_at};
use run::syntax;
use run::syntax::{SyntaxError, Token, Tokens};

/// The units of times.
const UNITS: [&str; 5] = ["us", "ms", "s", "min", "h"];

/// A line that is not empty, with its number.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Statement<'a> {
    /// The line number, beginning with 1.
    pub line: u32,
    /// The line.
    pub text: Cow<'a, str>,
}

/// An error in a line. Unlike a [`SyntaxError`], it can have a hint.
pub struct Mistake {
    at: usize,
    message: Message,
}

impl Mistake {
    /// The error for a word that is none of the known ones.
    pub fn unknown<'k>(word: Token, what: &str, known: impl IntoIterator<Item = &'k str>) -> Self {
        Mistake { at: word.at, message: Message::unknown(what, word.text, known) }
    }
}

impl From<SyntaxError> for Mistake {
    fn from(error: SyntaxError) -> Self {
        Mistake { at: error.at, message: error.message.into() }
    }
}

/// The lines of a text, which end with LF, CR LF, or all with a bare CR. In a text with line feeds, a
/// stray CR is white space.
pub fn lines(text: &str) -> impl Iterator<Item = &str> {
    let bare = !text.trim_end().contains('\n');
    text.lines().flat_map(move |line| line.split(move |c: char| bare && c == '\r'))
}

/// The lines of a text that are not empty, with comments. The error says why the text is not allowed.
pub fn split(text: &str) -> Result<Vec<Statement<'_>>, Diagnostic> {
    if text.len() > limits::TEXT_BYTES {
        let limit = limits::TEXT_BYTES / 1024;
        return Err(Diagnostic::at_start(format!(
            "This text is longer than the {limit} kB allowed"
        )));
    }
    let mut statements = Vec::new();
    for (text, line) in lines(text).zip(1..) {
        let statement = Statement { line, text: text.into() };
        if let Some((at, c)) = text.char_indices().find(|(_, c)| syntax::refused(*c)) {
            let code = u32::from(c);
            let message = format!("The invisible character U+{code:04X} is not allowed");
            return Err(statement.error(at, message));
        }
        if !text.trim_start().is_empty() {
            statements.push(statement);
        }
    }
    Ok(statements)
}

/// The texts of lines.
pub fn texts<'a>(statements: &'a [Statement]) -> Vec<&'a str> {
    statements.iter().map(|statement| &*statement.text).collect()
}

/// A text with `100ms` for `100 ms`. The spaces move behind the unit, so all other words keep their columns.
pub fn join_units(text: &str) -> String {
    let is_number = |word: &str| {
        let last = word.rsplit(['=', '+', '-']).next().unwrap_or(word);
        let last = last.rsplit("..").next().unwrap_or(last);
        let is_decimal = last.bytes().all(|b| b.is_ascii_digit() || b == b'.');
        // The 0 of `api-0` is part of a name.
        let is_name = word.starts_with(char::is_alphabetic) && !word.contains(['=', '.']);
        !last.is_empty() && is_decimal && !is_name
    };
    let (mut joined, mut spaces, mut before) = (String::new(), 0, "");
    for word in text.split(char::is_whitespace) {
        let unit = word.split(['.', '~']).next().unwrap_or(word);
        let is_unit = UNITS.contains(&unit) && is_number(before);
        if !word.is_empty() {
            if !is_unit {
                joined.extend(std::iter::repeat_n(' ', std::mem::take(&mut spaces)));
            }
            joined.push_str(word);
            before = word;
        }
        spaces += 1;
    }
    joined + &" ".repeat(spaces - 1)
}

impl<'a> Statement<'a> {
    /// The word with this index; empty if there is none.
    pub fn word(&self, index: usize) -> &str {
        self.text.split_whitespace().nth(index).unwrap_or_default()
    }

    /// The length of its indentation in bytes.
    pub fn indentation(&self) -> usize {
        self.text.len() - self.text.trim_start().len()
    }

    /// Whether the whole line is a comment.
    pub fn is_comment(&self) -> bool {
        self.word(0).starts_with('#')
    }

    /// Whether it is a `#` alone.
    pub fn is_empty_comment(&self) -> bool {
        self.text.trim() == "#"
    }

    /// Whether it is a step such as `name = read db`, whose first word is a variable and no keyword.
    pub fn is_assignment(&self) -> bool {
        self.indentation() > 0 && self.word(1).starts_with('=')
    }

    /// Removes the comment at its end, and returns that as a line.
    pub fn take_comment(&mut self) -> Option<Statement<'a>> {
        let follows_space = |at: &usize| self.text[..*at].ends_with(char::is_whitespace);
        let at = self.text.match_indices('#').map(|(at, _)| at).find(follows_space)?;
        let comment = self.text.to_mut().split_off(at);
        Some(Statement { line: self.line, text: comment.into() })
    }

    /// Parses the words after the keyword, and checks that nothing follows.
    pub fn read<T, E: Into<Mistake>>(
        &self,
        reader: impl FnOnce(&mut Tokens) -> Result<T, E>,
    ) -> Result<T, Diagnostic> {
        let mut words = Tokens::of(&self.text);
        words.word("a statement").map_err(|mistake| self.mistaken(mistake))?;
        let value = reader(&mut words).map_err(|mistake| self.mistaken(mistake))?;
        words.end().map_err(|mistake| self.mistaken(mistake))?;
        Ok(value)
    }

    /// Converts an error in this line.
    pub fn mistaken(&self, mistake: impl Into<Mistake>) -> Diagnostic {
        let Mistake { at, message } = mistake.into();
        self.error(at, message)
    }

    /// An error at a position of this line, in bytes.
    pub fn error(&self, at: usize, message: impl Into<Message>) -> Diagnostic {
        Diagnostic { span: self.span(at), message: message.into() }
    }

    fn span(&self, at: usize) -> Span {
        let token = token_at(&self.text, at);
        let column = self.text[..token.start].chars().count() as u32 + 1;
        let end_column = column + self.text[token].chars().count() as u32;
        Span { line: self.line, column, end_column }
    }
}
