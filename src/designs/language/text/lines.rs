//! Splits a text into lines of code, each with its indentation and its comments.

use super::scan::Cursor;
use super::tree::{Comments, Position};

/// A line that is neither empty nor only a comment.
#[derive(Debug)]
pub struct Line<'a> {
    /// The column of its first word, with a tab stop at each fourth.
    pub indent: usize,
    pub code: Cursor<'a>,
    pub comments: Comments,
}

/// The offset of a line's comment, or its length. A comment begins with `#` at the start or after white space,
/// outside quotation marks.
pub fn comment_start(line: &str) -> usize {
    let (mut quoted, mut spaced) = (false, true);
    let begins = |(_, c): &(usize, char)| {
        let begins = *c == '#' && spaced && !quoted;
        (quoted, spaced) = (quoted != (*c == '"'), c.is_whitespace());
        begins
    };
    line.char_indices().find(begins).map_or(line.len(), |it| it.0)
}

/// The lines of code, and the comments below the last one.
pub fn split<'a>(text: &[&'a str]) -> (Vec<Line<'a>>, Vec<String>) {
    let (mut lines, mut above) = (Vec::new(), Vec::new());
    for (line, text) in text.iter().enumerate() {
        let (code, comment) = text.split_at(comment_start(text));
        let after = comment
            .strip_prefix('#')
            .map(|it| it.strip_prefix(' ').unwrap_or(it).trim_end().into());
        let spaces = code.chars().take_while(|c| c.is_whitespace());
        let indent =
            spaces.fold(0, |column, c| if c == '\t' { column / 4 * 4 + 4 } else { column + 1 });
        let code = Cursor::new(code, Position { line, at: 0 });
        if code.is_empty() {
            above.extend(after);
        } else {
            lines.push(Line {
                indent,
                code,
                comments: Comments { above: std::mem::take(&mut above), after },
            });
        }
    }
    (lines, above)
}

impl Comments {
    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.above.is_empty() && self.after.is_none()
    }

    /// Adds those of a later line.
    pub fn append(&mut self, later: Comments) {
        if later.after.is_some() {
            self.above.extend(std::mem::replace(&mut self.after, later.after));
        }
        self.above.extend(later.above);
    }
}
