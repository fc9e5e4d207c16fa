//! Splits a text into lines of code, each with its indentation and its comments.

use super::scan::Cursor;
use super::tree::{Comments, Position};

/// A line that is neither empty nor only a comment.
#[derive(Debug)]
pub struct Line<'a> {
    pub indent: Indent,
    pub code: Cursor<'a>,
    pub comments: Comments,
}

/// The column of a line's first word, under each of the usual widths of a tab.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Indent([usize; 3]);

impl Indent {
    /// The first width decides where they disagree and nothing depends on it.
    const TAB_WIDTHS: [usize; 3] = [4, 2, 8];

    fn of(line: &str) -> Indent {
        Indent(Indent::TAB_WIDTHS.map(|width| {
            let margin = line.chars().take_while(|c| c.is_whitespace());
            margin.fold(0, |column, c| match c {
                '\t' => column / width * width + width,
                _ => column + 1,
            })
        }))
    }

    pub fn column(self) -> usize {
        self.0[0]
    }

    /// Whether it is deeper than the other one in some editors, but not in all.
    pub fn depends_on_tabs(self, other: Indent) -> bool {
        let is_deeper = |width: usize| self.0[width] > other.0[width];
        (1..Indent::TAB_WIDTHS.len()).any(|width| is_deeper(width) != is_deeper(0))
    }
}

/// The marks that can close a quotation, if this character opens one. Word processors put in the curly ones.
pub fn closing_marks(opening: char) -> Option<&'static [char]> {
    match opening {
        '"' => Some(&['"']),
        '“' => Some(&['”']),
        '„' => Some(&['“', '”']),
        _ => None,
    }
}

/// The offset of a line's comment, or its length. A comment begins with `#` at the start or after white space,
/// outside quotation marks.
pub fn comment_start(line: &str) -> usize {
    let mut awaited: Option<&[char]> = None;
    let mut is_spaced = true;
    for (at, c) in line.char_indices() {
        match awaited {
            Some(marks) if marks.contains(&c) => awaited = None,
            Some(_) => {}
            None if c == '#' && is_spaced => return at,
            None => awaited = closing_marks(c),
        }
        is_spaced = c.is_whitespace();
    }
    line.len()
}

/// The lines of code, and the comments below the last one.
pub fn split<'a>(text: &[&'a str]) -> (Vec<Line<'a>>, Vec<String>) {
    let (mut lines, mut above) = (Vec::new(), Vec::new());
    for (line, text) in text.iter().enumerate() {
        let (code, comment) = text.split_at(comment_start(text));
        let after = comment
            .strip_prefix('#')
            .map(|it| it.strip_prefix(' ').unwrap_or(it).trim_end().into());
        let indent = Indent::of(code);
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
