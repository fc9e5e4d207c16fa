//! Breaks a text into lines of a number of columns.

use std::borrow::Cow;

/// The number of columns of a text: CJK characters and emoji take two.
pub fn width(text: &str) -> usize {
    text.chars().map(columns_of).sum()
}

fn columns_of(c: char) -> usize {
    match u32::from(c) {
        // Combining characters take no space.
        0x300..=0x36f | 0x1f3fb..=0x1f3ff => 0,
        _ if run::syntax::joins(c) => 0,
        0x1100..=0x115f
        | 0x2600..=0x27bf
        | 0x2e80..=0xa4cf
        | 0xac00..=0xd7a3
        | 0xf900..=0xfaff
        | 0xfe30..=0xfe6f
        | 0xff00..=0xff60
        | 0x1f000..=0x1faff
        | 0x20000..=0x3fffd => 2,
        _ => 1,
    }
}

/// Breaks a text into lines with at most this many columns: between words if possible, otherwise
/// within a word, but never within a character that consists of several code points.
pub fn wrap(words: &str, columns: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in &with_units(words) {
        let room = lines.last().map_or(0, |line| columns.saturating_sub(width(line) + 1));
        if room >= width(word)
            && let Some(line) = lines.last_mut()
        {
            line.push(' ');
            line.push_str(word);
            continue;
        }
        let mut line = String::new();
        let mut joined = false;
        for c in word.chars() {
            let free = columns_of(c) == 0 || joined;
            if !free && width(&line) + columns_of(c) > columns {
                lines.push(std::mem::take(&mut line));
            }
            line.push(c);
            joined = c == '\u{200d}';
        }
        lines.push(line);
    }
    lines
}

/// The words of a text. A duration such as `7 s` is one word, so that no line begins with its unit.
fn with_units(text: &str) -> Vec<Cow<'_, str>> {
    let mut words: Vec<Cow<str>> = Vec::new();
    for word in text.split_whitespace() {
        let is_unit =
            matches!(word.trim_end_matches(['.', ',', ';', ':', ')']), "ms" | "s" | "min");
        match words.last_mut() {
            Some(number) if is_unit && number.ends_with(|c: char| c.is_ascii_digit()) => {
                *number = format!("{number} {word}").into();
            }
            _ => words.push(word.into()),
        }
    }
    words
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_are_broken_between_words_and_only_long_ones_within() {
        assert_eq!(wrap("one two three", 7), ["one two", "three"]);
        assert_eq!(
            wrap("an extraordinarily long one", 10),
            ["an", "extraordin", "arily long", "one"]
        );
        assert!(wrap("  ", 5).is_empty());
    }

    #[test]
    fn what_is_drawn_as_one_sign_is_never_broken() {
        let firefighter = "\u{1f469}\u{1f3fd}\u{200d}\u{1f692}";
        assert_eq!(width(firefighter), 4, "at least what it takes");
        let lines = wrap(&firefighter.repeat(3), 4);
        assert_eq!(lines, [firefighter, firefighter, firefighter]);
        assert_eq!(width("分散"), 4);
    }

    #[test]
    fn a_duration_stays_on_one_line() {
        assert_eq!(wrap("down for 7 s, and then up", 10), ["down for", "7 s, and", "then up"]);
    }
}
