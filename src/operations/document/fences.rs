//! Selects the `faultline` blocks among the fences of a document, and reads their opening lines.

use commonmark::Fence;

use super::attributes::Attributes;
use super::block::Block;

const LANGUAGE: &str = "faultline";

/// The first `limit` blocks, still without names.
pub fn find(document: &str, limit: usize) -> Vec<Block> {
    commonmark::fences(document).into_iter().filter_map(read).take(limit).collect()
}

/// The block for a fence, if its language is ours or if it has swallowed such a block.
fn read(fence: Fence) -> Option<Block> {
    let Fence { before, marker, info, .. } = fence;

    // A fence that lacks its end takes the next opening fence for text.
    let mut inner_fences = fence.text.lines().filter_map(|line| line.strip_prefix(marker));
    let (attributes, is_closed) = match after_language(info) {
        Some(attributes) => (attributes, fence.is_closed && inner_fences.next().is_none()),
        None if inner_fences.any(|info| after_language(info).is_some()) => ("", false),
        None => return None,
    };

    let width = |text: &str| text.chars().count() as u32;
    let column = width(before) + 1;
    let offset = width(marker) + width(info) - width(attributes);
    let (mut attributes, mut error) = Attributes::read(attributes, column + offset);
    if !is_closed {
        attributes.ignore = false;
        error = Some((column, format!("This block is not closed: end it with a line {marker}")));
    }

    Some(Block {
        shifts: fence.shifts(),
        text: fence.text,
        line: fence.line,
        range: fence.range,
        prefix: continuation(before),
        name: String::new(),
        attributes,
        column,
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
