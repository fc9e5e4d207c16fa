//! Tests for every pattern of the catalogue. Most are those of `faultline::testing`.
//!
//! `PATTERN=raft cargo test --test catalogue` tests a single pattern; commas separate several.
//! `PATTERN=design` includes the combinations and incidents, which can also be named by themselves.
//!
//! The sweep in `catalogue` runs each pattern with random legal settings: 30 with every change, and 2,240 in the soak.
//! `FAULTLINE_SETTINGS=0..500 cargo test --test catalogue random_settings` chooses them by their numbers.
//!
//! Cargo compiles a crate once more for its unit tests. So `catalogue`, `conformance` and `page` have none (`test =
//! false`). The three test binaries and the unit tests of `src/page/core` cover them.

mod account;
mod causes;
mod clients;
#[path = "../common/mod.rs"]
mod common;
mod conformance;
mod contradictions;
mod demand;
mod designs;
mod drag;
mod excuses;
mod explanation;
mod facts;
mod figures;
mod gallery;
mod ignored;
mod limits;
mod listings;
mod live;
mod lost_disks;
mod machines;
mod states;
mod tally;
mod template;
mod truth;
mod undecided;

use std::path::{Path, PathBuf};

use catalogue::{ALL, FAMILIES};
use run::entry::Entry;
use run::frame::{PropertyFrame, PropertyStatus};
use scenario::Scenario;

/// The folder with the documentation of an entry.
fn folder(entry: &Entry) -> PathBuf {
    let sources = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let families = std::fs::read_dir(sources.join("patterns")).expect("the patterns are there");
    let parents = families
        .flatten()
        .map(|family| family.path())
        .chain([sources.join("designs/design/gallery")]);

    let mut folders = parents.map(|parent| parent.join(entry.info.id.replace('-', "_")));
    folders
        .find(|folder| folder.is_dir())
        .unwrap_or_else(|| panic!("{} has no folder", entry.info.id))
}

/// Whether the pattern with this id is to be tested.
fn is_asked(id: &str) -> bool {
    std::env::var("PATTERN").map_or(true, |only| only.split(',').any(|it| it == id))
}

/// Whether an entry is a combination or an incident: a design that the catalogue lists under its own name.
fn is_variant(entry: &Entry) -> bool {
    entry.editor.is_some() && entry.info.id != "design"
}

/// Whether an entry is to be tested, by itself or with its pattern.
fn is_tested(entry: &Entry) -> bool {
    is_asked(entry.info.id) || is_variant(entry) && is_asked("design")
}

/// The patterns that are to be tested, without the designs.
fn protocols() -> impl Iterator<Item = &'static Entry> {
    ALL.iter().copied().filter(|entry| entry.editor.is_none() && is_asked(entry.info.id))
}

/// Whether a property is violated or stuck, also outside the fault model.
fn is_failed(property: &PropertyFrame) -> bool {
    matches!(property.status, PropertyStatus::Violated(_) | PropertyStatus::Stuck { .. })
}

/// The ids of the properties that have failed at the end of a story.
fn broken(story: &Scenario) -> Vec<&'static str> {
    let failed = common::finished(story).properties().into_iter().filter(is_failed);
    failed.map(|it| it.id).collect()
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
    for entry in ALL {
        let (info, path) = (entry.info, folder(entry).join("doc.md"));
        let file = std::fs::read_to_string(&path);
        assert!(file.is_ok_and(|text| text == info.doc), "{}: not in {path:?}", info.id);
    }
}
