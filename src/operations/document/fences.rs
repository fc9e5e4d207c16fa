//! Finds the fenced `faultline` blocks of a document as CommonMark does, with their positions.

use std::ops::Range;

use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag};

use super::attributes::Attributes;
use super::block::Block;

const LANGUAGE: &str = "faultline";

/// The first `limit` blocks, still without names.
pub fn find(original: &str, limit: usize) -> Vec<Block> {
    let start = original.len() - original.trim_start_matches('\u{feff}').len();
    let document = &with_line_feeds(&original[start..]);
    let mut events = Parser::new_ext(document, Options::ENABLE_FOOTNOTES).into_offset_iter();
    let (mut blocks, mut line, mut counted) = (Vec::new(), 1, 0);
    while let Some((event, range)) = events.next().filter(|_| blocks.len() < limit) {
        if !matches!(event, Event::Start(Tag::CodeBlock(CodeBlockKind::Fenced(_)))) {
            continue;
        }
        let mut text = String::new();
        while let Some((Event::Text(part), _)) = events.next() {
            text += &part;
        }
        line += document[counted..range.start].matches('\n').count() as u32;
        counted = range.start;
        if let Some(mut block) = read(document, range, line, text.replace("\r\n", "\n")) {
            block.range = start + block.range.start..start + block.range.end;
            blocks.push(block);
        }
    }
    blocks
}

/// The text with `\n` for each `\r` that is a line end by itself, which the parser does not know. All bytes keep
/// their positions.
fn with_line_feeds(text: &str) -> String {
    text.split("\r\n").map(|part| part.replace('\r', "\n")).collect::<Vec<_>>().join("\r\n")
}

/// The block for the fenced code in a range, if its language is ours or if it has swallowed such a block.
fn read(document: &str, range: Range<usize>, line: u32, text: String) -> Option<Block> {
    let code = document[range.clone()].trim_end_matches(['\r', '\n']);
    let opening = code.lines().next()?;
    let info = opening.trim_start_matches(opening.chars().next()?);
    let fence = &opening[..opening.len() - info.len()];
    let line_start = document[..range.start].rfind('\n').map_or(0, |at| at + 1);
    let before = &document[line_start..range.start];
    let column = before.chars().count() as u32 + 1;

    // A fence that lacks its end takes the next opening fence for text.
    let mut inner_fences = text.lines().filter_map(|line| line.strip_prefix(fence));
    let attributes = after_language(info);
    let is_closed = match attributes {
        Some(_) => {
            let mut rest = code.lines().skip(1 + text.lines().count());
            inner_fences.next().is_none() && rest.any(|it| it.trim_end().ends_with(fence))
        }
        None if inner_fences.any(|info| after_language(info).is_some()) => false,
        None => return None,
    };
    let attributes = attributes.unwrap_or_default();
    let offset = opening[..opening.len() - attributes.len()].chars().count() as u32;
    let (mut attributes, mut error) = Attributes::read(attributes, column + offset);
    if !is_closed {
        attributes.ignore = false;
        error = Some((column, format!("This block is not closed: end it with a line {fence}")));
    }
    let width = |line: &str| line.chars().count() as i32;
    let shifts = code.lines().skip(1).zip(text.lines()).map(|(a, b)| width(a) - width(b)).collect();
    let prefix = continuation(before);
    let range = range.start..range.start + code.len();
    Some(Block {
        text,
        line,
        range,
        prefix,
        name: String::new(),
        attributes,
        column,
        shifts,
        error,
    })
}

/// What follows the language on an opening fence, if the language is ours.
fn after_language(info: &str) -> Option<&str> {
    let (language, rest) = info.trim_start().split_at_checked(LANGUAGE.len())?;
    let ends = rest.chars().next().is_none_or(|c| c.is_whitespace() || c == ',');
    (language.eq_ignore_ascii_case(LANGUAGE) && ends).then_some(rest)
}

/// The prefix of the lines that continue a container, from that of its first: list markers become spaces.
fn continuation(before: &str) -> String {
    before.chars().map(|c| if matches!(c, '>' | '\t') { c } else { ' ' }).collect()
}
