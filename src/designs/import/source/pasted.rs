//! Undoes what wikis, chats and word processors do to code: they replace its spaces and its quotation marks.
//!
//! YAML takes both for ordinary letters, so it would read such a file without an error, and get it wrong.

use std::borrow::Cow;

/// Whether a character looks like a space.
fn is_space(c: char) -> bool {
    matches!(c, '\u{a0}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}')
}

/// Whether a character is a soft hyphen, a zero-width space, a word joiner or a byte-order mark.
fn is_invisible(c: char) -> bool {
    matches!(c, '\u{ad}' | '\u{200b}' | '\u{2060}' | '\u{feff}')
}

/// The straight quotation mark that a curly one stands for.
fn straight(c: char) -> Option<char> {
    match c {
        '“' | '”' | '„' => Some('"'),
        '‘' | '’' | '‚' => Some('\''),
        _ => None,
    }
}

/// A text as it was typed.
pub fn restored(text: Cow<'_, str>) -> Cow<'_, str> {
    let is_changed = |c: char| is_space(c) || is_invisible(c) || straight(c).is_some();
    if text.is_ascii() || !text.contains(is_changed) {
        return text;
    }
    let visible = text.chars().filter(|c| !is_invisible(*c));
    let spaced: String = visible.map(|c| if is_space(c) { ' ' } else { c }).collect();

    let mut marks = delimiters(&spaced).into_iter().peekable();
    let restore =
        |(index, c): (usize, char)| marks.next_if_eq(&index).and(straight(c)).unwrap_or(c);
    String::from_iter(spaced.char_indices().map(restore)).into()
}

/// A string whose end has not been found yet.
#[derive(Clone, Copy)]
struct Open {
    start: usize,
    /// The straight form of its quotation mark.
    mark: char,
    is_curly: bool,
}

/// The positions of the quotation marks around whole keys and values that begin with a curly one. Those in prose, and
/// within straight quotation marks, are content.
fn delimiters(text: &str) -> Vec<usize> {
    let mut found = Vec::new();
    let mut open: Option<Open> = None;
    let mut previous = '\n';
    let mut is_escaped = false;
    for (index, c) in text.char_indices() {
        let mark = straight(c).unwrap_or(c);
        let after = &text[index + c.len_utf8()..];
        open = match open {
            _ if is_escaped => open,
            None if matches!(mark, '"' | '\'') && "\n[{(,:=|-".contains(previous) => {
                Some(Open { start: index, mark, is_curly: mark != c })
            }
            // A string in straight marks can have several lines. An empty line limits the effect of a stray mark.
            Some(string) if c == '\n' && (string.is_curly || previous == '\n') => None,
            Some(string) if string.is_curly && mark == string.mark && ends_value(after) => {
                found.extend([string.start, index]);
                None
            }
            Some(string) if c == string.mark => None,
            _ => open,
        };
        is_escaped = !is_escaped && c == '\\' && open.is_some_and(|string| string.mark == '"');
        if c != ' ' && c != '\t' {
            previous = c;
        }
    }
    found
}

fn ends_value(after: &str) -> bool {
    let rest = after.trim_start_matches([' ', '\t']);
    rest.is_empty()
        || rest.starts_with(['\n', ',', ':', ']', '}', ')', '|', '#'])
        || rest.starts_with("--")
}
