//! The structure of a text as its lines show it, whether or not they are valid.

use pattern::editor::Part;

use crate::text::tree::{Kind, Position};
use crate::text::{self, STATEMENTS, comment_start};

/// One level of indentation.
pub const INDENT: &str = "  ";

/// A line of a text.
#[derive(Clone, Copy)]
pub struct Line<'a> {
    /// Its position in the text.
    pub start: usize,
    /// All of it, without the line break.
    pub text: &'a str,
}

impl<'a> Line<'a> {
    /// It without its comment and the white space before that.
    pub fn code(self) -> &'a str {
        self.text[..comment_start(self.text)].trim_end()
    }

    pub fn indentation(self) -> &'a str {
        &self.text[..self.text.len() - self.text.trim_start().len()]
    }

    /// The position of its end in the text.
    pub fn end(self) -> usize {
        self.start + self.text.len()
    }

    /// The keyword of its statement, unless it has steps or nothing.
    pub fn keyword(self) -> Option<&'a str> {
        let (at, word) = *words(self.code()).first()?;
        let is_known = Kind::of(word).is_some() || STATEMENTS.iter().any(|it| it.word() == word);
        let is_variable = self.text[at + word.len()..].trim_start().starts_with('=');
        (is_known && !is_variable && at == self.indentation().len()).then_some(word)
    }

    /// The kind of block that it declares.
    pub fn kind(self) -> Option<Kind> {
        Kind::of(self.keyword()?)
    }

    /// Whether it begins an operation.
    pub fn is_operation(self) -> bool {
        matches!(self.keyword(), Some("on" | "do"))
    }

    /// Whether it has a statement that does not belong to a block above it.
    pub fn is_top(self) -> bool {
        self.keyword().is_some() && !self.is_operation()
    }

    /// The word with this index; empty if there is none.
    pub fn word(self, index: usize) -> &'a str {
        words(self.code()).get(index).map_or("", |it| it.1)
    }
}

/// The lines of a text; at least one.
pub fn lines(text: &str) -> Vec<Line<'_>> {
    let mut next = 0;
    let line = |text| {
        let line = Line { start: next, text };
        next = line.end() + 1;
        line
    };
    text.split('\n').map(line).collect()
}

/// The lines as the parser takes them.
pub fn texts<'a>(lines: &[Line<'a>]) -> Vec<&'a str> {
    lines.iter().map(|it| it.text).collect()
}

/// The index of the line that has a position.
pub fn line_at(lines: &[Line], at: usize) -> usize {
    lines.partition_point(|it| it.start <= at) - 1
}

/// The names, calls such as `pay.charge`, and numbers of a line, each with its position.
pub fn words(code: &str) -> Vec<(usize, &str)> {
    let mut words = Vec::new();
    let mut start = None;
    for (at, c) in code.char_indices().chain([(code.len(), ' ')]) {
        let is_arrow = c == '-' && code[at..].trim_start_matches('-').starts_with('>');
        let goes_on = start.is_some() && matches!(c, '-' | '.') && !is_arrow;
        if c.is_alphanumeric() || c == '_' || goes_on {
            start.get_or_insert(at);
        } else if let Some(start) = start.take() {
            words.push((start, &code[start..at]));
        }
    }
    words
}

/// The index of the statement that a line belongs to, which is no operation.
pub fn top(lines: &[Line], index: usize) -> Option<usize> {
    lines[..=index].iter().rposition(|it| it.is_top())
}

/// The last line with code of the statement at this index.
pub fn last_line<'a>(lines: &[Line<'a>], index: usize) -> Line<'a> {
    let below = lines[index + 1..].iter().take_while(|it| !it.is_top());
    *below.filter(|it| !it.code().is_empty()).last().unwrap_or(&lines[index])
}

/// The indentation of a step that follows these lines, if they end within an operation. It keeps its `own` one if
/// that is deep enough.
pub fn step_indentation(above: &[Line], own: &str) -> Option<String> {
    let head = above.iter().rfind(|it| it.keyword().is_some()).filter(|it| it.is_operation())?;
    let is_deep = own.len() > head.indentation().len();
    Some(if is_deep { own.into() } else { format!("{}{INDENT}", head.indentation()) })
}

/// The indentation of a line that is begun at a position.
pub fn indentation(text: &str, at: usize) -> String {
    let (before, after) = text.split_at_checked(at).unwrap_or((text, ""));
    let (above, next) = (lines(before), lines(after)[0]);
    let current = above[above.len() - 1];
    if next.keyword().is_some() {
        return if next.is_top() { "" } else { INDENT }.into();
    }
    let own = current.indentation();
    match current.kind() {
        // Enter in an empty line ends the block.
        _ if current.text == own && next.text.trim().is_empty() => String::new(),
        _ if current.text == own => step_indentation(&above, own).unwrap_or(own.into()),
        Some(Kind::Load | Kind::Cron | Kind::Service) => INDENT.into(),
        _ if current.is_top() => String::new(),
        _ if current.code().ends_with(':') || current.code().trim() == "do" => {
            format!("{own}{INDENT}")
        }
        _ if !next.code().is_empty() => step_indentation(&above, own).unwrap_or(own.into()),
        _ => own.into(),
    }
}

/// The block or edge that a position belongs to.
pub fn part_at(text: &str, at: usize) -> Option<Part> {
    let lines = lines(text);
    part(lines[top(&lines, line_at(&lines, at))?])
}

/// The block or edge that a line declares.
fn part(line: Line) -> Option<Part> {
    match line.keyword()? {
        "edge" => Some(Part::Edge(line.word(1).into(), line.word(2).into())),
        _ => line.kind().map(|_| Part::Block(line.word(1).into())),
    }
}

/// The end of the line that declares a part. An edge without one is where it is first used.
pub fn position_of(text: &str, wanted: &Part) -> Option<usize> {
    let lines = lines(text);
    if let Some(line) = lines.iter().find(|it| part(**it).as_ref() == Some(wanted)) {
        return Some(line.start + line.code().len());
    }
    let Part::Edge(from, to) = wanted else { return None };
    let mut uses: Vec<(&str, Position)> = Vec::new();
    text::parse(&texts(&lines), &[]).0.references(&mut |name, _| {
        uses.extend(
            [from, to].into_iter().find(|it| **it == name.text).map(|it| (&**it, name.position)),
        );
    });
    let owner = |line| {
        top(&lines, line).filter(|it| lines[*it].kind().is_some()).map(|it| lines[it].word(1))
    };
    // A consumer names its broker, and a write can name the broker of its store's outbox.
    let first = |name: &str, within: Option<&str>| {
        uses.iter().find(|it| it.0 == name && (within.is_none() || owner(it.1.line) == within))
    };
    let found =
        first(to, Some(from)).or_else(|| first(from, Some(to))).or_else(|| first(to, None))?;
    Some(lines[found.1.line].start + found.1.at)
}
