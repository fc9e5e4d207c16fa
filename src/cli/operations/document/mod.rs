//! Markdown documents: the scenarios in their fenced `faultline` blocks.
//!
//! | a scenario | is |
//! |---|---|
//! | marked `{faultline}`, or `{.faultline #NAME}` | read |
//! | in a tab (`=== "A"`) or an admonition (`!!! note`) of MkDocs | read |
//! | directly below HTML such as `<summary>`, where Markdown needs a blank line | an error |
//! | indented inside an HTML element, or in a MyST directive fenced with backticks | an error |
//! | marked with a misspelt language, such as `fualtline` | an error |
//! | in a longer fence, in indented code, or in an HTML comment | only text |
//!
//! The attribute `ignore` turns these errors off.
//!
//! A file is a document if its name ends in `.md`, `.markdown` or `.mdx`, or if it has a block; the latter also applies
//! to the standard input. A text that begins like a scenario, with `faultline` and a version after any comments, is
//! always a scenario.

mod attributes;
mod block;
mod dialects;
mod expected;
mod fences;
mod includes;
mod strays;
mod syntax;

use std::collections::BTreeMap;
use std::path::Path;

use attributes::NAME_CHARS;
use syntax::{first_statement, is_version};

pub use attributes::Attributes;
pub use block::Block;
pub(crate) use dialects::{as_commonmark, conflicts};
pub use expected::Expected;
pub(crate) use includes::Includes;
pub use includes::included_files;
pub(crate) use syntax::MARGIN;
pub use syntax::{BYTES, LIMIT};

/// The most blocks in a document.
const BLOCKS: usize = 1_000;

/// The blocks of a document in their order, including those with `ignore`. The text may have any line ends.
/// A block's errors are reported by [`Block::parse`].
pub(crate) fn blocks(text: &str, includes: Includes) -> Vec<Block> {
    let mut blocks = fences::find(text, BLOCKS + 1);
    let mut lines_by_name = BTreeMap::new();
    for (block, number) in blocks.iter_mut().zip(1..) {
        block.include(includes);
        let name = block.attributes.id.clone().or_else(|| name_from_title(&block.text));
        block.name = name.unwrap_or_else(|| number.to_string());
        if number > BLOCKS {
            block.attributes.ignore = false;
            block.error = Some((block.column, "A document has at most 1,000 fences".into()));
        }
        if block.attributes.ignore {
            continue;
        }
        // Some file systems ignore case.
        let first = *lines_by_name.entry(block.name.to_lowercase()).or_insert(block.line);
        if first != block.line {
            let name = &block.name;
            let sentence = format!(
                "The fence on line {first} is also named “{name}”: give this one another name with id=NAME"
            );
            block.error.get_or_insert((block.column, sentence));
        }
    }
    blocks
}

/// Whether a text is a document. One that begins like a scenario never is; any other is if its file has an
/// extension of Markdown, or if it has a block.
pub fn is_document(file: &str, text: &str) -> bool {
    !is_scenario(text) && (has_extension(file) || has_blocks(text))
}

/// Whether a text begins like a scenario. It need not be valid.
pub fn is_scenario(text: &str) -> bool {
    first_statement(text).is_some_and(is_version)
}

/// Whether a text has a block, even one with an error.
pub fn has_blocks(text: &str) -> bool {
    !fences::find(text, 1).is_empty()
}

/// Whether a file's name ends like that of a Markdown document.
pub fn has_extension(file: &str) -> bool {
    let extension = Path::new(file).extension().unwrap_or_default();
    ["md", "markdown", "mdx"].iter().any(|it| extension.eq_ignore_ascii_case(it))
}

/// The name for a scenario with a title: `a-call-the-provider` for `A: call the provider`.
fn name_from_title(text: &str) -> Option<String> {
    // `title = x` assigns to a variable of a design.
    let after = |keyword: &str, line: &str| {
        let (first, rest) = line.trim().split_once(char::is_whitespace)?;
        (first == keyword && !rest.trim_start().starts_with('=')).then(|| rest.to_lowercase())
    };
    let mut trunk = text.lines().take_while(|line| after("branch", line).is_none());
    let title = trunk.find_map(|line| after("title", line))?.replace(['\'', '’'], "");
    let words = title.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty());
    let name: String = words.collect::<Vec<_>>().join("-").chars().take(NAME_CHARS).collect();
    (!name.is_empty()).then(|| name.trim_end_matches('-').into())
}
