//! Splits a line into words with their positions, so that errors can point at them.

use std::str::FromStr;

use super::spelling;

/// An error in a line: a sentence and its position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// The position in bytes from the start of the line.
    pub at: usize,
    /// The sentence, without a full stop.
    pub message: String,
}

/// A line that is read word by word.
#[derive(Clone, Debug)]
pub struct Tokens<'a> {
    line: &'a str,
    at: usize,
}

/// A word with its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<'a> {
    /// The word without spaces around it.
    pub text: &'a str,
    /// Its position in bytes from the start of the line.
    pub at: usize,
}

/// The maximum length of a word. The name of a message has two names of nodes.
const WORD_CHARS: usize = 160;

impl<'a> Tokens<'a> {
    /// Starts at the beginning of a line.
    pub fn of(line: &'a str) -> Tokens<'a> {
        Tokens { line, at: 0 }
    }

    /// Whether only spaces are left.
    pub fn is_empty(&self) -> bool {
        self.line[self.at..].trim_start().is_empty()
    }

    /// The next word; if there is none, the error says that `wanted` was expected.
    pub fn word(&mut self, wanted: &str) -> Result<Token<'a>, SyntaxError> {
        self.skip_space();
        if self.is_empty() {
            return Err(self.mistake(format!("Expected {wanted} here")));
        }
        let rest = &self.line[self.at..];
        let length = rest.find(char::is_whitespace).unwrap_or(rest.len());
        let word = Token { text: &rest[..length], at: self.at };
        if word.text.chars().nth(WORD_CHARS).is_some() {
            return Err(word.mistake(format!("{} is too long for a word", word.quoted())));
        }
        self.at += length;
        Ok(word)
    }

    /// The rest of the line as normalised text, with its position.
    pub fn text(&mut self, wanted: &str, limit: usize) -> Result<(usize, String), SyntaxError> {
        self.skip_space();
        let at = self.at;
        let text = spelling::plain(&self.line[at..], limit).map_err(|it| self.mistake(it))?;
        if text.is_empty() {
            return Err(self.mistake(format!("Expected {wanted} here")));
        }
        self.at = self.line.len();
        Ok((at, text))
    }

    /// Returns an error if there are more words.
    pub fn end(&mut self) -> Result<(), SyntaxError> {
        if self.is_empty() {
            return Ok(());
        }
        let word = self.word("the end of the line")?;
        Err(word.mistake(format!("Expected the end of the line, not {}", word.quoted())))
    }

    /// An error at the current position.
    pub fn mistake(&self, message: impl Into<String>) -> SyntaxError {
        SyntaxError { at: self.at, message: message.into() }
    }

    fn skip_space(&mut self) {
        let rest = &self.line[self.at..];
        self.at += rest.len() - rest.trim_start().len();
    }
}

impl<'a> Token<'a> {
    /// The parts before and after the first `mark`.
    pub fn split(self, mark: char) -> Option<(Token<'a>, Token<'a>)> {
        let (before, after) = self.text.split_once(mark)?;
        let offset = self.at + before.len() + mark.len_utf8();
        Some((Token { text: before, at: self.at }, Token { text: after, at: offset }))
    }

    /// The parts before and after each `mark`.
    pub fn splits(self, mark: char) -> impl Iterator<Item = (Token<'a>, Token<'a>)> {
        self.text.match_indices(mark).map(move |(at, mark)| {
            let after = at + mark.len();
            let part = |text, at| Token { text, at: self.at + at };
            (part(&self.text[..at], 0), part(&self.text[after..], after))
        })
    }

    /// Parses the word as a value.
    pub fn parse<T: FromStr<Err = String>>(self) -> Result<T, SyntaxError> {
        self.text.parse().map_err(|message: String| self.mistake(message))
    }

    /// The word in quotation marks, shortened if it is long.
    pub fn quoted(self) -> String {
        spelling::quoted(self.text)
    }

    /// An error at this word.
    pub fn mistake(self, message: impl Into<String>) -> SyntaxError {
        SyntaxError { at: self.at, message: message.into() }
    }
}
