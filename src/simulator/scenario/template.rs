//! Templates: scenario texts with variables in place of values, so that one text describes many
//! runs:
//!
//! ```text
//! load users open $load
//! at 4s pause server
//! at 4s+$pause resume server
//! ```
//!
//! A name has letters, digits and underscores, and begins with a letter. After a time and a plus sign, a
//! value is added to the time, because scenarios say when a fault ends, and not how long it lasts.

use kernel::time::{Duration, Time};

/// The names in a text, each as often as it appears.
pub fn names(text: &str) -> Vec<&str> {
    let (mut names, mut rest) = (Vec::new(), text);
    while let Some((_, name, after)) = split(rest) {
        names.push(name);
        rest = after;
    }
    names
}

/// The text with values in place of these names. Other names stay.
pub fn fill(text: &str, values: &[(&str, &str)]) -> String {
    let (mut filled, mut rest) = (String::new(), text);
    while let Some((before, name, after)) = split(rest) {
        filled += before;
        match values.iter().find(|(known, _)| *known == name) {
            Some((_, value)) => add(&mut filled, value),
            None => filled = filled + "$" + name,
        }
        rest = after;
    }
    filled + rest
}

/// The text before the first name, the name, and the text after it.
fn split(text: &str) -> Option<(&str, &str, &str)> {
    text.match_indices('$').find_map(|(at, _)| {
        let rest = &text[at + 1..];
        let ends = |c: char| !c.is_ascii_alphanumeric() && c != '_';
        let (name, after) = rest.split_at(rest.find(ends).unwrap_or(rest.len()));
        name.starts_with(|c: char| c.is_ascii_alphabetic()).then_some((&text[..at], name, after))
    })
}

/// Appends a value, or adds it to the time before it.
fn add(text: &mut String, value: &str) {
    let word = text.rfind([' ', '\t', '\n']).map_or(0, |at| at + 1);
    let sum = text[word..].strip_suffix('+').and_then(|start| {
        let (start, span): (Time, Duration) = (start.parse().ok()?, value.parse().ok()?);
        Some(start + span)
    });
    match sum {
        Some(sum) => {
            text.truncate(word);
            *text += &sum.to_string();
        }
        None => *text += value,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_replaced_and_spans_are_added_to_times() {
        let text =
            "title For $5\nload users open $load\nat 4s+$pause+$pause clock n0 offset=+$pause";
        assert_eq!(names(text), ["load", "pause", "pause", "pause"]);
        let filled = fill(text, &[("load", "20/s"), ("pause", "500ms")]);
        let wanted = "title For $5\nload users open 20/s\nat 5s clock n0 offset=+500ms";
        assert_eq!(filled, wanted);
        assert_eq!(fill("at $end heal, é $", &[("load", "1s")]), "at $end heal, é $");
    }
}
