//! Validates text from users, and creates error messages for unknown words.

use super::tokens::{SyntaxError, Token};
use kernel::ids::Names;
use pattern::diagnostic::Message;
pub use pattern::diagnostic::{nearest, quoted};

/// Whether a character is not allowed in any text: names, titles, notes, inputs and comments. These
/// are control characters, what XML cannot hold, and what is invisible or reorders other text.
pub fn refused(c: char) -> bool {
    let breaks = c.is_control() && !matches!(c, '\t' | '\n' | '\r');
    let no_character = u32::from(c) & 0xfffe == 0xfffe || matches!(c, '\u{fdd0}'..='\u{fdef}');
    // Unicode's Default_Ignorable_Code_Point, line separators, annotations, and the empty Braille.
    let invisible = matches!(c,
        '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}'..='\u{1160}' | '\u{17b4}'..='\u{17b5}'
        | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}'
        | '\u{2060}'..='\u{206f}' | '\u{2800}' | '\u{3164}' | '\u{feff}' | '\u{ffa0}'
        | '\u{fff0}'..='\u{fffb}' | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}'
        | '\u{e0000}'..='\u{e0fff}');
    breaks || no_character || invisible && !joins(c)
}

/// Whether a character is invisible, but needed to spell words or emoji: it joins or separates its neighbours, or selects
/// their form.
pub fn joins(c: char) -> bool {
    // Tags spell the flags of England, Scotland and Wales. With all of them, a note could hide a whole text.
    let tag = u32::from(c).checked_sub(0xe0000).and_then(char::from_u32);
    tag.is_some_and(|letter| "gbengsctwls\x7f".contains(letter))
        || matches!(c,
            '\u{34f}' | '\u{180b}'..='\u{180f}' | '\u{200c}' | '\u{200d}' | '\u{fe00}'..='\u{fe0f}'
            | '\u{e0100}'..='\u{e01ef}')
}

/// What is visible of an allowed text. Names that look alike are the same.
pub fn visible(text: &str) -> impl Iterator<Item = char> {
    text.chars().filter(|c| !joins(*c))
}

/// A line with text from outside, such as a file's name, with a sign in place of what is not allowed.
pub fn shown(text: &str) -> String {
    text.chars().map(|c| if c.is_control() || refused(c) { '\u{fffd}' } else { c }).collect()
}

/// Normalises a text: its words are separated by single spaces. The error says what is wrong with
/// it.
pub fn plain(text: &str, limit: usize) -> Result<String, String> {
    if let Some(c) = text.chars().find(|c| refused(*c)) {
        return Err(format!("The invisible character U+{:04X} is not allowed", u32::from(c)));
    }
    let mut plain = String::new();
    for word in text.split_whitespace() {
        if !plain.is_empty() {
            plain.push(' ');
        }
        plain.push_str(word);
    }
    if visible(&plain).all(|c| c == ' ') {
        plain.clear();
    }
    let length = plain.chars().count();
    if length > limit {
        return Err(format!("This text has {length} characters; the limit is {limit}"));
    }
    Ok(plain)
}

/// The error for an unknown word: it suggests the most similar known word, or lists all.
pub fn unknown<'k>(
    word: Token,
    what: &str,
    known: impl IntoIterator<Item = &'k str>,
) -> SyntaxError {
    word.mistake(unknown_name_error(what, word.text, known))
}

/// The same as a complete sentence, for words outside of scenarios.
pub fn unknown_name_error<'k>(
    what: &str,
    text: &str,
    known: impl IntoIterator<Item = &'k str>,
) -> String {
    Message::unknown(what, text, known).to_string()
}

/// The maximum number of ranges of nodes that an error lists.
const RANGES_SHOWN: usize = 8;

/// The error for an unknown node. It lists the nodes, `n0 to n4 and c0`, or suggests one if there are too many.
pub(super) fn unknown_node(word: Token, names: &Names) -> SyntaxError {
    let rows: Vec<_> = names.0.chunk_by(|a, b| follows(a, b)).collect();
    let mut shown = Vec::new();
    for row in rows.iter().take(RANGES_SHOWN) {
        shown.push(match row {
            [first, .., last] => format!("{first} to {last}"),
            _ => row[0].to_string(),
        });
    }
    if rows.len() > RANGES_SHOWN {
        if let Some(error) = misspelled_node(word, names.0.iter().map(|name| &**name)) {
            return error;
        }
        let others: usize = rows[RANGES_SHOWN..].iter().map(|row| row.len()).sum();
        shown.push(format!("{others} more"));
    }
    word.mistake(format!("There is no node {}; there are {}", word.quoted(), shown.join(" and ")))
}

/// The error for an unknown node, if one of these names is similar.
pub(super) fn misspelled_node<'k>(
    word: Token,
    known: impl Iterator<Item = &'k str>,
) -> Option<SyntaxError> {
    let meant = nearest(word.text, &known.collect::<Vec<_>>())?;
    Some(word.mistake(format!("There is no node {}; did you mean “{meant}”?", word.quoted())))
}

/// Whether a name is another one with the next number, as `n10` follows `n9`.
pub(super) fn follows(name: &str, next: &str) -> bool {
    let letters = letters(name);
    let number = |name: &str| name.strip_prefix(letters)?.parse::<u32>().ok().map(u64::from);
    number(name).is_some_and(|first| number(next) == Some(first + 1))
}

/// A name without the number at its end.
pub(super) fn letters(name: &str) -> &str {
    name.trim_end_matches(|c: char| c.is_ascii_digit())
}
