//! The limits of a document, and the lines by which a block and a scenario are recognised.

/// The size of the longest document that is read.
pub const BYTES: u64 = 8 << 20;

/// That limit, in errors.
pub const LIMIT: &str = "8 MiB, the limit for documents";

/// The marks of quotations, and indentation.
pub(crate) const MARGIN: [char; 3] = ['>', ' ', '\t'];

pub const LANGUAGE: &str = "faultline";

/// What follows the language on an opening fence, if the language is ours. MkDocs and Pandoc write `{.faultline}`,
/// MyST and Quarto `{faultline}`.
pub fn after_language(info: &str) -> Option<&str> {
    let info = info.trim_start().trim_start_matches(['{', ' ', '.']);
    let (language, rest) = info.split_at_checked(LANGUAGE.len())?;
    let ends =
        rest.chars().next().is_none_or(|c| c.is_whitespace() || matches!(c, ',' | '{' | '}'));
    (language.eq_ignore_ascii_case(LANGUAGE) && ends).then_some(rest)
}

/// Whether a line is like `faultline 2`.
pub fn is_version(line: &str) -> bool {
    let words: Vec<_> = line.split_whitespace().take(3).collect();
    matches!(words[..], ["faultline", version] if version.parse::<u32>().is_ok())
}

/// The first line that is neither empty nor a comment.
pub fn first_statement(text: &str) -> Option<&str> {
    let mut lines = text.split(['\n', '\r']).map(str::trim);
    lines.find(|line| !line.is_empty() && !line.starts_with('#'))
}
