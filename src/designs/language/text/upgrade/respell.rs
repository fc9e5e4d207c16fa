//! Rewrites the spellings of version 1 that version 2 does not have, or reads differently.
//!
//! Version 1 split steps at `;` and words at spaces, and so does this. A line without such a spelling stays as it
//! is, with its columns.

use common::backoff::Backoff;
use kernel::quantity::parse_range;

use crate::text::settings::Syntax;
use crate::text::tree::{Kind, Position};
use crate::text::{check_name, tables, values};

/// A line without its comment. `caches` are the names of the design's caches.
pub fn respell(code: &str, caches: &[&str]) -> String {
    match code.split_whitespace().next().unwrap_or_default() {
        "do" => steps(code, 1, caches),
        "on" => steps(code, 2, caches),
        // The response to a health check was a kind of message.
        "until" => each_word(code, |index, word| {
            (matches!(index, 1 | 3) && word.eq_ignore_ascii_case("well")).then(|| "answer".into())
        }),
        keyword => {
            let first = if keyword == "load" { 4 } else { 2 };
            each_word(code, |index, word| setting(keyword, word).filter(|_| index >= first))
        }
    }
}

/// A line in which some words are replaced.
fn each_word(code: &str, replace: impl Fn(usize, &str) -> Option<String>) -> String {
    let (mut line, mut rest) = (String::new(), code);
    for (index, word) in code.split_whitespace().enumerate() {
        let start = rest.len() - rest.trim_start().len();
        line += &rest[..start];
        line += replace(index, word).as_deref().unwrap_or(word);
        rest = &rest[start + word.len()..];
    }
    line
}

/// What replaces a setting of the statement with this keyword.
fn setting(keyword: &str, word: &str) -> Option<String> {
    let table = if keyword == "edge" { tables::EDGE } else { tables::of(Kind::of(keyword)?) };
    let Some((key, value)) = word.split_once('=') else {
        return (keyword == "store" && word == "outbox").then(String::new);
    };
    match values::lookup(table, key)?.syntax {
        // A flag ignored its value.
        Syntax::Flag => {
            values::parse(Syntax::Flag, value, Position::default()).is_err().then(|| key.into())
        }
        // A back-off had no upper limit.
        Syntax::Backoff => {
            let (strategy, range) = value.strip_suffix(')')?.split_once('(')?;
            let ((base, cap), most) = (parse_range(range).ok()?, Backoff::UNCAPPED);
            (cap > most).then(|| format!("{key}={strategy}({}..{most})", base.min(most)))
        }
        _ => None,
    }
}

/// A line whose steps follow so many words.
fn steps(code: &str, head: usize, caches: &[&str]) -> String {
    let after_word =
        |rest: &str| rest.trim_start().trim_start_matches(|c: char| !c.is_whitespace()).len();
    let start = (0..head).fold(0, |at, _| code.len() - after_word(&code[at..]));
    let pieces = code[start..].split(';').map(|piece| {
        let words: Vec<&str> = piece.split_whitespace().collect();
        let new = step(words.clone(), caches);
        if new == words.join(" ") { piece.into() } else { format!(" {new}") }
    });
    format!("{}{}", &code[..start], pieces.collect::<Vec<String>>().join(";"))
}

fn step(mut words: Vec<&str>, caches: &[&str]) -> String {
    // `via prices` could stand anywhere, even between `read` and its store.
    if let Some(via) = words.iter().position(|it| *it == "via")
        && let [] | [.., "&" | "undo"] = words[..via.saturating_sub(1)]
        && let ["read" | "write", "via", cache, _, ..] = words[via.saturating_sub(1)..]
        && caches.contains(&cache)
    {
        words[via..via + 3].rotate_right(1);
    }
    let is_of_cache = |word: &str, operation: &str| {
        word.split_once('.').is_some_and(|it| caches.contains(&it.0) && it.1 == operation)
    };
    let call = |word: &&str| match word.split('.').collect::<Vec<_>>()[..] {
        // A call of a consumer published its event.
        [_, broker, event] if word.split('.').all(|it| check_name(it).is_ok()) => {
            format!("{broker}.{event}")
        }
        [cache, _] if is_of_cache(word, "put") => format!("write {cache} 1"),
        _ => word.to_string(),
    };
    let text = words.iter().map(call).collect::<Vec<_>>().join(" ");
    // A miss failed the operation. Now it reads as 0.
    match words[..] {
        [first, ..] if !is_of_cache(first, "get") || words.contains(&"&") => text,
        [.., "if" | "for", _] => format!("hit = 1; hit = {text}; fail if hit = 0"),
        [_, ..] => format!("hit = {text}; fail if hit = 0"),
        [] => text,
    }
}
