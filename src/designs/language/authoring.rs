//! What a program needs that writes the text of a design.

use crate::text::tables;
use crate::text::tree::Kind;

/// The canonical form of a design's statements, or its first error with its line.
pub fn canonical(lines: &[&str]) -> Result<Vec<String>, String> {
    let reading = crate::read(lines, &[]).map_err(|errors| {
        let first = errors.first().map(|it| (&it.message, lines.get(it.statement)));
        first.map_or(String::new(), |(message, line)| {
            format!("{message}: {}", line.unwrap_or(&"").trim())
        })
    })?;
    Ok(reading.canonical.to_vec())
}

/// The canonical statements of a new import, whose [origins](crate::origins) repeat the values of their settings.
pub fn with_cited_values(canonical: &[String]) -> Vec<String> {
    let lines = Vec::from_iter(canonical.iter().map(String::as_str));
    let (mut tree, _) = crate::text::parse(&lines, &[]);
    crate::origins::add_values(&mut tree);
    crate::text::print(&tree)
}

/// Whether a setting exists for `edge`, for `operation`, or for the kind of block with this keyword.
pub fn has_setting(keyword: &str, key: &str) -> bool {
    let table = match keyword {
        "edge" => tables::EDGE,
        "operation" => tables::OPERATION,
        _ => Kind::of(keyword).map_or(&[][..], tables::of),
    };
    table.iter().any(|spec| spec.about.key == key)
}
