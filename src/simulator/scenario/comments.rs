//! The comments before the first line of a text and after its last. They are kept with the statements of a
//! pattern that has a language, except those that Faultline itself writes around a scenario: these describe one
//! run, and a link among them would end up in the next link.
//!
//! In a design, comments survive the editor, links and printing. Those before the first line of the scenario move to
//! the top of the design, and those after its last line to the end. At the top, an empty comment separates those about
//! the whole design from those about its first statement.

use super::line::Statement;

/// In these forms of lines, `*` stands for any text, and `9` for a digit. First the reports above a scenario.
const REPORTS: [&str; 7] = [
    "# * is violated.",
    "# * is violated under seed 9*",
    "# * is violated after 9* steps: *",
    "# Shrunk from 9* actions to *",
    "# Faultline stops on this scenario: *",
    "# Opens at 9*",
    "# With a scenario for comparison, which *",
];

/// Their further lines.
const DETAILS: [&str; 6] = [
    "# It is schedule 9*",
    "# At 9*s: *",
    "# Stopped after 9* records; *",
    "# Removed: *",
    "# 9* distinct states, *",
    "# With real times, *",
];

/// Below a scenario: its link, and what the page saves with it.
const APPENDICES: [&str; 6] =
    ["#1e*z*", "# *#1e*z*", "# at 9*s in *", "# engine 9* digest *", "# beside * #*", "# kept 9*"];

/// The lines of a trunk, with the comments around the text. An empty comment ends those above, which keeps them
/// apart from the comments of the first statement.
pub fn around<'a>(
    mut above: Vec<Statement<'a>>,
    trunk: Vec<Statement<'a>>,
    mut below: Vec<Statement<'a>>,
) -> Vec<Statement<'a>> {
    let is_any = |forms: &[&str], line: &Statement| forms.iter().any(|it| has_form(&line.text, it));
    if above.iter().any(|it| is_any(&REPORTS, it)) {
        above.retain(|it| !is_any(&REPORTS, it) && !is_any(&DETAILS, it));
    }
    below.retain(|it| !is_any(&APPENDICES, it));
    if let Some(&Statement { line, .. }) = above.last().filter(|it| !it.is_empty_comment()) {
        above.push(Statement { line, text: "#".into() });
    }
    [above, trunk, below].concat()
}

fn has_form(text: &str, form: &str) -> bool {
    let fits = |text: &[u8], part: &str| {
        text.iter().zip(part.bytes()).all(|(c, it)| *c == it || it == b'9' && c.is_ascii_digit())
    };
    let (mut rest, mut parts) =
        (text.trim_end().as_bytes(), form.split('*').enumerate().peekable());
    while let Some((index, part)) = parts.next() {
        let Some(slack) = rest.len().checked_sub(part.len()) else { return false };
        let first = if parts.peek().is_none() { slack } else { 0 };
        let last = if index == 0 { 0 } else { slack };
        let Some(at) = (first..=last).find(|at| fits(&rest[*at..], part)) else { return false };
        rest = &rest[at + part.len()..];
    }
    true
}

/// Whether two lists of statements differ in nothing but lines of comments.
pub fn is_same_code(a: &[String], b: &[String]) -> bool {
    let is_code = |line: &&String| !line.trim_start().starts_with('#');
    a.iter().filter(is_code).eq(b.iter().filter(is_code))
}
