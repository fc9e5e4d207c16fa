//! Breaks the name of a card into lines. It is never cut.

use crate::drawing::Font;

/// The distance between two lines.
pub(super) const LEADING: f64 = 14.0;

/// The words of a name, each with the separator after it: `order-`, `Payment`, `Service`.
pub(crate) fn words(name: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    for (before, (index, letter)) in name.chars().zip(name.char_indices().skip(1)) {
        if "-_ ./".contains(before) || before.is_lowercase() && letter.is_uppercase() {
            words.push(&name[start..index]);
            start = index;
        }
    }
    words.push(&name[start..]);
    words
}

/// The lines of a name in a width. A word is broken only if it is wider than that.
pub(crate) fn lines(name: &str, font: Font, room: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut add = |piece: &str| match lines.last_mut() {
        Some(line) if font.width(line) + font.width(piece) <= room => line.push_str(piece),
        _ => lines.push(piece.into()),
    };
    for word in words(name) {
        if font.width(word) <= room {
            add(word);
        } else {
            word.split_inclusive(|_| true).for_each(&mut add);
        }
    }
    lines
}
