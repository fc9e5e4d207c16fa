//! A cursor in one line, which reads words and symbols. A copy of it looks ahead.

use pattern::diagnostic::{Located, Message};
use run::syntax::quoted;

use super::lines::closing_marks;
use super::tree::{Comparison, Name, Position};
use crate::limits;

/// What was read, or why it could not be.
pub type Read<T> = Result<T, Located>;

/// The spellings of an edge's arrow.
pub const ARROWS: [&str; 4] = ["->", "-->", "→", ">"];

/// The spellings of comparisons. None begins with an earlier one.
const COMPARISONS: [(&str, Comparison); 11] = [
    ("<=", Comparison::AtMost),
    ("≤", Comparison::AtMost),
    (">=", Comparison::AtLeast),
    ("≥", Comparison::AtLeast),
    ("!=", Comparison::Unequal),
    ("<>", Comparison::Unequal),
    ("≠", Comparison::Unequal),
    ("==", Comparison::Equal),
    ("=", Comparison::Equal),
    ("<", Comparison::Less),
    (">", Comparison::Greater),
];

/// Whether a text is a name. The error says what a name is.
pub fn check_name(text: &str) -> Result<(), Message> {
    let valid = text.len() <= limits::NAME
        && text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '-' || c == '_')
        && !text.ends_with('-');
    valid.ok_or_else(|| {
        let most = limits::NAME;
        Message::with_advice(
            format!("{} is not a name", quoted(text)),
            format!(
                "write up to {most} ASCII letters, digits, “_” and inner “-”, with a letter first"
            ),
        )
    })
}

/// A key or a choice as tables have it: in lower case, with hyphens for underscores.
pub fn canonical(word: &str) -> String {
    word.to_ascii_lowercase().replace('_', "-")
}

/// A position in a line. It never stands on white space.
#[derive(Clone, Copy, Debug)]
pub struct Cursor<'a> {
    text: &'a str,
    at: usize,
    /// The position of the text.
    origin: Position,
}

impl<'a> Cursor<'a> {
    /// Starts at the first word of a text that has this position.
    pub fn new(text: &'a str, origin: Position) -> Cursor<'a> {
        let mut cursor = Cursor { text: text.trim_end(), at: 0, origin };
        cursor.advance(0);
        cursor
    }

    pub fn position(&self) -> Position {
        Position { at: self.origin.at + self.at, ..self.origin }
    }

    pub fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    pub fn is_empty(&self) -> bool {
        self.at == self.text.len()
    }

    /// Whether one of these characters is next.
    pub fn is_at(&self, marks: &[char]) -> bool {
        self.rest().starts_with(marks)
    }

    /// Whether more follows what was read, without white space.
    pub fn touches(&self) -> bool {
        !self.is_empty() && !self.text[..self.at].ends_with(char::is_whitespace)
    }

    /// Takes so many bytes.
    pub fn advance(&mut self, bytes: usize) -> &'a str {
        let (taken, rest) = self.rest().split_at(bytes);
        self.at = self.text.len() - rest.trim_start().len();
        taken
    }

    /// Takes characters while they pass a test.
    pub fn take(&mut self, test: impl Fn(char) -> bool) -> &'a str {
        self.advance(self.rest().find(|c| !test(c)).unwrap_or(self.rest().len()))
    }

    /// Takes a symbol if it is next.
    pub fn eat(&mut self, symbol: &str) -> bool {
        let found = self.rest().starts_with(symbol);
        if found {
            self.advance(symbol.len());
        }
        found
    }

    /// Takes the first of these symbols that is next.
    pub fn eat_any(&mut self, symbols: &[&str]) -> bool {
        symbols.iter().any(|symbol| self.eat(symbol))
    }

    /// Takes a quotation mark if one is next, and returns those that can close it.
    pub fn opening_mark(&mut self) -> Option<&'static [char]> {
        let mark = self.rest().chars().next()?;
        let closing = closing_marks(mark)?;
        self.advance(mark.len_utf8());
        Some(closing)
    }

    /// Reads something, and stays where it is if there is nothing.
    pub fn attempt<T>(&mut self, read: impl FnOnce(&mut Self) -> Option<T>) -> Option<T> {
        let mut ahead = *self;
        let found = read(&mut ahead)?;
        *self = ahead;
        Some(found)
    }

    /// Looks ahead without moving.
    pub fn peek<T>(mut self, read: impl FnOnce(&mut Self) -> T) -> T {
        read(&mut self)
    }

    /// Takes letters, digits, underscores and hyphens, up to an arrow. It can be empty.
    pub fn word(&mut self) -> &'a str {
        let rest = self.rest();
        let ends = |(at, c): &(usize, char)| match c {
            '-' => ARROWS.iter().any(|arrow| rest[*at..].starts_with(arrow)),
            _ => !c.is_alphanumeric() && *c != '_',
        };
        self.advance(rest.char_indices().find(ends).map_or(rest.len(), |it| it.0))
    }

    /// Whether the word that was read goes on like `pay.charge`.
    pub fn is_at_dot(&self) -> bool {
        let after = self.rest().strip_prefix('.');
        self.touches() && after.is_some_and(|it| it.starts_with(char::is_alphabetic))
    }

    /// Whether `=` is next, and no comparison or arrow that begins with it.
    pub fn is_at_equals(&self) -> bool {
        self.rest().strip_prefix('=').is_some_and(|it| !it.starts_with(['=', '>']))
    }

    /// Takes the next word if it is one of these, and not the first half of a call.
    pub fn keyword_of(&mut self, words: &[&str]) -> Option<&'a str> {
        self.attempt(|it| Some(it.word()).filter(|word| words.contains(word) && !it.is_at_dot()))
    }

    /// Takes this word if it is next, and not the first half of a call.
    pub fn keyword(&mut self, word: &str) -> bool {
        self.keyword_of(&[word]).is_some()
    }

    /// Reads a name. `what` says what is expected if there is none.
    pub fn name(&mut self, what: &str) -> Read<Name> {
        let start = *self;
        match self.word() {
            "" => Err(start.expected(what)),
            text => match check_name(text) {
                Ok(()) => Ok(Name { text: text.into(), position: start.position() }),
                Err(message) => Err(start.error(message)),
            },
        }
    }

    /// Reads two names with a dot between them.
    pub fn dotted(&mut self, what: &str) -> Read<(Name, Name)> {
        let start = *self;
        let first = self.name(what)?;
        if !(self.touches() && self.eat(".") && self.touches()) {
            return Err(start.expected(what));
        }
        Ok((first, self.name(what)?))
    }

    /// Reads one of these words, and returns its index.
    pub fn choice(&mut self, what: &str, words: &[&str]) -> Read<usize> {
        let start = *self;
        let word = self.word();
        let key = canonical(word);
        words.iter().position(|it| *it == key).ok_or_else(|| match word {
            "" => start.expected(&format!("one of {}", words.join(", "))),
            _ => start.error(Message::unknown(what, word, words.iter().copied())),
        })
    }

    /// Takes a comparison if one is next.
    pub fn comparison(&mut self) -> Option<Comparison> {
        if self.rest().starts_with("=>") {
            return None;
        }
        COMPARISONS.iter().find(|it| self.eat(it.0)).map(|it| it.1)
    }

    /// Takes a symbol that has to be next.
    pub fn expect(&mut self, symbol: &str) -> Read<()> {
        self.eat(symbol).ok_or_else(|| self.expected(&quoted(symbol)))
    }

    /// Checks that nothing but semicolons is left.
    pub fn end(&mut self) -> Read<()> {
        while self.eat(";") {}
        self.is_empty().ok_or_else(|| self.expected("the end of the line"))
    }

    pub fn error(&self, message: impl Into<Message>) -> Located {
        self.position().locate(message)
    }

    /// The error that something else stands here.
    pub fn expected(&self, what: &str) -> Located {
        let chars = self.rest().chars().take(64);
        let found: String = chars.take_while(|c| !c.is_whitespace() && *c != ';').collect();
        self.error(match found.trim_end_matches([',', ':']) {
            "" => format!("Expected {what} here"),
            found => format!("Expected {what}, not {}", quoted(found)),
        })
    }
}
