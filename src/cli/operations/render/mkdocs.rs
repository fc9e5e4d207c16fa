//! What differs for a page of a MkDocs site, whose Markdown is not CommonMark.

use std::io;
use std::path::Path;

use crate::document::{self, Block};
use crate::files;

/// Whether a document is in the `docs_dir` of a `mkdocs.yml` above it.
pub fn has_page(document: &Path) -> bool {
    let Ok(document) = document.canonicalize() else { return false };
    let pages = |folder: &Path| {
        let read = |file| {
            let path = folder.join(file);
            files::read_text(path.to_str()?, &mut io::empty(), document::BYTES, document::LIMIT)
                .ok()
        };
        let config = ["mkdocs.yml", "mkdocs.yaml"].into_iter().find_map(read)?;
        let value =
            config.lines().find_map(|line| line.strip_prefix("docs_dir:")?.split(" #").next());
        folder.join(value.unwrap_or("docs").trim().trim_matches(['"', '\''])).canonicalize().ok()
    };
    document.ancestors().skip(1).filter_map(pages).any(|pages| document.starts_with(pages))
}

/// A warning if MkDocs would show a block as running text, with the opening fence that it understands.
pub fn warning(block: &Block) -> Option<String> {
    let attributes = block.bare_attributes.as_ref()?;
    Some(format!("MkDocs needs braces around attributes: write ```{{.faultline {attributes}}}"))
}

/// Like [`export::markdown::escape`], with character references where MkDocs would print the backslash.
pub fn escape(text: &str) -> String {
    let escaped = export::markdown::escape(text);
    let mut characters = escaped.chars();
    let mut portable = String::new();
    while let Some(character) = characters.next() {
        match (character == '\\').then(|| characters.next()).flatten() {
            Some('<') => portable += "&lt;",
            Some(mark @ ('&' | '~' | '$' | '=' | ':')) => {
                portable += &format!("&#{};", u32::from(mark));
            }
            Some(mark) => portable.extend([character, mark]),
            None => portable.push(character),
        }
    }
    portable
}
