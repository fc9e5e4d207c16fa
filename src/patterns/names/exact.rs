//! Names and keywords that are spelled out, and so need no ranking.

use crate::{phrases, words};
use run::entry::Entry;

/// The pattern with this id, title or alias, also in a heading such as “3.2 The Two-Phase Commit Protocol (2PC)”.
pub fn named(text: &str, patterns: &[&'static Entry]) -> Option<&'static Entry> {
    if text.len() > words::MOST_BYTES {
        return None;
    }
    // An id comes first, because a program's own pattern may have one that is another's alias.
    let by_id = patterns.iter().find(|entry| entry.info.id == text);
    by_id
        .or_else(|| patterns.iter().find(|entry| is_name(text, entry.info.id, entry.info.name)))
        .copied()
}

/// Whether a text is a pattern's id, title or alias. In “Two-Phase Commit (2PC)”, both names must be the pattern's.
pub fn is_name(text: &str, id: &str, title: &str) -> bool {
    let is_one_name = |text: &str| {
        let aliases = phrases::of(phrases::ALIASES, id).map(|alias| alias.text);
        let wanted = key(text);
        [id, title]
            .into_iter()
            .chain(aliases.map(|alias| alias as &str))
            .any(|name| key(name) == wanted)
    };
    is_one_name(text) || words::unnumbered(text).trim_end_matches(')').split(" (").all(is_one_name)
}

/// The patterns that have this text among their keywords.
pub fn with_keyword(text: &str, patterns: &[&'static Entry]) -> Vec<&'static Entry> {
    let wanted = key(words::unnumbered(text));
    let is_wanted = |keyword: &str| !wanted.is_empty() && key(keyword) == wanted;
    let mut related = patterns.to_vec();
    related.retain(|entry| entry.info.terms.split(',').any(is_wanted));

    // Others may mention an abbreviation, but the pattern that it stands for has it as its first keyword.
    let abbreviated = related.iter().copied().find(|entry| {
        let first = entry.info.terms.split(',').next().unwrap_or_default();
        is_wanted(first) && !first.contains(|c: char| c.is_ascii_lowercase())
    });
    abbreviated.map_or(related, |entry| vec![entry])
}

/// Normalizes a name for comparison: “The Circuit Breaker Pattern” becomes `circuit-breaker`.
fn key(name: &str) -> String {
    let name = name.to_ascii_lowercase();
    let name = name.trim().trim_start_matches("the ");
    let kinds = [" pattern", " algorithm", " protocol"];
    let name = kinds.iter().find_map(|kind| name.strip_suffix(kind)).unwrap_or(name);
    name.replace(", ", "-").replace([' ', '_'], "-")
}
