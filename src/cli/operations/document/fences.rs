//! Selects the `faultline` blocks among the fences of a document, and reads their opening lines.

use commonmark::Fence;

use super::attributes::Attributes;
use super::block::Block;
use super::syntax::after_language;
use super::{dialects, strays};

/// The first `limit` blocks, still without names.
pub fn find(document: &str, limit: usize) -> Vec<Block> {
    let conflicts = dialects::conflicts(commonmark::lines(document));
    let document = dialects::as_commonmark(document);
    let fences = commonmark::fences(&document);
    let mut blocks = strays::misplaced(&document, &fences, limit);
    blocks.extend(fences.into_iter().filter_map(read).take(limit));

    blocks.sort_by_key(|block| block.line);
    blocks.dedup_by_key(|block| block.line);
    blocks.truncate(limit);

    for block in blocks.iter_mut().filter(|block| !block.attributes.ignore) {
        let opening = block.line as usize - 1;
        let closing = opening + block.text.lines().count() + 1;
        if conflicts
            .iter()
            .any(|conflict| conflict.lines.start <= closing && opening < conflict.lines.end)
        {
            block.error =
                Some((block.column, "This fence has a merge conflict: resolve it first".into()));
        }
    }
    blocks
}

/// The block for a fence, if its language is ours or nearly so, or if it has swallowed such a block.
fn read(fence: Fence) -> Option<Block> {
    let Fence { before, marker, info, .. } = fence;

    // A fence that lacks its end takes the next opening fence for text.
    let mut inner_fences = fence.text.lines().filter_map(|line| line.strip_prefix(marker));
    let (attributes, is_closed) = match after_language(info) {
        Some(attributes) => (attributes, fence.is_closed && inner_fences.next().is_none()),
        None if inner_fences.any(|info| after_language(info).is_some()) => ("", false),
        None => return strays::misspelt(&fence),
    };

    let width = |text: &str| text.chars().count() as u32;
    let column = width(before) + 1;
    let offset = width(marker) + width(info) - width(attributes);
    let words = attributes.replace(['{', '}'], " ");
    let is_bare = !words.trim().is_empty() && !info.trim_start().starts_with('{');
    let (mut attributes, mut error) = Attributes::read(&words, column + offset);
    if !is_closed {
        attributes.ignore = false;
        error = Some((column, format!("This fence is not closed: end it with a line {marker}")));
    }

    Some(Block {
        bare_attributes: is_bare.then(|| words.trim_matches([' ', '\t', ',']).into()),
        sources: Vec::new(),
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

/// The prefix of the lines that continue a container, from that of its first: list markers become spaces.
fn continuation(before: &str) -> String {
    before.chars().map(|c| if matches!(c, '>' | '\t') { c } else { ' ' }).collect()
}
