//! Dependencies between crates: the map in ARCHITECTURE.md agrees with the manifests, and only
//! the page depends on the browser.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::process::Command;

use serde_json::Value;

/// The header of each table.
const HEAD: &str = "| crate | folder | what it is | may use |";

/// Libraries for the browser, which only the page may depend on.
const BROWSER: &[&str] = &["yew", "web-sys", "js-sys", "wasm-bindgen", "gloo"];

/// A crate's place on the map.
#[derive(Debug, PartialEq)]
struct Row {
    folder: String,
    /// The project's other crates that it uses.
    uses: BTreeSet<String>,
}

/// The crates, by their names without the project's prefix: `kernel` for `faultline-kernel`.
type Map = BTreeMap<String, Row>;

/// The rows of all tables. Names are in backticks.
fn documented(document: &str) -> Map {
    let tables = document.split(HEAD).skip(1);
    let rows = tables.flat_map(|rest| rest.lines().skip(2).take_while(|it| it.starts_with('|')));
    let read = |row: &str| {
        let columns: Vec<&str> = row.trim_matches('|').split('|').collect();
        let names = |column: usize| -> BTreeSet<String> {
            columns[column].split('`').skip(1).step_by(2).map(str::to_string).collect()
        };
        let name = |column| names(column).pop_first().unwrap_or_else(|| panic!("{row}"));
        (name(0), Row { folder: name(1), uses: names(3) })
    };
    rows.map(read).collect()
}

/// What the manifests say, without the dependencies of tests.
fn manifests(metadata: &Value) -> Map {
    let packages = metadata["packages"].as_array().expect("packages");
    let name = |package: &Value| package["name"].as_str().expect("a name").to_string();
    let own: BTreeSet<String> = packages.iter().map(name).collect();
    let short = |name: &str| name.strip_prefix("faultline-").unwrap_or(name).to_string();
    let root = metadata["workspace_root"].as_str().expect("a root");

    let read = |package: &Value| {
        let manifest = Path::new(package["manifest_path"].as_str().expect("a path"));
        let folder = manifest.strip_prefix(root).expect("it is in the project").with_file_name("");
        let parts: Vec<_> = folder.iter().map(|part| part.to_string_lossy()).collect();
        let folder = if parts.is_empty() { ".".into() } else { parts.join("/") };
        let uses = dependencies(package).filter(|used| own.contains(*used)).map(short).collect();
        (short(&name(package)), Row { folder, uses })
    };
    packages.iter().map(read).collect()
}

/// The dependencies of a package, without those for tests.
fn dependencies(package: &Value) -> impl Iterator<Item = &str> {
    let all = package["dependencies"].as_array().expect("dependencies");
    let kept = all.iter().filter(|it| it["kind"] != "dev");
    kept.map(|it| it["name"].as_str().expect("a name"))
}

/// The workspace without the example, which is written like a user's project.
fn metadata() -> Value {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--format-version", "1", "--no-deps", "--offline"]);
    let output = cargo.current_dir(env!("CARGO_MANIFEST_DIR")).output().expect("cargo runs");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let mut metadata: Value = serde_json::from_slice(&output.stdout).expect("metadata is JSON");
    metadata["packages"].as_array_mut().expect("packages").retain(|it| it["name"] != "token-ring");
    metadata
}

#[test]
fn the_map_says_what_the_manifests_say() {
    let documented = documented(include_str!("../../../ARCHITECTURE.md"));
    let actual = manifests(&metadata());
    assert_eq!(Vec::from_iter(documented.keys()), Vec::from_iter(actual.keys()));
    for (name, row) in actual {
        assert_eq!(documented[&name], row, "{name}");
    }
}

#[test]
fn the_map_has_a_part_for_each_folder_of_the_sources() {
    let sources = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/src")).expect("src");
    for folder in sources.flatten().filter(|entry| entry.path().is_dir()) {
        let heading = format!("\n### {}\n", folder.file_name().display());
        assert!(include_str!("../../../ARCHITECTURE.md").contains(&heading), "{heading}");
    }
}

#[test]
fn cargo_test_leaves_out_only_packages_without_tests() {
    let metadata = metadata();
    let selected = metadata["workspace_default_members"].as_array().expect("members");
    let packages = metadata["packages"].as_array().expect("packages");
    for package in packages.iter().filter(|package| !selected.contains(&package["id"])) {
        let targets = package["targets"].as_array().expect("targets");
        let is_tested = |target: &Value| target["test"] == true || target["doctest"] == true;
        assert!(!targets.iter().any(is_tested), "{} is not a default member", package["name"]);
    }
}

#[test]
fn only_the_page_depends_on_the_browser() {
    let metadata = metadata();
    let packages = metadata["packages"].as_array().expect("packages");
    let touching = packages.iter().filter(|package| {
        dependencies(package).any(|it| BROWSER.contains(&it) || it.starts_with("gloo-"))
    });
    let names: Vec<_> = touching.map(|package| package["name"].as_str().expect("a name")).collect();
    assert_eq!(names, ["faultline-page"]);
}

#[test]
fn every_crate_has_the_lints_of_the_workspace() {
    for package in metadata()["packages"].as_array().expect("packages") {
        let path = package["manifest_path"].as_str().expect("a path");
        let manifest = std::fs::read_to_string(path).expect("a manifest is there");
        // Those that have to allow what a macro expands to list them themselves.
        let own = ["faultline-page", "faultline-catalogue"].iter().any(|it| package["name"] == *it);
        let lints = if own { "[lints.rust]" } else { "[lints]\nworkspace = true" };
        assert!(manifest.contains(lints), "{path}");
    }
}

fn row(name: &str, folder: &str, uses: &[&str]) -> (String, Row) {
    let uses = uses.iter().map(|used| used.to_string()).collect();
    (name.into(), Row { folder: folder.into(), uses })
}

#[test]
fn the_tables_are_read_with_their_names_and_without_their_prose() {
    let document = format!(
        "# Map\n\n{HEAD}\n|---|\n| `kernel` | `a/k` | time, `Rng` | |\n\nText `between`.\n\n\
         {HEAD}\n|---|\n| `page` | `p` | draws | `kernel`, `check` |\n\n| `other` | table |\n"
    );
    let expected = [row("kernel", "a/k", &[]), row("page", "p", &["check", "kernel"])];
    assert_eq!(documented(&document), expected.into());
}

#[test]
fn an_arrow_of_a_manifest_is_one_outside_of_tests_and_within_the_project() {
    let metadata = serde_json::json!({ "workspace_root": "/r", "packages": [
        { "name": "faultline-kernel", "manifest_path": "/r/a/k/Cargo.toml", "dependencies": [
            { "name": "serde", "kind": null },
        ] },
        { "name": "faultline", "manifest_path": "/r/Cargo.toml", "dependencies": [
            { "name": "faultline-kernel", "kind": null },
            { "name": "xtask", "kind": "dev" },
        ] },
        { "name": "xtask", "manifest_path": "/r/xtask/Cargo.toml", "dependencies": [] },
    ] });
    let expected =
        [row("kernel", "a/k", &[]), row("faultline", ".", &["kernel"]), row("xtask", "xtask", &[])];
    assert_eq!(manifests(&metadata), expected.into());
}
