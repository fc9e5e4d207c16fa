//! Finds the errors and warnings of a text, each with the words that it is about.

use pattern::assist::Diagnostic;
use pattern::diagnostic::{Located, token_at};

use super::outline::{lines, texts};
use crate::model;

/// The errors of a text, or else its warnings, in order.
pub fn diagnostics(text: &str) -> Vec<Diagnostic> {
    let lines = lines(text);
    if lines.iter().all(|it| it.code().is_empty()) {
        let message = "A design needs a load and what it calls: begin with load users open 20/s";
        return vec![Diagnostic { range: 0..0, message: message.into(), is_error: true }];
    }

    let (located, is_error) = match model::read(&texts(&lines), &[]) {
        Ok((_, model)) => (model.remarks, false),
        Err(errors) => (errors, true),
    };
    let diagnostic = |Located { statement, at, message }| {
        let line = lines[statement.min(lines.len() - 1)];
        let token = token_at(line.code(), at);
        let range = line.start + token.start..line.start + token.end;
        Diagnostic { range, message: message.to_string(), is_error }
    };

    let mut found: Vec<Diagnostic> = located.into_iter().map(diagnostic).collect();
    found.sort_by_key(|diagnostic| diagnostic.range.start);
    found
}
