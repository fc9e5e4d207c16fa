//! Tests for every pattern of the catalogue. Most are those of `faultline::testing`.
//!
//! `PATTERN=raft cargo test --test catalogue` tests a single pattern; commas separate several.

#[path = "../common/mod.rs"]
mod common;
mod conformance;
mod designs;
mod limits;
mod template;

use faultline::catalogue::{ALL, FAMILIES};

/// Whether the pattern with this id is to be tested.
fn is_asked(id: &str) -> bool {
    std::env::var("PATTERN").map_or(true, |only| only.split(',').any(|it| it == id))
}

/// The gallery lists patterns by their families.
#[test]
fn every_pattern_belongs_to_a_known_family() {
    for info in ALL.iter().map(|entry| entry.info) {
        assert!(FAMILIES.contains(&info.family), "{}: {}", info.id, info.family);
    }
}

/// The page finds a pattern's documentation by the name of its folder.
#[test]
fn documentation_lies_in_a_folder_named_for_its_pattern() {
    for info in ALL.iter().map(|entry| entry.info) {
        let (root, folder) = (env!("CARGO_MANIFEST_DIR"), info.id.replace('-', "_"));
        let file = std::fs::read_to_string(format!("{root}/src/patterns/{folder}/doc.md"));
        assert!(file.is_ok_and(|text| text == info.doc), "{}: not in {folder}/doc.md", info.id);
    }
}
