//! Finds the errors and warnings of a text, each with the words that it is about.

use std::ops::Range;

use pattern::assist::Diagnostic;

use super::outline::{Line, lines, texts, top, words};
use crate::model;

/// The errors of a text, or else its warnings, in order.
pub fn diagnostics(text: &str) -> Vec<Diagnostic> {
    let lines = lines(text);
    if lines.iter().all(|it| it.code().is_empty()) {
        let message = "A design needs a load and what it calls: begin with load users open 20/s";
        return vec![Diagnostic { range: 0..0, message: message.into(), is_error: true }];
    }
    let mut found: Vec<Diagnostic> = match model::read(&texts(&lines), &[]) {
        Ok((_, model)) => model.remarks.iter().map(|it| warning(&lines, it)).collect(),
        Err(errors) => (errors.into_iter())
            .map(|it| {
                let range = word_at(lines[it.statement.min(lines.len() - 1)], it.at);
                Diagnostic { range, message: it.message, is_error: true }
            })
            .collect(),
    };
    found.sort_by_key(|it| it.range.start);
    found
}

/// What stands at an offset of a line, up to a space or a separator.
fn word_at(line: Line, at: usize) -> Range<usize> {
    let code = line.code();
    let rest = code.get(at..).unwrap_or_default();
    let ends = |(at, c): &(usize, char)| *at > 0 && (c.is_whitespace() || ";,:=".contains(*c));
    let length = rest.char_indices().find(ends).map_or(rest.len(), |it| it.0);
    let start = line.start + code.len() - rest.len();
    start..start + length
}

/// A remark of the model has no position. It is about what it quotes first, in the line that begins so, or else
/// that shares most words with it, counting the name of its block.
fn warning(lines: &[Line], remark: &str) -> Diagnostic {
    let quoted = remark.split(['“', '”']).nth(1).unwrap_or_default();
    let subject = quoted.rsplit(' ').next().unwrap_or_default();
    let said: Vec<&str> = words(remark).into_iter().map(|it| it.1.trim_end_matches('.')).collect();
    let place = |(index, line): (usize, &Line)| {
        let words = words(line.code());
        let names = |word: &str| word == subject || word.rsplit('.').next() == Some(subject);
        let (at, word) = *words.iter().find(|it| names(it.1))?;
        let shared = words.iter().flat_map(|it| [it.1, it.1.split('.').next().unwrap_or_default()]);
        let start = line.start + at;
        let block = top(lines, index).map(|it| lines[it].word(1));
        let begins = format!("{} {}", line.word(0), line.word(1)) == quoted;
        let is_named = |it: &&str| said.iter().any(|word| word.split('.').next() == Some(it));
        let rank = (begins, block.filter(is_named).is_some(), shared.filter(is_named).count());
        Some((rank, start..start + word.len()))
    };
    let range = lines
        .iter()
        .enumerate()
        .rev()
        .filter_map(place)
        .max_by_key(|it| it.0)
        .map_or(0..0, |it| it.1);
    Diagnostic { range, message: remark.into(), is_error: false }
}
