//! Versions that are in several files are the same in all of them.
//!
//! The page's script and its binary need the same version of wasm-bindgen, and the tools that xtask
//! fetches must have the versions in the documentation.

use std::path::Path;

fn read(path: &str) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// The part of `text` between `before` and the next quotation mark.
fn quoted<'a>(text: &'a str, before: &str) -> &'a str {
    let (_, rest) = text.split_once(before).unwrap_or_else(|| panic!("nothing after {before:?}"));
    rest.split('"').next().unwrap_or(rest)
}

/// The version of a tool that xtask fetches.
fn pinned(tool: &str) -> String {
    quoted(&read("xtask/src/tools/pinned.rs"), &format!("Tool::new(\"{tool}\", \"")).into()
}

/// Each released engine, and the first version of the program that has it. Rows are only ever added.
const ENGINES: [(u32, [u32; 3]); 8] = [
    (2, [0, 1, 0]),
    (3, [0, 2, 0]),
    (4, [0, 3, 0]),
    (5, [0, 4, 0]),
    (6, [0, 5, 0]),
    (7, [0, 6, 0]),
    (8, [0, 7, 0]),
    (9, [0, 8, 0]),
];

#[test]
fn the_version_changes_when_the_engine_does() {
    assert!(
        ENGINES.is_sorted_by(|a, b| a.0 < b.0 && a.1 < b.1),
        "a new engine needs a new version"
    );
    let [.., (engine, first_version)] = ENGINES;
    let changelog = read("CHANGELOG.md");
    let unreleased = changelog.split("\n## ").find(|section| section.starts_with("[Unreleased]"));
    let announcement = format!("the engine revision is now {}", engine + 1);
    let is_announced = unreleased.is_some_and(|section| section.contains(&announcement));
    assert_eq!(
        kernel::REVISION,
        engine + u32::from(is_announced),
        "write “{announcement}” under Unreleased; a release adds it to ENGINES, with a new version"
    );
    let version = env!("CARGO_PKG_VERSION").split('.').map(|it| it.parse::<u32>().unwrap());
    assert!(version.ge(first_version), "raise the version in Cargo.toml to {first_version:?}");
}

#[test]
fn wasm_bindgen_is_one_version() {
    let wanted = quoted(&read("Cargo.toml"), "\nwasm-bindgen = \"=").to_string();
    assert_eq!(pinned("wasm-bindgen"), wanted, "xtask fetches another");
    let stand_in = read("xtask/bindgen/Cargo.toml");
    assert_eq!(quoted(&stand_in, "wasm-bindgen-cli-support = \"="), wanted, "the stand-in");
    assert_eq!(quoted(&read("xtask/bindgen/main.rs"), "VERSION: &str = \""), wanted, "its version");
    let locked = read("Cargo.lock");
    assert_eq!(quoted(&locked, "name = \"wasm-bindgen\"\nversion = \""), wanted, "Cargo.lock");
    let manual = read("CONTRIBUTING.md");
    assert!(manual.contains(&format!("wasm-bindgen {wanted}")), "CONTRIBUTING.md names another");
}

#[test]
fn trunk_is_one_version() {
    let fetched = pinned("trunk");
    assert_eq!(quoted(&read("Trunk.toml"), "trunk-version = \"^"), fetched, "Trunk.toml");
    let manual = read("CONTRIBUTING.md");
    assert!(manual.contains(&format!("Trunk {fetched}")), "CONTRIBUTING.md names another");
}

#[test]
fn rust_is_one_version() {
    let wanted = quoted(&read("Cargo.toml"), "\nrust-version = \"").to_string();
    assert!(read("README.md").contains(&format!("Rust {wanted}")), "README.md names another");
}

#[test]
fn playwright_is_one_version_and_pinned() {
    let manifest = read("tests/e2e/package.json");
    let wanted = quoted(&manifest, "\"@playwright/test\": \"");
    assert!(wanted.starts_with(|c: char| c.is_ascii_digit()), "{wanted} is a range");
    assert_eq!(quoted(&manifest, "\"playwright-core\": \""), wanted, "playwright-core");
    let lock = read("tests/e2e/package-lock.json");
    for package in ["@playwright/test", "playwright", "playwright-core"] {
        let (_, entry) = lock.split_once(&format!("\"node_modules/{package}\": {{")).unwrap();
        assert_eq!(quoted(entry, "\"version\": \""), wanted, "{package} in package-lock.json");
    }
}

#[test]
fn the_oldest_node_is_one_version() {
    let wanted = quoted(&read("tests/e2e/package.json"), "\"node\": \">=").to_string();
    let xtask = read("xtask/src/browser.rs");
    assert!(xtask.contains(&format!("const NODE: u32 = {wanted};")), "xtask asks for another");
    assert!(read("README.md").contains(&format!("Node {wanted}")), "README.md names another");
}
