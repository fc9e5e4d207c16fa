//! The pages of the manual, and their code fences.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

pub fn path(relative: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(relative)
}

pub fn read(path: &Path) -> String {
    fs::read_to_string(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The folders of the book's chapters.
pub const PARTS: [&str; 4] = ["docs/tutorials", "docs/handbook", "docs/guides", "docs/reference"];

/// The Markdown files in these folders.
pub fn within(folders: &[&str]) -> Vec<PathBuf> {
    let entries = folders.iter().flat_map(|folder| fs::read_dir(path(folder)).expect("a folder"));
    let mut pages: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    pages.retain(|page| page.extension().is_some_and(|extension| extension == "md"));
    pages.sort();
    pages
}

/// The book, and the documents at the top of the repository.
pub fn all() -> Vec<PathBuf> {
    [within(&["", "docs"]), within(&PARTS)].concat()
}

/// Fails unless a generated file has this content. With `UPDATE_GOLDEN`, writes it instead.
pub fn assert_current(file: &Path, expected: &str) {
    let actual = fs::read_to_string(file).unwrap_or_default();
    if actual == expected {
        return;
    }

    let difference = actual.lines().zip(expected.lines()).find(|(old, new)| old != new);
    assert!(
        std::env::var_os("UPDATE_GOLDEN").is_some(),
        "{} is outdated; run `cargo xtask manual`: {difference:#?}",
        file.display()
    );
    fs::write(file, expected).expect("the file can be written");
}

pub struct Fence<'a> {
    pub language: String,
    /// The text of the page above the fence.
    pub above: &'a str,
    pub code: &'a str,
    /// Where the code is in the page.
    pub range: Range<usize>,
}

pub fn fences(page: &str) -> Vec<Fence<'_>> {
    let fence = |fence: commonmark::Fence| {
        let whole = &fence.range;
        let start = whole.start + page[whole.start..].find('\n')? + 1;
        let end = page[..whole.end].rfind('\n')? + 1;
        Some(Fence {
            language: fence.language().split(',').next()?.to_string(),
            above: &page[..whole.start],
            code: &page[start..end],
            range: start..end,
        })
    };
    commonmark::fences(page).into_iter().filter_map(fence).collect()
}

/// The link from a chapter to the text of a pattern. In the book it leads to the pattern's page; with `#story`, to that run.
pub fn document_link(id: &str) -> String {
    let families = fs::read_dir(path("src/patterns")).expect("a folder").flatten();
    let parents = families.map(|family| format!("src/patterns/{}", family.file_name().display()));
    let mut files = parents
        .chain(["src/designs/design/gallery".into()])
        .map(|parent| format!("{parent}/{}/doc.md", id.replace('-', "_")));
    format!("../../{}", files.find(|file| path(file).is_file()).expect(id))
}
