//! Finds the fenced code blocks of a Markdown document, as GitHub and mdBook do.
//!
//! `pulldown-cmark` decides what is a fence and what it contains. This crate adds what its events lack: line
//! numbers, the opening line as it is written, and whether the fence is closed. Lines may end with LF, CRLF or CR.

use std::borrow::Cow;
use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

#[cfg(test)]
mod tests;

/// A fenced code block. Its opening line consists of `before`, `marker` and `info`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fence<'a> {
    /// The number of its opening line, from 1.
    pub line: u32,
    /// Its bytes in the document, from the opening marker to the end of its last line, without the line ending.
    pub range: Range<usize>,
    /// The indentation, and the marks of the lists and quotations around it.
    pub before: &'a str,
    /// The backticks or tildes that open it.
    pub marker: &'a str,
    /// The info string, untrimmed.
    pub info: &'a str,
    /// Its content. Every line ends with `\n`.
    pub text: String,
    /// Whether it has a closing marker. Otherwise it ends with its container or the document.
    pub is_closed: bool,
    /// The text in `range`.
    source: &'a str,
}

impl<'a> Fence<'a> {
    /// The first word of the info string; empty if there is none.
    pub fn language(&self) -> &'a str {
        self.info.split_whitespace().next().unwrap_or_default()
    }

    /// The number of its last line.
    pub fn last_line(&self) -> u32 {
        self.line + self.text.lines().count() as u32 + u32::from(self.is_closed)
    }

    /// For each line of the content, what to add to a column to get the column in the document. It is negative where
    /// a tab has become spaces.
    pub fn shifts(&self) -> Vec<i32> {
        let width = |line: &str| line.chars().count() as i32;
        let pairs = lines(self.source).skip(1).zip(self.text.lines());
        pairs.map(|(written, content)| width(written) - width(content)).collect()
    }

    /// Completes what the parser reports of a block.
    fn new(document: &'a str, range: Range<usize>, line: u32, content: &str) -> Fence<'a> {
        let source = document[range.clone()].trim_end_matches(LINE_ENDINGS);
        let before = document[..range.start].rsplit(LINE_ENDINGS).next().unwrap_or_default();
        let opening = lines(source).next().unwrap_or_default();
        let info = opening.trim_start_matches(if opening.starts_with('~') { '~' } else { '`' });
        let marker = &opening[..opening.len() - info.len()];

        let text: String = content.lines().flat_map(|line| [line, "\n"]).collect();
        let is_closed = lines(source)
            .skip(1 + text.lines().count())
            .any(|line| line.trim_end().ends_with(marker));

        let range = range.start..range.start + source.len();
        Fence { line, range, before, marker, info, text, is_closed, source }
    }
}

const LINE_ENDINGS: [char; 2] = ['\r', '\n'];

/// The fences of a document, in order.
pub fn fences(document: &str) -> Vec<Fence<'_>> {
    let body = with_line_feeds(document);
    let mut events = Parser::new_ext(&body, Options::ENABLE_FOOTNOTES).into_offset_iter();

    let mut fences = Vec::new();
    let (mut line, mut line_offset) = (1, 0);
    while let Some((event, range)) = events.next() {
        let Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_))) = event else { continue };
        let mut content = String::new();
        while let Some((Event::Text(part), _)) = events.next() {
            content += &part;
        }

        line += body[line_offset..range.start].matches('\n').count() as u32;
        line_offset = range.start;
        fences.push(Fence::new(document, range, line, &content));
    }
    fences
}

/// The lines of a document as [`Fence::line`] counts them, without their endings.
pub fn lines(document: &str) -> impl Iterator<Item = &str> {
    document
        .split_terminator('\n')
        .flat_map(|line| line.strip_suffix('\r').unwrap_or(line).split('\r'))
}

/// The info string of the fence that a line would open by itself, however far it is indented.
pub fn opening(line: &str) -> Option<&str> {
    let line = line.trim_start();
    line.starts_with(['`', '~']).then(|| Some(fences(line).first()?.info))?
}

/// The index of the line that closes the fence which the first line opens. The lines have no line endings.
///
/// With [`opening`], this reads a fence where CommonMark would not look for one, as in MDX or MkDocs.
pub fn closing<'a>(mut lines: impl Iterator<Item = &'a str>) -> Option<usize> {
    // The parser reads all of its input first. Doubling the excerpt keeps a document of many fences linear.
    let mut excerpt = String::new();
    let mut count = 4;
    loop {
        let length = excerpt.len();
        excerpt.extend(lines.by_ref().take(count).flat_map(|line| [line, "\n"]));
        if excerpt.len() == length {
            return None;
        }

        let fence = fences(&excerpt).into_iter().next()?;
        if fence.is_closed {
            return Some(fence.last_line() as usize - 1);
        }
        count *= 2;
    }
}

/// The text with `\n` for each `\r` that ends a line by itself, which the parser does not know. All bytes keep their
/// positions.
fn with_line_feeds(text: &str) -> Cow<'_, str> {
    if !text.contains('\r') {
        return text.into();
    }
    text.split("\r\n").map(|part| part.replace('\r', "\n")).collect::<Vec<_>>().join("\r\n").into()
}
