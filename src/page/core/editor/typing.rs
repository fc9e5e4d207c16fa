//! What keys do to a text, apart from typing themselves. Positions are in bytes, and on the boundaries of characters.

use pattern::assist::{Completion, Diagnostic};
use pattern::language::Language;
use std::ops::Range;

/// One level of indentation.
const INDENT: &str = "  ";

/// A change of the text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replacement {
    /// What is replaced.
    pub range: Range<usize>,
    /// What it is replaced by.
    pub text: String,
    /// What is selected afterwards, in the changed text.
    pub selection: Range<usize>,
}

impl Replacement {
    /// A change after which the cursor follows the new text.
    fn new(range: Range<usize>, text: String) -> Replacement {
        let end = range.start + text.len();
        Replacement { range, text, selection: end..end }
    }
}

/// The start of the line that has a position.
pub fn line_start(text: &str, at: usize) -> usize {
    text[..at].rfind('\n').map_or(0, |it| it + 1)
}

/// The position of a count of UTF-16 code units, which is how browsers count.
pub fn position(text: &str, mut units: usize) -> usize {
    let is_beyond =
        |(_, c): &(usize, char)| units.checked_sub(c.len_utf16()).map(|it| units = it).is_none();
    text.char_indices().find(is_beyond).map_or(text.len(), |it| it.0)
}

/// Where typing goes on if the user has not said where: at the end of the last indented line.
pub fn first_cursor(text: &str) -> usize {
    let start = text.rfind("\n ").map_or(text.len(), |it| it + 1);
    text[start..].find('\n').map_or(text.len(), |it| start + it)
}

/// Enter: begins a line, with its indentation. A line that has nothing else loses its own.
pub fn new_line(language: &dyn Language, text: &str, selection: Range<usize>) -> Replacement {
    let (before, after) = (&text[..selection.start], text[selection.end..].trim_start_matches(' '));
    let indentation = language.indentation(&format!("{before}{after}"), before.len());
    let range = before.trim_end_matches(' ').len()..text.len() - after.len();
    Replacement::new(range, format!("\n{indentation}"))
}

/// A space after the first word of a line: indents the line as that word requires, if it is not.
pub fn reindent(language: &dyn Language, text: &str, at: usize) -> Option<Replacement> {
    let start = line_start(text, at);
    let word = text[start..at].trim_start();
    let token = language.tokens(word).pop()?;
    let indentation = language.indentation(text, at - word.len());
    let is_keyword = token.class == "keyword" && token.range == (0..word.len());
    (is_keyword && indentation != text[start..at - word.len()])
        .then(|| Replacement::new(start..at, indentation + word))
}

/// Whether there is only indentation before a position.
pub fn is_in_indentation(text: &str, at: usize) -> bool {
    text[line_start(text, at)..at].trim().is_empty()
}

/// Indents the selected lines by one level, or by one less.
pub fn shift(text: &str, selection: Range<usize>, deeper: bool) -> Replacement {
    change_lines(text, selection, &|line| match deeper {
        true => format!("{INDENT}{line}"),
        false => {
            [INDENT, " ", "\t"].iter().find_map(|it| line.strip_prefix(it)).unwrap_or(line).into()
        }
    })
}

/// Makes comments of the selected lines, or code if they are all comments.
pub fn toggle_comments(text: &str, selection: Range<usize>) -> Replacement {
    let mut lines = text[lines_of(text, &selection)].lines().map(str::trim_start);
    let are_comments = lines.all(|it| it.is_empty() || it.starts_with('#'));
    change_lines(text, selection, &|line| {
        let (indentation, code) = line.split_at(line.len() - line.trim_start().len());
        match code.strip_prefix("# ").or(code.strip_prefix('#')) {
            Some(code) if are_comments => format!("{indentation}{code}"),
            _ if code.is_empty() => line.into(),
            _ => format!("{indentation}# {code}"),
        }
    })
}

/// The whole lines of a selection. One that ends at the start of a line does not include it.
fn lines_of(text: &str, selection: &Range<usize>) -> Range<usize> {
    let last = selection.end - usize::from(text[selection.clone()].ends_with('\n'));
    line_start(text, selection.start)..text[last..].find('\n').map_or(text.len(), |it| last + it)
}

/// Changes the beginning of each selected line. A cursor stays with its character.
fn change_lines(
    text: &str,
    selection: Range<usize>,
    change: &dyn Fn(&str) -> String,
) -> Replacement {
    let range = lines_of(text, &selection);
    let text = text[range.clone()].split('\n').map(change).collect::<Vec<_>>().join("\n");
    let mut after = range.start..range.start + text.len();
    if selection.is_empty() {
        let cursor = after.end.saturating_sub(range.end - selection.end).max(range.start);
        after = cursor..cursor;
    }
    Replacement { range, text, selection: after }
}

/// Moves diagnostics along with their words when a text changes, and removes those of the changed lines.
pub fn follow(diagnostics: &mut Vec<Diagnostic>, old: &str, new: &str) {
    let same = |(a, b): &(&str, &str)| a == b;
    let length = |(line, _): (&str, &str)| line.len() + 1;
    let before: usize = old.split('\n').zip(new.split('\n')).take_while(same).map(length).sum();
    let after: usize = old.rsplit('\n').zip(new.rsplit('\n')).take_while(same).map(length).sum();
    diagnostics.retain_mut(|it| {
        let is_after = it.range.start >= before && old.len() - it.range.start < after;
        if is_after {
            it.range = it.range.start + new.len() - old.len()..it.range.end + new.len() - old.len();
        }
        is_after || it.range.end < before
    });
}

/// Whether Enter takes a completion that the user has not chosen: only if it finishes the word that is typed.
pub fn finishes_word(completion: &Completion, text: &str, at: usize) -> bool {
    let typed = text.get(completion.range.start..at).unwrap_or_default().trim_start();
    !typed.is_empty() && completion.label.len() > typed.len() && completion.label.starts_with(typed)
}

/// Whether the completions are listed after a character was typed before a position.
pub fn invites_completion(language: &dyn Language, text: &str, at: usize) -> bool {
    let line = &text[line_start(text, at)..at];
    match line.chars().next_back() {
        Some(' ') => language
            .tokens(line)
            .pop()
            .is_some_and(|it| it.class == "keyword" && it.range.end + 1 == line.len()),
        Some(c) => c.is_alphanumeric() || ".-_=".contains(c),
        None => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn browsers_count_in_utf_16() {
        assert_eq!([0, 1, 2, 3, 4, 9].map(|it| position("é𝛌a", it)), [0, 2, 2, 6, 7, 7]);
    }

    #[test]
    fn lines_are_shifted_and_made_comments() {
        let text = "a\n  b\nc";
        assert_eq!(
            shift(text, 0..6, true),
            Replacement { range: 0..5, text: "  a\n    b".into(), selection: 0..9 }
        );
        assert_eq!(
            shift(text, 3..3, false),
            Replacement { range: 2..5, text: "b".into(), selection: 2..2 }
        );
        let commented = toggle_comments(text, 0..7).text;
        assert_eq!(commented, "# a\n  # b\n# c");
        assert_eq!(toggle_comments(&commented, 0..13).text, text);
    }

    #[test]
    fn diagnostics_move_with_their_lines() {
        let at = |range| Diagnostic { range, message: String::new(), is_error: true };
        let mut all = vec![at(0..1), at(2..3), at(4..5), at(5..5)];
        follow(&mut all, "a\nb\nc", "a\nbé\n\nc");
        assert_eq!(all, [at(0..1), at(7..8), at(8..8)]);
        follow(&mut all, "a\nbé\n\nc", "c");
        assert_eq!(all, [at(0..1), at(1..1)]);
    }
}
