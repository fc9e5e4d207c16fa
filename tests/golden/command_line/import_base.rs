//! The base of an import stays in the design's file, and out of everything that is made for others.

use std::fs;

use scenario::link::Link;
use tempfile::TempDir;

use super::repository::{command, printed};

const COMPOSE: &str = "services:
  shop:
    build: .
    ports: ['80:80']
    environment:
      PARTNER_URL: https://api.bluebirdbank.example
";

/// The texts of all links in an output.
fn linked_texts(output: &str) -> Vec<String> {
    let is_packed = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    let words = output.split(|c| !is_packed(c)).filter(|word| word.starts_with("1eN"));
    words.filter_map(|word| Link::decode(word).ok()).map(|link| link.text).collect()
}

#[test]
fn no_link_document_or_export_has_the_base() {
    let folder = TempDir::new().expect("a folder");
    let run = |line: &str| {
        printed(command(env!("CARGO_BIN_EXE_faultline"), folder.path()).args(line.split(' ')))
    };
    fs::write(folder.path().join("compose.yaml"), COMPOSE).expect("a file");
    run("import compose.yaml -o shop.faultline");
    let file = folder.path().join("shop.faultline");
    let design = fs::read_to_string(&file).expect("a design").replace("until 20s", "until 2s");
    assert!(design.contains("\n# import base 1: "), "{design}");
    fs::write(&file, design).expect("a file");

    for (line, has_links) in [
        ("link shop.faultline --with shop.faultline --at 1s", true),
        ("export shop.faultline --as svg", true),
        ("export shop.faultline --as jsonl", false),
        ("review shop.faultline --json", false),
        ("review shop.faultline --markdown --page https://example.org/", true),
    ] {
        let (_, output, errors) = run(line);
        let linked = linked_texts(&output);
        assert!(!output.is_empty() && linked.is_empty() != has_links, "{line}: {errors}");
        for text in linked.iter().chain([&output]) {
            assert!(!text.contains("import base"), "{line}");
        }
    }
}
