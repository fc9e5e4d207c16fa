//! What the parsers of scenarios and designs say about a mistake: a message, a hint, and where it is.

use std::fmt;
use std::ops::Range;

use crate::declare::StatementError;

/// What is wrong, and what to do about it. It is displayed as one sentence without a full stop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    text: String,
    hint: Option<Hint>,
}

/// How a mistake can be corrected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Hint {
    /// The known word that a misspelled one resembles.
    DidYouMean(String),
    /// All words that are allowed here.
    OneOf(Vec<String>),
    /// An instruction or an example, such as `write mode=majority`.
    Advice(String),
}

/// A message about a position in the statements of a pattern.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Located {
    /// The index of the statement.
    pub statement: usize,
    /// The offset in its line, in bytes.
    pub at: usize,
    /// What is wrong there.
    pub message: Message,
}

impl Message {
    /// A message with an instruction or an example.
    pub fn with_advice(text: impl Into<String>, advice: impl Into<String>) -> Message {
        Message { text: text.into(), hint: Some(Hint::Advice(advice.into())) }
    }

    /// The message for an unknown word. It suggests the most similar known word, or lists all.
    pub fn unknown<'k>(
        what: &str,
        word: &str,
        known: impl IntoIterator<Item = &'k str>,
    ) -> Message {
        let known: Vec<&str> = known.into_iter().collect();
        Message::unknown_among(what, word, &known)
    }

    /// Not generic, so that it is compiled once.
    fn unknown_among(what: &str, word: &str, known: &[&str]) -> Message {
        let hint = match nearest(word, known) {
            Some(meant) => Hint::DidYouMean(meant.to_string()),
            None => Hint::OneOf(known.iter().map(|word| word.to_string()).collect()),
        };
        Message { text: format!("There is no {what} {}", quoted(word)), hint: Some(hint) }
    }

    /// The same message after a sentence that states its consequence.
    pub fn after(self, consequence: &str) -> Message {
        Message { text: format!("{consequence}. {}", self.text), hint: self.hint }
    }

    /// What is wrong, without the hint.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// How to correct it. A message that was made from a string has no separate hint.
    pub fn hint(&self) -> Option<&Hint> {
        self.hint.as_ref()
    }
}

impl From<String> for Message {
    fn from(text: String) -> Message {
        Message { text, hint: None }
    }
}

impl From<&str> for Message {
    fn from(text: &str) -> Message {
        Message::from(text.to_string())
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.hint {
            None => f.write_str(&self.text),
            Some(Hint::Advice(advice)) => write!(f, "{}: {advice}", self.text),
            Some(hint) => write!(f, "{}; {hint}", self.text),
        }
    }
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Hint::DidYouMean(word) => write!(f, "did you mean “{word}”?"),
            Hint::OneOf(words) if words.is_empty() => f.write_str("none is defined"),
            Hint::OneOf(words) => write!(f, "expected one of {}", words.join(", ")),
            Hint::Advice(advice) => f.write_str(advice),
        }
    }
}

impl Located {
    /// The error that a pattern has returned.
    pub fn from_statement_error(error: StatementError) -> Located {
        Located { statement: error.statement, at: error.at, message: Message::from(error.message) }
    }

    /// The error as a pattern returns it, with the hint in its sentence.
    pub fn to_statement_error(&self) -> StatementError {
        StatementError { statement: self.statement, at: self.at, message: self.message.to_string() }
    }
}

/// The bytes of the token at an offset of a line, up to a space or a separator. They are none where something is
/// missing.
pub fn token_at(line: &str, at: usize) -> Range<usize> {
    let rest = line.get(at..).unwrap_or_default();
    let start = line.len() - rest.len();

    let ends = |&(offset, c): &(usize, char)| c.is_whitespace() || offset > 0 && ";,:=".contains(c);
    let length = rest.char_indices().find(ends).map_or(rest.len(), |(offset, _)| offset);
    start..start + length
}

/// A text in quotation marks, shortened if it is long.
pub fn quoted(text: &str) -> String {
    const SHOWN: usize = 40;
    match text.char_indices().nth(SHOWN) {
        Some((end, _)) => format!("“{}…”", &text[..end]),
        None => format!("“{text}”"),
    }
}

/// The most similar known word, if it is similar enough; or the only one that begins with `word`,
/// or with which `word` begins.
pub fn nearest<'k>(word: &str, known: &[&'k str]) -> Option<&'k str> {
    let slips = |candidate: &&str| strsim::osa_distance(word, candidate);
    let best = known.iter().copied().min_by_key(|candidate| slips(candidate))?;
    if slips(&best) <= 1 + best.len() / 5 {
        return Some(best);
    }
    let begins = |candidate: &&str| {
        let shorter = word.len().min(candidate.len());
        shorter >= 4 && (word.starts_with(*candidate) || candidate.starts_with(word))
    };
    let mut begun = known.iter().copied().filter(begins);
    begun.next().filter(|_| begun.next().is_none())
}
